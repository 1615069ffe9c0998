package io.nokv.server.trees;

import io.nokv.base.system.LocalFile;
import io.nokv.content.MountContents;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.list.ListLoad;
import io.nokv.load.list.PathList;
import io.nokv.load.tree.EntryField;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.PathEntry;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Copies a directory from one database to another, as an export followed by a load. */
public final class SubtreeCopy {
    private SubtreeCopy() {}

    /** Copies the latest version of a directory to a place where nothing is, and returns the number of names created. */
    public static long run(MountContents from, byte[] fromPath, Namespace to, String toMount, byte[] toPath,
            Consumer<String> warnings) {
        try (PathList list = new PathList(LocalFile.temporarySpace(), PathList.SORT_BYTES, rejection -> {
            throw new NamespaceException(Reason.ALREADY_EXISTS, rejection.message());
        })) {
            BlobTransfer blobs = new BlobTransfer(from, to, toMount, warnings);
            Trees.export(from.namespace(), List.of(from.mount()), fromPath, 0, node -> {
                list.add(toMount, entry(node));
                blobs.add(node.content());
            });
            list.check();
            blobs.finish();
            LoadCounters counters = new LoadCounters();
            new ListLoad(to, LoadOptions.DEFAULTS, counters, _ -> {}).run(list, toMount, toMount, toPath);
            return counters.created.sum();
        }
    }

    private static PathEntry entry(Node node) {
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
        entry.set(EntryField.LIMIT_BYTES, node.limitBytes());
        entry.set(EntryField.LIMIT_INODES, node.limitInodes());
        entry.setFacts(attributes.facts());
        if (attributes.linkCount() > 1) {
            entry.set(EntryField.INODE, attributes.inode());
        }
        return entry;
    }
}
