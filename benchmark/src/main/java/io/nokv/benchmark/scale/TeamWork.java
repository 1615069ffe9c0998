package io.nokv.benchmark.scale;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** The work of {@link TeamSqlBenchmark}. Like an application with a pool, it prepares and closes each statement. Every call checks its number of rows. */
enum TeamWork {
    ROW("A row by key", c -> run(c, 1, "SELECT * FROM samples WHERE id = ?", anySample())),
    FILE("A file by path", c -> run(c, 1, "SELECT size FROM files WHERE path = ?", path(anySample()))),
    JOIN("100 rows with their files", c -> run(c, 100,
            "SELECT s.id, f.path, f.size FROM samples s JOIN files f ON f.inode = s.inode WHERE s.batch = ?",
            anySample() / 100)),
    UPDATE("An update of a row", c -> run(c, 1, "UPDATE samples SET score = score + 1 WHERE id = ?", anySample())),
    CREATE("A new file", TeamWork::createFile),
    INSERT("20 rows with a foreign key", c -> run(c, 20,
            "INSERT INTO results VALUES " + String.join(", ", Collections.nCopies(20, "(?, ?)")),
            LongStream.range(0, 40).mapToObj(i -> i % 2 == 0 ? next() : -1 - i / 2).toArray())),
    CLAIM("A claim", TeamWork::claim),
    TRANSACTION("A claim, a file and a result", c -> {
        c.setAutoCommit(false);
        long job = claim(c);
        createFile(c);
        run(c, 1, "INSERT INTO results VALUES (?, ?)", next(), job);
        c.commit();
        c.setAutoCommit(true);
    }),
    COUNT("Count and sum", c -> run(c, 1, "SELECT count(*), sum(size) FROM files WHERE path LIKE '/data/%'")),
    OWNERS("Space by owner", c -> run(c, TeamWork.OWNER_COUNT,
            "SELECT uid, sum(size) FROM files WHERE path LIKE '/data/%' AND type = 'FILE' GROUP BY uid")),
    LARGEST("The ten largest",
            c -> run(c, 10, "SELECT path, size FROM files WHERE path LIKE '/data/%' ORDER BY size DESC LIMIT 10"));

    static final int FILES = 23_000;
    static final int DIRECTORIES = 23;
    static final int OWNER_COUNT = 50;
    static final int JOBS = 100_000;

    private static final AtomicLong NUMBERS = new AtomicLong();

    private interface Body {
        void run(Connection connection) throws SQLException;
    }

    final String label;
    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Body body;

    TeamWork(String label, Body body) {
        this.label = label;
        this.body = body;
    }

    void run(Connection connection) throws SQLException {
        body.run(connection);
    }

    boolean isReport() {
        return compareTo(COUNT) >= 0;
    }

    private static long next() {
        return NUMBERS.incrementAndGet();
    }

    private static long anySample() {
        return next() * 7_919 % FILES;
    }

    private static String path(long sample) {
        return "/data/d" + sample % DIRECTORIES + "/f" + sample;
    }

    private static void createFile(Connection c) throws SQLException {
        run(c, 1, "INSERT INTO files (path, size) VALUES (?, 1)", "/out/f" + next());
    }

    private static long claim(Connection c) throws SQLException {
        return run(c, 1, "UPDATE jobs SET state = 'running' WHERE id = (SELECT id FROM jobs WHERE state = 'ready'"
                + " ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id");
    }

    /** Returns the first value of the result if it is a number, and otherwise 0. */
    private static long run(Connection c, int expectedRows, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = c.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            long first = 0;
            int rows = 0;
            if (statement.execute()) {
                try (ResultSet result = statement.getResultSet()) {
                    for (; result.next(); rows++) {
                        first = rows == 0 && result.getObject(1) instanceof Number value ? value.longValue() : first;
                    }
                }
            } else {
                rows = statement.getUpdateCount();
            }
            if (rows != expectedRows) {
                throw new IllegalStateException("expected " + expectedRows + " rows, but got " + rows + ": " + sql);
            }
            return first;
        }
    }
}
