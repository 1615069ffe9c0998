package io.nokv.cluster.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The choice of replicas for a recovery. Nodes 4 and 5 are lost. */
class RecoveryLayoutTest {
    /** A replica of the keys from {@code from} to {@code to}; an empty {@code to} is the end. */
    private static NodeReport.Replica replica(String from, String to, long rangeVersion, long index, long... voters) {
        RegionDescriptor region = new RegionDescriptor(1 + from.hashCode(),
                new KeyRange(from.getBytes(StandardCharsets.UTF_8),
                        to.isEmpty() ? null : to.getBytes(StandardCharsets.UTF_8)),
                new RegionEpoch(rangeVersion, 1), LongStream.of(voters).mapToObj(id -> new Peer(id, id)).toList());
        return new NodeReport.Replica(HexFormat.of().formatHex(region.encode()), 6, index, true, 10);
    }

    private static NodeReport node(long id, long completeVersion, NodeReport.Replica... replicas) {
        return new NodeReport("c", id, "d" + id, Map.of(id, "h:" + id, 4L, "h:4", 5L, "h:5"), 0, 100 * id,
                completeVersion, List.of(replicas));
    }

    private static RecoveryLayout layout(boolean keepLaterCommits, NodeReport... reports) {
        return RecoveryLayout.of(RecoveryPlan.of(List.of(reports), keepLaterCommits, 7));
    }

    private static List<String> placement(RecoveryLayout layout) {
        return layout.regions().stream().map(region -> region.range() + " " + region.peers().getFirst().storeId())
                .toList();
    }

    private static void assertRejected(String why, NodeReport... reports) {
        String message = assertThrows(NokvException.class, () -> layout(false, reports)).getMessage();
        assertTrue(message.contains(why), message);
    }

    @Test
    void theCutIsTheNewestVersionThatEveryRangeHas() {
        RecoveryLayout layout = layout(false, node(1, 90, replica("", "m", 2, 9, 1, 2, 4)),
                node(2, 30, replica("", "m", 2, 9, 1, 2, 4)), node(3, 50, replica("m", "", 2, 9, 3, 4, 5)));
        assertEquals(new Timestamp(50), layout.cut());
        assertEquals(new Timestamp(300), layout.timestamps());
        assertEquals(List.of("[, m) 1", "[m, end) 3"), placement(layout));
        assertEquals(1, layout.damaged().size());
    }

    @Test
    void aReplicaFromBeforeASplitFillsOnlyWhatNewerOnesLack() {
        NodeReport[] reports = {node(1, 20, replica("", "", 1, 99, 1, 4, 5)),
                node(2, 50, replica("g", "p", 3, 6, 2, 4, 5)), node(3, 50, replica("g", "p", 3, 7, 3, 4, 5))};
        assertEquals(List.of("[, g) 1", "[g, p) 3", "[p, end) 1"), placement(layout(true, reports)));
        assertEquals(Timestamp.MAX, layout(true, reports).cut());
        assertEquals(List.of("[, end) 1"), placement(layout(false, reports)));
    }

    @Test
    void anUnsafeOrNeedlessRecoveryIsRejected() {
        NodeReport first = node(1, 50, replica("", "m", 2, 9, 1, 4, 5));
        assertRejected("no report contains a replica", first);
        assertRejected("same node", first, first);
        assertRejected("different clusters", first, new NodeReport("other", 2, "d", Map.of(), 0, 0, 0, List.of()));
        assertRejected("--keep-later-commits", first, node(2, 0, replica("m", "", 2, 9, 2, 4, 5)));
        // The first replica has collected the history below version 10.
        assertRejected("--keep-later-commits", first, node(2, 9, replica("m", "", 2, 9, 2, 4, 5)));
        assertRejected("every region has a majority", node(1, 50, replica("", "", 1, 9, 1, 2, 4)),
                node(2, 50, replica("", "", 1, 9, 1, 2, 4)));
    }
}
