package io.nokv.sql.parse.syntax;

import io.nokv.sql.parse.BareNames;
import io.nokv.sql.row.Trees;
import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.type.SqlTypeName;
import org.jspecify.annotations.Nullable;

/** The list of the constructs that have the same values in every dialect. Anything that it lacks counts as dependent on the dialect. */
final class DialectNeutrality {
    private static final Set<SqlKind> KINDS = Set.of(SqlKind.SELECT, SqlKind.JOIN, SqlKind.AS, SqlKind.WITH,
            SqlKind.WITH_ITEM, SqlKind.ORDER_BY,
            SqlKind.DESCENDING, SqlKind.NULLS_FIRST, SqlKind.NULLS_LAST, SqlKind.LATERAL, SqlKind.COLLECTION_TABLE,
            SqlKind.AND, SqlKind.OR, SqlKind.NOT,
            SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.LESS_THAN, SqlKind.LESS_THAN_OR_EQUAL, SqlKind.GREATER_THAN,
            SqlKind.GREATER_THAN_OR_EQUAL,
            SqlKind.BETWEEN, SqlKind.IN, SqlKind.NOT_IN, SqlKind.EXISTS, SqlKind.IS_NULL, SqlKind.IS_NOT_NULL,
            SqlKind.IS_TRUE, SqlKind.IS_FALSE,
            SqlKind.IS_DISTINCT_FROM, SqlKind.IS_NOT_DISTINCT_FROM, SqlKind.MINUS_PREFIX, SqlKind.FILTER, SqlKind.OVER,
            SqlKind.WINDOW, SqlKind.ROW);
    private static final Set<String> FUNCTIONS = Set.of("count", "min", "max", "sum", "row_number", "rank", "now",
            "nextval", "gen_random_uuid", "random", "abs",
            "length", "->", "->>", "inode_of", "path_of", "subtree", "du");

    private DialectNeutrality() {}

    static boolean holdsFor(@Nullable SqlNode node) {
        return switch (node) {
            case null -> true;
            case SqlIdentifier name -> !BareNames.isLocalTimestamp(name);
            case SqlCharStringLiteral _ -> true;
            case SqlNumericLiteral number -> number.isExact();
            case SqlLiteral other ->
                Set.of(SqlTypeName.BOOLEAN, SqlTypeName.NULL, SqlTypeName.SYMBOL).contains(other.getTypeName());
            case SqlNodeList list -> list.stream().allMatch(DialectNeutrality::holdsFor);
            case SqlCall call ->
                isNeutralOperator(call) && call.getOperandList().stream().allMatch(DialectNeutrality::holdsFor);
            default -> false;
        };
    }

    private static boolean isNeutralOperator(SqlCall call) {
        return switch (call.getKind()) {
            case LIKE -> call.operandCount() == 3 || (call.operand(1) instanceof SqlCharStringLiteral pattern
                    && !pattern.getValueAs(String.class).contains("\\"));
            // Without a number, the operands may be times and intervals.
            case PLUS, MINUS, TIMES, DIVIDE ->
                call.getOperandList().stream().anyMatch(SqlNumericLiteral.class::isInstance);
            default -> call.isA(KINDS) || FUNCTIONS.contains(Trees.name(call));
        };
    }
}
