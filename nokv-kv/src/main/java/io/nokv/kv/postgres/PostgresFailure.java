package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.sql.SQLException;
import java.util.List;

/** The classification of database errors by SQLSTATE. The lists hold whole codes and class prefixes. */
final class PostgresFailure {
    static final String CONNECTION_FAILURE = "08006";
    static final String SERIALIZATION_FAILURE = "40001";
    static final String LOCK_TIMEOUT = "55P03";

    private static final List<String> TRANSIENT = List.of(
            // Connection errors; shutdown, cancellation and idle timeouts.
            "08", "57", "25P03", "25P04",
            // Serialization failure, deadlock, ambiguous result; lock timeout; snapshot too old.
            "40", "55P03", "72000",
            // Out of memory, too many connections, and a server that is a replica.
            "53200", "53300", "25006",
            // A connection pooler has replaced the session that held a prepared statement.
            "26000", "42P05",
            // CockroachDB: a range or a node is unavailable.
            "58C");

    /** Errors that the database raises only before the commit point. */
    private static final List<String> ROLLED_BACK = List.of("22", "23", "25006", "40001", "40P01", "42", "53100", "54",
            "55P03");

    /** CockroachDB reports its size limits under general codes, so only the message identifies them. */
    private static final List<String> SIZE_MESSAGES = List.of("bigger than maximum allowed message size",
            "command is too large");

    private PostgresFailure() {}

    private static boolean hasState(SQLException e, List<String> prefixes) {
        String state = e.getSQLState();
        return state != null && prefixes.stream().anyMatch(state::startsWith);
    }

    /** Returns whether the same statement may succeed on another attempt. */
    static boolean isTransient(SQLException e) {
        return hasState(e, TRANSIENT) && !exceedsLimit(e);
    }

    /** Returns whether the session is broken, is in a wrong state, or belongs to a server or node that cannot serve. */
    static boolean needsNewConnection(SQLException e) {
        return e.getSQLState() == null || hasState(e, List.of("08", "0A", "25", "26", "42P05", "57", "58C"));
    }

    static boolean provesRollback(SQLException e) {
        return hasState(e, ROLLED_BACK);
    }

    /** Returns whether the database states that the statement exceeds a size limit. */
    static boolean exceedsLimit(SQLException e) {
        return hasState(e, List.of("54")) || SIZE_MESSAGES.stream().anyMatch(String.valueOf(e.getMessage())::contains);
    }

    /** Returns whether size is one possible cause of the error: a protocol violation, or lack of memory. */
    static boolean mayExceedLimit(SQLException e) {
        return hasState(e, List.of("08P01", "53200"));
    }

    /** Returns the first line of the message and the SQLSTATE. Later lines may quote stored keys. */
    static String describe(SQLException e) {
        String message = e.getMessage() == null ? e.toString() : e.getMessage().lines().findFirst().orElse("");
        return e.getSQLState() == null ? message : message + " (SQLSTATE " + e.getSQLState() + ")";
    }

    /** Translates the error of a statement that had no effect. The message names the database. */
    static NokvException of(SQLException e, PostgresAddress address) {
        if (Thread.currentThread().isInterrupted()) {
            return new NokvException(FailureCode.CANCELLED, "the call to PostgreSQL was interrupted", e);
        }
        if (isTransient(e)) {
            return new NokvException(FailureCode.OVERLOADED, address + " does not answer: " + describe(e), e);
        }
        FailureCode code = FailureCode.IO_ERROR;
        if (exceedsLimit(e)) {
            code = FailureCode.TOO_LARGE;
        } else if (hasState(e, List.of("53"))) {
            code = FailureCode.NO_SPACE;
        } else if (hasState(e, List.of("XX001", "XX002"))) {
            code = FailureCode.CORRUPTION;
        }
        return new NokvException(code, address + " rejected the request: " + describe(e), e);
    }
}
