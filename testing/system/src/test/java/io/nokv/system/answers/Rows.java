package io.nokv.system.answers;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A small random tree of files, made in NoKV and copied into tables of the same columns in PostgreSQL. */
final class Rows {
    private static final int NAMES = 26;
    private static final int DIRECTORIES = 5;
    static final long ROOT = 1L << 24;
    private static final Map<String, String> DEFAULTS = Map.of("bool", "false", "varchar", "''", "text", "''", "bytea",
            "''", "timestamptz", "now()");

    private static final String COMMON_COLUMNS = "parent, name, inode, type, size, mode, uid, gid, link_count, mtime";
    private static final String DECLARED_COLUMNS = "(parent bigint, name varchar, inode bigint DEFAULT 0,"
            + " type varchar DEFAULT 'FILE', size bigint NOT NULL, mode bigint NOT NULL CHECK (mode < 4096), uid bigint NOT NULL, gid bigint,"
            + " link_count bigint DEFAULT 1, mtime timestamptz, PRIMARY KEY (parent, name))";
    /** The statements that create the permanent table {@code saved}, a copy of {@code entries} with indexes. */
    private static final List<String> PERMANENT = List.of("CREATE TABLE saved " + DECLARED_COLUMNS,
            "CREATE INDEX ON saved (size)", "CREATE INDEX ON saved (uid, gid)",
            "INSERT INTO saved SELECT " + COMMON_COLUMNS + " FROM entries", "CREATE INDEX ON saved (inode)",
            "CREATE INDEX ON saved (mtime DESC)", "CREATE UNIQUE INDEX ON saved (name, parent, type)");
    /** The statements that give a session the temporary table {@code kept}, a copy of {@code entries}, the view {@code small} and a sequence. */
    static final List<String> TEMPORARY = List.of(
            "CREATE TEMP TABLE kept " + DECLARED_COLUMNS,
            "INSERT INTO kept SELECT " + COMMON_COLUMNS + " FROM entries",
            "CREATE TEMP VIEW small AS SELECT " + COMMON_COLUMNS + " FROM entries WHERE size < 600",
            CountedQueries.CREATE);

    private Rows() {}

    static String name(Dice dice) {
        return dice.pick("a", "b", "ab", "ba", "c%", "B") + dice.pick("", "1", "2", "_a");
    }

    /** An inode that is, as a rule, a directory. */
    static long directory(Dice dice) {
        return ROOT * (1 + dice.below(DIRECTORIES + 1));
    }

    static void plant(Connection nokv, Dice dice) throws SQLException {
        List<Long> directories = new ArrayList<>(List.of(ROOT));
        for (int i = 0; i < NAMES; i++) {
            boolean directory = directories.size() <= DIRECTORIES && dice.oneIn(3);
            String insert = "INSERT INTO entries (parent, name, type, size, mode, uid, gid, mtime) VALUES ("
                    + dice.pick(directories) + ", '" + name(dice) + dice.pick("", i) + "', '"
                    + (directory ? "DIRECTORY" : "FILE") + "', " + (directory ? 0 : dice.below(8) * 100) + ", "
                    + (dice.below(4) * (directory ? 8 : 1) + (directory ? 5 : 0)) + ", " + dice.below(3) + ", "
                    + dice.below(8) + ", TIMESTAMP '202" + dice.below(9)
                    + "-03-0" + (1 + dice.below(9)) + " 0" + dice.below(9) + ":00:00')";
            try (Statement statement = nokv.createStatement()) {
                statement.execute(insert);
                if (directory) {
                    directories.add(inodes(nokv).getLast());
                }
            } catch (SQLException taken) {
                if (!taken.getSQLState().equals("23505")) {
                    throw taken;
                }
            }
        }
        for (long inode : inodes(nokv)) {
            if (dice.oneIn(8) && !directories.contains(inode)) {
                try (Statement statement = nokv.createStatement()) {
                    statement.execute("INSERT INTO dentries (parent, name, inode) VALUES (" + dice.pick(directories)
                            + ", 'l" + inode + "', " + inode + ")");
                }
            }
        }
    }

    private static List<Long> inodes(Connection nokv) throws SQLException {
        List<Long> found = new ArrayList<>();
        try (Statement statement = nokv.createStatement();
                ResultSet result = statement.executeQuery("SELECT inode FROM inodes ORDER BY 1")) {
            while (result.next()) {
                found.add(result.getLong(1));
            }
        }
        return found;
    }

    static void copy(Connection nokv, Connection postgres) throws SQLException {
        for (String table : List.of("entries", "dentries", "inodes", "mounts", "quotas", "snapshots", "files")) {
            String query = "SELECT " + (table.equals("files") ? "path, depth, extension, " + COMMON_COLUMNS : "*")
                    + " FROM " + table;
            try (Statement read = nokv.createStatement();
                    ResultSet rows = read.executeQuery(query)) {
                ResultSetMetaData columns = rows.getMetaData();
                Map<Integer, String> definitions = new TreeMap<>();
                for (int i = 1; i <= columns.getColumnCount(); i++) {
                    String type = columns.getColumnTypeName(i);
                    definitions.put(i, columns.getColumnName(i) + " " + type
                            + (columns.isNullable(i) == ResultSetMetaData.columnNullable
                                    ? ""
                                    : " NOT NULL DEFAULT " + DEFAULTS.getOrDefault(type, "0")));
                }
                try (Statement create = postgres.createStatement()) {
                    create.execute("CREATE TABLE " + table + " (" + String.join(", ", definitions.values()) + ")");
                }
                String insert = "INSERT INTO " + table + " VALUES (?" + ", ?".repeat(columns.getColumnCount() - 1)
                        + ")";
                try (PreparedStatement write = postgres.prepareStatement(insert)) {
                    while (rows.next()) {
                        for (int i = 1; i <= columns.getColumnCount(); i++) {
                            write.setObject(i, rows.getObject(i));
                        }
                        write.addBatch();
                    }
                    write.executeBatch();
                }
            }
        }
        try (Statement theirs = postgres.createStatement(); Statement ours = nokv.createStatement()) {
            theirs.execute("CREATE UNIQUE INDEX ON entries (parent, name)");
            for (String statement : Stream.concat(PERMANENT.stream(), TEMPORARY.stream()).toList()) {
                theirs.execute(statement);
                ours.execute(statement);
            }
        }
    }
}
