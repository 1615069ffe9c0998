package io.nokv.cluster.member;

import java.util.Map;

/** The response to a request to join a cluster. */
public sealed interface JoinResult {
    /**
     * The node is a member.
     *
     * @param members the addresses of all members, by id
     */
    record Admitted(long id, String clusterId, Map<Long, String> members, int format) implements JoinResult {}

    /** The cluster will not admit this node. */
    record Rejected(String reason) implements JoinResult {}

    /** The cluster may admit this node later. */
    record Deferred(String reason) implements JoinResult {}

    /** The request has reached no coordinator, or its response was lost. */
    record Unavailable(String reason) implements JoinResult {}
}
