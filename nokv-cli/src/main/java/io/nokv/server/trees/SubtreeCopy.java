package io.nokv.server.trees;

import io.nokv.base.system.LocalFile;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeWriter;
import io.nokv.server.backup.BackupMount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The copy of a directory from a backup, as an export followed by a load. Used once. */
final class SubtreeCopy implements AutoCloseable {
    private final BackupMount source;
    private final RestoreTarget target;
    private final byte[] toPath;
    private final BlobTransfer blobs;
    private final PathList list;
    /** The trees of earlier labels, which share the transfer of the blobs. */
    private final List<TreeRef> earlier = new ArrayList<>();
    private long fileEnd = 1;
    /** The creator of the top directory if that is private, because its copy must hide the entries too. */
    private Creator privateTop = Creator.NONE;

    SubtreeCopy(BackupMount source, MountContents contents, RestoreTarget target, byte[] toPath) {
        this.source = source;
        this.target = target;
        this.toPath = toPath;
        this.blobs = new BlobTransfer(source, contents, target);
        this.list = newList();
    }

    private static PathList newList() {
        return new PathList(LocalFile.temporarySpace(), PathList.SORT_BYTES, rejection -> {
            throw new NamespaceException(Reason.ALREADY_EXISTS, rejection.message());
        });
    }

    /** Reads the tree, and checks its blobs and that its place is free. It writes nothing. */
    void prepare(long top) {
        // A node has the latest quota, which a directory that was deleted after its snapshot has lost.
        Map<Long, QuotaRecord> quotas = source.quotas();
        new TreeReader(source.namespace(), source.name(), source.version()).read(top, node -> {
            list.add(target.mount, entry(node, quotas.get(node.attributes().inode())));
            blobs.check(node.content());
            if (node.attributes().inode() == top && Creator.isPrivateMode(node.attributes().mode())) {
                privateTop = node.attributes().creator();
            }
            fileEnd = Math.max(fileEnd, Inodes.seq(node.attributes().inode()) + 1);
        });
        list.check();
        blobs.finishCheck();
        claim(list, true, Creator.NONE);
    }

    /** Checks the blobs of a tree that {@link #writeEarlier} will copy. Call it after {@link #prepare}. */
    void prepareEarlier(TreeRef tree) {
        read(tree, node -> blobs.check(node.content()));
        blobs.finishCheck();
        blobs.rememberCopies();
        earlier.add(tree);
    }

    private void read(TreeRef tree, Consumer<Node> visitor) {
        new TreeReader(source.namespace(), source.name(), tree.version()).read(tree.directory(), visitor);
    }

    /** Copies an earlier tree to the restored path, without its quotas, and returns the inode of the copy. */
    long writeEarlier(TreeRef tree) {
        Attributes top = source.namespace().lookupInode(source.name(), tree.directory(), tree.version()).attributes();
        long[] copy = {0};
        try (PathList entries = newList()) {
            read(tree, node -> entries.add(target.mount, entry(node, null)));
            entries.check();
            write(entries, Creator.isPrivateMode(top.mode()) ? top.creator() : Creator.NONE, false,
                    inode -> copy[0] = inode);
        }
        return copy[0];
    }

    private TargetDirectory claim(PathList entries, boolean dryRun, Creator creator) {
        return TargetDirectory.fresh(target.namespace, target.mount, toPath, "load " + entries.fingerprint(), dryRun,
                creator);
    }

    /** Returns the creator of a copy that an ordinary user makes, which is that user, as with {@code cp}. */
    private static Creator ofOwnCopy(Creator original) {
        if (original.equals(Creator.NONE)) {
            return original;
        }
        return original.isShared() ? Creator.CALLER.shared() : Creator.CALLER;
    }

    /** Returns a number above the position of every copied inode within its group. */
    long fileEnd() {
        return fileEnd;
    }

    /** See {@link BlobTransfer#adopt}. */
    void adoptBlobs(boolean isRoot) {
        blobs.adopt(isRoot, each -> {
            list.scan(target.mount, entry -> {
                each.accept(entry.content);
                return true;
            });
            earlier.forEach(tree -> read(tree, node -> each.accept(node.content())));
        });
    }

    /**
     * Writes the tree, and returns the number of names created. A failure removes it again, unless the same command can resume the copy.
     *
     * @param complete runs with the new directory's inode while the copy still counts as unfinished
     */
    long write(boolean keepsNumbers, LongConsumer complete) {
        return write(list, privateTop, keepsNumbers, complete);
    }

    private long write(PathList entries, Creator topCreator, boolean keepsNumbers, LongConsumer complete) {
        LoadCounters counters = new LoadCounters();
        UnaryOperator<Creator> creators = target.mayChooseCreators()
                ? UnaryOperator.identity()
                : SubtreeCopy::ofOwnCopy;
        TargetDirectory directory = claim(entries, false, creators.apply(topCreator));
        try (TreeWriter writer = new TreeWriter(target.namespace, directory, LoadOptions.DEFAULTS, entries, counters)) {
            entries.read(target.mount, entry -> {
                entry.creator = creators.apply(entry.creator);
                if (!keepsNumbers) {
                    entry.clear(EntryField.KEPT_INODE);
                }
                if (entry.content != null && entry.linkTo == null) {
                    entry.content = blobs.inTarget(entry.content);
                }
                writer.accept(entry);
            });
            PathEntry top = writer.finish();
            complete.accept(directory.inode());
            directory.publish(top);
        } catch (RuntimeException e) {
            directory.abandon(e, visitor -> entries.scan(target.mount, visitor));
            throw e;
        }
        return counters.created.sum();
    }

    @Override
    public void close() {
        try (blobs) {
            list.close();
        }
    }

    private static PathEntry entry(Node node, @Nullable QuotaRecord quota) {
        Attributes attributes = node.attributes();
        PathEntry entry = new PathEntry();
        entry.path = Arrays.copyOfRange(node.path(), 1, node.path().length);
        entry.type = attributes.type();
        entry.target = attributes.target();
        entry.xattrs = node.xattrs();
        entry.content = node.content();
        entry.set(EntryField.SIZE, attributes.size());
        entry.set(EntryField.MODE, attributes.mode());
        entry.set(EntryField.UID, Integer.toUnsignedLong(attributes.uid()));
        entry.set(EntryField.GID, Integer.toUnsignedLong(attributes.gid()));
        entry.set(EntryField.RDEV, attributes.rdev());
        entry.set(EntryField.ATIME, attributes.atimeNs());
        entry.set(EntryField.MTIME, attributes.mtimeNs());
        entry.set(EntryField.CTIME, attributes.ctimeNs());
        entry.set(EntryField.KEPT_INODE, attributes.inode());
        entry.creator = attributes.creator();
        // Two zeros would remove the quota of the target's root.
        if (quota != null) {
            entry.set(EntryField.LIMIT_BYTES, quota.limitBytes());
            entry.set(EntryField.LIMIT_INODES, quota.limitInodes());
        }
        entry.setFacts(attributes.facts());
        if (attributes.linkCount() > 1) {
            entry.set(EntryField.INODE, attributes.inode());
        }
        return entry;
    }
}
