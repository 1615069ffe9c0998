package io.nokv.sql.exec.subquery;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.RowKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a subquery answered in one execution, by its arguments. When it grows past its share of the memory, or somebody
 * needs that, it begins anew; the answer of a subquery without arguments stays, and so does a table for all of them.
 */
final class SubQueryMemo implements Execution.Memo {
    private static final int SHARE = 8;

    private final MemoryBudget budget;
    private final Map<RowKey, SubQueryAnswer> answers = new HashMap<>();
    private long bytes;
    private int runs;
    private SubQueryGroups.Table groups;
    private boolean tooLarge;
    private @Nullable SpilledRowSet spilled;

    SubQueryMemo(MemoryBudget budget) {
        this.budget = budget;
        budget.forgettable(this::forget);
    }

    /** How many answers were found one by one. */
    int runs() {
        return runs;
    }

    SubQueryAnswer get(RowKey arguments) {
        return answers.get(arguments);
    }

    void put(RowKey arguments, SubQueryAnswer answer) {
        runs++;
        long weight = answer.weight() + MemoryBudget.weight(arguments.values) + 64;
        if (arguments.values.length == 0) {
            budget.remember(weight);
        } else if (weight > budget.limit() / SHARE) {
            return;
        } else {
            if (bytes + weight > budget.limit() / SHARE) {
                forget();
            }
            bytes += weight;
            budget.remember(weight);
        }
        answers.put(arguments, answer);
    }

    /** The answer for the outer row that is set; null when those for all rows need more memory than there is. */
    SubQueryAnswer grouped(SubQueryGroups all, Supplier<SubQueryAnswer.Collector> collector, Execution x) {
        if (tooLarge) {
            return null;
        }
        if (groups == null) {
            try {
                SubQueryGroups.Table table = all.build(collector, x);
                budget.remember(table.weight());
                groups = table;
            } catch (SqlFailure failure) {
                if (!failure.sqlState().equals(SqlState.OUT_OF_MEMORY.code())) {
                    throw failure;
                }
                tooLarge = true;
                return null;
            }
        }
        return all.find(groups, x);
    }

    /** Stores the result of an uncorrelated IN subquery in temporary files, which exist until {@link #close}. */
    SubQueryAnswer spill(RowKey arguments, SubQuery.SortedPlan plan, Execution x) {
        // An earlier attempt may have failed.
        close();
        SpilledRowSet rows = new SpilledRowSet(x, plan.order());
        spilled = rows;
        rows.load(plan.rows());
        answers.put(arguments, rows);
        return rows;
    }

    @Override
    public void close() {
        if (spilled != null) {
            spilled.close();
        }
    }

    private void forget() {
        if (bytes > 0) {
            answers.clear();
            budget.forget(bytes);
            bytes = 0;
        }
    }
}
