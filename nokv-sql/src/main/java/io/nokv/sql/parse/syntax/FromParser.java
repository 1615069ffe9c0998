package io.nokv.sql.parse.syntax;

import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.dataset.DatasetFunctions;
import io.nokv.sql.dataset.VersionFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.HistoricalTable;
import io.nokv.sql.parse.OperatorTable;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.SqlTableFunction;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** The parser for FROM: tables, functions, subqueries and joins. JOIN binds more tightly than the comma. */
final class FromParser {
    private final TokenStream in;
    private final ExpressionParser expressions;
    private final QueryParser queries;
    private final PivotParser pivots;

    /** The state of one FROM clause. */
    private static final class Clause {
        int items;
        int joins;
        /** The names that functions without an alias have taken. */
        final Set<String> functions = new HashSet<>();
    }

    FromParser(TokenStream in, ExpressionParser expressions, QueryParser queries) {
        this.in = in;
        this.expressions = expressions;
        this.queries = queries;
        this.pivots = new PivotParser(in, expressions, queries);
    }

    SqlNode tables() {
        Clause clause = new Clause();
        SqlNode tables = joined(item(clause, false), clause);
        while (in.accept(",")) {
            SqlParserPos position = in.position();
            tables = join(position, tables, JoinType.COMMA, joined(item(clause, false), clause), null);
        }
        return tables;
    }

    /** Reads one item of FROM with its joins. */
    SqlNode joinedTable() {
        Clause clause = new Clause();
        return joined(item(clause, false), clause);
    }

    /** Reads the name of a table. Tables have no descendants, so ONLY and * have no effect. */
    SqlIdentifier table() {
        boolean parenthesized = in.acceptUnlisted("ONLY", "(");
        if (in.is("ONLY") && in.isName(1) && !Keywords.SOFT_CLAUSES.contains(in.peek(1).key())) {
            in.next();
        }
        SqlIdentifier name = in.tableName();
        if (parenthesized) {
            in.expect(")");
        }
        in.acceptUnlisted("*");
        return name;
    }

    /** Returns whether the next word is an alias without AS. */
    boolean isBareAlias() {
        if (Keywords.SOFT_CLAUSES.contains(in.key())) {
            return (in.endsItem(1) || in.is(1, "JOIN")) && !(in.is("RETURNING") && in.isInChange());
        }
        return in.isName(0);
    }

    // ---- joins ------------------------------------------------------------------------------------------------

    private boolean startsJoin() {
        return switch (in.key()) {
            case "JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "OUTER" -> true;
            default -> false;
        };
    }

    private SqlNode joined(SqlNode first, Clause clause) {
        SqlNode left = first;
        while (startsJoin()) {
            in.limit(++clause.joins, QueryParser.MAX_IN_A_ROW, "joins in a row");
            left = join(left, clause);
        }
        in.couldBe("JOIN");
        return left;
    }

    private SqlNode join(SqlNode left, Clause clause) {
        SqlParserPos position = in.position();
        if (in.acceptUnlisted("CROSS", "APPLY")) {
            return join(position, left, JoinType.CROSS, item(clause, true), null);
        }
        if (in.acceptUnlisted("OUTER", "APPLY")) {
            return join(position, left, JoinType.LEFT, item(clause, true), SqlLiteral.createBoolean(true, position));
        }
        boolean natural = in.accept("NATURAL");
        JoinType type = joinType(natural);
        SqlNode right = item(clause, false);
        if (natural || type == JoinType.CROSS) {
            return new SqlJoin(position, left, SqlLiteral.createBoolean(natural, position), type.symbol(position),
                    right,
                    JoinConditionType.NONE.symbol(position), null);
        }
        // In a JOIN b JOIN c ON x ON y, the right operand is a join.
        right = joined(right, clause);
        if (in.accept("ON")) {
            return join(position, left, type, right, expressions.condition());
        }
        in.expect("USING");
        SqlNodeList columns = in.nameList();
        if (in.is("AS")) {
            throw in.unsupported("an alias for USING");
        }
        return new SqlJoin(position, left, SqlLiteral.createBoolean(false, position), type.symbol(position), right,
                JoinConditionType.USING.symbol(position), columns);
    }

    private JoinType joinType(boolean natural) {
        JoinType type = JoinType.INNER;
        if (in.is("LEFT") || in.is("RIGHT") || in.is("FULL")) {
            type = JoinType.valueOf(in.next().key());
            in.accept("OUTER");
        } else if (!natural && in.acceptUnlisted("CROSS")) {
            type = JoinType.CROSS;
        } else {
            in.accept("INNER");
        }
        in.expect("JOIN");
        return type;
    }

    private static SqlJoin join(SqlParserPos position, SqlNode left, JoinType type, SqlNode right,
            @Nullable SqlNode condition) {
        return new SqlJoin(position, left, SqlLiteral.createBoolean(false, position), type.symbol(position), right,
                (condition == null ? JoinConditionType.NONE : JoinConditionType.ON).symbol(position), condition);
    }

    // ---- items ------------------------------------------------------------------------------------------------

    /** @param applied whether the item is lateral because it follows APPLY */
    private SqlNode item(Clause clause, boolean applied) {
        SqlParserPos start = in.position();
        if (in.acceptUnlisted("{", "OJ")) {
            SqlNode join = joined(item(clause, false), clause);
            in.expect("}");
            return join;
        }
        boolean lateral = in.acceptUnlisted("LATERAL") || applied;
        if (in.isAhead("ROWS", "FROM", "(")) {
            throw in.unsupported("ROWS FROM");
        }
        SqlNode item;
        if (in.is("(")) {
            item = aliased(pivots.pivoted(lateral(parenthesized(clause), lateral, start)), null);
        } else if (in.acceptUnlisted("TABLE", "(")) {
            in.acceptUnlisted("SPECIFIC");
            item = function(in.tableName(), true, lateral, clause);
        } else {
            int offset = in.peek().start();
            SqlIdentifier name = table();
            item = in.is("(")
                    ? function(name, false, lateral, clause)
                    : tableItem(name, offset);
        }
        clause.items++;
        if (in.is("TABLESAMPLE")) {
            throw in.invalid("TABLESAMPLE applies only to a table", in.position());
        }
        in.reject("MATCH_RECOGNIZE");
        return item;
    }

    /** Reads the clauses after the name of a table. */
    private SqlNode tableItem(SqlIdentifier name, int start) {
        int nameEnd = in.offset();
        SqlNode table = versioned(name);
        int versionEnd = in.offset();
        SqlNode pivoted = pivots.pivoted(table);
        SqlNode aliased = aliased(pivoted, null);
        int aliasEnd = in.offset();
        SqlNode item = sampled(aliased);
        in.tables().add(
                new TableSpan(table, start, nameEnd, versionEnd, aliasEnd, in.offset(), aliasEnd == versionEnd, false));
        return item;
    }

    private static SqlNode lateral(SqlNode item, boolean lateral, SqlParserPos position) {
        return lateral && !(item instanceof SqlJoin) ? SqlStdOperatorTable.LATERAL.createCall(position, item) : item;
    }

    /** Reads an optional TABLESAMPLE after a table and its alias. Both methods sample single rows. */
    private SqlNode sampled(SqlNode item) {
        SqlParserPos start = in.position();
        if (!in.acceptUnlisted("TABLESAMPLE")) {
            return item;
        }
        String method = in.name();
        if (!method.equals("bernoulli") && !method.equals("system")) {
            throw SqlState.UNDEFINED_OBJECT.failure("tablesample method " + method
                    + " does not exist", start).withHint("use BERNOULLI or SYSTEM");
        }
        List<SqlNode> arguments = new ArrayList<>(List.of(SqlUtil.stripAs(item)));
        do {
            in.expect("(");
            arguments.add(expressions.expression());
            in.expect(")");
        } while (arguments.size() < 3 && in.accept("REPEATABLE"));
        SqlCall sample = Calls.function(DatasetFunctions.SAMPLED, start, arguments.toArray(SqlNode[]::new));
        if (item.getKind() != SqlKind.AS) {
            return sample;
        }
        ((SqlCall) item).setOperand(0, sample);
        return item;
    }

    private SqlNode versioned(SqlIdentifier table) {
        boolean isTime = in.acceptUnlisted("FOR", "SYSTEM_TIME");
        if (isTime) {
            in.expect("AS", "OF");
        } else if (!in.acceptUnlisted("FOR", "VERSION", "AS", "OF")) {
            return table;
        }
        Token first = in.peek();
        int firstParameter = in.parameters().length();
        SqlNode period = expressions.expression();
        if (!isTime) {
            period = Calls.function(VersionFunctions.AS_PERIOD, first.position(),
                    Calls.function(VersionFunctions.VERSION, first.position(), period));
        }
        return new HistoricalTable(in.span(table.getParserPosition()), table, period,
                ExpressionText.versionQuery(in.textFrom(first), isTime, firstParameter));
    }

    /** Reads a query or a join in parentheses. */
    private SqlNode parenthesized(Clause clause) {
        in.expect("(");
        SqlNode inner;
        if (queries.startsQuery(0)) {
            inner = queries.query();
        } else {
            inner = joined(item(clause, false), clause);
            if (inner.isA(SqlKind.QUERY)) {
                inner = queries.continued(inner);
            } else if (!(inner instanceof SqlJoin)) {
                throw in.error("JOIN");
            }
        }
        in.expect(")");
        return inner;
    }

    /** @param wrapped whether the call is inside {@code TABLE(...)} */
    private SqlNode function(SqlIdentifier written, boolean wrapped, boolean explicitlyLateral, Clause clause) {
        SqlIdentifier name = Calls.unqualified(written);
        SqlParserPos start = written.getParserPosition().withQuoting(false);
        String function = name.names.getLast();
        if (function.equals("xmltable") || function.equals("json_table")) {
            throw in.unsupported(function.toUpperCase(Locale.ROOT), start);
        }
        int references = expressions.operands().columnReferences();
        SqlCall call = expressions.operands().functions().arguments(name, start,
                SqlFunctionCategory.USER_DEFINED_TABLE_FUNCTION);
        if (wrapped) {
            in.expect(")");
        }
        if (!function.equals("unnest") && OperatorTable.named(function).stream()
                .anyMatch(operator -> operator.isAggregator() || !(operator instanceof SqlFunction)
                        || operator.getKind() == SqlKind.CAST)) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure(
                            function + " cannot be called in FROM; call it in the select list instead", start);
        }
        if (call.getKind() == SqlKind.WITHIN_GROUP || call.getFunctionQuantifier() != null) {
            throw in.invalid("a function in FROM cannot have DISTINCT or ORDER BY", start);
        }
        if (function.matches("jsonb?_to_record(set)?") && call.operandCount() == 1) {
            return records(call.operand(0), function.endsWith("set"), start, explicitlyLateral || clause.items > 0);
        }
        boolean numbered = in.acceptUnlisted("WITH", "ORDINALITY");
        if (function.equals("unnest") && call.operandCount() > 0) {
            return aliased((numbered ? SqlStdOperatorTable.UNNEST_WITH_ORDINALITY : SqlStdOperatorTable.UNNEST)
                    .createCall(in.span(start), call.getOperandList()), null);
        }
        boolean lateral = explicitlyLateral
                || (clause.items > 0 && expressions.operands().columnReferences() > references);
        SqlNode rows = SqlStdOperatorTable.COLLECTION_TABLE.createCall(in.span(start), call);
        SqlIdentifier ownName = new SqlIdentifier(function, start);
        if (numbered) {
            return numbered(rows, ownName, lateral);
        }
        // Only a table function may be repeated without an alias.
        boolean isNamed = clause.functions.add(function)
                || OperatorTable.named(function).stream().noneMatch(SqlTableFunction.class::isInstance);
        return aliased(pivots.pivoted(lateral(rows, lateral, start)), isNamed ? ownName : null);
    }

    /** Reads the column definitions of {@code jsonb_to_record} or {@code jsonb_to_recordset}, and returns a subquery that extracts the members. */
    private SqlNode records(SqlNode json, boolean isSet, SqlParserPos at, boolean lateral) {
        in.accept("AS");
        SqlIdentifier alias = in.is("(") ? new SqlIdentifier("record", at) : in.label();
        in.expect("(");
        List<SqlNode> columns = in.list(() -> {
            SqlIdentifier name = in.identifier();
            TypeName type = new TypeParser(in).type();
            if (type.dimensions() > 0) {
                throw in.unsupported("an array in a column definition list", type.position());
            }
            return Calls.as(TypeNames.cast(
                    Calls.function("jsonb_extract_path" + (type.name().startsWith("json") ? "" : "_text"), at,
                            new SqlIdentifier("nokv_object", at), SqlLiteral.createCharString(name.getSimple(), at)),
                    type, at), name);
        });
        in.expect(")");
        SqlNode value = TypeNames.cast(json, TypeName.of("jsonb", at), at);
        SqlNode objects = Calls.select(at,
                List.of(Calls.as(isSet ? Calls.function("jsonb_array_elements", at, value) : value,
                        new SqlIdentifier("nokv_object", at))),
                null);
        return withAlias(lateral(Calls.select(at, columns, Calls.as(objects, new SqlIdentifier("nokv_objects", at))),
                lateral, at), List.of(alias));
    }

    /** Reads the alias of a function WITH ORDINALITY, and returns a subquery that numbers the function's rows. */
    private SqlNode numbered(SqlNode rows, SqlIdentifier ownName, boolean lateral) {
        SqlParserPos position = rows.getParserPosition();
        List<SqlNode> alias = alias();
        SqlIdentifier table = alias.isEmpty() ? ownName : (SqlIdentifier) alias.getFirst();
        SqlNode query = Calls.select(position,
                List.of(SqlIdentifier.star(position),
                        Calls.as(Calls.rowNumber(position), new SqlIdentifier("ordinality", position))),
                Calls.as(rows, table));
        return withAlias(lateral(query, lateral, position), alias.isEmpty() ? List.of(table) : alias);
    }

    private SqlNode aliased(SqlNode item, @Nullable SqlIdentifier defaultName) {
        List<SqlNode> alias = alias();
        if (alias.isEmpty()) {
            return defaultName == null ? item : Calls.as(item, defaultName);
        }
        // Calcite has no alias for a join.
        SqlParserPos position = item.getParserPosition();
        return withAlias(
                item instanceof SqlJoin ? Calls.select(position, List.of(SqlIdentifier.star(position)), item) : item,
                alias);
    }

    private SqlNode withAlias(SqlNode item, List<SqlNode> alias) {
        List<SqlNode> operands = new ArrayList<>(List.of(item));
        operands.addAll(alias);
        if (alias.size() > 1) {
            // A list of column names covers only the ordinary columns, but Calcite needs a name for each field.
            SqlParserPos position = item.getParserPosition();
            if (isTableWithSystemColumns(item)) {
                operands.set(0, Calls.select(position, List.of(SqlIdentifier.star(position)), item));
            }
            systemColumnsOfFunction(item)
                    .forEach(column -> operands.add(new SqlIdentifier(column.fieldName(), position)));
        }
        return SqlStdOperatorTable.AS.createCall(in.span(item.getParserPosition()), operands);
    }

    private static boolean isTableWithSystemColumns(SqlNode item) {
        if (item instanceof SqlCall sample && sample.getOperator().getName().equals(DatasetFunctions.SAMPLED)) {
            return isTableWithSystemColumns(sample.operand(0));
        }
        return item instanceof SqlSnapshot historical
                ? isTableWithSystemColumns(historical.getTableRef())
                : item instanceof SqlIdentifier name && Stream.of(NamespaceTable.values())
                        .anyMatch(table -> table.tableName().equalsIgnoreCase(name.names.getLast())
                                && table.columns().getLast().isSystem());
    }

    private static Stream<TableColumn> systemColumnsOfFunction(SqlNode item) {
        if (!(item instanceof SqlCall call) || !call.isA(Set.of(SqlKind.LATERAL, SqlKind.COLLECTION_TABLE))) {
            return Stream.empty();
        }
        return call.getKind() == SqlKind.LATERAL
                ? systemColumnsOfFunction(call.operand(0))
                : Stream.of(TableFunction.values())
                        .filter(function -> function.name()
                                .equalsIgnoreCase(call.<SqlCall>operand(0).getOperator().getName()))
                        .flatMap(function -> function.columns().stream()).filter(TableColumn::isSystem);
    }

    /** Reads an optional alias. Returns the name of the table and then those of its columns. */
    private List<SqlNode> alias() {
        if (!in.accept("AS") && !isBareAlias()) {
            return new ArrayList<>();
        }
        boolean definitions = in.is("(");
        List<SqlNode> names = new ArrayList<>(definitions ? List.of() : List.of(in.label()));
        if (in.is("(") && in.isName(1) && in.isName(2)) {
            throw in.unsupported("a column definition list");
        }
        if (definitions) {
            throw in.error("a name");
        }
        if (in.is("(")) {
            names.addAll(in.nameList());
        }
        return names;
    }
}
