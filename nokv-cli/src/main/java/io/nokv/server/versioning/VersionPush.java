package io.nokv.server.versioning;

import io.nokv.base.error.NokvException;
import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.Lineage;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Patch;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.Stat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The publication of a tree as the child of labelled versions. The live directory may be of any branch. The push
 * replaces it, but only where a label holds what it had. Used once.
 */
final class VersionPush {
    /** The pushes of several branches can interrupt each other. A new attempt uploads nothing twice. */
    private static final int MAX_ATTEMPTS = 10;

    /** A step before the first upload. */
    interface Preparation {
        void run(long bytes) throws IOException;
    }

    /** The listing of the new version, once it is published. */
    @Nullable
    StoredTree published;
    private final Dataset dataset;
    private final ComposedTree tree;
    private final List<StoredTree> parents;
    private final FolderRecord record;
    private final Push.Options options;
    private final Transfers transfers;
    private final Map<Digest, Boolean> verified = new ConcurrentHashMap<>();
    /** Whether to reuse the staged files. A verifying push trusts only its own. */
    private boolean resumes;

    /** @param record has the id of the patch, the identities of local entries, and a listing of the dataset */
    VersionPush(Dataset dataset, ComposedTree tree, List<StoredTree> parents, FolderRecord record, Push.Options options,
            Transfers transfers) {
        this.dataset = dataset;
        this.tree = tree;
        this.parents = parents;
        this.record = record;
        this.options = options;
        this.transfers = transfers;
        this.resumes = !options.verify();
    }

    /**
     * Publishes the tree. The conflicts of the report are the changes of the live directory that no label holds.
     *
     * @param differences the changes since the first parent
     */
    Report run(SortedMap<String, Report.Kind> differences, Preparation preparation) throws IOException {
        for (int attempt = 1;; attempt++) {
            try {
                return attempt(differences, preparation);
            } catch (NamespaceException e) {
                resumes &= e.reason() != Reason.BLOB_NOT_FOUND;
                if (!Publication.needsNewAttempt(e) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private Report attempt(SortedMap<String, Report.Kind> differences, Preparation preparation) throws IOException {
        List<StoredTree> sources = Stream.concat(parents.stream(), tree.storedSources().stream()).distinct().toList();
        List<Long> parentVersions = parents.stream().map(parent -> parent.version).toList();
        if (!options.dryRun() && !parents.isEmpty()) {
            archive(parentVersions);
        }
        long version = dataset.namespace().readVersion();
        long directory = dataset.find(version);
        transfers.listener.phase("listing " + dataset.path(), 0);
        StoredTree live = StoredTree.list(dataset.contents(), directory, version, record);
        live.skipSpecial();
        Publication.keepSkipped(tree, live, dataset);
        Map<Digest, Content> staged = resumes
                ? KnownContents.readStaged(dataset, directory, record.patchId, _ -> true)
                : Map.of();
        Publication.hashCandidates(tree, Stream.concat(Stream.of(live), sources.stream()).toList(), staged, transfers);
        SortedSet<String> lost = tree.compareWith(live, transfers);
        lost.retainAll(options.force() ? Set.of() : unlabelledChanges(live));
        if (!lost.isEmpty()) {
            return new Report(0, differences, lost, 0, 0, 0);
        }
        if (!options.force()) {
            requireNoAttachments(live);
        }
        tree.load(live, transfers);
        keepPrivate(live);
        if (options.verify()) {
            Publication.verify(tree, live, verified, transfers);
        }
        PushPlan plan = new PushPlan(tree, live, record.base, transfers.listener);
        Publication publication = new Publication(dataset, plan,
                new KnownContents(plan, staged, options.verify() ? List.of() : sources), differences, transfers);
        if (options.dryRun()) {
            return publication.report();
        }
        preparation.run(publication.report().bytes());
        Patch patch = publication.stage(record.patchId,
                Lineage.withParents(Objects.requireNonNull(options.label()), parentVersions));
        resumes = true;
        long committed = publication.publish(patch);
        published = live;
        return publication.report().withVersion(committed);
    }

    /** Gives an entry that another branch has removed from the live directory no wider permissions than it has in the parents. */
    private void keepPrivate(StoredTree live) throws IOException {
        for (StoredTree parent : parents) {
            transfers.forEach(tree.paths((path, _) -> parent.items.containsKey(path) && !live.items.containsKey(path)),
                    path -> {
                        int earlier = parent
                                .withStoredAttributes(path, parent.item(path), parent.stat(path, Stat.Part.XATTRS),
                                        transfers.listener)
                                .mode();
                        Item item = tree.item(path);
                        tree.items.put(path, item.withAttributes(item.mode() & (earlier | 0700), item.mtimeNs()));
                    });
        }
    }

    private void archive(List<Long> versions) {
        try {
            dataset.history().archive(versions).forEach(mutation -> dataset.namespace().apply(mutation, null));
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED && e.reason() != Reason.XATTR_NOT_FOUND) {
                throw e;
            }
            // A user may have the permission to write only a subdirectory.
            transfers.listener.warn(WarningCode.UNKEPT_VERSION,
                    "until the next push of another user, the history of " + dataset.path()
                            + " depends on its labels: " + e.getMessage());
        }
    }

    /** Returns the paths at which the live directory differs from its last label, unless it was rolled back to another one. */
    private Set<String> unlabelledChanges(StoredTree live) throws IOException {
        SnapshotInfo last = dataset.versions(live.directory).stream().filter(one -> one.readVersion() <= live.version)
                .findFirst().orElse(null);
        if (last == null) {
            return live.items.keySet();
        }
        StoredTree held = parents.stream()
                .filter(parent -> parent.version == last.readVersion()).findFirst()
                .orElse(null);
        held = held == null ? dataset.list(last, record) : held;
        Set<String> changes = live.compareWith(held, transfers);
        StoredTree equal = changes.isEmpty()
                ? held
                : new LabelSearch(dataset, record, transfers).find(live, changes, Set::isEmpty);
        Set<String> unlabelled = changedAttributes(live, equal == null ? held : equal);
        unlabelled.addAll(equal == null ? changes : Set.of());
        return unlabelled;
    }

    /**
     * Returns the entries of other branches whose mode, owner or extended attributes differ from those in a label. The
     * push removes them from the live directory, although the user has not deleted them.
     */
    private Set<String> changedAttributes(StoredTree live, StoredTree label) throws IOException {
        Set<String> changed = ConcurrentHashMap.newKeySet();
        transfers.forEach(live.paths((path, item) -> label.items.containsKey(path) && isOfOtherBranch(path, item)),
                path -> {
                    Stat now = live.stat(path, Stat.Part.XATTRS);
                    if (now.entry().attributes().version() > label.version
                            && !hasSameAttributes(now, label.stat(path, Stat.Part.XATTRS))) {
                        changed.add(path);
                    }
                });
        return changed;
    }

    /** Fails if the push would remove another branch's directory with a grant, a quota or another attachment. No label could bring that back. */
    private void requireNoAttachments(StoredTree live) throws IOException {
        Map<Long, String> removed = new ConcurrentHashMap<>();
        transfers.forEach(live.paths((path, item) -> Item.isDirectory(item) && isOfOtherBranch(path, item)),
                path -> removed.put(live.stat(path).entry().inode(), path));
        List<Long> directories = List.copyOf(removed.keySet());
        List<String> attached = new ArrayList<>();
        try {
            for (int i = 0; i < directories.size(); i += DirectoryAttachments.MAX_DIRECTORIES) {
                dataset.namespace().attachments(dataset.mount(), directories.subList(i,
                        Math.min(directories.size(), i + DirectoryAttachments.MAX_DIRECTORIES))).attached()
                        .forEach(directory -> attached.add(removed.get(directory)));
            }
        } catch (NamespaceException e) {
            // An earlier server cannot report attachments, and a dry run needs no right to write.
            if (e.reason() != Reason.UNSUPPORTED && !(e.reason() == Reason.NOT_PERMITTED && options.dryRun())) {
                throw e;
            }
        }
        if (!attached.isEmpty()) {
            throw NokvException.invalid("the push would remove directories of another branch from " + dataset.path()
                    + ", with their grants, quotas or other attached objects: "
                    + Report.sample(attached.stream().sorted().toList())
                    + "; attach those to the dataset itself, merge that branch, or pass --force to drop them");
        }
    }

    /** Returns whether a live entry is in neither the new version nor its parents, so that the user has not deleted it. */
    private boolean isOfOtherBranch(String path, Item item) {
        return lacks(tree, path, item) && parents.stream().allMatch(parent -> lacks(parent, path, item));
    }

    private static boolean lacks(FileTree files, String path, Item item) {
        Item found = files.items.get(path);
        return found == null || found.type() != item.type();
    }

    private static boolean hasSameAttributes(Stat now, Stat then) {
        Attributes a = now.entry().attributes();
        Attributes b = then.entry().attributes();
        return a.mode() == b.mode() && a.uid() == b.uid() && a.gid() == b.gid() && now.xattrs().equals(then.xattrs());
    }
}
