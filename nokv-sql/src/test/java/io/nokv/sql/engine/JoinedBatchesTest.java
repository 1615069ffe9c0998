package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.parse.BatchRewriter;
import io.nokv.sql.session.Session;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A batch has the effects, counts, generated keys and first error of its rows in their order, also where they run as one statement. */
@Tag(Tier.INTEGRATION)
final class JoinedBatchesTest {
    private static final int ROWS = 40;
    private static final List<String> SET_UP = List.of(
            "CREATE TYPE mood AS ENUM ('good', 'bad')",
            "CREATE TABLE t (id bigint PRIMARY KEY, n serial, v bigint CHECK (v <> 9999), label text, u int UNIQUE, m mood,"
                    + " at timestamptz, doc jsonb)",
            "CREATE TABLE tree (id bigint PRIMARY KEY, parent bigint REFERENCES tree ON DELETE CASCADE)",
            "CREATE TEMP TABLE scratch (id bigint PRIMARY KEY, v bigint)",
            "INSERT INTO t (id, v, u) SELECT i, i % 3, i FROM generate_series(0, 599, 2) g(i)",
            "INSERT INTO tree SELECT i, nullif(i / 2, i) FROM generate_series(0, 299) g(i)",
            "INSERT INTO scratch SELECT id, v FROM t",
            "INSERT INTO files (path, size) SELECT '/top/' || i % 3 || '/' || i, i FROM generate_series(0, 599, 2) g(i)",
            "INSERT INTO files (path, inode) SELECT '/top/' || i % 3 || '/' || i, INODE_OF('/top/0/0')"
                    + " FROM generate_series(1, 599, 40) g(i)");
    private static final List<String> STATE = List.of("SELECT * FROM t ORDER BY id", "SELECT * FROM tree ORDER BY id",
            "SELECT * FROM scratch ORDER BY id",
            "SELECT path, type, size, mode, link_count, xattrs FROM files ORDER BY path");

    /**
     * A statement for batches.
     *
     * @param parameters a letter for each: the key, the path of that key, a small number, any number, or a type
     */
    private record Shape(String sql, String parameters, boolean isJoined) {}

    private static final List<Shape> SHAPES = List.of(
            new Shape("INSERT INTO files (path, size) VALUES (? || 'new', ?)", "pn", true),
            new Shape("INSERT INTO files (path, type) VALUES (?, ?) ON CONFLICT DO NOTHING", "pT", true),
            new Shape("INSERT INTO files (path, size) VALUES (?, ?) ON CONFLICT (path) DO UPDATE"
                    + " SET size = files.size + excluded.size", "pn", true),
            new Shape(
                    "INSERT INTO files (path) VALUES (?) ON CONFLICT (path) DO UPDATE SET size = ? WHERE files.size > ?",
                    "pnn", true),
            new Shape("UPDATE files SET size = size + ? WHERE path = ?", "np", true),
            new Shape("UPDATE files SET xattrs = xattrs || jsonb_build_object('user.a', ?::text) WHERE path = ?", "Lp",
                    true),
            new Shape("DELETE FROM files WHERE path = ?", "p", true),
            new Shape("UPDATE files SET path = ? WHERE path = ?", "pq", false),
            new Shape("UPDATE files SET size = size + 1 WHERE path = ? AND size < ?", "pn", false),
            new Shape("INSERT INTO t (id, v, label) VALUES (? + 1000, ?, ?)", "knL", true),
            new Shape("INSERT INTO t (id, u) VALUES (?, ?) ON CONFLICT DO NOTHING", "kn", true),
            new Shape("INSERT INTO t (id, n, v, at, doc) VALUES (?, DEFAULT, ?, ?, ?) ON CONFLICT (id) DO UPDATE"
                    + " SET v = t.v + excluded.v, at = excluded.at, doc = excluded.doc, label = ? WHERE t.v <> ?",
                    "knAJLs", true),
            new Shape("UPDATE t SET v = v + 1, label = ? WHERE id = ? AND v = ?", "Lks", true),
            new Shape("UPDATE t AS x SET u = ? WHERE ? = x.id", "Uk", true),
            new Shape("UPDATE t SET m = ? WHERE id = ?", "Mk", true),
            new Shape("UPDATE t SET v = (SELECT max(v) FROM t) + ? WHERE id = ?", "sk", false),
            new Shape("UPDATE t SET id = id + 1000 WHERE id = ?", "k", false),
            new Shape("UPDATE t SET v = ? WHERE v = ?", "ss", false),
            new Shape("DELETE FROM t WHERE u = ? AND v > 0", "k", true),
            new Shape("INSERT INTO scratch VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET v = scratch.v + 1", "kn", true),
            new Shape("INSERT INTO tree VALUES (? + 300, ?)", "kn", false),
            new Shape("INSERT INTO tree VALUES (?, ?)", "KK", false),
            new Shape("DELETE FROM tree WHERE id = ?", "k", false));

    /** @param isPlain whether no value is rejected, and no path is a directory or one of several names */
    private static List<Object> row(Shape shape, int key, boolean isPlain, Random random) {
        String path = isPlain || random.nextInt(60) > 0 ? "/top/" + key % 3 + "/" + key : "/top/" + random.nextInt(5);
        return Arrays.asList(shape.parameters.chars().<Object>mapToObj(letter -> switch (letter) {
            case 'k' -> (long) key;
            case 'K' -> 300L + random.nextInt(ROWS);
            case 'p' -> path;
            case 'q' -> "/top/" + (key + 1) % 3 + "/" + (key + 1);
            case 's' -> (long) random.nextInt(3);
            case 'n' ->
                isPlain || random.nextInt(300) > 0 ? (long) random.nextInt(600) : random.nextBoolean() ? -9999L : 9999L;
            case 'U' -> isPlain || random.nextInt(80) > 0 ? 1000L + key : 2L * random.nextInt(300);
            case 'T' -> random.nextInt(8) == 0 ? "DIRECTORY" : "FILE";
            case 'L' -> random.nextInt(5) == 0 ? null : "label " + random.nextInt(9) + " ";
            case 'M' -> random.nextBoolean() ? "good" : "bad";
            case 'A' -> "2026-01-02 03:04:05.00000" + random.nextInt(10) + "+00";
            case 'J' -> "{\"a\": " + random.nextInt(9) + "}";
            default -> throw new IllegalArgumentException(shape.parameters);
        }).toArray());
    }

    private static List<List<Object>> rows(int count, IntFunction<List<Object>> row) {
        return IntStream.range(0, count).mapToObj(row).toList();
    }

    /** Returns the session of a user who may write one directory. It is in a transaction. */
    private static SqlSession setUp(PrivateMount mount) {
        mount.sql.update(mount.session("root"), "GRANT CREATE ON SCHEMA public TO ben");
        SqlSession session = mount.session("ben");
        SET_UP.forEach(statement -> mount.sql.update(session, statement));
        session.setAutoCommit(false);
        return session;
    }

    private static List<Object> outcome(PrivateMount mount, SqlSession session, Shape shape, List<List<Object>> rows,
            boolean isBatch) {
        List<Object> outcome = new ArrayList<>();
        PreparedSql statement = session.prepare(shape.sql);
        long[] counts = new long[rows.size()];
        try {
            if (isBatch) {
                counts = session.executeBatch(statement, rows, 1, 0);
            }
            for (int i = 0; !isBatch && i < counts.length; i++) {
                try (SqlResult result = session.execute(statement, rows.get(i), 1, 0, 0)) {
                    counts[i] = result.updateCount();
                } catch (SqlFailure e) {
                    throw e.inBatchRow(i);
                }
            }
            outcome.add(Arrays.toString(counts));
        } catch (SqlFailure e) {
            outcome.add(e.sqlState() + " " + e.getMessage().replaceAll("\\d{7,}", "INODE"));
            // A rejected statement may use up values of a sequence.
            mount.sql.update(session, "UPDATE t SET n = 0");
        }
        STATE.forEach(query -> outcome.add(mount.sql.rows(session, query).stream().map(SqlUnderTest::line).toList()));
        session.rollback();
        mount.sql.rows(session, "SELECT setval('t_n_seq', 1000)");
        session.commit();
        return outcome;
    }

    @Test
    void randomBatchesHaveTheOutcomeOfTheirSingleRows() {
        TestSeed.check(getClass(), random -> {
            try (PrivateMount mount = new PrivateMount(true)) {
                SqlSession session = setUp(mount);
                outcome(mount, session, SHAPES.getFirst(), List.of(), false);
                for (int round = Tier.size(3, 100); round > 0; round--) {
                    for (Shape shape : SHAPES) {
                        int first = random.nextInt(400);
                        List<List<Object>> rows = rows(ROWS + random.nextInt(2 * ROWS), i -> row(shape,
                                first + (random.nextInt(50) == 0 ? random.nextInt(i + 1) : i), false, random));
                        assertEquals(outcome(mount, session, shape, rows, false),
                                outcome(mount, session, shape, rows, true), shape.sql + " with " + rows);
                    }
                }
            }
        });
    }

    @Test
    void onlyIndependentRowsRunTogether() {
        try (PrivateMount mount = new PrivateMount(true)) {
            Session session = (Session) setUp(mount);
            for (Shape shape : SHAPES) {
                Random random = new Random(1);
                long[] counts = session.transaction().executeTogether(session.prepare(shape.sql),
                        rows(ROWS - 2, i -> row(shape, 2 + i, true, random)));
                assertEquals(shape.isJoined ? ROWS - 2 : 0, counts.length, shape.sql);
                session.rollback();
            }
        }
    }

    @Test
    void aRepeatedKeyASecondNameAndADirectoryEachEndAStatement() {
        try (PrivateMount mount = new PrivateMount(true)) {
            Session session = (Session) setUp(mount);
            PreparedSql update = session.prepare("UPDATE files SET mode = 448 WHERE path = ?");
            for (String dependent : List.of("/top/0/0", "/top/1/1", "/top/2")) {
                long[] counts = session.transaction().executeTogether(update,
                        rows(ROWS, i -> List.of(i == 20 ? dependent : "/top/0/" + 3 * i)));
                assertArrayEquals(IntStream.range(0, 20).mapToLong(i -> 1 - i % 2).toArray(), counts, dependent);
            }
        }
    }

    @Test
    void aPathInAllMountsMatchesTheFileOfEachMount() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            sql.update("INSERT INTO nokv.mounts (mount) VALUES ('first'), ('second')");
            sql.update("INSERT INTO files (mount, path) SELECT m, '/f' || i FROM generate_series(0, ?) g(i),"
                    + " (VALUES ('first'), ('second')) v(m)", ROWS - 1);
            for (String change : List.of("UPDATE all_mounts.files SET size = 1", "DELETE FROM all_mounts.files")) {
                long[] counts = sql.session.executeBatch(sql.session.prepare(change + " WHERE path = ?"),
                        rows(ROWS, i -> List.of("/f" + i)), 1, 0);
                assertArrayEquals(IntStream.range(0, ROWS).mapToLong(_ -> 2).toArray(), counts, change);
            }
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aBatchThatWaitsHoldsNoLockOfItsLaterRows() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
                SqlSession single = sql.openSession();
                SqlSession batch = sql.openSession()) {
            sql.update("CREATE TABLE t (id bigint PRIMARY KEY, v bigint)");
            sql.update("INSERT INTO t SELECT i, 0 FROM generate_series(0, ?, 2) g(i)", ROWS - 1);
            String upsert = "INSERT INTO t VALUES (?, 1) ON CONFLICT (id) DO UPDATE SET v = t.v + 1";
            List.of(single, batch).forEach(session -> sql.update(session, "BEGIN ISOLATION LEVEL READ COMMITTED"));
            sql.update(single, upsert, 1L);
            CompletableFuture<String> waiter = RowLocksTest.blocked("the batch", () -> "changed " + Arrays
                    .stream(batch.executeBatch(batch.prepare(upsert), rows(ROWS, i -> List.of((long) i)), 1, 0)).sum());
            assertEquals(1, sql.update(single, upsert, 10L));
            sql.update(single, "COMMIT");
            assertEquals("changed " + ROWS, RowLocksTest.result(waiter));
            sql.update(batch, "COMMIT");
            assertEquals(List.of("1", "10"), sql.lines("SELECT id FROM t WHERE v = 2 ORDER BY id"));
        }
    }

    @Test
    void aLockedRowInABatchDoesNotExcuseAWorkersRollback() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
                SqlSession holder = sql.openSession();
                Session worker = (Session) sql.openSession()) {
            List.of("CREATE TABLE t (id bigint PRIMARY KEY, v bigint)", "INSERT INTO t VALUES (5, 0)",
                    "INSERT INTO nokv.journals (retention_ms) VALUES (1000000000)",
                    "INSERT INTO nokv.consumers (name, follow_path, max_attempts) VALUES ('c', '/', 1)",
                    "INSERT INTO files (path) VALUES ('/a')").forEach(sql::update);
            List.of(holder, worker).forEach(session -> session.setAutoCommit(false));
            assertEquals(1, sql.rows(holder, "SELECT id FROM t FOR UPDATE").size());
            assertEquals(1, sql.rows(worker, "SELECT path FROM CLAIM_CHANGES('c', 1)").size());
            assertEquals(0, worker.transaction().executeTogether(worker.prepare("UPDATE t SET v = 1 WHERE id = ?"),
                    rows(ROWS, i -> List.of((long) i))).length);
            worker.rollback();
            assertEquals(List.of("/a"), sql.lines("SELECT path FROM set_aside_changes"));
        }
    }

    @Test
    void aClientCannotRunThePlanOfABatch() {
        try (PrivateMount mount = new PrivateMount(true)) {
            SqlSession session = setUp(mount);
            assertThrows(SqlFailure.class, () -> mount.sql.update(session,
                    BatchRewriter.PREFIX + "DELETE FROM files WHERE path = ?", "{/top/0/0}"));
            assertEquals(1, mount.sql.rows(session, "SELECT 1 FROM files WHERE path = '/top/0/0'").size());
        }
    }
}
