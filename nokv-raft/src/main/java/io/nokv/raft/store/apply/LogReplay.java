package io.nokv.raft.store.apply;

import io.nokv.base.port.Scheduler;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.core.Entry;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.state.Command;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies the unapplied end of a stopped store's Raft logs to a copy of its engine. The last acknowledged writes are usually there, because a follower
 * learns of a commit after the client does. Entries that were never committed are applied too, so the copy must not rejoin its Raft groups.
 */
public final class LogReplay {
    private static final System.Logger LOG = System.getLogger("io.nokv.raft.store");
    private static final long READ_BYTES = 4 << 20;
    private static final long FETCH_NANOS = 1_000_000L;

    /** The last entry that the copy of a region has. */
    public record Position(long term, long index) {}

    private final RaftLogs logs;
    private final Engine copy;
    private final Applier applier;
    private final Scheduler scheduler;
    private volatile @Nullable RuntimeException readFailure;

    private LogReplay(RaftLogs logs, Engine copy, Applier applier, Scheduler scheduler) {
        this.logs = logs;
        this.copy = copy;
        this.applier = applier;
        this.scheduler = scheduler;
    }

    /**
     * Applies the writes of each region up to its first split or merge. A damaged log is skipped with a warning.
     *
     * @param engine of the stopped store, opened with {@code logs}
     * @param copy a checkpoint of {@code engine}
     * @return how far each region has come, by id
     */
    public static Map<Long, Position> run(Engine engine, RaftLogs logs, Engine copy, Applier applier,
            Scheduler scheduler) {
        LogReplay replay = new LogReplay(logs, copy, applier, scheduler);
        logs.open(engine, new RaftLogs.Listener() {
            @Override
            public void fetched(long region) {
                // The reader polls.
            }

            @Override
            public void compactionWanted(long region) {
                // Nothing is appended here.
            }

            @Override
            public void failed(long region, RuntimeException cause) {
                replay.readFailure = cause;
            }
        });
        Map<Long, Position> positions = new TreeMap<>();
        RaftStore.regionsIn(copy).forEach(region -> positions.put(region.id(), replay.replay(region.id())));
        return positions;
    }

    private Position replay(long id) {
        StoreKeys.Applied applied = StoreKeys.Applied.decode(copy.get(Family.LOCAL, StoreKeys.applied(id), null));
        Position position = new Position(applied.term(), applied.index());
        String damage = logs.damage(id);
        if (damage != null) {
            LOG.log(System.Logger.Level.WARNING,
                    "the log of region " + id + " is damaged and is not replayed: " + damage);
            return position;
        }
        RegionRecord record = RegionRecord.decode(copy.get(Family.LOCAL, StoreKeys.record(id), null));
        long last = logs.restore(id, applied.index(), applied.term(), record.membership()).log().lastIndex();
        while (position.index < last && record.frozen() == null) {
            for (Entry entry : read(id, position.index + 1, last)) {
                if (!apply(record.region(), entry)) {
                    return position;
                }
                position = new Position(entry.term(), entry.index());
            }
        }
        return position;
    }

    private List<Entry> read(long id, long from, long to) {
        while (true) {
            List<Entry> entries = logs.entries(id, from, to, READ_BYTES);
            RuntimeException failure = readFailure;
            if (failure != null) {
                throw failure;
            }
            if (!entries.isEmpty()) {
                return entries;
            }
            scheduler.pause(FETCH_NANOS);
        }
    }

    /** Returns false at an entry that changes the region's range or version. */
    private boolean apply(RegionDescriptor region, Entry entry) {
        if (entry.kind() != Entry.Kind.COMMAND) {
            return true;
        }
        Command command = Command.decode(entry.data());
        if (!command.isFor(region.epoch())) {
            return true;
        }
        if (!(command instanceof Command.Write write)) {
            return false;
        }
        WriteBatch batch = new WriteBatch();
        applier.apply(region, entry.term(), entry.index(), write.command(), batch,
                new PendingReader(copy, batch, () -> {}));
        if (!batch.isEmpty()) {
            copy.write(batch, Durability.FSYNC);
        }
        return true;
    }
}
