package io.nokv.gateway.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.gateway.FaultyProxy;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The framing of requests and responses, and the ends of connections. */
@Tag(Tier.SYSTEM)
class HttpListenerTest {
    private static HttpListener listener;

    @BeforeAll
    static void start() throws IOException {
        listener = listen(Duration.ofMinutes(5));
    }

    @AfterAll
    static void stop() {
        listener.close();
    }

    /** Starts a server that returns the body of a request, unless the path selects another response. */
    private static HttpListener listen(Duration idleTimeout) throws IOException {
        HttpListener started = new HttpListener(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null,
                idleTimeout);
        started.start(exchange -> {
            switch (exchange.rawPath()) {
                case "/unread" -> exchange.respond(403, 0);
                case "/names" -> {
                    List.of("etag", "last-modified", "X-Amz-Meta-Color").forEach(name -> exchange.setHeader(name, "1"));
                    exchange.respond(204, 0);
                }
                case "/short" -> exchange.respond(200, 2).write('x');
                case "/stream" ->
                    exchange.respond(200, Exchange.UNKNOWN_LENGTH).write("0123456789".getBytes(ISO_8859_1));
                default -> {
                    byte[] body = exchange.body().readAllBytes();
                    exchange.respond(200, body.length).write(body);
                }
            }
        });
        return started;
    }

    private static Socket connect(HttpListener to) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Sends text in which a bar ends a line, and returns the responses in the same form, without their dates. */
    private static String send(Socket socket, String requests) throws IOException {
        socket.getOutputStream().write(requests.replace("|", "\r\n").getBytes(ISO_8859_1));
        socket.shutdownOutput();
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1).replaceAll("Date: .*\r\n", "")
                .replace("\r\n", "|");
    }

    private static String send(String requests) throws IOException {
        try (Socket socket = connect(listener)) {
            return send(socket, requests);
        }
    }

    @Test
    void headersAreSpelledAsInS3() throws IOException {
        assertEquals("HTTP/1.1 204 No Content|ETag: 1|Last-Modified: 1|x-amz-meta-color: 1||",
                send("GET /names HTTP/1.1||"));
    }

    @Test
    void aConnectionCarriesRequestsOfEveryFraming() throws IOException {
        String large = "x".repeat(20_000);
        assertEquals(
                "HTTP/1.1 200 OK|Content-Length: 2||ab" + "HTTP/1.1 200 OK|Content-Length: 11||0123456789c"
                        + "HTTP/1.1 200 OK||"
                        + "HTTP/1.1 200 OK|Transfer-Encoding: chunked||a|0123456789|0||"
                        + "HTTP/1.1 200 OK|Content-Length: 20000||" + large
                        + "HTTP/1.1 200 OK|Connection: close||0123456789",
                send("PUT http://host/ HTTP/1.1|Content-Length: 2||ab"
                        + "PUT / HTTP/1.1|Transfer-Encoding: chunked||A;x=y|0123456789|1|c|0|Trailer: 1||"
                        + "HEAD / HTTP/1.1||" + "GET /stream?a HTTP/1.1||" + "PUT / HTTP/1.1|Long: " + large
                        + "|Content-Length: 20000||" + large
                        + "GET /stream HTTP/1.0||" + "GET / HTTP/1.1||"));
    }

    @Test
    void anUnreadBodyIsNeverTakenForARequest() throws IOException {
        assertEquals("HTTP/1.1 403 Forbidden|Content-Length: 0||",
                send("PUT /unread HTTP/1.1|Content-Length: 18||GET / HTTP/1.1||"));
        assertEquals("HTTP/1.1 403 Forbidden|Content-Length: 0|Connection: close||",
                send("PUT /unread HTTP/1.1|Content-Length: 100000||GET / HTTP/1.1||"));
    }

    @Test
    void onlyAReadRequestsTheBody() throws IOException {
        assertEquals("HTTP/1.1 100 Continue||HTTP/1.1 200 OK|Content-Length: 1||x",
                send("PUT / HTTP/1.1|Expect: 100-continue|Content-Length: 1||x"));
        assertEquals("HTTP/1.1 403 Forbidden|Content-Length: 0|Connection: close||",
                send("PUT /unread HTTP/1.1|Expect: 100-continue|Content-Length: 1||"));
    }

    @Test
    void anIncompleteResponseEndsTheConnection() throws IOException {
        assertEquals("HTTP/1.1 200 OK|Content-Length: 2||x", send("GET /short HTTP/1.1||GET / HTTP/1.1||"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 3||ab", "Transfer-Encoding: chunked||2|ab|"})
    void anIncompleteBodyFailsItsReader(String rest) throws IOException {
        assertEquals("", send("PUT / HTTP/1.1|" + rest));
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET /||", "GET / HTTP/2.0||", "GET a HTTP/1.1||", "GET /a b HTTP/1.1||",
            "GET / HTTP/1.1|no colon||", "GET / HTTP/1.1|Name : 1||",
            "GET / HTTP/1.1|A: 1\rB: 2||", "PUT / HTTP/1.1|Content-Length: -1||",
            "PUT / HTTP/1.1|Content-Length: +1||x",
            "PUT / HTTP/1.1|Content-Length: 1|Content-Length: 2||xx",
            "PUT / HTTP/1.1|Content-Length: 5|Transfer-Encoding: chunked||0||",
            "PUT / HTTP/1.1|Transfer-Encoding: gzip||", "PUT / HTTP/1.1|Transfer-Encoding: chunked||1|ab|0||",
            "PUT / HTTP/1.1|Transfer-Encoding: chunked||-1||0||", "PUT / HTTP/1.1|Transfer-Encoding: \013chunked||0||",
            "PUT / HTTP/1.1|Transfer-Encoding: chunked||1\na|0||",
            "PUT / HTTP/1.1|Transfer-Encoding: chunked||1|a\n0||",
            "PUT / HTTP/1.1|Transfer-Encoding: chunked|| 1|a|0||", "PUT / HTTP/1.0|Transfer-Encoding: chunked||0||",
            "GET / HTTP/1.1|Long: LONG||"})
    void aMalformedRequestIsRejectedAndEndsTheConnection(String request) throws IOException {
        String response = send(request.replace("LONG", "x".repeat(400_000)) + "GET / HTTP/1.1||");
        assertTrue(response.startsWith("HTTP/1.1 400 ") && !response.contains("200 OK"), response);
    }

    @Test
    void aClientThatDoesNotFinishItsHeadersIsDisconnected() throws IOException {
        try (HttpListener impatient = listen(Duration.ofMillis(100)); Socket socket = connect(impatient)) {
            OutputStream out = socket.getOutputStream();
            out.write("GET / HTTP/1.1\r\n".getBytes(ISO_8859_1));
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void aClientThatSendsNothingAfterContinueIsDisconnected() throws IOException {
        System.setProperty(FaultyProxy.STALL_MILLIS, "2000");
        try (Socket socket = connect(listener)) {
            socket.getOutputStream()
                    .write("PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n".getBytes(ISO_8859_1));
            assertEquals("HTTP/1.1 100 Continue\r\n\r\n",
                    new String(socket.getInputStream().readAllBytes(), ISO_8859_1));
        } finally {
            System.clearProperty(FaultyProxy.STALL_MILLIS);
        }
    }

    @Test
    void idleConnectionsDelayNoOtherClient() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 200; i++) {
                sockets.add(connect(listener));
            }
            assertEquals("HTTP/1.1 200 OK|Content-Length: 0||", send(sockets.getLast(), "GET / HTTP/1.1||"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }
}
