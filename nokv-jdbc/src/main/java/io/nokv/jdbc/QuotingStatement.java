package io.nokv.jdbc;

import java.sql.SQLException;
import java.sql.Statement;

/** A statement that quotes names as our SQL reads them. */
interface QuotingStatement extends Statement {
    /** Double quotes around a name that needs them; JDBC wants none added where they are already. */
    @Override
    default String enquoteIdentifier(String name, boolean always) throws SQLException {
        if (isSimpleIdentifier(name)) {
            return always ? '"' + name + '"' : name;
        }
        boolean quoted = name.length() > 2 && name.startsWith("\"") && name.endsWith("\"");
        String bare = quoted ? name.substring(1, name.length() - 1) : name;
        if (bare.isEmpty() || bare.indexOf('"') >= 0 || bare.indexOf('\0') >= 0) {
            throw new SQLException("an identifier must not be empty or contain double quotes"
                    + " or NUL characters: '" + name + "'", "42602");
        }
        return '"' + bare + '"';
    }
}
