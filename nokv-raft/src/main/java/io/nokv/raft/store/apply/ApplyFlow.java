package io.nokv.raft.store.apply;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.core.Entry;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.ApplyWork;
import io.nokv.raft.store.replica.Backpressure;
import io.nokv.raft.store.replica.EventLoop;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.replica.StoreHealth;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.Requests;
import io.nokv.raft.store.state.StoreKeys;
import io.nokv.raft.store.state.StoreRules;
import io.nokv.raft.store.state.Tombstone;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Applies what is committed, for all regions of the store, one flow at a time: so a step that concerns several regions needs no
 * lock. Entries of many regions go into one engine batch when they queue up. It may wait for the engine. Once a batch could not be
 * written, nothing is applied any more until the store is opened again.
 */
public final class ApplyFlow {
    /** A batch ends when it has so much in it. */
    private static final long BATCH_BYTES = 1 << 20;

    /** Loops hear at once of so much, whether somebody waits or not. */
    private static final long SOON_BYTES = 64 << 10;

    /** How long it waits for space on the device before it asks again. */
    private static final long RETRY_NANOS = 100_000_000L;

    private record Answer(Promise<ProposalOutcome> promise, ProposalOutcome outcome) {}

    private record Effect(long region, long term, long index, byte[] command) {}

    private final RaftStoreOptions options;
    private final Engine engine;
    private final Scheduler scheduler;
    private final ApplyObserver observer;
    private final StoreRules rules;
    private final Counters counters;
    private final StoreHealth health;
    private final RegionTable table;
    private final Backpressure backpressure;
    private final Set<Family> families;
    private final EntryApplier applier;
    private final PendingReader reader;
    /** Every region that has a state machine here, by id. */
    private final TreeMap<Long, AppliedRegion> regions = new TreeMap<>();
    /** Guards {@code queue} and {@code running}; memory only. */
    private final ReentrantLock guard = new ReentrantLock();
    private ArrayList<ApplyWork> queue = new ArrayList<>();
    private boolean running;

    private final WriteBatch batch = new WriteBatch().freeingLog();
    private final ArrayList<AppliedRegion> inBatch = new ArrayList<>();
    private final ArrayList<Answer> answers = new ArrayList<>();
    private final ArrayList<Effect> effects = new ArrayList<>();
    private final ArrayList<Runnable> afterwards = new ArrayList<>();
    private long entries;
    /** A batch could not be written: nothing is applied here any more. */
    private boolean broken;
    /** The batch has something in it that loops are to hear of at once. */
    private boolean soon;

    public ApplyFlow(RaftStoreSetup setup, StoreRules rules, Counters counters, StoreHealth health, RegionTable table,
            Backpressure backpressure) {
        this.options = setup.options();
        this.engine = setup.engine();
        this.scheduler = setup.ports().scheduler();
        this.observer = setup.observer();
        this.rules = rules;
        this.counters = counters;
        this.health = health;
        this.table = table;
        this.backpressure = backpressure;
        this.families = setup.applier().families();
        this.reader = new PendingReader(engine, batch, this::writeOut);
        this.applier = new EntryApplier(setup, rules, counters, table, this);
    }

    // ---- from any flow -------------------------------------------------------------------------------------------

    public void submit(List<? extends ApplyWork> work) {
        boolean start;
        guard.lock();
        try {
            queue.addAll(work);
            start = !running;
            running = true;
        } finally {
            guard.unlock();
        }
        if (start) {
            scheduler.execute("raft-apply", this::run);
        }
    }

    /** Returns whether submitted work is not complete yet. */
    public boolean isRunning() {
        guard.lock();
        try {
            return running;
        } finally {
            guard.unlock();
        }
    }

    /** Runs {@code what} on the flow, after everything handed in before. */
    public void step(Runnable what) {
        submit(List.of(new ApplyWork.Step(what)));
    }

    /** Removes the replica and its rows. Must be called on the region's loop. */
    public void leave(HostedRegion region, Tombstone tombstone) {
        region.ended();
        region.snapshots().drop();
        step(() -> {
            AppliedRegion machine = regions.remove(region.id);
            table.tombstones().prune(batch);
            batch.delete(Family.LOCAL, StoreKeys.record(region.id))
                    .delete(Family.LOCAL, StoreKeys.applied(region.id))
                    .put(Family.LOCAL, StoreKeys.tombstone(region.id), tombstone.encode());
            if (machine != null) {
                machine.ended = true;
                families.stream().sorted().forEach(family -> batch.deleteRange(family,
                        machine.region().range().from(), machine.region().range().to()));
            }
            counters.removed.increment();
            afterwards(() -> table.left(region, tombstone));
        });
    }

    // ---- the flow ------------------------------------------------------------------------------------------------

    private void run() {
        while (true) {
            ArrayList<ApplyWork> all;
            guard.lock();
            try {
                if (queue.isEmpty()) {
                    running = false;
                    return;
                }
                all = queue;
                queue = new ArrayList<>();
            } finally {
                guard.unlock();
            }
            for (ApplyWork work : all) {
                try {
                    switch (work) {
                        case ApplyWork.Entries some -> apply(some);
                        case ApplyWork.Step(Runnable what) -> {
                            writeOut();
                            what.run();
                        }
                    }
                } catch (RuntimeException | Error e) {
                    fail(e);
                }
            }
            try {
                writeOut();
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        }
    }

    /** What is in the batch is lost, so nothing that follows on it may be written any more. */
    private void fail(Throwable why) {
        broken = true;
        drop();
        health.failed(why);
    }

    private void drop() {
        List<Answer> unknown = List.copyOf(answers);
        answers.clear();
        inBatch.forEach(region -> region.inBatch = false);
        inBatch.clear();
        effects.clear();
        afterwards.clear();
        entries = 0;
        soon = false;
        batch.take();
        reader.begin();
        unknown.forEach(answer -> answer.promise.complete(new ProposalOutcome.Unknown("the store failed")));
    }

    private void apply(ApplyWork.Entries some) {
        AppliedRegion region = some.region();
        region.bytes += some.bytes();
        touch(region);
        for (int i = 0; i < some.entries().size(); i++) {
            Requests.Proposal waiting = some.waiting() == null ? null : some.waiting()[i];
            if (region.ended || broken) {
                if (waiting != null) {
                    waiting.unknown(broken ? "the store failed" : "the replica was removed");
                }
                continue;
            }
            Entry entry = some.entries().get(i);
            reader.entryBegins();
            try {
                ProposalOutcome outcome = applier.apply(region, entry, some.membership(), batch, reader);
                // Whoever asked for a cursor has had everything before this entry written out.
                touch(region);
                region.index = entry.index();
                region.term = entry.term();
                entries++;
                soon |= entry.kind() != Entry.Kind.COMMAND;
                if (waiting != null) {
                    answers.add(new Answer(waiting.promise(), outcome));
                }
            } catch (RuntimeException | Error e) {
                int size = batch.ops().size();
                batch.ops().subList(Math.min(reader.entryBegan(), size), size).clear();
                reader.begin();
                region.ended = true;
                if (waiting != null) {
                    waiting.unknown("the Raft log entry could not be applied");
                }
                health.stopped(region.owner, e);
            }
            if (batch.payloadBytes() >= BATCH_BYTES) {
                writeOut();
                // A follower with a backlog would otherwise keep its core from the heartbeats.
                scheduler.yieldToOthers();
            }
        }
    }

    /** Makes what was applied visible, with how far that is, and tells everybody. */
    void writeOut() {
        if (inBatch.isEmpty() && batch.isEmpty()) {
            return;
        }
        if (broken) {
            drop();
            return;
        }
        try {
            for (AppliedRegion region : inBatch) {
                if (!region.ended && rules.appliedIndexIsInTheBatch()) {
                    putState(region);
                }
            }
            // Entries of a region that has ended leave nothing.
            if (!batch.isEmpty()) {
                observer.applying(batch);
                submit(batch.take());
                reader.begin();
            }
        } catch (RuntimeException | Error e) {
            fail(e);
            return;
        }
        if (!rules.appliedIndexIsInTheBatch()) {
            inBatch.stream().filter(region -> !region.ended).forEach(this::putState);
        }
        counters.applied.add(entries);
        counters.applyBatches.increment();
        entries = 0;
        for (Effect effect : effects) {
            observer.applied(effect.region, effect.term, effect.index, effect.command);
        }
        effects.clear();
        report();
        for (Answer answer : answers) {
            answer.promise.complete(answer.outcome);
        }
        answers.clear();
        if (!afterwards.isEmpty()) {
            List<Runnable> all = List.copyOf(afterwards);
            afterwards.clear();
            all.forEach(Runnable::run);
        }
    }

    /** A full device is waited for: what is committed has to be applied some time. */
    private void submit(WriteBatch full) {
        while (true) {
            try {
                engine.submit(full);
                return;
            } catch (NokvException e) {
                if (!e.code().retryable() || health.isClosed()) {
                    throw e;
                }
                scheduler.pause(RETRY_NANOS);
            }
        }
    }

    private void putState(AppliedRegion region) {
        batch.put(Family.LOCAL, StoreKeys.applied(region.id),
                new StoreKeys.Applied(region.index, region.term).encode());
        if (region.recordChanged) {
            batch.put(Family.LOCAL, StoreKeys.record(region.id), region.record.encode());
        }
    }

    private void report() {
        long bytes = 0;
        Map<EventLoop, List<EventLoop.Applied>> byLoop = new LinkedHashMap<>();
        for (AppliedRegion region : inBatch) {
            region.inBatch = false;
            RegionRecord changed = region.recordChanged ? region.record : null;
            region.recordChanged = false;
            long applied = region.bytes;
            region.bytes = 0;
            bytes += applied;
            if (!region.ended) {
                HostedRegion owner = region.owner;
                byLoop.computeIfAbsent(owner.loop, _ -> new ArrayList<>())
                        .add(new EventLoop.Applied(owner, region.life, region.index, changed, applied));
                if (changed != null) {
                    soon = true;
                    observer.changed(changed.region());
                }
            }
        }
        inBatch.clear();
        // Who hands out no more before he hears of what was applied is to hear of it in time.
        boolean hurry = soon || bytes >= Math.min(SOON_BYTES, options.replica().budgets().applyingBytes() / 4);
        soon = false;
        byLoop.forEach((loop, some) -> loop.applied(some, hurry));
        backpressure.applied(bytes);
    }

    // ---- for the steps, on the flow ------------------------------------------------------------------------------

    /** The regions with a state machine, by id. */
    public TreeMap<Long, AppliedRegion> regions() {
        return regions;
    }

    public WriteBatch batch() {
        return batch;
    }

    /** How far {@code region} is goes into the batch. */
    public void touch(AppliedRegion region) {
        if (!region.inBatch) {
            region.inBatch = true;
            inBatch.add(region);
        }
    }

    /** {@code what} runs when what is in the batch now is visible. */
    public void afterwards(Runnable what) {
        afterwards.add(what);
    }

    void tookEffect(long region, long term, long index, byte[] command) {
        effects.add(new Effect(region, term, index, command));
    }
}
