package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.NamedType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.runtime.CalciteContextException;
import org.apache.calcite.runtime.Resources;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlNumericLiteral;
import org.apache.calcite.sql.SqlOperatorTable;
import org.apache.calcite.sql.SqlPivot;
import org.apache.calcite.sql.SqlSelect;
import org.apache.calcite.sql.SqlTableFunction;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorCatalogReader;
import org.apache.calcite.sql.validate.SqlValidatorException;
import org.apache.calcite.sql.validate.SqlValidatorImpl;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.util.Static;
import org.jspecify.annotations.Nullable;

/** A validator that types scalar calls by the rules of a {@link FunctionTable}. */
public abstract class TypedValidator extends SqlValidatorImpl {
    /** The functions whose result is plain text, in which the padding of a CHAR(n) would be significant. */
    private static final Set<String> UNPADDING = Set.of("string_agg", "STRING_AGG", "lag", "LAG", "lead", "LEAD");
    private static final String WRONG_TYPES = Static.RESOURCE.canNotApplyOp2Type("", "", "").raw();

    private final Function<Dialect, FunctionTable> functions;
    private Function<String, @Nullable EnumType> enums = _ -> null;
    private BiConsumer<SqlCharStringLiteral, RelDataType> constants = (_, _) -> {};
    final VolatileCall.Registry volatileCalls = new VolatileCall.Registry();

    protected TypedValidator(SqlOperatorTable operators, SqlValidatorCatalogReader catalog, RelDataTypeFactory types,
            SqlValidator.Config config, Function<Dialect, FunctionTable> functions) {
        super(operators, catalog, types, config.withTypeCoercionFactory(QueryCoercion::new));
        this.functions = functions;
    }

    /** Sets the lookup of enum types by their names in casts. It must precede validation. */
    public void resolveEnumsWith(Function<String, @Nullable EnumType> lookup) {
        enums = lookup;
    }

    /** Sets the receiver of the types that the strings outside views are converted to. It must precede validation. */
    public void reportConstantsTo(BiConsumer<SqlCharStringLiteral, RelDataType> receiver) {
        constants = receiver;
    }

    /** Records that an operand is converted to a type. */
    void noteConversion(SqlNode operand, RelDataType type) {
        if (operand instanceof SqlCharStringLiteral string && Dialect.ofView() == null
                && !SqlTypeUtil.inCharFamily(type)) {
            constants.accept(string, type);
        }
    }

    @Override
    public SqlNode validate(SqlNode statement) {
        return super.validate(withTypedCalls(statement));
    }

    FunctionTable functions() {
        return functions.apply(Dialect.exact(typeFactory).ofFunctions());
    }

    private SqlNode withTypedCalls(SqlNode tree) {
        return Objects
                .requireNonNull(tree.accept(new CallRewriter(functions(), enums, view -> {
                    SqlSelect select = (SqlSelect) view;
                    select.setFrom(ViewAlias.inDialectOf(view, typeFactory,
                            () -> withTypedCalls(Objects.requireNonNull(select.getFrom()))));
                    return select;
                })));
    }

    @Override
    protected @Nullable SqlNode performUnconditionalRewrites(@Nullable SqlNode node, boolean underFrom) {
        return ViewAlias.of(node) == null
                ? super.performUnconditionalRewrites(node, underFrom)
                : ViewAlias.inDialectOf(node, typeFactory,
                        () -> Objects.requireNonNull(super.performUnconditionalRewrites(node, underFrom)));
    }

    @Override
    protected void validateSelect(SqlSelect select, RelDataType target) {
        ViewAlias.inDialectOf(select, typeFactory, () -> {
            super.validateSelect(select, target);
            // A stored view of an earlier release keeps its rows.
            if (Dialect.of(typeFactory) == Dialect.POSTGRESQL && Dialect.ofView() == null) {
                new OuterAggregates(Objects.requireNonNull(getRawSelectScope(select))).reject();
            }
            return select;
        });
    }

    /** Returns the type that the client declared for a parameter, or null if the type is to be inferred. */
    protected @Nullable RelDataType declaredType(SqlDynamicParam parameter) {
        return null;
    }

    @Override
    public RelDataType deriveType(SqlValidatorScope scope, SqlNode node) {
        // Calcite makes these checks only after it has typed the node, which fails for such an operand.
        switch (node.getKind()) {
            case AS -> rejectTableFunction(((SqlCall) node).operand(0));
            case OVER -> requireAggregate(((SqlCall) node).operand(0), Static.RESOURCE::overNonAggregate);
            case FILTER -> requireAggregate(((SqlCall) node).operand(0), Static.RESOURCE::filterNonAggregate);
            default -> {
            }
        }
        SqlNode function = node.getKind() == SqlKind.OVER ? ((SqlCall) node).operand(0) : node;
        if (function instanceof SqlCall call && UNPADDING.contains(call.getOperator().getName())) {
            boolean hasDelimiter = call.getOperator().getName().equalsIgnoreCase("string_agg")
                    && Dialect.of(getTypeFactory()) == Dialect.POSTGRESQL;
            for (int i = 0; i < call.operandCount(); i++) {
                if ((i == 0 || (i == 1 && hasDelimiter
                        && (call.operand(i) instanceof SqlCall || call.operand(i) instanceof SqlIdentifier)))
                        && !(call.operand(i) instanceof SqlIdentifier name && name.isStar())
                        && operand(scope, call.operand(i)).variant() == NamedType.Variant.PADDED) {
                    call.setOperand(i, TypedCall.cast(call.operand(i), Column.Type.VARCHAR));
                }
            }
        }
        return super.deriveType(scope, node);
    }

    /** Spells out the types of a call that has no matching signature. Calcite has no names for a {@link NamedType}. */
    @Override
    public CalciteContextException newValidationError(SqlNode node, Resources.ExInst<SqlValidatorException> error) {
        if (!(node instanceof SqlCall call) || !error.raw().equals(WRONG_TYPES)) {
            return super.newValidationError(node, error);
        }
        List<String> types = call.getOperandList().stream().filter(Objects::nonNull)
                .map(this::getValidatedNodeTypeIfKnown).filter(Objects::nonNull).map(RelDataType::toString).toList();
        return super.newValidationError(node, types.size() < call.operandCount()
                ? error
                : Static.RESOURCE.canNotApplyOp2Type(call.getOperator().getName(),
                        SqlUtil.getOperatorSignature(call.getOperator(), types), ""));
    }

    private void requireAggregate(SqlNode function, Supplier<Resources.ExInst<SqlValidatorException>> error) {
        if (function instanceof SqlCall call
                && (call.getOperator() instanceof TypedCall || call.getOperator() instanceof SqlTableFunction)) {
            throw newValidationError(call, error.get());
        }
    }

    private static void rejectTableFunction(SqlNode value) {
        if (value instanceof SqlCall call && call.getOperator() instanceof SqlTableFunction) {
            throw Static.RESOURCE.cannotCallTableFunctionHere(call.getOperator().getName()).ex();
        }
    }

    @Override
    protected void inferUnknownTypes(RelDataType inferred, SqlValidatorScope scope, SqlNode node) {
        if (node instanceof SqlCall call && call.getOperator() instanceof TypedCall) {
            deriveType(scope, node);
        } else {
            // Calcite gives the left side of IN the row type of the subquery.
            boolean column = node instanceof SqlDynamicParam && inferred.isStruct() && inferred.getFieldCount() == 1;
            super.inferUnknownTypes(column ? inferred.getFieldList().getFirst().getType() : inferred, scope, node);
        }
    }

    /** Casts the string literals and inexact numbers in a column to the type of all its values. Calcite would mix their classes. */
    @Override
    protected void validateValues(SqlCall values, RelDataType target, SqlValidatorScope scope) {
        List<SqlCall> rows = values.getOperandList().stream().filter(row -> row.getKind() == SqlKind.ROW)
                .map(SqlCall.class::cast).toList();
        rows.forEach(row -> row.getOperandList().forEach(TypedValidator::rejectTableFunction));
        int columns = rows.size() < 2 ? 0 : rows.stream().mapToInt(SqlCall::operandCount).min().orElse(0);
        for (int i = 0; i < columns; i++) {
            int column = i;
            List<SqlCall> texts = rows.stream()
                    .filter(row -> row.operand(column) instanceof SqlCharStringLiteral
                            || (row.operand(column) instanceof SqlNumericLiteral number && !number.isExact()))
                    .toList();
            if (!texts.isEmpty() && texts.size() < rows.size()) {
                RelDataType common = new Resolver(typeFactory, false)
                        .commonType(rows.stream().map(row -> operand(scope, row.operand(column))).toList());
                if (common != null && !SqlTypeUtil.inCharFamily(common)) {
                    texts.forEach(row -> row.setOperand(column,
                            TypedCall.cast(row.operand(column), common)));
                }
            }
        }
        super.validateValues(values, target, scope);
    }

    /** Rejects a text for a column of another type, and the reverse. Calcite accepts both, but converts neither. */
    @Override
    public void validatePivot(SqlPivot pivot) {
        super.validatePivot(pivot);
        SqlValidatorScope scope = getJoinScope(pivot);
        pivot.forEachNameValues((_, values) -> {
            for (int i = 0; i < values.size(); i++) {
                SqlIdentifier column = (SqlIdentifier) pivot.axisList.get(i);
                if (!SqlUtil.isNullLiteral(values.get(i), false)
                        && SqlTypeUtil.inCharFamily(deriveType(scope, column)) != SqlTypeUtil
                                .inCharFamily(deriveType(scope, values.get(i)))) {
                    throw SqlState.DATATYPE_MISMATCH
                            .failure("a value of PIVOT does not have the type of column " + column.names.getLast(),
                                    values.get(i));
                }
            }
        });
    }

    /** Types an operand as far as that is possible without its call. */
    public Operand operand(SqlValidatorScope scope, SqlNode node) {
        if (node instanceof SqlDynamicParam parameter) {
            RelDataType type = getValidatedNodeTypeIfKnown(node);
            type = type == null || type.equals(unknownType) ? declaredType(parameter) : type;
            return new Operand(type == null ? null : typeFactory.createTypeWithNullability(type, true), node);
        }
        if (TypedCall.isUntypedLiteral(node)) {
            deriveType(scope, node);
            return new Operand(null, node);
        }
        inferUnknownTypes(unknownType, scope, node);
        return new Operand(deriveType(scope, node), node);
    }
}
