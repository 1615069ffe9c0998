package io.nokv.sim.cluster;

import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.cluster.member.ClusterIds;
import io.nokv.cluster.member.JoinResult;
import io.nokv.cluster.member.NodeFiles;
import io.nokv.cluster.member.NodeIdentity;
import io.nokv.cluster.member.NodeStatus;
import io.nokv.cluster.recovery.RecoveryPlan;

/** Mistakes in joining, fencing and recovery. As those of {@link PlantedBug}, each is made at a port of the production classes. */
enum LifeCycleBug {
    NONE,
    /** A node with an empty disk takes its old id although the coordinator has rejected it. */
    REJECTIONS_ARE_IGNORED {
        @Override
        JoinResult joined(JoinResult right, NodeIdentity node, String clusterId) {
            return right instanceof JoinResult.Rejected
                    ? new JoinResult.Admitted(node.node(), clusterId, node.members(), 0)
                    : right;
        }
    },
    /** A founder does not notice that another initial member has a cluster already. */
    FOUNDERS_OVERLOOK_CLUSTERS {
        @Override
        NodeStatus status(NodeStatus right, String ownCluster) {
            return ownCluster.isEmpty() ? inCluster(right, "") : right;
        }
    },
    /** A node takes the cluster that has replaced its own for an unrelated one. */
    SUCCESSORS_LOOK_UNRELATED {
        @Override
        NodeStatus status(NodeStatus right, String ownCluster) {
            return ClusterIds.replaces(right.clusterId(), ownCluster) ? inCluster(right, "unrelated") : right;
        }
    },
    /** A fenced node stops, but does not remember that at its next start. */
    FENCES_ARE_FORGOTTEN {
        @Override
        Vfs files(Vfs right) {
            return new ForwardingVfs(right) {
                @Override
                public boolean exists(String path) {
                    return !path.equals(NodeFiles.FENCED) && below.exists(path);
                }
            };
        }
    },
    /** The survivors are not rolled back to a version that all of them have. */
    SURVIVORS_ARE_NOT_CUT {
        @Override
        RecoveryPlan plan(RecoveryPlan right) {
            return new RecoveryPlan(right.cluster(), true, right.survivors());
        }
    },
    /** A recovery installs the new identity, but leaves the old engine in place. */
    ENGINES_ARE_NOT_SWAPPED {
        @Override
        Vfs files(Vfs right) {
            return new ForwardingVfs(right) {
                @Override
                public void rename(String from, String to) {
                    if (!from.equals(NodeFiles.ENGINE) && !to.equals(NodeFiles.ENGINE)) {
                        below.rename(from, to);
                    }
                }
            };
        }
    };

    /** Returns the response that {@code node} gets from a member of the cluster {@code clusterId}. */
    JoinResult joined(JoinResult right, NodeIdentity node, String clusterId) {
        return right;
    }

    /** Returns the status that a node of {@code ownCluster} receives. */
    NodeStatus status(NodeStatus right, String ownCluster) {
        return right;
    }

    Vfs files(Vfs right) {
        return right;
    }

    RecoveryPlan plan(RecoveryPlan right) {
        return right;
    }

    private static NodeStatus inCluster(NodeStatus status, String clusterId) {
        return new NodeStatus(status.id(), status.protocol(), status.format(), clusterId, status.directoryId(),
                status.leaderId(),
                status.problem(), status.progress(), status.migration());
    }
}
