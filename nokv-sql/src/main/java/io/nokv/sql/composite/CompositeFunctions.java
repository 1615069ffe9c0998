package io.nokv.sql.composite;

import io.nokv.sql.typing.FunctionTable;

/** The registration of all scalar functions and sets of this package. */
public final class CompositeFunctions {
    private CompositeFunctions() {}

    public static void register(FunctionTable table) {
        ArrayFunctions.register(table);
        TextSplitting.register(table);
        Series.register(table);
        RangeTests.register(table);
        JsonFunctions.register(table);
        JsonBuilders.register(table);
    }
}
