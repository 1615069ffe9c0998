package io.nokv.sql.composite;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayOperations;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Like;
import io.nokv.sql.expr.OuterValue;
import io.nokv.sql.expr.Patterns;
import io.nokv.sql.expr.SelfCompiled;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Dialect;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.ComparisonRules;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Rule;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexDynamicParam;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.OperandTypes;
import org.jspecify.annotations.Nullable;

/** A comparison or pattern match with the elements of an array: {@code x = ANY(array)}, {@code x NOT LIKE ALL(array)}. */
public final class ArrayQuantifier extends SqlFunction implements SelfCompiled {
    private static final Resolution.Builder TRIM_ELEMENTS = Computed.strict("RTRIM_ELEMENTS", values -> {
        ArrayValue array = (ArrayValue) values[0];
        return array.map(array.elementType(), each -> Texts.trim((String) each, " ", false, true));
    });

    private final String comparison;
    private final boolean all;
    private final Dialect dialect;

    /** An array, prepared for many values. {@code decides} tells whether an element makes ANY true or ALL false. */
    private record Prepared(boolean isEmpty, boolean hasNull, BiPredicate<Object, Frame> decides) {}

    /** The first array of an execution. RETURNING passes the columns of joined tables as parameters, so these can change between rows. */
    private record Cached(List<Object> arguments, @Nullable Object prepared) {
        boolean isFor(int[] parameters, Frame frame) {
            for (int i = 0; i < parameters.length; i++) {
                if (!Objects.equals(arguments.get(i), frame.parameter(parameters[i]))) {
                    return false;
                }
            }
            return true;
        }
    }

    private ArrayQuantifier(String comparison, boolean all, Dialect dialect) {
        // Calcite merges calls with equal names.
        super(name(comparison, all) + (dialect == Dialect.POSTGRESQL || !comparison.matches(".*(LIKE|~).*")
                ? ""
                : " " + dialect.name()), SqlKind.OTHER_FUNCTION, null, null, OperandTypes.VARIADIC,
                SqlFunctionCategory.SYSTEM);
        this.comparison = comparison;
        this.all = all;
        this.dialect = dialect;
    }

    /** Returns whether the elements are compared by {@code =} or {@code <>}. */
    public boolean testsEquality() {
        return comparison.equals("=") || comparison.equals("<>");
    }

    static String name(String comparison, boolean all) {
        return comparison + (all ? " ALL" : " ANY");
    }

    /** @param comparison the symbol of a comparison or of a regular expression match, or a form of LIKE */
    static Rule rule(String comparison, boolean all) {
        return (resolver, operands) -> {
            List<RelDataType> types = new ArrayQuantifier(comparison, all, Dialect.NOKV).operandTypes(resolver,
                    operands);
            if (types == null) {
                return null;
            }
            RelDataType array = resolver.arrayOf(types.get(1));
            ArrayQuantifier operator = new ArrayQuantifier(comparison, all, Dialect.exact(resolver.types()));
            return new Resolution(
                    List.of(types.get(0),
                            operands.get(1).id() == Column.Type.VARCHAR ? resolver.typeOf(operands.get(1)) : array),
                    resolver.nullable(resolver.type(Column.Type.BOOLEAN), true),
                    (rex, type, values) -> {
                        RexNode elements = Polymorphic.asArray(rex, values.get(1), array);
                        boolean asChar = NamedType.variantOf(types.get(1)) == NamedType.Variant.PADDED;
                        boolean hasPadding = asChar || Polymorphic.elementOf(resolver, operands.get(1))
                                .variant() == NamedType.Variant.PADDED;
                        return rex.makeCall(type, operator,
                                List.of(asChar ? ComparisonRules.trim(rex, values.get(0)) : values.get(0),
                                        hasPadding
                                                ? TRIM_ELEMENTS.build(rex, elements.getType(), List.of(elements))
                                                : elements));
                    });
        };
    }

    /** Returns the types of the value and of the elements, or null if they do not fit. */
    private @Nullable List<RelDataType> operandTypes(Resolver resolver, List<Operand> operands) {
        if (resolver.lenient() && !Polymorphic.isArray(resolver, operands.get(1))) {
            throw SqlState.DATATYPE_MISMATCH.failure("ANY and ALL need an array or a subquery");
        }
        if (operands.get(0).id().element() != null || !Polymorphic.isArray(resolver, operands.get(1))) {
            return null;
        }
        List<Operand> compared = List.of(operands.get(0), Polymorphic.elementOf(resolver, operands.get(1)));
        if (!isPattern() && operands.get(0).variant() == NamedType.Variant.PADDED
                && NamedType.idOf(resolver.typeOf(operands.get(1))) == Column.Type.VARCHAR_ARRAY) {
            // As in a comparison with one VARCHAR, the blanks of both sides are ignored.
            return Collections.nCopies(2, resolver.typeOf(operands.get(0)));
        }
        if (!isPattern()) {
            return ComparisonRules.operandTypes(resolver, compared, false);
        }
        RelDataType text = resolver.type(Column.Type.VARCHAR);
        return resolver.lenient()
                || compared.stream().allMatch(each -> Coercions.isImplicit(each.id(), Column.Type.VARCHAR))
                        ? List.of(text, text)
                        : null;
    }

    private boolean isPattern() {
        return comparison.contains("~") || comparison.endsWith("LIKE");
    }

    /** Returns whether it is {@code = ANY}, which is true only for the elements. */
    public boolean isMembership() {
        return comparison.equals("=") && !all;
    }

    @Override
    public Expr compile(RexCall call, List<Expr> operands) {
        RexNode array = call.getOperands().get(1);
        boolean constant = RelOptUtil.InputFinder.bits(array).isEmpty() && !OuterValue.isIn(array)
                && RexUtil.isDeterministic(array);
        Expr prepare = (row, frame) -> operands.get(1).eval(row, frame) instanceof ArrayValue elements
                ? new Prepared(elements.isEmpty(), elements.elements().contains(null),
                        isPattern() ? matcher(elements) : comparator(elements, constant))
                : null;
        int[] parameters = parametersIn(array).toArray();
        Expr first = (row, frame) -> new Cached(Arrays.stream(parameters).mapToObj(frame::parameter).toList(),
                prepare.eval(row, frame));
        return (row, frame) -> {
            if (!((constant && frame.once(first) instanceof Cached cached && cached.isFor(parameters, frame)
                    ? cached.prepared
                    : prepare.eval(row, frame)) instanceof Prepared prepared)) {
                return null;
            }
            Object value = operands.getFirst().eval(row, frame);
            if (prepared.isEmpty || value == null) {
                return prepared.isEmpty ? all : null;
            }
            return prepared.decides.test(value, frame) ? (Boolean) !all : prepared.hasNull ? null : (Boolean) all;
        };
    }

    private static IntStream parametersIn(RexNode node) {
        return switch (node) {
            case RexDynamicParam parameter -> IntStream.of(parameter.getIndex());
            case RexCall call -> call.getOperands().stream().flatMapToInt(ArrayQuantifier::parametersIn);
            default -> IntStream.empty();
        };
    }

    private BiPredicate<Object, Frame> comparator(ArrayValue array, boolean indexed) {
        if (!indexed) {
            return (value, frame) -> {
                frame.tick();
                return array.elements().stream().anyMatch(element -> element != null && decides(value, element));
            };
        }
        if (comparison.equals(all ? "<>" : "=") && array.elements().stream().allMatch(String.class::isInstance)) {
            Set<Object> texts = new HashSet<>(array.elements());
            return (value, _) -> texts.contains(value);
        }
        NavigableSet<Object> sorted = ArrayOperations.distinct(array);
        return (value, _) -> !sorted.isEmpty() && (decides(value, sorted.first()) || decides(value, sorted.last())
                || (decides(value, value) && sorted.contains(value)));
    }

    private boolean decides(Object value, Object element) {
        int order = Values.compare(value, element);
        return comparison.contains(order < 0 ? "<" : order > 0 ? ">" : "=") != all;
    }

    private BiPredicate<Object, Frame> matcher(ArrayValue array) {
        boolean deciding = (comparison.startsWith("!") || comparison.startsWith("NOT")) == all;
        List<BiPredicate<String, Frame>> patterns = array.elements().stream().filter(Objects::nonNull)
                .map(pattern -> pattern((String) pattern)).toList();
        return (value, frame) -> patterns.stream().anyMatch(pattern -> {
            frame.tick();
            return pattern.test((String) value, frame) == deciding;
        });
    }

    private BiPredicate<String, Frame> pattern(String pattern) {
        if (comparison.endsWith("LIKE")) {
            Like like = Like.of(
                    dialect.ofLike() == Dialect.NOKV_WITH_LIKE_ESCAPES ? Like.quoteLoneBackslashes(pattern) : pattern,
                    dialect.ofLike() == Dialect.NOKV ? null : "\\", comparison.endsWith("ILIKE"));
            return (text, frame) -> like.matches(text, frame::tick);
        }
        Patterns.Cache cache = new Patterns.Cache(dialect.base());
        return (text, frame) -> Patterns.isFound(cache, frame.in(dialect), text, pattern,
                comparison.endsWith("*") ? "i" : "");
    }

    /** Returns an expression for the list of the elements that are not NULL. Each index converts them to its own type. */
    public static Expr keys(Expr array) {
        return (row, frame) -> array.eval(row, frame) instanceof ArrayValue elements
                ? elements.elements().stream().filter(Objects::nonNull).toList()
                : List.of();
    }
}
