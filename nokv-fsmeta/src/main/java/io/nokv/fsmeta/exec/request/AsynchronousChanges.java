package io.nokv.fsmeta.exec.request;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes that are answered before they are durable. Each is made on a flow of its own, which ends when the change is durable, so nothing else
 * differs from other changes. Commits that only open and close files are {@linkplain #postpone synced later}. Thread-safe.
 */
public final class AsynchronousChanges {
    /** When so many are not durable yet, the next ones are answered when they are. */
    private static final int MOST_UNDER_WAY = 4_096;

    /** The longest delay of a postponed sync. It equals the default of PostgreSQL's {@code wal_writer_delay}. */
    private static final long SYNC_DELAY_NANOS = 200_000_000;
    private static final System.Logger LOG = System.getLogger(AsynchronousChanges.class.getName());

    private final Scheduler scheduler;
    /** Guards what follows; memory only. */
    private final ReentrantLock lock = new ReentrantLock();
    private int underWay;
    private List<Runnable> postponed = new ArrayList<>();
    /** Null while nothing is postponed. */
    private Scheduler.@Nullable Timer timer;
    /** Completed when the last one has ended; null when nobody waits for that. */
    private Promise<Void> idle;

    public AsynchronousChanges(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** @param change may tell its answer before it returns it */
    <T> T make(Function<Consumer<T>, T> change) {
        Promise<T> answer = scheduler.promise();
        Consumer<T> early = enter() ? answer::complete : _ -> {};
        CallContext context = CallContext.current();
        scheduler.execute("asynchronous-change", () -> context.call(() -> {
            try {
                return answer.complete(change.apply(early));
            } catch (RuntimeException | Error e) {
                return answer.fail(e);
            } finally {
                leave();
            }
        }));
        return answer.await();
    }

    /**
     * Runs the wait for a commit's durability later. It needs no sync if another commit has synced the log by then.
     *
     * @param isUrgent whether the sync starts at once
     */
    void postpone(Runnable wait, boolean isUrgent) {
        boolean hasRoom = enter();
        lock.lock();
        try {
            postponed.add(wait);
            if (timer == null) {
                timer = scheduler.after(SYNC_DELAY_NANOS, "postponed-sync", this::syncPostponed);
            }
        } finally {
            lock.unlock();
        }
        if (!hasRoom) {
            syncPostponed();
        } else if (isUrgent) {
            scheduler.execute("postponed-sync", this::syncPostponed);
        }
    }

    private void syncPostponed() {
        List<Runnable> waits;
        lock.lock();
        try {
            waits = postponed;
            postponed = new ArrayList<>();
            if (timer != null) {
                timer.cancel();
                timer = null;
            }
        } finally {
            lock.unlock();
        }
        for (Runnable wait : waits) {
            try {
                wait.run();
            } catch (NamespaceException | NokvException e) {
                LOG.log(System.Logger.Level.DEBUG, "cannot sync a commit; the client's next Sync reports it", e);
            } finally {
                leave();
            }
        }
    }

    private boolean enter() {
        lock.lock();
        try {
            return ++underWay <= MOST_UNDER_WAY;
        } finally {
            lock.unlock();
        }
    }

    private void leave() {
        Promise<Void> over = null;
        lock.lock();
        try {
            if (--underWay == 0) {
                over = idle;
                idle = null;
            }
        } finally {
            lock.unlock();
        }
        if (over != null) {
            over.complete(null);
        }
    }

    /** Waits until nothing is under way. */
    public void await() {
        syncPostponed();
        Promise<Void> over;
        lock.lock();
        try {
            if (underWay == 0) {
                return;
            }
            idle = idle == null ? scheduler.promise() : idle;
            over = idle;
        } finally {
            lock.unlock();
        }
        over.await();
    }
}
