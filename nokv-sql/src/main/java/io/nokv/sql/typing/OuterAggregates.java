package io.nokv.sql.typing;

import io.nokv.sql.error.SqlState;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.validate.SelectScope;
import org.jspecify.annotations.Nullable;

/**
 * The check for an aggregate that uses only columns of outer queries. SQL evaluates it in the outer query, but Calcite in the subquery. If {@code u}
 * has no column {@code x}, {@code x = (SELECT max(x) FROM u)} would then be true for every row.
 */
record OuterAggregates(SelectScope scope) {
    private static final Set<SqlKind> CLAUSES = Set.of(SqlKind.FILTER, SqlKind.WITHIN_GROUP, SqlKind.WITHIN_DISTINCT);

    /** Fails with 42803 if the query has such an aggregate. The validator must have qualified its columns. */
    void reject() {
        Objects.requireNonNullElse(scope.getExpandedSelectList(), List.<SqlNode>of()).forEach(this::check);
        check(scope.getNode().getHaving());
    }

    private void check(@Nullable SqlNode node) {
        if (!(node instanceof SqlCall call) || call.isA(SqlKind.QUERY) || call.getKind() == SqlKind.OVER) {
            return;
        }
        if (!call.getOperator().isAggregator() && !call.isA(CLAUSES)) {
            call.getOperandList().forEach(this::check);
            return;
        }
        List<SqlNode> inputs = inputs(call).toList();
        if (!inputs.isEmpty() && inputs.stream().allMatch(this::isOuter)) {
            throw SqlState.GROUPING_ERROR
                    .failure("an aggregate in a subquery uses only columns of an outer query, such as "
                            + inputs.getFirst())
                    .withHint("check the column's name, or move the aggregate to the outer query");
        }
    }

    /** Returns the columns and subqueries of an expression. */
    private static Stream<SqlNode> inputs(@Nullable SqlNode node) {
        return switch (node) {
            case SqlIdentifier column -> Stream.of(column);
            case SqlCall call when call.isA(SqlKind.QUERY) -> Stream.of(call);
            case SqlCall call -> call.getOperandList().stream().flatMap(OuterAggregates::inputs);
            case SqlNodeList list -> list.stream().flatMap(OuterAggregates::inputs);
            case null, default -> Stream.empty();
        };
    }

    private boolean isOuter(SqlNode input) {
        return input instanceof SqlIdentifier column && column.names.size() == 2
                && !scope.getChildren().contains(scope.fullyQualify(column).namespace);
    }
}
