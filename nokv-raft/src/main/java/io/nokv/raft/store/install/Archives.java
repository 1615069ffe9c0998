package io.nokv.raft.store.install;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.vfs.Vfs;
import io.nokv.raft.archive.ArchiveWriter;
import io.nokv.raft.archive.ArchivedRegion;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.ExportOutcome;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.ReadMode;
import io.nokv.raft.store.ReadOutcome;
import io.nokv.raft.store.RegionExport;
import io.nokv.raft.store.RegionImport;
import io.nokv.raft.store.SnapshotTransfer;
import io.nokv.raft.store.apply.ApplyFlow;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.replica.StoreHealth;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.ExecutionLog;
import io.nokv.raft.store.state.RegionRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/** Regions as archives, out and in. A few at a time. Thread-safe. */
public final class Archives {
    private static final int AT_ONCE = 4;
    private static final int PORTION_BYTES = 256 << 10;

    private final RaftStoreSetup setup;
    private final Scheduler scheduler;
    private final Vfs vfs;
    private final SnapshotTransfer transfer;
    private final Counters counters;
    private final ExecutionLog executionLog;
    private final StoreHealth health;
    private final RegionTable table;
    private final ApplyFlow apply;
    private final SnapshotMaker snapshots;
    private final BiFunction<RegionHeader, ReadMode, Promise<ReadOutcome>> reads;
    private final AtomicInteger underWay = new AtomicInteger();

    public Archives(RaftStoreSetup setup, Counters counters, ExecutionLog executionLog, StoreHealth health,
            RegionTable table, ApplyFlow apply, SnapshotMaker snapshots,
            BiFunction<RegionHeader, ReadMode, Promise<ReadOutcome>> reads) {
        this.setup = setup;
        this.scheduler = setup.ports().scheduler();
        this.vfs = setup.ports().vfs();
        this.transfer = setup.transfer();
        this.counters = counters;
        this.executionLog = executionLog;
        this.health = health;
        this.table = table;
        this.apply = apply;
        this.snapshots = snapshots;
        this.reads = reads;
    }

    /** False when too much is under way; else {@link #over} is to be called once. */
    boolean begins() {
        if (underWay.incrementAndGet() <= AT_ONCE) {
            return true;
        }
        underWay.decrementAndGet();
        counters.overloaded.increment();
        return false;
    }

    void over() {
        underWay.decrementAndGet();
    }

    Vfs vfs() {
        return vfs;
    }

    // ---- out -----------------------------------------------------------------------------------------------------

    /** Everything acknowledged before this call is in what is exported: a read says from when on the engine shows that. */
    public Promise<ExportOutcome> export(RegionHeader header) {
        Promise<ExportOutcome> promise = health.promise();
        if (!begins()) {
            promise.complete(new ExportOutcome.Refused(new RegionRefusal.Overloaded(header.regionId(), "exports")));
            return promise;
        }
        promise.whenDone((outcome, _) -> {
            if (!(outcome instanceof ExportOutcome.Begun)) {
                over();
            }
        });
        reads.apply(header, ReadMode.READ_INDEX).whenDone((outcome, failure) -> {
            switch (outcome) {
                case null -> promise.fail(failure);
                case ReadOutcome.Refused(RegionRefusal why) -> promise.complete(new ExportOutcome.Refused(why));
                case ReadOutcome.Permitted _ -> snapshots.enqueue(() -> export(header, promise));
            }
        });
        return promise;
    }

    /** On a flow of its own. */
    private void export(RegionHeader header, Promise<ExportOutcome> promise) {
        try {
            SnapshotMaker.Exported made = snapshots.export(header.regionId());
            RegionRefusal refusal = refusal(made.record(), header);
            if (refusal != null) {
                transfer.discard(made.directory());
                promise.complete(new ExportOutcome.Refused(refusal));
                return;
            }
            counters.snapshotsMade.increment();
            promise.complete(new ExportOutcome.Begun(new Outgoing(made.directory(),
                    new ArchivedRegion(made.record().region(), made.at().index(), made.at().term()))));
        } catch (NokvException e) {
            counters.snapshotsFailed.increment();
            if (e.code() == FailureCode.CANCELLED && table.region(header.regionId()) == null) {
                promise.complete(new ExportOutcome.Refused(new RegionRefusal.RegionNotFound(header.regionId())));
            } else {
                promise.fail(e);
            }
        } catch (RuntimeException e) {
            promise.fail(e);
        }
    }

    /** It may have changed since it could be read. */
    private static RegionRefusal refusal(RegionRecord record, RegionHeader header) {
        if (record.frozen() != null) {
            return new RegionRefusal.Frozen(header.regionId());
        }
        return record.region().epoch().version() == header.epoch().version()
                ? null
                : new RegionRefusal.EpochMismatch(List.of(record.region()));
    }

    /** Reads on a flow of its own, one portion at a time. */
    private final class Outgoing implements RegionExport {
        private final String directory;
        private final ArchivedRegion region;
        private final AtomicBoolean closed = new AtomicBoolean();
        private ArchiveWriter writer;

        Outgoing(String directory, ArchivedRegion region) {
            this.directory = directory;
            this.region = region;
        }

        @Override
        public ArchivedRegion region() {
            return region;
        }

        @Override
        public Promise<byte[]> next() {
            Promise<byte[]> portion = scheduler.promise();
            scheduler.execute("raft-archive", () -> {
                try {
                    if (closed.get() || health.isClosed()) {
                        throw new NokvException(FailureCode.CLOSED,
                                "cannot read the region archive: the export was closed");
                    }
                    if (writer == null) {
                        writer = new ArchiveWriter(vfs(), directory, region, PORTION_BYTES);
                    }
                    portion.complete(writer.next());
                } catch (RuntimeException e) {
                    portion.fail(e);
                } finally {
                    if (closed.get()) {
                        end();
                    }
                }
            });
            return portion;
        }

        private void end() {
            if (writer != null) {
                writer.close();
            }
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                scheduler.execute("raft-archive", this::end);
                transfer.discard(directory);
                over();
            }
        }
    }

    // ---- in ------------------------------------------------------------------------------------------------------

    /** OVERLOADED when too much is under way. */
    public RegionImport begin(long regionId, long peerId) {
        if (regionId <= 0) {
            throw NokvException.invalid("cannot import a region: the region id must be positive, but is " + regionId);
        }
        if (peerId <= 0) {
            throw NokvException.invalid("cannot import a region: the peer id must be positive, but is " + peerId);
        }
        if (!begins()) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "too many imports or exports of regions are in progress; try again later");
        }
        return new RegionImporter(setup, counters, executionLog, health, table, apply, this, regionId, peerId);
    }

    /** Why a region of {@code id} cannot come to have {@code descriptor}'s range here; null when it can. On the apply flow. */
    String problem(RegionDescriptor descriptor) {
        if (apply.regions().containsKey(descriptor.id()) || table.region(descriptor.id()) != null) {
            return "region " + descriptor.id() + " already exists on this store";
        }
        if (table.tombstone(descriptor.id()) != null) {
            return "region " + descriptor.id() + " previously existed on this store; ids cannot be reused";
        }
        for (AppliedRegion other : apply.regions().values()) {
            if (!other.region().range().intersect(descriptor.range()).isEmpty()) {
                return descriptor.range() + " overlaps " + other.region();
            }
        }
        return null;
    }
}
