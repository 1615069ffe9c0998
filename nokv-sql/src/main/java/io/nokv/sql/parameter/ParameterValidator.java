package io.nokv.sql.parameter;

import io.nokv.sql.api.Column;
import io.nokv.sql.row.Trees;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.TypedCall;
import io.nokv.sql.typing.TypedValidator;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNodeList;
import org.apache.calcite.sql.SqlOperatorTable;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWindow;
import org.apache.calcite.sql.SqlWithItem;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.util.SqlBasicVisitor;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorCatalogReader;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.jspecify.annotations.Nullable;

/**
 * A validator that types every parameter. Scalar calls type their own operands. This class supplies the declared types to
 * them, and covers select lists, VALUES, set operations and the arguments of aggregates.
 */
public abstract class ParameterValidator extends TypedValidator {
    private final ParameterTypes parameters;
    /** The types that the surroundings suggest for parameters without a declared one. */
    private final IdentityHashMap<SqlNode, RelDataType> hints = new IdentityHashMap<>();
    /** The first other operand of the set operation that a query belongs to. */
    private final IdentityHashMap<SqlNode, SqlNode> siblings = new IdentityHashMap<>();
    private final List<SqlDynamicParam> occurrences = new ArrayList<>();

    protected ParameterValidator(SqlOperatorTable operators, SqlValidatorCatalogReader catalog,
            RelDataTypeFactory types,
            SqlValidator.Config config, Function<Dialect, FunctionTable> functions, List<Column.Type> declared) {
        super(operators, catalog, types, config, functions);
        this.parameters = new ParameterTypes(types, declared);
    }

    /** Returns the types of the parameters. They are final once the statement has been validated. */
    public ParameterTypes parameters() {
        return parameters;
    }

    @Override
    public SqlNode validate(SqlNode statement) {
        SqlNode validated = super.validate(statement);
        validated.accept(new SqlBasicVisitor<@Nullable Void>() {
            @Override
            public @Nullable Void visit(SqlDynamicParam parameter) {
                occurrences.add(parameter);
                return null;
            }
        });
        for (SqlDynamicParam parameter : occurrences) {
            RelDataType type = typeOf(parameter);
            if (type == null) {
                assign(parameter, unknownType);
            } else {
                // Calcite types some parameters itself, such as those of LIMIT.
                parameters.use(parameter, type);
            }
        }
        return validated;
    }

    private @Nullable RelDataType typeOf(SqlDynamicParam parameter) {
        return getValidatedNodeTypeIfKnown(parameter);
    }

    @Override
    protected @Nullable RelDataType declaredType(SqlDynamicParam parameter) {
        RelDataType known = parameters.known(parameter.getIndex());
        return known != null ? known : hints.get(parameter);
    }

    @Override
    public RelDataType deriveType(SqlValidatorScope scope, SqlNode node) {
        if (!(node instanceof SqlCall call && call.getOperator() instanceof TypedCall)
                || getValidatedNodeTypeIfKnown(node) != null) {
            return super.deriveType(scope, node);
        }
        if (Trees.name(call).startsWith("cast as varbinary") && call.operand(0) instanceof SqlDynamicParam parameter
                && isText(parameters.known(parameter.getIndex()))) {
            // A bound text stands for its UTF-8, whereas the cast would interpret backslashes.
            setValidatedNodeType(parameter, nullable(type(Column.Type.VARBINARY)));
        }
        RelDataType type = super.deriveType(scope, node);
        for (SqlNode operand : call.getOperandList()) {
            if (operand instanceof SqlDynamicParam parameter && typeOf(parameter) != null) {
                parameters.use(parameter, getValidatedNodeType(parameter));
            }
        }
        return type;
    }

    @Override
    protected void inferUnknownTypes(RelDataType inferred, SqlValidatorScope scope, SqlNode node) {
        if (node instanceof SqlDynamicParam parameter) {
            if (typeOf(parameter) == null) {
                assign(parameter, inferred);
            }
            return;
        }
        if (node instanceof SqlCall call && !(call.getOperator() instanceof TypedCall) && !call.isA(SqlKind.QUERY)) {
            if (call.isA(Set.of(SqlKind.IS_NULL, SqlKind.IS_NOT_NULL))
                    && call.operand(0) instanceof SqlDynamicParam tested) {
                parameters.ignore(tested);
                assign(tested, unknownType);
            } else if (call instanceof SqlWindow window) {
                frames().validate(resolveWindow(window, scope), scope);
            } else if (call.getOperator().isAggregator() || call.getKind() == SqlKind.FILTER) {
                hintArguments(call, scope);
            } else if (call.isA(Set.of(SqlKind.IN, SqlKind.NOT_IN, SqlKind.SOME, SqlKind.ALL))
                    && call.operand(1).isA(SqlKind.QUERY)) {
                hintCompared(call.operand(0), deriveType(scope, call.operand(1)));
            }
        }
        super.inferUnknownTypes(inferred, scope, node);
    }

    /** Types a parameter outside a scalar call. A declared type replaces the expected one only if it is a wider one. */
    private void assign(SqlDynamicParam parameter, RelDataType expected) {
        RelDataType declared = declaredType(parameter);
        Column.Type wanted = expected.equals(unknownType) ? null : NamedType.idOf(expected);
        Column.Type given = declared == null ? null : NamedType.idOf(declared);
        RelDataType type;
        if (wanted == null || wanted == Column.Type.NULL) {
            type = declared == null ? type(Column.Type.VARCHAR) : declared;
        } else {
            type = declared != null && given != null && Coercions.isImplicit(wanted, given) ? declared : type(wanted);
        }
        setValidatedNodeType(parameter, nullable(type));
        parameters.use(parameter, type);
    }

    private void hintCompared(SqlNode left, RelDataType row) {
        List<SqlNode> fields = left.getKind() == SqlKind.ROW ? ((SqlCall) left).getOperandList() : List.of(left);
        for (int i = 0; i < Math.min(fields.size(), row.getFieldCount()); i++) {
            if (fields.get(i) instanceof SqlDynamicParam parameter && typeOf(parameter) == null) {
                assign(parameter, row.getFieldList().get(i).getType());
            }
        }
    }

    private void hintArguments(SqlCall call, SqlValidatorScope scope) {
        String name = Trees.name(call);
        for (int i = 0; i < call.operandCount(); i++) {
            SqlNode argument = call.operand(i);
            if (!isOpen(argument)) {
                continue;
            }
            Column.Type expected = switch (name.replace(" desc", "")) {
                case "sum", "avg", "stddev", "stddev_pop", "stddev_samp", "variance", "var_pop", "var_samp" ->
                    Column.Type.DECIMAL;
                case "percentile_cont", "percentile_disc" -> Column.Type.DOUBLE;
                case "bool_and", "bool_or", "every", "filter" -> Column.Type.BOOLEAN;
                case "bit_and", "bit_or", "bit_xor" -> Column.Type.BIGINT;
                case "ntile" -> Column.Type.INTEGER;
                case "lag", "lead", "nth_value" -> i == 1
                        ? Column.Type.INTEGER
                        : i == 2 ? NamedType.idOf(deriveType(scope, call.operand(0))) : null;
                default -> null;
            };
            if (expected != null) {
                hint(argument, type(expected));
            }
            if (argument instanceof SqlDynamicParam parameter) {
                boolean text = isText(declaredType(parameter));
                assign(parameter,
                        expected != null && (text || (i > 0 && !name.equals("filter"))) ? type(expected) : unknownType);
            }
        }
    }

    /** Returns the operands from which a conditional expression takes its value, or an empty list for any other node. */
    private static List<SqlNode> results(SqlNode node) {
        List<SqlNode> operands = node instanceof SqlCall call ? call.getOperandList() : List.of();
        return switch (Trees.name(node)) {
            case "case" -> IntStream.range(0, operands.size()).filter(i -> i % 2 == 1 || i == operands.size() - 1)
                    .mapToObj(operands::get).toList();
            case "coalesce", "nullif", "greatest", "least" -> operands;
            default -> List.of();
        };
    }

    /** Returns whether the value of a node always comes from an untyped parameter, or is NULL. */
    private boolean isOpen(SqlNode node) {
        if (node instanceof SqlDynamicParam parameter) {
            return typeOf(parameter) == null;
        }
        List<SqlNode> results = results(node);
        return !results.isEmpty()
                && results.stream().allMatch(each -> SqlUtil.isNullLiteral(each, false) || (isOpen(each)
                        && !(each instanceof SqlDynamicParam nested && parameters.known(nested.getIndex()) != null)));
    }

    private void hint(SqlNode node, RelDataType type) {
        if (node instanceof SqlDynamicParam) {
            hints.put(node, type);
        }
        results(node).forEach(result -> hint(result, type));
    }

    @Override
    protected void validateValues(SqlCall values, RelDataType target, SqlValidatorScope scope) {
        List<SqlCall> rows = values.getOperandList().stream().filter(row -> row.getKind() == SqlKind.ROW)
                .map(SqlCall.class::cast).toList();
        int width = rows.stream().mapToInt(SqlCall::operandCount).min().orElse(0);
        for (int i = 0; i < width; i++) {
            int column = i;
            List<SqlNode> cells = rows.stream().<SqlNode>map(row -> row.operand(column)).toList();
            if (cells.stream().anyMatch(cell -> cell instanceof SqlDynamicParam)) {
                List<Operand> operands = cells.stream().map(cell -> operand(scope, cell)).toList();
                RelDataType common = new Resolver(typeFactory, true).comparisonType(operands);
                for (SqlNode cell : cells) {
                    if (cell instanceof SqlDynamicParam parameter && typeOf(parameter) == null) {
                        assign(parameter, common == null ? unknownType : common);
                    }
                }
            }
        }
        super.validateValues(values, target, scope);
    }

    @Override
    protected @Nullable SqlNode performUnconditionalRewrites(@Nullable SqlNode node, boolean underFrom) {
        SqlNode rewritten = super.performUnconditionalRewrites(node, underFrom);
        if (rewritten instanceof SqlCall operation && operation.isA(SqlKind.SET_QUERY)
                && operation.operandCount() == 2) {
            List<SqlNode> queries = operandsOf(operation).toList();
            queries.forEach(query -> siblings.put(query, queries.getFirst()));
            siblings.put(queries.getFirst(), queries.get(1));
        } else if (rewritten instanceof SqlWithItem item && item.recursive.booleanValue()
                && item.query.isA(SqlKind.SET_QUERY)) {
            // The recursive part takes its types from the first one.
            siblings.remove(operandsOf(item.query).findFirst().orElseThrow());
        }
        return rewritten;
    }

    private static Stream<SqlNode> operandsOf(SqlNode query) {
        return query.isA(SqlKind.SET_QUERY)
                ? ((SqlCall) query).getOperandList().stream().flatMap(ParameterValidator::operandsOf)
                : Stream.of(query);
    }

    /** Keeps the frame of a window that is based on another, as in {@code OVER (w ROWS 1 PRECEDING)}. Calcite would drop it. */
    @Override
    public SqlWindow resolveWindow(SqlNode windowOrName, SqlValidatorScope scope) {
        SqlWindow resolved = super.resolveWindow(windowOrName, scope);
        SqlWindow written = written(windowOrName, scope);
        resolved.setLowerBound(written.getLowerBound());
        resolved.setUpperBound(written.getUpperBound());
        return resolved;
    }

    private SqlWindow written(SqlNode windowOrName, SqlValidatorScope scope) {
        return windowOrName instanceof SqlIdentifier name ? getWindowByName(name, scope) : (SqlWindow) windowOrName;
    }

    @Override
    public void validateWindow(SqlNode windowOrName, SqlValidatorScope scope, @Nullable SqlCall call,
            @Nullable SqlNodeList groupOrder) {
        SqlWindow resolved = resolveWindow(windowOrName, scope);
        WindowFrames.withOrder(written(windowOrName, scope), resolved,
                () -> super.validateWindow(windowOrName, scope, call, groupOrder));
        frames().validate(resolved, scope);
    }

    @Override
    protected void validateWindowClause(SqlSelect select) {
        if (!select.getWindowList().isEmpty()) {
            frames().validateDeclarations(select.getWindowList(), getFromScope(select));
        }
    }

    private WindowFrames frames() {
        return new WindowFrames(this, (parameter, wanted) -> {
            if (typeOf(parameter) == null) {
                assign(parameter, type(wanted));
            }
        });
    }

    /** A parameter that is a whole column of a set operation takes the type of that column in another operand. */
    @Override
    protected void validateSelect(SqlSelect select, RelDataType target) {
        SqlNode sibling = siblings.remove(select);
        List<SqlNode> items = select.getSelectList().stream().takeWhile(item -> !isStar(item)).map(SqlUtil::stripAs)
                .toList();
        if (sibling != null && items.stream().anyMatch(item -> item instanceof SqlDynamicParam)) {
            // The other operand must not wait for this one.
            siblings.remove(sibling);
            RelDataType row = Objects.requireNonNull(getNamespace(sibling)).getRowType();
            for (int i = 0; i < Math.min(items.size(), row.getFieldCount()); i++) {
                RelDataType column = row.getFieldList().get(i).getType();
                if (items.get(i) instanceof SqlDynamicParam parameter && column.getSqlTypeName() != SqlTypeName.NULL) {
                    assign(parameter, SqlTypeUtil.inCharFamily(column) ? unknownType : column);
                }
            }
        }
        super.validateSelect(select, target);
    }

    private static boolean isText(@Nullable RelDataType type) {
        return type != null && SqlTypeUtil.inCharFamily(type);
    }

    private static boolean isStar(SqlNode item) {
        return item instanceof SqlIdentifier name && name.isStar();
    }

    private RelDataType type(Column.Type id) {
        return NamedType.standard(typeFactory, id);
    }

    private RelDataType nullable(RelDataType type) {
        return typeFactory.createTypeWithNullability(type, true);
    }
}
