package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.ChangeInfo;
import io.nokv.proto.fsmeta.v1.ChangedInode;
import io.nokv.proto.fsmeta.v1.ChangesResponse;
import io.nokv.proto.fsmeta.v1.ConsumerInfo;
import io.nokv.proto.fsmeta.v1.ConsumerSettings;
import io.nokv.proto.fsmeta.v1.FinishChangesRequest;
import io.nokv.proto.fsmeta.v1.JournalResponse;
import io.nokv.proto.fsmeta.v1.ReadChangesRequest;
import io.nokv.proto.fsmeta.v1.ReleaseChangesRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The conversion of journals, their changes and their consumers to and from gRPC messages. */
public final class WireJournals {
    private WireJournals() {}

    public static JournalResponse journal(@Nullable JournalInfo info) {
        JournalResponse.Builder out = JournalResponse.newBuilder();
        if (info != null) {
            out.getJournalBuilder().setMount(info.mount()).setRetentionMs(info.retentionMillis())
                    .setMaxBytes(info.maxBytes()).setChanges(info.changes()).setBytes(info.bytes())
                    .setCompleteAfter(info.completeAfter());
        }
        return out.build();
    }

    public static JournalInfo journal(JournalResponse response) {
        var info = response.getJournal();
        return new JournalInfo(info.getMount(), info.getRetentionMs(), info.getMaxBytes(), info.getChanges(),
                info.getBytes(), info.getCompleteAfter());
    }

    public static ConsumerInfo consumer(JournalConsumer c) {
        return ConsumerInfo.newBuilder().setMount(c.mount()).setName(c.name()).setDirectory(c.directory())
                .setAfterVersion(c.afterVersion()).setAudit(c.audit()).setPosition(c.position())
                .setLagMs(c.lagMillis()).setExpired(c.expired()).setFollowPath(c.followPath())
                .setSettings(options(c.options())).setDirectoryGone(c.directoryGone()).setSetAside(c.setAside())
                .setAttempts(c.failures().count()).setLastError(c.failures().error()).build();
    }

    public static JournalConsumer consumer(ConsumerInfo c) {
        return new JournalConsumer(c.getMount(), c.getName(), c.getDirectory(), c.getAfterVersion(), c.getAudit(),
                c.getPosition(), c.getLagMs(), c.getExpired(), c.getFollowPath(), options(c.getSettings()),
                c.getDirectoryGone(), c.getSetAside(),
                new FailedAttempts(c.getAttempts(), c.getLastError(), Principals.NO_ID));
    }

    public static ConsumerSettings options(ConsumerOptions options) {
        return ConsumerSettings.newBuilder().setMaxAttempts(options.maxAttempts())
                .setRetryDelayMs(options.retryDelayMillis()).setQuietMs(options.quietMillis()).build();
    }

    public static ConsumerOptions options(ConsumerSettings settings) {
        return new ConsumerOptions(settings.getMaxAttempts(), settings.getRetryDelayMs(), settings.getQuietMs());
    }

    public static ReleaseChangesRequest request(String mount, String consumer, ChangeFailure failure) {
        return ReleaseChangesRequest.newBuilder().setMount(mount).setConsumer(consumer).addAllIds(failure.ids())
                .setReader(failure.reader()).setError(failure.error()).setEffect(switch (failure.effect()) {
                    case REPORT -> ReleaseChangesRequest.Effect.EFFECT_REPORT;
                    case COUNT -> ReleaseChangesRequest.Effect.EFFECT_COUNT;
                    case SET_ASIDE -> ReleaseChangesRequest.Effect.EFFECT_SET_ASIDE;
                }).build();
    }

    public static ChangeFailure failure(ReleaseChangesRequest q) {
        return new ChangeFailure(q.getIdsList(), q.getReader(), q.getError(), switch (q.getEffect()) {
            case EFFECT_REPORT -> ChangeFailure.Effect.REPORT;
            case EFFECT_COUNT -> ChangeFailure.Effect.COUNT;
            case EFFECT_SET_ASIDE -> ChangeFailure.Effect.SET_ASIDE;
            case UNRECOGNIZED -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "unknown effect " + q.getEffectValue() + " of a failure");
        });
    }

    public static ReadChangesRequest request(String mount, JournalQuery query, int limit) {
        ReadChangesRequest.Builder out = ReadChangesRequest.newBuilder().setMount(mount).setAfterId(query.afterId())
                .setLastId(query.lastId()).setAfterVersion(query.afterVersion()).setLastVersion(query.lastVersion())
                .setPathPrefix(bytes(query.pathPrefix())).setRequiresComplete(query.requiresComplete()).setLimit(limit);
        return (query.user() == null ? out : out.setUser(query.user())).build();
    }

    public static JournalQuery query(ReadChangesRequest q) {
        return new JournalQuery(q.getAfterId(), upperBound(q.getLastId()),
                q.getAfterVersion(), upperBound(q.getLastVersion()),
                q.getPathPrefix().isEmpty() ? null : q.getPathPrefix().toByteArray(), q.hasUser() ? q.getUser() : null,
                q.getRequiresComplete());
    }

    /** Decodes an unsigned upper bound. Both 0 and a value above all ids and versions select everything. */
    private static long upperBound(long unsigned) {
        return unsigned <= 0 ? Long.MAX_VALUE : unsigned;
    }

    static FinishChangesRequest finish(FinishChanges step) {
        return FinishChangesRequest.newBuilder().setMount(step.mount()).setConsumer(step.consumer())
                .addAllIds(step.ids()).build();
    }

    static FinishChanges finish(FinishChangesRequest q) {
        return new FinishChanges(WireRequests.mount(q.getMount()), q.getConsumer(), q.getIdsList());
    }

    public static ChangesResponse changes(List<JournalEntry> changes, String activeReader) {
        ChangesResponse.Builder out = ChangesResponse.newBuilder().setActiveReader(activeReader);
        changes.forEach(change -> out.addChanges(change(change)));
        return out.build();
    }

    public static List<JournalEntry> changes(ChangesResponse response) {
        return response.getChangesList().stream().map(WireJournals::change).toList();
    }

    private static ChangeInfo change(JournalEntry e) {
        ChangeInfo.Builder out = ChangeInfo.newBuilder().setId(e.id()).setVersion(e.version())
                .setOperation(e.kind().name()).setCause(e.cause() == JournalEntry.Cause.NONE ? "" : e.cause().name())
                .setUser(e.user()).setInode(e.inode()).setPath(bytes(e.path())).setOldPath(bytes(e.oldPath()))
                .putAllDetails(e.details()).setPrincipal(e.principal()).setAttempts(e.attempts())
                .setRequeued(e.requeued());
        if (e.sizeDelta() != null) {
            out.setSizeDelta(e.sizeDelta());
        }
        if (e.treeBytes() != null) {
            out.setTreeBytes(e.treeBytes());
        }
        if (e.before() != null) {
            out.setBefore(state(e.before()));
        }
        if (e.after() != null) {
            out.setAfter(state(e.after()));
        }
        return out.build();
    }

    private static JournalEntry change(ChangeInfo c) {
        return new JournalEntry(c.getId(), c.getVersion(),
                named(JournalEntry.Kind.values(), c.getOperation(), JournalEntry.Kind.UNKNOWN),
                named(JournalEntry.Cause.values(), c.getCause(), JournalEntry.Cause.NONE), c.getUser(), c.getInode(),
                place(c.getPath()), place(c.getOldPath()), c.hasBefore() ? state(c.getBefore()) : null,
                c.hasAfter() ? state(c.getAfter()) : null, c.getDetailsMap(), c.getPrincipal(),
                c.hasSizeDelta() ? c.getSizeDelta() : null, c.hasTreeBytes() ? c.getTreeBytes() : null, c.getAttempts(),
                c.getRequeued());
    }

    private static <E extends Enum<E>> E named(E[] all, String name, E otherwise) {
        for (E each : all) {
            if (each.name().equals(name)) {
                return each;
            }
        }
        return otherwise;
    }

    private static ByteString bytes(byte @Nullable [] value) {
        return value == null ? ByteString.EMPTY : ByteString.copyFrom(value);
    }

    private static JournalEntry.@Nullable Place place(ByteString path) {
        return path.isEmpty() ? null : new JournalEntry.Place(path.toByteArray(), List.of());
    }

    private static ChangedInode state(JournalEntry.State s) {
        ChangedInode.Builder out = ChangedInode.newBuilder().setInode(WireValues.inode(s.attributes()))
                .setXattrsOmitted(s.xattrs() == null).setLocation(s.location()).setVersionId(s.versionId())
                .setEtag(s.etag()).setChecksum(s.checksum());
        if (s.xattrs() != null) {
            s.xattrs().forEach(xattr -> out.addXattrs(WireValues.xattr(xattr)));
        }
        return out.build();
    }

    private static JournalEntry.State state(ChangedInode s) {
        return new JournalEntry.State(WireValues.attributes(s.getInode()),
                s.getXattrsOmitted() ? null : s.getXattrsList().stream().map(WireValues::xattr).toList(),
                s.getLocation(), s.getVersionId(), s.getEtag(), s.getChecksum());
    }
}
