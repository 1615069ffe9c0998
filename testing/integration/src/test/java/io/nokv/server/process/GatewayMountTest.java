package io.nokv.server.process;

import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.server.cluster.TestCluster;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The gRPC client's cases and the namespace model through a gateway without data, on five stores of which none has all regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
@Tag(Tier.SLOW)
class GatewayMountTest extends ShuffledMountCases {
    @BeforeAll
    static void start(@TempDir Path directory) {
        TestCluster nodes = TestCluster.withGateway(directory, 5);
        use(new ShuffledCluster(nodes.storeAddresses(), nodes.readyLine(), nodes::awaitSpread, nodes::close));
    }
}
