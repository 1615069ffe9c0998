package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.txn.WriteFeed;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.TransactionalStore;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.lsm.EngineOptions;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** The transactional store, in a local directory as a rule. Thread-safe. Views are thread-safe, too; transactions are not. */
public sealed class KvTxnRunner implements TxnRunner permits ClusterTxnRunner, SharedPostgresTxnRunner {
    private record Kept(long version, String holder) {}

    private final TransactionalStore kv;
    private final ConcurrentHashMap<Kept, SafePoint.Hold> kept = new ConcurrentHashMap<>();

    /** Keeps the safe point where it was when the store was opened; empty from the first transaction on. */
    private final AtomicReference<SafePoint.Hold> opening;

    /** Takes over {@code kv}: closing this closes it. */
    public KvTxnRunner(TransactionalStore kv) {
        this(kv, kv.hold(kv.safePoint(), "opening, until the first transaction"));
    }

    /** @param opening null for none */
    KvTxnRunner(TransactionalStore kv, SafePoint.Hold opening) {
        this.kv = kv;
        this.opening = new AtomicReference<>(opening);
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
    public long readVersion() {
        return kv.readVersion().value();
    }

    @Override
    public View latest() {
        return view(kv.readerAtReadVersion(kv.readVersion()));
    }

    @Override
    public View ordered() {
        return view(kv.readerAtOrderedVersion(kv.orderedVersion()));
    }

    @Override
    public View viewAt(long version) {
        if (version < 0) {
            throw NokvException.invalid("negative version " + version);
        }
        return view(kv.readerAt(new Timestamp(version)));
    }

    View view(RowReader reader) {
        return new KvView(kv::requireOpen, reader, this::latest);
    }

    private void endOpening() {
        SafePoint.Hold untilNow = opening.getAndSet(null);
        if (untilNow != null) {
            untilNow.close();
        }
    }

    @Override
    public Txn begin(long version) {
        SafePoint.Hold hold = kv.hold(new Timestamp(version), "transaction");
        try {
            endOpening();
            return new KvTxn(kv, view(kv.readerAt(hold.version())), hold);
        } catch (RuntimeException e) {
            hold.close();
            throw e;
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
        endOpening();
        while (true) {
            Timestamp version = present.get();
            try {
                SafePoint.Hold hold = kv.hold(version, "transaction");
                return new KvTxn(kv, view(reader.apply(version)), hold);
            } catch (NokvException e) {
                // The safe point passed between the two calls, which takes a retention of next to nothing.
                if (e.code() != FailureCode.VERSION_TOO_OLD) {
                    throw e;
                }
            }
        }
    }

    @Override
    public Retention retain(long version, String holder) {
        return kv.hold(new Timestamp(version), holder)::close;
    }

    @Override
    public void keep(long version, String holder) {
        kept.computeIfAbsent(new Kept(version, holder), _ -> kv.hold(new Timestamp(version), holder));
    }

    @Override
    public void letGo(long version, String holder) {
        SafePoint.Hold hold = kept.remove(new Kept(version, holder));
        if (hold != null) {
            hold.close();
        }
    }

    @Override
    public List<Hold> holds() {
        return kv.holds().stream().map(hold -> new Hold(hold.version().value(), hold.holder())).toList();
    }

    @Override
    public long retainedFrom() {
        return kv.retainedFrom().value();
    }

    @Override
    public long safePoint() {
        return kv.safePoint().value();
    }

    @Override
    public void observe(CommitObserver observer) {
        kv.listen((commitTs, annotation) -> observer.committed(commitTs.value(), annotation));
    }

    @Override
    public Changes changes(long after, long last) {
        return new LoggedChanges(kv.changes(new Timestamp(after), new Timestamp(last)));
    }

    @Override
    public ChangedKeys changedKeys(byte[] from, byte[] to, long after, long last) {
        return StoredChanges.of(kv.changedKeys(from, to, new Timestamp(after), new Timestamp(last)));
    }

    @Override
    public WriteFeed writeFeed() {
        return !(kv instanceof LocalKv local) ? null : new WriteFeed() {
            @Override
            public long subscribe(ObjLongConsumer<byte[]> subscriber) {
                return local.writtenKeys().subscribe(subscriber);
            }

            @Override
            public boolean isCompleteAt(long version) {
                return !local.showsSegments(new Timestamp(version));
            }
        };
    }

    @Override
    public long lastChange(long topic) {
        return kv.marks().last(topic).value();
    }

    @Override
    public void onChange(Runnable listener) {
        kv.marks().listen(listener);
    }

    @Override
    public void close() {
        kv.close();
    }
}
