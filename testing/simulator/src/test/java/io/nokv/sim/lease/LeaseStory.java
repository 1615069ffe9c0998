package io.nokv.sim.lease;

import static io.nokv.sim.lease.LeaseBackend.MILLI;
import static io.nokv.sim.lease.LeaseBackend.MOUNT;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceCall;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Two mounts and a client without leases on a small tree, with pauses, lost and late messages, and crashes. One mount has only a directory grant. In a cluster,
 * the regions also split, merge, move and change their leaders.
 */
final class LeaseStory {
    /** A rule of the protocol that a run breaks. */
    enum Fault {
        NONE,
        /** Commits do not pass the gate. */
        NO_RECALL,
        /** Renewals extend recalled leases without reporting them. */
        HIDDEN_RECALL,
        NO_INVALIDATION,
        /** A restarted server or a new leader of the root does not wait for the earlier leases. */
        NO_GRACE
    }

    private static final long RUN_NANOS = 20_000 * MILLI;
    private static final String ADMIN = "admin";
    private static final String MEMBER = "member";
    private static final byte[] ACL = HexFormat.of().parseHex("02000000" + "01000700ffffffff" + "0200050007000000"
            + "04000000ffffffff" + "10000500ffffffff" + "20000000ffffffff");

    private final World world;
    private final Fault fault;
    private final SimEntropy random;
    private final LeaseBackend server;
    private final Observations observations;
    private final List<Long> directories = new ArrayList<>(List.of(Namespace.ROOT_INODE));
    private final List<Long> files = new ArrayList<>();
    private final List<LeaseClient> mounts = new ArrayList<>();
    private boolean isOver;

    LeaseStory(World world, boolean isCluster, Fault fault) {
        this.world = world;
        this.fault = fault;
        this.random = world.entropy("story");
        long maxLeaseBytes = random.chance(0.2) ? 5_000 : 1 << 20;
        this.server = isCluster
                ? new LeaseCluster(world, maxLeaseBytes, random.chance(0.3), fault)
                : new LeaseServer(world, maxLeaseBytes, fault);
        this.observations = new Observations(server);
    }

    /** Runs the story, and returns the number of checked results of each kind. A cluster adds the numbers of its events. */
    Map<String, Integer> run() {
        server.start();
        server.administer(this::populate);
        server.faultRate = random.chance(0.3) ? 0 : 0.02;
        for (String user : List.of(ADMIN, MEMBER)) {
            SimNode node = world.boot("mount of " + user, null);
            LeaseClient mount = new LeaseClient(world, node, user, server, planted(server.connect(node, user)),
                    observations, random.chance(0.2) ? 6_000 : 1 << 20);
            mount.skipsInvalidations = fault == Fault.NO_INVALIDATION;
            mounts.add(mount);
            long changeNanos = random.chance(0.5) ? 100 * MILLI : 1_500 * MILLI;
            for (int i = 0; i < 2; i++) {
                repeat(node, 40 * MILLI, () -> read(mount));
                repeat(node, changeNanos, () -> change(mount::change));
            }
            repeat(world.driver(), 200 * MILLI, mount::useKernelNames);
        }
        Namespace other = server.connect(world.driver(), ADMIN);
        repeat(world.driver(), 400 * MILLI, () -> change(step -> other.transact(List.of(step), null).getFirst()));
        for (long end = world.nowNanos() + RUN_NANOS; world.nowNanos() < end;) {
            world.driver().scheduler()
                    .pause(random.between(0, (server instanceof LeaseCluster ? 2_500 : 4_000) * MILLI));
            injectFault();
        }
        isOver = true;
        mounts.forEach(mount -> mount.node.kill());
        server.endFaults();
        Map<String, Integer> kinds = new TreeMap<>(server instanceof LeaseCluster cluster ? cluster.events : Map.of());
        server.administer(_ -> kinds.putAll(observations.check()));
        return kinds;
    }

    private Namespace planted(Namespace namespace) {
        return fault != Fault.HIDDEN_RECALL
                ? namespace
                : (Namespace) Proxy.newProxyInstance(Namespace.class.getClassLoader(), new Class<?>[]{Namespace.class},
                        (_, method, arguments) -> {
                            Object result = NamespaceCall.call(namespace, method, arguments);
                            return result instanceof DirectoryLease.Status status
                                    ? new DirectoryLease.Status(status.holder(), status.validNanos(), List.of())
                                    : result;
                        });
    }

    private void populate(NamespaceExecutor executor) {
        executor.registerMount(MOUNT);
        executor.contents().setStorage(MOUNT, MountStorage.NONE.withInlineBytes(16));
        for (int i = 0; i < 6; i++) {
            long parent = directories.get(i / 2);
            remember(executor
                    .apply(new Mutation.Create(MOUNT, parent, FileName.of("n" + i % 2), NewInode.directory(0755)),
                            null));
            remember(executor.apply(
                    new Mutation.Create(MOUNT, directories.getLast(), FileName.of("n2"), NewInode.file(0644)), null));
        }
        executor.users().create(ADMIN, null, true);
        executor.users().create(MEMBER, null, false);
        executor.users().grant(MEMBER, MOUNT, directories.get(1), Privilege.WRITE);
    }

    private void repeat(SimNode node, long meanNanos, Runnable step) {
        node.scheduler().execute("client", () -> {
            while (!isOver) {
                try {
                    step.run();
                } catch (NamespaceException _) {
                    // Rejections and lost calls are part of the story.
                }
                node.scheduler().pause(random.between(0, 2 * meanNanos));
            }
        });
    }

    private void injectFault() {
        if (random.chance(0.7)) {
            if (random.chance(0.5)) {
                // This mount keeps using its copies, and cannot learn of the fault.
                server.disconnected = pick(mounts).node;
                world.driver().scheduler().after(1_000 * MILLI, "reconnect", () -> server.disconnected = null);
            }
            server.injectFault(random, directories);
        } else {
            SimNode mount = pick(mounts).node;
            mount.freeze();
            world.driver().scheduler().pause(random.between(0, 2_500 * MILLI));
            mount.thaw();
        }
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private FileName name() {
        return FileName.of("n" + random.nextInt(4));
    }

    /** Prefers the first directories and the latest, because many of the others are gone. */
    private long directory() {
        int size = directories.size();
        return directories.get(random.chance(0.7) ? random.nextInt(7) : size - 1 - random.nextInt(4));
    }

    private long file() {
        return files.get(files.size() - 1 - random.nextInt(6));
    }

    private long inode() {
        return random.chance(0.5) ? directory() : file();
    }

    private void read(LeaseClient mount) {
        switch (random.nextInt(6)) {
            case 0 -> mount.list(directory(), random.chance(0.5) ? null : name(), 1 + random.nextInt(4));
            case 1 -> mount.attributes(inode());
            case 2 -> mount.xattrs(inode());
            default -> mount.lookup(directory(), name());
        }
    }

    private void change(Function<Mutation, MutationResult> commit) {
        Mutation mutation = switch (random.nextInt(14)) {
            case 0, 1 -> new Mutation.Create(MOUNT, directory(), name(), NewInode.file(0644).inheritingGroup());
            case 2 -> new Mutation.Create(MOUNT, directory(), name(), NewInode.directory(0755).inheritingGroup());
            case 3 -> new Mutation.Unlink(MOUNT, directory(), name());
            case 4 -> random.chance(0.9)
                    ? new Mutation.RemoveDir(MOUNT, directory(), name())
                    : new Mutation.RemoveSubtree(MOUNT, directories.getLast(), name());
            case 5, 6, 7 -> new Mutation.Rename(MOUNT, directory(), name(), MOUNT, directory(), name(),
                    pick(List.of(Mutation.RenameMode.values())));
            case 8 -> new Mutation.Link(MOUNT, file(), directory(), name());
            case 9 -> new Mutation.SetAttr(MOUNT, inode(), random.nextInt(0777), null, null, null, null, null, null);
            case 10 -> random.chance(0.5)
                    ? new Mutation.SetAttr(MOUNT, inode(), null, null, null, null, null, world.nowNanos(), null)
                    : Mutation.SetAttr.refresh(MOUNT, inode(), world.nowNanos(), null);
            case 11 -> new Mutation.WriteContent(MOUNT, file(),
                    new ContentChange.Replace(Content.inline(new byte[random.nextInt(16)])));
            case 12 -> new Mutation.SetXattr(MOUNT, inode(), xattrName(), ACL, Mutation.XattrMode.ANY);
            default -> new Mutation.RemoveXattr(MOUNT, inode(), xattrName());
        };
        MutationResult result = commit.apply(mutation);
        if (mutation instanceof Mutation.Create) {
            remember(result);
        }
    }

    private XattrName xattrName() {
        return pick(List.of(PosixAcl.ACCESS, PosixAcl.DEFAULT, XattrName.of("user.x")));
    }

    private void remember(MutationResult created) {
        (created.entry().attributes().isDirectory() ? directories : files).add(created.entry().inode());
    }
}
