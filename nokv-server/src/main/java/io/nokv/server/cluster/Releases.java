package io.nokv.server.cluster;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.proto.cluster.v1.Node;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Keeps nodes apart whose protocols differ. Releases 0.1.0 and 0.2.0 name none: they commit over regions and issue versions in another way, so all
 * their nodes stop before the first one is upgraded.
 */
final class Releases {
    /** The protocol between nodes that this release speaks. */
    static final int PROTOCOL = 3;
    static final String UPGRADE = "runs release 0.2.0 or earlier; stop all nodes, then start each with the new release";

    private Releases() {}

    static boolean isOlder(@Nullable Node node) {
        return node != null && node.getProtocol() < PROTOCOL;
    }

    /** UNSUPPORTED_VERSION if a node of an earlier release answers at one of {@code addresses}. */
    static void requireNoOlder(Nodes nodes, Collection<String> addresses) {
        nodes.askAllBriefly(addresses).forEach((address, node) -> {
            if (isOlder(node)) {
                throw new NokvException(FailureCode.UNSUPPORTED_VERSION,
                        "the node at " + address + " " + UPGRADE + ". This node's data is unchanged");
            }
        });
    }
}
