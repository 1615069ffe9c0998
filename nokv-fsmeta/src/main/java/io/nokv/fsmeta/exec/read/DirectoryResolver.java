package io.nokv.fsmeta.exec.read;

import io.nokv.fsmeta.api.DirectoryPath;
import io.nokv.fsmeta.api.DirectoryPath.Resolved;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.exec.read.NamespaceReads.Found;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The resolution of many paths of directories through the {@link DirectoryCache}. Each round takes what is cached, filters these directories, and
 * reads one more name of all unfinished paths in one batch. A cached directory may have been removed, so a path fails only at a directory whose
 * existence is proven. Not thread-safe.
 */
public final class DirectoryResolver {
    private final NamespaceReads reads;
    private final NamespaceReads withoutTrash;
    private final DirectoryCache cache;
    private final boolean verifies;
    private final @Nullable UnaryOperator<long[]> filter;
    private final boolean mayMissRemovals;
    /** The keys of the current round, with their indexes. */
    private final Map<ByteBuffer, Integer> keys = new LinkedHashMap<>();

    /** The progress of one path. */
    private static final class Walk {
        final List<FileName> names;
        /** The start, followed by the directories of the first {@link #depth} names. */
        final long[] chain;
        final boolean isOutsideTrash;
        boolean usesCache;
        int depth;
        /** The depth up to which the directories are known to exist. */
        int proven;
        /** The number of directories in the chain that the filter has accepted. */
        int accepted;
        /** The indexes of the next name's row and of the current directory's inode row among the keys of the round, or -1. */
        int entryRow;
        int inodeRow;
        Resolved result = Resolved.ABSENT;

        Walk(DirectoryPath path, boolean isOutsideTrash) {
            this.names = path.names();
            this.chain = new long[names.size() + 1];
            this.chain[0] = path.start();
            this.isOutsideTrash = isOutsideTrash;
            this.usesCache = isOutsideTrash;
        }

        boolean isRejected() {
            return accepted <= depth;
        }
    }

    /**
     * Creates a resolver with the parameters of {@link io.nokv.fsmeta.api.NamespaceView#resolveDirectories}.
     *
     * @param withoutTrash reads of the same state that hide the trash
     */
    public DirectoryResolver(NamespaceReads reads, NamespaceReads withoutTrash, DirectoryCache cache, boolean verifies,
            @Nullable UnaryOperator<long[]> filter) {
        this.reads = reads;
        this.withoutTrash = withoutTrash;
        this.cache = cache;
        this.verifies = verifies;
        this.filter = filter;
        this.mayMissRemovals = cache.mayMissRemovals(reads);
    }

    /** Returns the result of each path. */
    public List<Resolved> resolve(List<DirectoryPath> paths) {
        List<Walk> all = new ArrayList<>(paths.size());
        List<Walk> open = new ArrayList<>(paths.size());
        for (DirectoryPath path : paths) {
            long start = path.start();
            boolean isPossible = Inodes.mayBeDirectory(start);
            all.add(new Walk(path, start == Namespace.ROOT_INODE
                    || (isPossible && !Inodes.isTrash(start) && !withoutTrash.hides(start))));
            if (isPossible && (all.getLast().isOutsideTrash || !reads.hides(start))) {
                open.add(all.getLast());
            }
        }
        while (!open.isEmpty()) {
            open = round(open);
        }
        List<Resolved> results = new ArrayList<>(all.size());
        all.forEach(walk -> results.add(walk.result));
        return results;
    }

    /** Advances some walks, and returns those that have not ended. */
    private List<Walk> round(List<Walk> walks) {
        walks.forEach(this::takeCached);
        applyFilter(walks);
        keys.clear();
        for (Walk walk : walks) {
            boolean goesOn = !walk.isRejected() && walk.depth < walk.names.size();
            walk.entryRow = goesOn ? want(nextKey(walk)) : -1;
            walk.inodeRow = walk.depth > walk.proven && (goesOn || walk.isRejected() || verifies)
                    ? want(Keys.inode(reads.mount, walk.chain[walk.depth]))
                    : -1;
        }
        List<View.Versioned> rows = keys.isEmpty()
                ? List.of()
                : reads.view.multiGetVersioned(keys.keySet().stream().map(ByteBuffer::array).toList());
        List<Walk> open = new ArrayList<>();
        for (Walk walk : walks) {
            if (advance(walk, rows)) {
                open.add(walk);
            }
        }
        return open;
    }

    private void takeCached(Walk walk) {
        while (walk.usesCache && walk.depth < walk.names.size()) {
            long next = cache.get(reads, walk.chain[walk.depth], walk.names.get(walk.depth).bytes());
            if (next == 0) {
                break;
            }
            walk.chain[++walk.depth] = next;
        }
        walk.proven = mayMissRemovals ? walk.proven : walk.depth;
    }

    /** Moves each walk back to its first directory that the filter rejects. */
    private void applyFilter(List<Walk> walks) {
        long[] permitted = filter == null
                ? null
                : filter.apply(walks.stream()
                        .flatMapToLong(walk -> LongStream.of(walk.chain).limit(walk.depth + 1L).skip(walk.accepted))
                        .sorted().distinct().toArray());
        for (Walk walk : walks) {
            while (walk.isRejected()
                    && (permitted == null || Arrays.binarySearch(permitted, walk.chain[walk.accepted]) >= 0)) {
                walk.accepted++;
            }
            walk.depth = Math.min(walk.depth, walk.accepted);
        }
    }

    private byte[] nextKey(Walk walk) {
        return Keys.dentry(reads.mount, walk.chain[walk.depth], walk.names.get(walk.depth));
    }

    private int want(byte[] key) {
        Integer known = keys.putIfAbsent(ByteBuffer.wrap(key), keys.size());
        return known == null ? keys.size() - 1 : known;
    }

    /** Applies the rows of a round to a walk, and returns whether it needs another round. */
    private boolean advance(Walk walk, List<View.Versioned> rows) {
        long directory = walk.chain[walk.depth];
        if (walk.inodeRow >= 0 && rows.get(walk.inodeRow) == null) {
            walk.depth--;
            cache.putHint(reads.mount, walk.chain[walk.depth], walk.names.get(walk.depth).bytes(), 0);
            walk.accepted = walk.depth + 1;
            walk.usesCache = false;
            return true;
        }
        if (walk.entryRow < 0) {
            if (!walk.isRejected()) {
                walk.result = new Resolved(directory, walk.inodeRow >= 0 || walk.depth <= walk.proven);
                if (walk.isOutsideTrash) {
                    reads.reachedFromRoot(directory);
                }
            }
            return false;
        }
        Found found = NamespaceReads.found(directory, walk.names.get(walk.depth), nextKey(walk),
                rows.get(walk.entryRow));
        if (found == null || !found.isDirectory()) {
            return false;
        }
        cache.offer(reads.mount, found, reads.view.version(), walk.isOutsideTrash);
        walk.chain[++walk.depth] = found.inode();
        walk.proven = walk.depth;
        return true;
    }
}
