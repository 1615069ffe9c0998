package io.nokv.server.process;

import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The gRPC client's cases and the namespace model against three processes. The mount of each test is in at least 20 regions, which split, merge and
 * change leaders meanwhile.
 */
@Tag(Tier.CLUSTER)
class ShuffledMountTest extends ShuffledMountCases {
    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        use(new ShuffledCluster(directory, ClassArchive.nokv()));
    }
}
