package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** One kind of background work, which one thread does for each of the {@link LedMounts} in turn. A failed round is retried. Thread-safe. */
public final class MountWorker {
    private final LedMounts led;
    private final Scheduler scheduler;
    private final String name;
    private final ToLongFunction<Mounts.Registered> work;
    private final BackgroundRounds rounds;
    private final boolean isOnEveryNode;

    /** Guards the two collections. */
    private final ReentrantLock lock = new ReentrantLock();
    private final SequencedSet<Mounts.Registered> due = new LinkedHashSet<>();
    private final Map<Mounts.Registered, Scheduler.Timer> timers = new LinkedHashMap<>();

    MountWorker(LedMounts led, Scheduler scheduler, String name, ToLongFunction<Mounts.Registered> work,
            boolean isOnEveryNode) {
        this.isOnEveryNode = isOnEveryNode;
        this.led = led;
        this.scheduler = scheduler;
        this.name = name;
        this.work = work;
        this.rounds = new BackgroundRounds(scheduler, name, this::round);
    }

    /** Schedules a round for the mount. It is skipped unless this node leads the mount, or every node does this work. */
    public void wake(Mounts.Registered mount) {
        lock.lock();
        try {
            due.add(mount);
        } finally {
            lock.unlock();
        }
        rounds.wake();
    }

    public boolean isClosed() {
        return rounds.isClosed();
    }

    /** Returns whether a long round should end early, because the executor is closing or another node leads the mount. */
    public boolean shouldStop(Mounts.Registered mount) {
        return rounds.isClosed() || !(isOnEveryNode || led.leads(mount.mount()));
    }

    /** Pauses the calling thread, without delaying a shutdown. */
    public void rest(long nanos) {
        rounds.rest(nanos);
    }

    boolean isOnEveryNode() {
        return isOnEveryNode;
    }

    private long round() {
        for (Mounts.Registered mount = next(); mount != null; mount = next()) {
            long delay = BackgroundRounds.RETRY_NANOS;
            try {
                delay = shouldStop(mount) ? BackgroundRounds.NEVER : work.applyAsLong(mount);
            } catch (NokvException | NamespaceException e) {
                // Others changed the same rows, or the store is full or unavailable.
                delay = BackgroundRounds.RETRY_NANOS;
            } finally {
                schedule(mount, delay);
            }
        }
        return BackgroundRounds.NEVER;
    }

    private Mounts.@Nullable Registered next() {
        lock.lock();
        try {
            return due.isEmpty() ? null : due.removeFirst();
        } finally {
            lock.unlock();
        }
    }

    private void schedule(Mounts.Registered mount, long delayNanos) {
        lock.lock();
        try {
            Scheduler.Timer previous = delayNanos == BackgroundRounds.NEVER || rounds.isClosed()
                    ? timers.remove(mount)
                    : timers.put(mount, scheduler.after(delayNanos, name, () -> wake(mount)));
            if (previous != null) {
                previous.cancel();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits until all work that is due has been done. */
    public void await() {
        led.await();
        rounds.await();
    }

    /** As {@link #await()}, but waits at most {@code nanos} for the work. */
    public void await(long nanos) {
        led.await();
        rounds.await(nanos);
    }

    void close() {
        rounds.close();
        lock.lock();
        try {
            timers.values().forEach(Scheduler.Timer::cancel);
            timers.clear();
        } finally {
            lock.unlock();
        }
    }
}
