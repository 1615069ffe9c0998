package io.nokv.server.cluster;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.config.ClusterSection;
import io.nokv.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Stores with three replicas per region, and a gateway without data, all in this process. */
public final class GatewayCluster implements AutoCloseable {
    private final TestCluster cluster;
    private final List<Integer> stores = new ArrayList<>(List.of(1, 2, 3));
    private final ClusterNode gateway;

    /** @param storeCount 3 to 5 */
    public GatewayCluster(Path directory, int storeCount) {
        cluster = new TestCluster(directory);
        cluster.leader();
        retry(node -> node.setScheduling(SetSchedulingRequest.newBuilder().setReplicas(3).build()));
        while (stores.size() < storeCount) {
            stores.add(cluster.join(ClusterSection.STORE));
        }
        gateway = cluster.node(cluster.join(ClusterSection.GATEWAY));
        Await.value("the gateway to be ready", gateway::describe,
                node -> node.getLeaderId() != 0 && gateway.namespace().executor().ifOpen() != null);
    }

    TestCluster nodes() {
        return cluster;
    }

    public ClusterNode gateway() {
        return gateway;
    }

    /** Returns where the stores listen for other nodes. */
    public List<String> storeAddresses() {
        return stores.stream().map(cluster::address).toList();
    }

    /** Returns how many calls the nodes have sent to each other to read rows or claim numbers. */
    long calls() {
        return cluster.running().stream().mapToLong(node -> node.regions().kv().stats().remoteReadsTotal()).sum();
    }

    /** Returns the gateway's ports for clients, as {@code nokv server} prints them. */
    public String readyLine() {
        return "jdbc=" + gateway.jdbcAddress() + " grpc=" + gateway.grpcAddress();
    }

    /** Makes a region start at a directory, and returns its id. */
    public long split(String mount, String path) {
        return retry(node -> node.splitMount(
                SplitMountRequest.newBuilder().setMount(mount).setPath(ByteString.copyFromUtf8(path)).build()))
                .getRegionId();
    }

    public List<Region> regions() {
        return retry(node -> node.listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build()))
                .getRegionsList();
    }

    /** Waits until every store has a region, and none has all. */
    public void awaitSpread() {
        Await.value("every store to have some regions, and none all", Duration.ofMinutes(3), this::regions,
                all -> stores.stream()
                        .mapToLong(
                                store -> all.stream().filter(region -> region.getMembersList().contains((long) store))
                                        .count())
                        .allMatch(count -> count > 0 && count < all.size()));
    }

    <A> A retry(Function<ClusterNodeBlockingStub, A> call) {
        return Await.<Optional<A>, RuntimeException>value("the coordinator to answer", () -> {
            try {
                return Optional.of(cluster.ask(call));
            } catch (StatusRuntimeException e) {
                System.out.println("repeating a call after " + e.getStatus());
                return Optional.empty();
            }
        }, Optional::isPresent).orElseThrow();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
