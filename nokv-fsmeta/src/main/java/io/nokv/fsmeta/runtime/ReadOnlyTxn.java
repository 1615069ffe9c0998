package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;

/** A transaction in a store that takes no changes. Not thread-safe. */
final class ReadOnlyTxn implements Txn {
    private final Txn view;

    ReadOnlyTxn(Txn view) {
        this.view = view;
    }

    private static NokvException refused() {
        return new NokvException(FailureCode.READ_ONLY,
                "cannot write: this replica is read-only; connect to the main gRPC or SQL port of a node");
    }

    @Override
    public long version() {
        return view.version();
    }

    @Override
    public byte[] get(byte[] key) {
        return view.get(key);
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        return view.multiGet(keys);
    }

    @Override
    public long versionOf(byte[] key) {
        return view.versionOf(key);
    }

    @Override
    public Versioned getVersioned(byte[] key) {
        return view.getVersioned(key);
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        return view.multiGetVersioned(keys);
    }

    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        return view.scan(from, to, reverse);
    }

    @Override
    public RemoteReads remote() {
        return view.remote();
    }

    @Override
    public byte[] written(byte[] key) {
        return null;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        throw refused();
    }

    @Override
    public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
        throw refused();
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        throw refused();
    }

    @Override
    public void delete(byte[] key) {
        throw refused();
    }

    /** Nothing that was read can make a difference to what is not written. */
    @Override
    public void check(byte[] key) {
        // As good as checked.
    }

    @Override
    public void add(byte[] key, List<CounterRecord.Delta> deltas) {
        throw refused();
    }

    @Override
    public void annotate(byte[] annotation, int places) {
        throw refused();
    }

    @Override
    public void announce(long topic) {
        throw refused();
    }

    @Override
    public void requireUnchanged(long topic, long version) {
        // Nothing is committed, so nothing can be outdated.
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public int size() {
        return 0;
    }

    @Override
    public Txn freeze() {
        return view.freeze();
    }

    @Override
    public int mark() {
        return 0;
    }

    @Override
    public void rollbackTo(int mark) {
        // There is nothing to take back.
    }

    @Override
    public List<byte[]> writtenSince(int mark) {
        return List.of();
    }

    @Override
    public CommitOutcome commit() {
        return new CommitOutcome.Committed(version());
    }

    @Override
    public void close() {
        view.close();
    }
}
