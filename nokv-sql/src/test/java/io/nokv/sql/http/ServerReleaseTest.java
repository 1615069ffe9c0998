package io.nokv.sql.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The driver's check of a server that does not state its release. A relay drops the headers of a current server. */
@Tag(Tier.SYSTEM)
final class ServerReleaseTest {
    private final EndpointFixture fixture = new EndpointFixture();
    private HttpServer relay;
    private volatile boolean knowsMountRequest;

    @BeforeEach
    void startRelay() throws IOException {
        relay = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        relay.createContext("/", this::forward);
        relay.start();
    }

    @AfterEach
    void stop() {
        relay.stop(0);
        fixture.close();
    }

    private void forward(HttpExchange exchange) throws IOException {
        String request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1);
        URLConnection server = URI.create("http://127.0.0.1:" + fixture.port() + "/").toURL().openConnection();
        server.setDoOutput(true);
        server.setRequestProperty("Content-Type", "application/octet-stream");
        server.getOutputStream().write((knowsMountRequest ? request : request.replace("nokv:mount", "nokv:other"))
                .getBytes(StandardCharsets.ISO_8859_1));
        byte[] response = server.getInputStream().readAllBytes();
        exchange.sendResponseHeaders(200, response.length);
        exchange.getResponseBody().write(response);
        exchange.close();
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection(fixture.url(EndpointFixture.Way.OURS, relay.getAddress().getPort()));
    }

    @Test
    void aServerWithTheRequestsOfTheOldestSupportedReleaseIsAccepted() throws SQLException {
        knowsMountRequest = true;
        try (Connection c = connect()) {
            assertEquals(List.of("1"), DriversTest.values(c.createStatement().executeQuery("SELECT 1 AS n"), "n"));
        }
    }

    @Test
    void anOlderServerIsRejectedWithTheNeededRelease() {
        SQLException e = assertThrows(SQLException.class, this::connect);
        assertEquals("08004", e.getSQLState());
        assertTrue(e.getMessage().contains("needs NoKV 0.9.0 or later"), e.getMessage());
        assertEquals(0, fixture.endpoint.connectionCount());
    }
}
