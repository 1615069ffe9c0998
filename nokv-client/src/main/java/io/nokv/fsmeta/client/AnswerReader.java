package io.nokv.fsmeta.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Reads the answers of a stream. Some are asked for ahead, one more whenever one was taken, so a slow reader slows the server down. One
 * reader.
 */
final class AnswerReader<R> extends ClientCall.Listener<R> {
    private static final int MESSAGES_AHEAD = 8;

    /** The orderly end. */
    private static final Object END = new Object();

    private final ClientCall<?, R> call;
    private final String what;

    /** Answers, then {@link #END} or a {@link NamespaceException}. */
    private final BlockingQueue<Object> inbox = new LinkedBlockingQueue<>();
    /** Released when the call takes more requests, or has ended. */
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean isClosed;
    private Object end;

    private AnswerReader(ClientCall<?, R> call, String what) {
        this.call = call;
        this.what = what;
    }

    /**
     * Starts the call.
     *
     * @param what is read, for messages: "the copy"
     */
    static <Q, R> AnswerReader<R> start(ClientCall<Q, R> call, String what) {
        AnswerReader<R> reader = new AnswerReader<>(call, what);
        Metadata headers = new Metadata();
        WireContext.put(CallContext.current(), headers);
        call.start(reader, headers);
        call.request(MESSAGES_AHEAD);
        return reader;
    }

    /**
     * Makes a call with one request and waits for its end.
     *
     * @param each hears of the answers; what it throws ends the call
     * @return the last answer
     */
    static <Q, R> R last(ClientCall<Q, R> call, String what, Q request, Consumer<R> each) {
        AnswerReader<R> reader = start(call, what);
        try {
            call.sendMessage(request);
            call.halfClose();
            R last = null;
            for (R next = reader.next(); next != null; next = reader.next()) {
                last = next;
                each.accept(next);
            }
            if (last == null) {
                throw new NamespaceException(Reason.INTERNAL, "the server ended " + what + " without a result");
            }
            return last;
        } finally {
            call.cancel(what + " is over", null);
        }
    }

    @Override
    public void onMessage(R message) {
        inbox.add(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        NamespaceException said = WireErrors.exception(status, trailers);
        inbox.add(said != null
                ? said
                : status.isOk()
                        ? END
                        : new NamespaceException(WireErrors.nearest(status),
                                what + " was interrupted: " + status.getCode()
                                        + (status.getDescription() == null ? "" : ": " + status.getDescription())));
        isClosed = true;
        changed.release();
    }

    @Override
    public void onReady() {
        changed.release();
    }

    /** Waits until the call takes another request. Returns false if it has ended. */
    boolean awaitReady() {
        try {
            while (!isClosed && !call.isReady()) {
                changed.acquire();
            }
            return !isClosed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "interrupted while sending " + what, e);
        }
    }

    /** Null at the end. */
    @SuppressWarnings("unchecked")
    R next() {
        if (end == null) {
            Object next = take();
            if (next != END && !(next instanceof NamespaceException)) {
                call.request(1);
                return (R) next;
            }
            end = next;
        }
        if (end instanceof NamespaceException why) {
            throw new NamespaceException(why.reason(), why.getMessage(), why);
        }
        return null;
    }

    private Object take() {
        try {
            return inbox.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NamespaceException(Reason.CANCELLED, "interrupted while waiting for " + what, e);
        }
    }
}
