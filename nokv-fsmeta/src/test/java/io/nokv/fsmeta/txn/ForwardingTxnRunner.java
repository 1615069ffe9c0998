package io.nokv.fsmeta.txn;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.api.Rows;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A store between the namespace and the real one that changes nothing: subclasses override what they are about, in the
 * runner or in its {@link ForwardingTxn}. As safe for threads as the store below.
 */
public class ForwardingTxnRunner implements TxnRunner, History, CommitLog {
    protected final TxnRunner store;

    protected ForwardingTxnRunner(TxnRunner store) {
        this.store = store;
    }

    @Override
    public long readVersion() {
        return store.readVersion();
    }

    @Override
    public View latest() {
        return store.latest();
    }

    @Override
    public View viewAt(long version) {
        return store.viewAt(version);
    }

    @Override
    public boolean hasOverlay(long version) {
        return store.hasOverlay(version);
    }

    @Override
    public void forEachOverlaid(long version, BiConsumer<byte[], byte[]> rows) {
        store.forEachOverlaid(version, rows);
    }

    @Override
    public Txn begin() {
        return store.begin();
    }

    @Override
    public Txn begin(long version) {
        return store.begin(version);
    }

    @Override
    public Retention retain(long version, String holder) {
        return store.history().retain(version, holder);
    }

    @Override
    public void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter) {
        store.history().protect(versions, changesNeededAfter);
    }

    @Override
    public List<Hold> holds() {
        return store.history().holds();
    }

    @Override
    public long retainedFrom() {
        return store.history().retainedFrom();
    }

    @Override
    public List<Long> estimateBytes(long[] exact, long[] from) {
        return store.history().estimateBytes(exact, from);
    }

    @Override
    public long safePoint() {
        return store.history().safePoint();
    }

    @Override
    public void observe(CommitObserver observer) {
        store.commitLog().observe(observer);
    }

    @Override
    public Changes changes(long after, long last) {
        return store.commitLog().changes(after, last);
    }

    @Override
    public long lastChange(long topic) {
        return store.commitLog().lastChange(topic);
    }

    @Override
    public void onChange(Runnable listener) {
        store.commitLog().onChange(listener);
    }

    @Override
    public String pendingUpgrade(int format) {
        return store.pendingUpgrade(format);
    }

    @Override
    public void awaitReplicated() {
        store.awaitReplicated();
    }

    @Override
    public History history() {
        return this;
    }

    @Override
    public CommitLog commitLog() {
        return this;
    }

    @Override
    public Peers peers() {
        return store.peers();
    }

    @Override
    public void close() {
        store.close();
    }

    /** A transaction of the store. Reads with versions go through {@link #get} and {@link #versionOf}. */
    public static class ForwardingTxn implements Txn {
        protected final Txn txn;

        @Override
        public void forEachWritten(BiConsumer<byte[], byte[]> rows) {
            txn.forEachWritten(rows);
        }

        protected ForwardingTxn(Txn txn) {
            this.txn = txn;
        }

        @Override
        public long version() {
            return txn.version();
        }

        @Override
        public byte[] get(byte[] key) {
            return txn.get(key);
        }

        @Override
        public List<byte[]> multiGet(List<byte[]> keys) {
            return txn.multiGet(keys);
        }

        @Override
        public long versionOf(byte[] key) {
            return txn.versionOf(key);
        }

        @Override
        public Rows scan(byte[] from, byte[] to, boolean reverse) {
            return txn.scan(from, to, reverse);
        }

        @Override
        public void deferDurability(Consumer<Runnable> durability) {
            txn.deferDurability(durability);
        }

        @Override
        public byte[] written(byte[] key) {
            return txn.written(key);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            txn.put(key, value);
        }

        @Override
        public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
            txn.putExpiring(key, value, ttlMillis);
        }

        @Override
        public void insert(byte[] key, byte[] value) {
            txn.insert(key, value);
        }

        @Override
        public void delete(byte[] key) {
            txn.delete(key);
        }

        @Override
        public void check(byte[] key) {
            txn.check(key);
        }

        @Override
        public void add(byte[] key, List<CounterRecord.Delta> deltas) {
            txn.add(key, deltas);
        }

        @Override
        public void annotate(byte[] annotation, int places) {
            txn.annotate(annotation, places);
        }

        @Override
        public void announce(long topic) {
            txn.announce(topic);
        }

        @Override
        public void requireUnchanged(long topic, long version) {
            txn.requireUnchanged(topic, version);
        }

        @Override
        public void checkByTopic(Supplier<byte[]> key, long topic) {
            txn.checkByTopic(key, topic);
        }

        @Override
        public boolean isReadOnly() {
            return txn.isReadOnly();
        }

        @Override
        public int size() {
            return txn.size();
        }

        @Override
        public Txn freeze() {
            return txn.freeze();
        }

        @Override
        public int mark() {
            return txn.mark();
        }

        @Override
        public void rollbackTo(int mark) {
            txn.rollbackTo(mark);
        }

        @Override
        public List<byte[]> writtenSince(int mark) {
            return txn.writtenSince(mark);
        }

        @Override
        public CommitOutcome commit() {
            return txn.commit();
        }

        @Override
        public void close() {
            txn.close();
        }
    }

    @Override
    public OptionalLong topicOfAllChanges() {
        return store.topicOfAllChanges();
    }
}
