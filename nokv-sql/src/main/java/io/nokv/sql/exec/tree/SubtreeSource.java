package io.nokv.sql.exec.tree;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NamespaceView.TreeEntry;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction.TreeRow;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.PathStart;
import io.nokv.sql.exec.scan.RowReader;
import io.nokv.sql.exec.scan.Source;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * SUBTREE: depth first, parents before children, names in order. It reads the directories on the way down as columns; what lies very
 * deep is walked by the namespace, which keeps less for each level.
 */
final class SubtreeSource implements Source {
    private static final int DEEP = 64;

    private final class Level {
        final PathStart start;
        final Rows<EntryBlock> blocks;
        private EntryBlock block;
        private int at;

        Level(long directory, String prefix) {
            this.start = new PathStart(prefix);
            this.blocks = scans.apply(directory);
        }

        /** Steps to the next entry, which is that before {@link #at}; false at the end. */
        boolean next() {
            if (block == null || at == block.count()) {
                block = blocks.next();
                at = 0;
            }
            at++;
            return block != null;
        }
    }

    private final NamespaceView view;
    private final String mount;
    private final int maxDepth;
    private final BlockReader reader;
    private final List<BlockConditions.Condition> conditions;
    private final Runnable tick;
    private final LongFunction<Rows<EntryBlock>> scans;
    private final Deque<Level> levels = new ArrayDeque<>();
    private Rows<TreeEntry> deep;

    /**
     * @param base path of the directory, without a '/' at its end
     * @param maxDepth 0: no limit
     * @param reader for the columns that the readers of {@link #row} are for
     * @param conditions on some of these columns; entries that fail them may be left out
     */
    SubtreeSource(NamespaceView view, String mount, long directory, String base, int maxDepth, BlockReader reader,
            List<BlockConditions.Condition> conditions, Runnable tick) {
        this.conditions = conditions;
        this.tick = tick;
        this.view = view;
        this.mount = mount;
        this.maxDepth = maxDepth;
        this.reader = reader;
        Set<Field> needed = EnumSet.copyOf(reader.needed());
        // They say where the way goes on.
        needed.addAll(EnumSet.of(Field.INODE, Field.TYPE));
        this.scans = view.directoryScans(mount, maxDepth, needed);
        levels.push(new Level(directory, base + "/"));
    }

    @Override
    public Object next() {
        throw new AssertionError("next() is not supported by this source; read its entries as rows");
    }

    @Override
    public Object[] row(TableColumn.Reader[] readers, String ofMount) {
        while (!levels.isEmpty()) {
            Level level = levels.peek();
            if (deep != null) {
                TreeEntry entry = deep.next();
                if (entry != null) {
                    return RowReader.read(readers, ofMount, new TreeRow(
                            level.start + NameEscapes.escape(entry.path()), DEEP + entry.depth(), entry.entry()));
                }
                deep.close();
                deep = null;
                levels.pop().blocks.close();
                continue;
            }
            if (!level.next()) {
                levels.pop().blocks.close();
                continue;
            }
            int i = level.at - 1;
            Object[] row = BlockConditions.allHold(conditions, level.block, i)
                    ? reader.read(ofMount, level.block, i, level.start, levels.size())
                    : null;
            if (level.block.number(Field.TYPE, i) == FileType.DIRECTORY.code()
                    && (maxDepth == 0 || levels.size() < maxDepth)) {
                enter(level, i);
            }
            if (row != null) {
                return row;
            }
            tick.run();
        }
        return null;
    }

    private void enter(Level above, int i) {
        long directory = above.block.number(Field.INODE, i);
        levels.push(new Level(directory, above.start.with(above.block, i) + "/"));
        if (levels.size() > DEEP) {
            deep = view.walk(mount, directory, maxDepth == 0 ? 0 : maxDepth - DEEP);
        }
    }

    @Override
    public void close() {
        if (deep != null) {
            deep.close();
            deep = null;
        }
        while (!levels.isEmpty()) {
            levels.pop().blocks.close();
        }
    }
}
