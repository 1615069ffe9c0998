package io.nokv.server.embedded;

import io.nokv.server.config.ConfigFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The gateways of JDBC connections. Connections with the same target share one, and the last one closes it. Thread-safe. */
final class SharedGateways {
    private record Shared(Gateway gateway, AtomicInteger links) {}

    /** Guarded by itself, which is held while a gateway connects. */
    private static final Map<String, Shared> OPEN = new HashMap<>();

    private SharedGateways() {}

    /** @param target nodes as HOST:PORT separated by commas, or the path of a configuration file whose name ends in {@code .json} */
    static EmbeddedLink link(String target) {
        synchronized (OPEN) {
            Shared shared = OPEN.computeIfAbsent(target, _ -> new Shared(target.endsWith(".json")
                    ? Gateway.connect(ConfigFile.find(Path.of(target), Path.of("")))
                    : Gateway.connect(target.split(",", -1)), new AtomicInteger()));
            shared.links.incrementAndGet();
            AtomicBoolean released = new AtomicBoolean();
            return new EmbeddedLink(shared.gateway.sql(), shared.gateway.ports(), shared.gateway.mount(), () -> {
                synchronized (OPEN) {
                    if (released.compareAndSet(false, true) && shared.links.decrementAndGet() == 0) {
                        OPEN.remove(target);
                        shared.gateway.close();
                    }
                }
            });
        }
    }
}
