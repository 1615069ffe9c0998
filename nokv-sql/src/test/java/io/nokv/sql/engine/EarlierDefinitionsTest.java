package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.TableDefinition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The views, defaults and checks that have recorded no dialect, when PostgreSQL mode is enabled. */
final class EarlierDefinitionsTest extends DefinitionFixture {
    private static final String PREVIEW = "EXPLAIN " + PostgresModeTest.ENABLE;
    private static final String INSERT = "INSERT INTO t (s) VALUES ('a_b') RETURNING d";

    @BeforeEach
    void defineInFormat5() {
        execute("INSERT INTO files (path, mtime) VALUES ('/index', '2026-01-01'), ('/b', '2026-02-01')",
                "CREATE TABLE t (k serial CHECK (k > 0), s text CHECK (s NOT LIKE 'a\\_b'), d text DEFAULT 5::float8::text)");
        createUnboundView("odd", "SELECT name FROM files WHERE name LIKE '%\\x%'");
        createUnboundView("quarters", "SELECT count(*) FROM files GROUP BY (extract(month FROM mtime) + 2) / 3");
        createUnboundView("plain", "SELECT name FROM files WHERE size > 1");
        removeDialectsOfTable();
    }

    private void removeDialectsOfTable() {
        try (NamespaceTxn txn = sql.fs.namespace().begin()) {
            TableWriter tables = txn.tables(NamespaceUnderTest.MOUNT);
            StoredTable stored = tables.find("t");
            TableDefinition table = DefinitionCodec.decode(NamespaceUnderTest.MOUNT, stored);
            tables.alter(DefinitionCodec.replace(stored, table.with(table.columns(),
                    table.fields().stream().map(field -> field.withDefault(field.initial(), null)).toList(),
                    table.checks().stream()
                            .map(check -> new TableDefinition.Check(check.name(), check.expression(), check.columns(),
                                    null))
                            .toList())));
            txn.commit();
        }
    }

    @Test
    void enablingKeepsTheirValues() {
        rows("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'v1')");
        enable();
        check("", "TABLE odd");
        check("2", "TABLE quarters");
        check("5.0", INSERT);
        execute("SET nokv.snapshot = 'v1'", "SET nokv.snapshot_views = on");
        check("2", "TABLE quarters");
    }

    @Test
    void thePreviewNamesThemAndTheOperatorChoosesTheDialect() {
        String objects = "m|check t_s_check of t|nokv m|default of t.d|nokv m|view odd|nokv m|view quarters|nokv";
        check(objects, PREVIEW);
        execute("SET nokv.dialect = postgresql");
        check(objects.replace("nokv", "postgresql"), PREVIEW);
        enable();
        execute("SET nokv.dialect = nokv");
        check("index", "TABLE odd");
        fails("23514", INSERT);
    }

    @Test
    void aDatabaseThatIsInTheModeKeepsItsRows() {
        sql.fs.namespace().enablePostgresMode();
        enable();
        check("index", "TABLE odd");
        execute("SET nokv.dialect = nokv");
        check("", "TABLE odd");
    }

    @Test
    void aDumpedViewKeepsItsDialect() {
        enable();
        execute("SET search_path = ''");
        execute("CREATE VIEW loaded AS " + rows("SELECT pg_get_viewdef('public.quarters'::regclass)"));
        check("2", "TABLE loaded");
    }

    @Test
    void theViewsOfARetiredMountAreBoundToo() {
        sql.fs.namespace().retireMount(NamespaceUnderTest.MOUNT);
        enable();
        check("2", "TABLE quarters");
    }
}
