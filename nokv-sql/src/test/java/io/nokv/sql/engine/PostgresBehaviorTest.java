package io.nokv.sql.engine;

import static io.nokv.sql.engine.RowLocksTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlSession;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The schemas, the transactions and the defaults that programs for PostgreSQL expect. */
final class PostgresBehaviorTest {
    private final SqlUnderTest sql = SqlUnderTest.open(TestStore.KV);
    private final SqlSession session = sql.openSession();

    @AfterEach
    void close() {
        session.close();
        sql.close();
    }

    private void execute(String... statements) {
        Stream.of(statements).forEach(statement -> sql.run(session, statement).close());
    }

    private void check(String expected, String statement) {
        assertEquals(expected, run(session, statement), statement);
    }

    @Test
    void aSettingOfTheFormerModesAcceptsOnlyTodaysBehavior() {
        execute("ALTER SYSTEM SET nokv.postgres_mode = on", "ALTER SYSTEM SET nokv.regex_rules = dialect",
                "SET nokv.dialect = 'PostgreSQL'", "SET nokv.read_committed = true");
        Map.of("postgres_mode", "on", "regex_rules", "dialect", "dialect", "postgresql", "read_committed", "on")
                .forEach((name, value) -> check(value, "SHOW nokv." + name));
        for (String statement : List.of("ALTER SYSTEM SET nokv.postgres_mode = off", "SET nokv.dialect = nokv",
                "ALTER SYSTEM SET nokv.regex_rules = re2", "SET nokv.read_committed = off")) {
            SqlFailure failure = sql.failure(session, statement);
            assertEquals("22023", failure.sqlState());
            assertTrue(failure.getMessage().contains("\"nokv.") && failure.hint().contains("0.10.0"), statement);
        }
    }

    @Test
    void aUsersStoredValuesOfTheFormerModesAreIgnored() {
        execute("CREATE USER root SUPERUSER", "CREATE USER ada", "GRANT ALL ON MOUNT m TO ada");
        check("22023", "ALTER USER ada SET nokv.dialect = nokv");
        Map.of("nokv.dialect", "nokv", "nokv.read_committed", "off", "lock_timeout", "5s")
                .forEach((name, value) -> sql.fs.namespace().users().setSetting("ada", name, value));
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        try (SqlSession ada = sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", "ada", "ada", ZoneOffset.UTC))) {
            assertEquals("5", run(ada, "SELECT 5::float8::text"));
            assertEquals("read committed", run(ada, "SHOW transaction_isolation"));
            assertEquals("5s", run(ada, "SHOW lock_timeout"));
            assertEquals("42501", run(ada, "ALTER SYSTEM SET nokv.postgres_mode = on"));
            assertEquals("0A000", run(ada, "SET ROLE root"));
            sql.run(ada, "SET ROLE 'ada'").close();
            assertEquals("ada", run(ada, "SHOW role"));
        }
    }

    @Test
    void usersTablesHideBuiltInOnes() {
        execute("CREATE TABLE old (n int)");
        for (String name : List.of("sessions", "sources", "snapshots", "nodes")) {
            String count = "SELECT count(*) FROM ";
            String builtIn = run(session, count + name);
            execute("DROP TABLE IF EXISTS " + name,
                    "CREATE TABLE IF NOT EXISTS " + name + " (n serial PRIMARY KEY, v int)",
                    "INSERT INTO " + name + " (v) VALUES (1), (2), (3)", "CREATE INDEX ON " + name + " (v)",
                    "ALTER TABLE " + name + " ALTER v TYPE bigint", "DELETE FROM " + name + " WHERE v = 1");
            check("2", count + name);
            check("2 3", "SELECT public." + name + ".v FROM public." + name + " ORDER BY 1");
            check(builtIn, count + "nokv." + name);
            check("n v", "DESCRIBE " + name);
            assertNotEquals("changed 0", run(session, "DROP TABLE nokv." + name));
        }
        check("0", "SELECT count(*) FROM nokv.old");
        check("old", "SELECT 'nokv.old'::regclass::text");
        check("nodes old sessions snapshots sources",
                "SELECT tablename FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1");
        execute("SET search_path = nokv, public");
        check("0", "SELECT count(*) FROM snapshots");
    }

    @Test
    void noBuiltInTableIsChangedByMistake() {
        for (String name : List.of("files", "entries", "dentries", "inodes", "xattrs", "public.files",
                "nokv.sessions")) {
            check("42P07", "CREATE TABLE IF NOT EXISTS " + name + " (n int)");
        }
        check("42P01", "DELETE FROM sessions");
        check("42P01", "DELETE FROM public.files");
        check("42P01", "INSERT INTO quotas (limit_bytes) VALUES (1000)");
        check("changed 1", "INSERT INTO nokv.quotas (limit_bytes) VALUES (1000)");
        check("changed 1", "UPDATE nokv.quotas SET limit_bytes = 2000");
        check("changed 1", "INSERT INTO files (path) VALUES ('/a')");
        check("", "SELECT relname FROM pg_class WHERE relname = 'files' AND pg_table_is_visible(oid)");
        check("true", "SELECT to_regclass('files') IS NULL AND to_regclass('nokv.files') = 'files'::regclass");
    }

    @Test
    void viewsKeepTheirBindings() {
        execute("CREATE VIEW earlier AS SELECT count(*) AS n FROM snapshots",
                "CREATE VIEW over_table AS SELECT count(*) AS n FROM sources");
        execute("CREATE VIEW between_them AS SELECT count(*) AS n FROM snapshots",
                "CREATE TABLE snapshots AS SELECT 5 AS n",
                "CREATE VIEW sources AS SELECT 1 AS n", "CREATE VIEW later AS\n SELECT *\n FROM snapshots",
                "CREATE TEMP VIEW own AS SELECT n FROM snapshots");
        Map.of("earlier", "0", "between_them", "0", "over_table", "0", "later", "5",
                "own", "5")
                .forEach((view, value) -> check(value, "SELECT n FROM " + view));
    }

    @Test
    void beginMeansReadCommitted() {
        execute("CREATE TABLE t AS SELECT 1 AS n", "BEGIN", "SELECT * FROM t");
        sql.update("UPDATE t SET n = n + 1");
        execute("UPDATE t SET n = n + 1", "COMMIT", "BEGIN ISOLATION LEVEL REPEATABLE READ", "SELECT * FROM t");
        sql.update("UPDATE t SET n = n + 1");
        check("3", "SELECT n FROM t");
    }

    @Test
    void nowIsTheStartOfTheTransaction() {
        execute("CREATE TABLE t (seen timestamptz DEFAULT now())", "BEGIN",
                "INSERT INTO t VALUES (DEFAULT), (CURRENT_TIMESTAMP), ('now')");
        sql.fs.clock.passNanos(3_000_000);
        check("changed 0", "DELETE FROM t WHERE seen < now()");
        check("true", "SELECT statement_timestamp() > transaction_timestamp()");
        execute("COMMIT");
        check("changed 3", "DELETE FROM t WHERE seen < now()");
    }

    @Test
    void flywayCanListTheArgumentsOfFunctions() {
        check("character varying, bigint", "SELECT oidvectortypes(proargtypes) FROM pg_proc WHERE proname = 'path_of'");
    }

    @Test
    void newTimeColumnsKeepMicroseconds() {
        for (String kind : List.of("", "TEMP")) {
            for (String type : List.of("timestamptz", "timestamp(6)", "time")) {
                String at = "'1969-12-31 23:59:59.";
                execute("CREATE " + kind + " TABLE t (k " + type + " PRIMARY KEY, v " + type + ", n int)",
                        "CREATE INDEX ON t (v, n)",
                        "INSERT INTO t (k, n) VALUES (" + at + "001', 3), (" + at + "000002', 2), (" + at
                                + "000001', 1), (" + at + "0', 0)",
                        "UPDATE t SET v = k");
                check("23505", "INSERT INTO t (k) VALUES (" + at + "0000012')");
                for (String column : List.of("k", "v")) {
                    check("0 1 2 3", "SELECT n FROM t ORDER BY " + column);
                    check("2", "SELECT n FROM t WHERE " + column + " = " + at + "000002'");
                    check("2 3", "SELECT n FROM t WHERE " + column + " > " + at + "000001' ORDER BY n");
                    check("59000002", "SELECT extract(microseconds FROM max(" + column + ")) FROM t WHERE " + column
                            + " < " + at + "001'");
                }
                check("1 2", "SELECT b.n FROM t a JOIN t b ON b.k = a.v + interval '1 microsecond' ORDER BY 1");
                check("2 3", "SELECT n FROM t WHERE (v, n) > (" + at + "000001', 1) ORDER BY v, n");
                check("2 1 0", "SELECT n FROM t WHERE (v, n) < (" + at + "001', 3) ORDER BY v DESC");
                check("4", "SELECT count(DISTINCT v) FROM t");
                execute("DROP TABLE t");
            }
        }
    }

    @Test
    void aDeclaredPrecisionRounds() {
        execute("CREATE TABLE t (a time(0) UNIQUE, b time(4), c time[] UNIQUE)",
                "INSERT INTO t VALUES ('1:2:3.5', '1:2:3.12345', '{1:2:3.000001}')",
                "ALTER TABLE t ADD d time(5) DEFAULT '1:2:3.123456'", "CREATE TABLE u (LIKE t)");
        check("01:02:04 01:02:03.1235 01:02:03.12346",
                "SELECT concat_ws(' ', a, b, d) FROM t WHERE c = '{1:2:3.000001}'");
        check("changed 1", "INSERT INTO t (a) VALUES ('1:2:3.9') ON CONFLICT (a) DO UPDATE SET b = NULL");
        check("0 4 null 5",
                "SELECT datetime_precision FROM information_schema.columns WHERE table_name = 'u' ORDER BY ordinal_position");
        check("time(0) without time zone",
                "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum = 1");
    }

    @Test
    void todayInADefaultIsTheDayOfItsDefinition() {
        execute("SET TIME ZONE 'Pacific/Kiritimati'",
                "CREATE TABLE t (d date DEFAULT 'today', l timestamp DEFAULT 'now', i timestamptz DEFAULT 'today', s text DEFAULT 'now')",
                "INSERT INTO t DEFAULT VALUES", "SET TIME ZONE 'Pacific/Pago_Pago'", "INSERT INTO t DEFAULT VALUES");
        check("now", "SELECT s FROM (SELECT DISTINCT * FROM t) x");
    }

    @Test
    void arraysEnforceTheModifiersOfTheirElements() {
        execute("CREATE TABLE t (v varchar(2)[] UNIQUE, n numeric(3, 1)[], w text[])",
                "INSERT INTO t VALUES ('{ab, NULL, \"c  \"}', '{1.25}', '{abc}')", "CREATE TABLE u (LIKE t)");
        check("{ab,NULL,\"c \"}{1.3}", "SELECT v::text || n::text FROM t");
        check("22001", "UPDATE t SET v = w");
        check("22001", "INSERT INTO u (v) VALUES ('{{abc}}')");
        check("22003", "INSERT INTO t (n) VALUES ('{100}')");
        check("22001", "ALTER TABLE t ALTER w TYPE varchar(2)[]");
        check("22001", "ALTER TABLE t ADD x varchar(2)[] DEFAULT '{abc}'");
        check("changed 1",
                "INSERT INTO t (v) VALUES ('{ab, NULL, \"c   \"}') ON CONFLICT (v) DO UPDATE SET n = '{2}'");
        check("character varying(2)[] numeric(3,1)[] text[]",
                "SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum");
        execute("ALTER TABLE t ALTER v TYPE varchar[]", "UPDATE t SET v = w");
    }

    @Test
    void aConversionNeedsUsingUnlessItIsAnAssignmentCast() {
        execute("CREATE TABLE t (a bigint, b bigint, c text)", "INSERT INTO t VALUES (1, 1767225600, '1')",
                "ALTER TABLE t ALTER a TYPE int");
        check("42804", "ALTER TABLE t ALTER b TYPE timestamptz");
        check("42804", "ALTER TABLE t ALTER c TYPE int");
        execute("ALTER TABLE t ALTER b TYPE timestamptz USING to_timestamp(b)", "ALTER TABLE t ALTER b TYPE date",
                "ALTER TABLE t ALTER b TYPE text");
        check("2026-01-01", "SELECT b FROM t");
    }

    @Test
    void theGrantsOfASetUpScriptWork() {
        execute("CREATE USER root SUPERUSER", "CREATE USER ada", "GRANT SELECT ON MOUNT m TO ada", "CREATE SEQUENCE s",
                "CREATE TABLE t (id serial)",
                "GRANT CONNECT ON DATABASE m TO ada", "GRANT ALL PRIVILEGES ON DATABASE m TO ada",
                "GRANT USAGE ON SCHEMA public TO ada, PUBLIC",
                "GRANT USAGE, SELECT ON ALL SEQUENCES IN SCHEMA public TO ada");
        AccessControl access = new AccessControl(sql.fs.namespace(), false);
        try (SqlSession ada = sql.engine.forClients(access::as, access::isAdministrator)
                .open(new SqlEngine.SessionOptions("m", "ada", "ada", ZoneOffset.UTC))) {
            assertEquals("1", run(ada, "SELECT nextval('s')"));
            assertEquals("42P01", run(ada, "SELECT id FROM t"));
            assertEquals("42501", run(ada, "CREATE TABLE own (n int)"));
            assertEquals("42501", run(ada, "GRANT USAGE ON SCHEMA public TO nobody"));
            execute("GRANT ALL ON SCHEMA public TO ada");
            assertEquals("changed 0", run(ada, "CREATE TABLE own (n int)"));
        }
        check("42704", "GRANT USAGE ON SCHEMA public TO nobody");
        check("3D000", "GRANT CONNECT ON DATABASE missing TO ada");
        check("0A000", "REVOKE CONNECT ON DATABASE m FROM ada");
        check("0A000", "REVOKE ALL ON SCHEMA public FROM ada");
        check("0A000", "GRANT SELECT ON SCHEMA public TO ada");
    }

    @Test
    void aGrantWarnsIfItsUserCannotOpenTheMount() {
        execute("CREATE USER root SUPERUSER", "CREATE USER app", "CREATE ROLE team", "CREATE TABLE t (id int)");
        List<String> warnings = new ArrayList<>();
        session.sendNoticesTo(warnings::add);
        execute("GRANT CREATE ON MOUNT m TO app", "GRANT ALL ON SCHEMA public TO app", "GRANT SELECT ON t TO app");
        assertEquals(List.of(true, true, true),
                warnings.stream().map(text -> text.contains("user app cannot connect to database m")).toList());
        warnings.clear();
        execute("REVOKE SELECT ON t FROM app", "REVOKE CREATE ON MOUNT m FROM app",
                "GRANT SELECT ON t TO team, root, PUBLIC", "GRANT SELECT ON DIRECTORY '/' TO team", "GRANT team TO app",
                "GRANT CREATE ON MOUNT m TO app");
        assertEquals(List.of(), warnings);
    }

    /** peewee renames a table's sequence in this way when it renames the table. */
    @Test
    void alterTableRenamesSequencesAndIndexes() {
        execute("CREATE TABLE t (id serial PRIMARY KEY)", "CREATE SEQUENCE s", "INSERT INTO t DEFAULT VALUES",
                "CREATE VIEW v AS SELECT last_value FROM s", "BEGIN", "ALTER TABLE t RENAME TO u",
                "ALTER TABLE t_id_seq RENAME TO u_id_seq", "ALTER TABLE IF EXISTS public.t_pkey RENAME TO u_pkey",
                "ALTER TABLE s RENAME TO S2", "COMMIT", "INSERT INTO u DEFAULT VALUES");
        check("s2 u u_id_seq u_pkey v", "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class"
                + " WHERE relnamespace = 'public'::regnamespace");
        check("3", "SELECT nextval('u_id_seq')");
        check("1", "SELECT last_value FROM v");
        check("42P07", "ALTER TABLE s2 RENAME TO u");
        check("42P07", "ALTER TABLE u_pkey RENAME TO s2");
        check("42P01", "ALTER TABLE t_pkey RENAME TO other");
        execute("CREATE TEMP TABLE s2 (n int)", "ALTER TABLE s2 RENAME TO brief");
        check("0", "SELECT count(*) FROM pg_temp.brief");
    }

    @Test
    void pathFunctionsReturnOneRowInFrom() {
        execute("INSERT INTO files (path, type) VALUES ('/called', 'DIRECTORY')");
        check("/called", "SELECT path_of('m', result) FROM inode_of('/called') AS result");
        check("/called", "SELECT * FROM path_of('m', inode_of('/called'))");
        check("1", "SELECT count(*) FROM inode_of('/missing') WHERE inode_of IS NULL");
        check("/called", "SELECT f.path FROM files f, inode_of(f.path) i WHERE f.inode = i AND f.name = 'called'");
    }

    @Test
    void charColumnsUseTheirIndexes() {
        execute("CREATE TABLE earlier (c varchar(4))");
        execute("CREATE TABLE t (c char(4) PRIMARY KEY)",
                "INSERT INTO t SELECT g::text FROM generate_series(1, 2000) g", "ALTER TABLE earlier ADD d char(3)",
                "INSERT INTO earlier VALUES ('7', '7')");
        check("7|7  |", "SELECT concat(c, '|', d, '|') FROM earlier");
        for (String source : List.of("t WHERE c = '7'", "t WHERE c = '7'::text", "t WHERE c IN ('7', '8')",
                "t WHERE c = ANY('{7}')",
                "t WHERE c BETWEEN '77' AND '78'", "earlier e JOIN t ON t.c = e.d")) {
            String plan = run(session, "EXPLAIN ANALYZE SELECT t.c FROM " + source);
            assertFalse(plan.contains("rows=2000"), plan);
        }
    }
}
