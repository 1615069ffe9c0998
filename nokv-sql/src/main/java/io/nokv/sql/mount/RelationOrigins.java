package io.nokv.sql.mount;

import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.unnest.Unnest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.TableSpool;
import org.apache.calcite.rel.logical.LogicalAggregate;
import org.apache.calcite.rel.logical.LogicalCorrelate;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSnapshot;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rel.logical.LogicalTableFunctionScan;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.calcite.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * The bottom-up analysis that derives the {@link Origin} of every column of a relational tree. The columns of a node that
 * it does not know have an unknown origin, so using them as inode numbers is rejected.
 */
final class RelationOrigins {
    /** The origins of a recursive query only widen, so they are stable after a few rounds. */
    private static final int MAX_ROUNDS = 8;
    /** Tables that describe the namespace and are no part of the directory tree. */
    private static final Set<NamespaceTable> REGISTRIES = Set.of(NamespaceTable.MOUNTS, NamespaceTable.SNAPSHOTS);

    private final Analysis analysis;
    private final Map<TableScan, Reference> references;
    private final Map<String, Rows> workTables = new HashMap<>();
    private final IdentityHashMap<RelNode, Scope> projections = new IdentityHashMap<>();

    /**
     * The surroundings of a subquery or of the right side of a lateral join.
     *
     * @param outer null for the top-level query
     */
    record Context(@Nullable Scope outer, Equalities equalities) {
        static final Context TOP = new Context(null, Equalities.NONE);
    }

    RelationOrigins(Analysis analysis, Map<TableScan, Reference> references) {
        this.analysis = analysis;
        this.references = references;
    }

    /** Returns the scope of an analyzed projection, or null for any other node. */
    @Nullable
    Scope scopeOf(RelNode rel) {
        return projections.get(rel);
    }

    /** Analyzes a node whose rows no later condition can filter. */
    Rows rows(RelNode rel, Context context) {
        Rows rows = filterable(rel, context);
        for (Rows.Comparison comparison : rows.pending()) {
            if (!analysis.checks().sameMountOrRoot(under(comparison.left(), rows), under(comparison.right(), rows))) {
                analysis.checks().unproved("a comparison");
            }
        }
        return new Rows(rows.columns(), rows.equalities(), rows.versions());
    }

    private static List<Origin> under(List<Origin> origins, Rows rows) {
        return origins.stream().map(origin -> origin.under(rows.equalities())).toList();
    }

    private Rows filterable(RelNode rel, Context context) {
        return switch (rel) {
            case TableScan scan -> table(scan, context);
            case LogicalSnapshot snapshot -> snapshot(snapshot, context);
            case LogicalTableFunctionScan scan when scan.getCall() instanceof RexCall call
                    && call.getOperator() instanceof FunctionOperator operator ->
                new FunctionCall(analysis, call, operator.function(),
                        new Scope(scan, List.of(), Set.of(), context.outer), context.equalities).rows(scan);
            case LogicalTableFunctionScan scan when scan.getCall() instanceof RexCall call
                    && call.getOperator() instanceof Unnest ->
                unnest(scan, call, context);
            case LogicalValues values -> values(values, context);
            case LogicalFilter filter -> filtered(filter, filter.getCondition(), filterable(filter.getInput(), context),
                    context);
            case LogicalProject project -> project(project, context);
            case LogicalJoin join when join.getJoinType().projectsRight() -> join(join, context);
            case LogicalCorrelate correlate when correlate.getJoinType().projectsRight() -> lateral(correlate, context);
            case LogicalAggregate aggregate -> aggregate(aggregate, context);
            case LogicalSort sort -> sort(sort, context);
            case SetOp operation -> {
                SetOrigins origins = new SetOrigins(analysis, operation, context.equalities);
                yield origins.of(operation, operation.getInputs().stream().map(input -> rows(input, context)).toList());
            }
            case RepeatUnion recursion -> recursion(recursion, context);
            case TableSpool spool -> rows(spool.getInput(), context);
            case SameRows _ -> filterable(rel.getInput(0), context);
            default -> new Rows(rel.getRowType().getFieldList().stream()
                    .map(_ -> Value.of(analysis.column(false), Origin.UNKNOWN)).toList(), context.equalities,
                    Set.of(Version.UNKNOWN));
        };
    }

    private Rows table(TableScan scan, Context context) {
        Catalog.CatalogTable table = scan.getTable().unwrap(Catalog.CatalogTable.class);
        Rows round = table == null && scan.getTable().unwrap(TableDefinition.Relation.class) == null
                ? workTables.get(Util.last(scan.getTable().getQualifiedName()))
                : null;
        if (round != null) {
            return round;
        }
        if (scan.getTable().unwrap(TableDefinition.Relation.class) != null) {
            // Like literals, the values of a temporary table are valid in every mount.
            return new Rows(scan.getRowType().getFieldList().stream()
                    .map(field -> Value.plain(analysis.column(SqlTypeUtil.inCharFamily(field.getType())))).toList(),
                    context.equalities, Set.of());
        }
        Reference reference = references.get(scan);
        Term mount = analysis.column(true);
        RexNode only = reference == null ? null : reference.onlyMount(Paths.session(analysis.rex()));
        List<Equalities.Edge> edges = new ArrayList<>();
        if (only != null) {
            Equalities.Edge.addBoth(mount, new Term.Constant(Paths.normalized(analysis.rex(), only)), edges);
        }
        boolean ofMounts = table != null && table.table() == NamespaceTable.MOUNTS;
        Origin origin = new Origin(ofMounts ? Origin.Kind.ROOT : Origin.Kind.NUMBER, Set.of(mount), Version.LATEST,
                reference != null && !reference.named, null);
        List<Value> columns = scan.getRowType().getFieldNames().stream()
                .map(name -> analysis.tableColumn(name, mount, origin)).toList();
        return new Rows(columns, context.equalities.with(edges),
                table == null || REGISTRIES.contains(table.table()) ? Set.of() : Set.of(Version.LATEST));
    }

    private Rows snapshot(LogicalSnapshot snapshot, Context context) {
        Rows input = rows(snapshot.getInput(), context);
        Scope scope = new Scope(snapshot, List.of(), Set.of(), context.outer);
        Version version = new Version.Historical(new ExpressionOrigins(analysis, scope, analysis.nextId())
                .value(snapshot.getPeriod(), context.equalities).term(), true);
        return new Rows(input.columns().stream().map(column -> column.map(o -> o.in(o.mounts(), version))).toList(),
                input.equalities(), Set.of(version));
    }

    /** An element has the origins of its set. The ordinality has none. */
    private Rows unnest(RelNode scan, RexCall call, Context context) {
        ExpressionOrigins expressions = new ExpressionOrigins(analysis,
                new Scope(scan, List.of(), Set.of(), context.outer), analysis.nextId());
        List<Value> columns = new ArrayList<>();
        for (var field : scan.getRowType().getFieldList()) {
            Term term = analysis.column(SqlTypeUtil.inCharFamily(field.getType()));
            columns.add(field.getIndex() < call.getOperands().size()
                    ? expressions.value(call.getOperands().get(field.getIndex()), context.equalities).with(term)
                    : Value.plain(term));
        }
        return new Rows(columns, context.equalities, Set.of(), expressions.pending());
    }

    private Rows values(LogicalValues values, Context context) {
        List<Value> columns = new ArrayList<>();
        for (var field : values.getRowType().getFieldList()) {
            List<RexNode> distinct = values.getTuples().stream().<RexNode>map(row -> row.get(field.getIndex()))
                    .distinct().limit(2).toList();
            columns.add(Value.plain(distinct.size() == 1
                    ? new Term.Constant(Paths.normalized(analysis.rex(), distinct.getFirst()))
                    : analysis.column(SqlTypeUtil.inCharFamily(field.getType()))));
        }
        return new Rows(columns, context.equalities, Set.of());
    }

    private Rows filtered(RelNode node, RexNode condition, Rows input, Context context) {
        Scope scope = new Scope(node, input.columns(), input.versions(), context.outer);
        ExpressionOrigins expressions = new ExpressionOrigins(analysis, scope, analysis.nextId());
        Equalities equalities = expressions.condition(condition, input.equalities());
        List<Value> columns = new ArrayList<>(input.columns());
        for (RexNode term : RelOptUtil.conjunctions(condition)) {
            if (term.getKind() == SqlKind.EQUALS && term instanceof RexCall call
                    && call.getOperands().get(0) instanceof RexInputRef ref
                    && Paths.isRoot(call.getOperands().get(1))) {
                columns.set(ref.getIndex(), columns.get(ref.getIndex()).map(origin -> origin.as(Origin.Kind.ROOT)));
            }
        }
        return new Rows(columns, equalities, input.versions(), concat(input.pending(), expressions.pending()));
    }

    private Rows project(LogicalProject project, Context context) {
        int firstId = analysis.nextId();
        Rows input = RexOver.containsOver(project.getProjects(), null)
                ? rows(project.getInput(), context)
                : filterable(project.getInput(), context);
        Scope scope = new Scope(project, input.columns(), input.versions(), context.outer);
        projections.put(project, scope);
        ExpressionOrigins expressions = new ExpressionOrigins(analysis, scope, firstId);
        List<Value> columns = project.getProjects().stream().map(each -> expressions.value(each, input.equalities()))
                .toList();
        return new Rows(columns, input.equalities(), input.versions(), concat(input.pending(), expressions.pending()));
    }

    private Rows join(LogicalJoin join, Context context) {
        JoinRelType type = join.getJoinType();
        Rows left = type.generatesNullsOnLeft() ? rows(join.getLeft(), context) : filterable(join.getLeft(), context);
        Rows right = type.generatesNullsOnRight()
                ? rows(join.getRight(), context)
                : filterable(join.getRight(), context);
        Rows both = both(left, right);
        Rows matched = filtered(join, join.getCondition(), both, context);
        if (type == JoinRelType.INNER) {
            return matched;
        }
        if (matched.pending().size() > both.pending().size()) {
            analysis.checks().unproved("the condition of an outer join");
        }
        // The condition holds for the rows of the optional side. It says nothing about the preserved side.
        int width = left.columns().size();
        List<Value> closed = matched.closedColumns();
        return new Rows(concat(type == JoinRelType.RIGHT ? closed.subList(0, width) : left.closedColumns(),
                type == JoinRelType.LEFT ? closed.subList(width, closed.size()) : right.closedColumns()),
                switch (type) {
                    case LEFT -> left.equalities();
                    case RIGHT -> right.equalities();
                    default -> context.equalities.with(coalesced(left, right, matched));
                }, both.versions(), both.pending());
    }

    /** Relates the mounts that a full join equates to their COALESCE, which is what USING selects. */
    private List<Equalities.Edge> coalesced(Rows left, Rows right, Rows matched) {
        List<Equalities.Edge> edges = new ArrayList<>();
        for (Value a : left.columns()) {
            for (Value b : a.term().isMountColumn() ? right.columns() : List.<Value>of()) {
                if (matched.equalities().closure(Set.of(a.term())).contains(b.term())) {
                    for (Term either : List.of(ExpressionOrigins.coalesce(analysis.rex(), a.term(), b.term()),
                            ExpressionOrigins.coalesce(analysis.rex(), b.term(), a.term()))) {
                        edges.add(new Equalities.Edge(a.term(), either));
                        edges.add(new Equalities.Edge(b.term(), either));
                    }
                }
            }
        }
        return edges;
    }

    private Rows lateral(LogicalCorrelate correlate, Context context) {
        Rows left = filterable(correlate.getLeft(), context);
        Scope scope = new Scope(correlate, left.columns(), left.versions(), context.outer);
        scope.bind(Set.of(correlate.getCorrelationId()));
        Context inner = new Context(scope, left.equalities());
        if (correlate.getJoinType() == JoinRelType.INNER) {
            return both(left, filterable(correlate.getRight(), inner));
        }
        Rows right = rows(correlate.getRight(), inner);
        return both(left, new Rows(right.closedColumns(), left.equalities(), right.versions()));
    }

    private static Rows both(Rows left, Rows right) {
        Set<Version> versions = new HashSet<>(left.versions());
        versions.addAll(right.versions());
        return new Rows(concat(left.columns(), right.columns()), left.equalities().and(right.equalities()), versions,
                concat(left.pending(), right.pending()));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return second.isEmpty() ? first : Stream.concat(first.stream(), second.stream()).toList();
    }

    private Rows aggregate(LogicalAggregate aggregate, Context context) {
        int firstId = analysis.nextId();
        Rows input = rows(aggregate.getInput(), context);
        List<Value> row = input.closedColumns();
        ImmutableBitSet always = aggregate.getGroupSet();
        for (ImmutableBitSet set : aggregate.getGroupSets()) {
            requireGroupable(pick(row, set.asList()), firstId, "GROUP BY or DISTINCT");
            always = always.intersect(set);
        }
        Set<Term> keys = terms(pick(row, always.asList()));
        List<Value> columns = new ArrayList<>(pick(row, aggregate.getGroupSet().asList()));
        for (AggregateCall call : aggregate.getAggCallList()) {
            List<Value> arguments = pick(row, call.getArgList());
            if (call.isDistinct()) {
                requireGroupable(concat(pick(row, always.asList()), arguments), firstId, "an aggregate with DISTINCT");
            }
            columns.add(ExpressionOrigins.aggregated(analysis, call.getAggregation(), call.getType(), arguments, keys,
                    firstId));
        }
        // Without a key there is a row even if no input row satisfied the conditions.
        return new Rows(columns, always.isEmpty() ? context.equalities : input.equalities(), input.versions());
    }

    private Rows sort(LogicalSort sort, Context context) {
        int firstId = analysis.nextId();
        Rows input = rows(sort.getInput(), context);
        if (sort.fetch instanceof DistinctKeys distinct) {
            requireGroupable(pick(input.closedColumns(), sort.getCollation().getKeys().subList(0,
                    Math.min(distinct.distinctKeys(), sort.getCollation().getKeys().size()))), firstId, "DISTINCT ON");
        }
        return input;
    }

    private void requireGroupable(List<Value> keys, int firstId, String operation) {
        Set<Term> terms = terms(keys);
        keys.forEach(key -> analysis.checks().requireGroupable(key, terms, firstId, operation));
    }

    private static List<Value> pick(List<Value> row, List<Integer> positions) {
        return positions.stream().map(row::get).toList();
    }

    static Set<Term> terms(List<Value> values) {
        return values.stream().map(Value::term).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Rows recursion(RepeatUnion recursion, Context context) {
        String name = Util.last(Objects.requireNonNull(recursion.getTransientTable()).getQualifiedName());
        SetOrigins union = new SetOrigins(analysis, recursion, context.equalities);
        Rows seed = rows(recursion.getSeedRel(), context);
        Rows assumed = union.union(List.of(seed));
        Rows shadowed = workTables.get(name);
        for (int round = 0; round < MAX_ROUNDS; round++) {
            workTables.put(name, assumed);
            Rows next = union.union(List.of(seed, rows(recursion.getIterativeRel(), context)));
            if (SetOrigins.haveSameOrigins(assumed, next)) {
                workTables.compute(name, (_, _) -> shadowed);
                if (!recursion.all) {
                    union.requireDistinct(next, "UNION");
                }
                return next;
            }
            assumed = next;
        }
        throw SqlState.STATEMENT_TOO_COMPLEX.failure(
                "cannot determine which mounts the recursive query " + name + " reads, because it is too"
                        + " complex; restrict its tables to one mount with mount = '...'");
    }
}
