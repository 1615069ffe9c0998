package io.nokv.gateway.s3;

import static io.nokv.gateway.EmbeddedNamespace.MOUNT;
import static io.nokv.gateway.s3.GatewayFixture.fails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.testing.Tier;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.S3Object;

/** S3 requests on entries that have symlinks, attributes or quotas from other clients. */
@Tag(Tier.SYSTEM)
class S3SharedTreeTest {
    private static GatewayFixture t;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        t = new GatewayFixture(directory);
    }

    @AfterAll
    static void stop() {
        t.close();
    }

    private static void symlink(String path, String target) {
        t.own.apply(Change.create(MOUNT, EntryPath.of(path), NewInode.symlink(target.getBytes(UTF_8))), null);
    }

    private static List<String> list(String bucket, String prefix) {
        return t.s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix).maxKeys(1)).contents().stream()
                .map(S3Object::key).toList();
    }

    private static String begin(String bucket, String key) {
        return t.s3.createMultipartUpload(create -> create.bucket(bucket).key(key)).uploadId();
    }

    private static void part(String bucket, String key, String id, int number, int bytes) {
        t.s3.uploadPart(part -> part.bucket(bucket).key(key).uploadId(id).partNumber(number),
                RequestBody.fromBytes(new byte[bytes]));
    }

    @Test
    void aMovedPrefixKeepsTheBytesOfItsSymlinks() {
        t.bucket("moves", "base", "tmp/config", "done/config", "tmp/1/own", "tmp/2/own", "done/late");
        symlink("/moves/tmp/1/config", "../config");
        fails("InvalidRequest", () -> t.rename("moves", "tmp/1/", "done/1/"));
        fails("InvalidRequest", () -> t.rename("moves", "tmp/1/", "new/1/"));
        t.rename("moves", "tmp/1/", "tmp/3/");
        assertEquals("tmp/config", t.get("moves", "tmp/3/config"));
        Map.of("a", "../../base", "b", "./own", "c", "../2/own", "d", "/moves/base", "e", "../late")
                .forEach((name, target) -> symlink("/moves/tmp/2/" + name, target));
        t.rename("moves", "tmp/2/", "done/2/");
        assertEquals(List.of("base", "tmp/2/own", "tmp/2/own", "base", "done/late", "tmp/2/own"),
                list("moves", "done/2/").stream().map(key -> t.get("moves", key)).toList());
    }

    @Test
    void aPrefixBehindASymlinkListsItsReadableKeys() {
        t.bucket("through", "v7/a", "v7/sub/b", "v7/sub/c", "empty/");
        symlink("/through/latest", "v7");
        symlink("/through/loop", "loop");
        assertEquals(List.of("latest/a", "latest/sub/b", "latest/sub/c"), list("through", "latest/"));
        assertEquals(List.of("latest/sub/c"), list("through", "latest/sub/c"));
        assertEquals(List.of("empty/"), list("through", "empty/"));
        for (String prefix : List.of("loop/", "latest/a/", "latest//", "/", "../", "v7/x", "none/")) {
            assertEquals(List.of(), list("through", prefix), prefix);
        }
    }

    @Test
    void anObjectAndItsPartsCountForTheOwnerOfTheirDirectory() {
        t.bucket("hers");
        t.own.apply(new Mutation.SetAttr(MOUNT, t.inode("/hers"), null, 70, 71, null, null, null, null), null);
        t.put("hers", "a/b", "x");
        Attributes stored = t.own.getAttr(MOUNT, t.inode("/hers/a/b"), 0);
        assertEquals(List.of(70, 71, 0644), List.of(stored.uid(), stored.gid(), stored.mode()));
        t.s3.deleteObject(delete -> delete.bucket("hers").key("a/b"));
        assertEquals(List.of(), list("hers", ""));

        t.server.namespace().setQuota(MOUNT, QuotaScope.ofUser(70), 100, 0);
        String id = begin("hers", "c/d");
        fails("QuotaExceeded", () -> part("hers", "c/d", id, 1, 101));
        t.s3.abortMultipartUpload(abort -> abort.bucket("hers").key("c/d").uploadId(id));
        t.server.namespace().setQuota(MOUNT, QuotaScope.ofUser(70), 0, 0);
    }

    @Test
    void aListingNeverShowsAnotherKey() {
        t.bucket("control", "a\1", "ab");
        // As with S3, a parser of XML 1.0 rejects the character.
        assertThrows(SdkClientException.class, () -> list("control", ""));
        assertEquals("a\1",
                t.s3.listObjectsV2(list -> list.bucket("control").encodingType("url")).contents().getFirst().key());
    }

    @Test
    void aCopyKeepsBinaryAttributes() {
        t.bucket("binary", "a");
        byte[] digest = {(byte) 0xff, 0, (byte) 0xc3, 'x'};
        List<XattrName> names = List.of(XattrName.of("user.digest"), XattrName.of("s3.tag.digest"));
        names.forEach(name -> t.own
                .apply(new Mutation.SetXattr(MOUNT, t.inode("/binary/a"), name, digest, Mutation.XattrMode.ANY), null));
        t.s3.copyObject(
                copy -> copy.sourceBucket("binary").sourceKey("a").destinationBucket("binary").destinationKey("b"));
        names.forEach(name -> assertArrayEquals(digest, t.own.getXattr(MOUNT, t.inode("/binary/b"), name, 0)));
    }

    @Test
    void theMetadataOfAMarkerIsReplaced() {
        t.bucket("markers");
        for (String name : List.of("old", "new")) {
            t.s3.putObject(put -> put.bucket("markers").key("d/").metadata(Map.of(name, "1")), RequestBody.empty());
        }
        t.put("markers", "d/", "");
        assertEquals(Map.of("new", "1"), t.head("markers", "d/").metadata());
    }

    @Test
    void anUploadEndsWithItsBucket() {
        t.bucket("reused");
        String id = begin("reused", "secret");
        part("reused", "secret", id, 1, 10);
        t.s3.deleteBucket(delete -> delete.bucket("reused"));
        t.bucket("reused");
        assertEquals(List.of(), t.s3.listMultipartUploads(list -> list.bucket("reused")).uploads());
        fails("NoSuchUpload", () -> t.s3.listParts(list -> list.bucket("reused").key("secret").uploadId(id)));
    }

    @Test
    void thePartsBelowAQuotaFitItsLimit() {
        t.bucket("limited", "team/");
        t.server.namespace().setQuota(MOUNT, t.inode("/limited/team"), 100, 0);
        part("limited", "free", begin("limited", "free"), 1, 500);
        String first = begin("limited", "team/new/a");
        String second = begin("limited", "team/b");
        part("limited", "team/new/a", first, 1, 60);
        part("limited", "team/new/a", first, 1, 60);
        fails("QuotaExceeded", () -> part("limited", "team/new/a", first, 2, 41));
        fails("QuotaExceeded", () -> part("limited", "team/b", second, 1, 41));
        t.s3.abortMultipartUpload(abort -> abort.bucket("limited").key("team/new/a").uploadId(first));
        part("limited", "team/b", second, 1, 100);
    }

    private static List<String> versions(String bucket, String prefix) {
        return t.s3.listObjectVersionsPaginator(list -> list.bucket(bucket).prefix(prefix).maxKeys(1)).versions()
                .stream()
                .map(one -> t.s3.getObjectAsBytes(get -> get.bucket(bucket).key(one.key()).versionId(one.versionId()))
                        .asUtf8String())
                .toList();
    }

    @Test
    void theVersionsOfASymlinkAreThoseOfItsTarget() {
        t.bucket("linked", "a");
        symlink("/linked/link", "a");
        t.server.namespace().snapshotSubtree(MOUNT, t.inode("/linked"), "");
        assertEquals(List.of("a"), versions("linked", "link"));
        t.put("linked", "a", "new");
        assertEquals(List.of("new", "a"), versions("linked", "link"));
    }

    @Test
    void versionsAreListedThroughASymlink() {
        t.bucket("history", "v1/a", "v1/b", "v1/c", "v2/a");
        symlink("/history/latest", "v1");
        t.server.namespace().snapshotSubtree(MOUNT, t.inode("/history"), "");
        t.own.apply(Change.unlink(MOUNT, EntryPath.of("/history/latest")), null);
        symlink("/history/latest", "v2");
        assertEquals(List.of("v2/a", "v1/a", "v1/b", "v1/c"), versions("history", "latest/"));
    }

    @Test
    void noListedVersionHasTheBytesOfAnotherBucket() {
        t.bucket("blue", "a");
        t.bucket("green");
        t.put("green", "a", "first");
        t.server.namespace().snapshotSubtree(MOUNT, t.inode("/green"), "");
        t.put("green", "a", "second");
        t.own.apply(Change.rename(MOUNT, EntryPath.of("/green"), EntryPath.of("/blue"), Mutation.RenameMode.EXCHANGE),
                null);
        assertEquals(List.of("second"), versions("blue", ""));
    }

    @Test
    void aBodyMustHaveItsDecodedLength() {
        Request framed = new Request("PUT", "/b/k", null, new TreeMap<>(),
                new TreeMap<>(Map.of("content-length", "13", "content-encoding", "aws-chunked",
                        "x-amz-decoded-content-length", "3")),
                new ByteArrayInputStream("3\r\nabc\r\n0\r\n\r\n".getBytes(UTF_8)));
        assertThrows(S3Exception.class, () -> PayloadBody.of(framed, null).readAllBytes());
    }
}
