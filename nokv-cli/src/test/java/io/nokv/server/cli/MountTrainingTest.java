package io.nokv.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failure of the training would leave every command without its startup cache. */
@Tag(Tier.SYSTEM)
class MountTrainingTest {
    @Test
    void itSucceedsAndLeavesNothingBehind(@TempDir Path data) {
        try (LocalServer server = LocalServer.start(data); NamespaceClient client = server.connect()) {
            MountTraining.run(client);

            assertEquals(List.of(), client.sessions("default"));
            assertEquals(List.of(), client.readDir("default", Namespace.ROOT_INODE, null, 10, 0).items());
        }
    }
}
