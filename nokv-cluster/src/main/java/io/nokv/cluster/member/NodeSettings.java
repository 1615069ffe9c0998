package io.nokv.cluster.member;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's configuration that says where it begins. A data directory that has taken part knows its cluster itself.
 *
 * @param node the id of this node; 0 if the data directory or the cluster determines it
 * @param members the addresses of the founders, by id; they override the stored addresses
 * @param address where the other nodes reach this one; null if that is not configured
 * @param defaultAddress the address of a node for which none is configured or stored
 * @param join the addresses of nodes whose cluster an empty data directory joins
 * @param isSpare whether it joins as a node that only votes once it replaces a lost one
 */
public record NodeSettings(long node, SortedMap<Long, String> members, @Nullable String address,
        String defaultAddress, List<String> join, boolean isSpare) {
    /** Returns the configured address of this node, or {@code usual} if there is none. */
    String addressOr(String usual) {
        return address != null ? address : members.getOrDefault(node, usual);
    }

    /** Returns whether nothing in the configuration mentions a cluster. */
    boolean isAlone() {
        return members.isEmpty() && address == null && join.isEmpty();
    }
}
