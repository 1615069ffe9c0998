package io.nokv.kv.cluster;

import static io.nokv.kv.World.committed;
import static io.nokv.kv.World.key;
import static io.nokv.kv.World.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.KvOptions;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.CommittedChanges;
import io.nokv.kv.store.WriteSet;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Filtered reads of the change log during an upgrade, and sums that need several pages. */
@Tag(Tier.SYSTEM)
class FilteredChangeLogTest {
    private static final int PARTS = 0;
    private static final int COUNT = 1;
    /** A store that counts takes each commit for this many bytes. */
    private static final int WEIGHT_BYTES = 1 << 20;

    /** An annotation is the prefix that the commit concerns. */
    private static final class Format implements ChangeFormat {
        @Override
        public Audience audience(byte[] annotation) {
            return new Audience(List.of(), List.of(), List.of(annotation), true);
        }

        @Override
        public List<byte[]> parts(byte[] annotation, List<byte[]> prefixes) {
            return List.of(annotation);
        }

        @Override
        public Filter filter(Query query) {
            boolean counts = query.kind() == COUNT;
            return new Filter() {
                @Override
                public boolean readsParts() {
                    return !counts;
                }

                @Override
                public List<byte[]> select(byte[] annotation) {
                    return query.prefixes().stream().filter(prefix -> Arrays.equals(prefix, annotation))
                            .map(prefix -> counts ? new byte[WEIGHT_BYTES] : prefix).toList();
                }

                @Override
                public boolean sums() {
                    return counts;
                }

                @Override
                public List<Change> sum(List<Change> selected) {
                    return !counts || selected.isEmpty()
                            ? selected
                            : List.of(new Change(selected.getLast().commitTs(),
                                    new ByteWriter().varint(selected.size()).toBytes()));
                }
            };
        }
    }

    private static void useFormat(MemoryCluster cluster) {
        cluster.nodes().forEach(node -> node.kv().store().useChangeFormat(new Format()));
    }

    private static Timestamp commit(ClusterKv kv, String row, String concerned) {
        try (SafePoint.Hold _ = kv.holdCurrent("a test")) {
            return committed(kv.commit(new WriteSet(kv.readVersion(), List.of(put(row, "")),
                    new Annotation(key(concerned), 1), Topics.NONE), null));
        }
    }

    private static boolean hasCopy(MemoryCluster cluster, Timestamp version) {
        LedRegion region = cluster.leaderOf(key("z")).led(key("z"));
        if (region == null) {
            return false;
        }
        try (CommittedChanges copies = region.changeLog().readParts(version.previous(), Timestamp.MAX.previous())) {
            return copies.next();
        }
    }

    @Test
    void noCommitFromBeforeThePlacementIsMissed() {
        try (MemoryCluster cluster = new MemoryCluster(3, KvOptions.defaults())) {
            cluster.split(key("f"));
            cluster.split(key("t"));
            ClusterKv kv = cluster.node(1).kv().store();
            Timestamp start = kv.readVersion();
            List<Timestamp> committed = new ArrayList<>(List.of(commit(kv, "m", "z")));
            useFormat(cluster);
            Await.until("a commit to be copied", () -> {
                committed.add(commit(kv, "m", "z"));
                return hasCopy(cluster, committed.getFirst());
            });
            List<Timestamp> read = new ArrayList<>();
            try (CommittedChanges changes = kv.changes(new ChangeFormat.Query(PARTS, List.of(key("z"))), start,
                    kv.readVersion())) {
                while (changes.next()) {
                    read.add(changes.commitTs());
                }
            }
            assertEquals(committed, read);
        }
    }

    @Test
    void allStoresSumUpToTheSameVersion() {
        try (MemoryCluster cluster = new MemoryCluster(3, KvOptions.defaults())) {
            useFormat(cluster);
            ClusterKv kv = cluster.node(1).kv().store();
            ChangeFormat.Query query = new ChangeFormat.Query(COUNT, List.of(key("m"), key("z")));
            Await.until("the stores to sum", () -> {
                Timestamp before = kv.readVersion();
                commit(kv, "m", "m");
                try (CommittedChanges changes = kv.changes(query, before, kv.readVersion())) {
                    return changes.next() && changes.annotation().length < WEIGHT_BYTES;
                }
            });
            cluster.split(key("t"));
            cluster.lead(key("m"), cluster.node(2));
            cluster.lead(key("z"), cluster.node(3));
            Timestamp start = kv.readVersion();
            List<Timestamp> committed = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                String row = i % 3 == 0 ? "z" : "m";
                committed.add(commit(kv, row, row));
            }
            int pages = 0;
            long counted = 0;
            try (CommittedChanges changes = kv.changes(query, start, kv.readVersion())) {
                while (changes.next()) {
                    counted += new ByteReader(changes.annotation()).varint();
                    if (changes.isConsistent()) {
                        pages++;
                        assertEquals(committed.indexOf(changes.commitTs()) + 1, counted);
                    }
                }
            }
            assertEquals(committed.size(), counted);
            assertTrue(pages > 1, pages + " pages");
        }
    }
}
