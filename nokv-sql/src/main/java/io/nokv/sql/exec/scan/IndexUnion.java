package io.nokv.sql.exec.scan;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.ReadCost;
import io.nokv.sql.exec.RowOperators;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** The read of an OR through one index for each branch. A row belongs to the first branch whose bounds it satisfies, so no keys are stored. */
public record IndexUnion(List<Branch> branches) implements TableRead {
    /** The alternative scans of one branch. Each returns at least the rows that satisfy {@code bounds}. */
    public record Branch(List<StoredScan> scans, Expr bounds) {}

    @Override
    public long count(Execution x, long limit) {
        long count = 0;
        for (int i = 0; i < branches.size() && count <= limit; i++) {
            long fewest = limit - count + 1;
            for (StoredScan scan : branches.get(i).scans) {
                fewest = Math.min(fewest, scan.count(x, fewest - 1));
            }
            count += fewest;
        }
        return count;
    }

    @Override
    public int rowCost() {
        return 1 + ReadCost.FETCH;
    }

    @Override
    public Operator without(Set<ByteBuffer> keys) {
        return RowOperators.unionAll(IntStream.range(0, branches.size())
                .mapToObj(i -> RowOperators.filter(
                        x -> TableRead.cheapest(branches.get(i).scans, AdaptiveScan.SMALL_COST, x).without(keys)
                                .open(x),
                        (row, frame) -> branchOf(row, frame) == i))
                .toList());
    }

    private int branchOf(Object[] row, Frame frame) {
        int branch = 0;
        while (branch < branches.size() && !branches.get(branch).bounds.holds(row, frame)) {
            branch++;
        }
        return branch;
    }

    @Override
    public String label() {
        return "union";
    }
}
