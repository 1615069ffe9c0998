package io.nokv.fsmeta.exec.journal;

import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a consumer's record does not show as finished, in the order of their ids, each with its claim. Workers write only claims. The leader
 * of the mount folds the finished ones into the record, so that a claim never passes over more than the last moment's work. A set-aside change counts as
 * finished here, and is read from its copy once it is requeued. Not thread-safe.
 */
final class ConsumerProgress implements AutoCloseable {
    /** The limit on the unfinished changes that the frontier can pass. */
    private static final int MAX_OPEN = 20_000;
    private static final int CHANGES_PER_TRANSACTION = 20_000;

    /**
     * A change of the consumer.
     *
     * @param claim null if nobody has claimed it
     * @param claimVersion of the claim's row, or 0
     */
    record Item(JournalEntry change, @Nullable ClaimRecord claim, long claimVersion) {
        boolean isFinished() {
            return claim != null && claim.isFinished();
        }

        /** Returns the claim, or the state of a change that nobody has claimed. */
        ClaimRecord state() {
            return claim == null ? ClaimRecord.RELEASED : claim;
        }

        /** Returns the change as a worker receives it. */
        JournalEntry claimed() {
            int attempts = state().failures().count();
            return attempts == 0 ? change : change.asClaimed(attempts, change.requeued());
        }
    }

    private final StoredJournal journal;
    private final ConsumerRecord consumer;
    private final Iterator<Long> open;
    private final ChangeLookup lookup;
    /** Null until the open changes have been returned. */
    private @Nullable JournalScan scan;
    /** The claims from the frontier on. It is at the first one that has not been passed, or null after the last. */
    private View.@Nullable Rows claims;
    private final Iterator<View.Versioned> openClaims;
    /** The id of the last change that was read after the frontier, whether or not the consumer receives it. */
    private long scanned;
    /** The claims of the requeued changes. Null before the first one is read. */
    private View.@Nullable Rows requeued;
    private boolean hasMoreRequeued;

    ConsumerProgress(StoredJournal journal, ConsumerRecord consumer) {
        this.journal = journal;
        this.consumer = consumer;
        this.open = consumer.open().iterator();
        this.openClaims = claimsOf(journal, consumer, consumer.open()).iterator();
        this.lookup = new ChangeLookup(journal);
        this.scanned = consumer.frontier();
        this.hasMoreRequeued = consumer.setAside().hasRequeued();
    }

    static List<View.Versioned> claimsOf(StoredJournal journal, ConsumerRecord consumer, List<Long> changes) {
        return changes.isEmpty()
                ? List.of()
                : journal.view()
                        .multiGetVersioned(
                                changes.stream().map(id -> journal.keys().claim(consumer.id(), id)).toList());
    }

    /** Returns the next requeued change, and after the last one continues as {@link #next} does. */
    @Nullable
    Item nextWithRequeued(Predicate<ClaimRecord> skips) {
        Item item = nextRequeued(skips);
        return item != null ? item : next(skips);
    }

    /** Returns the next requeued change, or null at the end. */
    @Nullable
    Item nextRequeued(Predicate<ClaimRecord> skips) {
        JournalKeys keys = journal.keys();
        while (hasMoreRequeued) {
            if (requeued == null) {
                requeued = journal.view().scan(keys.requeued(consumer.id(), 0),
                        keys.requeued(consumer.id(), Long.MAX_VALUE), false);
            }
            hasMoreRequeued = requeued.next();
            ClaimRecord claim = hasMoreRequeued ? ClaimRecord.decode(requeued.value()) : null;
            if (claim != null && !skips.test(claim)) {
                JournalEntry change = SetAsideChanges.copyOf(journal, consumer, JournalKeys.idOf(requeued.key()));
                return new Item(change.asClaimed(0, true), claim, requeued.version());
            }
        }
        return null;
    }

    /**
     * Returns the next change, or null at the end. The journal must not have overtaken the consumer.
     *
     * @param skips tests for the claims whose changes the caller does not need. Those among the open changes are not read
     */
    @Nullable
    Item next(Predicate<ClaimRecord> skips) {
        while (open.hasNext()) {
            long id = open.next();
            View.Versioned row = openClaims.next();
            ClaimRecord claim = row == null ? null : ClaimRecord.decode(row.value());
            if (claim == null || !skips.test(claim)) {
                return new Item(Objects.requireNonNull(lookup.find(id), "an open change is in the journal"), claim,
                        row == null ? 0 : row.version());
            }
        }
        Item item = nextAfterFrontier();
        while (item != null && item.claim != null && skips.test(item.claim)) {
            item = nextAfterFrontier();
        }
        return item;
    }

    private @Nullable Item nextAfterFrontier() {
        if (scan == null) {
            scan = new JournalScan(journal, JournalQuery.ALL.withAfterId(consumer.frontier()), () -> {}, _ -> {});
            claims = claimsAfterFrontier();
            stepClaims();
        }
        for (JournalEntry change = scan.next(); change != null; change = scan.next()) {
            scanned = change.id();
            if (consumer.matches(change)) {
                while (claims != null && JournalKeys.idOf(claims.key()) < change.id()) {
                    stepClaims();
                }
                return claims != null && JournalKeys.idOf(claims.key()) == change.id()
                        ? new Item(change, ClaimRecord.decode(claims.value()), claims.version())
                        : new Item(change, null, 0);
            }
        }
        return null;
    }

    private View.Rows claimsAfterFrontier() {
        return journal.view().scan(journal.keys().claim(consumer.id(), consumer.frontier() + 1),
                journal.keys().claim(consumer.id(), Long.MAX_VALUE), false);
    }

    private void stepClaims() {
        if (claims != null && !claims.next()) {
            claims.close();
            claims = null;
        }
    }

    /**
     * Moves the frontier of a consumer over its finished changes and over those that it does not receive, and deletes their claims. A worker that has
     * not seen such a claim then conflicts with its deletion.
     *
     * @param journal reads {@code txn}
     * @return whether another transaction can move it further
     */
    static boolean advance(Txn txn, StoredJournal journal, String name) {
        ConsumerRecord before = journal.consumer(name);
        if (before == null || journal.hasOvertaken(before)) {
            return false;
        }
        List<Long> finished = new ArrayList<>();
        List<Long> open = new ArrayList<>();
        long frontier;
        boolean isCut;
        try (ConsumerProgress progress = new ConsumerProgress(journal, before)) {
            for (long id : before.open()) {
                View.Versioned row = progress.openClaims.next();
                (row != null && ClaimRecord.decode(row.value()).isFinished() ? finished : open).add(id);
            }
            Item item = progress.nextAfterFrontier();
            // An unfinished change is passed only while claims follow.
            while (item != null && finished.size() < CHANGES_PER_TRANSACTION
                    && (item.isFinished() || (progress.claims != null && open.size() < MAX_OPEN))) {
                (item.isFinished() ? finished : open).add(item.change.id());
                item = progress.nextAfterFrontier();
            }
            frontier = item == null ? progress.scanned : item.change.id() - 1;
            isCut = item != null && finished.size() >= CHANGES_PER_TRANSACTION;
        }
        if (frontier != before.frontier() || !finished.isEmpty()) {
            finished.forEach(id -> txn.delete(journal.keys().claim(before.id(), id)));
            txn.put(journal.keys().consumer(name), before.withProgress(frontier, open).encode());
        }
        return isCut;
    }

    @Override
    public void close() {
        if (requeued != null) {
            requeued.close();
        }
        if (scan != null) {
            scan.close();
        }
        if (claims != null) {
            claims.close();
        }
    }
}
