package io.nokv.gateway;

import java.util.function.LongSupplier;

/** The receiver of a gateway's metrics. Thread-safe. */
public interface GatewayMetrics {
    /** Discards all metrics. */
    GatewayMetrics NONE = new GatewayMetrics() {};
    /** The outcome of a successful request. */
    String OK = "OK";

    /** Records a finished request. Both labels must come from a small, fixed set, and never from a user. */
    default void request(String operation, String outcome, long nanos) {}

    /** Registers a gauge or counter that each scrape reads. The supplier must not block. */
    default void observe(GatewayMetric metric, LongSupplier value) {}
}
