package io.nokv.load.directory;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.Displacement;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreeSource;
import io.nokv.load.tree.TreeWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Passes the entries of a {@link TreeScan} to a {@link TreeWriter}. */
final class DirectorySource implements TreeSource {
    private static final byte[] SELF = {'.'};

    private final ImportOptions options;
    private final Tally tally;
    private final Posix posix;
    private final LocalEntries entries;
    private final MissingMounts mounts;
    private volatile @Nullable ImportedMoves moves;
    private final Map<String, SourceFacts.ScanState> skippedStates = new HashMap<>();
    /** The excluded paths that have entries, and the mount points that the scan does not enter. */
    private final List<String> excluded = new ArrayList<>();
    private final List<String> unentered = new ArrayList<>();
    /** The mount points without their file systems, which the writer's threads find. */
    private final Set<String> unmounted = ConcurrentHashMap.newKeySet();
    private volatile boolean isEmpty;
    private volatile long ownNumber;
    private volatile @Nullable MovedLabels labels;

    DirectorySource(Namespace namespace, ImportOptions options, Tally tally, Posix posix,
            LocalEntries.@Nullable Postponement postponement) {
        this.options = options;
        this.tally = tally;
        this.posix = posix;
        this.entries = new LocalEntries(options, (_, cause) -> tally.failed(cause), postponement);
        this.mounts = new MissingMounts(namespace, entries, entry -> MissingMounts.isEmpty(posix, entries, entry));
    }

    /**
     * Passes all entries to the writer.
     *
     * @param outside null unless new hard links are joined with the names that their files have outside the target
     * @return whether any name was joined in that way. Only a further pass updates the attributes of its file
     * @throws PosixException if the top directory cannot be read
     */
    boolean read(TreeWriter writer, ScanThreads threads, TreeEdits edits, FirstNames firstNames, ImportedMoves imported,
            @Nullable OutsideNames outside) {
        boolean hasJoined = false;
        moves = imported;
        ownNumber = edits.scan().number();
        skippedStates.clear();
        unmounted.clear();
        excluded.clear();
        unentered.clear();
        byte[] path = new byte[0];
        FileStatus status;
        PathEntry entry;
        try (Posix.Directory top = posix.openDirectory(entries.localPath(path), true)) {
            status = top.status();
            entry = entries.entry(path, status, top, SELF, top.parentDevice());
        }
        ClampedTimes clamped = new ClampedTimes(entries, text -> tally.warn(WarningCode.ALTERED_ATTRIBUTES, text));
        clamped.check(entry);
        tally.bytes(status.size());
        tally.fileSystem(FileSystems.accessTimes(entries.localPath(path)));
        tally.at(entries.localPath(path));
        try (TreeScan scan = new TreeScan(options, entries, posix, threads, entry, status.device())) {
            try (Posix.Directory top = posix.openDirectory(entries.localPath(path), true)) {
                top.requireSame(status);
            }
            isEmpty = scan.isEmpty();
            writer.accept(entry);
            for (TreeScan.Item item = scan.next(); item != null; item = scan.next()) {
                if (outside != null && OutsideNames.isLinked(item)) {
                    // One lookup serves the hard links of a whole batch.
                    List<TreeScan.Item> batch = batchFrom(item, scan);
                    Map<String, String> outsideNames = outside.find(batch);
                    hasJoined |= !outsideNames.isEmpty();
                    batch.forEach(each -> pass(each, writer, clamped, firstNames, outsideNames));
                } else {
                    pass(item, writer, clamped, firstNames, Map.of());
                }
                if (skippedStates.size() >= options.stepsPerTransaction()) {
                    excluded.addAll(edits.setScanStates(skippedStates));
                    skippedStates.clear();
                }
            }
            excluded.addAll(edits.setScanStates(skippedStates));
        }
        return hasJoined;
    }

    private List<TreeScan.Item> batchFrom(TreeScan.Item first, TreeScan scan) {
        List<TreeScan.Item> batch = new ArrayList<>();
        for (TreeScan.Item item = first; item != null;) {
            batch.add(item);
            item = batch.size() < options.stepsPerTransaction() ? scan.next() : null;
        }
        return batch;
    }

    private void pass(TreeScan.Item item, TreeWriter writer, ClampedTimes clamped, FirstNames firstNames,
            Map<String, String> outsideNames) {
        switch (item) {
            case TreeScan.Found found -> {
                clamped.check(found.entry());
                write(found, writer, firstNames, outsideNames);
            }
            case TreeScan.Settled file -> {
                tally.entry(file.status(), false);
                writer.acceptLater(file.path(), () -> entries.ofSettled(file.path(), file.status(), file.target()));
            }
            case TreeScan.Skipped skipped -> skip(skipped, writer);
        }
    }

    /** Deletes the excluded entries, and marks the mount points of missing file systems as unread. The writer must have finished. */
    void finish(TreeEdits edits) {
        edits.removeExcluded(excluded, unentered);
        edits.markUnread(unmounted);
    }

    private void skip(TreeScan.Skipped skipped, TreeWriter writer) {
        if (skipped.failure() == null) {
            tally.excluded();
        } else {
            tally.note(skipped.failure());
        }
        writer.skip(skipped.path());
        skippedStates.put(BytePaths.of(skipped.path()),
                skipped.failure() == null ? SourceFacts.ScanState.EXCLUDED : SourceFacts.ScanState.UNREAD);
    }

    private void write(TreeScan.Found found, TreeWriter writer, FirstNames firstNames,
            Map<String, String> outsideNames) {
        PathEntry entry = found.entry();
        if (found.failure() != null) {
            tally.note(found.failure());
        }
        if (entry.isDirectory()) {
            entry.isPartial = !found.isEntered();
            if (!found.isEntered()) {
                entry.scanState = found.failure() == null
                        ? SourceFacts.ScanState.EXCLUDED
                        : SourceFacts.ScanState.UNREAD;
            }
            if (entry.scanState == SourceFacts.ScanState.EXCLUDED) {
                unentered.add(BytePaths.of(entry.path));
            }
            tally.at(entries.localPath(entry.path));
            if (found.isEntered() && entry.get(EntryField.MOUNT_POINT, 0) != 0) {
                tally.fileSystem(FileSystems.accessTimes(entries.localPath(entry.path)));
            }
        } else if (found.status().linkCount() > 1) {
            String outside = outsideNames.get(BytePaths.of(entry.path));
            byte[] name = outside == null ? entry.path : BytePaths.bytes(outside);
            byte[] first = firstNames.add(name, found.status());
            entry.linkTo = first == null && outside != null ? name : first;
        }
        if (!entry.isDirectory() && entry.linkTo == null && tally.overflows(found.status().size())) {
            firstNames.remove(found.status());
            tally.failed("skipped " + entries.shown(entry.path) + ", because its " + found.status().size()
                    + " bytes would overflow the total size of the mount; leave it out with --exclude-pattern");
            writer.skip(entry.path);
            return;
        }
        tally.entry(found.status(), entry.linkTo != null);
        writer.accept(entry);
    }

    /** The only possible conflict is a stored directory, because a stored file is always replaced. */
    @Override
    public void conflict(PathEntry entry, String cause) {
        tally.failed(entries.shown(entry.path) + " is a " + entry.type
                + " in the source but a DIRECTORY in the namespace; omit --no-delete to replace it");
    }

    @Override
    public void blocked(PathEntry entry, String cause) {
        tally.failed(cause);
    }

    @Override
    public void received(long inode, List<Xattr> returned) {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.protect(inode, returned);
        }
    }

    @Override
    public boolean comparesCtime() {
        return true;
    }

    @Override
    public boolean replacesFilesByDirectories() {
        return true;
    }

    @Override
    public void adjustContent(PathEntry entry, Content stored) {
        entries.adjustContent(entry, stored);
    }

    @Override
    public boolean isUnmounted(PathEntry entry, Attributes stored, boolean hasSameParent) {
        boolean isUnmounted = mounts.isMissing(entry, stored, stored.facts().isMountPoint())
                || (hasSameParent && !recordsMountPoint(stored.facts()) && mounts.wasCovered(entry, stored));
        if (isUnmounted) {
            tally.unmounted(MissingMounts.message(entries.shown(entry.path)), options.delete() && !entry.isPartial);
            if (!entry.isPartial) {
                unmounted.add(BytePaths.of(entry.path));
            }
        }
        return isUnmounted;
    }

    /** Returns whether a scan of this source has stored an entry with all its facts. A load and the earliest releases do not record mount points. */
    private boolean recordsMountPoint(SourceFacts stored) {
        return stored.source() != 0 && stored.source() == ownNumber && stored.ctimeNs() != 0;
    }

    /** An empty source may be a mount point whose file system is not mounted, so the trash keeps the stored entries. */
    @Override
    public Deletion deletion() {
        return isEmpty ? Deletion.TRASH_ALL : Deletion.PERMANENT;
    }

    /** Makes the deletion of labelled entries wait, because they may have been renamed. */
    void keepLabels(MovedLabels moved) {
        labels = moved;
    }

    @Override
    public Map<String, Entry> deletable(Map<String, Entry> absent) {
        MovedLabels moved = labels;
        if (isEmpty) {
            return absent;
        }
        Map<String, Entry> due = new LinkedHashMap<>(absent);
        due.keySet().removeAll(defer(absent, true));
        return moved == null ? due : moved.unlabelled(due);
    }

    @Override
    public Set<String> defer(Map<String, Entry> displaced, boolean areDeleted) {
        return Objects.requireNonNull(moves).defer(displaced, areDeleted);
    }

    @Override
    public boolean isDeferred(String path) {
        return Objects.requireNonNull(moves).isDeferred(path);
    }

    @Override
    public void displaces(String path, Entry stored, List<Xattr> storedLabels, Displacement how, long heir) {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.displace(path, stored, storedLabels, how, heir, true);
        }
    }

    @Override
    public void beforeCommit() {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.flush();
        }
    }

    @Override
    public boolean isParentOfTop(Attributes stored) {
        return entries.isParentOfTop(posix, stored);
    }

    @Override
    public boolean hasStableInodes(PathEntry entry) {
        return entries.hasStableInodes(entry);
    }

    @Override
    public boolean keepsLabels() {
        return !options.xattrs();
    }

    @Override
    public void deletionFailed(NamespaceException failure) {
        tally.failed("an entry was not deleted, because it was changed concurrently: " + failure.getMessage());
    }
}
