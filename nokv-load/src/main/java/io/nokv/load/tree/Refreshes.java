package io.nokv.load.tree;

import io.nokv.base.format.FormatFeature;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stores the access times and the facts of entries that are otherwise unchanged. It has its own transactions, so that a rejected
 * {@linkplain Mutation.SetAttrOption#REFRESH refresh} fails no other change. It belongs to one thread.
 */
final class Refreshes {
    /** A smaller difference is not stored, so a file that is read all the time costs at most two writes a day. */
    static final long ATIME_TOLERANCE_NANOS = TimeUnit.HOURS.toNanos(12);

    private final WriteContext context;
    private final List<Mutation> steps = new ArrayList<>();
    /** The database's storage format, or 0 until it is needed. */
    private int activeFormat;

    Refreshes(WriteContext context) {
        this.context = context;
    }

    void add(Attributes stored, PathEntry entry) {
        long atimeNs = entry.get(EntryField.ATIME, stored.atimeNs());
        // As doubles, the difference cannot overflow.
        boolean isStale = Math.abs((double) atimeNs - (double) stored.atimeNs()) > ATIME_TOLERANCE_NANOS
                || (stored.facts().lacksAtime() && entry.has(EntryField.ATIME));
        if (!isStale && entry.hasFacts(stored.facts())) {
            return;
        }
        SourceFacts facts = entry.factsOver(stored);
        boolean hasNewFacts = !facts.equals(stored.facts())
                && (!facts.inFormat9().equals(stored.facts()) || storesLinkCounts());
        if (isStale || hasNewFacts) {
            steps.add(Mutation.SetAttr.refresh(context.mount(), stored.inode(),
                    entry.has(EntryField.ATIME) ? atimeNs : null, hasNewFacts ? facts : null));
        }
    }

    /** Returns false if the database would drop a link count, so that each scan would repeat the refresh. */
    private boolean storesLinkCounts() {
        if (activeFormat == 0) {
            activeFormat = TreeWriter.RETRIES.call(context.namespace(), Namespace::storageFormat).active();
        }
        return activeFormat >= FormatFeature.LINK_COUNTS_AND_UNKNOWN_ATIMES.format();
    }

    void commit() {
        for (int from = 0; from < steps.size(); from += context.options().batch()) {
            commit(steps.subList(from, Math.min(steps.size(), from + context.options().batch())));
        }
        steps.clear();
    }

    private void commit(List<Mutation> batch) {
        try {
            context.transact(batch);
        } catch (NamespaceException e) {
            switch (e.reason()) {
                // Another client has deleted the entry, or a user with a uid does not own it.
                case NOT_FOUND, OPERATION_NOT_PERMITTED, PERMISSION_DENIED -> {
                    if (batch.size() > 1) {
                        commit(batch.subList(0, batch.size() / 2));
                        commit(batch.subList(batch.size() / 2, batch.size()));
                    } else if (e.reason() != Reason.NOT_FOUND) {
                        context.counters().unrefreshed.increment();
                    }
                }
                default -> throw e;
            }
        }
    }
}
