package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatGate;
import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.LocalStamp;
import io.nokv.fsmeta.txn.RowErasure;
import io.nokv.fsmeta.txn.RowIngestion;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.backup.ExportHeader;
import io.nokv.kv.backup.RowExport;
import io.nokv.kv.client.RangeReader;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import io.nokv.lsm.DiskSpace;
import io.nokv.lsm.EngineOptions;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The transactional store, in a local directory as a rule. Thread-safe. Views are thread-safe, too; transactions are not. */
public sealed class KvTxnRunner implements TxnRunner permits ClusterTxnRunner, SharedPostgresTxnRunner {
    private final TransactionalStore kv;
    private final FormatGate format;
    private final History history;
    private final CommitLog commitLog;
    private final Overlays overlays = new Overlays(this::latest);
    private volatile CommitGate gate = CommitGate.OPEN;

    /** Takes over {@code kv}: closing this closes it. */
    public KvTxnRunner(TransactionalStore kv) {
        this(kv, kv instanceof FormatGate own ? own : new FormatGate() {});
    }

    /** Takes over a store whose format is recorded outside it. */
    public KvTxnRunner(TransactionalStore kv, FormatGate format) {
        this.format = format;
        this.kv = kv;
        this.history = new KvHistory(kv);
        this.commitLog = new KvCommitLog(kv);
    }

    /** Opens or creates the store in {@code directory}, a path of {@code ports.vfs()}; see {@link LocalKv#open}. */
    public static KvTxnRunner open(String directory, EngineOptions engineOptions, KvOptions options, Ports ports) {
        return new KvTxnRunner(LocalKv.open(directory, engineOptions, options, ports));
    }

    /** What lies below. */
    public TransactionalStore store() {
        return kv;
    }

    /** What lies below in a local directory; for statistics and garbage collection by command. */
    public LocalKv kv() {
        return (LocalKv) kv;
    }

    @Override
    public @Nullable String pendingUpgrade(int wanted) {
        return format.pendingUpgrade(wanted);
    }

    @Override
    public void finalizeUpgrade() {
        format.finalizeUpgrade();
    }

    @Override
    public @Nullable LocalStamp localStamp() {
        return kv instanceof LocalKv local ? new EngineStamp(local.engine()) : null;
    }

    @Override
    public void commitThrough(CommitGate next) {
        gate = next;
    }

    final CommitGate gate() {
        return gate;
    }

    @Override
    public boolean checksFootprints() {
        return kv instanceof LocalKv;
    }

    @Override
    public void checkFootprintsWith(CommitGate.FootprintCheck check) {
        kv.marks().checkFootprintsWith((footprint, commitTs) -> check.admits(footprint, commitTs.value()));
    }

    @Override
    public OptionalLong topicOfAllChanges() {
        return OptionalLong.of(Topics.COMMITS);
    }

    @Override
    public @Nullable RowErasure rowErasure() {
        return kv instanceof LocalKv local ? new KvRowErasure(local.versions(), local.ranges()::erase) : null;
    }

    @Override
    public @Nullable RowIngestion rowIngestion() {
        if (!(kv instanceof LocalKv local) || !local.staging().options().usesRuns()) {
            return null;
        }
        return (version, span, keys, value) -> {
            local.requireSpace(DiskSpace.AMPLE, null);
            local.ranges().ingest(new Timestamp(version), span.from(), span.to(), keys, value);
        };
    }

    @Override
    public List<byte[]> sampleKeys(Span span, int count) {
        return kv.sampleKeys(span.from(), span.to(), count);
    }

    @Override
    public long readVersion() {
        return overlays.issued(kv.readVersion()).value();
    }

    @Override
    public View latest() {
        return view(kv.readerAtReadVersion(overlays.issued(kv.readVersion())));
    }

    @Override
    public boolean syncsOnDemand() {
        return kv instanceof LocalKv;
    }

    @Override
    public View ordered() {
        return view(kv.readerAtOrderedVersion(kv.orderedVersion()));
    }

    @Override
    public View viewAt(long version) {
        return overlays.over(storedAt(version));
    }

    @Override
    public boolean hasOverlay(long version) {
        return overlays.find(version) != null;
    }

    @Override
    public void forEachOverlaid(long version, BiConsumer<byte[], byte[]> rows) {
        Overlay overlay = overlays.find(version);
        if (overlay != null) {
            overlay.forEach(rows);
        }
    }

    @Override
    public View storedAt(long version) {
        if (version < 0) {
            throw NokvException.invalid("negative version " + version);
        }
        return view(kv.readerAt(new Timestamp(version)));
    }

    View view(RowReader reader) {
        View stored = new KvView(kv::requireOpen, reader, this::latest);
        return reader instanceof RangeReader ranges ? new PostgresView(kv::requireOpen, stored, ranges) : stored;
    }

    @Override
    public Txn begin(long version) {
        SafePoint.Hold hold = holdFor(new Timestamp(version));
        try {
            return new KvTxn(kv, overlays.over(view(kv.readerAt(hold.version()))), hold, gate);
        } catch (RuntimeException e) {
            hold.close();
            throw e;
        }
    }

    /** A transaction at a version that is kept below the safe point can read and buffer writes, but cannot commit them. */
    private SafePoint.Hold holdFor(Timestamp version) {
        try {
            return kv.hold(version, "transaction");
        } catch (NokvException e) {
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
            return kv.holdExact(version, "transaction");
        }
    }

    @Override
    public Txn begin() {
        return begin(kv::readVersion, kv::readerAtReadVersion);
    }

    @Override
    public Txn beginOrdered() {
        return begin(kv::orderedVersion, kv::readerAtOrderedVersion);
    }

    private Txn begin(Supplier<Timestamp> present, Function<Timestamp, RowReader> reader) {
        while (true) {
            Timestamp version = overlays.issued(present.get());
            try {
                SafePoint.Hold hold = kv.hold(version, "transaction");
                return new KvTxn(kv, view(reader.apply(version)), hold, gate);
            } catch (NokvException e) {
                // The safe point passed between the two calls, which takes a retention of next to nothing.
                if (e.code() != FailureCode.VERSION_TOO_OLD) {
                    throw e;
                }
            }
        }
    }

    @Override
    public @Nullable ClusterCopy copyRows() {
        RowExport export = kv.export();
        return export == null ? null : new ClusterCopy() {
            @Override
            public byte[] header() {
                // The export's version is already chosen, so none of its rows has a later format.
                return ExportHeader.withStorageFormat(activeFormat(), export.encodedHeader());
            }

            @Override
            public byte[] read(byte[] request) {
                return export.read(request);
            }

            @Override
            public void close() {
                export.close();
            }
        };
    }

    @Override
    public History history() {
        return history;
    }

    @Override
    public CommitLog commitLog() {
        return commitLog;
    }

    @Override
    public void close() {
        kv.close();
    }
}
