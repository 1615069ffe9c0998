package io.nokv.server.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes the further names of hard-linked files, after their first names. It finds a first name by its path, so it keeps no table of inodes. */
final class LinkWrites {
    /** An entry with {@link PathEntry#linkTo}. */
    record Link(Directory directory, FileName name, PathEntry entry) {}

    private final MergeContext context;
    private final long top;
    private final EntryWriter writer;
    /** The entries on the way to the first names, by path; null for missing ones. */
    private final Map<String, @Nullable Entry> cache = new HashMap<>();

    LinkWrites(MergeContext context, long top) {
        this.context = context;
        this.top = top;
        this.writer = new EntryWriter(context);
    }

    void write(List<Link> links) {
        for (Link link : links) {
            if (link.directory.blockedBy == null) {
                write(link.directory, link.name, link.entry);
                writer.batch.endEntry();
            } else {
                context.conflict(link.entry, FileWrites.blocked(link.entry, link.directory.blockedBy));
            }
        }
        writer.batch.commit();
    }

    private void write(Directory directory, FileName name, PathEntry entry) {
        Entry first = find(new String(requireNonNull(entry.linkTo), ISO_8859_1));
        Entry stored = directory.empty ? null : lookUp(directory.inode, name);
        if (stored != null && first != null && stored.inode() == first.inode()) {
            context.counters().unchanged.increment();
            return;
        }
        boolean replacesFile = stored != null && !stored.attributes().isDirectory();
        if (replacesFile) {
            writer.batch.add(new Mutation.Unlink(context.mount(), directory.inode, name), entry);
        } else if (stored != null && context.options().delete()) {
            writer.remove(directory, stored);
        } else if (stored != null) {
            context.conflict(entry, FileWrites.occupied(entry));
            return;
        }
        if (first == null || first.attributes().isDirectory()) {
            // The first name was rejected, or this is a dry run.
            writer.create(directory, name, entry);
        } else {
            writer.batch.add(new Mutation.Link(context.mount(), first.inode(), directory.inode, name), entry);
            if (entry.has(PathField.CTIME)) {
                writer.batch
                        .add(new Mutation.SetAttr(context.mount(), first.inode(), null, null, null, null, null, null,
                                entry.get(PathField.CTIME, 0)), entry);
            }
            directory.changed = true;
        }
        (replacesFile ? context.counters().updated : context.counters().created).increment();
    }

    private @Nullable Entry find(String path) {
        if (!cache.containsKey(path)) {
            int slash = path.lastIndexOf('/');
            Entry above = slash < 0 ? null : find(path.substring(0, slash));
            long parent = slash < 0 ? top : above != null && above.attributes().isDirectory() ? above.inode() : 0;
            cache.put(path,
                    parent == 0 ? null : lookUp(parent, FileName.of(path.substring(slash + 1).getBytes(ISO_8859_1))));
        }
        return cache.get(path);
    }

    private @Nullable Entry lookUp(long parent, FileName name) {
        return context.namespace().batchLookup(context.mount(), parent, List.of(name), 0).getFirst();
    }
}
