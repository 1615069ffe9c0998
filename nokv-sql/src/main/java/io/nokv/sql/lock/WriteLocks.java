package io.nokv.sql.lock;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.Change;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The operator that locks the existing inodes in the rows of a change. The change thus waits for FOR UPDATE, and SKIP LOCKED skips its rows. */
public final class WriteLocks implements Operator {
    private static final int BATCH = 256;

    private final Operator input;
    /** Negative for the session's mount. */
    private final int mountField;
    private final int inodeField;
    /** The directory of an entry, or else the inode. Its path is the one by which the row may have been selected. */
    private final int placeField;
    /** Whether the last field is NULL in the rows that the statement leaves unchanged. */
    private final boolean hasAction;

    /** @param columns the names of the input's fields from {@code offset} on */
    private WriteLocks(Operator input, List<String> columns, int offset, boolean hasAction) {
        this.input = input;
        this.hasAction = hasAction;
        this.mountField = columns.contains("mount") ? offset + columns.indexOf("mount") : -1;
        this.inodeField = offset + columns.indexOf("inode");
        this.placeField = columns.contains("parent") ? offset + columns.indexOf("parent") : inodeField;
    }

    /** Returns whether the rows of a change can name existing inodes. */
    public static boolean areNeeded(Change change) {
        if (change.table() == null || !change.table().hasRowLocks()) {
            return false;
        }
        if (change.verb() != Change.Verb.INSERT) {
            return true;
        }
        return change.table() == NamespaceTable.XATTRS
                ? change.given().contains("inode")
                : change.conflict() != null && change.conflict().update() != null;
    }

    /** Returns the query of a change, with locks if it needs any. */
    public static Operator around(Change change, Operator query) {
        if (!areNeeded(change)) {
            return query;
        }
        if (change.verb() != Change.Verb.INSERT) {
            return new WriteLocks(query, change.known(), 0, change.verb() == Change.Verb.MERGE);
        }
        if (change.table() == NamespaceTable.XATTRS) {
            return new WriteLocks(query, change.given(), 0, false);
        }
        return new WriteLocks(query, change.conflict().update().known(), change.given().size(), false);
    }

    @Override
    public Cursor open(Execution x) {
        StatementLocks locks = StatementLocks.of(x);
        Cursor rows = input.open(x);
        return new Cursor() {
            private final ArrayDeque<Object[]> batch = new ArrayDeque<>();
            private boolean exhausted;

            @Override
            public Object @Nullable [] next() {
                if (batch.isEmpty()) {
                    while (!exhausted && batch.size() < BATCH) {
                        Object[] row = rows.next();
                        exhausted = row == null;
                        if (row != null) {
                            batch.add(row);
                        }
                    }
                    lock(x, locks, batch);
                }
                return batch.poll();
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    /** A row without a mount or an inode is new, or the change rejects it. */
    private void lock(Execution x, StatementLocks locks, Iterable<Object[]> rows) {
        String current = x.mount();
        List<Long> inodes = new ArrayList<>();
        List<Long> places = new ArrayList<>();
        for (Object[] row : rows) {
            if ((mountField < 0 ? x.mount() : row[mountField]) instanceof String mount
                    && row[inodeField] instanceof Number inode && !(hasAction && row[row.length - 1] == null)) {
                if (!mount.equals(current)) {
                    locks.lockForWrite(x, current, inodes, places);
                    inodes = new ArrayList<>();
                    places = new ArrayList<>();
                    current = mount;
                }
                inodes.add(inode.longValue());
                places.add(((Number) row[placeField]).longValue());
            }
        }
        locks.lockForWrite(x, current, inodes, places);
    }
}
