package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Difference.Change;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.content.StoredContent;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.merge.MergeNode;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.ContentRecord;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An entry at one version, for comparisons by path. The flags save reading rows that do not exist. */
record TreeNode(TreeNode.Reader reader, Entry entry, boolean mayHaveXattrs,
        boolean mayHaveContent) implements MergeNode<TreeNode> {
    /**
     * The reads of one version.
     *
     * @param dependencies receives the key of each row whose change would alter what was read
     */
    record Reader(NamespaceReads reads, Consumer<byte[]> dependencies) {
        Reader(NamespaceReads reads) {
            this(reads, _ -> {});
        }

        /** Returns an inode under one of its names, or fails with NOT_FOUND. */
        TreeNode inode(long inode) {
            return new TreeNode(this, reads.entryOf(inode), true, true);
        }

        /** Returns the entries of a directory that have these names, with null for a missing one. */
        List<@Nullable TreeNode> lookup(long directory, List<FileName> names) {
            List<Found> found = EntryBatch.dentries(reads,
                    names.stream().map(name -> new EntryKey(directory, name)).toList());
            List<Entry> entries = EntryBatch.entries(reads, found);
            List<@Nullable TreeNode> nodes = new ArrayList<>(names.size());
            for (int i = 0; i < names.size(); i++) {
                if (found.get(i) == null) {
                    dependencies.accept(Keys.dentry(reads.mount, directory, names.get(i)));
                }
                nodes.add(found.get(i) == null ? null : node(found.get(i), entries.get(i)));
            }
            return nodes;
        }

        TreeNode node(Found found, Entry entry) {
            dependencies.accept(Keys.dentry(reads.mount, found.parent(), found.name()));
            if (found.record() instanceof DentryRecord.Embedded embedded) {
                return new TreeNode(this, entry, embedded.body().hasXattrs(), embedded.body().hasContent());
            }
            dependencies.accept(Keys.inode(reads.mount, found.inode()));
            return new TreeNode(this, entry, true, true);
        }
    }

    @Override
    public boolean isEqualTo(TreeNode other) {
        return areEqual(this, other);
    }

    @Override
    public boolean isSameEntryAs(TreeNode other) {
        return FileIdentity.match(this, other);
    }

    @Override
    public boolean isSameTreeAs(TreeNode other) {
        return reader.equals(other.reader) && inode() == other.inode();
    }

    @Override
    public List<@Nullable TreeNode> lookup(List<FileName> names) {
        List<@Nullable TreeNode> found = reader.lookup(inode(), names);
        prefetch(found.stream());
        return found;
    }

    @Override
    public FileType type() {
        return attributes().type();
    }

    static boolean isDirectory(@Nullable TreeNode node) {
        return node != null && node.attributes().isDirectory();
    }

    /** Fetches the extended attributes and contents of nodes of one reader, if they are remote. */
    static void prefetch(Stream<@Nullable TreeNode> nodes) {
        RowPrefetch rows = null;
        for (Iterator<@Nullable TreeNode> all = nodes.iterator(); all.hasNext();) {
            TreeNode node = all.next();
            if (node != null && (node.mayHaveXattrs || node.mayHaveContent)) {
                rows = (rows == null ? new RowPrefetch(node.reader.reads) : rows).inode(node.inode());
            }
        }
        if (rows != null) {
            rows.run();
        }
    }

    Attributes attributes() {
        return entry.attributes();
    }

    long inode() {
        return entry.inode();
    }

    EntryKey key() {
        return new EntryKey(entry.parent(), entry.name());
    }

    /** Depends on the row of a directory that changes with its list of entries and with its extended attributes. */
    @Override
    public void dependOnState() {
        reader.dependencies.accept(Keys.directory(reader.reads.mount, inode()));
    }

    @Override
    public @Nullable TreeNode resolve(byte[] path) {
        TreeNode at = this;
        for (int from = 0; from < path.length && at != null;) {
            int to = from;
            while (to < path.length && path[to] != '/') {
                to++;
            }
            at = isDirectory(at)
                    ? reader.lookup(at.inode(), List.of(FileName.ofRange(path, from, to))).getFirst()
                    : null;
            from = to + 1;
        }
        return at;
    }

    List<Xattr> xattrs() {
        return mayHaveXattrs ? reader.reads.xattrs(inode()) : List.of();
    }

    StoredContent content() {
        NamespaceReads reads = reader.reads;
        return mayHaveContent && attributes().type() == FileType.FILE
                ? StoredContent.ofRow(reads, inode())
                : new StoredContent(reads.view, reads.mount, inode(), ContentRecord.NONE);
    }

    /** Returns whether both are missing, or have the same type and no {@linkplain #changesTo change}. It ignores the entries of directories. */
    static boolean areEqual(@Nullable TreeNode a, @Nullable TreeNode b) {
        return a == null ? b == null : b != null && a.hasTypeOf(b) && a.changesTo(b).isEmpty();
    }

    boolean hasTypeOf(TreeNode other) {
        return attributes().type() == other.attributes().type();
    }

    /** Returns how a node of the same type differs. The target of a symlink and the number of a device count as content. */
    Set<Change> changesTo(TreeNode other) {
        Attributes a = attributes();
        Attributes b = other.attributes();
        Set<Change> changes = EnumSet.noneOf(Change.class);
        if (reader.reads.mount == other.reader.reads.mount && a.inode() == b.inode() && a.version() == b.version()) {
            return changes;
        }
        add(changes, Change.SIZE, a.size() != b.size());
        add(changes, Change.MODE, a.mode() != b.mode());
        add(changes, Change.UID, a.uid() != b.uid());
        add(changes, Change.GID, a.gid() != b.gid());
        add(changes, Change.MTIME, !a.isDirectory() && a.mtimeNs() != b.mtimeNs());
        add(changes, Change.XATTRS, !xattrs().equals(other.xattrs()));
        add(changes, Change.CONTENT,
                a.rdev() != b.rdev() || !Arrays.equals(a.target(), b.target()) || !content().isSameAs(other.content()));
        return changes;
    }

    private static void add(Set<Change> changes, Change change, boolean applies) {
        if (applies) {
            changes.add(change);
        }
    }

    @Override
    public boolean isEquivalentTo(TreeNode other) {
        if (isDirectory(this) || !hasTypeOf(other)) {
            return false;
        }
        Set<Change> changes = changesTo(other);
        if (attributes().type() != FileType.FILE) {
            changes.remove(Change.MTIME);
            return changes.isEmpty();
        }
        // Without content references, the mtime is the only sign of a write.
        ContentRecord content = content().record();
        if (content.kind() != Content.Kind.NONE || attributes().size() == 0) {
            changes.remove(Change.MTIME);
        }
        if (!content.checksum().isEmpty() && content.checksum().equals(other.content().record().checksum())) {
            changes.remove(Change.CONTENT);
        }
        return changes.isEmpty();
    }
}
