package io.nokv.hadoop.spark;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** A table of a mount. The name is in lower case, because NoKV matches names without regard to case. */
record TableName(String mount, String name) {
    static final List<String> BUILT_IN = List.of("entries", "files", "xattrs");
    /** Only built-in objects have lower OIDs. Outside PostgreSQL mode, both kinds of tables have the same schema. */
    private static final String IS_PERMANENT = "c.relkind = 'r' AND c.oid >= 100000";

    boolean isBuiltIn() {
        return BUILT_IN.contains(name);
    }

    private String schema() {
        return isBuiltIn() ? "nokv" : "public";
    }

    String sql() {
        return schema() + "." + Sql.name(name);
    }

    /** Returns the columns at the version that a session reads, or none if the table does not exist. */
    List<SqlColumn> describe(Connection connection) throws SQLException {
        return Sql.rows(connection, "SELECT a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull::text"
                + " FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid WHERE lower(c.relname) = "
                + Sql.literal(name)
                + (isBuiltIn() ? " AND c.relnamespace = 'nokv'::regnamespace" : " AND " + IS_PERMANENT)
                + " AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum").stream()
                .map(row -> SqlColumn.ofSql(row.get(0), row.get(1), Boolean.parseBoolean(row.get(2)))).toList();
    }

    /** Returns the names of the permanent tables of a session's mount. */
    static List<String> permanent(Connection connection) throws SQLException {
        return Sql.values(connection, "SELECT c.relname FROM pg_catalog.pg_class c WHERE " + IS_PERMANENT);
    }

    @Override
    public String toString() {
        return mount + "." + name;
    }
}
