package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.blocked;
import static io.nokv.sql.engine.RowLocksTest.result;
import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import io.nokv.testing.Tier;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Foreign keys beside other sessions and other users. foreign-keys.iq has the single statements. */
final class ForeignKeysTest {
    private static final String DONE = "changed 0";
    private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED";
    private static final String REPEATABLE_READ = "BEGIN ISOLATION LEVEL REPEATABLE READ";

    /** The changes of all parents are large enough to be staged. */
    private final SqlUnderTest sql = new SqlUnderTest(
            NamespaceUnderTest.open(ports -> TestStore.openStaging(ports, 150)));
    private final List<SqlSession> sessions = new ArrayList<>();
    private final SqlSession a = open(sql.engine, "tester");
    private final SqlSession b = open(sql.engine, "tester");

    private SqlSession open(SqlEngine engine, String user) {
        sessions.add(engine.open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC)));
        return sessions.getLast();
    }

    private void succeed(SqlSession session, String... statements) {
        Stream.of(statements).forEach(statement -> sql.run(session, statement).close());
    }

    @BeforeEach
    void createTables() {
        succeed(sql.session, "CREATE TABLE p (id int PRIMARY KEY, n int)",
                "INSERT INTO p SELECT g, 0 FROM generate_series(1, 100) g",
                "CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p DEFERRABLE)");
    }

    @AfterEach
    void close() {
        sessions.forEach(SqlSession::close);
        sql.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {READ_COMMITTED, REPEATABLE_READ})
    void childrenConflictNeitherWithEachOtherNorWithOtherColumnsOfTheParent(String begin) {
        succeed(a, begin, "INSERT INTO c VALUES (1, 1)");
        succeed(b, begin, "UPDATE p SET n = 1, id = 1 WHERE id = 1", "INSERT INTO c VALUES (2, 1)");
        succeed(sql.session, "INSERT INTO c VALUES (3, 1), (4, 2)", "UPDATE p SET n = 1 WHERE id = 2");
        succeed(b, "COMMIT");
        succeed(a, "INSERT INTO c VALUES (5, 2)", "COMMIT");
        assertEquals("5", run(a, "SELECT count(*) FROM c"));
    }

    @Test
    void anEqualKeyInAnotherFormCascades() {
        succeed(a, "CREATE TABLE points (x float8, y numeric, PRIMARY KEY (x, y))",
                "CREATE TABLE marks (x float8, y numeric, FOREIGN KEY (x, y) REFERENCES points ON UPDATE CASCADE)",
                "CREATE TABLE pins (x float8, y numeric, FOREIGN KEY (x, y) REFERENCES points)",
                "INSERT INTO points VALUES ('-0', 1.0)", "INSERT INTO marks SELECT * FROM points",
                "INSERT INTO pins SELECT * FROM points", "UPDATE points SET x = '0'");
        assertEquals("0 1.0", run(a, "SELECT x || ' ' || y FROM marks"));
        succeed(a, "UPDATE points SET y = 1.00");
        assertEquals("0 1.00", run(a, "SELECT x || ' ' || y FROM marks"));
        assertEquals("-0 1.0", run(a, "SELECT x || ' ' || y FROM pins"));
    }

    /** A large deletion does not lock its guards, so only the commits protect the children. */
    @ParameterizedTest
    @ValueSource(strings = {READ_COMMITTED, REPEATABLE_READ})
    void withoutLocksTheSecondCommitFails(String begin) {
        for (boolean childFirst : List.of(true, false)) {
            succeed(a, "DELETE FROM c", begin, "INSERT INTO c SELECT id, id FROM p");
            succeed(b, REPEATABLE_READ, "DELETE FROM p");
            assertEquals(DONE, run(childFirst ? a : b, "COMMIT"));
            assertEquals("40001", run(childFirst ? b : a, "COMMIT"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {READ_COMMITTED, REPEATABLE_READ})
    void aDeferredCheckNoticesAParentThatWasDeletedMeanwhile(String begin) {
        succeed(a, begin, "SET CONSTRAINTS ALL DEFERRED", "INSERT INTO c VALUES (1, 1)");
        succeed(b, "DELETE FROM p WHERE id = 1");
        assertEquals(begin.equals(READ_COMMITTED) ? "23503" : "40001", run(a, "COMMIT"));
    }

    @Test
    void anOldSnapshotCannotIgnoreANewConstraintOrARewrite() {
        succeed(a, REPEATABLE_READ, "SELECT 1 FROM p");
        succeed(b, "CREATE TABLE d AS SELECT 1 AS p", "ALTER TABLE d ADD FOREIGN KEY (p) REFERENCES p");
        assertEquals("40001", run(a, "DELETE FROM p WHERE id = 1"));
        succeed(a, "ROLLBACK", REPEATABLE_READ, "SELECT 1 FROM p");
        succeed(b, "ALTER TABLE p ALTER id TYPE bigint", "DELETE FROM p WHERE id = 2");
        assertEquals("40001", run(a, "INSERT INTO c VALUES (1, 2)"));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void atReadCommittedTheSecondStatementWaits() {
        succeed(a, READ_COMMITTED, "INSERT INTO c VALUES (1, 1)");
        succeed(b, READ_COMMITTED);
        CompletableFuture<String> waiting = blocked(b, "DELETE FROM p WHERE id = 1");
        succeed(a, "COMMIT", READ_COMMITTED);
        assertEquals("23503", result(waiting));

        succeed(b, "UPDATE p SET id = 200 WHERE id = 2");
        waiting = blocked(a, "INSERT INTO c VALUES (2, 2)");
        succeed(b, "COMMIT");
        assertEquals("23503", result(waiting));
    }

    @Test
    void keysCanBeEnumsAndMicroseconds() {
        SqlSession session = open(sql.engine, "tester");
        succeed(session, "CREATE TYPE stage AS ENUM ('new', 'done')",
                "CREATE TABLE runs (s stage, t timestamp, PRIMARY KEY (s, t))",
                "CREATE TABLE logs (s stage, t timestamp, UNIQUE (t, s), FOREIGN KEY (s, t) REFERENCES runs ON UPDATE CASCADE INITIALLY DEFERRED)",
                "BEGIN",
                "INSERT INTO logs VALUES ('done', '2026-01-01 00:00:00.000001')", "INSERT INTO runs TABLE logs",
                "ALTER TYPE stage ADD VALUE 'busy' BEFORE 'done'", "COMMIT", "UPDATE runs SET s = 'busy'");
        assertEquals("busy", run(session, "SELECT s::text FROM logs"));
        assertEquals("23503", run(session, "INSERT INTO logs VALUES ('busy', '2026-01-01 00:00:00.000002')"));
        assertEquals("23503", run(session, "DELETE FROM runs"));
    }

    @Test
    void largeChangesSpanBatchesAndSpill() {
        succeed(a,
                "CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree ON DELETE CASCADE ON UPDATE CASCADE INITIALLY DEFERRED)",
                "BEGIN",
                "INSERT INTO tree SELECT g, g / 8 FROM generate_series(1, 3000) g");
        assertEquals("23503", run(a, "SET CONSTRAINTS ALL IMMEDIATE"));
        succeed(a, "INSERT INTO tree VALUES (0, 0)", "COMMIT", "UPDATE tree SET id = id - 1");
        assertEquals("3001", run(a, "SELECT count(*) FROM tree WHERE up + 1 = (id + 1) / 8"));
        assertEquals("changed 1", run(a, "DELETE FROM tree WHERE id = -1"));
        assertEquals("0", run(a, "SELECT count(*) FROM tree"));
    }

    @Test
    void aReferenceNeedsAPrivilegeAndThenHoldsWithoutAny() {
        succeed(sql.session, "CREATE USER root SUPERUSER", "CREATE USER ann", "CREATE USER bob",
                "GRANT SELECT ON MOUNT m TO ann", "GRANT SELECT ON MOUNT m TO bob", "GRANT CREATE ON MOUNT m TO bob",
                "ALTER TABLE p OWNER TO ann");
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        SqlSession ann = open(sql.engine.forClients(access::as, access::isAdministrator), "ann");
        SqlSession bob = open(sql.engine.forClients(access::as, access::isAdministrator), "bob");
        String create = "CREATE TABLE d (secret text PRIMARY KEY, p int CHECK (p > 0) REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE)";
        assertEquals("42P01", run(bob, create));
        succeed(ann, "GRANT SELECT, INSERT, UPDATE, DELETE, TRUNCATE ON p TO bob");
        assertEquals("42501", run(bob, create));
        succeed(ann, "REVOKE ALL ON p FROM bob", "GRANT REFERENCES ON p TO bob");
        succeed(bob, create, "CREATE TABLE e (secret text REFERENCES d)");
        assertEquals("42501", run(bob, "SELECT * FROM p"));
        assertEquals("42501", run(bob, "DELETE FROM p"));
        succeed(ann, "REVOKE REFERENCES ON p FROM bob");

        succeed(bob, "INSERT INTO d VALUES ('hidden', 1), ('other', 2)", "INSERT INTO e VALUES ('hidden')", "BEGIN");
        assertEquals("23503", run(bob, "INSERT INTO d VALUES ('x', 999)"));
        assertEquals("42P01", run(bob, "LOCK p"));
        succeed(bob, "ROLLBACK");
        SqlFailure failure = assertThrows(SqlFailure.class, () -> succeed(ann, "DELETE FROM p WHERE id = 1"));
        assertEquals("e_secret_fkey", failure.constraint());
        assertFalse(failure.getMessage().contains("hidden"), failure.getMessage());
        assertEquals("23514", run(ann, "UPDATE p SET id = -1 WHERE id = 1"));
        assertEquals("42501", run(ann, "TRUNCATE p CASCADE"));
        succeed(ann, "DELETE FROM p WHERE id = 2", "UPDATE p SET id = 101 WHERE id = 1",
                "ALTER TABLE p ALTER id TYPE bigint");
        assertEquals("42P01", run(ann, "UPDATE public.\"d\" SET \"p\" = \"p\""));
        assertEquals("101", run(bob, "SELECT p FROM d"));
        succeed(ann, "DROP TABLE p CASCADE");
        succeed(bob, "INSERT INTO d VALUES ('x', 999)");
    }

    /** An unfinished restore has published only one of the tables. */
    @ParameterizedTest
    @ValueSource(strings = {"p", "c"})
    void aTableWhoseCounterpartIsMissingRejectsChangesOfKeys(String missing) {
        try (NamespaceTxn txn = sql.fs.namespace().begin()) {
            TableWriter tables = txn.tables(NamespaceUnderTest.MOUNT);
            tables.drop(tables.find(missing));
            txn.commit();
        }
        String change = missing.equals("p") ? "INSERT INTO c VALUES (1, 1)" : "DELETE FROM p";
        assertEquals("55000", run(a, change));
        succeed(a, "CREATE TABLE " + missing + " (id int PRIMARY KEY)");
        assertEquals("55000", run(a, change));
        succeed(a, "DROP TABLE p, c");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void twoChildrenThatLockTheirParentDeadlock() {
        succeed(a, READ_COMMITTED, "INSERT INTO c VALUES (1, 1)");
        succeed(b, READ_COMMITTED, "INSERT INTO c VALUES (2, 1)");
        List<CompletableFuture<String>> locks = Stream.of(a, b).map(session -> CompletableFuture.supplyAsync(() -> {
            String outcome = run(session, "SELECT n FROM p WHERE id = 1 FOR UPDATE");
            succeed(session, "ROLLBACK");
            return outcome;
        }, work -> Thread.ofPlatform().daemon().start(work))).toList();
        assertEquals(List.of("0", "40P01"), locks.stream().map(RowLocksTest::result).sorted().toList());
    }

    @Test
    @Tag(Tier.SYSTEM)
    void forUpdateHoldsOffNewChildren() {
        succeed(a, READ_COMMITTED, "SELECT n FROM p WHERE id = 1 FOR UPDATE",
                "SELECT n FROM p WHERE id = 2 FOR NO KEY UPDATE",
                "SELECT n FROM p WHERE id = 3 FOR SHARE", "UPDATE p SET n = 1 WHERE id = 4");
        assertEquals("changed 3", run(b, "INSERT INTO c VALUES (2, 2), (3, 3), (4, 4)"));
        CompletableFuture<String> child = blocked(sql.session, "INSERT INTO c VALUES (1, 1)");
        assertEquals("0", run(a, "SELECT count(*) FROM c WHERE p = 1"));
        succeed(a, "DELETE FROM p WHERE id = 1", "COMMIT");
        assertEquals("23503", result(child));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void forUpdateWaitsForANewChildWithoutHoldingTheParent() {
        succeed(b, READ_COMMITTED, "INSERT INTO c VALUES (1, 2)");
        succeed(a, READ_COMMITTED);
        assertEquals("55P03", run(a, "SELECT id FROM p WHERE id = 2 FOR UPDATE NOWAIT"));
        assertEquals("8",
                run(a, "SELECT sum(id) FROM (SELECT id FROM p ORDER BY id LIMIT 3 FOR UPDATE SKIP LOCKED) s"));
        CompletableFuture<String> parent = blocked(a, "SELECT n FROM p WHERE id = 2 FOR UPDATE");
        succeed(b, "UPDATE p SET n = 7 WHERE id = 2", "COMMIT");
        assertEquals("7", result(parent));
        assertEquals("1", run(a, "SELECT count(*) FROM c WHERE p = 2"));
        succeed(a, "INSERT INTO c VALUES (2, 2)", "COMMIT");
    }
}
