package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.tree.Ancestors;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.inode.DentryRecord;
import io.nokv.fsmeta.record.inode.DirectoryState;
import io.nokv.fsmeta.record.inode.InodeBody;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.XattrRecord;
import io.nokv.fsmeta.txn.RemoteReads;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Reads of one mount over one {@link View}, which may be a transaction. What is in the trash is seen by who asks for an entry, an inode or one
 * directory of it; scans of more leave it out. As safe for threads as the view.
 */
public class NamespaceReads {
    /** A dentry as it was found. */
    public record Found(long parent, FileName name, DentryRecord record, long version) {
        public long inode() {
            return record.inode();
        }

        public boolean isDirectory() {
            return record.type() == FileType.DIRECTORY;
        }

        /** The names of a file that has its attributes here. */
        int links() {
            return parent == Inodes.ORPHANS ? 0 : 1;
        }
    }

    /** A directory's counters as they were found. */
    public record FoundDirectory(DirectoryState state, long version) {}

    /** An I row as it was found. */
    public record FoundInode(InodeRecord record, long version) {}

    /** What {@link Inodes#TRASH} is called in the root, unless the root has an entry of that name. */
    public static final FileName TRASH_NAME = FileName.of(".trash");

    /** No directory. */
    public static final LongPredicate NONE = _ -> false;
    private static final int NAMES_BEFORE_SEEK = 32;

    public final View view;
    public final long mount;
    public final String mountName;
    private InodeSet trashed;

    public NamespaceReads(View view, long mount, String mountName) {
        this.view = view;
        this.mount = mount;
        this.mountName = mountName;
    }

    /** Returns the batched reads of the view if this node lacks some regions of the mount, and otherwise null. */
    public RemoteReads remote() {
        RemoteReads remote = view.remote();
        return remote != null && remote.isRemote(List.of(Span.ofPrefix(Keys.mountPrefix(mount)))) ? remote : null;
    }

    /** Notes that a path leads from the mount's root to a directory, so that no later check for the trash reads its ancestors. */
    public void reachedFromRoot(long directory) {}

    /** Returns the view in which a table scans the rows of a kind. */
    public View scanned(RowKind kind) {
        return view;
    }

    /** Decodes a stored value; damage is reported with the key it was found under. */
    public static <T> T decoded(byte[] key, byte[] value, Function<byte[], T> decoder) {
        try {
            return decoder.apply(value);
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION) {
                throw e;
            }
            throw new NokvException(FailureCode.CORRUPTION, "row " + Bytes.show(key) + ": " + e.getMessage(), e);
        }
    }

    /** Null when there is no such entry, whatever {@code parent} is. */
    public Found dentry(long parent, FileName name) {
        if (!Inodes.mayBeDirectory(parent)) {
            return null;
        }
        byte[] key = Keys.dentry(mount, parent, name);
        return found(parent, name, key, view.getVersioned(key));
    }

    static Found found(long parent, FileName name, byte[] key, View.Versioned row) {
        return row == null
                ? null
                : new Found(parent, name, decoded(key, row.value(), v -> DentryRecord.decode(v, parent)),
                        row.version());
    }

    /** Null when {@code directory} does not exist or is none. */
    public FoundDirectory directory(long directory) {
        if (!Inodes.mayBeDirectory(directory)) {
            return null;
        }
        byte[] key = Keys.directory(mount, directory);
        View.Versioned row = view.getVersioned(key);
        return row == null
                ? null
                : new FoundDirectory(decoded(key, row.value(), DirectoryState::decode), row.version());
    }

    /** NOT_FOUND when the inode does not exist, NOT_A_DIRECTORY when it is something else. */
    public FoundDirectory requireDirectory(long directory) {
        FoundDirectory found = directory(directory);
        if (found == null) {
            throw notADirectory(directory);
        }
        return found;
    }

    /** The refusal for an inode without S row. */
    NamespaceException notADirectory(long inode) {
        return inode(inode) == null
                ? noInode(inode)
                : new NamespaceException(Reason.NOT_A_DIRECTORY,
                        "inode " + inode + " of mount " + mountName + " is not a directory");
    }

    public NamespaceException noInode(long inode) {
        return new NamespaceException(Reason.NOT_FOUND, "mount " + mountName + " has no inode " + inode);
    }

    public NamespaceException noName(long inode) {
        return new NamespaceException(Reason.NOT_FOUND, "inode " + inode + " of mount " + mountName
                + " has no name, because it is not linked into any directory");
    }

    public NamespaceException noEntry(long parent, FileName name) {
        return new NamespaceException(Reason.NOT_FOUND,
                "directory " + parent + " of mount " + mountName + " has no entry " + name);
    }

    /** Null when the inode does not exist. */
    public FoundInode inode(long inode) {
        if (inode <= 0) {
            return null;
        }
        byte[] key = Keys.inode(mount, inode);
        View.Versioned row = view.getVersioned(key);
        return row == null ? null : new FoundInode(decoded(key, row.value(), InodeRecord::decode), row.version());
    }

    /** The refusal when a lookup found nothing. */
    private NamespaceException missing(long parent, FileName name) {
        return directory(parent) == null ? notADirectory(parent) : noEntry(parent, name);
    }

    public Entry lookup(long parent, FileName name) {
        Found found = dentry(parent, name);
        if (found == null && isTrash(parent, name)) {
            return new Entry(parent, name, getAttr(Inodes.TRASH));
        }
        if (found == null) {
            throw missing(parent, name);
        }
        return entry(found);
    }

    /** Whether the name leads to the trash, given that there is no such entry. */
    boolean isTrash(long parent, FileName name) {
        return parent == Namespace.ROOT_INODE && name.equals(TRASH_NAME) && directory(Inodes.TRASH) != null;
    }

    /** The directories in the trash, which scans of the whole mount pass over. */
    public InodeSet trashed() {
        if (trashed == null || view instanceof Txn) {
            trashed = TrashedDirectories.of(this);
        }
        return trashed;
    }

    /**
     * The directories that a scan leaves out.
     *
     * @param one whether it is of a single directory or inode
     */
    public LongPredicate hidden(boolean one) {
        InodeSet all = one ? null : trashed();
        return one || all.isEmpty() ? NONE : all::contains;
    }

    /** As {@link #hidden}, of a scan of all that has few rows: each is looked at by itself, if that is to be had. */
    public LongPredicate hiddenFromFew() {
        return hidden(false);
    }

    /** Whether the entries of a directory are left out when they are looked up by name. */
    public boolean hides(long directory) {
        return false;
    }

    /** Whether an inode is left out when it is looked up by its number. */
    public boolean hides(long inode, InodeRecord record) {
        return false;
    }

    /** Whether an inode has names in {@code hidden} directories only. */
    public final boolean isHidden(long inode, InodeRecord record, LongPredicate hidden) {
        return switch (record) {
            case InodeRecord.Located at -> hidden.test(at.parent());
            case InodeRecord.Whole whole when whole.home() == 0 -> Inodes.isTrash(inode);
            case InodeRecord.Whole whole -> hidden.test(whole.home())
                    && linkNames(inode, Integer.MAX_VALUE).stream().allMatch(name -> hidden.test(name.parent()));
        };
    }

    public Found requireDentry(long parent, FileName name) {
        Found found = dentry(parent, name);
        if (found == null) {
            throw missing(parent, name);
        }
        return found;
    }

    /** The entry with all its attributes. */
    public Entry entry(Found found) {
        return new Entry(found.parent, found.name, attributes(found));
    }

    public Attributes attributes(Found found) {
        return switch (found.record) {
            case DentryRecord.Embedded e when e.body().isDirectory() ->
                directoryAttributes(e.inode(), e.body(), found.version, requireState(e.inode()));
            case DentryRecord.Embedded e -> fileAttributes(e.inode(), e.body(), found.links(), found.version);
            case DentryRecord.Remote r -> wholeAttributes(r.inode(), requireWhole(r.inode()));
        };
    }

    private FoundDirectory requireState(long directory) {
        FoundDirectory state = directory(directory);
        if (state == null) {
            throw damaged("directory " + directory + " has no state row");
        }
        return state;
    }

    /** The whole I row behind a remote dentry. */
    public FoundInode requireWhole(long inode) {
        FoundInode found = inode(inode);
        if (found == null || !(found.record instanceof InodeRecord.Whole)) {
            throw damaged("a directory entry refers to inode " + inode + ", which has no attributes");
        }
        return found;
    }

    public NokvException damaged(String what) {
        return new NokvException(FailureCode.CORRUPTION, "mount " + mountName + ": " + what);
    }

    static Attributes wholeAttributes(long inode, FoundInode found) {
        InodeRecord.Whole whole = (InodeRecord.Whole) found.record;
        return fileAttributes(inode, whole.body(), whole.links(), found.version);
    }

    public static Attributes fileAttributes(long inode, InodeBody b, long links, long version) {
        return new Attributes(inode, b.type(), b.mode(), b.uid(), b.gid(), links, b.size(), b.rdev(), b.atimeNs(),
                b.mtimeNs(), b.ctimeNs(), b.createdNs(), b.version(version), b.target(), b.facts(), b.creator());
    }

    public static Attributes directoryAttributes(long inode, InodeBody b, long rowVersion, FoundDirectory found) {
        long bodyVersion = b.version(rowVersion);
        DirectoryState s = found.state;
        long version = bodyVersion == 0 || found.version == 0 ? 0 : Math.max(bodyVersion, found.version);
        return new Attributes(inode, b.type(), b.mode(), b.uid(), b.gid(), 2 + s.subdirectories(), b.size(), b.rdev(),
                b.atimeNs(), s.mtimeNs(), s.ctimeNs(), b.createdNs(), version, null, b.facts(), b.creator());
    }

    /** One name of the inode with its attributes; the root's has its own inode as parent and no name, an orphan's neither. */
    public Entry entryOf(long inode) {
        FoundInode found = inode(inode);
        if (found == null) {
            throw noInode(inode);
        }
        return entryOf(inode, found);
    }

    /** Works like {@link #entryOf(long)}, for a caller that has read the inode's row. If that row points to a directory entry, only its parent and name are used. */
    public Entry entryOf(long inode, FoundInode found) {
        return switch (found.record) {
            case InodeRecord.Located at -> {
                Found dentry = dentry(at.parent(), at.name());
                if (dentry == null || dentry.inode() != inode) {
                    throw damaged(
                            "inode " + inode + " has no matching entry " + at.name() + " in directory " + at.parent());
                }
                yield at.parent() == Inodes.ORPHANS ? new Entry(0, null, attributes(dentry)) : entry(dentry);
            }
            case InodeRecord.Whole whole when whole.body().isDirectory() -> new Entry(inode, null,
                    directoryAttributes(inode, whole.body(), found.version, requireState(inode)));
            case InodeRecord.Whole _ -> {
                RowKey.LinkName name = firstName(inode);
                yield new Entry(name == null ? 0 : name.parent(), name == null ? null : name.name(),
                        wholeAttributes(inode, found));
            }
        };
    }

    /** The first name, by parent and name, of a hard-linked inode; null for an orphan. */
    public RowKey.LinkName firstName(long inode) {
        List<RowKey.LinkName> names = linkNames(inode, 1);
        return names.isEmpty() ? null : names.get(0);
    }

    /** At most {@code limit} names of a hard-linked inode, by parent and name. */
    public List<RowKey.LinkName> linkNames(long inode, int limit) {
        byte[] prefix = Keys.linkNames(mount, inode);
        List<RowKey.LinkName> names = new ArrayList<>();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (names.size() < limit && rows.next()) {
                names.add((RowKey.LinkName) RowKey.parse(rows.key()));
            }
        }
        return names;
    }

    public Attributes getAttr(long inode) {
        return entryOf(inode).attributes();
    }

    /** Returns attributes for a permission check: only the inode, type, mode, owner, group and privacy are meaningful. A directory's come from its I row. */
    public Attributes accessAttributes(long inode, FoundInode found) {
        return switch (found.record) {
            case InodeRecord.Located(_, _, InodeRecord.Access access) when access != null -> new Attributes(inode,
                    FileType.DIRECTORY, access.mode(), access.uid(), access.gid(), 0, 0, 0, 0, 0, 0, 0, 0, null,
                    SourceFacts.NONE, access.creator());
            case InodeRecord.Located _ -> getAttr(inode);
            case InodeRecord.Whole _ -> wholeAttributes(inode, found);
        };
    }

    public NamespaceException noXattr(long inode, XattrName name) {
        return new NamespaceException(Reason.XATTR_NOT_FOUND,
                "inode " + inode + " of mount " + mountName + " has no extended attribute " + name);
    }

    /** NOT_FOUND for a missing inode. */
    public byte[] xattr(long inode, XattrName name) {
        byte[] key = inode <= 0 ? null : Keys.xattr(mount, inode, name);
        byte[] row = key == null ? null : view.get(key);
        byte[] value = row == null
                ? null
                : EnforcedAcls.effective(this, name, decoded(key, row, XattrRecord::decode).value(),
                        () -> getAttr(inode));
        if (value == null) {
            throw inode(inode) == null ? noInode(inode) : noXattr(inode, name);
        }
        return value;
    }

    /** By name. NOT_FOUND for a missing inode. */
    public List<Xattr> xattrs(long inode) {
        if (inode(inode) == null) {
            throw noInode(inode);
        }
        List<Xattr> shown = new ArrayList<>();
        for (Xattr stored : storedXattrs(inode)) {
            byte[] value = EnforcedAcls.effective(this, stored.name(), stored.value(), () -> getAttr(inode));
            if (value != null) {
                shown.add(new Xattr(stored.name(), value));
            }
        }
        return shown;
    }

    /** Returns the attributes as they are stored, by name; none if the inode does not exist. */
    public List<Xattr> storedXattrs(long inode) {
        byte[] prefix = Keys.xattrs(mount, inode);
        List<Xattr> found = new ArrayList<>();
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                found.add(new Xattr(((RowKey.Xattr) RowKey.parse(key)).name(),
                        decoded(key, rows.value(), XattrRecord::decode).value()));
            }
        }
        return found;
    }

    /** The parent of a directory; 0 for the root. NOT_FOUND when it does not exist. */
    public long parentOf(long directory) {
        if (Inodes.isRoot(directory)) {
            return 0;
        }
        FoundInode found = inode(directory);
        if (found == null) {
            throw noInode(directory);
        }
        if (found.record instanceof InodeRecord.Located at) {
            return at.parent();
        }
        throw damaged("directory " + directory + " has no parent");
    }

    /** Returns the walks up the tree, which read the parents from this view. */
    public Ancestors ancestors() {
        return Ancestors.of(mountName, this::parentOf);
    }

    /** The root above a directory: that of the mount, or one of what was removed. */
    public long rootOf(long directory) {
        return ancestors().rootOf(directory);
    }

    /** The directories in which the inode has a name. */
    public List<Long> parentsOf(long inode) {
        FoundInode found = Inodes.isRoot(inode) ? null : inode(inode);
        return found == null ? List.of() : parentsOf(inode, found.record);
    }

    List<Long> parentsOf(long inode, InodeRecord record) {
        return record instanceof InodeRecord.Located at
                ? at.parent() == Inodes.ORPHANS ? List.of() : List.of(at.parent())
                : linkParents(inode);
    }

    /** Returns the directories with a name of a hard-linked inode. One seek skips the many names of a directory. */
    private List<Long> linkParents(long inode) {
        byte[] from = Keys.linkNames(mount, inode);
        byte[] end = Bytes.prefixEnd(from);
        List<Long> parents = new ArrayList<>();
        while (true) {
            try (View.Rows rows = view.scan(from, end, false)) {
                for (int repeated = 0; repeated < NAMES_BEFORE_SEEK; repeated++) {
                    if (!rows.next()) {
                        return parents;
                    }
                    long parent = ((RowKey.LinkName) RowKey.parse(rows.key())).parent();
                    if (parents.isEmpty() || parents.getLast() != parent) {
                        parents.add(parent);
                        repeated = 0;
                    }
                }
            }
            from = Keys.linkNamesIn(mount, inode, parents.getLast() + 1);
        }
    }

    /** "/a/b" of one name of the inode. */
    public byte[] pathOf(long inode) {
        List<FileName> names = new ArrayList<>();
        long at = Ancestors.of(mountName, child -> addName(child, names)).rootOf(inode);
        if (at == Inodes.RECLAIMED) {
            throw noInode(inode);
        }
        if (at == Inodes.ORPHANS) {
            throw noName(inode);
        }
        if (at == Inodes.TRASH) {
            names.add(TRASH_NAME);
        }
        ByteWriter path = new ByteWriter(64);
        for (int i = names.size() - 1; i >= 0; i--) {
            path.u8('/').raw(names.get(i).bytes());
        }
        return names.isEmpty() ? new byte[]{'/'} : path.toBytes();
    }

    /** Adds one name of an inode to {@code names}, and returns the directory that has it. A root has neither. */
    private long addName(long inode, List<FileName> names) {
        if (Inodes.isRoot(inode)) {
            return Ancestors.NONE;
        }
        FoundInode found = inode(inode);
        if (found == null) {
            throw noInode(inode);
        }
        if (found.record instanceof InodeRecord.Located located) {
            names.add(located.name());
            return located.parent();
        }
        RowKey.LinkName name = firstName(inode);
        if (name == null) {
            throw noName(inode);
        }
        names.add(name.name());
        return name.parent();
    }
}
