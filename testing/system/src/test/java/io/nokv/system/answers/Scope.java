package io.nokv.system.answers;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The columns that an expression can name. Rows that agree in {@code key} agree in all columns, so that an order by them
 * has one result.
 */
record Scope(List<Column> columns, List<String> key, Scope outer) {
    static final Scope NONE = new Scope(List.of(), List.of(), null);

    /** A column or, above a GROUP BY, a grouped expression or an aggregate. */
    record Column(Tree tree, Type type) {
        static Column named(String name, Type type) {
            return new Column(Tree.of(type.name(), name), type);
        }

        /** Whether a subquery can name it. */
        boolean plain() {
            return tree.sql().matches("[a-z0-9_.]+");
        }
    }

    List<Column> of(Type type) {
        return columns.stream().filter(column -> column.type == type).toList();
    }

    /** Columns of the queries around this one. */
    List<Column> outerOf(Type type) {
        List<Column> found = new ArrayList<>();
        for (Scope s = outer; s != null; s = s.outer) {
            s.of(type).stream().filter(Column::plain).forEach(found::add);
        }
        return found;
    }

    List<String> names() {
        return columns.stream().filter(Column::plain).map(column -> column.tree.sql()).toList();
    }

    Scope and(Scope other) {
        return new Scope(Stream.concat(columns.stream(), other.columns.stream()).toList(),
                Stream.concat(key.stream(), other.key.stream()).toList(), outer);
    }
}
