/**
 * The production cluster in the simulator. {@link io.nokv.sim.cluster.SimulatedCluster} has the nodes, {@link io.nokv.sim.cluster.SimCalls} their
 * connections, and {@link io.nokv.sim.cluster.ClusterStory} is one fault-injection run.
 */
package io.nokv.sim.cluster;
