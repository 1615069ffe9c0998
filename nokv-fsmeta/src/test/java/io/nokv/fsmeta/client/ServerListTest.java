package io.nokv.fsmeta.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Tier.SYSTEM)
class ServerListTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:%d", "localhost:%d", "127.0.0.1:%d,127.0.0.1:1"})
    void aServerIsNamedWithItsPort(String hosts) {
        try (NamespaceUnderTest fs = NamespaceUnderTest.open();
                Served served = new Served(fs.namespace());
                NamespaceClient client = served
                        .client(NamespaceClientOptions.of(hosts.formatted(served.server.port()), 1))) {
            assertEquals(fs.namespace().mounts(), client.mounts());
        }
    }
}
