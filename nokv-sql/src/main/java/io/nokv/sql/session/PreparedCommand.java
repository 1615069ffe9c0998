package io.nokv.sql.session;

import io.nokv.base.memory.SharedReservation;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.SessionCommand;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A session command that was prepared through {@link io.nokv.sql.api.SqlSession}. */
record PreparedCommand(Statement statement) implements PreparedSql {
    @Override
    public String sql() {
        return statement.sql();
    }

    @Override
    public Kind kind() {
        if (statement.command() instanceof SessionCommand.Begin || statement.command() instanceof SessionCommand.End) {
            return Kind.CONTROL;
        }
        boolean isChangingCopy = isCopy(true) || (isCopy(false) && Objects.requireNonNull(statement.inner()).changes());
        return statement.isRowChange() || isChangingCopy
                ? Kind.CHANGE
                : columns().isEmpty() ? Kind.COMMAND : Kind.QUERY;
    }

    @Override
    public boolean isCommit() {
        return statement.command() instanceof SessionCommand.End end && end.commit();
    }

    @Override
    public List<Column> columns() {
        return isCopy(false) ? CopyCalls.COLUMNS : statement.columns();
    }

    @Override
    public List<Column.Type> parameters() {
        PreparedSql query = query();
        return isCopy(true)
                ? CopyCalls.PARAMETERS
                : query == null ? List.of() : query.parameters();
    }

    @Override
    public @Nullable SharedReservation memory() {
        PreparedSql query = query();
        return query == null ? null : query.memory();
    }

    private boolean isCopy(boolean from) {
        return statement.command() instanceof SessionCommand.Copy(CopyStatement copy) && copy.from() == from;
    }

    /** Returns the query of DECLARE or COPY TO. */
    private @Nullable PreparedSql query() {
        return statement.inner() == null ? null : statement.inner().prepared();
    }
}
