package io.nokv.kv.postgres;

/**
 * The SQL that finds the one row of {@code nokv.store}. While any session holds a snapshot, PostgreSQL keeps every replaced version of that row, and
 * a scan would read them all. Frequent updates therefore raise {@code revision}, which is part of the primary key, and statements search from the
 * highest revision.
 */
final class StoreRow {
    private static final String FROM_NEWEST = " FROM nokv.store WHERE id = 1 ORDER BY revision DESC LIMIT 1)";

    /** A relation with the row. */
    static final String RELATION = "(SELECT *" + FROM_NEWEST + " AS store";

    private StoreRow() {}

    /** Returns an expression for one column of the row. */
    static String column(String name) {
        return "(SELECT " + name + FROM_NEWEST;
    }

    /** Returns an update of the row, up to a WHERE clause that the caller may extend. It also finds the result of a concurrent update. */
    static String update(String assignments) {
        return "UPDATE nokv.store SET " + assignments + ", revision = revision + 1 WHERE id = 1 AND revision >= "
                + column("revision");
    }
}
