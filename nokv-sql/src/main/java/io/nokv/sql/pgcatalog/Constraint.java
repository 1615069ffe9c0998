package io.nokv.sql.pgcatalog;

import io.nokv.sql.catalog.ForeignKey;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.pgcatalog.Relation.Index;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A PRIMARY KEY, UNIQUE, CHECK or FOREIGN KEY constraint.
 *
 * @param keys the numbers of the table's columns, from 1
 * @param indexOid the index that enforces it, or that a foreign key refers to; 0 for a check
 * @param condition the text of a check; null for a key
 * @param reference null unless it is a foreign key
 */
record Constraint(long oid, String name, Type type, Relation table, List<Integer> keys, long indexOid,
        @Nullable String condition, @Nullable Reference reference) {
    enum Type {
        PRIMARY_KEY, UNIQUE, CHECK, FOREIGN_KEY;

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
                index.keys(), indexOid, null, null);
    }

    static Constraint ofCheck(long oid, Relation table, TableDefinition.Check check) {
        String text = check.expression().strip();
        // A line comment at the end must not hide a closing parenthesis.
        boolean mayEndInComment = text.substring(text.lastIndexOf('\n') + 1).contains("--");
        return new Constraint(oid, check.name(), Type.CHECK, table,
                check.columns().stream().map(column -> column + 1).toList(), 0, mayEndInComment ? text + "\n" : text,
                null);
    }

    /**
     * The referenced side of a foreign key.
     *
     * @param index null if the user cannot see the parent
     */
    record Reference(ForeignKey key, @Nullable Relation index) {
        @Nullable
        Relation parent() {
            return index == null ? null : Objects.requireNonNull(index.index()).table();
        }

        /** Returns the numbers of the parent's columns, from 1, or null if it is hidden. */
        @Nullable
        List<Integer> keys() {
            return index == null
                    ? null
                    : key.positionsIn(Objects.requireNonNull(index.definition())).stream().map(column -> column + 1)
                            .toList();
        }

        /** Returns the position in the parent's index of a column of the foreign key, or null if the parent is hidden. Both count from 1. */
        @Nullable
        Integer positionInIndex(int position) {
            return index == null
                    ? null
                    : index.columns().stream().map(Relation.Attribute::name).toList()
                            .indexOf(key.parentColumns().get(position - 1)) + 1;
        }

        String clause(String parentName) {
            ForeignKey.Rules rules = key.rules();
            return " REFERENCES " + parentName
                    + key.parentColumns().stream().map(Identifiers::quote).collect(Collectors.joining(", ", "(", ")"))
                    + (rules.matchFull() ? " MATCH FULL" : "") + clause("UPDATE", rules.onUpdate())
                    + clause("DELETE", rules.onDelete())
                    + (rules.deferrable() ? " DEFERRABLE" : "")
                    + (rules.initiallyDeferred() ? " INITIALLY DEFERRED" : "");
        }

        private static String clause(String event, ForeignKey.Action action) {
            return action == ForeignKey.Action.NO_ACTION ? "" : " ON " + event + " " + action.label();
        }
    }

    /** @param index the referenced index, or null if the user cannot see it */
    static Constraint ofForeignKey(long oid, Relation table, ForeignKey key, @Nullable Relation index) {
        return new Constraint(oid, key.name(), Type.FOREIGN_KEY, table,
                key.columns().stream().map(column -> column + 1).toList(),
                index == null ? 0 : index.oid(), null, new Reference(key, index));
    }

    boolean isDeferrable() {
        return reference != null && reference.key.rules().deferrable();
    }

    boolean isDeferred() {
        return reference != null && reference.key.rules().initiallyDeferred();
    }

    List<String> columnNames() {
        return keys.stream().map(key -> table.columns().get(key - 1).name()).toList();
    }

    /** Returns the constraint as CREATE TABLE declares it. {@code names} returns the name by which the session finds a table. */
    String definition(DefinitionTexts texts, boolean pretty, Function<Relation, String> names) {
        if (condition == null) {
            Relation parent = reference == null ? null : reference.parent();
            return columnNames().stream().map(Identifiers::quote)
                    .collect(Collectors.joining(", ", type.label() + " (", ")"))
                    + (reference == null
                            ? ""
                            : reference.clause(parent != null
                                    ? names.apply(parent)
                                    : table.schema().label() + "." + Identifiers.quote(reference.key.parent())));
        }
        // SQLAlchemy removes one pair of outer parentheses, which would break (a) OR (b).
        String text = texts.expression(condition);
        return "CHECK (" + texts.checkComment(table, name) + (pretty && !text.startsWith("(") ? text : "(" + text + ")")
                + ")";
    }
}
