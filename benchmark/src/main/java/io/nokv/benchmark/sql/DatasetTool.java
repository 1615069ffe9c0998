package io.nokv.benchmark.sql;

import static io.nokv.benchmark.sql.TableCommands.execute;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.SplittableRandom;
import java.util.function.IntFunction;

/** The JDBC calls of {@link ToolBenchmark}. Each round returns a checksum, which must be equal in all systems. */
final class DatasetTool {
    static final int LOOKUPS = 2_000;
    static final String EXPORT = "SELECT path, size FROM files WHERE path LIKE '/data0/%' AND type = 'FILE'";
    private static final String COLUMNS = " (id bigint PRIMARY KEY, path text NOT NULL, label text NOT NULL, score double precision)";
    private static final int SHAPES = 200;
    private static final int FETCH_SIZE = 5_000;

    private final Connection connection;
    private final int files;
    private final int batch;

    DatasetTool(Connection connection, int files) throws SQLException {
        this.connection = connection;
        this.files = files;
        this.batch = Math.max(2, files / 25);
        execute(connection, "CREATE TABLE added" + COLUMNS);
    }

    /** Returns the path of a file of the first load. */
    static String path(int file) {
        return path("/data0/", file);
    }

    private static String path(String prefix, int file) {
        return prefix + file / 1_000 + "/img" + file + ".jpg";
    }

    private static String pathOfSeries(int round) {
        return "'/data" + round + "/' || i / 1000 || '/img' || i || '.jpg'";
    }

    /** Does the part of a round that is not timed. */
    void prepare(ToolWork work, int round) throws SQLException {
        if (work == ToolWork.LOAD_ROWS) {
            execute(connection, "CREATE TABLE labels" + round + COLUMNS);
        }
    }

    /** Follows the first loads. */
    void index() throws SQLException {
        execute(connection, "CREATE INDEX ON labels0 (path)");
        execute(connection, "VACUUM ANALYZE");
    }

    long run(ToolWork work, int round) throws SQLException {
        String series = " FROM generate_series(0, " + (files - 1) + ") g(i)";
        String prefix = "/new" + round + "/";
        long firstId = 2L * batch * round;
        return switch (work) {
            case LOAD_FILES -> update("INSERT INTO files (path, size) SELECT " + pathOfSeries(round) + ", i" + series);
            case LOAD_ROWS -> update("INSERT INTO labels" + round + " SELECT i, " + pathOfSeries(0)
                    + ", 'class' || i % 80, i % 997" + series);
            case NEW_SHAPES -> newShapes(round);
            case LOOKUPS -> lookups(round);
            case INSERT_FILES -> batch("INSERT INTO files (path, size) VALUES (?, ?)",
                    i -> new Object[]{path(prefix + "a/", i), (long) i});
            case UPSERT_FILES -> batch(
                    "INSERT INTO files (path, size) VALUES (?, ?) ON CONFLICT (path) DO UPDATE SET size = excluded.size",
                    i -> new Object[]{path(prefix + (i % 2 == 0 ? "a/" : "b/"), i), i + 1L});
            case UPDATE_FILES -> batch("UPDATE files SET size = ? WHERE path = ?",
                    i -> new Object[]{i + 2L, path(prefix + "a/", i)});
            case INSERT_ROWS -> batch("INSERT INTO added VALUES (?, ?, ?, ?)",
                    i -> new Object[]{firstId + i, path(i), "class" + i % 80, 0.5});
            case UPSERT_ROWS -> batch(
                    "INSERT INTO added VALUES (?, ?, ?, ?) ON CONFLICT (id) DO UPDATE SET score = excluded.score",
                    i -> new Object[]{firstId + batch / 2 + i, path(i), "class" + i % 80, 0.25});
            case UPDATE_ROWS -> batch("UPDATE added SET label = ? WHERE id = ?",
                    i -> new Object[]{"label" + i % 7, firstId + i});
            case DELETE_FILES -> update("DELETE FROM files WHERE path LIKE '" + prefix + "a/%' AND type = 'FILE'");
            case FETCH_FILES -> fetch(EXPORT, false);
            case FETCH_BY_PATH -> fetch(EXPORT + " ORDER BY path", true);
            case FETCH_BY_HASH -> fetch(EXPORT + " ORDER BY md5(path)", true);
            case FETCH_ROWS -> fetch("SELECT path, id, label, score FROM labels0", false);
            case REPORT -> fetch("SELECT l.label, sum(f.size) FROM labels0 l JOIN files f ON f.path = l.path"
                    + " GROUP BY l.label", false);
        };
    }

    private long update(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    private long newShapes(int round) throws SQLException {
        SplittableRandom random = new SplittableRandom(round);
        long sum = 0;
        try (Statement statement = connection.createStatement()) {
            for (int i = 0; i < SHAPES; i++) {
                sum += checksum(statement.executeQuery("SELECT l.label, f.size AS s" + (round * SHAPES + i)
                        + " FROM files f JOIN labels0 l ON l.path = f.path WHERE f.path = '"
                        + path(random.nextInt(files)) + "'"), false);
            }
        }
        return sum;
    }

    private long lookups(int round) throws SQLException {
        SplittableRandom random = new SplittableRandom(round);
        long sum = 0;
        try (PreparedStatement statement = connection.prepareStatement("SELECT path, size FROM files WHERE path = ?")) {
            for (int i = 0; i < LOOKUPS; i++) {
                statement.setString(1, path(random.nextInt(files)));
                sum += checksum(statement.executeQuery(), false);
            }
        }
        return sum;
    }

    private long batch(String sql, IntFunction<Object[]> values) throws SQLException {
        beginTransaction();
        long sum = 0;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < batch; i++) {
                Object[] row = values.apply(i);
                for (int column = 0; column < row.length; column++) {
                    statement.setObject(column + 1, row[column]);
                }
                statement.addBatch();
            }
            for (int count : statement.executeBatch()) {
                sum += count;
            }
        }
        commit();
        return sum;
    }

    /** Reads a result in parts, for which pgJDBC needs a transaction. */
    private long fetch(String sql, boolean isOrdered) throws SQLException {
        beginTransaction();
        long sum;
        try (Statement statement = connection.createStatement()) {
            statement.setFetchSize(FETCH_SIZE);
            sum = checksum(statement.executeQuery(sql), isOrdered);
        }
        commit();
        return sum;
    }

    /** Avatica's driver sends its mode only when a program reads it. */
    private void beginTransaction() throws SQLException {
        connection.setAutoCommit(false);
        if (connection.getAutoCommit()) {
            throw new SQLException("the driver has stayed in autocommit mode");
        }
    }

    private void commit() throws SQLException {
        connection.commit();
        connection.setAutoCommit(true);
        if (!connection.getAutoCommit()) {
            throw new SQLException("the driver has not returned to autocommit mode");
        }
    }

    static long checksum(long earlier, String text, long number) {
        return (earlier * 31 + text.hashCode()) * 31 + number;
    }

    /** Reads a result whose columns are text and numbers in turns. */
    private static long checksum(ResultSet result, boolean isOrdered) throws SQLException {
        try (result) {
            int columns = result.getMetaData().getColumnCount();
            long sum = 0;
            while (result.next()) {
                long row = 1;
                for (int column = 1; column < columns; column += 2) {
                    row = checksum(row, result.getString(column), (long) result.getDouble(column + 1));
                }
                sum = (isOrdered ? 31 * sum : sum) + row;
            }
            return sum;
        }
    }
}
