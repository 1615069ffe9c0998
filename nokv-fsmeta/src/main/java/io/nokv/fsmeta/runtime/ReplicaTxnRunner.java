package io.nokv.fsmeta.runtime;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.mvcc.ChangedKeys;
import io.nokv.kv.replica.ReplicaKv;

/** The transactional store as a replica has it: for reads only. Thread-safe; so are its views. */
public final class ReplicaTxnRunner implements TxnRunner {
    private final ReplicaKv kv;
    private volatile boolean closed;

    public ReplicaTxnRunner(ReplicaKv kv) {
        this.kv = kv;
    }

    private void requireOpen() {
        if (closed) {
            throw new NokvException(FailureCode.CLOSED, "the store is closed");
        }
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public long readVersion() {
        requireOpen();
        return kv.readVersion().value();
    }

    @Override
    public View recent(long maxStalenessMillis) {
        requireOpen();
        return viewAt(kv.readVersion(maxStalenessMillis * 1_000_000L).value());
    }

    @Override
    public View viewAt(long version) {
        requireOpen();
        if (version < 0) {
            throw NokvException.invalid("negative version " + version);
        }
        RowReader reader = kv.readerAt(new Timestamp(version));
        // Afterwards: what was split off before the version was told is not here.
        return new KvView(this::requireOpen, reader, kv.range());
    }

    @Override
    public Txn begin() {
        return new ReadOnlyTxn(latest());
    }

    @Override
    public Txn begin(long version) {
        return new ReadOnlyTxn(viewAt(version));
    }

    @Override
    public Txn sketch(long version) {
        return new BufferedTxn(viewAt(version));
    }

    /** The leader drops no version that is younger than the retention time; what is older may be refused at any moment. */
    @Override
    public Retention retain(long version, String holder) {
        if (version < safePoint()) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD, "version " + version + " is below the safe point "
                    + safePoint());
        }
        return () -> {};
    }

    @Override
    public void keep(long version, String holder) {
        // The leader keeps it.
    }

    @Override
    public void letGo(long version, String holder) {
        // As for keep.
    }

    @Override
    public long safePoint() {
        return kv.safePoint().value();
    }

    /** Nothing is committed here. */
    @Override
    public void observe(CommitObserver observer) {
        // Hears nothing.
    }

    @Override
    public Changes changes(long after, long last) {
        requireOpen();
        return new LoggedChanges(kv.changes(new Timestamp(after), new Timestamp(last)));
    }

    @Override
    public ChangedKeys changedKeys(byte[] from, byte[] to, long after, long last) {
        return StoredChanges.of(kv.changedKeys(from, to, new Timestamp(after), new Timestamp(last)));
    }

    @Override
    public long lastChange(long topic) {
        return Long.MAX_VALUE;
    }

    @Override
    public void onChange(Runnable listener) {
        // A replica hears of no commit.
    }

    @Override
    public void close() {
        closed = true;
    }
}
