package io.nokv.kv.replica;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.LocalKv;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.TopologyOutcome;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three nodes that run, whichever of them leads a region. */
final class ThreeNodes implements AutoCloseable {
    final List<Node> all = new ArrayList<>();
    private final Set<FailureCode> passing;
    final Node.Links links = new Node.Links();

    /** @param passing failures after which the next leader is asked */
    ThreeNodes(FailureCode... passing) {
        this.passing = Set.of(passing);
        for (long id = 1; id <= 3; id++) {
            all.add(new Node(id, 3, links));
        }
        all.forEach(Node::start);
    }

    /** Does it on the node that leads {@code region}, again with the next one when the leadership moves; returns the node. */
    Node on(long region, Function<LocalKv, ?> action) {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
        while (System.nanoTime() < end) {
            for (Node node : all) {
                LocalKv kv = node.led.get(region);
                try {
                    if (kv != null) {
                        kv.readVersion();
                        action.apply(kv);
                        return node;
                    }
                } catch (NokvException e) {
                    if (!passing.contains(e.code())) {
                        throw e;
                    }
                }
            }
            links.awaitNews();
        }
        throw new AssertionError("nobody leads region " + region);
    }

    /** What the leader of {@code region} says. */
    ReplicaKv.Position position(long region, Timestamp wanted) {
        ReplicaKv.Position[] position = new ReplicaKv.Position[1];
        on(region, kv -> position[0] = kv.position(wanted));
        return position[0];
    }

    /** Cuts a region at user keys, and returns the ids of its parts. Again while another node leads it by now, or a transaction is not over. */
    List<Long> cut(long region, String... keys) {
        List<byte[]> at = Stream.of(keys).map(key -> key.getBytes(StandardCharsets.UTF_8)).toList();
        TopologyOutcome outcome;
        do {
            outcome = on(region, _ -> null).leaderships.cut(region, at, (_, _) -> true);
        } while (outcome instanceof TopologyOutcome.Rejected || outcome instanceof TopologyOutcome.Refused);
        return assertInstanceOf(TopologyOutcome.Done.class, outcome).regions().stream().map(RegionDescriptor::id)
                .toList();
    }

    /** Merges a region into the one before it, and waits until that is led with all rows. */
    void merge(long source, long target) {
        KeyRange[] range = new KeyRange[1];
        TopologyOutcome outcome;
        do {
            outcome = on(source, kv -> range[0] = kv.range()).leaderships.merge(source, target);
        } while (outcome instanceof TopologyOutcome.Rejected || outcome instanceof TopologyOutcome.Refused);
        assertInstanceOf(TopologyOutcome.Done.class, outcome);
        on(target, kv -> {
            if (!kv.range().contains(range[0].from())) {
                throw new NokvException(FailureCode.OVERLOADED, "the leader has not begun again");
            }
            return null;
        });
    }

    @Override
    public void close() {
        all.forEach(Node::kill);
    }
}
