package io.nokv.gateway.s3;

import com.sun.net.httpserver.HttpExchange;
import io.nokv.gateway.GatewayMetrics;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.LongAdder;

/** The answer to one request. */
final class Answer {
    private static final int MAX_WRITE_BYTES = 128 << 10;

    private final HttpExchange exchange;
    private final LongAdder sentBytes;
    private String outcome = GatewayMetrics.OK;

    Answer(HttpExchange exchange, LongAdder sentBytes) {
        this.sentBytes = sentBytes;
        this.exchange = exchange;
    }

    private boolean hasBody() {
        return !exchange.getRequestMethod().equals("HEAD");
    }

    Answer header(String name, String value) {
        exchange.getResponseHeaders().set(name, value);
        return this;
    }

    void empty(int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
    }

    void xml(Xml xml) throws IOException {
        xml(200, xml);
    }

    private void xml(int status, Xml xml) throws IOException {
        byte[] bytes = xml.bytes();
        header("Content-Type", "application/xml");
        exchange.sendResponseHeaders(status, hasBody() ? bytes.length : -1);
        if (hasBody()) {
            exchange.getResponseBody().write(bytes);
        }
    }

    /** Sends the headers, and returns the stream for the bytes of an object. */
    OutputStream body(int status, long length) throws IOException {
        exchange.sendResponseHeaders(status, length);
        return new FilterOutputStream(exchange.getResponseBody()) {
            /** The JDK's server keeps a buffer of twice the largest write for each connection. */
            @Override
            public void write(byte[] bytes, int offset, int count) throws IOException {
                for (int done = 0; done < count; done += MAX_WRITE_BYTES) {
                    out.write(bytes, offset + done, Math.min(count - done, MAX_WRITE_BYTES));
                }
                sentBytes.add(count);
            }
        };
    }

    /** Returns OK, or the code of the error that was sent. */
    String outcome() {
        return outcome;
    }

    /** An answer without an end. */
    OutputStream stream(String type) throws IOException {
        header("Content-Type", type);
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().flush();
        return exchange.getResponseBody();
    }

    void refuse(S3Exception e) throws IOException {
        outcome = e.error().code;
        if (e.error() == S3Error.NOT_MODIFIED) {
            empty(e.error().status);
            return;
        }
        Xml xml = new Xml().open("Error").put("Code", e.error().code).put("Message", e.getMessage())
                .put("Resource", exchange.getRequestURI().getRawPath()).close("Error");
        xml(e.error().status, xml);
    }
}
