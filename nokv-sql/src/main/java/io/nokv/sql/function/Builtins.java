package io.nokv.sql.function;

import io.nokv.sql.composite.CompositeFunctions;
import io.nokv.sql.jsonpath.JsonPathFunctions;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.FunctionTable;

/** The function tables of the dialects. */
public final class Builtins {
    private Builtins() {}

    /** Returns a new table, to which the caller may add. */
    public static FunctionTable of(Dialect dialect) {
        FunctionTable table = new FunctionTable(dialect);
        LegacyOverloads.register(table);
        NumberOperators.register(table);
        MathFunctions.register(table);
        TextFunctions.register(table);
        PatternFunctions.register(table);
        TimeOperators.register(table);
        TimeFunctions.register(table);
        CompositeFunctions.register(table);
        JsonPathFunctions.register(table);
        return table;
    }
}
