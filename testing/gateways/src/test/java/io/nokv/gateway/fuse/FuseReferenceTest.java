package io.nokv.gateway.fuse;

import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.gateway.ManualExamples;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of {@code docs/reference/fuse.md}, on two mounts of one server. */
@Tag(Tier.SYSTEM)
class FuseReferenceTest {
    @Test
    void theExamplesRunAsWritten(@TempDir Path scratch) throws Exception {
        TestMount.assumeMountable();
        Path blobs = scratch.resolve("blobs");
        try (LocalServer server = LocalServer.start(scratch.resolve("data"));
                NamespaceClient first = server.connect();
                NamespaceClient second = server.connect();
                TestMount _ = TestMount.on(scratch.resolve("a"), first, blobs);
                TestMount _ = TestMount.on(scratch.resolve("b"), second, blobs)) {
            ManualExamples.run("docs/reference/fuse.md", Map.of("/mnt/", scratch + "/"), server.grpcAddress());
        }
    }
}
