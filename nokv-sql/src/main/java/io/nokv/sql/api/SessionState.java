package io.nokv.sql.api;

import java.time.ZoneId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings and transaction modes of a session, as its statements see them. Only the executing thread may change them. */
public interface SessionState {
    /** The rule by which the statements of a transaction choose their version. */
    enum Isolation {
        /** Each statement reads the latest version. */
        READ_COMMITTED,
        /** All statements read one version. */
        REPEATABLE_READ,
        /** As {@link #REPEATABLE_READ}, and the commit validates what the transaction has read. */
        SERIALIZABLE
    }

    /** Returns the settings by lower-case name. The map is immutable, and may omit a setting that has never been set. */
    Map<String, String> values();

    /** Returns a setting as SHOW prints it. */
    String show(String name);

    /**
     * Changes a setting as SET does, and returns the new value.
     *
     * @param value null to reset the setting
     */
    String set(String name, @Nullable String value, boolean local);

    /** Sends a notice to the client, unless {@code client_min_messages} suppresses it. */
    void notice(String message);

    /** Sends a warning with SQLSTATE 01000. A protocol without warnings carries it as a notice. */
    void warn(String message);

    ZoneId zone();

    /** Returns the value of {@code now()} for a statement that starts at this time. It is the start of the transaction. */
    long nowMillis(long statementMillis);

    boolean readOnly();

    /** Returns the limit for the wait for one lock, or 0 for none. */
    long lockTimeoutMillis();

    Isolation isolation();
}
