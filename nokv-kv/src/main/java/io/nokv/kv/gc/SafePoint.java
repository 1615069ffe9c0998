package io.nokv.kv.gc;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.control.Fence;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.FenceKey;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** The version below which history may be gone, and who holds it back. Thread-safe. */
public final class SafePoint {
    private final Consumer<SafePoints> save;
    private final FairMutex advancing;

    /** Guards the fields below; memory only. */
    private final ReentrantLock guard = new ReentrantLock();
    private final TreeSet<Hold> holds = new TreeSet<>(
            Comparator.comparing(Hold::version).thenComparingLong(hold -> hold.id));
    private long nextId;

    /** What is being made durable; holds below come too late. */
    private Timestamp pending;
    private volatile SafePoints published;

    public SafePoint(Fence fence, Scheduler scheduler) {
        this(new SafePoints(new Timestamp(fence.load()), List.of()), next -> fence.save(next.least().value()),
                scheduler);
    }

    private SafePoint(SafePoints stored, Consumer<SafePoints> save, Scheduler scheduler) {
        this.save = save;
        this.advancing = new FairMutex(scheduler);
        this.published = stored;
        this.pending = stored.least();
    }

    /** One that follows a safe point which is stored elsewhere. */
    public static SafePoint inMemory(Scheduler scheduler) {
        return new SafePoint(SafePoints.NONE, _ -> {}, scheduler);
    }

    /** The one that {@code engine} keeps in family LOCAL. */
    public static SafePoint of(Engine engine, Scheduler scheduler) {
        byte[] key = FenceKey.SAFE_POINT.key();
        return new SafePoint(SafePoints.decode(engine.get(Family.LOCAL, key, null)),
                next -> engine.write(new WriteBatch().put(Family.LOCAL, key, next.encode()), Durability.FSYNC),
                scheduler);
    }

    /** Durable; garbage is collected below. */
    public Timestamp get() {
        return published.least();
    }

    /** What a read or a commit checks its keys against. */
    public SafePoints ofRows() {
        return published;
    }

    /** VERSION_TOO_OLD when history at {@code version} may be gone. Call it when what is to be read is pinned already. */
    public void check(Timestamp version) {
        published.check(version);
    }

    /** Holds the safe point at or below {@code version} until closed; VERSION_TOO_OLD when it is past that. */
    public Hold hold(Timestamp version, String holder) {
        guard.lock();
        try {
            SafePoints.require(version, pending);
            Hold hold = new Hold(version, holder, nextId++);
            holds.add(hold);
            return hold;
        } finally {
            guard.unlock();
        }
    }

    /** Holds the safe point where it is until closed. */
    public Hold holdCurrent(String holder) {
        guard.lock();
        try {
            return hold(pending, holder);
        } finally {
            guard.unlock();
        }
    }

    /** Moves to {@code wanted}, or as far as the holds allow, durably. Never back. Waits. */
    public Timestamp advance(Timestamp wanted) {
        advancing.acquire();
        try {
            Timestamp target;
            guard.lock();
            try {
                target = holds.isEmpty() ? wanted : Timestamp.min(wanted, holds.first().version);
                if (!target.isAfter(pending)) {
                    return published.least();
                }
                pending = target;
            } finally {
                guard.unlock();
            }
            SafePoints next = published.advancedTo(target);
            save.accept(next);
            published = next;
            return target;
        } finally {
            advancing.release();
        }
    }

    /** Who holds it back, oldest version first. */
    public List<Hold> holds() {
        guard.lock();
        try {
            return new ArrayList<>(holds);
        } finally {
            guard.unlock();
        }
    }

    /** A hold on the safe point. */
    public final class Hold implements AutoCloseable {
        private final Timestamp version;
        private final String holder;
        private final long id;

        private Hold(Timestamp version, String holder, long id) {
            this.version = version;
            this.holder = holder;
            this.id = id;
        }

        public Timestamp version() {
            return version;
        }

        public String holder() {
            return holder;
        }

        /** Idempotent. */
        @Override
        public void close() {
            guard.lock();
            try {
                holds.remove(this);
            } finally {
                guard.unlock();
            }
        }
    }
}
