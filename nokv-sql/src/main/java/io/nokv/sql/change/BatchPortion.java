package io.nokv.sql.change;

import io.nokv.fsmeta.api.FileType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.parse.BatchRewriter;
import io.nokv.sql.parse.Change;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rows of a batch that run as {@linkplain BatchRewriter one statement}. It gives them their order, and records the count of each. Used by one thread. */
public final class BatchPortion {
    private final int size;
    private long[] counts = {};
    /** The position in the batch of each row that the change receives. */
    private final List<Integer> positions = new ArrayList<>();

    public BatchPortion(int size) {
        this.size = size;
    }

    /** Returns a query that runs with this portion. */
    public Operator attachedTo(Operator query) {
        return execution -> {
            execution.memos().stateOf(BatchPortion.class, () -> this);
            return query.open(execution);
        };
    }

    /** Returns the counts of the rows that have run. They are the first ones, but not always all. */
    public long[] counts() {
        return counts;
    }

    /** Returns the rows of a query in the order of their positions, which it removes from their ends. */
    public static Operator inOrder(Change change, Operator query) {
        return execution -> {
            BatchPortion portion = of(execution);
            if (portion == null) {
                throw SqlState.NOT_SUPPORTED.failure("a statement cannot start with " + BatchRewriter.PREFIX);
            }
            return Cursor.of(portion.read(change, query, execution));
        };
    }

    static @Nullable BatchPortion of(Execution execution) {
        return (BatchPortion) execution.memos().stateIfPresent(BatchPortion.class);
    }

    /** Records that ON CONFLICT has changed nothing for a row of the query. */
    static void skipped(Execution execution, int number) {
        BatchPortion portion = of(execution);
        if (portion != null) {
            portion.counts[portion.positions.get(number)] = 0;
        }
    }

    private List<Object[]> read(Change change, Operator query, Execution execution) {
        Object[][] found = new Object[size][];
        try (Cursor rows = query.open(execution)) {
            for (Object[] row = rows.next(); row != null; row = rows.next()) {
                execution.budget().charge(MemoryBudget.weight(row));
                int position = ((Number) row[row.length - 1]).intValue() - 1;
                if (found[position] != null) {
                    throw SqlState.NOT_SUPPORTED
                            .failure("a key of the batch matches several rows, so the rows must run one by one");
                }
                found[position] = Arrays.copyOf(row, row.length - 1);
            }
        }
        counts = new long[independentRows(change, found)];
        positions.clear();
        List<Object[]> ordered = new ArrayList<>();
        for (int position = 0; position < counts.length; position++) {
            if (found[position] != null) {
                counts[position] = 1;
                positions.add(position);
                ordered.add(found[position]);
            }
        }
        return ordered;
    }

    /** Different paths can depend on each other: as names of one file, or as a directory and its entry. Returns the number of rows before that. */
    private int independentRows(Change change, Object[][] found) {
        Change ofExisting = change.conflict() == null ? change : change.conflict().update();
        if (change.table() == null || ofExisting == null || ofExisting.known().isEmpty()) {
            return size;
        }
        int offset = change.conflict() == null ? 0 : change.given().size();
        int inode = offset + ofExisting.known().indexOf("inode");
        int type = offset + ofExisting.known().indexOf("type");
        Set<Object> inodes = new HashSet<>();
        for (int position = 0; position < size; position++) {
            Object[] row = found[position];
            if (row != null && row[inode] != null
                    && (FileType.DIRECTORY.name().equals(row[type]) || !inodes.add(row[inode]))) {
                return position;
            }
        }
        return size;
    }
}
