package io.nokv.server.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.jdbc.CopyClient;
import io.nokv.server.Programs;
import io.nokv.server.cli.UserShell;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the commands, statements and programs of the guide to inventories, and compares their output with the page. Only addresses and paths are replaced. */
@Tag(Tier.SYSTEM)
@ParameterizedClass
@MethodSource("io.nokv.server.docs.Edition#withProjects")
final class DatasetGuideTest {
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");
    private static final String RUN_SQL = """
            import psycopg, sys
            with psycopg.connect("host=localhost port=8432 dbname=default", autocommit=True) as db:
                for statement in sys.argv[1:]:
                    rows = db.execute(statement)
                for row in rows if rows.description else []:
                    print(*row, sep=" | ")
            """;

    private interface Runner {
        String run(String code) throws Exception;
    }

    @Parameter
    private Edition edition;
    @TempDir
    private Path directory;
    private Path manual;
    private LocalServer server;

    @BeforeEach
    void start() throws Exception {
        manual = edition.root();
        server = edition.start(directory);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void withPython() throws Exception {
        String python = Programs.python("psycopg");
        follow("python", program -> python(List.of(python, "-c", program)), sql -> python(
                Stream.concat(Stream.of(python, "-c", local(RUN_SQL)), statements(sql).stream())
                        .toList()));
    }

    @Test
    void withJdbc() throws Exception {
        follow("java", this::java, this::jdbc);
    }

    private void follow(String language, Runner program, Runner sql) throws Exception {
        String output = "";
        int programs = 0;
        for (Page.Block block : edition.page("docs/guides/inventory.md").blocks()) {
            String code = local(block.text());
            switch (block.info()) {
                case "sh" -> output = command(code);
                case "sql" -> output = sql.run(code);
                case "text result" -> assertEquals(block.text().strip(), output.replaceAll(" +\n", "\n").strip(),
                        "line " + block.line());
                default -> {
                    if (block.info().equals(language)) {
                        output = program.run(code);
                        programs++;
                    }
                }
            }
        }
        assertEquals(2, programs);
        command(local("./nokv load photos-v1.parquet --path /exported --addr localhost:8090"));
        assertEquals("35 | 1 | 0\n", jdbc("SELECT count(*), count(*) FILTER (WHERE name = 'img-007.jpg'), count(*)"
                + " FILTER (WHERE name = 'img-041.jpg') FROM files WHERE path LIKE '/exported/%.jpg'"));
    }

    private String local(String code) {
        String postgres = server.postgresAddress();
        return code.replace("localhost:8090", server.grpcAddress()).replace("localhost:8765", server.jdbcAddress())
                .replace("host=localhost port=8432",
                        "host=127.0.0.1 port=" + postgres.substring(postgres.lastIndexOf(':') + 1))
                .replace("datasets/", manual + "/docs/guides/datasets/")
                .replace("photos-v1.parquet", directory.resolve("photos-v1.parquet").toString());
    }

    private String command(String line) {
        assertTrue(line.startsWith("./nokv "), line);
        return UserShell.at(directory).run(WORD.matcher(line).results().skip(1)
                .map(word -> word.group(1) != null ? word.group(1) : word.group(2)).toArray(String[]::new)).expect(0)
                .out();
    }

    private static List<String> statements(String sql) {
        return Pattern.compile(";\n").splitAsStream(sql).toList();
    }

    private static String python(List<String> command) throws InterruptedException {
        Programs.Ended ended = Programs.run(Map.of(), command.toArray(String[]::new));
        assertEquals(0, ended.code(), ended.out());
        return ended.out();
    }

    private String jdbc(String sql) throws SQLException {
        StringBuilder text = new StringBuilder();
        try (Connection connection = DriverManager.getConnection(local("jdbc:nokv://localhost:8765/default"));
                Statement statement = connection.createStatement()) {
            for (String each : statements(sql)) {
                statement.execute(each);
            }
            for (ResultSet rows = statement.getResultSet(); rows != null && rows.next(); text.append('\n')) {
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    text.append(i == 1 ? "" : " | ").append(rows.getString(i));
                }
            }
        }
        return text.toString();
    }

    /** Compiles and runs a compact source file in this process, which saves the start of a JVM. */
    private String java(String program) throws Exception {
        Path classes = Files.createTempDirectory(directory, "program");
        Path source = Files.writeString(classes.resolve("Step.java"), program);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp",
                Path.of(CopyClient.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString(),
                source.toString()));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream before = System.out;
        try (URLClassLoader loader = new URLClassLoader(new URL[]{classes.toUri().toURL()},
                getClass().getClassLoader())) {
            Constructor<?> constructor = loader.loadClass("Step").getDeclaredConstructor();
            Method main = constructor.getDeclaringClass().getDeclaredMethod("main");
            constructor.setAccessible(true);
            main.setAccessible(true);
            System.setOut(new PrintStream(output, true, UTF_8));
            main.invoke(constructor.newInstance());
        } finally {
            System.setOut(before);
        }
        return output.toString(UTF_8);
    }
}
