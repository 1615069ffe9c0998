package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.route.Route;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.CheckTxnStatus;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.WriteSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commits a write set from any node: chooses its home, and finds out what became of it when the answer is lost. Thread-safe. */
final class CommitClient {
    private static final Comparator<Mutation> BY_KEY = (a, b) -> Bytes.ORDER.compare(a.key(), b.key());

    private final Regions regions;
    private final TimestampClient timestamps;
    private final HomeCommits homes;
    private final RelayedCommits relayed;
    private final LockResolver resolver;
    private final ChangePlacement changes;

    CommitClient(Regions regions, TimestampClient timestamps, HomeCommits homes, RelayedCommits relayed,
            LockResolver resolver,
            ChangePlacement changes) {
        this.changes = changes;
        this.regions = regions;
        this.timestamps = timestamps;
        this.homes = homes;
        this.relayed = relayed;
        this.resolver = resolver;
    }

    /** UNKNOWN_OUTCOME if the home has no leader that could tell in time. Any other failure changed nothing. */
    CommitAnswer commit(WriteSet unsorted) {
        return commit(unsorted, null);
    }

    /** Works like {@link #commit(WriteSet)}. The result is {@link CommitAnswer.Busy} if the relay rejects the commit. */
    CommitAnswer commit(WriteSet unsorted, @Nullable CommitRelay relay) {
        List<Mutation> sorted = new ArrayList<>(unsorted.mutations());
        sorted.sort(BY_KEY);
        WriteSet writes = new WriteSet(unsorted.readTs(), sorted, unsorted.annotation(), unsorted.topics());
        Patience patience = regions.clientPatience();
        Timestamp age = null;
        boolean hasFailed = false;
        while (true) {
            List<Regions.Group<Mutation>> groups = regions.group(sorted, Mutation::key, patience);
            Timestamp startTs = timestamps.start(writes.readTs(), patience);
            age = age == null ? startTs : age;
            ChangePlacement.Placed placed = changes.place(writes, groups, home(groups), startTs, patience);
            Regions.Group<Mutation> home = placed.home();
            HomeCommits.Attempt attempt = new HomeCommits.Attempt(placed.writes(), primary(home.items()), startTs, age);
            Route via = relay == null || (hasFailed && !relay.isRequired())
                    ? null
                    : relayed.choose(relay, home.route(), patience);
            // Each attempt has the whole time, because giving up on it would leave the outcome unknown.
            // The home may queue a bulk attempt for seconds, so the caller's time limit only prevents the next one.
            Patience inFlight = regions.isBulk(attempt.writes().mutations())
                    ? regions.patience(Patience.CLIENT_NANOS)
                    : regions.clientPatience();
            try {
                CommitAnswer answer = via == null || relay == null
                        ? homes.send(home.route(), attempt, inFlight)
                        : relayed.send(via, relay, home.route(), attempt, inFlight);
                if (answer == null) {
                    return new CommitAnswer.Busy(attempt.primary());
                }
                if (!(answer instanceof CommitAnswer.Busy) || patience.isOver()) {
                    return answer;
                }
                patience.pause();
            } catch (NokvException e) {
                Timestamp commitTs = e.code() == FailureCode.UNKNOWN_OUTCOME ? outcome(attempt, e, inFlight) : null;
                if (commitTs != null) {
                    return new CommitAnswer.Committed(commitTs);
                }
                hasFailed = true;
                if (via != null && via.region().id() != home.route().region().id()) {
                    regions.router().recover(via.region().range().from(), via, e, patience);
                }
                regions.router().recover(Regions.place(attempt.primary()), home.route(), e, patience);
                // The home reports a prewrite without a response as a passing failure.
                regions.group(sorted, Mutation::key, patience)
                        .forEach(group -> regions.router().outages().check(group.route().region(), patience));
            }
        }
    }

    /**
     * Chooses the region whose keys are not locked. A commit that writes the root's own rows has its home there, because root events are written with
     * it. Otherwise it is the region with the most counters, for which many transactions compete.
     */
    private Regions.Group<Mutation> home(List<Regions.Group<Mutation>> groups) {
        Regions.Group<Mutation> first = groups.getFirst();
        if (groups.size() == 1
                || (first.route().region().range().from().length == 0
                        && first.items().stream().anyMatch(Mutation::writes))) {
            return first;
        }
        return Collections.max(groups, Comparator
                .comparingLong((Regions.Group<Mutation> group) -> group.items().stream()
                        .filter(Mutation.Add.class::isInstance).count())
                .thenComparing(group -> regions.router().isLocal(group.route()))
                .thenComparingInt(group -> group.items().size()));
    }

    /** Prefers a key that is written anyway and that few others write, so that the transaction's record is found at once. */
    private static byte[] primary(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation.writes() && !(mutation instanceof Mutation.Add)) {
                return mutation.key();
            }
        }
        return mutations.getFirst().key();
    }

    /** Returns the version of an attempt whose answer was lost, or null if it will never commit. */
    private @Nullable Timestamp outcome(HomeCommits.Attempt attempt, NokvException lost, Patience patience) {
        NokvException last = lost;
        try {
            while (true) {
                CheckTxnStatus.Outcome status = resolver.status(attempt.primary(), attempt.startTs(), Timestamp.ZERO,
                        patience);
                if (status instanceof CheckTxnStatus.Outcome.Committed(Timestamp commitTs)) {
                    return commitTs;
                }
                if (status instanceof CheckTxnStatus.Outcome.RolledBack) {
                    return null;
                }
                patience.extendFrom(regions.ports().clock().monotonicNanos());
                if (status instanceof CheckTxnStatus.Outcome.Forgotten || patience.isOver()) {
                    break;
                }
                patience.pause();
            }
        } catch (NokvException e) {
            last = e;
        }
        throw new NokvException(FailureCode.UNKNOWN_OUTCOME,
                "the change may or may not have taken effect: " + last.getMessage(), last);
    }
}
