package io.nokv.sql.postgres;

import io.nokv.base.memory.MemoryPool;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.ParameterValues;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.session.Portal;
import io.nokv.sql.session.Portals;
import io.nokv.sql.session.PreparedStatements;
import io.nokv.sql.session.Preparer;
import io.nokv.sql.session.Session;
import io.nokv.sql.session.Statement;
import io.nokv.sql.session.Transaction;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The handling of a session's Bind messages, which give a prepared statement its values. Used by one thread at a time. */
final class BindHandler {
    private final Output out;
    private final Transaction transaction;
    private final Preparer preparer;
    private final PreparedStatements statements;
    private final Portals portals;
    private final MemoryPool rowPool;

    BindHandler(Session session, Output out, MemoryPool rowPool) {
        this.out = out;
        this.transaction = session.transaction();
        this.preparer = session.preparer();
        this.statements = preparer.statements();
        this.portals = preparer.portals();
        this.rowPool = rowPool;
    }

    void bind(Request.Bind r) {
        Statement statement = statements.get(r.statement());
        int[] types = statement.types();
        if (types.length != r.values().size()) {
            throw MessageReader.malformed("bind message supplies " + r.values().size()
                    + " parameters, but prepared statement \"" + r.statement() + "\" requires " + types.length);
        }
        transaction.admit(statement);
        if (r.portal().isEmpty()) {
            portals.close("");
        }
        List<Object> values = new ArrayList<>(types.length);
        Portal portal = new Portal(statement, values, preparer.columns(statement), r.binaryResults());
        transaction.add(r.portal(), portal);
        read(r, statement, values);
        portal.charge(0);
        if (!portal.columns.isEmpty() && r.binaryResults().length > 1
                && r.binaryResults().length != portal.columns.size()) {
            throw MessageReader.malformed("bind message has " + r.binaryResults().length
                    + " result formats but query has " + portal.columns.size() + " columns");
        }
        Reply.plain(out.buffer(), '2');
    }

    /** Returns the values of a batch's executions, up to the first invalid Bind. */
    List<List<Object>> valuesOf(QueuedBatch batch, Statement statement) {
        List<List<Object>> rows = new ArrayList<>();
        try {
            for (QueuedBatch.Row row : batch.rows()) {
                if (row.bind().values().size() != statement.types().length) {
                    break;
                }
                List<Object> values = new ArrayList<>();
                read(row.bind(), statement, values);
                rows.add(values);
            }
        } catch (SqlFailure _) {
            // The Bind reports it when its turn comes.
        }
        return rows;
    }

    private void read(Request.Bind r, Statement statement, List<Object> values) {
        int[] types = statement.types();
        for (int i = 0; i < types.length; i++) {
            values.add(ParameterReader.read(r.values().get(i), types[i], r.binary()[i], i + 1));
        }
        convert(values, (statement.inner() == null ? statement : statement.inner()).prepared());
    }

    /** Converts the values to the engine's types in place, so that Bind reports invalid input and uses the current time zone. */
    private void convert(List<Object> values, PreparedSql prepared) {
        int used = prepared == null ? 0 : prepared.parameters().size();
        // A client may declare more parameters than the statement uses.
        values.subList(used, values.size()).clear();
        if (used > 0) {
            // A time such as 'today' is only checked here. The execution resolves it with the engine's clock.
            ZoneId zone = transaction.settings().zone();
            List<Object> absolute = RelativeTimes.resolve(values, prepared.parameters(), () -> 0, zone);
            Object[] converted = ParameterValues.bind(absolute, prepared.parameters(), zone, rowPool);
            for (int i = 0; i < used; i++) {
                if (Objects.equals(absolute.get(i), values.get(i))) {
                    values.set(i, converted[i]);
                }
            }
        }
    }
}
