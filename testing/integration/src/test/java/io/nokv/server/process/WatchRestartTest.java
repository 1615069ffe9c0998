package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Namespace.Watch;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.testing.HeldPorts;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A watch lives longer than the server process. */
@Tag(Tier.SYSTEM)
class WatchRestartTest {
    private static final String MOUNT = "default";
    private static final int FILES = 20;
    private static final long PATIENCE_MILLIS = 300_000;

    @TempDir
    private Path directory;

    private ServerProcess start(HeldPorts ports) throws IOException {
        Path log = directory.resolve("log");
        return ServerProcess.ready(ServerProcess.command(log, "server", "--data",
                directory.resolve("data").toString(),
                "--jdbc-port", "0", "--http-port", "0", "--grpc-port", Integer.toString(ports.get(0))));
    }

    private static void create(NamespaceClient client, int from, int to) {
        for (int i = from; i < to; i++) {
            client.apply(new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of("f" + i), NewInode.file(0644)),
                    null);
        }
    }

    private static void hear(Watch watch, int from, int to) {
        for (int i = from; i < to; i++) {
            WatchEvent event = watch.next(PATIENCE_MILLIS);
            assertNotNull(event, "f" + i);
            assertEquals(FileName.of("f" + i), event.name());
        }
    }

    @Test
    void everyChangeIsToldOnceWhenTheServerIsKilled() throws Exception {
        try (HeldPorts ports = new HeldPorts(1);
                ServerProcess first = start(ports);
                NamespaceClient client = first.connect();
                Watch watch = client.watch(MOUNT, Namespace.ROOT_INODE, 0, 100)) {
            create(client, 0, FILES);
            hear(watch, 0, FILES / 2);
            first.kill();
            try (ServerProcess _ = start(ports)) {
                create(client, FILES, 2 * FILES);
                hear(watch, FILES / 2, 2 * FILES);
                assertNull(watch.next(0));
            }
        }
    }
}
