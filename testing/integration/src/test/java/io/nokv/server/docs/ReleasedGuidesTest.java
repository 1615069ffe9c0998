package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The dataset guides of release 0.6.0 work with today's commands and Python package. The tests of the other guides take an {@link Edition}. */
@Tag(Tier.SYSTEM)
final class ReleasedGuidesTest {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");
    /** The package in the source tree lacks the entry point that registers its URLs. */
    private static final String LAUNCHER = "import fsspec, runpy, sys; del sys.argv[0];"
            + " fsspec.register_implementation('nokv', 'nokv.filesystem.NokvFileSystem', clobber=True); runpy.run_path(sys.argv[0])";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"datasets", "inventory"})
    void theExamplesPrintWhatThePageShows(String guide) throws Exception {
        UserShell shell = UserShell.at(directory).cd("laptop").with("PYTHONPATH",
                SourceTree.resolve("clients/python/src").toString());
        Files.writeString(shell.cd("images").file("photo"), "pixels");
        try (LocalServer server = Edition.BEFORE_PROJECTS.start(directory);
                Connection connection = DriverManager.getConnection("jdbc:nokv://" + server.jdbcAddress() + "/default");
                Statement statement = connection.createStatement()) {
            String output = "";
            for (Page.Block block : Edition.BEFORE_PROJECTS.page("docs/guides/" + guide + ".md").blocks()) {
                String code = block.text().replace("localhost:8090", server.grpcAddress())
                        .replace("localhost:8765", server.jdbcAddress())
                        .replace("host=localhost port=8432", "host=" + server.postgresAddress().replace(":", " port="))
                        .replace("load datasets/", "load " + SourceTree.ROOT + "/docs/guides/datasets/")
                        .replace("open(\"datasets/", "open(\"" + SourceTree.ROOT + "/docs/guides/datasets/")
                        .replace("--output ", "--output ./");
                switch (block.info()) {
                    case "sql" -> output = FollowGuideTest.sql(code, statement);
                    case "python" -> {
                        boolean isSaved = code.startsWith("# train.py");
                        Files.writeString(shell.file(isSaved ? "train.py" : "step.py"), code);
                        output = isSaved ? "" : run(shell, "python3 step.py");
                    }
                    case "sh" -> {
                        for (String line : code.lines().toList()) {
                            output = run(shell, line);
                        }
                    }
                    case "text result" -> assertEquals(block.text().strip(), output.replaceAll(" +\n", "\n").strip(),
                            "line " + block.line());
                    default ->
                        assertEquals("java", block.info(), "only the alternatives to the Python programs are skipped");
                }
            }
        }
    }

    private static String run(UserShell shell, String line) throws IOException, InterruptedException {
        Stream<String> arguments = WORD.matcher(line).results().skip(1)
                .map(word -> word.group(word.group(1) != null ? 1 : 2));
        if (line.startsWith("./nokv ")) {
            return shell.run(arguments.toArray(String[]::new)).expect(0).out();
        }
        String python = Programs.python("grpc, google.protobuf, fsspec, psycopg");
        return ChildProcess.run(shell.prepare(
                new ProcessBuilder(Stream.concat(Stream.of(python, "-B", "-c", LAUNCHER), arguments).toList())));
    }
}
