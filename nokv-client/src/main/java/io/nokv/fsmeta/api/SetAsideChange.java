package io.nokv.fsmeta.api;

/**
 * A copy of a change that a consumer has given up on. It outlives the journal's retention.
 *
 * @param requeued whether the change can be claimed again. The copy is deleted when it is finished
 */
public record SetAsideChange(String consumer, JournalEntry change, FailedAttempts failures, long setAsideAtMillis,
        boolean requeued) {}
