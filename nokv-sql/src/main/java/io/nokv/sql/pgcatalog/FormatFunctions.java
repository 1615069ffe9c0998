package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.DECIMAL;
import static io.nokv.sql.api.Column.Type.REGTYPE;
import static io.nokv.sql.api.Column.Type.VARCHAR;

import com.google.common.collect.Iterables;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.RelativeTimes;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Rule;
import io.nokv.sql.typing.Signature;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The functions that produce SQL text or readable sizes: {@code format}, {@code quote_ident}, {@code pg_size_pretty} and their relatives. */
final class FormatFunctions {
    private static final List<String> UNITS = List.of("bytes", "kB", "MB", "GB", "TB", "PB");
    private static final int MAX_SIZE_DIGITS = 1_000;
    private static final BigDecimal KILO = BigDecimal.valueOf(1_024);
    private static final BigDecimal MAX_IN_UNIT = BigDecimal.valueOf(10_240);
    /** A specifier of format: position, flag, width and type. */
    private static final Pattern SPECIFIER = Pattern.compile("%(?:(\\d{1,9})\\$)?(-*+)(\\d{0,6})(.?)", Pattern.DOTALL);

    private static final Pattern SIZE = Pattern
            .compile("\\s*+([-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d{1,4})?)\\s*+(\\S*+)\\s*+");

    private FormatFunctions() {}

    static void register(FunctionTable table) {
        table.addTotal("QUOTE_IDENT", VARCHAR, List.of(VARCHAR), v -> Identifiers.quote((String) v[0]));
        table.addTotal("QUOTE_LITERAL", VARCHAR, List.of(VARCHAR), v -> Identifiers.literal((String) v[0]));
        table.add("QUOTE_NULLABLE", Signature.of(VARCHAR, List.of(VARCHAR), Resolution.Builder.of(new Computed(
                "QUOTE_NULLABLE", false, (_, a) -> (row, frame) -> nullable((String) a.getFirst().eval(row, frame))))));
        for (Column.Type number : List.of(BIGINT, DECIMAL)) {
            table.addTotal("PG_SIZE_PRETTY", VARCHAR, List.of(number), v -> size(Values.decimal((Number) v[0])));
        }
        // In the dialect nokv, an average is a DOUBLE.
        table.add("PG_SIZE_PRETTY", Signature.of(VARCHAR, List.of(Column.Type.DOUBLE), Computed.strict("PG_SIZE_PRETTY",
                v -> size(Casts.toDecimal(v[0])))).asTotal().asExtension());
        table.addTotal("PG_SIZE_BYTES", BIGINT, List.of(VARCHAR), v -> bytes((String) v[0]));
        table.declaring(Effect.PRIVILEGED_READ).add("PG_INPUT_IS_VALID",
                Signature.of(BOOLEAN, List.of(VARCHAR, VARCHAR), Computed.ofSession(
                        "PG_INPUT_IS_VALID", (v, frame) -> isValidInput((String) v[0], (String) v[1], frame)))
                        .asTotal());
        table.add("FORMAT", (Rule) FormatFunctions::resolveFormat);
        table.add("PG_TYPEOF", (Rule) FormatFunctions::resolveTypeOf);
    }

    private static String nullable(@Nullable String text) {
        return text == null ? "NULL" : Identifiers.literal(text);
    }

    private static boolean isValidInput(String text, String typeName, Frame frame) {
        DataType type = CatalogType.parse(typeName).map(known -> DataTypes.ofOid((int) known.oid())).orElseThrow(
                () -> SqlState.UNDEFINED_OBJECT.failure("type \"" + Casts.shorten(typeName) + "\" does not exist"));
        if (typeName.contains("(") || type.id().isObjectName() || type.id().hasObjectNames()) {
            throw SqlState.NOT_SUPPORTED
                    .failure("pg_input_is_valid does not support the type " + Casts.shorten(typeName))
                    .withHint("use a type of values, without a length or precision");
        }
        try {
            type.parse(RelativeTimes.appliesTo(type.id())
                    ? RelativeTimes.resolve(text, frame.nowMillis(), frame.zone())
                    : text, frame.zone());
            return true;
        } catch (SqlFailure e) {
            if (!e.sqlState().startsWith("22")) {
                throw e;
            }
            return false;
        }
    }

    /** Switches to the next unit at ten of it. */
    private static String size(BigDecimal bytes) {
        int unit = 0;
        BigDecimal size = bytes;
        while (size.abs().compareTo(MAX_IN_UNIT) >= 0 && unit < UNITS.size() - 1) {
            size = bytes.divide(KILO.pow(++unit), 0, RoundingMode.HALF_UP);
        }
        return size.toPlainString() + " " + UNITS.get(unit);
    }

    private static @Nullable Resolution resolveTypeOf(Resolver resolver, List<Operand> operands) {
        if (operands.size() != 1) {
            return null;
        }
        Operand operand = operands.getFirst();
        EnumType labels = EnumType.of(operand.type());
        if (labels != null) {
            String name = Identifiers.quote(labels.name()) + (operand.id().element() == null ? "" : "[]");
            return new Resolution(List.of(resolver.typeOf(operand)), resolver.type(REGTYPE),
                    Resolution.Builder.of(new Computed("PG_TYPEOF_" + name, true,
                            (_, _) -> (_, frame) -> frame.objectNames().oid(REGTYPE, name, frame))));
        }
        long oid = operand.isUnknown()
                ? CatalogType.get("unknown").oid()
                : CatalogType.of(DataTypes.of(resolver.typeOf(operand)).id()).oid();
        return new Resolution(List.of(resolver.typeOf(operand)), resolver.type(REGTYPE),
                Resolution.Builder.of(new Computed("PG_TYPEOF_" + oid, true, (_, _) -> (_, _) -> oid)));
    }

    private static @Nullable Resolution resolveFormat(Resolver resolver, List<Operand> operands) {
        return operands.isEmpty()
                ? null
                : new Resolution(
                        operands.stream().map(each -> resolver.type(each.id() == BOOLEAN ? BOOLEAN : VARCHAR)).toList(),
                        resolver.nullable(resolver.type(VARCHAR), true),
                        Resolution.Builder.of(new Computed("FORMAT", false, (_, a) -> (row, frame) -> {
                            String format = text(a.getFirst().eval(row, frame));
                            return format == null
                                    ? null
                                    : format(format, a.size(), i -> text(a.get(i).eval(row, frame)));
                        })));
    }

    /** Returns a value's output form, which for a Boolean differs from its cast to text. */
    private static @Nullable String text(@Nullable Object value) {
        return value instanceof Boolean truth ? (truth ? "t" : "f") : (String) value;
    }

    /** Expands the specifiers. Argument 0 is the format itself. */
    private static String format(String format, int count, IntFunction<@Nullable String> arguments) {
        StringBuilder out = new StringBuilder();
        Matcher specifier = SPECIFIER.matcher(format);
        int copied = 0;
        int next = 1;
        while (specifier.find()) {
            out.append(format, copied, specifier.start());
            copied = specifier.end();
            if (specifier.group().equals("%%")) {
                out.append('%');
                continue;
            }
            next = specifier.group(1) == null ? next : Integer.parseInt(specifier.group(1));
            if (next < 1 || next >= count) {
                throw SqlState.INVALID_PARAMETER.failure("too few arguments for format()");
            }
            String value = expand(specifier.group(4), arguments.apply(next++));
            int width = specifier.group(3).isEmpty() ? 0 : Integer.parseInt(specifier.group(3));
            String padding = " ".repeat(Math.max(0, width - value.codePointCount(0, value.length())));
            String field = specifier.group(2).isEmpty() ? padding + value : value + padding;
            Texts.append(out, field, 0, field.length());
        }
        return out.append(format, copied, format.length()).toString();
    }

    private static String expand(String type, @Nullable String value) {
        return switch (type) {
            case "s" -> value == null ? "" : value;
            case "L" -> nullable(value);
            case "I" -> {
                if (value == null) {
                    throw SqlState.NULL_NOT_ALLOWED.failure("null values cannot be formatted as an SQL identifier");
                }
                yield Identifiers.quote(value);
            }
            default -> throw SqlState.INVALID_PARAMETER
                    .failure("unrecognized format() type specifier \"" + type + "\"").withHint("use %s, %I, %L or %%");
        };
    }

    private static long bytes(String text) {
        Matcher size = SIZE.matcher(text);
        int power = !size.matches()
                ? -1
                : size.group(2).isEmpty() || size.group(2).equalsIgnoreCase("B")
                        ? 0
                        : Iterables.indexOf(UNITS, size.group(2)::equalsIgnoreCase);
        if (power < 0 || size.group(1).length() > MAX_SIZE_DIGITS) {
            throw SqlState.INVALID_PARAMETER.failure("invalid size: \"" + Casts.shorten(text)
                    + "\"").withHint("use a number and one of the units " + String.join(", ", UNITS));
        }
        BigInteger bytes = new BigDecimal(size.group(1)).multiply(KILO.pow(power)).setScale(0, RoundingMode.HALF_UP)
                .toBigInteger();
        if (bytes.bitLength() >= Long.SIZE) {
            throw SqlState.NUMERIC_OUT_OF_RANGE.failure("bigint out of range");
        }
        return bytes.longValue();
    }
}
