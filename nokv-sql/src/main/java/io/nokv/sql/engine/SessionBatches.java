package io.nokv.sql.engine;

import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlExecutor;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.change.BatchPortion;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.parse.BatchKey;
import io.nokv.sql.parse.BatchRewriter;
import io.nokv.sql.plan.PlannedStatement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The execution of several rows of a batch as one statement, in the open transaction of a session. */
final class SessionBatches {
    private static final int MAX_ROWS = 4_096;
    private static final long MAX_BYTES = 4L << 20;
    /** The beginnings of the SQLSTATEs of cancellations, lock timeouts and deadlocks, after which the rows are not run again. */
    private static final List<String> NOT_REPEATED_STATES = List.of("57", "55P03", "40P01");
    private static final long[] NONE = {};

    private final SessionContext context;
    private final SessionPlans plans;
    private final SessionChanges changes;
    private final BiFunction<List<Object>, PlannedStatement, Object[]> binder;

    /** The last text that has no plan for arrays. A parameter can be valid where a column of its type is not. */
    private @Nullable String unplannable;

    /** The rows that a statement has changed for each row of the batch. */
    private static final class Counts implements SqlResult {
        final long[] values;

        Counts(long[] values) {
            this.values = values;
        }

        @Override
        public long updateCount() {
            return Arrays.stream(values).sum();
        }

        @Override
        public Object @Nullable [] next() {
            return null;
        }

        @Override
        public void close() {}
    }

    /** @param binder converts a client's values for a plan */
    SessionBatches(SessionContext context, SessionPlans plans, SessionChanges changes,
            BiFunction<List<Object>, PlannedStatement, Object[]> binder) {
        this.context = context;
        this.plans = plans;
        this.changes = changes;
        this.binder = binder;
    }

    /** @param copies whether the rows belong to a COPY, which checks the references within its table at its end */
    static boolean canJoin(PlannedStatement plan, int rows, boolean copies) {
        if (plan.parts().size() != 1 || plan.change() == null) {
            return false;
        }
        ChangePart part = plan.parts().getFirst();
        BatchKey key = part.batchKey();
        return part.isPlainInsert()
                ? rows > 1 && (copies || !BatchKey.isSelfReferencing(plan.change().definition()))
                : rows >= SqlExecutor.MIN_JOINED_ROWS && key != null
                        && key.isExact(plan.parameters())
                        && plan.parameters().stream().allMatch(type -> type.element() == null);
    }

    /** See {@link SqlExecutor#executeTogether}. Running the rows one by one finds the one that has caused a failure. */
    long[] execute(Prepared prepared, List<List<Object>> rows, boolean copies, long statementId, long timeoutMillis) {
        try {
            return ((Counts) plans.run(prepared, rows, each -> binder.apply(rows.getFirst(), each.plan()),
                    each -> new Counts(canJoin(each.plan(), rows.size(), copies)
                            ? run(each, rows, copies, statementId, timeoutMillis)
                            : NONE))).values;
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
            SqlFailure failure = SqlErrors.of(e);
            if (NOT_REPEATED_STATES.stream().anyMatch(failure.sqlState()::startsWith)) {
                throw failure;
            }
            // The client does not receive this failure, so it must not explain a later rollback.
            NamespaceTxn txn = context.transaction.ifBegun();
            if (txn != null) {
                txn.noteFailure("", false);
            }
            return NONE;
        }
    }

    /** The statement does not lock in the order of its rows. Unless it belongs to a COPY, it therefore leaves any wait to the single rows. */
    private long[] run(Prepared prepared, List<List<Object>> rows, boolean copies, long statementId,
            long timeoutMillis) {
        PlannedStatement single = prepared.plan();
        ChangePart part = single.parts().getFirst();
        List<Object[]> bound = bindFirstRows(prepared, part.batchKey(), rows);
        if (part.isPlainInsert()) {
            long[] counts = new long[bound.size()];
            Arrays.fill(counts, change(new Run(single.forEachRow(bound), bound.getFirst().clone(), statementId, 0,
                    timeoutMillis, null, copies)) / counts.length);
            return counts;
        }
        if (bound.size() < SqlExecutor.MIN_JOINED_ROWS || single.sql().equals(unplannable)) {
            return NONE;
        }
        List<Column.Type> types = single.parameters();
        List<Column.Type> arrayTypes = types.stream().map(Column.Type::array).toList();
        unplannable = single.sql();
        PlannedStatement joined = plans.prepare(BatchRewriter.PREFIX + single.sql(), arrayTypes).plan();
        if (!joined.parameters().equals(arrayTypes)
                || !Objects.equals(joined.change().definition(), single.change().definition())) {
            return NONE;
        }
        unplannable = null;
        Object[] arrays = IntStream.range(0, types.size()).mapToObj(index -> ArrayValue
                .of(DataTypes.of(arrayTypes.get(index).element()), bound.stream().map(row -> row[index]).toList()))
                .toArray();
        BatchPortion portion = new BatchPortion(bound.size());
        change(new Run(joined.withQuery(portion.attachedTo(joined.parts().getFirst().query())), arrays, statementId, 0,
                timeoutMillis, null, false));
        return portion.counts();
    }

    private long change(Run run) {
        return StatementTime.limit(context.engine.ports().clock(), run.timeoutMillis(), () -> changes.change(run))
                .updateCount();
    }

    /** Binds rows up to the limits, or up to the first one that repeats a key. */
    private List<Object[]> bindFirstRows(Prepared prepared, @Nullable BatchKey key, List<List<Object>> rows) {
        List<Object[]> bound = new ArrayList<>();
        Set<List<@Nullable Object>> keys = new HashSet<>();
        long bytes = 0;
        for (int i = 0; i < Math.min(rows.size(), MAX_ROWS) && bytes < MAX_BYTES; i++) {
            Object[] row = binder.apply(rows.get(i), prepared.plan());
            prepared.comparedValues().requireValidParameters(() -> row);
            if (key != null && !key.parameters().isEmpty() && !keys.add(key.valueOf(row))) {
                break;
            }
            bound.add(row);
            bytes += MemoryBudget.weight(row);
        }
        return bound;
    }
}
