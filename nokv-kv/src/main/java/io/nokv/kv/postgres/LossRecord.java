package io.nokv.kv.postgres;

/**
 * The statements on the row which records that the database has lost commits. It is a row of {@code nokv.claims} whose key is shorter than that of any
 * counter, and which never counts as unused.
 */
final class LossRecord {
    private static final String INSERT = "INSERT INTO nokv.claims (key, next, used) SELECT 'lost'::bytea, 0, '9999-01-01'::timestamptz";
    private static final String ONCE = " ON CONFLICT (key) DO NOTHING";

    static final Query WRITE = new Query(INSERT + ONCE + " RETURNING 1");
    static final Query READ = new Query("SELECT 1 FROM nokv.claims WHERE key = 'lost'");
    static final Query DELETE = new Query("DELETE FROM nokv.claims WHERE key = 'lost' RETURNING 1");

    private LossRecord() {}

    /** Returns a write that takes effect only while a group of active servers has the store, so that the group records one loss once. */
    static Query writeFor(String group) {
        return new Query(INSERT + " FROM nokv.store WHERE leader = ?" + ONCE, group);
    }
}
