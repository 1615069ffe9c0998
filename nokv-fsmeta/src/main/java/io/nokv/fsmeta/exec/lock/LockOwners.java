package io.nokv.fsmeta.exec.lock;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.SessionLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The owners of locks on this server, and the waits of their sessions. Thread-safe. */
final class LockOwners {
    /** A waiting session repeats its request after each {@link LockTable#WAIT_NANOS}. One that has not done so for this long was cancelled. */
    private static final long WAIT_EXPIRY_NANOS = 1_000_000_000L;

    private record Wait(LockService.Lock lock, long sinceMillis, long seenNanos) {}

    final Map<Long, Leaseholder> holders = new ConcurrentHashMap<>();
    private final Map<Long, Wait> waitsBySession = new ConcurrentHashMap<>();
    private final Clock clock;

    LockOwners(Clock clock) {
        this.clock = clock;
    }

    /** Records whether the outcomes of a request have left its session waiting. */
    void record(LockService.Request request, List<RowLockRequest.Outcome> outcomes) {
        if (request.policy() != RowLockRequest.Policy.WAIT || outcomes.isEmpty()
                || outcomes.getLast() != RowLockRequest.Outcome.BUSY) {
            endWait(request.owner());
            return;
        }
        waitsBySession.values().removeIf(this::hasExpired);
        LockService.Lock lock = new LockService.Lock(request.mount(), request.inodes().get(outcomes.size() - 1),
                request.mode());
        waitsBySession.compute(LockIds.sessionOf(request.owner()), (_, earlier) -> new Wait(lock,
                earlier != null && earlier.lock.equals(lock) ? earlier.sinceMillis : clock.wallMillis(),
                clock.monotonicNanos()));
    }

    void endWait(long owner) {
        if (!waitsBySession.isEmpty()) {
            waitsBySession.remove(LockIds.sessionOf(owner));
        }
    }

    private boolean hasExpired(Wait wait) {
        return clock.monotonicNanos() - wait.seenNanos > WAIT_EXPIRY_NANOS;
    }

    /** Implements {@link io.nokv.fsmeta.api.AdvisoryLockSource#locksOf}. */
    SessionLock.State locksOf(long session, @Nullable List<SessionLock> contended) {
        List<SessionLock> held = new ArrayList<>();
        if (contended != null) {
            holders.forEach((owner, holder) -> {
                if (LockIds.sessionOf(owner) == LockIds.sessionOf(session)) {
                    holder.all().stream().map(LockIds::describe)
                            .filter(lock -> lock.kind() != SessionLock.Kind.DATA
                                    || contended.stream().anyMatch(lock::conflictsWith))
                            .forEach(held::add);
                }
            });
        }
        Wait wait = waitsBySession.get(LockIds.sessionOf(session));
        return wait == null || hasExpired(wait)
                ? new SessionLock.State(null, 0, held)
                : new SessionLock.State(LockIds.describe(wait.lock), wait.sinceMillis, held);
    }
}
