package io.nokv.fsmeta.exec.journal;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes that one transaction has claimed from consumers that count attempts. When it rolls back, this class records the failure in another
 * transaction, so the count survives, and a successful attempt writes nothing extra. Call it before the row locks are released, so that the next worker
 * sees the failure. Not thread-safe.
 */
public final class TransactionClaims {
    private static final System.Logger LOG = System.getLogger(TransactionClaims.class.getName());
    /** A claim inside a transaction takes no further change after this size. */
    private static final long MAX_CLAIM_BYTES = 8 << 20;
    private static final String ROLLED_BACK = "the worker rolled back or disconnected";

    /** The result of one claim. */
    private record Held(OpenConsumer at, List<Long> ids, boolean isSingle, long version, long reporterId) {}

    private final Claims claims;
    private final List<Held> held = new ArrayList<>();
    private String error = ROLLED_BACK;
    private boolean isTransient;

    public TransactionClaims(Claims claims) {
        this.claims = claims;
    }

    /** Locks up to {@code limit} available changes up to the transaction's version, and marks them as finished in the transaction. */
    public List<JournalEntry> claim(Txn txn, TransactionLocks locks, String mount, String consumer, int limit) {
        forgetFailure();
        // Any other work would make the failure of a single change ambiguous.
        boolean isClosed = held.stream().anyMatch(Held::isSingle);
        Claims.Claimed claimed = claims.claim(txn, locks, mount, consumer,
                new ClaimBatch.Request(isClosed ? 0 : limit, 0, MAX_CLAIM_BYTES, !held.isEmpty()));
        if (!claimed.items().isEmpty() && claimed.at().consumer().options().countsAttempts()) {
            held.add(new Held(claimed.at(), claimed.items().stream().map(item -> item.change().id()).toList(),
                    ClaimBatch.isSingle(claimed.at(), claimed.items().getFirst()), txn.version(),
                    CallContext.current().actorId()));
        }
        return claimed.changes();
    }

    /** See {@link io.nokv.fsmeta.api.NamespaceTxn#noteFailure}. */
    public void noteFailure(String reason, boolean isTransientFailure) {
        error = reason.isEmpty() ? ROLLED_BACK : reason;
        isTransient = isTransientFailure;
    }

    /** Notes a failure of the transaction itself. */
    public void noteFailure(Throwable failure) {
        Reason reason = failure instanceof NokvException e
                ? NamespaceException.of(e).reason()
                : failure instanceof NamespaceException e ? e.reason() : null;
        noteFailure(String.valueOf(failure.getMessage()),
                reason != null && (reason.retryable() || reason.isFailure() || reason == Reason.VERSION_TOO_OLD));
    }

    private void forgetFailure() {
        noteFailure(ROLLED_BACK, false);
    }

    /** Returns a mark for {@link #failSince} and {@link #forgetSince}. */
    public int mark() {
        return held.size();
    }

    /** Drops the claims after a mark without counting an attempt, because they have committed or their statement starts again. */
    public void forgetSince(int mark) {
        held.subList(Math.min(mark, held.size()), held.size()).clear();
        forgetFailure();
    }

    /** Counts a failed attempt for the claims after a mark, unless the noted failure is transient. It never throws, because a rollback must not fail. */
    public void failSince(int mark) {
        if (mark >= held.size()) {
            return;
        }
        List<Held> failed = held.subList(mark, held.size());
        boolean isBatch = failed.size() > 1 || failed.getFirst().ids.size() > 1;
        for (Held each : isTransient ? List.<Held>of() : failed) {
            try {
                claims.recordFailure(each.at, each.ids, isBatch, error, each.reporterId, each.version);
            } catch (NamespaceException | NokvException e) {
                LOG.log(System.Logger.Level.INFO, "cannot count a failed attempt of consumer " + each.at.name()
                        + "; its changes will be claimed again: " + e.getMessage());
            }
        }
        forgetSince(mark);
    }
}
