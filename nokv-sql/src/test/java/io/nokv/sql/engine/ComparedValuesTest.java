package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A comparison with a value that its column never has fails, as it does for an enum. */
class ComparedValuesTest extends DefinitionFixture {
    @BeforeEach
    void fill() {
        execute("INSERT INTO files (path, type) VALUES ('/d/f', 'file')",
                "CREATE VIEW v AS SELECT path, type AS sort FROM files", "CREATE TABLE own (type text)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"force_custom_plan", "force_generic_plan"})
    void eachExecutionFailsAndChangesNothing(String plans) {
        execute("SET plan_cache_mode = " + plans);
        for (String rest : List.of("files WHERE type = 'file'", "files WHERE type = 'file'", "v WHERE 'file' = sort",
                "files WHERE type IN ('file', 'FIFO')", "SUBTREE('/') WHERE type = ANY (ARRAY['file'])",
                "files WHERE type NOT IN ('file', 'FIFO')", "v WHERE sort <> ALL ('{FIFO, file}')",
                "files WHERE type IS DISTINCT FROM 'file'", "files WHERE CASE type WHEN 'file' THEN true END",
                "own o JOIN inodes i ON i.type = 'file'", "files GROUP BY type HAVING type = 'file'",
                "own WHERE EXISTS (SELECT FROM dentries WHERE type = 'file')", "mounts WHERE state = 'active'",
                "files f WHERE EXISTS (SELECT FROM own WHERE f.type <> 'file')",
                "(SELECT type FROM files UNION ALL SELECT type FROM inodes) u WHERE type <> 'file'",
                "nokv.changes WHERE operation = 'create'")) {
            assertEquals("22P02", sql.state("SELECT 1 FROM " + rest), rest);
        }
        fails("22P02", "SELECT count(*) FILTER (WHERE type = 'dir') FROM files");
        fails("22P02", "DELETE FROM files WHERE type <> 'file'");
        fails("22P02", "UPDATE files SET mode = 0 WHERE type <> 'file'");
        fails("22P02", "CREATE VIEW w AS SELECT path FROM files WHERE type <> 'file'");
        assertEquals("22P02", sql.state("DELETE FROM files WHERE type <> ?", "file"));
        assertEquals("22P02", sql.state("DELETE FROM files WHERE type <> ALL (?)", "{file}"));
        check("/d/f", "SELECT path FROM files WHERE type = 'FILE' AND lower(type) = 'file' AND mode <> 0");
        check("", "SELECT 1 FROM own WHERE type = 'file'");
        assertEquals(List.of(), notices);
    }

    @Test
    void aViewOfAnEarlierReleaseKeepsItsRowsAndLoadsFromADump() {
        String query = "SELECT path, type FROM files WHERE type <> 'directory'";
        replaceText("v", query);
        check("/d /d/f", "SELECT path FROM v");
        check("/d", "SELECT path FROM v WHERE sort = 'DIRECTORY'");
        fails("22P02", "SELECT path FROM v WHERE sort = 'directory'");
        execute("SET check_function_bodies = false", "CREATE VIEW loaded AS " + query);
        check("/d /d/f", "SELECT path FROM loaded");
    }
}
