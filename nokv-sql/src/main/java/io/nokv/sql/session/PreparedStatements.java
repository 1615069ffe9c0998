package io.nokv.sql.session;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.limit.SessionMemory;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The prepared statements of a session by name. They outlive transactions. The unnamed statement has the empty name. */
public final class PreparedStatements {
    private static final int MAX_STATEMENTS = 1_024;

    private record Entry(Statement statement, SessionMemory.Charge charge) {}

    private final Map<String, Entry> statements = new HashMap<>();
    private final SessionMemory memory;

    PreparedStatements(SessionMemory memory) {
        this.memory = memory;
    }

    /** Fails with 42P05 if the name is in use, and with 54000 if the session has too many statements. */
    public void add(String name, Statement statement) {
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
        SessionMemory.Charge charge = memory.newCharge();
        statement.charge(charge, name.length());
        statements.put(name, new Entry(statement, charge));
    }

    /** Returns null if there is no such statement. */
    public @Nullable Statement find(String name) {
        Entry entry = statements.get(name);
        return entry == null ? null : entry.statement;
    }

    /** Returns a statement, or fails with 26000. */
    public Statement get(String name) {
        Entry entry = statements.get(name);
        if (entry == null) {
            throw new SqlFailure("26000", "UNKNOWN_STATEMENT",
                    name.isEmpty()
                            ? "unnamed prepared statement does not exist"
                            : "prepared statement \"" + name + "\" does not exist",
                    null);
        }
        return entry.statement;
    }

    public void remove(String name) {
        Entry entry = statements.remove(name);
        if (entry != null) {
            entry.charge.close();
        }
    }

    boolean isEmpty() {
        return statements.isEmpty();
    }

    void removeNamed() {
        statements.keySet().stream().filter(name -> !name.isEmpty()).toList().forEach(this::remove);
    }
}
