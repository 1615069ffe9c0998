package io.nokv.server.versioning;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.format.FormatFeature;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CommitLabel;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.HistoryMark;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.MergeOptions.Winner;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.PatchBatch;
import io.nokv.fsmeta.api.PatchEdit;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.api.VersionMerge;
import io.nokv.fsmeta.client.PatchCommits;
import io.nokv.fsmeta.merge.Item;
import io.nokv.fsmeta.merge.TreeDigest;
import io.nokv.fsmeta.merge.VersionHistory;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a mount that a folder is pushed to or pulled from. It need not exist.
 *
 * @param top the directory that has the labels. It is above {@code path} if a folder tracks only a part of a dataset
 */
public record Dataset(MountContents contents, EntryPath path, EntryPath top) {
    /** The reasons for which the server cannot compare two versions, so that the caller must list them. */
    static final Set<Reason> CANNOT_COMPARE = Set.of(Reason.VERSION_TOO_OLD, Reason.UNSUPPORTED, Reason.NOT_FOUND,
            Reason.TOO_LARGE, Reason.OVERLOADED, Reason.PERMISSION_DENIED);
    private static final int MAX_COMPARED_LABELS = 16;

    public Dataset(MountContents contents, EntryPath path) {
        this(contents, path, path);
    }

    /** Returns the dataset that has the labels. */
    public Dataset whole() {
        return new Dataset(contents, top);
    }

    boolean isPart() {
        return !path.equals(top);
    }

    /** Returns the path relative to {@link #top}. */
    private String part() {
        return isPart() ? new String(path.bytes(), UTF_8).substring(new String(top.bytes(), UTF_8).length() + 1) : "";
    }

    /** Returns the inode that the directory has in a fixed snapshot, or 0 if it lacks that part. */
    long directoryIn(SnapshotInfo version) {
        return isPart() ? find(version.readVersion()) : version.rootInode();
    }

    /** Fails if a fixed snapshot lacks the directory. */
    public void requireIn(SnapshotInfo version) throws IOException {
        if (directoryIn(version) == 0) {
            throw new IOException(top + "@" + version.label() + " has no directory " + path);
        }
    }

    /** Returns edits of this directory with paths that are relative to {@link #top}. */
    List<PatchEdit> relativeToTop(List<PatchEdit> edits) {
        if (!isPart()) {
            return edits;
        }
        String prefix = part() + "/";
        return edits.stream().map(edit -> new PatchEdit(edit.kind(), prefix + edit.path(),
                edit.kind() == PatchEdit.Kind.RENAME ? prefix + edit.target() : edit.target(), edit.mode(), edit.uid(),
                edit.mtimeNs(), edit.content(), edit.gid(), edit.value())).toList();
    }

    /** Lists a fixed snapshot of the dataset, or only its differences from the listing in {@code known}. */
    StoredTree list(SnapshotInfo version, FolderRecord known) throws IOException {
        StoredTree tree = StoredTree.list(contents, directoryIn(version), version.readVersion(), known);
        tree.skipSpecial();
        return tree;
    }

    /** Returns the fixed snapshots of the dataset, the newest first. */
    public List<SnapshotInfo> versions() {
        return whole().versions(find(top, 0));
    }

    public VersionHistory history() {
        long directory = find(top, 0);
        return new VersionHistory(namespace(), mount(), directory, whole().versions(directory));
    }

    /** Returns the paths at which two versions differ, with the changes from the first to the second. */
    public SortedMap<String, Report.Kind> compare(@Nullable SnapshotInfo before, @Nullable SnapshotInfo after,
            Transfers transfers) throws IOException {
        StoredTree first = listOrEmpty(before, new FolderRecord());
        StoredTree second = listOrEmpty(after, FolderRecord.ofListing(first));
        first.compareWith(second, transfers);
        return Report.between(first.items, second.items);
    }

    /** Works like {@link #list}, and returns an empty tree for null. */
    StoredTree listOrEmpty(@Nullable SnapshotInfo version, FolderRecord known) throws IOException {
        return version == null ? StoredTree.list(contents, 0, 0, known) : list(version, known);
    }

    /** Returns the {@link TreeDigest} of a version, or the empty text if a file has no recorded SHA-256. */
    public String digestOf(SnapshotInfo version) throws IOException {
        return list(version, new FolderRecord()).digest();
    }

    /** Merges versions on the server. That needs only read access, and publishes nothing. */
    public VersionMerge.Result merge(SnapshotInfo base, SnapshotInfo ours, SnapshotInfo theirs, Winner winner)
            throws IOException {
        requireBranches("merge versions of " + path, "");
        return namespace().drafts().mergeVersions(mount(),
                new VersionMerge(requireTop(), part(), refOf(base), refOf(ours), refOf(theirs), winner), _ -> {});
    }

    private static TreeRef refOf(SnapshotInfo version) {
        return new TreeRef(version.mount(), version.rootInode(), version.readVersion());
    }

    private long requireTop() throws IOException {
        long directory = find(top, 0);
        if (directory == 0) {
            throw new IOException("the directory " + top
                    + " has been removed; restore it with nokv trash restore, or push a change to create it again");
        }
        return directory;
    }

    /** Returns whether the server has versions that the path does not show. An earlier one would ignore that request. */
    public boolean hasBranches() {
        return namespace().storageFormat().active() >= FormatFeature.BRANCH_VERSIONS.format();
    }

    void requireBranches(String action, String remedy) throws IOException {
        if (!hasBranches()) {
            throw new IOException(
                    "the server cannot " + action + " before storage format " + FormatFeature.BRANCH_VERSIONS.format()
                            + "; an administrator can finalize its upgrade with nokv upgrade" + remedy);
        }
    }

    /** Returns the label that the path shows, or null. */
    public @Nullable SnapshotInfo shown() {
        return SnapshotInfo.shown(versions());
    }

    /** Gives the live directory the tree of a label. */
    public void show(SnapshotInfo label, boolean force) throws IOException {
        requireBranches("make " + top + " show " + label.label(), "");
        publishAsIs(label, new CommitLabel("", "", ""), force, false);
    }

    /** Publishes a label or a trial as a new version with the same tree. */
    public SnapshotInfo publish(SnapshotInfo version, CommitLabel label, boolean force, boolean isBranch)
            throws IOException {
        publishAsIs(version, label, force, isBranch);
        return version(label.name());
    }

    private void publishAsIs(SnapshotInfo parent, CommitLabel label, boolean force, boolean isBranch)
            throws IOException {
        SecureRandom random = new SecureRandom();
        Patch patch = new Patch(requireTop(), random.nextLong(), random.nextLong(), 0, label,
                new Lineage(List.of(parent.readVersion()), parent.rootInode(), force, isBranch));
        namespace().drafts().stagePatch(mount(), patch, 0, List.of());
        PatchCommits.publish(namespace(), mount(), patch);
    }

    /** Returns whether a user has retired a label of this name. */
    boolean isRetired(VersionName name) {
        return history().nodes().stream().anyMatch(node -> node.snapshot() == null && node.version() == name.version())
                || (hasBranches()
                        && !namespace().drafts().retiredLabels(mount(), top, List.of(name.label())).isEmpty());
    }

    /** Returns the size of the files of each version. */
    public List<Long> sizes(List<SnapshotInfo> versions) throws IOException {
        List<Long> sizes = new ArrayList<>();
        FolderRecord known = new FolderRecord();
        for (SnapshotInfo version : versions) {
            StoredTree tree = list(version, known);
            sizes.add(tree.items.values().stream().mapToLong(Item::size).sum());
            known = FolderRecord.ofListing(tree);
        }
        return sizes;
    }

    /** Returns whether the live directory is missing or has no entries. */
    public boolean isEmpty() {
        long directory = find(0);
        return directory == 0 || namespace().readDirPlus(mount(), directory, null, 1, 0).entries().isEmpty();
    }

    /** Returns the dataset's own label that has the tree of the live directory, after creating it if necessary. */
    public SnapshotInfo labelLive(CommitLabel label) {
        long directory = find(0);
        SnapshotInfo equal = snapshotOf(directory, namespace().readVersion());
        return equal != null && equal.rootInode() == directory
                ? equal
                : label(label);
    }

    /** Labels the live directory. */
    public SnapshotInfo label(CommitLabel label) {
        return namespace().createFixedSnapshot(mount(), find(0), label.name(), label.message(), label.author(), false);
    }

    /** Returns the dataset's own fixed snapshot with a label, or fails. */
    public SnapshotInfo version(String label) throws IOException {
        return versions().stream().filter(one -> one.label().equals(label)).findFirst()
                .orElseThrow(() -> new IOException(path + " has no version called " + label + "; nokv log lists them"));
    }

    Namespace namespace() {
        return contents.namespace();
    }

    String mount() {
        return contents.mount();
    }

    /** Returns the inode of the directory, or 0 if there is none. */
    long find(long version) {
        return find(path, version);
    }

    long find(EntryPath directory, long version) {
        try {
            Entry entry = namespace().lookupPath(mount(), directory.bytes(), true, version);
            if (!entry.attributes().isDirectory()) {
                throw new NamespaceException(Reason.NOT_A_DIRECTORY, directory + " is not a directory");
            }
            return entry.inode();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return 0;
        }
    }

    /** Returns the snapshot that a label means for this path, or null. */
    public @Nullable SnapshotInfo labelled(String label) {
        try {
            return namespace().resolveVersion(mount(), label, path).snapshot();
        } catch (NamespaceException e) {
            if (e.reason() != Reason.SNAPSHOT_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the fixed snapshots of the dataset, the newest first. */
    List<SnapshotInfo> versions(long directory) {
        return namespace().snapshots(mount()).stream()
                .filter(one -> one.fixed() != null && (one.rootInode() == directory || one.fixed().path().equals(path)))
                .sorted(Comparator.comparingLong(SnapshotInfo::readVersion).reversed()).toList();
    }

    /**
     * Returns a fixed snapshot that has the tree of a version, or null. Unlike a bare version, it stays readable. It may
     * be of a directory above the dataset, or the older one to which the dataset was rolled back.
     */
    public @Nullable SnapshotInfo snapshotOf(long directory, long version) {
        List<SnapshotInfo> candidates = namespace().snapshots(mount()).stream()
                .filter(one -> one.fixed() != null
                        && (one.readVersion() == version
                                || (one.shownAt() != SnapshotInfo.Fixed.NEVER && one.readVersion() < version))
                        && (one.rootInode() == directory || path.startsWith(one.fixed().path())))
                .sorted(Comparator.<SnapshotInfo, Boolean>comparing(one -> one.readVersion() == version)
                        .thenComparingLong(SnapshotInfo::shownAt).reversed())
                .limit(MAX_COMPARED_LABELS)
                .toList();
        for (SnapshotInfo one : candidates) {
            try {
                if ((one.readVersion() == version || !differs(directory, one.readVersion(), version))
                        && (one.rootInode() == directory || one.equals(labelled(one.label())))) {
                    return one;
                }
            } catch (NamespaceException e) {
                if (e.reason() == Reason.UNSUPPORTED) {
                    // A user with a uid cannot compare trees.
                    return find(one.readVersion()) != directory || hasChangeAfter(directory, version, one.readVersion())
                            ? null
                            : one;
                } else if (!Set.of(Reason.NOT_FOUND, Reason.VERSION_TOO_OLD, Reason.TOO_LARGE, Reason.OVERLOADED)
                        .contains(e.reason())) {
                    throw e;
                }
            }
        }
        return null;
    }

    /** Returns whether anything below a directory differs between two versions. */
    boolean differs(long directory, long earlier, long later) {
        try (Rows<Difference> changes = namespace().diffTrees(new TreeRef(mount(), directory, earlier),
                new TreeRef(mount(), directory, later), _ -> {})) {
            for (Difference change = changes.next(); change != null; change = changes.next()) {
                if ((change.after() == null ? change.pathBefore() : change.pathAfter()).length > 0) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Passes the differences between two trees to a consumer. Returns false if the server cannot compare them. */
    boolean diff(TreeRef before, TreeRef after, Consumer<Difference> consumer) {
        if (before.directory() == 0 || after.directory() == 0) {
            return false;
        }
        try (Rows<Difference> changes = namespace().diffTrees(before, after, _ -> {})) {
            for (Difference change = changes.next(); change != null; change = changes.next()) {
                consumer.accept(change);
            }
            return true;
        } catch (NamespaceException e) {
            if (!CANNOT_COMPARE.contains(e.reason())) {
                throw e;
            }
            return false;
        }
    }

    private boolean hasChangeAfter(long start, long version, long earlier) {
        Deque<Attributes> directories = new ArrayDeque<>(List.of(namespace().getAttr(mount(), start, version)));
        boolean isChanged = directories.element().version() > earlier;
        while (!isChanged && !directories.isEmpty()) {
            long directory = directories.pop().inode();
            FileName after = null;
            do {
                DirPage page = namespace().readDirPlus(mount(), directory, after, Namespace.MAX_PAGE, version);
                isChanged = page.entries().stream().anyMatch(entry -> entry.attributes().version() > earlier);
                page.entries().stream().map(Entry::attributes).filter(Attributes::isDirectory)
                        .forEach(directories::push);
                after = page.next();
            } while (!isChanged && after != null);
        }
        return isChanged;
    }

    PatchBatch readPatch(long directory, long id, int batch) {
        return directory == 0 ? PatchBatch.NONE : namespace().drafts().readPatch(mount(), directory, id, batch);
    }

    /** Returns whether the database has a mark. */
    boolean hasHistory(HistoryMark mark) {
        return namespace().drafts().hasHistory(mount(), mark);
    }

    /** Returns a text that identifies the dataset, whichever address its server has. */
    String identity() {
        return mount() + " " + namespace().mount(mount()).registeredAtMillis() + " " + path;
    }

    /** Returns the id that distinguishes the database from its restored copies, or 0 if the user sees no directory on the path. */
    long databaseId() {
        for (EntryPath at = path;; at = at.parent()) {
            long directory = find(at, 0);
            if (directory != 0 || at.name() == null) {
                try (Namespace.Watch watch = namespace().watch(mount(),
                        directory == 0 ? Namespace.ROOT_INODE : directory, 0, 1_000)) {
                    return watch.databaseId();
                } catch (NamespaceException e) {
                    if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.NOT_PERMITTED
                            && e.reason() != Reason.READ_ONLY) {
                        throw e;
                    }
                    return 0;
                }
            }
        }
    }
}
