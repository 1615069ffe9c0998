package io.nokv.content.s3;

import io.nokv.base.retry.Backoff;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * The retries of all S3 requests: after throttling, server errors, broken connections, and keys that expire before their replacement arrives. The
 * Python module {@code nokv._s3} has the same rules. Thread-safe.
 */
public final class S3RetryPolicy {
    /** One attempt, which includes reading the response. An {@link IOException} stands for a broken or incomplete response. */
    @FunctionalInterface
    public interface Attempt<T> {
        T run() throws IOException;
    }

    private static final Backoff BACKOFF = new Backoff(TimeUnit.MILLISECONDS.toNanos(200), TimeUnit.SECONDS.toNanos(10),
            0.5, 1);
    private static final Set<String> REJECTED_KEY = Set.of("ExpiredToken", "InvalidToken", "TokenRefreshRequired",
            "InvalidAccessKeyId", "SignatureDoesNotMatch");

    private final S3Credentials credentials;
    private final long limitNanos;
    private final Consumer<String> notices;
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Until the service has accepted a request, an unreachable address or a rejected key suggests a wrong setting. */
    private volatile boolean reached;

    S3RetryPolicy(S3Credentials credentials, long limitMillis, Consumer<String> notices) {
        this.credentials = credentials;
        this.limitNanos = TimeUnit.MILLISECONDS.toNanos(limitMillis);
        this.notices = notices;
    }

    /**
     * Repeats an attempt until it succeeds, or until the time limit has passed since its first failure.
     *
     * @param action completes the message "cannot ..."
     * @throws S3RequestException if a retry cannot help, or if the service stays unavailable
     * @throws InterruptedIOException if the thread is interrupted
     */
    public <T> T run(String action, Attempt<T> attempt) throws S3RequestException, InterruptedIOException {
        return run(action, attempt, limitNanos);
    }

    /** Makes a single attempt, and fails as {@link #run} does. */
    public <T> T once(String action, Attempt<T> attempt) throws S3RequestException, InterruptedIOException {
        return run(action, attempt, 0);
    }

    private <T> T run(String action, Attempt<T> attempt, long retryNanos)
            throws S3RequestException, InterruptedIOException {
        long firstFailure = 0;
        for (int failures = 1;; failures++) {
            long generation = credentials.generation();
            try {
                T result = attempt.run();
                reached = true;
                return result;
            } catch (AbortedException e) {
                throw interrupted(action);
            } catch (IOException | SdkException | CredentialsUnavailableException e) {
                String message = "cannot " + action + ": " + describe(e);
                boolean isTemporary = isTemporary(e);
                boolean isRetried = isRejectedKey(e)
                        ? credentials.reload() != generation || (reached && credentials.canChange())
                        : isTemporary && (reached || !isUnreachable(e));
                firstFailure = failures == 1 ? System.nanoTime() : firstFailure;
                long remaining = retryNanos - (System.nanoTime() - firstFailure);
                if (!isRetried || remaining <= 0 || closed.getCount() == 0) {
                    throw new S3RequestException(message, e, isTemporary);
                }
                notices.accept(message + "; retrying");
                pause(action,
                        Math.min(remaining, BACKOFF.delayNanos(failures, ThreadLocalRandom.current().nextDouble())));
            }
        }
    }

    private void pause(String action, long nanos) throws InterruptedIOException {
        try {
            if (closed.await(nanos, TimeUnit.NANOSECONDS)) {
                throw new InterruptedIOException("cannot " + action + ": the S3 client was closed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw interrupted(action);
        }
    }

    private static InterruptedIOException interrupted(String action) {
        return new InterruptedIOException("cannot " + action + ": the thread was interrupted");
    }

    /** Ends the retries in flight. */
    void close() {
        closed.countDown();
    }

    private static String describe(Exception failure) {
        if (failure instanceof AwsServiceException e && e.awsErrorDetails() != null) {
            return Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), "error") + " (HTTP " + e.statusCode()
                    + "): " + Objects.requireNonNullElse(e.awsErrorDetails().errorMessage(), "no message");
        }
        return Objects.requireNonNullElse(failure.getMessage(), failure.toString())
                + (hasCause(failure, CertificateException.class)
                        ? "; if a private authority has signed the service's certificate, name it with --ca-bundle or AWS_CA_BUNDLE"
                        : "");
    }

    /** Returns whether the service has rejected the key itself, and not the permissions of its user. */
    static boolean isRejectedKey(Exception failure) {
        return failure instanceof AwsServiceException e && e.awsErrorDetails() != null
                && REJECTED_KEY.contains(String.valueOf(e.awsErrorDetails().errorCode()));
    }

    private static boolean isTemporary(Exception failure) {
        // A source of credentials also fails with an IOException if a local file is missing or damaged.
        boolean isBroken = failure instanceof CredentialsUnavailableException
                ? hasCause(failure, SocketException.class, SocketTimeoutException.class, UnknownHostException.class)
                : hasCause(failure, IOException.class, XMLStreamException.class);
        return causes(failure).filter(AwsServiceException.class::isInstance).map(AwsServiceException.class::cast)
                .findFirst().map(S3RetryPolicy::isTemporaryResponse).orElse(isBroken);
    }

    private static boolean isUnreachable(Exception failure) {
        // Outside AWS, requests to the instance metadata service time out.
        return failure instanceof CredentialsUnavailableException
                ? !hasCause(failure, AwsServiceException.class)
                : hasCause(failure, ConnectException.class, UnknownHostException.class, SSLException.class);
    }

    /** Returns whether the service has no space left, or the bucket has reached its quota in Ceph or MinIO. */
    public static boolean meansFull(AwsServiceException e) {
        return e.statusCode() == 507 || (e.awsErrorDetails() != null && String.valueOf(e.awsErrorDetails().errorCode())
                .matches("QuotaExceeded|XMinioAdminBucketQuotaExceeded"));
    }

    private static boolean isTemporaryResponse(AwsServiceException e) {
        // BadDigest means that the body was damaged on its way.
        return (e.statusCode() >= 500 && e.statusCode() != 501 && !meansFull(e)) || e.statusCode() == 408
                || e.isThrottlingException()
                || (e.awsErrorDetails() != null
                        && String.valueOf(e.awsErrorDetails().errorCode()).matches("RequestTimeout|BadDigest"));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }

    private static boolean hasCause(Throwable failure, Class<?>... types) {
        return causes(failure).anyMatch(cause -> Arrays.stream(types).anyMatch(type -> type.isInstance(cause)));
    }
}
