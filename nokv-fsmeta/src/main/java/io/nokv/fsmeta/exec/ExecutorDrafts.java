package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.exec.draft.DraftTable;
import io.nokv.fsmeta.exec.draft.HistoryMarks;
import io.nokv.fsmeta.exec.draft.PatchTable;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.snapshot.PathSelection;
import io.nokv.fsmeta.exec.snapshot.RetiredLabels;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The {@link Drafts} of an executor. Thread-safe. */
record ExecutorDrafts(NamespaceParts parts, CallGate gate) implements Drafts {
    @Override
    public DraftInfo create(String mount, long origin, long version, long toParent, FileName toName,
            LongConsumer progress) {
        return gate.change(
                () -> new TreeVersions(parts).createDraft(mount, origin, version, toParent, toName, PathSelection.ALL,
                        progress));
    }

    @Override
    public DraftInfo createPartial(String mount, long origin, long version, long toParent, FileName toName,
            List<byte[]> paths, LongConsumer progress) {
        return gate.change(() -> new TreeVersions(parts).createDraft(mount, origin, version, toParent, toName,
                PathSelection.of(paths), progress));
    }

    @Override
    public DraftInfo attach(String mount, long origin, long draft) {
        return gate.change(() -> {
            Permissions.notForIdentities("attaching a draft");
            return parts.merges.attachDraft(mount, origin, draft);
        });
    }

    @Override
    public List<DraftInfo> list(String mount) {
        return gate.read(mount, 0, reads -> DraftTable.list(reads.view, new Mounts.Registered(mount, reads.mount)));
    }

    @Override
    public MergeResult merge(String mount, long draft, MergeOptions options, LongConsumer progress) {
        Supplier<MergeResult> merge = () -> {
            Permissions.notForIdentities("merging a draft");
            return parts.merges.merge(mount, draft, options, progress);
        };
        return options.dryRun() ? gate.call(merge) : gate.change(merge);
    }

    @Override
    public DraftInfo drop(String mount, long draft, boolean keepFiles) {
        return gate.change(() -> {
            Permissions.notForIdentities("dropping a draft");
            return parts.merges.dropDraft(mount, draft, keepFiles);
        });
    }

    @Override
    public void stagePatch(String mount, Patch patch, int batch, List<PatchEdit> edits) {
        gate.change(() -> parts.patches.stage(mount, patch, batch, edits));
    }

    @Override
    public PatchBatch readPatch(String mount, long directory, long id, int batch) {
        return gate.read(mount, 0, reads -> PatchTable.read(reads, directory, id, batch));
    }

    @Override
    public long publishPatch(String mount, Patch patch, LongConsumer progress) {
        return gate.change(() -> parts.publisher.publish(mount, patch, progress));
    }

    @Override
    public HistoryMark markHistory(String mount) {
        return gate.change(() -> parts.historyMarks.add(mount));
    }

    @Override
    public boolean hasHistory(String mount, HistoryMark mark) {
        return gate.read(mount, 0, reads -> HistoryMarks.has(reads, mark));
    }

    @Override
    public VersionMerge.Result mergeVersions(String mount, VersionMerge merge, LongConsumer progress) {
        return gate.change(() -> parts.versionMerges.merge(mount, merge, progress));
    }

    @Override
    public List<String> retiredLabels(String mount, EntryPath path, List<String> labels) {
        return gate.read(mount, 0, reads -> RetiredLabels.among(reads, path, labels));
    }

    @Override
    public List<EntryPath> writableDirectories(String mount) {
        return gate.read(mount, 0, _ -> List.of(EntryPath.of("/")));
    }
}
