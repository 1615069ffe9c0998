package io.nokv.gateway.s3;

import static io.nokv.gateway.SecuredServer.MOUNT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.content.ContentOptions;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.client.NamespaceClientOptions;
import io.nokv.gateway.SecuredServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Multipart uploads into Ada's private directory, while Ben may write the whole mount, and thus the directories of the uploads. */
@Tag(Tier.SYSTEM)
final class PrivateUploadsTest {
    private static final String BUCKET = "team";
    private static final String SECRET = "the secret";
    private static final FileName PART = FileName.of("00001");
    private static final XattrName SEAL = XattrName.of(UploadSeal.XATTR);

    private static SecuredServer server;
    private static NamespaceClient login;
    private static NamespaceClient ofBen;
    private static MountContents contents;
    private static UserKeys keys;
    private static S3Server gateway;
    private static S3Client ada;
    private static S3Client ben;

    private record Upload(String key, String id, String etag) {
        static Upload begin(S3Client s3, String key, String text) {
            return new Upload(key, s3.createMultipartUpload(create -> create.bucket(BUCKET).key(key)).uploadId(), "")
                    .send(s3, text);
        }

        Upload send(S3Client s3, String text) {
            return new Upload(key, id, s3.uploadPart(part -> part.bucket(BUCKET).key(key).uploadId(id).partNumber(1),
                    RequestBody.fromString(text)).eTag());
        }

        /** Completes the upload, and returns the text of its object. */
        String complete(S3Client s3) {
            s3.completeMultipartUpload(end -> end.bucket(BUCKET).key(key).uploadId(id)
                    .multipartUpload(parts -> parts.parts(CompletedPart.builder().partNumber(1).eTag(etag).build())));
            return s3.getObjectAsBytes(get -> get.bucket(BUCKET).key(key)).asUtf8String();
        }

        long directory() {
            return inode("/" + Uploads.DIRECTORY + "/" + id);
        }

        long part() {
            return server.namespace().lookup(MOUNT, directory(), PART, 0).inode();
        }

        Upload withAnotherId() {
            long area = inode("/" + Uploads.DIRECTORY);
            String other = UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString();
            ofBen.apply(new Mutation.Rename(MOUNT, area, FileName.of(id), MOUNT, area, FileName.of(other),
                    Mutation.RenameMode.NO_REPLACE), null);
            return new Upload(key, other, etag);
        }

        Upload redirect(String other) {
            setXattr(directory(), new Xattr(Uploads.TARGET, ("/" + BUCKET + "/" + other).getBytes(UTF_8)));
            return new Upload(other, id, etag);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        server = new SecuredServer(directory,
                MountStorage.NONE.withBlobStore(Files.createDirectory(directory.resolve("blobs")).toString()));
        try (MountContents owner = MountContents.open(server.namespace(), MOUNT, ContentOptions.DEFAULT)) {
            owner.claimStore(false);
        }
        server.namespace().contents().setOption(MOUNT, MountOption.SERVE_BLOBS, true);
        server.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
        server.createUser("ada", "/" + BUCKET, Privilege.WRITE);
        server.createUser("ben", "/", Privilege.WRITE);
        NamespaceClientOptions options = server.options("gateway", SecuredServer.PASSWORD);
        login = NamespaceClient.connect(options);
        ofBen = NamespaceClient.connect(server.options("ben", SecuredServer.PASSWORD));
        contents = MountContents.open(login, MOUNT, ContentOptions.DEFAULT.withAccess(ContentOptions.Access.SERVER));
        keys = new UserKeys(KeyFile.read(server.keyFile()), options);
        gateway = S3Server.start(login, MOUNT, contents, S3ServerOptions.onLoopback(0, keys));
        ada = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), server.createKey("ada"));
        ben = SecuredServer.s3("http://127.0.0.1:" + gateway.port(), server.createKey("ben"));
        try (NamespaceClient ofAda = NamespaceClient.connect(server.options("ada", SecuredServer.PASSWORD))) {
            for (String path : List.of("/team/keys", "/team/moved")) {
                ofAda.apply(Change.create(MOUNT, EntryPath.of(path), NewInode.directory(0700)), null);
            }
        }
    }

    @Test
    void aCopyOfAPrivateFileIsPrivate() {
        ada.putObject(put -> put.bucket(BUCKET).key("diary"), RequestBody.fromString(SECRET));
        server.namespace().apply(
                new Mutation.SetAttr(MOUNT, inode("/team/diary"), 0600, null, null, null, null, null, null), null);
        ada.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("diary").destinationBucket(BUCKET)
                .destinationKey("diary.old"));
        assertEquals(SECRET, ada.getObjectAsBytes(get -> get.bucket(BUCKET).key("diary.old")).asUtf8String());
        fails("AccessDenied", () -> ben.getObjectAsBytes(get -> get.bucket(BUCKET).key("diary.old")));
    }

    @AfterAll
    static void stop() {
        ada.close();
        ben.close();
        gateway.close();
        keys.close();
        contents.close();
        ofBen.close();
        login.close();
        server.close();
    }

    private static long inode(String path) {
        return server.namespace().stat(MOUNT, EntryPath.of(path), 0).entry().inode();
    }

    private static void setXattr(long inode, Xattr xattr) {
        ofBen.apply(new Mutation.SetXattr(MOUNT, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY), null);
    }

    private static void fails(String code, Executable request) {
        AwsServiceException failure = assertThrows(AwsServiceException.class, request);
        assertEquals(code, failure.awsErrorDetails().errorCode(), failure::toString);
    }

    @Test
    void anUploadDoesNotCompleteAtAnotherTarget() {
        Upload upload = Upload.begin(ada, "keys/target", SECRET);
        Upload redirected = upload.redirect("open");
        fails("AccessDenied", () -> redirected.complete(ben));
        fails("AccessDenied", () -> redirected.complete(ada));
        assertEquals(SECRET, redirected.redirect(upload.key).complete(ada));
    }

    @Test
    void anUploadWithoutSealsDoesNotComplete() {
        Upload upload = Upload.begin(ben, "unsealed", "text").withAnotherId();
        ofBen.apply(new Mutation.RemoveXattr(MOUNT, upload.directory(), SEAL), null);
        server.namespace().apply(new Mutation.RemoveXattr(MOUNT, upload.part(), SEAL), null);
        fails("AccessDenied", () -> upload.complete(ben));
    }

    @Test
    void aPartDoesNotCountInAnotherUpload() {
        Upload upload = Upload.begin(ada, "keys/part", SECRET);
        Upload other = Upload.begin(ben, "part", "other");
        ofBen.apply(new Mutation.Unlink(MOUNT, other.directory(), PART), null);
        ofBen.apply(new Mutation.Rename(MOUNT, upload.directory(), PART, MOUNT, other.directory(), PART,
                Mutation.RenameMode.NO_REPLACE), null);
        fails("InvalidPart", () -> new Upload(other.key, other.id, upload.etag).complete(ben));
    }

    @Test
    void aReplacedPartDoesNotCount() {
        Upload upload = Upload.begin(ada, "keys/replaced", SECRET);
        Namespace all = server.namespace();
        List<Xattr> xattrs = all.listXattrs(MOUNT, upload.part(), 0);
        String checksum = all.contents().read(MOUNT, upload.part(), 0, 0, 1, 0).content().checksum();
        ben.putObject(put -> put.bucket(BUCKET).key("other"), RequestBody.fromString("other text"));
        Content other = ofBen.contents().read(MOUNT, inode("/team/other"), 0, 0, 1, 0).content();
        ofBen.apply(new Mutation.Unlink(MOUNT, upload.directory(), PART), null);
        ofBen.transact(List.of(new Mutation.Create(MOUNT, upload.directory(), PART, NewInode.file(0644)),
                new Mutation.WriteContent(MOUNT, Mutation.resultOf(0),
                        new ContentChange.Replace(other.withChecksum(checksum)))),
                null);
        fails("InvalidPart", () -> upload.complete(ada));
        xattrs.forEach(xattr -> setXattr(upload.part(), xattr));
        fails("InvalidPart", () -> upload.complete(ada));
        assertEquals(SECRET, upload.send(ada, SECRET).complete(ada));
    }

    @Test
    void changedMetadataDoesNotReachTheObject() {
        Upload upload = Upload.begin(ada, "keys/described", SECRET);
        setXattr(upload.directory(), new Xattr(XattrName.of("user.added"), new byte[]{'x'}));
        fails("AccessDenied", () -> upload.complete(ada));
    }

    @Test
    void aUserWhoTakesOverTheTargetsPathCanOnlyAbortTheUpload() {
        Upload upload = Upload.begin(ada, "moved/file", SECRET);
        long bucket = inode("/" + BUCKET);
        ofBen.apply(new Mutation.Rename(MOUNT, bucket, FileName.of("moved"), MOUNT, bucket, FileName.of("aside"),
                Mutation.RenameMode.NO_REPLACE), null);
        fails("AccessDenied", () -> upload.complete(ben));
        fails("AccessDenied", () -> upload.send(ben, "other"));
        fails("AccessDenied", () -> ben.listParts(list -> list.bucket(BUCKET).key(upload.key).uploadId(upload.id)));
        ben.abortMultipartUpload(abort -> abort.bucket(BUCKET).key(upload.key).uploadId(upload.id));
        fails("NoSuchUpload", () -> upload.complete(ada));
    }

    @Test
    void anUploadOfAnEarlierReleaseCompletesOnAMountWithoutPrivateFiles() {
        server.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, false);
        try {
            for (boolean isContinued : List.of(false, true)) {
                Upload upload = Upload.begin(ada, "keys/earlier", SECRET);
                for (long inode : List.of(upload.directory(), upload.part())) {
                    server.namespace().apply(new Mutation.RemoveXattr(MOUNT, inode, SEAL), null);
                }
                assertEquals(SECRET, (isContinued ? upload.send(ada, SECRET) : upload).complete(ada));
            }
        } finally {
            server.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
        }
    }

    @Test
    void anotherKeyCompletesAnUploadOnAMountWithoutPrivateFiles() {
        server.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, false);
        try {
            assertEquals("text", Upload.begin(ada, "shared", "text").complete(ben));
        } finally {
            server.namespace().contents().setOption(MOUNT, MountOption.PRIVATE_FILES, true);
        }
    }
}
