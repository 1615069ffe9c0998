package io.nokv.sql.exec.tree;

import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.exec.bounds.PathRange;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.scan.Source;
import io.nokv.sql.expr.PathGlob;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The rows of SUBTREE, from a {@link NameOrderWalk}: depth first, parents before children, names in order. */
final class SubtreeSource implements Source {
    private final BlockReader reader;
    private final List<BlockConditions.Condition> conditions;
    private final Runnable tick;
    /** Null if no path below the directory is wanted. */
    private final NameOrderWalk<BlockListing> walk;

    /**
     * @param base path of the directory, without a '/' at its end
     * @param maxDepth 0: no limit
     * @param range with {@code glob}, which may be null: the wanted paths from the root of the mount; other entries may be left out
     * @param reader for the columns that the readers of {@link #row} are for
     * @param conditions on some of these columns; entries that fail them may be left out
     */
    SubtreeSource(NamespaceView view, String mount, long directory, String base, int maxDepth, PathRange range,
            PathGlob glob,
            BlockReader reader,
            List<BlockConditions.Condition> conditions, boolean mayStopEarly, Runnable tick) {
        this.conditions = conditions;
        this.tick = tick;
        this.reader = reader;
        Set<Field> needed = EnumSet.copyOf(reader.needed());
        // They say where the way goes on.
        needed.addAll(EnumSet.of(Field.INODE, Field.TYPE));
        BlockListing root = BlockListing.root(
                new BlockListing.Reads(view, mount, needed,
                        view.directoryScans(mount, maxDepth, needed, mayStopEarly), glob, true),
                directory, base, range);
        this.walk = root == null ? null : new NameOrderWalk<>(mount, root, maxDepth);
    }

    @Override
    public Object next() {
        throw new AssertionError("next() is not supported by this source; read its entries as rows");
    }

    @Override
    public Object[] row(TableColumn.Reader[] readers, String ofMount) {
        for (BlockListing at = walk == null ? null : walk.nextEntry(); at != null; at = walk.nextEntry()) {
            if (BlockConditions.allHold(conditions, at.block(), at.index())) {
                return reader.read(ofMount, at.block(), at.index(), at.pathStart(), walk.depth());
            }
            tick.run();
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
