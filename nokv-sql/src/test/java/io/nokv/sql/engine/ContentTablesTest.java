package io.nokv.sql.engine;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.exec.TestStore;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The tables {@code contents} and {@code extents}, and the effect of SQL's changes on references. */
class ContentTablesTest {
    private static void create(SqlUnderTest sql, long parent, String name, Content content) {
        sql.fs.apply(new Mutation.WriteContent(MOUNT, sql.fs.file(parent, name), new ContentChange.Replace(content)));
    }

    @Test
    void tablesShowContentsAndStatementsDropReferences() {
        try (SqlUnderTest sql = SqlUnderTest.open(TestStore.KV)) {
            List<BlobId> blobs = sql.fs.namespace().contents().beginUploads(MOUNT, 0, 3, 0).blobs();
            create(sql, ROOT, "large", Content.ofExtents(2_000,
                    LongStream.range(0, 2_000).mapToObj(i -> new Extent(i, 1, blobs.get(0), 2 * i)).toList()));
            create(sql, ROOT, "small", Content.ofExtents(9, List.of(new Extent(4, 5, blobs.get(1), 0))));
            create(sql, ROOT, "remote", Content.ofLocation(7, "s3://b/k").withChecksum("etag"));
            create(sql, sql.fs.mkdir(ROOT, "d"), "trashed",
                    Content.ofExtents(1, List.of(new Extent(0, 1, blobs.get(2), 0))));
            sql.fs.apply(new Mutation.RemoveSubtree(MOUNT, ROOT, FileName.of("d")));

            assertEquals(3L, sql.value("SELECT count(*) FROM contents"));
            assertEquals(2_001L, sql.value("SELECT count(*) FROM extents"));
            assertEquals("/remote s3://b/k etag", sql.value("SELECT f.path || ' ' || c.location || ' ' || c.checksum"
                    + " FROM files f JOIN contents c ON c.inode = f.inode WHERE c.kind = 'LOCATION'"));
            assertEquals(3_998L, sql
                    .value("SELECT blob_offset FROM extents WHERE inode = INODE_OF('/large') AND file_offset = 1999"));
            assertEquals(blobs.get(1).toString(), sql.value("SELECT x.blob_id FROM entries e JOIN extents x"
                    + " ON x.inode = e.inode WHERE e.name = 'small' AND x.length = 5"));

            assertEquals(4L, sql.value("UPDATE entries SET size = 4 WHERE name = 'small' RETURNING size"));
            assertEquals("/large", sql.value("DELETE FROM files WHERE path = '/large' RETURNING path"));
            assertEquals(0L, sql.value("SELECT count(*) FROM extents"));
            TestStore.KV.collect(sql.fs);
            sql.fs.namespace().collectBlobs();
            assertEquals(Set.copyOf(blobs.subList(0, 2)),
                    Set.copyOf(sql.fs.namespace().contents().released(MOUNT, null, 10)));
        }
    }
}
