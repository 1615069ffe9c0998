package io.nokv.fsmeta.grpc.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.SourceHealth.AccessTimes;
import io.nokv.fsmeta.api.SourceScans;
import io.nokv.fsmeta.api.Sources;
import io.nokv.proto.fsmeta.v1.ChangeSourceRequest;
import io.nokv.proto.fsmeta.v1.FindIdentitiesRequest;
import io.nokv.proto.fsmeta.v1.FindIdentitiesResponse;
import io.nokv.proto.fsmeta.v1.SourceHealthInfo;
import io.nokv.proto.fsmeta.v1.SourceInfo;
import io.nokv.proto.fsmeta.v1.SourceScansInfo;
import java.util.List;

/** Converts sources and their changes to and from messages. */
public final class WireSources {
    private WireSources() {}

    public static SourceInfo source(Source source) {
        SourceInfo.Builder out = SourceInfo.newBuilder().setDirectory(source.directory()).setAddress(source.address())
                .setEvents(source.events()).setFollower(source.follower()).setActive(source.isActive())
                .setCaughtUpAtMs(source.caughtUpAtMillis()).setComparedAtMs(source.comparedAtMillis())
                .setProblem(source.problem()).setLastRequest(source.requests().last())
                .setLastCompleteRequest(source.requests().lastComplete()).setServed(source.requests().served())
                .setToken(source.lease().token()).setReports(source.lease().reports()).setMemo(source.lease().memo());
        if (source.scans() != null) {
            out.setScans(scans(source.scans()));
        }
        return (source.health().equals(SourceHealth.UNKNOWN) ? out : out.setHealth(health(source.health()))).build();
    }

    private static SourceHealthInfo health(SourceHealth health) {
        SourceHealthInfo.Builder out = SourceHealthInfo.newBuilder().setLastEventAtMs(health.lastEventAtMillis())
                .setRejectedEvents(health.rejectedEvents()).setRepairedEntries(health.repairedEntries())
                .setAppliedRequest(health.answers().applied()).setComparedRequest(health.answers().compared())
                .setFailedRequest(health.answers().failed());
        if (health.accessTimes() != AccessTimes.UNKNOWN) {
            out.setMaintainsAtime(health.accessTimes() == AccessTimes.MAINTAINED);
        }
        for (SourceHealth.Problem problem : health.problems()) {
            out.addProblemsBuilder().setPath(problem.path()).setMessage(problem.message())
                    .setSinceMs(problem.sinceMillis()).setFailsWaits(problem.failsWaits());
        }
        return out.build();
    }

    private static SourceHealth health(SourceHealthInfo info) {
        AccessTimes known = info.getMaintainsAtime() ? AccessTimes.MAINTAINED : AccessTimes.NOT_MAINTAINED;
        return new SourceHealth(info.getLastEventAtMs(), info.getRejectedEvents(), info.getRepairedEntries(),
                info.hasMaintainsAtime() ? known : AccessTimes.UNKNOWN,
                info.getProblemsList().stream().map(problem -> new SourceHealth.Problem(problem.getPath(),
                        problem.getMessage(), problem.getSinceMs(), problem.getFailsWaits())).toList(),
                new SourceHealth.Answers(info.getAppliedRequest(), info.getComparedRequest(), info.getFailedRequest()));
    }

    public static Source source(SourceInfo info) {
        return new Source(info.getDirectory(), info.getAddress(), info.getEvents(), info.getFollower(),
                info.getActive(), info.getCaughtUpAtMs(), info.getComparedAtMs(), info.getProblem(),
                new Source.Requests(info.getLastRequest(), info.getLastCompleteRequest(), info.getServed()),
                new Source.Lease(info.getToken(), info.getReports(), info.getMemo()),
                info.hasHealth() ? health(info.getHealth()) : SourceHealth.UNKNOWN,
                info.hasScans() ? scans(info.getScans()) : null);
    }

    @SuppressWarnings("IfChainToSwitch") // Java 17 has no patterns in a switch.
    public static ChangeSourceRequest request(String mount, long directory, SourceChange change) {
        ChangeSourceRequest.Builder out = ChangeSourceRequest.newBuilder().setMount(mount).setDirectory(directory);
        if (change instanceof SourceChange.Claim claim) {
            out.getClaimBuilder().setAddress(claim.address()).setEvents(claim.events()).setFollower(claim.follower())
                    .setLeaseMs(claim.leaseMillis());
        } else if (change instanceof SourceChange.Report report) {
            out.getReportBuilder().setToken(report.token()).setLagMs(report.lagMillis())
                    .setComparedMs(report.comparedMillis()).setServed(report.served()).setProblem(report.problem())
                    .setMemo(report.memo()).setRelease(report.releases()).setHealth(health(report.health()))
                    .setProgress(progress(report.progress())).addAllAnswered(report.answered());
        } else if (change instanceof SourceChange.Request request) {
            out.getRequestBuilder().setComplete(request.isComplete());
        } else {
            out.setDrop(ChangeSourceRequest.Drop.getDefaultInstance());
        }
        return out.build();
    }

    public static SourceChange change(ChangeSourceRequest request) {
        ChangeSourceRequest.Claim claim = request.getClaim();
        ChangeSourceRequest.Report report = request.getReport();
        return switch (request.getChangeCase()) {
            case CLAIM ->
                new SourceChange.Claim(claim.getAddress(), claim.getEvents(), claim.getFollower(), claim.getLeaseMs());
            case REPORT -> new SourceChange.Report(report.getToken(), report.getLagMs(), report.getComparedMs(),
                    report.getServed(), report.getProblem(), report.getMemo(), report.getRelease(),
                    report.hasHealth() ? health(report.getHealth()) : SourceHealth.UNKNOWN,
                    progress(report.getProgress()), List.copyOf(report.getAnsweredList()));
            case REQUEST -> new SourceChange.Request(request.getRequest().getComplete());
            case DROP -> new SourceChange.Drop();
            case CHANGE_NOT_SET -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "set one of `claim`, `report`, `request` and `drop`");
        };
    }

    private static SourceScansInfo scans(SourceScans scans) {
        SourceScansInfo.Builder out = SourceScansInfo.newBuilder().setLastWholeRequest(scans.lastWhole())
                .setLastWholeCompleteRequest(scans.lastWholeComplete()).setProgress(progress(scans.progress()));
        for (SourceScans.Subtree each : scans.subtrees()) {
            out.addSubtreesBuilder().setRequest(each.request()).setPath(ByteString.copyFrom(each.path(), ISO_8859_1))
                    .setComplete(each.isComplete()).setAnswered(each.isAnswered());
        }
        return out.build();
    }

    private static SourceScans scans(SourceScansInfo info) {
        return new SourceScans(info.getLastWholeRequest(), info.getLastWholeCompleteRequest(),
                info.getSubtreesList().stream().map(each -> new SourceScans.Subtree(each.getRequest(),
                        each.getPath().toString(ISO_8859_1), each.getComplete(), each.getAnswered())).toList(),
                progress(info.getProgress()));
    }

    private static SourceScansInfo.Progress progress(SourceScans.Progress progress) {
        return SourceScansInfo.Progress.newBuilder().setStartedAtMs(progress.startedAtMillis())
                .setEntries(progress.entries())
                .setQueued(progress.queued()).setCheckpoint(ByteString.copyFrom(progress.checkpoint(), ISO_8859_1))
                .build();
    }

    private static SourceScans.Progress progress(SourceScansInfo.Progress info) {
        return new SourceScans.Progress(info.getStartedAtMs(), info.getEntries(), info.getQueued(),
                info.getCheckpoint().toString(ISO_8859_1));
    }

    public static FindIdentitiesRequest findRequest(String mount, long directory, List<Sources.Identity> identities) {
        FindIdentitiesRequest.Builder out = FindIdentitiesRequest.newBuilder().setMount(mount).setDirectory(directory);
        identities.forEach(each -> out.addIdentitiesBuilder().setInode(each.inode()).setBirthNs(each.birthNs()));
        return out.build();
    }

    public static List<Sources.Identity> identities(FindIdentitiesRequest request) {
        return request.getIdentitiesList().stream()
                .map(each -> new Sources.Identity(each.getInode(), each.getBirthNs())).toList();
    }

    public static FindIdentitiesResponse matches(List<List<Sources.Match>> results) {
        FindIdentitiesResponse.Builder out = FindIdentitiesResponse.newBuilder();
        for (List<Sources.Match> matches : results) {
            FindIdentitiesResponse.Matches.Builder result = out.addResultsBuilder();
            matches.forEach(each -> result.addMatchesBuilder().setPath(ByteString.copyFrom(each.path(), ISO_8859_1))
                    .setEntry(WireValues.entry(each.entry())).setTrashed(each.isTrashed()));
        }
        return out.build();
    }

    public static List<List<Sources.Match>> matches(FindIdentitiesResponse response) {
        return response.getResultsList().stream().map(result -> result.getMatchesList().stream()
                .map(each -> new Sources.Match(each.getPath().toString(ISO_8859_1), WireValues.entry(each.getEntry()),
                        each.getTrashed()))
                .toList()).toList();
    }
}
