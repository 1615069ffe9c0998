package io.nokv.gateway.fuse;

import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.server.process.ClassArchive;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The POSIX tests against three processes. The mount is in at least 20 regions, which split, merge and change leaders meanwhile. */
@Tag(Tier.CLUSTER)
@Tag(Tier.SLOW)
class ShuffledFuseTest {
    private static ShuffledCluster cluster;
    private static int turn;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        cluster = new ShuffledCluster(directory, ClassArchive.nokv());
        cluster.spread(MountedNamespace.MOUNT);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static TestServer nextNode() {
        return new TestServer(cluster.connect(turn++ % ShuffledCluster.NODES),
                () -> cluster.clear(MountedNamespace.MOUNT));
    }

    @Nested
    class Operations extends FuseTest {
        @Override
        TestServer server(Path directory) {
            return nextNode();
        }
    }

    @Nested
    class Jobs extends FuseJobsTest {
        @Override
        TestServer server(Path directory) {
            return nextNode();
        }
    }

    @Nested
    class Permissions extends PermissionsTest {
        @Override
        TestServer server(Path directory) {
            return nextNode();
        }
    }
}
