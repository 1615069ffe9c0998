package io.nokv.sql.catalog;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlCatalog;
import java.util.List;

/**
 * A view that a user has defined.
 *
 * @param query its text, which is planned in place of each use of the view
 */
public record ViewDefinition(String name, List<Column> columns, String query) {
    /** Returns the view as JDBC's metadata describe it. */
    public SqlCatalog.Table shown() {
        return new SqlCatalog.Table(name, "VIEW", "", columns, List.of());
    }
}
