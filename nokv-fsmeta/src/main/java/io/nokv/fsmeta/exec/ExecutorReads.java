package io.nokv.fsmeta.exec;

import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.DiskUsage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryKey;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.PrivateEntries;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.api.XattrPage;
import io.nokv.fsmeta.api.XattrValues;
import io.nokv.fsmeta.exec.change.ClosedVersions;
import io.nokv.fsmeta.exec.read.DirectoryListing;
import io.nokv.fsmeta.exec.read.EntryBatch;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.exec.read.TreeListing;
import io.nokv.fsmeta.exec.read.XattrListing;
import io.nokv.fsmeta.txn.History;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The reads of entries, and the watches, of a {@link NamespaceExecutor}. */
interface ExecutorReads extends ExecutorCalls {
    @Override
    default long readVersion() {
        return gate().call(() -> parts().reads.latestVersion());
    }

    @Override
    default long safePoint() {
        return gate().call(parts().runner.history()::safePoint);
    }

    @Override
    default Entry lookup(String mount, long parent, FileName name, long version) {
        return gate().read(mount, version, reads -> {
            Permissions.ofCall(reads, parent, Permissions.SEARCH);
            return reads.lookup(parent, name);
        });
    }

    @Override
    default Entry lookupPath(String mount, byte[] path, boolean followLast, long version) {
        return gate().read(mount, version,
                reads -> PathWalk.lookup(reads, parts().viewSources.directories(), path, followLast));
    }

    @Override
    default Stat stat(String mount, EntryPath path, long version) {
        return gate().read(mount, version, reads -> PathWalk.stat(reads, parts().viewSources.directories(), path));
    }

    @Override
    default Attributes getAttr(String mount, long inode, long version) {
        return gate().read(mount, version, reads -> reads.getAttr(inode));
    }

    @Override
    default Entry lookupInode(String mount, long inode, long version) {
        return gate().read(mount, version, reads -> reads.entryOf(inode));
    }

    @Override
    default byte[] getXattr(String mount, long inode, XattrName name, long version) {
        return gate().read(mount, version, reads -> {
            Permissions.ofXattr(reads, inode, name);
            return reads.xattr(inode, name);
        });
    }

    @Override
    default List<Xattr> listXattrs(String mount, long inode, long version) {
        return gate().read(mount, version, reads -> XattrListing.of(reads, inode));
    }

    @Override
    default List<List<Xattr>> batchListXattrs(String mount, List<Long> inodes, long version) {
        checkBatch(inodes.size());
        return gate().read(mount, version, reads -> XattrListing.ofAll(reads, inodes));
    }

    @Override
    default List<Entry> batchLookup(String mount, long parent, List<FileName> names, long version) {
        checkBatch(names.size());
        List<EntryKey> keys = new ArrayList<>(names.size());
        for (FileName name : names) {
            keys.add(new EntryKey(parent, name));
        }
        return gate().read(mount, version, reads -> {
            Permissions.ofCall(reads, parent, Permissions.SEARCH);
            return EntryBatch.entries(reads, EntryBatch.dentries(reads, keys));
        });
    }

    @Override
    default List<Attributes> batchGetAttr(String mount, List<Long> inodes, long version) {
        checkBatch(inodes.size());
        return gate().read(mount, version, reads -> EntryBatch.attributes(reads, inodes));
    }

    @Override
    default NamePage readDir(String mount, long directory, FileName after, int limit, long version) {
        return gate().read(mount, version, reads -> {
            Permissions.ofCall(reads, directory, Permissions.READ);
            return DirectoryListing.names(reads, directory, after, limit);
        });
    }

    @Override
    default DirPage readDirPlus(String mount, long directory, FileName after, int limit, long version) {
        return gate().read(mount, version, reads -> {
            Permissions.ofCall(reads, directory, Permissions.READ | Permissions.SEARCH);
            return DirectoryListing.entries(reads, directory, after, limit);
        });
    }

    @Override
    default List<DirPage> batchReadDir(String mount, List<Long> directories, int limit, long version) {
        checkBatch(directories.size());
        return gate().read(mount, version, reads -> {
            directories
                    .forEach(directory -> Permissions.ofCall(reads, directory, Permissions.READ | Permissions.SEARCH));
            return DirectoryListing.pages(reads, directories, limit);
        });
    }

    @Override
    default TreePage listSubtree(String mount, long directory, TreeRange range, List<XattrName> xattrs, int limit,
            long version) {
        Permissions.notForIdentities("listing a whole tree");
        return gate().read(mount, version,
                reads -> TreeListing.page(reads, directory, range, xattrs, limit, Principals.NO_ID));
    }

    @Override
    default DiskUsage du(String mount, long directory, long version) {
        Permissions.notForIdentities("summing the usage of a whole tree");
        try (NamespaceView view = view(version)) {
            return view.du(mount, directory, () -> {});
        }
    }

    @Override
    default DiskUsage chargedUsage(String mount, long directory, long version) {
        Permissions.notForIdentities("summing the usage of a whole tree");
        try (ExecutorView view = view(version)) {
            return view.chargedUsage(mount, directory);
        }
    }

    @Override
    default ExecutorView view(long version) {
        return gate().call(() -> {
            View view = parts().viewAt(version);
            History.Retention retention = parts().runner.history().retain(view.version(), "view");
            return new ExecutorView(parts().viewSources, view, retention);
        });
    }

    @Override
    default XattrPage findByXattr(String mount, XattrName attribute, XattrValues values, byte[] after, int limit,
            long version) {
        Permissions.notForIdentities("finding inodes by an attribute");
        try (ExecutorView view = view(version)) {
            return view.findXattrs(mount, attribute, values, after, limit);
        }
    }

    @Override
    default Watch watch(String mount, long directory, long cursor, int windowEvents) {
        Watches.checkWindow(cursor, windowEvents);
        return gate().change(() -> parts().watches.ofDirectory(mount, directory, cursor, windowEvents));
    }

    @Override
    default Watch watchSubtree(String mount, long directory, long cursor) {
        Watches.checkCursor(cursor);
        return gate().change(() -> parts().watches.ofSubtree(mount, directory, cursor, false));
    }

    @Override
    default Watch watchSubtreeWithLabels(String mount, long directory, long cursor) {
        Watches.checkCursor(cursor);
        return gate().change(() -> parts().watches.ofSubtree(mount, directory, cursor, true));
    }

    private static void checkBatch(int size) {
        if (size > Namespace.MAX_PAGE) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "batch of " + size + " items exceeds the limit of " + Namespace.MAX_PAGE + "; split the batch");
        }
    }

    @Override
    default PrivateEntries privateEntries(String mount) {
        try {
            return parts().mounts.privateEntries(mount);
        } catch (NokvException e) {
            throw NamespaceException.of(e);
        }
    }

    @Override
    default boolean sharesHistory(String mount) {
        return gate().call(() -> parts().mounts.sharesHistory(mount));
    }

    @Override
    default Predicate<Attributes> closedFiles(String mount, long version, long login) {
        ClosedVersions closed = gate().call(() -> {
            View latest = parts().runner.latest();
            return new ClosedVersions(latest, parts().horizons, mount, parts().mounts.number(latest, mount), version);
        });
        return state -> gate().call(() -> closed.excludes(login, state));
    }
}
