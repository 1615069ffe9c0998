package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups that store a mount's indexes of open files, uploads and drops. The anchor of a row is the first group of its region, so writing the index
 * involves no further region. The mount's settings in the root region list the anchors other than group 0; data format 3 listed them in group 0. A split moves no index row, and {@link AnchorCleaner} unlists the anchors of merged
 * regions. Thread-safe.
 */
public final class Anchors {
    /** The value of a listed anchor that is being removed. Readers still visit it, and a writer lists it again. */
    static final byte[] LEAVING = NumberRecord.encode(RowKind.ANCHOR, 0);

    private final TxnRunner runner;
    /** For each mount, the anchors that are known to be listed, with the versions of their rows. */
    private final Map<Long, TopicCache<Map<Long, Long>>> listed = new ConcurrentHashMap<>();

    public Anchors(TxnRunner runner) {
        this.runner = runner;
    }

    static long of(TxnRunner runner, long mount, byte[] key) {
        RowKey.Place start = RowKey.place(runner.leadership().regionStart(key));
        return start == null || start.mount() != mount ? Keys.MOUNT_GROUP : Inodes.group(start.directory());
    }

    public Use in(Txn txn) {
        return new Use(txn);
    }

    /** The anchors that one transaction writes to. Not thread-safe. */
    public final class Use {
        private final Txn txn;
        private @Nullable Set<RowKey.Anchor> used;

        private Use(Txn txn) {
            this.txn = txn;
        }

        /** Returns the anchor for the row of {@code key}. */
        public long of(long mount, byte[] key) {
            long anchor = Anchors.of(runner, mount, key);
            if (anchor != Keys.MOUNT_GROUP) {
                used = used == null ? new LinkedHashSet<>() : used;
                used.add(new RowKey.Anchor(mount, anchor));
            }
            return anchor;
        }

        /** Lists the new anchors, and makes the commit fail if the removal of another one starts. Call just before the commit. */
        public void prepareCommit() {
            if (used != null && !txn.isReadOnly()) {
                used.forEach(anchor -> require(anchor.mount(), anchor.group()));
            }
        }

        private void require(long mount, long anchor) {
            long topic = Topic.ANCHORS.of(mount);
            Map<Long, Long> known = listed.computeIfAbsent(mount, _ -> new TopicCache<>(runner, topic))
                    .get(txn.version(), ConcurrentHashMap::new);
            Long listedAt = known.get(anchor);
            if (listedAt == null || listedAt > txn.version()) {
                byte[] key = Keys.rootAnchor(mount, anchor);
                View.Versioned row = txn.getVersioned(key);
                if (row == null || row.version() == 0 || Arrays.equals(row.value(), LEAVING)) {
                    txn.put(key, MarkerRecord.encode(RowKind.ANCHOR));
                    Topic.NEW_ANCHORS.announce(txn, mount);
                    return;
                }
                known.put(anchor, row.version());
            }
            txn.checkByTopic(() -> Keys.rootAnchor(mount, anchor), topic);
        }
    }

    /** Throws CORRUPTION unless {@code value} is that of an anchor's row. */
    public static void verify(byte[] value) {
        if (!Arrays.equals(value, LEAVING)) {
            MarkerRecord.verify(value, RowKind.ANCHOR);
        }
    }

    public static List<Long> all(View view, long mount) {
        Set<Long> anchors = new TreeSet<>(List.of(Keys.MOUNT_GROUP));
        for (byte[] prefix : List.of(Keys.settings(mount, RowKind.ANCHOR),
                Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.ANCHOR))) {
            PrefixScan.forEach(view, prefix, (key, _) -> anchors.add(((RowKey.Anchor) RowKey.parse(key)).group()));
        }
        return List.copyOf(anchors);
    }
}
