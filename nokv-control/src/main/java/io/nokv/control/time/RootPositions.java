package io.nokv.control.time;

import org.jspecify.annotations.Nullable;

/** The log position that accompanies a read version, so that the caller can read its own replica of the root region. Thread-safe. */
public interface RootPositions {
    /** Runs at the root's leader, and returns the encoded position for an issued version, or null. Does not wait for commits. */
    byte @Nullable [] describe(long region, Timestamp version);

    /** Runs at the caller, before any reader receives the version. */
    void learn(byte[] position, long roundTripNanos);
}
