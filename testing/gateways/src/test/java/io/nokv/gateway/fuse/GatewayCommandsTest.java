package io.nokv.gateway.fuse;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.gateway.SecuredServer;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.process.ClassArchive;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Jvm;
import io.nokv.testing.Minio;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/** {@code nokv s3} and {@code nokv fuse}, as processes. */
@Tag(Tier.SYSTEM)
class GatewayCommandsTest {
    @TempDir
    Path scratch;
    private final Deque<ChildProcess> processes = new ArrayDeque<>();

    @BeforeEach
    void assumeMountable() {
        TestMount.assumeMountable();
    }

    @AfterEach
    void stopAll() {
        while (!processes.isEmpty()) {
            processes.pop().terminate();
        }
    }

    /** Starts a Java program, and returns its first line. */
    private String start(Map<String, String> environment, List<String> common, Jvm program, String... arguments)
            throws IOException {
        ProcessBuilder command = program.command(arguments);
        command.command().addAll(common);
        command.environment().putAll(environment);
        processes.push(new ChildProcess(command, Files.createTempFile(scratch, "log", "")));
        return processes.getFirst().awaitLine("");
    }

    private static String get(S3Client s3, String key) {
        return s3.getObjectAsBytes(get -> get.bucket("data").key(key)).asUtf8String();
    }

    private static void createFile(Namespace namespace, String name, Content content) {
        namespace.transact(List.of(Change.create(MOUNT, EntryPath.of("/data/" + name), NewInode.file(0644)),
                new Mutation.WriteContent(MOUNT, Mutation.resultOf(0), new ContentChange.Replace(content))), null);
    }

    @Test
    void bothCommandsServeEveryKindOfContentWithTlsAndUsers() throws Exception {
        try (Minio minio = Minio.start(scratch.resolve("minio"));
                S3Client store = SecuredServer.s3(minio.endpoint().toString(),
                        new SecuredServer.Key(Minio.ACCESS_KEY, Minio.SECRET_KEY));
                SecuredServer server = new SecuredServer(scratch, new MountStorage("s3://blobs/mount",
                        List.of("s3://source/allowed"), minio.endpoint().toString(), Minio.REGION));
                Socket unused = new Socket()) {
            store.createBucket(bucket -> bucket.bucket("blobs"));
            store.createBucket(bucket -> bucket.bucket("source"));
            store.putBucketVersioning(bucket -> bucket.bucket("source")
                    .versioningConfiguration(versions -> versions.status(BucketVersioningStatus.ENABLED)));
            server.createUser("ada", "/data", Privilege.WRITE);
            server.createUser("reader", "/data", Privilege.READ);
            Namespace namespace = server.namespace();
            for (String name : List.of("allowed", "forbidden")) {
                PutObjectResponse first = store.putObject(put -> put.bucket("source").key(name + "/object"),
                        RequestBody.fromString("imported"));
                store.putObject(put -> put.bucket("source").key(name + "/object"), RequestBody.fromString("replaced"));
                createFile(namespace, name, Content.ofLocation(8, "s3://source/" + name + "/object")
                        .withPin(first.versionId(), first.eTag().replace("\"", "")));
            }
            // The Python client of release 0.3.0 writes blobs without checksums.
            BlobId blob = namespace.contents().beginUploads(MOUNT, 0, 1, 0).blobs().getFirst();
            store.putObject(put -> put.bucket("blobs").key("mount/" + blob.toString().substring(0, 2) + "/" + blob),
                    RequestBody.fromString("from Python"));
            createFile(namespace, "python", Content.ofExtents(11, List.of(new Extent(0, 11, blob, 0))));

            // The first address is reserved, and refuses connections.
            unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String addresses = "127.0.0.1:" + unused.getLocalPort() + "," + server.address();
            Path mounted = Files.createDirectory(scratch.resolve("mounted"));
            Path readOnly = Files.createDirectory(scratch.resolve("read-only"));
            try {
                String line = start(minio.environment(), server.arguments("gateway"), ClassArchive.nokv(), "s3",
                        "--addr",
                        addresses,
                        "--port", "0", "--key-file", server.keyFile().toString(), "--tls-cert",
                        SecuredServer.TLS.resolve("server.crt").toString(), "--tls-key",
                        SecuredServer.TLS.resolve("server.key").toString());
                S3Client s3 = SecuredServer.s3(line.substring(line.indexOf("https://")), server.createKey("ada"));
                assertEquals("mounted on " + readOnly + " (read-only)", start(minio.environment(),
                        server.arguments("reader"), ClassArchive.nokv(), "fuse", readOnly.toString(), "--addr",
                        addresses,
                        "--path",
                        "/data"));
                assertEquals("mounted on " + mounted,
                        start(minio.environment(), server.arguments("ada"), ClassArchive.nokv(), "fuse",
                                mounted.toString(), "--addr", addresses, "--path", "/data"));

                s3.putObject(put -> put.bucket("data").key("object"), RequestBody.fromString("through S3"));
                Files.writeString(mounted.resolve("file"), "through FUSE");
                for (Map.Entry<String, String> file : Map.of("allowed", "imported", "python", "from Python", "object",
                        "through S3", "file", "through FUSE").entrySet()) {
                    assertEquals(file.getValue(), get(s3, file.getKey()));
                    assertEquals(file.getValue(), Files.readString(mounted.resolve(file.getKey())));
                    assertEquals(file.getValue(), Files.readString(readOnly.resolve(file.getKey())));
                }
                assertEquals(403, assertThrows(AwsServiceException.class, () -> get(s3, "forbidden")).statusCode());
                assertThrows(IOException.class, () -> Files.readString(mounted.resolve("forbidden")));
                assertThrows(IOException.class, () -> Files.writeString(readOnly.resolve("file"), "lost"));
                Files.writeString(mounted.resolve("allowed"), " and changed", StandardOpenOption.APPEND);
                assertEquals("imported and changed", get(s3, "allowed"));
                assertTrue(Files.getFileStore(mounted).getUsableSpace() > 0);

                namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "v1");
                Descriptor open = Descriptor.open(mounted.resolve("file"), Descriptor.READ_WRITE | Descriptor.APPEND);
                open.write(", before SIGTERM");
                assertEquals(143, processes.pop().terminate());
                open.call("close");
                assertEquals("through FUSE, before SIGTERM", get(s3, "file"));
                assertEquals(List.of(), List.of(mounted.toFile().list()));

                assertEquals("mounted on " + mounted + " (read-only)",
                        start(minio.environment(), server.arguments("reader"),
                                ClassArchive.nokv(), "fuse", mounted.toString(), "--addr", addresses, "--path", "/data",
                                "--snapshot", "v1"));
                assertEquals("through FUSE", Files.readString(mounted.resolve("file")));
                line = start(minio.environment(), server.arguments("reader"), ClassArchive.nokv(), "s3", "--addr",
                        addresses,
                        "--port", "0", "--anonymous", "--snapshot", "data-v1=/data@v1");
                try (S3Client snapshot = SecuredServer.s3(line.substring(line.indexOf("http://")),
                        new SecuredServer.Key("any", "any"))) {
                    assertEquals("through FUSE",
                            snapshot.getObjectAsBytes(get -> get.bucket("data-v1").key("file")).asUtf8String());
                }
            } finally {
                stopAll();
            }
        }
    }

    /** The FUSE example of release 0.2.0 named each plain file by its inode. */
    @Test
    void bothCommandsReadThePlainFilesThatASnapshotKeepsAfterTheConversion() throws Exception {
        try (LocalServer server = LocalServer.start(scratch.resolve("data"))) {
            Namespace namespace = server.database().namespace();
            namespace.contents().setStorage(MOUNT, MountStorage.NONE);
            namespace.apply(Change.create(MOUNT, EntryPath.of("/data"), NewInode.directory(0755)), null);
            long inode = namespace.apply(Change.create(MOUNT, EntryPath.of("/data/file"),
                    new NewInode(FileType.FILE, 0644, 0, 0, 5, 0, null, null)), null).entry().inode();
            Path old = scratch.resolve("old");
            Path plain = Files.createDirectories(old.resolve(namespace.contents().ownership(MOUNT).owner()));
            Files.writeString(plain.resolve(Long.toString(inode)), "plain");
            namespace.snapshotSubtree(MOUNT, Namespace.ROOT_INODE, "v1");

            List<String> at = List.of("--addr", server.grpcAddress());
            for (String converted : List.of("blobs: 1", "blobs: 0")) {
                String report = CapturedRun.of("mount", "set-storage", MOUNT, "--blob-directory", old.toString(),
                        "--addr", server.grpcAddress()).expect(0).err();
                assertTrue(report.contains(converted) && !report.contains("warning"), report);
            }
            try (MountContents contents = MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT)) {
                assertEquals(5, contents.readAll(inode, 0).length);
            }
            Path mounted = Files.createDirectory(scratch.resolve("mounted"));
            try {
                start(Map.of(), at, ClassArchive.nokv(), "fuse", mounted.toString(), "--snapshot", "v1");
                assertEquals("plain", Files.readString(mounted.resolve("data/file")));
                String line = start(Map.of(), at, ClassArchive.nokv(), "s3", "--port", "0", "--anonymous", "--snapshot",
                        "data-v1=/data@v1");
                try (S3Client s3 = SecuredServer.s3(line.substring(line.indexOf("http://")),
                        new SecuredServer.Key("any", "any"))) {
                    assertEquals("plain", s3.getObjectAsBytes(get -> get.bucket("data-v1").key("file")).asUtf8String());
                }
            } finally {
                stopAll();
            }
        }
    }
}
