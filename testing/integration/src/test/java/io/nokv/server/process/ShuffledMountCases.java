package io.nokv.server.process;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.client.ClientCases;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.cluster.ShuffledCluster;
import io.nokv.fsmeta.exec.BesideModel;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The gRPC client's cases and the namespace model on a cluster whose regions split, merge and change leaders meanwhile. */
@Tag(Tier.INTEGRATION)
abstract class ShuffledMountCases extends ClientCases {
    private static final int CHANGES = Integer.getInteger("nokv.steps", Tier.size(250, 3_000));
    private static final int CHANGES_PER_COMPARISON = 250;

    /** Spreading a mount for each inherited case takes too long for the short form, which runs only the model. */
    @RegisterExtension
    static final BeforeEachCallback SHORT_FORM = test -> {
        if (test.getRequiredTestMethod().getDeclaringClass() == ClientCases.class) {
            Tier.requireAll();
        }
    };

    private static ShuffledCluster cluster;
    private static List<NamespaceClient> nodes = List.of();

    private String mount;

    static void use(ShuffledCluster started) {
        cluster = started;
        nodes = IntStream.range(0, ShuffledCluster.NODES).mapToObj(cluster::connect).toList();
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.forEach(NamespaceClient::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void close() {
        closeClients();
    }

    @Test
    void everyNodeAnswersAsTheModel() throws Exception {
        Replay.run(getClass(), "everyNodeAnswersAsTheModel", entropy -> {
            BesideModel model = new BesideModel(nodes, mount, entropy);
            for (int done = 0; done < CHANGES; done += CHANGES_PER_COMPARISON) {
                model.change(CHANGES_PER_COMPARISON);
                model.compare();
            }
        });
    }

    @Override
    protected Namespace direct() {
        return nodes.getFirst();
    }

    @Override
    protected int port() {
        String address = cluster.address(1, "grpc");
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    @Override
    protected void place(String registered) {
        mount = registered;
        cluster.spread(registered);
    }
}
