package io.nokv.base.memory;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;

/** The failure of a request for which the memory budget has no room. SQL reports it as 53200. */
public final class MemoryExhausted extends NokvException {
    private static final long serialVersionUID = 1L;

    /** @param code OVERLOADED if a later attempt can succeed, otherwise TOO_LARGE */
    MemoryExhausted(FailureCode code, String message) {
        super(code, message);
    }
}
