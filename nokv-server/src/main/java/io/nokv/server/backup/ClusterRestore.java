package io.nokv.server.backup;

import io.nokv.base.error.NokvException;
import io.nokv.base.system.SystemEntropy;
import io.nokv.cluster.recovery.RestoreLayout;
import io.nokv.kv.backup.BackupReader;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.server.config.ClusterSection;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.server.database.DirectoryRestore;
import java.nio.file.Path;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Restores one node's share of a backup into a data directory. {@link RestoreLayout} decides what that share is. */
public final class ClusterRestore {

    /**
     * The result on one node.
     *
     * @param replicas the number of regions that it holds
     */
    public record Share(String cluster, int replicas, int regions) {}

    private ClusterRestore() {}

    /**
     * Makes the empty {@code directory} that of the node which {@code config} describes.
     *
     * @param verify receives the layers of the node's share before anything is written
     * @throws NokvException INVALID_ARGUMENT if the configuration names no members, or the directory is not empty
     */
    public static Share run(BackupReader backup, String directoryLayout, Path directory, NokvConfig config,
            Consumer<Set<String>> verify, Runnable restoreBlobs) {
        ClusterSection section = config.cluster();
        SortedMap<Long, String> members = section.membersById();
        long node = section.node();
        String address = members.get(node);
        if (section.isGateway()) {
            throw NokvException.invalid(
                    "--as-node requires the configuration of a node that stores data, not that of a gateway");
        }
        if (address == null) {
            throw NokvException.invalid(
                    "--as-node requires the configuration of a cluster node; set \"cluster.node\", and list that "
                            + "node in \"cluster.members\"");
        }
        RestoreLayout layout = RestoreLayout.of(backup, members);
        verify.accept(backup.layersOf(layout.regionsOf(node).stream().map(RegionDescriptor::range).toList()));
        DirectoryRestore.asNode(directory, directoryLayout, DatabaseOptions.of(config),
                engine -> {
                    restoreBlobs.run();
                    layout.fill(node, engine);
                },
                files -> layout.writeIdentity(node, new SystemEntropy(), files));
        return new Share(layout.cluster(), layout.regionsOf(node).size(), layout.regions().size());
    }
}
