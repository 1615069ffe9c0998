package io.nokv.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** A MinIO server in its own process, on a loopback port. Use path-style addressing. */
public final class Minio implements AutoCloseable {
    public static final Path PROGRAM = SourceTree.resolve(".nokv-build/minio/bin/minio");
    public static final String ACCESS_KEY = "nokv-test";
    public static final String SECRET_KEY = "nokv-test-secret";
    public static final String REGION = "us-east-1";

    private final URI endpoint;
    private final ChildProcess process;

    private Minio(Path directory, Map<String, String> settings) throws IOException {
        Tools.require("minio", Files.isExecutable(PROGRAM));
        endpoint = URI.create("http://127.0.0.1:" + HeldPorts.reserve());
        Path data = Files.createDirectories(directory.resolve("minio-data"));
        ProcessBuilder command = new ProcessBuilder(PROGRAM.toString(), "server", "--quiet", "--address",
                endpoint.getAuthority(),
                "--certs-dir", directory.resolve("minio-certs").toString(), data.toString());
        // MINIO_CI_CD lets the data be on the root disk.
        command.environment().putAll(Map.of("MINIO_ROOT_USER", ACCESS_KEY, "MINIO_ROOT_PASSWORD", SECRET_KEY,
                "MINIO_BROWSER", "off", "MINIO_UPDATE", "off", "MINIO_CI_CD", "on", "HOME", directory.toString()));
        command.environment().putAll(settings);
        process = new ChildProcess(command, directory.resolve("minio.log"));
        awaitReady();
    }

    /** Starts a server that keeps its files below {@code directory}, and waits until it is ready. */
    public static Minio start(Path directory) {
        return start(directory, Map.of());
    }

    /** Starts a server with additional environment variables, such as those of a webhook. */
    public static Minio start(Path directory, Map<String, String> settings) {
        try {
            return new Minio(directory, settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady() throws IOException {
        Await.until("MinIO is ready", () -> {
            if (!process.isAlive()) {
                throw new IOException("MinIO ended: " + process.errors());
            }
            return isReady();
        });
    }

    private boolean isReady() {
        try {
            HttpURLConnection health = (HttpURLConnection) endpoint.resolve("/minio/health/cluster").toURL()
                    .openConnection();
            try {
                return health.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                health.disconnect();
            }
        } catch (IOException notListening) {
            return false;
        }
    }

    public URI endpoint() {
        return endpoint;
    }

    /** Returns the environment variables that point AWS's libraries in another process at this server, and at nothing else. */
    public Map<String, String> environment() {
        return Map.of("AWS_ENDPOINT_URL", endpoint.toString(), "AWS_ACCESS_KEY_ID", ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY", SECRET_KEY, "AWS_REGION", REGION, "AWS_DEFAULT_REGION", REGION,
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    /** Kills the server if it runs, and starts it again with the same data and port. */
    public void restart() throws IOException {
        process.restart();
        awaitReady();
    }

    @Override
    public void close() {
        kill();
    }

    /** Kills the server. Idempotent. */
    public void kill() {
        process.kill();
    }
}
