package io.nokv.hadoop.spark;

import static java.util.stream.Collectors.joining;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** A table of a mount. NoKV keeps the case of its name, but matches names without regard to case. */
record TableName(String mount, String name) {
    /** No permanent table can have one of these names. */
    static final List<String> BUILT_IN = List.of("contents", "entries", "extents", "files", "inodes", "quotas",
            "snapshots", "sources", "xattrs");
    private static final Set<String> WITH_RANGES = Set.of("entries", "files", "xattrs");
    private static final String NO_FUNCTION = "42883";
    /** Only built-in objects have lower OIDs. Outside PostgreSQL mode, both kinds of tables have the same schema. */
    private static final String IS_STORED = "c.oid >= 100000";
    private static final String IS_PERMANENT = "c.relkind = 'r' AND " + IS_STORED;

    boolean isBuiltIn() {
        return BUILT_IN.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns whether the server can divide the table. */
    boolean hasRanges() {
        return !isBuiltIn() || WITH_RANGES.contains(name.toLowerCase(Locale.ROOT));
    }

    /** Returns the columns that {@code *} omits. A server before 0.10.0 lists none. */
    List<SqlColumn> systemColumns(Connection connection) throws SQLException {
        List<String> names;
        try {
            names = Sql.values(connection, "SELECT name FROM SYSTEM_COLUMNS(" + Sql.literal(name) + ")");
        } catch (SQLException e) {
            if (!NO_FUNCTION.equals(e.getSQLState())) {
                throw e;
            }
            return List.of();
        }
        if (names.isEmpty()) {
            return List.of();
        }
        List<String> types = Sql.rows(connection,
                "SELECT "
                        + names.stream().map(each -> "pg_typeof(t." + Sql.name(each) + ")::text").collect(joining(", "))
                        + " FROM (VALUES (1)) AS one (n) LEFT JOIN (SELECT "
                        + names.stream().map(Sql::name).collect(joining(", ")) + " FROM " + sql()
                        + " LIMIT 0) AS t ON TRUE")
                .get(0);
        return IntStream.range(0, names.size()).mapToObj(i -> SqlColumn.ofSql(names.get(i), types.get(i), false))
                .toList();
    }

    /** Returns a name that is equal for all spellings. */
    TableName folded() {
        return new TableName(mount, name.toLowerCase(Locale.ROOT));
    }

    private String schema() {
        return isBuiltIn() ? "nokv" : "public";
    }

    String sql() {
        return schema() + "." + Sql.name(name);
    }

    /** Returns the columns at the version that a session reads, or none if the table does not exist. */
    List<SqlColumn> describe(Connection connection) throws SQLException {
        List<List<String>> rows = Sql.rows(connection,
                "SELECT a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull::text,"
                        + " coalesce(pg_get_expr(d.adbin, d.adrelid), ''), (a.attidentity IN ('a', 'd'))::text"
                        + " FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid"
                        + " LEFT JOIN pg_catalog.pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum WHERE "
                        + hasName()
                        + (isBuiltIn() ? " AND c.relnamespace = 'nokv'::regnamespace" : " AND " + IS_PERMANENT)
                        + " AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum");
        List<SqlColumn> columns = new ArrayList<>();
        for (List<String> row : rows) {
            SqlColumn column = SqlColumn.ofSql(row.get(0), row.get(1), Boolean.parseBoolean(row.get(2)));
            columns.add(isBuiltIn()
                    ? column
                    : column.withDefault(
                            ColumnDefault.of(column, row.get(3), Boolean.parseBoolean(row.get(4)), connection)));
        }
        return columns;
    }

    List<String> columnNames(Connection connection) throws SQLException {
        return Sql.values(connection,
                "SELECT a.attname FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_class c ON c.oid = a.attrelid WHERE "
                        + hasName() + " AND " + IS_PERMANENT
                        + " AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum");
    }

    private String hasName() {
        return "lower(c.relname) = " + Sql.literal(name.toLowerCase(Locale.ROOT));
    }

    /** Returns the name as the table has it, because DROP and TRUNCATE match the case. */
    TableName exact(Connection connection) throws SQLException {
        return Sql
                .values(connection,
                        "SELECT c.relname FROM pg_catalog.pg_class c WHERE " + IS_PERMANENT + " AND " + hasName())
                .stream()
                .map(stored -> new TableName(mount, stored)).findFirst().orElse(this);
    }

    boolean isView(Connection connection) throws SQLException {
        return !Sql
                .values(connection, "SELECT c.relname FROM pg_catalog.pg_class c WHERE c.relkind = 'v' AND " + IS_STORED
                        + " AND " + hasName())
                .isEmpty();
    }

    /** Fails unless the session's user has a privilege on the table. */
    void require(Connection connection, String privilege) throws SQLException {
        if (!Sql.values(connection, "SELECT has_table_privilege(" + Sql.literal(sql()) + ", " + Sql.literal(privilege)
                + ")::text").equals(List.of("true"))) {
            throw new SQLException("the user lacks the privilege " + privilege + " on it", Sql.NO_PRIVILEGE);
        }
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
