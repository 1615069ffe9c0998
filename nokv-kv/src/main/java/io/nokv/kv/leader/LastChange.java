package io.nokv.kv.leader;

import io.nokv.control.time.Timestamp;

/**
 * The newest write or deletion of a key.
 *
 * @param version {@link Timestamp#ZERO} if there is none, or if garbage collection has removed it
 */
public record LastChange(Timestamp version, boolean exists) {
    static final LastChange NONE = new LastChange(Timestamp.ZERO, false);
}
