package io.nokv.sql.engine;

import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.jdbc.lexer.SqlLexer;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.api.SqlResult;
import io.nokv.sql.catalog.DefinitionCodec;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.catalog.SequenceDefinition;
import io.nokv.sql.catalog.StoredTables;
import io.nokv.sql.catalog.SystemColumnList;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.catalog.TempDefinitions;
import io.nokv.sql.catalog.ViewDefinition;
import io.nokv.sql.error.SqlErrors;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Values;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.CopyStatement;
import io.nokv.sql.parse.HistoricalTable;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.syntax.StatementParser;
import io.nokv.sql.parse.syntax.StoredText;
import io.nokv.sql.relation.StatementRelations;
import io.nokv.sql.relation.StoredRelations;
import io.nokv.sql.relation.TableUses;
import io.nokv.sql.temp.TempSequence;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The planner as one session sees it, with its temporary relations, and the views and tables that its user may see. */
final class SessionPlans {
    /** A statement is planned at most this many times while others keep altering its tables. */
    private static final int MAX_PLANS = 10;
    private static final int MAX_SHARED_CHANGES = 16;
    private static final int MAX_SHARED_CHANGE_LENGTH = 1_000;
    /** The limit for the argument of AS OF. It may be computed when no statement is running that the client could cancel. */
    private static final long VERSION_TIMEOUT_MILLIS = 30_000;

    private final SessionContext context;
    private final TempTables temporary;
    /** The relations for a statement whose parameters have no values yet. */
    private final StoredRelations unbound;
    private final Set<String> sharedChanges = new HashSet<>();
    private boolean computesVersion;

    SessionPlans(SessionContext context) {
        this.context = context;
        this.temporary = context.temporary;
        this.unbound = unbound(false);
    }

    /** An AS OF with parameters means the current definition until they have values. */
    private StoredRelations unbound(boolean startsStatement) {
        return new SessionRelations(context,
                query -> query.parameters().isEmpty() ? version(query.sql(), List.of(), new Object[0]) : 0,
                startsStatement);
    }

    private StoredRelations bound(Prepared prepared, Object[] values) {
        return !prepared.tables().isHistorical()
                ? unbound
                : new SessionRelations(context, query -> version(query, prepared.parameters(), values), false);
    }

    private long version(HistoricalTable.VersionQuery query, List<Column.Type> types, Object[] values) {
        return version(query.sql(), query.parameters().stream().map(types::get).toList(),
                query.parameters().stream().map(index -> values[index]).toArray());
    }

    private long version(String sql, List<Column.Type> types, Object[] values) {
        WaitFree.refuse();
        if (computesVersion) {
            throw SqlState.NOT_SUPPORTED.failure("the argument of AS OF cannot read a permanent table with AS OF");
        }
        computesVersion = true;
        try {
            Prepared query = prepare(sql, types);
            if (!query.isRepeatable()) {
                throw SqlState.NOT_SUPPORTED
                        .failure("the argument of AS OF cannot lock rows or call a volatile function");
            }
            Object[] row = context.read(view -> context.firstRow(query, values, view, 0, VERSION_TIMEOUT_MILLIS));
            // The scan reports a NULL.
            return row == null || row[0] == null ? 0 : Values.whole(row[0]);
        } finally {
            computesVersion = false;
        }
    }

    ColumnRules columnRules() {
        return new ColumnRules(context);
    }

    SearchPath searchPath() {
        return context.searchPath();
    }

    boolean hasStoredView(String name) {
        try {
            return unbound.view(name) != null;
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Returns the temporary or permanent table that a name means, or null. */
    @Nullable
    TableDefinition table(RelationStatement.Name name) {
        TempDefinitions own = temporary.current().definitions();
        if (name.mayBeTemporary() && own.has(name.name())) {
            return own.tables().get(name.name());
        }
        TableDefinition.Stored stored = name.mayBeStored() && !searchPath().hidesTable(name.schema(), name.name())
                ? unbound.table(new TableUses.Reference(name.name(), null))
                : null;
        return stored == null ? null : DefinitionCodec.decode(stored.mount(), stored.table()).requireTable();
    }

    boolean hasStoredSequence(RelationStatement.Name name) {
        return name.mayBeStored() && unbound.hasSequence(name.name());
    }

    /** Returns the enum type with a name, or null. */
    @Nullable
    EnumType enumType(String name) {
        return new StatementRelations(TempDefinitions.NONE, unbound).enumType(name);
    }

    /** Returns the state of a column's sequence. */
    SequenceDefinition.Position position(TableDefinition table, int column) {
        if (!table.isTemporary()) {
            return context.read(view -> StoredTables.position(view, table, column));
        }
        TempSequence.State state = Objects.requireNonNull(temporary.current().sequences()
                .get(Objects.requireNonNull(table.fields().get(column).sequence()).name())).state();
        return new SequenceDefinition.Position(state.value(), state.isCalled());
    }

    /** Returns the permanent table or sequence that has a sequence with a lower-case name, or null. */
    @Nullable
    TableDefinition holderOfSequence(String name) {
        return context.read(view -> Optional.ofNullable(StoredTables.ofSequence(view, unbound.mount(), name)))
                .orElse(null);
    }

    /** Returns whether the user may call nextval for the sequences of a permanent table or sequence. */
    boolean mayDraw(TableDefinition holder) {
        TableDefinition.Stored stored = Objects.requireNonNull(holder.stored());
        return context.read(view -> (view.tables(stored.mount()).privileges(stored.table())
                & (StoredTable.INSERT | StoredTable.UPDATE)) != 0);
    }

    /**
     * Returns the dialect to record with a new view, check or default.
     *
     * @param given the dialect of a dumped or copied definition, or null
     */
    Dialect recordedDialect(@Nullable Dialect given, String text) {
        return Objects.requireNonNullElse(given, Dialect.OF_NEW_DEFINITIONS).storedIn(context.usesRe2, text);
    }

    /** Returns the dialect in which a text with a recorded dialect is planned. */
    Dialect plannedDialect(@Nullable Dialect recorded, String text) {
        return Dialect.planned(recorded, text, context.usesRe2);
    }

    /** Plans a query without parameters in a dialect. */
    Prepared prepareIn(Dialect dialect, String sql) {
        return plan(sql, List.of(), dialect, temporary.current().definitions(), unbound);
    }

    /** Plans a statement of the client. */
    Prepared prepareStatement(String sql, List<Column.Type> declared) {
        return plan(sql, declared, Dialect.POSTGRESQL, temporary.current().definitions(), unbound(true));
    }

    /**
     * Works like {@link #prepareStatement} for the text of a {@link SharedStatement}. A change without RETURNING that this session has planned before is not compared with
     * the current definitions. It has no columns to describe, and its execution compares them anyway.
     */
    Prepared prepareShared(String sql, List<Column.Type> declared) {
        Prepared plan = sharedChanges.contains(sql)
                ? context.engine.plans().find(sql, normalized(declared), Dialect.POSTGRESQL,
                        temporary.current().definitions(),
                        unbound)
                : null;
        if (plan != null && !plan.tables().wasStale() && plan.hasCurrentViews(unbound)) {
            return plan;
        }
        plan = prepareStatement(sql, declared);
        if (sharedChanges.size() == MAX_SHARED_CHANGES) {
            sharedChanges.clear();
        }
        if (!plan.returnsRows() && sql.length() <= MAX_SHARED_CHANGE_LENGTH) {
            sharedChanges.add(sql);
        }
        return plan;
    }

    static boolean requestsKeys(@Nullable String sql) {
        return sql != null && sql.endsWith(SqlLexer.GENERATED_KEYS);
    }

    /** Adds RETURNING to an INSERT that requests its generated keys, if the table has any and the user may read them. */
    Prepared withGeneratedKeys(Prepared insert) {
        Change change = requestsKeys(insert.sql()) ? insert.plan().change() : null;
        TableDefinition table = change == null ? null : change.definition();
        if (table == null || table.sequences().isEmpty()
                || !(table.isTemporary()
                        || context.read(view -> (view.tables(unbound.mount()).privileges(TableCommands.storage(table))
                                & StoredTable.SELECT) != 0))) {
            return insert;
        }
        return prepare(table.fields().stream().filter(field -> field.sequence() != null)
                .map(field -> CopyStatement.quoted(field.label()))
                .collect(Collectors.joining(", ", insert.sql() + " RETURNING ", "")), insert.declared());
    }

    /** Plans a query that is part of the running statement. */
    Prepared prepare(String sql, List<Column.Type> declared) {
        return plan(sql, declared, Dialect.POSTGRESQL, temporary.current().definitions(), unbound);
    }

    /** Plans a statement over one permanent table, which the user need not be able to see. */
    Prepared prepareOver(String sql, TableDefinition table) {
        return plan(sql, List.of(), Dialect.POSTGRESQL, TempDefinitions.NONE, new StoredRelations() {
            @Override
            public String mount() {
                return unbound.mount();
            }

            @Override
            public boolean usesRe2() {
                return unbound.usesRe2();
            }

            @Override
            public @Nullable ViewDefinition view(String name) {
                return null;
            }

            @Override
            public TableDefinition.@Nullable Stored table(TableUses.Reference reference) {
                return reference.name().equals(table.name()) ? table.stored() : unbound.table(reference);
            }
        });
    }

    /** Plans a statement over a table that does not exist yet, to find its errors. */
    Prepared validate(String sql, TableDefinition table, Dialect dialect) {
        try {
            return plan(sql, List.of(), dialect,
                    new TempDefinitions(Map.of(table.name(), table), Map.of()), unbound);
        } catch (SqlFailure e) {
            // The position and the clause belong to a text that the client has not written.
            throw new SqlFailure(e.sqlState(), e.reason(), e.message(true, false).replace(" WHERE", " CHECK"), e);
        }
    }

    /** Fails with 42501 if the user could not run a statement. */
    void requirePrivileges(Prepared prepared) {
        if (!prepared.tables().isEmpty()) {
            context.read(view -> {
                prepared.tables().require(view, unbound.mount());
                return prepared;
            });
        }
    }

    /** Plans a statement again with other declared types. */
    Prepared retype(Prepared prepared, List<Column.Type> declared) {
        return plan(prepared.sql(), declared, prepared.dialect(), temporary.current().definitions(), unbound);
    }

    private static List<Column.Type> normalized(List<Column.Type> declared) {
        return Collections.frequency(declared, Column.Type.NULL) == declared.size() ? List.of() : List.copyOf(declared);
    }

    private Prepared plan(String sql, List<Column.Type> declared, Dialect in, TempDefinitions definitions,
            StoredRelations stored) {
        try {
            Prepared plan = context.engine.plan(sql, normalized(declared), in, definitions, stored,
                    context.active::isEnding);
            plan.comparedValues().requireValidConstants(sql, !plan.views().isEmpty());
            return plan;
        } catch (NamespaceException e) {
            throw SqlErrors.of(e);
        }
    }

    /** Sends a notice with the columns that DESCRIBE omits for a built-in table. */
    private void reportSystemColumns(@Nullable String described) {
        List<Column> columns = described == null ? List.of() : SystemColumnList.of(described);
        if (!columns.isEmpty()) {
            WaitFree.refuse();
            context.state().notice(columns.stream().map(Column::label).sorted().collect(Collectors.joining(", ",
                    "table " + described + " also has system columns, which a query must name: ", "")));
        }
    }

    /**
     * Runs a statement with a plan that fits the definitions of its version. That version is only known when the execution starts, so an attempt may
     * find its plan outdated. It has had no effect then.
     *
     * @param rows the client's values; several lists only for a batch
     * @param bind converts the client's values for a plan
     */
    SqlResult run(PreparedSql prepared, List<List<Object>> rows, Function<Prepared, Object[]> bind,
            Function<Prepared, SqlResult> attempt) {
        for (int plans = 1;; plans++) {
            Prepared plan = current(prepared, rows, bind, plans > 1);
            if (plans == 1) {
                new SessionViews(context).warnOfChanged(plan.views().values());
                reportSystemColumns(StatementParser.describedBuiltIn(plan.sql()));
            }
            plan.comparedValues().requireValidParameters(() -> bind.apply(plan));
            if (plan.tables().isEmpty()) {
                return attempt.apply(plan);
            }
            try {
                return context.using(plan.tables(), plans > 1, () -> attempt.apply(plan));
            } catch (SqlFailure e) {
                if (!e.reason().equals(SqlState.STALE_DEFINITION.name()) || plans == MAX_PLANS) {
                    throw e;
                }
            }
        }
    }

    /**
    * Returns the statement, planned again if a relation has been redefined since. Fails with 0A000 if its columns would change. A {@link SharedStatement}
    * then gets the plan of its own text, because its constants were converted for the earlier types.
    */
    private Prepared current(PreparedSql statement, List<List<Object>> rows, Function<Prepared, Object[]> bind,
            boolean hasFailed) {
        Prepared prepared = statement instanceof SharedStatement shared ? shared.shared() : (Prepared) statement;
        TempDefinitions definitions = temporary.current().definitions();
        TableUses tables = prepared.tables();
        StoredRelations stored = tables.isHistorical() ? bound(prepared, bind.apply(prepared)) : unbound;
        if (prepared.temporary().equals(definitions) && prepared.path() == searchPath()
                && prepared.hasCurrentViews(stored)
                && (!(hasFailed || tables.wasStale() || tables.isHistorical()) || tables.areCurrent(stored))) {
            return prepared;
        }
        WaitFree.refuse();
        stored = new SessionRelations(context, query -> version(query, prepared.parameters(), bind.apply(prepared)),
                false);
        Prepared again = plan(statement.sql(), statement.sharesPlan() ? List.of() : prepared.declared(),
                prepared.dialect(), definitions, stored);
        if (!describes(prepared.columns(), again.columns())) {
            throw SqlState.RESULT_TYPE_CHANGED
                    .failure("cached plan must not change result type; prepare the statement again");
        }
        if (again.parameters().equals(statement.parameters())) {
            return again;
        }
        List<Column.Type> types = typesOfValues(rows, prepared.parameters(), again.parameters());
        return types.equals(again.parameters())
                ? again
                : plan(prepared.sql(), types, prepared.dialect(), definitions, stored);
    }

    /**
     * Returns the parameter types for a statement whose inferred types have changed. The client has converted its values to the types that it was shown. A
     * string is not converted yet, and gets the new type: reading {@code '007'} as an integer first would store {@code '7'} in a text column.
     */
    private static List<Column.Type> typesOfValues(List<List<Object>> rows, List<Column.Type> shown,
            List<Column.Type> inferred) {
        if (shown.size() != inferred.size()) {
            return shown;
        }
        List<Column.Type> types = new ArrayList<>(inferred);
        for (List<Object> row : rows) {
            for (int i = 0; i < Math.min(row.size(), types.size()); i++) {
                if (row.get(i) != null && !(row.get(i) instanceof String)) {
                    types.set(i, shown.get(i));
                }
            }
        }
        return types;
    }

    /** Returns whether a client can read {@code actual} with the columns that it was shown. pgJDBC rounds numbers to their described scale. */
    private static boolean describes(List<Column> shown, List<Column> actual) {
        if (shown.size() != actual.size()) {
            return false;
        }
        for (int i = 0; i < shown.size(); i++) {
            Column before = shown.get(i);
            Column after = actual.get(i);
            if (!before.label().equals(after.label()) || before.type() != after.type()
                    || (hasFixedScale(before) && (!hasFixedScale(after) || before.scale() != after.scale()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasFixedScale(Column column) {
        return column.type() == Column.Type.DECIMAL && column.precision() > 0;
    }

    /** Returns the relations that a temporary or a stored view of this session can read. */
    StatementRelations relations(boolean withTemporary) {
        return new StatementRelations(withTemporary ? temporary.current().definitions() : TempDefinitions.NONE,
                unbound);
    }

    /** Returns the types with modifiers that the columns of a query have in PostgreSQL. The others are empty. */
    List<String> declaredTypes(Prepared query, Object[] values) {
        return context.engine.plans().declaredTypes(query,
                new StatementRelations(query.temporary(), bound(query, values)), context.active::isEnding);
    }

    Constants constantsOfView(ViewDefinition view, StatementRelations relations) {
        StoredText text = StoredText.ofQuery(view.query());
        return constants(text, text.print(view, relations::shape, true), view.dialect(),
                relations.forStoredQuery());
    }

    Constants constantsOfCheck(TableDefinition.Check check, TableDefinition table) {
        TableDefinition alone = table.withoutStorage();
        return constants(StoredText.ofExpression(check.expression()),
                "SELECT 1 FROM " + TableDraft.qualified(alone) + " WHERE (" + check.expression() + "\n)",
                check.dialect(),
                new StatementRelations(new TempDefinitions(Map.of(alone.name(), alone), Map.of()), unbound));
    }

    Constants constantsOfDefault(String expression, TableColumn column, @Nullable Dialect dialect) {
        String type = switch (column.id()) {
            case TIMESTAMP -> "timestamptz";
            case TIMESTAMP_ARRAY -> "timestamptz[]";
            case LOCAL_TIMESTAMP -> "timestamp";
            case DATE -> "date";
            case TIME -> "time";
            default -> "text";
        };
        return constants(StoredText.ofExpression(expression), "SELECT CAST((" + expression + "\n) AS " + type + ")",
                dialect, relations(true));
    }

    /** @param query has the strings of the text in the same order, and no others */
    private Constants constants(StoredText text, String query, @Nullable Dialect dialect,
            StatementRelations relations) {
        return new Constants(text, () -> context.engine.plans().constants(query,
                plannedDialect(dialect, query), relations, context.active::isEnding));
    }

    ViewDefiner viewDefiner() {
        return new ViewDefiner(context, this);
    }

    DropTargets dropTargets() {
        return new DropTargets(context);
    }
}
