package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.gateway.SecuredServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** The owners, modes, ACLs, quotas and headers of entries that S3 and other clients both change. */
@Tag(Tier.SYSTEM)
class S3ProtectionTest {
    private static final String BUCKET = "shared";
    /** user::rw-, user:7:r--, group::---, mask::r--, other::--- */
    private static final byte[] ACL = HexFormat.of().parseHex("02000000" + "01000600ffffffff" + "0200040007000000"
            + "04000000ffffffff" + "10000400ffffffff" + "20000000ffffffff");

    @TempDir
    static Path directory;
    private static SecuredServer server;
    private static Namespace namespace;
    private static MountContents contents;
    private static UserKeys keys;
    private static S3Server gateway;
    private static S3Client admin;
    /** The client of a user with the uid and gid 1000. */
    private static S3Client ada;

    @BeforeAll
    static void start() throws IOException {
        server = new SecuredServer(directory,
                MountStorage.NONE.withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
        namespace = server.namespace();
        // The administrator prepares files for other uids, which would otherwise be private to the administrator.
        namespace.contents().setOption(MOUNT, MountOption.PRIVATE_FILES, false);
        contents = MountContents.open(namespace, MOUNT, ContentOptions.DEFAULT);
        keys = new UserKeys(KeyFile.read(server.keyFile()), server.options("gateway", SecuredServer.PASSWORD));
        gateway = S3Server.start(namespace, MOUNT, contents, S3ServerOptions.onLoopback(0, keys));
        server.createUser("ada", "/", Privilege.WRITE);
        server.namespace().users().setIdentity("ada", new Identity(1000, 1000, Set.of(), 0));
        admin = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), server.createKey("admin"));
        ada = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), server.createKey("ada"));
        namespace.apply(Change.create(MOUNT, EntryPath.of("/" + BUCKET), NewInode.directory(0777)), null);
    }

    @AfterAll
    static void stop() {
        gateway.close();
        keys.close();
        contents.close();
        server.close();
    }

    private static void put(S3Client s3, String key) {
        s3.putObject(put -> put.bucket(BUCKET).key(key), RequestBody.fromString(key.endsWith("/") ? "" : "bytes"));
    }

    private static void delete(S3Client s3, String key) {
        s3.deleteObject(delete -> delete.bucket(BUCKET).key(key));
    }

    private static void upload(String key) {
        String id = admin.createMultipartUpload(create -> create.bucket(BUCKET).key(key)).uploadId();
        String etag = admin.uploadPart(part -> part.bucket(BUCKET).key(key).uploadId(id).partNumber(1),
                RequestBody.fromString("part")).eTag();
        admin.completeMultipartUpload(end -> end.bucket(BUCKET).key(key).uploadId(id)
                .multipartUpload(parts -> parts.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
    }

    private static long inode(String key) {
        return namespace.stat(MOUNT, EntryPath.of("/" + BUCKET + "/" + key), 0).entry().inode();
    }

    private static void assertMissing(String key) {
        assertEquals(Reason.NOT_FOUND, assertThrows(NamespaceException.class, () -> inode(key)).reason());
    }

    /** Sets the mode, uid and gid in the format of {@link #protection}. */
    private static void protect(String key, String protection) {
        String[] parts = protection.split("[ :]", -1);
        namespace.apply(new Mutation.SetAttr(MOUNT, inode(key), Integer.parseInt(parts[0], 8),
                Integer.valueOf(parts[1]), Integer.valueOf(parts[2]), null, null, null, null), null);
    }

    private static String protection(String key) {
        Attributes a = namespace.getAttr(MOUNT, inode(key), 0);
        return "%o %d:%d".formatted(a.mode(), a.uid(), a.gid());
    }

    private static void setXattr(String key, String name, byte[] value) {
        namespace.apply(new Mutation.SetXattr(MOUNT, inode(key), XattrName.of(name), value, Mutation.XattrMode.ANY),
                null);
    }

    @ParameterizedTest
    @CsvSource({"mode", "owner", "group", "acl", "label", "quota", "grant", "snapshot"})
    void anEmptiedDirectoryStaysIfItHasMoreThanItsName(String kind) {
        put(admin, kind + "/");
        long inode = inode(kind);
        switch (kind) {
            case "mode" -> protect(kind, "700 0:0");
            case "owner" -> protect(kind, "755 1001:0");
            case "group" -> protect(kind, "755 0:1001");
            case "acl" -> setXattr(kind, "system.posix_acl_default", ACL);
            case "label" -> setXattr(kind, "user.project", new byte[]{'x'});
            case "quota" -> namespace.setQuota(MOUNT, inode, 1_000, 0);
            case "grant" -> server.createUser("guest", "/" + BUCKET + "/" + kind, Privilege.READ);
            default -> namespace.snapshotSubtree(MOUNT, inode, "v1");
        }
        put(admin, kind + "/plain/one");
        delete(admin, kind + "/plain/one");
        assertMissing(kind + "/plain");
        put(admin, kind + "/two");
        assertEquals(List.of(), admin.deleteObjects(delete -> delete.bucket(BUCKET)
                .delete(all -> all.objects(ObjectIdentifier.builder().key(kind + "/two").build()))).errors());
        assertEquals(inode, inode(kind));
        delete(admin, kind + "/");
        if (kind.equals("label")) {
            assertMissing(kind); // The attribute is the metadata of the deleted marker.
        } else {
            assertEquals(inode, inode(kind));
        }
    }

    @Test
    void aBucketWithoutObjectsIsDeletedWithTheDirectoriesThatStayed() {
        namespace.apply(Change.create(MOUNT, EntryPath.of("/mounted/a/b/f"), NewInode.file(0664))
                .creatingParents(NewInode.directory(0775)), null);
        admin.putObject(put -> put.bucket("mounted").key("marker/"), RequestBody.empty());
        for (String key : List.of("a/b/f", "marker/")) {
            assertEquals("BucketNotEmpty", assertThrows(AwsServiceException.class,
                    () -> admin.deleteBucket(bucket -> bucket.bucket("mounted"))).awsErrorDetails().errorCode());
            admin.deleteObject(delete -> delete.bucket("mounted").key(key));
        }
        admin.deleteBucket(bucket -> bucket.bucket("mounted"));
        assertThrows(NamespaceException.class, () -> namespace.stat(MOUNT, EntryPath.of("/mounted"), 0));
    }

    @Test
    void anEmptiedDirectoryDisappearsIfTheSameUserWouldRecreateIt() {
        put(admin, "inherits/");
        protect("inherits", "2777 0:50");
        byte[] searchable = ACL.clone();
        searchable[6] = 7;
        setXattr("inherits", "system.posix_acl_default", searchable);
        for (S3Client user : List.of(ada, admin)) {
            put(user, "inherits/marked/");
            put(user, "inherits/marked/implied/one");
            delete(user, "inherits/marked/implied/one");
            assertMissing("inherits/marked");
        }
        put(ada, "inherits/own/one");
        delete(admin, "inherits/own/one");
        assertEquals("2740 1000:50", protection("inherits/own"));
    }

    @Test
    void theDirectoryOfUploadsKeepsItsQuota() {
        long uploads = namespace
                .apply(Change.create(MOUNT, EntryPath.of("/" + Uploads.DIRECTORY), NewInode.directory(0700)), null)
                .entry().inode();
        namespace.setQuota(MOUNT, uploads, 1_000, 0);
        upload("limited");
        assertEquals(1_000, namespace.quota(MOUNT, uploads).limitBytes());
    }

    @ParameterizedTest
    @CsvSource({"put", "copy", "self-copy", "multipart"})
    void aReplacedFileKeepsItsProtection(String key) {
        put(admin, "source");
        put(admin, key);
        protect(key, "4600 1001:1002");
        setXattr(key, "system.posix_acl_access", ACL);
        switch (key) {
            case "put" -> put(admin, key);
            case "multipart" -> upload(key);
            default -> admin.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey(key.equals("copy") ? "source" : key)
                    .destinationBucket(BUCKET).destinationKey(key).metadataDirective("REPLACE"));
        }
        assertEquals("640 1001:1002", protection(key));
        assertArrayEquals(ACL, namespace.getXattr(MOUNT, inode(key), XattrName.of("system.posix_acl_access"), 0));
    }

    /** A user who may replace a file, but not write it, cannot attribute bytes to its owner or group. */
    @ParameterizedTest
    @CsvSource({"600 1000:1000, 600 1000:1000", "400 1000:7, 400 1000:7", "660 1001:1000, 660 1001:1000",
            "640 1001:1000, 640 1000:1000", "660 1001:1001, 600 1000:1000", "664 0:0, 644 1000:1000",
            "604 0:7, 600 1000:1000"})
    void aUserWithAUidExposesNoFileByReplacingIt(String before, String after) {
        put(admin, before);
        protect(before, before);
        put(ada, before);
        assertEquals(after, protection(before));
    }

    @ParameterizedTest
    @CsvSource({"replaced", "appended", "resized", "punched", "copied"})
    void headersAboutBytesEndWithThem(String key) throws IOException {
        Map<String, String> metadata = Map.of("mtime", "1700000000", "md5chksum", "digest", "label", "cat");
        (key.equals("appended") ? ada : admin).putObject(put -> put.bucket(BUCKET).key(key).metadata(metadata)
                .contentEncoding("br").contentType("text/csv"), RequestBody.fromString("old"));
        protect(key, "600 0:0");
        HeadObjectResponse before = admin.headObject(head -> head.bucket(BUCKET).key(key));
        assertEquals(metadata, before.metadata());
        assertEquals("br", before.contentEncoding());
        long inode = inode(key);
        Content other = Content.inline(new byte[]{'n', 'e', 'w'});
        switch (key) {
            case "appended" -> {
                try (OutputStream out = contents.append(inode)) {
                    out.write('+');
                }
            }
            case "resized" ->
                namespace.apply(new Mutation.SetAttr(MOUNT, inode, null, null, null, 1L, null, null, null), null);
            case "punched" ->
                namespace.apply(new Mutation.WriteContent(MOUNT, inode, new ContentChange.Punch(0, 1)), null);
            case "copied" -> namespace.transact(
                    MountContents.replace(MOUNT, inode, other.withChecksum("etag:" + "0".repeat(32))), null);
            default -> namespace.transact(MountContents.replace(MOUNT, inode, other), null);
        }
        HeadObjectResponse after = admin.headObject(head -> head.bucket(BUCKET).key(key));
        assertEquals(Map.of("label", "cat"), after.metadata());
        assertNull(after.contentEncoding());
        assertEquals("text/csv", after.contentType());
    }

    /** A file with many extents gets them back after its attributes. */
    @ParameterizedTest
    @CsvSource({"1", "100"})
    void aRollbackRestoresTheHeadersWithTheBytes(int extentCount) {
        String key = "rollback" + extentCount + "/f";
        put(admin, key);
        long inode = inode(key);
        Extent bytes = namespace.contents().read(MOUNT, inode, 0, 0, 1, 0).content().extents().getFirst();
        long top = inode("rollback" + extentCount);
        long version = 0;
        for (int shift : List.of(0, 1)) {
            namespace.transact(MountContents.replace(MOUNT, inode, Content.ofExtents(1_000,
                    IntStream.range(0, extentCount).mapToObj(i -> bytes.at(10L * i + shift)).toList())
                    .withChecksum("etag:" + shift)), null);
            setXattr(key, "s3.content-encoding", new byte[]{'b', 'r'});
            version = version == 0 ? namespace.snapshotSubtree(MOUNT, top, "before").readVersion() : version;
        }
        namespace.restoreSubtree(MOUNT, top, version, RestoreResult.Missing.REFUSE, _ -> {});
        assertEquals("br", admin.headObject(head -> head.bucket(BUCKET).key(key)).contentEncoding());
    }

    @Test
    void anAttributeThatCameWithNoUploadStays() {
        put(admin, "own");
        namespace.transact(MountContents.replace(MOUNT, inode("own"), Content.inline(new byte[1])), null);
        setXattr("own", "user.mtime", new byte[]{'1'});
        namespace.transact(MountContents.replace(MOUNT, inode("own"), Content.inline(new byte[2])), null);
        assertEquals(Map.of("mtime", "1"), admin.headObject(head -> head.bucket(BUCKET).key("own")).metadata());
    }

    @Test
    void metadataKeepsItsSpaces() {
        Map<String, String> metadata = Map.of("title", "two  spaces");
        admin.putObject(put -> put.bucket(BUCKET).key("spaces").metadata(metadata), RequestBody.empty());
        assertEquals(metadata, admin.headObject(head -> head.bucket(BUCKET).key("spaces")).metadata());
    }

    @Test
    void aNewKeyInheritsTheGroupOfASetgidDirectory() {
        put(admin, "team/");
        protect("team", "2775 0:50");
        put(admin, "team/a/b");
        upload("team/parts");
        assertEquals(List.of("2755 0:50", "644 0:50", "644 0:50"),
                List.of(protection("team/a"), protection("team/a/b"), protection("team/parts")));
    }
}
