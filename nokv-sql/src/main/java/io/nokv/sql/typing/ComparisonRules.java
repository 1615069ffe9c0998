package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.ExprCompiler;
import io.nokv.sql.expr.Like;
import io.nokv.sql.expr.Literals;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.NamedType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlDynamicParam;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlIdentifier;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeName;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/** The rules for comparisons, BETWEEN, IN with a list, and LIKE. They produce Calcite's operators, from which the planner derives key ranges. */
public final class ComparisonRules {
    /** Returns its operand, and hides it from Calcite's simplification, which orders text by UTF-16 units. */
    public static final SqlFunction OPAQUE_TEXT = new Computed("NOKV_TEXT", true, (_, operands) -> operands.getFirst());

    private static final String UNPAD = "RTRIM";
    static final Resolution.Builder TRIM_PADDING = Computed.strict(UNPAD,
            arguments -> Texts.trim((String) arguments[0], " ", false, true));

    private static final Resolution.Builder TRIM_ELEMENTS = Computed.strict("UNPAD_ELEMENTS",
            arguments -> arguments[0] instanceof ArrayValue array
                    ? array.map(array.elementType(),
                            each -> each instanceof String text ? Texts.trim(text, " ", false, true) : each)
                    : arguments[0]);

    private static final Resolution.Builder LIKE_PATTERN = Computed.strict("NOKV_LIKE_PATTERN",
            arguments -> Like.quoteLoneBackslashes((String) arguments[0]));

    private ComparisonRules() {}

    static void register(FunctionTable table) {
        for (SqlOperator operator : List.of(SqlStdOperatorTable.EQUALS, SqlStdOperatorTable.NOT_EQUALS,
                SqlStdOperatorTable.LESS_THAN, SqlStdOperatorTable.LESS_THAN_OR_EQUAL, SqlStdOperatorTable.GREATER_THAN,
                SqlStdOperatorTable.GREATER_THAN_OR_EQUAL)) {
            table.add(operator.getName(), comparing(false, false, (rex, _, values) -> rex.makeCall(operator, values)));
        }
        for (boolean negated : new boolean[]{false, true}) {
            String not = negated ? "NOT " : "";
            table.add("IS " + not + "DISTINCT FROM", comparing(true, false,
                    (rex, _, values) -> RelOptUtil.isDistinctFrom(rex, values.get(0), values.get(1), negated)));
            table.add(not + "IN", comparing(false, true, negated(negated, ComparisonRules::in)));
            table.add(not + "BETWEEN ASYMMETRIC", ranging(
                    negated(negated, (rex, _, values) -> between(rex, values.get(0), values.get(1), values.get(2)))));
            table.add(not + "BETWEEN SYMMETRIC", ranging(
                    negated(negated, (rex, _, values) -> rex.makeCall(SqlStdOperatorTable.OR,
                            between(rex, values.get(0), values.get(1), values.get(2)),
                            between(rex, values.get(0), values.get(2), values.get(1))))));
            table.add(not + "LIKE", like(negated(negated, matching(SqlStdOperatorTable.LIKE))));
            table.add(not + "ILIKE", like(negated(negated, matching(SqlLibraryOperators.ILIKE))));
        }
    }

    private static Resolution.Builder negated(boolean negated, Resolution.Builder builder) {
        return negated
                ? (rex, type, values) -> rex.makeCall(SqlStdOperatorTable.NOT, builder.build(rex, type, values))
                : builder;
    }

    /**
     * Returns a rule that converts all operands to one type.
     *
     * @param list whether the operands after the first are a list, which PostgreSQL may convert to REAL
     */
    private static Rule comparing(boolean neverNull, boolean list, Resolution.Builder builder) {
        return (resolver, operands) -> {
            List<RelDataType> types = operandTypes(resolver, operands, list && operands.size() > 2);
            if (list && types != null && NamedType.idOf(types.getFirst()) == Column.Type.REAL
                    && !operands.getFirst().isUnknown() && operands.getFirst().id() != Column.Type.REAL) {
                // Only the list is rounded to REAL. The value is compared with it as DOUBLE.
                RelDataType wide = resolver.type(Column.Type.DOUBLE);
                return new Resolution(Stream.concat(Stream.of(wide), types.stream().skip(1)).toList(),
                        resolver.nullable(resolver.type(Column.Type.BOOLEAN), Operand.anyNullable(operands)),
                        (rex, type, values) -> builder.build(rex, type,
                                comparable(rex,
                                        values.stream().map(value -> Coercions.cast(rex, value, wide)).toList())));
            }
            boolean hasPaddedArray = operands.stream().anyMatch(operand -> isPaddedArray(operand.type()));
            return types == null
                    ? null
                    : new Resolution(types, resolver.nullable(resolver.type(Column.Type.BOOLEAN),
                            !neverNull && Operand.anyNullable(operands)),
                            (rex, type, values) -> builder.build(rex, type,
                                    comparable(rex,
                                            hasPaddedArray
                                                    ? trimElements(rex, values)
                                                    : list ? trimmedList(rex, operands, values) : values)));
        };
    }

    /**
     * Trims the items of an IN list that PostgreSQL compares as CHAR(n). If two or more items refer to no column, it converts them to one type
     * with the tested value, and for text that is the first known type.
     */
    private static List<RexNode> trimmedList(RexBuilder rex, List<Operand> operands, List<RexNode> values) {
        List<Integer> together = IntStream.range(0, values.size())
                .filter(i -> i == 0 || !RexUtil.containsInputRef(values.get(i))).boxed().toList();
        boolean padded = together.stream().map(operands::get).filter(operand -> !operand.isUnknown()).limit(1)
                .anyMatch(operand -> operand.variant() == NamedType.Variant.PADDED);
        if (!padded || together.size() < 3 || !SqlTypeUtil.inCharFamily(values.getFirst().getType())) {
            return values;
        }
        List<RexNode> trimmed = new ArrayList<>(values);
        together.forEach(i -> trimmed.set(i, trim(rex, values.get(i))));
        return trimmed;
    }

    /** Returns whether a type is an array of CHAR(n). */
    public static boolean isPaddedArray(@Nullable RelDataType type) {
        RelDataType element = type == null ? null : type.getComponentType();
        return element != null
                && NamedType.variantOf(element) == NamedType.Variant.PADDED;
    }

    /** Returns arrays without the trailing blanks of their elements. */
    public static List<RexNode> trimElements(RexBuilder rex, List<RexNode> arrays) {
        return arrays.stream().map(array -> TRIM_ELEMENTS.build(rex, array.getType(), List.of(array))).toList();
    }

    /** Returns a text without its trailing blanks. */
    public static RexNode trim(RexBuilder rex, RexNode text) {
        return TRIM_PADDING.build(rex, rex.getTypeFactory().createTypeWithNullability(
                NamedType.of(rex.getTypeFactory(), Column.Type.VARCHAR), text.getType().isNullable()), List.of(text));
    }

    /** Returns the rule of BETWEEN. A parameter takes the type of the first comparison that it is part of. */
    private static Rule ranging(Resolution.Builder builder) {
        Rule rule = comparing(false, false, builder);
        return (resolver, operands) -> {
            Resolution all = rule.resolve(resolver, operands);
            Operand pivot = operands.get(operands.getFirst().isUnknown() ? 1 : 0);
            if (all == null || pivot.isUnknown() || pivot.variant() == NamedType.Variant.PADDED
                    || EnumType.of(resolver.typeOf(pivot)) != null) {
                return all;
            }
            return new Resolution(IntStream.range(0, operands.size())
                    .mapToObj(i -> operands.get(i).isUnknown() && operands.get(i).node() instanceof SqlDynamicParam
                            ? resolver.type(pivot.id())
                            : all.operands().get(i))
                    .toList(), all.result(), all.builder());
        };
    }

    /**
     * Returns the types in which operands are compared, or null if they cannot be. Exact numbers keep their types, because the executor compares
     * them directly and a cast would hide a key column.
     */
    public static @Nullable List<RelDataType> operandTypes(Resolver resolver, List<Operand> operands,
            boolean mayBeReal) {
        RelDataType common = !mayBeReal && comparesAsChar(operands)
                ? NamedType.padded(resolver.types(), 0)
                : resolver.comparisonType(operands);
        if (common == null) {
            return null;
        }
        boolean toDouble = NamedType.idOf(common) == Column.Type.REAL && !mayBeReal
                && operands.stream().anyMatch(operand -> !operand.isUnknown() && operand.id() != Column.Type.REAL);
        RelDataType target = toDouble ? resolver.type(Column.Type.DOUBLE) : common;
        boolean onlyParametersInexact = operands.stream().allMatch(operand -> operand.node() instanceof SqlDynamicParam
                || (operand.isWhole() && operand.node() instanceof SqlIdentifier));
        boolean direct = SqlTypeUtil.isExactNumeric(target) || (SqlTypeUtil.isNumeric(target) && onlyParametersInexact);
        RelDataType plain = NamedType.variantOf(target) == NamedType.Variant.PADDED || EnumType.of(target) != null
                ? target
                : resolver.type(new Operand(target, operands.getFirst().node()).id());
        return operands.stream().map(operand -> {
            if (operand.isUnknown()) {
                return NamedType.idOf(target) == Column.Type.OID ? target : plain;
            }
            if (operand.node() instanceof SqlDynamicParam
                    && NamedType.idOf(resolver.typeOf(operand)) == Column.Type.TEXT
                    && SqlTypeUtil.inCharFamily(plain)
                    && operands.stream().anyMatch(other -> other.variant() == NamedType.Variant.PADDED)) {
                // As a VARCHAR, the parameter would lose its trailing blanks.
                return resolver.typeOf(operand);
            }
            return direct && SqlTypeUtil.isNumeric(resolver.typeOf(operand)) ? resolver.typeOf(operand) : plain;
        }).toList();
    }

    /** Returns whether CHAR(n) meets only VARCHAR, whose trailing blanks PostgreSQL then ignores too. Those of TEXT count. */
    private static boolean comparesAsChar(List<Operand> operands) {
        return operands.stream().anyMatch(operand -> operand.variant() == NamedType.Variant.PADDED)
                && operands.stream().allMatch(
                        operand -> operand.isUnknown() || operand.variant() == NamedType.Variant.PADDED
                                || operand.isDeclaredVarchar());
    }

    /** Returns the CHAR(n) value from which an expression at most removes the padding, or null. */
    public static @Nullable RexNode paddedOperand(RexCall call) {
        boolean keepsText = call.getOperator() instanceof Computed
                && Set.of(UNPAD, "CAST").contains(call.getOperator().getName())
                && call.getOperands().size() == 1 && SqlTypeUtil.inCharFamily(call.getType())
                && call.getType().getPrecision() < 0;
        return keepsText && NamedType.variantOf(call.getOperands().getFirst().getType()) == NamedType.Variant.PADDED
                ? call.getOperands().getFirst()
                : null;
    }

    /** Removes the padding of CHAR(n), and hides the literals that Calcite would order differently. */
    public static List<RexNode> comparable(RexBuilder rex, List<RexNode> values) {
        boolean padded = values.stream()
                .anyMatch(value -> NamedType.variantOf(value.getType()) == NamedType.Variant.PADDED);
        return values.stream().map(value -> {
            if (padded
                    && (value instanceof RexLiteral || NamedType.variantOf(value.getType()) == NamedType.Variant.PADDED
                            || (NamedType.idOf(value.getType()) == Column.Type.VARCHAR
                                    && Dialect.of(rex.getTypeFactory()) == Dialect.POSTGRESQL))) {
                return trim(rex, value);
            }
            String text = text(value);
            return text != null && text.chars().anyMatch(c -> c == '\\' || c >= Character.MIN_SURROGATE)
                    ? opaque(rex, value)
                    : aligned(rex, value, values);
        }).toList();
    }

    /**
    * Gives a literal the type of the nullable operand that it is compared with, or hides it if that would change its value. Calcite fails if
    * it simplifies the operand to NULL and the types differ.
    */
    private static RexNode aligned(RexBuilder rex, RexNode value, List<RexNode> values) {
        RexNode other = values.stream().filter(each -> !(each instanceof RexLiteral)).findFirst().orElse(value);
        if (!(value instanceof RexLiteral literal) || literal.isNull() || !other.getType().isNullable()
                || SqlTypeUtil.equalSansNullability(value.getType(), other.getType())) {
            return value;
        }
        RelDataType type = rex.getTypeFactory().createTypeWithNullability(other.getType(), false);
        boolean fits = !SqlTypeUtil.isNumeric(type)
                || (SqlTypeUtil.isIntType(value.getType()) && type.getSqlTypeName() == SqlTypeName.BIGINT)
                || NamedType.idOf(value.getType()) == NamedType.idOf(type);
        return fits && Literals.of(rex, ExprCompiler.value(literal), type) instanceof RexLiteral same
                && Values.same(ExprCompiler.value(same), ExprCompiler.value(literal))
                        ? same
                        : other instanceof RexCall ? opaque(rex, value) : value;
    }

    private static @Nullable String text(RexNode value) {
        return value instanceof RexLiteral literal && SqlTypeUtil.inCharFamily(literal.getType())
                ? literal.getValueAs(String.class)
                : null;
    }

    private static RexNode opaque(RexBuilder rex, RexNode value) {
        return rex.makeCall(value.getType(), OPAQUE_TEXT, List.of(value));
    }

    private static RexNode in(RexBuilder rex, RelDataType type, List<RexNode> values) {
        return RexUtil.composeDisjunction(rex, values.stream().skip(1)
                .map(value -> rex.makeCall(SqlStdOperatorTable.EQUALS, values.getFirst(), value)).toList());
    }

    private static RexNode between(RexBuilder rex, RexNode value, RexNode low, RexNode high) {
        return rex.makeCall(SqlStdOperatorTable.AND,
                rex.makeCall(SqlStdOperatorTable.GREATER_THAN_OR_EQUAL, value, low),
                rex.makeCall(SqlStdOperatorTable.LESS_THAN_OR_EQUAL, value, high));
    }

    private static Rule like(Resolution.Builder builder) {
        return (resolver, operands) -> {
            if (!resolver.lenient()
                    && !operands.stream()
                            .allMatch(operand -> Coercions.isImplicit(operand.id(), Column.Type.VARCHAR))) {
                return null;
            }
            List<RelDataType> types = new ArrayList<>(
                    Collections.nCopies(operands.size(), resolver.type(Column.Type.VARCHAR)));
            if (operands.getFirst().variant() == NamedType.Variant.PADDED) {
                types.set(0, resolver.typeOf(operands.getFirst()));
            }
            return new Resolution(types,
                    resolver.nullable(resolver.type(Column.Type.BOOLEAN), Operand.anyNullable(operands)), builder);
        };
    }

    private static RexNode quoteLoneBackslashes(RexBuilder rex, RexNode pattern) {
        String written = text(pattern);
        RelDataType type = rex.getTypeFactory().createTypeWithNullability(
                NamedType.of(rex.getTypeFactory(), Column.Type.VARCHAR), pattern.getType().isNullable());
        if (written == null) {
            return LIKE_PATTERN.build(rex, type, List.of(pattern));
        }
        String quoted = Like.quoteLoneBackslashes(written);
        return quoted.equals(written) ? pattern : rex.makeLiteral(quoted, type, false);
    }

    private static Resolution.Builder matching(SqlOperator operator) {
        return (rex, type, values) -> {
            Dialect dialect = Dialect.exact(rex.getTypeFactory()).ofLike();
            RexNode pattern = values.size() == 2 && dialect == Dialect.NOKV_WITH_LIKE_ESCAPES
                    ? quoteLoneBackslashes(rex, values.get(1))
                    : values.get(1);
            String written = text(pattern);
            String escape = values.size() > 2 ? text(values.get(2)) : dialect == Dialect.NOKV ? "" : "\\";
            if (escape != null && escape.codePointCount(0, escape.length()) > 1) {
                throw SqlState.INVALID_ESCAPE.failure("ESCAPE must be a single character, not '" + escape + "'");
            }
            if (escape != null && (escape.isEmpty() || (written != null && !written.contains(escape)))) {
                // Calcite fails on a pattern that becomes NULL.
                boolean mayBecomeNull = pattern.getType().isNullable() && !(pattern instanceof RexDynamicParam);
                return rex.makeCall(type, operator,
                        List.of(values.get(0), mayBecomeNull ? opaque(rex, pattern) : pattern));
            }
            // Calcite merges runs of '%' without regard to an escape that is a wildcard or not yet known.
            boolean safe = escape != null && !"%_".contains(escape) && written != null && !written.contains("%%");
            return rex.makeCall(type, operator, List.of(values.get(0), safe ? pattern : opaque(rex, pattern),
                    escape == null ? values.get(2) : rex.makeLiteral(escape)));
        };
    }
}
