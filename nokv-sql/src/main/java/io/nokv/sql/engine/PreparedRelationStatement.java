package io.nokv.sql.engine;

import io.nokv.base.memory.SharedReservation;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.parse.RelationStatement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A statement about tables, views or sequences.
 *
 * @param query the query of CREATE TABLE AS; otherwise null
 */
record PreparedRelationStatement(String sql, RelationStatement statement, @Nullable Prepared query,
        boolean isSessionLocal) implements PreparedSql {
    @Override
    public @Nullable SharedReservation memory() {
        return query == null ? null : query.memory();
    }

    @Override
    public Kind kind() {
        return Kind.CHANGE;
    }

    @Override
    public List<Column> columns() {
        return List.of();
    }

    @Override
    public List<Column.Type> parameters() {
        return query == null ? List.of() : query.parameters();
    }

    @Override
    public List<Column.Type> describedParameters() {
        return query == null ? List.of() : query.describedParameters();
    }

    @Override
    public String tag(long count) {
        return statement instanceof RelationStatement.CreateTableAs table && table.withData()
                ? "SELECT " + count
                : statement.tag();
    }
}
