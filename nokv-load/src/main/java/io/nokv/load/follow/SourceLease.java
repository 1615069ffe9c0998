package io.nokv.load.follow;

import io.nokv.base.thread.RenewalLoop;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceScans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Renews the lease of a source from its own thread, reports the follower's progress with it, and fetches the requests to catch up. Thread-safe. */
final class SourceLease implements AutoCloseable {
    private static final Duration REPORT_INTERVAL = Duration.ofMillis(200);
    /** A call to a file server that is down may never return, and one to a bucket is retried for minutes. The follower cannot report either. */
    private static final long STALL_SECONDS = 20;
    /** A character takes up to three bytes. */
    private static final int MAX_PROBLEM_CHARS = Source.MAX_TEXT_BYTES / 3;

    /**
     * The state of the follower. Times are those of {@link Hints#now}, or 0 for never.
     *
     * @param compared the start of the last complete comparison
     */
    record Progress(long caughtUp, long compared, long served, SourceHealth health, String memo,
            SourceScans.Progress scans, List<Long> answered) {}

    private final Function<SourceChange, Source> server;
    private final Hints hints;
    private final long stallNanos;
    private final RenewalLoop renewals = new RenewalLoop("nokv-follow-lease", RenewalLoop.Clock.SYSTEM,
            () -> REPORT_INTERVAL, this::renew);
    private volatile Source source;
    private volatile Progress progress;
    private volatile long publishedAt;
    private long stalledSinceMillis;
    private volatile @Nullable NamespaceException end;
    private long reportedComparison;

    SourceLease(Function<SourceChange, Source> server, Source claimed, Hints hints) {
        this(server, claimed, hints, TimeUnit.SECONDS.toNanos(STALL_SECONDS));
    }

    /** @param stallNanos the duration from which a round of the follower is reported as a problem */
    SourceLease(Function<SourceChange, Source> server, Source claimed, Hints hints, long stallNanos) {
        this.stallNanos = stallNanos;
        this.server = server;
        this.hints = hints;
        this.publishedAt = hints.now();
        this.source = claimed;
        this.progress = new Progress(0, 0, claimed.requests().served(), claimed.health(), claimed.lease().memo(),
                claimed.scans() == null ? SourceScans.Progress.NONE : claimed.scans().progress(), List.of());
        renewals.start(() -> report(true));
    }

    /** Returns whether a failure of the server's call will not pass. */
    static boolean isFinal(NamespaceException failure) {
        return switch (failure.reason()) {
            case NOT_FOUND, ALREADY_EXISTS, MOUNT_NOT_FOUND, MOUNT_RETIRED, NOT_PERMITTED, NOT_AUTHENTICATED,
                    INVALID_ARGUMENT, UNSUPPORTED, TOO_LARGE, READ_ONLY, FENCED ->
                true;
            default -> false;
        };
    }

    /** Returns the source as of the last report. */
    Source source() {
        return source;
    }

    /** Returns why the lease has ended, or null. */
    @Nullable
    NamespaceException end() {
        return end;
    }

    void publish(Progress next) {
        boolean isAwaited = next.served != progress.served || !next.health.answers().equals(progress.health.answers())
                || !next.answered.equals(progress.answered) || !next.scans.equals(progress.scans);
        progress = next;
        publishedAt = hints.now();
        if (isAwaited) {
            renewals.renewNow();
        }
    }

    private boolean renew() {
        report(false);
        return end == null;
    }

    private void report(boolean releases) {
        Progress state = progress;
        SourceHealth health = withStall(state.health, hints.now() - publishedAt);
        String messages = health.problems().stream().map(SourceHealth.Problem::message).distinct()
                .collect(Collectors.joining("; "));
        try {
            Source next = server.apply(new SourceChange.Report(source.lease().token(), ageMillis(state.caughtUp),
                    state.compared == reportedComparison ? -1 : ageMillis(state.compared), state.served,
                    messages.substring(0, Math.min(messages.length(), MAX_PROBLEM_CHARS)), state.memo,
                    releases, health, state.scans, state.answered));
            reportedComparison = state.compared;
            if (next.lease().reports() < source.lease().reports()) {
                // The numbers of requests have gone back too, so the follower must start over.
                end = new NamespaceException(Reason.FENCED, "the database was restored");
                hints.lose();
            }
            source = next;
        } catch (NamespaceException e) {
            if (isFinal(e)) {
                end = e;
            }
        }
    }

    /** Adds a problem if the follower's round has lasted for {@code silentNanos}, and that is too long. */
    private SourceHealth withStall(SourceHealth health, long silentNanos) {
        if (silentNanos < stallNanos) {
            stalledSinceMillis = 0;
            return health;
        }
        stalledSinceMillis = stalledSinceMillis == 0 ? System.currentTimeMillis() : stalledSinceMillis;
        List<SourceHealth.Problem> problems = new ArrayList<>(health.problems());
        problems.addFirst(new SourceHealth.Problem("",
                "the follower has applied no event for more than " + TimeUnit.NANOSECONDS.toSeconds(stallNanos)
                        + " seconds; the source may not be responding",
                stalledSinceMillis, false));
        return health.with(problems, health.answers());
    }

    private long ageMillis(long time) {
        return time == 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(hints.now() - time);
    }

    /** Releases the lease, so that a standby takes over at once. */
    @Override
    public void close() {
        try {
            renewals.closeAndWait();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
