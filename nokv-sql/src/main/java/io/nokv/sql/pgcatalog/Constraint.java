package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.pgcatalog.Relation.Index;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A PRIMARY KEY, UNIQUE or CHECK constraint.
 *
 * @param keys the numbers of the table's columns, from 1
 * @param indexOid the index that enforces it; 0 for a check
 * @param condition the text of a check; null for a key
 */
record Constraint(long oid, String name, Type type, Relation table, List<Integer> keys, long indexOid,
        @Nullable String condition) {
    enum Type {
        PRIMARY_KEY, UNIQUE, CHECK;

        /** Returns the value of {@code pg_constraint.contype}. */
        String code() {
            return label().substring(0, 1).toLowerCase(Locale.ROOT);
        }

        String label() {
            return name().replace('_', ' ');
        }
    }

    /** Returns the constraint that an index enforces. Its OID follows that of the index. */
    static Constraint ofKey(long indexOid, String name, Index index) {
        return new Constraint(indexOid + 1, name, index.primary() ? Type.PRIMARY_KEY : Type.UNIQUE, index.table(),
                index.keys(), indexOid, null);
    }

    static Constraint ofCheck(long oid, Relation table, TableDefinition.Check check) {
        String text = check.expression().strip();
        // A line comment at the end must not hide a closing parenthesis.
        boolean mayEndInComment = text.substring(text.lastIndexOf('\n') + 1).contains("--");
        return new Constraint(oid, check.name(), Type.CHECK, table,
                check.columns().stream().map(column -> column + 1).toList(), 0, mayEndInComment ? text + "\n" : text);
    }

    List<String> columnNames() {
        return keys.stream().map(key -> table.columns().get(key - 1).name()).toList();
    }

    /** Returns the constraint as CREATE TABLE declares it. */
    String definition(boolean pretty) {
        if (condition == null) {
            return columnNames().stream().map(Identifiers::quote)
                    .collect(Collectors.joining(", ", type.label() + " (", ")"));
        }
        // SQLAlchemy removes one pair of outer parentheses, which would break (a) OR (b).
        return pretty && !condition.startsWith("(") ? "CHECK (" + condition + ")" : "CHECK ((" + condition + "))";
    }
}
