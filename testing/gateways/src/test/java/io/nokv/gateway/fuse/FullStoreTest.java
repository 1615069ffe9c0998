package io.nokv.gateway.fuse;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The errors, metrics and remedies when one checkpoint is saved until the blob store is full. */
@Tag(Tier.SYSTEM)
class FullStoreTest {
    private static final byte[] CHECKPOINT = new byte[1_000_000];

    @TempDir
    Path scratch;

    @Test
    void theErrorNamesTheCauseAndCollectNamesTheWait() throws Exception {
        TestMount.assumeMountable();
        Path store = Files.createDirectory(scratch.resolve("store"));
        assumeTrue(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=4500k", "tmpfs", store.toString()).start()
                .waitFor() == 0, "this user may not mount");
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect()) {
            client.contents().setStorage(MOUNT, MountStorage.NONE.withBlobStore(store.toString()));
            fillThroughS3(server);
            Path mounted = scratch.resolve("mounted");
            try (TestMount _ = TestMount.on(mounted, client, null)) {
                String message = assertThrows(IOException.class, () -> Files.write(mounted.resolve("file"), CHECKPOINT))
                        .getMessage();
                assertTrue(message.contains("No space left on device"), message);
            }
            client.apply(Change.removeSubtree(MOUNT, EntryPath.of("/bucket")), null);
            String notes = CapturedRun.of("blobs", "collect", "--addr", server.grpcAddress()).expect(0).err();
            assertTrue(notes.matches(
                    "note: 1000000 bytes wait in the trash, until 2\\S+Z; .*\nnote: 3000001 bytes wait for the retention period, until 2\\S+Z; .*\n"),
                    notes);
        } finally {
            assertEquals(0, new ProcessBuilder("umount", "-l", store.toString()).start().waitFor());
        }
    }

    private void fillThroughS3(LocalServer server) throws Exception {
        String metrics = "127.0.0.1:" + HeldPorts.reserve();
        ChildProcess gateway = new ChildProcess(
                ClassArchive.nokv().command("s3", "--anonymous", "--port", "0", "--addr",
                        server.grpcAddress(), "--metrics", metrics),
                scratch.resolve("log"));
        try (HttpClient http = HttpClient.newHttpClient()) {
            String bucket = gateway.awaitLine("").replaceFirst(".* at ", "") + "/bucket";
            send(http, "PUT", bucket, new byte[0]);
            for (int i = 0; i < 4; i++) {
                assertEquals("", send(http, "PUT", bucket + "/checkpoint", CHECKPOINT));
            }
            String error = send(http, "PUT", bucket + "/checkpoint", CHECKPOINT);
            assertTrue(error.contains("InsufficientStorage") && error.contains("nokv blobs collect")
                    && !error.contains(scratch.toString()), error);
            assertEquals("", send(http, "PUT", bucket + "/small", new byte[1]), "the partial blob was deleted");
            send(http, "DELETE", bucket + "/small", new byte[0]);
            // A request is counted after its response.
            List<String> samples = Stream
                    .of("requests_total{operation=\"PUT_OBJECT\",outcome=\"InsufficientStorage\"} 1.0",
                            "request_duration_seconds_count{operation=\"PUT_OBJECT\"} 6",
                            "s3_received_bytes_total 4000001.0")
                    .map(sample -> "nokv_gateway_" + sample).toList();
            Await.until("the metrics " + samples, () -> send(http, "GET", "http://" + metrics + "/metrics", new byte[0])
                    .lines().toList().containsAll(samples));
        } finally {
            gateway.terminate();
        }
    }

    private static String send(HttpClient http, String method, String url, byte[] body) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build(),
                HttpResponse.BodyHandlers.ofString()).body();
    }
}
