package io.nokv.sql.jsonpath;

import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Arithmetic;
import io.nokv.sql.expr.Casts;
import io.nokv.sql.json.JsonValue.Kind;
import io.nokv.sql.json.Jsonb;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The steps of a path, and its arithmetic. A step with {@code lenient} ignores the items that lack what it selects. */
final class Accessors {
    /** An inclusive range of subscripts. */
    record Range(Path from, Path to) {}

    private Accessors() {}

    /** Applies a step to each item of a path. */
    static Path then(Path path, Path step) {
        return (context, current, out) -> path.emit(context, current, item -> {
            context.statement().tick();
            step.emit(context, item, out);
        });
    }

    /** Returns the step for {@code .key}, or for {@code .*} if the key is null. */
    static Path member(@Nullable String key, boolean lenient) {
        return (context, current, out) -> context.unwrapped(current).forEach(item -> {
            Jsonb value = key == null ? null : item.member(key);
            if (value != null) {
                out.accept(value);
            } else if (key == null && item.kind() == Kind.OBJECT) {
                item.members().forEach(member -> out.accept(member.getValue()));
            } else if (!lenient) {
                throw key == null
                        ? Path.mismatch("2203C", "the JSON path step .* needs an object")
                        : Path.mismatch("2203A", "the JSON value has no member \"" + Casts.shorten(key) + "\"");
            }
        });
    }

    /** Implements {@code .**}, which returns an item and all its descendants. */
    static void descendants(Path.Context context, Jsonb item, Consumer<Jsonb> out) {
        context.statement().tick();
        out.accept(item);
        item.elements().forEach(element -> descendants(context, element, out));
        item.members().forEach(member -> descendants(context, member.getValue(), out));
    }

    private static List<Jsonb> elements(Path.Context context, Jsonb item, boolean lenient) {
        if (item.kind() != Kind.ARRAY && !lenient) {
            throw Path.mismatch("22039", "a subscript in a JSON path needs an array");
        }
        return item.kind() != Kind.ARRAY && context.lax() ? List.of(item) : item.elements();
    }

    /** Returns the step for {@code [*]}. */
    static Path allElements(boolean lenient) {
        return (context, item, out) -> elements(context, item, lenient).forEach(out);
    }

    /** Returns a path followed by subscripts. They are evaluated for the current item of the whole path. */
    static Path subscripted(Path path, List<Range> ranges, boolean lenient) {
        return (context, current, out) -> path.emit(context, current, item -> {
            List<Jsonb> elements = elements(context, item, lenient);
            Path.Context inner = context.withLast(elements.size() - 1);
            for (Range range : ranges) {
                context.statement().tick();
                int from = subscript(range.from, inner, current);
                int to = subscript(range.to, inner, current);
                if (!lenient && (from < 0 || from > to || to >= elements.size())) {
                    throw Path.mismatch("22033", "a subscript in a JSON path is out of bounds");
                }
                for (int i = Math.max(0, from); i <= Math.min(to, elements.size() - 1); i++) {
                    out.accept(elements.get(i));
                }
            }
        });
    }

    private static int subscript(Path path, Path.Context context, Jsonb current) {
        try {
            return single(path.items(context, current), "22033").setScale(0, RoundingMode.DOWN).intValueExact();
        } catch (ArithmeticException _) {
            throw Path.mismatch("22033", "a subscript in a JSON path is out of the range of INTEGER");
        }
    }

    static Path filter(Predicates.Condition condition) {
        return (context, current, out) -> context.unwrapped(current).forEach(item -> {
            context.statement().tick();
            if (Boolean.TRUE.equals(condition.test(context, item))) {
                out.accept(item);
            }
        });
    }

    /** Returns the step for {@code .name()}. */
    static Path method(String name, boolean lenient) {
        return switch (name) {
            case "type" -> (_, item, out) -> out.accept(Jsonb.of(item.kind().name().toLowerCase(Locale.ROOT)));
            case "size" -> (context, item, out) -> {
                List<Jsonb> elements = elements(context, item, lenient);
                if (context.lax() || item.kind() == Kind.ARRAY) {
                    out.accept(Jsonb.of(BigDecimal.valueOf(elements.size())));
                }
            };
            case "abs" -> numeric("22036", BigDecimal::abs);
            case "floor" -> numeric("22036", number -> number.setScale(0, RoundingMode.FLOOR));
            case "ceiling" -> numeric("22036", number -> number.setScale(0, RoundingMode.CEILING));
            case "double", "number" -> (context, current, out) -> context.unwrapped(current)
                    .forEach(item -> out.accept(Jsonb.of(item.kind() == Kind.STRING
                            ? parsed((String) item.as(Kind.STRING), name.equals("double"))
                            : single(List.of(item), "22036"))));
            default -> throw SqlState.NOT_SUPPORTED.failure("the JSON path method " + name + "() is not supported");
        };
    }

    private static BigDecimal parsed(String text, boolean asDouble) {
        try {
            BigDecimal exact = Casts.toDecimal(text);
            return asDouble ? Casts.toDecimal(exact.doubleValue()) : exact;
        } catch (SqlFailure e) {
            Path.suppress(e);
            throw Path.mismatch("22036", "the JSON string \"" + Casts.shorten(text) + "\" is not a valid number");
        }
    }

    static Path numeric(String sqlState, UnaryOperator<BigDecimal> function) {
        return (context, current, out) -> context.unwrapped(current)
                .forEach(item -> out.accept(Jsonb.of(function.apply(single(List.of(item), sqlState)))));
    }

    private static BigDecimal single(List<Jsonb> items, String sqlState) {
        if (items.size() != 1 || items.getFirst().kind() != Kind.NUMBER) {
            throw Path.mismatch(sqlState, "an operand in a JSON path is not a single number");
        }
        return (BigDecimal) items.getFirst().as(Kind.NUMBER);
    }

    static Path arithmetic(String operator, Path left, Path right) {
        return (context, current, out) -> {
            BigDecimal a = single(left.operands(context, current), "22038");
            BigDecimal b = single(right.operands(context, current), "22038");
            if (b.signum() == 0 && "/%".contains(operator)) {
                throw SqlState.DIVISION_BY_ZERO.failure("division by zero");
            }
            out.accept(Jsonb.of(switch (operator) {
                case "+" -> a.add(b);
                case "-" -> a.subtract(b);
                case "*" -> a.multiply(b);
                case "/" -> Arithmetic.divide(a, b);
                default -> a.remainder(b);
            }));
        };
    }
}
