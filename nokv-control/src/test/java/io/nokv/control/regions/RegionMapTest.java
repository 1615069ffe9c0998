package io.nokv.control.regions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.control.route.Route;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionMapTest {
    private static RegionDescriptor region(long id, int from, int to, long version) {
        return new RegionDescriptor(id,
                new KeyRange(from == 0 ? new byte[0] : new byte[]{(byte) from}, to == 0 ? null : new byte[]{(byte) to}),
                new RegionEpoch(version, 1), List.of(new Peer(id, 1)));
    }

    private static void permute(List<RegionDescriptor> chosen, List<RegionDescriptor> left,
            List<RegionDescriptor> expected) {
        if (left.isEmpty()) {
            RegionMap map = new RegionMap();
            chosen.forEach(region -> map.put(region, _ -> {}));
            assertEquals(expected, map.all().stream().map(Route::region).toList(), chosen::toString);
        }
        for (RegionDescriptor next : left) {
            List<RegionDescriptor> longer = new ArrayList<>(chosen);
            longer.add(next);
            permute(longer, left.stream().filter(other -> !other.equals(next)).toList(), expected);
        }
    }

    @Test
    void reportsOfSplitsAndMergesGiveTheSameRoutesInEveryOrder() {
        List<RegionDescriptor> last = List.of(region(1, 0, 5, 2), region(2, 5, 0, 4));
        permute(List.of(), List.of(region(1, 0, 0, 1), last.get(0), region(2, 5, 0, 2), region(2, 5, 7, 3),
                region(3, 7, 0, 3), last.get(1)), last);
        assertTrue(RegionMap.isWhole(last));
        assertFalse(RegionMap.isWhole(last.subList(0, 1)));
    }

    @Test
    void aDeposedLeaderDoesNotReplaceItsSuccessor() {
        RegionMap map = new RegionMap();
        map.put(region(1, 0, 0, 1), _ -> {});
        assertTrue(map.setLeader(1, 2, 8));
        assertFalse(map.setLeader(1, 3, 7));
        assertEquals(2, map.find(new Boundary(new byte[]{9})).leader());
    }
}
