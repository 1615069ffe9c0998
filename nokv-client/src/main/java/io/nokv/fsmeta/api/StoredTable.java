package io.nokv.fsmeta.api;

import java.util.List;
import java.util.Map;

/**
 * A permanent table as the storage knows it. The SQL layer encodes the columns and constraints in {@code definition}. All ids come from
 * {@link TableWriter#newId}.
 *
 * @param id stays the same when the table is renamed, altered or truncated
 * @param version the definition version. The storage sets it, and never uses a number twice in a mount
 * @param owner the {@link User#id} of the owner, or {@link Principals#NO_ID}
 * @param spaces the ids of the table's key spaces. The first holds the rows, and each further one the entries of an index or its guards
 * @param sequences the ids of the counters for identity columns and hidden keys
 * @param otherNames further relation names that the table occupies, such as those of its indexes
 */
@SuppressWarnings("ArrayRecordComponent") // Definitions are compared by id and version.
public record StoredTable(long id, String name, long version, long owner, List<Access> grants, List<Long> spaces,
        List<Long> sequences, List<String> otherNames, byte[] definition) {
    public static final int MAX_NAME_BYTES = 255;
    public static final int MAX_DEFINITION_BYTES = 256 << 10;
    /** The limit on {@link #spaces}: one for the rows, and the others for indexes. */
    public static final int MAX_SPACES = 33;
    public static final int MAX_PER_MOUNT = 10_000;
    /** The bits of the privileges by their names in SQL. */
    public static final Map<String, Integer> PRIVILEGES = Map.of("SELECT", StoredTable.SELECT, "INSERT",
            StoredTable.INSERT, "UPDATE", StoredTable.UPDATE, "DELETE", StoredTable.DELETE, "TRUNCATE",
            StoredTable.TRUNCATE, "REFERENCES", StoredTable.REFERENCES);
    /** The grantee that stands for every user. */
    public static final long PUBLIC = StoredView.PUBLIC;

    // The bits of privileges. They are stored.
    public static final int SELECT = 1;
    public static final int INSERT = 2;
    public static final int UPDATE = 4;
    public static final int DELETE = 8;
    public static final int TRUNCATE = 16;
    /** The right to create a foreign key to the table. Since format 6. */
    public static final int REFERENCES = 32;
    public static final int ALL = SELECT | INSERT | UPDATE | DELETE | TRUNCATE | REFERENCES;
    /** The right to alter, drop and grant, which the owner and superusers have. It cannot be granted. */
    public static final int OWN = 1 << 30;

    /** The privileges of a user or role. */
    public record Access(long grantee, int privileges) {}

    public StoredTable {
        grants = List.copyOf(grants);
        spaces = List.copyOf(spaces);
        sequences = List.copyOf(sequences);
        otherNames = List.copyOf(otherNames);
    }

    /** Returns the id of the key space that holds the rows. */
    public long rowSpace() {
        return spaces.get(0);
    }

    public StoredTable withVersion(long newVersion) {
        return new StoredTable(id, name, newVersion, owner, grants, spaces, sequences, otherNames, definition);
    }

    public StoredTable withAccess(long newOwner, List<Access> newGrants) {
        return new StoredTable(id, name, version, newOwner, newGrants, spaces, sequences, otherNames, definition);
    }
}
