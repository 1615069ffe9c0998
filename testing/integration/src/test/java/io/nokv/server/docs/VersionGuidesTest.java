package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.versioning.Folders;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the guides to versions and to drafts, and compares the output with the pages. Only the server's port is replaced. */
@Tag(Tier.SYSTEM)
final class VersionGuidesTest {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");
    private static final Pattern OTHER_HOST = Pattern.compile("://(?!localhost:)[^/\\s]+:\\d");
    /** The package of the source tree lacks the entry point that registers its URLs. */
    private static final String LAUNCHER = """
            import fsspec, runpy, sys
            _, *sys.argv = sys.argv
            fsspec.register_implementation("nokv", "nokv.filesystem.NokvFileSystem", clobber=True)
            runpy.run_path(sys.argv[0])
            """;

    @TempDir
    private Path top;
    private UserShell shell;
    private LocalServer server;
    private String python;

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    /** {@link TrackingGuideTest} follows the later editions of this guide, which need hosts of their own. */
    @Test
    void twoUsersShareADatasetThroughGit() throws Exception {
        follow(Edition.BEFORE_TRACKING, "docs/guides/datasets.md");
        assertEquals("", run("git status --porcelain").strip());
        assertEquals("ben", server.database().namespace().snapshots("default").getLast().fixed().author());
    }

    @ParameterizedTest
    @MethodSource("io.nokv.server.docs.Edition#withProjects")
    void aDatasetIsFrozenTrainedOnMergedAndRolledBack(Edition edition) throws Exception {
        follow(edition, "docs/guides/curate.md");
        assertEquals("v1\nv2", sql("SELECT label FROM snapshots ORDER BY label"));
        assertEquals(20, Folders.blobs(shell.file("nokv-data-blobs")).stream()
                .filter(blob -> blob.toFile().length() > 6_400).count());
    }

    private void follow(Edition edition, String page) throws Exception {
        python = Programs.python("grpc, google.protobuf, fsspec");
        Path git = Files.writeString(top.resolve("gitconfig"), "[user]\nname = test\nemail = test@localhost\n");
        shell = UserShell.at(top).with("GIT_CONFIG_GLOBAL", git.toString()).with("GIT_CONFIG_NOSYSTEM", "1")
                .with("PYTHONPATH", SourceTree.resolve("clients/python/src").toString());
        String output = "";
        for (Page.Block block : edition.page(page).blocks()) {
            switch (block.info()) {
                case "sql" -> {
                    for (String statement : block.text().strip().split(";\n", -1)) {
                        output = sql(statement);
                    }
                }
                case "python" -> {
                    boolean isSaved = block.text().startsWith("# train.py");
                    Files.writeString(shell.file(isSaved ? "train.py" : "step.py"), block.text());
                    output = isSaved ? "" : run("python3 step.py");
                }
                case "sh" -> {
                    for (String line : block.text().lines().toList()) {
                        assertFalse(OTHER_HOST.matcher(line).find(), "the line needs a TestBed: " + line);
                        output = run(server == null ? line : line.replace("localhost:8090", server.grpcAddress()));
                    }
                }
                default -> assertEquals(block.text().strip(), output.strip(), "line " + block.line());
            }
        }
    }

    private String sql(String statement) {
        return shell.run("sql", "--format", "csv", "-e", statement).expect(0).out().lines().skip(1)
                .map(row -> row.replace("\"", "").replace(",", " | ")).collect(Collectors.joining("\n"));
    }

    private String run(String line) throws Exception {
        List<String> words = WORD.matcher(line).results().skip(1).map(word -> word.group(word.group(1) != null ? 1 : 2))
                .toList();
        if (line.equals("nokv server &")) {
            server = LocalServer.start(shell.file("nokv-data"));
        } else if (line.startsWith("nokv ")) {
            return shell.run(words.toArray(String[]::new)).expect(0).out();
        } else if (line.startsWith("cd ")) {
            shell = shell.cd(words.getFirst());
        } else if (line.startsWith("export ")) {
            words.stream().map(word -> word.split("=", 2)).forEach(pair -> shell = shell.with(pair[0], pair[1]));
            shell = shell.with("XDG_CONFIG_HOME", top.resolve("." + shell.variables().get("NOKV_USER")).toString());
        } else {
            return ChildProcess.run(shell.prepare(new ProcessBuilder(line.startsWith("python3 ")
                    ? Stream.concat(Stream.of(python, "-B", "-c", LAUNCHER), words.stream()).toList()
                    : List.of("sh", "-ec", line))));
        }
        return "";
    }
}
