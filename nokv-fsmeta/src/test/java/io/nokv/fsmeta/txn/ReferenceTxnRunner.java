package io.nokv.fsmeta.txn;

import io.nokv.base.codec.Bytes;
import io.nokv.base.codec.CounterRecord;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.control.time.ChangeMarks;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.gc.HeldBytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The whole store as one sorted map of all versions of all keys, under one lock that is never held across a wait. Right
 * by inspection, durable not at all. History is kept for ever unless {@link #collect} is called.
 */
public final class ReferenceTxnRunner implements TxnRunner, History, CommitLog {
    static final int MAX_KEY_BYTES = 4 << 10;
    static final int MAX_VALUE_BYTES = 1 << 20;

    /**
     * @param value null for a deletion
     * @param expiresAtMillis the row is gone for versions from then on
     * @param byAdd whether only deltas made it, with which other deltas do not conflict
     */
    record Cell(byte[] value, long expiresAtMillis, boolean byAdd) {
        byte[] valueAt(long version) {
            return version >>> LOGICAL_BITS >= expiresAtMillis ? null : value;
        }
    }

    private final Ports ports;
    private final ReentrantLock lock = new ReentrantLock();
    private final NavigableMap<byte[], NavigableMap<Long, Cell>> rows = new TreeMap<>(Bytes.ORDER);
    private final Set<Hold> holds = new LinkedHashSet<>();
    private final List<CommitObserver> observers = new ArrayList<>();
    private final NavigableMap<Long, byte[]> changes = new TreeMap<>();
    private final ChangeMarks marks = new ChangeMarks(Timestamp.ZERO);
    private long lastVersion;
    private long safePoint;
    private Set<Long> kept = Set.of();
    private Supplier<NeededVersions> needed = () -> new NeededVersions(0, List.of());
    private LongSupplier changesNeededAfter = () -> 0;
    private long forgotten;
    private boolean closed;

    private record Hold(long version, Object identity) {}

    public ReferenceTxnRunner(Ports ports) {
        this.ports = ports;
    }

    /** Runs {@code action} alone. */
    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            if (closed) {
                throw new NokvException(FailureCode.CLOSED, "the store is closed");
            }
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Handing a version to a reader forces every later commit above it. */
    @Override
    public long readVersion() {
        return locked(() -> {
            lastVersion = Math.max(lastVersion, ports.clock().wallMillis() << LOGICAL_BITS);
            return lastVersion;
        });
    }

    @Override
    public View viewAt(long version) {
        long now = readVersion();
        return locked(() -> {
            requireReadable(version, true);
            if (version > now) {
                throw NokvException.invalid(
                        "cannot read version " + version + ", which is in the future; the current version is " + now);
            }
            return new ReferenceTxn(this, version, true);
        });
    }

    @Override
    public Txn begin() {
        return new ReferenceTxn(this, readVersion(), false);
    }

    @Override
    public Txn begin(long version) {
        viewAt(version);
        return new ReferenceTxn(this, version, false);
    }

    @Override
    public History history() {
        return this;
    }

    @Override
    public CommitLog commitLog() {
        return this;
    }

    private void requireReadable(long version, boolean isExact) {
        if (version < safePoint && !(isExact && kept.contains(version))) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "version " + version + " is below the safe point " + safePoint);
        }
    }

    @Override
    public Retention retain(long version, String holder) {
        Hold hold = new Hold(version, new Object());
        return locked(() -> {
            requireReadable(version, true);
            holds.add(hold);
            return () -> locked(() -> holds.remove(hold));
        });
    }

    @Override
    public void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter) {
        locked(() -> {
            this.needed = versions;
            this.changesNeededAfter = changesNeededAfter;
            return null;
        });
    }

    @Override
    public List<Long> estimateBytes(long[] exact, long[] from) {
        HeldBytes estimate = new HeldBytes(exact, from);
        return locked(() -> {
            rows.forEach((key, versions) -> versions.headMap(versions.lastKey()).forEach((version, cell) -> estimate
                    .add(version, versions.higherKey(version),
                            key.length + (cell.value == null ? 0 : cell.value.length))));
            return estimate.result();
        });
    }

    @Override
    public long lastChange(long topic) {
        return marks.last(topic).value();
    }

    @Override
    public void onChange(Runnable listener) {
        marks.listen(listener);
    }

    @Override
    public long safePoint() {
        return locked(() -> safePoint);
    }

    /** Moves the safe point as far as the holds allow, and drops the cells below it that no held version sees. */
    public void collect() {
        long now = readVersion();
        locked(() -> {
            NeededVersions stored = needed.get();
            forgotten = Math.max(forgotten, Math.min(now, changesNeededAfter.getAsLong()));
            kept = Stream.concat(holds.stream().map(Hold::version), stored.exact().stream())
                    .filter(version -> version >= safePoint || kept.contains(version)).collect(Collectors.toSet());
            safePoint = Math.max(safePoint, Math.min(now, stored.allFrom()));
            changes.headMap(forgotten, true).clear();
            for (NavigableMap<Long, Cell> versions : rows.values()) {
                Set<Long> seen = Stream.concat(kept.stream(), Stream.of(safePoint)).map(versions::floorKey)
                        .collect(Collectors.toSet());
                versions.headMap(safePoint, true).keySet().retainAll(seen);
            }
            return null;
        });
    }

    @Override
    public void observe(CommitObserver observer) {
        locked(() -> observers.add(observer));
    }

    @Override
    public Changes changes(long after, long last) {
        Iterator<Map.Entry<Long, byte[]>> found = locked(() -> {
            if (after < forgotten) {
                throw new NokvException(FailureCode.VERSION_TOO_OLD, "changes after version " + after + " are gone");
            }
            return List.copyOf(changes.subMap(after, false, last, true).entrySet()).iterator();
        });
        return new Changes() {
            private Map.Entry<Long, byte[]> at;

            @Override
            public boolean next() {
                at = found.hasNext() ? found.next() : null;
                return at != null;
            }

            @Override
            public long version() {
                return at.getKey();
            }

            @Override
            public byte[] annotation() {
                return at.getValue();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
    }

    /** The cell that a reader at {@code version} sees, with its version; null when there is none or it is deleted or expired. */
    Map.Entry<Long, Cell> visible(byte[] key, long version) {
        return locked(() -> visibleLocked(key, version));
    }

    /** Returns the cells of a key that were committed after one version, up to another. */
    List<Cell> cells(byte[] key, long after, long last) {
        return locked(
                () -> List.copyOf(rows.getOrDefault(key, new TreeMap<>()).subMap(after, false, last, true).values()));
    }

    private Map.Entry<Long, Cell> visibleLocked(byte[] key, long version) {
        NavigableMap<Long, Cell> versions = rows.get(key);
        Map.Entry<Long, Cell> newest = versions == null ? null : versions.floorEntry(version);
        return newest == null || newest.getValue().valueAt(version) == null ? null : newest;
    }

    /** The next key that has ever had a value, after ({@code inclusive}: from) {@code key}; null at the end. */
    byte[] nextKey(byte[] key, boolean inclusive) {
        return locked(() -> inclusive ? rows.ceilingKey(key) : rows.higherKey(key));
    }

    /** The next key downward, below {@code key}; {@code key} null starts at the end. */
    byte[] previousKey(byte[] key) {
        return locked(() -> key == null ? (rows.isEmpty() ? null : rows.lastKey()) : rows.lowerKey(key));
    }

    /** Checks and applies in one step. */
    CommitOutcome commit(long readVersion, NavigableMap<byte[], ReferenceTxn.Write> writes, byte[] annotation,
            int places, Topics topics) {
        return locked(() -> {
            if (kept.contains(readVersion)) {
                requireReadable(readVersion, false);
            }
            long version = Math.max(lastVersion + 1, ports.clock().wallMillis() << LOGICAL_BITS) + places - 1;
            NavigableMap<byte[], Cell> cells = new TreeMap<>(Bytes.ORDER);
            for (Map.Entry<byte[], ReferenceTxn.Write> entry : writes.entrySet()) {
                CommitOutcome refusal = evaluate(entry.getKey(), entry.getValue(), readVersion, version, cells);
                if (refusal != null) {
                    return refusal;
                }
            }
            OptionalLong outdated = marks.admit(topics, new Timestamp(version));
            if (outdated.isPresent()) {
                return new CommitOutcome.Outdated(outdated.getAsLong());
            }
            lastVersion = version;
            for (Map.Entry<byte[], Cell> entry : cells.entrySet()) {
                rows.computeIfAbsent(entry.getKey(), _ -> new TreeMap<>()).put(version, entry.getValue());
            }
            if (annotation != null) {
                changes.put(version, annotation);
                for (CommitObserver observer : observers) {
                    observer.committed(version, annotation);
                }
            }
            return new CommitOutcome.Committed(version);
        });
    }

    /** Null when {@code write} may be committed; what it leaves is put into {@code cells}. */
    private CommitOutcome evaluate(byte[] key, ReferenceTxn.Write write, long readVersion, long version,
            NavigableMap<byte[], Cell> cells) {
        NavigableMap<Long, Cell> versions = rows.getOrDefault(key, new TreeMap<>());
        Map.Entry<Long, Cell> current = visibleLocked(key, version);
        boolean changed = !versions.tailMap(readVersion, false).isEmpty();
        boolean changedOtherThanByAdd = versions.tailMap(readVersion, false).values().stream().anyMatch(c -> !c.byAdd);
        if (write.mustBeAbsent() && current != null) {
            return new CommitOutcome.AlreadyExists(key);
        }
        if (write.deltas().isEmpty() || write.checked()) {
            if (changed) {
                return new CommitOutcome.Conflict(key);
            }
        }
        if (!write.deltas().isEmpty()) {
            if (current == null || write.replaces()) {
                return new CommitOutcome.Missing(key);
            }
            if (changedOtherThanByAdd) {
                return new CommitOutcome.Conflict(key);
            }
            CounterRecord record = CounterRecord.decode(current.getValue().value);
            for (CounterRecord.Delta delta : write.deltas()) {
                record = record.apply(delta);
                if (record == null) {
                    return new CommitOutcome.OutOfBounds(key, delta.slot());
                }
            }
            cells.put(key, new Cell(record.encode(), current.getValue().expiresAtMillis, true));
        } else if (write.value() != null || write.replaces() && !write.mustBeAbsent()) {
            // What was inserted and deleted again was looked for, and nobody sees a change.
            long expires = write.ttlMillis() == 0 ? Long.MAX_VALUE : (version >>> LOGICAL_BITS) + write.ttlMillis();
            cells.put(key, new Cell(write.value(), expires, false));
        }
        return null;
    }
}
