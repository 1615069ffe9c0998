package io.nokv.raft.store.host;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.state.Counters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Frees the disk space of replicas that have left the store. Their rows are deleted by range, and compaction would reach them only by chance. The
 * reclaimer keeps no list: it measures the key ranges that no replica has, so a restart loses nothing.
 */
final class SpaceReclaimer {
    private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());
    private static final int TICKS_BETWEEN_CHECKS = 20;
    /** A compaction also flushes the memtables, so it waits for this much garbage, or for a share of the free space. */
    private static final long MAX_GARBAGE_BYTES = 64L << 20;
    private static final int FREE_SPACE_DIVISOR = 16;
    /** Sizes are rounded up to blocks, so a smaller gap may have no garbage at all. */
    private static final long MIN_GAP_BYTES = 256L << 10;

    private record Gap(Family family, Range range, long bytes) {}

    private final RaftStoreSetup setup;
    private final RegionTable table;
    private final Counters counters;
    private volatile boolean running;
    /** These belong to the ticking task and, while {@link #running}, to the reclaiming one. */
    private long ticks;
    private long measuredAtChanges = -1;
    private List<Gap> gaps = List.of();

    SpaceReclaimer(RaftStoreSetup setup, RegionTable table, Counters counters) {
        this.setup = setup;
        this.table = table;
        this.counters = counters;
    }

    /** Called once a tick by one task. */
    void tick() {
        if (++ticks % TICKS_BETWEEN_CHECKS != 0 || running) {
            return;
        }
        long changes = counters.removed.sum() + counters.snapshotsInstalled.sum();
        if (changes != measuredAtChanges || !gaps.isEmpty()) {
            running = true;
            setup.ports().scheduler().execute("raft-reclaim", () -> {
                try {
                    reclaim(changes);
                } catch (NokvException e) {
                    LOG.log(System.Logger.Level.DEBUG, "cannot free the disk space of removed region replicas yet", e);
                } finally {
                    running = false;
                }
            });
        }
    }

    private void reclaim(long changes) {
        if (changes != measuredAtChanges) {
            gaps = measure();
            measuredAtChanges = changes;
        }
        long garbage = gaps.stream().mapToLong(Gap::bytes).sum();
        if (garbage > 0
                && garbage >= Math.min(MAX_GARBAGE_BYTES, setup.ports().vfs().freeBytes() / FREE_SPACE_DIVISOR)) {
            gaps.forEach(gap -> setup.engine().compact(gap.family, gap.range));
            gaps = List.of();
        }
    }

    private List<Gap> measure() {
        List<KeyRange> held = table.hosted().stream().map(HostedRegion::record).filter(Objects::nonNull)
                .map(record -> record.region().range()).sorted(Comparator.comparing(KeyRange::from, Bytes.ORDER))
                .toList();
        List<Gap> found = new ArrayList<>();
        byte[] from = Bytes.EMPTY;
        for (KeyRange range : held) {
            if (Bytes.ORDER.compare(from, range.from()) < 0) {
                measure(new Range(from, range.from()), found);
            }
            from = range.to();
            if (from == null) {
                return found;
            }
        }
        measure(new Range(from, null), found);
        return found;
    }

    private void measure(Range range, List<Gap> into) {
        setup.applier().families().stream().sorted()
                .map(family -> new Gap(family, range, setup.engine().approximateBytes(family, range)))
                .filter(gap -> gap.bytes >= MIN_GAP_BYTES).forEach(into::add);
    }
}
