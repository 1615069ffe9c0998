package io.nokv.gateway.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.FaultyProxy;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.testing.LocalS3Gateway;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** The processes of both gateways with a stalled blob store, silent clients and SIGTERM. */
@Tag(Tier.SYSTEM)
class StalledGatewaysTest {
    private static final FaultyProxy.Fault STALLED_UPLOAD = new FaultyProxy.Fault(FaultyProxy.Kind.STALL, true, 500_000,
            0, 0);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static RemoteStore store;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        store = new RemoteStore(directory);
    }

    @AfterAll
    static void stop() {
        if (store != null) {
            store.close();
        }
    }

    private static Process writeAndSync(String name) throws IOException {
        return new ProcessBuilder("dd", "if=/dev/zero", "of=" + store.mounted.resolve(name), "bs=1M", "count=8",
                "conv=fsync").start();
    }

    @Test
    void aStalledUploadIsRepeatedAndDelaysNoOtherFile() throws Exception {
        try (ChildProcess fuse = store.mount(8_000, store.server.grpcAddress())) {
            FaultyProxy.Injection once = store.proxy.inject(STALLED_UPLOAD, false);
            Process repeated = writeAndSync("repeated");
            assertTrue(repeated.waitFor(PATIENCE) && once.hasHit());
            assertArrayEquals(new byte[8 << 20], store.read("/repeated"));

            FaultyProxy.Injection always = store.proxy.inject(STALLED_UPLOAD, true);
            Process stuck = writeAndSync("stuck");
            Await.until("the stall", always::hasHit);
            List<Descriptor> open = IntStream.range(0, 10)
                    .mapToObj(i -> Descriptor.create(store.mounted.resolve("open" + i))).toList();
            String text = "x".repeat(10_000);
            open.forEach(file -> file.write(text));
            ProcessHandle.of(fuse.pid()).orElseThrow().destroy();
            Await.until("the end of the mount", PATIENCE, () -> !fuse.isAlive());
            open.forEach(file -> file.call("close"));
            for (int i = 0; i < open.size(); i++) {
                assertEquals(text, new String(store.read("/open" + i), UTF_8));
            }
            assertNotEquals(0, stuck.waitFor());
            assertTrue(fuse.errors().contains("with unfinished requests"), fuse.errors());
        } finally {
            store.proxy.inject(new FaultyProxy.Fault(FaultyProxy.Kind.STALL, true, Long.MAX_VALUE, 0, 0), false);
        }
    }

    private static ChildProcess gateway() throws IOException {
        return store.start(30_000, "s3", "--anonymous", "--port", "0", "--addr", store.server.grpcAddress());
    }

    private static Socket beginUpload(int port, String key, int bytes) throws IOException {
        Socket socket = store.own(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout((int) PATIENCE.toMillis());
        socket.getOutputStream().write(
                ("PUT /bucket/" + key + " HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: " + bytes + "\r\n\r\n")
                        .getBytes(UTF_8));
        return socket;
    }

    /** Reads the headers of a response, and returns its status. */
    private static int status(Socket socket) throws IOException {
        List<String> lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).lines()
                .takeWhile(line -> !line.isEmpty()).toList();
        return Integer.parseInt(lines.getFirst().substring(9, 12));
    }

    @Test
    void silentUploadsDoNotExhaustTheHeap() throws Exception {
        try (ChildProcess gateway = gateway()) {
            int port = FaultyProxy.portOf(gateway.awaitLine("serving mount "));
            List<Socket> uploads = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                uploads.add(beginUpload(port, "silent" + i, 8 << 20));
            }
            Set<Integer> statuses = new HashSet<>();
            for (Socket upload : uploads) {
                int status = status(upload);
                statuses.add(status);
                upload.getOutputStream().write(new byte[status == 100 ? 1 << 20 : 0]);
            }
            assertEquals(Set.of(100, 503), statuses);
            for (Socket upload : uploads) {
                upload.close();
            }
            Await.until("free memory", () -> status(beginUpload(port, "next", 8 << 20)) == 100);
        }
    }

    @Test
    void sigtermFinishesTheRequestsInFlight() throws Exception {
        try (ChildProcess gateway = gateway()) {
            int port = FaultyProxy.portOf(gateway.awaitLine("serving mount "));
            Socket idle = store.own(new Socket(InetAddress.getLoopbackAddress(), port));
            store.own(URI.create("http://127.0.0.1:" + port + "/bucket?events").toURL().openStream());
            Socket upload = beginUpload(port, "finished", 100_000);
            assertEquals(100, status(upload));
            gateway.signal("TERM");
            assertEquals(-1, idle.getInputStream().read());
            upload.getOutputStream().write(new byte[100_000]);
            assertEquals(200, status(upload));
            upload.close();
            gateway.await();
            assertFalse(gateway.errors().contains("unfinished"), gateway.errors());
            assertArrayEquals(new byte[100_000], store.read("/bucket/finished"));
        }
    }

    @Test
    void theRootOfAMountOutlivesItsLastKey(@TempDir Path scratch) throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient client = server.connect();
                LocalS3Gateway gateway = LocalS3Gateway.start(client, RemoteStore.MOUNT, scratch.resolve("blobs"),
                        Map.of());
                S3Client s3 = SecuredServer.s3("http://127.0.0.1:" + gateway.port(),
                        new SecuredServer.Key("key", "secret"))) {
            long root = client
                    .apply(Change.create(RemoteStore.MOUNT, EntryPath.of("/bucket/root/key"), NewInode.file(0644))
                            .creatingParents(NewInode.directory(0755)), null)
                    .entry().parent();
            try (TestMount _ = TestMount.on(scratch.resolve("mounted"), client, root, scratch.resolve("blobs"),
                    PATIENCE)) {
                s3.deleteObject(delete -> delete.bucket("bucket").key("root/key"));
                Files.createFile(scratch.resolve("mounted/next"));
            }
            s3.deleteObject(delete -> delete.bucket("bucket").key("root/next"));
            assertEquals(0, s3.listObjectsV2(list -> list.bucket("bucket")).keyCount());
        }
    }
}
