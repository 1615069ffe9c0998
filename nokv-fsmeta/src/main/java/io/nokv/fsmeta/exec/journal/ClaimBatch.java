package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.exec.journal.ConsumerProgress.Item;
import io.nokv.fsmeta.exec.journal.OpenConsumer.Slot;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects and locks the changes of one claim, and writes their claims in its transaction. Not thread-safe. */
final class ClaimBatch {
    /** A claim offers this many further changes to the lock table at once, because other workers hold the first ones. */
    private static final int SPARE_CANDIDATES = 256;
    /** The limit on the expired leases that one claim collects. */
    private static final int MAX_EXPIRED = 10_000;

    /**
     * The request of a claim.
     *
     * @param leasedUntilMillis 0 to mark the changes as finished
     * @param maxBytes no further change is added after this size
     * @param hasOthers whether the transaction has claimed changes before, so that it cannot take one that must be claimed alone
     */
    record Request(int limit, long leasedUntilMillis, long maxBytes, boolean hasOthers) {}

    private final Claims claims;
    private final Txn txn;
    private final TransactionLocks locks;
    private final Request request;
    final List<Item> claimed = new ArrayList<>();
    /** The changes whose leases have expired, in a consumer that counts attempts. They are free once that failure is recorded. */
    final List<Slot> expired = new ArrayList<>();
    private long bytes;
    /** Whether the batch can take no further change, because it has one that must be claimed alone or a reader is active. */
    private boolean isClosed;

    ClaimBatch(Claims claims, Txn txn, TransactionLocks locks, Request request) {
        this.claims = claims;
        this.txn = txn;
        this.locks = locks;
        this.request = request;
    }

    boolean isFull() {
        return isClosed || claimed.size() >= request.limit || bytes >= request.maxBytes;
    }

    static boolean isSingle(OpenConsumer at, Item item) {
        return item.state().isSingle() && at.consumer().options().countsAttempts();
    }

    /** Adds the available changes up to the transaction's version. */
    void addFrom(OpenConsumer at, long nowMillis) {
        at.requireCurrent();
        isClosed = !at.activeReader(nowMillis).isEmpty();
        expired.clear();
        QuietFiles quiet = new QuietFiles(at, nowMillis);
        try (ConsumerProgress progress = new ConsumerProgress(at.journal(), at.consumer())) {
            Deque<Item> candidates = new ArrayDeque<>();
            boolean hasMore = true;
            while (!isFull() && (hasMore || !candidates.isEmpty())) {
                int count = request.limit - claimed.size() + SPARE_CANDIDATES;
                for (long read = 0; hasMore && candidates.size() < count && read < JournalView.PAGE_BYTES;) {
                    Item item = nextCandidate(at, progress, quiet, nowMillis);
                    hasMore = item != null;
                    if (item != null) {
                        candidates.add(item);
                        read += item.change().approximateBytes();
                    }
                }
                if (request.hasOthers || !claimed.isEmpty()) {
                    candidates.removeIf(item -> isSingle(at, item));
                }
                lockFirst(at, candidates);
            }
        }
    }

    /** Returns the next change that the transaction can claim without a conflict, or null if there is none. */
    private @Nullable Item nextCandidate(OpenConsumer at, ConsumerProgress progress, QuietFiles quiet, long nowMillis) {
        long last = Math.min(txn.version(), at.journal().head().version());
        while (true) {
            Item item = progress.nextWithRequeued(claim -> claim.isFinished() || claim.leasedUntilMillis() > nowMillis);
            if (item == null || item.change().version() > last || claims.isGap(item, at)
                    || quiet.isTooYoung(item.change())) {
                return null;
            }
            JournalEntry change = item.change();
            byte[] key = at.key(change.id(), change.requeued());
            if (item.state().isLease() && at.consumer().options().countsAttempts()) {
                if (expired.size() < MAX_EXPIRED) {
                    expired.add(new Slot(change.id(), change.requeued(), item.claim(), item.claimVersion(), false));
                }
            } else if (item.claimVersion() <= txn.version() && txn.written(key) == null
                    && (!change.requeued() || txn.get(key) != null) && !quiet.isBusy(change)) {
                return item;
            }
        }
    }

    /** Locks the first free candidates, and removes those that it has tried. It claims the ones that nobody has claimed in the meantime. */
    private void lockFirst(OpenConsumer at, Deque<Item> candidates) {
        if (candidates.isEmpty()) {
            return;
        }
        boolean isSingle = isSingle(at, candidates.getFirst());
        long mount = at.journal().keys().mount();
        long salt = at.consumer().id();
        List<Item> locked = new ArrayList<>();
        for (boolean isLocked : locks.tryLockClaims(mount,
                candidates.stream().takeWhile(item -> isSingle(at, item) == isSingle)
                        .map(item -> item.change().id() ^ salt).toList(),
                isSingle ? 1 : request.limit - claimed.size())) {
            Item item = candidates.remove();
            if (isLocked) {
                locked.add(item);
            }
        }
        if (locked.isEmpty()) {
            return;
        }
        // A former holder has released its locks only after its commit, or after it has recorded its failure.
        OpenConsumer latest = claims.openLatest(at.journal().mountName(), at.name());
        List<Slot> slots = latest.slots(locked.stream().map(item -> item.change().id()).toList());
        List<Long> unwanted = new ArrayList<>();
        for (int i = 0; i < locked.size(); i++) {
            Slot slot = slots.get(i);
            if (isFull() || latest.consumer().id() != salt || slot.isFinished() || slot.version() > txn.version()) {
                unwanted.add(slot.id() ^ salt);
            } else {
                add(at, locked.get(i));
                isClosed = isSingle;
            }
        }
        locks.unlockClaims(mount, unwanted);
    }

    private void add(OpenConsumer at, Item item) {
        claimed.add(item);
        bytes += item.change().approximateBytes();
        if (request.leasedUntilMillis == 0) {
            at.markFinished(txn, item.change().id(), item.change().requeued());
        } else {
            lease(at, item, false);
        }
    }

    /** Writes the lease of a claimed change. */
    void lease(OpenConsumer at, Item item, boolean isAlone) {
        txn.put(at.key(item.change().id(), item.change().requeued()),
                item.state().leased(request.leasedUntilMillis, isAlone).encode());
    }
}
