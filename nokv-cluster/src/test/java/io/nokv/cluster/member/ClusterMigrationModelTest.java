package io.nokv.cluster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.testing.TestSeed;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Random schedules of a cluster's migration. Machines start either release, lose their power at any write, and are cut
 * off from each other, while an operator declares some of them lost.
 */
final class ClusterMigrationModelTest {
    private static final int STEPS = 60;
    private static final long REMOVED = 8;
    private static final long RESERVED = 9;

    private enum State {
        OFF, EARLIER_RELEASE, MIGRATING, SERVING
    }

    private static final class PowerFailure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Test
    void noNodeServesBesideADirectoryThatAnEarlierReleaseCanUse() {
        TestSeed.check(getClass(), random -> {
            Set<String> outcomes = new TreeSet<>();
            try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
                for (int run = 0; run < Tier.size(400, 20_000); run++) {
                    new Cluster(random, scheduler, outcomes).run();
                }
            }
            assertEquals(Set.of("declared", "format 9", "format 10", "power failure", "refused"), outcomes);
        });
    }

    @Test
    void onlyAMigrationByThisReleaseIsInsideTheWindow() {
        KnownMembers known = new KnownMembers(Set.of(), Set.of(), Set.of());
        for (int protocol : List.of(StorageFormat.OLDEST, StorageFormat.NEWEST)) {
            assertEquals(protocol == StorageFormat.OLDEST, Releases
                    .isOutdated(new NodeStatus(1, protocol, 7, "cluster", "directory", 0, "waits", Map.of(), known)));
        }
    }

    @Test
    void theLatestStateOfAMemberDecides() {
        KnownMembers reserved = new KnownMembers(Set.of(), Set.of(4L), Set.of());
        KnownMembers joined = new KnownMembers(Set.of(), Set.of(), Set.of(4L));
        KnownMembers removed = new KnownMembers(Set.of(4L), Set.of(), Set.of());
        assertFalse(KnownMembers.isAbsent(5, List.of(reserved, removed)));
        assertTrue(KnownMembers.isAbsent(4, List.of(reserved)));
        assertFalse(KnownMembers.isAbsent(4, List.of(reserved, joined)));
        assertTrue(KnownMembers.isAbsent(4, List.of(joined, removed)));
    }

    private static final class Cluster {
        private final Random random;
        private final ThreadScheduler scheduler;
        private final Set<String> outcomes;
        private final List<Machine> machines = new ArrayList<>();
        private final int earlierFormat;
        private final int earlierProtocol;
        private boolean isDeclared;
        private boolean hasFaults = true;

        Cluster(Random random, ThreadScheduler scheduler, Set<String> outcomes) {
            this.random = random;
            this.scheduler = scheduler;
            this.outcomes = outcomes;
            this.earlierFormat = random.nextInt(2, StorageFormat.OLDEST);
            // Since 0.8.0, a release also runs in the format of its predecessor.
            this.earlierProtocol = earlierFormat + (earlierFormat >= 7 ? random.nextInt(2) : 0);
            int size = random.nextInt(2, 6);
            for (long id = 1; id <= size; id++) {
                machines.add(new Machine(id));
            }
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                Machine machine = machines.get(random.nextInt(machines.size()));
                switch (random.nextInt(20)) {
                    case 0 -> machine.stop();
                    case 1 -> machine.side = random.nextInt(2);
                    case 2 -> machine.startEarlierRelease();
                    case 3 -> machine.declareLost();
                    default -> machine.advance();
                }
                checkServingNodes();
            }
            hasFaults = false;
            machines.forEach(machine -> machine.side = 0);
            machines.stream().filter(machine -> machine.state == State.EARLIER_RELEASE).forEach(Machine::stop);
            for (int round = 0; round < 4; round++) {
                machines.forEach(Machine::advance);
                checkServingNodes();
            }
            for (Machine machine : machines) {
                assertEquals(State.SERVING, machine.state);
                assertFalse(machine.disk.exists(ClusterMigration.FILE));
                outcomes.add("format " + machine.format());
            }
        }

        /** In the newest format, the transports reject earlier releases. In the other one, only the marks keep them out. */
        private void checkServingNodes() {
            for (Machine machine : machines) {
                assertTrue(machine.format() < StorageFormat.NEWEST || isDeclared, "only the operator finalizes");
                if (machine.state == State.SERVING && machine.format() < StorageFormat.NEWEST) {
                    assertTrue(machines.stream().allMatch(other -> other.format() >= StorageFormat.OLDEST));
                }
            }
        }

        private final class Machine implements Peers {
            private final long id;
            private final MemVfs disk = new MemVfs();
            private State state = State.OFF;
            private ClusterMigration migration;
            /** Machines reach each other if they are on the same side of the partition. */
            private int side;

            Machine(long id) {
                this.id = id;
                new FormatMark(earlierFormat, true).write(disk);
                identity().write(disk);
            }

            private NodeIdentity identity() {
                return NodeIdentity.drawn(id, Long.toString(id)).joined(id, "cluster", Map.of());
            }

            int format() {
                return FormatMark.read(disk).format();
            }

            void stop() {
                disk.crash(random::nextLong);
                state = State.OFF;
            }

            void startEarlierRelease() {
                stop();
                if (format() == earlierFormat) {
                    state = State.EARLIER_RELEASE;
                }
            }

            private Stream<Machine> others() {
                return machines.stream().filter(other -> other.id != id);
            }

            private boolean reachesThisRelease(Machine other) {
                return other.side == side && (other.state == State.MIGRATING || other.state == State.SERVING);
            }

            void advance() {
                if (state == State.OFF) {
                    start();
                } else if (state == State.MIGRATING) {
                    boolean mayMark = others().allMatch(this::reachesThisRelease) || isDeclared
                            || others().anyMatch(other -> other.state == State.SERVING);
                    int before = format();
                    List<String> files = disk.list("");
                    try {
                        state = migration.advance() == null ? State.SERVING : State.MIGRATING;
                    } catch (NokvException e) {
                        assertEquals(FailureCode.UNSUPPORTED_VERSION, e.code());
                        assertTrue(others().anyMatch(other -> other.state == State.EARLIER_RELEASE));
                        assertEquals(List.of(before, files), List.of(format(), disk.list("")));
                        outcomes.add("refused");
                        stop();
                    } catch (PowerFailure e) {
                        outcomes.add("power failure");
                        stop();
                    }
                    assertTrue(mayMark || format() == before, "a node marks its directory too early");
                }
            }

            private void start() {
                SortedMap<Long, String> addresses = new TreeMap<>();
                others().forEach(other -> addresses.put(other.id, Long.toString(other.id)));
                // Every node also lists two members that have no directory to migrate.
                Stream.of(REMOVED, RESERVED).forEach(absent -> addresses.put(absent, Long.toString(absent)));
                state = ClusterMigration.isPending(disk) ? State.MIGRATING : State.SERVING;
                migration = new ClusterMigration(identity(), addresses,
                        new KnownMembers(Set.of(REMOVED), Set.of(RESERVED), Set.of()), this,
                        new Ports(new SystemClock(), new SystemEntropy(), scheduler, failingDisk()), () -> {});
            }

            void declareLost() {
                if (state != State.MIGRATING) {
                    return;
                }
                List<Long> ids = others().filter(_ -> random.nextBoolean()).map(other -> other.id).toList();
                boolean isValid = !ids.isEmpty() && others().allMatch(other -> ids.contains(other.id)
                        ? other.side != side || other.state == State.OFF
                        : reachesThisRelease(other));
                isDeclared |= isValid;
                try {
                    migration.declareLost(ids);
                    assertTrue(isValid);
                    outcomes.add("declared");
                } catch (NokvException e) {
                    assertFalse(isValid, e::toString);
                } catch (PowerFailure e) {
                    stop();
                }
            }

            private Vfs failingDisk() {
                return new ForwardingVfs(disk) {
                    @Override
                    public void rename(String from, String to) {
                        mayFail();
                        super.rename(from, to);
                    }

                    @Override
                    public void syncDir(String directory) {
                        mayFail();
                        super.syncDir(directory);
                    }
                };
            }

            private void mayFail() {
                if (hasFaults && random.nextInt(12) == 0) {
                    throw new PowerFailure();
                }
            }

            @Override
            public NodeStatus status(String address, long timeoutMillis) {
                if (Integer.parseInt(address) > machines.size()) {
                    return null;
                }
                Machine other = machines.get(Integer.parseInt(address) - 1);
                return other.side != side ? null : switch (other.state) {
                    case OFF -> null;
                    case MIGRATING -> other.migration.status();
                    case SERVING -> other.statusWith(Releases.PROTOCOL, other.format());
                    case EARLIER_RELEASE -> other.statusWith(earlierProtocol, earlierProtocol >= 8 ? earlierFormat : 0);
                };
            }

            private NodeStatus statusWith(int protocol, int format) {
                return new NodeStatus(id, protocol, format, "cluster", identity().directory(), 0, "", Map.of(), null);
            }

            @Override
            public JoinResult join(String address, NodeIdentity node, long wantedId, boolean isSpare) {
                throw new AssertionError("a migrating node joins no cluster");
            }

            @Override
            public void disconnect(String address) {}

            @Override
            public void disconnectForwarded(String address) {}

            @Override
            public void close() {}
        }
    }
}
