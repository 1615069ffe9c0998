package io.nokv.sql.postgres;

import io.nokv.sql.api.SqlFailure;
import java.util.HashMap;
import java.util.Map;

/** The prepared statements of a session by name. They outlive transactions. The unnamed statement has the empty name. */
final class PreparedStatements {
    private static final int MAX_STATEMENTS = 1_024;

    private final Map<String, Statement> statements = new HashMap<>();

    /** Fails with 42P05 if the name is in use, and with 54000 if the session has too many statements. */
    void add(String name, Statement statement) {
        if (statements.containsKey(name)) {
            throw new SqlFailure("42P05", "DUPLICATE_STATEMENT", "prepared statement \"" + name + "\" already exists",
                    null);
        }
        if (statements.size() >= MAX_STATEMENTS) {
            throw new SqlFailure("54000", "TOO_MANY_STATEMENTS",
                    "this connection has reached its limit of " + statements.size()
                            + " prepared statements; deallocate some of them",
                    null);
        }
        statements.put(name, statement);
    }

    /** Returns a statement, or fails with 26000. */
    Statement get(String name) {
        Statement statement = statements.get(name);
        if (statement == null) {
            throw new SqlFailure("26000", "UNKNOWN_STATEMENT",
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist",
                    null);
        }
        return statement;
    }

    void remove(String name) {
        statements.remove(name);
    }

    void removeNamed() {
        statements.keySet().removeIf(name -> !name.isEmpty());
    }
}
