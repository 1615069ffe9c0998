package io.nokv.sql.plan;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.plan.physical.PlanNode;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.typing.VolatileCall;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.Union;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;

/** Tells plans that are over after some microseconds whatever the parameters are. What is not known to be so is not. */
final class Briefness {
    private static final Set<String> OPERATORS = Set.of("Get", "TableLookup", "Project", "Filter", "Limit", "Values",
            "Empty");
    private static final int MOST_VALUES = 16;
    private static final Set<SqlKind> AGGREGATES = EnumSet.of(SqlKind.COUNT, SqlKind.SUM, SqlKind.SUM0, SqlKind.MIN,
            SqlKind.MAX, SqlKind.AVG);

    /** Their time does not grow with their arguments, or hardly. */
    private static final Set<SqlKind> CALLS = EnumSet.of(SqlKind.EQUALS, SqlKind.NOT_EQUALS, SqlKind.LESS_THAN,
            SqlKind.LESS_THAN_OR_EQUAL, SqlKind.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL, SqlKind.AND, SqlKind.OR,
            SqlKind.NOT, SqlKind.IS_NULL, SqlKind.IS_NOT_NULL, SqlKind.IS_TRUE, SqlKind.IS_NOT_TRUE, SqlKind.PLUS,
            SqlKind.MINUS, SqlKind.TIMES, SqlKind.CAST);
    private static final Set<String> FUNCTIONS = Set.of("INODE_OF", "NOKV_INODE_IN", "NOKV_INODE_FOR", "NOKV_TEXT",
            "NOKV_MOUNT_OF", "CURRENT_CATALOG", "CURRENT_TIMESTAMP", "NOW");

    private static final Set<String> KEY_GENERATORS = Set.of("NEXTVAL", "GEN_RANDOM_UUID");

    private Briefness() {}

    /** @param isChange whether the plan computes the rows of a change, which may draw keys because no event loop attempts it */
    static boolean of(RelNode rel, PlanNode plan, boolean isChange) {
        for (PlanNode at = plan.usual(); at != null; at = at.inputs().isEmpty()
                ? null
                : at.inputs().getFirst().usual()) {
            boolean isKnown = OPERATORS.contains(at.name()) || (isChange && at.name().equals("Volatile"));
            if (at.inputs().size() > 1 || !isKnown || at.rows() > MOST_VALUES) {
                return false;
            }
        }
        return hasBriefExpressions(rel);
    }

    /** Returns whether a query only computes brief expressions from the rows of one table, as most RETURNING clauses do. */
    static boolean isProjection(RelNode rel) {
        return (rel instanceof Project project ? project.getInput() : rel) instanceof TableScan
                && hasBriefExpressions(rel);
    }

    private static boolean drawsKey(RexCall call) {
        return call.getOperator().equals(VolatileColumns.NEW_ROW)
                || (call.getOperator().getName().equals("CAST")
                        && call.getOperands().getFirst() instanceof RexCall key && drawsKey(key))
                || (call.getOperator() instanceof VolatileCall drawn && KEY_GENERATORS.contains(drawn.functionName()));
    }

    private static boolean hasBriefExpressions(RelNode rel) {
        Expressions expressions = new Expressions();
        rel.accept(expressions);
        return expressions.brief;
    }

    /**
    * Returns whether a query and its subqueries only filter, join, group and sort permanent tables, and call no function that reads paths.
    *
    * @param orFiles whether the table {@code files} is allowed too
    */
    static boolean readsOnlyTables(RelNode query, boolean orFiles) {
        AtomicBoolean only = new AtomicBoolean(true);
        Volatility.walk(query, rel -> {
            only.compareAndSet(true, switch (rel) {
                case TableScan scan when scan.getTable()
                        .unwrap(Catalog.CatalogTable.class) instanceof Catalog.CatalogTable builtIn ->
                    orFiles && builtIn.table() == NamespaceTable.FILES;
                case TableScan scan ->
                    scan.getTable().unwrap(TableDefinition.Relation.class) instanceof TableDefinition.Relation relation
                            && !relation.table().isTemporary();
                case Filter _,Project _,Join _,Sort _,Union _ -> true;
                case Aggregate aggregate -> aggregate.getGroupSets().size() == 1
                        && aggregate.getAggCallList().stream()
                                .allMatch(call -> AGGREGATES.contains(call.getAggregation().getKind()));
                default -> false;
            });
            return only.get();
        }, node -> only.compareAndSet(true,
                !(node instanceof RexCall call && call.getOperator().getName().contains("INODE"))));
        return only.get();
    }

    static boolean isBrief(RexCall call) {
        return CALLS.contains(call.getKind()) || FUNCTIONS.contains(call.getOperator().getName())
                || (call.getOperator().getName().equals("CAST") && isSmall(call.getOperands().getFirst()))
                || (call.getOperator().getName().equals("||") && call.getOperands().getFirst() instanceof RexLiteral
                        && call.getOperands().getLast() instanceof RexDynamicParam);
    }

    private static boolean isSmall(RexNode value) {
        return SqlTypeUtil.isDatetime(value.getType())
                || (value instanceof RexDynamicParam && SqlTypeUtil.isNumeric(value.getType()));
    }

    private static final class Expressions extends RelHomogeneousShuttle {
        private boolean brief = true;

        private final RexShuttle calls = new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                brief &= isBrief(call) || drawsKey(call);
                return super.visitCall(call);
            }

            @Override
            public RexNode visitOver(RexOver over) {
                brief = false;
                return over;
            }
        };

        @Override
        public RelNode visit(RelNode rel) {
            rel.accept(calls);
            if (rel instanceof VolatileColumns columns) {
                columns.expressions().forEach(expression -> expression.accept(calls));
            }
            return super.visit(rel);
        }
    }
}
