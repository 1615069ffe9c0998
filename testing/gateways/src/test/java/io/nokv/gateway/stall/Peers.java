package io.nokv.gateway.stall;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.Closer;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import io.nokv.content.store.BlobStore;
import io.nokv.content.store.S3Objects;
import io.nokv.content.store.S3Store;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.EmbeddedNamespace;
import io.nokv.gateway.FaultyProxy;
import io.nokv.gateway.SecuredServer;
import io.nokv.gateway.http.HttpListener;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.gateway.stall.Cell.Client;
import io.nokv.gateway.stall.Cell.Peer;
import io.nokv.gateway.stall.Cell.Phase;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.bucket.S3Events;
import io.nokv.load.bucket.Webhook;
import io.nokv.load.follow.Hints;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.TlsSection;
import io.nokv.server.relay.Relay;
import io.nokv.server.relay.WebhookSink;
import io.nokv.server.testing.LocalServer;
import io.nokv.server.tls.ServerTls;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Every listener and every client, with the servers that they need. An S3 gateway also serves as the object store. */
final class Peers implements AutoCloseable {
    static final String MOUNT = "default";

    private static final String BLOB = "blobs/00/" + "0".repeat(32);
    private static final Set<Phase> REQUESTS = Set.of(Phase.HANDSHAKE, Phase.REQUEST_START, Phase.REQUEST);
    private static final int MAX_STATEMENT_BYTES = 3 << 20;
    private static final int XATTR_BYTES = 60_000;
    /** A text has at most 1 MiB, so a large row needs several. */
    private static final int COLUMNS = 16;

    final LocalServer server;
    /** The server with the shortest idle time, which limits a PostgreSQL client that reads no results. */
    final LocalServer impatient;
    final int s3Port;

    private final Closer opened = new Closer();
    private final Path directory;
    private final Namespace namespace;
    private final MountContents contents;
    private final Webhook webhook;
    private final ChildProcess python;
    private final Path credentials;

    Peers(Path directory) throws Exception {
        this.directory = directory;
        Path program = SourceTree.resolve(".nokv-build/fsspec/bin/python");
        Tools.require("the conda-forge environment fsspec", Files.isExecutable(program));
        ProcessBuilder command = new ProcessBuilder(program.toString(), "-B",
                Path.of(getClass().getResource("blobs.py").toURI()).toString(), "" + Cell.STALL_MILLIS / 1_000);
        command.environment().clear();
        command.environment().putAll(Map.of("PYTHONPATH", SourceTree.resolve("clients/python/src").toString(), "HOME",
                directory.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
        python = own(new ChildProcess(command, directory.resolve("python.log")));
        server = own(LocalServer.start(directory.resolve("data")));
        Path config = Files.writeString(directory.resolve("impatient.json"),
                "{\"jdbc\": {\"idleTimeoutMillis\": 15000}}");
        impatient = own(LocalServer.start(directory.resolve("impatient"),
                ConfigFile.find(config, directory).withPorts(null, 0, 0, 0).withPostgresPort(0)));
        namespace = server.database().namespace();
        contents = own(MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT));
        s3Port = own(S3Server.start(namespace, MOUNT, contents, S3ServerOptions.onLoopback(0, null))).port();
        String bucket = "http://127.0.0.1:" + s3Port + "/data";
        http("PUT", bucket, new byte[0]);
        http("PUT", bucket + "/" + BLOB, new byte[Cell.MAX_BYTES]);
        http("PUT", bucket + "/in/file", new byte[1]);
        credentials = Files.writeString(directory.resolve("credentials"),
                "[default]\naws_access_key_id = key\naws_secret_access_key = secret\n");
        Hints hints = new Hints();
        // Only a follower that leads opens its hints.
        Method open = Hints.class.getDeclaredMethod("setOpen", boolean.class);
        open.setAccessible(true);
        open.invoke(hints, true);
        webhook = own(new Webhook(loopback(), "secret", new S3Events(new S3Address("data", ""), hints)));
    }

    private <T extends AutoCloseable> T own(T resource) {
        opened.register(resource);
        return resource;
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    List<Peer> all() throws IOException {
        HttpListener receiver = own(new HttpListener(loopback(), null, Duration.ofMinutes(1)));
        receiver.start(exchange -> {
            byte[] lines = exchange.body().readAllBytes();
            exchange.respond(200, lines.length).write(lines);
        });
        int max = Cell.MAX_BYTES;
        int console = FaultyProxy.portOf(server.httpAddress());
        return List.of(new Peer("PostgreSQL's protocol", FaultyProxy.portOf(impatient.postgresAddress()),
                Client.FOREIGN, Set.of(Phase.HANDSHAKE, Phase.REQUEST, Phase.RESPONSE), MAX_STATEMENT_BYTES, max,
                cell -> sql(cell, "jdbc:postgresql://" + cell.address() + "/default?user=u&sslmode=disable")),
                new Peer("JDBC", FaultyProxy.portOf(server.jdbcAddress()), Client.ENDS,
                        EnumSet.complementOf(EnumSet.of(Phase.RESPONSE_START)), MAX_STATEMENT_BYTES, max,
                        cell -> sql(cell, "jdbc:nokv://" + cell.address())),
                new Peer("gRPC", FaultyProxy.portOf(server.grpcAddress()), Client.ENDS, EnumSet.allOf(Phase.class),
                        MAX_STATEMENT_BYTES, 15 * XATTR_BYTES, this::grpc),
                new Peer("Python's blobs", s3Port, Client.REPEATS, Set.of(), max, max, this::pythonBlobs),
                new Peer("the S3 gateway", s3Port, Client.FOREIGN, EnumSet.allOf(Phase.class), max, max,
                        Peers::objects),
                new Peer("the console", console, Client.FOREIGN, REQUESTS, 1_000_000, 1_000, Peers::console),
                new Peer("nokv stats", console, Client.ENDS, Set.of(), 100, 2_000, Peers::stats),
                new Peer("a follower's webhook", webhook.port(), Client.FOREIGN, REQUESTS, 1_000_000, 60, Peers::event),
                new Peer("Java's blobs", s3Port, Client.REPEATS, Set.of(), max, max,
                        cell -> javaBlobs(cell, "http://")),
                new Peer("a backup", s3Port, Client.REPEATS, Set.of(), 10_000, 1_000, this::backUp),
                new Peer("an import", s3Port, Client.REPEATS, Set.of(), 400, 1_000, this::importBucket),
                new Peer("the relay", receiver.port(), Client.REPEATS, Set.of(), 1_000, 600, this::relay));
    }

    /** Returns the client of an object store with TLS, whose sockets cannot simply be closed during a write. */
    Peer withTls() throws IOException {
        ServerTls tls = own(ServerTls.open(new TlsSection(SecuredServer.TLS.resolve("server.crt").toString(),
                SecuredServer.TLS.resolve("server.key").toString(), null, null), List::of));
        int port = own(S3Server.start(namespace, MOUNT, contents,
                new S3ServerOptions(loopback(), tls.operators().context(), null, false))).port();
        return new Peer("Java's blobs with TLS", port, Client.REPEATS, EnumSet.allOf(Phase.class), Cell.BLOCKING_BYTES,
                Cell.BLOCKING_BYTES, cell -> javaBlobs(cell, "https://"));
    }

    private static byte[] http(String method, String url, byte[] body, String... headers)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).method(method,
                    HttpRequest.BodyPublishers.ofByteArray(body));
            HttpResponse<byte[]> response = client.send(
                    (headers.length == 0 ? request : request.headers(headers)).build(),
                    HttpResponse.BodyHandlers.ofByteArray());
            assertEquals(2, response.statusCode() / 100, () -> new String(response.body(), UTF_8));
            return response.body();
        }
    }

    private static void objects(Cell cell) throws Exception {
        cell.connected();
        String bucket = "http://" + cell.address() + "/data/";
        http("PUT", bucket + cell.name, new byte[cell.requestBytes()]);
        assertEquals(cell.responseBytes(),
                http("GET", bucket + BLOB, new byte[0], "Range", "bytes=-" + cell.responseBytes()).length);
    }

    private static void console(Cell cell) throws Exception {
        cell.connected();
        byte[] result = http("POST", "http://" + cell.address() + "/console/api/sql?run=" + cell.name,
                ("SELECT 6 * 7007" + " ".repeat(cell.requestBytes())).getBytes(UTF_8), "X-NoKV-Console", "1");
        assertTrue(new String(result, UTF_8).contains("42042"));
    }

    private static void stats(Cell cell) throws IOException {
        cell.connected();
        CapturedRun run = CapturedRun.of("stats", "--http", cell.address());
        if (run.code() != 0) {
            throw new IOException(run.expect(3).err());
        }
    }

    private static void event(Cell cell) throws Exception {
        cell.connected();
        http("POST", "http://" + cell.address(), " ".repeat(cell.requestBytes()).getBytes(UTF_8), "Authorization",
                "secret");
    }

    private static void sql(Cell cell, String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                PreparedStatement query = connection.prepareStatement(
                        "SELECT length(CAST(? AS VARCHAR))" + ", repeat('x', CAST(? AS INTEGER))".repeat(COLUMNS))) {
            cell.connected();
            query.setString(1, "x".repeat(cell.requestBytes()));
            for (int i = 0; i < COLUMNS; i++) {
                query.setInt(2 + i, cell.responseBytes() / COLUMNS);
            }
            try (ResultSet rows = query.executeQuery()) {
                assertTrue(rows.next());
                assertEquals(List.of(cell.requestBytes(), cell.responseBytes()),
                        List.of(rows.getInt(1), COLUMNS * rows.getString(1 + COLUMNS).length()));
            }
        }
    }

    private void grpc(Cell cell) {
        long file = namespace.apply(Change.create(MOUNT, EntryPath.of("/" + cell.name), NewInode.file(0644)), null)
                .entry().inode();
        int names = 1 + cell.responseBytes() / XATTR_BYTES;
        List<Mutation.SetXattr> steps = IntStream.range(0, names + cell.requestBytes() / XATTR_BYTES)
                .mapToObj(i -> new Mutation.SetXattr(MOUNT, file, XattrName.of("user." + i % names),
                        new byte[XATTR_BYTES], Mutation.XattrMode.ANY))
                .toList();
        try (NamespaceClient client = NamespaceClient.connect(NamespaceClientOptions.of(cell.address(), 1)
                .withDeadline(Duration.ofSeconds(cell.kind == FaultyProxy.Kind.STALL ? 20 : 60)))) {
            assertEquals(file, client.getAttr(MOUNT, file, 0).inode());
            cell.connected();
            client.transact(steps, null);
            assertEquals(names, client.listXattrs(MOUNT, file, 0).size());
        }
    }

    private void pythonBlobs(Cell cell) throws IOException {
        cell.connected();
        python.say(cell.name + " " + cell.address() + " " + cell.requestBytes() + " " + cell.responseBytes());
        assertEquals("ok", python.awaitLine(cell.name + " "));
    }

    private void javaBlobs(Cell cell, String scheme) throws IOException {
        try (S3Clients s3 = S3Clients
                .open(new S3Settings(URI.create(scheme + cell.address()), "us-east-1", credentials, null, false)
                        .withCaBundle(SecuredServer.TLS.resolve("ca.crt")))) {
            S3Store store = new S3Store(s3, "s3://data/" + cell.name);
            BlobId blob = BlobStore.parse("11/" + "1".repeat(32));
            // After these, the requests take the shortcut.
            store.write(blob, new byte[1], 1);
            S3Objects.read(s3, "data", BLOB, null, 0, new byte[1]);
            cell.connected();
            store.write(blob, new byte[cell.requestBytes()], cell.requestBytes());
            assertEquals(Cell.MAX_BYTES,
                    S3Objects.read(s3, "data", BLOB, null, 0, new byte[cell.responseBytes()]).objectSize());
            assertEquals(cell.requestBytes(), store.size(blob));
        }
    }

    private void run(Cell cell, String... command) {
        cell.connected();
        CapturedRun
                .of(Stream
                        .concat(Stream.of(command),
                                Stream.of("--endpoint", "http://" + cell.address(), "--region", "us-east-1",
                                        "--credentials-file", credentials.toString()))
                        .toArray(String[]::new))
                .expect(0);
    }

    private void backUp(Cell cell) {
        Path data = directory.resolve(cell.name);
        new EmbeddedNamespace(data, 60_000).close();
        run(cell, "backup", "s3://data/" + cell.name, "--data", data.toString());
    }

    private void importBucket(Cell cell) {
        run(cell, "import", "s3://data/in", "--path", "/" + cell.name, "--addr", impatient.grpcAddress());
        assertEquals(1, impatient.database().namespace().stat(MOUNT, EntryPath.of("/" + cell.name + "/file"), 0).entry()
                .attributes().size());
    }

    private void relay(Cell cell) throws Exception {
        namespace.registerMount(cell.name);
        namespace.journals().set(cell.name, 3_600_000, 1 << 30);
        namespace.journals().createConsumer(cell.name, "relay", Namespace.ROOT_INODE, 0, false);
        namespace.apply(Change.create(cell.name, EntryPath.of("/a/b/c"), NewInode.file(0644))
                .creatingParents(NewInode.directory(0755)), null);
        Await.until("the journal", () -> !namespace.journals()
                .claim(cell.name, "relay", new ChangeClaim(1, 1_000, 0, "test")).changes().isEmpty());
        namespace.journals().release(cell.name, "relay", List.of(), "test");
        cell.connected();
        try (WebhookSink sink = new WebhookSink("http://" + cell.address(), null)) {
            new Relay(namespace, new Relay.Options(cell.name, "relay", 100, Duration.ofSeconds(2), true, 0), sink,
                    _ -> {}).run();
        }
    }

    @Override
    public void close() {
        opened.close();
    }
}
