package io.nokv.sql.plan.physical;

import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.exec.join.JoinKind;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.plan.rel.EffectCall;
import io.nokv.sql.plan.rel.LeafQuery;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.Volatility;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * A tree of joins, filters and projections as a flat list of inputs and conditions. All expressions are over the <em>joined row</em>, which has the
 * fields of every input. A set of inputs is a bit mask.
 */
final class JoinGraph {
    /** The further joins of a larger tree become inputs, with graphs of their own. */
    private static final int MAX_JOINS = Long.SIZE - 1;

    /** Each pair of equal columns costs a plan for a lookup. */
    private static final int MAX_EQUAL_COLUMNS = 4;
    /** Flattening copies a computed field for each of its uses, which is exponential for nested subqueries. A projection with more copies becomes an input. */
    private static final int MAX_COPIES = 256;

    /**
     * One input.
     *
     * @param offset the position of its fields in the joined row
     * @param on the conditions of an outer, semi or anti join
     * @param isKeySet whether it is a semi join on equalities, and has only their fields. That is also an inner join with its distinct rows
     */
    record Input(RelNode rel, int offset, JoinKind kind, List<RexNode> on, boolean isKeySet) {
        int width() {
            return rel.getRowType().getFieldCount();
        }

        boolean has(int field) {
            return field >= offset && field < offset + width();
        }

        /** Returns whether it can be joined at any point, or only after the inputs that its conditions read. */
        boolean isFree() {
            return kind == JoinKind.INNER || isKeySet;
        }
    }

    private final RelNode root;
    private final RexBuilder rex;
    private final List<Input> inputs = new ArrayList<>();
    private final List<RexNode> conditions = new ArrayList<>();
    private final List<RexNode> outputs;
    private final List<List<RexInputRef>> equalColumns = new ArrayList<>();
    private int width;
    private int joins;

    private JoinGraph(RelNode root) {
        this.root = root;
        this.rex = root.getCluster().getRexBuilder();
        this.outputs = flatten(root);
        addImpliedEqualities();
    }

    /**
    * Returns the graph of a node, or null if it is no join or leaves nothing to choose. The latter holds if only one input can come first, unless
    * that is a permanent table, which may be read in the order of any index.
    */
    static @Nullable JoinGraph of(RelNode rel) {
        if (!isJoin(rel)) {
            return null;
        }
        JoinGraph graph = new JoinGraph(rel);
        return graph.inputs.stream().filter(Input::isFree).count() > 1
                || TableLowering.isPermanent(LeafQuery.ofUserTable(graph.inputs.getFirst().rel)) ? graph : null;
    }

    /** Returns whether a node may be read ahead, or more than once. */
    static boolean isRepeatable(RelNode rel) {
        return !Volatility.differsBetweenRuns(rel) && !hasVolatileColumns(rel) && !locksOrWaits(rel);
    }

    /** Finds the volatile expressions that have been extracted, which {@link Volatility} no longer sees. */
    private static boolean hasVolatileColumns(RelNode rel) {
        return rel instanceof VolatileColumns || rel.getInputs().stream().anyMatch(JoinGraph::hasVolatileColumns);
    }

    static boolean locksOrWaits(RelNode rel) {
        return rel instanceof LockingRel || rel instanceof EffectCall
                || (rel instanceof TableFunctionScan scan && scan.getCall() instanceof RexCall call
                        && call.getOperator() instanceof FunctionOperator function
                        && (function.function().readsJournal() || function.function() == TableFunction.WATCH_SUBTREE
                                || function.function() == TableFunction.WATCH_DATABASE))
                || rel.getInputs().stream().anyMatch(JoinGraph::locksOrWaits);
    }

    private static boolean isJoin(RelNode rel) {
        return switch (rel) {
            case LogicalJoin join -> switch (join.getJoinType()) {
                case INNER, LEFT, RIGHT, SEMI, ANTI -> RexUtil.isDeterministic(join.getCondition());
                default -> false;
            };
            case LogicalFilter filter -> isJoin(filter.getInput()) && RexUtil.isDeterministic(filter.getCondition());
            case LogicalProject project -> !project.containsOver() && isJoin(project.getInput())
                    && project.getProjects().stream().allMatch(RexUtil::isDeterministic)
                    && copies(project).stream().allMatch(count -> count <= MAX_COPIES);
            default -> false;
        };
    }

    /** Returns, for each field of a node, how many copies of computed fields it has after flattening. The counts stop above the limit. */
    private static List<Integer> copies(RelNode rel) {
        return switch (rel) {
            case LogicalProject project -> {
                List<Integer> below = copies(project.getInput());
                yield project.getProjects().stream()
                        .map(each -> Math.max(each instanceof RexCall ? 1 : 0, copies(each, below))).toList();
            }
            case LogicalJoin _,LogicalFilter _ -> rel.getInputs().stream().flatMap(input -> copies(input).stream())
                    .limit(rel.getRowType().getFieldCount()).toList();
            default -> Collections.nCopies(rel.getRowType().getFieldCount(), 0);
        };
    }

    private static int copies(RexNode node, List<Integer> ofFields) {
        int count = node instanceof RexInputRef field ? ofFields.get(field.getIndex()) : 0;
        if (node instanceof RexCall call) {
            for (RexNode operand : call.getOperands()) {
                count += copies(operand, ofFields);
            }
        }
        return Math.min(count, MAX_COPIES + 1);
    }

    List<Input> inputs() {
        return inputs;
    }

    /** Returns the conditions that are neither filters of one input nor part of an outer join. They include those of the key sets. */
    List<RexNode> conditions() {
        return conditions;
    }

    List<RexNode> outputs() {
        return outputs;
    }

    RelDataType outputType() {
        return root.getRowType();
    }

    RelDataType joinedType() {
        RelDataTypeFactory.Builder type = rex.getTypeFactory().builder();
        inputs.forEach(input -> type.addAll(input.rel.getRowType().getFieldList()));
        return type.build();
    }

    /** Returns the inputs that some expressions read. */
    long inputsOf(List<RexNode> nodes) {
        ImmutableBitSet fields = RelOptUtil.InputFinder.bits(nodes, null);
        long mask = 0;
        for (int i = 0; i < inputs.size(); i++) {
            mask |= inputs.get(i).has(fields.nextSetBit(inputs.get(i).offset)) ? 1L << i : 0;
        }
        return mask;
    }

    long inputsOf(RexNode node) {
        return inputsOf(List.of(node));
    }

    /** Returns the two columns of an equality between inner inputs, or an empty list. Between different types, equality may not be transitive. */
    private List<RexInputRef> equatedColumns(RexNode condition) {
        return condition.isA(SqlKind.EQUALS) && ((RexCall) condition).getOperands().getFirst() instanceof RexInputRef a
                && ((RexCall) condition).getOperands().getLast() instanceof RexInputRef b && isInner(a) && isInner(b)
                && ((SqlTypeUtil.isIntType(a.getType()) && SqlTypeUtil.isIntType(b.getType()))
                        || SqlTypeUtil.equalSansNullability(a.getType(), b.getType())) ? List.of(a, b) : List.of();
    }

    private boolean isInner(RexInputRef column) {
        return inputs.get(Long.numberOfTrailingZeros(inputsOf(column))).kind == JoinKind.INNER;
    }

    /** Returns the number of the set of equal columns to which an equality belongs, or -1. */
    int equivalenceOf(RexNode condition) {
        List<RexInputRef> pair = equatedColumns(condition);
        return pair.isEmpty() ? -1 : setOf(pair.getFirst());
    }

    private int setOf(RexInputRef column) {
        return IntStream.range(0, equalColumns.size()).filter(i -> equalColumns.get(i).contains(column)).findFirst()
                .orElse(-1);
    }

    /** Adds {@code a = c} to {@code a = b AND b = c}, so that the join need not go through b. */
    private void addImpliedEqualities() {
        List<List<RexInputRef>> written = conditions.stream().map(this::equatedColumns).filter(pair -> !pair.isEmpty())
                .toList();
        for (List<RexInputRef> pair : written) {
            Set<RexInputRef> merged = new LinkedHashSet<>(pair);
            for (RexInputRef column : pair) {
                int set = setOf(column);
                merged.addAll(set < 0 ? List.of() : equalColumns.remove(set));
            }
            equalColumns.add(List.copyOf(merged));
        }
        for (List<RexInputRef> columns : equalColumns) {
            for (int i = 0; i < columns.size() && columns.size() <= MAX_EQUAL_COLUMNS; i++) {
                for (int j = 0; j < i; j++) {
                    List<RexInputRef> pair = List.of(columns.get(j), columns.get(i));
                    if (Long.bitCount(inputsOf(List.copyOf(pair))) == 2 && !written.contains(pair)
                            && !written.contains(pair.reversed())) {
                        conditions.add(rex.makeCall(SqlStdOperatorTable.EQUALS, pair));
                    }
                }
            }
        }
    }

    /** Adds the inputs and conditions of a node, and returns its fields. */
    private List<RexNode> flatten(RelNode rel) {
        if (!isJoin(rel) || joins == MAX_JOINS) {
            List<RexNode> fields = nextFields(rel);
            add(new Input(rel, width, JoinKind.INNER, List.of(), false));
            return fields;
        }
        if (rel instanceof LogicalJoin join) {
            return flattenJoin(join);
        }
        List<RexNode> fields = flatten(rel.getInput(0));
        if (rel instanceof LogicalFilter filter) {
            terms(filter.getCondition(), fields).forEach(this::addCondition);
            return fields;
        }
        return ((LogicalProject) rel).getProjects().stream().map(each -> substitute(each, fields)).toList();
    }

    private List<RexNode> flattenJoin(LogicalJoin join) {
        joins++;
        JoinRelType type = join.getJoinType();
        boolean isRight = type == JoinRelType.RIGHT;
        List<RexNode> kept = flatten(isRight ? join.getRight() : join.getLeft());
        RelNode other = isRight ? join.getLeft() : join.getRight();
        List<RexNode> added = type == JoinRelType.INNER ? flatten(other) : nextFields(other);
        List<RexNode> fields = (isRight ? Stream.of(added, kept) : Stream.of(kept, added)).flatMap(List::stream)
                .toList();
        List<RexNode> on = terms(join.getCondition(), fields);
        if (type == JoinRelType.INNER) {
            on.forEach(this::addCondition);
        } else if (type != JoinRelType.SEMI || !addKeySet(other, on)) {
            add(new Input(other, width, isRight ? JoinKind.LEFT : JoinKind.valueOf(type.name()), on, false));
        }
        return type.projectsRight() ? fields : kept;
    }

    private List<RexNode> nextFields(RelNode rel) {
        return rel.getRowType().getFieldList().stream()
                .<RexNode>map(field -> new RexInputRef(width + field.getIndex(), field.getType())).toList();
    }

    private void add(Input input) {
        inputs.add(input);
        width += input.width();
    }

    /** Replaces the fields of an expression. A column keeps the type of its use, which is nullable above an outer join. */
    private static RexNode substitute(RexNode node, List<RexNode> fields) {
        return node.accept(new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef ref) {
                RexNode field = fields.get(ref.getIndex());
                return field instanceof RexInputRef column ? new RexInputRef(column.getIndex(), ref.getType()) : field;
            }
        });
    }

    private List<RexNode> terms(RexNode condition, List<RexNode> fields) {
        return HashKeys.withImplied(substitute(condition, fields), rex);
    }

    /** Returns whether a term may be evaluated without the terms that precede it. */
    static boolean cannotFail(RexNode node) {
        return !(node instanceof RexCall call) || RelOptUtil.InputFinder.bits(call).isEmpty()
                || ((call.isA(SqlKind.BINARY_COMPARISON) || RexUtil.isLosslessCast(call)
                        || call.isA(
                                Set.of(SqlKind.SEARCH, SqlKind.AND, SqlKind.OR, SqlKind.IS_NULL, SqlKind.IS_NOT_NULL)))
                        && call.getOperands().stream().allMatch(JoinGraph::cannotFail));
    }

    private void addCondition(RexNode condition) {
        long read = inputsOf(condition);
        List<RexNode> branches = RelOptUtil.disjunctions(condition);
        for (int i = 0; i < inputs.size(); i++) {
            long own = 1L << i;
            if (inputs.get(i).kind != JoinKind.INNER || (read & own) == 0) {
                continue;
            }
            if (read == own) {
                filter(i, condition);
                return;
            }
            // An OR over several inputs implies a filter for each input that all its branches restrict.
            List<RexNode> implied = branches.stream().map(branch -> RexUtil.composeConjunction(rex,
                    RelOptUtil.conjunctions(branch).stream().filter(term -> inputsOf(term) == own && cannotFail(term))
                            .toList()))
                    .toList();
            if (implied.stream().noneMatch(RexNode::isAlwaysTrue)) {
                filter(i, RexUtil.composeDisjunction(rex, implied));
            }
        }
        conditions.add(condition);
    }

    private void filter(int index, RexNode condition) {
        Input input = inputs.get(index);
        RexNode own = RexUtil.flatten(rex, JoinLowering.shift(condition, field -> field - input.offset));
        inputs.set(index, new Input(LogicalFilter.create(input.rel, own), input.offset, input.kind, input.on, false));
    }

    /** Adds the right side of a semi join as a key set. Returns false unless each condition equates one of its columns with the left side. */
    private boolean addKeySet(RelNode right, List<RexNode> on) {
        List<RexNode> keys = new ArrayList<>();
        List<RexNode> equalities = new ArrayList<>();
        for (RexNode condition : on) {
            if (!condition.isA(SqlKind.EQUALS)) {
                return false;
            }
            RexCall call = (RexCall) condition;
            int side = RelOptUtil.InputFinder.bits(call.getOperands().getFirst()).length() > width ? 0 : 1;
            RexNode key = call.getOperands().get(side);
            RexNode value = call.getOperands().get(1 - side);
            // Several distinct numbers can equal one floating-point number.
            if (RelOptUtil.InputFinder.bits(key).nextSetBit(0) < width || !cannotFail(key) || inputsOf(value) == 0
                    || RelOptUtil.InputFinder.bits(value).length() > width
                    || SqlTypeUtil.isApproximateNumeric(key.getType()) != SqlTypeUtil
                            .isApproximateNumeric(value.getType())) {
                return false;
            }
            equalities.add(
                    call.clone(call.getType(), List.of(value, new RexInputRef(width + keys.size(), key.getType()))));
            keys.add(JoinLowering.shift(key, field -> field - width));
        }
        if (keys.isEmpty()) {
            return false;
        }
        add(new Input(
                LogicalProject.create(right, List.of(), keys,
                        IntStream.range(0, keys.size()).mapToObj(i -> "key" + i).toList(), Set.of()),
                width,
                JoinKind.SEMI, equalities, true));
        conditions.addAll(equalities);
        return true;
    }
}
