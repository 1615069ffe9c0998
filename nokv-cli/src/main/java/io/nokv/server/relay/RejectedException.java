package io.nokv.server.relay;

import java.io.IOException;

/** A receiver's rejection of the changes themselves, such as one for their size. Unlike an outage, it recurs whenever the same changes are sent. */
public final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;

    RejectedException(String message) {
        super(message);
    }
}
