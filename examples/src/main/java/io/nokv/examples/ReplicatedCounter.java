package io.nokv.examples;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.raft.node.RaftNode;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.Peer;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.store.Applier;
import io.nokv.raft.store.ApplyObserver;
import io.nokv.raft.store.ApplyReader;
import io.nokv.raft.store.ProposalOutcome;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.transport.GrpcNetOptions;
import io.nokv.raft.transport.StoreCredentials;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Raft as a library: a state machine of one's own, here a counter, on three stores. Each could be a process of its own. */
public final class ReplicatedCounter {
    private static final byte[] COUNTER = "counter".getBytes();
    private static final RegionDescriptor REGION = new RegionDescriptor(1, KeyRange.ALL, RegionEpoch.FIRST,
            List.of(new Peer(1, 1), new Peer(2, 2), new Peer(3, 3)));

    private ReplicatedCounter() {}

    /** Adds what a command says. The same on every store: it depends on nothing but the command and the rows. */
    private static final class Adder implements Applier {
        @Override
        public Set<Family> families() {
            return Set.of(Family.DEFAULT);
        }

        @Override
        public byte[] apply(RegionDescriptor region, long term, long index, byte[] command, WriteBatch into,
                ApplyReader reader) {
            byte[] before = reader.get(Family.DEFAULT, COUNTER);
            long sum = (before == null ? 0 : new ByteReader(before).u64()) + new ByteReader(command).u64();
            byte[] after = new ByteWriter(8).u64(sum).finish();
            into.put(Family.DEFAULT, COUNTER, after);
            return after; // the answer to who proposed it
        }
    }

    /** A store with its disk and its network. */
    private record Node(ThreadScheduler scheduler, RaftNode raft) implements AutoCloseable {
        static Node open(long id, Path directory, Map<Long, String> addresses) {
            ThreadScheduler scheduler = new ThreadScheduler();
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new RealVfs(directory));
            RaftNode raft = RaftNode.open("db", EngineOptions.defaults(), ports);
            raft.listen(id, GrpcNetOptions.of("example").withAddress("127.0.0.1", 0), StoreCredentials.none(),
                    addresses::get);
            addresses.put(id, "127.0.0.1:" + raft.net().port());
            raft.start(RaftStoreOptions.defaults(), new Adder(), ApplyObserver.NONE).bootstrap(REGION).await();
            return new Node(scheduler, raft);
        }

        @Override
        public void close() {
            raft.close();
            scheduler.close();
        }
    }

    public static void main(String[] arguments) {
        run(Path.of(arguments.length == 0 ? "counters" : arguments[0]), System.out);
    }

    static void run(Path directory, PrintStream out) {
        Map<Long, String> addresses = new ConcurrentHashMap<>();
        try (Node one = Node.open(1, directory.resolve("1"), addresses);
                Node two = Node.open(2, directory.resolve("2"), addresses);
                Node three = Node.open(3, directory.resolve("3"), addresses)) {
            for (int i = 1; i <= 3; i++) {
                out.println("the counter is " + add(List.of(one, two, three), i));
            }
        }
    }

    /** Proposes until a store takes it: the one that leads. */
    private static long add(List<Node> nodes, long amount) {
        while (true) {
            for (Node node : nodes) {
                ProposalOutcome outcome = node.raft.store()
                        .propose(REGION.header(), new ByteWriter(8).u64(amount).finish())
                        .await();
                switch (outcome) {
                    case ProposalOutcome.Applied(long _, byte[] sum) -> {
                        return new ByteReader(sum).u64();
                    }
                    case ProposalOutcome.Refused _ -> {
                        // Another one leads, or nobody yet.
                    }
                    // Asking again could add twice. A state machine that must not do so remembers what it was asked.
                    case ProposalOutcome.Unknown(String why) -> throw new IllegalStateException(why);
                }
            }
            nodes.getFirst().scheduler.pause(10_000_000);
        }
    }
}
