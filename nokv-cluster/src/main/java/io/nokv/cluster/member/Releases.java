package io.nokv.cluster.member;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Scheduler;
import io.nokv.control.members.Member;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The upgrade window of a cluster: only nodes of the previous release, in its own format, run beside this release. */
public final class Releases {
    /** The protocol between nodes that this release speaks. It has the number of the storage format. */
    public static final int PROTOCOL = StorageFormat.NEWEST;

    private Releases() {}

    /** Returns whether a node runs in a format before {@link StorageFormat#OLDEST}. */
    public static boolean isOutdated(NodeStatus node) {
        // A gateway has no directory, and a new node gets its format when it enters a cluster.
        boolean hasData = !Member.isGatewayId(node.id()) && !node.clusterId().isEmpty();
        // A migration by the previous release ends in a format that this release cannot run.
        boolean isMigrating = node.isMigrating() && node.protocol() >= PROTOCOL;
        return node.protocol() < StorageFormat.OLDEST
                || (hasData && !isMigrating && node.format() < StorageFormat.OLDEST);
    }

    /** Returns the message for an {@linkplain #isOutdated outdated} node, with both ways to upgrade its cluster. */
    public static String describeOutdated(String address, NodeStatus node) {
        String current = StorageFormat.releaseOf(StorageFormat.NEWEST);
        String previous = StorageFormat.releaseOf(StorageFormat.OLDEST);
        return "release " + current + " cannot run beside node " + node.id() + " at " + address + ", which "
                + (node.protocol() < StorageFormat.OLDEST
                        ? "runs a release before " + previous
                        : "has format " + node.format())
                + "; either run release " + previous + " on every node and finalize that upgrade with nokv upgrade,"
                + " or stop all nodes and then start each with release " + current;
    }

    /**
     * Checks the nodes that respond at {@code addresses}. A cluster with the newest format rejects outdated nodes itself,
     * so such a node does not keep others from starting.
     *
     * @return the number of nodes that have responded
     * @throws NokvException UNSUPPORTED_VERSION if a node is outdated, and none has the newest format
     */
    public static int requireCurrent(Peers peers, Collection<String> addresses, Scheduler scheduler) {
        Map<String, String> all = new TreeMap<>();
        addresses.forEach(address -> all.put(address, address));
        Map<String, NodeStatus> nodes = peers.statusOfAll(all, Peers.STATUS_MILLIS / 2, scheduler);
        if (nodes.values().stream().noneMatch(node -> node.format() == StorageFormat.NEWEST)) {
            nodes.forEach(Releases::requireCurrent);
        }
        return nodes.size();
    }

    static void requireCurrent(String address, NodeStatus node) {
        if (isOutdated(node)) {
            throw new NokvException(FailureCode.UNSUPPORTED_VERSION, describeOutdated(address, node));
        }
    }
}
