package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.cli.sql.SqlCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlCommandTest {
    @Test
    void aStatementThatWasNotDecodedIsToldFromOneWithTheReplacementCharacter() {
        String typed = "sql\0-e\0SELECT '\uFFFD'\0";
        assertTrue(SqlCommand.isTyped("SELECT '\uFFFD'", typed.getBytes(StandardCharsets.UTF_8)));
        byte[] latin = "sql\0-e\0SELECT 'ä'\0".getBytes(StandardCharsets.ISO_8859_1);
        assertFalse(SqlCommand.isTyped("SELECT '\uFFFD'", latin));
    }

    @Test
    void textInsideNestedCommentsAndStringsIsNeverExecuted() {
        CapturedRun run = CapturedRun.of("sql", "jdbc:nokv:mem:comments", "--format", "csv", "-e",
                """
                        INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'keep');
                        /* a /* b */ ; DELETE FROM entries; */ DELETE FROM entries /***/ WHERE name = $$;DELETE FROM entries;$$ /**/;
                        DELETE FROM entries -- it's;\r WHERE name = E'\\';DELETE FROM entries;--';
                        /* x */ BEGIN /* y */ READ WRITE, ISOLATION LEVEL READ COMMITTED; DELETE FROM entries; /* /* */ */ ABORT;
                        SELECT name /* a /* b */ ; DELETE FROM entries; -- */ FROM entries""");
        assertEquals("\"name\"\n\"keep\"\n", run.out(), run.err());
        assertFalse(run.err().contains("rolled back"), run.err());
    }

    @Test
    void aDataDirectoryIsOpenedWithTheConfiguredTrashPeriod(@TempDir Path directory) throws IOException {
        String data = directory.resolve("data").toString();
        String config = Files.writeString(directory.resolve("nokv.json"), "{\"trashMillis\": 0}").toString();
        CapturedRun.of("sql", "--data", data, "-e", "INSERT INTO files (path) VALUES ('/d/kept')").expect(0);
        String version = CapturedRun
                .of("sql", "--data", data, "--format", "csv", "-e", "SELECT max(version) FROM entries")
                .expect(0).out().replaceAll("(?s).*?(\\d{10,}).*", "$1");
        CapturedRun.of("sql", "--data", data, "--config", config, "-e",
                "INSERT INTO files (path) VALUES ('/d/added'); SELECT * FROM RESTORE_SUBTREE('/d', " + version + ")")
                .expect(0);
        String trash = CapturedRun.of("trash", "list", "--data", data).expect(0).out();
        assertFalse(trash.contains("/d"), trash);
    }

    /** What RETURNING gives stands in the output; a transaction that is left open is told all the same. */
    @Test
    void changesThatReturnRowsAreChangesToo() {
        CapturedRun run = CapturedRun.of("sql", "jdbc:nokv:mem:returning", "--format", "csv", "-e",
                "BEGIN; INSERT INTO entries (parent, name) VALUES (INODE_OF('/'), 'a') RETURNING name");
        assertEquals("\"name\"\n\"a\"\n", run.out());
        assertTrue(run.err().contains("its open transaction was rolled back"), run.err());
        assertFalse(run.err().contains("affected"), run.err());
    }
}
