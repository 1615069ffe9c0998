package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.testing.Tier;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of a permanent table's definition beside other sessions, cached plans and historical reads. definitions.iq has the single statements. */
final class TableDefinitionsTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final SqlSession a = sql.openSession();
    private final SqlSession b = sql.openSession();

    @BeforeEach
    void createTable() {
        sql.update("CREATE TABLE t (id int PRIMARY KEY, v text)");
        sql.update("INSERT INTO t VALUES (1, 'one')");
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        sql.close();
    }

    private StoredTable stored(String name) {
        try (NamespaceView view = sql.fs.namespace().view(0)) {
            return view.tables(NamespaceUnderTest.MOUNT).find(name);
        }
    }

    private static Object first(SqlSession session, PreparedSql statement, Object... parameters) {
        try (SqlResult result = session.execute(statement, List.of(parameters), 1, 0, 0)) {
            return statement.returnsRows() ? result.next()[0] : result.updateCount();
        }
    }

    @Test
    void onlyNewValuesOrANewKeyRewriteTheRows() {
        long space = stored("t").rowSpace();
        for (String action : List.of("ADD n int NOT NULL DEFAULT 3", "ADD at timestamptz DEFAULT now()", "DROP at",
                "RENAME v TO w", "ADD s varchar(2)", "ALTER s TYPE varchar(9)", "ALTER s TYPE text", "ADD UNIQUE (n)",
                "ADD CHECK (n > 0)", "ALTER w SET NOT NULL")) {
            sql.update("ALTER TABLE t " + action);
            assertEquals(space, stored("t").rowSpace(), action);
        }
        for (String action : List.of("ADD r float8 DEFAULT random()", "ALTER n TYPE bigint",
                "DROP CONSTRAINT t_pkey")) {
            sql.update("ALTER TABLE t " + action);
            assertNotEquals(space, stored("t").rowSpace(), action);
            space = stored("t").rowSpace();
        }
        assertEquals(List.of("1|one|3|true"), sql.lines("SELECT id, w, n, r < 1 FROM t WHERE n = 3"));
    }

    @Test
    void preparedStatementsFollowDefinitionsThatAnotherEngineChanges() {
        try (NokvSqlEngine other = NokvSqlEngine.open(sql.fs.namespace(), sql.ports);
                SqlSession remote = other.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, "tester"))) {
            PreparedSql count = a.prepare("SELECT count(*) FROM t");
            PreparedSql all = a.prepare("SELECT * FROM t");
            PreparedSql insert = a.prepare("INSERT INTO t (id, v) VALUES (?, 'x')");
            assertEquals(1L, first(a, insert, 2));
            run(remote, "CREATE UNIQUE INDEX ON t (v)");
            assertEquals("23505", assertThrows(SqlFailure.class, () -> first(a, insert, 3)).sqlState());
            run(remote, "TRUNCATE t");
            assertEquals(0L, first(a, count));
            run(remote, "ALTER TABLE t ADD n int DEFAULT 5");
            assertEquals(1L, first(a, insert, 3));
            assertEquals("5", run(a, "SELECT n FROM t"));
            assertEquals("0A000", assertThrows(SqlFailure.class, () -> first(a, all)).sqlState());
            assertEquals(3, a.prepare("SELECT * FROM t").columns().size());
            run(remote, "DROP TABLE t");
            assertEquals("42P01", assertThrows(SqlFailure.class, () -> first(a, count)).sqlState());
            run(remote, "CREATE VIEW t AS SELECT * FROM generate_series(1, 4)");
            assertEquals(4L, first(a, count));
        }
    }

    @Test
    void eachMountHasItsOwnTables() {
        sql.fs.namespace().registerMount("other");
        try (SqlSession other = sql.engine.open(new SqlEngine.SessionOptions("other", "tester"))) {
            assertEquals("one", run(a, "SELECT v FROM t"));
            assertEquals("42P01", run(other, "SELECT v FROM t"));
            run(other, "CREATE TABLE t (id int PRIMARY KEY, v text)");
            assertEquals("", run(other, "SELECT v FROM t"));
            assertEquals("one", run(a, "SELECT v FROM t"));
        }
    }

    @Test
    void aNewTableIsInvisibleUntilItsTransactionCommits() {
        run(a, "BEGIN");
        run(a, "CREATE TABLE u (id serial)");
        assertEquals("changed 1", run(a, "INSERT INTO u DEFAULT VALUES"));
        assertEquals("1", run(a, "SELECT id FROM u"));
        assertEquals("42P01", run(sql.session, "SELECT id FROM u"));
        run(a, "COMMIT");
        assertEquals("1", run(sql.session, "SELECT id FROM u"));
    }

    @Test
    void onlyOneOfTwoTransactionsCreatesATable() {
        for (SqlSession session : List.of(a, b)) {
            run(session, "BEGIN");
            assertEquals("changed 0", run(session, "CREATE TABLE u (id int)"));
        }
        assertEquals("changed 0", run(a, "COMMIT"));
        assertEquals("40001", run(b, "COMMIT"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aNewConstraintWaitsForWritersAndSeesTheirRows() {
        for (List<String> each : List.of(List.of("CREATE UNIQUE INDEX ON t (v)", "23505"),
                List.of("ALTER TABLE t ADD CHECK (id = 1)", "23514"))) {
            run(a, "BEGIN");
            run(a, "INSERT INTO t VALUES (2, 'one')");
            CompletableFuture<String> definition = blocked(b, each.getFirst());
            run(a, "COMMIT");
            assertEquals(each.getLast(), result(definition));
            sql.update("DELETE FROM t WHERE id = 2");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void aWriterWaitsForANewDefinitionAndObeysIt() {
        run(a, "BEGIN");
        run(a, "CREATE UNIQUE INDEX ON t (v)");
        CompletableFuture<String> insert = blocked(b, "INSERT INTO t VALUES (2, 'one')");
        assertEquals("one", run(sql.session, "SELECT v FROM t"));
        run(a, "COMMIT");
        assertEquals("23505", result(insert));

        run(a, "BEGIN");
        run(a, "DROP TABLE t");
        insert = blocked(b, "INSERT INTO t VALUES (2, 'two')");
        run(a, "COMMIT");
        assertEquals("42P01", result(insert));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void theWaitForWritersObeysTheLockTimeout() {
        run(a, "BEGIN");
        run(a, "DELETE FROM t");
        run(b, "SET lock_timeout = 1");
        CompletableFuture<String> drop = blocked(b, "DROP TABLE t");
        sql.fs.clock.passMillis(1_000);
        assertEquals("55P03", result(drop));
    }

    @Test
    void aSnapshotKeepsItsDefinitionAndCannotWriteUnderIt() {
        run(a, "BEGIN ISOLATION LEVEL REPEATABLE READ");
        assertEquals("one", run(a, "SELECT v FROM t"));
        sql.update("ALTER TABLE t DROP v");
        assertEquals("one", run(a, "SELECT v FROM t"));
        assertEquals("40001", run(a, "INSERT INTO t VALUES (2, 'two')"));
    }

    @Test
    void readCommittedSeesNewDefinitionsInEachStatement() {
        run(a, "BEGIN ISOLATION LEVEL READ COMMITTED");
        assertEquals("one", run(a, "SELECT v FROM t"));
        sql.update("ALTER TABLE t ADD n int DEFAULT 5");
        assertEquals("5", run(a, "SELECT n FROM t"));
        sql.update("CREATE TABLE u AS SELECT 6 AS n");
        assertEquals("6", run(a, "SELECT n FROM u"));
    }

    @Test
    void historicalReadsUseTheNameAndDefinitionOfTheirVersion() {
        run(a, "SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'first')");
        long first = sql.fs.namespace().readVersion();
        sql.update("UPDATE t SET v = 'changed'");
        long second = sql.fs.namespace().readVersion();
        sql.update("TRUNCATE t");
        PreparedSql bound = a.prepare("SELECT v FROM t FOR VERSION AS OF ? WHERE id = ?");
        assertEquals("one", first(a, bound, first, 1));
        assertEquals("changed", first(a, bound, second, 1));

        sql.update("ALTER TABLE t DROP v, ADD n int");
        sql.update("INSERT INTO t VALUES (1, 7)");
        assertEquals("one", first(a, bound, first, 1));
        assertEquals(List.of("1|one|changed|7"), sql.lines("SELECT * FROM t FOR VERSION AS OF 'first' x"
                + " JOIN t FOR VERSION AS OF " + second + " y USING (id) JOIN t USING (id)"));
        sql.update("ALTER TABLE t RENAME TO u");
        assertEquals("42P01", run(a, "SELECT * FROM u FOR VERSION AS OF 'first'"));
        sql.update("DROP TABLE u");
        assertEquals("one", run(a, "SELECT t.v FROM t FOR VERSION AS OF 'first'"));
        assertEquals("changed 1", run(a, "CREATE TABLE u AS SELECT * FROM t FOR VERSION AS OF 'first'"));

        run(b, "SET nokv.snapshot = 'first'");
        assertEquals("one", run(b, "SELECT v FROM t"));
        assertEquals("42P01", run(b, "SELECT v FROM u"));
        assertEquals("25006", run(b, "DROP TABLE t"));
        assertEquals("changed 1", run(b, "CREATE TEMP TABLE copy AS TABLE t"));
        run(b, "RESET nokv.snapshot");
        assertEquals("42P01", run(b, "SELECT v FROM t"));
    }

    @Test
    void statementsHaveTheCommandTagsOfPostgres() {
        assertEquals(List.of("CREATE TABLE", "SELECT 3", "CREATE TABLE AS", "ALTER TABLE", "COMMENT", "CREATE INDEX",
                "TRUNCATE TABLE", "GRANT", "REVOKE", "DROP TABLE"),
                List.of("CREATE TABLE u (x int)", "CREATE TABLE u AS TABLE t", "CREATE TABLE u AS TABLE t WITH NO DATA",
                        "ALTER TABLE t DROP v", "COMMENT ON TABLE t IS 'x'", "CREATE INDEX ON t (v)", "TRUNCATE t",
                        "GRANT CREATE ON SCHEMA public TO x", "REVOKE INSERT ON t FROM x", "DROP TABLE t").stream()
                        .map(statement -> a.prepare(statement).tag(3)).toList());
    }

    /** The encoding is a stored format. A change of these bytes needs a new version of it. */
    @Test
    void theEncodingOfADefinitionIsFixedAndDamageIsReported() {
        sql.update(
                "CREATE TABLE \"E\" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, x int, \"P\" numeric(5, 2)"
                        + " CHECK (/* nokv.dialect=nokv */ p > 0))");
        sql.update("ALTER TABLE e DROP x, ADD s varchar(3) NOT NULL DEFAULT 'é'");
        sql.update("CREATE INDEX i ON e (s DESC, p)");
        sql.update("COMMENT ON TABLE e IS 'c'");
        StoredTable table = stored("e");
        byte[] bytes = table.definition();
        String body = "02450263100602046964000e494e5445474552000000306e65787476616c28276e6f6b762e655f69645f7365"
                + "712729010c414c574159530210655f69645f73657102020202feffffff0f00060250000e444543494d414c0a04"
                + "020101084e4f4e45000c0273000e564152434841520600000827c3a92704c3a9084e4f4e450004080c455f706b"
                + "65790200000202020e026904040202040000000212455f705f636865636b0a70203e20300202";
        assertEquals("04" + body + "06084e4f4b56", HexFormat.of().formatHex(bytes));
        // Release 0.5.0 stored no dialect with a check.
        byte[] released = HexFormat.of().parseHex("02" + body);
        assertArrayEquals(released, DefinitionCodec.encode(DefinitionCodec.decode("m",
                new StoredTable(1, "e", 1, 0, List.of(), table.spaces(), table.sequences(), List.of(), released))));
        assertArrayEquals(bytes, DefinitionCodec.encode(DefinitionCodec.decode("m", table)));
        for (int length = 0; length < bytes.length; length++) {
            StoredTable cut = new StoredTable(1, "e", 1, 0, List.of(), table.spaces(), table.sequences(), List.of(),
                    Arrays.copyOf(bytes, length));
            assertEquals("XX001", assertThrows(SqlFailure.class, () -> DefinitionCodec.decode("m", cut)).sqlState());
        }
    }
}
