package io.nokv.sql.exec.subquery;

import io.nokv.base.codec.ByteWriter;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.RowOrder;
import io.nokv.sql.exec.Workspace;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.type.Datum;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A subquery in an expression: a function of the outer values that its plan names. The plan runs when the value is asked
 * for, with those values as its outer row, and what it gave is remembered by them: a subquery that names none runs once.
 */
public final class SubQuery implements Expr {
    /** Runs for single rows before one for all of them: a statement about one row needs no more. */
    private static final int SINGLE_RUNS = 1;

    private final Operator plan;
    private final int slot;
    private final Supplier<SubQueryAnswer.Collector> collector;
    private final Expr[] compared;
    private final Expr[] arguments;
    private final boolean remembered;
    private final SubQueryGroups groups;
    private final @Nullable SortedPlan onDisk;

    /** A plan that returns the distinct rows of the subquery in {@code order}, in bounded memory. */
    public record SortedPlan(Operator rows, RowOrder order) {}

    /**
     * @param slot where the plan looks for its outer row, which nobody else uses
     * @param compared what an IN or a quantified comparison has on its left
     * @param arguments the outer row
     * @param remembered whether a run may serve for later rows with the same arguments
     * @param groups the same answers for all outer rows at once; null where single runs are cheap or it cannot be told
     * @param onDisk the fallback for an uncorrelated IN subquery that exceeds the memory limit; null for other subqueries
     */
    public SubQuery(Operator plan, int slot, Supplier<SubQueryAnswer.Collector> collector, List<Expr> compared,
            List<Expr> arguments, boolean remembered, SubQueryGroups groups, @Nullable SortedPlan onDisk) {
        this.plan = plan;
        this.slot = slot;
        this.collector = collector;
        this.compared = compared.toArray(Expr[]::new);
        this.arguments = arguments.toArray(Expr[]::new);
        this.remembered = remembered;
        this.groups = groups;
        this.onDisk = onDisk;
    }

    @Override
    public Object eval(Object[] row, Frame frame) {
        Execution x = (Execution) frame;
        x.tick();
        if (!x.receivedSubQueries().isEmpty() && x.receivedSubQueries().containsKey(slot)) {
            return x.receivedSubQueries().get(slot);
        }
        Object[] left = all(compared, row, x);
        Object[] outer = all(arguments, row, x);
        x.setOuter(slot, outer);
        if (!remembered) {
            return run(plan, collector.get(), x).of(left);
        }
        SubQueryMemo memo = x.memos().ofSubQuery(slot, SubQueryMemo.class, SubQueryMemo::new);
        RowKey key = keyOf(outer);
        SubQueryAnswer answer = memo.get(key);
        if (answer == null && groups != null && memo.runs() >= SINGLE_RUNS) {
            answer = memo.grouped(groups, collector, x);
        }
        if (answer == null) {
            Workspace session = x.terms().workspace();
            Workspace.Position position = session.position();
            answer = onDisk == null ? runAndCache(memo, key, x) : runOrSpill(onDisk, memo, key, x);
            session.keepDrawnSince(position);
        }
        return answer.of(left);
    }

    /** Returns a key that is equal only for arguments that no expression can tell apart. SQL's equality joins 1.0 and 1.00, and fails for json. */
    private static RowKey keyOf(Object[] arguments) {
        for (Object argument : arguments) {
            if (argument instanceof BigDecimal || argument instanceof Double || argument instanceof Datum) {
                ByteWriter bytes = new ByteWriter();
                ValueCodec.writeLocalRow(bytes, arguments);
                return new RowKey(new Object[]{bytes.toBytes()});
            }
        }
        return new RowKey(arguments);
    }

    private SubQueryAnswer runAndCache(SubQueryMemo memo, RowKey key, Execution x) {
        long before = x.views().readCost();
        SubQueryAnswer answer = run(plan, collector.get(), x);
        memo.put(key, answer, x.views().readCost() - before);
        return answer;
    }

    /** Runs the subquery in memory. If memory runs out and the subquery has had no side effects, runs it again on disk. */
    private SubQueryAnswer runOrSpill(SortedPlan sorted, SubQueryMemo memo, RowKey key, Execution x) {
        long effects = x.memos().effects();
        Workspace session = x.terms().workspace();
        Workspace.Position position = session.position();
        try {
            return runAndCache(memo, key, x);
        } catch (SqlFailure e) {
            if (!e.reason().equals(SqlState.OUT_OF_MEMORY.name()) || x.memos().effects() != effects) {
                throw e;
            }
        }
        x.budget().shrink();
        session.restore(position);
        return memo.spill(sorted, x);
    }

    private static Object[] all(Expr[] expressions, Object[] row, Execution x) {
        Object[] values = new Object[expressions.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = expressions[i].eval(row, x);
        }
        return values;
    }

    static SubQueryAnswer run(Operator plan, SubQueryAnswer.Collector collector, Execution x) {
        long before = x.budget().used();
        try (Cursor rows = plan.open(x)) {
            Object[] row = rows.next();
            while (row != null && collector.add(row, x)) {
                row = rows.next();
            }
            return collector.answer();
        } finally {
            // What the plan held is gone with its cursor.
            x.budget().release(x.budget().used() - before);
        }
    }
}
