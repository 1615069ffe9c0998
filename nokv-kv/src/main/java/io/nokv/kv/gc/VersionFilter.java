package io.nokv.kv.gc;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.lsm.CompactionFilter;
import io.nokv.lsm.Family;
import io.nokv.raft.region.KeyRange;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Drops the records below the safe point that no readable version sees, while family WRITE is rewritten.
 *
 * <p>What it must not do: drop a visible deletion (older versions of the key may lie in tables this compaction does not see, and
 * would come back), or drop the record of a long value (the value would be left behind). Both are reported to the
 * {@link GarbageSweeper}, which sees the whole key. So is everything else when the rows have copies on other machines: a version that one
 * copy lacks is not deleted on the others, and comes back there with the deletion that hid it gone.
 */
public final class VersionFilter implements CompactionFilter {
    private static final Pass KEEP_ALL = (_, _) -> true;

    /**
     * Somebody who knows the safe point of the rows in {@code range}.
     *
     * @param drops whether the rows have no copies, which must not differ; if they have, all garbage is reported
     */
    private record Owner(KeyRange range, SafePoint safePoint, GarbageSweeper sweeper, boolean drops) {}

    /** Empty until there is one, because an engine may compact while its store is being opened. */
    private final ConcurrentSkipListMap<byte[], Owner> owners = new ConcurrentSkipListMap<>(Bytes.ORDER);

    /** Ends what {@link #start} began. */
    public interface Work {
        /** Nothing is dropped in the range any more, until somebody else begins. */
        void stop();
    }

    /**
     * From now on versions of the rows in {@code range} may be dropped.
     *
     * @param range in keys of the engine; not that of anybody else
     * @param alone whether the rows have no copies, which must not differ; if they have, all garbage goes to {@code reportTo}
     */
    public Work start(KeyRange range, SafePoint by, GarbageSweeper reportTo, boolean alone) {
        Owner owner = new Owner(range, by, reportTo, alone);
        owners.put(range.from(), owner);
        return () -> owners.remove(range.from(), owner);
    }

    @Override
    public boolean looksAt(Family family) {
        return family == Family.WRITE;
    }

    @Override
    public Pass begin(Family family, boolean bottommost) {
        if (family != Family.WRITE || owners.isEmpty()) {
            return KEEP_ALL;
        }
        TreeMap<byte[], VersionPass> passes = new TreeMap<>(Bytes.ORDER);
        owners.forEach((from, owner) -> passes.put(from, new VersionPass(owner, bottommost)));
        if (passes.size() == 1 && passes.firstEntry().getValue().range.equals(KeyRange.ALL)) {
            return passes.firstEntry().getValue();
        }
        return new Pass() {
            @Override
            public boolean keep(byte[] key, byte[] value) {
                Map.Entry<byte[], VersionPass> pass = passes.floorEntry(key);
                return pass == null || !pass.getValue().range.contains(key) || pass.getValue().keep(key, value);
            }

            @Override
            public void finish() {
                passes.values().forEach(Pass::finish);
            }
        };
    }

    /** Returns a pass over all records of its keys, which drops nothing and reports all garbage. */
    static Pass reporting(SafePoint by, GarbageSweeper reportTo) {
        return new VersionPass(new Owner(KeyRange.ALL, by, reportTo, false), true);
    }

    private static final class VersionPass implements Pass {
        private final KeyRange range;
        private final ReadableVersions readable;
        private final long safePoint;
        private final long oldest;
        private final boolean bottommost;
        private final GarbageSweeper sweeper;
        private final boolean drops;

        /** The last stored key at or below the safe point; null at first. */
        private byte[] last;
        /** The last version of that user key. The true successor of the next record may be older, in a table that this pass does not see. */
        private long replacedAt;
        /** Whether the oldest record of the key so far that stays is a deletion, which then hides nothing. */
        private boolean endsAbsent;

        VersionPass(Owner owner, boolean bottommost) {
            this.range = owner.range;
            this.drops = owner.drops;
            this.readable = owner.safePoint.readable();
            this.safePoint = readable.safePoint().value();
            this.oldest = readable.oldest().value();
            this.bottommost = bottommost;
            this.sweeper = owner.sweeper;
        }

        @Override
        public boolean mayDrop(byte[] array, int offset, int length) {
            return length < VersionedKey.TIMESTAMP_BYTES + 2
                    || VersionedKey.timestampValue(array, offset + length) <= safePoint;
        }

        @Override
        public boolean keep(byte[] key, byte[] value) {
            long commitTs = VersionedKey.timestampValue(key);
            if (commitTs > safePoint) {
                return true;
            }
            if (last == null || !VersionedKey.sameUserKey(last, key)) {
                finish();
                replacedAt = Long.MAX_VALUE;
            }
            last = key;
            WriteRecord record = WriteRecord.decode(commitTs, value);
            ReadableVersions.Use use = readable.useOf(record, replacedAt);
            replacedAt = record.isVersion() ? commitTs : replacedAt;
            if (use == ReadableVersions.Use.NONE) {
                boolean drop = drops && !(record.isVersion() && record.isLong());
                if (!drop) {
                    sweeper.report(VersionedKey.userKeyOf(key));
                }
                return !drop;
            }
            endsAbsent = bottommost && use == ReadableVersions.Use.ABSENCE;
            if (commitTs <= oldest) {
                // No older record can stay.
                finish();
            }
            return true;
        }

        @Override
        public void finish() {
            if (endsAbsent) {
                sweeper.report(VersionedKey.userKeyOf(last));
                endsAbsent = false;
            }
        }
    }
}
