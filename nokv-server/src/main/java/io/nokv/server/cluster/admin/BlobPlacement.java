package io.nokv.server.cluster.admin;

import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.Mount;
import io.nokv.proto.cluster.v1.GetNodeRequest;
import io.nokv.proto.cluster.v1.Node;
import io.nokv.server.blobs.OpenStore;
import io.nokv.server.cluster.transport.Nodes;
import io.nokv.server.database.BlobDirectories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The check for mounts whose bytes depend on single nodes. A cluster replicates no blobs. */
public final class BlobPlacement {
    private static final long ANSWER_SECONDS = 5;

    private BlobPlacement() {}

    /** Adds this node's view of the blob directories to its description. */
    static Node describe(Node node, List<Mount> mounts, Path data) {
        Node.Builder out = node.toBuilder();
        for (Mount mount : mounts) {
            BlobMove.Store store = BlobMove.Store.of(mount.storage());
            if (mount.state() == Mount.State.RETIRED || store.url().isEmpty() || store.isBucket()) {
                continue;
            }
            Path directory = OpenStore.directory(store.url());
            if (!Files.isDirectory(directory)) {
                out.addAbsentBlobStores(mount.name());
                continue;
            }
            out.addPresentBlobStores(mount.name());
            if (BlobDirectories.isBeside(data, directory)) {
                out.addLocalBlobStores(mount.name());
            }
        }
        return out.build();
    }

    /** Queries the nodes, and returns a sentence about each mount whose store they do not all share. */
    public static List<String> findings(Nodes nodes, Map<Long, String> addresses) {
        Map<Long, Node> answers = nodes.askAll(addresses,
                node -> node.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                        .getNode(GetNodeRequest.newBuilder().setWithBlobStores(true).build()));
        return findings(answers.values().stream().filter(Objects::nonNull).toList());
    }

    static List<String> findings(List<Node> nodes) {
        List<String> lines = new ArrayList<>();
        for (String mount : nodes.stream().flatMap(
                node -> Stream.concat(node.getLocalBlobStoresList().stream(), node.getAbsentBlobStoresList().stream()))
                .distinct().sorted().toList()) {
            String local = ids(nodes, node -> node.getLocalBlobStoresList().contains(mount));
            String holders = local.isEmpty()
                    ? ids(nodes, node -> node.getPresentBlobStoresList().contains(mount))
                    : local;
            lines.add("The bytes of mount " + mount + (holders.isEmpty()
                    ? " are in a directory that none of the responding nodes has."
                    : " depend on " + holders + ": its blob store is a directory there, which the cluster does not "
                            + "replicate. Move them to a bucket with nokv blobs move."));
        }
        return lines;
    }

    private static String ids(List<Node> nodes, Predicate<Node> matches) {
        return nodes.stream().filter(matches).map(node -> "node " + node.getId()).collect(Collectors.joining(" and "));
    }
}
