package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the scripts and statements of the guide to indexing storage without any wait of its own, and compares their output with the page. */
@Tag(Tier.SYSTEM)
final class FollowGuideTest {
    private static final long SCRIPT_SECONDS = 240;
    /** Gives an unused file to a uid without an account. */
    private static final String DELETE_ACCOUNT = "\n[ $UID != 0 ] || { chmod 755 .; chmod 777 projects/speech; touch projects/speech/orphan; chown 54321 projects/speech/orphan; }";

    @TempDir
    private Path directory;

    /** Ends the follower, which a script has left running. */
    @AfterEach
    void stopCommands() throws Exception {
        Path started = directory.resolve("pids");
        for (String pid : Files.exists(started) ? Files.readAllLines(started) : List.<String>of()) {
            ProcessHandle process = ProcessHandle.of(Long.parseLong(pid)).orElse(null);
            // The id of a command that has ended may belong to another process by now.
            if (process != null && process.info().commandLine().orElse("").contains(directory.toString())) {
                process.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theGuideRunsAsWritten(Edition edition) throws Exception {
        Files.writeString(directory.resolve("nokv"), "#!/bin/sh\necho $$ >> '" + directory + "/pids'\n"
                + ClassArchive.nokv().shellLine("'-Djava.io.tmpdir=" + directory + "'"));
        Files.setPosixFilePermissions(directory.resolve("nokv"), PosixFilePermissions.fromString("rwx------"));
        try (LocalServer server = edition.start(directory);
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            String output = "";
            for (Page.Block block : edition.page("docs/guides/follow.md").blocks()) {
                String code = block.text().replace("/tmp", directory.toString())
                        .replace("--init-groups", "--keep-groups") // Needs no root.
                        .replace("localhost:8090", server.grpcAddress())
                        .replace("localhost:8765", server.jdbcAddress());
                switch (block.info()) {
                    case "sh" -> shell(code + (code.contains("truncate --size") ? DELETE_ACCOUNT : ""));
                    case "sql" -> {
                        output = sql(code, statement);
                        assumeFalse(code.contains("maintains_atime")
                                && !sql("SELECT path FROM sources WHERE maintains_atime IS NOT TRUE", statement)
                                        .isEmpty(),
                                "the temporary directory does not record reads");
                    }
                    case "text result" -> assertEquals(
                            block.text().strip().replace("/tmp", directory.toString()).replace("ada |",
                                    Files.getOwner(directory).getName() + " |"),
                            output.replace("null | 0 | 0\n", "").strip(), "line " + block.line());
                    default -> assertTrue(code.contains("s3://"), code);
                }
            }
        }
    }

    @Test
    void aPurgeListHasOnlyWholePaths() throws IOException {
        Path list = directory.resolve("list");
        for (String query : List.of("VALUES ('/a'), (NULL)", "VALUES ('/a\\x00/b')", "VALUES ('/a\\b')",
                "VALUES ('/a', 1)", "VALUES ('/a'); VALUES ('/b')")) {
            CapturedRun.of("sql", "jdbc:nokv:mem:purge", "--format", "nul", "-o", list.toString(), "-e", query)
                    .expect(1);
            assertFalse(Files.exists(list), query);
        }
        CapturedRun.of("sql", "jdbc:nokv:mem:purge", "--format", "nul", "-o", list.toString(), "-e",
                "VALUES ('/\\xff\\x5cx41'), ('/é')").expect(0);
        assertEquals("/\u00ff\\x41\0/\u00c3\u00a9\0", Files.readString(list, StandardCharsets.ISO_8859_1));
    }

    private void shell(String script) throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        Process bash = new ProcessBuilder("bash", "-e", "-c", script).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        bash.getOutputStream().close();
        boolean hasEnded = bash.waitFor(SCRIPT_SECONDS, TimeUnit.SECONDS);
        bash.destroyForcibly();
        assertTrue(hasEnded && bash.exitValue() == 0,
                script + new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
    }

    /** Returns the rows of the last statement. */
    static String sql(String script, Statement statement) throws SQLException {
        for (String each : script.strip().split(";\n", -1)) {
            statement.execute(each);
        }
        StringBuilder text = new StringBuilder();
        for (ResultSet rows = statement.getResultSet(); rows != null && rows.next(); text.append('\n')) {
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                text.append(i == 1 ? "" : " | ").append(rows.getString(i));
            }
        }
        return text.toString();
    }
}
