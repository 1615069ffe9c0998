/**
 * The regions as one node knows them, from its own replicas and from the events of the root region. Start at
 * {@link io.nokv.cluster.region.NodeRegions}. Health checks and listings read it. Requests are routed by {@code io.nokv.control.route} instead.
 */
package io.nokv.cluster.region;
