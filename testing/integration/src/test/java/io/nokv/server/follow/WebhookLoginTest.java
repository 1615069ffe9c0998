package io.nokv.server.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.login.FailedLogins;
import io.nokv.load.bucket.Webhook;
import io.nokv.testing.CapturedLog;
import io.nokv.testing.Tier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log of a follower's webhook. */
@Tag(Tier.SYSTEM)
class WebhookLoginTest {
    @Test
    void aWrongSecretIsLogged() throws Exception {
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER);
                Webhook webhook = new Webhook(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "right",
                        null);
                HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + webhook.port()))
                    .header("Authorization", "Bearer guessed").build();
            assertEquals(401, client.send(request, BodyHandlers.discarding()).statusCode());
            assertTrue(log.messages().contains("failed webhook login from 127.0.0.1 as \"\": the secret is wrong"));
        }
    }
}
