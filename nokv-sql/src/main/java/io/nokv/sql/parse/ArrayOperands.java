package io.nokv.sql.parse;

import static io.nokv.sql.parse.TreeRewriter.at;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.ArrayComparison;
import io.nokv.sql.expr.ArrayText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlQuantifyOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;

/** The arrays of {@code = ANY(...)}: written ones become lists, parameters stay arrays. */
final class ArrayOperands {
    private static final Map<SqlKind, SqlOperator> COMPARISONS = Map.of(SqlKind.EQUALS, SqlStdOperatorTable.EQUALS,
            SqlKind.NOT_EQUALS, SqlStdOperatorTable.NOT_EQUALS, SqlKind.LESS_THAN, SqlStdOperatorTable.LESS_THAN,
            SqlKind.LESS_THAN_OR_EQUAL, SqlStdOperatorTable.LESS_THAN_OR_EQUAL, SqlKind.GREATER_THAN,
            SqlStdOperatorTable.GREATER_THAN, SqlKind.GREATER_THAN_OR_EQUAL, SqlStdOperatorTable.GREATER_THAN_OR_EQUAL);

    /** What the parser makes of LIKE ANY, by the mark around the array. */
    private static final Map<String, SqlOperator> LIKES = Map.of("NOKV_LIKE", SqlStdOperatorTable.LIKE, "NOKV_NOT_LIKE",
            SqlStdOperatorTable.NOT_LIKE, "NOKV_ILIKE", SqlLibraryOperators.ILIKE, "NOKV_NOT_ILIKE",
            SqlLibraryOperators.NOT_ILIKE, "NOKV_REGEX", SqlStdOperatorTable.POSIX_REGEX_CASE_SENSITIVE,
            "NOKV_NOT_REGEX",
            SqlStdOperatorTable.NEGATED_POSIX_REGEX_CASE_SENSITIVE, "NOKV_IREGEX",
            SqlStdOperatorTable.POSIX_REGEX_CASE_INSENSITIVE, "NOKV_NOT_IREGEX",
            SqlStdOperatorTable.NEGATED_POSIX_REGEX_CASE_INSENSITIVE);

    /** Calcite's simplification takes minutes for hundreds of values that are excluded, and no key comes of them. */
    private static final int MOST_EXCLUDED = 50;

    private ArrayOperands() {}

    /** The call itself unless it compares with one array. */
    static SqlCall listed(SqlCall call) {
        if (!(call.getOperator() instanceof SqlQuantifyOperator operator)
                || !(call.operand(1) instanceof SqlNodeList list) || list.size() != 1) {
            return call;
        }
        return compared(call, operator, null, list.get(0), null);
    }

    /**
     * @param like null: the comparison is that of the operator
     * @param type that the array is cast to, or null
     */
    private static SqlCall compared(SqlCall call, SqlQuantifyOperator operator, SqlOperator like, SqlNode array,
            SqlDataTypeSpec type) {
        SqlParserPos pos = call.getParserPosition();
        boolean all = operator.getKind() == SqlKind.ALL;
        return switch (array) {
            case SqlCall mark when LIKES.containsKey(mark.getOperator().getName().toUpperCase(Locale.ROOT)) ->
                compared(call, operator, LIKES.get(mark.getOperator().getName().toUpperCase(Locale.ROOT)),
                        mark.operand(0), null);
            case SqlDynamicParam _ when like != null -> throw SqlState.NOT_SUPPORTED
                    .failure("LIKE takes no array as a parameter; write ARRAY[?, ?]" + at(array));
            case SqlDynamicParam _,SqlIdentifier _ ->
                ArrayComparison.of(operator.comparisonKind, all).createCall(pos, call.operand(0),
                        array);
            case SqlCall function when function.getOperator().getName().equalsIgnoreCase("CURRENT_SCHEMAS")
                    && like == null ->
                ArrayComparison.of(operator.comparisonKind, all).createCall(pos, call.operand(0), array);
            case SqlCharStringLiteral text -> {
                List<String> written = ArrayText.elements(text.getValueAs(String.class));
                if (written.size() > MOST_EXCLUDED && all && operator.comparisonKind == SqlKind.NOT_EQUALS
                        && like == null
                        && (type == null || type.getTypeName().getSimple().equalsIgnoreCase("VARCHAR"))) {
                    yield ArrayComparison.of(operator.comparisonKind, true).createCall(pos, call.operand(0), array);
                }
                List<SqlNode> elements = new ArrayList<>();
                for (String element : written) {
                    elements.add(element == null
                            ? SqlLiteral.createNull(text.getParserPosition())
                            : SqlLiteral.createCharString(element, text.getParserPosition()));
                }
                yield with(call, operator, like, elements, type);
            }
            case SqlCall constructor when constructor.getKind() == SqlKind.ARRAY_VALUE_CONSTRUCTOR ->
                with(call, operator, like, constructor.getOperandList(), type);
            case SqlCall query when query.getKind() == SqlKind.ARRAY_QUERY_CONSTRUCTOR && like == null ->
                operator.createCall(pos, call.operand(0), query.operand(0));
            case SqlCall cast when cast.getKind() == SqlKind.CAST && type == null
                    && cast.operand(1) instanceof SqlDataTypeSpec of
                    && of.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec collection ->
                compared(call, operator, like, cast.operand(0),
                        new SqlDataTypeSpec(collection.getElementTypeName(), of.getParserPosition()));
            default -> throw SqlState.DATATYPE_MISMATCH.failure(
                    (like == null ? "ANY and ALL need an array or a subquery" : "LIKE ANY needs an array") + at(array));
        };
    }

    private static SqlCall with(SqlCall call, SqlQuantifyOperator operator, SqlOperator like,
            List<SqlNode> elements, SqlDataTypeSpec type) {
        SqlParserPos pos = call.getParserPosition();
        if (elements.isEmpty()) {
            SqlLiteral answer = SqlLiteral.createBoolean(operator.getKind() == SqlKind.ALL, pos);
            return SqlStdOperatorTable.AND.createCall(pos, answer, answer);
        }
        SqlNodeList list = new SqlNodeList(call.operand(1).getParserPosition());
        for (SqlNode element : elements) {
            list.add(type == null
                    ? element
                    : SqlStdOperatorTable.CAST.createCall(element.getParserPosition(), element, type));
        }
        boolean all = operator.getKind() == SqlKind.ALL;
        if (like == null && operator.comparisonKind == (all ? SqlKind.NOT_EQUALS : SqlKind.EQUALS)) {
            return (all ? SqlStdOperatorTable.NOT_IN : SqlStdOperatorTable.IN).createCall(pos, call.operand(0), list);
        }
        SqlNode joined = null;
        for (SqlNode element : list) {
            SqlNode one = (like == null ? COMPARISONS.get(operator.comparisonKind) : like).createCall(pos,
                    call.operand(0), element);
            joined = joined == null
                    ? one
                    : (all ? SqlStdOperatorTable.AND : SqlStdOperatorTable.OR).createCall(pos, joined, one);
        }
        return (SqlCall) joined;
    }
}
