package io.nokv.server.load;

import static java.util.Objects.requireNonNull;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.load.list.PathEntry;
import io.nokv.load.list.PathField;
import io.nokv.load.list.TreePaths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds or creates directories before their entries are written, and sets their attributes afterwards. */
final class DirectoryWrites {
    private final MergeContext context;
    private final Map<Long, Quota> storedQuotas = new HashMap<>();
    private final List<Directory> changedQuotas = new ArrayList<>();

    DirectoryWrites(MergeContext context, Directory top) {
        this.context = context;
        if (top.stored != null) {
            context.namespace().quotas(context.mount()).forEach(quota -> storedQuotas.put(quota.scope(), quota));
        }
    }

    /** Gives each directory its inode. The directories are in depth-first order, and their other ancestors have inodes already. */
    void resolve(List<Directory> directories) {
        Map<Directory, List<Directory>> byParent = new LinkedHashMap<>();
        directories.stream().sorted(Comparator.comparingInt(directory -> directory.depth)).forEach(directory -> byParent
                .computeIfAbsent(requireNonNull(directory.parent), _ -> new ArrayList<>()).add(directory));
        Map<Directory, Entry> replaced = new HashMap<>();
        byParent.forEach((parent, children) -> lookUp(parent, children, replaced));

        EntryWriter writer = new EntryWriter(context);
        for (Directory directory : directories) {
            if (directory.stored == null && directory.blockedBy == null) {
                create(directory, replaced.get(directory), writer);
            } else if (directory.blockedBy != null && directory.entry != null) {
                context.conflict(directory.entry, FileWrites.blocked(directory.entry, directory.blockedBy));
            }
        }
        writer.batch.commit();
    }

    private void lookUp(Directory parent, List<Directory> children, Map<Directory, Entry> replaced) {
        List<Entry> found = parent.empty
                ? null
                : context.namespace().batchLookup(context.mount(), parent.inode,
                        children.stream().map(child -> TreePaths.lastName(child.path)).toList(), 0);
        for (int i = 0; i < children.size(); i++) {
            Directory child = children.get(i);
            Entry stored = found == null ? null : found.get(i);
            child.blockedBy = parent.blockedBy;
            child.empty = stored == null || !stored.attributes().isDirectory();
            if (stored == null) {
                continue;
            }
            if (child.entry != null) {
                context.counters().matched.increment();
            }
            if (stored.attributes().isDirectory()) {
                child.inode = stored.inode();
                child.stored = stored.attributes();
            } else if (context.options().delete()) {
                replaced.put(child, stored);
            } else {
                child.blockedBy = "/" + NameEscapes.escape(child.path);
            }
        }
    }

    private void create(Directory directory, @Nullable Entry replaced, EntryWriter writer) {
        Directory parent = requireNonNull(directory.parent);
        FileName name = TreePaths.lastName(directory.path);
        if (replaced != null) {
            writer.remove(parent, replaced);
        }
        NewInode inode = directory.entry == null ? NewInode.directory(0755) : directory.entry.newInode(context.nowNs());
        writer.batch.create(directory, new Mutation.Create(context.mount(), parent.inode, name, inode));
        writer.batch.endEntry();
        parent.changed = true;
        context.counters().created.increment();
    }

    /** Sets the attributes of directories whose entries are all written. */
    void complete(List<Directory> directories) {
        EntryWriter writer = new EntryWriter(context);
        Map<Long, List<Xattr>> xattrs = writer.readXattrs(directories.stream()
                .filter(directory -> directory.stored != null && directory.entry != null
                        && context.comparesXattrs(directory.entry))
                .map(directory -> directory.inode).toList());
        for (Directory directory : directories) {
            if (directory.entry != null && directory.blockedBy == null) {
                complete(directory, directory.entry, xattrs.getOrDefault(directory.inode, List.of()), writer);
                writer.batch.endEntry();
            }
        }
        writer.batch.commit();
    }

    private void complete(Directory directory, PathEntry entry, List<Xattr> xattrs, EntryWriter writer) {
        Attributes stored = directory.stored;
        boolean differs = writer.writeXattrs(directory.inode, entry, xattrs)
                || (stored != null && EntryWriter.differs(entry, stored));
        boolean hasTimes = entry.has(PathField.MTIME) || entry.has(PathField.CTIME);
        boolean isTop = directory.parent == null;
        // Without --sync, an unchanged mtime does not show that the other times are set.
        if (differs || (hasTimes && directory.changed) || (isTop && !context.options().sync())) {
            writer.setAttributes(directory.inode, entry);
        }
        if (limit(directory, PathField.LIMIT_BYTES) != storedLimit(directory, PathField.LIMIT_BYTES)
                || limit(directory, PathField.LIMIT_INODES) != storedLimit(directory, PathField.LIMIT_INODES)) {
            changedQuotas.add(directory);
            differs = true;
        }
        if (stored != null && !isTop) {
            (differs ? context.counters().updated : context.counters().unchanged).increment();
        }
    }

    private long storedLimit(Directory directory, PathField field) {
        Quota quota = storedQuotas.get(directory.inode);
        return quota == null ? 0 : field == PathField.LIMIT_BYTES ? quota.limitBytes() : quota.limitInodes();
    }

    private long limit(Directory directory, PathField field) {
        return requireNonNull(directory.entry).get(field, storedLimit(directory, field));
    }

    /** Sets the quotas. They come last, because a directory may use more than its quota. */
    void setQuotas() {
        for (Directory directory : context.options().dryRun() ? List.<Directory>of() : changedQuotas) {
            context.namespace().setQuota(context.mount(), directory.inode, limit(directory, PathField.LIMIT_BYTES),
                    limit(directory, PathField.LIMIT_INODES));
        }
    }
}
