package io.nokv.sql.plan.convert;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Computed;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexWindow;
import org.apache.calcite.sql.SqlKind;

/** Removes the padding of {@linkplain NamedType#unevenlyPadded unevenly padded} values before aggregates, sorts, windows and set operations compare them. */
final class PaddedGroups {
    private PaddedGroups() {}

    /** Rewrites the operators of one SELECT or set operation. Returns the same node if it has no such values. */
    static RelNode rewrite(RelNode rel) {
        List<RelNode> inputs = switch (rel) {
            case SetOp set when !set.all || set.kind != SqlKind.UNION ->
                set.getInputs().stream().map(input -> trimmed(input, set.getRowType())).toList();
            case LogicalAggregate aggregate -> List.of(trimmed(rewrite(aggregate.getInput())));
            case LogicalSort sort when sort.getSortExps().stream()
                    .anyMatch(key -> NamedType.isUnevenlyPadded(key.getType())) ->
                List.of(trimmed(rewrite(sort.getInput())));
            case LogicalProject _,LogicalFilter _,LogicalSort _ -> List.of(rewrite(rel.getInput(0)));
            default -> rel.getInputs();
        };
        RelNode copy = inputs.equals(rel.getInputs()) ? rel : rel.copy(rel.getTraitSet(), inputs);
        return copy instanceof LogicalProject project && project.containsOver()
                ? project.accept(new Windows(rel.getCluster().getRexBuilder()))
                : copy;
    }

    private static RelNode trimmed(RelNode rel) {
        return trimmed(rel, rel.getRowType());
    }

    /** Trims the fields that are unevenly padded in {@code compared}. */
    private static RelNode trimmed(RelNode rel, RelDataType compared) {
        if (compared.getFieldList().stream().noneMatch(field -> NamedType.isUnevenlyPadded(field.getType()))) {
            return rel;
        }
        RexBuilder rex = rel.getCluster().getRexBuilder();
        return LogicalProject.create(rel, List.of(),
                compared.getFieldList().stream()
                        .map(field -> trimmed(rex, rex.makeInputRef(rel, field.getIndex()), field.getType())).toList(),
                rel.getRowType(), Set.of());
    }

    private static RexNode trimmed(RexBuilder rex, RexNode value, RelDataType compared) {
        return NamedType.isUnevenlyPadded(compared)
                ? Computed.strict("WITHOUT_PADDING", text -> TableColumn.unpadded((String) text[0])).build(rex,
                        value.getType(), List.of(value))
                : value;
    }

    private static final class Windows extends RexShuttle {
        private final RexBuilder rex;

        Windows(RexBuilder rex) {
            this.rex = rex;
        }

        @Override
        public RexWindow visitWindow(RexWindow window) {
            return new RexShuttle() {
                @Override
                public RexNode visitCall(RexCall key) {
                    return trimmed(rex, key, key.getType());
                }

                @Override
                public RexNode visitInputRef(RexInputRef key) {
                    return trimmed(rex, key, key.getType());
                }
            }.visitWindow(window);
        }
    }
}
