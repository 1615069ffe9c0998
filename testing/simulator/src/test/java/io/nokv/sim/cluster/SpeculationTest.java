package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.leader.LedRegion;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.SimNet;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes that start at a node's last known version. Each race lets another node acknowledge a commit of which the first knows nothing. It must end
 * correctly, and must not with the planted bug that removes its safety condition.
 */
@Tag(Tier.INTEGRATION)
final class SpeculationTest {
    private static final long FUTURE_NS = Long.MAX_VALUE / 2;

    enum Bug {
        NONE, TOPICS_ARE_NOT_REQUIRED, ROWS_ARE_NOT_CHECKED, THE_FIRST_RESULT_IS_FINAL
    }

    enum Race {
        REMOTE_ROW, LOCKED_ROW, RESOLVED_ROW, CACHED_TRASH, REJECTION, NO_WRITE
    }

    private SimulatedCluster cluster;
    private Bug bug = Bug.NONE;
    /** The node that speculates, and the root's leader. */
    private long node;
    private long root;
    /** Directories that {@link #node} leads, and that it does not. */
    private long own;
    private long remote;
    private int names;
    private long speculativeVersion;

    @ParameterizedTest
    @CsvSource({"REMOTE_ROW, ROWS_ARE_NOT_CHECKED", "LOCKED_ROW, ROWS_ARE_NOT_CHECKED",
            "RESOLVED_ROW, ROWS_ARE_NOT_CHECKED",
            "CACHED_TRASH, TOPICS_ARE_NOT_REQUIRED", "REJECTION, THE_FIRST_RESULT_IS_FINAL",
            "NO_WRITE, THE_FIRST_RESULT_IS_FINAL"})
    void aChangeSeesEveryAcknowledgedCommit(Race race, Bug planted) {
        run(() -> assertTrue(endsCorrectly(race, Bug.NONE)));
        run(() -> assertFalse(endsCorrectly(race, planted), "the race reveals the planted bug"));
    }

    @Test
    void aNewLeaderDoesNotVouchForAVersionFromBeforeItsElection() {
        run(() -> {
            Timestamp before = cluster.on(node, process -> process.kv().store().readVersion());
            on(root, SpreadMount.newFile(remote, "f"));
            cluster.lead(MountKeys.of(remote), node);
            LedRegion region = cluster.awaitLeader(MountKeys.of(remote)).region();
            assertTrue(region.mayHaveForeignCommits(region.keys(), before));
            on(node, SpreadMount.newFile(remote, "g"));
            assertTrue(region.mayHaveForeignCommits(region.keys(), before));
            assertFalse(region.mayHaveForeignCommits(region.keys(),
                    cluster.on(node, process -> process.kv().store().readVersion())));
        });
    }

    @Test
    void neitherAChangeNorItsRejectionRequestsTwoTimestamps() {
        run(() -> {
            assertEquals(Map.of(NodeCall.TIMESTAMPS, 1),
                    Traffic.during(cluster, () -> on(node, SpreadMount.newFile(own, "f"))).byKind());
            assertEquals(Map.of(NodeCall.TIMESTAMPS, 1), Traffic.during(cluster,
                    () -> assertEquals(Reason.ALREADY_EXISTS, failureOf(SpreadMount.newFile(own, "f")))).byKind());
        });
    }

    private void run(Runnable test) {
        World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
        bug = Bug.NONE;
        cluster = new SimulatedCluster(world,
                SimulatedCluster.Settings.production(3).withNamespace().withoutHibernation(), PlantedBug.NONE);
        cluster.wrapRunners(this::withBug);
        world.run(() -> {
            SpreadMount mount = new SpreadMount(cluster, 6);
            world.net().setUsual(new SimNet.Link(0, 0, 0));
            root = mount.rootLeader();
            own = mount.directoryApartFrom(root);
            node = mount.leaderOf(own);
            remote = mount.directoryApartFrom(node);
            on(root, rename(Namespace.ROOT_INODE, "d" + mount.directories().indexOf(own), "own"));
            on(root, SpreadMount.newFile(remote, "first"));
            warmUp();
            test.run();
        });
    }

    /** Waits until no announcement is recent, and fills the node's caches. */
    private void warmUp() {
        for (int i = 0; i < 6; i++) {
            cluster.pause(i < 3 ? SimulatedCluster.SECOND : 0);
            on(node, Change.create(MOUNT, EntryPath.of("/own/w" + names++), NewInode.file(0644)));
        }
    }

    private boolean endsCorrectly(Race race, Bug planted) {
        BooleanSupplier check = switch (race) {
            case REMOTE_ROW -> {
                on(root, setMtime(remote));
                yield () -> createResetsMtime(remote);
            }
            case LOCKED_ROW, RESOLVED_ROW -> {
                Runnable release = cluster.calls().holdAll(message -> message.isRequest(NodeCall.RESOLVE));
                // The other region has more counters, and so becomes the home.
                on(root, SpreadMount.newFile(remote, "f"), setMtime(own));
                assertTrue(cluster.locks() > 0);
                if (race == Race.RESOLVED_ROW) {
                    release.run();
                    cluster.pause(SimulatedCluster.MILLI);
                    assertEquals(0, cluster.locks());
                }
                yield () -> createResetsMtime(own);
            }
            case CACHED_TRASH -> {
                on(root, new Mutation.RemoveSubtree(MOUNT, Namespace.ROOT_INODE, FileName.of("own")));
                yield () -> failureOf(SpreadMount.newFile(own, "f")) == Reason.NOT_FOUND;
            }
            case REJECTION -> {
                on(node, SpreadMount.newFile(own, "f"));
                on(root, rename(Namespace.ROOT_INODE, "own", "old"), SpreadMount.mkdir(Namespace.ROOT_INODE, "own"));
                yield () -> failureOf(Change.create(MOUNT, EntryPath.of("/own/f"), NewInode.file(0644))) == null;
            }
            case NO_WRITE -> {
                on(node, SpreadMount.newFile(own, "f"));
                on(root, rename(Namespace.ROOT_INODE, "own", "old"));
                yield () -> failureOf(new Query.LookupPath(MOUNT, EntryPath.of("/own/f"))) == Reason.NOT_FOUND;
            }
        };
        bug = planted;
        speculativeVersion = 0;
        boolean isCorrect = check.getAsBoolean();
        assertNotEquals(0, speculativeVersion, "the change has started at the last known version");
        return isCorrect;
    }

    /** A create sets a future mtime of its directory to the present. It only adds to that row, so no conflict would reveal a stale read. */
    private boolean createResetsMtime(long directory) {
        on(node, SpreadMount.newFile(directory, "new"));
        return cluster.on(root, process -> process.namespace().getAttr(MOUNT, directory, 0).mtimeNs()) < FUTURE_NS;
    }

    private TxnRunner withBug(TxnRunner right) {
        return Proxies.of(TxnRunner.class, (_, method, arguments) -> {
            if (method.getName().equals("begin") && bug == Bug.THE_FIRST_RESULT_IS_FINAL && speculativeVersion != 0) {
                return right.begin(speculativeVersion);
            }
            Object result = method.invoke(right, arguments);
            if (!method.getName().equals("beginSpeculative") || !(result instanceof Txn txn)) {
                return result;
            }
            speculativeVersion = txn.version();
            if (bug == Bug.NONE || bug == Bug.THE_FIRST_RESULT_IS_FINAL) {
                return txn;
            }
            txn.close();
            Txn unchecked = right.begin(speculativeVersion);
            if (bug == Bug.ROWS_ARE_NOT_CHECKED) {
                unchecked.requireUnchanged(Topics.ANY, speculativeVersion);
            }
            return unchecked;
        });
    }

    private void on(long id, Operation... steps) {
        cluster.on(id, process -> process.namespace().transact(List.of(steps), null));
    }

    /** Returns null if the step succeeds on the node. */
    private Reason failureOf(Operation step) {
        try {
            on(node, step);
            return null;
        } catch (NamespaceException e) {
            return e.reason();
        }
    }

    private static Mutation setMtime(long directory) {
        return new Mutation.SetAttr(MOUNT, directory, null, null, null, null, null, FUTURE_NS, null);
    }

    private static Mutation rename(long parent, String from, String to) {
        return new Mutation.Rename(MOUNT, parent, FileName.of(from), MOUNT, parent, FileName.of(to),
                Mutation.RenameMode.NO_REPLACE);
    }
}
