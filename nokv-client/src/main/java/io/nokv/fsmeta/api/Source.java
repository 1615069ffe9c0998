package io.nokv.fsmeta.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A directory that a follower keeps equal to a bucket or a file tree. Times are milliseconds since 1970 by the server's clock, or 0 for never.
 *
 * @param address the URL of the bucket or the tree
 * @param events how the follower learns of changes
 * @param follower the name of the follower that claimed the source last
 * @param isActive whether the lease of that follower is running
 * @param caughtUpAtMillis every change that the follower had heard of by this time is in the directory, or is reported as a problem
 * @param comparedAtMillis the start of the last complete comparison
 * @param problem the messages of the open problems, as far as they fit; empty if there is none
 * @param requests the requests to catch up
 * @param lease only for the follower that holds it; otherwise {@link Lease#NONE}
 * @param scans null before data format 6
 */
public record Source(long directory, String address, String events, String follower, boolean isActive,
        long caughtUpAtMillis, long comparedAtMillis, String problem, Requests requests, Lease lease,
        SourceHealth health, @Nullable SourceScans scans) {
    public static final int MAX_PER_MOUNT = 1_000;
    /** The limit for the address and for the problem. */
    public static final int MAX_TEXT_BYTES = 4_096;
    public static final int MAX_NAME_BYTES = 255;
    public static final int MAX_MEMO_BYTES = 16_384;
    public static final long MIN_LEASE_MILLIS = 3_000;
    public static final long MAX_LEASE_MILLIS = 3_600_000;
    private static final int MAX_OBSTACLES = 3;

    public Source(long directory, String address, String events, String follower, boolean isActive,
            long caughtUpAtMillis, long comparedAtMillis, String problem, Requests requests, Lease lease) {
        this(directory, address, events, follower, isActive, caughtUpAtMillis, comparedAtMillis, problem, requests,
                lease, SourceHealth.UNKNOWN);
    }

    public Source(long directory, String address, String events, String follower, boolean isActive,
            long caughtUpAtMillis, long comparedAtMillis, String problem, Requests requests, Lease lease,
            SourceHealth health) {
        this(directory, address, events, follower, isActive, caughtUpAtMillis, comparedAtMillis, problem, requests,
                lease, health, null);
    }

    /**
     * The numbers of requests, which count from 1.
     *
     * @param lastComplete the last request that also asks for the changes whose events are missing
     * @param served all requests up to this one are fulfilled
     */
    public record Requests(long last, long lastComplete, long served) {}

    /**
     * The state of a source that only its active follower sees.
     *
     * @param token as the {@link CallContext#era} of a change, it makes that change fail with FENCED once another follower has claimed the source
     * @param reports the number of stored reports; it decreases only if the database was restored
     * @param memo what the followers of this source pass on to each other
     */
    public record Lease(long token, long reports, String memo) {
        public static final Lease NONE = new Lease(0, 0, "");
    }

    public Source withLease(Lease other) {
        return new Source(directory, address, events, follower, isActive, caughtUpAtMillis, comparedAtMillis, problem,
                requests, other, health, scans);
    }

    public Source withScans(@Nullable SourceScans other) {
        return new Source(directory, address, events, follower, isActive, caughtUpAtMillis, comparedAtMillis, problem,
                requests, lease, health, other);
    }

    public Source withProblem(String other) {
        return new Source(directory, address, events, follower, isActive, caughtUpAtMillis, comparedAtMillis, other,
                requests, lease, health, scans);
    }

    /** Returns the open problems. A follower of release 0.4.0 reports only one message, without a path or a time. */
    public List<SourceHealth.Problem> problems() {
        return problem.isEmpty() || !health.problems().isEmpty()
                ? health.problems()
                : List.of(new SourceHealth.Problem("", problem, 0, false));
    }

    /** Returns whether the follower has done all it can for a {@link SourceChange.Request}. {@link #obstacle} then gives the outcome. */
    public boolean isAnswered(long request, boolean isComplete) {
        return isWorkedThrough(request, isComplete) || health.answers().failed() >= request;
    }

    private boolean isWorkedThrough(long request, boolean isComplete) {
        return Math.max(requests.served(),
                isComplete ? health.answers().compared() : health.answers().applied()) >= request
                || (scans != null
                        && scans.subtrees().stream().anyMatch(each -> each.request() == request && each.isAnswered()));
    }

    /**
     * Returns why a tree lacks changes from before an answered request, or null if it has them all.
     *
     * @param path the top of the tree, in the form of {@link SourceHealth.Problem#path}
     */
    public @Nullable String obstacle(long request, boolean isComplete, String path) {
        if (requests.served() >= request) {
            return null;
        }
        List<String> causes = health.problems().stream().filter(open -> open.failsWaits() && open.concerns(path))
                .map(SourceHealth.Problem::message).distinct().limit(MAX_OBSTACLES).toList();
        if (!causes.isEmpty()) {
            return String.join("; ", causes);
        }
        return isWorkedThrough(request, isComplete) ? null : "the follower could not reach the source";
    }
}
