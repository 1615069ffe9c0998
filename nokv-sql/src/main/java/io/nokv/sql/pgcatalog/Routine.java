package io.nokv.sql.pgcatalog;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A function, as pg_proc describes it.
 *
 * @param volatility the value of {@code provolatile}
 * @param columns the columns of a table function; empty for other functions
 */
record Routine(long oid, Schema schema, String name, String volatility, List<Parameter> parameters,
        CatalogType result, List<Parameter> columns, @Nullable String remarks) {
    /** A parameter or result column. Its name may be empty. */
    record Parameter(String name, CatalogType type) {}

    boolean returnsSet() {
        return !columns.isEmpty();
    }

    /** Returns the name with the parameter types, as {@code regprocedure} shows it. */
    String signature() {
        return parameters.stream().map(each -> each.type.sqlName()).collect(Collectors.joining(",", name + "(", ")"));
    }

    String argumentList() {
        return list(parameters);
    }

    String resultText() {
        return returnsSet() ? "TABLE(" + list(columns) + ")" : result.sqlName();
    }

    private static String list(List<Parameter> parameters) {
        return parameters.stream()
                .map(each -> (each.name.isEmpty() ? "" : Identifiers.quote(each.name) + " ") + each.type.sqlName())
                .collect(Collectors.joining(", "));
    }
}
