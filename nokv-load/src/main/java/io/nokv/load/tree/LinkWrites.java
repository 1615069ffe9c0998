package io.nokv.load.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the further names of hard-linked files, after their first names. It finds a first name by its path, so it keeps no table of inodes. */
final class LinkWrites {
    /** An entry with {@link PathEntry#linkTo}. */
    record Link(Directory directory, FileName name, PathEntry entry) {}

    private final WriteContext context;
    private final long top;
    private final EntryPlanner planner;
    /** The first names and their ancestors, by path. Paths that do not exist are absent. */
    private final Map<String, Entry> found = new HashMap<>();

    /** The attribute names of the inodes that receive labels, including the uncommitted ones. */
    private final Map<Long, Set<XattrName>> xattrNames = new HashMap<>();

    LinkWrites(WriteContext context, long top) {
        this.context = context;
        this.top = top;
        this.planner = context.newPlanner();
    }

    void write(List<Link> links) {
        findFirstNames(links.stream().map(link -> firstName(link.entry)).toList());
        Map<Directory, List<Link>> byDirectory = new LinkedHashMap<>();
        links.forEach(link -> byDirectory.computeIfAbsent(link.directory, _ -> new ArrayList<>()).add(link));
        byDirectory.forEach((directory, siblings) -> {
            List<@Nullable Entry> stored = context.lookUp(directory, siblings.stream().map(Link::name).toList());
            Map<Long, List<Xattr>> xattrs = context.readXattrs(IntStream.range(0, siblings.size())
                    .filter(i -> carriesLabels(siblings.get(i).entry, stored.get(i)))
                    .mapToObj(i -> requireNonNull(stored.get(i)).inode()).toList());
            for (int i = 0; i < siblings.size(); i++) {
                write(directory, siblings.get(i).name, siblings.get(i).entry, stored.get(i), xattrs);
                planner.batch.endEntry();
            }
        });
        planner.batch.commit();
    }

    /** Looks up the first names, which can be in the targets of other sources. */
    private void findFirstNames(List<String> paths) {
        paths.stream()
                .collect(Collectors
                        .groupingBy(path -> path.substring(0, path.startsWith("/") ? path.indexOf('/', 1) + 1 : 0)))
                .forEach((prefix, group) -> context
                        .findAll(prefix.isEmpty() ? top : Long.parseLong(prefix.substring(1, prefix.length() - 1)),
                                group.stream().map(path -> path.substring(prefix.length())).toList())
                        .forEach((path, entry) -> found.put(prefix + path, entry)));
    }

    private void write(Directory directory, FileName name, PathEntry entry, @Nullable Entry stored,
            Map<Long, List<Xattr>> xattrs) {
        if (directory.blockedBy != null) {
            context.source().conflict(entry, FileWrites.blocked(entry, directory.blockedBy));
            return;
        }
        if (context.source().isDeferred(firstName(entry))) {
            return;
        }
        Entry first = found.get(firstName(entry));
        if (stored != null && first != null && stored.inode() == first.inode()) {
            context.counters().unchanged.increment();
            return;
        }
        boolean replacesFile = stored != null && !stored.attributes().isDirectory();
        // Where two sources both have a file, the last scan wins.
        if (stored != null
                && (replacesFile ? !context.scan().isForeign(stored.attributes().facts()) : context.options().delete())
                && context.isBlocked(entry, stored)) {
            return;
        }
        // The name gets another inode, even if its file is the same.
        if (stored != null && replacesFile) {
            context.shared().unlinked(stored.attributes());
            context.vacate(entry.path, stored);
            planner.unlink(directory, name, entry);
        } else if (stored != null && context.options().delete()) {
            if (context.defers(entry.path, stored)) {
                return;
            }
            context.vacate(entry.path, stored);
            new Removal(context).remove(directory, stored);
        } else if (stored != null) {
            context.source().conflict(entry, FileWrites.occupied(entry));
            return;
        }
        if (first == null || first.attributes().isDirectory()) {
            // The first name was rejected, or this is a dry run.
            planner.create(directory, name, entry);
        } else {
            if (stored != null && carriesLabels(entry, stored)) {
                addLabels(first.inode(), entry, xattrs.getOrDefault(stored.inode(), List.of()));
            }
            planner.link(directory, name, first.inode(), entry);
        }
        (replacesFile ? context.counters().updated : context.counters().created).increment();
    }

    /** Returns whether a name takes its labels to another inode of its type. A source that tracks moves settles the labels itself. */
    private boolean carriesLabels(PathEntry entry, @Nullable Entry stored) {
        Entry first = found.get(firstName(entry));
        return !context.source().keepsLabels() && !entry.hasAllXattrs && stored != null && first != null
                && first.inode() != stored.inode() && first.attributes().type() == stored.attributes().type();
    }

    /** Gives an inode those labels of a replaced file that it lacks. */
    private void addLabels(long inode, PathEntry entry, List<Xattr> replaced) {
        for (Xattr label : context.labelsOfPath(entry, replaced)) {
            Set<XattrName> names = xattrNames.computeIfAbsent(inode, _ -> context.readXattrs(List.of(inode))
                    .getOrDefault(inode, List.of()).stream().map(Xattr::name)
                    .collect(Collectors.toCollection(HashSet::new)));
            if (names.add(label.name())) {
                planner.batch.add(new Mutation.SetXattr(context.mount(), inode, label.name(), label.value(),
                        Mutation.XattrMode.ANY), entry);
            }
        }
    }

    private static String firstName(PathEntry entry) {
        return new String(requireNonNull(entry.linkTo), ISO_8859_1);
    }
}
