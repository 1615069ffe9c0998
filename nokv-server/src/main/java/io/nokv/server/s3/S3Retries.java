package io.nokv.server.s3;

import io.nokv.content.s3.S3RequestException;
import io.nokv.content.s3.S3RetryPolicy;
import io.nokv.content.s3.S3RetryPolicy.Attempt;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.bucket.S3Address;
import io.nokv.load.input.InputException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** The requests of commands and backups. It runs them with the {@link S3RetryPolicy}, and translates the failure that remains. Thread-safe. */
final class S3Retries {
    private final S3RetryPolicy policy;

    S3Retries(S3RetryPolicy policy) {
        this.policy = policy;
    }

    /**
     * Repeats an attempt until it succeeds, or until the time limit has passed since its first failure.
     *
     * @throws NamespaceException OVERLOADED or TIMEOUT if the service stays unavailable
     * @throws InputException if a retry cannot help
     */
    <T> T run(S3Address address, Attempt<T> attempt) {
        return run("read", address, attempt);
    }

    /** Runs an attempt that does something other than reading, which {@code verb} names in messages. */
    <T> T run(String verb, S3Address address, Attempt<T> attempt) {
        return run(verb, address, attempt, true);
    }

    /** Makes a single attempt, and translates its failure. */
    <T> T once(String verb, S3Address address, Attempt<T> attempt) {
        return run(verb, address, attempt, false);
    }

    private <T> T run(String verb, S3Address address, Attempt<T> attempt, boolean retries) {
        String action = verb + " " + address;
        try {
            return retries ? policy.run(action, attempt) : policy.once(action, attempt);
        } catch (S3RequestException e) {
            String message = String.valueOf(e.getMessage());
            if (!e.isTemporary()) {
                throw new InputException(message, e);
            }
            throw new NamespaceException(
                    e.getCause() instanceof AwsServiceException ? Reason.OVERLOADED : Reason.TIMEOUT, message, e);
        } catch (InterruptedIOException e) {
            throw new NamespaceException(Reason.CANCELLED, String.valueOf(e.getMessage()), e);
        }
    }

    static void pause(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "interrupted while waiting to retry an S3 request", e);
        }
    }
}
