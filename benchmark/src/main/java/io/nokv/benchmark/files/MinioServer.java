package io.nokv.benchmark.files;

import io.nokv.benchmark.namespace.ChildProcess;
import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.sync.RequestBody;

/** A MinIO server on a free loopback port, with one bucket. */
public record MinioServer(ChildProcess process, URI endpoint, Path data) implements AutoCloseable {
    public static final String BUCKET = "benchmark";
    public static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "benchmark";
    public static final String SECRET_KEY = "benchmark-secret";

    public static MinioServer start(Path program, Path directory) throws IOException {
        URI endpoint;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint = URI.create("http://127.0.0.1:" + free.getLocalPort());
        }
        Path data = directory.resolve("data");
        Files.createDirectories(data.resolve(BUCKET));
        // MinIO reports its start as an error message. MINIO_CI_CD lets the data be on the root disk.
        ChildProcess process = ChildProcess.start(
                List.of("sh", "-c", "exec \"$@\" 2>&1", "sh", program.toString(), "server", "--address",
                        endpoint.getAuthority(), "--certs-dir", directory.resolve("certs").toString(), data.toString()),
                Map.of("MINIO_ROOT_USER", ACCESS_KEY, "MINIO_ROOT_PASSWORD", SECRET_KEY, "MINIO_BROWSER", "off",
                        "MINIO_UPDATE", "off", "MINIO_CI_CD", "on", "MINIO_PROMETHEUS_AUTH_TYPE", "public", "HOME",
                        directory.toString()),
                line -> line.contains("API:"));
        return new MinioServer(process, endpoint, data);
    }

    /** Returns the variables that give another process the credentials, and keep it from searching for others. */
    public Map<String, String> environment() {
        return Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY, "AWS_REGION", REGION,
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    /** Returns the number of S3 requests so far. */
    public long requests() throws IOException {
        try (InputStream metrics = endpoint.resolve("/minio/metrics/v3/api/requests").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> line.startsWith("minio_api_requests_total{"))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
        }
    }

    /**
     * Creates objects of one byte. It uploads the first one, and copies its file on MinIO's disk for the others, because 100,000 uploads take minutes. That
     * file does not contain the object's name.
     */
    public void createObjects(List<String> keys) throws IOException {
        try (S3Clients s3 = S3Clients
                .open(S3Settings.DEFAULT.withEndpoint(endpoint).withRegion(REGION).withKeys(ACCESS_KEY, SECRET_KEY))) {
            s3.client().putObject(request -> request.bucket(BUCKET).key(keys.getFirst()), RequestBody.fromString("x"));
        }
        Path bucket = data.resolve(BUCKET);
        byte[] stored = Files.readAllBytes(bucket.resolve(keys.getFirst()).resolve("xl.meta"));
        for (String key : keys.subList(1, keys.size())) {
            Files.write(Files.createDirectory(bucket.resolve(key)).resolve("xl.meta"), stored);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
