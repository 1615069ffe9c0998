package io.nokv.fsmeta.exec.read;

import io.nokv.base.tree.NumberOrderWalk;
import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.support.InodeSet;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A scan of the entries below some directories, one level of the tree at a time. It knows all directories of a level before it reads them. It can
 * therefore check their permissions and read their regions in batches, and it never returns an entry of another directory. Not thread-safe.
 *
 * @param <T> the parts of a level: blocks of entries, or results that regions have computed from them
 */
public final class LevelScan<T> implements Rows<T> {
    /** The scan descends before a level ends once it has found this many subdirectories. That bounds its memory for each level. */
    public static final int MAX_PENDING = 1 << 15;
    private static final long DIRECTORY = FileType.DIRECTORY.code();

    /** The source of the parts of one level. */
    public interface Reader<T> {
        /**
         * Opens the parts of some ascending directories.
         *
         * @param subdirectories receives the subdirectories of each part before the next part is requested
         */
        Rows<T> open(long[] directories, LongConsumer subdirectories);
    }

    private final Reader<T> reader;
    private final UnaryOperator<long[]> filter;
    /** One root may be below another, and is then not entered a second time. */
    private final InodeSet roots = new InodeSet();
    /** The unfinished levels, the deepest first. */
    private final Deque<Rows<T>> levels = new ArrayDeque<>();
    /** The directories of the next level. */
    private final NumberOrderWalk pending;

    /** @param filter returns those of some ascending directories that the scan may enter, in the same order */
    public LevelScan(String mount, Collection<Long> roots, UnaryOperator<long[]> filter, Reader<T> reader) {
        this.reader = reader;
        this.filter = filter;
        this.pending = new NumberOrderWalk(mount);
        for (long root : roots) {
            if (root > 0 && this.roots.add(root)) {
                pending.add(root);
            }
        }
    }

    /** Returns a scan that reads the entries through a view. */
    public static Rows<EntryBlock> ofBlocks(NamespaceView view, String mount, Collection<Long> roots, Set<Field> fields,
            UnaryOperator<long[]> filter) {
        Set<Field> read = EnumSet.of(Field.INODE, Field.TYPE);
        read.addAll(fields);
        return new LevelScan<>(mount, roots, filter, (directories, subdirectories) -> new Rows<>() {
            private final Rows<EntryBlock> blocks = view.scanDirectories(mount, directories, read);

            @Override
            public @Nullable EntryBlock next() {
                EntryBlock block = blocks.next();
                if (block != null) {
                    forEachSubdirectory(block, subdirectories);
                }
                return block;
            }

            @Override
            public void close() {
                blocks.close();
            }
        });
    }

    /** Passes the directories among the entries of a block, which must have their inodes and types, to {@code action}. */
    public static void forEachSubdirectory(EntryBlock block, LongConsumer action) {
        long[] types = block.numbers(Field.TYPE);
        for (int i = 0, count = block.count(); i < count; i++) {
            if (types[i] == DIRECTORY) {
                action.accept(block.number(Field.INODE, i));
            }
        }
    }

    @Override
    public @Nullable T next() {
        while (true) {
            if (pending.size() >= (levels.isEmpty() ? 1 : MAX_PENDING)) {
                levels.push(reader.open(filter.apply(pending.takeAhead()), this::add));
            }
            if (levels.isEmpty()) {
                return null;
            }
            T part = levels.element().next();
            if (part != null) {
                return part;
            }
            levels.pop().close();
        }
    }

    private void add(long directory) {
        if (!roots.contains(directory)) {
            pending.add(directory);
        }
    }

    @Override
    public void close() {
        pending.takeAhead();
        levels.forEach(Rows::close);
        levels.clear();
    }
}
