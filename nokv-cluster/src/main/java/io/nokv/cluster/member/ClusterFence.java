package io.nokv.cluster.member;

import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Keeps a node away from other clusters, and out of service for good once its own cluster has been replaced by a recovered one, or its directory by an older copy. Thread-safe. */
public final class ClusterFence {
    private static final System.Logger LOG = System.getLogger(ClusterFence.class.getName());
    private static final String EARLIER_RELEASE = "runs an earlier release or format than this cluster";

    private final Supplier<String> clusterId;
    private final DirectoryFormat format;
    private final Vfs files;
    private final DirectoryProgress progress;
    private final FairMutex writing;
    private final Consumer<String> onFenced;
    /** The ids of the other clusters that were last seen, by the address of a member. */
    private final Map<String, String> foreign = new ConcurrentHashMap<>();

    /** @param onFenced receives the reason why this node must stop */
    ClusterFence(Supplier<String> clusterId, DirectoryProgress progress, DirectoryFormat format, Ports ports,
            Consumer<String> onFenced) {
        this.format = format;
        this.progress = progress;
        this.clusterId = clusterId;
        this.files = ports.vfs();
        this.writing = new FairMutex(ports.scheduler());
        this.onFenced = onFenced;
    }

    /** Returns whether the node that responded at a member's address may be of this cluster. Fences this node if it is of a successor. */
    public boolean accepts(String address, NodeStatus node) {
        String own = clusterId.get();
        String other = node.clusterId();
        if (node.isMigrating()) {
            return false;
        }
        if (Releases.isOutdated(node) || node.protocol() < format.marked()) {
            if (!EARLIER_RELEASE.equals(foreign.put(address, EARLIER_RELEASE))) {
                LOG.log(System.Logger.Level.ERROR, "the node at " + address + " " + EARLIER_RELEASE
                        + ", and is rejected; start it with release " + StorageFormat.releaseOf(Releases.PROTOCOL));
            }
            return false;
        }
        if (progress.isOfAnotherRestore(node)) {
            // A starting node stops by itself. These two have started without reaching each other, so the one that does not lead stops.
            if (node.leaderId() == node.id()) {
                onFenced.accept(ofAnotherRestore(node));
            }
            return false;
        }
        if (!ClusterIds.differ(own, other)) {
            foreign.remove(address);
            if (own.equals(other)) {
                progress.observe(node);
                if (progress.isOutdatedFor(node)) {
                    fence("this node's data directory is an older copy: node " + node.id()
                            + " has seen a later state, so voting could lose committed changes; "
                            + "start the node with its latest directory, or remove it from the cluster and add it with an empty one");
                }
            }
            return true;
        }
        if (ClusterIds.replaces(other, own)) {
            fence("this node's cluster " + own + " was replaced by the recovered cluster " + other + " at " + address
                    + "; to use this machine again, move its data directory away and start it with an empty one");
        } else if (!other.equals(foreign.put(address, other))) {
            LOG.log(System.Logger.Level.ERROR, "the node at " + address + " belongs to the cluster " + other
                    + ", and this node to " + own
                    + "; the two nodes will not communicate. Check their data directories and addresses");
        }
        return false;
    }

    /** Returns the reason why this node cannot run together with a member. It is not stored, because the operator may want to keep either node. */
    static String ofAnotherRestore(NodeStatus node) {
        return "this node and node " + node.id() + " come from separate restores of one backup, so voting could lose "
                + "committed changes; to repeat a restore, empty the data directories of all nodes; to keep the later "
                + "changes, stop the nodes that were restored again, and replace them or run nokv cluster recover";
    }

    private void fence(String reason) {
        writing.acquire();
        try {
            if (!files.exists(NodeFiles.FENCED)) {
                VfsIo.replace(files, "", NodeFiles.FENCED, (reason + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } finally {
            writing.release();
            onFenced.accept(reason);
        }
    }
}
