package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.server.Programs;
import io.nokv.server.Programs.Ended;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The programs in {@code docs/guides/connect.md} that are not in Java run as they stand there, where their interpreters and libraries are installed. So
 * does the Java program of the README.
 */
@Tag(Tier.SYSTEM)
class SnippetsTest {
    private static final String DEBIAN_PLUGIN = "/usr/bin/grpc_python_plugin";
    /** The directory that the page tells the reader to copy. */
    private static final String PROTO = "nokv-proto/src/main/proto";

    @TempDir
    Path directory;

    /** What the page has between ```LANGUAGE and ```, of the section on gRPC. */
    private static String snippet(String language) throws IOException {
        String page = Files.readString(SourceTree.resolve("docs/guides/connect.md"));
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(page.substring(page.indexOf("## gRPC, from any language")));
        assertTrue(block.find(), "no snippet in " + language);
        return block.group(1);
    }

    private Ended run(String... command) throws InterruptedException {
        return Programs.run(Map.of("PYTHONPATH", directory.toString()), command);
    }

    /** Runs {@code program}, whose server is one of its own. */
    private String against(String program, String interpreter, String file) throws Exception {
        NokvConfig config = LocalServer.config();
        try (LocalServer server = LocalServer.start(directory.resolve("data"), config)) {
            assertTrue(program.contains("localhost:8090"));
            Path written = Files.writeString(directory.resolve(file),
                    program.replace("localhost:8090", server.grpcAddress()).replace("'proto'", "'" + PROTO + "'"));
            Ended ended = run(interpreter, written.toString());
            assertEquals(0, ended.code(), ended.out());
            return ended.out();
        }
    }

    @Test
    void python() throws Exception {
        boolean ofDebian = Files.isExecutable(Path.of(DEBIAN_PLUGIN));
        String python = Programs.python(ofDebian ? "grpc, google.protobuf" : "grpc, grpc_tools");
        List<String> command = new ArrayList<>(ofDebian
                ? List.of("protoc", "--plugin=protoc-gen-grpc_python=" + DEBIAN_PLUGIN)
                : List.of(python, "-m", "grpc_tools.protoc"));
        command.addAll(List.of("-I", PROTO, "--python_out=" + directory,
                "--grpc_python_out=" + directory, "nokv/fsmeta/v1/fsmeta.proto"));
        Ended generated = run(command.toArray(String[]::new));
        assertEquals(0, generated.code(), generated.out());
        assertEquals("b'runs' 0\n", against(snippet("python"), python, "snippet.py"));
    }

    @Test
    void theReadmeListsASnapshotOverJdbc() throws Exception {
        Matcher block = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(SourceTree.resolve("README.md")));
        assertTrue(block.find() && block.group(1).contains("localhost:8765"));
        try (LocalServer server = LocalServer.start(directory.resolve("data"))) {
            CapturedRun.of("sql", "jdbc:nokv://" + server.jdbcAddress(), "-e",
                    "INSERT INTO files (path, size) VALUES ('/a', 7)").expect(0);
            Path program = Files.writeString(directory.resolve("Readme.java"),
                    "import java.sql.*; void main() throws SQLException {"
                            + block.group(1).replace("localhost:8765", server.jdbcAddress()) + "}");
            Ended ended = run(Jvm.of(program.toString()).command().command().toArray(String[]::new));
            assertEquals(0, ended.code(), ended.out());
            assertTrue(ended.out().contains("a 7\n"), ended.out());
        }
    }

    @Test
    void theJdbcReferenceInsertsABatch() throws Exception {
        List<Page.Block> blocks = Page.of("docs/reference/sql/jdbc.md").section("Connection URLs").blocks();
        Path program = Files.writeString(directory.resolve("Example.java"),
                "import java.sql.*; void main() throws SQLException {" + blocks.getFirst().text() + "}");
        Ended ended = run(Jvm.of(program.toString()).command().command().toArray(String[]::new));
        assertEquals(0, ended.code(), ended.out());
        assertTrue(ended.out().contains(blocks.get(1).text()), ended.out());
    }

    @Test
    void node() throws Exception {
        Programs.require("Node.js with @grpc/grpc-js", "node", "-e",
                "require('@grpc/grpc-js'); require('@grpc/proto-loader')");
        assertEquals("ALREADY_EXISTS\n", against(snippet("js"), "node", "snippet.js"));
    }
}
