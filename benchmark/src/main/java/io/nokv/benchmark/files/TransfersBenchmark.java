package io.nokv.benchmark.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.TlsChannelCredentials;
import io.nokv.base.error.Closer;
import io.nokv.benchmark.process.DelayedNetwork;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.process.ServerProcess;
import io.nokv.content.ContentOptions;
import io.nokv.content.ContentReader;
import io.nokv.content.MountContents;
import io.nokv.content.StagedContent;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The speed of a colleague's transfers through the server, against an S3 gateway with direct access to the same blob store. Both use TLS. */
@Command(name = "transfers", mixinStandardHelpOptions = true, description = "Compares transfers of blobs through a server of 512 MiB with the S3 gateway.")
public final class TransfersBenchmark implements Callable<Integer> {
    private static final String MOUNT = "default";
    private static final int LARGE_BYTES = 256 << 20;
    private static final int SMALL_BYTES = 16 << 10;
    private static final int SMALL_THREADS = 16;
    private static final int SMALL_FILES_PER_THREAD = 100;
    private static final int WARM_UP_ROUNDS = 4;
    private static final int DELAY_ROUNDS = 4;
    private static final long LOOKUP_PAUSE_NANOS = 10_000_000;

    /** The work of one thread in one round. */
    private interface Work {
        void run(int thread, String name) throws IOException;
    }

    @Option(names = "--gib", paramLabel = "N", description = "The size of the large files together. The disk needs room for twice that, and 6 GiB more. Default: 10.")
    private int gib = 10;

    @Option(names = "--round-trip-millis", paramLabel = "N", description = "The round trip with which the large files are written again. Default: 20.")
    private int roundTripMillis = 20;

    @Option(names = "--memory", paramLabel = "SIZE", description = "The memory limit of the server. Default: 512m.")
    private String memory = "512m";

    @Option(names = "--only-round-trip", description = "Skips the comparison with the S3 gateway.")
    private boolean onlyRoundTrip;

    @Option(names = "--directory", paramLabel = "DIR", description = "Where the project is created. Default: the temporary directory.")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Override
    public Integer call() throws Exception {
        try (Daemons daemons = new Daemons(directory)) {
            Path project = daemons.directory("project");
            Path secrets = project.resolve("nokv-secrets");
            Daemons.run(nokv(project, "init"));
            Daemons.run(nokv(project, "secure", "--host", "127.0.0.1"));
            ServerProcess server = daemons
                    .own(ServerProcess.launch(new NokvProgram(List.of(NokvProgram.ownLauncher()), Map.of()),
                            project.resolve("nokv-data"), project.resolve("log"),
                            List.of("--config", project.resolve("nokv.json").toString(), "--listen", "127.0.0.1",
                                    "--memory", memory)));
            server.awaitReady();
            String address = Objects.requireNonNull(server.addresses().get("grpc"));
            String password = Daemons.run(nokv(project, "user", "invite", "ada", "--path", "/objects")).lines().toList()
                    .get(2).strip();
            Path keyFile = Files.writeString(Files.createTempFile(secrets, "s3", ".key"), UUID.randomUUID().toString());
            JsonNode key = new ObjectMapper()
                    .readTree(Daemons.run(nokv(project, "user", "create-key", "ada", "--key-file", keyFile, "--json")))
                    .get(0);
            S3Connection.Endpoint endpoint = new S3Connection.Endpoint(daemons.freePort(),
                    key.get("access_key_id").asText(),
                    key.get("secret_access_key").asText());
            daemons.start(
                    nokv(project, "s3", "--port", endpoint.port(), "--key-file", keyFile, "--tls-cert",
                            secrets.resolve("server.crt"),
                            "--tls-key", secrets.resolve("server.key"), "--addr", address, "--sslrootcert",
                            secrets.resolve("ca.crt"), "--user", "admin",
                            "--password-file", secrets.resolve("admin.password")),
                    log -> log.contains("serving mount"));
            MountContents contents = connect(daemons, address, password, secrets);
            if (!onlyRoundTrip) {
                System.out.println(
                        "| Case | Through the server | S3 gateway | Relative speed | A lookup meanwhile: median; 99th percentile |\n|---|---|---|---|---|");
                SocketFactory tls = trusting(secrets.resolve("ca.crt"));
                compare(contents, endpoint, tls,
                        new Shape(LARGE_BYTES, 1, 1, (int) (((long) gib << 30) / LARGE_BYTES)));
                compare(contents, endpoint, tls, new Shape(SMALL_BYTES, SMALL_THREADS, SMALL_FILES_PER_THREAD, gib));
            }
            DelayedNetwork network = daemons.own(new DelayedNetwork());
            int proxy = network.proxy(Integer.parseInt(address.replaceFirst(".*:", "")));
            compareDelays(contents, connect(daemons, "127.0.0.1:" + proxy, password, secrets), network);
            Files.readAllLines(Path.of("/proc/" + server.handle().pid() + "/status")).stream()
                    .filter(line -> line.startsWith("VmHWM"))
                    .forEach(line -> System.out.println("The server's peak resident memory: "
                            + Long.parseLong(line.replaceAll("\\D", "")) / 1024 + " MiB"));
        }
        return 0;
    }

    private static MountContents connect(Daemons daemons, String address, String password, Path secrets)
            throws IOException {
        NamespaceClient client = daemons.own(NamespaceClient
                .connect(NamespaceClientOptions.of(address, 1).withLogin("ada", password).withCredentials(
                        TlsChannelCredentials.newBuilder().trustManager(secrets.resolve("ca.crt").toFile()).build())));
        return daemons
                .own(MountContents.open(client, MOUNT,
                        ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER)));
    }

    /** Writes large files in turns: directly, through the proxy without a delay, and with one. The proxy shares the cores with both sides. */
    private void compareDelays(MountContents direct, MountContents proxied, DelayedNetwork network) throws IOException {
        byte[] data = new byte[LARGE_BYTES];
        new SplittableRandom(1).nextBytes(data);
        List<String> ways = List.of("Over loopback", "Through the proxy, without a delay",
                "Through the proxy, with a round trip of " + roundTripMillis + " ms");
        long[] nanos = new long[ways.size()];
        for (int round = -1; round < DELAY_ROUNDS; round++) {
            for (int way = 0; way < ways.size(); way++) {
                network.setRoundTrip(Duration.ofMillis(way == 2 ? roundTripMillis : 0));
                long start = System.nanoTime();
                write(way == 0 ? direct : proxied, "delay." + round + "." + way, data);
                nanos[way] += round < 0 ? 0 : System.nanoTime() - start;
            }
        }
        System.out.println("\n| Writing files of 256 MiB | Speed | Relative to loopback |\n|---|---|---|");
        for (int way = 0; way < ways.size(); way++) {
            System.out.printf(Locale.ROOT, "| %s | %.0f MiB/s | %.2f |%n", ways.get(way),
                    DELAY_ROUNDS * (LARGE_BYTES >> 20) * 1e9 / nanos[way], (double) nanos[0] / nanos[way]);
        }
    }

    private static void write(MountContents contents, String name, byte[] data) throws IOException {
        try (StagedContent upload = contents.stage(0)) {
            upload.write(data);
            List<Operation> steps = new ArrayList<>(
                    List.of(Change.create(MOUNT, EntryPath.of("/objects/" + name), NewInode.file(0644))));
            steps.addAll(MountContents.replace(MOUNT, Mutation.resultOf(0), upload.finish()));
            contents.namespace().transact(steps, null);
            upload.committed();
        }
    }

    /** @param files the number of files of each thread in each round */
    private record Shape(int bytes, int threads, int files, int rounds) {}

    private static ProcessBuilder nokv(Path project, Object... arguments) throws IOException {
        ProcessBuilder command = Daemons.command(arguments).directory(project.toFile());
        command.command().addFirst(NokvProgram.ownLauncher());
        return command;
    }

    private static SocketFactory trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    private static void compare(MountContents contents, S3Connection.Endpoint endpoint, SocketFactory tls, Shape shape)
            throws Exception {
        byte[] data = new byte[shape.bytes];
        new SplittableRandom(1).nextBytes(data);
        Namespace namespace = contents.namespace();
        try (Closer opened = new Closer()) {
            List<S3Connection> s3 = new ArrayList<>();
            while (s3.size() < shape.threads) {
                s3.add(new S3Connection(endpoint, tls));
                opened.register(s3.getLast());
            }
            measure("Writing", namespace, shape, (_, name) -> write(contents, name, data),
                    (thread, name) -> s3.get(thread).put("s3-" + name, data, data.length));
            measure("Reading", namespace, shape, (_, name) -> {
                try (ContentReader in = contents
                        .read(namespace.stat(MOUNT, EntryPath.of("/objects/" + name), Set.of(Stat.Part.CONTENT), 0))) {
                    requireSize(data, in.transferTo(OutputStream.nullOutputStream()));
                }
            }, (thread, name) -> requireSize(data, s3.get(thread).get("s3-" + name)));
        }
    }

    private static void requireSize(byte[] data, long read) throws IOException {
        if (read != data.length) {
            throw new IOException("a read returned " + read + " of " + data.length + " bytes");
        }
    }

    /** Lets both ways take turns, and prints a row. */
    private static void measure(String action, Namespace namespace, Shape shape, Work served, Work gateway)
            throws Exception {
        long servedNanos = 0;
        long gatewayNanos = 0;
        Histogram lookups = new Histogram(2);
        for (int round = -WARM_UP_ROUNDS; round < shape.rounds; round++) {
            if (round == 0) {
                servedNanos = 0;
                gatewayNanos = 0;
                lookups.reset();
            }
            servedNanos += time(namespace, shape, round, served, lookups);
            gatewayNanos += time(namespace, shape, round, gateway, new Histogram(2));
        }
        double mib = (double) shape.bytes * shape.threads * shape.files * shape.rounds / (1 << 20);
        System.out.printf(Locale.ROOT, "| %s files of %,d KiB | %.0f MiB/s | %.0f MiB/s | %.2f | %.1f; %.1f ms |%n",
                action, shape.bytes >> 10,
                mib * 1e9 / servedNanos, mib * 1e9 / gatewayNanos, (double) gatewayNanos / servedNanos,
                lookups.getValueAtPercentile(50) / 1e6, lookups.getValueAtPercentile(99) / 1e6);
    }

    private static long time(Namespace namespace, Shape shape, int round, Work work, Histogram lookups)
            throws Exception {
        try (ExecutorService pool = Executors.newFixedThreadPool(shape.threads)) {
            long start = System.nanoTime();
            List<Future<Long>> ends = IntStream.range(0, shape.threads).mapToObj(thread -> pool.submit(() -> {
                for (int file = 0; file < shape.files; file++) {
                    work.run(thread, shape.bytes + "." + round + "." + thread + "." + file);
                }
                return System.nanoTime() - start;
            })).toList();
            pool.shutdown();
            while (!pool.awaitTermination(LOOKUP_PAUSE_NANOS, TimeUnit.NANOSECONDS)) {
                long before = System.nanoTime();
                namespace.stat(MOUNT, EntryPath.of("/objects"), 0);
                lookups.recordValue(System.nanoTime() - before);
            }
            long nanos = 0;
            for (Future<Long> end : ends) {
                nanos = Math.max(nanos, end.get());
            }
            return nanos;
        }
    }
}
