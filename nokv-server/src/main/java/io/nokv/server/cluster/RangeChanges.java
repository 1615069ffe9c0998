package io.nokv.server.cluster;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.runtime.MountRegions;
import io.nokv.proto.cluster.v1.Member;
import io.nokv.proto.cluster.v1.MemberRole;
import io.nokv.proto.cluster.v1.MergeRegionRequest;
import io.nokv.proto.cluster.v1.SplitMountRequest;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.TopologyOutcome;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits and merges regions: the node that leads the region does it, whoever is asked. A StatusRuntimeException says why it did not happen. */
final class RangeChanges {
    private static final long PATIENCE_NANOS = 15_000_000_000L;
    private static final long RETRY_NANOS = 50_000_000L;

    private final ClusterService.Host host;
    private final Nodes nodes;
    private final Scheduler scheduler;

    RangeChanges(ClusterService.Host host, Nodes nodes, Scheduler scheduler) {
        this.host = host;
        this.nodes = nodes;
        this.scheduler = scheduler;
    }

    /** Gives a mount a region of its own, and returns its id. */
    long split(String mount, boolean isPassedOn) {
        return patiently(isPassedOn, regions -> {
            long number = regions.number(mount);
            RegionDescriptor region = regions.regionOf(mount, number);
            String leader = isPassedOn ? null : regions.leaderAddress(region.id());
            if (leader != null) {
                return nodes.at(leader, ClusterService.CALL_MILLIS)
                        .splitMount(SplitMountRequest.newBuilder().setMount(mount).setPassedOn(true).build())
                        .getRegionId();
            }
            List<byte[]> cuts = MountRegions.cuts(region.range(), number);
            if (!cuts.isEmpty()) {
                require(regions.leaderships().cut(region.id(), cuts),
                        "the region of mount " + mount, "cut");
            }
            return regions.regionOf(mount, number).id();
        });
    }

    /** Merges a region into the one before it, and returns the id of that. */
    long merge(long id, boolean isPassedOn) {
        return patiently(isPassedOn, regions -> {
            RegionDescriptor successor = regions.successor(id);
            if (successor != null) {
                return successor.id();
            }
            RegionDescriptor region = regions.all().stream().filter(one -> one.id() == id).findFirst()
                    .orElseThrow(() -> refusal("there is no region " + id));
            if (id == NodeRegions.FIRST) {
                throw refusal("region " + id + " is the first: a region is merged into the one before it");
            }
            String leader = isPassedOn ? null : regions.leaderAddress(id);
            if (leader != null) {
                return nodes.at(leader, ClusterService.CALL_MILLIS)
                        .mergeRegion(MergeRegionRequest.newBuilder().setRegionId(id).setPassedOn(true).build())
                        .getRegionId();
            }
            requireMergeable();
            long target = regions.all().stream().filter(one -> Arrays.equals(one.range().to(), region.range().from()))
                    .findFirst()
                    .orElseThrow(() -> new NokvException(FailureCode.OVERLOADED,
                            "the region before region " + id + " has just changed"))
                    .id();
            require(regions.leaderships().merge(id, target), "region " + id, "merged");
            return target;
        });
    }

    private long patiently(boolean isPassedOn, ToLongFunction<NodeRegions> change) {
        long end = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            String why;
            try {
                NodeRegions regions = host.regions();
                if (regions != null) {
                    return change.applyAsLong(regions);
                }
                why = "this node does not take part yet";
            } catch (NamespaceException e) {
                if (e.reason() != Reason.OVERLOADED) {
                    throw refusal(e.getMessage());
                }
                why = e.getMessage();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                    throw e;
                }
                why = e.getStatus().getDescription();
            } catch (NokvException e) {
                why = e.getMessage();
            }
            if (isPassedOn || host.isClosing() || System.nanoTime() - end > 0) {
                throw Status.UNAVAILABLE.withDescription(why).asRuntimeException();
            }
            scheduler.pause(RETRY_NANOS);
        }
    }

    /** OVERLOADED when it did not happen, and may when it is tried again. */
    private static void require(TopologyOutcome outcome, String region, String changed) {
        if (outcome instanceof TopologyOutcome.Rejected) {
            throw refusal(reason(outcome, region, changed));
        }
        if (!(outcome instanceof TopologyOutcome.Done)) {
            throw new NokvException(FailureCode.OVERLOADED, reason(outcome, region, changed));
        }
    }

    /** Why {@code region} was not {@code changed}, as in "cut", for people. */
    static String reason(TopologyOutcome outcome, String region, String changed) {
        String cannot = region + " cannot be " + changed;
        return switch (outcome) {
            case TopologyOutcome.Done _ -> region + " is " + changed;
            case TopologyOutcome.Rejected(String why) -> region + " was not " + changed + ": " + why;
            case TopologyOutcome.Unknown(String why) ->
                "it is not known whether " + region + " was " + changed + ": " + why;
            case TopologyOutcome.Refused(RegionRefusal why) -> switch (why) {
                case RegionRefusal.NotLeader _,RegionRefusal.RegionNotFound _ -> "no node leads " + region;
                case RegionRefusal.EpochMismatch _,RegionRefusal.KeyNotInRegion _ -> region + " has just changed";
                case RegionRefusal.Overloaded(_, String what) -> cannot + " yet: " + what;
                case RegionRefusal.Degraded(_, String what) -> cannot + ": its replica is damaged: " + what;
                case RegionRefusal.Frozen _ -> cannot + " yet: it is being merged";
            };
        };
    }

    /** The region refuses everything until each of its replicas has heard of the merge. */
    private void requireMergeable() {
        for (Member member : host.members().getMembersList()) {
            if (member.getRole() == MemberRole.MEMBER_ROLE_LEARNER
                    || member.getRole() == MemberRole.MEMBER_ROLE_CHANGING) {
                throw new NokvException(FailureCode.OVERLOADED,
                        "node " + member.getId() + " is joining or leaving; ask again when that is over");
            }
        }
    }

    private static StatusRuntimeException refusal(String why) {
        return Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
    }
}
