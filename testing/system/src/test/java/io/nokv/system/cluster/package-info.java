/**
 * Region stores as real processes on loopback, under faults: {@link io.nokv.system.cluster.RaftStoreProcess} is one,
 * {@link io.nokv.system.cluster.ChaosStore} what is in it, {@link io.nokv.system.cluster.StoreClients} how to use several. What
 * they replicate is {@link io.nokv.system.cluster.BranchApplier}: a bank and rings, whose invariants any reader can check.
 */
package io.nokv.system.cluster;
