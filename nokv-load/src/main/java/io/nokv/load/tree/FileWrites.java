package io.nokv.load.tree;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.UploadHeaders;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.tree.Directory.Child;
import io.nokv.load.tree.Directory.Segment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A task that writes the files of some segments, whose directories exist or are created with them. Tasks have disjoint names, so they run concurrently. */
final class FileWrites implements Runnable {
    private static final int PAGE = 1_000;
    private static final Pattern SHA256 = Pattern.compile("(?:" + Content.SHA256_PREFIX + ")?(\\p{XDigit}{64})");

    /** An entry whose name exists already. */
    private record Match(Directory directory, PathEntry entry, Entry stored) {}

    private final WriteContext context;
    private final List<Segment> segments;
    private final EntryPlanner planner;
    private final Removal removal;
    private final Refreshes refreshes;
    private final FileContents contents;
    private final List<Match> matches = new ArrayList<>();

    FileWrites(WriteContext context, List<Segment> segments) {
        this.context = context;
        this.segments = segments;
        this.planner = context.newPlanner();
        this.removal = new Removal(context);
        this.refreshes = new Refreshes(context);
        this.contents = new FileContents(context.namespace(), context.mount(), 0);
    }

    @Override
    public void run() {
        List<List<@Nullable Entry>> stored = context.concurrently(segments, this::read);
        // Deletions come first, because they make room in a quota.
        removal.flush();
        for (int i = 0; i < segments.size(); i++) {
            write(segments.get(i), stored.get(i));
        }
        removal.flush();
        Map<Long, List<Xattr>> xattrs = context.readXattrs(matches.stream()
                .filter(match -> context.comparesXattrs(match.entry, match.stored.attributes())
                        || context.isOtherFile(match.entry, match.stored.attributes()))
                .map(match -> match.stored.inode()).toList());
        contents.expect(matches.stream().filter(this::needsContent).map(Match::stored).toList());
        for (Match match : matches) {
            update(match, xattrs.getOrDefault(match.stored.inode(), List.of()));
            planner.batch.endEntry();
        }
        planner.batch.commit();
        refreshes.commit();
    }

    /** Returns the stored entry of each name of the segment, and deletes the entries between these names if the directory is pruned. */
    private List<@Nullable Entry> read(Segment segment) {
        Directory directory = segment.directory();
        if (!directory.empty && context.isListed(directory)) {
            try {
                return listAndPrune(segment);
            } catch (NamespaceException e) {
                // Lookups need only the permission to search a directory.
                if (context.options().delete() || e.reason() != Reason.PERMISSION_DENIED) {
                    throw e;
                }
            }
        }
        return context.lookUp(directory, segment.children().stream().map(Child::name).toList());
    }

    private void write(Segment segment, List<@Nullable Entry> stored) {
        Directory directory = segment.directory();
        if (directory.isWrittenWhole) {
            planner.createDirectory(directory, directory.entry);
            planner.protect(directory);
            context.counters().created.increment();
        }
        List<Child> children = segment.children();
        PathEntry.readPostponed(children.stream().<@Nullable PathEntry>map(Child::entry).toList(), stored);
        for (int i = 0; i < children.size(); i++) {
            PathEntry entry = children.get(i).entry();
            if (entry != null) {
                if (stored.get(i) != null) {
                    context.counters().matched.increment();
                }
                write(directory, children.get(i).name(), entry, stored.get(i));
                planner.batch.endEntry();
            }
        }
        if (directory.isWrittenWhole && directory.entry != null) {
            planner.completeNew(directory, directory.entry);
            planner.batch.endEntry();
        }
    }

    /** Lists the segment's range of the directory, removes the names that the segment does not have, and returns the others. */
    private List<@Nullable Entry> listAndPrune(Segment segment) {
        Directory directory = segment.directory();
        List<Child> children = segment.children();
        List<@Nullable Entry> stored = new ArrayList<>(Collections.nCopies(children.size(), null));
        int index = 0;
        FileName after = segment.after();
        do {
            Iterable<Entry> entries;
            if (directory.listing != null && after == null && segment.last()) {
                entries = directory.listing.values();
            } else {
                DirPage page = context.namespace().readDirPlus(context.mount(), directory.inode, after,
                        Math.clamp(children.size() + 1L, PAGE / 10, PAGE), 0);
                entries = page.entries();
                after = page.next();
            }
            for (Entry entry : entries) {
                while (index < children.size() && children.get(index).name().compareTo(entry.name()) < 0) {
                    index++;
                }
                if (index == children.size() && !segment.last()) {
                    return stored;
                }
                if (index < children.size() && children.get(index).name().equals(entry.name())) {
                    stored.set(index, entry);
                } else {
                    removal.prune(directory, entry);
                }
            }
        } while (after != null);
        return stored;
    }

    private void write(Directory directory, FileName name, PathEntry entry, @Nullable Entry stored) {
        if (directory.blockedBy != null) {
            context.source().conflict(entry, blocked(entry, directory.blockedBy));
        } else if (stored == null) {
            planner.create(directory, name, entry);
            context.counters().created.increment();
        } else if (!stored.attributes().isDirectory()) {
            matches.add(new Match(directory, entry, stored));
        } else if (entry.type == null
                && entry.get(EntryField.SIZE, stored.attributes().size()) == stored.attributes().size()) {
            // A path without a type may be a directory that is empty in the source.
            matches.add(new Match(directory, entry, stored));
            if (context.options().delete()) {
                Directory emptied = new Directory(directory, entry.path);
                emptied.inode = stored.inode();
                listAndPrune(emptied.seal(true));
            }
        } else if (context.options().delete()) {
            if (context.isBlocked(entry, stored) || context.defers(entry.path, stored)) {
                return;
            }
            context.vacate(entry.path, stored);
            removal.remove(directory, stored);
            planner.create(directory, name, entry);
            context.counters().created.increment();
        } else {
            context.source().conflict(entry, occupied(entry));
        }
    }

    static String blocked(PathEntry entry, String file) {
        return "cannot create \"" + entry.shownPath() + "\", because \"" + file + "\" is not a directory in the mount";
    }

    static String occupied(PathEntry entry) {
        return "cannot create the file \"" + entry.shownPath() + "\", because the mount has a directory there";
    }

    private boolean needsContent(Match match) {
        Attributes stored = match.stored.attributes();
        return stored.type() == FileType.FILE
                && (match.entry.content != null || match.entry.get(EntryField.SIZE, stored.size()) != stored.size()
                        || isRewritten(match.entry, stored));
    }

    /** Returns whether the source shows that a file may have other bytes, even if it has the stored size. */
    private boolean isRewritten(PathEntry entry, Attributes stored) {
        // Only an equal ctime shows that a file with a new inode number is the same, and has merely been renumbered.
        return entry.get(EntryField.MTIME, stored.mtimeNs()) != stored.mtimeNs() || context.isOtherFile(entry, stored)
                || (entry.hasOtherIdentityThan(stored) && !entry.has(EntryField.CTIME));
    }

    /** Drops the checksum of an indexed file that has been rewritten or replaced. Another size clears it anyway. */
    private void dropOutdatedChecksum(PathEntry entry, Attributes stored, Content content) {
        // The source sets no content for a location that is not its own. The checksum then describes that other copy,
        // unless the location is pinned to the mtime that the file no longer has.
        boolean isIndexed = content.kind() == Content.Kind.NONE || (content.kind() == Content.Kind.LOCATION
                && (entry.content != null
                        || (content.hasMtimePin() && !content.isPinnedToOtherMtime(stored.mtimeNs()))));
        if (isIndexed && !content.checksum().isEmpty() && entry.get(EntryField.SIZE, stored.size()) == stored.size()
                && isRewritten(entry, stored)) {
            entry.content = (entry.content == null ? Content.none(0) : entry.content).withChecksum("");
        }
    }

    private void update(Match match, List<Xattr> xattrs) {
        PathEntry entry = match.entry;
        Attributes stored = match.stored.attributes();
        long size = entry.get(EntryField.SIZE, stored.size());
        Content content = needsContent(match) ? contents.of(stored.inode()) : null;
        if (overwritesBytes(entry, stored, content)) {
            context.source().blocked(entry, ProtectedEntries.blocked(entry));
            return;
        }
        if (content != null && size == stored.size() && !keepSha256(entry, content)) {
            context.source().blocked(entry, "skipped \"" + entry.shownPath()
                    + "\", because the bytes that NoKV stores at that path have another SHA-256;"
                    + " write the file again, or remove it in NoKV");
            return;
        }
        if (content != null) {
            if (entry.content != null && entry.content.kind() == Content.Kind.NONE && size == stored.size()
                    && !entry.has(EntryField.MTIME)) {
                // A checksum alone changes no bytes. A new mtime would look like a rewrite to the next import.
                entry.set(EntryField.MTIME, stored.mtimeNs());
            }
            boolean givesChecksum = entry.content != null && !entry.content.checksum().isEmpty();
            context.source().adjustContent(entry, content);
            entry.keepPin(content);
            if (!givesChecksum) {
                dropOutdatedChecksum(entry, stored, content);
            }
        }
        // Another size would clear the checksum.
        boolean writesContent = entry.content != null && stored.type() == FileType.FILE
                && (size != stored.size() || (content != null && entry.differsFrom(content)));
        boolean differs = writesContent || EntryPlanner.differs(entry, stored);
        boolean isOtherFile = context.isOtherFile(entry, stored);
        // Labels can pass to another inode. A checksum cannot, and so its digests must not.
        List<Xattr> labels = content == null || content.checksum().isEmpty() ? xattrs : withoutDigests(xattrs);
        // If deleted names are pruned, each remaining name of the same file must show the change.
        boolean separates = differs && !(context.options().delete() && entry.isSameFileAs(stored));
        // If another file has the path, the other names of the stored inode still stand for its former file.
        if (needsNewInode(entry, stored, separates) || (isOtherFile && stored.linkCount() > 1 && !stored.isDirectory())
                || !claim(entry, stored)) {
            if ((stored.linkCount() == 1 || context.scan().isForeign(stored.facts())) && entry.type != stored.type()
                    && context.isBlocked(entry, match.stored)) {
                return;
            }
            replace(match, labels, isOtherFile);
        } else if (planner.writeXattrs(stored.inode(), entry, xattrs) || differs || isOtherFile
                || context.hasOtherCtime(entry, stored)) {
            if (writesContent || size != stored.size()) {
                planner.renewUploadHeaders(stored.inode(), entry, xattrs);
            }
            if (writesContent) {
                planner.writeContent(stored.inode(), entry, stored.size());
            } else if (stored.type() == FileType.FILE && FileContents.isOutdated(content, stored.size(), size)) {
                planner.clearContent(stored.inode(), size, entry);
            }
            if (isOtherFile) {
                context.displace(entry.path, match.stored, labels, Displacement.INHERITED, stored.inode());
            }
            planner.setAttributes(stored, entry);
        } else {
            refreshes.add(stored, entry);
            context.counters().unchanged.increment();
            return;
        }
        context.counters().updated.increment();
    }

    /**
     * Keeps the recorded SHA-256 of stored bytes, by which pushes and repairs identify those bytes.
     *
     * @return false if the entry has another SHA-256, and no content that replaces the bytes
     */
    private static boolean keepSha256(PathEntry entry, Content stored) {
        Content listed = entry.content;
        if (listed == null || listed.kind() != Content.Kind.NONE || !ProtectedEntries.hasBytes(stored)
                || !stored.checksum().startsWith(Content.SHA256_PREFIX)) {
            return true;
        }
        Matcher hash = SHA256.matcher(listed.checksum());
        if (!hash.matches()) {
            return true;
        }
        entry.content = listed.withChecksum(stored.checksum());
        return stored.checksum().equalsIgnoreCase(Content.SHA256_PREFIX + hash.group(1));
    }

    /** Returns whether an update would drop bytes that NoKV stores, without bringing others. */
    private boolean overwritesBytes(PathEntry entry, Attributes stored, @Nullable Content content) {
        if (!context.scan().protectsEntries() || !ProtectedEntries.hasBytes(content)
                || ProtectedEntries.hasBytes(entry.content)) {
            return false;
        }
        return entry.get(EntryField.SIZE, stored.size()) != stored.size()
                || (entry.content != null && entry.content.kind() != Content.Kind.NONE);
    }

    /** Gives a name a new inode. */
    private void replace(Match match, List<Xattr> xattrs, boolean isOtherFile) {
        PathEntry entry = match.entry;
        Attributes stored = match.stored.attributes();
        entry.readPostponed();
        // With any source, a path keeps its labels as long as it keeps its type.
        boolean copiesLabels = (entry.type == null || entry.type == stored.type())
                && (context.source().keepsLabels() || !entry.hasAllXattrs);
        if (copiesLabels) {
            addLabels(entry, stored);
        }
        context.shared().unlinked(stored);
        if (isOtherFile && !copiesLabels) {
            context.vacate(entry.path, match.stored);
        } else if (!copiesLabels) {
            context.scan().kept().remove(BytePaths.of(entry.path), match.stored);
        } else if (isOtherFile && stored.linkCount() == 1) {
            context.displace(entry.path, match.stored, xattrs, Displacement.INHERITED, 0);
        }
        context.scan().guard.expectReplacement(context, match.stored);
        planner.unlink(match.directory, match.stored.name(), entry);
        long inode = planner.create(match.directory, match.stored.name(), entry);
        if (isOtherFile && copiesLabels && stored.linkCount() > 1) {
            // Another name of a hard-linked file does not show that this name has moved, so the copy stays in any case.
            context.displace(entry.path, match.stored, xattrs, Displacement.SEPARATED, 0);
        } else if (isOtherFile && copiesLabels && !ImportedXattrs.labels(xattrs).isEmpty()) {
            context.displace(entry.path, match.stored, xattrs, Displacement.INHERITED,
                    planner.batch.commitAndResolve(inode));
        }
    }

    /** Adds the labels of a stored inode to an entry. The entry does not inherit a checksum, nor its digests. */
    private void addLabels(PathEntry entry, Attributes stored) {
        long inode = stored.inode();
        List<Xattr> labels = context.labelsOfPath(entry,
                context.readXattrs(List.of(inode)).getOrDefault(inode, List.of()));
        Content content = stored.type() == FileType.FILE
                && labels.stream().anyMatch(label -> UploadHeaders.isDigest(label.name())) ? contents.of(inode) : null;
        boolean dropsDigests = content != null && !content.checksum().isEmpty();
        List<Xattr> all = new ArrayList<>(entry.xattrs);
        all.addAll(dropsDigests ? withoutDigests(labels) : labels);
        entry.xattrs = all;
    }

    private static List<Xattr> withoutDigests(List<Xattr> xattrs) {
        return xattrs.stream().filter(xattr -> !UploadHeaders.isDigest(xattr.name())).toList();
    }

    /** Returns false if another name of the stored inode stands for a different file of the source. */
    private boolean claim(PathEntry entry, Attributes stored) {
        return stored.isDirectory() || stored.linkCount() == 1 || entry.get(EntryField.INODE, 0) == 0
                || context.shared().claim(stored, entry);
    }

    /** Type, target and device number cannot change. A file that is no longer a hard link must not change its former names. */
    private static boolean needsNewInode(PathEntry entry, Attributes stored, boolean differs) {
        if (stored.isDirectory()) {
            return false;
        }
        return (entry.type != null && (entry.type != stored.type() || !Arrays.equals(entry.target, stored.target())))
                || entry.get(EntryField.RDEV, stored.rdev()) != stored.rdev()
                || (differs && stored.linkCount() > entry.get(EntryField.LINK_COUNT, Long.MAX_VALUE));
    }
}
