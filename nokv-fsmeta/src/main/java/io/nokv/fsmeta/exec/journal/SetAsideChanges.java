package io.nokv.fsmeta.exec.journal;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.SetAsideRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/**
 * The set-aside changes of one consumer in one transaction. Each is a copy that the journal's retention does not delete. Every method that changes them
 * also rewrites the consumer's totals, so they are serialized. Not thread-safe.
 */
final class SetAsideChanges {
    private final Txn txn;
    private final OpenConsumer at;
    private ConsumerRecord.SetAside totals;

    /** @param at reads {@code txn} */
    SetAsideChanges(Txn txn, OpenConsumer at) {
        this.txn = txn;
        this.at = at;
        this.totals = at.consumer().setAside();
    }

    /** Returns the copy of a requeued change. */
    static JournalEntry copyOf(StoredJournal journal, ConsumerRecord consumer, long id) {
        byte[] key = journal.keys().setAside(consumer.id(), id);
        byte[] row = journal.view().get(key);
        if (row == null) {
            throw new NokvException(FailureCode.CORRUPTION, "the journal of mount " + journal.mountName()
                    + " is damaged: the requeued change " + id + " has no copy; drop its consumer");
        }
        return NamespaceReads.decoded(key, row, SetAsideRecord::decode).change();
    }

    /** Sets an unfinished change aside. Returns false, and changes nothing, if the copies would exceed the size limit of the journal. */
    boolean add(SetAsideRecord copy, boolean isRequeued) {
        long id = copy.change().id();
        byte[] row = copy.encode();
        if (totals.bytes() + row.length > at.journal().settings().maxBytes()) {
            return false;
        }
        if (isRequeued) {
            txn.delete(at.key(id, true));
        } else {
            at.markFinished(txn, id, false);
        }
        txn.put(at.setAsideKey(id), row);
        count(1, row.length, false);
        return true;
    }

    /** Has no effect on a change that is requeued already. */
    void requeue(long id) {
        byte[] row = require(id);
        if (txn.get(at.key(id, true)) == null) {
            at.requireCurrent();
            txn.put(at.key(id, true), ClaimRecord.RELEASED.encode());
            count(-1, -row.length, true);
        }
    }

    void discard(long id) {
        byte[] row = require(id);
        if (txn.get(at.key(id, true)) == null) {
            count(-1, -row.length, false);
        }
        at.markFinished(txn, id, true);
    }

    private byte[] require(long id) {
        byte[] row = txn.get(at.setAsideKey(id));
        if (row == null) {
            throw new NamespaceException(Reason.NOT_FOUND, "consumer " + at.name() + " of mount "
                    + at.journal().mountName() + " has no set-aside change " + id);
        }
        return row;
    }

    private void count(int changes, long bytes, boolean requeues) {
        totals = new ConsumerRecord.SetAside(totals.changes() + changes, totals.bytes() + bytes,
                totals.hasRequeued() || requeues);
        txn.put(at.journal().keys().consumer(at.name()), at.consumer().with(totals).encode());
    }

    /** Scans the copies. A requeued change shows its failures since then, if it has any. */
    static Rows<SetAsideChange> scan(OpenConsumer at) {
        View view = at.journal().view();
        View.Rows rows = view.scan(at.setAsideKey(0), at.setAsideKey(Long.MAX_VALUE), false);
        return new Rows<>() {
            @Override
            public @Nullable SetAsideChange next() {
                if (!rows.next()) {
                    return null;
                }
                SetAsideRecord copy = NamespaceReads.decoded(rows.key(), rows.value(), SetAsideRecord::decode);
                byte[] claim = at.consumer().setAside().hasRequeued()
                        ? view.get(at.key(copy.change().id(), true))
                        : null;
                FailedAttempts later = claim == null ? FailedAttempts.NONE : ClaimRecord.decode(claim).failures();
                return new SetAsideChange(at.name(), copy.change(), later.error().isEmpty() ? copy.failures() : later,
                        copy.setAsideAtMillis(), claim != null);
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }
}
