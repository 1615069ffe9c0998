package io.nokv.gateway.s3;

/** A refusal that the client is told. */
final class S3Exception extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final S3Error error;

    S3Exception(S3Error error, String message) {
        super(message, null, true, error == S3Error.INTERNAL_ERROR);
        this.error = error;
    }

    S3Error error() {
        return error;
    }
}
