package io.nokv.raft.store.install;

import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Ingest;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.core.Message;
import io.nokv.raft.core.Restored;
import io.nokv.raft.core.Snapshot;
import io.nokv.raft.membership.Membership;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.SnapshotTransfer;
import io.nokv.raft.store.apply.ApplyFlow;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.replica.StoreHealth;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.ExecutionLog;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;
import io.nokv.raft.store.state.StoreRules;
import io.nokv.raft.store.state.Tombstone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Brings a snapshot here: fetched beside everything, then, with the replica at rest, its rows and how far they go in one step
 * of the engine, then the replica starts on them as after a crash that came before its log began anew.
 */
public final class SnapshotInstaller {
    private final Engine engine;
    private final RaftLogs logs;
    private final Scheduler scheduler;
    private final Applier applier;
    private final ApplyObserver observer;
    private final SnapshotTransfer transfer;
    private final long ownStoreId;
    private final StoreRules rules;
    private final Counters counters;
    private final ExecutionLog executionLog;
    private final StoreHealth health;
    private final RegionTable table;
    private final ApplyFlow apply;

    public SnapshotInstaller(RaftStoreSetup setup, StoreRules rules, Counters counters, ExecutionLog executionLog,
            StoreHealth health, RegionTable table, ApplyFlow apply) {
        this.engine = setup.engine();
        this.logs = setup.logs();
        this.scheduler = setup.ports().scheduler();
        this.applier = setup.applier();
        this.observer = setup.observer();
        this.transfer = setup.transfer();
        this.ownStoreId = setup.storeId();
        this.rules = rules;
        this.counters = counters;
        this.executionLog = executionLog;
        this.health = health;
        this.table = table;
        this.apply = apply;
    }

    /** {@code done} hears on the region's loop whether the snapshot was installed. */
    public void install(HostedRegion region, long fromStore, Message.InstallSnapshot install, Consumer<Boolean> done) {
        SnapshotMaker.Data data = SnapshotMaker.Data.decode(install.snapshot().data());
        if (isRangeTaken(region, data.record())) {
            // Fetching it would occupy a transfer slot that the region in the way may need in order to learn of its split.
            counters.snapshotsRefused.increment();
            region.loop.post(() -> done.accept(false));
            return;
        }
        transfer.fetch(fromStore, data.offer()).whenDone((directory, failure) -> region.loop.post(() -> {
            if (failure != null) {
                counters.snapshotsFailed.increment();
                executionLog.noted("fetch", region.id, failure);
                done.accept(false);
            } else {
                arrived(region, install, data, directory, done);
            }
        }));
    }

    /** Returns whether {@link #isWelcome} would reject the snapshot now, because another region here has a part of its range. */
    private boolean isRangeTaken(HostedRegion region, RegionRecord record) {
        return table.overlapping(record.region().range()).stream().filter(other -> other.id != region.id)
                .map(HostedRegion::record)
                .anyMatch(other -> other != null && overlap(other.region(), record.region())
                        && (other.frozen() == null || other.frozen().targetId() != region.id));
    }

    /** On the loop: the replica rests from now on. */
    private void arrived(HostedRegion region, Message.InstallSnapshot install, SnapshotMaker.Data data,
            String directory,
            Consumer<Boolean> done) {
        boolean wanted = region.replica() == null
                ? region.state() == RegionStatus.State.WAITING
                : region.replica().committed() < install.snapshot().index();
        if (!wanted) {
            transfer.discard(directory);
            done.accept(true);
            return;
        }
        region.opening(table.nextLife());
        apply.step(() -> {
            List<AppliedRegion> merged = takesOver(region, data.record());
            if (!isWelcome(region, install.to(), data.record(), merged)) {
                counters.snapshotsRefused.increment();
                transfer.discard(directory);
                back(region);
                region.loop.post(() -> done.accept(false));
                return;
            }
            // From here on nobody else can have the range.
            AppliedRegion before = apply.regions().get(region.id);
            if (before != null) {
                before.ended = true;
            }
            for (AppliedRegion source : merged) {
                source.ended = true;
                apply.regions().remove(source.id);
                table.bury(source.id, tombstone(source));
            }
            AppliedRegion machine = new AppliedRegion(region, table.nextLife(), data.record(),
                    new StoreKeys.Applied(install.snapshot().index(), install.snapshot().term()));
            machine.arriving = true;
            apply.regions().put(region.id, machine);
            scheduler.execute("raft-install",
                    () -> ingest(machine, before, merged, install, directory, done));
        });
    }

    /** The replica goes on as it was. On the apply flow. */
    private void back(HostedRegion region) {
        AppliedRegion before = apply.regions().get(region.id);
        if (before == null) {
            region.loop.post(() -> table.forget(region));
            return;
        }
        AppliedRegion again = new AppliedRegion(region, table.nextLife(), before.record,
                new StoreKeys.Applied(before.index, before.term));
        before.ended = true;
        apply.regions().put(region.id, again);
        table.open(again, new StoreKeys.Applied(again.index, again.term), false, null);
    }

    /**
     * The regions here that the snapshot shows to be parts of its region. All replicas of a region are frozen before it is taken
     * over, so one that is not frozen for it has merely not heard of a split.
     */
    private List<AppliedRegion> takesOver(HostedRegion region, RegionRecord record) {
        List<AppliedRegion> out = new ArrayList<>();
        for (AppliedRegion other : apply.regions().values()) {
            if (other.id != region.id && !other.arriving && overlap(other.region(), record.region())
                    && other.record.frozen() != null
                    && other.record.frozen().targetId() == region.id
                    && other.region().epoch().version() < record.region().epoch().version()) {
                out.add(other);
            }
        }
        return out;
    }

    private static Tombstone tombstone(AppliedRegion merged) {
        return new Tombstone(merged.owner.peerId(), true, merged.region());
    }

    private boolean isWelcome(HostedRegion region, long peer, RegionRecord record,
            List<AppliedRegion> merged) {
        Tombstone tombstone = table.tombstone(region.id);
        AppliedRegion before = apply.regions().get(region.id);
        if (tombstone != null && !tombstone.admits(peer, record.region().epoch().confVersion())
                || before != null && before.ended && before.owner.state() == RegionStatus.State.STOPPED
                || before != null && isFrozenAlike(before.record, record)
                || record.region().peerOn(ownStoreId) == null) {
            return false;
        }
        for (AppliedRegion other : apply.regions().values()) {
            if (other.id != region.id && !merged.contains(other) && overlap(other.region(), record.region())) {
                return false;
            }
        }
        return true;
    }

    /**
     * A frozen region has all that counts, and may be taken over at any moment: nothing is brought here then. Once it is turned
     * back, a snapshot shows that.
     */
    private static boolean isFrozenAlike(RegionRecord here, RegionRecord there) {
        return here.frozen() != null && there.frozen() != null && here.frozen().atIndex() == there.frozen().atIndex();
    }

    private static boolean overlap(RegionDescriptor one, RegionDescriptor other) {
        return !one.range().intersect(other.range()).isEmpty();
    }

    /** On a flow of its own; waits. */
    private void ingest(AppliedRegion machine, AppliedRegion before, List<AppliedRegion> merged,
            Message.InstallSnapshot install,
            String directory, Consumer<Boolean> done) {
        HostedRegion region = machine.owner;
        Snapshot snapshot = install.snapshot();
        try {
            RegionRecord record = machine.record;
            Invariant.check(record.membership().equals(snapshot.membership()), "a snapshot has one membership", record);
            if (!rules.snapshotBringsItsMembership() && before != null) {
                Membership old = before.record.membership();
                record = record.with(record.region().withPeers(before.region().peers(), record.region().epoch()), old);
                machine.record = record;
            }
            WriteBatch beside = new WriteBatch().put(Family.LOCAL, StoreKeys.record(region.id), record.encode()).put(
                    Family.LOCAL, StoreKeys.applied(region.id),
                    new StoreKeys.Applied(machine.index, machine.term).encode());
            for (AppliedRegion source : merged) {
                beside.delete(Family.LOCAL, StoreKeys.record(source.id))
                        .delete(Family.LOCAL, StoreKeys.applied(source.id))
                        .put(Family.LOCAL, StoreKeys.tombstone(source.id), tombstone(source).encode());
            }
            try {
                engine.ingest(directory, Ingest.LINKED.replacing(), beside);
            } catch (NokvException e) {
                if (!merged.isEmpty()) {
                    throw e;
                }
                refusedByTheEngine(machine, before, e, done);
                return;
            } finally {
                transfer.discard(directory);
            }
            apply.step(() -> machine.arriving = false);
            clear(before, record.region().range());
            counters.snapshotsInstalled.increment();
            observer.replaced(record.region(), machine.index);
            merged.forEach(source -> table.left(source.owner, tombstone(source)));
            Restored restored = logs.restore(region.id, machine.index, machine.term, record.membership());
            region.loop.post(() -> {
                region.open(machine, restored, before == null, false);
                done.accept(true);
                // It is nothing new any more, and so is acknowledged.
                if (region.replica() != null) {
                    region.replica().receive(install, region.now());
                    region.loop.touch(region);
                }
            });
        } catch (RuntimeException | Error e) {
            health.stopped(region, e);
            region.loop.post(() -> done.accept(false));
        }
    }

    /** Nothing has happened: the replica goes on as it was. */
    private void refusedByTheEngine(AppliedRegion machine, AppliedRegion before, NokvException why,
            Consumer<Boolean> done) {
        HostedRegion region = machine.owner;
        counters.snapshotsFailed.increment();
        executionLog.noted("install", region.id, why);
        apply.step(() -> {
            machine.ended = true;
            if (before == null) {
                apply.regions().remove(region.id);
            } else {
                apply.regions().put(region.id, before);
            }
            back(region);
            region.loop.post(() -> done.accept(false));
        });
    }

    /**
     * Deletes what the replica had and the snapshot is not about, but for what other regions have there by now. After a crash
     * before this it is dead weight, which nobody reads: a region comes by a split of what is here, or in place of all that is here.
     */
    private void clear(AppliedRegion before, KeyRange now) {
        if (before == null) {
            return;
        }
        apply.step(() -> {
            List<KeyRange> rest = without(before.region().range(), now);
            for (AppliedRegion other : apply.regions().values()) {
                rest = rest.stream().flatMap(range -> without(range, other.region().range()).stream()).toList();
            }
            for (KeyRange range : rest) {
                applier.families().stream().sorted()
                        .forEach(family -> apply.batch().deleteRange(family, range.from(), range.to()));
            }
        });
    }

    /** What {@code all} has and {@code taken} does not. */
    private static List<KeyRange> without(KeyRange all, KeyRange taken) {
        List<KeyRange> out = new ArrayList<>();
        if (all.intersect(taken).isEmpty()) {
            out.add(all);
            return out;
        }
        if (Arrays.compareUnsigned(all.from(), taken.from()) < 0) {
            out.add(new KeyRange(all.from(), taken.from()));
        }
        if (taken.to() != null && (all.to() == null || Arrays.compareUnsigned(taken.to(), all.to()) < 0)) {
            out.add(new KeyRange(taken.to(), all.to()));
        }
        return out;
    }
}
