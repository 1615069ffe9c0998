package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import org.jspecify.annotations.Nullable;

/**
 * A message of a client.
 *
 * @param type the letter that it begins with; {@link #STARTUP} for the packets before the first letter
 * @param taken bytes counted in at the limit of requests in progress
 * @param rejection the reason why the body was discarded, or null
 */
record Frame(char type, byte[] body, long taken, @Nullable SqlFailure rejection) {
    static final char STARTUP = 0;

    Frame(char type, byte[] body, long taken) {
        this(type, body, taken, null);
    }
}
