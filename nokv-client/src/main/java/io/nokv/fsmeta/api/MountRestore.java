package io.nokv.fsmeta.api;

import java.util.List;

/** A step of a partial restore that ordinary calls cannot do. Users are named, as in {@link TableRestore}. */
public sealed interface MountRestore {
    /**
     * The result of a step.
     *
     * @param number see {@link Begin} and {@link ReserveTableIds}
     * @param names see {@link Check}. For other steps, the named users and roles that the database lacks
     */
    record Result(long number, List<String> names) {
        public static final Result EMPTY = new Result(0, List.of());
    }

    /**
     * Checks that the mount can take tables, and writes nothing. If a restore of the same input is unfinished, it returns those of the names that
     * are tables already, instead of failing.
     *
     * @param names some or all of the names of the tables, their indexes and their sequences
     */
    record Check(String input, List<String> names, long tables, long bytes) implements MountRestore {}

    /**
     * Begins or resumes the restore of a whole mount. If the mount has never issued an inode number, it skips those of the original, and accepts
     * {@link NewInode#number} until {@link Finish}. The result's number is then positive.
     *
     * @param input identifies the restored state
     * @param fence the stored row from which the original has numbered its directories
     * @param fileEnd exceeds the position of every file number of the original within its group
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Begin(String input, byte[] fence, long fileEnd) implements MountRestore {}

    /** Replaces {@link TableRestore.Begin} for any mount, and returns the first id. It ends an unfinished restore of tables. */
    record ReserveTableIds(long count) implements MountRestore {}

    /** Creates a view. The owner is empty for none. */
    record AddView(String name, String query, List<StoredView.Field> columns, String owner,
            List<String> readers) implements MountRestore {}

    record AddIndex(String name, String table, List<ColumnIndex.Key> keys) implements MountRestore {}

    /** Sets a snapshot schedule. The owner is empty for none, and must otherwise exist. */
    record AddSchedule(long directory, int hourly, int daily, int weekly, String owner) implements MountRestore {}

    record AddGrant(long directory, String grantee, Privilege privilege) implements MountRestore {}

    /** Ends the restore of a whole mount. */
    record Finish() implements MountRestore {}

    /**
     * Reads what the meaning of restored definitions depends on. The mount need not exist. The result's number has the bits below, and its only name is the
     * Base64 of the {@link StoredTable#definition} of {@code type}, if that exists.
     *
     * @param type the name of an enum type, or empty
     */
    record Describe(String type) implements MountRestore {
        public static final int POSTGRES_MODE = 1;
        /** Set if all nodes can read the binding of a view. */
        public static final int BOUND_VIEWS = 2;
        /** Set if regular expressions have the rules of release 0.6.0. */
        public static final int RE2 = 4;
    }
}
