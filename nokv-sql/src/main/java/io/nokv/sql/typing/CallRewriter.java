package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.TimeField;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlBasicTypeNameSpec;
import org.apache.calcite.sql.SqlBinaryOperator;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCollectionTypeNameSpec;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlIntervalLiteral;
import org.apache.calcite.sql.SqlIntervalQualifier;
import org.apache.calcite.sql.SqlJdbcFunctionCall;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlSnapshot;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.fun.SqlCase;
import org.apache.calcite.sql.fun.SqlPosixRegexOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.fun.SqlTrimFunction;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.util.SqlShuttle;
import org.jspecify.annotations.Nullable;

/** The pass that replaces the calls of a {@link FunctionTable} with {@link TypedCall}s, and special syntax with plain operands. */
final class CallRewriter extends SqlShuttle {
    /** The symbols and functions for names that Calcite's parser uses. */
    private static final Map<String, String> NAMES = Map.of("POSIX REGEX CASE SENSITIVE", "~",
            "POSIX REGEX CASE INSENSITIVE", "~*", "NEGATED POSIX REGEX CASE SENSITIVE", "!~",
            "NEGATED POSIX REGEX CASE INSENSITIVE", "!~*", "TRANSLATE3", "TRANSLATE", "!=", "<>");

    private static final Set<String> OF_CONDITIONS = Set.of("IS UNKNOWN", "IS NOT UNKNOWN", "BOOL_AND", "BOOL_OR",
            "EVERY");

    /** Calcite evaluates these comparisons with a list as IN, but without its implicit casts. */
    private static final Map<SqlOperator, SqlOperator> MEMBERSHIPS = Map.of(SqlStdOperatorTable.SOME_EQ,
            SqlStdOperatorTable.IN, SqlStdOperatorTable.ALL_NE, SqlStdOperatorTable.NOT_IN);

    /** The result types of the clock functions that take a precision. */
    private static final Map<String, Column.Type> CLOCKS = Map.of("CURRENT_TIMESTAMP", Column.Type.TIMESTAMP,
            "LOCALTIMESTAMP", Column.Type.LOCAL_TIMESTAMP, "CURRENT_TIME", Column.Type.TIME, "LOCALTIME",
            Column.Type.TIME);

    private final FunctionTable table;
    private final Function<String, @Nullable EnumType> enums;

    private final UnaryOperator<SqlNode> views;

    /** @param views rewrites the expansion of a view, which may need another table */
    CallRewriter(FunctionTable table, Function<String, @Nullable EnumType> enums, UnaryOperator<SqlNode> views) {
        this.views = views;
        this.enums = enums;
        this.table = table;
    }

    @Override
    public @Nullable SqlNode visit(SqlCall written) {
        if (ViewAlias.of(written) != null) {
            return views.apply(written);
        }
        if (written.getOperator() instanceof SqlJdbcFunctionCall escape) {
            SqlCall function = lookUp(escape, written);
            return function == null ? written : visit(function);
        }
        if (written.getKind() == SqlKind.CAST && written.operand(0) instanceof SqlCall difference
                && difference.getOperator().equals(SqlStdOperatorTable.MINUS_DATE)
                && Coercions.isNumber(CastTarget.of(written.<SqlNode>operand(1), table.dialect()).id())) {
            return visit(SqlStdOperatorTable.CAST.createCall(written.getParserPosition(), units(difference),
                    written.operand(1)));
        }
        SqlOperator membership = MEMBERSHIPS.get(written.getOperator());
        if (membership != null && written.operand(1) instanceof SqlNodeList) {
            return visit(membership.createCall(written.getParserPosition(), written.getOperandList()));
        }
        SqlCall call = (SqlCall) Objects.requireNonNull(super.visit(written));
        rejectUnknownArgumentNames(call);
        if (call.getOperator() instanceof TypedCall || call.getFunctionQuantifier() != null) {
            return call;
        }
        SqlParserPos pos = call.getParserPosition();
        List<SqlNode> operands = call.getOperandList();
        String name = call.getOperator().getName().toUpperCase(Locale.ROOT);
        if (CLOCKS.containsKey(name) && table.dialect() == Dialect.POSTGRESQL && operands.size() == 1
                && operands.getFirst() instanceof SqlNumericLiteral digits && digits.isInteger()
                && digits.intValue(false) >= 0) {
            return TypedCall.cast(typed("NOW", pos, List.of()),
                    new CastTarget(CLOCKS.get(name), digits.intValue(false), 0, false, List.of()), pos);
        }
        if (name.equals("TIMESTAMPDIFF") && operands.size() == 3 && operands.get(0) instanceof SqlIntervalQualifier unit
                && unitName(unit).equals("NANOSECOND")) {
            return nanosecondsBetween(operands.get(1), operands.get(2), pos);
        }
        if (name.equals("TIMESTAMPADD") && operands.size() == 3 && operands.get(0) instanceof SqlIntervalQualifier unit
                && unitName(unit).equals("NANOSECOND")) {
            // Without the prefix SQL_TSI_, FRAC_SECOND counts microseconds.
            String perMillisecond = "FRAC_SECOND".equalsIgnoreCase(unit.timeFrameName) ? "1000" : "1000000";
            return typed(name, pos, List.of(SqlLiteral.createCharString("millisecond", pos),
                    typed("/", pos, List.of(operands.get(1), SqlLiteral.createExactNumeric(perMillisecond, pos))),
                    operands.get(2)));
        }
        if (call.getKind() == SqlKind.CAST && table.dialect() == Dialect.NOKV
                && operands.get(1) instanceof SqlDataTypeSpec type
                && type.getTypeNameSpec() instanceof SqlBasicTypeNameSpec basic
                && basic.getTypeName().getSimple().equals("ANY")) {
            return LegacyArguments.TO_ANY.createCall(pos, operands.getFirst());
        }
        if (call.getKind() == SqlKind.CAST && operands.get(1) instanceof SqlDataTypeSpec type) {
            SqlTypeNameSpec element = type.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec array
                    ? array.getElementTypeName()
                    : type.getTypeNameSpec();
            EnumType labels = element instanceof SqlUserDefinedTypeNameSpec
                    ? enums.apply(element.getTypeName().names.getLast())
                    : null;
            if (labels != null) {
                return new EnumCast(labels, type.getTypeNameSpec() instanceof SqlCollectionTypeNameSpec)
                        .of(operands.getFirst());
            }
        }
        return switch (call.getKind()) {
            case CAST, INTERVAL -> operands.size() == 2
                    ? TypedCall.cast(operands.get(0), CastTarget.of(operands.get(1), table.dialect()), pos)
                    : call;
            case CASE -> choice((SqlCase) call);
            case BETWEEN ->
                TypedCall.isUntypedLiteral(operands.get(0)) ? between(name, call) : function(name, call);
            case OVERLAPS -> call.getOperator().createCall(pos, operands.stream().map(this::withEnd).toList());
            case FILTER ->
                call.getOperator().createCall(pos, guarded(operands.get(0), condition(operands.get(1))),
                        condition(operands.get(1)));
            case SELECT -> withConditions((SqlSelect) call);
            case AND, OR, NOT, IS_TRUE, IS_NOT_TRUE, IS_FALSE, IS_NOT_FALSE -> withConditions(call);
            case IN, NOT_IN -> operands.get(1) instanceof SqlNodeList list && !isRow(operands.get(0)) && !list.isEmpty()
                    ? typed(name, pos, Stream.concat(Stream.of(operands.get(0)), list.stream()).toList())
                    : call;
            case TRIM -> typed(switch (((SqlLiteral) operands.get(0)).getValueAs(SqlTrimFunction.Flag.class)) {
                case BOTH -> "BTRIM";
                case LEADING -> "LTRIM";
                case TRAILING -> "RTRIM";
            }, pos, List.of(operands.get(2), operands.get(1)));
            case SNAPSHOT ->
                new SqlSnapshot(pos, operands.get(0), TypedCall.cast(operands.get(1), Column.Type.TIMESTAMP));
            default -> OF_CONDITIONS.contains(name)
                    ? withConditions(call)
                    : call.getOperator().equals(SqlStdOperatorTable.MINUS_DATE)
                            ? difference(call)
                            : function(name, call);
        };
    }

    /** Returns the call that a JDBC escape stands for, or null if Calcite must report that there is none. */
    private static @Nullable SqlCall lookUp(SqlJdbcFunctionCall escape, SqlCall call) {
        try {
            escape.createCall(call.getParserPosition(), call.getOperandList());
            return escape.getLookupCall();
        } catch (NullPointerException | IndexOutOfBoundsException | AssertionError _) {
            // Calcite has no other way to tell that the name or the number of operands is wrong.
            return null;
        }
    }

    private SqlNode function(String written, SqlCall call) {
        String name = NAMES.getOrDefault(written, written);
        SqlIdentifier identifier = call.getOperator() instanceof SqlFunction function
                ? function.getSqlIdentifier()
                : null;
        boolean comparesRows = !(call.getOperator() instanceof SqlFunction)
                && !(call.getOperator() instanceof SqlPosixRegexOperator)
                && call.getOperandList().stream().anyMatch(CallRewriter::isRow);
        if (comparesRows && table.find(name) != null && call.getOperator() instanceof SqlBinaryOperator
                && call.getOperandList().stream().anyMatch(SqlDynamicParam.class::isInstance)) {
            throw SqlState.DATATYPE_MISMATCH.failure("a parameter cannot stand for a row value; write one parameter"
                    + " for each field, as in (a, b) = (?, ?)");
        }
        if (table.find(name) == null || comparesRows || (identifier != null && !identifier.isSimple())) {
            return call;
        }
        return typed(name, call.getParserPosition(), positional(name, call).stream().map(CallRewriter::plain).toList());
    }

    private static boolean hasNamedArgument(SqlCall call) {
        return call.getOperandList().stream()
                .anyMatch(operand -> operand != null && operand.getKind() == SqlKind.ARGUMENT_ASSIGNMENT);
    }

    /** Calcite's own functions have no parameter names, and it does not check that. */
    private void rejectUnknownArgumentNames(SqlCall call) {
        if (!(call.getOperator() instanceof SqlFunction function) || !hasNamedArgument(call)) {
            return;
        }
        String name = function.getName();
        if (call.getFunctionQuantifier() != null || table.find(name.toUpperCase(Locale.ROOT)) == null) {
            throw SqlState.UNDEFINED_FUNCTION
                    .failure("there is no function " + name.toLowerCase(Locale.ROOT) + " with named parameters");
        }
    }

    /** Puts the arguments that are given by name in their places. */
    private List<SqlNode> positional(String name, SqlCall call) {
        if (!hasNamedArgument(call)) {
            return call.getOperandList();
        }
        List<String> names = table.parameterNames(name);
        SqlNode[] values = new SqlNode[names.size()];
        for (int i = 0; i < call.operandCount(); i++) {
            SqlNode value = call.operand(i);
            int position = i;
            if (value instanceof SqlCall named && named.getKind() == SqlKind.ARGUMENT_ASSIGNMENT) {
                position = names.indexOf(named.<SqlIdentifier>operand(1).getSimple());
                value = named.operand(0);
            }
            if (position < 0 || position >= values.length || values[position] != null) {
                throw SqlState.UNDEFINED_FUNCTION.failure(
                        "argument " + (i + 1) + " of " + name.toLowerCase(Locale.ROOT)
                                + (position < 0
                                        ? " has an unknown name"
                                        : position >= values.length
                                                ? " exceeds the number of parameters"
                                                : " sets a parameter that is"
                                                        + " already set")
                                + "; the valid parameter names are " + names);
            }
            values[position] = value;
        }
        return Arrays.stream(values)
                .map(value -> value == null ? SqlLiteral.createExactNumeric("0", call.getParserPosition()) : value)
                .toList();
    }

    private static SqlNode withConditions(SqlCall call) {
        return call.getOperandList().stream().noneMatch(CallRewriter::isUntyped)
                ? call
                : call.getOperator().createCall(call.getParserPosition(),
                        call.getOperandList().stream().map(CallRewriter::condition).toList());
    }

    private static SqlNode withConditions(SqlSelect select) {
        if (select.getWhere() != null) {
            select.setWhere(condition(select.getWhere()));
        }
        return select;
    }

    /** Makes a Boolean of a string literal, a NULL or a parameter. */
    private static SqlNode condition(SqlNode node) {
        return isUntyped(node) ? TypedCall.cast(node, Column.Type.BOOLEAN) : node;
    }

    private static boolean isUntyped(SqlNode node) {
        return TypedCall.isUntypedLiteral(node) || node instanceof SqlDynamicParam;
    }

    /** Keeps an aggregate's argument from being computed for the rows that its FILTER rejects, where it might fail. */
    private SqlNode guarded(SqlNode aggregate, SqlNode filter) {
        if (!(aggregate instanceof SqlCall call) || call.operandCount() != 1
                || !(call.operand(0) instanceof SqlCall argument)
                || !(argument.getOperator() instanceof TypedCall) || hasSubquery(filter)) {
            return aggregate;
        }
        SqlParserPos pos = argument.getParserPosition();
        return call.getOperator().createCall(call.getFunctionQuantifier(), call.getParserPosition(),
                typed("CASE", pos, List.of(filter, argument, SqlLiteral.createNull(pos))));
    }

    private static boolean hasSubquery(@Nullable SqlNode node) {
        return node instanceof SqlCall call
                ? call.isA(SqlKind.QUERY) || call.getOperandList().stream().anyMatch(CallRewriter::hasSubquery)
                : node instanceof SqlNodeList list && list.stream().anyMatch(CallRewriter::hasSubquery);
    }

    /** Compares a string literal or NULL with each bound in that bound's type. */
    private SqlNode between(String name, SqlCall call) {
        SqlParserPos pos = call.getParserPosition();
        if (name.endsWith(" SYMMETRIC") && hasSubquery(call)) {
            // A subquery cannot appear twice in the tree.
            return function(name, call);
        }
        SqlNode within = within(call, 1, 2);
        if (name.endsWith(" SYMMETRIC")) {
            within = SqlStdOperatorTable.OR.createCall(pos, within, within(call, 2, 1));
        }
        return name.startsWith("NOT") ? SqlStdOperatorTable.NOT.createCall(pos, within) : within;
    }

    private SqlNode within(SqlCall between, int low, int high) {
        SqlParserPos pos = between.getParserPosition();
        return SqlStdOperatorTable.AND.createCall(pos,
                typed(">=", pos, List.of(between.operand(0), between.operand(low))),
                typed("<=", pos, List.of(between.operand(0), between.operand(high))));
    }

    /** Replaces the length of a period with its end. */
    private SqlNode withEnd(SqlNode period) {
        if (period instanceof SqlCall row && isRow(row) && row.operandCount() == 2
                && TypedCall.isCastTo(row.operand(1), Column.Type.INTERVAL)) {
            return row.getOperator().createCall(row.getParserPosition(), row.operand(0),
                    typed("+", row.getParserPosition(), row.getOperandList()));
        }
        return period;
    }

    private static boolean isRow(@Nullable SqlNode operand) {
        return operand != null && operand.getKind() == SqlKind.ROW;
    }

    /** Replaces a unit of time with its name. */
    private static SqlNode plain(SqlNode operand) {
        return operand instanceof SqlIntervalQualifier unit
                ? SqlLiteral.createCharString(unitName(unit), operand.getParserPosition())
                : operand;
    }

    static String unitName(SqlIntervalQualifier unit) {
        String name = unit.timeFrameName == null ? unit.getStartUnit().name() : unit.timeFrameName;
        return name.toUpperCase(Locale.ROOT).replace("SQL_TSI_", "").replace("FRAC_SECOND", "NANOSECOND");
    }

    private SqlCall typed(String name, SqlParserPos pos, List<SqlNode> operands) {
        return new TypedCall(name, Objects.requireNonNull(table.find(name))).createCall(pos, operands);
    }

    /** Counts whole seconds in nanoseconds, as a BIGINT. */
    private SqlNode nanosecondsBetween(SqlNode from, SqlNode to, SqlParserPos pos) {
        SqlNode seconds = typed("TIMESTAMPDIFF", pos, List.of(SqlLiteral.createCharString("second", pos), from, to));
        return typed("*", pos, List.of(TypedCall.cast(seconds, Column.Type.BIGINT),
                SqlLiteral.createExactNumeric("1000000000", pos)));
    }

    private SqlNode choice(SqlCase choice) {
        List<SqlNode> operands = new ArrayList<>();
        for (int i = 0; i < choice.getWhenOperands().size(); i++) {
            operands.add(choice.getWhenOperands().get(i));
            operands.add(choice.getThenOperands().get(i));
        }
        operands.add(Objects.requireNonNullElse(choice.getElseOperand(), SqlLiteral.createNull(SqlParserPos.ZERO)));
        return typed("CASE", choice.getParserPosition(), operands);
    }

    /** Rewrites the standard's {@code (a - b) DAY}. With a unit of months it counts whole months. */
    private SqlNode difference(SqlCall call) {
        SqlParserPos pos = call.getParserPosition();
        if (call.<SqlIntervalQualifier>operand(2).isYearMonth()) {
            SqlNode months = typed("TIMESTAMPDIFF", pos,
                    List.of(SqlLiteral.createCharString("month", pos), call.operand(1), call.operand(0)));
            return TypedCall.cast(months,
                    new CastTarget(Column.Type.INTERVAL, -1, 0, false, List.of(TimeField.MONTH, TimeField.MONTH)), pos);
        }
        return typed("-", pos, List.of(TypedCall.cast(call.operand(0), Column.Type.TIMESTAMP), call.operand(1)));
    }

    /** Returns the number of whole units in {@code (a - b) DAY}. */
    private static SqlNode units(SqlCall difference) {
        return SqlStdOperatorTable.TIMESTAMP_DIFF.createCall(difference.getParserPosition(), difference.operand(2),
                difference.operand(1), difference.operand(0));
    }

    @Override
    public @Nullable SqlNode visit(SqlLiteral literal) {
        SqlParserPos pos = literal.getParserPosition();
        if (literal instanceof SqlIntervalLiteral) {
            SqlIntervalLiteral.IntervalValue value = literal.getValueAs(SqlIntervalLiteral.IntervalValue.class);
            SqlNode cast = TypedCall.cast(SqlLiteral.createCharString(value.getIntervalLiteral(), pos),
                    CastTarget.of(value.getIntervalQualifier(), table.dialect()), pos);
            return value.getSign() < 0 ? typed("-", pos, List.of(cast)) : cast;
        }
        if (literal instanceof SqlNumericLiteral number && !number.isExact() && table.dialect() == Dialect.POSTGRESQL) {
            return TypedCall.cast(SqlLiteral.createCharString(number.getValueAs(BigDecimal.class).toString(), pos),
                    Column.Type.DECIMAL);
        }
        return literal;
    }
}
