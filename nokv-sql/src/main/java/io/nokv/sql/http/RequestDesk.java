package io.nokv.sql.http;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.memory.Reservation;
import io.nokv.base.port.Promise;
import io.nokv.base.port.Scheduler;
import io.nokv.base.system.WaitFree;
import io.nokv.sql.avatica.Failures;
import io.nokv.sql.avatica.NokvMeta;
import io.nokv.sql.avatica.ReplayCache;
import io.nokv.sql.avatica.RequestContext;
import io.nokv.sql.error.SqlErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.apache.calcite.avatica.remote.AvaticaRuntimeException;
import org.apache.calcite.avatica.remote.LocalService;
import org.apache.calcite.avatica.remote.Service;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * From the bytes of a request to the bytes of its answer; knows no HTTP library. Point queries are tried on the caller's event loop. Other
 * requests that are over soon are served on flows like every other call; what may take long, encoding its answer included, on flows of long work. Thread-safe.
 */
final class RequestDesk {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDesk.class);

    /** Larger requests take a while to decode. */
    private static final int SMALL_BYTES = 64 << 10;
    /** An event loop decodes no larger ones. */
    private static final int POINT_QUERY_BYTES = 8 << 10;
    /** Our driver sends a request whose connection broke again at once. */
    private static final long COMES_AGAIN_NANOS = 50_000_000L;

    /**
     * What HTTP told beside the body.
     *
     * @param requestId null when the client sends none; then nothing is remembered
     * @param connectionId null when the client sends none
     */
    record Envelope(RequestContext context, String connectionId, String requestId, byte[] body) {}

    private final NokvMeta meta;
    private final Service service;
    private final Scheduler scheduler;
    private final MemoryPool requestPool;

    RequestDesk(NokvMeta meta, Scheduler scheduler, MemoryPool requestPool) {
        this.requestPool = requestPool;
        this.meta = meta;
        this.service = new LocalService(meta);
        this.scheduler = scheduler;
    }

    /** A request that is being served. */
    interface Served {
        /** Its client is gone: what runs for it ends, unless the same request comes again soon, on another HTTP connection. */
        void clientGone();
    }

    /**
     * Does not wait, and never throws: a failure is an answer. {@code answered} hears it on some flow. A request id seen
     * before gets the first answer.
     */
    Served serve(Envelope envelope, Consumer<ReplayCache.Answer> answered) {
        Exchange exchange = new Exchange(envelope, answered);
        if (envelope.body().length > SMALL_BYTES) {
            exchange.runLong(exchange::begin);
        } else if (!exchange.tryHere()) {
            scheduler.execute("jdbc-request", exchange::begin);
        }
        return exchange;
    }

    /** See {@link NokvMeta#socketOf}. */
    NokvMeta.Socket socketOf(Envelope envelope) {
        return meta.socketOf(envelope.connectionId(), envelope.context().principal());
    }

    /** One request. */
    private final class Exchange implements Served {
        private final Envelope envelope;
        private final Consumer<ReplayCache.Answer> answered;
        private final WireCodec codec;
        /** Null: the answer is not remembered. */
        private volatile ReplayCache replay;
        private volatile boolean ended;
        /** Null until it is decoded. */
        private Service.Request request;
        /** The memory of the decoded request. */
        private final Reservation decoded = new Reservation(requestPool, 0);

        Exchange(Envelope envelope, Consumer<ReplayCache.Answer> answered) {
            this.envelope = envelope;
            this.answered = answered;
            this.codec = WireCodec.of(envelope.body());
        }

        void runLong(Runnable work) {
            try {
                scheduler.executeLong("jdbc-statement", work);
            } catch (OutOfMemoryError e) {
                LOG.warn("cannot start a thread for a statement: {}", e.getMessage());
                end(refusal(envelope.body(), Failures.of("53000", "OVERLOADED",
                        "the server has no thread left for this statement; try again later")));
            }
        }

        /** False when a flow has to {@link #begin}. The answer is not remembered: the same request again reads again. */
        boolean tryHere() {
            if (envelope.body().length > POINT_QUERY_BYTES || !WaitFree.isHere() || !decode()
                    || !meta.isPointQuery(request, envelope.context().principal())) {
                return false;
            }
            try {
                end(answer());
                return true;
            } catch (WaitFree.WouldWait _) {
                return false;
            }
        }

        private boolean decode() {
            try {
                request = request == null ? codec.decode(envelope.body()) : request;
                return true;
            } catch (IOException | RuntimeException | Error e) {
                LOG.debug("cannot decode a JDBC request", e);
                return false;
            }
        }

        void begin() {
            String id = envelope.requestId();
            ReplayCache known = id == null || envelope.connectionId() == null
                    ? null
                    : meta.replayCache(envelope.connectionId(), envelope.context().principal());
            if (known != null) {
                Promise<ReplayCache.Answer> first = known.claim(id);
                if (first != null) {
                    answered.accept(first.await());
                    return;
                }
                replay = known;
            }
            long decodedBytes = envelope.body().length > SMALL_BYTES ? codec.decodedBytes(envelope.body()) : 0;
            if (!decoded.tryResize(decodedBytes)) {
                end(refusal(envelope.body(), Failures.translate(SqlErrors.of(requestPool.exhausted(decodedBytes)))));
                return;
            }
            if (!decode()) {
                end(refusal(envelope.body(), Failures.of("08P01", "BAD_REQUEST",
                        "the request is not a valid Avatica message")));
                return;
            }
            if (meta.isBrief(request, envelope.context().principal())) {
                end(answer());
            } else {
                runLong(() -> end(answer()));
            }
        }

        private ReplayCache.Answer answer() {
            try {
                Service.Response response = envelope.context().run(() -> Dispatch.apply(service, request));
                return new ReplayCache.Answer(200, codec.encode(response));
            } catch (IOException | RuntimeException | Error e) {
                return refusal(envelope.body(), Failures.translate(e));
            }
        }

        @Override
        public void clientGone() {
            scheduler.after(COMES_AGAIN_NANOS, "jdbc-client-gone", this::abandon);
        }

        /** Again and again, as the statement may not have begun. */
        private void abandon() {
            if (ended || replay != null && replay.wasAskedAgain(envelope.requestId())) {
                return;
            }
            meta.abandon(envelope.context());
            clientGone();
        }

        private void end(ReplayCache.Answer answer) {
            ended = true;
            decoded.close();
            if (replay != null) {
                replay.settle(envelope.requestId(), answer, envelope.context());
            }
            answered.accept(answer);
        }
    }

    /** Ends a running statement; the answer is "true" or "false". */
    Served cancel(RequestContext context, byte[] body, Consumer<ReplayCache.Answer> answered) {
        scheduler.execute("jdbc-cancel", () -> answered.accept(new ReplayCache.Answer(200,
                Boolean.toString(cancelled(context, body)).getBytes(StandardCharsets.US_ASCII))));
        return () -> {};
    }

    private boolean cancelled(RequestContext context, byte[] body) {
        String[] lines = new String(body, StandardCharsets.UTF_8).split("\n", -1);
        if (lines.length != 2) {
            return false;
        }
        try {
            int statement = Integer.parseInt(lines[1].trim());
            return context.run(() -> meta.cancel(lines[0].trim(), statement));
        } catch (RuntimeException e) {
            LOG.debug("ignoring a JDBC cancel request that is malformed or matches no statement", e);
            return false;
        }
    }

    /**
     * An error in the codec of {@code body}; the first bytes of it are enough. The message stands twice, also where other
     * servers put their stack traces: of a failed prepare the stock driver shows nothing else of what the server said.
     */
    static ReplayCache.Answer refusal(byte[] body, AvaticaRuntimeException e) {
        Service.ErrorResponse error = new Service.ErrorResponse(List.of(e.getErrorMessage()), e.getErrorMessage(),
                e.getErrorCode(), e.getSqlState(), e.getSeverity(), null);
        try {
            return new ReplayCache.Answer(500, WireCodec.of(body).encode(error));
        } catch (IOException impossible) {
            throw new AssertionError("an error message cannot be encoded", impossible);
        }
    }
}
