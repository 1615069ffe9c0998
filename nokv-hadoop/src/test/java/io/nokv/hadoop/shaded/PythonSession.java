package io.nokv.hadoop.shaded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A Python process that runs one piece of code after another, in one global scope. With PySpark, all pieces share the start of Spark. */
final class PythonSession implements AutoCloseable {
    private static final String MARK = "result-of-code ";
    private static final int LOG_LINES = 40;
    private static final String LOOP = """
            import base64, contextlib, io, sys, traceback
            scope = {}
            for line in sys.stdin:
                printed, outcome = io.StringIO(), "ok"
                try:
                    with contextlib.redirect_stdout(printed):
                        exec(base64.b64decode(line).decode(), scope)
                except BaseException:
                    outcome = "failed"
                    printed.write(traceback.format_exc())
                print("\\nresult-of-code", outcome, base64.b64encode(printed.getvalue().encode()).decode(), flush=True)
            """;

    private final Process process;
    private final BufferedReader results;
    private final Writer code;
    private final Path log;

    private PythonSession(String environment, Path directory, Map<String, String> variables) throws IOException {
        log = directory.resolve(environment + ".log");
        ProcessBuilder builder = new ProcessBuilder(installed(environment + "/bin/python").toString(), "-B", "-c", LOOP)
                .directory(directory.toFile()).redirectError(log.toFile());
        builder.environment().putAll(variables);
        process = builder.start();
        results = process.inputReader();
        code = process.outputWriter();
    }

    /** Returns a file that {@code build-tools/install-test-clients --all} installs. */
    static Path installed(String name) {
        Path file = SourceTree.resolve(".nokv-build").resolve(name);
        Tools.require(name, Files.exists(file));
        return file;
    }

    static Path hadoopJar() {
        return builtJar("hadoop.jar");
    }

    /** Returns the shaded jar that the test runner names in a property. */
    static Path builtJar(String property) {
        Path jar = Path.of(System.getProperty(property, "missing"));
        if (!Files.exists(jar)) {
            Tools.skipOrFail("the shaded jar is not built; run ./nokv test --system");
        }
        return jar;
    }

    /** Starts a Python that has pandas, s3fs and NoKV's client. */
    static PythonSession withClient(Path directory, Map<String, String> variables) throws IOException {
        Map<String, String> all = new HashMap<>(variables);
        all.put("PYTHONPATH", SourceTree.resolve("clients/python/src").toString());
        return new PythonSession("fsspec", directory, all);
    }

    /** Starts a Python whose Spark runs on Java 17 and loopback, with these lines of {@code spark-defaults.conf}. */
    static PythonSession withSpark(Path directory, String properties, Map<String, String> variables)
            throws IOException {
        Files.writeString(directory.resolve("spark-defaults.conf"), """
                spark.master local[4]
                spark.ui.enabled false
                spark.ui.showConsoleProgress false
                spark.driver.host 127.0.0.1
                spark.driver.bindAddress 127.0.0.1
                spark.driver.extraJavaOptions -XX:TieredStopAtLevel=1 -XX:+UseSerialGC
                spark.sql.shuffle.partitions 2
                """ + properties);
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(sparkEnvironment(directory));
        return new PythonSession("spark", directory, all);
    }

    /** Returns the environment of a Spark process whose configuration and temporary files are in a directory. */
    static Map<String, String> sparkEnvironment(Path directory) {
        return Map.of("JAVA_HOME", installed("spark/lib/jvm").toString(), "SPARK_CONF_DIR", directory.toString(),
                "SPARK_LOCAL_IP", "127.0.0.1", "SPARK_LOCAL_DIRS", directory.toString(), "PYSPARK_PYTHON",
                installed("spark/bin/python").toString());
    }

    /** Runs code, and returns what it has printed, without surrounding white space. Fails the test if the code raises an exception. */
    String run(String text) throws IOException {
        code.append(Base64.getEncoder().encodeToString(text.getBytes(UTF_8))).append('\n').flush();
        for (String line = results.readLine(); line != null; line = results.readLine()) {
            if (line.startsWith(MARK)) {
                String[] parts = line.substring(MARK.length()).split(" ", -1);
                String printed = new String(Base64.getDecoder().decode(parts[1]), UTF_8);
                if (!parts[0].equals("ok")) {
                    throw new AssertionError(printed + endOfLog());
                }
                return printed.strip();
            }
        }
        throw new AssertionError("Python has ended" + endOfLog());
    }

    private String endOfLog() throws IOException {
        List<String> lines = Files.readAllLines(log);
        return "\nThe log ends with:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
