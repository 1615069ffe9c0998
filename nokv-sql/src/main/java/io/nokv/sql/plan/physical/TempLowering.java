package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.exec.scan.TempScan;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.plan.condition.TableConditions;
import java.util.List;
import java.util.Objects;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/** The access to a temporary table. */
final class TempLowering {
    /** Plans do not depend on the contents. With this estimate, a join looks up the table's rows in the namespace. */
    private static final double ESTIMATED_ROWS = 1_000;

    private TempLowering() {}

    static boolean applies(TableScan scan) {
        return scan.getTable().unwrap(TableDefinition.Relation.class) != null;
    }

    /**
     * Returns a scan, or a lookup if the conditions give a whole unique key. The caller still checks the conditions.
     *
     * @param needed null for all columns
     */
    static PlanNode lower(TableScan scan, List<RexNode> conditions, @Nullable ImmutableBitSet needed) {
        TableDefinition.Relation relation = scan.getTable().unwrapOrThrow(TableDefinition.Relation.class);
        List<TableDefinition.Index> indexes = relation.table().uniqueIndexes();
        TableConditions analyzed = TableConditions.analyze(scan.getRowType(), conditions, 0);
        TempScan.Key key = null;
        String detail = relation.table().name();
        for (int i = 0; i < indexes.size() && key == null; i++) {
            List<RexNode> values = indexes.get(i).columns().stream().map(column -> valueOf(column, analyzed))
                    .takeWhile(Objects::nonNull).toList();
            if (values.size() == indexes.get(i).columns().size()) {
                key = new TempScan.Key(i, ExprCompiler.plain().compileAll(values));
                detail += " using " + indexes.get(i).name();
            }
        }
        return new PlanNode(key == null ? "TempScan" : "TempLookup", detail, List.of(), scan.getRowType(),
                key == null ? ESTIMATED_ROWS : 1, RowOrdering.NONE,
                new TempScan(relation, needed == null ? null : needed.toBitSet(), key));
    }

    private static @Nullable RexNode valueOf(int column, TableConditions conditions) {
        return conditions.on(column).stream().filter(each -> each.condition().isA(SqlKind.EQUALS))
                .map(each -> each.operands().getFirst()).findFirst().orElse(null);
    }
}
