package io.nokv.compatibility;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import sqlline.SqlLine;

/** The shell of the Calcite world, without what {@code nokv sql} adds. */
@Tag(Tier.SYSTEM)
class SqllineTest {
    @RegisterExtension
    static final RunningServer SERVER = new RunningServer();

    @TempDir
    Path directory;

    private String run(String... lines) throws IOException {
        Path script = Files.write(directory.resolve("script"), List.of(lines));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        SqlLine shell = new SqlLine();
        PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
        shell.setOutputStream(stream);
        shell.setErrorStream(stream);
        shell.begin(new String[]{"-d", "io.nokv.jdbc.NokvDriver", "-u", SERVER.url(), "-n", "", "-p", "",
                "--propertiesFile=" + directory.resolve("properties"), "--historyFile=" + directory.resolve("history"),
                "--outputFormat=csv", "--run=" + script}, InputStream.nullInputStream(), false);
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void browsesAndQueries() throws IOException {
        String printed = run("!tables", "!columns entries", "!primarykeys entries", "!indexes entries", "!dbinfo",
                "!isolation TRANSACTION_REPEATABLE_READ",
                "SELECT name, size FROM entries WHERE size > 10 ORDER BY name;",
                "!autocommit off", "DELETE FROM entries WHERE parent = INODE_OF('/data');", "!rollback",
                "!autocommit on", "SELECT count(*) + 1000 FROM entries;");
        for (String expected : List.of("'default','nokv','entries','TABLE',",
                "'default','nokv','entries','size','-5','int8',",
                "'default','nokv','entries','parent','2','entries_pk'", "'entries_pk','3','1','mount'",
                "getDatabaseProductName                            PostgreSQL", "'b','20'\n'c','300'\n2 rows selected",
                "3 rows affected", "Rollback complete", "'1004'")) {
            assertTrue(printed.contains(expected), () -> expected + " is not in\n" + printed);
        }
        assertFalse(printed.contains("Error"), printed);
    }
}
