package io.nokv.content.s3;

import java.io.IOException;

/** The last failure of a request that {@link S3RetryPolicy} has given up. Its cause is the failure of the SDK or of the connection. */
public final class S3RequestException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isTemporary;

    S3RequestException(String message, Exception cause, boolean isTemporary) {
        super(message, cause);
        this.isTemporary = isTemporary;
    }

    /** Returns whether the service was unavailable, so that the same request may succeed later. */
    public boolean isTemporary() {
        return isTemporary;
    }
}
