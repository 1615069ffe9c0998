package io.nokv.server.cli.cluster;

import com.google.protobuf.ByteString;
import io.nokv.proto.cluster.v1.ListOperatorsRequest;
import io.nokv.proto.cluster.v1.ListOperatorsResponse;
import io.nokv.proto.cluster.v1.ListRegionsRequest;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.Region;
import io.nokv.proto.cluster.v1.SetSchedulingRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.server.cli.support.ByteSize;
import io.nokv.server.cli.support.CommandFailure;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.server.cli.support.Millis;
import io.nokv.server.cli.support.NamespacePath;
import io.nokv.server.cli.support.Table;
import io.nokv.server.cli.support.Terminal;
import io.nokv.server.config.Units;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code nokv cluster} about regions. They ask any node. */
final class RegionCommands {
    private RegionCommands() {}

    /** Returns null if there is no coordinator to tell. */
    private static String health(Region region) {
        return switch (region.getHealth()) {
            case REGION_HEALTH_HEALTHY -> "healthy";
            case REGION_HEALTH_UNDER_REPLICATED -> "under-replicated";
            case REGION_HEALTH_UNAVAILABLE -> "unavailable";
            default -> null;
        };
    }

    @Command(name = "regions", description = "Lists the regions with their start, replicas, leader, size and load.", footer = {
            "", "Example: nokv cluster regions --addr 10.0.0.1:7300"})
    static final class Regions extends MemberCommands.OnMembers {
        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        Regions(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            Table table = new Table("region", "leader", "term", "replicas", "mounts", "starts_at", "health", "bytes",
                    "commits_per_second", "reads_per_second", "hot_directory", "moving_to");
            for (Region region : ask(node -> node.listRegions(ListRegionsRequest.getDefaultInstance()))
                    .getRegionsList()) {
                table.row(region.getId(), region.getLeaderId() == 0 ? null : region.getLeaderId(), region.getTerm(),
                        region.getMembersList().stream().map(String::valueOf).collect(Collectors.joining(",")),
                        String.join(",", region.getMountsList()),
                        region.getStart().isEmpty() ? null : region.getStart(),
                        health(region), region.getBytes(), region.getCommitsPerSecond(), region.getReadsPerSecond(),
                        region.getHotDirectory().isEmpty() ? null : region.getHotDirectory(),
                        region.getIncomingCount() == 0
                                ? null
                                : region.getIncomingList().stream().map(String::valueOf)
                                        .collect(Collectors.joining(",")));
            }
            table.print(terminal.out(), json);
            return ExitCode.OK;
        }
    }

    @Command(name = "split", description = {
            "Starts a new region at a mount or directory.",
            "Another node can then lead that region. The split keeps a directory's entries together, "
                    + "but its subdirectories can be in any region of the mount. The cluster never removes this "
                    + "boundary automatically."}, footer = {
                            "", "Example: nokv cluster split training:/images --addr 10.0.0.1:7300"})
    static final class Split extends MemberCommands.OnMembers {
        @Parameters(paramLabel = "MOUNT[:/PATH]", description = "The mount, or a directory in it, such as training:/images.")
        private String place;

        Split(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            int colon = place.indexOf(':');
            SplitMountRequest.Builder request = SplitMountRequest.newBuilder()
                    .setMount(colon < 0 ? place : place.substring(0, colon));
            if (colon >= 0) {
                request.setPath(ByteString.copyFrom(NamespacePath.bytes(place.substring(colon + 1))));
            }
            long region = askUntilDone(node -> node.splitMount(request.build())).getRegionId();
            terminal.out().println(
                    colon < 0
                            ? "mount " + place + " has region " + region
                            : place + " is the start of region " + region);
            return ExitCode.OK;
        }
    }

    @Command(name = "merge", description = {
            "Merges a region into the preceding region.",
            "The preceding region is the one that nokv cluster regions lists before it. The replicas "
                    + "first move to the nodes of that region. Every node with a replica of either region must "
                    + "be reachable."}, footer = {"",
                            "Example: nokv cluster merge 201326592412345 --addr 10.0.0.1:7300"})
    static final class Merge extends MemberCommands.OnMembers {
        @Parameters(paramLabel = "REGION", description = "The region ID, as shown by nokv cluster regions.")
        private long region;

        Merge(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            long into = askUntilDone(
                    node -> node.mergeRegion(MergeRegionRequest.newBuilder().setRegionId(region).build()))
                    .getRegionId();
            terminal.out().println("region " + region + " was merged into region " + into);
            return ExitCode.OK;
        }
    }

    @Command(name = "operators", description = "Lists pending and recent region operations, and configures scheduling.", footer = {
            "",
            "Example: nokv cluster operators --pause --addr 10.0.0.1:7300"})
    static final class Operators extends MemberCommands.OnMembers {
        @Option(names = "--json", description = "Prints JSON instead of a table.")
        private boolean json;

        @Option(names = "--pause", description = "Pauses automatic balancing, splits and merges until --resume. Lost replicas are still "
                + "restored.")
        private boolean pause;

        @Option(names = "--cancel", paramLabel = "OPERATOR", description = "Cancels one automatic operator until --resume, such as balance-leader:REGION. It must be of a kind that can be "
                + "paused.")
        private String cancel;

        @Option(names = "--resume", description = "Ends the pause and all cancellations.")
        private boolean resume;

        @Option(names = "--split-above", paramLabel = "COMMITS", description = "The load above which a region may be split, in commits per second, where eight reads "
                + "count as one commit. 0 disables splits by load. Default for a new cluster: 500.")
        private Integer splitAbove;

        @Option(names = "--split-needs-idle-cpu", paramLabel = "BOOLEAN", arity = "1", description = "Whether a region with a replica on every node is split by load only if another node has "
                + "idle CPU: true or false. Default for a new cluster: true.")
        private Boolean splitNeedsIdleCpu;

        @Option(names = "--replicas", paramLabel = "N", converter = ReplicaCount.class, description = "The replication factor: 3 to 7, or all.")
        private Integer replicas;

        @Option(names = "--region-size", paramLabel = "SIZE", converter = ByteSize.class, description = "The size above which a region is split, 64K to 1T, or 0 to disable splits and merges by size. On small disks, "
                + "regions split earlier: at 1/32 of the smallest disk, or at 16 MiB if that is more. Adjacent regions are merged if "
                + "together they have at most an eighth of this size. Default for a new cluster: 256M.")
        private Long regionBytes;

        @Option(names = "--merge-after", paramLabel = "TIME", converter = Millis.class, description = "How long small adjacent regions must have little load before they are merged. Default for a new cluster: 10min.")
        private Long mergeAfterMillis;

        @Option(names = "--max-moves", paramLabel = "N", description = "The number of replicas that a node sends, and the number that it receives, at one time: "
                + "1 to 64. Default for a new cluster: 4.")
        private Integer maxMoves;

        @Option(names = "--restore-after", paramLabel = "TIME", converter = Millis.class, description = "How long a node must be unreachable before its replicas are restored on other nodes. "
                + "Default for a new cluster: 5min.")
        private Long restoreAfterMillis;

        Operators(Terminal terminal) {
            super(terminal);
        }

        @Override
        public Integer call() {
            if (pause && resume) {
                throw new CommandFailure(ExitCode.USAGE, "--pause and --resume cannot be used together");
            }
            SetSchedulingRequest request = request();
            if (!request.equals(SetSchedulingRequest.getDefaultInstance())) {
                ask(node -> node.setScheduling(request));
            }
            ListOperatorsResponse all = ask(node -> node.listOperators(ListOperatorsRequest.getDefaultInstance()));
            if (splitNeedsIdleCpu != null && !all.hasSplitNeedsIdleCpu()) {
                throw new CommandFailure(ExitCode.FAILED,
                        "--split-needs-idle-cpu was not applied, because the cluster's "
                                + "leader runs an earlier release; repeat the command when all nodes are upgraded");
            }
            Table table = new Table("operator", "state", "since", "what");
            all.getOperatorsList().forEach(one -> table.row(one.getId(), one.getState(),
                    Instant.ofEpochSecond(one.getSinceMillis() / 1_000).toString(), one.getWhat()));
            table.print(terminal.out(), json);
            if (!json) {
                terminal.out().println((all.getPaused() ? "Scheduling is paused. " : "Scheduling runs. ")
                        + (all.getSplitAbove() == 0
                                ? "Hot regions are not split."
                                : "Regions are split above " + all.getSplitAbove() + " commits per second."));
                terminal.out().println("Settings: --replicas " + (all.getReplicas() == 0 ? "all" : all.getReplicas())
                        + " --region-size " + Units.showBytes(all.getRegionBytes()).replace(" ", "") + " --merge-after "
                        + Units.showMillis(all.getMergeAfterMillis()).replace(" ", "") + " --max-moves "
                        + all.getMaxMoves() + " --restore-after "
                        + Units.showMillis(all.getRestoreAfterMillis()).replace(" ", "")
                        + (all.hasSplitNeedsIdleCpu() ? " --split-needs-idle-cpu " + all.getSplitNeedsIdleCpu() : ""));
            }
            return ExitCode.OK;
        }

        private SetSchedulingRequest request() {
            SetSchedulingRequest.Builder request = SetSchedulingRequest.newBuilder()
                    .setCancel(cancel == null ? "" : cancel);
            if (pause || resume) {
                request.setPaused(pause);
            }
            Optional.ofNullable(splitAbove).ifPresent(request::setSplitAbove);
            Optional.ofNullable(splitNeedsIdleCpu).ifPresent(request::setSplitNeedsIdleCpu);
            Optional.ofNullable(replicas).ifPresent(request::setReplicas);
            Optional.ofNullable(regionBytes).ifPresent(request::setRegionBytes);
            Optional.ofNullable(mergeAfterMillis).ifPresent(request::setMergeAfterMillis);
            Optional.ofNullable(maxMoves).ifPresent(request::setMaxMoves);
            Optional.ofNullable(restoreAfterMillis).ifPresent(request::setRestoreAfterMillis);
            return request.build();
        }
    }
}
