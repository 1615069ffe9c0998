package io.nokv.sql.parse;

import io.nokv.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.apache.calcite.sql.JoinConditionType;
import org.apache.calcite.sql.JoinType;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlJoin;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUnnestOperator;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.util.SqlShuttle;

/**
 * {@code generate_series(1, 3)} and {@code unnest(array)} in a list of SELECT, where each gives rows: the function is joined to the tables of the
 * query, and what was a call is its column. {@code unnest} in FROM is a query over the same rows.
 */
final class ListedRows extends SqlShuttle {
    /** What the parser writes for UNNEST outside of FROM, where it is a word of the grammar. */
    static final String UNNEST = "NOKV_UNNEST";

    private static final String SERIES = "GENERATE_SERIES";
    private static final String ROWS = "nokv_listed";

    /** The call whose rows are joined; null when there is none. */
    private SqlCall found;

    private ListedRows() {}

    private static String name(SqlNode node) {
        return node instanceof SqlCall call && call.getOperator() instanceof SqlFunction function
                ? function.getName().toUpperCase(Locale.ROOT)
                : "";
    }

    private static String column(SqlCall call) {
        return name(call).equals(SERIES) ? "generate_series" : "unnest";
    }

    /** The call itself unless it is a SELECT with such functions, or UNNEST in FROM. */
    static SqlCall joined(SqlCall call) {
        if (call.getKind() == SqlKind.UNNEST) {
            boolean numbered = isNumbered(call);
            return (SqlCall) named(query(call.operand(0), numbered), call.getParserPosition(), "unnest",
                    numbered ? new String[]{"unnest", "ordinality"} : new String[]{"unnest"});
        }
        if (call.getKind() == SqlKind.AS && call.operand(0) instanceof SqlCall unnest
                && unnest.getKind() == SqlKind.UNNEST) {
            List<SqlNode> operands = new ArrayList<>(call.getOperandList());
            operands.set(0, query(unnest.operand(0), isNumbered(unnest)));
            if (operands.size() == 2) {
                // As in PostgreSQL, where the name of the table is that of its first column, too.
                operands.add(operands.get(1));
            }
            if (operands.size() == 3 && isNumbered(unnest)) {
                operands.add(new SqlIdentifier("ordinality", call.getParserPosition()));
            }
            return SqlStdOperatorTable.AS.createCall(call.getParserPosition(), operands);
        }
        return call instanceof SqlSelect select ? joined(select) : call;
    }

    /** WITH ORDINALITY. */
    private static boolean isNumbered(SqlCall unnest) {
        return ((SqlUnnestOperator) unnest.getOperator()).withOrdinality;
    }

    private static SqlSelect joined(SqlSelect select) {
        ListedRows rows = new ListedRows();
        List<SqlNode> items = new ArrayList<>();
        for (SqlNode item : select.getSelectList()) {
            items.add(item.accept(rows));
        }
        if (rows.found == null) {
            return select;
        }
        requirePlain(select, rows.found);
        SqlParserPos pos = rows.found.getParserPosition();
        SqlNode source = named(source(rows.found), pos, ROWS, column(rows.found));
        SqlSelect joined = (SqlSelect) select.clone(select.getParserPosition());
        joined.setSelectList(new SqlNodeList(items, select.getSelectList().getParserPosition()));
        joined.setFrom(select.getFrom() == null
                ? source
                : new SqlJoin(pos, select.getFrom(), SqlLiteral.createBoolean(false, pos), JoinType.COMMA.symbol(pos),
                        source, JoinConditionType.NONE.symbol(pos), null));
        return joined;
    }

    /** What would be computed before the rows in PostgreSQL, and would count them here. */
    private static void requirePlain(SqlSelect select, SqlCall function) {
        boolean[] other = {select.getGroup() != null || select.getHaving() != null};
        select.getSelectList().accept(new SqlBasicVisitor<Void>() {
            @Override
            public Void visit(SqlCall call) {
                other[0] |= call.getKind() == SqlKind.OVER || OperatorTable.isAggregate(call.getOperator());
                return call.isA(SqlKind.QUERY) ? null : super.visit(call);
            }

            @Override
            public Void visit(SqlIdentifier name) {
                other[0] |= name.isStar();
                return null;
            }
        });
        if (other[0]) {
            throw refused(function, " beside *, aggregates or windows");
        }
    }

    private static RuntimeException refused(SqlCall function, String where) {
        return SqlState.NOT_SUPPORTED
                .failure(column(function) + where + " is not supported in a list of SELECT; use it in FROM"
                        + TreeRewriter.at(function));
    }

    @Override
    public SqlNode visit(SqlCall call) {
        if (call.isA(SqlKind.QUERY)) {
            return call;
        }
        if (!name(call).equals(SERIES) && !name(call).equals(UNNEST)) {
            return super.visit(call);
        }
        if (found != null && !found.toString().equals(call.toString())) {
            throw refused(call, " beside another function that gives rows");
        }
        found = call;
        return new SqlIdentifier(List.of(ROWS, column(call)), call.getParserPosition());
    }

    /** The rows of a function as something that FROM takes. */
    private static SqlNode source(SqlCall function) {
        SqlParserPos pos = function.getParserPosition();
        return name(function).equals(SERIES)
                ? SqlStdOperatorTable.LATERAL.createCall(pos,
                        SqlStdOperatorTable.COLLECTION_TABLE.createCall(pos, function))
                : query(function.operand(0), false);
    }

    private static SqlNode named(SqlNode source, SqlParserPos pos, String table, String... columns) {
        List<SqlNode> operands = new ArrayList<>(List.of(source, new SqlIdentifier(table, pos)));
        for (String name : columns) {
            operands.add(new SqlIdentifier(name, pos));
        }
        return SqlStdOperatorTable.AS.createCall(pos, operands);
    }

    /** The elements of an array in their order. @param numbered whether their places are a second column */
    private static SqlNode query(SqlNode array, boolean numbered) {
        SqlParserPos pos = array.getParserPosition();
        if (array instanceof SqlCall call && call.getKind() == SqlKind.ARRAY_QUERY_CONSTRUCTOR
                && !numbered) {
            return call.operand(0);
        }
        if (array instanceof SqlCall call && call.getKind() == SqlKind.ARRAY_VALUE_CONSTRUCTOR
                && call.operandCount() > 0) {
            return lateral(array, SqlStdOperatorTable.VALUES.createCall(pos, IntStream.range(0, call.operandCount())
                    .mapToObj(i -> row(pos, call.operand(i),
                            numbered ? SqlLiteral.createExactNumeric("" + (i + 1), pos) : null))
                    .toList()));
        }
        SqlNode text = array;
        SqlDataTypeSpec type = null;
        if (array instanceof SqlCall cast && cast.getKind() == SqlKind.CAST
                && cast.operand(1) instanceof SqlDataTypeSpec of
                && of.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec collection) {
            text = cast.operand(0);
            type = new SqlDataTypeSpec(collection.getElementTypeName(), pos);
        }
        text = TreeRewriter.cast(text, SqlTypeName.VARCHAR, 0);
        SqlNode length = SqlStdOperatorTable.COALESCE.createCall(pos,
                function("ARRAY_LENGTH", text, SqlLiteral.createExactNumeric("1", pos)),
                SqlLiteral.createExactNumeric("0", pos));
        SqlNode places = named(SqlStdOperatorTable.COLLECTION_TABLE.createCall(pos, FunctionOperator.find(SERIES)
                .createCall(pos, SqlLiteral.createExactNumeric("1", pos), length)), pos, "nokv_place", "nokv_place");
        SqlNode element = function(ExpandedArray.MEMBER, text, new SqlIdentifier("nokv_place", pos));
        SqlNode typed = type == null ? element : SqlStdOperatorTable.CAST.createCall(pos, element, type);
        return lateral(array, new SqlSelect(pos, null, new SqlNodeList(numbered
                ? List.of(typed, new SqlIdentifier("nokv_place", pos))
                : List.of(typed), pos), places, null, null, null, null,
                null, null, null, null, null));
    }

    private static SqlNode row(SqlParserPos pos, SqlNode element, SqlNode number) {
        return number == null
                ? SqlStdOperatorTable.ROW.createCall(pos, element)
                : SqlStdOperatorTable.ROW.createCall(pos, element, number);
    }

    /** When the array is one of a table before it. */
    private static SqlNode lateral(SqlNode array, SqlNode query) {
        boolean[] named = new boolean[1];
        array.accept(new SqlBasicVisitor<Void>() {
            @Override
            public Void visit(SqlIdentifier name) {
                named[0] = true;
                return null;
            }

            @Override
            public Void visit(SqlDataTypeSpec type) {
                return null;
            }
        });
        return named[0] ? SqlStdOperatorTable.LATERAL.createCall(query.getParserPosition(), query) : query;
    }

    private static SqlNode function(String name, SqlNode... operands) {
        SqlParserPos pos = operands[0].getParserPosition();
        return new SqlUnresolvedFunction(new SqlIdentifier(name, pos), null, null, null, null,
                SqlFunctionCategory.USER_DEFINED_FUNCTION).createCall(pos, operands);
    }
}
