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
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A scan of the entries below some directories, one level of the tree at a time. It knows all directories of a level before it reads them. It can
 * therefore check their permissions and read their regions in batches, and it never returns an entry of another directory. Not thread-safe.
 */
public final class LevelScan implements Rows<EntryBlock> {
    /** The scan descends before a level ends once it has found this many subdirectories. That bounds its memory for each level. */
    private static final int MAX_PENDING = 1 << 15;
    private static final long DIRECTORY = FileType.DIRECTORY.code();

    private final NamespaceView view;
    private final String mount;
    private final Set<Field> fields = EnumSet.of(Field.INODE, Field.TYPE);
    private final UnaryOperator<long[]> filter;
    /** One root may be below another, and is then not entered a second time. */
    private final InodeSet roots = new InodeSet();
    /** The unfinished levels, the deepest first. */
    private final Deque<Rows<EntryBlock>> levels = new ArrayDeque<>();
    /** The directories of the next level. */
    private final NumberOrderWalk pending;

    /** @param filter returns those of some ascending directories that the scan may enter, in the same order */
    public LevelScan(NamespaceView view, String mount, Collection<Long> roots, Set<Field> fields,
            UnaryOperator<long[]> filter) {
        this.view = view;
        this.mount = mount;
        this.fields.addAll(fields);
        this.filter = filter;
        this.pending = new NumberOrderWalk(mount);
        for (long root : roots) {
            if (root > 0 && this.roots.add(root)) {
                pending.add(root);
            }
        }
    }

    @Override
    public @Nullable EntryBlock next() {
        while (true) {
            if (pending.size() >= (levels.isEmpty() ? 1 : MAX_PENDING)) {
                levels.push(view.scanDirectories(mount, filter.apply(pending.takeAhead()), fields));
            }
            if (levels.isEmpty()) {
                return null;
            }
            EntryBlock block = levels.element().next();
            if (block != null) {
                addSubdirectories(block);
                return block;
            }
            levels.pop().close();
        }
    }

    private void addSubdirectories(EntryBlock block) {
        long[] types = block.numbers(Field.TYPE);
        for (int i = 0, count = block.count(); i < count; i++) {
            if (types[i] == DIRECTORY) {
                long directory = block.number(Field.INODE, i);
                if (!roots.contains(directory)) {
                    pending.add(directory);
                }
            }
        }
    }

    @Override
    public void close() {
        pending.takeAhead();
        levels.forEach(Rows::close);
        levels.clear();
    }
}
