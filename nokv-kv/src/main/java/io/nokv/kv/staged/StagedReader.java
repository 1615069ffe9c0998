package io.nokv.kv.staged;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.KeyValues;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.client.SnapshotReader;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.percolator.SegmentBody;
import io.nokv.kv.store.StoredRow;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A reader that shows committed segments over the stored versions, until the segments are resolved. Thread-safe. */
final class StagedReader implements RowReader {
    private final StagedWrites staged;
    private final SnapshotReader stored;
    private final List<SegmentGroup> visible;
    private final Engine applied;

    /** @param applied the engine that {@code stored} scans */
    StagedReader(StagedWrites staged, SnapshotReader stored, List<SegmentGroup> visible, Engine applied) {
        this.staged = staged;
        this.stored = stored;
        this.visible = visible;
        this.applied = applied;
    }

    @Override
    public Timestamp at() {
        return stored.at();
    }

    @Override
    public @Nullable StoredRow get(byte[] key) {
        WriteRecord version = staged.versionAt(key, at());
        return version == null ? stored.get(key) : stored.rowOf(key, version);
    }

    @Override
    public List<StoredRow> multiGet(List<byte[]> sortedKeys) {
        List<StoredRow> rows = new ArrayList<>(sortedKeys.size());
        sortedKeys.forEach(key -> rows.add(get(key)));
        return rows;
    }

    @Override
    public Rows scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        KeyRange range = new KeyRange(from, to);
        return visible.stream().allMatch(group -> group.first(range, reverse) == null)
                ? stored.scan(from, to, reverse)
                : new Scan(range, reverse);
    }

    /** A scan in parts. Each part ends with the nearest segment, so it needs at most one segment of each group. */
    private final class Scan implements Rows {
        private final boolean reverse;
        private final Comparator<byte[]> order;
        /** The range after the open part; null if there is none. */
        private @Nullable KeyRange rest;
        private final TreeMap<byte[], WriteRecord> versions;
        private Rows part;
        /** The key of the next stored row of the part; null at its end. */
        private byte @Nullable [] storedKey;
        private boolean storedTaken;
        private byte[] key = Bytes.EMPTY;
        /** The current row if it is staged; null if it is the stored one. */
        private @Nullable StoredRow row;

        Scan(KeyRange range, boolean reverse) {
            this.reverse = reverse;
            this.order = reverse ? Bytes.ORDER.reversed() : Bytes.ORDER;
            this.versions = new TreeMap<>(order);
            this.part = open(range);
        }

        private Rows open(KeyRange range) {
            Map<SegmentGroup, Segment> nearest = new LinkedHashMap<>();
            KeyRange next = range;
            for (SegmentGroup group : visible) {
                Segment segment = group.first(next, reverse);
                if (segment != null) {
                    nearest.put(group, segment);
                    next = next.intersect(reverse
                            ? new KeyRange(segment.header.first(), null)
                            : new KeyRange(Bytes.EMPTY, Bytes.successor(segment.header.last())));
                }
            }
            KeyRange covered = next;
            // The bodies come first: if one is gone, the cursor that is opened afterwards has its versions.
            nearest.forEach((group, segment) -> load(group, segment, covered));
            rest = covered.equals(range)
                    ? null
                    : reverse ? new KeyRange(range.from(), covered.from()) : new KeyRange(covered.to(), range.to());
            storedTaken = true;
            return stored.scan(covered.from(), covered.to(), reverse);
        }

        private void load(SegmentGroup group, Segment segment, KeyRange range) {
            SegmentBody body = staged.bodyForReader(segment, applied);
            if (body != null) {
                body.versions(group.startTs, Objects.requireNonNull(group.commitTs())).stream()
                        .filter(version -> range.contains(version.key()))
                        .forEach(version -> versions.put(version.key(), version.record()));
            }
        }

        @Override
        public boolean next() {
            while (true) {
                if (storedTaken) {
                    storedKey = part.next() ? part.key() : null;
                    storedTaken = false;
                }
                if (!versions.isEmpty() && (storedKey == null || order.compare(versions.firstKey(), storedKey) <= 0)) {
                    Map.Entry<byte[], WriteRecord> version = versions.pollFirstEntry();
                    key = version.getKey();
                    storedTaken = Arrays.equals(key, storedKey);
                    row = stored.rowOf(key, version.getValue());
                    if (row != null) {
                        return true;
                    }
                } else if (storedKey != null) {
                    key = storedKey;
                    row = null;
                    storedTaken = true;
                    return true;
                } else if (rest == null) {
                    return false;
                } else {
                    part.close();
                    part = open(rest);
                }
            }
        }

        /** Takes stored rows in blocks while no staged row lies ahead in this part. */
        @Override
        public void take(byte[] prefix, KeyValues into) {
            if (versions.isEmpty() && storedTaken && row == null) {
                part.take(prefix, into);
            } else {
                into.truncate(0);
            }
        }

        @Override
        public boolean skipTo(byte[] target) {
            KeyRange beyond = rest;
            if (reverse) {
                return false;
            }
            versions.headMap(target).clear();
            if (beyond != null && Bytes.ORDER.compare(target, beyond.from()) >= 0) {
                KeyRange ahead = new KeyRange(target.clone(), beyond.to());
                rest = ahead.isEmpty() ? null : ahead;
                storedKey = null;
                storedTaken = false;
            } else if (storedKey != null && Bytes.ORDER.compare(storedKey, target) < 0) {
                part.skipTo(target);
                storedTaken = true;
            }
            return true;
        }

        @Override
        public byte[] key() {
            return key.clone();
        }

        @Override
        public byte[] value() {
            return row == null ? part.value() : row.value().clone();
        }

        @Override
        public Timestamp commitTs() {
            return row == null ? part.commitTs() : row.commitTs();
        }

        @Override
        public void close() {
            rest = null;
            versions.clear();
            part.close();
        }
    }
}
