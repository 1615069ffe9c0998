package io.nokv.server.metrics;

/** What waited or was refused for the quotas of users, without their names. */
public final class UserQuotaMetrics {
    private UserQuotaMetrics() {}

    public static String text(long delayedRequests, long refusedRequests, long refusedConnections,
            long refusedWatches) {
        return new Exposition()
                .metric(Metric.USER_QUOTA_DELAYS_TOTAL)
                .sample(delayedRequests)
                .metric(Metric.USER_QUOTA_REFUSALS_TOTAL)
                .sample(refusedRequests, "quota", "requests").sample(refusedConnections, "quota", "connections")
                .sample(refusedWatches, "quota", "watches").toString();
    }
}
