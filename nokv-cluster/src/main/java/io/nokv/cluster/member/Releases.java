package io.nokv.cluster.member;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.Scheduler;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps nodes apart whose protocols differ. Releases 0.1.0 and 0.2.0 name none: they commit over regions and issue versions in another way, so all
 * their nodes stop before the first one is upgraded.
 */
public final class Releases {
    /** The protocol between nodes that this release speaks. It has the number of the storage format. */
    public static final int PROTOCOL = StorageFormat.NEWEST;
    /** That of release 0.3.0, with which this one can run until a {@linkplain FormatActivation later format is active}. */
    public static final int OLDEST_PROTOCOL = StorageFormat.OLDEST_SERVED;
    static final String UPGRADE = "runs release 0.2.0 or earlier; stop all nodes, then start each with the new release";

    private Releases() {}

    static boolean isOlder(NodeStatus node) {
        return node.protocol() < OLDEST_PROTOCOL;
    }

    /** UNSUPPORTED_VERSION if a node of an earlier release answers at one of {@code addresses}. */
    public static void requireNoOlder(Peers peers, Collection<String> addresses, Scheduler scheduler) {
        Map<String, String> all = new TreeMap<>();
        addresses.forEach(address -> all.put(address, address));
        peers.statusOfAll(all, Peers.STATUS_MILLIS / 2, scheduler).forEach((address, node) -> {
            if (isOlder(node)) {
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                        "the node at " + address + " " + UPGRADE + ". This node's data is unchanged");
            }
        });
    }
}
