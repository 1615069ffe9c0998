package io.nokv.gateway.fuse;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cluster.ClusterNode;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.Await;
import io.nokv.testing.HeldPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A cluster in this process: five stores with three replicas of each region, and a gateway node. */
final class FiveStores implements AutoCloseable {
    private static final int FOUNDERS = 3;
    private static final int STORES = 5;

    private final HeldPorts ports = new HeldPorts(STORES + 1);
    private final List<String> founders = IntStream.range(0, FOUNDERS).mapToObj(this::address).toList();
    private final List<ClusterNode> nodes = new ArrayList<>();

    FiveStores(Path directory) {
        try {
            for (int node = 0; node < FOUNDERS; node++) {
                start(directory, config(node));
            }
            administer(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setReplicas(3).build()));
            for (int node = FOUNDERS; node <= STORES; node++) {
                start(directory,
                        LocalServer.config().withCluster(new ClusterSection(null, null, address(node), founders)
                                .as(node < STORES ? ClusterSection.STORE : ClusterSection.GATEWAY)));
            }
            Await.until("all nodes to serve",
                    () -> nodes.stream().allMatch(node -> node.namespace().executor().ifOpen() != null));
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private NokvConfig config(int founder) {
        return LocalServer.config().withCluster(
                new ClusterSection(founder + 1, Map.of(1, founders.get(0), 2, founders.get(1), 3, founders.get(2))));
    }

    private void start(Path directory, NokvConfig config) {
        nodes.add(ClusterNode.start(directory.resolve("n" + nodes.size()), config));
    }

    /** Repeats a call at the first node until the coordinator has run it. */
    private void administer(Consumer<ClusterNodeBlockingStub> call) {
        try (Nodes connections = Nodes.of(config(0), config(0).cluster().hosts())) {
            Await.until("the coordinator to respond", () -> {
                try {
                    call.accept(connections.at(founders.getFirst(), 60_000));
                    return true;
                } catch (StatusRuntimeException e) {
                    System.out.println("repeating a call after " + e.getStatus());
                    return false;
                }
            });
        }
    }

    ClusterNode gateway() {
        return nodes.getLast();
    }

    /** Makes a region start at each directory, waits until the regions have several leaders, and then pauses the scheduling. */
    void spread(String mount, List<String> directories) {
        directories.forEach(path -> administer(node -> node.splitMount(
                SplitMountRequest.newBuilder().setMount(mount).setPath(ByteString.copyFromUtf8(path)).build())));
        List<Region> regions = new ArrayList<>();
        Await.until("regions with several leaders", () -> {
            regions.clear();
            administer(
                    node -> regions.addAll(node.listRegions(ListRegionsRequest.getDefaultInstance()).getRegionsList()));
            return regions.stream().map(Region::getLeaderId).filter(leader -> leader != 0).distinct().count() > 1;
        });
        administer(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setPaused(true).build()));
    }

    /** Stops all nodes at once, because each waits for the connections of those that still run. */
    @Override
    public void close() {
        List<CompletableFuture<Void>> stops = nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> Thread.ofPlatform().start(task))).toList();
        stops.forEach(CompletableFuture::join);
        ports.close();
    }
}
