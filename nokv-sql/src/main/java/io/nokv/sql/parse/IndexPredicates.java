package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.catalog.IndexPredicate;
import io.nokv.sql.catalog.IndexPredicate.Operator;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import io.nokv.sql.table.PredicateValues;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUnknownLiteral;
import org.apache.calcite.sql.fun.SqlBetweenOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;

/** The conversion of a parsed condition to an {@link IndexPredicate}. It also accepts the casts that PostgreSQL prints. */
public final class IndexPredicates {
    private static final Set<String> TEXT_TYPES = Set.of("text", "varchar");
    private static final Set<String> INTEGER_TYPES = Set.of("smallint", "integer", "bigint");

    private final String table;
    private final List<TableColumn> columns;

    private IndexPredicates(String table, List<TableColumn> columns) {
        this.table = table;
        this.columns = columns;
    }

    /**
     * Fails with 0A000 for a condition that is not made of comparisons of columns with constants.
     *
     * @param table the name that may qualify a column
     */
    public static IndexPredicate of(SqlNode condition, String table, List<TableColumn> columns) {
        return new IndexPredicates(table, columns).condition(condition);
    }

    private static SqlFailure unsupported() {
        return SqlState.NOT_SUPPORTED.failure("this condition is not supported for a partial index")
                .withHint("use IS NULL, or compare columns of type boolean, integer, numeric, text, date, uuid or an"
                        + " enum with constants of their type; combine them with AND, OR and NOT");
    }

    private IndexPredicate condition(SqlNode node) {
        if (!(node instanceof SqlCall call)) {
            return new IndexPredicate.Comparison(flag(node), Operator.EQUAL, "t");
        }
        return switch (call.getKind()) {
            case AND, OR -> junction(call);
            case NOT -> new IndexPredicate.Not(condition(call.operand(0)));
            case IS_NULL, IS_NOT_NULL ->
                negatedIf(call.getKind() == SqlKind.IS_NOT_NULL, new IndexPredicate.Is(column(call.operand(0)), null));
            case IS_TRUE, IS_NOT_TRUE ->
                negatedIf(call.getKind() == SqlKind.IS_NOT_TRUE, new IndexPredicate.Is(flag(call.operand(0)), true));
            case IS_FALSE, IS_NOT_FALSE ->
                negatedIf(call.getKind() == SqlKind.IS_NOT_FALSE, new IndexPredicate.Is(flag(call.operand(0)), false));
            case IN, NOT_IN -> negatedIf(call.getKind() == SqlKind.NOT_IN, in(call.operand(0), call.operand(1)));
            case SOME, ALL -> quantified(call);
            case BETWEEN -> between(call, (SqlBetweenOperator) call.getOperator());
            default -> comparison(call);
        };
    }

    private static IndexPredicate negatedIf(boolean isNegated, IndexPredicate predicate) {
        return isNegated ? new IndexPredicate.Not(predicate) : predicate;
    }

    private IndexPredicate junction(SqlCall call) {
        boolean isAnd = call.getKind() == SqlKind.AND;
        List<IndexPredicate> operands = new ArrayList<>();
        for (SqlNode each : call.getOperandList()) {
            IndexPredicate operand = condition(each);
            operands.addAll(operand instanceof IndexPredicate.Junction same && same.isAnd() == isAnd
                    ? same.operands()
                    : List.of(operand));
        }
        return new IndexPredicate.Junction(isAnd, List.copyOf(operands));
    }

    private IndexPredicate comparison(SqlCall call) {
        Operator written = Stream.of(Operator.values()).filter(each -> each.symbol().equals(Trees.name(call)))
                .findFirst().orElseThrow(IndexPredicates::unsupported);
        if (withoutCasts(call.operand(0)) instanceof SqlIdentifier) {
            return comparison(call.operand(0), written, call.operand(1));
        }
        Operator mirrored = Stream.of(Operator.values()).filter(each -> each.holds(0) == written.holds(0)
                && each.holds(1) == written.holds(-1) && each.holds(-1) == written.holds(1)).findFirst().orElseThrow();
        return comparison(call.operand(1), mirrored, call.operand(0));
    }

    private IndexPredicate comparison(SqlNode name, Operator operator, SqlNode constant) {
        int column = column(name);
        return new IndexPredicate.Comparison(column, operator, constant(columns.get(column), constant));
    }

    private IndexPredicate between(SqlCall call, SqlBetweenOperator operator) {
        if (operator.flag == SqlBetweenOperator.Flag.SYMMETRIC) {
            throw unsupported();
        }
        return negatedIf(operator.isNegated(), new IndexPredicate.Junction(true,
                List.of(comparison(call.operand(0), Operator.GREATER_OR_EQUAL, call.operand(1)),
                        comparison(call.operand(0), Operator.LESS_OR_EQUAL, call.operand(2)))));
    }

    /** Converts {@code = ANY (ARRAY[...])} and {@code <> ALL (ARRAY[...])}. */
    private IndexPredicate quantified(SqlCall call) {
        boolean isNegated = call.getOperator().equals(SqlStdOperatorTable.ALL_NE);
        if (!(isNegated || call.getOperator().equals(SqlStdOperatorTable.SOME_EQ))
                || !(call.operand(1) instanceof SqlNodeList list) || list.size() != 1) {
            throw unsupported();
        }
        SqlNode array = list.get(0);
        while (array instanceof SqlCall cast && cast.getKind() == SqlKind.CAST
                && ((SqlDataTypeSpec) cast.operand(1)).getTypeNameSpec() instanceof SqlCollectionTypeNameSpec type
                && keepsText(columns.get(column(call.operand(0))), type.getElementTypeName())) {
            array = cast.operand(0);
        }
        if (array.getKind() != SqlKind.ARRAY_VALUE_CONSTRUCTOR) {
            throw unsupported();
        }
        return negatedIf(isNegated,
                in(call.operand(0), new SqlNodeList(((SqlCall) array).getOperandList(), array.getParserPosition())));
    }

    private IndexPredicate in(SqlNode name, SqlNode constants) {
        int column = column(name);
        if (!(constants instanceof SqlNodeList list) || list.isEmpty()) {
            throw unsupported();
        }
        return new IndexPredicate.In(column, list.stream().map(each -> constant(columns.get(column), each)).toList());
    }

    private int flag(SqlNode name) {
        int column = column(name);
        if (columns.get(column).id() != Column.Type.BOOLEAN) {
            throw SqlState.DATATYPE_MISMATCH
                    .failure("column \"" + columns.get(column).name()
                            + "\" is used as a condition, but is not a boolean");
        }
        return column;
    }

    private int column(SqlNode node) {
        if (node instanceof SqlCall cast && cast.getKind() == SqlKind.CAST) {
            int column = column(cast.operand(0));
            if (!keepsText(columns.get(column), ((SqlDataTypeSpec) cast.operand(1)).getTypeNameSpec())) {
                throw unsupported();
            }
            return column;
        }
        if (!(node instanceof SqlIdentifier name) || name.names.size() > 2 || name.isStar()
                || BareNames.isKeyword(name)) {
            throw unsupported();
        }
        if (!name.isSimple() && !name.names.getFirst().equalsIgnoreCase(table)) {
            throw SqlState.UNDEFINED_TABLE
                    .failure("missing FROM-clause entry for table \"" + name.names.getFirst() + "\"");
        }
        int column = ChangeTarget.names(columns).indexOf(name.names.getLast().toLowerCase(Locale.ROOT));
        if (column < 0) {
            throw SqlState.UNDEFINED_COLUMN.failure("column \"" + name.names.getLast() + "\" does not exist");
        }
        return column;
    }

    private static SqlNode withoutCasts(SqlNode node) {
        return node instanceof SqlCall cast && cast.getKind() == SqlKind.CAST ? withoutCasts(cast.operand(0)) : node;
    }

    /** Returns the lower-case name of a type without its schema, followed by its modifiers. */
    private static String nameOf(SqlTypeNameSpec type) {
        return new SqlDataTypeSpec(type, type.getParserPos()).toString().toLowerCase(Locale.ROOT)
                .replaceAll("[`\"]", "").replaceFirst("^(public|nokv|pg_catalog)\\.", "");
    }

    private static boolean keepsText(TableColumn column, SqlTypeNameSpec type) {
        return IndexPredicate.isText(column) && TEXT_TYPES.contains(nameOf(type));
    }

    private static String constant(TableColumn column, SqlNode node) {
        if (!IndexPredicate.isComparable(column)) {
            throw unsupported();
        }
        if (node instanceof SqlCall cast && cast.getKind() == SqlKind.CAST) {
            String value = constant(column, cast.operand(0));
            if (!keepsValue(column, value, nameOf(((SqlDataTypeSpec) cast.operand(1)).getTypeNameSpec()))) {
                throw unsupported();
            }
            return value;
        }
        if (node instanceof SqlCharStringLiteral string) {
            return PredicateValues.encode(column, string.getValueAs(String.class));
        }
        if (column.id() == Column.Type.DATE && node instanceof SqlUnknownLiteral date && date.tag.equals("DATE")) {
            return PredicateValues.encode(column, date.getValue());
        }
        if (column.id() == Column.Type.BOOLEAN && node instanceof SqlLiteral literal
                && literal.getValue() instanceof Boolean truth) {
            return PredicateValues.encode(column, truth.toString());
        }
        boolean isNegative = node.getKind() == SqlKind.MINUS_PREFIX;
        if (IndexPredicate.isNumber(column)
                && (isNegative ? ((SqlCall) node).operand(0) : node) instanceof SqlNumericLiteral number
                && number.isExact()) {
            BigDecimal value = number.getValueAs(BigDecimal.class);
            return (isNegative ? value.negate() : value).toPlainString();
        }
        throw unsupported();
    }

    private static boolean keepsValue(TableColumn column, String value, String type) {
        if (IndexPredicate.isNumber(column)) {
            return type.equals("decimal") || type.equals("numeric")
                    || (INTEGER_TYPES.contains(type) && new BigDecimal(value).scale() == 0);
        }
        return IndexPredicate.isText(column)
                ? TEXT_TYPES.contains(type)
                : type.equalsIgnoreCase(column.enumType() != null ? column.enumType().name() : column.id().name());
    }
}
