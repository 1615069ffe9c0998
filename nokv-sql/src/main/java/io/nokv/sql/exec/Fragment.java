package io.nokv.sql.exec;

import com.google.common.hash.Hashing;
import io.nokv.fsmeta.api.DirectoryCount;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.Rows;
import io.nokv.sql.expr.Expr;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.schema.Table;
import org.jspecify.annotations.Nullable;

/**
 * A scan and the operators above it that can run in a region.
 *
 * @param digest of the operators' descriptions
 * @param rows computes the result for the {@link ScanExtent.Slice} that {@code scan} has while it is opened
 * @param measured the operators within {@code rows} that EXPLAIN ANALYZE counts
 * @param reduces whether it can return much less than the scan reads
 * @param eager whether its consumer reads all of it
 * @param selectsEntries whether its results are entries from which the caller's scan builds the rows, instead of rows of its last operator
 */
public record Fragment(StatementFragments statement, int number, long digest, Scan scan, Operator rows,
        List<MeasuredOperator> measured,
        boolean reduces, boolean eager, boolean selectsEntries) {
    /** The scan at the bottom of a fragment. It reads the slice that {@link Execution#slice} gives it, if there is one. */
    public interface Scan extends StreamingOperator {
        /** Returns whether the scan may accept a {@link Pushdown} after it has returned rows. */
        default boolean acceptsLate() {
            return false;
        }

        /** Returns the subqueries whose values the regions need. The scans that format 8 has must have none. */
        default List<SubQueryValue> subQueries() {
            return List.of();
        }

        /** Returns whether the regions report the rows that they take from their column caches. The scans that format 8 has must not. */
        default boolean countsCachedRows() {
            return false;
        }
    }

    /**
     * An uncorrelated subquery in the conditions of a scan. The statement's node evaluates it with the user's rights, and the regions receive the value.
     *
     * @param slot identifies the subquery in its statement
     */
    public record SubQueryValue(int slot, Expr value) {}

    /** A scan of entries whose rows may need more than a region has, such as paths. */
    public interface EntryScan extends Scan {
        /** Opens the entries of the slice as batches whose rows are the results of a fragment that {@linkplain #selectsEntries selects entries}. */
        BatchCursor openEntries(Execution x);
    }

    /** A scan of key ranges of a built-in table. */
    public interface RangeScan extends Scan {
        /** Returns whether the scan evaluates conditions beyond its bounds. */
        boolean filters();

        /** Returns the way in which the scan reads its rows. */
        AccessPath accessPath();

        /** Returns the table as the regions know it, or null if they cannot scan it. */
        RegionScans.@Nullable Table regionTable();

        /** Evaluates the bounds of the scan in each of its mounts. */
        ScanExtent.Slice wholeSlice(Execution x);

        /** Returns the counters of the directories that the scan covers in one mount. */
        Rows<DirectoryCount> totals(Execution x, NamespaceView view, String mount);
    }

    /** Returns the fragment of a scan alone. */
    public static Fragment of(StatementFragments statement, Scan scan, boolean filters, String description) {
        return statement.add(number -> new Fragment(statement, number, digest(statement.digest(), description), scan,
                scan, List.of(), filters, false, false));
    }

    /** Returns a fragment of the same scan that selects the entries which {@code selection} returns. */
    public Fragment selecting(Operator selection, String description) {
        return statement.add(next -> new Fragment(statement, next, digest(digest, description), scan, selection,
                List.of(), true, true, true));
    }

    /**
     * Returns this fragment with one more operator.
     *
     * @param input the operator that this fragment belongs to
     * @param step reads {@code input}
     * @param isBlocking whether {@code step} reads all of its input and returns less
     * @param filters whether {@code step} may leave out most rows
     */
    public Fragment then(Operator input, Operator step, String description, boolean isBlocking, boolean filters) {
        List<MeasuredOperator> below = input.reportedByRegions() instanceof MeasuredOperator counted
                ? Stream.concat(measured.stream(), Stream.of(counted)).toList()
                : measured;
        return statement.add(next -> new Fragment(statement, next, digest(digest, description), scan, step, below,
                reduces || isBlocking || filters, isBlocking, false));
    }

    private static long digest(long below, String description) {
        return Hashing.farmHashFingerprint64().newHasher().putLong(below).putUnencodedChars(description).hash()
                .asLong();
    }
}
