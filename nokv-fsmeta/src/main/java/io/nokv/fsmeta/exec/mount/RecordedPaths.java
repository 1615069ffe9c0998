package io.nokv.fsmeta.exec.mount;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.inode.InodeRecord;
import io.nokv.fsmeta.record.inode.PathRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The {@link PathRecord}s of one kind of object in one mount. They identify an object by path after its directory was removed. Each method writes
 * in the transaction that changes the object itself.
 */
public record RecordedPaths(NamespaceReads reads, OwnedKind kind) {
    /** The number of ended objects of one kind that {@link #prune} keeps. */
    private static final int MAX_ENDED = 1_000;
    private static final int MAX_PATH_CHARS = 4_096;

    private byte[] key(long directory, String name) {
        return PathRecord.key(reads.mount, kind.name(), directory, name);
    }

    /** Returns whether an object on this directory or quota scope can be detached. */
    public static boolean isRemovable(long directory) {
        return directory != Namespace.ROOT_INODE && !QuotaScope.isOwner(directory);
    }

    /** Records the path of a directory on which an object is set. {@code name} is the grantee, or empty. */
    public void attach(Txn txn, long directory, String name) {
        if (isRemovable(directory)) {
            txn.put(key(directory, name), new PathRecord(lastPath(directory), "", "").encode());
        }
    }

    /** Deletes the record of an object that a user has removed. */
    public static void delete(Txn txn, long mount, OwnedKind kind, long directory, String name) {
        byte[] key = PathRecord.key(mount, kind.name(), directory, name);
        if (isRemovable(directory) && txn.get(key) != null) {
            txn.delete(key);
        }
    }

    /** Records an object whose own row is deleted because its directory was removed. */
    public void end(Txn txn, long directory, String details) {
        txn.put(key(directory, ""),
                new PathRecord(find(directory, "").attachedAt(), lastPath(directory), details).encode());
    }

    /** Deletes the records of ended objects that a new one on {@code directory} supersedes, and those beyond the limit. */
    public void prune(Txn txn, long directory) {
        if (!isRemovable(directory)) {
            return;
        }
        String path = lastPath(directory);
        int kept = 0;
        for (Map.Entry<Long, PathRecord> row : ended().reversed().entrySet()) {
            boolean isSuperseded = !path.isEmpty()
                    && (path.equals(row.getValue().attachedAt()) || path.equals(row.getValue().removedFrom()));
            if (isSuperseded || ++kept > MAX_ENDED) {
                txn.delete(key(row.getKey(), ""));
            }
        }
    }

    /** Returns the records of the objects that have no row of their own any more, by directory. */
    public SortedMap<Long, PathRecord> ended() {
        SortedMap<Long, PathRecord> ended = new TreeMap<>();
        PrefixScan.forEach(reads.view, PathRecord.prefix(reads.mount, kind.name()), (key, value) -> {
            PathRecord record = NamespaceReads.decoded(key, value, PathRecord::decode);
            if (!record.details().isEmpty()) {
                ended.put(((RowKey.RecordedPath) RowKey.parse(key)).directory(), record);
            }
        });
        return ended;
    }

    private PathRecord find(long directory, String name) {
        byte[] key = key(directory, name);
        byte[] value = reads.view.get(key);
        return value == null ? PathRecord.UNKNOWN : NamespaceReads.decoded(key, value, PathRecord::decode);
    }

    /** Returns the known paths of an object's directory, latest first. */
    public List<String> paths(long directory, String name) {
        PathRecord record = find(directory, name);
        return Stream.of(lastPath(directory), record.removedFrom(), record.attachedAt()).filter(path -> !path.isEmpty())
                .distinct().toList();
    }

    /** Returns the path of a directory, or the path that it had before it moved to the trash. It is empty if unknown or too long. */
    private String lastPath(long directory) {
        StringBuilder path = new StringBuilder();
        long at = directory;
        while (at != Namespace.ROOT_INODE) {
            NamespaceReads.FoundInode found = reads.inode(at);
            if (found == null || !(found.record() instanceof InodeRecord.Located located)
                    || path.length() > MAX_PATH_CHARS) {
                return "";
            }
            if (located.parent() == Inodes.TRASH || located.parent() == Inodes.RECLAIMED) {
                return reads.storedXattrs(at).stream().filter(xattr -> xattr.name().equals(Namespace.REMOVED_FROM))
                        .map(xattr -> NameEscapes.escape(xattr.value()))
                        .map(parent -> (parent.equals("/") ? "" : parent) + path)
                        .filter(whole -> !path.isEmpty() && whole.length() <= MAX_PATH_CHARS).findAny().orElse("");
            }
            path.insert(0, "/" + located.name().escaped());
            at = located.parent();
        }
        return path.toString();
    }

    /** Returns the directory at a path without symlinks, or 0. */
    public static long directoryAt(NamespaceReads reads, String path) {
        List<FileName> names;
        try {
            names = Stream.of(path.substring(1).split("/", -1)).map(FileName::ofEscaped).toList();
        } catch (NamespaceException _) {
            // Earlier releases let users write any text as the origin of a removed tree.
            return 0;
        }
        long at = Namespace.ROOT_INODE;
        for (FileName name : names) {
            NamespaceReads.Found found = reads.dentry(at, name);
            if (found == null || !found.isDirectory()) {
                return 0;
            }
            at = found.inode();
        }
        return at;
    }
}
