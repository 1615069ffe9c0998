package io.nokv.fsmeta.exec.journal;

import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.journal.ConsumerProgress.Item;
import io.nokv.fsmeta.exec.journal.OpenConsumer.Slot;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The claims of consumers' changes. A transaction finishes a change, or sets it aside, by writing its {@link ClaimRecord}, so of two that do so for the
 * same change, only one commits. Row locks and leases only keep workers apart, and correctness does not depend on them. Thread-safe.
 */
public final class Claims {
    /**
     * The result of a claim.
     *
     * @param items in the order of their ids
     * @param hasFreed whether the claim has recorded expired leases, whose changes a later transaction can claim
     */
    record Claimed(OpenConsumer at, List<Item> items, boolean hasFreed) {
        List<JournalEntry> changes() {
            return items.stream().map(Item::claimed).toList();
        }
    }

    private final TxnRunner runner;
    private final Clock clock;
    private final Attempts attempts;
    private final JournalReads reads;

    public Claims(TxnRunner runner, Clock clock, Attempts attempts, JournalReads reads) {
        this.runner = runner;
        this.clock = clock;
        this.attempts = attempts;
        this.reads = reads;
    }

    OpenConsumer open(View view, String mount, String name) {
        StoredJournal journal = reads.find(view, mount);
        ConsumerRecord consumer = journal == null ? null : journal.consumer(name);
        if (journal == null || consumer == null) {
            throw JournalConsumer.notFound(mount, name);
        }
        return new OpenConsumer(journal, name, consumer);
    }

    OpenConsumer openLatest(String mount, String name) {
        return open(runner.latest(), mount, name);
    }

    /** Locks available changes, and writes their claims. If there are too few, it waits briefly for the journal and tries again. */
    Claimed claim(Txn txn, TransactionLocks locks, String mount, String consumer, ClaimBatch.Request request) {
        OpenConsumer at = openLatest(mount, consumer);
        ClaimBatch batch = new ClaimBatch(this, txn, locks, request);
        batch.addFrom(at, clock.wallMillis());
        if (!batch.isFull() && at.journal().head().version() < txn.version()) {
            StoredJournal later = reads.await(mount, txn.version(), JournalReads.SHORT_WAIT_NANOS, () -> {});
            if (later != null && later.head().version() > at.journal().head().version()) {
                batch.addFrom(open(later.view(), mount, consumer), clock.wallMillis());
            }
        }
        batch.claimed.sort(Comparator.comparingLong(item -> item.change().id()));
        if (request.leasedUntilMillis() != 0 && batch.claimed.size() == 1 && at.consumer().options().countsAttempts()) {
            batch.lease(at, batch.claimed.getFirst(), true);
        }
        recordExpired(at, batch.expired);
        return new Claimed(at, batch.claimed, !batch.expired.isEmpty());
    }

    /** An expired lease is a failure, because the change may have killed its worker. */
    private void recordExpired(OpenConsumer at, List<Slot> expired) {
        long seen = expired.stream().mapToLong(Slot::version).max().orElse(0);
        List<Long> ofBatches = new ArrayList<>();
        for (Slot slot : expired) {
            if (slot.state().isSingle()) {
                recordFailure(at, List.of(slot.id()), false, FailedAttempts.LEASE_EXPIRED, Principals.NO_ID, seen);
            } else {
                ofBatches.add(slot.id());
            }
        }
        if (!ofBatches.isEmpty()) {
            recordFailure(at, ofBatches, true, FailedAttempts.LEASE_EXPIRED, Principals.NO_ID, seen);
        }
    }

    /** Records a failed attempt in a transaction of its own. It skips the changes whose claims were written after the version {@code seen}. */
    void recordFailure(OpenConsumer at, List<Long> ids, boolean isBatch, String error, long reporterId, long seen) {
        attempts.run(txn -> {
            OpenConsumer now = open(txn, at.journal().mountName(), at.name());
            if (now.consumer().id() == at.consumer().id()) {
                new ClaimFailures(txn, now, clock.wallMillis()).record(
                        new ChangeFailure(ids, "", error, ChangeFailure.Effect.COUNT), isBatch, reporterId,
                        slot -> slot.version() <= seen);
            }
            return ids;
        });
    }

    /** Records the failure that a worker with leases or a reader has reported. A repeated call of a worker has no effect, because its leases have ended. */
    void fail(Txn txn, String mount, String consumer, ChangeFailure failure, long reporterId) {
        checkIds(failure.ids(), 1);
        OpenConsumer at = open(txn, mount, consumer);
        long now = clock.wallMillis();
        boolean isActiveReader = failure.reader().equals(at.activeReader(now));
        Predicate<Slot> isHeld = slot -> failure.reader().isEmpty() ? slot.state().isLease() : isActiveReader;
        new ClaimFailures(txn, at, now).record(failure, failure.ids().stream().distinct().count() > 1, reporterId,
                isHeld);
    }

    /** Returns whether the journal lacks changes at this point. The consumer fails once it has finished all earlier ones. */
    boolean isGap(Item item, OpenConsumer at) {
        boolean isGap = item.change().kind() == JournalEntry.Kind.GAP;
        if (isGap && reads.describe(at.journal(), at.name(), at.consumer(), 0).expired()) {
            throw at.expired();
        }
        return isGap;
    }

    /**
     * Returns the oldest unfinished changes without claiming them.
     *
     * @param isForWorker whether to leave out the changes that are leased or must wait. Otherwise the result ends before a file that is not quiet
     */
    List<JournalEntry> oldest(OpenConsumer at, int limit, boolean isForWorker) {
        at.requireCurrent();
        long now = clock.wallMillis();
        QuietFiles quiet = new QuietFiles(at, now);
        List<JournalEntry> found = new ArrayList<>();
        try (ConsumerProgress progress = new ConsumerProgress(at.journal(), at.consumer())) {
            for (long bytes = 0; found.size() < limit && bytes < JournalView.PAGE_BYTES;) {
                Item item = progress.nextWithRequeued(
                        claim -> claim.isFinished() || (isForWorker && claim.leasedUntilMillis() > now));
                if (item == null || item.change().version() > at.journal().head().version() || isGap(item, at)
                        || quiet.isTooYoung(item.change()) || (!isForWorker && quiet.isBusy(item.change()))) {
                    break;
                }
                if (!quiet.isBusy(item.change())) {
                    found.add(item.claimed());
                    bytes += item.change().approximateBytes();
                }
            }
        }
        return found;
    }

    /** Runs the step that finishes changes. */
    public void finish(Txn txn, FinishChanges step) {
        checkIds(step.ids(), 1);
        OpenConsumer at = open(txn, step.mount(), step.consumer());
        ChangeLookup lookup = new ChangeLookup(at.journal());
        for (Slot slot : at.slots(step.ids().stream().distinct().sorted().toList())) {
            if (slot.claim() == null && (!slot.isFinished() || slot.id() > at.journal().head().trimmedId())) {
                at.require(lookup, slot.id());
            }
            if (slot.isFinished()) {
                throw new NamespaceException(Reason.CONDITION_FAILED,
                        "change " + slot.id() + " of consumer " + at.name() + " is "
                                + (txn.get(at.setAsideKey(slot.id())) == null ? "finished already" : "set aside")
                                + "; discard the result, and claim further changes");
            }
            at.markFinished(txn, slot.id(), slot.isRequeued());
        }
    }

    /** Ends leases. It keeps their rows, so that a concurrent claim can detect that they have changed. */
    void release(Txn txn, String mount, String consumer, List<Long> ids, String reader) {
        checkIds(ids, 0);
        OpenConsumer at = open(txn, mount, consumer);
        for (Slot slot : at.slots(ids)) {
            if (slot.claim() != null && !slot.isFinished()) {
                txn.put(at.key(slot.id(), slot.isRequeued()), slot.state().released().encode());
            }
        }
        if (!reader.isEmpty() && reader.equals(at.activeReader(clock.wallMillis()))) {
            txn.put(at.readerKey(), ClaimRecord.RELEASED.encode());
        }
    }

    private static void checkIds(List<Long> ids, int min) {
        if (ids.size() < min || ids.size() > ChangeClaim.MAX_CHANGES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a call must name " + min + " to " + ChangeClaim.MAX_CHANGES + " changes, not " + ids.size());
        }
        if (ids.stream().anyMatch(id -> id <= 0)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the id of a change must be positive");
        }
    }
}
