package io.nokv.kv.gc;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** The readable versions of a store, and the holds that keep versions readable. Thread-safe. */
public final class SafePoint {
    /** Makes the second state durable in place of the first. */
    private final BiConsumer<SafePoints, SafePoints> save;
    private final FairMutex advancing;

    /** Guards the fields below; memory only. */
    private final ReentrantLock guard = new ReentrantLock();
    private final TreeSet<Hold> holds = new TreeSet<>(
            Comparator.comparing(Hold::version).thenComparingLong(hold -> hold.id));
    private long nextId;
    /** The target of the running {@link #pullAndAdvance}, or zero. */
    private Timestamp pullingFor = Timestamp.ZERO;
    /** The versions of the holds below {@link #pullingFor} that were closed during the pull. */
    private ReadableVersions closedDuringPull = ReadableVersions.NONE;

    /** The set that is being made durable. A hold outside it comes too late. */
    private ReadableVersions pending;
    private volatile SafePoints published;
    private volatile DurableHolds durable = DurableHolds.UNKNOWN;
    /** Whether the last save failed, so that the stored state is unknown. Guarded by {@link #advancing}. */
    private boolean isUnsure;

    /** @param save makes a smaller set durable */
    public SafePoint(ReadableVersions stored, Consumer<ReadableVersions> save, Scheduler scheduler) {
        this(new SafePoints(stored, List.of()), (_, next) -> save.accept(next.readable()), scheduler);
    }

    private SafePoint(SafePoints stored, BiConsumer<SafePoints, SafePoints> save, Scheduler scheduler) {
        this.save = save;
        this.advancing = new FairMutex(scheduler);
        this.published = stored;
        this.pending = stored.readable();
    }

    /** Returns one that follows a safe point which is stored elsewhere. */
    public static SafePoint inMemory(Scheduler scheduler) {
        return new SafePoint(ReadableVersions.ALL, _ -> {}, scheduler);
    }

    /** Returns the one that {@code engine} stores in family LOCAL. */
    public static SafePoint of(Engine engine, Scheduler scheduler) {
        return new SafePoint(SafePoints.load(fence -> engine.get(Family.LOCAL, fence.key(), null)), (stored, next) -> {
            WriteBatch batch = new WriteBatch();
            next.store(stored, (fence, value) -> batch.put(Family.LOCAL, fence.key(), value));
            engine.write(batch, Durability.FSYNC);
        }, scheduler);
    }

    /** Returns the durable safe point. */
    public Timestamp get() {
        return published.least();
    }

    /** Returns the durable set by which garbage is collected. */
    public ReadableVersions readable() {
        return published.readable();
    }

    /** Returns the state that a read or a commit checks its keys against. */
    public SafePoints ofRows() {
        return published;
    }

    /** Throws VERSION_TOO_OLD if {@code version} is not readable. A reader calls it after it has read its rows or opened its cursor. */
    public void check(Timestamp version) {
        published.check(version);
    }

    /** Holds the safe point at or below {@code version} until closed. Throws VERSION_TOO_OLD if it has passed that version. */
    public Hold hold(Timestamp version, String holder) {
        guard.lock();
        try {
            pending.checkHistory(version);
            return add(version, holder, ReadableVersions.from(version));
        } finally {
            guard.unlock();
        }
    }

    /** Keeps exactly {@code version} readable until closed, and lets the safe point pass it. Throws VERSION_TOO_OLD if it is not readable. */
    public Hold holdExact(Timestamp version, String holder) {
        guard.lock();
        try {
            pending.check(version);
            return add(version, holder, null);
        } finally {
            guard.unlock();
        }
    }

    /** Keeps every version that is readable now, and holds the safe point, until closed. */
    public Hold holdCurrent(String holder) {
        guard.lock();
        try {
            return add(pending.safePoint(), holder, pending);
        } finally {
            guard.unlock();
        }
    }

    private Hold add(Timestamp version, String holder, ReadableVersions versions) {
        Hold hold = new Hold(version, holder, nextId++, versions);
        holds.add(hold);
        return hold;
    }

    /** Returns the versions that the holds keep. */
    public ReadableVersions held() {
        guard.lock();
        try {
            ReadableVersions sets = ReadableVersions.NONE;
            LongStream.Builder exact = LongStream.builder();
            for (Hold hold : holds) {
                if (hold.versions == null) {
                    exact.add(hold.version.value());
                } else {
                    sets = sets.union(hold.versions);
                }
            }
            return sets.union(new ReadableVersions(Timestamp.MAX, VersionRanges.of(exact.build())));
        } finally {
            guard.unlock();
        }
    }

    /** Moves the safe point to {@code wanted}, or as far as the holds allow, and returns it. Below it only held versions stay. Waits. */
    public Timestamp advance(Timestamp wanted) {
        return advance(ReadableVersions.from(wanted)).safePoint();
    }

    /** Durably gives up the versions that are neither {@code wanted} nor held, and returns the remaining ones. Waits. */
    public ReadableVersions advance(ReadableVersions wanted) {
        advancing.acquire();
        try {
            return shrinkTo(wanted);
        } finally {
            advancing.release();
        }
    }

    /**
     * Works as {@link #advance(Timestamp)}, but also keeps the versions of the {@link DurableHolds}. A store with one server collects garbage this way.
     * A hold that is closed meanwhile still counts, because the pull may have missed the row that has replaced it.
     */
    public ReadableVersions pullAndAdvance(Timestamp wanted) {
        advancing.acquire();
        try {
            setPullTarget(wanted);
            return shrinkTo(ReadableVersions.from(wanted).union(durable.versions().get()));
        } finally {
            setPullTarget(Timestamp.ZERO);
            advancing.release();
        }
    }

    private void setPullTarget(Timestamp wanted) {
        guard.lock();
        try {
            pullingFor = wanted;
            closedDuringPull = ReadableVersions.NONE;
        } finally {
            guard.unlock();
        }
    }

    private ReadableVersions shrinkTo(ReadableVersions wanted) {
        ReadableVersions target;
        guard.lock();
        try {
            target = pending.intersect(wanted.union(held()).union(closedDuringPull));
            pending = target;
        } finally {
            guard.unlock();
        }
        SafePoints next = published.advancedTo(target);
        if (!next.equals(published)) {
            SafePoints stored = isUnsure ? SafePoints.NONE : published;
            isUnsure = true;
            save.accept(stored, next);
            isUnsure = false;
            published = next;
        }
        return target;
    }

    /** Returns the holds, oldest version first. */
    public List<Hold> holds() {
        guard.lock();
        try {
            return new ArrayList<>(holds);
        } finally {
            guard.unlock();
        }
    }

    /** Sets how garbage collection reads the durable holds. */
    public void protect(DurableHolds source) {
        durable = source;
    }

    public DurableHolds durableHolds() {
        return durable;
    }

    /** A hold on one version, or on a set of versions. */
    public final class Hold implements AutoCloseable {
        private final Timestamp version;
        private final String holder;
        private final long id;
        /** Null if only {@link #version} is held. */
        private volatile ReadableVersions versions;

        private Hold(Timestamp version, String holder, long id, ReadableVersions versions) {
            this.version = version;
            this.holder = holder;
            this.id = id;
            this.versions = versions;
        }

        public Timestamp version() {
            return version;
        }

        public String holder() {
            return holder;
        }

        /** Returns the versions that this hold keeps. */
        public ReadableVersions versions() {
            ReadableVersions set = versions;
            return set != null ? set : ReadableVersions.from(version).upTo(version);
        }

        /** Returns whether the safe point stays at or below {@link #version}, as a transaction requires in order to commit. */
        public boolean holdsSafePoint() {
            ReadableVersions set = versions;
            return set != null && !set.safePoint().isAfter(version);
        }

        /** Releases the safe point and the versions after {@code last}. */
        public void narrowTo(Timestamp last) {
            versions = versions().upTo(last);
        }

        /** Idempotent. */
        @Override
        public void close() {
            guard.lock();
            try {
                if (holds.remove(this) && version.isBefore(pullingFor)) {
                    closedDuringPull = closedDuringPull.union(versions());
                }
            } finally {
                guard.unlock();
            }
        }
    }
}
