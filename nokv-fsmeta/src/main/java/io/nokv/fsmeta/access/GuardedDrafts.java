package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.DraftInfo;
import io.nokv.fsmeta.api.Drafts;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.MergeOptions;
import io.nokv.fsmeta.api.MergeResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.VersionMerge;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The {@link Drafts} of one user. A merge needs the right to read the draft and to write the origin, so a reviewer can publish another user's draft. */
record GuardedDrafts(LocalNamespace all, Rights rights, CallGuard guard) implements Drafts {
    @Override
    public DraftInfo create(String mount, long origin, long version, long toParent, FileName toName,
            LongConsumer progress) {
        rights.requireWholeTrees("creating a draft");
        long from = guard.requireCopyable(mount, origin, version);
        LongConsumer checked = guard.whileWritable(mount, toParent, progress);
        return guard.change(List.of(mount), () -> all.drafts().create(mount, origin, from, toParent, toName, checked));
    }

    @Override
    public DraftInfo createPartial(String mount, long origin, long version, long toParent, FileName toName,
            List<byte[]> paths, LongConsumer progress) {
        rights.requireWholeTrees("creating a draft");
        long from = guard.requireCopyable(mount, origin, version);
        // The call also reports whether the origin has changed since.
        guard.requireSeen(mount, origin, 0);
        LongConsumer checked = guard.whileWritable(mount, toParent, progress);
        return guard.change(List.of(mount),
                () -> all.drafts().createPartial(mount, origin, from, toParent, toName, paths, checked));
    }

    @Override
    public DraftInfo attach(String mount, long origin, long draft) {
        rights.requireWholeTrees("attaching a draft");
        guard.requireWrite(mount, draft);
        guard.requireSeen(mount, origin, 0);
        return guard.change(List.of(mount), () -> all.drafts().attach(mount, origin, draft));
    }

    @Override
    public List<DraftInfo> list(String mount) {
        return guard.read(mount, 0, () -> all.drafts().list(mount),
                part -> all.drafts().list(mount).stream().filter(draft -> part.has(draft.inode())).toList());
    }

    @Override
    public MergeResult merge(String mount, long draft, MergeOptions options, LongConsumer progress) {
        rights.requireWholeTrees("merging a draft");
        if (!options.dryRun()) {
            rights.requireWrite(mount);
        }
        MergeOptions seen = options.withVersion(guard.requireCopyable(mount, draft, options.version()));
        long origin = get(mount, draft).origin();
        if (!guard.read(mount, 0, () -> true, part -> part.has(origin))) {
            throw new NamespaceException(Reason.NOT_FOUND, "cannot merge draft " + draft + " of mount " + mount
                    + ": its origin was removed, or the user may not read it. " + DraftInfo.ATTACH_HINT);
        }
        requireMergeable(mount, draft, seen.version(), origin);
        if (options.dryRun()) {
            guard.requireSeen(mount, origin, 0);
            if (options.label() != null) {
                guard.requireWrite(mount, origin);
            }
            return all.drafts().merge(mount, draft, seen, progress);
        }
        LongConsumer checked = guard.whileWritableInOneCommit(mount, origin, progress);
        return guard.change(List.of(mount), () -> all.drafts().merge(mount, draft, seen, checked));
    }

    @Override
    public DraftInfo drop(String mount, long draft, boolean keepFiles) {
        requireDrop(mount, draft, keepFiles);
        return guard.change(List.of(mount), () -> all.drafts().drop(mount, draft, keepFiles));
    }

    /** Requires that a merge, or its conflicts, cannot reveal the entries of a private directory. */
    void requireMergeable(String mount, long draft, long version, long origin) {
        guard.requireNoPrivateDirectories(mount, draft, version);
        guard.requireNoPrivateDirectories(mount, origin, 0);
    }

    void requireDrop(String mount, long draft, boolean keepFiles) {
        rights.requireWholeTrees("dropping a draft");
        guard.requireWrite(mount, draft);
        if (!keepFiles && rights.changeable(mount) != null) {
            guard.requireWrite(mount, all.lookupInode(mount, draft, 0).parent());
        }
    }

    @Override
    public void stagePatch(String mount, Patch patch, int batch, List<PatchEdit> edits) {
        rights.requireWrite(mount);
        guard.requireWrite(mount, patch.directory());
        if (!rights.isUnrestricted()) {
            try (NamespaceView view = CallGuard.latest(all)) {
                rights.blobs().requireExtents(view, mount, 0,
                        edits.stream().flatMap(edit -> edit.content().extents().stream()).toList());
            }
        }
        guard.change(List.of(mount), () -> {
            all.drafts().stagePatch(mount, patch, batch, edits);
            return true;
        });
    }

    @Override
    public PatchBatch readPatch(String mount, long directory, long id, int batch) {
        guard.requireSeen(mount, directory, 0);
        return rights.asActor(() -> all.drafts().readPatch(mount, directory, id, batch));
    }

    @Override
    public long publishPatch(String mount, Patch patch, LongConsumer progress) {
        rights.requireWrite(mount);
        LongConsumer checked = guard.whileWritableInOneCommit(mount, patch.directory(), progress);
        guard.requireSeen(mount, patch.directory(), patch.baseVersion());
        Lineage lineage = patch.lineage();
        // A job checks each directory that it enters instead, and a branch takes nothing from the live tree.
        if (!patch.isJob() && (lineage == null || !lineage.isBranch())) {
            guard.requireNoPrivateDirectories(mount, patch.directory(), 0);
        }
        if (lineage != null && !lineage.parents().isEmpty()) {
            guard.requireComparable(mount, lineage.parentDirectory(), lineage.parents().getFirst());
        }
        return guard.change(List.of(mount), () -> all.drafts().publishPatch(mount, patch, checked));
    }

    @Override
    public HistoryMark markHistory(String mount) {
        rights.requireRead(mount);
        return all.drafts().markHistory(mount);
    }

    @Override
    public boolean hasHistory(String mount, HistoryMark mark) {
        rights.requireRead(mount);
        return all.drafts().hasHistory(mount, mark);
    }

    @Override
    public VersionMerge.Result mergeVersions(String mount, VersionMerge merge, LongConsumer progress) {
        rights.requireRead(mount);
        guard.requireSeen(mount, merge.directory(), 0);
        Stream.of(merge.base(), merge.ours(), merge.theirs())
                .forEach(side -> guard.requireComparable(mount, side.directory(), side.version()));
        VersionMerge.Result result = guard.change(List.of(mount),
                () -> all.drafts().mergeVersions(mount, merge, progress));
        SnapshotInfo version = result.version();
        return version == null
                ? result
                : new VersionMerge.Result(guard.read(mount, 0, () -> version, part -> part.withVisiblePath(version)),
                        result.digest(),
                        result.conflicts(), result.conflictCount(), result.notices(), result.warnings());
    }

    @Override
    public List<String> retiredLabels(String mount, EntryPath path, List<String> labels) {
        rights.requireRead(mount);
        try (NamespaceView view = CallGuard.latest(all)) {
            long nearest = SnapshotPlace.atPath(view, mount, new SnapshotInfo.Fixed(path, "", ""));
            if (!guard.read(mount, 0, () -> true, part -> part.lists(nearest))) {
                throw new NamespaceException(Reason.NOT_FOUND, "mount " + mount + " has no directory " + path);
            }
        }
        return all.drafts().retiredLabels(mount, path, labels);
    }

    @Override
    public List<EntryPath> writableDirectories(String mount) {
        rights.requireRead(mount);
        Set<Long> granted = rights.changeable(mount);
        if (granted == null) {
            return all.drafts().writableDirectories(mount);
        }
        try (NamespaceView view = CallGuard.latest(all); NamespaceView live = view.withoutTrash()) {
            List<EntryPath> paths = live.batchGetAttr(mount, List.copyOf(granted)).stream().filter(Objects::nonNull)
                    .map(directory -> EntryPath.of(view.pathOf(mount, directory.inode()))).toList();
            return paths.stream()
                    .filter(path -> paths.stream().noneMatch(above -> !above.equals(path) && path.startsWith(above)))
                    .sorted(Comparator.comparing(EntryPath::toString)).toList();
        }
    }
}
