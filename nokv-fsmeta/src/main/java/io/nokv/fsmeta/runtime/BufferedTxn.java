package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.RowCache;
import io.nokv.fsmeta.txn.RowRun;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** A view, and a buffer of writes laid over it, which nobody commits. Not thread-safe. */
class BufferedTxn implements Txn {
    private View view;
    /** The view with the rows of {@link #prefetch}, or null. */
    private RowCache prefetched;
    final WriteBuffer buffer = new WriteBuffer();
    /** The writes that reads see: the buffer, or in a {@linkplain #freeze frozen view} those of another transaction. */
    private BufferedWrites visible = buffer;
    private final Set<Long> announced = new TreeSet<>();
    private final Map<Long, Timestamp> required = new TreeMap<>();
    /** Null until the transaction first moves to a later version. */
    private DeferredChecks deferred;
    private final RecentRows recent = new RecentRows();
    private boolean ended;

    BufferedTxn(View view) {
        this.view = view;
    }

    /** Returns the state at the transaction's version, without its writes. */
    final View stored() {
        return view;
    }

    /** Returns {@code view} with the writes that {@link #uncommitted} has encoded. */
    static View withWrites(View view, byte[] writes) {
        if (writes.length == 0) {
            return view;
        }
        BufferedTxn txn = new BufferedTxn(view);
        for (ByteReader in = new ByteReader(writes); in.remaining() > 0;) {
            if (in.u8() == 0) {
                txn.delete(in.bytes());
            } else {
                txn.put(in.bytes(), in.bytes());
            }
        }
        return txn;
    }

    @Override
    public byte[] uncommitted(int maxBytes) {
        requireOpen();
        ByteWriter out = new ByteWriter();
        List<byte[]> counters = new ArrayList<>();
        for (var own = visible.up(Bytes.EMPTY, true); own != null
                && out.size() <= maxBytes; own = visible.up(own.getKey(), false)) {
            if (own.getValue().replaces()) {
                encode(out, own.getKey(), own.getValue().value());
            } else if (own.getValue().shows()) {
                counters.add(own.getKey());
            }
        }
        List<byte[]> values = out.size() > maxBytes ? List.of() : multiGet(counters);
        for (int i = 0; i < values.size(); i++) {
            encode(out, counters.get(i), values.get(i));
        }
        return out.size() > maxBytes ? null : out.finish();
    }

    @Override
    public void forEachWritten(BiConsumer<byte[], byte[]> rows) {
        requireOpen();
        for (var own = visible.up(Bytes.EMPTY, true); own != null; own = visible.up(own.getKey(), false)) {
            if (own.getValue().shows()) {
                rows.accept(own.getKey(), own.getValue().over(beneath(own.getValue(), own.getKey())));
            }
        }
    }

    private static void encode(ByteWriter out, byte[] key, byte[] value) {
        out.u8(value == null ? 0 : 1).bytes(key);
        if (value != null) {
            out.bytes(value);
        }
    }

    @Override
    public Txn freeze() {
        requireOpen();
        BufferedTxn frozen = new BufferedTxn(view);
        frozen.visible = buffer.freeze();
        return frozen;
    }

    @Override
    public RemoteReads remote() {
        return view.remote();
    }

    /**
     * Takes over the view of {@code newer}. Returns as {@link #advanceTo}.
     *
     * @param viewAt reads at an earlier version of this transaction
     * @param numbers null if the store never repeats a file number
     */
    final byte[] takeViewOf(BufferedTxn newer, LongFunction<View> viewAt, RepeatedNumbers numbers) {
        requireOpen();
        if (deferred == null) {
            deferred = new DeferredChecks(buffer, version(), viewAt, numbers);
        }
        byte[] changed = deferred.beforeMove(newer.view);
        if (changed == null) {
            view = newer.view;
            buffer.dropDerived();
            prefetched = null;
        }
        return changed;
    }

    /** Returns whether the transaction still needs its earlier read versions. */
    final boolean hasDeferredChecks() {
        return deferred != null && !deferred.isComplete(view);
    }

    /** Returns a key that has changed between an earlier read version and the current one, or null. */
    final byte[] finishDeferredChecks() {
        return deferred == null ? null : deferred.check(view);
    }

    private void beforeWrite(byte[] key) {
        requireOpen();
        if (deferred != null) {
            deferred.beforeWrite(key, view);
        }
    }

    final Topics topics() {
        return new Topics(List.copyOf(announced), required);
    }

    /** Replaces the requirements of {@link #requireUnchanged}. */
    final void resetRequired(Map<Long, Timestamp> earlier) {
        required.clear();
        required.putAll(earlier);
    }

    final void requireOpen() {
        if (ended) {
            throw new NokvException(FailureCode.CLOSED, "the transaction has ended");
        }
    }

    @Override
    public long version() {
        return view.version();
    }

    @Override
    public byte[] get(byte[] key) {
        requireOpen();
        WriteBuffer.Change own = visible.get(key);
        if (own == null) {
            return recent.value(source(), key);
        }
        return own.over(beneath(own, key));
    }

    private View source() {
        return prefetched == null ? view : prefetched;
    }

    @Override
    public void prefetch(Span span, int maxRows) {
        requireOpen();
        if (prefetched == null) {
            prefetched = new RowCache(view);
        }
        prefetched.prefetch(span, maxRows);
    }

    @Override
    public void dropPrefetched() {
        prefetched = null;
    }

    private byte[] beneath(WriteBuffer.Change own, byte[] key) {
        if (own.replaces()) {
            return null;
        }
        return own.beneath() == null ? recent.value(source(), key) : own.beneath().value(recent, source(), key);
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        requireOpen();
        List<byte[]> values = view.multiGet(keys);
        if (visible.size() == 0) {
            return values;
        }
        List<byte[]> shown = new ArrayList<>(values.size());
        for (int i = 0; i < values.size(); i++) {
            WriteBuffer.Change own = visible.get(keys.get(i));
            shown.add(own == null ? values.get(i) : own.over(values.get(i)));
        }
        return shown;
    }

    @Override
    public long versionOf(byte[] key) {
        requireOpen();
        WriteBuffer.Change own = visible.get(key);
        return own != null && own.shows() ? 0 : view.versionOf(key);
    }

    @Override
    public Versioned getVersioned(byte[] key) {
        requireOpen();
        WriteBuffer.Change own = visible.get(key);
        return own == null || !own.shows() ? recent.read(source(), key) : over(own, beneath(own, key));
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        requireOpen();
        List<Versioned> rows = view.multiGetVersioned(keys);
        if (visible.size() == 0) {
            return rows;
        }
        List<Versioned> shown = new ArrayList<>(rows.size());
        for (int i = 0; i < rows.size(); i++) {
            WriteBuffer.Change own = visible.get(keys.get(i));
            Versioned stored = rows.get(i);
            shown.add(own == null || !own.shows() ? stored : over(own, stored == null ? null : stored.value()));
        }
        return shown;
    }

    private static Versioned over(WriteBuffer.Change own, byte[] stored) {
        byte[] value = own.over(stored);
        return value == null ? null : new Versioned(value, 0);
    }

    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        requireOpen();
        byte[] start = from.clone();
        byte[] end = to == null ? null : to.clone();
        return new MergedRows(source(), visible, 0, start, end, reverse);
    }

    @Override
    public <T> T memo(Class<T> type, Supplier<T> create) {
        return buffer.memo(type, create);
    }

    @Override
    public byte[] written(byte[] key) {
        requireOpen();
        WriteBuffer.Change own = visible.get(key);
        return own == null || !own.replaces() ? null : own.over(null);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        beforeWrite(key);
        buffer.put(key, value, 0);
    }

    @Override
    public void putExpiring(byte[] key, byte[] value, long ttlMillis) {
        beforeWrite(key);
        if (ttlMillis <= 0) {
            throw NokvException.invalid("the TTL of a row must be at least 1 ms, not " + ttlMillis);
        }
        buffer.put(key, value, ttlMillis);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        beforeWrite(key);
        buffer.insert(key, value);
    }

    @Override
    public void write(RowRun run) {
        requireOpen();
        if (deferred != null) {
            deferred.beforeWrite(run, view);
        }
        if (!buffer.tryAdd(run)) {
            run.writeEach(this);
        }
    }

    @Override
    public void delete(byte[] key) {
        beforeWrite(key);
        buffer.delete(key);
    }

    @Override
    public boolean isInserted(byte[] key) {
        WriteBuffer.Change own = buffer.get(key);
        return own != null && own.mustBeAbsent() && own.value() != null;
    }

    @Override
    public void discard(byte[] key) {
        requireOpen();
        buffer.discard(key);
    }

    @Override
    public void check(byte[] key) {
        beforeWrite(key);
        buffer.check(key);
    }

    @Override
    public void add(byte[] key, List<CounterRecord.Delta> deltas) {
        requireOpen();
        buffer.add(key, deltas);
    }

    @Override
    public void annotate(byte[] bytes, int places) {
        requireOpen();
    }

    @Override
    public void announce(long topic) {
        requireOpen();
        announced.add(topic);
    }

    @Override
    public void requireUnchanged(long topic, long version) {
        requireOpen();
        required.merge(topic, new Timestamp(version), Timestamp::min);
    }

    @Override
    public boolean isReadOnly() {
        return visible.size() == 0;
    }

    @Override
    public int size() {
        return visible.size();
    }

    @Override
    public int mark() {
        requireOpen();
        return buffer.mark();
    }

    @Override
    public void rollbackTo(int mark) {
        requireOpen();
        buffer.rollbackTo(mark);
    }

    @Override
    public void releaseMarks() {
        buffer.releaseMarks();
    }

    @Override
    public List<byte[]> writtenSince(int mark) {
        requireOpen();
        return buffer.changedSince(mark);
    }

    @Override
    public CommitOutcome commit() {
        throw new UnsupportedOperationException("this type of transaction cannot be committed");
    }

    @Override
    public void close() {
        ended = true;
        if (visible instanceof FrozenWrites frozen) {
            frozen.close();
        }
        buffer.clear();
    }
}
