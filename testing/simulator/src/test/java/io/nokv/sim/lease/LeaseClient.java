package io.nokv.sim.lease;

import static io.nokv.sim.lease.LeaseBackend.MILLI;
import static io.nokv.sim.lease.LeaseBackend.MOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.client.lease.LeaseHost;
import io.nokv.fsmeta.client.lease.LeasedDirectories;
import io.nokv.fsmeta.client.lease.NameLoan;
import io.nokv.sim.world.SimEntropy;
import io.nokv.sim.world.SimNode;
import io.nokv.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A mount: the real lease classes, and a model of the kernel's cache of names. The kernel keeps running while the mount is paused. */
final class LeaseClient implements LeaseHost {
    private static final long MAX_BLOCKED_NANOS = 1_500 * MILLI;

    private record Place(long parent, FileName name) {}

    /** A cached name. It keeps its time when the kernel moves it. */
    private static final class Dentry {
        final long inode;
        long expiryNanos;

        Dentry(long inode) {
            this.inode = inode;
        }
    }

    final SimNode node;
    final String user;
    final LeasedDirectories leases;
    /** A planted fault. */
    boolean skipsInvalidations;
    private final World world;
    private final LeaseBackend server;
    private final Namespace namespace;
    private final Observations observations;
    private final SimEntropy random;
    private final Map<Place, Dentry> kernel = new LinkedHashMap<>();
    /** The visible version before each own change that has not returned. Such a change need not be seen yet. */
    private final List<Long> unreturned = new ArrayList<>();
    /** The same for the kernel, after a change with an unknown outcome. Its invalidation follows the failure. */
    private final List<Long> failed = new ArrayList<>();

    LeaseClient(World world, SimNode node, String user, LeaseBackend server, Namespace namespace,
            Observations observations, long maxBytes) {
        this.world = world;
        this.node = node;
        this.user = user;
        this.server = server;
        this.namespace = namespace;
        this.observations = observations;
        this.random = node.entropy();
        this.leases = new LeasedDirectories(namespace, MOUNT, this, maxBytes);
    }

    @Override
    public long nanos() {
        return node.clock().bootNanos();
    }

    @Override
    public void execute(Runnable task) {
        node.scheduler().execute("lease", task);
    }

    @Override
    public void sleep(long nanos) {
        node.scheduler().pause(nanos);
    }

    @Override
    public void expire(long parent, FileName name) {
        sleep(random.between(0, random.chance(server.faultRate) ? MAX_BLOCKED_NANOS : MILLI));
        Dentry dentry = kernel.get(new Place(parent, name));
        if (dentry != null && !skipsInvalidations) {
            dentry.expiryNanos = 0;
        }
    }

    private long oldestAllowed() {
        return unreturned.isEmpty() ? server.visibleVersion() : Collections.min(unreturned);
    }

    /** Uses every name that the kernel has cached. */
    void useKernelNames() {
        long from = failed.isEmpty() ? oldestAllowed() : Math.min(oldestAllowed(), Collections.min(failed));
        kernel.forEach((place, dentry) -> {
            if (dentry.expiryNanos > world.nowNanos()) {
                observations.add(user, "kernel name", place.toString(), Long.toString(dentry.inode), from,
                        (truth, version) -> Long
                                .toString(truth.lookup(MOUNT, place.parent, place.name, version).inode()));
            }
        });
    }

    void lookup(long parent, FileName name) {
        long from = oldestAllowed();
        LeasedDirectories.Lookup found = leases.lookup(parent, name, true);
        if (found == null) {
            return;
        }
        Entry entry = found.entry();
        if (entry != null && !unreturned.isEmpty()) {
            // An own rename need not be seen before it returns, but a later own change of the attributes may have returned already.
            observations.add(user, "name", parent + "/" + name, Long.toString(entry.inode()), from,
                    (truth, version) -> Long.toString(truth.lookup(MOUNT, parent, name, version).inode()));
            observeAttributes(entry.attributes(), from);
        } else {
            observations.add(user, entry == null ? "missing name" : "name", parent + "/" + name,
                    entry == null ? Observations.MISSING : Observations.show(entry.attributes()), from,
                    Observations.lookup(parent, name));
        }
        NameLoan loan = found.loan();
        if (loan != null) {
            Dentry dentry = kernel.compute(new Place(parent, name),
                    (_, old) -> old != null && old.inode == entry.inode() ? old : new Dentry(entry.inode()));
            loan.sent();
            boolean isProven = random.chance(0.5);
            world.driver().scheduler().after(random.between(0, NameLoan.MARGIN_NANOS * 9 / 10), "install", () -> {
                dentry.expiryNanos = world.nowNanos() + loan.nanos();
                if (isProven) {
                    loan.installed();
                }
            });
        }
    }

    void list(long directory, FileName after, int limit) {
        long from = oldestAllowed();
        NamePage page = leases.list(directory, after, limit);
        if (page != null) {
            int read = page.next() == null ? Namespace.MAX_PAGE : page.items().size();
            observations.add(user, "listing", directory + " after " + after, page.items().toString(), from,
                    (truth, version) -> truth.readDir(MOUNT, directory, after, read, version).items().toString());
        }
    }

    void attributes(long inode) {
        long from = oldestAllowed();
        Attributes attributes = leases.attributes(inode);
        if (attributes != null) {
            assertEquals(inode, attributes.inode());
            observeAttributes(attributes, from);
        }
    }

    private void observeAttributes(Attributes attributes, long from) {
        observations.add(user, "attributes", "inode " + attributes.inode(), Observations.show(attributes), from,
                (truth, version) -> Observations.show(truth.getAttr(MOUNT, attributes.inode(), version)));
    }

    void xattrs(long inode) {
        long from = oldestAllowed();
        List<Xattr> xattrs = leases.xattrs(inode);
        if (xattrs != null) {
            observations.add(user, xattrs.isEmpty() ? "no xattrs" : "xattrs", "inode " + inode, xattrs.toString(), from,
                    (truth, version) -> truth.listXattrs(MOUNT, inode, version).toString());
        }
    }

    MutationResult change(Mutation mutation) {
        Long before = server.visibleVersion();
        unreturned.add(before);
        try {
            MutationResult result = leases.change(List.of(mutation), steps -> namespace.transact(steps, null))
                    .getFirst();
            applyToKernel(mutation);
            return result;
        } catch (NamespaceException e) {
            if (!e.reason().isConclusive()) {
                failed.add(before);
                world.driver().scheduler().after(1_000 * MILLI, "expired", () -> failed.remove(before));
            }
            throw e;
        } finally {
            unreturned.remove(before);
        }
    }

    private void applyToKernel(Mutation mutation) {
        if (mutation instanceof Mutation.RemoveDir remove) {
            kernel.remove(new Place(remove.parent(), remove.name()));
        } else if (mutation instanceof Mutation.Rename rename) {
            Place from = new Place(rename.fromParent(), rename.fromName());
            Place to = new Place(rename.toParent(), rename.toName());
            Dentry moved = kernel.remove(from);
            Dentry replaced = kernel.remove(to);
            if (moved != null) {
                kernel.put(to, moved);
            }
            if (replaced != null && rename.mode() == Mutation.RenameMode.EXCHANGE) {
                kernel.put(from, replaced);
            }
        }
    }
}
