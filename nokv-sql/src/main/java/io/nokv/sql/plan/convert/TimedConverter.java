package io.nokv.sql.plan.convert;

import com.google.common.collect.ImmutableList;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parameter.ParameterTypes;
import io.nokv.sql.parameter.ParameterValidator;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.parse.GroupedKeys;
import io.nokv.sql.parse.LockingClauses;
import io.nokv.sql.parse.RowChoice;
import io.nokv.sql.parse.RowCounts;
import io.nokv.sql.plan.rel.ComputedCount;
import io.nokv.sql.plan.rel.LockedTables;
import io.nokv.sql.plan.rel.LockingFetch;
import io.nokv.sql.plan.rel.LockingRel;
import io.nokv.sql.plan.rel.SortedChoice;
import io.nokv.sql.plan.rel.VolatileColumns;
import io.nokv.sql.plan.rel.WorkTables;
import io.nokv.sql.plan.rewrite.LongConditions;
import io.nokv.sql.plan.rewrite.NullSafeEqualities;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.TypedCall;
import io.nokv.sql.typing.ViewAlias;
import io.nokv.sql.unnest.SetProjections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptTable;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.prepare.CalciteCatalogReader;
import org.apache.calcite.rel.RelCollation;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelRoot;
import org.apache.calcite.rel.core.AggregateCall;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.RepeatUnion;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.hint.RelHint;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexSubQuery;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.validate.AggregatingSelectScope;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorNamespace;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql2rel.SqlToRelConverter;
import org.apache.calcite.tools.RelBuilderFactory;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/**
 * From a validated tree to relations, within the time that a plan may take: a WITH that is named twice by the next one, and so
 * on, is converted for each name, which doubles with every step.
 */
public final class TimedConverter extends SqlToRelConverter {
    private static final Config CONFIG = config().withExpand(false).withTrimUnusedFields(true)
            .withInSubQueryThreshold(Integer.MAX_VALUE).withRemoveSortInSubQuery(false);

    private static final Set<SqlKind> QUANTIFIED = Set.of(SqlKind.IN, SqlKind.NOT_IN, SqlKind.SOME, SqlKind.ALL);

    /** The comparisons with a subquery that Calcite is converting. Nodes are equal only to themselves. */
    private final Set<SqlNode> converting = new HashSet<>();
    /** The queries that are being converted, and whose GROUP BY is still to come. */
    private final Map<Blackboard, SqlSelect> ungrouped = new HashMap<>();
    private final Runnable deadline;
    private final ParameterTypes parameters;
    private final LockedTables lockedTables;
    private final NestedLateralJoins nestedLaterals;
    private final WithQueries withQueries;
    /** The lock for the item of FROM that is being converted, or null. */
    private LockedTables.Table lockOfItem;
    /** The scope of the query whose LIMIT and OFFSET are being converted. */
    private SqlValidatorScope countScope;
    private int choices;
    private final Map<RexNode, SetProjections.SplitFetch> splitFetches = new HashMap<>();

    /** @param deadline throws when the statement has had its time */
    public TimedConverter(ParameterValidator validator, CalciteCatalogReader catalog, RelOptCluster cluster,
            RelBuilderFactory builders, WithQueries withQueries, Runnable deadline) {
        super((_, _, _, _) -> {
            throw SqlState.NOT_SUPPORTED.failure(
                    "the planner cannot expand a view in this position")
                    .withHint("use the view's query as a subquery instead");
        }, validator, catalog, cluster, TypedCall.CONVERTLETS, CONFIG.withRelBuilderFactory(builders));
        this.deadline = deadline;
        this.withQueries = withQueries;
        this.parameters = validator.parameters();
        this.lockedTables = new LockedTables(validator);
        this.nestedLaterals = new NestedLateralJoins(validator, cluster);
    }

    /** Converts a whole validated statement. */
    public RelRoot convertStatement(SqlNode validated) {
        RelRoot root = convertQuery(validated, false, true);
        return root.withRel(nestedLaterals.withVariables(root.rel));
    }

    /** Returns whether the converted statement locks rows of the namespace. */
    public boolean locksRows() {
        return !lockedTables.isEmpty();
    }

    @Override
    protected void convertSelectImpl(Blackboard blackboard, Blackboard measures, SqlSelect select) {
        lockedTables.resolve(select);
        if (select.getGroup() != null) {
            ungrouped.put(blackboard, select);
        }
        ViewAlias.inDialectOf(select, typeFactory, () -> {
            super.convertSelectImpl(blackboard, measures, select);
            return select;
        });
        RelNode rows = PaddedGroups.rewrite(blackboard.root);
        if (!rows.equals(blackboard.root)) {
            blackboard.setRoot(rows, true);
        }
    }

    /** Turns the {@linkplain GroupedKeys#isCarried carried} keys into aggregate calls. Calcite calls it for GROUP BY, and then for DISTINCT. */
    @Override
    protected RelNode createAggregate(Blackboard blackboard, ImmutableBitSet keys, ImmutableList<ImmutableBitSet> sets,
            List<AggregateCall> calls) {
        SqlSelect select = ungrouped.remove(blackboard);
        SqlValidator validator = blackboard.getValidator();
        if (select == null || !(validator.getSelectScope(select) instanceof AggregatingSelectScope scope)) {
            return super.createAggregate(blackboard, keys, sets, calls);
        }
        List<SqlNode> written = scope.resolved.get().groupExprList;
        List<AggregateCall> all = new ArrayList<>(calls);
        int count = written.size();
        while (count > 0 && GroupedKeys.isCarried(written.get(count - 1), select, validator)) {
            count--;
            all.addFirst(AggregateCall.create(SqlParserPos.ZERO, SqlStdOperatorTable.ANY_VALUE, false, false, false,
                    List.of(), List.of(count), -1, null, RelCollations.EMPTY, false, blackboard.root, null,
                    blackboard.root.getRowType().getFieldNames().get(count)));
        }
        ImmutableBitSet compared = ImmutableBitSet.range(count);
        return count == written.size()
                ? super.createAggregate(blackboard, keys, sets, calls)
                : super.createAggregate(blackboard, compared, ImmutableList.of(compared), all);
    }

    @Override
    protected void convertFrom(Blackboard blackboard, SqlNode from, List<String> fieldNames) {
        lockOfItem = lockedTables.named(from);
        nestedLaterals.convert(from, () -> super.convertFrom(blackboard, from, fieldNames));
        RelNode rows = switch (from) {
            case SqlWithItem item -> withQueries.use(item, blackboard.root);
            case SqlWith with -> withQueries.scope(with, blackboard.root);
            case null, default -> blackboard.root;
        };
        if (!rows.equals(blackboard.root)) {
            blackboard.setRoot(rows, true);
        }
        if (from != null && from.getKind() != SqlKind.JOIN) {
            adoptTypes(blackboard.getValidator().getNamespace(from), rows.getRowType().getFieldList());
        }
    }

    /**
     * Gives an item of FROM the types of its converted columns, because Calcite types each reference from the item. The two differ for the table of a
     * recursive query, which is validated with the types of the first part.
     */
    private void adoptTypes(@Nullable SqlValidatorNamespace item, List<RelDataTypeField> converted) {
        if (item == null || item.getRowType().getFieldCount() != converted.size()) {
            return;
        }
        RelDataTypeFactory.Builder row = typeFactory.builder().kind(item.getRowType().getStructKind());
        boolean differs = false;
        for (RelDataTypeField field : item.getRowType().getFieldList()) {
            RelDataType type = converted.get(field.getIndex()).getType();
            differs |= !SqlTypeUtil.equalSansNullability(typeFactory, type, field.getType());
            row.add(field.getName(), type).nullable(type.isNullable() || field.getType().isNullable());
        }
        if (differs) {
            item.setType(row.build());
        }
    }

    @Override
    public RelRoot convertWith(SqlWith with, boolean top) {
        RelRoot root = super.convertWith(with, top);
        return top ? root : root.withRel(withQueries.scope(with, root.rel));
    }

    @Override
    protected RelNode createJoin(Blackboard blackboard, RelNode left, RelNode right, RexNode written,
            JoinRelType type) {
        RexNode condition = NullSafeEqualities.guard(written.accept(new PaddedJoinKeys(rexBuilder)), rexBuilder);
        RelNode lateral = nestedLaterals.join(left, right, condition, type);
        return lateral != null ? lateral : super.createJoin(blackboard, left, right, condition, type);
    }

    /** Marks the scan of a locked table with a hint, by which {@link LockingRel} finds it. */
    @Override
    public RelNode toRel(RelOptTable table, List<RelHint> hints) {
        return super.toRel(table, lockOfItem == null ? hints : List.of(RelHint.builder(lockOfItem.id()).build()));
    }

    @Override
    protected RexNode convertExtendedExpression(SqlNode node, Blackboard blackboard) {
        if (node.isA(QUANTIFIED) && converting.add(node)) {
            try {
                return blackboard.convertExpression(node).accept(new PaddedSubQueries(rexBuilder));
            } finally {
                converting.remove(node);
            }
        }
        if (node instanceof SqlIdentifier name) {
            return nestedLaterals.reference(name, blackboard.scope);
        }
        return node instanceof SqlDynamicParam parameter
                ? parameters.convert(rexBuilder, parameter, blackboard.getValidator().getValidatedNodeTypeIfKnown(node))
                : null;
    }

    @Override
    protected RelRoot convertQueryRecursive(SqlNode query, boolean top, RelDataType targetRowType) {
        deadline.run();
        RelRoot root = super.convertQueryRecursive(query, top, targetRowType);
        return root.withRel(SetProjections.expand(root.rel, splitFetches));
    }

    /** Converts the columns of each input to the common type, which Calcite leaves to the executor. */
    @Override
    protected RelNode convertSetOp(SqlCall call) {
        RelNode operation = PaddedGroups.rewrite(super.convertSetOp(call));
        if (operation instanceof RepeatUnion recursion) {
            WorkTables.requireSeedTypes(recursion);
        }
        if (!(operation instanceof SetOp)) {
            return operation;
        }
        List<RelDataType> common = RelOptUtil.getFieldTypeList(operation.getRowType());
        return operation.copy(operation.getTraitSet(), operation.getInputs().stream().map(input -> {
            List<RexNode> columns = new ArrayList<>();
            for (int i = 0; i < common.size(); i++) {
                RexNode column = rexBuilder.makeInputRef(input, i);
                columns.add(
                        SqlTypeUtil.isIntType(common.get(i)) || column.getType().getSqlTypeName() == SqlTypeName.NULL
                                ? column
                                : Coercions.coerce(rexBuilder, column, common.get(i)));
            }
            return RexUtil.isIdentity(columns, input.getRowType())
                    ? input
                    : LogicalProject.create(input, List.of(), columns, input.getRowType().getFieldNames(), Set.of());
        }).toList());
    }

    @Override
    protected void convertOrder(SqlSelect select, Blackboard blackboard, RelCollation collation, List<SqlNode> keys,
            @Nullable SqlNode offset, @Nullable SqlNode fetch) {
        countScope = blackboard.getValidator().getWhereScope(select);
        super.convertOrder(select, blackboard, collation, keys, offset, fetch);
    }

    /** Of FETCH and OFFSET among others. */
    @Override
    public RexNode convertExpression(SqlNode node) {
        if (node instanceof SqlCall count && count.getOperator() == RowCounts.COMPUTED) {
            RexNode value = createBlackboard(countScope, null, false).convertExpression(count.operand(0));
            return new ComputedCount(choices++,
                    RexUtil.isDeterministic(value) ? value : rexBuilder.makeCall(VolatileColumns.NEW_ROW, value));
        }
        if (!LockingClauses.of(node).isEmpty()) {
            SqlNode count = LockingClauses.rows(node);
            return new LockingFetch(typeFactory.createSqlType(SqlTypeName.BIGINT), choices++,
                    LockingClauses.of(node).getFirst().words(), lockedTables.of(node),
                    count == null ? null : convertExpression(count));
        }
        if (!(node instanceof SqlCall choice) || choice.getOperator() != RowChoice.OF_SORTED) {
            return super.convertExpression(node);
        }
        SqlNode rows = choice.operand(2);
        RexNode count = SqlUtil.isNullLiteral(rows, false) ? null : convertExpression(rows);
        int keys = ((SqlLiteral) choice.operand(0)).intValue(true);
        boolean ties = ((SqlLiteral) choice.operand(1)).booleanValue();
        RexNode fetch = sortedChoice(keys, ties, count);
        if (keys > 0 && ((SqlLiteral) choice.operand(3)).booleanValue()) {
            splitFetches.put(fetch, new SetProjections.SplitFetch(sortedChoice(keys, false, null),
                    ties ? sortedChoice(0, true, count) : count));
        }
        return fetch;
    }

    private RexNode sortedChoice(int distinctKeys, boolean ties, @Nullable RexNode count) {
        return new SortedChoice(typeFactory.createSqlType(SqlTypeName.BIGINT), choices++, distinctKeys, ties,
                count == null ? null : ComputedCount.unwrap(count));
    }

    /** Whoever rewrites makes calls. */
    public static final class Expressions extends RexBuilder {
        private static final int LONG_CASE = 64;
        private static final Set<SqlKind> TRUTH_TESTS = Set.of(SqlKind.IS_TRUE, SqlKind.IS_NOT_TRUE, SqlKind.IS_FALSE,
                SqlKind.IS_NOT_FALSE);

        private final Runnable deadline;

        public Expressions(RelDataTypeFactory types, Runnable deadline) {
            super(types);
            this.deadline = deadline;
        }

        @Override
        public RexNode makeCall(SqlParserPos pos, RelDataType type, SqlOperator operator, List<RexNode> operands) {
            deadline.run();
            boolean isLong = operator == SqlStdOperatorTable.CASE && operands.size() > LONG_CASE;
            return super.makeCall(pos, type,
                    isLong
                            ? FunctionOperator.LONG_CASE
                            : operator instanceof Computed own ? own.inDialectOf(typeFactory) : operator,
                    guarded(operator, operands));
        }

        /** Keeps a cast between a text and a time. Calcite would convert a constant itself, to milliseconds and without the session's zone. */
        @Override
        public RexNode makeCast(SqlParserPos pos, RelDataType type, RexNode value, boolean matchNullability,
                boolean safe, RexLiteral format) {
            boolean isTextOrTime = value instanceof RexLiteral literal && !literal.isNull()
                    && (SqlTypeUtil.isCharacter(type)
                            ? SqlTypeUtil.isDatetime(value.getType())
                            : SqlTypeUtil.isCharacter(value.getType()) && SqlTypeUtil.isDatetime(type));
            return isTextOrTime
                    ? makeAbstractCast(pos, type, value, safe, format)
                    : super.makeCast(pos, type, value, matchNullability, safe, format);
        }

        /** A cast to the type that a value has is none. Calcite keeps it around a parameter, and filters refuse it. */
        @Override
        public RexNode makeAbstractCast(SqlParserPos pos, RelDataType type, RexNode value, boolean safe,
                RexLiteral format) {
            return value.getType().equals(type) ? value : super.makeAbstractCast(pos, type, value, safe, format);
        }

        @Override
        public RexNode makeCall(SqlParserPos pos, SqlOperator operator, List<? extends RexNode> operands) {
            deadline.run();
            return operator == SqlStdOperatorTable.OR && operands.size() > LongConditions.MOST_TERMS
                    && isList(operands)
                            ? makeIn(((RexCall) operands.getFirst()).getOperands().getFirst(),
                                    operands.stream().map(term -> ((RexCall) term).getOperands().get(1)).toList())
                            : super.makeCall(pos, operator, guarded(operator, operands));
        }

        /** Hides the operand of a truth test if Calcite would drop the test, because it overlooks the NULLs of a subquery. */
        private List<RexNode> guarded(SqlOperator operator, List<? extends RexNode> operands) {
            if (!TRUTH_TESTS.contains(operator.getKind()) || !comparesWithSubquery(operands.getFirst())) {
                return List.copyOf(operands);
            }
            return List
                    .of(makeCall(operands.getFirst().getType(), FunctionOperator.OPAQUE_TEXT, List.copyOf(operands)));
        }

        private static boolean comparesWithSubquery(RexNode node) {
            return node.getType().isNullable() && node instanceof RexCall call
                    && (call instanceof RexSubQuery
                            ? !call.getOperands().isEmpty()
                            : (call.isA(SqlKind.COMPARISON) || call.isA(SqlKind.NOT))
                                    && call.getOperands().stream().anyMatch(Expressions::comparesWithSubquery));
        }

        /** Whether one value is compared with literals: what IN with a list becomes. */
        private static boolean isList(List<? extends RexNode> terms) {
            RexNode value = terms.getFirst() instanceof RexCall first && first.getKind() == SqlKind.EQUALS
                    ? first.getOperands().getFirst()
                    : null;
            return value != null && RexUtil.isDeterministic(value)
                    && terms.stream().allMatch(term -> term.getKind() == SqlKind.EQUALS
                            && ((RexCall) term).getOperands().get(0).equals(value)
                            && ((RexCall) term).getOperands().get(1) instanceof RexLiteral literal
                            && !literal.isNull());
        }
    }
}
