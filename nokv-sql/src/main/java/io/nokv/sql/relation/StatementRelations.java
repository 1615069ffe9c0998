package io.nokv.sql.relation;

import io.nokv.fsmeta.api.StoredTable;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.RelationShape;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.SystemTable;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.catalog.ViewSource;
import io.nokv.sql.dataset.VersionFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.error.Suggestions;
import io.nokv.sql.parameter.ParameterUses;
import io.nokv.sql.parse.ChangeInWith;
import io.nokv.sql.parse.ColumnResolver;
import io.nokv.sql.parse.FunctionEffects;
import io.nokv.sql.parse.HistoricalTable;
import io.nokv.sql.parse.LockingClauses;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.RelationResolver;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.parse.syntax.ExpressionText;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.pgcatalog.SequenceFunctions;
import io.nokv.sql.row.Trees;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.ViewAlias;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.validate.SqlValidator;
import org.jspecify.annotations.Nullable;

/** The relations that one statement can name beside the built-in ones. It records the stored views and permanent tables that the statement uses. Used by one thread. */
public final class StatementRelations implements RelationResolver {
    /** The only shareable table that a change can name without its schema. */
    private static final String MOUNTS = "mounts";
    private static final int MAX_NESTED_VIEWS = 32;
    private static final int MAX_EXPANDED_VIEWS = 1_000;

    private final TempDefinitions temporary;
    private final StoredRelations stored;
    private final Map<TableUses.Reference, TableUses.Use> tables = new LinkedHashMap<>();
    private final Map<TableDefinition.Stored, TableDefinition> decoded = new LinkedHashMap<>();
    private final Map<String, ViewDefinition> used = new HashMap<>();
    private final Set<String> absent = new HashSet<>();
    private final Map<String, Boolean> accepted = new HashMap<>();
    private final IdentityHashMap<SqlCharStringLiteral, RelDataType> constants = new IdentityHashMap<>();
    private BiConsumer<SqlValidator, SqlNode> queryListener = (_, _) -> {};
    private BiFunction<TableDefinition, Integer, @Nullable SqlNode> defaults = (_, _) -> null;
    /** The names in the text of the statement that mean no user's relation. */
    private final List<SqlIdentifier> unresolved = new ArrayList<>();
    private int expanded;
    private int samples;
    private boolean usesTemporary;
    private boolean usesSequence;
    private boolean setsSequence;
    private final BitSet versionParameters = new BitSet();
    private final ParameterUses parameterUses = new ParameterUses();
    private final ComparedValues comparedValues = new ComparedValues();
    private final List<SqlIdentifier> contested = new ArrayList<>();
    private boolean isStoredQuery;

    /**
     * The names in force at one point of a query.
     *
     * @param common the items of the enclosing WITH clauses, by lower-case name
     * @param depth the number of enclosing views
     */
    private record Scope(Map<String, SqlWithItem> common, SearchPath path, int depth) {
        Scope with(SqlWithItem item) {
            Map<String, SqlWithItem> more = new HashMap<>(common);
            more.put(lower(item.name.getSimple()), item);
            return new Scope(more, path, depth);
        }
    }

    public StatementRelations(TempDefinitions temporary, StoredRelations stored) {
        this.temporary = temporary;
        this.stored = stored;
    }

    /** Returns the relations of a statement that uses only built-in tables. */
    public static StatementRelations none() {
        return new StatementRelations(TempDefinitions.NONE, StoredRelations.NONE);
    }

    /** Fails with 0A000 if the query of a view would act with the rights of its readers. */
    public static void requireNoEffects(String query) {
        ((ParsedStatement.Planned) StatementParser.parse(query)).tree().accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlCall call) {
                if (!LockingClauses.of(call).isEmpty()) {
                    throw SqlState.NOT_SUPPORTED.failure("a view cannot lock rows; move "
                            + LockingClauses.of(call).getFirst().words() + " into the query that reads the view");
                }
                String name = Trees.name(call);
                if (FunctionEffects.has(name, Effect.CHANGE)) {
                    throw SqlState.NOT_SUPPORTED.failure("a view cannot call " + name + ", which has side effects");
                }
                return super.visit(call);
            }
        });
    }

    /**
     * Checks an expression of a table's definition. It runs with the privileges of the user who writes a row, so it must neither act for that user nor
     * read other data.
     *
     * @param place completes "in", such as "a CHECK constraint"
     * @param isAllowed accepts further calls
     */
    public static void requireSelfContained(String expression, String place, Predicate<SqlCall> isAllowed) {
        StatementParser.expression(expression).accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlCall call) {
                if (call.isA(SqlKind.QUERY)) {
                    throw SqlState.NOT_SUPPORTED.failure("cannot use a subquery in " + place);
                }
                String name = lower(Trees.name(call));
                if ((FunctionEffects.has(name, Effect.CHANGE) || FunctionEffects.has(name, Effect.PRIVILEGED_READ))
                        && !isAllowed.test(call)) {
                    throw SqlState.NOT_SUPPORTED.failure("cannot call " + name + " in " + place
                            + ", because it would run with the privileges of the user who writes the row");
                }
                return super.visit(call);
            }

            @Override
            public @Nullable Void visit(SqlDynamicParam parameter) {
                throw SqlState.UNDEFINED_PARAMETER.failure("cannot use a parameter in " + place);
            }
        });
    }

    public SearchPath searchPath() {
        return stored.searchPath();
    }

    /** Adds the whole name and a suggestion to the failure for an unknown table. Returns any other failure unchanged. */
    public SqlFailure explain(SqlFailure failure) {
        if (!failure.reason().equals(SqlState.UNDEFINED_TABLE.name()) || failure.hint() != null) {
            return failure;
        }
        for (SqlIdentifier written : unresolved) {
            SqlParserPos position = written.getParserPosition();
            if (position.getLineNum() == failure.line() && position.getColumnNum() == failure.column()) {
                // The planner has no schema public, and takes that word for the table.
                SqlFailure named = failure.withProblem("relation \"" + lowerSchema(written) + "\" does not exist");
                return Suggestions.add(named, "table", written.names.getLast(),
                        namesIn(RelationStatement.Name.of(written)));
            }
        }
        return failure;
    }

    private static String lowerSchema(SqlIdentifier written) {
        RelationStatement.Name name = RelationStatement.Name.of(written);
        return (name.schema() == null ? "" : name.schema() + ".") + written.names.getLast();
    }

    /** Returns the tables and views that can have the schema of a name. */
    private Stream<String> namesIn(RelationStatement.Name name) {
        String schema = Objects.requireNonNullElse(name.schema(), Catalog.SCHEMA);
        List<String> names = new ArrayList<>();
        Stream.concat(Catalog.names(), SystemTable.all().stream().map(SystemTable::name))
                .filter(each -> Catalog.has(schema, each)).forEach(names::add);
        if (name.mayBeStored()) {
            names.addAll(stored.names());
        }
        if (name.mayBeTemporary()) {
            names.addAll(temporary.tables().keySet());
            names.addAll(temporary.views().keySet());
        }
        return names.stream();
    }

    /** Returns the {@link ShippedRelations} of the names so far, or null if another node cannot resolve them in the same way. */
    public byte @Nullable [] encodeForFragments() {
        if (usesTemporary || usesSequence || tables.entrySet().stream()
                .anyMatch(use -> use.getKey().version() != null && use.getValue().table() != null)) {
            return null;
        }
        Map<String, StoredTable> found = new HashMap<>();
        tables.forEach((reference, use) -> {
            if (use.table() != null) {
                found.put(reference.name(), use.table().table());
            }
        });
        Map<String, ViewDefinition> views = new HashMap<>();
        for (ViewDefinition view : used.values()) {
            if (view.binding() == null && planned(view).dialect() != null) {
                return null;
            }
            // A node of release 0.9.0 declines a view that names its rules for regular expressions.
            views.put(view.name(), planned(view));
        }
        return ShippedRelations.encode(stored, found, views, accepted);
    }

    /** Returns the temporary tables, and the permanent ones that have been resolved so far. */
    public List<TableDefinition> tables() {
        return Stream.concat(temporary.tables().values().stream(), decoded.values().stream()).toList();
    }

    /** Returns the permanent tables on which the plan depends. The privileges are those for its reads. */
    public Map<TableUses.Reference, TableUses.Use> usedTables() {
        return tables;
    }

    /** Returns the stored views on which the plan depends. */
    public Map<String, ViewDefinition> usedViews() {
        return Map.copyOf(used);
    }

    /** Returns the names of the built-in tables that the plan uses only because no stored view hides them. */
    public Set<String> absentViews() {
        return Set.copyOf(absent);
    }

    /** Returns the indexes of the parameters that are given in place of a version. */
    public BitSet versionParameters() {
        return versionParameters;
    }

    public ParameterUses parameterUses() {
        return parameterUses;
    }

    public ComparedValues comparedValues() {
        return comparedValues;
    }

    /** Returns the {@linkplain ColumnResolver#contested contested names} of the statement. */
    public List<SqlIdentifier> contestedNames() {
        return contested;
    }

    /** Makes the planner resolve the columns of the statement as those of a stored view. */
    public StatementRelations forStoredQuery() {
        isStoredQuery = true;
        return this;
    }

    public boolean isStoredQuery() {
        return isStoredQuery;
    }

    /** Records the version parameters and the calls of setval in a query that is ready for validation. */
    public void inspect(SqlNode query) {
        query.accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlCall call) {
                setsSequence |= FunctionEffects.has(call.getOperator().getName(), Effect.SEQUENCE_ASSIGNMENT);
                if (call.getOperator().getName().equals(VersionFunctions.VERSION)
                        && call.operand(0) instanceof SqlDynamicParam parameter) {
                    versionParameters.set(parameter.getIndex());
                }
                return super.visit(call);
            }
        });
    }

    @Override
    public SqlNode resolve(SqlNode query) {
        expanded = 0;
        visit(query, new Scope(Map.of(), stored.searchPath(), 0));
        return query;
    }

    @Override
    public @Nullable TableDefinition target(SqlIdentifier written) {
        RelationStatement.Name name = RelationStatement.Name.of(written);
        TableDefinition table = name.mayBeTemporary() ? temporary.tables().get(name.name()) : null;
        usesTemporary |= table != null;
        boolean isTemporary = name.mayBeTemporary() && temporary.has(name.name());
        if (!isTemporary) {
            table = storedTable(name, stored.searchPath(), null, 0);
            if (table != null && name.name().equals(MOUNTS) && !meansUsersRelation(name)) {
                table = null;
            }
        }
        if (table == null && (isTemporary || storedView(name, stored.searchPath()) != null)) {
            throw SqlState.NOT_SUPPORTED
                    .failure("view " + name.name() + " is not updatable; change the underlying tables instead");
        }
        if (table == null && written.isSimple() && Catalog.isShareable(name.name())) {
            checkUnqualifiedTarget(written, name.name());
        }
        if (table == null) {
            unresolved.add(written);
        }
        return table == null ? null : table.requireTable();
    }

    /** Rejects a change of a built-in table that may be meant for a user's table. */
    private void checkUnqualifiedTarget(SqlIdentifier written, String name) {
        if (!name.equals(MOUNTS)
                || storedTable(new RelationStatement.Name("public", name), stored.searchPath(), null, 0) != null) {
            throw SqlState.UNDEFINED_TABLE
                    .failure("cannot change the built-in table \"" + name + "\" without its schema", written)
                    .withHint("write nokv." + name + " for the built-in table, or public." + name
                            + " for a table that you have created");
        }
    }

    /** Implements {@link RelationShape.Lookup}. The plan then depends on the result. */
    public @Nullable RelationShape shape(String name, boolean isTemporary, String version) {
        if (isTemporary) {
            return temporary.shape(name);
        }
        RelationStatement.Name qualified = new RelationStatement.Name("public", name);
        TableDefinition table = storedTable(qualified, SearchPath.PUBLIC_FIRST,
                version.isEmpty() ? null : new HistoricalTable.VersionQuery(version, List.of()), 0);
        if (table != null) {
            return RelationShape.of(table);
        }
        ViewDefinition view = storedView(qualified, SearchPath.PUBLIC_FIRST);
        return view != null ? RelationShape.of(view) : stored.hasSequence(name) ? RelationShape.ofSequence(name) : null;
    }

    /** Returns the results of {@link StoredRelations#accepts} on which the plan depends. */
    public Map<String, Boolean> acceptedNames() {
        return Map.copyOf(accepted);
    }

    /** Returns whether the statement calls setval. */
    public boolean setsSequence() {
        return setsSequence;
    }

    /** Makes the planner report each query that it validates. The statement's main query is the last. */
    public void reportQueriesTo(BiConsumer<SqlValidator, SqlNode> listener) {
        queryListener = listener;
    }

    public void validated(SqlValidator validator, SqlNode query, ColumnResolver columns) {
        contested.addAll(columns.contested());
        queryListener.accept(validator, query);
    }

    /** Records the type to which the validator converts a string of the statement. */
    public void addConstant(SqlCharStringLiteral string, RelDataType type) {
        constants.putIfAbsent(string, type);
    }

    /** Returns the types of the converted strings in the planned text, by their indexes in {@link StoredText#strings}. */
    public Map<Integer, RelDataType> constantsOf(StoredText text) {
        Map<Integer, RelDataType> types = new TreeMap<>();
        constants.forEach((string, type) -> types
                .put(text.indexOfString(string.getParserPosition(), string.getValueAs(String.class)), type));
        types.remove(-1);
        return types;
    }

    /** Returns whether a name means the user's relation that has it. Fails with 42P09 if the reader may mean the built-in table instead. */
    private boolean meansUsersRelation(RelationStatement.Name name) {
        if ("public".equals(name.schema()) || !Catalog.isShareable(name.name())
                || accepted.computeIfAbsent(name.name(), stored::accepts)) {
            return true;
        }
        if (name.schema() != null) {
            return false;
        }
        throw SqlState.AMBIGUOUS_TABLE
                .failure("relation \"" + name.name()
                        + "\" is ambiguous: another user's table or view has the name of a built-in table")
                .withHint("write nokv." + name.name() + " or public." + name.name() + ", or SET "
                        + SettingRegistry.ACCEPTED_NAMES + " = '" + name.name() + "'");
    }

    @Override
    public boolean hasColumn(SqlIdentifier table, String column) {
        return tables().stream().anyMatch(each -> each.columnNames().contains(lower(column)) && Stream
                .of(TableDefinition.Form.values())
                .anyMatch(form -> table.names.equals(List.of(form.schema(each), each.name()))));
    }

    @Override
    public SqlNode expression(String text, List<String> columns) {
        return StatementParser.expression(ExpressionText.withConstants(text, columns));
    }

    /** Sets the planner's implementation of {@link #foreignDefault}. */
    public void planDefaultsWith(BiFunction<TableDefinition, Integer, @Nullable SqlNode> planner) {
        defaults = planner;
    }

    @Override
    public @Nullable SqlNode foreignDefault(TableDefinition table, int column) {
        return defaults.apply(table, column);
    }

    /** Returns the enum type with a name, which may start with a schema, or null. */
    public @Nullable EnumType enumType(String written) {
        String name = lower(written).replaceFirst("^(public|nokv)\\.", "");
        TableDefinition type = TypeNames.isBuiltIn(name)
                ? null
                : storedTable(new RelationStatement.Name("public", name), stored.searchPath(), null, 0);
        return type == null || type.kind() != TableDefinition.Kind.TYPE ? null : type.enums().getFirst();
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private @Nullable TableDefinition storedTable(RelationStatement.Name name, SearchPath path,
            HistoricalTable.@Nullable VersionQuery version, int privileges) {
        if (!name.mayBeStored() || path.hidesTable(name.schema(), name.name())) {
            return null;
        }
        TableUses.Reference reference = new TableUses.Reference(name.name(), version);
        TableUses.Use known = tables.get(reference);
        TableDefinition.Stored table = known == null ? stored.table(reference) : known.table();
        tables.put(reference, new TableUses.Use(table, privileges | (known == null ? 0 : known.privileges())));
        return table == null
                ? null
                : decoded.computeIfAbsent(table, _ -> DefinitionCodec.decode(table.mount(), table.table()));
    }

    private @Nullable ViewDefinition storedView(RelationStatement.Name name, SearchPath path) {
        if (!name.mayBeStored() || path.hidesView(name.schema(), name.name())) {
            return null;
        }
        ViewDefinition view = used.computeIfAbsent(name.name(), stored::view);
        if (view == null) {
            absent.add(name.name());
        }
        return view;
    }

    private void visit(@Nullable SqlNode node, Scope scope) {
        switch (node) {
            case SqlNodeList list -> list.forEach(item -> visit(item, scope));
            case SqlWith with -> {
                Scope inner = scope;
                for (SqlNode each : with.withList) {
                    SqlWithItem item = (SqlWithItem) each;
                    visit(item.query, item.recursive.booleanValue() ? inner.with(item) : inner);
                    inner = inner.with(item);
                }
                visit(with.body, inner);
            }
            case SqlSelect select -> {
                SqlNode from = select.getFrom();
                select.setFrom(null);
                List<SqlCall> ranges = KeyRangeConditions.take(select);
                select.getOperandList().forEach(clause -> visit(clause, scope));
                select.setFrom(KeyRangeConditions.restrict(from == null ? null : item(from, scope), ranges, tables()));
            }
            case SqlCall call when KeyRangeConditions.isRange(call) -> throw KeyRangeConditions.misplaced();
            case SqlCall call -> call.getOperandList().forEach(operand -> visit(operand, scope));
            case SqlIdentifier column when column.names.size() == 3 && Catalog.isStoredSchema(column.names.getFirst())
                    && !Catalog.has(column.names.getFirst(), column.names.get(1)) ->
                // The planner has permanent tables in schemas of its own.
                column.assignNamesFrom(column.getComponent(1, 3));
            case null, default -> {
                // An identifier outside FROM is not a table.
            }
        }
    }

    /** Resolves an item of FROM that has no alias. */
    private SqlNode item(SqlNode from, Scope scope) {
        SqlNode named = TableSamples.isSample(from) ? ((SqlCall) from).operand(0) : from;
        SqlNode resolved = source(from, scope);
        SqlNode table = named instanceof SqlSnapshot snapshot ? snapshot.getTableRef() : named;
        return resolved instanceof SqlSelect && table instanceof SqlIdentifier name
                ? as(resolved, new SqlIdentifier(name.names.getLast(), resolved.getParserPosition()), List.of())
                : resolved;
    }

    private SqlNode source(SqlNode from, Scope scope) {
        switch (from) {
            case SqlIdentifier name -> {
                return table(name, null, scope);
            }
            case SqlJoin join -> {
                join.setLeft(item(join.getLeft(), scope));
                join.setRight(item(join.getRight(), scope));
                visit(join.getCondition(), scope);
                new SystemJoinKeys(this, scope.common.keySet()).expose(join);
            }
            case SqlSnapshot snapshot -> {
                visit(snapshot.getPeriod(), scope);
                SqlNode table = snapshot instanceof HistoricalTable historical
                        ? table((SqlIdentifier) snapshot.getTableRef(), historical.version(), scope)
                        : snapshot.getTableRef();
                if (!(table instanceof SqlIdentifier name)
                        || TableDefinition.TEMP_SCHEMA.equals(RelationStatement.Name.of(name).schema())) {
                    throw SqlState.NOT_SUPPORTED.failure("AS OF applies only to permanent tables and to built-in"
                            + " tables such as files, not to " + snapshot.getTableRef());
                }
                snapshot.setOperand(0, table);
            }
            case SqlCall sample when TableSamples.isSample(sample) -> {
                sample.getOperandList().stream().skip(1).forEach(argument -> visit(argument, scope));
                return TableSamples.expand(sample, source(sample.operand(0), scope), samples++, tables());
            }
            case SqlCall call when call.getKind() == SqlKind.AS -> call.setOperand(0, source(call.operand(0), scope));
            case SqlCall call when call.isA(Set.of(SqlKind.PIVOT, SqlKind.UNPIVOT)) ->
                call.setOperand(0, item(call.operand(0), scope));
            default -> visit(from, scope);
        }
        return from;
    }

    private SqlNode table(SqlIdentifier written, HistoricalTable.@Nullable VersionQuery version, Scope scope) {
        RelationStatement.Name name = RelationStatement.Name.of(written);
        SqlWithItem item = written.isSimple() ? scope.common.get(name.name()) : null;
        if (item != null) {
            if (ChangeInWith.returnsNothing(item)) {
                throw SqlState.NOT_SUPPORTED
                        .failure("WITH query \"" + name.name() + "\" does not have a RETURNING clause");
            }
            return written;
        }
        // The printer qualifies the temporary relations of a view.
        if (name.mayBeTemporary() && (scope.depth == 0 || name.schema() != null) && temporary.has(name.name())) {
            usesTemporary = true;
            ViewDefinition view = temporary.views().get(name.name());
            return view != null
                    ? expand(view, scope.depth + 1, written.getParserPosition())
                    : new SqlIdentifier(List.of(TableDefinition.TEMP_SCHEMA, name.name()), written.getParserPosition());
        }
        SearchPath path = scope.path;
        TableDefinition table = storedTable(name, path, version, StoredTable.SELECT);
        ViewDefinition view = table == null ? storedView(name, path) : null;
        if ((table != null || view != null) && !meansUsersRelation(name)) {
            return written;
        }
        if (table != null
                ? table.kind() == TableDefinition.Kind.SEQUENCE
                : view == null && name.mayBeStored() && !Catalog.has(Catalog.SCHEMA, name.name())
                        && stored.hasSequence(name.name())) {
            usesSequence = true;
            return expand(SequenceFunctions.asView(name.name()), scope.depth + 1,
                    written.getParserPosition());
        }
        if (table != null) {
            return new SqlIdentifier(List.of(TableDefinition.Form.ROWS.schema(table.requireTable()), name.name()),
                    written.getParserPosition());
        }
        if (view != null) {
            return expand(view, scope.depth + 1, written.getParserPosition());
        }
        if (scope.depth == 0) {
            unresolved.add(written);
        }
        // A WITH around a view must not capture the tables inside it.
        return scope.depth > 0 && written.isSimple()
                ? new SqlIdentifier(List.of(Catalog.SCHEMA, name.name()), written.getParserPosition())
                : written;
    }

    private SqlNode expand(ViewDefinition view, int depth, SqlParserPos position) {
        if (depth > MAX_NESTED_VIEWS || ++expanded > MAX_EXPANDED_VIEWS) {
            throw SqlState.STATEMENT_TOO_COMPLEX
                    .failure(
                            depth > MAX_NESTED_VIEWS
                                    ? "views are nested more than " + MAX_NESTED_VIEWS + " levels deep; check"
                                            + " whether view " + view.name() + " refers to itself"
                                    : "the statement uses more than " + MAX_EXPANDED_VIEWS
                                            + " views, including nested views; simplify it");
        }
        for (ViewSource source : view.sources()) {
            if (source.resolve(this::shape) == null) {
                throw source.missing(view.name(), this::shape);
            }
        }
        String text = view.sources().isEmpty()
                ? view.query()
                : StoredText.ofQuery(view.query()).printer()
                        .relations(view, this::shape, true).print();
        SqlNode query = ((ParsedStatement.Planned) StatementParser.parse(text)).tree();
        visit(query, new Scope(Map.of(), SearchPath.BUILT_IN_FIRST, depth));
        return TableSamples.select(List.of(SqlIdentifier.star(position)),
                as(query, new ViewAlias(view.name(), planned(view).dialect(), query.getParserPosition()),
                        view.columns().stream().map(Column::label).toList()),
                null);
    }

    /** Returns the dialect in which the text of a view, a default or a check is planned. */
    public Dialect plannedDialect(@Nullable Dialect recorded, String text) {
        return Dialect.planned(recorded, text, stored.usesRe2());
    }

    /** Returns a view with the dialect of its plans. A view without a dialect keeps that of the enclosing query if it can. */
    private ViewDefinition planned(ViewDefinition view) {
        Dialect dialect = plannedDialect(view.dialect(), view.query());
        return view.dialect() == null && !dialect.usesRe2() ? view : view.withDialect(dialect);
    }

    private static SqlNode as(SqlNode query, SqlIdentifier alias, List<String> columns) {
        SqlParserPos position = query.getParserPosition();
        List<SqlNode> operands = new ArrayList<>(List.of(query, alias));
        columns.forEach(column -> operands.add(new SqlIdentifier(column, position)));
        return SqlStdOperatorTable.AS.createCall(position, operands);
    }
}
