package io.nokv.sql.unnest;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.row.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlIntervalLiteral;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlUnknownLiteral;
import org.apache.calcite.sql.SqlUnnestOperator;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.jspecify.annotations.Nullable;

/** Rewrites calls of set-returning functions to calls that compute their sets, before validation. */
public final class SetFunctions {
    /** The functions with the names of their columns. One whose only column has no name of its own has an empty list. */
    private static final Map<String, List<String>> COLUMNS = columns();

    private SetFunctions() {}

    private static Map<String, List<String>> columns() {
        Map<String, List<String>> columns = new HashMap<>();
        for (String name : List.of("unnest", "generate_series", "generate_subscripts", "string_to_table",
                "regexp_split_to_table", "regexp_matches", "json_object_keys", "jsonb_object_keys",
                "jsonb_path_query", "pg_partition_ancestors")) {
            columns.put(name, List.of());
        }
        for (String type : List.of("json", "jsonb")) {
            for (String suffix : List.of("", "_text")) {
                columns.put(type + "_array_elements" + suffix, List.of("value"));
                columns.put(type + "_each" + suffix, List.of("key", "value"));
            }
        }
        columns.put("_pg_expandarray", List.of("x", "n"));
        columns.put("pg_get_keywords", List.of("word", "catcode", "catdesc"));
        columns.put("pg_options_to_table", List.of("option_name", "option_value"));
        columns.put("pg_available_extensions", List.of("name", "default_version", "comment"));
        return Map.copyOf(columns);
    }

    /** Returns the name of the scalar function that computes a function's only set. */
    public static String setOf(String function) {
        return function + " set";
    }

    /** Returns the name of the scalar function that computes the set for one of a function's columns. */
    public static String setOf(String function, String column) {
        return function + " " + column;
    }

    /**
     * Returns the replacement of a call, or null if it is neither a set-returning function nor a FROM item with one.
     *
     * @param declared the types that the client declared for the first parameters
     */
    public static @Nullable SqlNode rewrite(SqlCall call, List<Column.Type> declared) {
        return switch (call.getKind()) {
            case AS -> table(call.operand(0), call.getOperandList().subList(1, call.operandCount()), declared);
            case UNNEST, COLLECTION_TABLE -> table(call, List.of(), declared);
            case DOT -> field(call.operand(0), call.operand(1).toString());
            case OTHER_FUNCTION -> inExpression(call);
            default -> null;
        };
    }

    private static String functionName(SqlNode call) {
        return call.getKind() == SqlKind.UNNEST || Trees.name(call).equals("nokv_unnest") ? "unnest" : Trees.name(call);
    }

    private static @Nullable SqlNode inExpression(SqlCall call) {
        String name = functionName(call);
        List<String> columns = COLUMNS.get(name);
        if (columns == null || !(call.getOperator() instanceof SqlFunction function) || function instanceof SetElement
                || function.getFunctionType().isTableFunction()) {
            return null;
        }
        if (columns.size() > 1 && !name.equals("_pg_expandarray")) {
            throw SqlState.NOT_SUPPORTED
                    .failure(
                            name + " returns several columns, so it cannot be used as a single value; call it in FROM");
        }
        return new SetElement(name).createCall(call.getParserPosition(), set(call, 0));
    }

    /** Rewrites {@code (function(...)).column}. A call of _pg_expandarray itself evaluates to its column x. */
    private static @Nullable SqlNode field(SqlNode row, String column) {
        if (row instanceof SqlIdentifier && column.equals("x")) {
            return row;
        }
        List<String> columns = COLUMNS.getOrDefault(functionName(row), List.of());
        return columns.size() > 1 && columns.contains(column)
                ? new SetElement(column).createCall(row.getParserPosition(),
                        set((SqlCall) row, columns.indexOf(column)))
                : null;
    }

    private static SqlNode set(SqlCall call, int column) {
        String name = functionName(call);
        List<String> columns = COLUMNS.getOrDefault(name, List.of());
        return Trees.call(columns.size() > 1 ? setOf(name, columns.get(column)) : setOf(name), call.getParserPosition(),
                column == 0 ? call.getOperandList() : call.getOperandList().stream().map(Trees::copy).toList());
    }

    /** Returns the call of a set-returning function that a FROM item without its alias consists of, or null. */
    static @Nullable SqlCall functionOf(SqlNode item, List<Column.Type> declared) {
        return switch (item.getKind()) {
            case LATERAL -> functionOf(((SqlCall) item).operand(0), declared);
            case UNNEST -> (SqlCall) item;
            // The table function GENERATE_SERIES takes integers, and arguments by name.
            case COLLECTION_TABLE -> ((SqlCall) item).operand(0) instanceof SqlCall call
                    && COLUMNS.containsKey(functionName(call))
                    && (!functionName(call).equals("generate_series")
                            || !isWholeSeries(call.getOperandList(), declared))
                                    ? call
                                    : null;
            default -> null;
        };
    }

    /** Whether the text and the declared types of the arguments show that the series has whole numbers. Otherwise their types decide. */
    private static boolean isWholeSeries(List<SqlNode> arguments, List<Column.Type> declared) {
        for (int i = 0; i < arguments.size(); i++) {
            SqlNode argument = arguments.get(i);
            if (argument.getKind() == SqlKind.ARGUMENT_ASSIGNMENT) {
                return true;
            }
            boolean computed = !(argument instanceof SqlLiteral || argument instanceof SqlDynamicParam);
            if (isFractionOrTime(argument, arguments, declared) || (computed && i != 1)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isFractionOrTime(SqlNode argument, List<SqlNode> arguments, List<Column.Type> declared) {
        return switch (argument) {
            case SqlDynamicParam parameter -> switch (typeOf(parameter, declared)) {
                case DECIMAL, DOUBLE, REAL, INTERVAL -> true;
                // With a whole number as the step, or without a step, a time stands for its milliseconds.
                case TIMESTAMP, LOCAL_TIMESTAMP, DATE -> arguments.size() == 3
                        && arguments.getLast() instanceof SqlDynamicParam step
                        && typeOf(step, declared) == Column.Type.NULL;
                default -> false;
            };
            case SqlNumericLiteral number -> !number.isInteger();
            case SqlCharStringLiteral text -> !text.getValueAs(String.class).matches("[\\s+\\-\\d]*")
                    || text.getValueAs(String.class).lastIndexOf('-') > 0;
            case SqlIntervalLiteral _,SqlUnknownLiteral _ -> true;
            case SqlCall cast when cast.getKind() == SqlKind.CAST ->
                cast.operand(1).toString().toUpperCase(Locale.ROOT).matches(".*(INTERVAL|TIME|DATE|DECIMAL|SECOND).*");
            default -> false;
        };
    }

    private static Column.Type typeOf(SqlDynamicParam parameter, List<Column.Type> declared) {
        return parameter.getIndex() < declared.size() ? declared.get(parameter.getIndex()) : Column.Type.NULL;
    }

    /** Returns the names of a function's columns, or nothing if it has no named ones. */
    public static List<String> columnsOf(SqlCall function) {
        return COLUMNS.getOrDefault(functionName(function), List.of());
    }

    /** @param alias the name of the table and those of its first columns, or nothing */
    private static @Nullable SqlNode table(SqlNode item, List<SqlNode> alias, List<Column.Type> declared) {
        SqlCall function = functionOf(item, declared);
        if (function == null) {
            return null;
        }
        SqlParserPos position = function.getParserPosition().withQuoting(false);
        String name = functionName(function);
        String table = alias.isEmpty() ? name : ((SqlIdentifier) alias.getFirst()).getSimple();
        List<SqlNode> sets = new ArrayList<>();
        List<String> columns = new ArrayList<>(columnsOf(function));
        if (name.equals("unnest")) {
            for (SqlNode array : function.getOperandList()) {
                sets.add(Trees.call(setOf(name), position, List.of(array)));
                columns.add(function.operandCount() == 1 ? table : sets.size() == 1 ? name : name + sets.size());
            }
        } else {
            if (columns.isEmpty()) {
                columns.add(table);
            }
            for (int i = 0; i < columns.size(); i++) {
                sets.add(set(function, i));
            }
        }
        boolean numbered = function.getOperator() instanceof SqlUnnestOperator unnest && unnest.withOrdinality;
        if (numbered) {
            columns.add("ordinality");
        }
        SqlNode rows = SqlStdOperatorTable.COLLECTION_TABLE.createCall(position,
                (numbered ? Unnest.WITH_ORDINALITY : Unnest.PLAIN).createCall(position, sets));
        List<SqlNode> operands = new ArrayList<>(alias.isEmpty() ? List.of(new SqlIdentifier(table, position)) : alias);
        while (operands.size() <= columns.size()) {
            operands.add(new SqlIdentifier(columns.get(operands.size() - 1), position));
        }
        operands.addFirst(SqlStdOperatorTable.LATERAL.createCall(position, rows));
        return SqlStdOperatorTable.AS.createCall(position, operands);
    }
}
