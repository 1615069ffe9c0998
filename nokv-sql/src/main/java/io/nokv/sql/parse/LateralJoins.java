package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.Objects;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;

/**
 * Keeps lateral joins at the start of a FROM clause. Calcite numbers the tables that a lateral item can see from the start of its join, but looks
 * them up from the start of the clause. It would read another table's column if the join were the right operand of another one.
 */
final class LateralJoins {
    private LateralJoins() {}

    /** Returns an equivalent of {@code tables} whose right operand has no lateral join. Fails with 0A000 if the joins cannot be regrouped. */
    static SqlCall regroup(SqlCall tables) {
        if (!(tables instanceof SqlJoin join)) {
            return tables;
        }
        if (join.getRight() instanceof SqlJoin nested && hasLateralJoin(nested)) {
            if (isProduct(join) && commutesWithProduct(nested)) {
                join.setRight(nested.getLeft());
                nested.setLeft(join);
                return regroup(nested);
            }
            throw SqlState.NOT_SUPPORTED.failure("a lateral join is not supported inside this nested join; move the"
                    + " nested join to the start of FROM, or into a subquery");
        }
        return join;
    }

    /** Returns whether a lateral item follows another item in {@code tables}. */
    private static boolean hasLateralJoin(SqlNode tables) {
        return tables instanceof SqlJoin join && (hasLateralItem(join.getRight()) || hasLateralJoin(join.getLeft()));
    }

    private static boolean isProduct(SqlJoin join) {
        return join.getJoinType() == JoinType.COMMA || join.getJoinType() == JoinType.CROSS;
    }

    private static boolean commutesWithProduct(SqlJoin join) {
        return !join.getJoinType().generatesNullsOnLeft() && !join.isNatural();
    }

    private static boolean hasLateralItem(SqlNode node) {
        return switch (node.getKind()) {
            case JOIN -> hasLateralItem(((SqlJoin) node).getLeft()) || hasLateralItem(((SqlJoin) node).getRight());
            case AS -> !(((SqlCall) node).operand(0) instanceof SqlJoin) && hasLateralItem(((SqlCall) node).operand(0));
            case LATERAL -> true;
            case UNNEST -> hasColumn(node);
            default -> false;
        };
    }

    private static boolean hasColumn(SqlNode node) {
        return switch (node) {
            case SqlCall call ->
                call.getOperandList().stream().filter(Objects::nonNull).anyMatch(LateralJoins::hasColumn);
            case SqlNodeList list -> list.stream().anyMatch(LateralJoins::hasColumn);
            default -> node instanceof SqlIdentifier;
        };
    }
}
