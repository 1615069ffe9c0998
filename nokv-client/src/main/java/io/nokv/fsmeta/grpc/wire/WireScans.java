package io.nokv.fsmeta.grpc.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.proto.fsmeta.v1.FindIdentitiesRequest;
import io.nokv.proto.fsmeta.v1.ImportInfo;
import io.nokv.proto.fsmeta.v1.KeptAttributesInfo;
import io.nokv.proto.fsmeta.v1.ListImportsResponse;
import io.nokv.proto.fsmeta.v1.RecordScanRequest;
import io.nokv.proto.fsmeta.v1.RecordScanResponse;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Converts the steps of scans and the recorded sources to and from messages. */
public final class WireScans {
    private static final long MAX_LISTED_PATH_CHARS = 1 << 20;

    private WireScans() {}

    /** Returns the constant for one of a message, which has a prefix such as {@code KIND_}. */
    static <T extends Enum<T>> T constant(Class<T> type, Enum<?> given) {
        String name = given.name().substring(given.name().indexOf('_') + 1);
        return Stream.of(type.getEnumConstants()).filter(each -> each.name().equals(name)).findFirst()
                .orElseThrow(() -> new NamespaceException(Reason.INVALID_ARGUMENT,
                        "invalid " + type.getSimpleName() + " in a message: " + given.name()));
    }

    private static ImportInfo.Kind kind(Import.Kind kind) {
        return ImportInfo.Kind.valueOf("KIND_" + kind.name());
    }

    private static FindIdentitiesRequest.Identity identity(Sources.Identity identity) {
        return FindIdentitiesRequest.Identity.newBuilder().setInode(identity.inode()).setBirthNs(identity.birthNs())
                .build();
    }

    private static Sources.Identity identity(FindIdentitiesRequest.Identity identity) {
        return new Sources.Identity(identity.getInode(), identity.getBirthNs());
    }

    private static ImportInfo.Coverage.Builder coverage(Import.Coverage of) {
        ImportInfo.Coverage.Builder out = ImportInfo.Coverage.newBuilder().setStartedAtMs(of.startedAtMillis())
                .setEntries(of.entries()).setStaleEntries(of.staleEntries())
                .setUnreadDirectories(of.unreadDirectories())
                .addAllUnreadPaths(of.unreadPaths()).setCapacityBytes(of.capacityBytes()).setFreeBytes(of.freeBytes());
        if (of.rejectedKeys() != Import.Coverage.UNKNOWN) {
            out.setRejectedKeys(of.rejectedKeys());
        }
        if (of.noncurrentBytes() != Import.Coverage.UNKNOWN) {
            out.setNoncurrentBytes(of.noncurrentBytes());
        }
        return of.accessTimes() == SourceHealth.AccessTimes.UNKNOWN
                ? out
                : out.setMaintainsAtime(of.accessTimes() == SourceHealth.AccessTimes.MAINTAINED);
    }

    private static Import.Coverage coverage(ImportInfo.Coverage info) {
        SourceHealth.AccessTimes known = info.getMaintainsAtime()
                ? SourceHealth.AccessTimes.MAINTAINED
                : SourceHealth.AccessTimes.NOT_MAINTAINED;
        return new Import.Coverage(info.getStartedAtMs(), info.getEntries(), info.getStaleEntries(),
                info.getUnreadDirectories(), info.getUnreadPathsList(), info.getCapacityBytes(), info.getFreeBytes(),
                info.hasMaintainsAtime() ? known : SourceHealth.AccessTimes.UNKNOWN,
                info.hasRejectedKeys() ? info.getRejectedKeys() : Import.Coverage.UNKNOWN,
                info.hasNoncurrentBytes() ? info.getNoncurrentBytes() : Import.Coverage.UNKNOWN);
    }

    private static RecordScanRequest.Exclusions exclusions(ScanExclusions exclusions) {
        RecordScanRequest.Exclusions.Builder out = RecordScanRequest.Exclusions.newBuilder()
                .setOneFileSystem(exclusions.oneFileSystem());
        exclusions.rules().forEach(rule -> out.addRulesBuilder().setPath(rule.path()).setPattern(rule.pattern()));
        return out.build();
    }

    private static ScanExclusions exclusions(RecordScanRequest.Exclusions message) {
        return new ScanExclusions(message.getRulesList().stream()
                .map(rule -> new ScanExclusions.Rule(rule.getPath(), rule.getPattern())).toList(),
                message.getOneFileSystem());
    }

    public static ListImportsResponse imports(List<Import> imports) {
        ListImportsResponse.Builder out = ListImportsResponse.newBuilder();
        long chars = 0;
        for (Import each : imports) {
            chars += each.coverage().unreadPaths().stream().mapToLong(String::length).sum();
            ImportInfo.Coverage.Builder coverage = coverage(each.coverage());
            out.addImportsBuilder().setNumber(each.number()).setDirectory(each.directory()).setAddress(each.address())
                    .setKind(kind(each.kind())).setStartedAtMs(each.startedAtMillis()).setHost(each.host())
                    .setCoverage(chars > MAX_LISTED_PATH_CHARS ? coverage.clearUnreadPaths() : coverage);
        }
        return out.build();
    }

    public static List<Import> imports(ListImportsResponse response) {
        return response.getImportsList().stream().map(info -> new Import(info.getNumber(), info.getDirectory(),
                info.getAddress(), constant(Import.Kind.class, info.getKind()), info.getStartedAtMs(),
                coverage(info.getCoverage()), info.getHost())).toList();
    }

    public static RecordScanRequest request(String mount, long directory, ScanStep step) {
        RecordScanRequest.Builder out = RecordScanRequest.newBuilder().setMount(mount).setDirectory(directory);
        if (step instanceof ScanStep.Begin begin) {
            out.getBeginBuilder().setAddress(begin.address()).setKind(kind(begin.kind())).setTop(identity(begin.top()))
                    .setDeletes(begin.deletes()).setMirrors(begin.mirrors()).setDryRun(begin.isDryRun())
                    .setExclusions(exclusions(begin.exclusions())).setAlias(begin.alias())
                    .setInstance(begin.instance()).setReplaces(begin.replaces()).setStandsAlone(begin.standsAlone());
        }
        if (step instanceof ScanStep.Compare compare) {
            RecordScanRequest.Compare.Builder listings = out.getCompareBuilder();
            compare.listings().forEach(each -> listings.addDirectoriesBuilder().setInode(each.directory())
                    .setEntries(each.entries()).setDigest(each.digest()));
        }
        if (step instanceof ScanStep.Finish finish) {
            out.getFinishBuilder().setNumber(finish.number()).setCoverage(coverage(finish.coverage()));
        }
        if (step instanceof ScanStep.Keep keep) {
            RecordScanRequest.Keep.Builder kept = out.getKeepBuilder().setOnlyGrants(keep.onlyGrants())
                    .addAllImported(bytes(keep.imported()));
            keep.departures().forEach(each -> kept.addDeparturesBuilder()
                    .setPath(ByteString.copyFrom(each.path(), ISO_8859_1)).setInode(each.inode())
                    .setFate(WireKeptAttributes.fate(each.fate())).addAllNames(bytes(each.names())).setHeir(each.heir())
                    .setNotBeforeMs(each.notBeforeMillis()));
        }
        if (step instanceof ScanStep.Release release) {
            out.getReleaseBuilder().addAllSettled(messages(release.settled()))
                    .addAllDecided(messages(release.decided()));
        }
        if (step instanceof ScanStep.SuspendGrants suspend) {
            out.setSuspendGrants(suspend.directory());
        }
        if (step instanceof ScanStep.Drop drop) {
            out.setDrop(drop.number());
        }
        if (step instanceof ScanStep.SettleGrants) {
            out.setSettleGrants(RecordScanRequest.SettleGrants.getDefaultInstance());
        }
        return out.build();
    }

    public static ScanStep step(RecordScanRequest request) {
        RecordScanRequest.Begin begin = request.getBegin();
        RecordScanRequest.Keep keep = request.getKeep();
        return switch (request.getStepCase()) {
            case BEGIN -> new ScanStep.Begin(begin.getAddress(), constant(Import.Kind.class, begin.getKind()),
                    identity(begin.getTop()), begin.getDeletes(), begin.getMirrors(), begin.getDryRun(),
                    exclusions(begin.getExclusions()), begin.getAlias(), begin.getInstance(), begin.getReplaces(),
                    begin.getStandsAlone());
            case COMPARE -> new ScanStep.Compare(request.getCompare().getDirectoriesList().stream()
                    .map(each -> new ScanStep.Listing(each.getInode(), each.getEntries(), each.getDigest())).toList());
            case FINISH ->
                new ScanStep.Finish(request.getFinish().getNumber(), coverage(request.getFinish().getCoverage()));
            case KEEP -> new ScanStep.Keep(keep.getDeparturesList().stream()
                    .map(each -> new ScanStep.Departure(each.getPath().toString(ISO_8859_1), each.getInode(),
                            constant(KeptAttributes.Fate.class, each.getFate()), names(each.getNamesList()),
                            each.getHeir(), each.getNotBeforeMs()))
                    .toList(), names(keep.getImportedList()), keep.getOnlyGrants());
            case RELEASE -> new ScanStep.Release(ids(request.getRelease().getSettledList()),
                    ids(request.getRelease().getDecidedList()));
            case SUSPEND_GRANTS -> new ScanStep.SuspendGrants(request.getSuspendGrants());
            case SETTLE_GRANTS -> new ScanStep.SettleGrants();
            case DROP -> new ScanStep.Drop(request.getDrop());
            case STEP_NOT_SET ->
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "set one of the fields of `step`");
        };
    }

    private static List<ByteString> bytes(List<XattrName> names) {
        return names.stream().map(name -> ByteString.copyFrom(name.bytes())).toList();
    }

    private static List<XattrName> names(List<ByteString> names) {
        return names.stream().map(name -> XattrName.of(name.toByteArray())).toList();
    }

    private static List<KeptAttributesInfo.Id> messages(List<KeptAttributes.Id> ids) {
        return ids.stream().map(WireKeptAttributes::id).toList();
    }

    private static List<KeptAttributes.Id> ids(List<KeptAttributesInfo.Id> ids) {
        return ids.stream().map(WireKeptAttributes::id).toList();
    }

    public static RecordScanResponse status(ScanStatus status) {
        RecordScanResponse.Builder out = RecordScanResponse.newBuilder().addAllKept(messages(status.kept()))
                .addAllSuspended(status.suspended()).addAllResumed(status.resumed())
                .addAllUnchanged(status.unchanged());
        ScanStatus.Owners owners = status.owners();
        out.getSourcesBuilder().setOwn(owners.own()).setLast(owners.last())
                .addAllSeparate(new TreeSet<>(owners.separate()))
                .addAllJoint(new TreeSet<>(owners.joint())).setHasAccumulated(owners.history().hasAccumulated())
                .setHasNewExclusions(owners.history().hasNewExclusions()).setIsMerged(owners.history().isMerged());
        ScanStatus.Enclosing enclosing = owners.enclosing();
        if (enclosing != null) {
            out.getSourcesBuilder().getEnclosingBuilder().setDirectory(enclosing.directory()).setPath(enclosing.path())
                    .setExclusions(exclusions(enclosing.exclusions()));
        }
        status.awaited().forEach(each -> out.addAwaitedBuilder().setIdentity(identity(each.identity()))
                .setReusedEntry(each.reusedEntry()));
        return out.build();
    }

    public static ScanStatus status(RecordScanResponse response) {
        RecordScanResponse.Sources owners = response.getSources();
        RecordScanResponse.Enclosing enclosing = owners.getEnclosing();
        return new ScanStatus(
                new ScanStatus.Owners(owners.getOwn(), owners.getLast(), Set.copyOf(owners.getSeparateList()),
                        Set.copyOf(owners.getJointList()),
                        owners.hasEnclosing()
                                ? new ScanStatus.Enclosing(enclosing.getDirectory(), enclosing.getPath(),
                                        exclusions(enclosing.getExclusions()))
                                : null,
                        new ScanStatus.History(owners.getHasAccumulated(), owners.getHasNewExclusions(),
                                owners.getIsMerged())),
                response.getAwaitedList().stream()
                        .map(each -> new ScanStatus.Awaited(identity(each.getIdentity()), each.getReusedEntry()))
                        .toList(),
                ids(response.getKeptList()), response.getSuspendedList(), response.getResumedList(),
                response.getUnchangedList());
    }
}
