package io.nokv.sql.spill;

import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowOperators;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * INTERSECT and EXCEPT in bounded memory. One stable sort of both inputs makes equal rows adjacent, with those of the right input first.
 *
 * @param fields the number of fields in a row of either input
 * @param intersect false for EXCEPT
 * @param keepsOrder whether the result must have the order of the left input, which takes a second sort
 */
public record ExternalSetOperation(int fields, boolean intersect, boolean all, boolean keepsOrder) {
    /** Marks a right row in the extra field where a left row has its position. */
    private static final long RIGHT = -1;

    /** Returns an operator that applies this operation to two inputs. It reads the right input first. */
    public Operator over(Operator left, Operator right) {
        Operator both = RowOperators.unionAll(List
                .of(SortedRows.mapped(right, _ -> row -> SortedRows.appended(row, RIGHT)), SortedRows.numbered(left)));
        Operator sorted = new ExternalSort(both, SortedRows.byFields(IntStream.range(0, fields)));
        Operator result = SortedRows.mapped(sorted, _ -> new GroupFilter()::apply);
        Operator ordered = keepsOrder ? new ExternalSort(result, SortedRows.byFields(IntStream.of(fields))) : result;
        return SortedRows.mapped(ordered, _ -> row -> Arrays.copyOf(row, fields));
    }

    /** A filter that counts the rows of both inputs in each group of equal rows. */
    private final class GroupFilter {
        private final Predicate<Object[]> startsGroup = SortedRows
                .changes(SortedRows.byFields(IntStream.range(0, fields)));
        private long leftRows;
        private long rightRows;

        Object @Nullable [] apply(Object[] row) {
            if (startsGroup.test(row)) {
                leftRows = 0;
                rightRows = 0;
            }
            if ((Long) row[fields] == RIGHT) {
                rightRows++;
                return null;
            }
            leftRows++;
            boolean matched = leftRows <= rightRows;
            return matched == intersect && (all || leftRows == 1) ? row : null;
        }
    }
}
