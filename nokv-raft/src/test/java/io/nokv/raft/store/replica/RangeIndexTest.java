package io.nokv.raft.store.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.raft.region.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RangeIndexTest {
    private final RangeIndex index = new RangeIndex();

    private static KeyRange range(int from, int to) {
        return new KeyRange(new byte[]{(byte) from}, new byte[]{(byte) to});
    }

    @Test
    void findsTheRegionsThatShareAKeyWithARange() {
        index.put(7, range(10, 20));
        index.put(5, range(20, 130));
        index.put(6, new KeyRange(new byte[]{(byte) 200}, null));
        assertEquals(List.of(), index.overlapping(range(0, 10)));
        assertEquals(List.of(7L, 5L), index.overlapping(range(19, 21)));
        assertEquals(List.of(5L), index.overlapping(range(20, 200)));
        assertEquals(List.of(), index.overlapping(range(130, 200)));
        assertEquals(List.of(6L), index.overlapping(range(250, 251)));
    }

    @Test
    void followsASplitAndAMerge() {
        index.put(1, range(10, 30));
        index.put(2, range(10, 20));
        assertEquals(List.of(1L, 2L), index.overlapping(range(10, 11)));
        index.put(1, range(20, 30));
        assertEquals(List.of(2L), index.overlapping(range(10, 11)));
        index.put(2, range(10, 30));
        index.remove(1);
        assertEquals(List.of(2L), index.overlapping(range(25, 26)));
    }
}
