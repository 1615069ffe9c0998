package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code docs/guides/undo.md} in psql. */
@Tag(Tier.SYSTEM)
class UndoGuideTest {
    private static final String STATE = "SELECT path, type, size, mode, uid, gid, target, xattrs, location, etag,"
            + " CASE type WHEN 'FILE' THEN mtime_ns END FROM files WHERE path <> '/data/notes' ORDER BY path;";

    private List<Page.Block> blocks;

    @TempDir
    private Path directory;

    private String psql(LocalServer server, String user, String script) throws Exception {
        var ended = Programs.run(Map.of("PGPASSWORD", "p"), "psql", "-XAtqw", "-v", "ON_ERROR_STOP=1", "-f",
                Files.writeString(directory.resolve("script.sql"), script).toString(),
                "postgresql://" + user + "@" + server.postgresAddress() + "/default");
        assertEquals(0, ended.code(), ended.out());
        return ended.out().strip();
    }

    private String repair(String info) {
        return blocks.stream().skip(1).filter(block -> block.info().equals(info)).map(block -> block.text().strip())
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @EnumSource
    void theGuideRevertsOneUsersChanges(Edition edition) throws Exception {
        blocks = edition.page("docs/guides/undo.md").blocks();
        Programs.require("psql", "psql", "--version");
        try (LocalServer server = edition.start(directory)) {
            psql(server, "root", "CREATE USER root SUPERUSER PASSWORD 'p';");
            String before = psql(server, "root",
                    blocks.getFirst().text()
                            + """

                                    CREATE USER ada PASSWORD 'p';
                                    GRANT ALL ON DIRECTORY '/' TO ada;
                                    INSERT INTO files (path, size, uid, xattrs) VALUES
                                        ('/data/run-1/log', 100, 5, '{}'), ('/data/run-1/weights', 4096, 6, '{"user.note": "it''s \\\\ best"}');
                                    INSERT INTO files (path, target) VALUES ('/data/latest', 'run-1');
                                    UPDATE files SET location = 's3://bucket/weights', etag = 'e' WHERE name = 'weights';
                                    """
                            + STATE);
            psql(server, "ada", """
                    UPDATE files SET size = 0, mode = 288, xattrs = '{"user.x": "y"}' WHERE path = '/data/run-1/log';
                    UPDATE files SET path = '/data/old' WHERE path = '/data/run-1';
                    DELETE FROM files WHERE path = '/data/old/weights';
                    INSERT INTO files (path) VALUES ('/data/run-1/junk');
                    """);
            psql(server, "root", "INSERT INTO files (path, size) VALUES ('/data/notes', 7);");
            assertEquals(repair("text result"), psql(server, "root", repair("sql")));
            assertEquals(before, psql(server, "root", STATE));

            // A new journal omits the changes that are already reverted.
            psql(server, "root", "DELETE FROM nokv.journals;" + blocks.getFirst().text());
            psql(server, "ada", """
                    UPDATE files SET uid = 9, mode = 488 WHERE path = '/data/run-1';
                    DELETE FROM files WHERE path LIKE '/data/run-1%' OR path = '/data/latest';
                    """);
            psql(server, "root", repair("sql"));
            assertEquals(before, psql(server, "root", STATE));
        }
    }
}
