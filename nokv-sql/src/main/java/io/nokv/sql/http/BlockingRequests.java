package io.nokv.sql.http;

import io.nokv.base.memory.Reservation;
import io.nokv.sql.avatica.Failures;
import io.nokv.sql.avatica.ReplayCache;
import io.nokv.sql.avatica.RequestContext;
import io.nokv.sql.avatica.TransactionCookie;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

/**
 * The entry of an {@link AvaticaEndpoint} for an HTTP server that has a thread for each request and authenticates by itself. Its requests share the
 * endpoint's sessions, limits and shutdown. Thread-safe.
 */
public final class BlockingRequests {
    private static final int CHUNK_BYTES = 8 << 10;

    /** The receiver of the one response to a request. */
    public interface Responder {
        void respond(int status, String contentType, byte[] body) throws IOException;
    }

    private final AvaticaEndpoint endpoint;

    public BlockingRequests(AvaticaEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /**
     * Reads a request, serves it, and responds in the same serialization.
     *
     * @param mount the default mount of a connection that this request opens; empty for that of the server
     * @param cookie the request's cookie, from which the responder takes its header
     */
    public void serve(String principal, String mount, TransactionCookie cookie, InputStream in, Responder responder)
            throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        long reserved = 0;
        try {
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
                body.writeBytes(chunk);
                if (body.size() > endpoint.options().maxRequestBytes()) {
                    discard(in);
                    reject(body.toByteArray(), responder, "54000", "REQUEST_TOO_LARGE",
                            "the request exceeds the limit of " + endpoint.options().maxRequestBytes() + " bytes");
                    return;
                }
                // The body is in memory twice: in the buffer and as an array.
                if (!endpoint.takeBody(2L * chunk.length)) {
                    discard(in);
                    reject(body.toByteArray(), responder, "53000", "OVERLOADED",
                            "the server is processing too many large requests; try again later");
                    return;
                }
                reserved += 2L * chunk.length;
            }
            execute(principal, mount, cookie, body.toByteArray(), responder);
        } finally {
            endpoint.giveBodyBack(reserved);
        }
    }

    /** A client reads the error only after it has sent its whole request. */
    private static void discard(InputStream in) throws IOException {
        in.transferTo(OutputStream.nullOutputStream());
    }

    private void execute(String principal, String mount, TransactionCookie cookie, byte[] body, Responder responder)
            throws IOException {
        if (!endpoint.admit()) {
            reject(body, responder, "53000", "OVERLOADED",
                    "the server is processing too many requests; try again later");
            return;
        }
        try (Reservation memory = endpoint.newResponseMemory()) {
            CompletableFuture<ReplayCache.Answer> served = new CompletableFuture<>();
            endpoint.desk().serve(
                    new RequestDesk.Envelope(new RequestContext(principal, mount, 0, 0, memory, cookie), null, null,
                            body),
                    served::complete);
            ReplayCache.Answer answer = served.join();
            memory.overdraw(answer.body().length);
            responder.respond(answer.status(), WireCodec.of(body).contentType(), answer.body());
        } finally {
            endpoint.finished();
        }
    }

    private static void reject(byte[] request, Responder responder, String sqlState, String reason, String message)
            throws IOException {
        ReplayCache.Answer error = RequestDesk.refusal(request, Failures.of(sqlState, reason, message));
        responder.respond(error.status(), WireCodec.of(request).contentType(), error.body());
    }
}
