package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlResult;
import java.util.List;

/** The statement that chooses the rules of a database's regular expressions. */
record SetRegexRules(String sql, boolean usesRe2) implements PreparedSql {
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
        context.namespace.setUsesRe2(usesRe2);
        context.state().notice(
                "the rules apply to new sessions, and existing rows are not checked again; reconnect all clients");
        return new UpdateResult(0);
    }
}
