package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ChangeFailure.Effect;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.journal.OpenConsumer.Slot;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.SetAsideRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.function.Predicate;

/**
 * Records one failure in the claims of its changes. The failure of a batch does not show which change is at fault, so it counts for none of them, and
 * they are claimed singly from then on. Not thread-safe.
 */
final class ClaimFailures {
    private final Txn txn;
    private final OpenConsumer at;
    private final ChangeLookup lookup;
    private final SetAsideChanges setAside;
    private final long nowMillis;

    /** @param at reads {@code txn} */
    ClaimFailures(Txn txn, OpenConsumer at, long nowMillis) {
        this.txn = txn;
        this.at = at;
        this.lookup = new ChangeLookup(at.journal());
        this.setAside = new SetAsideChanges(txn, at);
        this.nowMillis = nowMillis;
    }

    /**
     * @param isBatch whether the failed attempt had several changes
     * @param isHeld tests whether the reporter's claim on an unfinished change still stands
     */
    void record(ChangeFailure failure, boolean isBatch, long reporterId, Predicate<Slot> isHeld) {
        if (at.journal().hasOvertaken(at.consumer())) {
            // The changes may be gone, and the next claim reports that the consumer has expired.
            return;
        }
        List<Slot> slots = at.slots(failure.ids().stream().distinct().sorted().toList()).stream()
                .filter(slot -> !slot.isFinished() && isHeld.test(slot)).toList();
        String error = truncated(failure.error());
        boolean counts = failure.effect() == Effect.SET_ASIDE || (failure.effect() == Effect.COUNT && !isBatch);
        for (int i = 0; i < slots.size(); i++) {
            Slot slot = slots.get(i);
            if (slot.claim() == null) {
                at.require(lookup, slot.id());
            }
            FailedAttempts before = slot.state().failures();
            if (counts) {
                count(slot, failure, new FailedAttempts(Math.min(before.count(), Integer.MAX_VALUE - 1) + 1, error,
                        reporterId));
            } else {
                // One copy of the reason is enough for a batch.
                store(slot, 0, failure.effect() == Effect.COUNT || slot.state().isSingle(),
                        i == 0 ? new FailedAttempts(before.count(), error, reporterId) : before);
            }
        }
    }

    /** A reader decides itself when to retry and when to give up, because setting a change aside breaks the order. */
    private void count(Slot slot, ChangeFailure failure, FailedAttempts failures) {
        ConsumerOptions options = failure.reader().isEmpty() ? at.consumer().options() : ConsumerOptions.NONE;
        boolean isForced = failure.effect() == Effect.SET_ASIDE;
        if (!isForced && (options.maxAttempts() == 0 || failures.count() < options.maxAttempts())) {
            store(slot, options.delayMillis(failures.count()), true, failures);
            return;
        }
        JournalEntry change = slot.isRequeued()
                ? SetAsideChanges.copyOf(at.journal(), at.consumer(), slot.id())
                : at.require(lookup, slot.id());
        if (!setAside.add(new SetAsideRecord(change, failures, nowMillis), slot.isRequeued())) {
            String full = "cannot set the change aside, because the set-aside changes of consumer " + at.name()
                    + " would exceed max_bytes of the journal; requeue or delete some";
            if (isForced) {
                throw new NamespaceException(Reason.TOO_LARGE, full);
            }
            store(slot, options.delayMillis(failures.count()), true, new FailedAttempts(failures.count(),
                    truncated(full + ". It failed with: " + failures.error()), failures.reporterId()));
        }
    }

    private void store(Slot slot, long delayMillis, boolean isSingle, FailedAttempts failures) {
        long until = delayMillis == 0 ? ClaimRecord.RELEASED.leasedUntilMillis() : nowMillis + delayMillis;
        txn.put(at.key(slot.id(), slot.isRequeued()), new ClaimRecord(until, "", true, isSingle, failures).encode());
    }

    /** Returns a text that SQL can show: one of limited length without NUL. */
    private static String truncated(String error) {
        int end = Math.min(error.length(), FailedAttempts.MAX_ERROR_LENGTH);
        return error.substring(0, Character.isHighSurrogate(error.charAt(end - 1)) ? end - 1 : end).replace('\0', ' ');
    }
}
