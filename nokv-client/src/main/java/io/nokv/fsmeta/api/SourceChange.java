package io.nokv.fsmeta.api;

import java.util.List;

/** A change of a {@link Source}. */
public sealed interface SourceChange {
    /**
     * Creates the source if necessary, and takes its lease unless another follower holds it. In that case the result has no {@link Source#lease}. It
     * fails with ALREADY_EXISTS if the directory follows another address, or lies above or below a directory that has a source.
     *
     * @param follower a name that no other running follower has
     */
    record Claim(String address, String events, String follower, long leaseMillis) implements SourceChange {}

    /**
     * Renews the lease and stores the follower's progress. It fails with FENCED if another follower has claimed the source.
     *
     * @param lagMillis the age of the oldest change that is known and not applied; -1 if unknown
     * @param comparedMillis the time since the start of a comparison that has completed since the last report; -1 if none has
     * @param served the last request that is fulfilled
     * @param releases whether the lease ends now
     * @param answered the requests for {@linkplain SourceScans#subtrees subtrees} that the follower has answered
     */
    record Report(long token, long lagMillis, long comparedMillis, long served, String problem, String memo,
            boolean releases, SourceHealth health, SourceScans.Progress progress,
            List<Long> answered) implements SourceChange {
        public Report(long token, long lagMillis, long comparedMillis, long served, String problem, String memo,
                boolean releases, SourceHealth health) {
            this(token, lagMillis, comparedMillis, served, problem, memo, releases, health, SourceScans.Progress.NONE,
                    List.of());
        }

        public Report(long token, long lagMillis, long comparedMillis, long served, String problem, String memo,
                boolean releases) {
            this(token, lagMillis, comparedMillis, served, problem, memo, releases, SourceHealth.UNKNOWN);
        }
    }

    /**
     * Asks the follower to catch up with the present. It has done so once {@link Source.Requests#served} has reached the result's last request. The
     * directory may also be one below a followed directory, and the request then concerns only that subtree.
     *
     * @param isComplete whether changes count whose events are missing; that takes a comparison
     */
    record Request(boolean isComplete) implements SourceChange {}

    /** Removes the source, and stops its follower. The entries stay. */
    record Drop() implements SourceChange {}
}
