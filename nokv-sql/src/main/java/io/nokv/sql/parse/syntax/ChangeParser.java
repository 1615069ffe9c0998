package io.nokv.sql.parse.syntax;

import com.google.common.collect.Iterables;
import io.nokv.sql.parse.Change;
import io.nokv.sql.parse.ChangeClauses;
import io.nokv.sql.parse.ExplainOptions;
import io.nokv.sql.parse.ParsedStatement;
import io.nokv.sql.parse.TypeName;
import io.nokv.sql.parse.TypeNames;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDelete;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlInsert;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlMerge;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUpdate;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.util.Litmus;
import org.jspecify.annotations.Nullable;

/** The parser for INSERT, UPDATE, DELETE, MERGE and their RETURNING. */
final class ChangeParser {
    private static final Set<String> VERBS = Set.of("INSERT", "UPDATE", "DELETE", "MERGE");
    private static final int MAX_WHENS = 64;

    private final TokenStream in;
    private final QueryParser queries;
    private ChangeClauses clauses = ChangeClauses.NONE;
    private ChangeClauses.@Nullable Overriding overriding;

    ChangeParser(TokenStream in, QueryParser queries) {
        this.in = in;
        this.queries = queries;
    }

    /** Returns whether a token is the first keyword of a change. */
    static boolean startsChange(TokenStream in, int ahead) {
        return VERBS.contains(in.peek(ahead).key());
    }

    /** Reads a change from its first keyword, after the items of an optional WITH. */
    ParsedStatement.Planned change(@Nullable SqlNodeList withItems, @Nullable ExplainOptions explain) {
        in.setInChange(true);
        SqlParserPos start = in.position();
        SqlNode change = switch (in.next().key()) {
            case "INSERT" -> insert(start);
            case "UPDATE" -> update(start);
            case "MERGE" -> merge(start);
            default -> delete(start);
        };
        SqlParserPos position = in.position();
        SqlSelect returning = null;
        if (in.accept("RETURNING")) {
            in.acceptUnlisted("ALL");
            returning = Calls.select(position, queries.selects().items(), null);
        }
        in.setInChange(false);
        return new ParsedStatement.Planned(withItems == null ? change : new SqlWith(start, withItems, change),
                returning, explain, in.parameters(), clauses, List.of());
    }

    private SqlNode insert(SqlParserPos start) {
        in.expect("INTO");
        SqlNode table = in.tableName();
        if (in.acceptUnlisted("AS")) {
            table = Calls.as(table, in.label());
        }
        SqlNodeList columns = null;
        if (in.is("(") && !in.is(1, "(") && !queries.startsQuery(1)) {
            columns = columns();
        }
        overriding();
        SqlParserPos at = in.position();
        // The columns after the first get their defaults because they are omitted.
        SqlNode source = columns == null && in.acceptUnlisted("DEFAULT", "VALUES")
                ? SqlStdOperatorTable.VALUES.createCall(at,
                        SqlStdOperatorTable.ROW.createCall(at, SqlStdOperatorTable.DEFAULT.createCall(at)))
                : queries.query(true);
        clauses = new ChangeClauses(null, in.accept("ON", "CONFLICT") ? onConflict() : null, List.of(), overriding);
        return new SqlInsert(in.span(start), new SqlNodeList(start), table, source, columns);
    }

    private void overriding() {
        if (in.acceptUnlisted("OVERRIDING")) {
            overriding = in.accept("SYSTEM") ? ChangeClauses.Overriding.SYSTEM : ChangeClauses.Overriding.USER;
            if (overriding == ChangeClauses.Overriding.USER) {
                in.expect("USER");
            }
            in.expect("VALUE");
        }
    }

    private ChangeClauses.OnConflict onConflict() {
        SqlParserPos start = in.position();
        List<String> key = in.is("(")
                ? in.nameList().stream().map(name -> RelationStatementParser.lower(((SqlIdentifier) name).getSimple()))
                        .toList()
                : List.of();
        String constraint = key.isEmpty() && in.accept("ON", "CONSTRAINT") ? in.name() : null;
        SqlNode predicate = key.isEmpty() ? null : where();
        in.expect("DO");
        SqlNodeList columns = new SqlNodeList(in.position());
        SqlNodeList values = new SqlNodeList(in.position());
        if (in.accept("NOTHING")) {
            return new ChangeClauses.OnConflict(start, key, predicate, constraint, columns, values, null);
        }
        in.expect("UPDATE", "SET");
        if (key.isEmpty() && constraint == null) {
            throw in.invalid("ON CONFLICT DO UPDATE requires the columns of a key or the name of a constraint, as in "
                    + "ON CONFLICT (path)", start);
        }
        do {
            assignment(columns, values);
        } while (in.accept(","));
        return new ChangeClauses.OnConflict(start, key, predicate, constraint, columns, values, where());
    }

    private SqlNodeList columns() {
        SqlParserPos start = in.position();
        in.expect("(");
        List<SqlNode> columns = in.list(this::column);
        in.expect(")");
        return new SqlNodeList(columns, in.span(start));
    }

    private SqlNode column() {
        if (!in.isName(0)) {
            throw in.error("a column name");
        }
        SqlIdentifier column = in.qualifiedName();
        if (in.is("[")) {
            throw in.unsupported("assignment to an array element");
        }
        return column;
    }

    private SqlNode update(SqlParserPos start) {
        SqlIdentifier table = queries.selects().from().table();
        SqlIdentifier alias = in.is("SET") ? null : alias();
        in.expect("SET");
        SqlNodeList columns = new SqlNodeList(in.position());
        SqlNodeList values = new SqlNodeList(in.position());
        do {
            assignment(columns, values);
        } while (in.accept(","));
        if (in.accept("FROM")) {
            clauses = new ChangeClauses(queries.selects().from().tables(), null, List.of(), null);
        }
        SqlNode where = where();
        return new SqlUpdate(in.span(start), table, columns, values, where, null, alias);
    }

    private void assignment(SqlNodeList columns, SqlNodeList values) {
        if (!in.is("(")) {
            if (in.is(1, "[") && in.peek(2).kind() == Token.Kind.STRING && in.is(3, "]")) {
                memberAssignment(columns, values);
                return;
            }
            columns.add(column());
            in.expect("=");
            values.add(queries.valueOrDefault());
            return;
        }
        SqlNodeList targets = columns();
        in.expect("=");
        if (in.is("(") && queries.startsQuery(1)) {
            SqlNode query = queries.parenthesizedQuery();
            columns.addAll(targets);
            IntStream.range(0, targets.size()).forEach(i -> values.add(columnOf(query, i, targets.size())));
            return;
        }
        SqlCall row = queries.row(true);
        if (row.operandCount() != targets.size()) {
            throw in.invalid("the number of columns does not match the number of values", row.getParserPosition());
        }
        columns.addAll(targets);
        values.addAll(row.getOperandList());
    }

    /** Reads {@code column['key'] = value}, which sets a member of a jsonb object. */
    private void memberAssignment(SqlNodeList columns, SqlNodeList values) {
        SqlIdentifier column = in.identifier();
        SqlParserPos at = column.getParserPosition();
        in.expect("[");
        SqlNode key = SqlLiteral.createCharString(in.string(), at);
        in.expect("]", "=");
        int earlier = Iterables.indexOf(columns, each -> each.equalsDeep(column, Litmus.IGNORE));
        SqlNode value = SqlStdOperatorTable.CONCAT.createCall(at,
                earlier < 0
                        ? Calls.function("coalesce", at, Trees.copy(column), SqlLiteral.createCharString("{}", at))
                        : values.get(earlier),
                Calls.function("jsonb_build_object", at, key,
                        TypeNames.cast(queries.expressions().expression(), TypeName.of("jsonb", at), at)));
        if (earlier < 0) {
            columns.add(column);
            values.add(value);
        } else {
            values.set(earlier, value);
        }
    }

    /** Returns a subquery for one column of a query. */
    private static SqlNode columnOf(SqlNode query, int index, int width) {
        SqlParserPos at = query.getParserPosition();
        List<SqlNode> alias = new ArrayList<>(List.of(Trees.copy(query), new SqlIdentifier("nokv_row", at)));
        IntStream.range(0, width).forEach(i -> alias.add(new SqlIdentifier("nokv_" + i, at)));
        return Calls.select(at, List.of(new SqlIdentifier("nokv_" + index, at)),
                SqlStdOperatorTable.AS.createCall(at, alias));
    }

    private SqlNode delete(SqlParserPos start) {
        in.expect("FROM");
        SqlIdentifier table = queries.selects().from().table();
        SqlIdentifier alias = alias();
        if (in.accept("USING")) {
            clauses = new ChangeClauses(queries.selects().from().tables(), null, List.of(), null);
        }
        SqlNode where = where();
        return new SqlDelete(in.span(start), table, where, null, alias);
    }

    private SqlNode merge(SqlParserPos start) {
        in.expect("INTO");
        SqlIdentifier table = queries.selects().from().table();
        SqlIdentifier alias = alias();
        in.expect("USING");
        SqlNode source = queries.selects().from().joinedTable();
        in.expect("ON");
        SqlNode condition = queries.expressions().condition();
        List<ChangeClauses.When> whens = new ArrayList<>();
        do {
            SqlParserPos position = in.position();
            ChangeClauses.When when = when();
            if (whens.stream().anyMatch(each -> each.match() == when.match() && each.condition() == null)) {
                throw in.invalid("unreachable WHEN clause specified after unconditional WHEN clause", position);
            }
            whens.add(when);
            in.limit(whens.size(), MAX_WHENS, "WHEN clauses");
        } while (in.is("WHEN"));
        clauses = new ChangeClauses(source, null, whens, overriding);
        return new SqlMerge(in.span(start), table, condition, source, null, null, null, alias);
    }

    private ChangeClauses.When when() {
        in.expect("WHEN");
        ChangeClauses.Match match = match();
        SqlNode condition = in.accept("AND") ? queries.expressions().condition() : null;
        in.expect("THEN");
        SqlNodeList columns = new SqlNodeList(in.position());
        SqlNodeList values = new SqlNodeList(in.position());
        if (in.accept("DO", "NOTHING")) {
            return new ChangeClauses.When(match, condition, null, columns, values);
        }
        if (match == ChangeClauses.Match.NOT_MATCHED_BY_TARGET) {
            return insertion(condition);
        }
        if (in.accept("DELETE")) {
            return new ChangeClauses.When(match, condition, Change.Verb.DELETE, columns, values);
        }
        in.expect("UPDATE", "SET");
        do {
            assignment(columns, values);
        } while (in.accept(","));
        return new ChangeClauses.When(match, condition, Change.Verb.UPDATE, columns, values);
    }

    private ChangeClauses.Match match() {
        if (in.accept("MATCHED")) {
            return ChangeClauses.Match.MATCHED;
        }
        in.expect("NOT", "MATCHED");
        if (in.accept("BY", "SOURCE")) {
            return ChangeClauses.Match.NOT_MATCHED_BY_SOURCE;
        }
        in.acceptUnlisted("BY", "TARGET");
        return ChangeClauses.Match.NOT_MATCHED_BY_TARGET;
    }

    private ChangeClauses.When insertion(@Nullable SqlNode condition) {
        in.expect("INSERT");
        SqlNodeList values = new SqlNodeList(in.position());
        SqlNodeList columns = new SqlNodeList(in.position());
        if (!in.accept("DEFAULT", "VALUES")) {
            columns = in.is("(") ? columns() : null;
            overriding();
            in.expect("VALUES", "(");
            values.addAll(in.list(queries::valueOrDefault));
            in.expect(")");
        }
        return new ChangeClauses.When(ChangeClauses.Match.NOT_MATCHED_BY_TARGET, condition, Change.Verb.INSERT, columns,
                values);
    }

    private @Nullable SqlIdentifier alias() {
        return in.accept("AS") || queries.selects().from().isBareAlias() ? in.label() : null;
    }

    private @Nullable SqlNode where() {
        in.reject("WHERE", "CURRENT", "OF");
        return in.accept("WHERE") ? queries.expressions().condition() : null;
    }
}
