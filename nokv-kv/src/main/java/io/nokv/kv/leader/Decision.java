package io.nokv.kv.leader;

import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.layout.LockRecord;

/** How the home's step of a commit ended. Only a {@link CommitAnswer.Committed} wrote anything. */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public sealed interface Decision {
    record Ended(CommitAnswer answer) implements Decision {}

    /** Another transaction holds {@code key}. */
    record Locked(byte[] key, LockRecord lock) implements Decision {}

    /** A rollback record bars this attempt. */
    record RolledBack() implements Decision {}
}
