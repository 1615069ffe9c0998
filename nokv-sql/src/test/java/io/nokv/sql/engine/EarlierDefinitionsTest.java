package io.nokv.sql.engine;

import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.type.Dialect;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The views, defaults and checks that earlier releases have stored without PostgreSQL mode. */
final class EarlierDefinitionsTest extends DefinitionFixture {
    private static final String INSERT = "INSERT INTO t (s) VALUES ('a_b') RETURNING d";

    EarlierDefinitionsTest() {
        super(false);
    }

    @BeforeEach
    void defineInFormat5() {
        execute("INSERT INTO files (path, mtime) VALUES ('/index', '2026-01-01'), ('/b', '2026-02-01')",
                "CREATE TABLE t (k serial CHECK (k > 0), s text CHECK (s NOT LIKE 'a\\_b'),"
                        + " d text DEFAULT 5::float8::text)");
        createUnboundView("odd", "SELECT name FROM files WHERE name LIKE '%\\x%'");
        createUnboundView("quarters", "SELECT count(*) FROM files GROUP BY (extract(month FROM mtime) + 2) / 3");
        redefine("t", table -> table.with(table.columns(),
                table.fields().stream().map(field -> field.withDefault(field.initial(), null)).toList(),
                table.checks().stream()
                        .map(check -> new TableDefinition.Check(check.name(), check.expression(), check.columns(),
                                null))
                        .toList()));
    }

    private void store(String view, String query) {
        sql.fs.namespace().storedViews().put(NamespaceUnderTest.MOUNT, view, query,
                List.of(new StoredView.Field("n", "INTEGER")), true);
    }

    private void pin() {
        execute("SET nokv.snapshot = 'v1'", "SET nokv.snapshot_views = on");
    }

    @Test
    void theMigrationKeepsTheirValues() {
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        sql.engine.migrate(Dialect.NOKV);
        sql.engine.migrate(Dialect.POSTGRESQL);
        check("", "TABLE odd");
        check("2", "TABLE quarters");
        check("5.0", INSERT);
        pin();
        check("2", "TABLE quarters");
    }

    @Test
    void theMigrationBindsThemToTheDialectOfTheirReaders() {
        sql.engine.migrate(Dialect.POSTGRESQL);
        check("index", "TABLE odd");
        fails("23514", INSERT);
    }

    @Test
    void aDatabaseThatHadTheModeKeepsItsRows() {
        sql.fs.namespace().enablePostgresMode();
        sql.engine.migrate(Dialect.NOKV);
        check("index", "TABLE odd");
    }

    @Test
    void aDatabaseThatCannotBeMigratedHasTheDialectNokv() {
        check("", "TABLE odd");
        check("2", "TABLE quarters");
    }

    @Test
    void aHistoricalViewHasTheNamesAndTheDialectOfItsVersion() {
        store("changes", "SELECT 7");
        store("above", "SELECT a.n + b.n FROM changes a, nokv.changes b");
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        sql.engine.migrate(Dialect.NOKV);
        check("14", "TABLE above");
        execute("DROP VIEW above, quarters");
        pin();
        check("14", "TABLE above");
        check("2", "TABLE quarters");
        execute("SET search_path = ''");
        check("/* nokv.dialect=nokv */ SELECT \"n\" FROM (SELECT a.n + b.n FROM public.changes a, public.changes b\n)"
                + " AS named (\"n\");", "SELECT pg_get_viewdef('public.above'::regclass)");
    }

    @Test
    void dumpedDefinitionsKeepTheirDialect() {
        sql.engine.migrate(Dialect.NOKV);
        execute("SET search_path = ''");
        execute("CREATE VIEW loaded AS " + rows("SELECT pg_get_viewdef('public.quarters'::regclass)"),
                "CREATE TABLE u (s text, d text DEFAULT "
                        + rows("SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adnum = 3"
                                + " AND adrelid = 'public.t'::regclass")
                        + ", " + rows("SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 't_s_check'")
                        + ")");
        check("2", "TABLE loaded");
        check("5.0", "INSERT INTO u (s) VALUES ('a_b') RETURNING d");
        fails("23514", "INSERT INTO u (s) VALUES ('a\\xb')");
    }

    @Test
    void todayRemainsTheDayOfEachWriteInADumpAndInACopy() {
        execute("CREATE TABLE released (d date)");
        redefine("released", table -> table.with(table.columns(),
                List.of(table.fields().getFirst().withDefault("'today'", null)), table.checks()));
        sql.engine.migrate(Dialect.NOKV);
        execute("SET search_path = ''", "CREATE TABLE copied (LIKE released INCLUDING DEFAULTS)");
        execute("CREATE TABLE loaded (d date DEFAULT " + rows(
                "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'public.released'::regclass")
                + ")");
        sql.fs.clock.passMillis(3 * 86_400_000L);
        for (String table : List.of("released", "copied", "loaded")) {
            check("true", "INSERT INTO " + table + " DEFAULT VALUES RETURNING d = current_date");
        }
    }

    @Test
    void columnsKeepMillisecondsUntilTheyAreConverted() {
        String time = "'2026-01-01 00:00:00.0015'";
        execute("CREATE TABLE e (k timestamptz PRIMARY KEY)");
        redefine("e", table -> table.with(List.of(TableColumn.of("k", Column.Type.TIMESTAMP, 0, 0, false)),
                table.fields(), table.checks()));
        sql.engine.migrate(Dialect.NOKV);
        execute("INSERT INTO e VALUES ('2026-01-01 00:00:00.00199')");
        fails("23505", "INSERT INTO e VALUES (" + time + ")");
        check("1", "SELECT count(*) FROM e WHERE k < " + time);
        fails("42804", "CREATE TABLE child (k timestamptz REFERENCES e)");
        execute("INSERT INTO files (path, mtime) VALUES ('/a', " + time + ")", "ALTER TABLE e ALTER k TYPE timestamptz",
                "INSERT INTO e VALUES (" + time + ")", "CREATE TABLE child (k timestamptz REFERENCES e)",
                "INSERT INTO child SELECT k FROM e");
        fails("23503", "DELETE FROM e WHERE k = " + time);
        check("a", "SELECT name FROM entries WHERE name = 'a' AND mtime < " + time);
        check("", "SELECT name FROM entries WHERE name = 'a' AND mtime >= " + time);
    }

    @Test
    void aViewKeepsATableWhoseNameIsNowBuiltIn() {
        execute("CREATE TABLE imports AS SELECT 7 AS tons");
        store("heavy", "SELECT tons FROM imports");
        sql.engine.migrate(Dialect.NOKV);
        execute("UPDATE imports SET tons = 8");
        check("8", "TABLE heavy");
        check("0", "SELECT count(address) FROM nokv.imports");
    }

    @Test
    void theViewsOfARetiredMountAreBoundToo() {
        sql.fs.namespace().retireMount(NamespaceUnderTest.MOUNT);
        sql.engine.migrate(Dialect.NOKV);
        check("2", "TABLE quarters");
    }
}
