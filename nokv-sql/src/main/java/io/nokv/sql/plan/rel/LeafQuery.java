package io.nokv.sql.plan.rel;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.parse.FunctionOperator;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.logical.LogicalTableFunctionScan;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * Filters and projections over one table or table function, as one thing.
 *
 * @param conditions a conjunction over the leaf's columns
 * @param projects over the leaf's columns; null: all columns as they are
 * @param needed the fields of the result that anybody looks at: others may be NULL; null: all
 * @param type of the result
 */
public record LeafQuery(Leaf leaf, List<RexNode> conditions, List<RexNode> projects, ImmutableBitSet needed,
        RelDataType type) {
    public sealed interface Leaf {
        RelDataType rowType();
    }

    /** @param asOf a time, or null */
    public record TableLeaf(NamespaceTable table, RexNode asOf, RelDataType rowType) implements Leaf {}

    /** A temporary or permanent table, with the time of FOR SYSTEM_TIME AS OF or null. */
    public record UserTableLeaf(TableDefinition.Relation relation, RexNode asOf, RelDataType rowType) implements Leaf {}

    public record FunctionLeaf(TableFunction function, List<RexNode> arguments, RelDataType rowType) implements Leaf {}

    /** Returns a node as the query of a built-in table or a table function, or null if it is anything else. */
    public static LeafQuery of(RelNode rel) {
        return of(rel, false);
    }

    /** Returns a node as the query of a temporary or permanent table, or null if it is anything else. */
    public static LeafQuery ofUserTable(RelNode rel) {
        return of(rel, true);
    }

    private static LeafQuery of(RelNode rel, boolean ofUser) {
        return switch (rel) {
            case TableScan scan -> ofUser ? userTable(scan) : table(scan, null);
            case LogicalSnapshot snapshot -> {
                LeafQuery input = of(snapshot.getInput(), ofUser);
                Leaf leaf = switch (input == null ? null : input.leaf) {
                    case TableLeaf table when table.asOf == null ->
                        new TableLeaf(table.table, snapshot.getPeriod(), table.rowType);
                    case UserTableLeaf table when table.asOf == null ->
                        new UserTableLeaf(table.relation, snapshot.getPeriod(), table.rowType);
                    case null, default -> null;
                };
                yield leaf == null ? null : new LeafQuery(leaf, input.conditions, input.projects, null, input.type);
            }
            case LogicalTableFunctionScan scan when !ofUser && scan.getCall() instanceof RexCall call
                    && call.getOperator() instanceof FunctionOperator operator ->
                new LeafQuery(new FunctionLeaf(operator.function(), call.getOperands(), scan.getRowType()), List.of(),
                        null, null, scan.getRowType());
            case LogicalFilter filter -> {
                LeafQuery input = of(filter.getInput(), ofUser);
                yield input == null ? null : input.filtered(filter.getCondition());
            }
            case LogicalProject project -> {
                LeafQuery input = of(project.getInput(), ofUser);
                yield input == null || RexOver.containsOver(project.getProjects(), null)
                        ? null
                        : new LeafQuery(input.leaf, input.conditions, input.inLeafTerms(project.getProjects()), null,
                                project.getRowType());
            }
            default -> null;
        };
    }

    private static LeafQuery userTable(TableScan scan) {
        TableDefinition.Relation relation = scan.getTable().unwrap(TableDefinition.Relation.class);
        return relation == null
                ? null
                : new LeafQuery(new UserTableLeaf(relation, null, scan.getRowType()), List.of(), null, null,
                        scan.getRowType());
    }

    private static LeafQuery table(TableScan scan, RexNode asOf) {
        Catalog.CatalogTable table = scan.getTable().unwrap(Catalog.CatalogTable.class);
        return table == null
                ? null
                : new LeafQuery(new TableLeaf(table.table(), asOf, scan.getRowType()),
                        table.isOfSession() ? List.of(ofSession(scan)) : List.of(), null, null, scan.getRowType());
    }

    /** The mount is known when the plan runs: plans are shared by the sessions of all mounts. */
    private static RexNode ofSession(TableScan scan) {
        RexBuilder rex = scan.getCluster().getRexBuilder();
        return rex.makeCall(SqlStdOperatorTable.EQUALS, rex.makeInputRef(scan, 0),
                rex.makeCall(SqlStdOperatorTable.CURRENT_CATALOG));
    }

    private LeafQuery filtered(RexNode condition) {
        List<RexNode> all = new ArrayList<>(conditions);
        for (RexNode term : RelOptUtil.conjunctions(condition)) {
            all.add(inLeafTerms(term));
        }
        return new LeafQuery(leaf, List.copyOf(all), projects, needed, type);
    }

    /** Nobody looks at other fields of the result than these. */
    public LeafQuery needing(ImmutableBitSet fields) {
        return new LeafQuery(leaf, conditions, projects, fields, type);
    }

    List<RexNode> inLeafTerms(List<RexNode> nodes) {
        return nodes.stream().map(this::inLeafTerms).toList();
    }

    /** An expression over the result as one over the leaf. */
    public RexNode inLeafTerms(RexNode node) {
        return projects == null ? node : substitute(node, projects);
    }

    static RexNode substitute(RexNode node, List<RexNode> inputs) {
        return node.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                return inputs.get(ref.getIndex());
            }
        });
    }
}
