package io.nokv.server.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.slf4j.spi.SLF4JServiceProvider;

/** An application that embeds NoKV chooses its own backend for SLF4J. A second backend stops Spring Boot. */
final class LoggingBackendTest {
    @Test
    void theServerBringsNoBackend() {
        assertEquals(List.of(), ServiceLoader.load(SLF4JServiceProvider.class).stream()
                .map(provider -> provider.type().getName()).toList());
    }
}
