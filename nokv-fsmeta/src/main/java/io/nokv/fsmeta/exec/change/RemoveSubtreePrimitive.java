package io.nokv.fsmeta.exec.change;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/**
 * RemoveSubtree: moves the entry into a directory of its own in the trash, where it keeps its name. That directory is named by the time and
 * says in an extended attribute where the entry was. What is removed in the trash moves on to where the {@link io.nokv.fsmeta.exec.trash.Reclaimer} takes it from, and so
 * does everything when nothing is to be kept.
 */
public final class RemoveSubtreePrimitive {
    /** In the name of a trash directory whose entry a restore displaced and may need again. */
    public static final String DISPLACED = "-displaced";
    private static final int MODE = 0700;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'")
            .withZone(ZoneOffset.UTC);

    private RemoveSubtreePrimitive() {}

    static MutationResult apply(MountChanges m, Mutation.RemoveSubtree r) {
        Entry removed = m.reads.entry(m.reads.requireDentry(r.parent(), r.name()));
        move(m, r, r.name(), false);
        return new MutationResult(0, removed, null, false);
    }

    /**
     * Moves the entry to the trash and returns the directory that holds it there. The caller checks the authority fence.
     *
     * @param as the name of the entry in the trash
     * @param keep whether the entry stays restorable for a day even if the trash is disabled or its directory is in the trash
     */
    public static long move(MountChanges m, Mutation.RemoveSubtree r, FileName as, boolean keep) {
        Found found = m.reads.requireDentry(r.parent(), r.name());
        long from = m.reads.rootOf(r.parent());
        boolean live = from == Namespace.ROOT_INODE;
        boolean restorable = keep ? from != Inodes.RECLAIMED : live && m.changes.shared.options.trashMillis() > 0;
        long root = restorable ? Inodes.TRASH : Inodes.RECLAIMED;
        makeRoot(m, root);
        long into = root;
        FileName name = as;
        if (r.parent() == Inodes.TRASH) {
            name = free(m, root, r.name().escaped());
        } else {
            Entry holder = CreatePrimitive.apply(m,
                    new Mutation.Create(r.mount(), root,
                            free(m, root, m.removalPrefix() + found.inode() + (keep ? DISPLACED : "")),
                            NewInode.directory(MODE)))
                    .entry();
            into = holder.inode();
            if (restorable) {
                rememberPlace(m, r, holder);
            }
        }
        RenamePrimitive.apply(m, new Mutation.Rename(r.mount(), r.parent(), r.name(), r.mount(), into, name,
                Mutation.RenameMode.NO_REPLACE), false);
        return into;
    }

    /** When it is not there yet. */
    public static void makeRoot(MountChanges m, long root) {
        if (m.reads.directory(root) == null) {
            InodeBody body = new InodeBody(FileType.DIRECTORY, MODE, 0, 0, 0, 0, m.nowNs(), 0, 0, m.nowNs(), null,
                    false);
            m.txn.insert(Keys.inode(m.mount, root), new InodeRecord.Whole(body, 0, 0).encode());
            m.txn.insert(Keys.directory(m.mount, root), DirectoryState.empty(root, m.nowNs(), m.nowNs()).encode());
        }
    }

    /** Of the directory for what is removed at {@code nowNs}. */
    public static String name(long nowNs, long inode) {
        return namePrefix(nowNs) + inode;
    }

    /** Returns the start of the names that removals at this time get in the trash. */
    public static String namePrefix(long nowNs) {
        return TIME.format(Instant.ofEpochSecond(0, nowNs)) + "-";
    }

    /** Sorts by time, and two removals at once have two names. */
    public static FileName free(MountChanges m, long root, String name) {
        FileName free = FileName.of(name);
        for (int i = 2; m.reads.dentry(root, free) != null; i++) {
            free = FileName.of(name + "-" + i);
        }
        return free;
    }

    private static void rememberPlace(MountChanges m, Mutation.RemoveSubtree r, Entry holder) {
        Xattr parent = new Xattr(Namespace.REMOVED_FROM_INODE,
                Long.toString(r.parent()).getBytes(StandardCharsets.US_ASCII));
        byte[] place = m.reads.pathOf(r.parent());
        XattrPrimitive.initialize(m, holder, place.length <= NamespaceLimits.MAX_XATTR_BYTES
                ? List.of(parent, new Xattr(Namespace.REMOVED_FROM, place))
                : List.of(parent));
    }
}
