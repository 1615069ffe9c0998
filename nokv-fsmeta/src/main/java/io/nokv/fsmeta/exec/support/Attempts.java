package io.nokv.fsmeta.exec.support;

import io.nokv.base.port.Ports;
import io.nokv.base.retry.Backoff;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.CommitOutcome;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a transaction until it commits: again after a conflict, with a growing random pause, a bounded number of times. */
public final class Attempts {
    private static final int MOST_DOUBLINGS = 6;
    private static final int CONTENDED_DOUBLINGS = 11;

    private final TxnRunner runner;
    private final Ports ports;
    private final ExecutorOptions options;
    private final ExecutorCounters counters;
    private final Consumer<Txn> beforeCommit;

    public Attempts(TxnRunner runner, Ports ports, ExecutorOptions options, ExecutorCounters counters) {
        this(runner, ports, options, counters, _ -> {});
    }

    /** @param beforeCommit runs between the body and the commit of each attempt */
    public Attempts(TxnRunner runner, Ports ports, ExecutorOptions options, ExecutorCounters counters,
            Consumer<Txn> beforeCommit) {
        this.beforeCommit = beforeCommit;
        this.runner = runner;
        this.ports = ports;
        this.options = options;
        this.counters = counters;
    }

    /** What a committed transaction leaves. */
    public record Done<T>(T value, long version) {}

    /** Runs {@code body} in fresh transactions and commits each until one is committed. */
    public <T> Done<T> run(Function<Txn, T> body) {
        return run(body, Txn::commit);
    }

    /** As {@link #run(Function)}, with pauses that grow long enough for every node of a large cluster to take a turn. */
    public <T> Done<T> runContended(Function<Txn, T> body) {
        return runContended(body, Txn::commit);
    }

    public <T> Done<T> runContended(Function<Txn, T> body, Function<Txn, CommitOutcome> commit) {
        return run(body, commit, CONTENDED_DOUBLINGS);
    }

    public <T> Done<T> run(Function<Txn, T> body, Function<Txn, CommitOutcome> commit) {
        return run(body, commit, MOST_DOUBLINGS);
    }

    private <T> Done<T> run(Function<Txn, T> body, Function<Txn, CommitOutcome> commit, int doublings) {
        for (int attempt = 1;; attempt++) {
            CommitOutcome outcome;
            try (Txn txn = runner.begin()) {
                T value = body.apply(txn);
                beforeCommit.accept(txn);
                outcome = commit.apply(txn);
                if (outcome instanceof CommitOutcome.Committed committed) {
                    return new Done<>(value, committed.version());
                }
            }
            next(attempt, outcome, doublings);
        }
    }

    /** Pauses before the run after the {@code attempt}-th, which ended with {@code outcome}; CONFLICT when it was the last. */
    public void next(int attempt, CommitOutcome outcome) {
        next(attempt, outcome, MOST_DOUBLINGS);
    }

    private void next(int attempt, CommitOutcome outcome, int doublings) {
        if (attempt >= options.attempts()) {
            counters.retriesExhausted.increment();
            throw conflict(outcome, attempt);
        }
        counters.retries.increment();
        pause(attempt, doublings);
    }

    public static NamespaceException conflict(CommitOutcome outcome, int attempts) {
        String tried = attempts > 1 ? " after " + attempts + " attempts" : "";
        String what = switch (outcome) {
            case CommitOutcome.Committed _ -> "committed";

            case CommitOutcome.Outdated o -> Topic.describe(o.topic());
            case CommitOutcome.Conflict c -> "a concurrent change of " + RowKey.describe(c.key());
            case CommitOutcome.AlreadyExists e -> "the concurrent creation of " + RowKey.describe(e.key());
            case CommitOutcome.Missing m -> "the concurrent removal of " + RowKey.describe(m.key());
            case CommitOutcome.OutOfBounds o ->
                "concurrent changes that reached the limit of " + RowKey.describe(o.key());
        };
        return new NamespaceException(Reason.CONFLICT, "conflict with " + what + tried);
    }

    private void pause(int attempt, int doublings) {
        long first = options.backoffMicros() * 1_000;
        long micros = Backoff.withFullJitter(first, first << doublings).delayNanos(attempt,
                ports.entropy().nextDouble())
                / 1_000;
        if (micros > 0) {
            ports.scheduler().pause(micros * 1_000);
        }
    }
}
