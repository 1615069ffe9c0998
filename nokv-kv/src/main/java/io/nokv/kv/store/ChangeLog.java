package io.nokv.kv.store;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.ChangeKey;
import io.nokv.kv.layout.FenceKey;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.Range;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The annotations of past commits, in the order of their timestamps. Each is written in the batch of its commit, so there is
 * one exactly when the commit happened. They are kept for the retention period, and for a journal that has not read them. Thread-safe.
 *
 * <p>Each opening leaves the last timestamp before it. Nobody was ever given one between that and the opening: who comes with such a one has
 * it from another history, that of the store of which this is an older copy.
 */
public final class ChangeLog {
    private final Engine written;
    private final Engine durable;

    /** Whatever was committed at or below may be gone. Durable before anything is deleted. */
    private volatile Timestamp forgotten;

    /** @param durable shows what was written to {@code written} once that is durable */
    public ChangeLog(Engine written, Engine durable) {
        this.written = written;
        this.durable = durable;
        this.forgotten = new Timestamp(new EngineFence(written, FenceKey.CHANGES).load());
    }

    /**
     * Notes that timestamps are handed out again. A log that has never been written begins at {@code now}. Waits.
     *
     * @param before no timestamp above was given to anybody before this opening
     * @param now the first one that can be given since
     */
    public void open(Timestamp before, Timestamp now) {
        if (forgotten.equals(Timestamp.ZERO)) {
            if (!written.isEndedByFullDevice()) {
                written.write(forget(now), Durability.FSYNC);
            }
            forgotten = now;
        } else if (now.isAfter(before.next())) {
            written.write(new WriteBatch().put(Family.DEFAULT, ChangeKey.ofOpening(now), encode(before)),
                    Durability.FSYNC);
        }
    }

    /**
     * Invalidates the cursors above {@code version} in a restored copy that is not open yet. The copy's timestamp fence is ahead of its last commit,
     * and the original store went on to commit below that fence.
     */
    public static void endAt(Engine copy, Timestamp version) {
        Timestamp fence = new Timestamp(new EngineFence(copy, FenceKey.TIMESTAMPS).load());
        if (fence.isAfter(version)) {
            Timestamp first = fence.next();
            copy.write(new WriteBatch().put(Family.LOCAL, FenceKey.TIMESTAMPS.key(), encode(first))
                    .put(Family.DEFAULT, ChangeKey.ofOpening(first), encode(version)), Durability.FSYNC);
        }
    }

    /** Invalidates all cursors in a copy that is not open yet, for when it is unknown which commits below its timestamp fence it lacks. */
    public static void expireAll(Engine copy) {
        Timestamp first = new Timestamp(new EngineFence(copy, FenceKey.TIMESTAMPS).load()).next();
        copy.write(forget(first).put(Family.LOCAL, FenceKey.TIMESTAMPS.key(), encode(first)), Durability.FSYNC);
    }

    /** Adds the record that invalidates the cursors above {@code before} and below {@code first}. */
    public static WriteBatch noteOpening(WriteBatch batch, Timestamp before, Timestamp first) {
        return batch.put(Family.DEFAULT, ChangeKey.ofOpening(first), encode(before));
    }

    private static byte[] encode(Timestamp version) {
        return new ByteWriter(Long.BYTES).u64(version.value()).toBytes();
    }

    /** The version of the last change that {@code store} tells of; ZERO when it tells of none. */
    public static Timestamp last(Engine store) {
        return last(store, ChangeKey.range(Timestamp.ZERO, Timestamp.MAX.previous()));
    }

    private static Timestamp last(Engine store, Range all) {
        try (Cursor changes = store.cursor(Family.DEFAULT, all, null)) {
            changes.seekToLast();
            return changes.isValid() ? ChangeKey.commitTsOf(changes.key()) : Timestamp.ZERO;
        }
    }

    /**
     * Adds the record that refers the readers of a new region to the log of the region that is split. No commit for the new region's keys may enter
     * that log afterwards.
     *
     * @param place returns where the new region stores a key
     */
    public static void noteSplit(Engine parent, Predecessor predecessor, UnaryOperator<byte[]> place,
            WriteBatch batch) {
        Timestamp end = Timestamp.MAX.previous();
        Timestamp version = Stream.of(last(parent), last(parent, ChangeKey.parts(Timestamp.ZERO, end)),
                last(parent, ChangeKey.predecessors(Timestamp.ZERO, end))).reduce(Timestamp.ZERO, Timestamp::max);
        if (version.isAfter(Timestamp.ZERO)) {
            batch.put(Family.DEFAULT, place.apply(ChangeKey.ofPredecessor(version, predecessor.keys().from())),
                    predecessor.encode());
        }
    }

    /** Returns the other logs that have changes above {@code after}. Call {@link #read} afterwards, which fails if a record was collected. */
    public List<Predecessor> predecessors(Timestamp after) {
        List<Predecessor> found = new ArrayList<>(0);
        try (Cursor records = durable.cursor(Family.DEFAULT, ChangeKey.predecessors(after, Timestamp.MAX.previous()),
                null)) {
            for (records.seekToFirst(); records.isValid(); records.next()) {
                found.add(Predecessor.decode(records.value()));
            }
        }
        return found;
    }

    private static WriteBatch forget(Timestamp upTo) {
        return new WriteBatch().put(Family.LOCAL, FenceKey.CHANGES.key(), encode(upTo));
    }

    /** Adds the change to the batch that commits it. */
    public static WriteBatch note(WriteBatch batch, Timestamp commitTs, Annotation annotation) {
        return annotation == null ? batch : batch.put(Family.DEFAULT, ChangeKey.of(commitTs), annotation.bytes());
    }

    /**
     * What was committed above {@code after}, up to {@code last}, which a read version must have reached. Close it.
     * VERSION_TOO_OLD when some of that may be gone.
     */
    public Changes read(Timestamp after, Timestamp last) {
        requireOwn(durable, after, last);
        return read(ChangeKey.range(after, last), after);
    }

    /** As {@link #read}, for the parts of commits whose home is another region. */
    public Changes readParts(Timestamp after, Timestamp last) {
        return read(ChangeKey.parts(after, last), after);
    }

    private Changes read(Range range, Timestamp after) {
        Changes changes = new Changes(durable.cursor(Family.DEFAULT, range, null));
        // Afterwards: what is deleted from now on stays in sight of the cursor.
        Timestamp first = forgotten;
        if (after.isBefore(first)) {
            changes.close();
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "changes after version " + after.value()
                            + " are no longer retained; the oldest retained version is " + first.value());
        }
        return changes;
    }

    private static void requireOwn(Engine store, Timestamp after, Timestamp last) {
        try (Cursor openings = store.cursor(Family.DEFAULT, ChangeKey.openings(after, last), null)) {
            for (openings.seekToFirst(); openings.isValid(); openings.next()) {
                if (after.value() > new ByteReader(openings.value()).u64()) {
                    throw new NokvException(FailureCode.VERSION_TOO_OLD, "cannot resume from version " + after.value()
                            + ": this database was restored from an older copy and does not contain that version");
                }
            }
        }
    }

    /** Deletes what was committed at or below {@code upTo}. One flow at a time. */
    public void collect(Timestamp upTo) {
        Timestamp before = forgotten;
        if (upTo.isAfter(before)) {
            forgotten = upTo;
            WriteBatch batch = forget(upTo);
            Stream.of(ChangeKey.range(Timestamp.ZERO, upTo), ChangeKey.openings(Timestamp.ZERO, upTo))
                    .forEach(gone -> batch.deleteRange(Family.DEFAULT, gone.from(), gone.to()));
            // Few logs have these, and each range tombstone slows later reads.
            Stream.of(ChangeKey.parts(Timestamp.ZERO, upTo), ChangeKey.predecessors(Timestamp.ZERO, upTo))
                    .filter(gone -> last(durable, gone).isAfter(Timestamp.ZERO))
                    .forEach(gone -> batch.deleteRange(Family.DEFAULT, gone.from(), gone.to()));
            // Need not be durable: what a crash brings back is deleted again.
            written.submit(batch);
        }
    }

    /** A pull iterator. Not thread-safe. */
    public static final class Changes implements CommittedChanges {
        private final Cursor cursor;
        private boolean begun;

        private Changes(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            if (begun) {
                cursor.next();
            } else {
                cursor.seekToFirst();
                begun = true;
            }
            return cursor.isValid();
        }

        @Override
        public Timestamp commitTs() {
            return ChangeKey.commitTsOf(cursor.key());
        }

        @Override
        public byte[] annotation() {
            return cursor.value();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
