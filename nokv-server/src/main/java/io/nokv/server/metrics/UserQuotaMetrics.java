package io.nokv.server.metrics;

/** What waited or was refused for the quotas of users, without their names. */
public final class UserQuotaMetrics {
    private UserQuotaMetrics() {}

    public static String text(long delayedRequests, long refusedRequests, long refusedConnections,
            long refusedWatches) {
        return new Exposition()
                .metric("nokv_user_quota_delays_total", "counter", "Requests that waited for the rate of their user.")
                .sample(delayedRequests)
                .metric("nokv_user_quota_refusals_total", "counter", "What was refused for a quota of its user.")
                .sample(refusedRequests, "quota", "requests").sample(refusedConnections, "quota", "connections")
                .sample(refusedWatches, "quota", "watches").toString();
    }
}
