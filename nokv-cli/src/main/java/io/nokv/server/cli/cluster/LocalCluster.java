package io.nokv.server.cli.cluster;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ConfigLayers;
import io.nokv.server.config.NokvConfig;
import io.nokv.sql.postgres.PostgresOptions;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The nodes of a cluster that are processes of this machine: a folder for each, with configuration, data, log and process id. */
final class LocalCluster {
    private static final int FIRST_NODE_PORT = 7301;
    /** From the ports for all clients to those for reads of one replica. */
    private static final int READS_OFFSET = 10;
    private static final long START_SECONDS = 60;
    private static final long END_SECONDS = 30;

    /** The launcher of the source tree; null when the command was started without it. */
    private static final String LAUNCHER = System.getProperty("nokv.launcher");

    private final Path directory;

    LocalCluster(Path directory) {
        this.directory = directory;
    }

    Path configFile(int number) {
        return folder(number).resolve("nokv.json");
    }

    private Path folder(int number) {
        return directory.resolve("node-" + number);
    }

    /** Writes configurations for {@code count} nodes, unless there is a cluster already. Returns whether it did. */
    boolean make(int count) throws IOException {
        if (Files.exists(configFile(1))) {
            return false;
        }
        NokvConfig usual = NokvConfig.defaults();
        Set<Integer> taken = new HashSet<>();
        List<Integer> between = freePorts(FIRST_NODE_PORT, count, taken);
        List<Integer> jdbc = freePorts(usual.jdbc().port(), count, taken);
        List<Integer> grpc = freePorts(usual.grpc().port(), count, taken);
        List<Integer> jdbcReads = freePorts(usual.jdbc().port() + READS_OFFSET, count, taken);
        List<Integer> grpcReads = freePorts(usual.grpc().port() + READS_OFFSET, count, taken);
        List<Integer> postgres = freePorts(PostgresOptions.DEFAULT_PORT, count, taken);
        List<Integer> postgresReads = freePorts(PostgresOptions.DEFAULT_PORT + READS_OFFSET, count, taken);
        List<Integer> http = freePorts(usual.http().port(), count, taken);
        Map<Integer, String> members = new TreeMap<>();
        for (int number = 1; number <= count; number++) {
            members.put(number, "127.0.0.1:" + between.get(number - 1));
        }
        // The first one last: it says that there is a cluster.
        for (int number = count; number >= 1; number--) {
            Map<String, Object> config = new LinkedHashMap<>();
            config.put("data", folder(number).resolve("data").toString());
            config.put("jdbc", ports(jdbc.get(number - 1), jdbcReads.get(number - 1)));
            config.put("grpc", ports(grpc.get(number - 1), grpcReads.get(number - 1)));
            config.put("postgres", ports(postgres.get(number - 1), postgresReads.get(number - 1)));
            config.put("newMounts",
                    Map.of("blobStores", Files.createDirectories(directory.resolve("blobs")).toString()));
            config.put("http", Map.of("port", http.get(number - 1)));
            config.put("cluster", Map.of("node", number, "members", members));
            Files.createDirectories(folder(number));
            Files.writeString(configFile(number),
                    JsonMapper.builder().build().writerWithDefaultPrettyPrinter().writeValueAsString(config) + "\n");
        }
        return true;
    }

    private static Map<String, Object> ports(int port, int replicaPort) {
        Map<String, Object> ports = new LinkedHashMap<>();
        ports.put("port", port);
        ports.put("replicaPort", replicaPort);
        return ports;
    }

    /** The first {@code count} ports from {@code first} on that nobody listens on and that are not {@code taken} yet. */
    private static List<Integer> freePorts(int first, int count, Set<Integer> taken) {
        List<Integer> free = new ArrayList<>();
        for (int port = first; free.size() < count; port++) {
            try (ServerSocket trial = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (taken.add(trial.getLocalPort())) {
                    free.add(trial.getLocalPort());
                }
            } catch (IOException e) {
                // Taken.
                continue;
            }
        }
        return free;
    }

    /** The last thing that a node wrote to its log; empty when it runs. */
    String reasonForEnd(int number) throws IOException {
        Path log = folder(number).resolve("log");
        if (process(number).isPresent() || !Files.exists(log)) {
            return "";
        }
        List<String> lines = Files.readAllLines(log);
        return lines.isEmpty() ? "" : lines.getLast();
    }

    /** Starts a node that does not run. */
    void start(int number, PrintStream told) throws IOException {
        if (process(number).isPresent()) {
            told.println("node " + number + " is already running");
            return;
        }
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(Path.of("/usr/bin/setsid"))) {
            // So that it outlives the terminal.
            command.add("/usr/bin/setsid");
        }
        if (LAUNCHER != null) {
            command.add(LAUNCHER);
        } else {
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.nokv.server.cli.Main"));
        }
        command.addAll(List.of("server", "--config", configFile(number).toString()));
        Path log = folder(number).resolve("log");
        ProcessBuilder builder = new ProcessBuilder(command);
        // What is said there is for a server; each node has its file.
        builder.environment().keySet().removeAll(ConfigLayers.variables());
        Process process = builder.directory(folder(number).toFile())
                .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(Redirect.appendTo(log.toFile())).redirectError(Redirect.appendTo(log.toFile())).start();
        Files.writeString(folder(number).resolve("pid"), process.pid() + "\n");
        told.println("starting node " + number + "; its log is " + log);
    }

    /** Waits until a node serves and all take part, or all that run have failed; what they say then. */
    Map<Integer, Node> awaitLeader(Nodes nodes, Map<Integer, String> members) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (true) {
            Map<Integer, Node> all = nodes.askAll(members);
            boolean serves = all.values().stream().anyMatch(node -> node != null && node.getServes());
            boolean complete = all.values().stream()
                    .allMatch(node -> node != null && node.getTerm() != 0 && node.getNotReady().isEmpty());
            boolean runs = all.keySet().stream().anyMatch(number -> process(number).isPresent());
            if (serves && complete || !runs || System.nanoTime() > end) {
                return all;
            }
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    /** The process of a node; another one that has got its number since is none. */
    private Optional<ProcessHandle> process(int number) {
        try {
            long pid = Long.parseLong(Files.readString(folder(number).resolve("pid")).strip());
            return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).filter(process -> isNode(pid, number));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | NumberFormatException e) {
            throw new CommandFailure(ExitCode.FAILED,
                    "cannot read " + folder(number).resolve("pid") + ": " + e.getMessage());
        }
    }

    /** Whether the command line of a process names the configuration of the node. Java leaves long ones out, the system does not. */
    private boolean isNode(long pid, int number) {
        try {
            String arguments = Files.readString(Path.of("/proc", Long.toString(pid), "cmdline"),
                    StandardCharsets.ISO_8859_1);
            return arguments.contains(configFile(number).getFileName().toString())
                    && arguments.contains(folder(number).getFileName() + "/");
        } catch (IOException e) {
            // Another system: whoever has the number is taken for the node.
            return !Files.exists(Path.of("/proc/self"));
        }
    }

    /** Ends a node and waits for that; false when it does not run. */
    boolean stop(int number) throws InterruptedException {
        Optional<ProcessHandle> process = process(number);
        if (process.isEmpty()) {
            return false;
        }
        process.get().destroy();
        try {
            process.get().onExit().get(END_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new CommandFailure(ExitCode.FAILED, "node " + number + " (process " + process.get().pid()
                    + ") did not stop; its log is " + folder(number).resolve("log"));
        }
        return true;
    }
}
