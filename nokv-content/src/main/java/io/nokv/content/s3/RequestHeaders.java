package io.nokv.content.s3;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * The headers that every request gets. {@code Content-MD5} is the one checksum that all S3 services verify: older ones require it for
 * DeleteObjects, and it satisfies Object Lock. A body is read twice, so it must not be a one-shot stream.
 */
final class RequestHeaders implements ExecutionInterceptor {
    /** The suffix of AWS's directory buckets, which take only the SDK's own checksums. */
    private static final String DIRECTORY_BUCKET = "--x-s3";

    private final boolean requesterPays;

    RequestHeaders(boolean requesterPays) {
        this.requesterPays = requesterPays;
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        SdkHttpRequest.Builder request = context.httpRequest().toBuilder();
        if (requesterPays) {
            request.putHeader("x-amz-request-payer", "requester");
        }
        if (needsMd5(context.request())) {
            try (InputStream body = context.requestBody().map(given -> given.contentStreamProvider().newStream())
                    .orElseGet(InputStream::nullInputStream)) {
                request.putHeader("Content-MD5", md5(body));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return request.build();
    }

    private static boolean needsMd5(SdkRequest request) {
        return (request instanceof PutObjectRequest || request instanceof UploadPartRequest
                || request instanceof DeleteObjectsRequest)
                && !request.getValueForField("Bucket", String.class).orElse("").endsWith(DIRECTORY_BUCKET);
    }

    private static String md5(InputStream body) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            new DigestInputStream(body, digest).transferTo(OutputStream.nullOutputStream());
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("MD5 is not available in this Java runtime; check its security providers",
                    e);
        }
    }
}
