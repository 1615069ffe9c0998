package io.nokv.server.supervisor;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.util.function.IntFunction;

/** The port of a server that nobody has chosen one for: two servers of one machine both start. */
public final class FreePort {
    private FreePort() {}

    /**
     * Listens on the port that was chosen; else on the usual one, or, when that is taken, on any free one.
     *
     * @param chosen null for none
     * @param server starts listening on a port; IO_ERROR when it cannot
     */
    public static <T> T orChosen(Integer chosen, int usual, IntFunction<T> server) {
        if (chosen != null) {
            return server.apply(chosen);
        }
        try {
            return server.apply(usual);
        } catch (NokvException e) {
            if (e.code() != FailureCode.IO_ERROR) {
                throw e;
            }
            return server.apply(0);
        }
    }
}
