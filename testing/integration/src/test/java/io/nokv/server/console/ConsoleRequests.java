package io.nokv.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;

/**
 * A client of the console's API that controls every header.
 *
 * @param address of a server on loopback
 * @param login "user:password", or null
 */
public record ConsoleRequests(String address, String login) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The status and body of a response. */
    public record Response(int status, String body) {
        public JsonNode json() {
            assertEquals(200, status, body);
            try {
                return JSON.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public Response get(String resource) {
        return send("GET /console/api/" + resource + " HTTP/1.1", "", "Host: " + address);
    }

    public Response post(String resource, String body) {
        return send("POST /console/api/" + resource + " HTTP/1.1", body, "Host: " + address, "X-NoKV-Console: 1");
    }

    /** Runs statements that may write, and fails if one of them does. */
    public JsonNode write(String sql) {
        JsonNode outcome = post("sql?mode=write", sql).json();
        assertEquals("null", outcome.get("failure").toString());
        return outcome;
    }

    Response send(String requestLine, String body, String... headers) {
        String authorization = login == null
                ? ""
                : "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "\r\n";
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write((requestLine + "\r\n" + String.join("\r\n", headers) + "\r\n" + authorization
                    + "Connection: close\r\nContent-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body)
                    .getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return new Response(Integer.parseInt(response.substring(9, 12)),
                    response.substring(response.indexOf("\r\n\r\n") + 4));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
