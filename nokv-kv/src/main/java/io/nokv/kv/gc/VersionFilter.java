package io.nokv.kv.gc;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.lsm.CompactionFilter;
import io.nokv.lsm.Family;
import io.nokv.raft.region.KeyRange;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Drops superseded versions and evidence below the safe point while family WRITE is rewritten.
 *
 * <p>What it must not do: drop a deletion (older versions of the key may lie in tables this compaction does not see, and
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
        return (key, value) -> {
            Map.Entry<byte[], VersionPass> pass = passes.floorEntry(key);
            return pass == null || !pass.getValue().range.contains(key) || pass.getValue().keep(key, value);
        };
    }

    private static final class VersionPass implements Pass {
        private final KeyRange range;
        private final long safePoint;
        private final boolean bottommost;
        private final GarbageSweeper sweeper;
        private final boolean drops;

        /** The stored key before; null at first. */
        private byte[] last;

        /** Whether the version of this key that a reader at the safe point sees has come. */
        private boolean sawVisible;

        VersionPass(Owner owner, boolean bottommost) {
            this.range = owner.range;
            this.drops = owner.drops;
            this.safePoint = owner.safePoint.get().value();
            this.bottommost = bottommost;
            this.sweeper = owner.sweeper;
        }

        @Override
        public boolean keep(byte[] key, byte[] value) {
            if (last == null || !VersionedKey.sameUserKey(last, key)) {
                sawVisible = false;
            }
            last = key;
            long commitTs = VersionedKey.timestampValue(key);
            if (commitTs > safePoint) {
                return true;
            }
            WriteRecord record = WriteRecord.decode(commitTs, value);
            if (!record.isVersion() || sawVisible) {
                boolean drop = drops && !(record.isVersion() && record.isLong());
                if (!drop) {
                    sweeper.report(VersionedKey.userKeyOf(key));
                }
                return !drop;
            }
            sawVisible = true;
            if (bottommost && !record.isPresentAt(safePoint >>> Timestamp.LOGICAL_BITS)) {
                sweeper.report(VersionedKey.userKeyOf(key));
            }
            return true;
        }
    }
}
