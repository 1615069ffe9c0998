package io.nokv.sql.parse;

import java.util.Set;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a VALUES that refers to columns in a SELECT, if it is the subquery of IN, ANY, ALL or EXISTS. Calcite's validator copies a bare VALUES when it
 * qualifies the columns, and then cannot type the copy.
 */
final class SubqueryValues {
    private static final Set<SqlKind> PREDICATES = Set.of(SqlKind.IN, SqlKind.NOT_IN, SqlKind.SOME, SqlKind.ALL,
            SqlKind.EXISTS, SqlKind.UNIQUE);

    private SubqueryValues() {}

    /** Changes {@code node} if it is such a predicate. */
    static void wrap(SqlNode node) {
        if (node instanceof SqlCall call && call.isA(PREDICATES) && call.operandCount() > 0) {
            wrapOperand(call, call.operandCount() - 1);
        }
    }

    private static void wrapOperand(SqlCall parent, int index) {
        if (!(parent.operand(index) instanceof SqlCall query)) {
            return;
        }
        if (query.isA(SqlKind.SET_QUERY)) {
            for (int i = 0; i < query.operandCount(); i++) {
                wrapOperand(query, i);
            }
        } else if (query.getKind() == SqlKind.VALUES && hasIdentifier(query)) {
            SqlParserPos position = query.getParserPosition();
            parent.setOperand(index, new SqlSelect(position, null, SqlNodeList.of(SqlIdentifier.star(position)), query,
                    null, null, null, null, null, null, null, null, null));
        }
    }

    private static boolean hasIdentifier(@Nullable SqlNode node) {
        return switch (node) {
            case SqlIdentifier _ -> true;
            case SqlCall call -> call.getOperandList().stream().anyMatch(SubqueryValues::hasIdentifier);
            case SqlNodeList list -> list.stream().anyMatch(SubqueryValues::hasIdentifier);
            case null, default -> false;
        };
    }
}
