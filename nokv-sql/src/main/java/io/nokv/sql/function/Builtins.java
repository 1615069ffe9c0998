package io.nokv.sql.function;

import static io.nokv.sql.api.Column.Type.VARCHAR;

import io.nokv.sql.composite.CompositeFunctions;
import io.nokv.sql.expr.PostgresScalars;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.FunctionTable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The function tables of the dialects. */
public final class Builtins {
    private static final Map<Dialect, FunctionTable> TABLES = new ConcurrentHashMap<>();

    private Builtins() {}

    public static FunctionTable of(Dialect dialect) {
        return TABLES.computeIfAbsent(dialect, Builtins::create);
    }

    private static FunctionTable create(Dialect dialect) {
        FunctionTable table = new FunctionTable(dialect);
        NumberOperators.register(table);
        MathFunctions.register(table);
        TextFunctions.register(table);
        PatternFunctions.register(table);
        TimeOperators.register(table);
        TimeFunctions.register(table);
        CompositeFunctions.register(table);
        table.addTotal("VERSION", VARCHAR, List.of(), _ -> "NoKV " + PostgresScalars.VERSION);
        return table;
    }
}
