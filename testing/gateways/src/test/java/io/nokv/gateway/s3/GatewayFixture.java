package io.nokv.gateway.s3;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.ContentOptions;
import io.nokv.content.FileAppender;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.CountedCalls;
import io.nokv.gateway.SecuredServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A server, a gateway with access keys and inline files, and the AWS SDK of a user who may write the whole mount. */
final class GatewayFixture implements AutoCloseable {
    final SecuredServer server;
    final NamespaceClient own;
    final MountContents contents;
    /** The calls of the SDK's user, and those that the gateway makes as itself. */
    final CountedCalls userCalls;
    final CountedCalls ownCalls;
    final S3Client s3;
    private final UserKeys keys;
    private final S3Server gateway;

    GatewayFixture(Path directory) throws IOException {
        server = new SecuredServer(directory, MountStorage.NONE.withInlineBytes(Content.MAX_INLINE_BYTES)
                .withBlobStore(Files.createDirectories(directory.resolve("blobs")).toString()));
        NamespaceClientOptions options = server.options("gateway", SecuredServer.PASSWORD);
        own = NamespaceClient.connect(options);
        ownCalls = new CountedCalls(own);
        contents = MountContents.open(ownCalls.namespace(), MOUNT, ContentOptions.DEFAULT.withBlobBytes(1 << 20));
        KeyFile file = KeyFile.read(server.keyFile());
        String id = file.newId();
        server.namespace().users().addAccessKey("gateway", id, file.verifier(id));
        keys = new UserKeys(file, options);
        userCalls = new CountedCalls(keys.namespace(id));
        gateway = S3Server.start(ownCalls.namespace(), MOUNT, contents, S3ServerOptions.onLoopback(0, new AccessKeys() {
            @Override
            public String secret(String key) {
                return keys.secret(key);
            }

            @Override
            public Namespace namespace(String key) {
                return userCalls.namespace();
            }
        }));
        s3 = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), new SecuredServer.Key(id, file.secret(id)));
    }

    static AwsServiceException fails(String code, Executable request) {
        AwsServiceException failure = assertThrows(AwsServiceException.class, request);
        assertEquals(code, failure.awsErrorDetails().errorCode(), failure::toString);
        return failure;
    }

    /** Creates a bucket in which each object contains its key. */
    void bucket(String bucket, String... objects) {
        s3.createBucket(create -> create.bucket(bucket));
        List.of(objects).forEach(key -> put(bucket, key, key.endsWith("/") ? "" : key));
    }

    String put(String bucket, String key, String text) {
        return s3.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(text)).eTag();
    }

    String get(String bucket, String key) {
        return s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asUtf8String();
    }

    HeadObjectResponse head(String bucket, String key) {
        return s3.headObject(head -> head.bucket(bucket).key(key).checksumMode(ChecksumMode.ENABLED));
    }

    List<String> list(String bucket) {
        return s3.listObjectsV2(list -> list.bucket(bucket)).contents().stream().map(S3Object::key).toList();
    }

    void rename(String bucket, String from, String to) {
        s3.renameObject(rename -> rename.bucket(bucket).renameSource(from).key(to));
    }

    DeleteObjectsResponse delete(String bucket, List<String> objects) {
        return s3.deleteObjects(delete -> delete.bucket(bucket).delete(
                all -> all.objects(objects.stream().map(key -> ObjectIdentifier.builder().key(key).build()).toList())));
    }

    long inode(String path) {
        return own.stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    /** Appends to a file as another client, without a compaction. */
    void append(String path, String text) throws IOException {
        FileAppender out = contents.append(inode(path));
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.sync();
        out.abort();
    }

    @Override
    public void close() {
        s3.close();
        gateway.close();
        keys.close();
        contents.close();
        own.close();
        server.close();
    }
}
