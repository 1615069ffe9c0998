package io.nokv.server.ways;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.ClientCases;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.fsmeta.exec.BesideModel;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.server.cluster.TestCluster;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Tier;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short form of the suites through a gateway without data, on one cluster: a SQL script, the namespace model and the gRPC client's cases. The long
 * forms, {@link GatewayScriptsTest} and {@code GatewayMountTest}, also split and merge regions meanwhile.
 */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
final class GatewaySuitesTest extends ClientCases {
    private static final int MODEL_CHANGES = 60;
    private static final int CUTS = 3;

    private static TestCluster cluster;
    private static NamespaceClient gateway;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = TestCluster.withGateway(directory, 3);
        gateway = NamespaceClient.connect(cluster.gateway().grpcAddress(), 1);
    }

    @AfterAll
    static void stop() {
        try (TestCluster _ = cluster; NamespaceClient _ = gateway) {
            cluster = null;
            gateway = null;
        }
    }

    @AfterEach
    void close() {
        closeClients();
    }

    /** Registers a mount and cuts it at temporary directories. A cluster spreads directory numbers, so later directories fall into several regions. */
    private static void registerSpread(String mount) {
        gateway.registerMount(mount);
        for (int i = 0; i < CUTS; i++) {
            FileName name = FileName.of("cut" + i);
            gateway.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, name, NewInode.directory(0755)), null);
            cluster.split(mount, "/" + name);
            gateway.apply(new Mutation.RemoveDir(mount, Namespace.ROOT_INODE, name), null);
        }
    }

    @Test
    void aGatewayAnswersAsOneServer(@TempDir Path directory) throws Exception {
        registerSpread(EveryScriptTest.MOUNT);
        assertEquals("",
                EveryScriptTest.differences("upserts.iq", directory, LocalServer.config(), gateway,
                        cluster.gateway().jdbcAddress()));
    }

    @Test
    void aGatewayAnswersAsTheModel() throws Exception {
        registerSpread("model");
        Replay.run(getClass(), "aGatewayAnswersAsTheModel", entropy -> {
            BesideModel model = new BesideModel(List.of(gateway), "model", entropy);
            model.change(MODEL_CHANGES);
            model.compare();
        });
    }

    @Override
    protected Namespace direct() {
        return gateway;
    }

    @Override
    protected int port() {
        return URI.create("//" + cluster.gateway().grpcAddress()).getPort();
    }
}
