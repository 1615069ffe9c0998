package io.nokv.server.supervisor;

import org.jspecify.annotations.Nullable;

/** A way to store a server's database. Its {@link ServerSupervisor} calls it from one thread at a time. */
public interface Deployment extends AutoCloseable {
    /**
     * The state of a server that has no open database, and tries again twice a second.
     *
     * @param reason the response of {@code /readyz}
     * @param isHealthy whether the server only waits for another one's lease
     * @param message for the log, which omits repetitions
     */
    record Standby(String reason, boolean isHealthy, String message) {}

    /** Opens the database. If that fails, nothing is left open. */
    OpenDatabase open(ServerSupervisor server);

    /** Returns whether the open database must be closed and opened again. Called twice a second. */
    default boolean needsReopening(ServerSupervisor server) {
        return false;
    }

    /** Returns the state after the database or a port could not be opened, or null if the failure ends the server. */
    default @Nullable Standby standby(RuntimeException failure, boolean isFirstAttempt) {
        return null;
    }

    /** Returns whether the health probes must respond before the database is first opened. */
    default boolean startsWithProbes() {
        return false;
    }

    @Override
    default void close() {}
}
