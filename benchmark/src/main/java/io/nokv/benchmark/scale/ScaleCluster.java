package io.nokv.benchmark.scale;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.benchmark.group.Pause;
import io.nokv.benchmark.group.Ports;
import io.nokv.benchmark.process.NokvProgram;
import io.nokv.benchmark.raft.Scratch;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.client.NamespaceClient;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.RemoveMemberRequest;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cluster.ClusterConversion;
import io.nokv.server.cluster.transport.Nodes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of processes with one mount, whose directories are spread over regions. */
final class ScaleCluster implements AutoCloseable {
    static final String MOUNT = "default";
    static final long ROOT_REGION = 1;
    private static final int REPLICAS = 3;
    private static final String SINGLE_SERVER = "store-1";
    /** Longer than the coordinator waits before it gives leaders to a node that has returned. */
    private static final long QUIET_NANOS = 12_000_000_000L;
    private static final long CALL_MILLIS = 60_000;
    private static final long BALANCE_NANOS = 300_000_000_000L;
    private static final int PRINTED_LINES = 50;

    /** A directory below the mount's root, and the region that stores its entries. */
    record Directory(long inode, long region) {}

    private final Scratch scratch;
    private final Nodes nodes = new Nodes(InsecureChannelCredentials.create());
    private final List<StoreProcess> stores = new ArrayList<>();
    private final Map<Long, StoreProcess> byId = new TreeMap<>();
    private final Thread onExit = new Thread(this::killAll);
    private final Path directory;
    private final CappedDisks disks;
    private final NokvProgram program;
    private final List<String> serverOptions;
    private final List<StoreProcess> all = new CopyOnWriteArrayList<>();

    /** @param diskBytes the size of each store's disk; 0 for no cap */
    ScaleCluster(Path directory, NokvProgram program, long diskBytes, String... serverOptions) throws IOException {
        this.directory = directory.toAbsolutePath();
        this.scratch = new Scratch(this.directory);
        this.program = program;
        this.serverOptions = List.of(serverOptions);
        this.disks = new CappedDisks(diskBytes);
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /** Starts {@code count} more stores and waits until all of them serve. */
    void add(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            String name = "store-" + (all.size() + 1);
            List<String> options = new ArrayList<>(serverOptions);
            if (!stores.isEmpty()) {
                options.addAll(List.of("--join", stores.getFirst().nodeAddress()));
            }
            StoreProcess store = new StoreProcess(program, disks.create(directory.resolve(name)).resolve("data"),
                    directory.resolve(name + ".log"), true, options);
            all.add(store);
            stores.add(store);
            if (stores.size() == 1) {
                store.awaitReady();
            }
        }
        awaitStores();
    }

    /** Restores a backup onto the first {@code count} stores, and waits until their ports are open. */
    void addRestored(Path backup, int count) throws IOException {
        List<int[]> ports = new ArrayList<>();
        StringJoiner members = new StringJoiner(", ");
        for (int id = 1; id <= count; id++) {
            ports.add(Ports.free(StoreProcess.PORTS));
            members.add("\"" + id + "\": \"127.0.0.1:" + ports.getLast()[0] + "\"");
        }
        List<Process> restores = new ArrayList<>();
        try {
            for (int id = 1; id <= count; id++) {
                Path config = Files.writeString(directory.resolve("store-" + id + ".json"),
                        "{\"cluster\": {\"node\": " + id + ", \"members\": {" + members + "}}}");
                restores.add(program.start("restore", backup.toString(), "--as-node", "--config", config.toString(),
                        "--data", directory.resolve("store-" + id).toString()));
            }
            for (Process restore : restores) {
                restore.getInputStream().transferTo(OutputStream.nullOutputStream());
                if (restore.onExit().join().exitValue() != 0) {
                    throw new IOException("nokv restore failed with exit code " + restore.exitValue());
                }
            }
        } finally {
            restores.forEach(Process::destroyForcibly);
        }
        for (int id = 1; id <= count; id++) {
            List<String> options = new ArrayList<>(serverOptions);
            options.addAll(List.of("--config", directory.resolve("store-" + id + ".json").toString()));
            StoreProcess store = new StoreProcess(program, directory.resolve("store-" + id),
                    directory.resolve("store-" + id + ".log"), true, options, ports.get(id - 1));
            all.add(store);
            stores.add(store);
        }
        awaitStores();
    }

    private void awaitStores() throws IOException {
        for (StoreProcess store : stores) {
            store.awaitReady();
            byId.put(retried(
                    () -> nodes.at(store.nodeAddress(), CALL_MILLIS).getNode(GetNodeRequest.getDefaultInstance()))
                    .getId(), store);
        }
    }

    /** Starts a single server on a copy of {@code data}, as the first store of this cluster. */
    void addSingleServer(Path data) throws IOException {
        Path copy = directory.resolve(SINGLE_SERVER);
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(data.relativize(file).toString()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        StoreProcess server = new StoreProcess(program, copy, directory.resolve(SINGLE_SERVER + ".log"), false,
                serverOptions);
        all.add(server);
        stores.add(server);
        server.awaitReady();
    }

    /** Makes the single server the first node of a cluster, and waits until it serves again. */
    void convertSingleServer() throws IOException {
        String address = stores.getFirst().nodeAddress();
        ClusterConversion.request(directory.resolve(SINGLE_SERVER), address);
        long deadline = System.nanoTime() + BALANCE_NANOS;
        for (Node node = null; node == null || !node.getServes(); node = nodes.ask(address)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the single server did not become a node");
            }
            Pause.millis(50);
        }
    }

    StoreProcess addGateway() throws IOException {
        Path config = Files.writeString(directory.resolve("gateway.json"),
                "{\"cluster\": {\"role\": \"gateway\", \"join\": [\"" + stores.getFirst().nodeAddress() + "\"]}}");
        StoreProcess gateway = new StoreProcess(program, directory.resolve("gateway"), directory.resolve("gateway.log"),
                true, List.of("--config", config.toString()));
        all.add(gateway);
        gateway.awaitReady();
        return gateway;
    }

    /** Takes the store with the highest id out of the cluster, and waits until its replicas have moved. */
    void removeLast() {
        long id = Collections.max(byId.keySet());
        retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS)
                .removeMember(RemoveMemberRequest.newBuilder().setId(id).setAgain(true).build()));
        StoreProcess removed = Objects.requireNonNull(byId.remove(id));
        stores.remove(removed);
        removed.close();
    }

    CappedDisks disks() {
        return disks;
    }

    List<StoreProcess> stores() {
        return stores;
    }

    /** Returns the stores in the order of {@link #layout}. Stores that join concurrently get their ids in any order. */
    List<StoreProcess> storesById() {
        return List.copyOf(byId.values());
    }

    StoreProcess store(long id) throws IOException {
        StoreProcess store = byId.get(id);
        if (store == null) {
            throw new IOException("node " + id + " is not among the stores " + byId.keySet());
        }
        return store;
    }

    static NamespaceClient connect(StoreProcess store) {
        return NamespaceClient.connect("127.0.0.1", store.grpcPort());
    }

    /** Creates {@code count} directories. With {@code split}, each gets a region of its own. */
    List<Directory> createDirectories(int count, boolean split) {
        return createDirectories("d", count, split);
    }

    List<Directory> createDirectories(String prefix, int count, boolean split) {
        Map<Long, String> names = new TreeMap<>();
        try (NamespaceClient client = connect(stores.getFirst())) {
            for (int i = 0; i < count; i++) {
                Mutation create = new Mutation.Create(MOUNT, Namespace.ROOT_INODE, FileName.of(prefix + i),
                        NewInode.directory(0755));
                names.put(new Retries().apply(client, create).entry().inode(), prefix + i);
            }
        }
        // In key order, so that no later split moves a directory into another region.
        List<Directory> directories = new ArrayList<>();
        names.forEach((inode, name) -> directories.add(new Directory(inode, split ? split(name) : ROOT_REGION)));
        return directories;
    }

    /** Returns how many of the files {@code f0} to {@code f<count - 1>} a directory lacks. */
    static long missingFiles(Namespace client, Directory directory, int count) {
        long missing = 0;
        for (int first = 0; first < count; first += Namespace.MAX_PAGE) {
            List<FileName> names = IntStream.range(first, Math.min(count, first + Namespace.MAX_PAGE))
                    .mapToObj(file -> FileName.of("f" + file)).toList();
            missing += Collections
                    .frequency(new Retries().call(() -> client.batchLookup(MOUNT, directory.inode(), names, 0)), null);
        }
        return missing;
    }

    /** Starts a region at a directory below the mount's root, and returns its id. */
    long split(String name) {
        SplitMountRequest request = SplitMountRequest.newBuilder().setMount(MOUNT)
                .setPath(ByteString.copyFromUtf8("/" + name)).build();
        return retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS).splitMount(request)).getRegionId();
    }

    /** Repeats a call that the cluster cannot serve at the moment. */
    private static <T> T retried(Supplier<T> call) {
        long deadline = System.nanoTime() + BALANCE_NANOS;
        while (true) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                Status.Code code = e.getStatus().getCode();
                if ((code != Status.Code.ABORTED && code != Status.Code.UNAVAILABLE)
                        || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Pause.millis(100);
            }
        }
    }

    /** Returns the regions by id. */
    Map<Long, Region> regions() {
        Map<Long, Region> regions = new TreeMap<>();
        retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS)
                .listRegions(ListRegionsRequest.newBuilder().setWithoutPaths(true).build())).getRegionsList()
                .forEach(region -> regions.put(region.getId(), region));
        return regions;
    }

    /** Returns the node that leads a region, or 0 if none is known. */
    static long leader(Map<Long, Region> regions, long region) {
        return regions.getOrDefault(region, Region.getDefaultInstance()).getLeaderId();
    }

    /** Stops or resumes the balancing of leaders and replicas. */
    void pauseScheduling(boolean paused) {
        retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS)
                .setScheduling(SetSchedulingRequest.newBuilder().setPaused(paused).build()));
    }

    /** Lets each store take part in {@code count} moves at a time. */
    void allowMoves(int count) {
        retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS)
                .setScheduling(SetSchedulingRequest.newBuilder().setMaxMoves(count).build()));
    }

    /** Sets the size above which regions split. */
    void setRegionBytes(long bytes) {
        retried(() -> nodes.at(stores.getFirst().nodeAddress(), CALL_MILLIS)
                .setScheduling(SetSchedulingRequest.newBuilder().setRegionBytes(bytes).build()));
    }

    /** Returns the sum of the sizes of each store's regions. */
    List<Long> bytesPerStore() {
        Collection<Region> regions = regions().values();
        return byId.keySet().stream().map(id -> regions.stream().filter(region -> region.getMembersList().contains(id))
                .mapToLong(Region::getBytes).sum()).toList();
    }

    /** Waits until every region has a leader and enough replicas, and the coordinator has stopped moving them. Returns the layout as text. */
    String awaitBalance() throws IOException {
        return awaitRest(BALANCE_NANOS, true);
    }

    /**
     * Works like {@link #awaitBalance}, but allows stores without replicas, because a cluster can have too few regions for all.
     *
     * @return the time at the end in which nothing has changed
     */
    Duration awaitRest(Duration limit) throws IOException {
        awaitRest(limit.toNanos(), false);
        return Duration.ofNanos(QUIET_NANOS);
    }

    /** Waits until every store serves clients. A restored store opens its ports before the restore is complete. */
    void awaitServing(Duration limit) throws IOException {
        long deadline = System.nanoTime() + limit.toNanos();
        for (StoreProcess store : stores) {
            Node node = nodes.ask(store.nodeAddress());
            for (; node == null || !node.getNotReady().isEmpty(); node = nodes.ask(store.nodeAddress())) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("the store " + store.nodeAddress() + " did not become ready: " + node);
                }
                Pause.millis(200);
            }
        }
    }

    /** Waits until every region has a leader and enough replicas. */
    void awaitReplicas() throws IOException {
        long deadline = System.nanoTime() + BALANCE_NANOS;
        while (!regions().values().stream().allMatch(ScaleCluster::isReplicated)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the regions did not get their replicas: " + layout());
            }
            Pause.millis(200);
        }
    }

    private static boolean isReplicated(Region region) {
        return region.getLeaderId() != 0 && region.getMembersCount() >= REPLICAS && region.getIncomingCount() == 0;
    }

    private String awaitRest(long limitNanos, boolean usesAllStores) throws IOException {
        long deadline = System.nanoTime() + limitNanos;
        String last = "";
        long changed = System.nanoTime();
        while (true) {
            Collection<Region> regions = regions().values();
            List<Long> leaders = leadersPerStore(regions);
            List<Long> replicas = replicasPerStore(regions);
            String layout = describe(regions);
            long now = System.nanoTime();
            changed = layout.equals(last) ? changed : now;
            last = layout;
            boolean whole = !(usesAllStores && replicas.contains(0L)) && regions.stream()
                    .allMatch(ScaleCluster::isReplicated);
            boolean level = usesAllStores && Collections.max(leaders) - Collections.min(leaders) <= 1;
            if (whole && now - changed > (level ? QUIET_NANOS / 6 : QUIET_NANOS)) {
                return layout;
            }
            if (now - deadline > 0) {
                throw new IOException("the cluster did not come to rest: " + layout);
            }
            Pause.millis(200 + regions.size() / 5);
        }
    }

    /** Returns the present number of leaders and replicas on each store as text. */
    String layout() {
        return describe(regions().values());
    }

    private String describe(Collection<Region> regions) {
        return regions.size() + " regions, leaders per store " + leadersPerStore(regions) + ", replicas "
                + replicasPerStore(regions);
    }

    private List<Long> leadersPerStore(Collection<Region> regions) {
        return byId.keySet().stream().map(id -> regions.stream().filter(region -> region.getLeaderId() == id).count())
                .toList();
    }

    private List<Long> replicasPerStore(Collection<Region> regions) {
        return byId.keySet().stream()
                .map(id -> regions.stream().filter(region -> region.getMembersList().contains(id)).count()).toList();
    }

    /** Prints the end of each process's log, which {@link #close} deletes. */
    void printLogs() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
                List<String> lines = Files.readAllLines(log);
                lines.subList(Math.max(0, lines.size() - PRINTED_LINES), lines.size())
                        .forEach(line -> System.err.println(log.getFileName() + ": " + line));
            }
        }
    }

    private void killAll() {
        all.forEach(StoreProcess::close);
        try {
            disks.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        nodes.close();
        killAll();
        Runtime.getRuntime().removeShutdownHook(onExit);
        scratch.close();
    }
}
