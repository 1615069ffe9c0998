package io.nokv.server.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.server.Programs;
import io.nokv.server.cli.CommandLineRun;
import io.nokv.server.cli.LocalArguments;
import io.nokv.server.cli.UserShell;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.project.Environment;
import io.nokv.server.project.Project;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Jvm;
import io.nokv.testing.SourceTree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reader's terminal for the examples of one page. Bash runs the scripts, and keeps its directory and variables between them. Its command
 * {@code nokv} runs in the test's JVM, which is much faster than a new process. The default ports are replaced by free ones.
 */
final class ExampleShell implements AutoCloseable {
    private static final List<String> DEFAULT_PORTS = List.of("8765", "8090", "9101", "8432", "7300");
    private static final List<String> PORT_OPTIONS = List.of("--jdbc-port", "--grpc-port", "--http-port",
            "--postgres-port");
    private static final Pattern DEFAULT_PORT = Pattern.compile("\\b(" + String.join("|", DEFAULT_PORTS) + ")\\b");
    private static final Pattern OTHER_HOST = Pattern.compile("://(?!localhost:|127\\.0\\.0\\.1:)[^/\\s]+:\\d");
    private static final Pattern CSV_FIELD = Pattern.compile("(?:\"((?:[^\"]|\"\")*)\"|([^\",\r\n]*))(,|\r?\n)");
    private static final Set<String> PRINTS_READY_LINE = Set.of("server", "s3", "fuse");
    /** Ends a loop that repeats a command until it succeeds. */
    private static final int MAX_FAILURES = 60;
    private static final String COMMAND_START = "\u001e";
    /** Passes a command to the test on descriptor 3, and reads the exit code from descriptor 4. */
    private static final String NOKV = """
            #!/bin/bash
            call=$(mktemp -d "${0%/*}/../call.XXXXXX")
            cat > "$call/in"
            printf '%s\\0' "$@" > "$call/arguments"
            env -0 > "$call/variables"
            [ /dev/stdout -ef /dev/stderr ] || : > "$call/err"
            echo "$call" >&3
            read -r code <&4
            [ ! -s "$call/err" ] || cat "$call/err" >&2
            cat "$call/out"
            exit "$code"
            """;
    private static final String PREAMBLE = """
            exec 3>&1 4<&0 </dev/null >>"$0.out" 2>&1 5>&1
            trap 'env -0 > "$0.variables"; echo >&3' EXIT
            set -ae
            trap 'printf "\\036" >&5' DEBUG
            """;

    /** The outcome of an example. Its output has the standard output and the standard error of each command, in order. */
    record Outcome(int code, List<String> outputs) {
        String text() {
            return String.join("", outputs);
        }

        /** Returns whether the last commands have printed {@code expected}, in which {@code ...} matches any text. */
        boolean endsWith(String expected) {
            Pattern pattern = Pattern.compile(Stream.of(trim(expected).split("\\.\\.\\.", -1)).map(Pattern::quote)
                    .collect(Collectors.joining(".*")), Pattern.DOTALL);
            for (int first = 0; first < outputs.size(); first++) {
                if (pattern.matcher(trim(String.join("", outputs.subList(first, outputs.size())))).matches()) {
                    return true;
                }
            }
            return false;
        }

        private static String trim(String text) {
            return text.strip().lines().map(String::stripTrailing).collect(Collectors.joining("\n"));
        }
    }

    private final Path tools;
    private final HeldPorts ports = new HeldPorts(DEFAULT_PORTS.size());
    private final List<ChildProcess> background = new ArrayList<>();
    private UserShell user;
    private LocalServer server;

    /** Creates a home directory and an empty working directory in {@code top}. */
    ExampleShell(Path top) throws IOException {
        Path real = top.toRealPath();
        tools = Files.createDirectory(real.resolve("tools"));
        install("nokv", NOKV);
        // The package in the source tree lacks the entry point that registers its URLs with fsspec.
        Path entryPoints = Files.createDirectory(tools.resolve("nokv_urls-0.dist-info"));
        Files.writeString(entryPoints.resolve("METADATA"), "Name: nokv-urls\nVersion: 0\n");
        Files.writeString(entryPoints.resolve("entry_points.txt"),
                "[fsspec.specs]\nnokv = nokv.filesystem:NokvFileSystem\n");
        Path home = Files.createDirectory(real.resolve("home"));
        Files.writeString(home.resolve(".gitconfig"),
                "[user]\nname = test\nemail = test@localhost\n[init]\ndefaultBranch = main\n");
        user = UserShell.at(home).with("HOME", home.toString()).with("GIT_CONFIG_NOSYSTEM", "1")
                .with("LC_ALL", "C.UTF-8")
                .with("TZ", "UTC").with("PATH", tools.resolve("bin") + ":" + System.getenv("PATH"))
                .with("PYTHONPATH", SourceTree.resolve("clients/python/src") + ":" + tools)
                .with("PYTHONDONTWRITEBYTECODE", "1")
                .cd("../work");
    }

    /** Returns the directory and the variables that the last script has left. */
    UserShell user() {
        return user;
    }

    void export(String variable, String value) {
        user = user.with(variable, value);
    }

    /** Returns the server that {@code nokv server &} has started. */
    LocalServer server() {
        return server;
    }

    /** Runs a script up to its first failure. A line {@code nokv ... &} waits for the ready line of a server or a gateway. */
    Outcome sh(String script) throws IOException, InterruptedException {
        if (OTHER_HOST.matcher(script).find()) {
            throw new AssertionError("a script that names another host needs a TestBed: " + script);
        }
        if (script.contains("python3") && !Files.exists(tools.resolve("bin/python3"))) {
            String python = Programs.run(Map.of(), Programs.python("grpc, google.protobuf, fsspec"), "-c",
                    "import sys; print(sys.executable)").out().strip();
            install("python3", "#!/bin/sh\nexec '" + python + "' \"$@\"\n");
        }
        Path file = Files.writeString(Files.createTempFile(tools, "script", ""),
                PREAMBLE + withFreePorts(script).replaceAll("(?m)^nokv (.*) &$", "nokv --background $1"));
        ProcessBuilder command = new ProcessBuilder("bash", file.toString()).redirectErrorStream(true);
        command.environment().clear();
        Process bash = user.prepare(command).start();
        try (BufferedReader calls = bash.inputReader(UTF_8); OutputStream codes = bash.getOutputStream()) {
            int failures = 0;
            for (String call = calls.readLine(); call != null && !call.isEmpty(); call = calls.readLine()) {
                int code = serve(Path.of(call));
                if (code != 0 && ++failures > MAX_FAILURES) {
                    throw new AssertionError("a command keeps failing: " + read(Path.of(file + ".out")));
                }
                codes.write((code + "\n").getBytes(UTF_8));
                codes.flush();
            }
            int code = bash.waitFor();
            user = shellOf(Path.of(file + ".variables"));
            return new Outcome(code, List.of(withDefaultPorts(read(Path.of(file + ".out"))).split(COMMAND_START, -1)));
        } finally {
            bash.destroyForcibly();
        }
    }

    /** Runs statements in one session. The output has the rows of the last statement, in the form of the SQL reference, or the error. */
    Outcome sql(String script) throws IOException, InterruptedException {
        String text = script.strip();
        int last = text.lastIndexOf(";\n") + 1;
        Path file = Files.writeString(tools.resolve("example.sql"),
                text.substring(0, last) + (last == 0 ? "" : "\nVALUES ('last statement');") + text.substring(last));
        Path rows = tools.resolve("example.csv");
        Outcome outcome = sh("nokv sql --quiet --format csv -f '" + file + "' > '" + rows + "'");
        if (outcome.code() != 0) {
            return new Outcome(outcome.code(),
                    List.of(outcome.text().replaceFirst(Pattern.quote(file.toString()) + ", line .*", "")));
        }
        String csv = read(rows).replaceFirst("(?s).*last statement\"?\r?\n", "").replaceFirst(".*\r?\n", "");
        return new Outcome(0, List.of(CSV_FIELD.matcher(csv).results()
                .map(field -> (field.group(1) != null
                        ? field.group(1).replace("\"\"", "\"")
                        : field.group(2).isEmpty() ? "null" : field.group(2))
                        + (field.group(3).equals(",") ? " | " : "\n"))
                .collect(Collectors.joining())));
    }

    Outcome python(String program) throws IOException, InterruptedException {
        return sh("python3 '" + Files.writeString(tools.resolve("example.py"), withFreePorts(program)) + "'");
    }

    /** Runs the body of a main method. It may start with imports, and needs none for {@code java.base}, JDBC and the Java client. */
    Outcome java(String body) throws IOException, InterruptedException {
        Map<Boolean, String> parts = body.lines().collect(
                Collectors.partitioningBy(line -> line.startsWith("import "), Collectors.joining("\n")));
        Path program = Files.writeString(tools.resolve("Example.java"),
                withFreePorts("import java.sql.*; import io.nokv.fsmeta.api.*; import io.nokv.fsmeta.client.*;\n"
                        + parts.get(true) + "\nvoid main() throws Exception {\n" + parts.get(false) + "\n}\n"));
        return sh(Jvm.of(program.toString()).shellLine("").replaceFirst("^exec ", ""));
    }

    /** Runs the command that the script {@link #NOKV} has stored in a directory, and returns its exit code. */
    private int serve(Path call) throws IOException {
        UserShell caller = shellOf(call.resolve("variables"));
        List<String> arguments = words(call.resolve("arguments"));
        try (InputStream in = Files.newInputStream(call.resolve("in"));
                PrintStream out = new PrintStream(call.resolve("out").toFile(), UTF_8);
                PrintStream err = Files.exists(call.resolve("err"))
                        ? new PrintStream(call.resolve("err").toFile(), UTF_8)
                        : out) {
            if (arguments.getFirst().equals("--background")) {
                start(caller, arguments.subList(1, arguments.size()));
                return 0;
            }
            Terminal terminal = new Terminal(in, out, err, false, false)
                    .with(new Environment(caller.directory(), caller.variables()));
            return CommandLineRun.run(terminal, LocalArguments.resolve(terminal, arguments));
        }
    }

    private void start(UserShell caller, List<String> arguments) throws IOException {
        Project project = Project.find(caller.directory(), new Environment(caller.directory(), caller.variables()));
        if (arguments.equals(List.of("server")) && project != null && server == null) {
            server = LocalServer.start(project.directory().resolve("nokv-data"), project.layers().config()
                    .withPorts("127.0.0.1", ports.get(0), ports.get(1), ports.get(2)).withPostgresPort(ports.get(3)));
            return;
        }
        List<String> words = new ArrayList<>(arguments);
        for (int i = 0; i < PORT_OPTIONS.size() && words.getFirst().equals("server"); i++) {
            if (!words.contains(PORT_OPTIONS.get(i))) {
                words.addAll(List.of(PORT_OPTIONS.get(i), Integer.toString(ports.get(i))));
            }
        }
        background.add(new ChildProcess(caller.prepare(ClassArchive.nokv().command(words)),
                tools.resolve("log" + background.size())));
        if (PRINTS_READY_LINE.contains(words.getFirst())) {
            background.getLast().readyLine();
        }
    }

    private void install(String name, String script) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(Files.createDirectories(tools.resolve("bin")).resolve(name), script),
                PosixFilePermissions.fromString("rwx------"));
    }

    private String withFreePorts(String text) {
        return DEFAULT_PORT.matcher(text)
                .replaceAll(port -> Integer.toString(ports.get(DEFAULT_PORTS.indexOf(port.group()))));
    }

    private String withDefaultPorts(String text) {
        String result = text;
        for (int i = 0; i < DEFAULT_PORTS.size(); i++) {
            result = result.replaceAll("(?<=:)" + ports.get(i) + "\\b", DEFAULT_PORTS.get(i));
        }
        return result;
    }

    /** Returns the shell whose output of {@code env -0} is in a file. */
    private static UserShell shellOf(Path file) throws IOException {
        Map<String, String> variables = new HashMap<>();
        words(file).stream().map(word -> word.split("=", 2)).forEach(pair -> variables.put(pair[0], pair[1]));
        return new UserShell(Path.of(variables.get("PWD")), variables);
    }

    /** Returns the NUL-terminated words of a file. */
    private static List<String> words(Path file) throws IOException {
        List<String> words = List.of(read(file).split("\0", -1));
        return words.subList(0, words.size() - 1);
    }

    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    @Override
    public void close() {
        try (ports; LocalServer _ = server) {
            background.reversed().forEach(ChildProcess::terminate);
        }
    }
}
