package io.nokv.gateway;

import java.util.function.LongSupplier;

/** The receiver of a gateway's metrics. It adds the prefix {@code nokv_gateway_} to each name. Thread-safe. */
public interface GatewayMetrics {
    /** Discards all metrics. */
    GatewayMetrics NONE = new GatewayMetrics() {};
    /** The outcome of a successful request. */
    String OK = "OK";

    /** Records a finished request. Both labels must come from a small, fixed set, and never from a user. */
    default void request(String operation, String outcome, long nanos) {}

    /** Registers a value that each scrape reads. The supplier must not block. */
    default void gauge(String name, String help, LongSupplier value) {}

    /** Registers a value that only grows. Its name gets the suffix {@code _total}. */
    default void counter(String name, String help, LongSupplier value) {}
}
