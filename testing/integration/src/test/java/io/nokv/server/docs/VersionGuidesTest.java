package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.versioning.Folders;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the guides to versions and to drafts, and compares the output with the pages. Only the server's port is replaced. */
@Tag(Tier.SYSTEM)
final class VersionGuidesTest {
    @TempDir
    private Path top;
    private ExampleShell shell;

    @BeforeEach
    void start() throws IOException {
        shell = new ExampleShell(top);
    }

    @AfterEach
    void stop() {
        shell.close();
    }

    @ParameterizedTest
    @MethodSource("io.nokv.server.docs.Edition#withProjects")
    void aDatasetIsFrozenTrainedOnMergedAndRolledBack(Edition edition) throws Exception {
        follow(edition, "docs/guides/curate.md");
        assertEquals("v1\nv2", output(shell.sql("SELECT label FROM snapshots ORDER BY label")));
        assertEquals(20, Folders.blobs(shell.user().file("nokv-data-blobs")).stream()
                .filter(blob -> blob.toFile().length() > 6_400).count());
    }

    private void follow(Edition edition, String page) throws Exception {
        String output = "";
        for (Page.Block block : edition.page(page).blocks()) {
            switch (block.info()) {
                case "sql" -> output = output(shell.sql(block.text()));
                case "python" -> {
                    if (block.text().startsWith("# train.py")) {
                        Files.writeString(shell.user().file("train.py"), block.text());
                    } else {
                        output = output(shell.python(block.text()));
                    }
                }
                case "sh" -> {
                    for (String line : block.text().lines().toList()) {
                        // The pages show only the standard output.
                        output = output(shell.sh(line.endsWith("&") ? line : "exec 2> '" + top + "/errors'\n" + line));
                        if (line.startsWith("export ")) {
                            shell.export("XDG_CONFIG_HOME",
                                    top.resolve("." + shell.user().variables().get("NOKV_USER")).toString());
                        }
                    }
                }
                default -> assertEquals(block.text().strip(), output, "line " + block.line());
            }
        }
    }

    private String output(ExampleShell.Outcome outcome) throws IOException {
        Path errors = top.resolve("errors");
        assertEquals(0, outcome.code(), outcome.text() + (Files.exists(errors) ? Files.readString(errors) : ""));
        return outcome.text().strip();
    }
}
