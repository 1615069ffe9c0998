package io.nokv.sql.plan;

import io.nokv.base.memory.ServerMemory;
import io.nokv.base.port.Clock;
import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.change.BatchPortion;
import io.nokv.sql.change.ChangePart;
import io.nokv.sql.change.Changes;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.Operator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.mount.MountScope;
import io.nokv.sql.parameter.ParameterValidator;
import io.nokv.sql.parse.BatchKey;
import io.nokv.sql.parse.BatchRewriter;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.ChangeInWith;
import io.nokv.sql.parse.ChangeRewriter;
import io.nokv.sql.parse.CheckClauses;
import io.nokv.sql.parse.ColumnResolver;
import io.nokv.sql.parse.ExplainOptions;
import io.nokv.sql.parse.ForeignDefault;
import io.nokv.sql.parse.FunctionEffects;
import io.nokv.sql.parse.FunctionOperator;
import io.nokv.sql.parse.GivenRows;
import io.nokv.sql.parse.IndexStatement;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.ReturningClause;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.SqlGrammar;
import io.nokv.sql.parse.UserStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.ColumnOrigins;
import io.nokv.sql.plan.convert.ColumnLabels;
import io.nokv.sql.plan.convert.ConversionBuilder;
import io.nokv.sql.plan.convert.TimedConverter;
import io.nokv.sql.plan.convert.WithQueries;
import io.nokv.sql.plan.effect.EffectPlanner;
import io.nokv.sql.plan.physical.Lowering;
import io.nokv.sql.plan.physical.PlanNode;
import io.nokv.sql.plan.physical.ShownPlan;
import io.nokv.sql.plan.rel.Volatility;
import io.nokv.sql.plan.rewrite.ConstantFolder;
import io.nokv.sql.plan.rewrite.MetadataHandlers;
import io.nokv.sql.plan.rewrite.Optimiser;
import io.nokv.sql.plan.rewrite.PlanningMemory;
import io.nokv.sql.plan.rewrite.SubPlans;
import io.nokv.sql.plan.rewrite.VolatileExtraction;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.typing.Effect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.calcite.plan.Contexts;
import org.apache.calcite.plan.ConventionTraitDef;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.plan.hep.HepPlanner;
import org.apache.calcite.plan.hep.HepProgram;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.RelRoot;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.util.CancelFlag;
import org.jspecify.annotations.Nullable;

/** The pipeline from text to a {@link PlannedStatement}. Thread-safe; a plan takes at most thirty seconds, the first one sixty. */
public final class SqlPlanner {
    /** Wall time, of which a busy machine needs much more than work: only what grows beyond measure takes so long. */
    static final long DEADLINE_NANOS = 30_000_000_000L;

    /** Until a first statement was planned: that one also loads the planner's classes, on a busy machine slowly. */
    private static final long COLD_DEADLINE_NANOS = 60_000_000_000L;

    private final SqlGrammar grammar;
    /** The grammars for CHECK constraints and defaults, each of which keeps the dialect of its definition. */
    private final Map<Dialect, SqlGrammar> grammars = new ConcurrentHashMap<>();
    private final Clock clock;
    private final boolean plain;
    private volatile boolean warm;

    public SqlPlanner(SqlGrammar grammar, Clock clock) {
        this(grammar, clock, false);
    }

    /** @param plain whether statements run as they are written, without any rewriting: for comparisons in tests */
    public SqlPlanner(SqlGrammar grammar, Clock clock, boolean plain) {
        this.grammar = grammar;
        this.clock = clock;
        this.plain = plain;
        grammars.put(Dialect.exact(grammar.types()), grammar);
    }

    /** As {@link #plan(String, List, StatementRelations, BooleanSupplier, PlanningMemory)}, to the end. */
    public PlannedStatement plan(String sql) {
        return plan(sql, List.of(), StatementRelations.none(), () -> false,
                new PlanningMemory(ServerMemory.unlimited().rows()));
    }

    /**
     * Every failure is a SqlFailure.
     *
     * @param declared the types that the client declared for the first parameters; NULL for one that it did not
     * @param cancelled asked now and then; then planning fails with 57014
     */
    public PlannedStatement plan(String sql, List<Column.Type> declared, StatementRelations relations,
            BooleanSupplier cancelled, PlanningMemory memory) {
        try {
            OneStatement statement = new OneStatement(sql, declared, relations, cancelled, memory);
            StatementFragments fragments = new StatementFragments(
                    new StatementFragments.Text(sql, declared, Dialect.exact(grammar.types())),
                    relations::encodeForFragments);
            PlannedStatement planned = LargeStack
                    .call(() -> plain ? statement.plan() : fragments.collect(statement::plan))
                    .with(fragments, statement.locks || statement.claims, statement.claims, statement.publishes,
                            statement.isVolatile, statement.callsOnDemand,
                            statement.usesPaths, statement.cheap, statement.readsOnlyTables, statement.changes);
            warm = true;
            return planned;
        } catch (Exception | StackOverflowError | AssertionError e) {
            throw relations.explain(SqlErrors.ofPlanning(e));
        }
    }

    /** Parses a statement without resolving its names. Every failure is a SqlFailure. */
    public void checkSyntax(String sql, BooleanSupplier cancelled, PlanningMemory memory) {
        try {
            Deadline deadline = new Deadline(cancelled);
            LargeStack.call(() -> parse(sql, deadline, memory));
        } catch (Exception | StackOverflowError | AssertionError e) {
            throw SqlErrors.ofPlanning(e);
        }
    }

    private static ParsedStatement parse(String sql, Deadline deadline, PlanningMemory memory) {
        return StatementParser.parse(sql, () -> {
            deadline.check();
            memory.addToken();
        });
    }

    private final class Deadline extends CancelFlag {
        private final long limitNanos = warm ? DEADLINE_NANOS : COLD_DEADLINE_NANOS;
        private final long atNanos = clock.monotonicNanos() + limitNanos;
        private final BooleanSupplier cancelled;

        Deadline(BooleanSupplier cancelled) {
            super(new java.util.concurrent.atomic.AtomicBoolean());
            this.cancelled = cancelled;
        }

        @Override
        public boolean isCancelRequested() {
            return cancelled.getAsBoolean() || clock.monotonicNanos() - atNanos > 0;
        }

        void check() {
            if (cancelled.getAsBoolean()) {
                throw SqlState.CANCELLED.failure(
                        "the statement was cancelled during planning");
            }
            if (isCancelRequested()) {
                throw tooLong();
            }
        }

        private RuntimeException tooLong() {
            return SqlState.STATEMENT_TOO_COMPLEX.failure("planning took longer than " + limitNanos / 1_000_000_000L
                    + " s; simplify the statement");
        }
    }

    private final class OneStatement {
        private final String sql;
        private final List<Column.Type> declared;
        private final Deadline deadline;
        private final PlanningMemory memory;

        private final StatementRelations relations;
        private final WithQueries withQueries = new WithQueries();
        private final List<TableDefinition.Relation> returned = new ArrayList<>();
        private SqlGrammar grammar;
        /** The types that the parts planned so far have given to the parameters. */
        private List<Column.Type> parameters = List.of();
        /** The slots of the parts planned so far. */
        private OuterSlots slots = OuterSlots.NONE;
        private List<ChangePart> changes = List.of();
        private boolean locks;
        private boolean claims;
        private boolean publishes;
        private boolean isVolatile;
        private boolean callsOnDemand;
        private boolean usesPaths;
        private boolean cheap = true;
        private boolean readsOnlyTables = true;

        OneStatement(String sql, List<Column.Type> declared, StatementRelations relations, BooleanSupplier cancelled,
                PlanningMemory memory) {
            this.memory = memory;
            this.relations = relations;
            this.grammar = SqlPlanner.this.grammar;
            this.declared = declared;
            this.sql = sql;
            this.deadline = new Deadline(cancelled);
            relations.planDefaultsWith(this::foreignDefault);
        }

        PlannedStatement plan() {
            return switch (parse(sql, deadline, memory)) {
                case ParsedStatement.Planned parsed -> {
                    int unused = parsed.parameters().nextClearBit(0);
                    while (unused < declared.size() && declared.get(unused) != Column.Type.NULL) {
                        unused = parsed.parameters().nextClearBit(unused + 1);
                    }
                    if (unused < parsed.parameters().length()) {
                        throw SqlState.INDETERMINATE_PARAMETER
                                .failure("could not determine data type of parameter $" + (unused + 1));
                    }
                    yield parsed.explain() != null
                            ? explain(parsed, parsed.explain())
                            : plan(parsed);
                }
                case SessionCommand _,UserStatement _,ParsedStatement.RestatedSetting _,IndexStatement _,RelationStatement _ ->
                    throw SqlState.SYNTAX_ERROR.failure(
                            "a statement that manages the session, users, indexes, tables or views is not allowed here");
            };
        }

        private PlannedStatement plan(ParsedStatement.Planned parsed) {
            List<Part> withItems = changesInWith(parsed);
            Part main = part(parsed, null);
            ChangePart runnable = main.runnable;
            if (runnable.change() != null || !withItems.isEmpty()) {
                changes = inRunningOrder(withItems, main).stream().map(Part::runnable).toList();
            }
            return new PlannedStatement(sql, main.columns, parameters, runnable.query(), slots, runnable.change(),
                    main.isBrief && withItems.isEmpty(),
                    runnable.change() == null ? ResultColumns.padded(main.rows.type) : List.of());
        }

        /**
         * A planned query or change.
         *
         * @param name null for the main statement
         * @param columns those of a query, or of RETURNING
         */
        private record Part(@Nullable String name, ChangePart runnable, Converted rows, List<Column> columns,
                boolean isBrief) {}

        /** Plans the changes in a WITH clause, and replaces each with a query of its result. */
        private List<Part> changesInWith(ParsedStatement.Planned parsed) {
            List<Part> parts = new ArrayList<>();
            for (ChangeInWith item : parsed.changesInWith()) {
                withQueries.spanSeveralQueries();
                Part part = part(item.statement(), item.name());
                parts.add(part);
                if (part.runnable.result() == null) {
                    item.markAsReturningNothing();
                } else {
                    item.readFrom(part.runnable.result().table(), part.columns.stream().map(Column::label).toList());
                    returned.add(part.runnable.result());
                }
            }
            return parts;
        }

        private Part part(ParsedStatement.Planned parsed, @Nullable String name) {
            boolean isPlainInsert = ChangeRewriter.insertsPlainValues(parsed);
            BatchKey batchKey = name == null ? BatchKey.of(parsed, relations) : null;
            boolean isOfBatch = batchKey != null && sql.startsWith(BatchRewriter.PREFIX);
            ChangeRewriter.Rewritten rewritten = ChangeRewriter.rewrite(parsed, relations, declared, isOfBatch);
            Converted rows = planned(rewritten);
            Operator query = rows.plan.operator();
            Change change = rewritten.change();
            if (change == null) {
                List<Column> columns = columns(rows, parsed.tree());
                return new Part(name, new ChangePart(null, ResultColumns.conform(query, columns, rows.type)), rows,
                        columns, rows.brief);
            }
            if (!Changes.isTransactional(change) && (name != null || !parsed.changesInWith().isEmpty())) {
                throw SqlState.NOT_SUPPORTED.failure("changes to table " + change.tableName()
                        + " take effect immediately and cannot be combined with a change in WITH")
                        .withHint("use a statement of their own");
            }
            Operator checks = checks(change);
            if (parsed.returning() == null) {
                return new Part(name,
                        new ChangePart(change, isOfBatch ? BatchPortion.inOrder(change, query) : query, null, checks,
                                isPlainInsert && change.table() == null && !isOfBatch, batchKey, name == null, null),
                        rows, List.of(), rows.brief);
            }
            int count = parsed.parameters().length();
            List<Column.Type> joined = rows.type == null
                    ? List.of()
                    : change.joinedColumns(RelOptUtil.getFieldTypeList(rows.type)).stream()
                            .map(type -> DataTypes.of(type).id()).toList();
            Converted row = convert(ReturningClause.query(parsed, count, joined, relations),
                    declared.subList(0, Math.min(declared.size(), count)));
            parameters = IntStream.range(0, count)
                    .mapToObj(i -> i < parameters.size() ? parameters.get(i) : Column.Type.NULL).toList();
            List<Column> columns = columns(row, parsed.returning());
            return new Part(name, name == null
                    ? new ChangePart(change, query, ResultColumns.conform(row.plan.operator(), columns, row.type),
                            checks, false, null, true, null)
                    : new ChangePart(change, query, row.plan.operator(), checks, false, null, false,
                            TableDefinition.Relation.returned(name.toLowerCase(Locale.ROOT),
                                    RelOptUtil.getFieldTypeList(row.type))),
                    rows, columns, rows.brief && row.isProjection);
        }

        /** Plans the CHECK constraints of the rows that a change writes. Returns null if there are none. */
        private @Nullable Operator checks(Change change) {
            if (change.definition() == null || change.definition().checks().isEmpty()
                    || change.verb() == Change.Verb.DELETE) {
                return null;
            }
            List<Column.Type> ofStatement = parameters;
            List<TableDefinition.Check> all = change.definition().checks();
            Map<Dialect, List<Integer>> positions = new LinkedHashMap<>();
            for (int i = 0; i < all.size(); i++) {
                positions.computeIfAbsent(relations.plannedDialect(all.get(i).dialect(), all.get(i).expression()),
                        _ -> new ArrayList<>()).add(i);
            }
            Map<List<Integer>, Operator> groups = new LinkedHashMap<>();
            positions
                    .forEach((dialect, group) -> groups.put(group,
                            convert(CheckClauses.query(change.definition(), group.stream().map(all::get).toList(),
                                    relations), List.of(), grammars.computeIfAbsent(dialect, SqlGrammar::new)).plan
                                    .operator()));
            parameters = ofStatement;
            return groups.size() == 1 ? groups.values().iterator().next() : merged(groups, all.size());
        }

        private @Nullable SqlNode foreignDefault(TableDefinition table, int column) {
            TableDefinition.Field field = table.fields().get(column);
            Dialect dialect = relations.plannedDialect(field.dialect(),
                    Objects.requireNonNullElse(field.initial(), ""));
            if ((field.dialect() == null
                    && (field.sequence() != null || StoredText.sequenceOf(field.initial()) != null))
                    || dialect == Dialect.exact(SqlPlanner.this.grammar.types())) {
                return null;
            }
            List<Column.Type> ofStatement = parameters;
            ForeignDefault foreign = new ForeignDefault(table, column);
            Operator query = convert(foreign.query(relations), List.of(),
                    grammars.computeIfAbsent(dialect, SqlGrammar::new)).plan.operator();
            parameters = ofStatement;
            grammar = SqlPlanner.this.grammar;
            return foreign.call(relations, (_, frame) -> {
                try (Cursor cursor = query.open((Execution) frame)) {
                    return cursor.next()[0];
                }
            });
        }

        /** Returns one row with the fields of several operators of one row, each at its positions. */
        private static Operator merged(Map<List<Integer>, Operator> groups, int width) {
            return execution -> {
                Object[] merged = new Object[width];
                groups.forEach((positions, operator) -> {
                    try (Cursor cursor = operator.open(execution)) {
                        Object[] row = cursor.next();
                        for (int i = 0; i < positions.size(); i++) {
                            merged[positions.get(i)] = row[i];
                        }
                    }
                });
                return Cursor.of(List.<Object[]>of(merged));
            };
        }

        /** As in PostgreSQL, a change runs before its first reader. The others run after the main statement, the last one first. */
        private static List<Part> inRunningOrder(List<Part> withItems, Part main) {
            List<Part> order = new ArrayList<>();
            addWithInputs(main, withItems, order);
            withItems.reversed().forEach(item -> addWithInputs(item, withItems, order));
            return order;
        }

        private static void addWithInputs(Part part, List<Part> withItems, List<Part> order) {
            if (!order.contains(part)) {
                withItems.stream().filter(item -> part.rows.inputs.contains(item.runnable.result()))
                        .forEach(input -> addWithInputs(input, withItems, order));
                order.add(part);
            }
        }

        private List<Column> columns(Converted converted, SqlNode tree) {
            return ColumnLabels.readable(ResultColumns.of(converted.type, converted.origins,
                    new ColumnOrigins(relations.tables())), tree);
        }

        private PlannedStatement explain(ParsedStatement.Planned explained, ExplainOptions options) {
            List<Part> withItems = changesInWith(explained);
            Part main = options.analyze() ? PlanNode.measured(() -> part(explained, null)) : part(explained, null);
            if (options.analyze() && (main.runnable.change() != null || !withItems.isEmpty())) {
                throw SqlState.NOT_SUPPORTED.failure(
                        "EXPLAIN ANALYZE supports only queries").withHint(
                                "use plain EXPLAIN, or run EXPLAIN ANALYZE on"
                                        + " a SELECT with the same WHERE clause");
            }
            readsOnlyTables = false;
            locks &= options.analyze();
            claims &= options.analyze();
            publishes &= options.analyze();
            Operator lines = execution -> {
                if (options.analyze()) {
                    MeasuredOperator.run(main.rows.plan.operator(), execution);
                }
                List<ShownPlan> others = new ArrayList<>(main.rows.lowering.explainSubPlans(execution));
                for (Part item : withItems) {
                    others.add(ShownPlan.heading("CTE " + item.name, shown(item, execution)));
                    others.addAll(item.rows.lowering.explainSubPlans(execution));
                }
                List<String> text = shown(main, execution).rows(others, options,
                        options.showsCosts(execution.isOfPostgres()));
                return Cursor.of(text.stream().map(line -> new Object[]{line}).toList());
            };
            Column column = new Column("plan", "", Column.Type.VARCHAR, 0, 0, false, "");
            return new PlannedStatement(sql, List.of(column), parameters, lines, slots, null, false, List.of());
        }

        private static ShownPlan shown(Part part, Execution execution) {
            ShownPlan plan = part.rows.plan.explain(execution);
            Change change = part.runnable.change();
            return change == null
                    ? plan
                    : ShownPlan.heading("Change " + change.verb().name().toLowerCase(Locale.ROOT) + " "
                            + change.tableName() + (change.given().isEmpty()
                                    ? ""
                                    : " (" + String.join(", ", new LinkedHashSet<>(change.given())) + ")"),
                            plan);
        }

        /** @param inputs the tables of the changes in WITH that it reads */
        private record Converted(PlanNode plan, Lowering lowering, RelDataType type, List<List<String>> origins,
                boolean brief, boolean isProjection, Set<TableDefinition.Relation> inputs) {}

        private Converted planned(ChangeRewriter.Rewritten rewritten) {
            GivenRows rows = rewritten.rows();
            if (rows == null) {
                return convert(rewritten, declared);
            }
            Converted shared = rewritten.query() == null
                    ? new Converted(null, new Lowering(grammar.types(), rel -> rel, plain), null, List.of(), false,
                            false, new HashSet<>())
                    : convert(rewritten, declared);
            parameters = GivenValues.parameters(rows, parameters, declared, grammar.types());
            return new Converted(GivenValues.plan(rows, shared.plan, parameters, grammar.types()), shared.lowering,
                    null, List.of(), false, false, shared.inputs);
        }

        private Converted convert(ChangeRewriter.Rewritten rewritten, List<Column.Type> given) {
            return convert(rewritten, given, SqlPlanner.this.grammar);
        }

        private Converted convert(ChangeRewriter.Rewritten rewritten, List<Column.Type> given, SqlGrammar base) {
            deadline.check();
            grammar = base.with(relations.tables(), returned);
            ColumnResolver columns = new ColumnResolver(relations.isStoredQuery());
            ParameterValidator validator = grammar.validator(given, columns, deadline::check);
            validator.parameters().fix(parameters);
            validator.resolveEnumsWith(relations::enumType);
            validator.reportConstantsTo(relations::addConstant);
            relations.inspect(rewritten.query());
            SqlNode validated = validator.validate(rewritten.query());
            if (!validated.isA(SqlKind.QUERY)) {
                throw SqlState.NOT_SUPPORTED.failure(validated.getKind().sql + " is not supported");
            }
            parameters = validator.parameters().list();
            relations.validated(validator, validated, columns);
            RelDataType type = validator.getValidatedNodeType(validated);
            List<List<String>> origins = validator.getFieldOrigins(validated);
            deadline.check();
            HepPlanner planner = planner(HepProgram.builder().build());
            RelOptCluster cluster = RelOptCluster.create(planner,
                    new TimedConverter.Expressions(grammar.types(), deadline::check));
            cluster.setMetadataQuerySupplier(MetadataHandlers::query);
            TimedConverter converter = new TimedConverter(validator, grammar.catalog(), cluster,
                    (into, schema) -> new ConversionBuilder(into, schema, plain), withQueries, deadline::check);
            RelRoot converted = convert(validated, converter);
            locks |= converter.locksRows();
            Volatility.walk(converted.rel, _ -> true, node -> claims |= node instanceof RexCall call
                    && call.getOperator() instanceof FunctionOperator own
                    && own.function() == TableFunction.CLAIM_CHANGES);
            Volatility.walk(converted.rel, _ -> true, node -> publishes |= node instanceof RexCall call
                    && call.getOperator() instanceof FunctionOperator own
                    && (own.function() == TableFunction.MERGE_DRAFT || own.function() == TableFunction.LABEL_COMMIT));
            Volatility.walk(converted.rel, _ -> true, node -> isVolatile |= node instanceof RexCall call
                    && (!call.getOperator().isDeterministic()
                            || FunctionEffects.has(call.getOperator().getName(), Effect.CHANGE)));
            if (converter.locksRows() || (rewritten.change() != null && rewritten.change().table() != null)) {
                usesPaths |= PathUse.in(validated, rewritten.change());
            }
            new ValueComparisons(relations.comparedValues()).search(converted.rel);
            cheap &= CheapExpressions.in(converted.rel);
            readsOnlyTables &= Briefness.readsOnlyTables(converted.rel, true);
            MountScope.Scoped scoped = rewritten.change() != null && rewritten.change().definition() != null
                    ? MountScope.apply(converted.rel, null, null, grammar.catalog())
                    : MountScope.apply(converted.rel, rewritten.change(), rewritten.rows(), grammar.catalog());
            if (!parameters.isEmpty()) {
                Volatility.walk(converted.rel, _ -> true, relations.parameterUses()::inspect);
                relations.parameterUses().addSources(Briefness.readsOnlyTables(converted.rel, false));
                relations.parameterUses().addMounts(scoped.mountParameters(), !scoped.guards().isEmpty());
            }
            RelRoot root = converted.withRel(withQueries.share(scoped.rel(), plain));
            deadline.check();
            Optimiser optimiser = new Optimiser(cluster, this::run, plain);
            DecisiveParameters decisive = new DecisiveParameters(relations.parameterUses());
            Lowering lowering = new Lowering(grammar.types(), rel -> decisive.inspect(optimiser.optimise(rel)), plain);
            lowering.startAfter(slots);
            RelNode lifted = new SubPlans(lowering, cluster.getRexBuilder()).lift(root.rel);
            EffectPlanner.Planned placed = EffectPlanner.plan(root.withRel(lifted).project(), lowering::newSlot);
            callsOnDemand |= placed.callsOnDemand();
            RelNode optimised = optimiser
                    .optimise(placed.query().accept(new VolatileExtraction(lowering, cluster.getRexBuilder())));
            PlanNode plan = lowering.lower(decisive.inspect(optimised))
                    .guardedBy(ExprCompiler.plain().compileAll(scoped.guards()));
            deadline.check();
            slots = lowering.slots();
            return new Converted(plan, lowering, type, origins,
                    scoped.guards().isEmpty() && Briefness.of(optimised, plan, rewritten.change() != null),
                    scoped.guards().isEmpty() && Briefness.isProjection(optimised),
                    WithQueries.changesReadBy(converted.rel));
        }

        private static RelRoot convert(SqlNode validated, TimedConverter converter) {
            try {
                return converter.convertStatement(validated);
            } catch (AssertionError e) {
                // A column of grouping sets can be NULL; for a subquery that names it Calcite forgets this, and notices.
                if (String.valueOf(e.getMessage()).contains("failed to preserve datatypes")) {
                    if (validated instanceof SqlWith with
                            && with.withList.stream().anyMatch(item -> ((SqlWithItem) item).recursive.booleanValue())) {
                        throw SqlState.DATATYPE_MISMATCH.failure(
                                "a column of a recursive query has different types in the non-recursive and the "
                                        + "recursive term; CAST it in the non-recursive term");
                    }
                    throw SqlState.NOT_SUPPORTED
                            .failure("this form of correlated subquery is not supported; rewrite it as a join");
                }
                throw e;
            }
        }

        private RelNode run(HepProgram program, RelNode rel) {
            deadline.check();
            HepPlanner planner = planner(program);
            planner.setRoot(rel);
            try {
                return planner.findBestExp();
            } catch (org.apache.calcite.runtime.CalciteException e) {
                deadline.check();
                throw e;
            }
        }

        private HepPlanner planner(HepProgram program) {
            HepPlanner planner = new HepPlanner(program, Contexts.of(deadline));
            planner.addRelTraitDef(ConventionTraitDef.INSTANCE);
            planner.setExecutor(new ConstantFolder(deadline::check, memory));
            return planner;
        }
    }
}
