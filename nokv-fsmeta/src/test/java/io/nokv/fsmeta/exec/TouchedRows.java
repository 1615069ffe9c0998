package io.nokv.fsmeta.exec;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store that records the keys which one thread reads and writes, in transactions and views. */
final class TouchedRows extends ForwardingTxnRunner {
    /** @param written includes the keys that were added to or checked, because a commit locks those too */
    record Touched(List<byte[]> read, List<byte[]> written, int versions, int commits) {}

    private volatile @Nullable Thread recording;
    private final List<byte[]> read = new ArrayList<>();
    private final List<byte[]> written = new ArrayList<>();
    private int versions;
    private int commits;

    TouchedRows(TxnRunner store) {
        super(store);
    }

    /** Runs {@code action}. Counts how often it requested a fresh version, and how often it committed. */
    Touched record(Runnable action) {
        read.clear();
        written.clear();
        versions = 0;
        commits = 0;
        recording = Thread.currentThread();
        try {
            action.run();
        } finally {
            recording = null;
        }
        return new Touched(List.copyOf(read), List.copyOf(written), versions, commits);
    }

    private boolean isRecorded() {
        return Thread.currentThread().equals(recording);
    }

    @Override
    public long readVersion() {
        if (isRecorded()) {
            versions++;
        }
        return store.readVersion();
    }

    @Override
    public View latest() {
        return viewAt(readVersion());
    }

    @Override
    public View viewAt(long version) {
        return isRecorded() ? new Recording(store.begin(version)) : store.viewAt(version);
    }

    @Override
    public Txn begin() {
        return isRecorded() ? new Recording(store.begin(readVersion())) : store.begin();
    }

    private final class Recording extends ForwardingTxn {
        Recording(Txn txn) {
            super(txn);
        }

        @Override
        public byte[] get(byte[] key) {
            read.add(key);
            return txn.get(key);
        }

        @Override
        public List<byte[]> multiGet(List<byte[]> keys) {
            read.addAll(keys);
            return txn.multiGet(keys);
        }

        @Override
        public long versionOf(byte[] key) {
            read.add(key);
            return txn.versionOf(key);
        }

        @Override
        public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
            read.add(from);
            return txn.scan(from, to, reverse);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            written.add(key);
            txn.put(key, value);
        }

        @Override
        public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
            written.add(key);
            txn.putExpiring(key, value, ttlMillis);
        }

        @Override
        public void insert(byte[] key, byte[] value) {
            written.add(key);
            txn.insert(key, value);
        }

        @Override
        public void delete(byte[] key) {
            written.add(key);
            txn.delete(key);
        }

        @Override
        public void check(byte[] key) {
            written.add(key);
            txn.check(key);
        }

        @Override
        public void add(byte[] key, List<CounterRecord.Delta> deltas) {
            written.add(key);
            txn.add(key, deltas);
        }

        @Override
        public CommitOutcome commit() {
            commits++;
            return txn.commit();
        }
    }
}
