package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.login.FailedLogins;
import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.EmbeddedNamespace;
import io.nokv.gateway.SecuredServer;
import io.nokv.testing.CapturedLog;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Access keys and the privileges of their users, with the AWS SDK and TLS toward the server. */
@Tag(Tier.SYSTEM)
class S3UsersTest {
    @TempDir
    static Path directory;
    private static SecuredServer server;
    private static NamespaceClient own;
    private static MountContents contents;
    private static UserKeys keys;
    private static S3Server gateway;
    private static S3Client admin;

    @BeforeAll
    static void start() throws IOException {
        server = new SecuredServer(directory,
                MountStorage.NONE.withInlineBytes(4)
                        .withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
        NamespaceClientOptions options = server.options("gateway", SecuredServer.PASSWORD);
        own = NamespaceClient.connect(options);
        server.namespace().contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
        contents = MountContents.open(own, MOUNT, ContentOptions.DEFAULT.withBlobBytes(4_096));
        keys = new UserKeys(KeyFile.read(server.keyFile()), options);
        gateway = S3Server.start(own, MOUNT, contents, S3ServerOptions.onLoopback(0, keys));
        admin = client(server.createKey("admin"));
        admin.createBucket(bucket -> bucket.bucket("private"));
        put(admin, "private", "secret", "the secret");
    }

    @AfterAll
    static void stop() {
        gateway.close();
        keys.close();
        contents.close();
        own.close();
        server.close();
    }

    private static S3Client client(SecuredServer.Key key) {
        return SecuredServer.s3("http://127.0.0.1:" + gateway.port(), key);
    }

    private static S3Client newUser(String name, String path, Privilege privilege) throws IOException {
        server.createUser(name, path, privilege);
        return client(server.createKey(name));
    }

    private static void put(S3Client s3, String bucket, String key, String text) {
        s3.putObject(put -> put.bucket(bucket).key(key), RequestBody.fromString(text));
    }

    private static String get(S3Client s3, String bucket, String key) {
        return s3.getObjectAsBytes(get -> get.bucket(bucket).key(key)).asUtf8String();
    }

    private static List<String> list(S3Client s3, String bucket, String prefix) {
        return s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix).maxKeys(1)).contents().stream()
                .map(S3Object::key).toList();
    }

    private static void tag(S3Client s3, String bucket, String key) {
        s3.putObjectTagging(put -> put.bucket(bucket).key(key).tagging(all -> all
                .tagSet(List.of(software.amazon.awssdk.services.s3.model.Tag.builder().key("a").value("b").build()))));
    }

    private static String begin(S3Client s3, String bucket, String key) {
        return s3.createMultipartUpload(create -> create.bucket(bucket).key(key)).uploadId();
    }

    private static void fails(String code, Executable request) {
        AwsServiceException failure = assertThrows(AwsServiceException.class, request);
        assertEquals(code, failure.awsErrorDetails().errorCode(), failure::toString);
    }

    @ParameterizedTest
    @CsvSource({"laptop,''", "teams,vision/"})
    void aGatewayWithOnlyADirectoryGrantUploadsInParts(String bucket, String prefix) throws IOException {
        server.createUser("of_" + bucket, ("/" + bucket + "-own/" + prefix).replaceFirst("/$", ""), Privilege.WRITE);
        String name = bucket + "-own";
        String key = prefix + "new/large";
        try (NamespaceClient user = NamespaceClient.connect(server.options("of_" + bucket, SecuredServer.PASSWORD));
                MountContents bytes = MountContents.open(user, MOUNT, ContentOptions.DEFAULT);
                S3Server local = S3Server.start(user, MOUNT, bytes, S3ServerOptions.onLoopback(0, null));
                S3Client s3 = SecuredServer.s3("http://127.0.0.1:" + local.port(),
                        new SecuredServer.Key("any", "any"))) {
            put(s3, name, prefix + "small", "not inline");
            String id = begin(s3, name, key);
            String etag = s3.uploadPart(part -> part.bucket(name).key(key).uploadId(id).partNumber(1),
                    RequestBody.fromString("the only part")).eTag();
            assertEquals(List.of(prefix + "small"), list(s3, name, prefix));
            assertEquals(List.of(),
                    s3.listObjectsV2(list -> list.bucket(name).prefix(prefix).delimiter("/")).commonPrefixes());
            assertEquals(id,
                    s3.listMultipartUploads(list -> list.bucket(name).prefix(prefix)).uploads().getFirst().uploadId());
            s3.completeMultipartUpload(complete -> complete.bucket(name).key(key).uploadId(id).multipartUpload(
                    parts -> parts.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
            assertEquals("the only part", get(admin, name, key));
            assertEquals(2,
                    user.readDirPlus(MOUNT, EntryPath.of("/" + name + "/" + prefix), null, 10, 0).entries().size());
            fails("AccessDenied", () -> begin(s3, "private", "a/b"));
        }
    }

    @Test
    void aGatewayWithAnOrdinaryLoginServesPrivateBlobsToTheirCreator(@TempDir Path other) throws IOException {
        try (SecuredServer team = new SecuredServer(other,
                MountStorage.NONE.withBlobStore(Files.createDirectory(other.resolve("blobs")).toString()))) {
            try (MountContents owner = MountContents.open(team.namespace(), MOUNT, ContentOptions.DEFAULT)) {
                owner.claimStore(false);
            }
            team.namespace().contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
            team.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
            team.createUser("ada", "/team", Privilege.WRITE);
            team.createUser("ben", "/team", Privilege.WRITE);
            NamespaceClientOptions options = team.options("gateway", SecuredServer.PASSWORD);
            try (NamespaceClient login = NamespaceClient.connect(options);
                    NamespaceClient ofAda = NamespaceClient.connect(team.options("ada", SecuredServer.PASSWORD));
                    MountContents served = MountContents.open(login, MOUNT,
                            ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
                    UserKeys users = new UserKeys(KeyFile.read(team.keyFile()), options);
                    S3Server s3 = S3Server.start(login, MOUNT, served, S3ServerOptions.onLoopback(0, users));
                    S3Client ada = SecuredServer.s3("http://127.0.0.1:" + s3.port(), team.createKey("ada"));
                    S3Client ben = SecuredServer.s3("http://127.0.0.1:" + s3.port(), team.createKey("ben"))) {
                ofAda.apply(Change.create(MOUNT, EntryPath.of("/team/key"), NewInode.file(0600)), null);
                ofAda.apply(Change.create(MOUNT, EntryPath.of("/team/keys"), NewInode.directory(0700)), null);
                for (String key : List.of("key", "keys/inner")) {
                    put(ada, "team", key, "the secret");
                    assertEquals("the secret", get(ada, "team", key));
                    fails("AccessDenied", () -> get(ben, "team", key));
                }
            }
        }
    }

    @Test
    void anUploadThatBeganBeforeTheMountServedItsBlobsIsCompleted() throws IOException {
        server.createUser("early", "/early", Privilege.WRITE);
        SecuredServer.Key key = server.createKey("early");
        S3Client s3 = client(key);
        String id = begin(s3, "early", "large");
        String etag;
        server.namespace().contents().setOption(MOUNT, MountOption.SERVE_BLOBS, false);
        // The shared gateway has prefetched blob ids under the option.
        try (MountContents bytes = MountContents.open(own, MOUNT, ContentOptions.DEFAULT);
                S3Server before = S3Server.start(own, MOUNT, bytes, S3ServerOptions.onLoopback(0, keys));
                S3Client old = SecuredServer.s3("http://127.0.0.1:" + before.port(), key)) {
            etag = old.uploadPart(part -> part.bucket("early").key("large").uploadId(id).partNumber(1),
                    RequestBody.fromString("the only part")).eTag();
        } finally {
            server.namespace().contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
        }

        // The part is not available to a file with another path.
        long part = server.namespace()
                .stat(MOUNT, EntryPath.of("/" + Uploads.DIRECTORY + "/" + id + "/00001"), 0).entry().inode();
        Content content = own.contents().read(MOUNT, part, 0, 0, 10, 0).content();
        try (NamespaceClient user = NamespaceClient.connect(server.options("early", SecuredServer.PASSWORD))) {
            assertEquals(Reason.NOT_PERMITTED, assertThrows(NamespaceException.class, () -> user.transact(
                    List.of(Change.create(MOUNT, EntryPath.of("/early/other"), NewInode.file(0644)),
                            new Mutation.WriteContent(MOUNT, Mutation.resultOf(0), new ContentChange.Replace(content))),
                    null)).reason());
        }

        s3.completeMultipartUpload(complete -> complete.bucket("early").key("large").uploadId(id)
                .multipartUpload(parts -> parts.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
        assertEquals("the only part", get(s3, "early", "large"));
    }

    @Test
    void aReaderChangesNothing() throws IOException {
        S3Client reader = newUser("reader", "/", Privilege.READ);
        String upload = begin(admin, "private", "large");
        long blobs = EmbeddedNamespace.countBlobs(directory.resolve("blobs"));
        assertEquals("the secret", get(reader, "private", "secret"));
        assertEquals(List.of("secret"), list(reader, "private", ""));
        for (Executable change : List.<Executable>of(() -> put(reader, "private", "secret", "lost"),
                () -> put(reader, "private", "secret", "not inline"), () -> tag(reader, "private", "secret"),
                () -> reader.deleteObjectTagging(delete -> delete.bucket("private").key("secret")),
                () -> reader.renameObject(rename -> rename.bucket("private").renameSource("secret").key("lost")),
                () -> put(reader, "private", "new/", ""), () -> reader.createBucket(bucket -> bucket.bucket("new")),
                () -> reader.deleteObject(delete -> delete.bucket("private").key("secret")),
                () -> reader.copyObject(copy -> copy.sourceBucket("private").sourceKey("secret")
                        .destinationBucket("private").destinationKey("copy")),
                () -> begin(reader, "private", "large"),
                () -> reader.uploadPart(part -> part.bucket("private").key("large").uploadId(upload).partNumber(1),
                        RequestBody.fromString("x")),
                () -> reader.abortMultipartUpload(abort -> abort.bucket("private").key("large").uploadId(upload)))) {
            fails("AccessDenied", change);
        }
        assertEquals(blobs, EmbeddedNamespace.countBlobs(directory.resolve("blobs")));
        assertEquals(List.of("secret"), list(admin, "private", ""));
        admin.abortMultipartUpload(abort -> abort.bucket("private").key("large").uploadId(upload));
    }

    /** Requires that a user can work below a prefix, and learns nothing about the bucket "private". */
    private static void worksOnlyIn(S3Client s3, String bucket, String prefix) {
        put(s3, bucket, prefix + "a/b", "one");
        s3.copyObject(copy -> copy.sourceBucket(bucket).sourceKey(prefix + "a/b").destinationBucket(bucket)
                .destinationKey(prefix + "c"));
        assertEquals("one", get(s3, bucket, prefix + "c"));
        fails("NoSuchKey", () -> get(s3, bucket, prefix + "missing"));

        // The part has more extents than a listing returns.
        String text = "0123456789".repeat(20_000);
        String key = prefix + "large";
        String upload = begin(s3, bucket, key);
        CompletedPart part = CompletedPart.builder().partNumber(1).eTag(s3
                .uploadPart(put -> put.bucket(bucket).key(key).uploadId(upload).partNumber(1),
                        RequestBody.fromString(text))
                .eTag()).build();
        assertEquals(List.of(upload), s3.listMultipartUploads(list -> list.bucket(bucket).prefix(prefix)).uploads()
                .stream().map(MultipartUpload::uploadId).toList());
        for (int i = 0; i < 2; i++) {
            s3.completeMultipartUpload(
                    end -> end.bucket(bucket).key(key).uploadId(upload).multipartUpload(parts -> parts.parts(part)));
        }
        assertEquals(text, get(s3, bucket, key));
        assertEquals(List.of(), admin.listMultipartUploads(list -> list.bucket(bucket)).uploads());
        assertEquals(List.of(prefix + "a/b", prefix + "c", key), list(s3, bucket, prefix));

        for (String hidden : List.of("private", "missing")) {
            fails("NoSuchKey", () -> get(s3, hidden, "secret"));
            fails("NoSuchKey", () -> s3.copyObject(copy -> copy.sourceBucket(hidden).sourceKey("secret")
                    .destinationBucket(bucket).destinationKey(prefix + "stolen")));
            for (Executable request : List.<Executable>of(() -> list(s3, hidden, ""),
                    () -> put(s3, hidden, "secret", "lost"), () -> put(s3, hidden, "secret/below", "lost"),
                    () -> begin(s3, hidden, "secret"), () -> s3.listMultipartUploads(list -> list.bucket(hidden)),
                    () -> s3.deleteObject(delete -> delete.bucket(hidden).key("secret")),
                    () -> s3.createBucket(create -> create.bucket(hidden)),
                    () -> s3.deleteBucket(delete -> delete.bucket(hidden)))) {
                fails("AccessDenied", request);
            }
        }
        for (String name : List.of("a/b", "c", "large", "missing")) {
            s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
        }
        assertEquals(List.of(), list(s3, bucket, prefix));
        put(s3, bucket, prefix + "again", "the granted directory stays");
        assertEquals("the secret", get(admin, "private", "secret"));
    }

    @Test
    void aGrantOnABucketCoversOnlyThatBucket() throws IOException {
        S3Client s3 = newUser("owner", "/own", Privilege.WRITE);
        assertEquals(List.of("own"), s3.listBuckets().buckets().stream().map(Bucket::name).toList());
        fails("BucketAlreadyOwnedByYou", () -> s3.createBucket(bucket -> bucket.bucket("own")));
        worksOnlyIn(s3, "own", "");
    }

    @Test
    void aGrantInsideABucketCoversOnlyItsPrefix() throws IOException {
        S3Client s3 = newUser("team", "/shared/teams/a", Privilege.WRITE);
        put(admin, "shared", "teams/b", "of others");
        worksOnlyIn(s3, "shared", "teams/a/");
        fails("AccessDenied", () -> list(s3, "shared", "teams/"));
        fails("AccessDenied", () -> put(s3, "shared", "teams/b", "lost"));
        fails("NoSuchKey", () -> get(s3, "shared", "teams/b"));
        fails("NoSuchKey", () -> s3.renameObject(r -> r.bucket("shared").renameSource("teams/b").key("teams/a/b")));
        fails("AccessDenied",
                () -> s3.renameObject(r -> r.bucket("shared").renameSource("teams/a/again").key("teams/b")));
        s3.renameObject(r -> r.bucket("shared").renameSource("teams/a/again").key("teams/a/d/moved"));
        assertEquals(List.of("teams/b AccessDenied"), s3
                .deleteObjects(delete -> delete.bucket("shared")
                        .delete(all -> all.objects(Stream.of("teams/b", "teams/a/d/moved")
                                .map(key -> ObjectIdentifier.builder().key(key).build()).toList())))
                .errors().stream().map(error -> error.key() + " " + error.code()).toList());
        assertEquals(List.of("teams/a/", "teams/b"), list(admin, "shared", ""));
    }

    @Test
    void aUserWithAUidNeedsThePosixPermissions() throws IOException {
        S3Client s3 = newUser("posix", "/", Privilege.WRITE);
        server.namespace().users().setIdentity("posix", new Identity(1000, 1000, Set.of(), 0));
        server.namespace().apply(Change.create(MOUNT, EntryPath.of("/open"), NewInode.directory(0777)), null);
        put(s3, "open", "a/b", "mine");
        assertEquals("mine", get(s3, "open", "a/b"));
        tag(s3, "open", "a/b");
        HeadObjectResponse head = s3.headObject(object -> object.bucket("open").key("a/b"));
        assertTrue(head.contentType().startsWith("text/plain") && head.metadata().isEmpty(), head::toString);
        assertEquals(1, head.tagCount());
        String upload = begin(s3, "open", "parts");
        CompletedPart part = CompletedPart.builder().partNumber(1).eTag(s3
                .uploadPart(put -> put.bucket("open").key("parts").uploadId(upload).partNumber(1),
                        RequestBody.fromString("x"))
                .eTag()).build();
        for (int i = 0; i < 2; i++) {
            s3.completeMultipartUpload(
                    end -> end.bucket("open").key("parts").uploadId(upload)
                            .multipartUpload(parts -> parts.parts(part)));
        }
        assertEquals(1000, server.namespace().stat(MOUNT, EntryPath.of("/open/a/b"), 0).entry().attributes().uid());
        fails("AccessDenied", () -> put(s3, "private", "secret", "lost"));
        server.namespace().apply(Change.of(new Mutation.SetAttr(MOUNT, 0, 0600, 0, null, null, null, null, null))
                .at(EntryPath.of("/open/a/b")), null);
        fails("AccessDenied", () -> get(s3, "open", "a/b"));
    }

    @Test
    void aKeyEndsWithItsRevocationOrItsUser() throws IOException {
        server.createUser("ada", "/", Privilege.READ);
        Users users = server.namespace().users();
        SecuredServer.Key first = server.createKey("ada");
        SecuredServer.Key second = server.createKey("ada");
        Executable withFirst = () -> get(client(first), "private", "secret");
        Executable withSecond = () -> get(client(second), "private", "secret");
        assertDoesNotThrow(withFirst);
        String listed = server.userCommand("ada", "list-keys").expect(0).out();
        assertEquals(3, listed.lines().count(), listed);
        assertTrue(listed.contains(first.id()) && !listed.contains(first.secret()), listed);
        server.userCommand("ada", "create-key", "ada", "--key-file", server.keyFile().toString()).expect(1);
        server.userCommand("gateway", "revoke-key", first.id()).expect(1);
        server.userCommand("ada", "revoke-key", first.id()).expect(0);
        fails("InvalidAccessKeyId", withFirst);
        fails("InvalidAccessKeyId", () -> client(first).listBuckets());

        assertDoesNotThrow(withSecond);
        users.alter("ada", null, null, false);
        fails("InvalidAccessKeyId", withSecond);
        users.alter("ada", null, null, true);
        assertDoesNotThrow(withSecond);
        users.drop("ada");
        server.createUser("ada", "/", Privilege.READ);
        fails("InvalidAccessKeyId", withSecond);
    }

    @Test
    void aSecretIsValidOnlyForS3AndOnlyWithItsKeyFile() throws IOException {
        SecuredServer.Key key = server.createKey("admin");
        String stored = server.namespace().users().find("admin").accessKeys().getLast().verifier();
        for (String login : List.of("admin", key.id(), AccessKey.LOGIN_PREFIX + key.id())) {
            for (String password : List.of(key.secret(), stored)) {
                try (NamespaceClient client = NamespaceClient.connect(server.options(login, password))) {
                    assertEquals(Reason.NOT_AUTHENTICATED,
                            assertThrows(NamespaceException.class, client::mounts).reason());
                }
            }
        }
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER)) {
            fails("SignatureDoesNotMatch", () -> client(new SecuredServer.Key(key.id(), stored)).listBuckets());
            assertTrue(
                    log.messages()
                            .contains("failed S3 login from 127.0.0.1 as \"" + key.id() + "\": the signature is wrong"),
                    log.messages().toString());
        }

        Path other = Files.writeString(directory.resolve("other.key"), "another key file".repeat(2));
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rw-r--r--"));
        assertThrows(IOException.class, () -> KeyFile.read(other));
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rw-------"));
        KeyFile foreign = KeyFile.read(other);
        assertNotEquals(key.secret(), foreign.secret(key.id()));
        String id = foreign.newId();
        server.namespace().users().addAccessKey("admin", id, foreign.verifier(id));
        fails("InvalidAccessKeyId", () -> client(new SecuredServer.Key(id, foreign.secret(id))).listBuckets());
    }

    @Test
    void aGatewayWithoutKeysRejectsWebPages() throws Exception {
        try (S3Server open = S3Server.start(own, MOUNT, contents,
                new S3ServerOptions(S3ServerOptions.onLoopback(0, null).address(), null, null, true));
                HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest.Builder request = HttpRequest
                    .newBuilder(URI.create("http://127.0.0.1:" + open.port() + "/private/secret"));
            assertEquals("the secret", http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body());
            assertEquals(403, http.send(request.header("Origin", "http://example.org").build(),
                    HttpResponse.BodyHandlers.ofString()).statusCode());
        }
    }

    @Test
    void partsFitTheQuotasOfTheirUploader() throws IOException {
        server.namespace().apply(Change.create(MOUNT, EntryPath.of("/owned"), NewInode.directory(0777)), null);
        S3Client s3 = newUser("limited", "/owned", Privilege.WRITE);
        server.namespace().users().setIdentity("limited", new Identity(2000, 3000, Set.of(), 0));
        for (long scope : List.of(QuotaScope.ofUser(2000), QuotaScope.ofGroup(3000))) {
            server.namespace().setQuota(MOUNT, scope, 100, 0);
            putPart(admin, "free", 500);
            putPart(s3, "a", 60);
            fails("QuotaExceeded", () -> putPart(s3, "b/c", 41));
            putPart(s3, "b/c", 40);
            server.namespace().setQuota(MOUNT, scope, 0, 0);
        }
        admin.listMultipartUploads(list -> list.bucket("owned")).uploads().forEach(one -> admin
                .abortMultipartUpload(abort -> abort.bucket("owned").key(one.key()).uploadId(one.uploadId())));
    }

    private static void putPart(S3Client s3, String key, int bytes) {
        String id = begin(s3, "owned", key);
        s3.uploadPart(part -> part.bucket("owned").key(key).uploadId(id).partNumber(1),
                RequestBody.fromBytes(new byte[bytes]));
    }

    @Test
    void aLargeBodyAboveAQuotaWritesNoBlob() throws IOException {
        long bucket = server.namespace()
                .apply(Change.create(MOUNT, EntryPath.of("/tight"), NewInode.directory(0755)), null).entry().inode();
        server.namespace().setQuota(MOUNT, bucket, 100, 0);
        long blobs = EmbeddedNamespace.countBlobs(directory.resolve("blobs"));
        RequestBody body = RequestBody.fromBytes(new byte[(8 << 20) + 1]);
        // This HTTP client drops the body of an error that comes instead of 100 Continue.
        assertEquals(403, assertThrows(AwsServiceException.class,
                () -> admin.putObject(put -> put.bucket("tight").key("a"), body)).statusCode());
        assertTrue(EmbeddedNamespace.countBlobs(directory.resolve("blobs")) <= blobs);
    }

    @Test
    void aReaderDoesNotTakeTheObjectsOfARevokedGrantForMissing() throws IOException {
        S3Client s3 = newUser("job", "/arrays/a", Privilege.READ);
        put(admin, "arrays", "a/zarr.json", "{}");
        put(admin, "arrays", "a/c/0", "chunk");
        put(admin, "arrays", "b/other", "");
        server.namespace().users().grant("job", MOUNT,
                server.namespace().stat(MOUNT, EntryPath.of("/arrays/b"), 0).entry().inode(), Privilege.READ);
        assertEquals("{}", get(s3, "arrays", "a/zarr.json"));
        fails("NoSuchKey", () -> get(s3, "arrays", "a/c/1"));
        server.namespace().users().grant("job", MOUNT,
                server.namespace().stat(MOUNT, EntryPath.of("/arrays/a"), 0).entry().inode(), null);
        fails("AccessDenied", () -> get(s3, "arrays", "a/c/0"));
        fails("AccessDenied", () -> get(s3, "arrays", "a/c/1"));
        fails("NoSuchKey", () -> get(s3, "arrays", "zarr.json"));
    }
}
