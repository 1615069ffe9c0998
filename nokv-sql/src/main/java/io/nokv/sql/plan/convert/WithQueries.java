package io.nokv.sql.plan.convert;

import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.parse.MaterializedName;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.plan.rel.LockingFetch;
import io.nokv.sql.plan.rel.SortedChoice;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.plan.rel.WithQuery;
import io.nokv.sql.plan.rel.WithScope;
import io.nokv.sql.plan.rel.WorkTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The WITH queries of one statement that run once: those that are volatile, have an effect, lock rows or say MATERIALIZED. */
public final class WithQueries {
    /** By the position object of the name, which the copies of a WITH clause share. A view has new ones for each use. */
    private final IdentityHashMap<SqlParserPos, WithQuery.Item> items = new IdentityHashMap<>();
    /** For each query, the tables and values that its first use reads. */
    private final Map<WithQuery.Item, List<Object>> meanings = new HashMap<>();
    private int numbers;
    private boolean hasSeveralQueries;

    /** Declares that the statement is planned as several queries. A query that is planned later may use any WITH query again. */
    public void spanSeveralQueries() {
        hasSeveralQueries = true;
    }

    /** Returns the results of changes in WITH that a converted query reads. */
    public static Set<TableDefinition.Relation> changesReadBy(RelNode query) {
        Set<TableDefinition.Relation> read = new HashSet<>();
        Volatility.walk(query, rel -> {
            TableDefinition.Relation table = rel instanceof TableScan scan
                    ? scan.getTable().unwrap(TableDefinition.Relation.class)
                    : null;
            if (table != null && table.form() == TableDefinition.Form.RETURNED) {
                read.add(table);
            }
            return true;
        }, _ -> {});
        return read;
    }

    /** Returns the node for one use of a WITH query, which is the converted query itself if every use may run it. */
    RelNode use(SqlWithItem written, RelNode query) {
        boolean isVolatile = Volatility.differsBetweenUses(query) || Effects.firstIn(query) != null;
        if (!isVolatile && !(written.name instanceof MaterializedName)) {
            return query;
        }
        return new WithQuery(query, items.computeIfAbsent(written.name.getParserPosition(),
                _ -> new WithQuery.Item(written.name.getSimple(), numbers++, isCorrelated(query), isVolatile,
                        written.name instanceof MaterializedName)));
    }

    private static boolean isCorrelated(RelNode query) {
        // NestedLateralJoins represents its references as outer values until the conversion ends.
        List<RexNode> nodes = new ArrayList<>();
        Volatility.walk(query, _ -> true, nodes::add);
        return nodes.stream().anyMatch(OuterValue.class::isInstance) || !RelOptUtil.getVariablesUsed(query).isEmpty()
                || !WorkTables.outerIn(query).isEmpty();
    }

    /** Returns the converted body of a WITH clause, in a {@link WithScope} if it needs one. */
    RelNode scope(SqlWith with, RelNode body) {
        List<WithQuery.Item> correlated = with.withList.stream()
                .map(item -> items.get(((SqlWithItem) item).name.getParserPosition()))
                .filter(item -> item != null && item.isCorrelated()).toList();
        return correlated.isEmpty() ? body : new WithScope(body, correlated);
    }

    /**
     * Decides which queries must store their rows. The mounts of the statement's tables must be resolved.
     *
     * @param rerunsSubqueries whether uncorrelated subqueries also run for each row
     * @throws SqlFailure 0A000 if the uses of a volatile query read different mounts
     */
    public RelNode share(RelNode root, boolean rerunsSubqueries) {
        return items.isEmpty() ? root : share(root, false, rerunsSubqueries);
    }

    private RelNode share(RelNode rel, boolean repeated, boolean rerunsSubqueries) {
        List<RelNode> inputs = new ArrayList<>();
        for (RelNode input : rel.getInputs()) {
            boolean loop = !inputs.isEmpty() && (rel instanceof Correlate || rel instanceof RepeatUnion);
            inputs.add(share(input, repeated || loop, rerunsSubqueries));
        }
        RelNode copy = (inputs.equals(rel.getInputs()) ? rel : rel.copy(rel.getTraitSet(), inputs))
                .accept(new RexShuttle() {
                    @Override
                    public RexNode visitSubQuery(RexSubQuery query) {
                        boolean loop = rerunsSubqueries || !RelOptUtil.getVariablesUsed(query.rel).isEmpty();
                        return ((RexSubQuery) super.visitSubQuery(query))
                                .clone(share(query.rel, repeated || loop, rerunsSubqueries));
                    }
                });
        if (!(copy instanceof WithQuery use)) {
            return copy;
        }
        WithQuery.Item item = use.item();
        List<Object> meaning = meaning(((WithQuery) rel).getInput());
        List<Object> first = meanings.putIfAbsent(item, meaning);
        if (first != null && !first.equals(meaning)) {
            if (item.isVolatile()) {
                throw SqlState.NOT_SUPPORTED.failure(
                        "WITH query " + item.name() + " runs only once, but its uses refer to different mounts;"
                                + " name the mount inside the query, as in WHERE mount = '...'");
            }
            // A run of its own returns the same rows as a shared one would.
            return new WithQuery(use.getInput(),
                    new WithQuery.Item(item.name(), numbers++, item.isCorrelated(), false, true));
        }
        if (repeated || first != null || hasSeveralQueries) {
            item.markReread();
        }
        return use;
    }

    /** Returns the tables, functions and constants of a query. The mount analysis changes them by the conditions around each use. */
    private static List<Object> meaning(RelNode query) {
        List<Object> parts = new ArrayList<>();
        Volatility.walk(query, rel -> {
            if (rel instanceof TableScan scan) {
                parts.add(scan.getTable().getQualifiedName());
            } else if (rel instanceof LogicalFilter filter && filter.getInput() instanceof TableScan scan
                    && isOfSession(filter, scan)) {
                parts.add(List.of(Catalog.SCHEMA, scan.getTable().getQualifiedName().getLast()));
                return false;
            }
            return true;
        }, node -> parts.add(switch (node) {
            case RexCall call -> call.getOperator().getName();
            case ComputedCount _,SortedChoice _,LockingFetch _ -> node.getClass();
            default -> node;
        }));
        return parts;
    }

    /** Returns whether the filter limits a table of all mounts to the session's, which is what the plain table means. */
    private static boolean isOfSession(LogicalFilter filter, TableScan scan) {
        RexBuilder rex = scan.getCluster().getRexBuilder();
        return scan.getTable().getQualifiedName().contains(Catalog.ALL_MOUNTS) && filter.getCondition().equals(
                rex.makeCall(SqlStdOperatorTable.EQUALS, rex.makeInputRef(scan, 0),
                        rex.makeCall(SqlStdOperatorTable.CURRENT_CATALOG)));
    }
}
