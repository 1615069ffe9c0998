package io.nokv.base.error;

/** The failure of a call on a node that is cut off from its cluster, or is stopping. Nothing happened; the client should use another node. */
public final class NodeIsolated extends NokvException {
    public static final String MESSAGE = "this node cannot reach the leader or a majority of its cluster";
    private static final long serialVersionUID = 1L;

    public NodeIsolated() {
        super(FailureCode.OVERLOADED, MESSAGE);
    }
}
