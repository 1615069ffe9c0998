package io.nokv.hadoop.shaded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.s3.S3Clients;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

/** Hadoop, Python, the S3 gateway and FUSE see the same bytes, on three nodes with users and TLS, and with the blobs in MinIO. */
@Tag(Tier.CLUSTER)
class FourClientsTest {
    private static final String USER = "ada";
    private static final String GATEWAY_USER = "gateway";
    /** S3 requires at least 5 MiB for every part but the last. */
    private static final int HEAD_BYTES = (5 << 20) + 1;
    private static final int TAIL_BYTES = 70_001;
    private static final int OBJECTS = 6;

    @TempDir
    private Path directory;
    private final Random random = new Random(1);
    private final Map<String, FileClient> clients = new TreeMap<>();
    /** The hash of each file that has been written. */
    private final Map<String, String> written = new TreeMap<>();

    private interface Fault {
        void inject() throws IOException;
    }

    @Test
    @Tag(Tier.SLOW)
    void everyClientReadsWhatTheOthersWrote() throws Exception {
        FuseClient.assumeMountable();
        try (Minio minio = Minio.start(directory);
                S3Clients buckets = Buckets.of(minio);
                SecureCluster cluster = new SecureCluster(directory, 3)) {
            cluster.start();
            configure(cluster, minio, buckets.client());
            try (PythonSession spark = PythonSession.withSpark(directory, sparkProperties(cluster),
                    minio.environment());
                    PythonSession python = PythonSession.withClient(directory, minio.environment());
                    GatewayClient s3 = new GatewayClient(cluster, GATEWAY_USER, USER, minio.environment());
                    FuseClient fuse = new FuseClient(cluster, USER, minio.environment())) {
                clients.putAll(Map.of("hadoop", ScriptedClient.hadoop(spark, directory.resolve("to-hadoop")), "python",
                        ScriptedClient.fsspec(python, cluster, USER, directory.resolve("to-python")), "s3", s3, "fuse",
                        fuse));
                s3.connect();
                fuse.awaitMount();
                Files.createDirectory(cluster.file("mounted/shared"));

                writeAround("node-killed", cluster::killFirstLeader);
                assertAllRead();
                writeAround("gateways-killed", () -> {
                    s3.killAndRestart();
                    fuse.killAndRestart();
                });
                assertAllRead();

                Map<String, String> originals = importAndOverwrite(cluster, minio, buckets.client());
                assertSnapshotIsRead(originals, spark, python);
                for (FileClient client : clients.values()) {
                    assertEquals(originals.get("0.csv"), client.hash("imported/0.csv"), client.toString());
                }
                assertTrue(cluster.run("fsck").strip().endsWith("clean"));
            }
        }
    }

    private static void configure(SecureCluster cluster, Minio minio, S3Client buckets) throws SQLException {
        buckets.createBucket(request -> request.bucket("blobs"));
        cluster.run("mount", "set-storage", "default", "--blob-store", "s3://blobs/default", "--location-prefix",
                "s3://source/", "--endpoint", minio.endpoint().toString(), "--region", Minio.REGION);
        cluster.createUsers(USER, GATEWAY_USER);
    }

    /** Leaves the class of the file system to Hadoop's discovery, which finds a jar on Spark's own class path. */
    private static String sparkProperties(SecureCluster cluster) {
        return """
                spark.driver.extraClassPath %s
                spark.hadoop.fs.nokv.host.cluster.servers %s
                spark.hadoop.fs.nokv.user %s
                spark.hadoop.fs.nokv.password %s
                spark.hadoop.fs.nokv.ca.file %s
                """.formatted(PythonSession.hadoopJar(), cluster.addresses("grpc"), USER, SecureCluster.PASSWORD,
                cluster.file("ca.crt"));
    }

    /** Writes a file through each client. The fault happens while all four files are half written. */
    private void writeAround(String round, Fault fault) throws IOException {
        Map<String, byte[]> tails = new TreeMap<>();
        for (Map.Entry<String, FileClient> client : clients.entrySet()) {
            byte[] bytes = new byte[HEAD_BYTES + TAIL_BYTES];
            random.nextBytes(bytes);
            String name = round + "-" + client.getKey();
            client.getValue().begin(name, Arrays.copyOf(bytes, HEAD_BYTES));
            tails.put(client.getKey(), Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length));
            written.put(name, FileClient.sha256(bytes));
        }
        fault.inject();
        for (Map.Entry<String, FileClient> client : clients.entrySet()) {
            client.getValue().finish(tails.get(client.getKey()));
        }
    }

    private void assertAllRead() throws IOException {
        for (Map.Entry<String, FileClient> client : clients.entrySet()) {
            Map<String, String> read = new TreeMap<>();
            for (String name : written.keySet()) {
                read.put(name, client.getValue().hash(name));
            }
            assertEquals(written, read, "read by " + client.getKey());
        }
    }

    private byte[] table(int rows) {
        return IntStream.range(0, rows).mapToObj(row -> row + "," + random.nextInt(1_000, 10_000) + "\n")
                .collect(Collectors.joining("", "row,value\n", "")).getBytes(UTF_8);
    }

    /** Imports a versioned bucket, takes the snapshot {@code v1}, and overwrites every object. Returns the original hashes. */
    private Map<String, String> importAndOverwrite(SecureCluster cluster, Minio minio, S3Client buckets)
            throws IOException {
        buckets.createBucket(request -> request.bucket("source"));
        buckets.putBucketVersioning(request -> request.bucket("source")
                .versioningConfiguration(versioning -> versioning.status(BucketVersioningStatus.ENABLED)));
        Map<String, String> originals = new TreeMap<>();
        for (int object = 0; object < OBJECTS; object++) {
            String key = object + ".csv";
            byte[] bytes = table(1_000);
            buckets.putObject(request -> request.bucket("source").key(key), RequestBody.fromBytes(bytes));
            originals.put(key, FileClient.sha256(bytes));
        }
        Path credentials = Files.writeString(directory.resolve("credentials"), "[default]\naws_access_key_id="
                + Minio.ACCESS_KEY + "\naws_secret_access_key=" + Minio.SECRET_KEY + "\n");
        cluster.run("import", "s3://source", "--path", "/shared/imported", "--endpoint", minio.endpoint().toString(),
                "--region", Minio.REGION, "--credentials-file", credentials.toString());
        cluster.run("snapshot", "create", "/shared/imported", "--label", "v1");
        for (int object = 0; object < OBJECTS; object++) {
            String key = object + ".csv";
            // The same, a greater and a smaller size.
            byte[] bytes = table(List.of(1_000, 1_500, 500).get(object % 3));
            buckets.putObject(request -> request.bucket("source").key(key), RequestBody.fromBytes(bytes));
        }
        return originals;
    }

    private static void assertSnapshotIsRead(Map<String, String> originals, PythonSession spark, PythonSession python)
            throws IOException {
        String expected = String.join(" ", originals.values());
        assertEquals(expected,
                spark.run(
                        """
                                files = spark.read.format("binaryFile").load("nokv://cluster/default@v1/shared/imported")
                                print(*(row.hash for row in files.selectExpr("path", "sha2(content, 256) AS hash").orderBy("path").collect()))
                                """),
                "read by Spark");
        assertEquals(expected, python.run("""
                import hashlib, pandas
                for name in sorted(fs.ls("/default@v1/shared/imported", detail=False)):
                    frame = pandas.read_csv(fs.unstrip_protocol(name), storage_options=options)
                    print(hashlib.sha256(frame.to_csv(index=False).encode()).hexdigest(), end=" ")
                """), "read by pandas");
    }
}
