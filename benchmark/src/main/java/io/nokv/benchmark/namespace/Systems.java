package io.nokv.benchmark.namespace;

import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.jdbc.NokvDriver;
import io.nokv.kv.postgres.PostgresAddress;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.PostgresDatabases;
import io.nokv.server.database.PostgresStore;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The systems under test of one run, each started once, in processes of their own but for the embedded one. */
final class Systems implements AutoCloseable {
    static final String BEFORE = "-before";
    private static final Set<String> SERVER_TARGETS = Set.of("grpc", "pipeline", "jdbc", "pgjdbc", "cluster",
            "spread", "follower", "onenode");

    private final List<Target> targets = new ArrayList<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    /** The directory of each target's server processes, if it has any. */
    private final Map<Target, Path> serverDirectories = new HashMap<>();
    private PostgresTarget postgres;
    private int echoPort;
    /** Where a node of the cluster that does not lead takes namespace calls. */
    private String follower;
    private Map<String, String> addresses;

    /** Of another version; null: this one's. */
    private final Path otherLauncher;

    private Systems(Path otherLauncher) {
        this.otherLauncher = otherLauncher;
    }

    static Systems start(List<String> names, Path directory) throws IOException {
        return start(null, names, directory);
    }

    /** Adds the targets of the server once more, with the server of the source tree {@code tree}. */
    void addOtherVersion(Path tree, List<String> names, Path directory) throws IOException {
        Systems other = start(tree.toAbsolutePath().resolve("nokv"),
                names.stream().filter(SERVER_TARGETS::contains).map(name -> name + BEFORE).toList(),
                directory.resolve("before"));
        open.push(other);
        targets.addAll(other.targets);
        serverDirectories.putAll(other.serverDirectories);
    }

    private static Systems start(Path otherLauncher, List<String> names, Path directory) throws IOException {
        empty(directory);
        Systems systems = new Systems(otherLauncher);
        try {
            for (String name : names) {
                systems.add(name, directory);
                String server = serverDirectory(name);
                if (server != null) {
                    systems.serverDirectories.put(systems.targets.getLast(), directory.resolve(server));
                }
            }
        } catch (IOException | RuntimeException e) {
            systems.close();
            throw e;
        }
        return systems;
    }

    /** Returns the systems of a run that measures only {@code target}, which runs elsewhere. */
    static Systems of(Target target) {
        Systems systems = new Systems(null);
        systems.add(target);
        return systems;
    }

    /** Returns the name of the directory that a target's server uses, or null if the target has no server process. */
    private static @Nullable String serverDirectory(String name) {
        return switch (name.replace(BEFORE, "")) {
            case "echo", "embedded", "inpostgres" -> null;
            case "grpc", "pipeline", "jdbc", "pgjdbc" -> "server";
            case "follower" -> name.replace("follower", "cluster");
            default -> name;
        };
    }

    /** Finds the server processes of a target. Its sessions must be open, because PostgreSQL has a process for each. */
    ServerCpu cpuOf(Target target) {
        Path directory = serverDirectories.get(target);
        return directory == null ? ServerCpu.UNKNOWN : ServerCpu.of(directory);
    }

    private void add(String name, Path directory) throws IOException {
        switch (name.replace(BEFORE, "")) {
            case "postgresql" -> {
                postgres = new PostgresTarget(directory.resolve("postgresql"));
                add(postgres);
            }
            case "hdfs" -> add(fileSystem("HdfsTarget", directory.resolve(name)));
            case "juicefs" -> add(fileSystem("JuiceFsTarget", directory.resolve(name)));
            case "echo" -> {
                ChildProcess child = ChildProcess.start(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m",
                        "-XX:+UseParallelGC", "-cp", System.getProperty("java.class.path"), EchoTarget.class.getName()),
                        Map.of(), line -> line.startsWith("port "));
                open.push(child);
                echoPort = Integer.parseInt(child.heard().getLast().substring("port ".length()));
            }
            case "embedded" -> {
                Database database = Database.open(directory.resolve("embedded"),
                        DatabaseOptions.of(NokvConfig.defaults()));
                open.push(database);
                add(new NamespaceTarget(name, name, database::namespace, true));
            }
            case "inpostgres" -> {
                PostgresServer rows = PostgresServer.start(directory.resolve("rows"), PostgresTarget.SETTINGS);
                open.push(rows);
                PostgresAddress address = PostgresAddress
                        .parse("postgresql://postgres@127.0.0.1:" + rows.port() + "/postgres");
                Database database = PostgresDatabases.open(new PostgresStore(address, null), directory.resolve(name),
                        DatabaseOptions.of(NokvConfig.defaults()), _ -> {});
                open.push(database);
                add(new NamespaceTarget(name, name, database::namespace, true));
            }
            case "grpc" -> add(new NamespaceTarget(name, name, () -> client(directory, false), false));
            case "pipeline" -> add(new NamespaceTarget(name, name, () -> client(directory, true), true));
            case "cluster", "spread", "onenode" -> {
                String address = cluster(directory.resolve(name), name.startsWith("onenode") ? 1 : 3,
                        name.startsWith("spread"));
                add(new NamespaceTarget(name, name, () -> connect(address, true), true));
            }
            case "follower" -> {
                if (follower == null) {
                    throw new IllegalArgumentException("the target follower needs the target cluster before it");
                }
                String address = follower;
                add(new NamespaceTarget(name, name, () -> connect(address, true), true));
            }
            case "jdbc" -> add(new JdbcTarget(name,
                    "jdbc:nokv://" + server(directory).get("jdbc") + "/" + mount(directory, name), name, driver()));
            case "pgjdbc" -> add(new JdbcTarget(name, "jdbc:postgresql://" + server(directory).get("postgres") + "/"
                    + mount(directory, name) + "?user=benchmark", name, new org.postgresql.Driver()));
            default -> throw new IllegalArgumentException("no target named " + name);
        }
    }

    /** Starts a target of the module {@code benchmark/file-systems}, which the launcher builds only when it is needed. */
    private static Target fileSystem(String className, Path directory) throws IOException {
        try {
            return Class.forName("io.nokv.benchmark.filesystems." + className).asSubclass(Target.class)
                    .getConstructor(Path.class).newInstance(directory.toAbsolutePath());
        } catch (InvocationTargetException e) {
            throw new IOException("cannot start " + className + ": " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IOException(className + " is not on the class path; run ./nokv benchmark namespace", e);
        }
    }

    /** That of the server's version: an older server does not know all that a newer driver says. */
    private Driver driver() throws IOException {
        if (otherLauncher == null) {
            return new NokvDriver();
        }
        Path built = otherLauncher.resolveSibling("nokv-jdbc/target");
        try (Stream<Path> files = Files.list(built)) {
            Path jar = files.filter(file -> file.toString().endsWith("-all.jar")).findFirst()
                    .orElseThrow(() -> new IOException("no driver in " + built + ": run ./nokv driver in that tree"));
            URLClassLoader loader = new URLClassLoader(new URL[]{jar.toUri().toURL()},
                    ClassLoader.getPlatformClassLoader());
            open.addLast(loader);
            return ServiceLoader.load(Driver.class, loader).findFirst().orElseThrow();
        }
    }

    /** @param otherLauncher the launcher of another version, or null for this version */
    static NokvProgram program(@Nullable Path otherLauncher) throws IOException {
        return NokvProgram.launcher(otherLauncher == null ? NokvProgram.ownLauncher() : otherLauncher.toString(),
                "-Xmx2g");
    }

    /** One server process for everything that comes over the network; each target has a mount's tree of its own name. */
    private Map<String, String> server(Path directory) {
        if (addresses == null) {
            try {
                ServerProcess server = ServerProcess.start(program(otherLauncher), directory.resolve("server"));
                open.push(server);
                addresses = server.addresses();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return addresses;
    }

    /**
     * Starts a cluster, and returns the gRPC address of its leader.
     *
     * @param maySplit false to keep the data in one region, so that the leader stays the leader of all data
     */
    private String cluster(Path directory, int nodes, boolean maySplit) throws IOException {
        NokvProgram program = program(otherLauncher);
        String launcher = program.command().getFirst();
        String place = directory.toAbsolutePath().toString();
        Map<String, String> environment = program.environment();
        open.push(() -> ChildProcess.start(List.of(launcher, "cluster", "down", "--dir", place), environment,
                line -> line.startsWith("stopped ") || line.startsWith("ended ")));
        ChildProcess up = ChildProcess.start(
                List.of(launcher, "cluster", "up", "--dir", place, "--nodes", Integer.toString(nodes)), environment,
                line -> line.startsWith("Connect "));
        if (!maySplit) {
            ChildProcess.start(List.of(launcher, "cluster", "operators", "--dir", place, "--pause"), environment,
                    _ -> true).close();
        }
        up.heard().stream().map(line -> line.strip().split("\\s+"))
                .filter(words -> words.length > 5 && words[1].equals("follows")).findFirst()
                .ifPresent(words -> follower = words[5]);
        for (String line : up.heard()) {
            String[] words = line.strip().split("\\s+");
            if (words.length > 5 && words[1].equals("leads")) {
                return words[5];
            }
        }
        throw new IOException("no node leads: " + up.heard());
    }

    /** Of the server, which is started for the first one. */
    Namespace client(Path directory, boolean pipelined) {
        return connect(server(directory).get("grpc"), pipelined);
    }

    /** Host and port of the server's gRPC service. */
    String grpcAddress(Path directory) {
        return server(directory).get("grpc");
    }

    static Namespace connect(String hostAndPort, boolean pipelined) {
        String[] address = hostAndPort.split(":");
        return NamespaceClient
                .connect(NamespaceClientOptions.of(address[0], Integer.parseInt(address[1])).withPipelined(pipelined));
    }

    /** Registers {@code mount} and returns it. */
    private String mount(Path directory, String mount) {
        try (Namespace namespace = client(directory, false)) {
            namespace.registerMount(mount);
        }
        return mount;
    }

    private void add(Target target) {
        targets.add(target);
        open.push(target);
    }

    List<Target> targets() {
        return targets;
    }

    /** 0 when no echo was asked for. */
    int echoPort() {
        return echoPort;
    }

    /** Brings PostgreSQL's tables to where autovacuum gets them once writers rest; ours settle by themselves. */
    void settle() {
        if (postgres != null) {
            postgres.vacuum();
        }
    }

    static void empty(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                paths.sorted(Comparator.reverseOrder()).forEach(path -> {
                    try {
                        Files.delete(path);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
        }
        Files.createDirectories(directory);
    }

    @Override
    public void close() {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                System.err.println("closing: " + e);
            }
        }
    }
}
