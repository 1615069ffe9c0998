package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KeyPosition;
import io.nokv.proto.fsmeta.v1.InodeRange;
import io.nokv.raft.region.KeyRange;
import io.nokv.server.config.ClusterSection;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeHintsTest {
    private static final long MOUNT = 2;
    private static final long DIRECTORY = Inodes.directory(77);

    private static List<Long> inodes(byte[] from, byte[] to) {
        InodeRange range = NodeHints.inodesOf(MOUNT, new KeyRange(from, to));
        return range == null ? null : List.of(range.getFirst(), range.getLast());
    }

    @Test
    void aDirectoryBelongsToTheRegionOfItsCounters() {
        byte[] start = KeyPosition.startOfDirectory(MOUNT, DIRECTORY).key();
        byte[] inside = KeyPosition.near(Keys.dentry(MOUNT, DIRECTORY, FileName.of("f"))).key();
        byte[] after = KeyPosition.near(Keys.xattrs(MOUNT, DIRECTORY + 1)).key();
        assertEquals(List.of(0L, Long.MAX_VALUE), inodes(Bytes.EMPTY, null));
        assertEquals(List.of(0L, DIRECTORY - 1), inodes(KeyPosition.startOfMount(MOUNT).key(), start));
        assertNull(inodes(start, inside));
        assertEquals(List.of(DIRECTORY, DIRECTORY + Inodes.SEQ_MASK), inodes(inside, after));
        assertEquals(List.of(Inodes.directory(78), Long.MAX_VALUE),
                inodes(after, KeyPosition.startOfMount(MOUNT + 1).key()));
        assertNull(inodes(Bytes.EMPTY, KeyPosition.startOfMount(MOUNT).key()));
        assertNull(inodes(KeyPosition.startOfMount(MOUNT + 1).key(), null));
    }

    @Test
    void aNodeThatListensEverywhereIsNamedByItsClusterAddress() {
        assertEquals("nokv-1.invalid:8090", ClusterSection.advertised("nokv-1.invalid:7300", "0.0.0.0:8090"));
        assertEquals("[::1]:8090", ClusterSection.advertised("[::1]:7300", ":::8090"));
        assertEquals("127.0.0.2:8090", ClusterSection.advertised("nokv-1.invalid:7300", "127.0.0.2:8090"));
        assertEquals("", ClusterSection.advertised("nokv-1.invalid:7300", ""));
    }
}
