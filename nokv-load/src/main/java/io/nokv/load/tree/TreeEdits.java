package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Reads and changes single entries of a target directory, with the transactions and the deletions of a {@link TreeWriter}. Paths are {@link BytePaths}. */
public final class TreeEdits {
    private static final int PAGE = 1_000;
    /** The reasons for which an emptied directory stays. */
    private static final Set<Reason> KEPT_DIRECTORY = Set.of(Reason.CONDITION_FAILED, Reason.NOT_EMPTY);

    private final WriteContext context;
    private final long top;
    private volatile @Nullable Boolean canScan;

    public TreeEdits(Namespace namespace, TargetDirectory target, LoadOptions options, TreeSource source,
            LoadCounters counters) {
        this.context = new WriteContext(namespace, target.mount(), options, source, counters, target.scan());
        this.top = target.inode();
    }

    public ScanRecord scan() {
        return context.scan();
    }

    public String mount() {
        return context.mount();
    }

    /** Returns the stored entries of these paths and of their ancestors. It has no entry for the top directory. */
    public Map<String, Entry> find(Collection<String> paths) {
        return context.findAll(top, paths);
    }

    /** Returns the inode of a directory in a result of {@link #find}, or 0 if the path is no directory. */
    public long directory(Map<String, Entry> found, String path) {
        Entry entry = found.get(path);
        return path.isEmpty() ? top : entry != null && entry.attributes().isDirectory() ? entry.inode() : 0;
    }

    public boolean isEmpty(long directory) {
        return context.namespace().readDir(mount(), directory, null, 1, 0).items().isEmpty();
    }

    /** Passes each stored entry of these directories to {@code visitor}, with the path of its directory. */
    public void list(Collection<String> directories, BiConsumer<String, Entry> visitor) {
        Map<String, Entry> found = find(directories);
        List<String> paths = directories.stream().filter(path -> directory(found, path) != 0).toList();
        for (int done = 0; done < paths.size();) {
            List<@Nullable DirPage> pages = context.namespace().batchReadDir(mount(),
                    paths.stream().skip(done).limit(PAGE).map(path -> directory(found, path)).toList(), PAGE, 0);
            for (DirPage first : pages) {
                String path = paths.get(done++);
                for (DirPage page = first; page != null;) {
                    page.entries().forEach(entry -> visitor.accept(path, entry));
                    page = page.next() == null
                            ? null
                            : context.namespace().readDirPlus(mount(), directory(found, path), page.next(), PAGE, 0);
                }
            }
        }
    }

    /** Passes the directories below a path to {@code visitor}, and enters those for which it returns true. */
    public void scanDirectories(String path, BiPredicate<String, Entry> visitor) {
        for (Deque<String> left = new ArrayDeque<>(List.of(path)); !left.isEmpty();) {
            list(List.of(left.pop()), (parent, entry) -> {
                String child = BytePaths.join(parent, entry.name().bytes());
                if (entry.attributes().isDirectory() && visitor.test(child, entry)) {
                    left.push(child);
                }
            });
        }
    }

    /** Returns one page of the keys below the top directory, in the order of S3. */
    public TreePage keys(TreeRange range) {
        return context.namespace().listSubtree(mount(), top, range, List.of(), PAGE, 0);
    }

    /** Returns false for a user who is subject to POSIX permissions, and so cannot list whole trees. */
    public boolean canScan() {
        Boolean known = canScan;
        if (known == null) {
            try {
                keys(new TreeRange(new byte[0], new byte[0], new byte[]{1}, TreeRange.Directories.EMPTY));
                known = true;
            } catch (NamespaceException e) {
                if (e.reason() != Reason.UNSUPPORTED) {
                    throw e;
                }
                known = false;
            }
            canScan = known;
        }
        return known;
    }

    /** Returns those of the directories, and optionally of their descendants, that are mount points or have an attached object such as a grant. */
    public Map<String, Entry> attached(Map<String, Entry> directories, boolean withDescendants) {
        if (directories.isEmpty()) {
            return Map.of();
        }
        if (canScan()) {
            return ProtectedDirectories.findAttached(context, top, directories, withDescendants);
        }
        // A user with a uid moves no entries. Only the reuse of a granted one matters, because a deletion exposes nothing.
        return withDescendants ? Map.of() : ProtectedDirectories.findGranted(context, top, directories);
    }

    /** Returns false if the reuse of a stored directory exposes nothing. For a superuser, the grants below it count too. */
    public boolean mayHaveGrants(Entry stored) {
        try {
            return context.namespace().ownedObjects(mount(), stored.inode(), 0).stream()
                    .anyMatch(owned -> owned.kind() == OwnedKind.GRANT);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_PERMITTED) {
                throw e;
            }
            return mayHaveOwnGrant(stored);
        }
    }

    /** Returns false if the server rules out a grant on the directory itself. */
    public boolean mayHaveOwnGrant(Entry stored) {
        return !ProtectedDirectories.findGranted(context, top, Map.of("", stored)).isEmpty();
    }

    public LoadCounters counters() {
        return context.counters();
    }

    /** Returns the step that keeps the times of the top directory, which are those of the source. */
    public Mutation timesOfTop() {
        Attributes old = attributes(List.of(top)).getFirst();
        return new Mutation.SetAttr(mount(), top, null, null, null, null, null, old == null ? null : old.mtimeNs(),
                old == null ? null : old.ctimeNs());
    }

    /** Passes everything below a directory to {@code visitor}, in pages. The key of a directory ends with a slash. */
    public void scan(long directory, Consumer<List<TreePage.Item>> visitor) {
        for (byte[] next = new byte[0]; next != null;) {
            TreePage page = context.namespace().listSubtree(mount(), directory,
                    new TreeRange(new byte[0], next, new byte[0], TreeRange.Directories.ALL), List.of(), PAGE, 0);
            visitor.accept(page.items());
            next = page.next();
        }
    }

    /** Passes the entries below a directory to {@code visitor} with their relative paths. It omits the subtrees for which the visitor returns false. */
    public void walk(long directory, BiPredicate<String, Entry> visitor) {
        // No key starts with a slash.
        String[] omitted = {"/"};
        scan(directory, page -> page.forEach(item -> {
            String key = BytePaths.of(item.key());
            String path = key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
            if (!path.isEmpty() && !key.startsWith(omitted[0]) && !visitor.test(path, item.entry())) {
                omitted[0] = path + "/";
            }
        }));
    }

    /** Returns the {@linkplain ImportedXattrs#labels labels} of each entry. */
    public List<List<Xattr>> labels(List<Entry> entries) {
        Map<Long, List<Xattr>> labels = labelsOf(entries.stream().map(Entry::inode).toList());
        return entries.stream().map(entry -> labels.getOrDefault(entry.inode(), List.of()).stream()
                .filter(label -> !isColumn(label)).toList()).toList();
    }

    public boolean hasLabelsBelow(long directory) {
        boolean[] found = {false};
        scan(directory, page -> found[0] = found[0]
                || labels(page.stream().map(TreePage.Item::entry).toList()).stream().anyMatch(of -> !of.isEmpty()));
        return found[0];
    }

    /** Returns whether an attribute comes from a column of the source. */
    public boolean isColumn(Xattr xattr) {
        return context.source().managedXattrs().contains(xattr.name());
    }

    /** Returns the attributes of each inode, or null for one that does not exist. */
    public List<@Nullable Attributes> attributes(List<Long> inodes) {
        return inodes.isEmpty() ? List.of() : context.namespace().batchGetAttr(mount(), inodes, 0);
    }

    /** Returns all extended attributes of an inode. */
    public List<Xattr> xattrsOf(long inode) {
        return context.readXattrs(List.of(inode)).getOrDefault(inode, List.of());
    }

    /** Returns a reader of the latest contents of files. */
    public FileContents contents() {
        return new FileContents(context.namespace(), mount(), 0);
    }

    /** Returns the labels by inode. */
    public Map<Long, List<Xattr>> labelsOf(List<Long> inodes) {
        Map<Long, List<Xattr>> labels = context.readXattrs(inodes);
        labels.replaceAll((_, xattrs) -> ImportedXattrs.labels(xattrs));
        return labels;
    }

    /** Calls {@link TreeSource#displaces}, if it applies, for an entry that must make room for another. */
    public void vacate(String path, Entry stored) {
        context.vacate(BytePaths.bytes(path), stored);
    }

    /** Returns the largest parts of some absent entries that have no {@linkplain ProtectedEntries protected entry}. None may lie below another. */
    public Map<String, Entry> deletable(Map<String, Entry> absent) {
        Map<String, Entry> parts = new HashMap<>();
        new ProtectedEntries(context).forEachDeletable(absent, parts::putAll);
        return parts;
    }

    /** Returns whether an entry, or one below it, is {@linkplain ProtectedEntries protected}. */
    public boolean isProtected(Entry stored) {
        return new ProtectedEntries(context).includes(stored);
    }

    /** Deletes the {@link #deletable} parts of stored entries. */
    public void remove(Map<String, Entry> entries) {
        new ProtectedEntries(context).forEachDeletable(entries, this::removeDeletable);
    }

    /** Deletes a result of {@link #deletable}, with everything below it. */
    public void removeDeletable(Map<String, Entry> entries) {
        new Removal(context).removeAll(entries);
    }

    /** Deletes those of the directories that are empty and {@linkplain Change#ifImplied implied}, and returns the paths that are free now. */
    public List<String> removeImplied(Map<String, Entry> directories) {
        List<String> removed = new ArrayList<>();
        directories.entrySet().stream().filter(each -> !context.scan().isForeign(each.getValue().attributes().facts()))
                .gather(Gatherers.windowFixed(context.options().batch())).forEach(batch -> {
                    List<MutationResult> results = context.transact(batch.stream().map(Map.Entry::getValue)
                            .map(stored -> Change.of(new Mutation.RemoveDir(mount(), stored.parent(), stored.name()))
                                    .ifImplied(EntryPlanner.IMPLIED_DIRECTORY).allowingFailure())
                            .toList());
                    for (int i = 0; i < results.size(); i++) {
                        MutationResult.Refusal refusal = results.get(i).refusal();
                        if (refusal == null || refusal.reason() == Reason.NOT_FOUND) {
                            removed.add(batch.get(i).getKey());
                            context.counters().addDeletion(BytePaths.shown(removed.getLast()));
                            context.counters().deleted.increment();
                        } else if (!KEPT_DIRECTORY.contains(refusal.reason())) {
                            throw new NamespaceException(refusal.reason(), refusal.message());
                        }
                    }
                });
        return removed;
    }

    /** Deletes stored entries by path, and keeps the times of their directories. */
    public void removeKeepingTimes(Collection<String> paths) {
        Map<String, Entry> gone = find(paths);
        gone.keySet().retainAll(Set.copyOf(paths));
        new ProtectedEntries(context).forEachDeletable(gone, this::removeDeletableKeepingTimes);
    }

    private void removeDeletableKeepingTimes(Map<String, Entry> entries) {
        List<Mutation> times = attributes(entries.values().stream().map(Entry::parent).distinct().toList()).stream()
                .filter(Objects::nonNull).<Mutation>map(old -> new Mutation.SetAttr(mount(), old.inode(), null, null,
                        null, null, null, old.mtimeNs(), old.ctimeNs()))
                .toList();
        removeDeletable(entries);
        commitWhatExists(times);
    }

    /**
     * Deletes the entries of this source that the scan excludes. No writer may be changing their directories.
     *
     * @param unentered the directories that stay, and of which only the entries are excluded
     */
    public void removeExcluded(Collection<String> paths, Collection<String> unentered) {
        if (!context.scan().deletesExcluded() || (paths.isEmpty() && unentered.isEmpty())) {
            return;
        }
        List<String> all = new ArrayList<>(paths);
        list(unentered, (directory, entry) -> all.add(BytePaths.join(directory, entry.name().bytes())));
        all.stream().gather(Gatherers.windowFixed(PAGE)).forEach(some -> {
            Map<String, Entry> excluded = find(some);
            excluded.keySet().retainAll(Set.copyOf(some));
            new ProtectedEntries(context, true).forEachDeletable(excluded, parts -> {
                context.scan().lossCheck().require(context, parts, true);
                removeDeletableKeepingTimes(parts);
            });
        });
    }

    /** Creates the missing directories of a path, which {@code found} covers, and adds them to it. Returns the last one, or 0 if a file is in the way. */
    public long makeDirectories(Map<String, Entry> found, String path) {
        if (path.isEmpty() || found.containsKey(path)) {
            return directory(found, path);
        }
        long parent = makeDirectories(found, BytePaths.parent(path));
        if (parent == 0) {
            return 0;
        }
        found.put(path, context.transact(
                List.of(new Mutation.Create(mount(), parent, BytePaths.name(path),
                        NewInode.directory(0700).withCreator(Creator.NONE)
                                .withFacts(context.scan().claim(SourceFacts.NONE, true)))))
                .getFirst().entry());
        return directory(found, path);
    }

    /** Commits steps on inodes, and leaves out those whose inode or attribute another client has deleted. */
    public void commitWhatExists(List<Mutation> steps) {
        try {
            if (!steps.isEmpty()) {
                commit(steps);
            }
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND && e.reason() != Reason.XATTR_NOT_FOUND) {
                throw e;
            }
            if (steps.size() > 1) {
                steps.forEach(step -> commitWhatExists(List.of(step)));
            }
        }
    }

    /** Stores the states of those paths that are stored as directories, and returns the excluded paths that have entries. */
    public List<String> setScanStates(Map<String, SourceFacts.ScanState> states) {
        Refreshes refreshes = new Refreshes(context);
        Map<String, Entry> found = find(states.keySet());
        found.forEach((path, stored) -> {
            PathEntry entry = new PathEntry();
            entry.scanState = states.get(path);
            entry.losesConfirmation = entry.scanState != SourceFacts.ScanState.READ
                    && context.scan().isOfFormerAddress(stored.attributes().facts());
            if (stored.attributes().isDirectory()) {
                if (entry.scanState != null) {
                    context.scan().coverage().set(path, entry.scanState);
                }
                refreshes.add(stored.attributes(), entry);
            }
        });
        refreshes.commit();
        return found.keySet().stream().filter(path -> states.get(path) == SourceFacts.ScanState.EXCLUDED).toList();
    }

    /** Marks directories as unread. The top directory is marked only in the coverage of the scan. */
    public void markUnread(Collection<String> directories) {
        Map<String, SourceFacts.ScanState> states = new HashMap<>();
        directories.forEach(path -> states.put(path, SourceFacts.ScanState.UNREAD));
        if (states.remove("") != null) {
            context.scan().coverage().set("", SourceFacts.ScanState.UNREAD);
        }
        setScanStates(states);
    }

    /** Commits steps as one transaction. */
    public void commit(List<Mutation> steps) {
        context.transact(steps);
    }
}
