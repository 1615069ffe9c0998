package io.nokv.system.answers;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.server.database.Database;
import io.nokv.server.database.DatabaseOptions;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.api.SqlSession;
import java.sql.Date;
import java.sql.Timestamp;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** An engine of our own over the namespace of a database that others have open, too. */
final class OtherEngine implements AutoCloseable {
    private static final long LIMIT_MILLIS = 3_000;

    private final SqlEngine engine;
    private final SqlSession session;
    private long statements;

    /** Opens an engine. */
    interface Opening {
        SqlEngine open(LocalNamespace namespace, Ports ports);
    }

    OtherEngine(Database database, Opening opening) {
        DatabaseOptions options = DatabaseOptions.defaults();
        engine = opening.open(database.namespace(), database.ports());
        session = engine.open(new SqlEngine.SessionOptions(options.mount(), "tester"));

    }

    void createTemporaryTables() {
        Rows.TEMPORARY.forEach(statement -> rows(statement, List.of()));
    }

    Answer answer(Tree query) {
        boolean change = query.kind().equals(Changes.CHANGE);
        session.setAutoCommit(!change);
        try {
            if (query.kind().equals(CountedQueries.COUNTED)) {
                rows(CountedQueries.RESET, List.of());
                return Answer.of(rows(query.sql(), query.parameters()), false)
                        .after(rows(CountedQueries.COUNT, List.of()) + " calls");
            }
            if (!change) {
                return Answer.of(rows(query.sql(), query.parameters()), query.kind().equals(Queries.ORDERED));
            }
            List<String> result = rows(query.sql(), query.parameters());
            String changed = session.prepare(query.sql()).columns().isEmpty()
                    ? result.getFirst()
                    : Answer.of(result, false).rows() + " returned";
            return Answer.of(rows(Changes.STATE, List.of()), false).after(changed);
        } catch (SqlFailure failure) {
            return new Answer(List.of(), failure.sqlState(), failure.getMessage());
        } finally {
            session.rollback();
        }
    }

    private List<String> rows(String sql, List<Object> parameters) {
        PreparedSql prepared = session.prepare(sql);
        List<Object> values = new ArrayList<>();
        for (Object parameter : parameters) {
            values.add(switch (parameter) {
                case Timestamp time -> time.toInstant();
                case Date date -> date.toLocalDate();
                case null, default -> parameter;
            });
        }
        try (SqlResult result = session.execute(prepared, values, ++statements, Answer.MOST_ROWS + 1, LIMIT_MILLIS)) {
            if (prepared.columns().isEmpty()) {
                return List.of(result.updateCount() + " changed");
            }
            List<String> rows = new ArrayList<>();
            for (Object[] row = result.next(); row != null; row = result.next()) {
                List<Object> shown = new ArrayList<>();
                Collections.addAll(shown, row);
                for (int i = 0; i < row.length; i++) {
                    Column column = prepared.columns().get(i);
                    if (row[i] == null && !column.nullable()) {
                        throw new AssertionError("column " + column.label() + " is NULL and said it cannot be: " + sql);
                    }
                    shown.set(i, value(row[i], column.type()));
                }
                rows.add(Answer.line(shown));
            }
            return rows;
        }
    }

    private static Object value(Object value, Column.Type type) {
        return value == null ? null : switch (type) {
            case TIMESTAMP, LOCAL_TIMESTAMP -> new Timestamp((Long) value);
            case DATE -> Date.valueOf(LocalDate.ofEpochDay((Integer) value));
            default -> value;
        };
    }

    @Override
    public void close() {
        session.close();
        engine.close();
    }
}
