package io.nokv.sql.avatica;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.calcite.avatica.Meta;

/** Several changes in one request. Used under the connection's turn. */
final class Batches {
    private Batches() {}

    /** Returns a statement if the client may have it in a batch. As with pgJDBC, NoKV's driver may have any. */
    static PreparedSql admitted(ClientConnection c, PreparedSql prepared) {
        boolean isAllowed = c.options.sendsText()
                || (!prepared.returnsRows() && (c.options.instants() || prepared.kind() == PreparedSql.Kind.CHANGE));
        if (!isAllowed) {
            throw Failures.of("0A000", "NOT_A_CHANGE", (prepared.returnsRows()
                    ? "a batch cannot contain a statement that returns rows: "
                    : "with Avatica's driver, a batch cannot contain a session command: ") + prepared.sql());
        }
        return prepared;
    }

    /** Executes a prepared statement for each row of parameters. Its generated keys become its open result, if the client fetches them. */
    static Meta.ExecuteBatchResult execute(ClientConnection c, OpenStatement s, List<Parameters> rows) {
        if (!s.keepsBatchKeys || !s.prepared.returnsRows()) {
            TypedStatement plans = plans(c, s);
            return run(c, () -> update(c, s, plans, rows));
        }
        c.serves(s.id);
        c.noteExecution(s.prepared);
        s.closeCursor();
        BatchKeys keys = new BatchKeys(c.memory.newCharge());
        try {
            Meta.ExecuteBatchResult counts = run(c, () -> rows.stream()
                    .mapToLong(row -> readRows(c, s, s.plans.planFor(row.types(), c.session), row.values(), keys::add))
                    .toArray());
            s.cursor = new RowCursor(keys, true, false, c.keptFrames);
            return counts;
        } catch (RuntimeException | Error e) {
            keys.close();
            throw e;
        }
    }

    /** Executes a statement that returns rows, and returns their number. */
    private static long readRows(ClientConnection c, OpenStatement s, PreparedSql plan, List<Object> values,
            Consumer<Object[]> receiver) {
        long count = 0;
        try (SqlResult result = c.rowsForClient(
                c.session.execute(plan, values, s.id, 0, RequestContext.current().timeoutMillis()), plan.columns())) {
            for (Object[] row = result.next(); row != null; row = result.next()) {
                receiver.accept(row);
                count++;
            }
        }
        return count;
    }

    /** Returns the plans for a batch without the generated keys that the server has added, which the client does not fetch. */
    private static TypedStatement plans(ClientConnection c, OpenStatement s) {
        int keys = s.prepared.returnsRows()
                ? s.prepared.sql().lastIndexOf(SqlLexer.GENERATED_KEYS + " RETURNING \"")
                : -1;
        TypedStatement plans = keys < 0
                ? s.plans
                : TypedStatement.prepare(c.session, s.prepared.sql().substring(0, keys));
        admitted(c, plans.inferred());
        return plans;
    }

    /** Executes each run of rows that need the same plan as one batch. */
    private static long[] update(ClientConnection c, OpenStatement s, TypedStatement plans, List<Parameters> rows) {
        long[] counts = new long[rows.size()];
        for (int from = 0, to = 0; from < counts.length; from = to) {
            PreparedSql plan = plans.planFor(rows.get(to++).types(), c.session);
            while (to < counts.length && plans.planFor(rows.get(to).types(), c.session) == plan) {
                to++;
            }
            System.arraycopy(update(c, s, plan, rows.subList(from, to).stream().map(Parameters::values).toList()), 0,
                    counts, from, to - from);
        }
        return counts;
    }

    static long[] update(ClientConnection c, OpenStatement s, PreparedSql plan, List<List<Object>> rows) {
        c.serves(s.id);
        c.noteExecution(plan);
        s.closeCursor();
        if (plan.returnsRows()) {
            return rows.stream().mapToLong(row -> readRows(c, s, plan, row, _ -> {})).toArray();
        }
        return c.session.executeBatch(plan, rows, s.id,
                RequestContext.current().timeoutMillis());
    }

    /** One transaction in autocommit mode; inside an open transaction, the part before a failure stays in it. */
    static Meta.ExecuteBatchResult run(ClientConnection c, Supplier<long[]> changes) {
        c.requireTransaction();
        SqlSession session = c.session;
        // This includes a block of BEGIN: if the batch ends it, its remaining statements are one transaction.
        boolean own = session.autoCommit();
        long[] counts;
        if (own) {
            session.setAutoCommit(false);
        }
        try {
            counts = changes.get();
        } catch (RuntimeException | Error e) {
            if (own) {
                session.endBatch(false);
            }
            throw e;
        }
        if (own) {
            session.endBatch(true);
        }
        return new Meta.ExecuteBatchResult(counts);
    }
}
