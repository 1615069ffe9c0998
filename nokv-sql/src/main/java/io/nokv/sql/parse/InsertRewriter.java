package io.nokv.sql.parse;

import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableDefinition;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import io.nokv.sql.table.Constraints;
import io.nokv.sql.table.RowCondition;
import io.nokv.sql.typing.Assignments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOrderBy;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlShuttle;
import org.jspecify.annotations.Nullable;

/** The translation of an INSERT into the query of its rows. */
final class InsertRewriter {
    private static final String SOURCE = "source";
    private static final String EXCLUDED = "excluded";

    private final ChangeTarget target;
    private final SqlParserPos pos;
    private final UnaryOperator<SqlNode> rewriter;

    /** @param rewriter prepares the query for validation */
    InsertRewriter(ChangeTarget target, UnaryOperator<SqlNode> rewriter) {
        this.target = target;
        this.pos = target.position();
        this.rewriter = rewriter;
    }

    ChangeRewriter.Rewritten rewrite(SqlInsert insert, ChangeClauses.@Nullable OnConflict clause) {
        SqlNode source = insert.getSource();
        List<TableColumn> written = target.inserted(columnList(insert));
        if (insert.getTargetColumnList() == null && target.definition() != null) {
            // As in PostgreSQL, the last columns may be omitted.
            written = written.subList(0, Math.min(written.size(), width(source)));
        }
        List<TableColumn> columns = new ArrayList<>(written);
        TableDefinition table = target.definition();
        if (table != null) {
            columns.addAll(table.columns().stream()
                    .filter(column -> table.defaults().containsKey(column.name()) && !columns.contains(column))
                    .toList());
        }
        Change.Conflict conflict = clause == null ? null : conflict(clause);
        Change change = new Change(Change.Verb.INSERT, target.table(), target.definition(), List.of(),
                ChangeTarget.names(columns), false, conflict);
        boolean updates = conflict != null && conflict.update() != null;
        boolean complete = columns.size() == written.size();
        SqlNode query;
        if (source.getKind() == SqlKind.VALUES) {
            List<List<SqlNode>> rows = rows((SqlCall) source, written);
            if (rows.size() >= GivenRows.MIN_ROWS && complete && !updates) {
                return longValues(rows, written, change);
            }
            query = values(source.getParserPosition(), rows, written);
            query = complete ? query : selected(query, written, columns);
        } else {
            int width = width(source);
            if (width != Integer.MAX_VALUE && width != written.size()) {
                throw SqlState.SYNTAX_ERROR.failure(
                        "the query has " + width + " columns, but there are " + written.size() + " target columns");
            }
            written.forEach(column -> target.requireAssignable(column, true));
            adaptConstants(source, written, true);
            query = selected(source, written, columns);
        }
        return new ChangeRewriter.Rewritten(rewriter.apply(clause != null && conflict != null && updates
                ? withExisting(query, columns, conflict, clause)
                : query), change, null);
    }

    /** Returns the listed columns, or null for all. DEFAULT VALUES lists only {@code mount}, because the server computes some columns of a built-in table. */
    private @Nullable SqlNodeList columnList(SqlInsert insert) {
        boolean onlyDefaults = insert.getTargetColumnList() == null && target.table() != null
                && insert.getSource() instanceof SqlCall values && values.getKind() == SqlKind.VALUES
                && values.operand(0) instanceof SqlCall row && row.operandCount() == 1
                && row.getOperandList().getFirst().getKind() == SqlKind.DEFAULT;
        return onlyDefaults ? SqlNodeList.of(new SqlIdentifier("mount", pos)) : insert.getTargetColumnList();
    }

    /** Returns the number of columns of a query, or the maximum integer if only validation can tell. */
    private static int width(SqlNode query) {
        return switch (query) {
            case SqlOrderBy ordered -> width(ordered.query);
            case SqlWith with -> width(with.body);
            case SqlSelect select -> select.getSelectList().stream().anyMatch(ColumnName::expands)
                    ? Integer.MAX_VALUE
                    : (int) select.getSelectList().stream()
                            .filter(item -> !Trees.name(item).equalsIgnoreCase(RowChoice.DISTINCT_ON)).count();
            case SqlCall row when row.getKind() == SqlKind.ROW -> row.operandCount();
            default -> width(((SqlCall) query).operand(0));
        };
    }

    private ChangeRewriter.Rewritten longValues(List<List<SqlNode>> rows, List<TableColumn> columns, Change change) {
        GivenRows given = GivenRows.of(rows, columns, target.table() != null);
        List<SqlNode> shared = given.shared().stream().map(GivenRows.SharedCell::expression).toList();
        List<TableColumn> types = given.shared().stream().map(GivenRows.SharedCell::column).toList();
        return new ChangeRewriter.Rewritten(
                shared.isEmpty() ? null : rewriter.apply(values(pos, List.of(shared), types)),
                change, given);
    }

    private List<List<SqlNode>> rows(SqlCall values, List<TableColumn> columns) {
        List<List<SqlNode>> rows = new ArrayList<>();
        for (SqlNode row : values.getOperandList()) {
            List<SqlNode> operands = row.getKind() == SqlKind.ROW ? ((SqlCall) row).getOperandList() : List.of(row);
            if (operands.size() != columns.size()) {
                throw SqlState.SYNTAX_ERROR.failure(
                        "the row has " + operands.size() + " values, but there are " + columns.size()
                                + " target columns",
                        row);
            }
            rows.add(IntStream.range(0, operands.size())
                    .mapToObj(i -> target.insertedValue(operands.get(i), columns.get(i)))
                    .toList());
        }
        return rows;
    }

    private static SqlNode values(SqlParserPos pos, List<List<SqlNode>> rows, List<TableColumn> columns) {
        List<SqlNode> all = new ArrayList<>();
        for (List<SqlNode> row : rows) {
            all.add(SqlStdOperatorTable.ROW.createCall(row.getFirst().getParserPosition(),
                    IntStream.range(0, row.size())
                            .mapToObj(i -> TreeRewriter.cast(row.get(i), columns.get(i))).toList()));
        }
        return SqlStdOperatorTable.VALUES.createCall(pos, all);
    }

    /** Returns a query that converts the columns of the source, and adds the defaults of the remaining {@code columns}. */
    private SqlNode selected(SqlNode source, List<TableColumn> written, List<TableColumn> columns) {
        List<SqlNode> items = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            TableColumn column = columns.get(i);
            SqlNode value = TreeRewriter.cast(i < written.size()
                    ? new SqlIdentifier("c" + i, source.getParserPosition())
                    : target.defaultOf(column, pos), column);
            items.add(target.nullSelectsDefault(column) && LiteralNulls.explainNulls(source, i)
                    ? SqlStdOperatorTable.COALESCE.createCall(pos, value,
                            TreeRewriter.cast(target.defaultOf(column, pos), column))
                    : value);
        }
        return ChangeRewriter.select(pos, items,
                aliased(source, SOURCE, IntStream.range(0, written.size()).mapToObj(i -> "c" + i).toList()), null);
    }

    private SqlNode aliased(SqlNode query, String alias, List<String> columns) {
        SqlParserPos at = query.getParserPosition();
        List<SqlNode> operands = new ArrayList<>(List.of(query, new SqlIdentifier(alias, at)));
        columns.forEach(column -> operands.add(new SqlIdentifier(column, at)));
        return SqlStdOperatorTable.AS.createCall(at, operands);
    }

    /** Adapts the literal NULLs, and optionally the parameters, that are whole columns of the source to their targets. */
    private void adaptConstants(SqlNode source, List<TableColumn> columns, boolean parameters) {
        switch (source) {
            case SqlOrderBy ordered -> adaptConstants(ordered.query, columns, parameters);
            case SqlWith with -> adaptConstants(with.body, columns, parameters);
            case SqlSelect select -> {
                SqlNodeList items = select.getSelectList();
                for (int i = 0; i < Math.min(items.size(), columns.size()) && !ColumnName.isStar(items.get(i)); i++) {
                    if (items.get(i) instanceof SqlCall named && named.getKind() == SqlKind.AS) {
                        named.setOperand(0, adapted(named.operand(0), columns.get(i), parameters));
                    } else {
                        items.set(i, adapted(items.get(i), columns.get(i), parameters));
                    }
                }
            }
            // The operands of a set operation type each other's parameters.
            case SqlCall union when union.getKind() == SqlKind.UNION ->
                union.getOperandList().forEach(operand -> adaptConstants(operand, columns, false));
            default -> {
                // Other queries have no constant columns of their own.
            }
        }
    }

    private SqlNode adapted(SqlNode item, TableColumn column, boolean parameters) {
        if (parameters && item instanceof SqlDynamicParam) {
            return TreeRewriter.cast(item, column);
        }
        return SqlUtil.isNullLiteral(item, true) ? target.insertedValue(item, column) : item;
    }

    private Change.Conflict conflict(ChangeClauses.OnConflict clause) {
        Map<String, List<String>> keys = target.keys();
        List<String> key = List.of();
        TableDefinition.Index partial = partialIndex(clause, keys.values());
        if (partial != null) {
            key = partial.columns().stream().map(column -> target.columns().get(column).name()).toList();
        } else if (clause.constraint() != null) {
            key = keys.get(clause.constraint());
            TableDefinition table = target.definition();
            if (key == null && table != null
                    && table.checks().stream().anyMatch(check -> check.name().equalsIgnoreCase(clause.constraint()))) {
                throw SqlState.WRONG_OBJECT_TYPE.failure("constraint \"" + clause.constraint()
                        + "\" is a check; ON CONFLICT needs a primary or unique key", clause.position());
            }
            if (key == null) {
                throw SqlState.UNDEFINED_OBJECT.failure("constraint \"" + clause.constraint() + "\" for table \""
                        + target.tableName() + "\" does not exist", clause.position());
            }
        } else if (!clause.key().isEmpty()) {
            Set<String> named = new HashSet<>(clause.key());
            if (target.table() != null) {
                named.add("mount");
            }
            key = keys.values().stream().filter(each -> named.equals(Set.copyOf(each))).findFirst()
                    .orElseThrow(() -> SqlState.INVALID_COLUMN_REFERENCE.failure("table " + target.tableName()
                            + " has no unique key that matches ON CONFLICT; its keys are " + keys.values(),
                            clause.position()));
        }
        if (clause.columns().isEmpty()) {
            return new Change.Conflict(key, partial, null);
        }
        Change update = target.change(Change.Verb.UPDATE, target.updated(clause.columns()), false);
        if (target.table() != null && update.given().contains("parent")) {
            throw SqlState.NOT_SUPPORTED
                    .failure("ON CONFLICT DO UPDATE cannot set the column \"parent\"", clause.position())
                    .withHint("use a"
                            + " separate UPDATE statement to move the entry");
        }
        return new Change.Conflict(key, partial, update);
    }

    /**
     * Returns the unique partial index that has the columns of a conflict target and all rows of its WHERE. Returns null if
     * there is none, or if these columns are one of the keys that are unique among all rows.
     */
    private TableDefinition.@Nullable Index partialIndex(ChangeClauses.OnConflict clause,
            Collection<List<String>> keys) {
        TableDefinition table = target.definition();
        if (clause.predicate() == null) {
            return null;
        }
        if (table == null) {
            throw SqlState.NOT_SUPPORTED.failure("WHERE in a conflict target is not supported for a built-in table",
                    clause.position());
        }
        RowCondition rows = RowCondition.of(
                IndexPredicates.of(clause.predicate(), target.alias().getSimple(), table.columns()),
                table.columns());
        Set<String> named = Set.copyOf(clause.key());
        if (keys.stream().map(Set::copyOf).anyMatch(named::equals)) {
            return null;
        }
        List<TableDefinition.Index> found = table.uniqueIndexes().stream()
                .filter(index -> index.predicate() != null
                        && rows.implies(rowsOf(table, index))
                        && named.equals(Set.copyOf(index.columns().stream().map(table.columnNames()::get).toList())))
                .toList();
        if (found.isEmpty()) {
            return null;
        }
        // A conflict in an index is also one in each index that has all its rows.
        return found.stream()
                .filter(widest -> found.stream().allMatch(each -> rowsOf(table, each).implies(rowsOf(table, widest))))
                .findFirst()
                .orElseThrow(() -> SqlState.NOT_SUPPORTED
                        .failure("the conflict target matches several partial indexes: "
                                + found.stream().map(TableDefinition.Index::name).toList(), clause.position())
                        .withHint("repeat the condition of one index"));
    }

    private static RowCondition rowsOf(TableDefinition table, TableDefinition.Index partial) {
        return RowCondition.of(Objects.requireNonNull(partial.predicate()), table.columns());
    }

    /** Joins each proposed row with the existing row of its key, and computes the update of that row. */
    private SqlNode withExisting(SqlNode proposed, List<TableColumn> columns, Change.Conflict conflict,
            ChangeClauses.OnConflict clause) {
        List<String> given = ChangeTarget.names(columns);
        List<String> names = new ArrayList<>(given);
        List<SqlNode> fields = new ArrayList<>(columns.stream().map(this::asStored).toList());
        for (TableColumn column : target.columns()) {
            SqlNode value = given.contains(column.name()) ? null : target.proposed(column, given);
            if (value != null) {
                names.add(column.name());
                fields.add(TreeRewriter.cast(value, column));
            }
        }
        SqlNode excluded = aliased(ChangeRewriter.select(pos, fields, aliased(proposed, SOURCE, given), null), EXCLUDED,
                names);

        List<SqlNode> items = new ArrayList<>(given.stream().map(column -> field(EXCLUDED, column)).toList());
        conflict.update().known().forEach(column -> items.add(target.column(column)));
        List<TableColumn> updated = target.updated(clause.columns());
        for (int i = 0; i < updated.size(); i++) {
            items.add(when(applies(conflict, clause),
                    TreeRewriter.cast(target.value(clause.values().get(i), updated.get(i)), updated.get(i))));
        }
        items.add(applies(conflict, clause));
        SqlNode isConflicting = sameKey(conflict.key(), names);
        TableDefinition.Index partial = conflict.partialIndex();
        if (partial != null) {
            isConflicting = SqlStdOperatorTable.AND.createCall(pos, isConflicting, target.predicateOf(partial));
            // A proposed row outside the index has no conflict. A default may be volatile, so only the writer can test it.
            if (Objects.requireNonNull(partial.predicate()).columns().stream().map(target.columns()::get)
                    .allMatch(columns::contains)) {
                isConflicting = SqlStdOperatorTable.AND.createCall(pos, isConflicting,
                        ofExcluded(target.predicateOf(partial)));
            }
        }
        return ChangeRewriter.select(pos, items, join(excluded, isConflicting), null);
    }

    private SqlNode ofExcluded(SqlNode condition) {
        return Objects.requireNonNull(condition.accept(new SqlShuttle() {
            @Override
            public SqlNode visit(SqlIdentifier column) {
                return field(EXCLUDED, column.names.getLast());
            }
        }));
    }

    /** Returns a proposed value with the length and scale of its column, so that it equals the value that an earlier INSERT has stored. */
    private SqlNode asStored(TableColumn column) {
        SqlNode value = field(SOURCE, column.name());
        return target.definition() == null
                || (column.precision() <= 0 && !column.id().hasTimes() && !column.hasPackedModifier()
                        && !column.isChar())
                                ? value
                                : Assignments.converted(value,
                                        (column.isChar() ? "PAD(" : "FIT(") + column.precision() + ", " + column.scale()
                                                + ")",
                                        each -> Constraints.conform(column, each));
    }

    private SqlNode sameKey(List<String> key, List<String> available) {
        List<SqlNode> terms = new ArrayList<>();
        for (String column : key) {
            if (available.contains(column)) {
                terms.add(SqlStdOperatorTable.EQUALS.createCall(pos, target.column(column), field(EXCLUDED, column)));
            } else if (!column.equals("mount") || key.size() == 1) {
                throw SqlState.NOT_NULL_VIOLATION.failure(
                        "ON CONFLICT DO UPDATE needs the column " + column + ", which is part of the conflict"
                                + " key; add it to the column list of the INSERT");
            }
        }
        return terms.stream().reduce((a, b) -> SqlStdOperatorTable.AND.createCall(pos, a, b)).orElseThrow();
    }

    /** A lateral join always uses the index of a user's table. */
    private SqlNode join(SqlNode excluded, SqlNode sameKey) {
        boolean lateral = target.definition() != null;
        SqlNode existing = lateral
                ? SqlStdOperatorTable.AS.createCall(pos, SqlStdOperatorTable.LATERAL.createCall(pos,
                        ChangeRewriter.select(pos, List.of(SqlIdentifier.star(pos)), target.scan(), sameKey)),
                        target.alias())
                : target.scan();
        return new SqlJoin(pos, excluded, SqlLiteral.createBoolean(false, pos), JoinType.LEFT.symbol(pos), existing,
                JoinConditionType.ON.symbol(pos), lateral ? SqlLiteral.createBoolean(true, pos) : sameKey);
    }

    /** Returns the condition that a row exists and passes the WHERE of DO UPDATE. Each call returns a tree of its own. */
    private SqlNode applies(Change.Conflict conflict, ChangeClauses.OnConflict clause) {
        SqlNode exists = SqlStdOperatorTable.IS_NOT_NULL.createCall(pos, target.column(conflict.key().getLast()));
        return clause.where() == null
                ? exists
                : when(exists, SqlStdOperatorTable.IS_TRUE.createCall(pos, Trees.copy(clause.where())));
    }

    private SqlNode when(SqlNode condition, SqlNode value) {
        return new SqlCase(pos, null, new SqlNodeList(List.of(condition), pos), new SqlNodeList(List.of(value), pos),
                SqlLiteral.createNull(pos));
    }

    private SqlNode field(String table, String column) {
        return new SqlIdentifier(List.of(table, column), pos);
    }
}
