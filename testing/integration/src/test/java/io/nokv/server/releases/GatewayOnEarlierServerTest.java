package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.content.ContentOptions;
import io.nokv.content.FileOverwrite;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.s3.S3Server;
import io.nokv.gateway.s3.S3ServerOptions;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The S3 gateway and the content library of this release keep working, and keep the protection of entries, with a server of release 0.5.0. */
@Tag(Tier.SYSTEM)
class GatewayOnEarlierServerTest {
    private static final String MOUNT = "objects";
    private static final XattrName ACCESS = XattrName.of("system.posix_acl_access");
    /** user::rw-, user:7:r--, group::---, mask::r--, other::--- */
    private static final byte[] ACL = HexFormat.of().parseHex("02000000" + "01000600ffffffff" + "0200040007000000"
            + "04000000ffffffff" + "10000400ffffffff" + "20000000ffffffff");

    @TempDir
    Path directory;

    @Test
    void uploadsAndDeletionsWork() throws Exception {
        try (ReleasedServer server = new ReleasedServer(Release.of("0.5.0"), directory);
                NamespaceClient earlier = NamespaceClient.connect(ThreeJobs.optionsFor(server.endpoints().grpc()))) {
            earlier.registerMount(MOUNT);
            useGateway(earlier, "/earlier");
            replaceWithUid(earlier, 1002, "640 1000:1002");
            replaceWithUid(earlier, 1000, "600 1000:1000");
        }
    }

    private void useGateway(Namespace namespace, String bucket) throws Exception {
        try (MountContents contents = MountContents.open(namespace, MOUNT,
                ContentOptions.DEFAULT.withBlobDirectory(directory.resolve("blobs")));
                S3Server gateway = S3Server.start(namespace, MOUNT, contents, S3ServerOptions.onLoopback(0, null))) {
            String file = bucket + "/team/f";
            send(gateway, "PUT", bucket, "", 200);
            send(gateway, "PUT", file, "old", 200);
            assertEquals("644 0:0", protection(namespace, file));
            protect(namespace, file, 0600);
            namespace.apply(
                    new Mutation.SetXattr(MOUNT, entry(namespace, file).inode(), ACCESS, ACL, Mutation.XattrMode.ANY),
                    null);
            send(gateway, "PUT", file, "new", 200);
            assertEquals("new", send(gateway, "GET", file, "", 200));
            assertEquals("640 1001:1002", protection(namespace, file));
            assertArrayEquals(ACL, namespace.getXattr(MOUNT, entry(namespace, file).inode(), ACCESS, 0));
            send(gateway, "PUT", bucket + "/team", "conflict", 409);
            protect(namespace, bucket + "/team", 0700);
            send(gateway, "DELETE", file, "", 204);
            send(gateway, "GET", file, "", 404);
            assertEquals("700 1001:1002", protection(namespace, bucket + "/team"));
        }
    }

    /** Another client creates the file during the second attempt, and protects it during the third. */
    private static void replaceWithUid(Namespace namespace, int gid, String expected) {
        String file = "/open/" + gid;
        Change create = Change.create(MOUNT, EntryPath.of(file), NewInode.file(0644))
                .creatingParents(NewInode.directory(0777));
        AtomicInteger attempts = new AtomicInteger();
        FileOverwrite overwrite = new FileOverwrite(namespace, MOUNT, EntryPath.of(file));
        CallContext.of(new Identity(1000, gid, Set.of(), 0)).call(() -> overwrite.commit(steps -> {
            overwrite.addCreation(steps, create);
            steps.addAll(MountContents.replace(MOUNT, Mutation.resultOf(steps.size() - 1), MountContents.EMPTY));
            CallContext.PLAIN.call(() -> switch (attempts.incrementAndGet()) {
                case 2 -> namespace.apply(create, null);
                case 3 -> protect(namespace, file, 0640);
                default -> null;
            });
        }));
        assertEquals(expected, protection(namespace, file));
    }

    private static String send(S3Server gateway, String method, String path, String body, int status) throws Exception {
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + path))
                            .method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
                    HttpResponse.BodyHandlers.ofString());
            assertEquals(status, response.statusCode(), response.body());
            return response.body();
        }
    }

    private static Entry entry(Namespace namespace, String path) {
        return namespace.stat(MOUNT, EntryPath.of(path), 0).entry();
    }

    private static MutationResult protect(Namespace namespace, String path, int mode) {
        return namespace.apply(
                new Mutation.SetAttr(MOUNT, entry(namespace, path).inode(), mode, 1001, 1002, null, null, null, null),
                null);
    }

    private static String protection(Namespace namespace, String path) {
        Attributes a = entry(namespace, path).attributes();
        return "%o %d:%d".formatted(a.mode(), a.uid(), a.gid());
    }
}
