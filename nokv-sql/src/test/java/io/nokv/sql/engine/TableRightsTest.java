package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The owners of permanent tables, the privileges on them, and the privilege to create them. The user ann owns the table t. */
final class TableRightsTest {
    private static final String DENIED = "42501";
    private static final String MISSING = "42P01";
    private static final String DONE = "changed 0";

    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final List<SqlSession> sessions = new ArrayList<>();
    private SqlSession root;
    private SqlSession ann;
    private SqlSession bob;

    @BeforeEach
    void createUsers() {
        Stream.of("CREATE USER root SUPERUSER", "CREATE USER ann", "CREATE USER bob", "CREATE ROLE team",
                "GRANT team TO bob", "GRANT SELECT ON MOUNT m TO ann", "GRANT ALL ON MOUNT m TO bob",
                "GRANT CREATE ON MOUNT m TO ann").forEach(sql::update);
        root = login("root");
        ann = login("ann");
        bob = login("bob");
        assertEquals(DONE, run(ann, "CREATE TABLE t (id serial PRIMARY KEY, v text)"));
        assertEquals("changed 1", run(ann, "INSERT INTO t (v) VALUES ('one')"));
    }

    @AfterEach
    void close() {
        sessions.forEach(SqlSession::close);
        sql.close();
    }

    private SqlSession login(String user) {
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        sessions.add(sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions(NamespaceUnderTest.MOUNT, user, user, ZoneOffset.UTC)));
        return sessions.getLast();
    }

    @Test
    void creatingTablesNeedsAPrivilegeThatAllDoesNotInclude() {
        assertEquals(DENIED, run(bob, "CREATE TABLE u (x int)"));
        assertEquals(DENIED, run(bob, "CREATE TABLE u AS SELECT 1"));
        assertEquals(DENIED, run(ann, "GRANT CREATE ON MOUNT m TO bob"));
        assertEquals(DONE, run(root, "GRANT CREATE ON SCHEMA public TO team"));
        assertEquals("42P07", run(bob, "CREATE TABLE t (x int)"));
        assertEquals("changed 1", run(bob, "CREATE TABLE u AS SELECT 1"));
        assertEquals(DONE, run(root, "REVOKE CREATE ON MOUNT m FROM team"));
        assertEquals(DENIED, run(bob, "CREATE TABLE w (x int)"));
        assertEquals(DONE, run(bob, "DROP TABLE u"));
    }

    @Test
    void aTableWithoutPrivilegesDoesNotExist() {
        assertEquals("one", run(ann, "SELECT v FROM t"));
        for (String statement : List.of("SELECT v FROM t", "DELETE FROM t", "DROP TABLE t", "ALTER TABLE t ADD x int",
                "GRANT SELECT ON t TO bob", "CREATE INDEX ON t (v)", "SELECT nextval('t_id_seq')",
                "CREATE TEMP TABLE u (LIKE t)")) {
            assertEquals(MISSING, run(bob, statement), statement);
        }
    }

    @Test
    void eachStatementNeedsAllItsPrivileges() {
        Map<String, List<String>> needs = Map.of("SELECT count(*) FROM t WHERE id < 0", List.of("SELECT"),
                "INSERT INTO t (v) SELECT 'x' WHERE false", List.of("INSERT"),
                "INSERT INTO t (v) VALUES ('x') RETURNING 1", List.of("INSERT", "SELECT"),
                "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET v = 'x'",
                List.of("INSERT", "UPDATE", "SELECT"),
                "UPDATE t SET v = 'y' WHERE id < 0", List.of("UPDATE", "SELECT"),
                "WITH gone AS (DELETE FROM t WHERE id < 0) SELECT 1", List.of("DELETE", "SELECT"),
                "MERGE INTO t USING (SELECT -1 AS id) s ON t.id = s.id WHEN MATCHED THEN DELETE",
                List.of("DELETE", "SELECT"), "SELECT 1 FROM t WHERE id < 0 FOR UPDATE", List.of("SELECT", "UPDATE"),
                "CREATE TEMP TABLE copy ON COMMIT DROP AS TABLE t", List.of("SELECT"), "TRUNCATE t",
                List.of("TRUNCATE"));
        needs.forEach((statement, privileges) -> {
            for (String missing : privileges) {
                run(ann, "GRANT ALL ON t TO team");
                run(ann, "REVOKE " + missing + " ON TABLE t FROM team");
                assertEquals(DENIED, run(bob, statement), statement + " without " + missing);
            }
            run(ann, "REVOKE ALL ON ALL TABLES IN SCHEMA public FROM team");
            run(ann, "GRANT " + String.join(", ", privileges) + " ON t TO team");
            sql.run(bob, statement).close();
        });
    }

    @Test
    void onlyTheOwnerChangesTheDefinitionAndTheGrants() {
        run(ann, "GRANT ALL ON t TO PUBLIC");
        for (String statement : List.of("DROP TABLE t", "ALTER TABLE t ADD x int", "CREATE INDEX ON t (v)",
                "GRANT SELECT ON t TO nobody", "ALTER TABLE t OWNER TO bob", "TRUNCATE t RESTART IDENTITY",
                "COMMENT ON TABLE t IS 'x'")) {
            assertEquals(DENIED, run(bob, statement), statement);
        }
        assertEquals("42704", run(ann, "GRANT SELECT ON t TO nobody"));
        assertEquals(DENIED, run(ann, "ALTER TABLE t OWNER TO team"));
        assertEquals(DONE, run(root, "ALTER TABLE t OWNER TO team"));
        assertEquals(DENIED, run(ann, "ALTER TABLE t ADD x int"));
        assertEquals(DONE, run(bob, "ALTER TABLE t ADD x int"));
        assertEquals("one", run(ann, "SELECT v FROM t"));
    }

    @Test
    void grantsAreTransactionalAndApplyToPreparedStatements() {
        for (String end : List.of("ROLLBACK", "COMMIT")) {
            run(ann, "BEGIN");
            assertEquals(DONE, run(ann, "GRANT SELECT, INSERT ON t TO bob"));
            assertEquals(MISSING, run(bob, "SELECT v FROM t"));
            run(ann, end);
        }
        PreparedSql read = bob.prepare("SELECT v FROM t");
        run(bob, "BEGIN");
        assertEquals("one", run(bob, "SELECT v FROM t"));
        run(ann, "REVOKE SELECT ON t FROM bob");
        assertEquals(DENIED, assertThrows(SqlFailure.class, () -> bob.execute(read, List.of(), 1, 0, 0)).sqlState());
    }

    @Test
    void aViewGivesNoAccessToItsTables() {
        run(root, "CREATE VIEW of_t AS SELECT v FROM t");
        run(root, "GRANT SELECT ON of_t TO PUBLIC");
        assertEquals("one", run(ann, "SELECT v FROM of_t"));
        assertEquals(MISSING, run(bob, "SELECT v FROM of_t"));
    }

    @Test
    void historicalReadsCheckTheLatestGrants() {
        String before = "SELECT v FROM t FOR VERSION AS OF " + sql.fs.namespace().readVersion();
        run(ann, "GRANT SELECT ON t TO bob");
        assertEquals("one", run(bob, before));
        long granted = sql.fs.namespace().readVersion();
        String read = "SELECT v FROM t FOR VERSION AS OF " + granted;
        SqlSession pinned = login("bob");
        run(pinned, "SET nokv.snapshot = '" + granted + "'");
        assertEquals("one", run(pinned, "SELECT v FROM t"));
        run(ann, "REVOKE SELECT ON t FROM bob");
        assertEquals(List.of(MISSING, MISSING), List.of(run(bob, read), run(pinned, "SELECT v FROM t")));

        // A new table of the same name gives no access to the dropped one.
        run(ann, "DROP TABLE t");
        run(root, "CREATE TABLE t (v text)");
        run(root, "GRANT SELECT ON t TO PUBLIC");
        assertEquals(List.of(MISSING, MISSING, "one"), List.of(run(bob, read), run(ann, read), run(root, read)));
    }

    @Test
    void aLaterUserOfTheSameNameInheritsNothing() {
        run(root, "CREATE TABLE shared (v text)");
        run(root, "GRANT SELECT ON shared TO ann");
        assertEquals("2BP01", run(root, "DROP USER ann"));
        run(root, "ALTER TABLE t OWNER TO CURRENT_USER");
        Stream.of("DROP USER ann", "CREATE USER ann", "GRANT ALL ON MOUNT m TO ann").forEach(sql::update);
        SqlSession later = login("ann");
        assertEquals(MISSING, run(later, "SELECT v FROM t"));
        assertEquals(MISSING, run(later, "SELECT v FROM shared"));
        assertEquals(DENIED, run(later, "CREATE TABLE u (x int)"));
        assertEquals(DONE, run(root, "ALTER TABLE t OWNER TO ann"));
        assertEquals("one", run(later, "SELECT v FROM t"));
    }

    @Test
    void dropOwnedRevokesPrivilegesOnTablesAndKeepsTheTables() {
        run(root, "CREATE TABLE shared (v text)");
        run(root, "GRANT SELECT ON shared TO ann");
        assertEquals(DONE, run(root, "DROP OWNED BY ann"));
        run(root, "GRANT SELECT ON MOUNT m TO ann");
        assertEquals(MISSING, run(ann, "SELECT v FROM shared"));
        assertEquals(DENIED, run(ann, "CREATE TABLE u (x int)"));
        assertEquals("one", run(root, "SELECT v FROM t"));
    }

    @Test
    void aTypeIsPublicAndItsChangesReachHiddenTables() {
        assertEquals("42501", run(bob, "CREATE TYPE e AS ENUM ('z')"));
        assertEquals(DONE, run(ann, "CREATE TYPE e AS ENUM ('z')"));
        assertEquals(DONE, run(root, "GRANT CREATE ON MOUNT m TO bob"));
        assertEquals(DONE, run(root, "REVOKE ALL ON ALL TABLES IN SCHEMA public FROM PUBLIC"));
        assertEquals(DONE, run(bob, "CREATE TABLE hidden (x e)"));
        assertEquals("42501", run(bob, "ALTER TYPE e ADD VALUE 'a'"));
        assertEquals("42501", run(bob, "ALTER TYPE e OWNER TO bob"));
        assertEquals("42501", run(bob, "DROP TYPE e"));
        assertEquals("2BP01", run(ann, "DROP TYPE e CASCADE"));
        assertEquals(DONE, run(ann, "ALTER TYPE e ADD VALUE 'a'"));
        assertEquals("changed 1", run(bob, "INSERT INTO hidden VALUES ('a')"));
        assertEquals("42P01", run(ann, "SELECT * FROM hidden"));
    }

    @Test
    void onlyTheOwnerChangesASequence() {
        assertEquals("42P01", run(bob, "SELECT * FROM t_id_seq"));
        assertEquals(DONE, run(ann, "GRANT INSERT ON t TO bob"));
        assertEquals("42501", run(bob, "SELECT * FROM t_id_seq"));
        assertEquals("null", run(bob, "SELECT last_value FROM pg_sequences"));
        assertEquals("42501", run(bob, "SELECT setval('t_id_seq', 1)"));
        assertEquals("42501", run(bob, "ALTER SEQUENCE t_id_seq RESTART"));
        assertEquals("42501", run(bob, "DROP SEQUENCE t_id_seq CASCADE"));
        assertEquals("42501", run(bob, "CREATE SEQUENCE s"));
        assertEquals(DONE, run(ann, "CREATE SEQUENCE s"));
        assertEquals("42P01", run(bob, "SELECT nextval('s')"));
        assertEquals(DONE, run(ann, "GRANT USAGE ON SEQUENCE s TO bob"));
        assertEquals("1", run(bob, "SELECT nextval('s')"));
    }

    @Test
    void aRenamedViewKeepsItsOwnerAndReaders() {
        assertEquals(DONE, run(root, "GRANT ALL ON MOUNT m TO ann, bob"));
        assertEquals(DONE, run(ann, "CREATE VIEW w AS SELECT 1"));
        assertEquals(DONE, run(ann, "GRANT SELECT ON w TO bob"));
        assertEquals(DONE, run(root, "CREATE VIEW hidden AS SELECT 2"));
        assertEquals("42501", run(bob, "ALTER VIEW w RENAME TO x"));
        assertEquals("42P07", run(ann, "ALTER VIEW w RENAME TO hidden"));
        assertEquals(DONE, run(root, "ALTER VIEW w RENAME TO x"));
        assertEquals("1", run(bob, "SELECT * FROM x"));
        assertEquals("42P01", run(ann, "SELECT * FROM w"));
        assertEquals(DONE, run(ann, "DROP VIEW x"));
    }

    @Test
    void reassignOwnedTransfersEveryKindOfRelation() {
        assertEquals(DONE, run(root, "GRANT ALL ON MOUNT m TO ann"));
        assertEquals(DONE, run(ann, "CREATE TYPE e AS ENUM ()"));
        assertEquals(DONE, run(ann, "CREATE SEQUENCE s"));
        assertEquals(DONE, run(ann, "CREATE VIEW w AS SELECT v FROM t"));
        assertEquals("42501", run(ann, "ALTER VIEW w OWNER TO bob"));
        assertEquals("42501", run(bob, "REASSIGN OWNED BY ann TO bob"));
        assertEquals("42704", run(root, "REASSIGN OWNED BY ann TO nobody"));
        assertEquals(DONE, run(root, "REASSIGN OWNED BY ann TO team"));
        assertEquals("42P01", run(ann, "SELECT * FROM w"));
        for (String object : List.of("VIEW w", "TABLE t", "SEQUENCE s", "TYPE e")) {
            assertEquals(DONE, run(bob, "DROP " + object));
        }
    }

    @Test
    void generatedKeysNeedSelect() {
        String insert = "INSERT INTO t (v) VALUES ('x')" + SqlLexer.GENERATED_KEYS;
        assertEquals(DONE, run(ann, "GRANT INSERT ON t TO bob"));
        assertEquals("2", run(ann, insert));
        assertEquals("changed 1", run(bob, insert));
    }
}
