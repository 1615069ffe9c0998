package io.nokv.content.store;

import io.nokv.content.s3.S3Clients;
import io.nokv.content.s3.S3RequestException;
import io.nokv.content.s3.S3RetryPolicy;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Range reads of S3 objects, and the translation of the SDK's failures. */
public final class S3Objects {
    /** The state of the object that a range came from. */
    public record State(long objectSize, @Nullable String etag, @Nullable String versionId) {}

    private static final int NOT_FOUND = 404;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18})");

    private S3Objects() {}

    /**
     * Fills an array that is not empty with the bytes from {@code offset}.
     *
     * @throws NoSuchFileException if the object or its version does not exist
     * @throws EOFException if it ends before the range
     */
    public static State read(S3Clients s3, String bucket, String key, @Nullable String versionId, long offset,
            byte[] into) throws IOException {
        String address = "s3://" + bucket + "/" + key;
        long end = offset + into.length;
        GetObjectResponse response = call(s3, "read " + address, () -> {
            GetObjectResponse quick = s3.tryRead(bucket, key, versionId, offset, into);
            if (quick != null) {
                return quick;
            }
            ResponseInputStream<GetObjectResponse> body = s3.client().getObject(
                    get -> get.bucket(bucket).key(key).versionId(versionId).range("bytes=" + offset + "-" + (end - 1)));
            try {
                if (objectSize(body.response(), offset) < end) {
                    body.abort();
                } else if (body.readNBytes(into, 0, into.length) < into.length) {
                    throw new IOException("the response ended early");
                } else {
                    body.close();
                }
                return body.response();
            } catch (IOException | RuntimeException e) {
                body.abort();
                throw e;
            }
        });
        long size = objectSize(response, offset);
        if (size < 0) {
            throw new IOException("cannot read " + address + " from offset " + offset + ": the service sent the range "
                    + response.contentRange());
        } else if (size < end) {
            throw new EOFException(address + " has only " + size + " bytes");
        }
        return new State(size, response.eTag(), response.versionId());
    }

    /** Returns the size of the object, or -1 if the response does not start at {@code offset}. */
    private static long objectSize(GetObjectResponse response, long offset) {
        if (response.contentRange() == null && offset == 0 && response.contentLength() != null) {
            return response.contentLength();
        }
        Matcher range = CONTENT_RANGE.matcher(String.valueOf(response.contentRange()));
        return range.matches() && Long.parseLong(range.group(1)) == offset ? Long.parseLong(range.group(2)) : -1;
    }

    /**
     * Sends a request with retries. A failure's message is "cannot " followed by {@code action} and the cause.
     *
     * @throws NoSuchFileException if the object or its version does not exist
     * @throws EOFException if the object ends before a requested range
     */
    public static <T> T call(S3Clients s3, String action, S3RetryPolicy.Attempt<T> request) throws IOException {
        try {
            return s3.retries().run(action, request);
        } catch (S3RequestException e) {
            if (e.getCause() instanceof AwsServiceException rejected) {
                String code = rejected.awsErrorDetails() == null ? null : rejected.awsErrorDetails().errorCode();
                if (rejected.statusCode() == NOT_FOUND
                        && (code == null || Set.of("NoSuchKey", "NoSuchVersion").contains(code))) {
                    throw new NoSuchFileException(e.getMessage());
                } else if (rejected.statusCode() == RANGE_NOT_SATISFIABLE) {
                    throw new EOFException(e.getMessage());
                }
            }
            throw e;
        }
    }
}
