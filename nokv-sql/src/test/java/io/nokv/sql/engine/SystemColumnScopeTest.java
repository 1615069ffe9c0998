package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A system column belongs to the innermost table, except in the views that earlier releases have stored. */
final class SystemColumnScopeTest extends DefinitionFixture {
    private static final String MATCHES = "EXISTS (SELECT 1 FROM files WHERE source_path = t.source_path)";
    private static final String QUERY = "SELECT source_path FROM todo t WHERE " + MATCHES;

    @BeforeEach
    void fill() {
        execute("INSERT INTO files (path, size, location, etag) VALUES ('/a', 1, 's3://b/a', 'x')",
                "CREATE TABLE todo AS SELECT '/in/1'::text AS source_path, 'outer'::text AS etag");
    }

    @Test
    void aSubqueryComparesItsOwnColumn() {
        assertEquals(0, sql.update("DELETE FROM todo t WHERE " + MATCHES));
        check("x", "SELECT (SELECT etag FROM files) FROM todo");
    }

    @Test
    void aNewViewNamesTheTableSoThatTheEarlierReleaseReadsTheSame() {
        execute("CREATE VIEW v AS " + QUERY);
        check("", "TABLE v");
        check(QUERY.replace("WHERE source_path", "WHERE files.source_path"), "SELECT pg_get_viewdef('v'::regclass)");
    }

    @Test
    void anOlderViewKeepsTheOuterColumnAndPrintsItsTable() {
        execute("CREATE VIEW v AS " + QUERY);
        replaceText("v", QUERY);
        check("/in/1", "TABLE v");
        String printed = rows("SELECT pg_get_viewdef('v'::regclass)");
        assertEquals(QUERY.replace("WHERE source_path", "WHERE t.source_path"), printed);
        execute("CREATE VIEW copied AS " + printed, "ALTER TABLE todo RENAME source_path TO other");
        check("/in/1|/in/1", "SELECT * FROM v, copied");
    }

    @Test
    void aDumpOfAnEarlierReleaseKeepsTheOuterColumn() {
        execute("SET check_function_bodies = false", "CREATE VIEW v AS " + QUERY);
        check("/in/1", "TABLE v");
    }

    @Test
    void aViewCannotSeeTheColumnsOfItsReader() {
        execute("CREATE VIEW v AS SELECT etag AS tag FROM files");
        check("x", "SELECT (SELECT tag FROM v) FROM todo");
    }

    @Test
    void aNameThatCannotReachItsTableFails() {
        fails("42702", "SELECT (SELECT (SELECT etag FROM (SELECT 1) files) FROM files) FROM todo");
        fails("42702", "SELECT (SELECT min(etag) FROM files a, files b) FROM todo");
    }
}
