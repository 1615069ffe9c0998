package io.nokv.gateway.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The AWS CLI and rclone against the gateway. Their environment names the loopback endpoint and made-up credentials, and nothing else. */
@Tag(Tier.SYSTEM)
class S3ToolsTest {
    private static final Path TOOLS = SourceTree.resolve(".nokv-build/s3");
    private static final String KEY = "test-key";
    private static final String SECRET = "test-secret";

    @TempDir
    Path directory;
    private LocalServer server;
    private NamespaceClient client;
    private LocalS3Gateway gateway;

    @BeforeEach
    void start() throws IOException {
        Tools.require("the conda-forge environment s3 (it needs micromamba)",
                Files.exists(TOOLS.resolve("installed")));
        server = LocalServer.start(directory.resolve("data"));
        client = server.connect();
        gateway = LocalS3Gateway.start(client, "default", directory.resolve("s3"), Map.of(KEY, SECRET));
        Path tree = Files.createDirectories(directory.resolve("tree/a b/c+d"));
        Files.writeString(tree.resolve("small"), "small");
        Files.writeString(tree.resolveSibling("empty"), "");
        Files.writeString(directory.resolve("tree/removed"), "removed");
        Files.write(directory.resolve("tree/blob"), new byte[100_000]);
        byte[] large = new byte[20_000_000];
        new Random(1).nextBytes(large);
        Files.write(directory.resolve("tree/large"), large);
    }

    @AfterEach
    void stop() {
        if (gateway != null) {
            gateway.close();
            client.close();
            server.close();
        }
    }

    private void run(boolean isProxied, String script) throws IOException, InterruptedException {
        try (Nginx nginx = isProxied ? new Nginx(directory.resolve("nginx"), gateway.port()) : null) {
            run(isProxied ? nginx.endpoint() : "http://127.0.0.1:" + gateway.port(), script);
        }
    }

    private void run(String endpoint, String script) throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        ProcessBuilder shell = new ProcessBuilder("sh", "-exc", script).directory(directory.toFile())
                .redirectErrorStream(true).redirectOutput(out.toFile());
        Map<String, String> environment = shell.environment();
        environment.clear();
        environment.putAll(Map.of("PATH", TOOLS.resolve("bin") + ":/usr/bin:/bin", "HOME", directory.toString(),
                "AWS_ENDPOINT_URL", endpoint, "AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET,
                "AWS_DEFAULT_REGION", "us-east-1", "AWS_EC2_METADATA_DISABLED", "true", "AWS_PAGER", ""));
        environment.putAll(Map.of("RCLONE_CONFIG_NOKV_TYPE", "s3", "RCLONE_CONFIG_NOKV_PROVIDER", "Other",
                "RCLONE_CONFIG_NOKV_ENDPOINT", endpoint, "RCLONE_CONFIG_NOKV_ACCESS_KEY_ID", KEY,
                "RCLONE_CONFIG_NOKV_SECRET_ACCESS_KEY", SECRET, "RCLONE_CONFIG", "/dev/null", "RCLONE_RETRIES", "1",
                "RCLONE_LOW_LEVEL_RETRIES", "1"));
        int code = shell.start().waitFor();
        assertEquals(0, code, Files.readString(out));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theAwsCliSynchronizesAndMoves(boolean isProxied) throws IOException, InterruptedException {
        if (!isProxied) {
            Tier.requireAll();
        }
        run(isProxied, """
                aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }
                aws s3 mb s3://bucket
                aws s3 sync tree s3://bucket/tree --no-progress
                rm tree/removed
                aws s3 sync tree s3://bucket/tree --delete --no-progress > second
                test "$(cat second)" = "delete: s3://bucket/tree/removed"
                blobs=$(find s3 -type f | wc -l)
                aws s3 cp s3://bucket/tree s3://bucket/copied --recursive --no-progress
                aws s3 mv s3://bucket/copied s3://bucket/moved --recursive --no-progress
                test "$(find s3 -type f | wc -l)" = "$blobs"
                aws s3 sync s3://bucket/moved back --no-progress
                diff -r tree back
                aws s3 rb s3://bucket --force
                """);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rcloneSynchronizesMovesAndChecks(boolean isProxied) throws IOException, InterruptedException {
        run(isProxied, """
                export RCLONE_S3_UPLOAD_CUTOFF=5M RCLONE_S3_COPY_CUTOFF=6M
                rclone mkdir nokv:bucket
                rclone sync tree nokv:bucket/tree
                rclone check tree nokv:bucket/tree
                rm tree/removed
                touch -d '2020-02-03 04:05:06' "tree/a b/c+d/small"
                rclone sync tree nokv:bucket/tree
                rclone moveto nokv:bucket/tree/large nokv:bucket/tree/moved
                mv tree/large tree/moved
                rclone lsd nokv:
                rclone copy nokv:bucket/tree nokv:bucket/copied
                rclone move nokv:bucket/copied nokv:bucket/moved
                rclone copy nokv:bucket/moved back
                diff -r tree back
                test "$(date -r "back/a b/c+d/small" +%F)" = 2020-02-03
                rclone purge nokv:bucket
                test -z "$(rclone lsd nokv:)"
                """);
    }
}
