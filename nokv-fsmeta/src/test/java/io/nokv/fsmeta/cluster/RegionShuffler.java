package io.nokv.fsmeta.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc;
import io.nokv.proto.cluster.v1.ClusterNodeGrpc.ClusterNodeBlockingStub;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RegionHealth;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.proto.raft.v1.RegionStatus;
import io.nokv.raft.admin.AdminException;
import io.nokv.raft.admin.RaftAdminClient;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.testing.Await;
import io.nokv.testing.Delays;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.IntStream;

/**
 * An operator of a running cluster who splits at directories, merges regions and moves leaders at random. One mount stays in at least
 * {@link #MIN_REGIONS} regions. Thread-safe.
 */
public final class RegionShuffler implements AutoCloseable {
    /** The lower bound for the regions of the spread mount. */
    public static final int MIN_REGIONS = 20;

    /** A merge that has timed out may still happen, so merges stop above the minimum. */
    private static final int MERGE_ABOVE = MIN_REGIONS + 2;
    private static final int INITIAL_CUTS = 24;
    private static final int MAX_REGIONS = 30;
    private static final int MAX_REGIONS_OF_OTHERS = 4;
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(30);
    /** FAILED_PRECONDITION includes a merge while a node is down, and a split at a directory that was just removed. */
    private static final Set<Status.Code> TRANSIENT = Set.of(Status.Code.UNAVAILABLE, Status.Code.ABORTED,
            Status.Code.DEADLINE_EXCEEDED, Status.Code.FAILED_PRECONDITION, Status.Code.CANCELLED);

    /** A change of the regions. */
    public enum Step {
        SPLIT, MERGE, MOVE_LEADER, MOVE_ROOT_LEADER
    }

    private final List<String> addresses;
    private final NamespaceClient client;
    private final List<String> otherMounts;
    private final int maxPauseMillis;
    /** Guards the fields below, and serializes steps. */
    private final ReentrantLock lock = new ReentrantLock(true);
    private final RandomGenerator random;
    private final Map<Step, Integer> steps = new EnumMap<>(Step.class);
    private String spreadMount;
    private long fewestRegions = Long.MAX_VALUE;
    private String lastError = "";
    private volatile CompletableFuture<Void> background;
    private volatile boolean stopped;

    /**
     * @param addresses where the nodes listen for each other
     * @param grpcAddresses where they serve clients, separated by commas
     * @param otherMounts mounts that are cut now and then, besides the spread one
     * @param maxPauseMillis the longest pause between two steps in the background
     */
    public RegionShuffler(List<String> addresses, String grpcAddresses, List<String> otherMounts, int maxPauseMillis,
            long seed) {
        this.addresses = addresses;
        this.client = NamespaceClient.connect(grpcAddresses, 1);
        this.otherMounts = otherMounts;
        this.maxPauseMillis = maxPauseMillis;
        this.random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    /**
     * Makes {@code mount} the spread mount, and takes random steps in the background from then on. The first cuts are at temporary directories. A
     * cluster numbers directories evenly, so later ones fall into all of these regions.
     */
    public void spread(String mount) {
        lock.lock();
        try {
            List<FileName> names = IntStream.range(0, INITIAL_CUTS).mapToObj(i -> FileName.of("cut-" + i)).toList();
            names.forEach(name -> client.apply(new Mutation.Create(mount, Namespace.ROOT_INODE, name,
                    NewInode.directory(0755)), null));
            List<CompletableFuture<Void>> splits = names.stream().map(name -> {
                String address = pick(addresses);
                return CompletableFuture.runAsync(() -> awaitSplit(address, mount, "/" + name),
                        Thread::startVirtualThread);
            }).toList();
            splits.forEach(CompletableFuture::join);
            client.transact(names.stream().map(name -> new Mutation.RemoveDir(mount, Namespace.ROOT_INODE, name))
                    .toList(), null);
            spreadMount = mount;
            if (background == null) {
                background = CompletableFuture.runAsync(this::shuffle,
                        work -> Thread.ofPlatform().daemon().start(work));
            }
        } finally {
            lock.unlock();
        }
    }

    private static void awaitSplit(String address, String mount, String path) {
        Await.value("a split at " + path, () -> {
            try {
                split(address, mount, path);
                return "";
            } catch (StatusRuntimeException e) {
                return transientError(e);
            }
        }, String::isEmpty);
    }

    private void shuffle() {
        List<Step> choices = List.of(Step.SPLIT, Step.SPLIT, Step.SPLIT, Step.MERGE, Step.MERGE, Step.MERGE,
                Step.MOVE_LEADER, Step.MOVE_LEADER, Step.MOVE_LEADER, Step.MOVE_ROOT_LEADER);
        while (!stopped) {
            int pauseMillis;
            lock.lock();
            try {
                attempt(pick(choices));
                pauseMillis = random.nextInt(maxPauseMillis);
            } finally {
                lock.unlock();
            }
            Delays.hold(Duration.ofMillis(pauseMillis));
        }
    }

    /** Takes a step, retrying until it succeeds. A split or merge that would leave the bounds is preceded by its opposite. */
    public void take(Step step) {
        lock.lock();
        try {
            Await.value(step + " to succeed", () -> attempt(step) ? "" : "not done: " + lastError, String::isEmpty);
        } finally {
            lock.unlock();
        }
    }

    private boolean attempt(Step step) {
        try {
            List<Region> all = call(pick(addresses),
                    node -> node.listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build()))
                    .getRegionsList();
            if (all.isEmpty()
                    || all.stream().anyMatch(region -> region.getHealth() == RegionHealth.REGION_HEALTH_UNSPECIFIED)) {
                lastError = "there is no coordinator";
                return false;
            }
            int spread = regionsOf(spreadMount, all).size();
            fewestRegions = Math.min(fewestRegions, spread);
            String mount = otherMounts.isEmpty() || random.nextInt(4) > 0 ? spreadMount : pick(otherMounts);
            List<Region> own = regionsOf(mount, all);
            Region region = pick(own);
            boolean maySplit = own.size() < (mount.equals(spreadMount) ? MAX_REGIONS : MAX_REGIONS_OF_OTHERS);
            boolean mayMerge = spread > MERGE_ABOVE || !region.getMountsList().contains(spreadMount);
            Step taken = step == Step.SPLIT && !maySplit
                    ? Step.MERGE
                    : step == Step.MERGE && !mayMerge ? Step.SPLIT : step;
            boolean done = switch (taken) {
                case SPLIT -> {
                    long id = split(pick(addresses), mount, anyDirectory(mount));
                    yield all.stream().noneMatch(known -> known.getId() == id);
                }
                case MERGE -> mayMerge && !region.equals(all.getFirst()) && merge(region.getId());
                case MOVE_LEADER -> moveLeader(region.getId());
                case MOVE_ROOT_LEADER -> moveLeader(all.getFirst().getId());
            };
            if (done) {
                steps.merge(taken, 1, Integer::sum);
            }
            return done && taken == step;
        } catch (StatusRuntimeException e) {
            lastError = transientError(e);
            return false;
        }
    }

    private static List<Region> regionsOf(String mount, List<Region> all) {
        return all.stream().filter(region -> region.getMountsList().contains(mount)).toList();
    }

    private static String transientError(StatusRuntimeException e) {
        if (!TRANSIENT.contains(e.getStatus().getCode())) {
            throw e;
        }
        return e.getStatus().toString();
    }

    /** Returns the path at which a random walk from the root ends. The walk also ends at a directory that cannot be listed. */
    private String anyDirectory(String mount) {
        StringBuilder path = new StringBuilder();
        try {
            for (long directory = Namespace.ROOT_INODE; random.nextInt(8) > 0;) {
                List<NamePage.Item> children = client.readDir(mount, directory, null, 200, 0).items().stream()
                        .filter(item -> item.type() == FileType.DIRECTORY).toList();
                if (children.isEmpty()) {
                    break;
                }
                NamePage.Item child = pick(children);
                path.append('/').append(child.name());
                directory = child.inode();
            }
        } catch (NamespaceException e) {
            lastError = e.toString();
        }
        return path.isEmpty() ? "/" : path.toString();
    }

    private static long split(String address, String mount, String path) {
        return call(address, node -> node.splitMount(
                SplitMountRequest.newBuilder().setMount(mount).setPath(ByteString.copyFromUtf8(path)).build()))
                .getRegionId();
    }

    private boolean merge(long id) {
        return call(pick(addresses), node -> node.mergeRegion(MergeRegionRequest.newBuilder().setRegionId(id).build()))
                .getRegionId() != id;
    }

    /** Returns whether some node led the region and has begun to hand it over. */
    private boolean moveLeader(long id) {
        for (String address : addresses) {
            try (RaftAdminClient admin = RaftAdminClient.of(address, CALL_DEADLINE)) {
                RegionStatus status = admin.status(id);
                RegionDescriptor region = RaftAdminClient.region(status);
                if (region != null && status.getStanding().equals("LEADER")) {
                    List<Peer> targets = region.peers().stream()
                            .filter(peer -> peer.role() == Peer.Role.VOTER && peer.id() != status.getPeerId()).toList();
                    if (!targets.isEmpty()) {
                        admin.transferLeader(region.header(), pick(targets).storeId());
                        return true;
                    }
                }
            } catch (AdminException e) {
                lastError = e.toString();
            }
        }
        return false;
    }

    /** Uses a new connection, so that a restarted node is reached without a reconnection backoff. */
    private static <T> T call(String address, Function<ClusterNodeBlockingStub, T> call) {
        ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create()).build();
        try {
            return call.apply(ClusterNodeGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_DEADLINE.toMillis(),
                    TimeUnit.MILLISECONDS));
        } finally {
            channel.shutdownNow();
        }
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    /** Throws the failure of the background steps, if there is one. */
    public void expectWell() {
        background.getNow(null);
    }

    /** Stops the background steps, checks that the mount has stayed spread, and returns a summary. */
    public String end() {
        stopped = true;
        background.join();
        assertTrue(fewestRegions >= MIN_REGIONS, () -> "the spread mount was in only " + fewestRegions + " regions");
        return steps + ", the spread mount in at least " + fewestRegions + " regions";
    }

    @Override
    public void close() {
        stopped = true;
        client.close();
    }
}
