package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.EarlierReleases;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stores the access times and the facts of entries that are otherwise unchanged. It has its own transactions, so that a database that rejects
 * {@linkplain Mutation.SetAttrOption#REFRESH refreshes} still gets all other changes. It belongs to one thread.
 */
final class Refreshes {
    /** A smaller difference is not stored, so a file that is read all the time costs at most two writes a day. */
    static final long ATIME_TOLERANCE_NANOS = TimeUnit.HOURS.toNanos(12);

    private final WriteContext context;
    private final List<Mutation> steps = new ArrayList<>();

    Refreshes(WriteContext context) {
        this.context = context;
    }

    void add(Attributes stored, PathEntry entry) {
        long atimeNs = entry.get(EntryField.ATIME, stored.atimeNs());
        // As doubles, the difference cannot overflow.
        boolean isStale = Math.abs((double) atimeNs - (double) stored.atimeNs()) > ATIME_TOLERANCE_NANOS;
        if (!isStale && entry.hasFacts(stored.facts())) {
            return;
        }
        SourceFacts facts = entry.factsOver(stored);
        boolean hasNewFacts = !(context.counters().isBeforeFormat6 ? facts.inFormat5() : facts).equals(stored.facts());
        if (isStale || hasNewFacts) {
            steps.add(Mutation.SetAttr.refresh(context.mount(), stored.inode(),
                    entry.has(EntryField.ATIME) ? atimeNs : null, hasNewFacts ? facts : null));
        }
    }

    void commit() {
        for (int from = 0; from < steps.size(); from += context.options().batch()) {
            commit(steps.subList(from, Math.min(steps.size(), from + context.options().batch())));
        }
        steps.clear();
    }

    private void commit(List<Mutation> batch) {
        if (context.counters().refreshesUnsupported) {
            context.counters().unrefreshed.add(batch.size());
            return;
        }
        try {
            List<MutationResult> results = context.transact(batch);
            if (!results.isEmpty() && batch.getFirst() instanceof Mutation.SetAttr first && first.facts() != null
                    && first.facts().ctimeNs() != 0 && results.getFirst().entry().attributes().facts().ctimeNs() == 0) {
                context.counters().isBeforeFormat6 = true;
            }
        } catch (NamespaceException e) {
            switch (EarlierReleases.lacks(context.namespace(), Capability.REFRESHES, e)
                    ? Reason.UNSUPPORTED
                    : e.reason()) {
                // An earlier release, or a cluster that is being upgraded.
                case UNSUPPORTED -> {
                    context.counters().refreshesUnsupported = true;
                    commit(batch);
                }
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
