package io.nokv.raft.store;

/**
 * A sample of the work that all replicas of a store share. Its counters only grow.
 *
 * @param hasFailed whether an error has stopped all replicas
 * @param isSyncing whether log writes are waiting for the disk
 * @param syncs the number of completed syncs
 * @param isApplying whether committed entries are waiting to be applied
 * @param applyBatches the number of applied batches
 */
public record StoreProgress(boolean hasFailed, boolean isSyncing, long syncs, boolean isApplying, long applyBatches) {}
