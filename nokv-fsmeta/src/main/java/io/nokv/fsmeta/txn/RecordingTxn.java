package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.txn.View.Versioned;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a transaction, which it adds to a {@link ReadSet}. It claims to have writes and to be local, so that no cache of columns or totals and
 * no fragment reads in its place.
 */
final class RecordingTxn extends ForwardingView implements Txn {
    private final Txn txn;
    private final ReadSet reads;

    RecordingTxn(Txn txn, ReadSet reads) {
        this.txn = txn;
        this.reads = reads;
    }

    @Override
    protected View delegate() {
        return txn;
    }

    @Override
    public boolean recordsReads() {
        return true;
    }

    @Override
    public boolean isReadOnly() {
        return false;
    }

    @Override
    public @Nullable RemoteReads remote() {
        return null;
    }

    @Override
    public byte[] get(byte[] key) {
        reads.add(key);
        return txn.get(key);
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        keys.forEach(reads::add);
        return txn.multiGet(keys);
    }

    @Override
    public long versionOf(byte[] key) {
        reads.add(key);
        return txn.versionOf(key);
    }

    @Override
    public Versioned getVersioned(byte[] key) {
        reads.add(key);
        return txn.getVersioned(key);
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        keys.forEach(reads::add);
        return txn.multiGetVersioned(keys);
    }

    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        Rows rows = txn.scan(from, to, reverse);
        if (reads.isPaused()) {
            return rows;
        }
        Scan scan = new Scan(rows, from.clone(), to == null ? null : to.clone(), reverse);
        reads.opened(scan);
        return scan;
    }

    /** A scan that has read only as far as its last row, so that a LIMIT does not conflict with later rows. */
    private final class Scan implements Rows, Runnable {
        private final Rows rows;
        private final byte[] from;
        private final byte @Nullable [] to;
        private final boolean reverse;
        private byte @Nullable [] last;
        private boolean isComplete;

        Scan(Rows rows, byte[] from, byte @Nullable [] to, boolean reverse) {
            this.rows = rows;
            this.from = from;
            this.to = to;
            this.reverse = reverse;
        }

        @Override
        public boolean next() {
            isComplete = !rows.next();
            last = isComplete ? last : rows.key();
            return !isComplete;
        }

        @Override
        public void run() {
            if (isComplete) {
                reads.add(from, to);
            } else if (last != null) {
                reads.add(reverse ? last.clone() : from, reverse ? to : Bytes.successor(last));
            }
        }

        @Override
        public byte[] key() {
            return rows.key();
        }

        @Override
        public byte[] value() {
            return rows.value();
        }

        @Override
        public long version() {
            return rows.version();
        }

        @Override
        public void close() {
            reads.closed(this);
            rows.close();
        }
    }

    @Override
    public byte[] written(byte[] key) {
        return txn.written(key);
    }

    @Override
    public int size() {
        return txn.size();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("a view that records reads cannot change its transaction");
    }

    @Override
    public void put(byte[] key, byte[] value) {
        throw unsupported();
    }

    @Override
    public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
        throw unsupported();
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        throw unsupported();
    }

    @Override
    public void delete(byte[] key) {
        throw unsupported();
    }

    @Override
    public void check(byte[] key) {
        throw unsupported();
    }

    @Override
    public void add(byte[] key, List<CounterRecord.Delta> deltas) {
        throw unsupported();
    }

    @Override
    public void annotate(byte[] annotation, int places) {
        throw unsupported();
    }

    @Override
    public void announce(long topic) {
        throw unsupported();
    }

    @Override
    public void requireUnchanged(long topic, long version) {
        throw unsupported();
    }

    @Override
    public int mark() {
        throw unsupported();
    }

    @Override
    public void rollbackTo(int mark) {
        throw unsupported();
    }

    @Override
    public List<byte[]> writtenSince(int mark) {
        throw unsupported();
    }

    @Override
    public CommitOutcome commit() {
        throw unsupported();
    }

    @Override
    public void close() {
        throw unsupported();
    }
}
