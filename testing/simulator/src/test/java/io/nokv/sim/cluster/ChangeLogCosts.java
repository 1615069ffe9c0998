package io.nokv.sim.cluster;

import static io.nokv.sim.cluster.SimulatedCluster.MILLI;
import static io.nokv.sim.cluster.SimulatedCluster.SECOND;
import static io.nokv.sim.cluster.SpreadMount.newFile;
import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.support.TotalsOptions;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.raft.region.Peer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The messages and bytes with which watches, journals and totals read the change log, and the regions on which they depend. */
abstract class ChangeLogCosts {
    private static final String OTHER = "other";
    private static final byte[] OTHER_START = Keys.groupPrefix(2, Keys.MOUNT_GROUP);
    private static final Set<NodeCall> READS = Set.of(NodeCall.CHANGES, NodeCall.NEWS, NodeCall.FILTERED_CHANGES,
            NodeCall.FILTERED_NEWS);

    @Test
    void readersOfTheChangeLogDependOnlyOnWhatTheySelect() {
        for (int stores : CountedCluster.sizes()) {
            SimulatedCluster.Settings usual = SimulatedCluster.Settings.production(stores).withNamespace();
            CountedCluster.run(
                    new SimulatedCluster.Settings(usual.shape(), usual.kv(),
                            usual.executor().withTotals(new TotalsOptions(16, 3_600_000, 50_000, 2_048, 150_000)),
                            usual.coordinator(), usual.memtableBytes()),
                    PlantedBug.NONE, counted -> new Run(counted).all());
        }
    }

    /** The calls with which one node has read the change log. */
    private static final class Reads {
        final Set<Long> callees = new TreeSet<>();
        int calls;
        long responseBytes;

        @Override
        public String toString() {
            return calls + " calls to " + callees.size() + " stores, " + responseBytes + " bytes received";
        }
    }

    private static final class Run {
        private final CountedCluster counted;
        private final SimulatedCluster cluster;
        private final List<Long> directories;
        private final long watched;
        private long node;
        private int files;

        Run(CountedCluster counted) {
            this.counted = counted;
            this.cluster = counted.cluster();
            this.directories = counted.mount().directories();
            this.watched = counted.mount().directoryApartFrom(counted.mount().rootLeader(),
                    leaderOf(MountKeys.start()));
        }

        boolean all() {
            node = 1;
            call(namespace -> namespace.registerMount(OTHER));
            cluster.split(OTHER_START);
            call(namespace -> namespace.journals().set(OTHER, 0, 0));
            List<Long> busy = List.of(counted.mount().rootLeader(), leaderOf(MountKeys.start()), leaderOf(OTHER_START),
                    counted.mount().leaderOf(watched));
            node = LongStream.rangeClosed(1, counted.stores()).filter(id -> !busy.contains(id)).findFirst()
                    .orElseThrow();
            aDirectoryWatchReadsOneStore();
            anotherMountReadsOnlyItsStore();
            watchesOutliveAnUnrelatedRegion(totalsAreSummedAtTheStores());
            return true;
        }

        private long leaderOf(byte[] key) {
            return cluster.awaitLeader(key).process().id();
        }

        private <T> T call(Function<Namespace, T> work) {
            return cluster.on(node, process -> work.apply(process.namespace()));
        }

        private void close(Namespace.Watch watch) {
            call(_ -> {
                watch.close();
                return watch;
            });
        }

        private void create(long directory) {
            call(namespace -> namespace.apply(newFile(directory, "f" + files++), null));
        }

        private void createInOtherMount() {
            call(namespace -> namespace.apply(
                    new Mutation.Create(OTHER, Namespace.ROOT_INODE, FileName.of("f" + files++), NewInode.file(0644)),
                    null));
        }

        private void createElsewhere() {
            directories.stream().filter(directory -> directory != watched).forEach(this::create);
        }

        private WatchEvent next(Namespace.Watch watch, long millis) {
            WatchEvent event = call(_ -> watch.next(millis));
            assertNotNull(event, "an event within " + millis + " ms");
            return event;
        }

        private Reads count(String what, long reader, Runnable work) {
            Reads reads = new Reads();
            Runnable stop = cluster.calls().observe(message -> {
                if (message.caller() == reader && READS.contains(message.call())) {
                    boolean isRequest = message.isRequest(message.call());
                    reads.callees.add(message.callee());
                    reads.calls += isRequest ? 1 : 0;
                    reads.responseBytes += isRequest ? 0 : message.bytes().length;
                }
            });
            work.run();
            stop.run();
            System.out.println(counted.stores() + " stores, " + what + ": " + reads);
            return reads;
        }

        private void aDirectoryWatchReadsOneStore() {
            Namespace.Watch watch = call(namespace -> namespace.watch(MOUNT, watched, 0, 1_000));
            cluster.pause(50 * MILLI);
            Reads reads = count("a directory watch, while every directory gets a file", node, () -> {
                createElsewhere();
                create(watched);
                next(watch, 100);
                cluster.pause(10 * MILLI);
            });
            assertEquals(Set.of(counted.mount().leaderOf(watched)), reads.callees);
            assertTrue(reads.calls <= 4 && reads.responseBytes <= 150, reads.toString());
            close(watch);
        }

        private void anotherMountReadsOnlyItsStore() {
            Namespace.Watch watch = call(namespace -> namespace.watchSubtree(OTHER, Namespace.ROOT_INODE, 0));
            cluster.pause(SECOND);
            Reads reads = count("the watch and journal of another mount", node, () -> {
                createElsewhere();
                createInOtherMount();
                WatchEvent event = next(watch, 100);
                assertEquals(1, call(namespace -> namespace.journals().read(OTHER,
                        JournalQuery.afterVersion(event.version() - 1), 10)).size());
            });
            assertEquals(Set.of(leaderOf(OTHER_START)), reads.callees);
            assertTrue(reads.responseBytes <= 300, reads.toString());
            close(watch);
        }

        /** Returns the node that maintains the totals. */
        private long totalsAreSummedAtTheStores() {
            cluster.await("the totals are built", () -> cluster.on(node, process -> {
                byte[] row = process.runner().latest().get(Keys.totalsHeader(1));
                return row != null && TotalsHeader.decode(row).isBuilt();
            }));
            long leader = leaderOf(MountKeys.start());
            List<Reads> reads = new ArrayList<>();
            for (int commits : List.of(1, 10)) {
                long before = filesSeenBy(leader);
                directories.forEach(directory -> Collections.nCopies(commits, directory).forEach(this::create));
                reads.add(count("totals after " + commits + " commits in each directory", leader,
                        () -> assertEquals(before + (long) commits * directories.size(), filesSeenBy(leader))));
            }
            assertTrue(reads.getFirst().calls < counted.stores() * 2, reads.toString());
            assertEquals(List.of(reads.getFirst().calls, reads.getFirst().responseBytes),
                    List.of(reads.getLast().calls, reads.getLast().responseBytes));
            return leader;
        }

        private long filesSeenBy(long reader) {
            return cluster.on(reader, process -> process.namespace().du(MOUNT, Namespace.ROOT_INODE, 0)).files();
        }

        private List<Long> replicasOf(byte[] key) {
            SimulatedCluster.Leader leader = cluster.awaitLeader(key);
            return cluster.stores().machine(leader.process().id()).store().status(leader.region().region().id())
                    .region()
                    .peers().stream().map(Peer::storeId).toList();
        }

        /** Returns two stores with replicas of {@code directory} whose loss leaves the regions of the watches a majority, or no stores. */
        private List<Long> victims(long directory, long spared) {
            List<Long> two = replicasOf(MountKeys.of(directory)).stream().filter(id -> id != node && id != spared)
                    .limit(2).toList();
            return two.size() == 2
                    && List.of(Bytes.EMPTY, MountKeys.start(), MountKeys.of(watched), OTHER_START).stream()
                            .noneMatch(key -> replicasOf(key).containsAll(two)) ? two : List.of();
        }

        private void watchesOutliveAnUnrelatedRegion(long spared) {
            long lost = directories.stream().filter(directory -> !victims(directory, spared).isEmpty()).findFirst()
                    .orElseThrow();
            List<Long> victims = victims(lost, spared);
            // One store leads both watched directories, so they share their calls until one fails.
            victims.stream().filter(replicasOf(MountKeys.of(watched))::contains).findFirst().ifPresent(id -> {
                cluster.lead(MountKeys.of(watched), id);
                cluster.lead(MountKeys.of(lost), id);
            });
            Namespace.Watch open = call(namespace -> namespace.watch(MOUNT, watched, 0, 1_000));
            call(namespace -> namespace.watch(MOUNT, lost, 0, 1_000));
            long before = call(Namespace::readVersion);
            // The directory that is going to be lost is the home of this commit.
            call(namespace -> namespace.transact(List.of(newFile(lost, "a"), newFile(lost, "b"), newFile(watched, "c"),
                    newFile(lost, "d")), null));
            cluster.await("the locks are resolved", () -> cluster.locks() == 0);
            victims.forEach(id -> cluster.stores().machine(id).crash());
            cluster.pause(5 * SECOND);

            Namespace.Watch resumed = call(namespace -> namespace.watch(MOUNT, watched, before, 1_000));
            Namespace.Watch other = call(namespace -> namespace.watchSubtree(OTHER, Namespace.ROOT_INODE, 0));
            create(watched);
            createInOtherMount();
            for (Namespace.Watch watch : List.of(open, resumed)) {
                assertEquals(List.of("c", "f" + (files - 2)),
                        List.of(next(watch, 1_000).name().toString(), next(watch, 1_000).name().toString()));
            }
            WatchEvent event = next(other, 1_000);
            assertEquals(1, call(namespace -> namespace.journals().read(OTHER,
                    JournalQuery.afterVersion(event.version() - 1), 10)).size());
        }
    }
}
