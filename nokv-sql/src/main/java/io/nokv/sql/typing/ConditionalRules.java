package io.nokv.sql.typing;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.type.NamedType;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.SqlUtil;
import org.apache.calcite.sql.fun.SqlLibraryOperators;
import org.apache.calcite.sql.fun.SqlStdOperatorTable;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/** The rules for CASE, COALESCE, NULLIF, GREATEST and LEAST. */
final class ConditionalRules {
    private ConditionalRules() {}

    static void register(FunctionTable table) {
        table.add("CASE", ConditionalRules::choice);
        table.add("COALESCE", ofCommonType(SqlStdOperatorTable.COALESCE));
        table.alias("COALESCE", "NVL");
        table.add("GREATEST", ofCommonType(SqlLibraryOperators.GREATEST_PG));
        table.add("LEAST", ofCommonType(SqlLibraryOperators.LEAST_PG));
        table.add("NULLIF", ConditionalRules::nullIf);
    }

    /** The operands are pairs of a condition and a result, followed by the result of ELSE. */
    private static @Nullable Resolution choice(Resolver resolver, List<Operand> operands) {
        int count = operands.size();
        List<Operand> results = IntStream.range(0, count).filter(i -> isResult(i, count)).mapToObj(operands::get)
                .toList();
        // PostgreSQL considers ELSE first.
        RelDataType common = resultType(resolver,
                Stream.concat(Stream.of(results.getLast()), results.stream()).toList());
        if (common == null || IntStream.range(0, count)
                .anyMatch(
                        i -> !isResult(i, count) && !Coercions.isImplicit(operands.get(i).id(), Column.Type.BOOLEAN))) {
            return null;
        }
        RelDataType condition = resolver.type(Column.Type.BOOLEAN);
        return new Resolution(IntStream.range(0, count).mapToObj(i -> isResult(i, count) ? common : condition).toList(),
                resolver.nullable(common, Operand.anyNullable(results)),
                (rex, type, values) -> rex.makeCall(type, SqlStdOperatorTable.CASE, CaseGuard.guarded(rex, IntStream
                        .range(0, count)
                        .mapToObj(i -> isResult(i, count) ? Coercions.cast(rex, values.get(i), type) : values.get(i))
                        .toList())));
    }

    /** Returns the common type. It is text in {@link Dialect#NOKV} if a string literal is not a value of the others' type. */
    private static @Nullable RelDataType resultType(Resolver resolver, List<Operand> results) {
        RelDataType common = resolver.commonType(results);
        Operand first = results.stream().filter(result -> !result.isUnknown()).findFirst().orElse(results.getFirst());
        if (common != null && SqlTypeUtil.inCharFamily(common) && first.variant() == NamedType.Variant.PADDED) {
            List<RelDataType> types = results.stream().filter(result -> !SqlUtil.isNullLiteral(result.node(), false))
                    .map(result -> resolver.nullable(resolver.typeOf(result), false)).distinct().toList();
            return types.size() > 1 && types.stream().anyMatch(NamedType::hasKnownPadding)
                    ? NamedType.unevenlyPadded(resolver.types())
                    : resolver.nullable(resolver.typeOf(first), false);
        }
        if (common == null || resolver.dialect() != Dialect.NOKV || EnumType.of(common) != null) {
            return common;
        }
        try {
            results.stream().map(Operand::text).filter(Objects::nonNull).forEach(text -> Casts
                    .of(resolver.type(Column.Type.VARCHAR), common, Dialect.NOKV).of(text, ZoneOffset.UTC));
            return common;
        } catch (SqlFailure _) {
            return resolver.type(Column.Type.VARCHAR);
        }
    }

    private static boolean isResult(int operand, int count) {
        return operand % 2 == 1 || operand == count - 1;
    }

    /** Returns GREATEST or LEAST of CHAR(n), which ignores the padding and keeps it in the result. */
    private static Computed paddedExtreme(boolean greatest) {
        Comparator<Object> ascending = Comparator.comparing(text -> Texts.trim((String) text, " ", false, true),
                Values::compare);
        Comparator<Object> order = greatest ? ascending.reversed() : ascending;
        return new Computed(greatest ? "GREATEST_PADDED" : "LEAST_PADDED", false,
                (_, operands) -> (row, frame) -> operands.stream()
                        .map(operand -> operand.eval(row, frame)).filter(Objects::nonNull)
                        .reduce((best, next) -> order.compare(next, best) < 0 ? next : best).orElse(null));
    }

    /** Returns the rule of a function that selects one of its operands and ignores NULLs. */
    private static Rule ofCommonType(SqlOperator operator) {
        return (resolver, operands) -> {
            RelDataType common = operands.isEmpty() ? null : resultType(resolver, operands);
            if (common == null) {
                return null;
            }
            return new Resolution(Collections.nCopies(operands.size(), common),
                    resolver.nullable(common, operands.stream().allMatch(Operand::isNullable)), (rex, type, values) -> {
                        List<RexNode> converted = values.stream().map(value -> Coercions.cast(rex, value, type))
                                .toList();
                        if (operator.getKind() != SqlKind.COALESCE
                                && NamedType.variantOf(type) == NamedType.Variant.PADDED) {
                            return rex.makeCall(type, paddedExtreme(operator.getKind() == SqlKind.GREATEST_PG),
                                    converted);
                        }
                        return converted.size() == 1 ? converted.getFirst() : rex.makeCall(type, operator, converted);
                    });
        };
    }

    private static @Nullable Resolution nullIf(Resolver resolver, List<Operand> operands) {
        List<RelDataType> compared = operands.size() == 2
                ? ComparisonRules.operandTypes(resolver, operands, false)
                : null;
        if (compared == null) {
            return null;
        }
        Operand first = operands.getFirst();
        Operand second = operands.getLast();
        // The first operand is converted only where PostgreSQL has no operator for the two types.
        boolean widened = first.isUnknown() || (Coercions.isNumber(first.id()) && first.id() != Column.Type.REAL
                && !second.isUnknown() && !second.isWhole() && first.id() != second.id()
                && Coercions.isImplicit(first.id(), second.id()));
        boolean trimmed = first.variant() == NamedType.Variant.PADDED && !second.isUnknown()
                && second.variant() != NamedType.Variant.PADDED;
        RelDataType result = trimmed
                ? compared.getFirst()
                : !widened
                        ? resolver.typeOf(first)
                        : first.isUnknown()
                                ? compared.getFirst()
                                : resolver.type(
                                        second.id() == Column.Type.DECIMAL ? Column.Type.DECIMAL : Column.Type.DOUBLE);
        return new Resolution(List.of(result, compared.getLast()), resolver.nullable(result, true),
                (rex, type, values) -> {
                    RexNode equal = rex.makeCall(SqlStdOperatorTable.EQUALS, ComparisonRules.comparable(rex,
                            List.of(Coercions.coerce(rex, values.get(0), widened ? result : compared.getFirst()),
                                    values.get(1))));
                    return rex.makeCall(type, SqlStdOperatorTable.CASE,
                            List.of(equal, rex.makeNullLiteral(type), Coercions.cast(rex, values.get(0), type)));
                });
    }
}
