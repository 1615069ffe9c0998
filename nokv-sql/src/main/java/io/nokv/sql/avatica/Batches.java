package io.nokv.sql.avatica;

import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlSession;
import java.util.List;
import java.util.function.Supplier;
import org.apache.calcite.avatica.Meta;

/** Several changes in one request. Used under the connection's turn. */
final class Batches {
    private Batches() {}

    static PreparedSql change(PreparedSql prepared) {
        if (prepared.kind() != PreparedSql.Kind.CHANGE || prepared.returnsRows()) {
            throw Failures.of("0A000", "NOT_A_CHANGE",
                    "a batch can contain only INSERT, UPDATE and DELETE without RETURNING, not: " + prepared.sql());
        }
        return prepared;
    }

    /** Returns the plans for a batch of a statement. A batch returns no rows, so it omits the generated keys that the server has added. */
    static TypedStatement plans(ClientConnection c, OpenStatement s) {
        int keys = s.prepared.returnsRows()
                ? s.prepared.sql().lastIndexOf(SqlLexer.GENERATED_KEYS + " RETURNING \"")
                : -1;
        TypedStatement plans = keys < 0
                ? s.plans
                : TypedStatement.prepare(c.session, s.prepared.sql().substring(0, keys));
        change(plans.inferred());
        return plans;
    }

    /** Executes each run of rows that need the same plan as one batch. */
    static long[] update(ClientConnection c, OpenStatement s, TypedStatement plans, List<Parameters> rows) {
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
        s.closeCursor();
        return c.session.executeBatch(plan, rows, s.id,
                RequestContext.current().timeoutMillis());
    }

    /** One transaction in autocommit mode; inside an open transaction, the part before a failure stays in it. */
    static Meta.ExecuteBatchResult run(ClientConnection c, Supplier<long[]> changes) {
        c.requireTransaction();
        SqlSession session = c.session;
        boolean own = session.autoCommit() && !session.inTransaction();
        long[] counts;
        if (own) {
            session.setAutoCommit(false);
        }
        try {
            counts = changes.get();
            if (own) {
                session.commit();
            }
        } catch (RuntimeException | Error e) {
            if (own) {
                session.rollback();
                session.setAutoCommit(true);
            }
            throw e;
        }
        if (own) {
            session.setAutoCommit(true);
        }
        return new Meta.ExecuteBatchResult(counts);
    }
}
