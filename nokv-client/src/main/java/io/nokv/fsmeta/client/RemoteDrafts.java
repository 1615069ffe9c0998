package io.nokv.fsmeta.client;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.MergeConflict;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireDrafts;
import io.nokv.fsmeta.grpc.wire.WirePatches;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.AttachDraftRequest;
import io.nokv.proto.fsmeta.v1.CloneSubtreeRequest;
import io.nokv.proto.fsmeta.v1.DropDraftRequest;
import io.nokv.proto.fsmeta.v1.FindRetiredLabelsRequest;
import io.nokv.proto.fsmeta.v1.ListDraftsRequest;
import io.nokv.proto.fsmeta.v1.ListWritableDirectoriesRequest;
import io.nokv.proto.fsmeta.v1.MarkHistoryRequest;
import io.nokv.proto.fsmeta.v1.MergeDraftResponse;
import io.nokv.proto.fsmeta.v1.ReadPatchRequest;
import io.nokv.proto.fsmeta.v1.ReadPatchResponse;
import io.nokv.proto.fsmeta.v1.StagePatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** The {@link Drafts} of a server. */
record RemoteDrafts(ClientConnection connection) implements Drafts {
    @Override
    public DraftInfo create(String mount, long origin, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return create(request(mount, origin, version, toParent, toName), progress);
    }

    @Override
    public DraftInfo createPartial(String mount, long origin, long version, long toParent, FileName toName,
            List<byte[]> paths, LongConsumer progress) {
        return create(request(mount, origin, version, toParent, toName).setPartial(true)
                .addAllSelectedPaths(paths.stream().map(ByteString::copyFrom).toList()), progress);
    }

    private static CloneSubtreeRequest.Builder request(String mount, long origin, long version, long toParent,
            FileName toName) {
        return CloneSubtreeRequest.newBuilder().setMount(mount).setDirectory(origin).setVersion(version)
                .setToParent(toParent).setToName(WireValues.name(toName));
    }

    private DraftInfo create(CloneSubtreeRequest.Builder request, LongConsumer progress) {
        return WireDrafts.draft(AnswerReader.last(connection.newCall(Rpc.CREATE_DRAFT), "the creation of the draft",
                request.build(), response -> progress.accept(response.getEntries())).getDraft());
    }

    @Override
    public DraftInfo attach(String mount, long origin, long draft) {
        return WireDrafts.draft(connection.call(Rpc.ATTACH_DRAFT,
                AttachDraftRequest.newBuilder().setMount(mount).setOrigin(origin).setDraft(draft).build()));
    }

    @Override
    public List<DraftInfo> list(String mount) {
        return connection.call(Rpc.LIST_DRAFTS, ListDraftsRequest.newBuilder().setMount(mount).build()).getDraftsList()
                .stream().map(WireDrafts::draft).toList();
    }

    @Override
    public MergeResult merge(String mount, long draft, MergeOptions options, LongConsumer progress) {
        List<MergeConflict> conflicts = new ArrayList<>();
        MergeDraftResponse last = AnswerReader.last(connection.newCall(Rpc.MERGE_DRAFT), "the merge",
                WireDrafts.request(mount, draft, options), response -> {
                    response.getConflictsList().forEach(conflict -> conflicts.add(WireDrafts.conflict(conflict)));
                    // The merge can no longer be cancelled when its result arrives.
                    if (!response.getDone() && conflicts.isEmpty()) {
                        progress.accept(response.getChanges());
                    }
                });
        return new MergeResult(last.getMerged(), last.getDraftVersion(), last.getCommitVersion(), last.getChanges(),
                conflicts, List.copyOf(last.getUndonePathsList()));
    }

    @Override
    public DraftInfo drop(String mount, long draft, boolean keepFiles) {
        return WireDrafts.draft(connection.call(Rpc.DROP_DRAFT,
                DropDraftRequest.newBuilder().setMount(mount).setDraft(draft).setKeepFiles(keepFiles).build()));
    }

    @Override
    public void stagePatch(String mount, Patch patch, int batch, List<PatchEdit> edits) {
        connection.call(Rpc.STAGE_PATCH, StagePatchRequest.newBuilder().setPatch(WirePatches.patch(mount, patch))
                .setBatch(batch).addAllEdits(WirePatches.steps(edits)).build());
    }

    @Override
    public PatchBatch readPatch(String mount, long directory, long id, int batch) {
        ReadPatchResponse found = connection.call(Rpc.READ_PATCH, ReadPatchRequest.newBuilder().setMount(mount)
                .setDirectory(directory).setId(id).setBatch(batch).build());
        return new PatchBatch(found.getAttempt(), found.getBatches(), found.getCommitVersion(),
                WirePatches.edits(found.getEditsList()));
    }

    @Override
    public long publishPatch(String mount, Patch patch, LongConsumer progress) {
        return AnswerReader.last(connection.newCall(Rpc.PUBLISH_PATCH), "the publication",
                WirePatches.patch(mount, patch), response -> {
                    if (!response.getDone()) {
                        progress.accept(response.getEdits());
                    }
                }).getCommitVersion();
    }

    @Override
    public HistoryMark markHistory(String mount) {
        return WirePatches
                .mark(connection.call(Rpc.MARK_HISTORY, MarkHistoryRequest.newBuilder().setMount(mount).build()));
    }

    @Override
    public boolean hasHistory(String mount, HistoryMark mark) {
        return connection.call(Rpc.CHECK_HISTORY, WirePatches.mark(mount, mark)).getPresent();
    }

    @Override
    public VersionMerge.Result mergeVersions(String mount, VersionMerge merge, LongConsumer progress) {
        return WireDrafts.result(AnswerReader.last(connection.newCall(Rpc.MERGE_VERSIONS), "the merge",
                WireDrafts.request(mount, merge), response -> progress.accept(0)));
    }

    @Override
    public List<String> retiredLabels(String mount, EntryPath path, List<String> labels) {
        return List
                .copyOf(connection.call(Rpc.FIND_RETIRED_LABELS, FindRetiredLabelsRequest.newBuilder().setMount(mount)
                        .setPath(ByteString.copyFrom(path.bytes())).addAllLabels(labels).build()).getLabelsList());
    }

    @Override
    public List<EntryPath> writableDirectories(String mount) {
        return connection
                .call(Rpc.LIST_WRITABLE_DIRECTORIES,
                        ListWritableDirectoriesRequest.newBuilder().setMount(mount).build())
                .getPathsList().stream().map(path -> EntryPath.of(path.toByteArray())).toList();
    }
}
