package io.nokv.sql.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The warning for a value that its column never has. */
class ComparedValuesTest extends DefinitionFixture {
    @ParameterizedTest
    @ValueSource(strings = {"force_custom_plan", "force_generic_plan"})
    void eachExecutionWarnsAndKeepsItsRows(String plans) {
        enable();
        execute("SET plan_cache_mode = " + plans, "INSERT INTO files (path, type) VALUES ('/d/f', 'file')",
                "CREATE VIEW v AS SELECT path, type AS sort FROM files", "CREATE TABLE own (type text)");
        for (String rest : List.of("files WHERE type = 'file'", "files WHERE type = 'file'", "v WHERE 'file' = sort",
                "files WHERE type IN ('file', 'FIFO')", "SUBTREE('/') WHERE type = ANY (ARRAY['file'])",
                "own o JOIN inodes i ON i.type = 'file'", "files GROUP BY type HAVING type = 'file'",
                "own WHERE EXISTS (SELECT FROM dentries WHERE type = 'file')")) {
            check("", "SELECT 1 FROM " + rest);
            assertEquals(1, notices.size(), rest);
            noticed("is never 'file'; its values are 'FILE', 'DIRECTORY', 'SYMLINK'");
        }
        check("/d /d/f", "SELECT path FROM files WHERE type <> 'directory'");
        noticed("column \"type\" is never 'directory'");
        check("0", "SELECT count(*) FILTER (WHERE type = 'dir') FROM files");
        noticed("'dir'");
        assertEquals(0, sql.update(session, "DELETE FROM files WHERE type = ?", "f"));
        noticed("'f'");
        check("", "SELECT 1 FROM mounts WHERE state = 'active'");
        noticed("'ACTIVE', 'RETIRED'");

        check("/d/f", "SELECT path FROM files WHERE type = 'FILE' AND lower(type) = 'file'");
        check("", "SELECT 1 FROM own WHERE type = 'file'");
        assertEquals(List.of(), notices);
    }
}
