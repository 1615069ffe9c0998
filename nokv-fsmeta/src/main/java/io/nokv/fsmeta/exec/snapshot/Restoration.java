package io.nokv.fsmeta.exec.snapshot;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.change.AuthorityFence;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.PrivateChanges;
import io.nokv.fsmeta.exec.change.RemoveSubtreePrimitive;
import io.nokv.fsmeta.exec.content.BlobReferences;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.FoundInode;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.SiblingRows;
import io.nokv.fsmeta.exec.snapshot.TreeComparison.Found;
import io.nokv.fsmeta.exec.snapshot.TreeSide.Place;
import io.nokv.fsmeta.exec.snapshot.TreeSide.State;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps that make a tree what it was, in transactions of the caller's. Names come first, in the order of their paths: whatever has such a
 * name is put aside in its directory, so each step is possible by itself, and no directory comes below itself, because those above are where
 * they were already. What is left over then goes to the trash. No temporary name is ever committed: an entry that is still aside when a
 * transaction ends moves to the trash under its own name, and a later step can take it from there. Not thread-safe.
 */
final class Restoration {
    private static final String ASIDE = ".restore-";

    private final String mount;
    private final TreeSide then;
    private final Missing missing;
    private final RestoreRequest request;
    private final RestoreTarget target;
    private final Set<Long> detached;

    /** Where entries are that were put aside, by where they were. */
    private final TentativeMap<EntryKey, EntryKey> moved = new TentativeMap<>();
    /** What stands for an inode that is gone, and the other way round. */
    private final TentativeMap<Long, Long> standIns = new TentativeMap<>();
    private final TentativeMap<Long, Long> originals = new TentativeMap<>();
    /** Names that stay though what they name was not there then, and the inodes behind them. */
    private final TentativeMap<EntryKey, Boolean> staying = new TentativeMap<>();
    private final TentativeMap<Long, Boolean> kept = new TentativeMap<>();

    // Of the transaction under way.
    private ChangeSet changes;
    private NamespaceReads reads;
    private final Set<Long> touched = new LinkedHashSet<>();
    /** The entries that this transaction put aside, by their temporary names. */
    private final Map<EntryKey, NamespaceReads.Found> aside = new LinkedHashMap<>();
    /** The trash directory that holds everything a trial removes; 0 before the first removal. */
    private long trialHolder;
    private int count;
    // These caches keep a transaction from reading all names of a file once for each name.
    private final Map<Long, Deque<EntryKey>> spareNames = new HashMap<>();
    private final Map<Long, Boolean> linkedOutside = new HashMap<>();
    /** The inodes that this transaction has given a name in the tree. */
    private final Set<Long> placed = new HashSet<>();
    /** The inodes that this transaction has created, until they get their extended attributes. */
    private final Set<Long> bare = new HashSet<>();

    Restoration(RestorePlan plan, Missing missing) {
        this.request = plan.request;
        this.mount = request.mount();
        this.then = plan.then.caching();
        this.target = plan.target;
        this.detached = plan.detached;
        this.missing = missing;
        if (target.vacancy() == null && target.now().top() != then.top()) {
            standIn(then.top(), target.now().top());
            keep();
        }
    }

    /** Returns the inode that stands for the earlier top. */
    private long top() {
        return standIns.getOrDefault(then.top(), then.top());
    }

    /** Returns the number of changes in this transaction so far. */
    int count() {
        return count;
    }

    /** Goes on in another transaction, or in the same one that runs again. */
    void begin(ChangeSet next) {
        moved.drop();
        standIns.drop();
        originals.drop();
        staying.drop();
        kept.drop();
        touched.clear();
        aside.clear();
        spareNames.clear();
        linkedOutside.clear();
        placed.clear();
        bare.clear();
        count = 0;
        changes = next;
        reads = next.shared.mounts.reads(next.txn, mount);
    }

    /** Fetches the rows that the steps for these differences will read. */
    void prefetch(List<Found> rows) {
        List<Long> inodes = rows.stream().map(Found::inode).distinct().toList();
        new SiblingRows(reads, changes.txn::prefetch, inodes).entries().xattrs().contents();
        then.siblings(inodes).entries().xattrs().contents();
        if (!rows.isEmpty() && reads.remote() != null) {
            MountChanges m = changes.on(mount);
            RowPrefetch current = rowsOf(rows, m.prefetch());
            inodes.stream().filter(standIns::contains)
                    .forEach(inode -> current.inode(standIns.getOrDefault(inode, inode)));
            current.removals().run();
            rowsOf(rows, new RowPrefetch(then.reads)).run();
            BlobReferences.prefetch(reads, rows.stream().filter(RestorePlan::mayNeedContent)
                    .flatMap(row -> StoredContent.of(then.reads, row.inode()).record().extents().stream()));
        }
    }

    /** Adds the inodes and names of differences to {@code into}, and returns it. */
    static RowPrefetch rowsOf(List<Found> rows, RowPrefetch into) {
        for (Found row : rows) {
            into.inode(row.inode());
            Stream.of(row.before(), row.after()).filter(place -> place != null && place.parent() != 0)
                    .forEach(place -> into.name(place.parent(), place.name()).inode(place.parent()));
        }
        return into.ancestors(true);
    }

    /** The transaction was committed. Answers how many changes it made. */
    int keep() {
        moved.keep();
        standIns.keep();
        originals.keep();
        staying.keep();
        kept.keep();
        return count;
    }

    private Attributes apply(Mutation mutation) {
        count++;
        return changes.apply(mutation).entry().attributes();
    }

    // ---- names ------------------------------------------------------------------------------------------------

    /** Gives the inode of {@code row} the name that it had. */
    void place(Found row) {
        boolean isTop = row.after().parent() == 0;
        EntryKey wanted = isTop
                ? Objects.requireNonNull(target.vacancy())
                : new EntryKey(standIns.getOrDefault(row.after().parent(), row.after().parent()), row.after().name());
        long parent = wanted.parent();
        if (request.isByPath() && !isTop && !isWithin(parent, false)) {
            throw new NamespaceException(Reason.NOT_FOUND, "cannot restore " + NameEscapes.escape(row.after().path())
                    + ": its directory has left the tree during the restore; repeat the restore");
        }
        long inode = standIns.getOrDefault(row.inode(), row.inode());
        NamespaceReads.Found there = reads.dentry(parent, wanted.name());
        boolean isUsable = !detached.contains(inode) && (isTop || inode != top());
        if (isUsable && there != null && there.inode() == inode) {
            stays(there);
            return;
        }
        if (isTop && isUsable && there != null && there.isDirectory() && isBelow(inode, there.inode())) {
            // The file is in the directory that has taken its name. It returns through the trash.
            putAside(there);
            trashAside(() -> {});
            there = null;
        }
        // Of a file with several names another step may have taken the one that is meant.
        EntryKey from = !isUsable
                ? null
                : row.before() != null && has(at(row.before()), inode)
                        && (!request.isByPath() || isWithin(at(row.before()).parent(), true))
                                ? at(row.before())
                                : spareName(row.inode(), inode);
        if (from != null) {
            putAside(there);
            confirm(row, apply(new Mutation.Rename(mount, from.parent(), from.name(), mount, parent, wanted.name(),
                    Mutation.RenameMode.NO_REPLACE)));
            removeIfEmptyHolder(from.parent());
            touched.add(from.parent());
            placed.add(inode);
        } else if (isUsable && (placed.contains(inode) || isLinkable(row.inode(), inode))) {
            placed.add(inode);
            putAside(there);
            confirm(row, apply(new Mutation.Link(mount, inode, parent, wanted.name())));
        } else {
            replace(row, wanted, there);
        }
        if (isTop) {
            // The displaced entry is outside the tree, so a later step can take it only from the trash.
            trashAside(() -> {});
        } else {
            touched.add(parent);
        }
    }

    private boolean isBelow(long inode, long directory) {
        return reads.parentsOf(inode).stream().anyMatch(parent -> parent != Inodes.ORPHANS
                && reads.ancestors().nearestOrRoot(parent, at -> at == directory) == directory);
    }

    /** Gives an entry of an index its real path again. A rename or a link drops it, but this one has returned the entry to where a scan had found it. */
    private void confirm(Found row, Attributes is) {
        if (is.facts().isUnconfirmed() && target.isFormerPath()) {
            SourceFacts was = then.reads.getAttr(row.inode()).facts();
            if (was.source() == is.facts().source() && !was.isUnconfirmed()) {
                changes.apply(Mutation.SetAttr.refresh(mount, is.inode(), null, is.facts().withUnconfirmed(false)));
            }
        }
    }

    private SourceFacts factsOf(Attributes was) {
        return target.isFormerPath() ? was.facts() : was.facts().unmapped();
    }

    /** Removes a trash directory whose entry was taken out, because it counts against the quota of the mount. */
    private void removeIfEmptyHolder(long directory) {
        if (directory != top() && !then.hasDirectory(directory) && reads.parentOf(directory) == Inodes.TRASH
                && reads.requireDirectory(directory).state().entries() == 0) {
            changes.apply(new Mutation.RemoveDir(mount, Inodes.TRASH, reads.entryOf(directory).name()));
        }
    }

    private boolean has(EntryKey name, long inode) {
        NamespaceReads.Found there = reads.dentry(name.parent(), name.name());
        return there != null && there.inode() == inode;
    }

    private EntryKey at(Place place) {
        EntryKey key = new EntryKey(place.parent(), place.name());
        return moved.getOrDefault(key, key);
    }

    /** A name of the inode in the tree or in the trash that {@code original}, for which it may stand, did not have; null when there is none. */
    private EntryKey spareName(long original, long inode) {
        Deque<EntryKey> names = spareNames.get(inode);
        if (names == null || (!names.isEmpty() && (!has(names.element(), inode) || isWanted(names.element(), inode)))) {
            names = new ArrayDeque<>(readSpareNames(original, inode));
            if (placed.contains(inode)) {
                spareNames.put(inode, names);
            }
        }
        return names.poll();
    }

    private List<EntryKey> readSpareNames(long original, long inode) {
        FoundInode found = reads.inode(inode);
        if (found == null) {
            return List.of();
        }
        Set<EntryKey> had = then.state(original).places().stream()
                .map(place -> new EntryKey(standIns.getOrDefault(place.parent(), place.parent()), place.name()))
                .collect(Collectors.toSet());
        Stream<EntryKey> has = found.record() instanceof InodeRecord.Located at
                ? Stream.of(new EntryKey(at.parent(), at.name()))
                : reads.linkNames(inode, Integer.MAX_VALUE).stream()
                        .map(name -> new EntryKey(name.parent(), name.name()));
        return has.filter(name -> !had.contains(name) && isWithin(name.parent(), true)).toList();
    }

    /** Returns whether a directory is in the tree now, or, with {@code orTrash}, in a part of the trash that the restore may take from. */
    private boolean isWithin(long directory, boolean orTrash) {
        long top = top();
        // A top that has yet to get its name is elsewhere.
        boolean hasTop = isTopInPlace();
        long at = reads.ancestors().nearestOrRoot(directory, above -> hasTop && above == top);
        return (hasTop && at == top) || (orTrash && at == Inodes.TRASH
                && RestoreTarget.isInReach(changes.shared.mounts, request, reads, directory)
                && (request.origin() != 0 || !hasTop || !then.hasDirectory(then.top()) || reads.rootOf(top) != at));
    }

    private boolean isTopInPlace() {
        return target.vacancy() == null || has(target.vacancy(), top());
    }

    /** Whether the inode is there and had, or has, other names than the one that it lacks. */
    private boolean isLinkable(long original, long inode) {
        FoundInode found = Inodes.mayBeDirectory(inode) ? null : reads.inode(inode);
        if (found == null || found.record() instanceof InodeRecord.Located at && at.parent() == Inodes.ORPHANS) {
            return false;
        }
        State state = then.state(original);
        return request.origin() == 0 && state.links() > state.places().size()
                || reads.parentsOf(inode).stream().anyMatch(parent -> isWithin(parent, true));
    }

    /** Finds something else for an inode that is gone or elsewhere. */
    private void replace(Found row, EntryKey wanted, NamespaceReads.Found there) {
        Attributes was = then.reads.getAttr(row.inode());
        boolean recreates = row.type() != FileType.FILE || missing == Missing.RECREATE || RestorePlan.isIndexed(was)
                || StoredContent.of(then.reads, row.inode()).hasReferences();
        if (recreates && there != null && canStandFor(row.inode(), there, was)) {
            standIn(row.inode(), there.inode());
            stays(there);
            return;
        }
        if (!recreates) {
            if (missing == Missing.REFUSE) {
                throw gone(row, 1);
            }
            if (there != null) {
                stays(there);
            }
            return;
        }
        putAside(there);
        long copy = apply(new Mutation.Create(mount, wanted.parent(), wanted.name(),
                new NewInode(was.type(), was.mode(), was.uid(), was.gid(), was.target() == null ? was.size() : 0,
                        was.rdev(), new NewInode.Times(was.atimeNs(), was.mtimeNs(), changes.nowNs), was.target())
                        .withFacts(factsOf(was)).withCreator(PrivateChanges.creatorOfCopy(changes, then.reads, was))))
                .inode();
        standIn(row.inode(), copy);
        bare.add(copy);
    }

    private void standIn(long original, long inode) {
        standIns.put(original, inode);
        originals.put(inode, original);
    }

    private void stays(NamespaceReads.Found there) {
        staying.put(new EntryKey(there.parent(), there.name()), true);
        kept.put(there.inode(), true);
    }

    /** What is of the same kind, is not wanted itself, and would not change where nobody asked for it. */
    private boolean canStandFor(long original, NamespaceReads.Found there, Attributes was) {
        Attributes is = reads.attributes(there);
        return is.type() == was.type()
                && is.rdev() == was.rdev() && Arrays.equals(is.target(), was.target())
                && (is.isDirectory() || is.linkCount() <= then.state(original).places().size())
                && !originals.contains(there.inode()) && then.state(there.inode()) == null
                && (!request.isByPath() || is.isDirectory() || losesNothing(original, is, was));
    }

    /** Returns whether the restore would overwrite no bytes of a file, and change nothing under a name outside the tree. */
    private boolean losesNothing(long original, Attributes is, Attributes was) {
        if (is.linkCount() > 1 && !reads.parentsOf(is.inode()).stream().allMatch(parent -> isWithin(parent, true))) {
            return false;
        }
        if (is.type() != FileType.FILE) {
            return true;
        }
        StoredContent has = StoredContent.of(reads, is.inode());
        StoredContent had = StoredContent.of(then.reads, original);
        // An interrupted restore leaves files that have their size and mtime, but not all of their content.
        return is.size() == was.size() && ((has.hasReferences() && had.isSameAs(has))
                || (is.mtimeNs() == was.mtimeNs() && (!has.hasReferences() || had.record().isPaged())));
    }

    static NamespaceException gone(Found row, long files) {
        byte[] path = row.after().path();
        return new NamespaceException(Reason.NOT_FOUND, "cannot restore "
                + (path.length == 0 ? "the file" : files + " files, starting with " + NameEscapes.escape(path))
                + ": it has no content reference, and its inode " + row.inode()
                + " was deleted or is in use elsewhere; choose to skip or to recreate missing files");
    }

    /** @param there null for nothing */
    private void putAside(NamespaceReads.Found there) {
        if (there != null) {
            FileName name = FileName.of(ASIDE + there.inode());
            for (int i = 2; reads.dentry(there.parent(), name) != null; i++) {
                name = FileName.of(ASIDE + there.inode() + "-" + i);
            }
            apply(new Mutation.Rename(mount, there.parent(), there.name(), mount, there.parent(), name,
                    Mutation.RenameMode.NO_REPLACE));
            moved.put(new EntryKey(there.parent(), there.name()), new EntryKey(there.parent(), name));
            aside.put(new EntryKey(there.parent(), name), there);
        }
    }

    /** Removes the name of {@code row}, unless it went with a directory above: what the inode was to keep has its place by now. */
    void remove(Found row) {
        EntryKey at = at(row.before());
        if (!has(at, row.inode()) || staying.contains(at) || isWanted(at, row.inode())) {
            return;
        }
        // The last name of an inode is never unlinked; it goes to the trash.
        boolean onlyName = (row.is() || kept.contains(row.inode())) && row.type() != FileType.DIRECTORY
                && reads.getAttr(row.inode()).linkCount() > 1;
        if ((row.after() != null && !onlyName) || !isWithin(at.parent(), onlyName)) {
            return;
        }
        if (onlyName && request.isByPath() && isLinkedOutside(row.inode())) {
            // An unlink would change the file's number of links outside the tree.
            if (isWithin(at.parent(), false)) {
                moveToTrash(at, row.before().name(), false);
            }
        } else if (onlyName) {
            apply(new Mutation.Unlink(mount, at.parent(), at.name()));
            removeIfEmptyHolder(at.parent());
        } else if (trialHolder != 0) {
            // Saves the memory for one trash directory per entry.
            apply(new Mutation.Rename(mount, at.parent(), at.name(), mount, trialHolder,
                    RemoveSubtreePrimitive.free(changes.on(mount), trialHolder, Integer.toString(count)),
                    Mutation.RenameMode.NO_REPLACE));
        } else {
            long holder = moveToTrash(at, row.before().name(), false);
            trialHolder = changes.isTrial() ? holder : 0;
        }
        touched.add(at.parent());
    }

    private boolean isLinkedOutside(long file) {
        return linkedOutside.computeIfAbsent(file, _ -> reads.parentsOf(file).stream()
                .anyMatch(parent -> !isWithin(parent, false) && reads.rootOf(parent) == Namespace.ROOT_INODE));
    }

    /** Returns whether the restored version has this name for the inode. */
    private boolean isWanted(EntryKey name, long inode) {
        long parent = originals.getOrDefault(name.parent(), name.parent());
        NamespaceReads.Found was = then.hasDirectory(parent) ? then.reads.dentry(parent, name.name()) : null;
        return was != null && was.inode() == originals.getOrDefault(inode, inode) && !detached.contains(inode);
    }

    /** Returns the trash directory that holds the entry. See {@link RemoveSubtreePrimitive#move}. */
    private long moveToTrash(EntryKey at, FileName as, boolean keep) {
        Mutation.RemoveSubtree removal = new Mutation.RemoveSubtree(mount, at.parent(), at.name());
        MountChanges m = changes.on(mount);
        new AuthorityFence(m, CallContext.current().era()).admit(removal);
        count++;
        long holder = RemoveSubtreePrimitive.move(m, removal, as, keep);
        changes.requireNotTooLarge();
        return holder;
    }

    // ---- attributes -------------------------------------------------------------------------------------------

    /** Gives the inode of {@code row} the attributes that it had. */
    void change(Found row) {
        long inode = standIns.getOrDefault(row.inode(), row.inode());
        if (!isHere(row.inode(), inode)) {
            return;
        }
        Attributes was = then.reads.getAttr(row.inode());
        PrivateChanges.adopt(changes.on(mount), inode, then.reads, was);
        Attributes is = reads.getAttr(inode);
        Mutation.SetAttr set = new Mutation.SetAttr(mount, inode, different(was.mode(), is.mode()),
                different(was.uid(), is.uid()), different(was.gid(), is.gid()), different(was.size(), is.size()), null,
                was.isDirectory() ? null : different(was.mtimeNs(), is.mtimeNs()), null);
        if (set.mode() != null || set.uid() != null || set.gid() != null || set.size() != null
                || set.mtimeNs() != null) {
            apply(set.withFacts(factsOf(was)));
        }
        if (row.type() == FileType.FILE) {
            new ContentCopy(mount, StoredContent.of(then.reads, row.inode()), was).start(StoredContent.of(reads, inode))
                    .forEach(this::apply);
        }
        List<Xattr> had = then.reads.xattrs(row.inode());
        List<Xattr> has = bare.remove(inode) ? List.of() : reads.xattrs(inode);
        for (Xattr xattr : has) {
            if (had.stream().noneMatch(other -> other.name().equals(xattr.name()))) {
                apply(new Mutation.RemoveXattr(mount, inode, xattr.name()));
            }
        }
        for (Xattr xattr : had) {
            if (!has.contains(xattr)) {
                apply(new Mutation.SetXattr(mount, inode, xattr.name(), xattr.value(), Mutation.XattrMode.ANY));
            }
        }
    }

    private boolean isHere(long original, long inode) {
        if (detached.contains(inode)) {
            return false;
        }
        return original == then.top()
                ? isTopInPlace()
                : inode != top() && reads.parentsOf(inode).stream().anyMatch(p -> isWithin(p, false));
    }

    /** Restores one range of a file with many extents, after {@link #change}. A trial skips it, because it changes no usage. */
    void copyExtents(long original, ContentCopy.Range range) {
        long inode = standIns.getOrDefault(original, original);
        if (!changes.isTrial() && isHere(original, inode)) {
            new ContentCopy(mount, StoredContent.of(then.reads, original), then.reads.getAttr(original))
                    .copy(range, StoredContent.of(reads, inode)).forEach(this::apply);
        }
    }

    /** Null when it is the same. */
    private static <T> T different(T was, T is) {
        return Objects.equals(was, is) ? null : was;
    }

    /**
     * Moves what is still aside to the trash, and restores the times of the directories whose entries this transaction changed.
     *
     * @param betweenChanges runs before each of those changes
     */
    void end(Runnable betweenChanges) {
        trashAside(betweenChanges);
        for (long directory : touched) {
            betweenChanges.run();
            long original = originals.getOrDefault(directory, directory);
            if (then.hasDirectory(original) && standIns.getOrDefault(original, original) == directory
                    && reads.directory(directory) != null) {
                long mtime = then.reads.directory(original).state().mtimeNs();
                if (mtime != reads.directory(directory).state().mtimeNs()) {
                    apply(new Mutation.SetAttr(mount, directory, null, null, null, null, null, mtime, null));
                }
            }
        }
        touched.clear();
    }

    private void trashAside(Runnable betweenChanges) {
        aside.forEach((at, was) -> {
            betweenChanges.run();
            if (has(at, was.inode())) {
                boolean mayBeNeeded = was.isDirectory() || then.state(was.inode()) != null
                        || originals.contains(was.inode()) || kept.contains(was.inode());
                moved.put(new EntryKey(was.parent(), was.name()),
                        new EntryKey(moveToTrash(at, was.name(), mayBeNeeded), was.name()));
            }
        });
        aside.clear();
    }
}
