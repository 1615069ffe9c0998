package io.nokv.sql.exec.tree;

import io.nokv.base.tree.PathOrderWalk;
import io.nokv.base.tree.TreeWalk.Step;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.EntryRange;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.expr.PathGlob;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rows of {@code files} below one directory and within a range of paths, from a {@link PathOrderWalk}. */
final class FileWalk implements Rows<FileRow> {
    /**
     * The parts of a walk's request that are the same in all directories.
     *
     * @param fields the attributes that the entries need, including the inode number and the type

     * @param glob null to enter all directories
     * @param mayStopEarly whether the statement has a limit
     */
    record Options(Set<Field> fields, FileColumns.Lookups lookups, Filter filter, @Nullable PathGlob glob,
            long maxDepth, boolean mayStopEarly) {}

    /** A test of entries before their paths are built. The walk enters directories whether or not they pass. */
    interface Filter {
        /** Tests the current entry of a listing. */
        boolean accepts(BlockListing listing);

        /** Returns whether {@link FileWalk#next} should return null now, because the caller has got the remaining rows in another way. */
        default boolean ends() {
            return false;
        }
    }

    private final Options options;
    private final Runnable tick;
    /** Null if no path below the directory is wanted. */
    private final @Nullable PathOrderWalk<BlockListing> walk;

    /** @param base the path of the directory; empty for the root */
    FileWalk(NamespaceView view, String mount, long directory, String base, PathRange range, Options options,
            Runnable tick) {
        this.options = options;
        this.tick = tick;
        int depth = Math.clamp(options.maxDepth - FileRow.depth(base), 0, Integer.MAX_VALUE);
        BlockListing root = BlockListing.root(
                new BlockListing.Reads(view, mount, options.fields,
                        view.directoryScans(mount, depth, options.fields, options.mayStopEarly), options.glob, false),
                directory, base, range);
        this.walk = root == null || depth == 0 ? null : new PathOrderWalk<>(mount, root, depth);
    }

    @Override
    public @Nullable FileRow next() {
        while (walk != null && !walk.isDone() && !options.filter.ends()) {
            tick.run();
            if (walk.next() != Step.ENTRY) {
                continue;
            }
            BlockListing listing = walk.listing();
            EntryBlock block = listing.block();
            int i = listing.index();
            if (options.filter.accepts(listing)) {
                return new FileRow(
                        listing.path() + NameEscapes.escape(block.names(), block.nameFrom(i), block.nameTo(i)),
                        listing.entry(options.lookups), null);
            }
        }
        return null;
    }

    @Override
    public void close() {
        if (walk != null) {
            walk.close();
        }
    }
}
