package io.nokv.sql.engine;

import io.nokv.base.memory.SharedReservation;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import java.util.List;

/**
 * A statement without parameters that runs with the plan of its {@link io.nokv.sql.shape.Template}.
 *
 * @param rows the parameters of {@code shared}: one list for each row of INSERT ... VALUES, and otherwise only one
 */
record SharedStatement(String sql, Prepared shared, List<List<Object>> rows) implements PreparedSql {
    private static final int MAX_BRIEF_ROWS = 16;

    @Override
    public List<Column.Type> parameters() {
        return List.of();
    }

    @Override
    public boolean isDataStatement() {
        return true;
    }

    @Override
    public Kind kind() {
        return shared.kind();
    }

    @Override
    public List<Column> columns() {
        return shared.columns();
    }

    @Override
    public boolean isBrief() {
        return shared.isBrief() && rows.size() <= MAX_BRIEF_ROWS;
    }

    @Override
    public boolean sharesPlan() {
        return true;
    }

    @Override
    public SharedReservation memory() {
        return shared.memory();
    }

    @Override
    public boolean startsShort(boolean holdsRowLocks) {
        return shared.startsShort(holdsRowLocks);
    }

    @Override
    public boolean mayBeBrief() {
        return shared.mayBeBrief();
    }

    @Override
    public boolean isRepeatable() {
        return shared.isRepeatable();
    }

    @Override
    public boolean isSessionLocal() {
        return shared.isSessionLocal();
    }

    @Override
    public boolean locksRows() {
        return shared.locksRows();
    }
}
