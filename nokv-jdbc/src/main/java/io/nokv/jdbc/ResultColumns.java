package io.nokv.jdbc;

import java.sql.SQLException;

/** The facts about a result that JDBC's metadata omit. The driver's {@code ResultSetMetaData} unwraps to this type. */
public interface ResultColumns {
    /** Returns whether {@code getString} returns PostgreSQL's text of each value. */
    boolean hasPostgresText();

    /** Returns whether a column is a timestamp without a time zone. */
    boolean isLocalTimestamp(int column) throws SQLException;
}
