/**
 * The row locks and advisory locks of SQL sessions. They are held in memory, in one {@link io.nokv.fsmeta.exec.lock.LockTable} for the whole database,
 * or in a cluster in one for each region. Start at {@link io.nokv.fsmeta.exec.lock.RowLocks}, which reaches the tables and renews the leases.
 * {@link io.nokv.fsmeta.exec.lock.DeferredLocks} combines the requests of a statement in a cluster.
 */
package io.nokv.fsmeta.exec.lock;
