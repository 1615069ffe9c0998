/** The rows that keep or prepare versions: snapshots, their schedules, leases, drafts and patches. Start at {@link io.nokv.fsmeta.record.history.SnapshotRecord}. */
package io.nokv.fsmeta.record.history;
