package io.nokv.server.metrics;

/** What waited or was refused for the quotas of users, without their names. */
public final class UserQuotaMetrics {
    private UserQuotaMetrics() {}

    public static String text(long delayedRequests, long refusedRequests, long refusedConnections,
            long refusedWatches) {
        return new Exposition()
                .metric("nokv_user_quota_delays_total", "counter", "Requests delayed by a user's rate limit.")
                .sample(delayedRequests)
                .metric("nokv_user_quota_refusals_total", "counter",
                        "Requests, connections and watches rejected by a user's quota.")
                .sample(refusedRequests, "quota", "requests").sample(refusedConnections, "quota", "connections")
                .sample(refusedWatches, "quota", "watches").toString();
    }
}
