package io.nokv.sql.parse;

import io.nokv.sql.pgcatalog.CatalogFunctions;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Effect;
import java.util.Locale;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.jspecify.annotations.Nullable;

/** The lookup of the effects that scalar functions and table functions have declared. They are the same in all dialects. */
public final class FunctionEffects {
    private FunctionEffects() {}

    /** Returns whether a function has an effect. The name may be in any case. */
    public static boolean has(String function, Effect effect) {
        return CatalogFunctions.withBuiltins(Dialect.NOKV).has(function, effect) || switch (effect) {
            case CHANGE -> {
                FunctionOperator own = FunctionOperator.find(function);
                yield own != null && own.function().hasEffect();
            }
            case PRIVILEGED_READ -> OperatorTable.named(function.toLowerCase(Locale.ROOT)).stream()
                    .anyMatch(FunctionOperator.Scalar.class::isInstance);
            case VOLATILE, POSTGRES_PLACEMENT, SEQUENCE_ASSIGNMENT -> false;
        };
    }

    /** Returns whether a parse tree has a call of a volatile function. */
    static boolean isVolatile(@Nullable SqlNode tree) {
        if (tree instanceof SqlCall call) {
            return has(call.getOperator().getName(), Effect.VOLATILE)
                    || call.getOperandList().stream().anyMatch(FunctionEffects::isVolatile);
        }
        return tree instanceof SqlNodeList list && list.stream().anyMatch(FunctionEffects::isVolatile);
    }
}
