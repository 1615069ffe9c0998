package io.nokv.sql.jsonpath;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.array.CompositeLimit;
import io.nokv.sql.expr.MatchContext;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A compiled path expression, or a part of one. It maps the current item to a sequence of items. A condition yields true, false or JSON's null. */
@FunctionalInterface
interface Path {
    /**
     * The state of one evaluation.
     *
     * @param lax whether arrays are unwrapped and wrapped as needed, and missing members are ignored
     * @param last the highest subscript of the innermost array that is being subscripted
     */
    record Context(Jsonb root, Jsonb variables, boolean lax, int last, MatchContext statement) {
        Context withLast(int subscript) {
            return new Context(root, variables, lax, subscript, statement);
        }

        /** Returns the elements of an array in lax mode, and otherwise the item itself. */
        List<Jsonb> unwrapped(Jsonb item) {
            return lax && item.kind() == Kind.ARRAY ? item.elements() : List.of(item);
        }
    }

    void emit(Context context, Jsonb current, Consumer<Jsonb> out);

    /** Adds the items to a list. Fails if they exceed the size limit of a JSON value. */
    default void collect(Context context, Jsonb current, List<Jsonb> items) {
        long[] bytes = {0};
        emit(context, current, item -> {
            bytes[0] = CompositeLimit.check(bytes[0] + item.weight());
            items.add(item);
        });
    }

    default List<Jsonb> items(Context context, Jsonb current) {
        List<Jsonb> items = new ArrayList<>();
        collect(context, current, items);
        return items;
    }

    /** Returns the items as operands see them, which is with arrays unwrapped in lax mode. */
    default List<Jsonb> operands(Context context, Jsonb current) {
        return items(context, current).stream().flatMap(item -> context.unwrapped(item).stream()).toList();
    }

    /** Returns an error about the data, which conditions and silent calls suppress. */
    static SqlFailure mismatch(String sqlState, String message) {
        return new SqlFailure(sqlState, "INVALID_PARAMETER", message, null);
    }

    /** Rethrows a failure unless it is an error about the data. */
    static void suppress(SqlFailure failure) {
        if (!failure.sqlState().startsWith("22")) {
            throw failure;
        }
    }
}
