package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.NamedType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rel.type.RelDataTypeFactory;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlCall;
import org.apache.calcite.sql.SqlCharStringLiteral;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.SqlSpecialOperator;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.SqlWriter;
import org.apache.calcite.sql.parser.SqlParserPos;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.apache.calcite.sql.validate.SqlValidator;
import org.apache.calcite.sql.validate.SqlValidatorScope;
import org.apache.calcite.sql2rel.SqlRexContext;
import org.apache.calcite.sql2rel.SqlRexConvertlet;
import org.apache.calcite.sql2rel.SqlRexConvertletTable;
import org.apache.calcite.sql2rel.StandardConvertletTable;

/** The operator of a call that a {@link Rule} types. It exists from validation to conversion. */
public final class TypedCall extends SqlSpecialOperator implements SqlRexConvertlet {
    /** The conversion of all calls. */
    public static final SqlRexConvertletTable CONVERTLETS = call -> call.getOperator() instanceof TypedCall typed
            ? typed
            : StandardConvertletTable.INSTANCE.get(call);

    private static final String CAST = "CAST AS ";

    private final Rule rule;

    /** Creates an operator. GROUP BY matches calls by its name, which must therefore determine the rule. */
    public TypedCall(String name, Rule rule) {
        super(name, SqlKind.OTHER_FUNCTION);
        this.rule = rule;
    }

    static SqlCall cast(SqlNode value, CastTarget target, SqlParserPos pos) {
        return new TypedCall(CAST + target, target).createCall(pos, value);
    }

    static boolean isCastTo(SqlNode node, Column.Type type) {
        return node instanceof SqlCall call && call.getOperator() instanceof TypedCall typed
                && typed.rule instanceof CastTarget target && target.id() == type;
    }

    Rule rule() {
        return rule;
    }

    /** Returns the rule of a cast to a type without a length or precision. */
    public static Rule castRule(Column.Type type) {
        return CastTarget.of(type);
    }

    /** Returns a cast to a type without a length or precision. */
    public static SqlCall cast(SqlNode value, Column.Type type) {
        return cast(value, CastTarget.of(type), value.getParserPosition());
    }

    /** Returns a cast to a planner type, without its length or precision. */
    static SqlCall cast(SqlNode value, RelDataType type) {
        EnumType labels = EnumType.of(type);
        return labels == null
                ? cast(value, DataTypes.of(type).id())
                : new EnumCast(labels, type.getComponentType() != null).of(value);
    }

    @Override
    public void unparse(SqlWriter writer, SqlCall call, int leftPrecedence, int rightPrecedence) {
        SqlUtil.unparseFunctionSyntax(this, writer, call, false);
    }

    @Override
    public RelDataType deriveType(SqlValidator validator, SqlValidatorScope scope, SqlCall call) {
        TypedValidator typed = (TypedValidator) validator;
        List<Operand> operands = call.getOperandList().stream().map(node -> typed.operand(scope, node)).toList();
        RelDataTypeFactory types = validator.getTypeFactory();
        Resolution resolution = resolve(types, call, operands);
        for (int i = 0; i < operands.size(); i++) {
            if (call.operand(i) instanceof SqlCharStringLiteral string) {
                typed.noteConversion(string,
                        rule instanceof CastTarget ? resolution.result() : resolution.operands().get(i));
            } else if (call.operand(i) instanceof SqlDynamicParam parameter) {
                RelDataType wanted = resolution.operands().get(i);
                // A value is read as its declared type and then converted. An integer needs no such step to become another number.
                Operand operand = operands.get(i);
                boolean converted = !operand.isUnknown() && operand.id() != new Operand(wanted, parameter).id()
                        && !(operand.isWhole() && SqlTypeUtil.isNumeric(wanted));
                typed.setValidatedNodeType(parameter,
                        types.createTypeWithNullability(
                                converted && rule.resolve(new Resolver(types, false), operands) != null
                                        ? Objects.requireNonNull(operand.type())
                                        : wanted,
                                true));
            }
        }
        return resolution.result();
    }

    @Override
    public RexNode convertCall(SqlRexContext context, SqlCall call) {
        RexBuilder rex = context.getRexBuilder();
        List<RexNode> values = new ArrayList<>();
        List<Operand> operands = new ArrayList<>();
        for (SqlNode node : call.getOperandList()) {
            RexNode value = context.convertExpression(node);
            values.add(value);
            operands.add(new Operand(isUntypedLiteral(node) ? null : value.getType(), node));
        }
        Resolution resolution = resolve(rex.getTypeFactory(), call, operands);
        for (int i = 0; i < values.size(); i++) {
            values.set(i, Coercions.coerce(rex, values.get(i), resolution.operands().get(i)));
        }
        TypedValidator validator = (TypedValidator) context.getValidator();
        RexNode converted = validator.volatileCalls.identify(validator.functions(), rex, call,
                resolution.builder().build(rex, resolution.result(), values));
        // Calcite requires the validated type, whose nullability can differ in a grouped query.
        RelDataType validated = context.getValidator().getValidatedNodeTypeIfKnown(call);
        RelDataType type = validated != null && validated.isNullable() ? validated : resolution.result();
        if (converted.getType().equals(type)) {
            return converted;
        }
        return SqlTypeUtil.equalSansNullability(converted.getType(), type)
                ? rex.makeAbstractCast(type, converted, false)
                : rex.ensureType(type, Coercions.cast(rex, converted, type), false);
    }

    public static boolean isUntypedLiteral(SqlNode node) {
        return node instanceof SqlCharStringLiteral || SqlUtil.isNullLiteral(node, false);
    }

    /** Tries PostgreSQL's rules, then the same without the declared types of parameters, then lenient conversions. */
    private Resolution resolve(RelDataTypeFactory types, SqlCall call, List<Operand> operands) {
        Resolution resolution = rule.resolve(new Resolver(types, false), operands);
        if (resolution == null && operands.stream().anyMatch(operand -> operand.node() instanceof SqlDynamicParam)) {
            resolution = rule.resolve(new Resolver(types, false), operands.stream()
                    .map(each -> each.node() instanceof SqlDynamicParam ? new Operand(null, each.node()) : each)
                    .toList());
        }
        if (resolution == null) {
            resolution = rule.resolve(new Resolver(types, true), operands);
        }
        if (resolution == null) {
            throw mismatch(call.getParserPosition(), operands.stream().map(TypedCall::describe).toList());
        }
        return resolution;
    }

    static String describe(Operand operand) {
        RelDataType type = operand.type();
        if (type == null || operand.isUnknown()) {
            return "unknown";
        }
        EnumType labels = EnumType.of(type);
        if (labels != null) {
            return labels.name() + (type.getComponentType() == null ? "" : "[]");
        }
        Column.Type id = NamedType.idOf(type);
        return id == null ? "record" : id.name().toLowerCase(Locale.ROOT).replace("_array", "[]");
    }

    private SqlFailure mismatch(SqlParserPos pos, List<String> types) {
        String name = getName();
        if (name.startsWith(CAST)) {
            return SqlState.DATATYPE_MISMATCH.failure("cannot cast type " + types.getFirst() + " to "
                    + name.substring(CAST.length()).toLowerCase(Locale.ROOT), pos);
        }
        if (Set.of("CASE", "COALESCE", "GREATEST", "LEAST").contains(name)) {
            return SqlState.DATATYPE_MISMATCH
                    .failure(name + " types " + String.join(", ", types) + " cannot be matched", pos);
        }
        return SqlState.UNDEFINED_FUNCTION.failure(FunctionTable.isSymbol(name)
                ? "operator does not exist: " + (types.size() > 1 ? types.getFirst() + " " : "") + name + " "
                        + types.getLast()
                : "function " + name.toLowerCase(Locale.ROOT) + "("
                        + String.join(", ", types.subList(0, Math.min(8, types.size())))
                        + ") does not exist",
                pos);
    }
}
