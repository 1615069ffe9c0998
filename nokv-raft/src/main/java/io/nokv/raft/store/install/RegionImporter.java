package io.nokv.raft.store.install;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Ingest;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.archive.ArchiveReader;
import io.nokv.raft.archive.ArchiveUnpacker;
import io.nokv.raft.archive.ArchivedRegion;
import io.nokv.raft.core.Restored;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.ImportOutcome;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionImport;
import io.nokv.raft.store.SnapshotTransfer;
import io.nokv.raft.store.TopologyOutcome;
import io.nokv.raft.store.apply.ApplyFlow;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.replica.RegionTable;
import io.nokv.raft.store.replica.StoreHealth;
import io.nokv.raft.store.state.Counters;
import io.nokv.raft.store.state.ExecutionLog;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A region from an archive: unpacked beside everything, then rows, record and applied index in one step of the engine, as with a
 * snapshot. It begins with one member, this store, at the index and term of the archive and an epoch above its own. Each call
 * works on a flow of its own.
 */
final class RegionImporter implements RegionImport {
    private enum Stage {
        TAKING, OVER
    }

    private final Engine engine;
    private final RaftLogs logs;
    private final Scheduler scheduler;
    private final ApplyObserver observer;
    private final SnapshotTransfer transfer;
    private final long ownStoreId;
    private final Counters counters;
    private final ExecutionLog executionLog;
    private final StoreHealth health;
    private final RegionTable table;
    private final ApplyFlow apply;
    private final Archives archives;
    private final long regionId;
    private final long peerId;
    private final String directory;
    private final ArchiveUnpacker files;
    private final ArchiveReader reader;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.TAKING);
    private boolean admitted;

    RegionImporter(RaftStoreSetup setup, Counters counters, ExecutionLog executionLog, StoreHealth health,
            RegionTable table, ApplyFlow apply, Archives archives, long regionId, long peerId) {
        this.engine = setup.engine();
        this.logs = setup.logs();
        this.scheduler = setup.ports().scheduler();
        this.observer = setup.observer();
        this.transfer = setup.transfer();
        this.ownStoreId = setup.storeId();
        this.counters = counters;
        this.executionLog = executionLog;
        this.health = health;
        this.table = table;
        this.apply = apply;
        this.archives = archives;
        this.regionId = regionId;
        this.peerId = peerId;
        this.directory = transfer.newDirectory(regionId);
        this.files = new ArchiveUnpacker(archives.vfs(), directory);
        this.reader = new ArchiveReader(files);
    }

    @Override
    public Promise<ImportOutcome> take(byte[] portion) {
        return work(() -> {
            String damage = damage(() -> reader.take(portion));
            if (damage != null) {
                return new ImportOutcome.Damaged(damage);
            }
            if (!admitted && reader.region() != null) {
                admitted = true;
                String problem = onApplyFlow(() -> archives.problem(descriptor())).await();
                if (problem != null) {
                    return new ImportOutcome.Rejected(problem);
                }
            }
            return new ImportOutcome.More();
        });
    }

    @Override
    public Promise<ImportOutcome> finish() {
        Promise<ImportOutcome> result = work(() -> {
            String damage = damage(reader::finish);
            return damage == null ? bring() : new ImportOutcome.Damaged(damage);
        });
        result.whenDone((outcome, failure) -> executionLog.transition("import", regionId, switch (outcome) {
            case null -> new TopologyOutcome.Unknown(failure.toString());
            case ImportOutcome.Done done -> new TopologyOutcome.Done(List.of(done.region()));
            case ImportOutcome.Rejected(String why) -> new TopologyOutcome.Rejected(why);
            case ImportOutcome.Damaged(String why) -> new TopologyOutcome.Rejected(why);
            case ImportOutcome.More _ -> new TopologyOutcome.Unknown("import incomplete");
        }));
        return result;
    }

    @Override
    public void abandon() {
        if (stage.compareAndSet(Stage.TAKING, Stage.OVER)) {
            end();
        }
    }

    /** What is wrong with the archive, by what {@code read} says; null when nothing is. Other failures are thrown. */
    private static String damage(Runnable read) {
        try {
            read.run();
            return null;
        } catch (NokvException e) {
            if (e.code() == FailureCode.CORRUPTION || e.code() == FailureCode.UNSUPPORTED_VERSION) {
                return e.getMessage();
            }
            throw e;
        }
    }

    private interface Step {
        ImportOutcome run();
    }

    private Promise<ImportOutcome> work(Step step) {
        Promise<ImportOutcome> result = health.promise();
        scheduler.execute("raft-import", () -> {
            ImportOutcome outcome = null;
            RuntimeException failure = null;
            try {
                if (stage.get() == Stage.OVER || health.isClosed()) {
                    throw new NokvException(FailureCode.CLOSED,
                            "cannot add data to a region import: the import has already finished");
                }
                outcome = step.run();
            } catch (RuntimeException e) {
                failure = e;
            }
            if (!(outcome instanceof ImportOutcome.More) && stage.compareAndSet(Stage.TAKING, Stage.OVER)) {
                end();
            }
            if (failure != null) {
                result.fail(failure);
            } else {
                result.complete(outcome);
            }
        });
        return result;
    }

    private void end() {
        scheduler.execute("raft-import", () -> {
            files.close();
            transfer.discard(directory);
        });
        archives.over();
    }

    private interface Question<T> {
        T ask();
    }

    private <T> Promise<T> onApplyFlow(Question<T> question) {
        Promise<T> answer = scheduler.promise();
        apply.step(() -> answer.complete(question.ask()));
        return answer;
    }

    /** What the region will be: routes from before the export are stale, whatever its id. */
    private RegionDescriptor descriptor() {
        RegionDescriptor was = reader.region().region();
        return new RegionDescriptor(regionId, was.range(),
                new RegionEpoch(was.epoch().version() + 1, was.epoch().confVersion() + 1),
                List.of(new Peer(peerId, ownStoreId)));
    }

    /** All files are here, checked and durable. Waits. */
    private ImportOutcome bring() {
        ArchivedRegion from = reader.region();
        RegionRecord record = RegionRecord.of(descriptor());
        StoreKeys.Applied at = new StoreKeys.Applied(from.index(), from.term());
        AppliedRegion[] reserved = {null};
        String problem = onApplyFlow(() -> {
            String why = archives.problem(record.region());
            if (why == null) {
                // From here on nobody else can have the range.
                reserved[0] = new AppliedRegion(table.adopt(regionId), table.nextLife(), record, at);
                reserved[0].arriving = true;
                apply.regions().put(regionId, reserved[0]);
            }
            return why;
        }).await();
        if (problem != null) {
            return new ImportOutcome.Rejected(problem);
        }
        AppliedRegion machine = reserved[0];
        HostedRegion region = machine.owner;
        region.loop.post(() -> region.opening(machine.life));
        try {
            engine.ingest(directory, Ingest.LINKED.replacing(),
                    new WriteBatch().put(Family.LOCAL, StoreKeys.record(regionId), record.encode())
                            .put(Family.LOCAL, StoreKeys.applied(regionId), at.encode()));
        } catch (RuntimeException e) {
            onApplyFlow(() -> {
                machine.ended = true;
                return apply.regions().remove(regionId);
            }).await();
            region.loop.post(() -> table.forget(region));
            throw e;
        }
        onApplyFlow(() -> machine.arriving = false).await();
        counters.snapshotsInstalled.increment();
        observer.replaced(record.region(), at.index());
        Restored restored = logs.restore(regionId, at.index(), at.term(), record.membership());
        Promise<Void> open = scheduler.promise();
        region.loop.post(() -> {
            region.open(machine, restored, true, true);
            open.complete(null);
        });
        open.await();
        return new ImportOutcome.Done(record.region(), from);
    }
}
