package io.nokv.server.ways;

import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.server.cluster.TestCluster;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The scripts of the SQL engine through a gateway without data, on five stores of which none has all regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
@Tag(Tier.SLOW)
class GatewayScriptsTest extends EveryScriptTest {
    @Override
    ShuffledCluster startCluster(Path in) {
        TestCluster nodes = TestCluster.withGateway(new TestCluster(in), 5);
        return new ShuffledCluster(nodes.storeAddresses(), nodes.readyLine(), nodes::awaitSpread, nodes::close);
    }
}
