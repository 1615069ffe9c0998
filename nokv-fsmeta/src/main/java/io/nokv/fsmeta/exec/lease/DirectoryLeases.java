package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.AncestorCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.RegionCalls;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The directory leases of a namespace. A commit that changes a leased directory gets no timestamp until each other holder has released its lease, or its
 * time has run out. Thread-safe.
 */
public final class DirectoryLeases {
    /** The memory of a lease, with its entries in the tables. */
    private static final int LEASE_BYTES = 320;

    private final TxnRunner runner;
    private final Mounts mounts;
    private final AncestorCache ancestors;
    private final BooleanSupplier areUsersCurrent;
    /** Null if the store cannot have leases. */
    private final @Nullable LeaseDeployment deployment;
    private volatile boolean isGranting;

    /**
     * Installs the gate of a store that can have leases. Call it before the first change of a directory.
     *
     * @param areUsersCurrent tests whether the cached users include all commits that this process has read
     */
    public DirectoryLeases(TxnRunner runner, Ports ports, Attempts attempts, Mounts mounts, AncestorCache ancestors,
            BooleanSupplier areUsersCurrent) {
        this.runner = runner;
        this.mounts = mounts;
        this.ancestors = ancestors;
        this.areUsersCurrent = areUsersCurrent;
        LeaseDeployment found = deploymentOf(runner, ports, attempts);
        this.deployment = found;
        if (found != null) {
            runner.commitThrough((writes, before) -> new CommitAttempts(found, ports.clock(), writes, before));
        }
    }

    private static @Nullable LeaseDeployment deploymentOf(TxnRunner runner, Ports ports, Attempts attempts) {
        RegionCalls regions = runner.regionCalls();
        if (regions != null) {
            return new ClusterLeases(runner, ports, attempts, regions);
        }
        return runner.checksFootprints() && ports.vfs() != null ? new LocalLeases(runner, ports) : null;
    }

    /**
     * Starts to grant leases, within a limit on their memory. It does nothing if the store cannot have leases. In a cluster, only one executor of a node
     * may ever call it, because a new table waits only for the leases of earlier leaderships.
     */
    public void startGranting(long maxBytes) {
        if (deployment != null) {
            deployment.limit((int) Math.min(Integer.MAX_VALUE, maxBytes / LEASE_BYTES));
            isGranting = true;
        }
    }

    private LeaseDeployment requireGranting() {
        Permissions.notForIdentities("a directory lease");
        if (!isGranting || deployment == null) {
            throw new NamespaceException(Reason.UNSUPPORTED, "this server grants no directory leases; they need the"
                    + " main gRPC port of a server or node that has no PostgreSQL store, and grpc.directoryLeases");
        }
        return deployment;
    }

    /** Implements {@link io.nokv.fsmeta.api.Namespace#leaseDirectory}. */
    public DirectoryLease.Page lease(String mount, DirectoryLease.Request request) {
        LeaseDeployment leases = requireGranting();
        requireWithin("the limit", request.limit(), DirectoryLease.MAX_ENTRIES);
        long directory = request.lease().directory();
        NamespaceReads before = mounts.reads(leases.latest(), mount);
        before.requireDirectory(directory);
        List<Long> path = request.dependsOnAncestors()
                ? Arrays.stream(ancestors.ancestors(before).path(directory)).boxed().toList()
                : List.of();
        // The trash has no name in the root, and other rows decide who sees its entries.
        int retryMillis = Inodes.isTrash(path.isEmpty() ? directory : path.getLast())
                ? (int) DirectoryLease.TERM_MILLIS
                : leases.service().grant(new LeaseService.Grant(before.mount, Caller.current(request.holder()),
                        request.lease(), path, before.view.version()));
        NamespaceReads reads = mounts.reads(leases.latest(), mount);
        if (retryMillis == LeaseTable.GRANTED && !areUsersCurrent.getAsBoolean()) {
            retryMillis = LeaseTable.RETRY_SOON_MILLIS; // The caller's check of the rights would miss an admitted change.
        }
        return LeasedPages.read(reads, request, retryMillis);
    }

    /** Implements {@link io.nokv.fsmeta.api.Namespace#renewDirectoryLeases}. */
    public DirectoryLease.Status renew(String mount, DirectoryLease.Renewal renewal) {
        LeaseDeployment leases = requireGranting();
        requireWithin("the wait in milliseconds", renewal.waitMillis(), DirectoryLease.TERM_MILLIS);
        requireWithin("the number of releases", renewal.released().size(), DirectoryLease.MAX_RELEASES);
        return leases.service().renew(mounts.number(runner.latest(), mount), CallContext.current().actorId(), renewal);
    }

    private static void requireWithin(String what, long value, long max) {
        if (value < 0 || value > max) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "invalid request for directory leases: " + what + " must be between 0 and " + max + ", not "
                            + value);
        }
    }

    /** Returns the memory of the holders and their leases in this process. */
    public long bytes() {
        return deployment == null ? 0 : (long) deployment.weight() * LEASE_BYTES;
    }

    /** Stops granting leases. A single server also waits until no lease is valid. */
    public void close() {
        isGranting = false;
        if (deployment != null) {
            deployment.close();
        }
    }
}
