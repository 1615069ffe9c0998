package io.nokv.server.load;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import io.nokv.server.load.Directory.Child;
import io.nokv.server.load.Directory.Segment;
import io.nokv.server.trees.FileContents;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A task that writes the files of some segments, whose directories exist. Tasks have disjoint names, so they run concurrently. */
final class FileWrites implements Runnable {
    private static final int PAGE = 1_000;

    /** An entry whose name exists already. */
    private record Match(Directory directory, PathEntry entry, Entry stored) {}

    private final MergeContext context;
    private final List<Segment> segments;
    private final EntryWriter writer;
    private final FileContents contents;
    private final List<Match> matches = new ArrayList<>();

    FileWrites(MergeContext context, List<Segment> segments) {
        this.context = context;
        this.segments = segments;
        this.writer = new EntryWriter(context);
        this.contents = new FileContents(context.namespace(), context.mount(), 0);
    }

    @Override
    public void run() {
        segments.forEach(this::write);
        Map<Long, List<Xattr>> xattrs = writer.readXattrs(matches.stream()
                .filter(match -> context.comparesXattrs(match.entry)).map(match -> match.stored.inode()).toList());
        contents.expect(matches.stream().filter(FileWrites::needsContent).map(Match::stored).toList());
        for (Match match : matches) {
            update(match, xattrs.getOrDefault(match.stored.inode(), List.of()));
            writer.batch.endEntry();
        }
        writer.batch.commit();
    }

    private void write(Segment segment) {
        Directory directory = segment.directory();
        List<Child> children = segment.children();
        List<@Nullable Entry> stored;
        if (directory.empty) {
            stored = Collections.nCopies(children.size(), null);
        } else if (context.options().delete()) {
            stored = listAndPrune(segment);
        } else {
            stored = context.namespace().batchLookup(context.mount(), directory.inode,
                    children.stream().map(Child::name).toList(), 0);
        }
        for (int i = 0; i < children.size(); i++) {
            PathEntry entry = children.get(i).entry();
            if (entry != null) {
                if (stored.get(i) != null) {
                    context.counters().matched.increment();
                }
                write(directory, children.get(i).name(), entry, stored.get(i));
                writer.batch.endEntry();
            }
        }
    }

    /** Lists the segment's range of the directory, removes the names that the segment does not have, and returns the others. */
    private List<@Nullable Entry> listAndPrune(Segment segment) {
        List<Child> children = segment.children();
        List<@Nullable Entry> stored = new ArrayList<>(Collections.nCopies(children.size(), null));
        int index = 0;
        FileName after = segment.after();
        do {
            DirPage page = context.namespace().readDirPlus(context.mount(), segment.directory().inode, after,
                    Math.clamp(children.size() + 1L, PAGE / 10, PAGE), 0);
            for (Entry entry : page.entries()) {
                while (index < children.size() && children.get(index).name().compareTo(entry.name()) < 0) {
                    index++;
                }
                if (index == children.size() && !segment.last()) {
                    return stored;
                }
                if (index < children.size() && children.get(index).name().equals(entry.name())) {
                    stored.set(index, entry);
                } else {
                    writer.remove(segment.directory(), entry);
                    writer.batch.endEntry();
                }
            }
            after = page.next();
        } while (after != null);
        return stored;
    }

    private void write(Directory directory, FileName name, PathEntry entry, @Nullable Entry stored) {
        if (directory.blockedBy != null) {
            context.conflict(entry, blocked(entry, directory.blockedBy));
        } else if (stored == null) {
            writer.create(directory, name, entry);
            context.counters().created.increment();
        } else if (!stored.attributes().isDirectory()) {
            matches.add(new Match(directory, entry, stored));
        } else if (entry.type == null
                && entry.get(PathField.SIZE, stored.attributes().size()) == stored.attributes().size()) {
            // A path without a type may be a directory that is empty in the source.
            matches.add(new Match(directory, entry, stored));
            if (context.options().delete()) {
                Directory emptied = new Directory(directory, entry.path);
                emptied.inode = stored.inode();
                write(emptied.seal(true));
            }
        } else if (context.options().delete()) {
            writer.remove(directory, stored);
            writer.create(directory, name, entry);
            context.counters().created.increment();
        } else {
            context.conflict(entry, occupied(entry));
        }
    }

    static String blocked(PathEntry entry, String file) {
        return "cannot create \"" + entry.shownPath() + "\", because \"" + file + "\" is not a directory in the mount";
    }

    static String occupied(PathEntry entry) {
        return "cannot create the file \"" + entry.shownPath() + "\", because the mount has a directory there";
    }

    private static boolean needsContent(Match match) {
        Attributes stored = match.stored.attributes();
        return stored.type() == FileType.FILE
                && (match.entry.content != null || match.entry.get(PathField.SIZE, stored.size()) != stored.size());
    }

    private void update(Match match, List<Xattr> xattrs) {
        PathEntry entry = match.entry;
        Attributes stored = match.stored.attributes();
        long size = entry.get(PathField.SIZE, stored.size());
        Content content = needsContent(match) ? contents.of(stored.inode()) : null;
        if (content != null && content.kind() == Content.Kind.LOCATION && entry.content != null
                && entry.content.kind() == Content.Kind.NONE && !entry.content.checksum().isEmpty()) {
            // The list describes the object that is now stored at the location.
            entry.content = Content.ofLocation(0, content.location()).withChecksum(entry.content.checksum());
        }
        // Another size would clear the checksum.
        boolean writesContent = entry.content != null && stored.type() == FileType.FILE
                && (size != stored.size() || (content != null && entry.differsFrom(content)));
        boolean differs = writesContent || EntryWriter.differs(entry, stored);
        if (needsNewInode(entry, stored, differs)) {
            writer.batch.add(new Mutation.Unlink(context.mount(), match.directory.inode, match.stored.name()), entry);
            writer.create(match.directory, match.stored.name(), entry);
        } else if (writer.writeXattrs(stored.inode(), entry, xattrs) || differs) {
            if (writesContent) {
                writer.writeContent(stored.inode(), entry, stored.size());
            } else if (stored.type() == FileType.FILE && FileContents.isOutdated(content, stored.size(), size)) {
                writer.batch.add(new Mutation.WriteContent(context.mount(), stored.inode(),
                        new ContentChange.Replace(Content.none(size)), entry.mtimeNs()), entry);
            }
            writer.setAttributes(stored.inode(), entry);
        } else {
            context.counters().unchanged.increment();
            return;
        }
        context.counters().updated.increment();
    }

    /** Type, target and device number cannot change. A file that is no longer a hard link must not change its former names. */
    private static boolean needsNewInode(PathEntry entry, Attributes stored, boolean differs) {
        if (stored.isDirectory()) {
            return false;
        }
        return (entry.type != null && (entry.type != stored.type() || !Arrays.equals(entry.target, stored.target())))
                || entry.get(PathField.RDEV, stored.rdev()) != stored.rdev()
                || (differs && stored.linkCount() > entry.get(PathField.LINK_COUNT, Long.MAX_VALUE));
    }
}
