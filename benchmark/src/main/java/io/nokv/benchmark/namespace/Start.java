package io.nokv.benchmark.namespace;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What people wait for first, through the launcher of a built tree, on an empty database. */
@Command(name = "start", mixinStandardHelpOptions = true, sortOptions = false, description = "Time to the help, the first answer, the prompt and a ready server, and an idle server's memory; medians. Needs Linux and its program script.")
public final class Start implements Callable<Integer> {
    private static final int IDLE_SECONDS = 5;

    @Option(names = "--rounds", defaultValue = "7", description = "Starts of each kind (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--before", paramLabel = "TREE", description = "The source tree of another version, which starts in turns with this one.")
    private Path before;

    @Option(names = "--dir", defaultValue = "benchmark/target/start", description = "Where the databases live; emptied first (default: ${DEFAULT-VALUE}).")
    private Path directory;

    /** A launcher with its database and its figures. */
    private record Version(String launcher, String data, Map<String, List<Double>> figures) {
        void note(String what, double figure) {
            figures.computeIfAbsent(what, _ -> new ArrayList<>()).add(figure);
        }

        void noteSince(String what, long startNanos) {
            note(what + ", s", (System.nanoTime() - startNanos) / 1e9);
        }

        double median(String what) {
            return figures.get(what).stream().sorted().toList().get(figures.get(what).size() / 2);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Systems.empty(directory);
        List<Version> versions = new ArrayList<>(List.of(version(System.getProperty("nokv.launcher"), "this")));
        if (before != null) {
            versions.add(version(before.toAbsolutePath().resolve("nokv").toString(), "before"));
        }
        for (int round = 0; round < rounds; round++) {
            for (Version version : round % 2 == 0 ? versions : versions.reversed()) {
                run(version, "--help", "--help");
                run(version, "the first answer", "sql", "--data", version.data, "-e", "SELECT count(*) FROM entries");
                prompt(version);
                serve(version);
            }
        }
        System.out.println(
                before == null ? "| | this version |\n|---|---|" : "| | this version | before |\n|---|---|---|");
        for (String what : versions.getFirst().figures.keySet()) {
            System.out.print("| " + what + " |");
            versions.forEach(version -> System.out.printf(Locale.ROOT, " %.3g |", version.median(what)));
            System.out.println();
        }
        return 0;
    }

    /** Its first start makes the database and whatever the launcher prepares once. */
    private Version version(String launcher, String name) throws IOException, InterruptedException {
        Version version = new Version(launcher, directory.toAbsolutePath().resolve(name).toString(),
                new LinkedHashMap<>());
        run(version, "", "sql", "--data", version.data, "-e", "SELECT 1");
        version.figures.clear();
        return version;
    }

    private static void run(Version version, String what, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(version.launcher));
        command.addAll(List.of(arguments));
        long start = System.nanoTime();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed: " + said);
        }
        version.noteSince(what, start);
    }

    /** The program {@code script} gives the shell a terminal. */
    private static void prompt(Version version) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("script", "-qec",
                "stty rows 40 cols 120; exec \"$LAUNCHER\" sql --data \"$DATA\"", "/dev/null")
                .redirectErrorStream(true);
        builder.environment().putAll(
                Map.of("LAUNCHER", version.launcher, "DATA", version.data, "TERM", "xterm", "SHELL", "/bin/sh"));
        long start = System.nanoTime();
        Process process = builder.start();
        try (InputStream screen = process.getInputStream(); OutputStream keys = process.getOutputStream()) {
            StringBuilder shown = new StringBuilder();
            while (shown.indexOf("> ") < 0) {
                int next = screen.read();
                if (next < 0) {
                    throw new IOException("the shell ended without a prompt: " + shown);
                }
                shown.append((char) next);
            }
            version.noteSince("the prompt", start);
            keys.write("!quit\n".getBytes(StandardCharsets.UTF_8));
            keys.flush();
            screen.transferTo(OutputStream.nullOutputStream());
        }
        process.waitFor();
    }

    private static void serve(Version version) throws IOException, InterruptedException {
        long start = System.nanoTime();
        try (ServerProcess server = ServerProcess.start(
                new NokvProgram(List.of(version.launcher), Map.of("NOKV_LOG_LEVEL", "error")), Path.of(version.data))) {
            version.noteSince("a server is ready", start);
            TimeUnit.SECONDS.sleep(IDLE_SECONDS);
            String resident = Files.readAllLines(Path.of("/proc", Long.toString(server.handle().pid()), "status"))
                    .stream()
                    .filter(line -> line.startsWith("VmRSS:")).findFirst().orElseThrow();
            version.note("its resident memory when idle, MiB", Long.parseLong(resident.replaceAll("\\D", "")) / 1024.0);
        }
    }
}
