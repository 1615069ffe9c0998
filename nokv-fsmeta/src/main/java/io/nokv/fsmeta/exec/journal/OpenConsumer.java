package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consumer in one view of its journal. */
record OpenConsumer(StoredJournal journal, String name, ConsumerRecord consumer) {
    /**
     * The state of one change.
     *
     * @param claim null if the change has no row of its own
     * @param version of that row, or 0
     * @param isFinished also true for a change that is set aside and not requeued
     */
    record Slot(long id, boolean isRequeued, @Nullable ClaimRecord claim, long version, boolean isFinished) {
        /** Returns the claim, or the state of a change that nobody has claimed. */
        ClaimRecord state() {
            return claim == null ? ClaimRecord.RELEASED : claim;
        }
    }

    /** Returns the key of a change's claim. Every transaction that finishes the change or sets it aside writes this key, so only one of them commits. */
    byte[] key(long change, boolean isRequeued) {
        return isRequeued
                ? journal.keys().requeued(consumer.id(), change)
                : journal.keys().claim(consumer.id(), change);
    }

    /** Returns the key of the lease on the whole consumer. */
    byte[] readerKey() {
        return key(0, false);
    }

    byte[] setAsideKey(long change) {
        return journal.keys().setAside(consumer.id(), change);
    }

    List<Slot> slots(List<Long> ids) {
        List<View.Versioned> claims = ConsumerProgress.claimsOf(journal, consumer, ids);
        List<View.Versioned> requeued = consumer.setAside().hasRequeued() && !ids.isEmpty()
                ? journal.view().multiGetVersioned(ids.stream().map(id -> key(id, true)).toList())
                : null;
        List<Slot> slots = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            View.Versioned again = requeued == null ? null : requeued.get(i);
            View.Versioned row = again != null ? again : claims.get(i);
            ClaimRecord claim = row == null ? null : ClaimRecord.decode(row.value());
            slots.add(new Slot(ids.get(i), again != null, claim, row == null ? 0 : row.version(),
                    again == null && (consumer.hasPassed(ids.get(i)) || (claim != null && claim.isFinished()))));
        }
        return slots;
    }

    void markFinished(Txn txn, long change, boolean isRequeued) {
        if (isRequeued) {
            txn.delete(key(change, true));
            txn.delete(setAsideKey(change));
        } else {
            txn.put(key(change, false), ClaimRecord.FINISHED.encode());
        }
    }

    /** Returns a change that the consumer receives. Throws WATCH_EXPIRED if the journal has deleted it, and otherwise NOT_FOUND. */
    JournalEntry require(ChangeLookup lookup, long id) {
        if (id <= journal.head().trimmedId()) {
            throw expired();
        }
        JournalEntry change = lookup.find(id);
        if (change == null || change.kind() == JournalEntry.Kind.GAP || !consumer.matches(change)) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "consumer " + name + " of mount " + journal.mountName() + " has no change " + id);
        }
        return change;
    }

    /** Returns the reader that has leased the whole consumer, or the empty text. */
    String activeReader(long nowMillis) {
        byte[] row = journal.view().get(readerKey());
        ClaimRecord lease = row == null ? ClaimRecord.RELEASED : ClaimRecord.decode(row);
        return lease.leasedUntilMillis() > nowMillis ? lease.reader() : "";
    }

    void requireCurrent() {
        if (journal.hasOvertaken(consumer)) {
            throw expired();
        }
    }

    NamespaceException expired() {
        return new NamespaceException(Reason.WATCH_EXPIRED, "consumer " + name + " of mount " + journal.mountName()
                + " has expired: the journal no longer has all its unfinished changes; drop the consumer, list the"
                + " files again, and create it at the version of that listing");
    }
}
