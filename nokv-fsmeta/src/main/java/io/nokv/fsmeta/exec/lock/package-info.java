/**
 * The row locks and advisory locks of SQL sessions. They are held in memory, in one {@link io.nokv.fsmeta.exec.lock.LockTable} for the whole database.
 * Start at {@link io.nokv.fsmeta.exec.lock.RowLocks}, which reaches that table on this server or on the leader, and renews the leases.
 */
package io.nokv.fsmeta.exec.lock;
