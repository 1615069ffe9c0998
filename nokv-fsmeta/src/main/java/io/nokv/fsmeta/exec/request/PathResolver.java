package io.nokv.fsmeta.exec.request;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.PathGuard;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.change.ChangeSet;
import io.nokv.fsmeta.exec.change.PathDependencies;
import io.nokv.fsmeta.exec.read.CachedAncestors;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.inode.InodeRecord;
import org.jspecify.annotations.Nullable;

/** The resolution of the paths of one step, with the user's rights. It records what the commit must verify. Not thread-safe. */
final class PathResolver implements PathWalk.Observer {
    private final ChangeSet changes;
    private final GuardedSteps guarded;
    private final DirectoryCache directories;
    private final NamespaceReads reads;
    private final PathDependencies dependencies;
    private final @Nullable PathGuard guard;
    private final boolean hasIdentity;

    PathResolver(ChangeSet changes, GuardedSteps guarded, DirectoryCache directories, String mount) {
        if (mount == null) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the request must specify a mount");
        }
        Identity identity = CallContext.current().identity();
        this.changes = changes;
        this.guarded = guarded;
        this.directories = directories;
        this.guard = guarded.paths(mount);
        this.reads = changes.shared.mounts.reads(changes.txn, mount);
        this.dependencies = changes.paths();
        this.hasIdentity = identity != null && !identity.isRoot();
    }

    /** Returns the entry of a path, which must exist. */
    Entry entry(EntryPath path) {
        PathWalk walk = PathWalk.of(reads, directories, path);
        return visibleEntry(path, walk, requireReached(path, walk));
    }

    /** Returns the inode of a path, which must exist. */
    long inode(EntryPath path) {
        PathWalk walk = PathWalk.of(reads, directories, path);
        return requireReached(path, walk).inode();
    }

    private PathWalk.Reached requireReached(EntryPath path, PathWalk walk) {
        PathWalk.End end = run(path, walk);
        if (end instanceof PathWalk.Reached reached) {
            dependOnName(reached.entry());
            return reached;
        }
        throw failure(path, walk, end);
    }

    private Entry visibleEntry(EntryPath path, PathWalk walk, PathWalk.Reached reached) {
        if (path.bytes().length > 0) {
            return walk.entry(reached);
        }
        // The guard hides the names of the inode that the user may not see.
        return guarded.run(new Query.GetAttr(reads.mountName, reached.inode()),
                () -> new MutationResult(0, walk.entry(reached), null, false)).entry();
    }

    /**
     * Returns the directory of the last component of a path. The caller's mutation verifies that the directory still exists at the commit.
     *
     * @param parents the attributes of the directories that are created if missing; null to create none
     */
    long parent(EntryPath path, @Nullable NewInode parents) {
        EntryPath parent = path.parent();
        PathWalk walk = PathWalk.of(reads, directories, parent);
        PathWalk.End end = run(parent, walk);
        if (end instanceof PathWalk.Reached reached) {
            return reached.inode();
        }
        if (parents == null || !(end instanceof PathWalk.Missing missing) || missing.rest().isEmpty()) {
            throw failure(path, walk, end);
        }
        long directory = missing.directory();
        for (FileName name : missing.rest()) {
            Mutation create = new Mutation.Create(reads.mountName, directory, name, parents);
            directory = guarded.run(create, () -> changes.applyOfClient(create, false)).entry().inode();
        }
        return directory;
    }

    /**
     * Returns the entry of a path, or null if it is absent or hidden. The commit verifies that the path still has this inode.
     *
     * @param verifiesAbsence false if the caller's mutation inserts the name, or fails without it
     */
    @Nullable
    Entry find(EntryPath path, boolean verifiesAbsence) {
        PathWalk walk = PathWalk.of(reads, directories, path);
        switch (run(path, walk)) {
            case PathWalk.Reached reached -> {
                dependOnName(reached.entry());
                if (reached.entry() == null || reached.entry().isDirectory()) {
                    dependOnInode(reached.inode());
                }
                return reached.entry() == null && reads.inode(reached.inode()) == null
                        ? null
                        : visibleEntry(path, walk, reached);
            }
            case PathWalk.Missing missing -> {
                if (verifiesAbsence) {
                    dependencies.onRow(Keys.dentry(reads.mount, missing.directory(), missing.name()));
                    // An empty directory can be replaced by one that has the name.
                    dependOnInode(missing.directory());
                    if (missing.directory() == Namespace.ROOT_INODE
                            && missing.name().equals(NamespaceReads.TRASH_NAME)) {
                        dependencies.onRow(Keys.inode(reads.mount, Inodes.TRASH));
                    }
                }
            }
            case PathWalk.Blocked(Found entry) -> dependOnName(entry);
            case null -> {}
        }
        return null;
    }

    /** Makes the commit verify all rows whose versions make up that of an inode. */
    void dependOnVersion(long inode) {
        NamespaceReads.FoundInode found = reads.inode(inode);
        dependencies.onRow(found.record() instanceof InodeRecord.Located at
                ? Keys.dentry(reads.mount, at.parent(), at.name())
                : Keys.inode(reads.mount, inode));
        if (reads.directory(inode) != null) {
            dependencies.onRow(Keys.directory(reads.mount, inode));
        }
    }

    private void dependOnName(@Nullable Found entry) {
        if (entry != null && !entry.isDirectory()) {
            dependencies.onRow(Keys.dentry(reads.mount, entry.parent(), entry.name()));
        }
    }

    private void dependOnInode(long inode) {
        if (inode != Namespace.ROOT_INODE) {
            dependencies.onRow(Keys.inode(reads.mount, inode));
        }
    }

    /** Returns null if the walk starts or ends outside the part of the mount that the user sees. */
    private PathWalk.@Nullable End run(EntryPath path, PathWalk walk) {
        if (guard == null) {
            return walk.run(this);
        }
        if (path.start() != 0 && !guard.admitsStart(path.start())) {
            return null;
        }
        PathWalk.End end = walk.run(this);
        return switch (end) {
            case PathWalk.Reached reached -> path.bytes().length == 0 || guard.contains(reached.inode())
                    || guard.reach(walk.entry(reached)) ? end : null;
            case PathWalk.Missing missing -> {
                if (reads.directory(missing.directory()) == null) {
                    yield end;
                }
                if (!guard.contains(missing.directory()) && !guard.reach(reads.entryOf(missing.directory()))) {
                    yield null;
                }
                guard.requireSearch(missing.directory());
                yield end;
            }
            case PathWalk.Blocked _ -> end;
        };
    }

    /** With a guard, a hidden entry and a missing one have the same error. */
    private NamespaceException failure(EntryPath path, PathWalk walk, PathWalk.@Nullable End end) {
        NamespaceException failure = end == null ? null : walk.failure(end);
        return failure == null || (guard != null && failure.reason() == Reason.NOT_FOUND)
                ? new NamespaceException(Reason.NOT_FOUND, "path " + path + " not found in mount " + reads.mountName)
                : failure;
    }

    @Override
    public boolean accepts(long parent, long inode) {
        return guard == null || guard.accepts(parent, inode);
    }

    @Override
    public boolean checksPermissions() {
        return guard != null && guard.checksPermissions();
    }

    @Override
    public void approaching(CachedAncestors ancestors) {
        if (guard instanceof PathWalk.Observer observer) {
            observer.approaching(ancestors);
        }
    }

    @Override
    public void searched(long directory) {
        if (hasIdentity) {
            dependencies.onDirectory(reads.mount, directory);
        }
    }

    @Override
    public void passed(Found entry) {
        if (entry.version() == 0) {
            // This transaction has written the row, which conflicts with every other change of it.
            return;
        }
        if (entry.isDirectory()) {
            dependencies.onDirectory(reads.mount, entry.inode());
        } else {
            dependencies.onSymlink(reads.mount, entry);
        }
    }

    @Override
    public void passedCached(long directory) {
        dependencies.onDirectory(reads.mount, directory);
    }

    @Override
    public void read(byte[] key) {
        dependencies.onRow(key);
    }
}
