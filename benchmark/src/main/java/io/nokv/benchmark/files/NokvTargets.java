package io.nokv.benchmark.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nokv.benchmark.process.DelayedNetwork;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** A server with one user, and a mount and a gateway for each of NoKV's settings. All start through the launcher. */
final class NokvTargets {
    private static final String USER = "benchmark";
    private static final String LOOPBACK = "127.0.0.1";

    private final Daemons daemons;
    private final Peers peers;
    private final Duration latency;
    private final ServerProcess server;
    private final String address;
    private final NamespaceClient client;
    /** The user's password, which is also the gateways' key. */
    private final Path secret;

    NokvTargets(Peers peers, Duration latency) throws IOException {
        this.daemons = peers.daemons();
        this.peers = peers;
        this.latency = latency;
        Path home = daemons.directory("server");
        server = daemons.own(ServerProcess.launch(new NokvProgram(List.of(NokvProgram.ownLauncher()), Map.of()),
                home.resolve("data"), home.resolve("log"), List.of()));
        server.awaitReady();
        address = Objects.requireNonNull(server.addresses().get("grpc"));
        String password = UUID.randomUUID().toString();
        secret = Files.writeString(Files.createTempFile(home, "secret", ""), password);
        try (Connection sql = server.connect(); Statement statement = sql.createStatement()) {
            statement.execute("CREATE USER " + USER + " SUPERUSER PASSWORD '" + password + "'");
        } catch (SQLException e) {
            throw new IOException("cannot create the user " + USER, e);
        }
        client = daemons.own(NamespaceClient.connect(NamespaceClientOptions.of(address, 1).withLogin(USER, password)));
    }

    Target<Path> mount(Target.Kind kind, Duration roundTrip, Account account) throws IOException {
        Path root = daemons.directory(kind + "/mounted");
        ProcessBuilder command = Daemons.command(NokvProgram.ownLauncher(), "fuse", root);
        if (kind != Target.Kind.DEFAULTS) {
            command.command().addAll(List.of("--name-cache", "1s"));
        }
        List<ProcessHandle> processes = createMount(kind, command);
        String reached = address;
        if (!roundTrip.isZero()) {
            int port = daemons.freePort();
            DelayProcess.start(daemons, List.of(), roundTrip, LOOPBACK, LOOPBACK, port,
                    Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
            reached = LOOPBACK + ":" + port;
        }
        if (!roundTrip.isZero() && kind != Target.Kind.LATENCY) {
            // The bytes cross the network too, as those of MooseFS do.
            Daemons.run(asSuperuser("blobs", "claim", "--mount", mountOf(kind)));
            Daemons.run(asSuperuser("mount", "set-storage", mountOf(kind), "--serve-blobs=true"));
            command.environment().put("NOKV_BLOB_ACCESS", "server");
        }
        logIn(command, reached, account.isRoot() ? USER : createWriter(mountOf(kind)));
        processes.add(daemons.mount(command, root));
        return new Target<>(kind, root, processes);
    }

    private static String mountOf(Target.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    private String jdbcUrl() {
        return "jdbc:nokv://" + server.addresses().get("jdbc") + "?user=" + USER + "&passwordFile=" + secret;
    }

    private ProcessBuilder asSuperuser(String... words) throws IOException {
        ProcessBuilder command = Daemons.command(NokvProgram.ownLauncher());
        command.command().addAll(List.of(words));
        logIn(command, address, USER);
        return command;
    }

    private void logIn(ProcessBuilder command, String at, String user) {
        command.command().addAll(List.of("--addr", at, "--user", user, "--password-file", secret.toString()));
    }

    /** Creates a user who may write one mount, and returns its name. */
    private String createWriter(String mount) throws IOException {
        String user = mount + "_writer";
        try (Connection sql = DriverManager.getConnection(jdbcUrl()); Statement statement = sql.createStatement()) {
            statement.execute("CREATE USER " + user + " PASSWORD '" + Files.readString(secret) + "'");
            statement.execute("GRANT ALL ON MOUNT \"" + mount + "\" TO " + user);
        } catch (SQLException e) {
            throw new IOException("cannot create the user " + user, e);
        }
        return user;
    }

    Target<S3Connection.Endpoint> gateway(Target.Kind kind) throws IOException {
        JsonNode key = new ObjectMapper()
                .readTree(Daemons.run(NokvProgram.ownLauncher(), "user", "create-key", USER, "--key-file", secret,
                        "--json", "--url",
                        jdbcUrl()))
                .get(0);
        S3Connection.Endpoint endpoint = new S3Connection.Endpoint(daemons.freePort(),
                key.get("access_key_id").asText(),
                key.get("secret_access_key").asText());
        ProcessBuilder command = Daemons.command(NokvProgram.ownLauncher(), "s3", "--port", endpoint.port(),
                "--key-file", secret);
        List<ProcessHandle> processes = createMount(kind, command);
        logIn(command, address, USER);
        processes.add(daemons.start(command, log -> log.contains("serving mount")));
        endpoint.createBucket();
        return new Target<>(kind, endpoint, processes);
    }

    /** Creates a mount with its blob store, and points a gateway's command at it. Returns the processes behind that gateway. */
    private List<ProcessHandle> createMount(Target.Kind kind, ProcessBuilder gateway) throws IOException {
        List<ProcessHandle> processes = new ArrayList<>(List.of(server.handle()));
        String mount = client.registerMount(mountOf(kind)).name();
        gateway.command().addAll(List.of("--mount", mount));
        MountStorage storage;
        if (kind == Target.Kind.LATENCY) {
            MinioServer minio = peers.startMinio(kind + "/store");
            processes.add(minio.process().handle());
            gateway.environment().putAll(minio.environment());
            DelayedNetwork network = daemons.own(new DelayedNetwork());
            network.setRoundTrip(latency);
            gateway.command()
                    .addAll(List.of("--endpoint", "http://127.0.0.1:" + network.proxy(minio.endpoint().getPort())));
            storage = MountStorage.NONE.withBlobStore("s3://" + MinioServer.BUCKET);
        } else {
            storage = MountStorage.NONE.withBlobStore(daemons.directory(kind + "/blobs").toString());
        }
        client.contents().setStorage(mount,
                kind != Target.Kind.LATENCY ? storage.withInlineBytes(Content.MAX_INLINE_BYTES) : storage);
        return processes;
    }
}
