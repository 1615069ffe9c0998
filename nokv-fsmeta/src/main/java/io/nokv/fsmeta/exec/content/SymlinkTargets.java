package io.nokv.fsmeta.exec.content;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.DirectoryCache;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PathWalk;
import io.nokv.fsmeta.exec.read.SubtreeEntries;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.stream.LongStream;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.record.blob.HorizonRecord;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The search for the inodes outside a pinned tree to which its symlinks lead, with everything below them. The result is the same for all users. Thread-safe. */
public final class SymlinkTargets {
    /** A tree with more targets holds every blob of its version. This bounds the memory for one tree. */
    private static final int MAX_HELD_TARGETS = 100_000;
    private static final long MAX_CACHE_BYTES = 32 << 20;
    private static final long KEY_BYTES = 64;

    private record Tree(long mount, long version) {}

    private final TxnRunner runner;
    private final Horizons horizons;
    private final DirectoryCache directories;
    /** The sorted targets, or nothing if any inode may be one. */
    private final BoundedCache<Tree, Optional<long[]>> held = new BoundedCache<>(MAX_CACHE_BYTES,
            (_, inodes) -> KEY_BYTES + (long) Long.BYTES * inodes.map(all -> all.length).orElse(0));

    public SymlinkTargets(TxnRunner runner, Horizons horizons, DirectoryCache directories) {
        this.runner = runner;
        this.horizons = horizons;
        this.directories = directories;
    }

    /** Returns the test for the files that the tree at one of the {@link HorizonRecord#linked} versions holds outside itself, or null if there are none. */
    @Nullable
    LongPredicate heldBy(Mounts.Registered mount, HorizonRecord kept, long version) {
        long root = Objects.requireNonNull(kept.trees().get(version));
        if (root == HorizonRecord.WHOLE_MOUNT) {
            return null;
        }
        long[] inodes = held.get(new Tree(mount.mount(), version), _ -> {
            try {
                return find(mount.mount(), mount.name(), version, root, MAX_HELD_TARGETS);
            } catch (NokvException | NamespaceException e) {
                // The hold of a backup keeps the blobs of a retired snapshot, but not its rows.
                NamespaceException failure = e instanceof NokvException stored
                        ? NamespaceException.of(stored)
                        : (NamespaceException) e;
                if (failure.reason() != Reason.VERSION_TOO_OLD) {
                    throw e;
                }
                return Optional.empty();
            }
        }).orElse(null);
        if (inodes == null) {
            return _ -> true;
        }
        return inodes.length == 0 ? null : inode -> Arrays.binarySearch(inodes, inode) >= 0;
    }

    /** Walks a tree, and returns its sorted targets, or nothing if there are more than {@code limit}. */
    Optional<long[]> find(long mount, String mountName, long version, long root, int limit) {
        NamespaceReads reads = new NamespaceReads(runner.viewAt(version), mount, mountName);
        PinnedTree tree = horizons.tree(mount, mountName, version, root);
        return CallContext.of(null).call(() -> {
            LongStream.Builder found = LongStream.builder();
            int count = 0;
            Set<Long> walked = new HashSet<>(Set.of(root));
            Deque<Long> pending = new ArrayDeque<>(walked);
            while (!pending.isEmpty()) {
                long directory = pending.pop();
                try (SubtreeEntries entries = new SubtreeEntries(reads, directory, 0)) {
                    for (TreeEntry next = entries.next(); next != null; next = entries.next()) {
                        Entry entry = next.entry();
                        Entry target = entry.attributes().type() == FileType.SYMLINK ? follow(reads, entry) : null;
                        if (directory != root) {
                            found.add(entry.inode());
                            count++;
                        }
                        if (target != null && !tree.contains(target.inode())) {
                            found.add(target.inode());
                            count++;
                            if (target.attributes().isDirectory() && walked.add(target.inode())) {
                                pending.push(target.inode());
                            }
                        }
                        if (count > limit) {
                            return Optional.empty();
                        }
                    }
                }
            }
            return Optional.of(found.build().sorted().toArray());
        });
    }

    private @Nullable Entry follow(NamespaceReads reads, Entry link) {
        try {
            return PathWalk.lookup(reads, directories,
                    EntryPath.below(link.parent(), link.name().bytes()).with(EntryPath.Symlinks.ALL), (_, _) -> true);
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case NOT_FOUND, NOT_A_DIRECTORY, TOO_MANY_SYMLINKS, NAME_TOO_LONG, PATH_TOO_LONG -> null;
                default -> throw e;
            };
        }
    }
}
