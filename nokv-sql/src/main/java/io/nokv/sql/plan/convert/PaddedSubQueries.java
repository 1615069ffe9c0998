package io.nokv.sql.plan.convert;

import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.ComparisonRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;

/** Makes IN, ANY and ALL over a subquery ignore the padding of CHAR(n), as other comparisons do. */
final class PaddedSubQueries extends RexShuttle {
    private final RexBuilder rex;

    PaddedSubQueries(RexBuilder rex) {
        this.rex = rex;
    }

    @Override
    public RexNode visitSubQuery(RexSubQuery query) {
        List<RexNode> values = new ArrayList<>();
        List<RexNode> columns = new ArrayList<>();
        for (RexNode value : query.getOperands()) {
            List<RexNode> pair = List.of(value, rex.makeInputRef(query.rel, columns.size()));
            if (pair.stream().anyMatch(side -> NamedType.variantOf(side.getType()) == NamedType.Variant.PADDED)) {
                pair = ComparisonRules.comparable(rex, pair);
            } else if (pair.stream().anyMatch(side -> ComparisonRules.isPaddedArray(side.getType()))) {
                pair = ComparisonRules.trimElements(rex, pair);
            }
            values.add(pair.get(0));
            columns.add(pair.get(1));
        }
        if (values.isEmpty()
                || (values.equals(query.getOperands()) && RexUtil.isIdentity(columns, query.rel.getRowType()))) {
            return query;
        }
        return query.clone(query.getType(), values).clone(
                LogicalProject.create(query.rel, List.of(), columns, query.rel.getRowType().getFieldNames(), Set.of()));
    }
}
