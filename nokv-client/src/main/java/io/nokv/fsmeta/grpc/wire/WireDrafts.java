package io.nokv.fsmeta.grpc.wire;

import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.proto.fsmeta.v1.DraftConflict;
import io.nokv.proto.fsmeta.v1.DraftDetails;
import io.nokv.proto.fsmeta.v1.MergeDraftRequest;
import io.nokv.proto.fsmeta.v1.MergeVersionsRequest;
import io.nokv.proto.fsmeta.v1.MergeVersionsResponse;
import io.nokv.proto.fsmeta.v1.TreeVersion;
import java.util.Optional;

/** The conversions between drafts, merges and their messages. */
public final class WireDrafts {
    private WireDrafts() {}

    public static TreeVersion tree(TreeRef tree) {
        return TreeVersion.newBuilder().setMount(tree.mount()).setDirectory(tree.directory()).setVersion(tree.version())
                .build();
    }

    public static TreeRef tree(TreeVersion tree) {
        return new TreeRef(WireRequests.mount(tree.getMount()), tree.getDirectory(), tree.getVersion());
    }

    public static DraftDetails draft(DraftInfo draft) {
        return DraftDetails.newBuilder().setMount(draft.mount()).setInode(draft.inode()).setOrigin(draft.origin())
                .setBaseVersion(draft.baseVersion()).setCreatedAtMs(draft.createdAtMillis())
                .setBaseIsOrigin(draft.baseDirectory() != draft.inode()).build();
    }

    public static DraftInfo draft(DraftDetails draft) {
        return new DraftInfo(draft.getMount(), draft.getInode(), draft.getOrigin(), draft.getBaseVersion(),
                draft.getCreatedAtMs(), draft.getBaseIsOrigin() ? draft.getOrigin() : draft.getInode());
    }

    public static DraftConflict conflict(MergeConflict conflict) {
        DraftConflict.Builder message = DraftConflict.newBuilder().setPath(WireValues.wrap(conflict.path()))
                .setDraft(WireDifferences.kind(conflict.draft())).setOrigin(WireDifferences.kind(conflict.origin()))
                .setChangedPath(WireValues.wrap(conflict.changedPath())).setDuplicated(conflict.isDuplicated());
        Optional.ofNullable(conflict.pathInDraft()).map(WireValues::wrap).ifPresent(message::setPathInDraft);
        Optional.ofNullable(conflict.pathInOrigin()).map(WireValues::wrap).ifPresent(message::setPathInOrigin);
        return message.build();
    }

    public static MergeConflict conflict(DraftConflict conflict) {
        return new MergeConflict(conflict.getPath().toByteArray(), WireDifferences.kind(conflict.getDraft()),
                WireDifferences.kind(conflict.getOrigin()), conflict.getChangedPath().toByteArray())
                .withPlaces(conflict.getPathInDraft().isEmpty() ? null : conflict.getPathInDraft().toByteArray(),
                        conflict.getPathInOrigin().isEmpty() ? null : conflict.getPathInOrigin().toByteArray(),
                        conflict.getDuplicated());
    }

    public static MergeDraftRequest request(String mount, long draft, MergeOptions options) {
        MergeDraftRequest.Builder request = MergeDraftRequest.newBuilder();
        CommitLabel label = options.label();
        if (label != null) {
            if (label.name().isEmpty()) {
                throw new NamespaceException(Reason.INVALID_ARGUMENT, "the label of a merge must not be empty");
            }
            request.setLabel(label.name()).setMessage(label.message()).setAuthor(label.author());
        }
        if (label != null || options.requiresUnchangedOrigin()) {
            request.setCheckedDraft(draft);
        } else {
            request.setDraft(draft);
        }
        return request.setMount(mount).setIfUnchanged(options.requiresUnchangedOrigin()).setVersion(options.version())
                .setWinner(winner(options.winner())).setDryRun(options.dryRun()).build();
    }

    private static MergeDraftRequest.Winner winner(MergeOptions.Winner winner) {
        return switch (winner) {
            case NONE -> MergeDraftRequest.Winner.WINNER_UNSPECIFIED;
            case DRAFT -> MergeDraftRequest.Winner.WINNER_DRAFT;
            case ORIGIN -> MergeDraftRequest.Winner.WINNER_ORIGIN;
        };
    }

    /** Returns the options of a request, or fails with INVALID_ARGUMENT. */
    public static MergeOptions options(MergeDraftRequest request) {
        MergeOptions.Winner winner = winner(request.getWinner());
        return new MergeOptions(request.getVersion(), winner, request.getDryRun(), request.getIfUnchanged(),
                request.getLabel().isEmpty() && request.getMessage().isEmpty()
                        ? null
                        : new CommitLabel(request.getLabel(), request.getMessage(), request.getAuthor()));
    }

    private static MergeOptions.Winner winner(MergeDraftRequest.Winner winner) {
        return switch (winner) {
            case WINNER_UNSPECIFIED -> MergeOptions.Winner.NONE;
            case WINNER_DRAFT -> MergeOptions.Winner.DRAFT;
            case WINNER_ORIGIN -> MergeOptions.Winner.ORIGIN;
            case UNRECOGNIZED -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the field winner of the merge request has an unknown value");
        };
    }

    public static MergeVersionsRequest request(String mount, VersionMerge merge) {
        return MergeVersionsRequest.newBuilder().setMount(mount).setDirectory(merge.directory()).setPart(merge.part())
                .setBase(tree(merge.base())).setOurs(tree(merge.ours())).setTheirs(tree(merge.theirs()))
                .setWinner(winner(merge.winner())).build();
    }

    public static VersionMerge merge(MergeVersionsRequest request) {
        return new VersionMerge(request.getDirectory(), request.getPart(), tree(request.getBase()),
                tree(request.getOurs()), tree(request.getTheirs()), winner(request.getWinner()));
    }

    public static MergeVersionsResponse result(VersionMerge.Result result) {
        MergeVersionsResponse.Builder message = MergeVersionsResponse.newBuilder().setDone(true)
                .setDigest(result.digest()).setConflictCount(result.conflictCount()).addAllNotices(result.notices())
                .addAllWarnings(result.warnings());
        Optional.ofNullable(result.version()).map(WireValues::snapshot).ifPresent(message::setVersion);
        result.conflicts().forEach(one -> message.addConflictsBuilder().setPath(one.path()).setDetail(one.detail()));
        return message.build();
    }

    public static VersionMerge.Result result(MergeVersionsResponse message) {
        return new VersionMerge.Result(message.hasVersion() ? WireValues.snapshot(message.getVersion()) : null,
                message.getDigest(),
                message.getConflictsList().stream()
                        .map(one -> new VersionMerge.Conflict(one.getPath(), one.getDetail())).toList(),
                message.getConflictCount(), message.getNoticesList(), message.getWarningsList());
    }
}
