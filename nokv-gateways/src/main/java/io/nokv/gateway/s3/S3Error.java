package io.nokv.gateway.s3;

/** The errors of S3's REST API that the gateway answers with. {@link #CURSOR_EXPIRED}, {@link #INSUFFICIENT_STORAGE}, {@link #PATH_CONFLICT} and {@link #SNAPSHOT_RETIRED} are its own. {@link #NOT_IMPLEMENTED} is S3's response to a feature that a server lacks; ignoring such a header or element could lose data. */
enum S3Error {
    ACCESS_DENIED("AccessDenied", 403), BAD_DIGEST("BadDigest", 400),
    BUCKET_ALREADY_OWNED_BY_YOU("BucketAlreadyOwnedByYou", 409), BUCKET_NOT_EMPTY("BucketNotEmpty", 409),
    CONDITIONAL_REQUEST_CONFLICT("ConditionalRequestConflict", 409),
    CURSOR_EXPIRED("CursorExpired", 410), IDEMPOTENCY_PARAMETER_MISMATCH("IdempotencyParameterMismatch", 400),
    INSUFFICIENT_STORAGE("InsufficientStorage", 507), INVALID_TAG("InvalidTag", 400),
    INVALID_PART_NUMBER("InvalidPartNumber", 416),
    ENTITY_TOO_SMALL("EntityTooSmall", 400), INCOMPLETE_BODY("IncompleteBody", 400),
    INTERNAL_ERROR("InternalError", 500), INVALID_ACCESS_KEY_ID("InvalidAccessKeyId", 403),
    INVALID_ARGUMENT("InvalidArgument", 400), INVALID_BUCKET_NAME("InvalidBucketName", 400),
    INVALID_OBJECT_STATE("InvalidObjectState", 403), INVALID_PART("InvalidPart", 400),
    INVALID_PART_ORDER("InvalidPartOrder", 400), INVALID_RANGE("InvalidRange", 416),
    INVALID_REQUEST("InvalidRequest", 400), KEY_TOO_LONG("KeyTooLongError", 400), MALFORMED_XML("MalformedXML", 400),
    METHOD_NOT_ALLOWED("MethodNotAllowed", 405), NO_SUCH_BUCKET("NoSuchBucket", 404), NO_SUCH_KEY("NoSuchKey", 404),
    NO_SUCH_UPLOAD("NoSuchUpload", 404), NO_SUCH_VERSION("NoSuchVersion", 404), NOT_IMPLEMENTED("NotImplemented", 501),
    /** The object has not changed since the client got it; this answer has no body. */
    NOT_MODIFIED("NotModified", 304), PATH_CONFLICT("PathConflict", 409),
    PRECONDITION_FAILED("PreconditionFailed", 412), QUOTA_EXCEEDED("QuotaExceeded", 403),
    REQUEST_TIME_TOO_SKEWED("RequestTimeTooSkewed", 403), SIGNATURE_DOES_NOT_MATCH("SignatureDoesNotMatch", 403),
    SLOW_DOWN("SlowDown", 503), SNAPSHOT_RETIRED("SnapshotRetired", 410),
    WRONG_SHA256("XAmzContentSHA256Mismatch", 400);

    final String code;
    final int status;

    S3Error(String code, int status) {
        this.code = code;
        this.status = status;
    }

    S3Exception because(String message) {
        return new S3Exception(this, message);
    }
}
