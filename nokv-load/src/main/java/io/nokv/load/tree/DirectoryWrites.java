package io.nokv.load.tree;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds or creates directories before their entries are written, and sets their attributes afterwards. */
final class DirectoryWrites {
    private static final int PAGE = 1_000;
    private static final int MAX_READ_AHEAD_NAMES = 200;

    private final WriteContext context;
    private final Map<Long, Quota> storedQuotas = new HashMap<>();
    private final List<Directory> changedQuotas = new ArrayList<>();

    DirectoryWrites(WriteContext context, Directory top) {
        this.context = context;
        if (top.stored != null) {
            context.namespace().quotas(context.mount()).forEach(quota -> storedQuotas.put(quota.scope(), quota));
        }
    }

    /** Gives each directory its inode, unless it is {@linkplain Directory#isWrittenWhole written whole}. The directories are in depth-first order, and their other ancestors have inodes already. */
    void resolve(List<Directory> directories) {
        Map<Integer, List<Directory>> levels = new TreeMap<>();
        directories
                .forEach(directory -> levels.computeIfAbsent(directory.depth, _ -> new ArrayList<>()).add(directory));
        Map<Directory, Entry> replaced = new HashMap<>();
        for (List<Directory> level : levels.values()) {
            Map<Directory, List<Directory>> byParent = new LinkedHashMap<>();
            level.forEach(
                    child -> byParent.computeIfAbsent(requireNonNull(child.parent), _ -> new ArrayList<>()).add(child));
            Iterator<List<@Nullable Entry>> found = context
                    .concurrently(byParent.keySet().stream().anyMatch(parent -> parent.isUnchanged),
                            List.copyOf(byParent.entrySet()), group -> context.lookUp(group.getKey(),
                                    group.getValue().stream().map(child -> TreePaths.lastName(child.path)).toList()))
                    .iterator();
            byParent.forEach((parent, children) -> match(parent, children, found.next(), replaced));
            skipDeferredAndUnmounted(level);
            level.stream().filter(
                    each -> each.stored != null && !each.isSkipped && each.entry != null && !each.entry.isPartial)
                    .forEach(each -> context.scan().enter(each.inode));
            compareDigests(level);
            if (!context.source().isSparse()) {
                readAhead(level);
            }
        }
        EntryPlanner planner = context.newPlanner();
        for (Directory directory : directories) {
            if (directory.stored == null && directory.blockedBy == null && !directory.isSkipped) {
                directory.isWrittenWhole = directory.isSmallLeaf() && !replaced.containsKey(directory);
                if (!directory.isWrittenWhole) {
                    create(directory, replaced.get(directory), planner);
                }
            } else if (directory.blockedBy != null && directory.entry != null) {
                context.source().conflict(directory.entry, FileWrites.blocked(directory.entry, directory.blockedBy));
            }
        }
        planner.batch.commit();
    }

    /** Marks the directories whose stored entries need not be read. */
    void compareDigests(List<Directory> directories) {
        List<ScanStep.Listing> listings = new ArrayList<>();
        for (Directory each : directories) {
            if (each.entry != null && each.entry.digest != null && each.stored != null) {
                listings.add(new ScanStep.Listing(each.inode, each.entry.digest.entries(), each.entry.digest.sum()));
            }
        }
        Set<Long> unchanged = Set.copyOf(context.scan().compare(listings));
        directories.forEach(each -> each.isUnchanged = unchanged.contains(each.inode));
    }

    /** Leaves the target of a nested source to that source. */
    private void skipForeignTarget(Directory directory) {
        if (directory.stored != null && !directory.isSkipped && context.scan().isForeignTarget(directory.inode)) {
            if (directory.names > 0) {
                PathEntry entry = implied(directory);
                context.source().blocked(entry, "skipped \"" + entry.shownPath()
                        + "\", because that directory is the target of another source; exclude it, or call drop_source");
            }
            directory.entry = null;
            directory.isSkipped = true;
        }
    }

    private void skipDeferredAndUnmounted(List<Directory> level) {
        Map<String, Entry> displaced = new HashMap<>();
        for (Directory each : level) {
            skipForeignTarget(each);
            if (each.entry != null && each.stored != null && context.scan().displaces(each.entry, each.stored)) {
                Entry stored = new Entry(requireNonNull(each.parent).inode, TreePaths.lastName(each.path), each.stored);
                context.source().checkSuccessor(each.entry, stored);
                displaced.put(BytePaths.of(each.path), stored);
            }
        }
        Set<String> deferred = context.source().defer(displaced, false);
        for (Directory each : level) {
            if (deferred.contains(BytePaths.of(each.path))) {
                each.entry = null;
                each.isSkipped = true;
            }
            each.checkMount(context);
            if (each.entry != null && each.stored != null && context.options().delete()
                    && context.scan().needsNewEntry(each.entry, each.stored)) {
                renew(each, new Entry(requireNonNull(each.parent).inode, TreePaths.lastName(each.path), each.stored));
            }
        }
    }

    /** Moves the entry of a directory to the trash, so that a grant that returns does not cover its earlier versions. */
    private void renew(Directory directory, Entry stored) {
        if (!new ProtectedEntries(context).includes(stored)) {
            context.vacate(directory.path, stored);
            new Removal(context).trash(requireNonNull(directory.parent), stored);
            directory.inode = 0;
            directory.stored = null;
            directory.empty = true;
        }
    }

    /** Lists many small directories with each call. It stops if they are much larger than in the source, where lookups cost less. */
    private void readAhead(List<Directory> level) {
        List<Directory> small = level.stream()
                .filter(directory -> !directory.empty && !directory.isUnchanged && directory.closed
                        && directory.names <= MAX_READ_AHEAD_NAMES)
                .toList();
        long remaining = 2 * small.stream().mapToLong(directory -> directory.names + 1).sum();
        for (int done = 0; done < small.size() && remaining > 0;) {
            List<DirPage> pages;
            try {
                pages = context.namespace().batchReadDir(context.mount(),
                        small.stream().skip(done).limit(PAGE).map(directory -> directory.inode).toList(), PAGE, 0);
            } catch (NamespaceException e) {
                if (e.reason() != Reason.PERMISSION_DENIED) {
                    throw e;
                }
                // Lookups need only the permission to search a directory.
                return;
            }
            for (DirPage page : pages) {
                Directory directory = small.get(done++);
                remaining -= page == null ? 0 : page.entries().size();
                if (page != null && page.next() == null) {
                    Map<FileName, Entry> listing = new LinkedHashMap<>();
                    page.entries().forEach(entry -> listing.put(entry.name(), entry));
                    directory.listing = listing;
                }
            }
        }
    }

    private void match(Directory parent, List<Directory> children, List<@Nullable Entry> found,
            Map<Directory, Entry> replaced) {
        PathEntry.readPostponed(children.stream().<@Nullable PathEntry>map(child -> child.entry).toList(), found);
        for (int i = 0; i < children.size(); i++) {
            Directory child = children.get(i);
            Entry stored = found.get(i);
            child.blockedBy = parent.blockedBy;
            child.empty = stored == null || !stored.attributes().isDirectory();
            child.isSkipped = parent.isSkipped;
            child.entry = child.isSkipped ? null : child.entry;
            if (stored == null) {
                continue;
            }
            if (child.entry != null) {
                context.counters().matched.increment();
            }
            if (stored.attributes().isDirectory()) {
                child.inode = stored.inode();
                child.stored = stored.attributes();

            } else if (context.options().delete() || context.source().replacesFilesByDirectories()) {
                PathEntry wanted = child.entry == null ? implied(child) : child.entry;
                child.isSkipped = child.isSkipped || context.isBlocked(wanted, stored);
                child.entry = child.isSkipped ? null : child.entry;
                replaced.put(child, stored);
            } else {
                child.blockedBy = "/" + NameEscapes.escape(child.path);
            }
        }
    }

    /** Returns an entry for a directory that the source only implies. */
    private PathEntry implied(Directory directory) {
        PathEntry entry = new PathEntry();
        entry.path = directory.path;
        entry.type = FileType.DIRECTORY;
        entry.scan = context.scan();
        return entry;
    }

    private void create(Directory directory, @Nullable Entry replaced, EntryPlanner planner) {
        if (replaced != null) {
            Directory parent = requireNonNull(directory.parent);
            context.shared().unlinked(replaced.attributes());
            context.vacate(directory.path, replaced);
            planner.unlink(parent, replaced.name(), directory.entry);
            if (!context.source().replacesFilesByDirectories()) {
                context.counters().deleted.increment();
                context.counters().addDeletion(parent.pathOf(replaced.name()));
            }
        }
        planner.createDirectory(directory, directory.entry);
        planner.protect(directory);
        planner.batch.endEntry();
        context.counters().created.increment();
    }

    /** Sets the attributes of directories whose entries are all written. */
    void complete(List<Directory> directories) {
        Refreshes refreshes = new Refreshes(context);
        EntryPlanner planner = context.newPlanner();
        Map<Long, List<Xattr>> xattrs = context.readXattrs(directories.stream()
                .filter(directory -> directory.stored != null && directory.entry != null
                        && (context.comparesXattrs(directory.entry, directory.stored)
                                || context.isOtherFile(directory.entry, directory.stored)))
                .map(directory -> directory.inode).toList());
        for (Directory directory : directories) {
            if (directory.entry != null && directory.blockedBy == null) {
                complete(directory, directory.entry, xattrs.getOrDefault(directory.inode, List.of()), planner,
                        refreshes);
                planner.batch.endEntry();
            } else if (directory.stored != null && directory.parent != null && !directory.isSkipped) {
                refreshes.add(directory.stored, implied(directory));
            }
        }
        planner.batch.commit();
        refreshes.commit();
    }

    private void complete(Directory directory, PathEntry entry, List<Xattr> xattrs, EntryPlanner planner,
            Refreshes refreshes) {
        Attributes stored = directory.stored;
        boolean isTop = directory.parent == null;
        boolean differs = stored != null && (planner.writeXattrs(directory.inode, entry, xattrs)
                || EntryPlanner.differs(entry, stored) || context.isOtherFile(entry, stored)
                || context.hasOtherCtime(entry, stored));
        if (stored == null) {
            if (!directory.isWrittenWhole) {
                planner.completeNew(directory, entry);
            }
        } else if (differs || (isTop && !context.options().sync())) {

            // Without --sync, an unchanged mtime does not show that the other times are set.
            planner.setAttributes(stored, entry);
            if (directory.parent != null && context.isOtherFile(entry, stored)) {
                context.displace(entry.path, new Entry(directory.parent.inode, TreePaths.lastName(entry.path), stored),
                        xattrs, Displacement.INHERITED, directory.inode);
            }
        } else {
            if (directory.changed) {
                planner.restoreTimes(directory.inode, entry);
            }
            refreshes.add(stored, entry);
        }
        if (limit(directory, EntryField.LIMIT_BYTES) != storedLimit(directory, EntryField.LIMIT_BYTES)
                || limit(directory, EntryField.LIMIT_INODES) != storedLimit(directory, EntryField.LIMIT_INODES)) {
            changedQuotas.add(directory);
            differs = true;
        }
        if (stored != null && !isTop) {
            (differs ? context.counters().updated : context.counters().unchanged).increment();
        }
    }

    private long storedLimit(Directory directory, EntryField field) {
        Quota quota = storedQuotas.get(directory.inode);
        return quota == null ? 0 : field == EntryField.LIMIT_BYTES ? quota.limitBytes() : quota.limitInodes();
    }

    private long limit(Directory directory, EntryField field) {
        return requireNonNull(directory.entry).get(field, storedLimit(directory, field));
    }

    /** Sets the quotas. They come last, because a directory may use more than its quota. */
    void setQuotas() {
        for (Directory directory : context.options().dryRun() ? List.<Directory>of() : changedQuotas) {
            context.namespace().setQuota(context.mount(), directory.inode, limit(directory, EntryField.LIMIT_BYTES),
                    limit(directory, EntryField.LIMIT_INODES));
        }
    }
}
