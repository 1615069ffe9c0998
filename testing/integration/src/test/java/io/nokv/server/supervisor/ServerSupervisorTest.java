package io.nokv.server.supervisor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.standalone.StandaloneDatabase;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle that all deployments share. */
@Tag(Tier.SYSTEM)
class ServerSupervisorTest {
    /** A single server that is reopened on request, and whose opening fails while {@link #failure} is set. */
    private static final class Scripted implements Deployment {
        final AtomicBoolean reopens = new AtomicBoolean();
        volatile NokvException failure;

        @Override
        public OpenDatabase open(ServerSupervisor server) {
            NokvException now = failure;
            if (now != null) {
                throw now;
            }
            return StandaloneDatabase.open(server);
        }

        @Override
        public boolean needsReopening(ServerSupervisor server) {
            return reopens.getAndSet(false);
        }

        @Override
        public Standby standby(RuntimeException cause, boolean isFirstAttempt) {
            return NamespaceException.isRetryable(cause) ? new Standby("waiting", false, cause.getMessage()) : null;
        }
    }

    private static String readiness(ServerSupervisor server) {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> response = http
                    .sendAsync(HttpRequest.newBuilder(URI.create("http://" + server.httpAddress() + "/readyz")).build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join();
            return response.statusCode() + " " + response.body().strip();
        }
    }

    @Test
    void theProbesRespondWhileTheDatabaseIsClosedAndTheClientPortsReturn(@TempDir Path directory) {
        Scripted deployment = new Scripted();
        try (ServerSupervisor server = ServerSupervisor.start(directory,
                LocalServer.config(), deployment)) {
            ClientAddresses before = server.addresses();
            assertTrue(readiness(server).startsWith("200"));

            deployment.failure = new NokvException(FailureCode.OVERLOADED, "the store is busy");
            deployment.reopens.set(true);
            Await.until("the standby", () -> readiness(server).equals("503 waiting"));
            assertNull(server.database());

            deployment.failure = null;
            Await.until("the reopening", () -> readiness(server).startsWith("200"));
            assertEquals(before, server.addresses());
            try (NamespaceClient client = NamespaceClient.connect(before.grpc(), 1)) {
                assertEquals("default", client.mounts().getFirst().name());
            }

            deployment.failure = new NokvException(FailureCode.CORRUPTION, "the store is damaged");
            deployment.reopens.set(true);
            assertEquals("cannot open the database: the store is damaged", server.ended().join());
        }
    }
}
