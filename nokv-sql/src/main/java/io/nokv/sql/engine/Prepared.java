package io.nokv.sql.engine;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.parse.ControlStatement;
import io.nokv.sql.plan.PlannedStatement;
import java.util.List;

/** A planned statement as the API shows it. */
record Prepared(PlannedStatement plan) implements PreparedSql {
    @Override
    public List<Column.Type> parameters() {
        return plan.parameters();
    }

    @Override
    public String sql() {
        return plan.sql();
    }

    @Override
    public Kind kind() {
        return plan.control() != null ? Kind.CONTROL : plan.change() != null ? Kind.CHANGE : Kind.QUERY;
    }

    @Override
    public boolean isCommit() {
        return plan.control() == ControlStatement.COMMIT;
    }

    @Override
    public boolean isBrief() {
        return plan.brief();
    }

    @Override
    public List<Column> columns() {
        return plan.columns();
    }
}
