package io.nokv.sql.exec.scan;

import io.nokv.fsmeta.api.EntryBlock;
import io.nokv.fsmeta.api.EntryBlock.Field;
import io.nokv.sql.catalog.FileRow;
import io.nokv.sql.exec.bounds.WalkBounds;
import io.nokv.sql.exec.column.BlockConditions;
import io.nokv.sql.exec.column.BlockConditions.Condition;
import io.nokv.sql.exec.column.BlockReader;
import io.nokv.sql.exec.column.PathStart;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * All conditions of a scan of {@code files}, in a form that may read the path and the depth of an entry.
 *
 * @param bounds those of the walk with the same conditions
 * @param cheap the conditions that need no row, and cannot fail on one
 * @param rest the conjunction of the others, over the rows of {@code reader}
 * @param exactPrefix returns the prefix that replaces the conditions on paths in an execution, or null if there is none. Null if there is never one
 */
public record PathConditions(WalkBounds bounds, List<Condition> cheap, BlockReader reader, Expr rest,
        @Nullable Expr exactPrefix) {
    /** Returns these conditions for the executions in which {@code prefix} returns null. */
    public PathConditions unless(Expr prefix) {
        return new PathConditions(bounds, cheap, reader, rest, prefix);
    }

    boolean areNeeded(Frame frame) {
        return exactPrefix == null || exactPrefix.eval(null, frame) == null;
    }

    /**
     * Returns the conditions for one execution and one thread.
     *
     * @param directories returns the path of a directory with a final slash
     */
    public List<Condition> bind(Frame frame, String mount, LongFunction<String> directories) {
        List<Condition> all = new ArrayList<>(BlockConditions.bind(cheap, frame, mount));
        all.add(new Condition() {
            private long directory;
            private @Nullable PathStart start;
            private int depth;

            @Override
            public boolean holds(EntryBlock block, int i) {
                frame.tick();
                if (start == null || block.number(Field.PARENT, i) != directory) {
                    directory = block.number(Field.PARENT, i);
                    String path = directories.apply(directory);
                    start = new PathStart(path);
                    depth = FileRow.depth(path);
                }
                return rest.holds(reader.read(mount, block, i, start, depth), frame);
            }

            @Override
            public Set<Field> needed() {
                return reader.needed();
            }
        });
        return all;
    }
}
