package io.nokv.cluster.member;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state that a node reports to the other nodes.
 *
 * @param protocol its version of the protocol between nodes; see {@link Releases}
 * @param format the {@linkplain DirectoryFormat#marked format of its data directory}; 0 before release 0.8.0
 * @param clusterId empty while the node does not know its cluster
 * @param directoryId the id of its data directory
 * @param leaderId the leader of the root region; 0 if the node knows none
 * @param problem why the node does not count towards a majority; empty if it does
 * @param progress how far its own data directory and those of its peers have come, by directory id; see {@link DirectoryProgress}
 * @param migration null unless the node waits in a {@link ClusterMigration}, and takes no part yet
 */
public record NodeStatus(long id, int protocol, int format, String clusterId, String directoryId, long leaderId,
        String problem,
        Map<String, DirectoryProgress.Mark> progress, @Nullable KnownMembers migration) {
    public boolean isMigrating() {
        return migration != null;
    }
}
