package io.nokv.sql.plan.effect;

import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.plan.rel.Effects;
import io.nokv.sql.plan.rel.Lateral;
import io.nokv.sql.plan.rel.WithQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelHomogeneousShuttle;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalValues;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexInputRef;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The joins, filters and projections around calls, as a list of items and conditions. All expressions are over <em>columns</em>, which are numbered
 * through the items. A part without an effect stays one item.
 */
final class FlatQuery {
    enum Kind {
        ROWS,
        /** Volatile expressions, which are computed once for each row like a call, but have no effect to protect. */
        VOLATILE, CALL
    }

    /** One input of the query. */
    static final class Item {
        final Kind kind;
        final int firstColumn;
        final int slot;
        /** The values that {@link #rel} reads from its slot. */
        final List<RexNode> arguments = new ArrayList<>();
        /** The conditions of an outer join. */
        final List<RexNode> on = new ArrayList<>();
        /** The items for whose rows the call is written. It runs at most once for each combination of them. */
        List<Item> scope = List.of();
        RelNode rel;
        boolean isOuter;
        boolean isScalar;

        Item(Kind kind, RelNode rel, int firstColumn, int slot) {
            this.kind = kind;
            this.rel = rel;
            this.firstColumn = firstColumn;
            this.slot = slot;
        }

        ImmutableBitSet columns() {
            return ImmutableBitSet.range(firstColumn, positionColumn());
        }

        /** Returns the column for the position of a row, which follows its fields. */
        int positionColumn() {
            return firstColumn + rel.getRowType().getFieldCount();
        }

        /** Returns the columns of other items that must precede this one. */
        ImmutableBitSet reads() {
            return columnsOf(arguments).union(columnsOf(on)).except(columns());
        }

        /** Returns an expression over this item's columns as one over its fields. */
        RexNode local(RexNode expression) {
            return ConditionPushdown.substitute(expression,
                    column -> RexInputRef.of(column - firstColumn, rel.getRowType()));
        }

        private RexNode argument(RexNode value, RelDataType type, String name) {
            if (!arguments.contains(value)) {
                arguments.add(value);
            }
            return OuterValue.of(type, slot, arguments.indexOf(value), name);
        }
    }

    final List<Item> items = new ArrayList<>();
    final List<RexNode> conditions = new ArrayList<>();
    final List<RexNode> outputs;
    final RelNode root;

    private final IntSupplier slots;
    /** The left rows of the flattened lateral joins, by slot. */
    private final Map<Integer, List<RexNode>> outerRows = new HashMap<>();
    private int columns;

    FlatQuery(RelNode root, IntSupplier slots) {
        this.root = root;
        this.slots = slots;
        this.outputs = flatten(root, List.of());
        for (Item item : items) {
            if (item.kind == Kind.CALL && !item.isScalar) {
                (item.isOuter ? item.on : conditions).removeIf(condition -> moveInto(item, condition));
            }
        }
    }

    static ImmutableBitSet columnsOf(List<RexNode> expressions) {
        return RelOptUtil.InputFinder.bits(expressions, null);
    }

    static ImmutableBitSet columnsOf(RexNode expression) {
        return RelOptUtil.InputFinder.bits(expression);
    }

    /** Returns whether a node with an effect dissolves into items. */
    static boolean canFlatten(RelNode rel) {
        return switch (rel) {
            case LogicalFilter _ -> true;
            case LogicalProject project -> !project.containsOver();
            case LogicalJoin join -> join.getJoinType() == JoinRelType.INNER
                    || (Set.of(JoinRelType.LEFT, JoinRelType.RIGHT).contains(join.getJoinType())
                            && !Effects.repeatsIn(join.getCondition()));
            case Lateral lateral -> lateral.getJoinType().projectsRight();
            case WithQuery with -> !with.item().isReread() && !with.item().isMaterialized();
            default -> false;
        };
    }

    /** Applies a condition inside an item, such as a grouping, if it reads only that item. Returns whether it did. */
    private static boolean moveInto(Item item, RexNode condition) {
        ImmutableBitSet read = columnsOf(condition);
        if (read.isEmpty() || !item.columns().contains(read)) {
            return false;
        }
        RelNode narrowed = item.isOuter
                ? ConditionPushdown.filter(item.rel, List.of(item.local(condition)))
                : ConditionPushdown.below(item.rel, item.local(condition));
        item.rel = Objects.requireNonNullElse(narrowed, item.rel);
        return narrowed != null;
    }

    /**
     * Adds the items and conditions of a node, and returns its fields.
     *
     * @param enclosing the items for each of whose rows the node runs
     */
    private List<RexNode> flatten(RelNode rel, List<Item> enclosing) {
        if (!canFlatten(rel) || Effects.firstIn(rel) == null) {
            return withArguments(rel, fields(add(rel, enclosing, false)));
        }
        int first = items.size();
        boolean isSwapped = rel instanceof LogicalJoin join && join.getJoinType() == JoinRelType.RIGHT;
        List<RexNode> input = flatten(rel.getInput(isSwapped ? 1 : 0), enclosing);
        Supplier<List<Item>> scope = () -> concat(enclosing, items.subList(first, items.size()));
        return switch (rel) {
            case LogicalProject project -> project(project.getProjects(), input, scope.get());
            case LogicalFilter filter -> {
                filter(filter.getCondition(), input, scope.get());
                yield input;
            }
            case Lateral lateral -> {
                outerRows.put(lateral.slot(), input);
                yield concat(input, lateral.getJoinType() == JoinRelType.INNER
                        ? flatten(lateral.getRight(), scope.get())
                        : fields(add(lateral.getRight(), scope.get(), true)));
            }
            case LogicalJoin join when join.getJoinType() == JoinRelType.INNER -> {
                List<RexNode> both = concat(input, flatten(join.getRight(), enclosing));
                filter(join.getCondition(), both, scope.get());
                yield both;
            }
            case LogicalJoin join -> {
                Item optional = add(join.getInput(isSwapped ? 0 : 1), enclosing, true);
                List<RexNode> both = isSwapped ? concat(fields(optional), input) : concat(input, fields(optional));
                optional.on.addAll(RelOptUtil.conjunctions(resolve(join.getCondition(), both)));
                yield both;
            }
            default -> input;
        };
    }

    /** Replaces the fields of a call that only repeat a value of its row. A condition on them then needs no call. */
    private List<RexNode> withArguments(RelNode rel, List<RexNode> fields) {
        if (!(rel instanceof TableFunctionScan scan && scan.getCall() instanceof RexCall call
                && call.getOperator() instanceof FunctionOperator own)) {
            return fields;
        }
        List<RexNode> values = new ArrayList<>(fields);
        for (int i = 0; i < values.size(); i++) {
            int position = own.function().repeatedArgument(own.function().columns().get(i).name());
            RexNode argument = position < 0 ? null : call.getOperands().get(position);
            if (argument != null && OuterValue.isIn(argument) && ConditionPushdown.isPure(argument)
                    && argument.getType().getSqlTypeName() == fields.get(i).getType().getSqlTypeName()) {
                values.set(i, resolve(argument, List.of()));
            }
        }
        return values;
    }

    private void filter(RexNode condition, List<RexNode> input, List<Item> scope) {
        for (RexNode term : RelOptUtil.conjunctions(condition)) {
            // A comparison with the result of one call stays a condition, which can become a join.
            if (Effects.repeatsIn(term) || (Effects.in(term) && !RexUtil.containsInputRef(term))) {
                conditions.addAll(addScalars(Kind.CALL, List.of(term), input, scope));
            } else {
                conditions.addAll(RelOptUtil.conjunctions(resolve(term, input)));
            }
        }
    }

    private List<RexNode> project(List<RexNode> expressions, List<RexNode> input, List<Item> scope) {
        // They share an item, because the copies of one volatile call must have one value.
        List<RexNode> varying = expressions.stream().filter(each -> !Effects.in(each) && !RexUtil.isDeterministic(each))
                .toList();
        List<RexNode> values = varying.isEmpty() ? varying : addScalars(Kind.VOLATILE, varying, input, scope);
        Map<RexNode, RexNode> calls = new HashMap<>();
        List<RexNode> fields = new ArrayList<>();
        for (RexNode each : expressions) {
            fields.add(Effects.in(each)
                    ? calls.computeIfAbsent(each, _ -> addScalars(Kind.CALL, List.of(each), input, scope).getFirst())
                    : varying.contains(each) ? values.get(varying.indexOf(each)) : resolve(each, input));
        }
        return fields;
    }

    /** Adds an item of one row that computes whole expressions, so that a call in a branch of CASE stays conditional. */
    private List<RexNode> addScalars(Kind kind, List<RexNode> expressions, List<RexNode> input, List<Item> scope) {
        Item item = new Item(kind, LogicalValues.createOneRow(root.getCluster()), columns, slots.getAsInt());
        item.rel = LogicalProject.create(item.rel, List.of(), binding(item, input).apply(expressions),
                (List<String>) null, Set.of());
        item.isScalar = true;
        boolean isConstant = item.arguments.isEmpty() && expressions.stream().allMatch(RexUtil::isDeterministic);
        item.scope = isConstant ? List.of() : scope;
        return fields(register(item));
    }

    private Item add(RelNode rel, List<Item> enclosing, boolean isOuter) {
        Item item = new Item(Effects.firstIn(rel) == null ? Kind.ROWS : Kind.CALL, rel, columns, slots.getAsInt());
        RexShuttle binding = binding(item, null);
        item.rel = rel.accept(new RelHomogeneousShuttle() {
            @Override
            public RelNode visit(RelNode other) {
                return super.visit(other).accept(binding);
            }
        });
        item.isOuter = isOuter;
        item.scope = item.kind == Kind.CALL && !item.arguments.isEmpty() ? enclosing : List.of();
        return register(item);
    }

    private Item register(Item item) {
        items.add(item);
        columns = item.positionColumn() + 1;
        return item;
    }

    /** Returns a shuttle that turns the values of flattened lateral joins, and any fields of {@code input}, into arguments of an item. */
    private RexShuttle binding(Item item, @Nullable List<RexNode> input) {
        return new RexShuttle() {
            @Override
            public RexNode visitInputRef(RexInputRef field) {
                return input == null ? field : item.argument(input.get(field.getIndex()), field.getType(), "argument");
            }

            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                return parameter instanceof OuterValue outer && outerRows.containsKey(outer.slot())
                        ? item.argument(outerRows.get(outer.slot()).get(outer.field()), outer.getType(), outer.name())
                        : parameter;
            }
        };
    }

    /** Returns an expression of a node as one over columns. */
    private RexNode resolve(RexNode expression, List<RexNode> input) {
        return ConditionPushdown.substitute(expression, input::get).accept(new RexShuttle() {
            @Override
            public RexNode visitDynamicParam(RexDynamicParam parameter) {
                return parameter instanceof OuterValue outer && outerRows.containsKey(outer.slot())
                        ? outerRows.get(outer.slot()).get(outer.field())
                        : parameter;
            }

            @Override
            public RexNode visitCall(RexCall call) {
                return ConditionPushdown.bounded(super.visitCall(call));
            }
        });
    }

    /** The types are provisional: {@link JoinedRows} replaces each column with a field of the right nullability. */
    private static List<RexNode> fields(Item item) {
        return item.rel.getRowType().getFieldList().stream()
                .<RexNode>map(field -> new RexInputRef(item.firstColumn + field.getIndex(), field.getType())).toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
