package io.nokv.fsmeta.grpc;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RollbackResult;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDrafts;
import io.nokv.fsmeta.grpc.wire.WirePatches;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.CheckHistoryResponse;
import io.nokv.proto.fsmeta.v1.CloneSubtreeRequest;
import io.nokv.proto.fsmeta.v1.CreateDraftResponse;
import io.nokv.proto.fsmeta.v1.DiffTreesRequest;
import io.nokv.proto.fsmeta.v1.DraftConflict;
import io.nokv.proto.fsmeta.v1.DraftDetails;
import io.nokv.proto.fsmeta.v1.DropDraftRequest;
import io.nokv.proto.fsmeta.v1.FindRetiredLabelsResponse;
import io.nokv.proto.fsmeta.v1.ListDraftsRequest;
import io.nokv.proto.fsmeta.v1.ListDraftsResponse;
import io.nokv.proto.fsmeta.v1.ListWritableDirectoriesResponse;
import io.nokv.proto.fsmeta.v1.MergeDraftRequest;
import io.nokv.proto.fsmeta.v1.MergeDraftResponse;
import io.nokv.proto.fsmeta.v1.MergeVersionsRequest;
import io.nokv.proto.fsmeta.v1.MergeVersionsResponse;
import io.nokv.proto.fsmeta.v1.PatchAttempt;
import io.nokv.proto.fsmeta.v1.PublishPatchResponse;
import io.nokv.proto.fsmeta.v1.ReadPatchRequest;
import io.nokv.proto.fsmeta.v1.ReadPatchResponse;
import io.nokv.proto.fsmeta.v1.RollbackRequest;
import io.nokv.proto.fsmeta.v1.RollbackResponse;
import io.nokv.proto.fsmeta.v1.SnapshotDiffResponse;
import io.nokv.proto.fsmeta.v1.StagePatchRequest;
import io.nokv.proto.fsmeta.v1.StagePatchResponse;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** The calls for drafts, and those that compare and roll back by path. */
record DraftCalls(Namespace namespace) {
    /** A stream reports progress after this many changes. */
    private static final int CHANGES_PER_REPORT = 1_000;
    private static final int BYTES_PER_MESSAGE = 256 << 10;

    void bindTo(Binder binder) {
        binder.bind(Rpc.LIST_DRAFTS, this::list);
        binder.bind(Rpc.ATTACH_DRAFT, request -> WireDrafts.draft(namespace.drafts()
                .attach(WireRequests.mount(request.getMount()), request.getOrigin(), request.getDraft())));
        binder.bind(Rpc.DROP_DRAFT, this::drop);
        binder.bind(Rpc.STAGE_PATCH, this::stage);
        binder.bind(Rpc.READ_PATCH, this::read);
        binder.bind(Rpc.LIST_WRITABLE_DIRECTORIES, request -> ListWritableDirectoriesResponse.newBuilder()
                .addAllPaths(namespace.drafts().writableDirectories(WireRequests.mount(request.getMount())).stream()
                        .map(path -> ByteString.copyFrom(path.bytes())).toList())
                .build());
        binder.bind(Rpc.FIND_RETIRED_LABELS, request -> FindRetiredLabelsResponse.newBuilder()
                .addAllLabels(namespace.drafts().retiredLabels(WireRequests.mount(request.getMount()),
                        EntryPath.of(request.getPath().toByteArray()), List.copyOf(request.getLabelsList())))
                .build());
        binder.bind(Rpc.MARK_HISTORY, request -> WirePatches.mark(request.getMount(),
                namespace.drafts().markHistory(WireRequests.mount(request.getMount()))));
        binder.bind(Rpc.CHECK_HISTORY, request -> CheckHistoryResponse.newBuilder().setPresent(
                namespace.drafts().hasHistory(WireRequests.mount(request.getMount()), WirePatches.mark(request)))
                .build());
    }

    private StagePatchResponse stage(StagePatchRequest request) {
        namespace.drafts().stagePatch(WireRequests.mount(request.getPatch().getMount()),
                WirePatches.patch(request.getPatch()), request.getBatch(), WirePatches.edits(request.getEditsList()));
        return StagePatchResponse.getDefaultInstance();
    }

    private ReadPatchResponse read(ReadPatchRequest request) {
        PatchBatch found = namespace.drafts().readPatch(WireRequests.mount(request.getMount()), request.getDirectory(),
                request.getId(), request.getBatch());
        return ReadPatchResponse.newBuilder().setAttempt(found.attempt()).setBatches(found.batches())
                .setCommitVersion(found.commitVersion()).addAllEdits(WirePatches.steps(found.edits())).build();
    }

    void publish(PatchAttempt request, AnswerStream.Outlet<PublishPatchResponse> to) {
        long version = namespace.drafts().publishPatch(WireRequests.mount(request.getMount()),
                WirePatches.patch(request),
                reporting(to, edits -> PublishPatchResponse.newBuilder().setEdits(edits).build()));
        to.send(PublishPatchResponse.newBuilder().setDone(true).setCommitVersion(version).build());
    }

    void mergeVersions(MergeVersionsRequest request, AnswerStream.Outlet<MergeVersionsResponse> to) {
        to.send(WireDrafts.result(namespace.drafts().mergeVersions(WireRequests.mount(request.getMount()),
                WireDrafts.merge(request), reporting(to, _ -> MergeVersionsResponse.getDefaultInstance()))));
    }

    private ListDraftsResponse list(ListDraftsRequest request) {
        return ListDraftsResponse.newBuilder().addAllDrafts(namespace.drafts()
                .list(WireRequests.mount(request.getMount())).stream().map(WireDrafts::draft).toList()).build();
    }

    private DraftDetails drop(DropDraftRequest request) {
        return WireDrafts.draft(namespace.drafts().drop(WireRequests.mount(request.getMount()), request.getDraft(),
                request.getKeepFiles()));
    }

    void diff(DiffTreesRequest request, AnswerStream.Outlet<SnapshotDiffResponse> to) {
        SnapshotDiffs.send(namespace.diffTrees(WireDrafts.tree(request.getBefore()),
                WireDrafts.tree(request.getAfter()), _ -> to.makeWay()), to);
    }

    void rollback(RollbackRequest request, AnswerStream.Outlet<RollbackResponse> to) {
        String mount = WireRequests.mount(request.getMount());
        LongConsumer progress = reporting(to, changes -> RollbackResponse.newBuilder().setChanges(changes).build());
        boolean byInode = request.getInode() != 0 || request.getDirectory() != 0 || !request.getName().isEmpty();
        if (byInode == !request.getPath().isEmpty()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a rollback request must have either a path, or an inode and a directory");
        }
        RollbackResult result = byInode
                ? namespace.rollback(mount, request.getInode(), request.getVersion(), request.getDirectory(),
                        request.getName().isEmpty() ? null : FileName.of(request.getName().toByteArray()), progress)
                : namespace.rollback(mount, request.getPath().toByteArray(), request.getVersion(), progress);
        to.send(RollbackResponse.newBuilder().setChanges(result.changes()).setCommitVersion(result.commitVersion())
                .addAllNotRestored(result.notRestored()).setDone(true).build());
    }

    void create(CloneSubtreeRequest request, AnswerStream.Outlet<CreateDraftResponse> to) {
        String mount = WireRequests.mount(request.getMount());
        FileName name = FileName.of(request.getToName().toByteArray());
        LongConsumer progress = reporting(to, entries -> CreateDraftResponse.newBuilder().setEntries(entries).build());
        DraftInfo draft = request.getPartial()
                ? namespace.drafts().createPartial(mount, request.getDirectory(), request.getVersion(),
                        request.getToParent(),
                        name, request.getSelectedPathsList().stream().map(ByteString::toByteArray).toList(), progress)
                : namespace.drafts().create(mount, request.getDirectory(), request.getVersion(), request.getToParent(),
                        name, progress);
        to.send(CreateDraftResponse.newBuilder().setDraft(WireDrafts.draft(draft)).build());
    }

    void merge(MergeDraftRequest request, AnswerStream.Outlet<MergeDraftResponse> to) {
        MergeResult result = namespace.drafts().merge(WireRequests.mount(request.getMount()),
                request.getCheckedDraft() != 0 ? request.getCheckedDraft() : request.getDraft(),
                WireDrafts.options(request),
                reporting(to, changes -> MergeDraftResponse.newBuilder().setChanges(changes).build()));
        MergeDraftResponse.Builder message = MergeDraftResponse.newBuilder();
        int bytes = 0;
        for (MergeConflict conflict : result.conflicts()) {
            if (bytes >= BYTES_PER_MESSAGE) {
                to.send(message.build());
                message.clear();
                bytes = 0;
            }
            DraftConflict encoded = WireDrafts.conflict(conflict);
            message.addConflicts(encoded);
            bytes += encoded.getSerializedSize();
        }
        to.send(message.setDone(true).addAllUndonePaths(result.undonePaths()).setMerged(result.merged())
                .setChanges(result.changes())
                .setDraftVersion(result.draftVersion()).setCommitVersion(result.commitVersion()).build());
    }

    private static <R> LongConsumer reporting(AnswerStream.Outlet<R> to, LongFunction<R> message) {
        long[] reported = new long[1];
        return done -> {
            to.makeWay();
            if (Math.abs(done - reported[0]) >= CHANGES_PER_REPORT) {
                reported[0] = done;
                to.send(message.apply(done));
            }
        };
    }
}
