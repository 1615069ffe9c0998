package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.error.SqlState;
import java.util.List;

/** An ALTER SYSTEM statement that gives a setting its only value, and so changes nothing. */
record RestatedSetting(String sql) implements PreparedSql {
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
        return List.of();
    }

    SqlResult execute(SessionContext context) {
        context.transaction.requireImmediate("the settings of the database");
        if (!context.administers.getAsBoolean()) {
            throw SqlState.NOT_PERMITTED.failure("only a superuser may run ALTER SYSTEM");
        }
        return new UpdateResult(0);
    }
}
