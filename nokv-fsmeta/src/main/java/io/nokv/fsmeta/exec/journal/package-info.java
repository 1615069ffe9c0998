/**
 * The journals of mounts and their consumers. A commit only marks its entry in the change log ({@link io.nokv.fsmeta.exec.mount.JournaledMounts}). On
 * the leader of the mount, {@link io.nokv.fsmeta.exec.journal.JournalWorker} follows that log: {@link io.nokv.fsmeta.exec.journal.CommitResolver} turns
 * the events of a commit into changes with paths and attributes, and {@link io.nokv.fsmeta.exec.journal.JournalWriter} stores them in indexed pages.
 *
 * <p>Requests arrive at {@link io.nokv.fsmeta.exec.journal.JournalService}. They go on to {@link io.nokv.fsmeta.exec.journal.JournalScan} or
 * {@link io.nokv.fsmeta.exec.journal.Claims}, which read the rows that {@link io.nokv.fsmeta.record.JournalKeys} lays out.
 * {@link io.nokv.fsmeta.exec.journal.ClaimFailures} counts failed attempts, and passes a change that has too many to
 * {@link io.nokv.fsmeta.exec.journal.SetAsideChanges}.
 */
package io.nokv.fsmeta.exec.journal;
