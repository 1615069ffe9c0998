/**
 * Timestamps ({@link io.nokv.control.time.TimestampOracle}) and routes ({@link io.nokv.control.route.RouteTable}) of one store. Timestamps are
 * bounded by a fence ({@link io.nokv.control.Fence}) that was durable before, so none repeats after a crash. The history of a cluster is in
 * {@link io.nokv.control.root}.
 */
package io.nokv.control;
