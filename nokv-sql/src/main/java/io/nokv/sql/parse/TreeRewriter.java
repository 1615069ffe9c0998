package io.nokv.sql.parse;

import io.nokv.sql.api.Column;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.composite.ArrayExpressions;
import io.nokv.sql.composite.RangeTests;
import io.nokv.sql.dataset.VersionFunctions;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.pgcatalog.CatalogFunctions;
import io.nokv.sql.row.NullTests;
import io.nokv.sql.row.RowPredicates;
import io.nokv.sql.row.Trees;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.IntervalModifier;
import io.nokv.sql.typing.Assignments;
import io.nokv.sql.typing.EnumCast;
import io.nokv.sql.typing.TypedCall;
import io.nokv.sql.unnest.ScalarAliases;
import io.nokv.sql.unnest.SetElement;
import io.nokv.sql.unnest.SetFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.sql.SqlAbstractDateTimeLiteral;
import org.apache.calcite.sql.SqlBasicTypeNameSpec;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDataTypeSpec;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlLiteral;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlTypeNameSpec;
import org.apache.calcite.sql.SqlUnknownLiteral;
import org.apache.calcite.sql.SqlUnresolvedFunction;
import org.apache.calcite.sql.SqlUserDefinedTypeNameSpec;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWith;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.util.SqlShuttle;
import org.apache.calcite.util.NlsString;

/**
 * Makes a parsed tree ready for the validator: calls of table functions get all their parameters in order,
 * subqueries that group may name outer columns ({@link OuterColumns}), long chains of AND, OR
 * and UNION become balanced trees.
 */
final class TreeRewriter extends SqlShuttle {
    private static final int MAX_TREE_DEPTH = 450;
    private static final Set<String> VERSIONS = Set.of("snapshot", "version", "from_version", "to_version", "cursor");
    /** The parameters that also take a label or a time. */
    private static final Set<String> NAMED_VERSIONS = Set.of("snapshot", "version", "from_version", "to_version",
            "read_version");
    private static final Set<SqlOperator> ASSOCIATIVE = Set.of(SqlStdOperatorTable.AND, SqlStdOperatorTable.OR,
            SqlStdOperatorTable.UNION, SqlStdOperatorTable.UNION_ALL);
    private final List<Function<SqlCall, SqlNode>> compositeValues;
    private final RelationResolver relations;
    private SqlNode root;

    /** @param declared the types that the client declared for the first parameters */
    TreeRewriter(List<Column.Type> declared, RelationResolver relations) {
        this.relations = relations;
        compositeValues = List.of(call -> SetFunctions.rewrite(call, declared), ArrayExpressions::rewrite,
                RowPredicates::rewrite, NullTests::counted, RangeTests::rewrite);
    }

    /** 54001 when the tree is too deep. */
    SqlNode rewrite(SqlNode tree) {
        root = tree;
        SqlNode rewritten = tree.accept(this);
        requireDepth(rewritten, 0);
        return rewritten;
    }

    @Override
    public SqlNode visit(SqlCall written) {
        ScalarAliases.resolve(written, NamespaceTable::isColumn, relations::hasColumn);
        WrappedRows.unwrapIfSeveralColumns(written);
        SqlCall parsed = CommaJoins.flattened(OutputNames.resolved(written));
        SqlNode recursive = RecursiveQuery.rewritten(parsed, this);
        if (recursive != null) {
            return recursive;
        }
        for (Function<SqlCall, SqlNode> rewriting : compositeValues) {
            SqlNode replacement = rewriting.apply(parsed);
            if (replacement != null) {
                return replacement.accept(this);
            }
        }
        SqlCall call = Percentiles.withoutGroup(RowChoice.marked(ZonedTimes.directed(parsed)));
        if (isAssociative(call)) {
            return balanced(call);
        }
        if (call.getOperator() instanceof SqlFunction function && !(function instanceof SetElement)) {
            FunctionOperator ours = FunctionOperator.find(function.getName());
            if (ours != null) {
                return withAllParameters(ours, call);
            }
        }
        SqlNode copy = super.visit(call);
        if (copy.getKind() == SqlKind.AS) {
            return namedFunction((SqlCall) copy);
        }
        SubqueryValues.wrap(copy);
        if (copy instanceof SqlSelect select) {
            OuterColumns.hide(select);
            DerivedColumns.name(select);
            NestedLaterals.wrap(select);
            if (select.getHaving() != null && select.getHaving().isA(SqlKind.QUERY)) {
                // The validator takes the type of the row for that of its value.
                select.setHaving(SqlStdOperatorTable.IS_TRUE.createCall(SqlParserPos.ZERO, select.getHaving()));
            }
        }
        if (copy instanceof SqlWith with) {
            DerivedColumns.name(with);
        }
        return copy;
    }

    /** As in PostgreSQL, the alias of a function in FROM also names its only column. Returns any other AS unchanged. */
    private SqlNode namedFunction(SqlCall as) {
        boolean lateral = as.operand(0).getKind() == SqlKind.LATERAL;
        SqlNode source = lateral ? as.<SqlCall>operand(0).operand(0) : as.operand(0);
        if (!(source instanceof SqlCall table) || table.getKind() != SqlKind.COLLECTION_TABLE
                || !(table.operand(0) instanceof SqlCall function)) {
            return as;
        }
        if (as.operandCount() == 2 && function.getOperator() instanceof FunctionOperator ours
                && ours.function() == TableFunction.GENERATE_SERIES) {
            // Release 0.2.0 kept the function's name after LATERAL, and statements may rely on that.
            return lateral && OutputNames.mentions(root, "generate_series")
                    ? as
                    : SqlStdOperatorTable.AS.createCall(as.getParserPosition(), as.operand(0), as.operand(1),
                            as.operand(1));
        }
        String name = function.getOperator().getName();
        boolean scalar = name.equalsIgnoreCase(FunctionOperator.INODE_OF.getName())
                || name.equalsIgnoreCase(FunctionOperator.PATH_OF.getName())
                || (function.getOperator() instanceof SqlUnresolvedFunction
                        && CatalogFunctions.withBuiltins(Dialect.NOKV).find(name) != null);
        return scalar ? oneRow(as, function, lateral) : as;
    }

    /** As in PostgreSQL, a scalar function in FROM is one row, whose column has the name of the table unless it is given one. */
    private static SqlNode oneRow(SqlCall as, SqlCall function, boolean lateral) {
        SqlParserPos pos = as.getParserPosition();
        SqlNode value = new SqlUnresolvedFunction(new SqlIdentifier(function.getOperator().getName(), pos), null, null,
                null, null,
                SqlFunctionCategory.USER_DEFINED_FUNCTION).createCall(pos, function.getOperandList());
        SqlNode row = SqlStdOperatorTable.VALUES.createCall(pos, SqlStdOperatorTable.ROW.createCall(pos, value));
        return SqlStdOperatorTable.AS.createCall(pos, lateral ? SqlStdOperatorTable.LATERAL.createCall(pos, row) : row,
                as.operand(1), as.getOperandList().getLast());
    }

    @Override
    public SqlNode visit(SqlLiteral literal) {
        return switch (literal) {
            // U&'...' comes with a character set of its own; here all text is of one.
            case SqlCharStringLiteral text when text.getValueAs(NlsString.class).getCharset() != null ->
                SqlLiteral.createCharString(text.getValueAs(String.class), literal.getParserPosition());
            case SqlUnknownLiteral time -> time(time, time.tag, time.getValue());
            case SqlAbstractDateTimeLiteral escape ->
                time(escape, escape.getTypeName().name(), escape.toFormattedString());
            default -> literal;
        };
    }

    /** Replaces a typed literal with a cast of its text. */
    private static SqlNode time(SqlLiteral literal, String type, String text) {
        SqlParserPos pos = literal.getParserPosition();
        SqlTypeNameSpec spec = switch (type) {
            case "TIMESTAMP", "DATETIME" -> new SqlBasicTypeNameSpec(SqlTypeName.TIMESTAMP, pos);
            case "TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH LOCAL TIME ZONE" ->
                new SqlBasicTypeNameSpec(SqlTypeName.TIMESTAMP_TZ, pos);
            default -> new SqlUserDefinedTypeNameSpec(type, pos);
        };
        return SqlStdOperatorTable.CAST.createCall(pos, SqlLiteral.createCharString(text, pos),
                new SqlDataTypeSpec(spec, pos));
    }

    /** Returns a cast to a planner type, whose TIMESTAMP is an instant in every dialect. */
    static SqlNode cast(SqlNode value, SqlTypeName planned, int precision) {
        SqlTypeName type = planned == SqlTypeName.TIMESTAMP ? SqlTypeName.TIMESTAMP_TZ : planned;
        SqlParserPos pos = value.getParserPosition();
        SqlBasicTypeNameSpec name = precision > 0
                ? new SqlBasicTypeNameSpec(type, precision, pos)
                : new SqlBasicTypeNameSpec(type, pos);
        return SqlStdOperatorTable.CAST.createCall(pos, value, new SqlDataTypeSpec(name, pos));
    }

    /** Returns the conversion of a value that is assigned to a column. */
    static SqlNode cast(SqlNode value, TableColumn column) {
        if (column.enumType() != null) {
            return new EnumCast(column.enumType(), false).of(value);
        }
        if (column.hasIntervalFields()) {
            return Assignments.toInterval(value, IntervalModifier.unpack(column.modifier()));
        }
        boolean isUsersText = column.type() == SqlTypeName.VARCHAR && column.reader() == null;
        if (isUsersText && (value instanceof SqlCall || value instanceof SqlIdentifier)) {
            return cast(Trees.call(Assignments.UNPADDED, value.getParserPosition(), List.of(value)), column.type(), 0);
        }
        return column.type() == SqlTypeName.OTHER ? TypedCall.cast(value, column.id()) : cast(value, column.type(), 0);
    }

    private static boolean isAssociative(SqlCall call) {
        return ASSOCIATIVE.contains(call.getOperator());
    }

    private SqlNode balanced(SqlCall call) {
        List<SqlNode> terms = new ArrayList<>();
        collect(call, call.getOperator(), terms);
        List<SqlNode> rewritten = new ArrayList<>(terms.size());
        for (SqlNode term : terms) {
            rewritten.add(term.accept(this));
        }
        return balanced(call, rewritten);
    }

    private static SqlNode balanced(SqlCall like, List<SqlNode> terms) {
        if (terms.size() == 1) {
            return terms.getFirst();
        }
        int middle = terms.size() / 2;
        return like.getOperator().createCall(like.getParserPosition(), balanced(like, terms.subList(0, middle)),
                balanced(like, terms.subList(middle, terms.size())));
    }

    /** The chain leans to the left and may be long: no recursion on it. */
    private static void collect(SqlCall call, SqlOperator operator, List<SqlNode> terms) {
        List<SqlNode> reversed = new ArrayList<>();
        SqlNode node = call;
        while (node instanceof SqlCall next && next.getOperator() == operator) {
            List<SqlNode> operands = next.getOperandList();
            for (int i = operands.size() - 1; i > 0; i--) {
                reversed.add(operands.get(i));
            }
            node = operands.getFirst();
        }
        terms.add(node);
        terms.addAll(reversed.reversed());
    }

    private SqlNode withAllParameters(FunctionOperator operator, SqlCall call) {
        TableFunction function = operator.function();
        List<TableFunction.Parameter> parameters = function.parameters();
        SqlNode[] values = new SqlNode[parameters.size()];
        List<SqlNode> positional = new ArrayList<>();
        for (SqlNode operand : call.getOperandList()) {
            if (operand.getKind() == SqlKind.ARGUMENT_ASSIGNMENT) {
                SqlCall assignment = (SqlCall) operand;
                String name = ((SqlIdentifier) assignment.operand(1)).getSimple().toLowerCase(Locale.ROOT);
                set(function, values, name, assignment.<SqlNode>operand(0).accept(this), operand);
            } else {
                positional.add(operand.accept(this));
            }
        }
        if (!positional.isEmpty()) {
            List<String> shape = shape(function, positional.size(), call);
            for (int i = 0; i < positional.size(); i++) {
                set(function, values, shape.get(i), positional.get(i), call);
            }
        }
        requireShape(function, values, call);
        // The path or mount selects among snapshots with the same label.
        SqlNode first = Stream.of(values).limit(2).filter(value -> value != null).findFirst().orElse(null);
        SqlNode second = function == TableFunction.TREE_DIFF ? values[1] : first;
        for (int i = 0; i < values.length; i++) {
            SqlTypeName type = parameters.get(i).type();
            String name = parameters.get(i).name();
            boolean isOptionalVersion = VERSIONS.contains(name) && function.optional().contains(name);
            if (values[i] == null || (isOptionalVersion && SqlUtil.isNullLiteral(values[i], true))) {
                values[i] = cast(SqlLiteral.createNull(call.getParserPosition()), type, 0);
                continue;
            }
            // A polling loop binds NULL as the cursor of its first call.
            boolean computed = !(values[i] instanceof SqlLiteral)
                    && !(name.equals("cursor") && isParameter(values[i]));
            if (NAMED_VERSIONS.contains(name)) {
                SqlNode given = name.equals("to_version") ? second : first;
                SqlNode place = function.startsWithPlace() && given != null ? asPlace(given) : null;
                values[i] = Trees.call(VersionFunctions.VERSION, values[i].getParserPosition(),
                        place == null ? List.of(values[i]) : List.of(values[i], Trees.copy(place)));
            } else if (name.equals("ttl")) {
                values[i] = Trees.call(VersionFunctions.SECONDS, values[i].getParserPosition(), List.of(values[i]));
            } else if (values[i] instanceof SqlDynamicParam) {
                values[i] = cast(values[i], type, 0);
            }
            if (computed && isOptionalVersion) {
                // An omitted argument is NULL too, and selects the latest version.
                SqlParserPos pos = values[i].getParserPosition();
                values[i] = FunctionOperator.REQUIRED.createCall(pos, values[i],
                        SqlLiteral.createCharString(name + " of " + function.name(), pos));
            }
        }
        if (function == TableFunction.GENERATE_SERIES && positional.size() < 3) {
            // As in PostgreSQL, a positional step of NULL is not the default, and gives no rows.
            SqlParserPos pos = call.getParserPosition();
            values[2] = Trees.call("COALESCE", pos, List.of(values[2], SqlLiteral.createExactNumeric("1", pos)));
        }
        return operator.createCall(call.getParserPosition(), values);
    }

    /** Returns an argument as the place of a label. A NULL becomes the empty text, because it must not make the version NULL. */
    private static SqlNode asPlace(SqlNode argument) {
        SqlParserPos pos = argument.getParserPosition();
        return argument instanceof SqlCharStringLiteral || argument instanceof SqlDynamicParam
                ? argument
                : Trees.call("COALESCE", pos,
                        List.of(cast(argument, SqlTypeName.VARCHAR, 0), SqlLiteral.createCharString("", pos)));
    }

    private static boolean isParameter(SqlNode node) {
        return node instanceof SqlDynamicParam
                || (node instanceof SqlCall cast && cast.getKind() == SqlKind.CAST && isParameter(cast.operand(0)));
    }

    private static List<String> shape(TableFunction function, int count, SqlCall call) {
        List<String> longest = null;
        for (List<String> shape : function.shapes()) {
            if (shape.size() == count) {
                return shape;
            }
            if (count < shape.size() && function.optional().containsAll(shape.subList(count, shape.size()))) {
                longest = shape;
            }
        }
        if (longest == null) {
            throw wrongArguments(function, call);
        }
        return longest;
    }

    private static void set(TableFunction function, SqlNode[] values, String name, SqlNode value, SqlNode where) {
        for (int i = 0; i < values.length; i++) {
            if (function.parameters().get(i).name().equals(name)) {
                if (values[i] != null) {
                    throw SqlState.UNDEFINED_FUNCTION.failure("argument " + name + " of " + function.name()
                            + " is given twice", where);
                }
                values[i] = value;
                return;
            }
        }
        throw SqlState.UNDEFINED_FUNCTION
                .failure(function.name() + " has no argument " + name + "; expected " + function.signature(), where);
    }

    /** Exactly one shape must be complete, and nothing given that is neither in it nor optional. */
    private static void requireShape(TableFunction function, SqlNode[] values, SqlCall call) {
        for (List<String> shape : function.shapes()) {
            boolean complete = true;
            for (int i = 0; i < values.length; i++) {
                String name = function.parameters().get(i).name();
                boolean optional = function.optional().contains(name);
                complete &= optional || (values[i] != null) == shape.contains(name);
            }
            if (complete) {
                return;
            }
        }
        throw wrongArguments(function, call);
    }

    private static RuntimeException wrongArguments(TableFunction function, SqlCall call) {
        return SqlState.UNDEFINED_FUNCTION
                .failure("invalid function arguments; expected " + function.signature(), call);
    }

    private static void requireDepth(SqlNode node, int depth) {
        if (depth > MAX_TREE_DEPTH) {
            throw SqlState.STATEMENT_TOO_COMPLEX.failure("the statement is nested more than " + MAX_TREE_DEPTH
                    + " levels deep", node);
        }
        if (node instanceof SqlCall call) {
            for (SqlNode operand : call.getOperandList()) {
                if (operand != null) {
                    requireDepth(operand, depth + 1);
                }
            }
        } else if (node instanceof SqlNodeList list) {
            for (SqlNode item : list) {
                if (item != null) {
                    requireDepth(item, depth + 1);
                }
            }
        }
    }
}
