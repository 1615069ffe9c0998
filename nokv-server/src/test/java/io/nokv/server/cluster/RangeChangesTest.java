package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.TopologyOutcome;
import org.junit.jupiter.api.Test;

class RangeChangesTest {
    private static String refused(RegionRefusal why) {
        return RangeChanges.reason(new TopologyOutcome.Refused(why), "the region of mount m", "cut");
    }

    @Test
    void operatorsHearWhyARegionIsNotCut() {
        assertEquals("no node leads the region of mount m", refused(new RegionRefusal.NotLeader(1, 0)));
        assertEquals("the region of mount m cannot be cut yet: another cut under way",
                refused(new RegionRefusal.Overloaded(1, "another cut under way")));
        assertEquals("the region of mount m was not cut: transactions over several regions are not over yet",
                RangeChanges.reason(
                        new TopologyOutcome.Rejected("transactions over several regions are not over yet"),
                        "the region of mount m", "cut"));
    }
}
