package io.nokv.fsmeta.api;

import io.nokv.base.error.NokvException;
import io.nokv.base.error.RegionUnavailable;
import io.nokv.base.thread.EventLoopThread;
import java.util.Objects;

/**
 * A refusal or failure with its {@link Reason}; the message names the offending thing. A refusal on an event loop has no stack
 * trace: it leaves as an answer, and taking the trace would cost more than the read.
 */
public final class NamespaceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private int step = -1;

    public NamespaceException(Reason reason, String message) {
        this(reason, message, null);
    }

    /** @param cause what lies below, or null */
    public NamespaceException(Reason reason, String message, Throwable cause) {
        this(reason, message, cause, cause != null || reason.isFailure() || !EventLoopThread.isCurrent());
    }

    private NamespaceException(Reason reason, String message, Throwable cause, boolean stackTrace) {
        super(message, cause, true, stackTrace);
        this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** NOT_FOUND as a server's answer to a read. It has no stack trace: a file system asks for missing names all the time. */
    public static NamespaceException notFound(String message) {
        return new NamespaceException(Reason.NOT_FOUND, message, null, false);
    }

    public Reason reason() {
        return reason;
    }

    /** Returns the index of the step at which a transaction with several steps failed, counted from 0, or -1. */
    public int step() {
        return step;
    }

    /** Returns this failure as the failure of one step of a transaction. The message then starts with the step's index. */
    public NamespaceException inStep(int index) {
        NamespaceException failure = new NamespaceException(reason, stepPrefix(index) + messageWithoutStep(), this);
        failure.step = index;
        return failure;
    }

    /**
     * Returns a failure that a server has reported.
     *
     * @param message the server's message, as {@link #inStep} has made it
     * @param step the index of the failed step, or -1
     */
    public static NamespaceException reported(Reason reason, String message, int step) {
        return reported(reason, message, step, false);
    }

    /** Returns a failure that a server has reported, with the value of {@link #isRegionUnavailable}. */
    public static NamespaceException reported(Reason reason, String message, int step, boolean isRegionUnavailable) {
        NamespaceException failure = new NamespaceException(reason, message,
                isRegionUnavailable ? new RegionUnavailable(message) : null);
        failure.step = step;
        return failure;
    }

    /** Returns whether the reason is OVERLOADED because the call needs a region without a majority. A retry then fails on every node. */
    public boolean isRegionUnavailable() {
        return reason == Reason.OVERLOADED && RegionUnavailable.isCauseOf(this);
    }

    /** Returns the message without the index of the {@link #step}. */
    public String messageWithoutStep() {
        String prefix = stepPrefix(step);
        return step >= 0 && getMessage().startsWith(prefix) ? getMessage().substring(prefix.length()) : getMessage();
    }

    private static String stepPrefix(int index) {
        return "step " + index + ": ";
    }

    /** The same failure as the namespace reports it. */
    public static NamespaceException of(NokvException failure) {
        return new NamespaceException(Reason.of(failure.code()), failure.getMessage(), failure);
    }

    @Override
    public String toString() {
        return reason + ": " + getMessage();
    }

    /** Returns whether {@code failure} is a failure of the namespace or its store that may pass when the call is repeated. */
    public static boolean isRetryable(RuntimeException failure) {
        return (failure instanceof NokvException below && below.code().retryable())
                || (failure instanceof NamespaceException above && above.reason().retryable());
    }
}
