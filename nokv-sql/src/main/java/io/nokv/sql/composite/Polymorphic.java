package io.nokv.sql.composite;

import java.util.Set;
import java.util.Locale;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayType;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.EnumType;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Rule;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexBuilder;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.type.SqlTypeUtil;
import org.jspecify.annotations.Nullable;

/**
 * A function over arrays of any element type. All its ARRAY and ELEMENT arguments are converted to one element type.
 *
 * @param strict whether the result is NULL if any argument is; otherwise the body receives the NULLs
 */
record Polymorphic(String name, Slot result, List<Slot> parameters, boolean strict, Body body) implements Rule {
    static final Slot ARRAY = new Slot(null, true);
    static final Slot ELEMENT = new Slot(null, false);
    /** The functions that compare elements, and so ignore the padding of CHAR(n). */
    private static final Set<String> SEARCHES = Set.of("@>", "<@", "&&", "ARRAY_POSITION", "ARRAY_POSITIONS",
            "ARRAY_REMOVE", "ARRAY_REPLACE");

    /** The type of a parameter or of the result: a fixed one, the element type, or its array type. */
    record Slot(Column.@Nullable Type fixed, boolean array) {
        static Slot of(Column.Type fixed) {
            return new Slot(fixed, false);
        }

        RelDataType type(Resolver resolver, DataType element) {
            if (fixed == null && element instanceof EnumType) {
                return (array ? new ArrayType(element) : element).relType(resolver.types());
            }
            return resolver.type(fixed != null ? fixed : array ? element.id().array() : element.id());
        }
    }

    interface Body {
        @Nullable
        Object apply(Object[] arguments, DataType element, Frame frame);
    }

    @Override
    public @Nullable Resolution resolve(Resolver resolver, List<Operand> operands) {
        if (operands.size() != parameters.size()
                || (FunctionTable.isSymbol(name) && operands.stream().allMatch(each -> each.id().element() == null))) {
            return null;
        }
        List<Operand> elements = new ArrayList<>();
        for (int i = 0; i < operands.size(); i++) {
            Operand operand = operands.get(i);
            Slot slot = parameters.get(i);
            if (!accepts(resolver, slot, operand)) {
                return null;
            }
            if (slot.fixed == null && !(slot.array && operand.id().element() == null)) {
                elements.add(slot.array ? elementOf(resolver, operand) : operand);
            }
        }
        RelDataType common = resolver.commonType(elements);
        if (common == null) {
            return null;
        }
        // A function that returns text shows the names of objects, not their OIDs.
        DataType element = DataTypes.of(common).id().isObjectName() && result.fixed != null
                && Coercions.baseOf(result.fixed) == Column.Type.VARCHAR
                        ? DataTypes.of(Column.Type.TEXT)
                        : DataTypes.of(common);
        List<RelDataType> wanted = parameters.stream().map(slot -> slot.type(resolver, element)).toList();
        List<RelDataType> types = new ArrayList<>(wanted);
        for (int i = 0; i < operands.size(); i++) {
            if (parameters.get(i).array && operands.get(i).id() == Column.Type.VARCHAR) {
                types.set(i, resolver.typeOf(operands.get(i)));
            }
        }
        boolean trims = SEARCHES.contains(name.toUpperCase(Locale.ROOT))
                && elements.stream().anyMatch(each -> each.variant() == NamedType.Variant.PADDED);
        Computed.SessionBody applied = (values, frame) -> body
                .apply(trims ? Arrays.stream(values).map(Polymorphic::unpadded).toArray() : values, element, frame);
        Computed operator = new Computed(trims ? name + "_PADDED" : name, usesZone(element),
                (_, arguments) -> strict ? Computed.strict(arguments, applied) : withNulls(arguments, applied));
        return new Resolution(types, resolver.nullable(result.type(resolver, element), true),
                (rex, type, values) -> rex.makeCall(type, operator, IntStream.range(0, values.size())
                        .mapToObj(i -> parameters.get(i).array
                                ? asArray(rex, values.get(i), wanted.get(i))
                                : values.get(i))
                        .toList()));
    }

    private static @Nullable Object unpadded(@Nullable Object value) {
        return switch (value) {
            case String text -> TableColumn.unpadded(text);
            case ArrayValue array -> array.map(array.elementType(), each -> Objects.requireNonNull(unpadded(each)));
            case null, default -> value;
        };
    }

    /** Returns whether the text of the values depends on the session's zone. */
    static boolean usesZone(DataType element) {
        return element.id() == Column.Type.TIMESTAMP || element.id() == Column.Type.RECORD;
    }

    private boolean accepts(Resolver resolver, Slot slot, Operand operand) {
        Column.Type id = operand.id();
        if (slot.fixed != null) {
            return Coercions.isImplicit(id, slot.fixed)
                    || (resolver.lenient() && (id == Column.Type.VARCHAR
                            || (Coercions.isNumber(id) && Coercions.isNumber(slot.fixed))));
        }
        return slot.array ? isArray(resolver, operand) : id.element() == null;
    }

    /** Returns whether an operand can be an array. A text can if conversions are lenient. */
    static boolean isArray(Resolver resolver, Operand operand) {
        return operand.isUnknown() || operand.id().element() != null
                || (resolver.lenient() && operand.id() == Column.Type.VARCHAR);
    }

    /** Returns an operand that stands for the elements of an array. They are unknown unless the array has a type. */
    static Operand elementOf(Resolver resolver, Operand array) {
        return new Operand(
                array.id().element() == null ? null : Objects.requireNonNull(resolver.typeOf(array).getComponentType()),
                array.node());
    }

    /** Parses a text as an array. Numbers between blanks are a vector of the catalog, whose subscripts start at 0. */
    static RexNode asArray(RexBuilder rex, RexNode value, RelDataType type) {
        if (!SqlTypeUtil.inCharFamily(value.getType())) {
            return value;
        }
        ArrayType target = (ArrayType) DataTypes.of(type);
        return Computed
                .ofSession("NOKV_ARRAY_OF",
                        (values, frame) -> TimeValues.limit(target.id(),
                                parse((String) values[0], target, frame.zone()), frame))
                .build(rex, rex.getTypeFactory().createTypeWithNullability(type, true), List.of(value));
    }

    private static ArrayValue parse(String text, ArrayType type, ZoneId zone) {
        return text.chars().allMatch(c -> c == ' ' || (c >= '0' && c <= '9'))
                ? ArrayValue.of(type.element(), Arrays.stream(text.split(" ", -1)).filter(each -> !each.isEmpty())
                        .map(each -> type.element().parse(each, zone)).toList(), 0)
                : type.parse(text, zone);
    }

    /** Returns an expression that passes NULL arguments to the body. */
    static Expr withNulls(List<Expr> arguments, Computed.SessionBody body) {
        return (row, frame) -> {
            Object[] values = new Object[arguments.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = arguments.get(i).eval(row, frame);
            }
            frame.tick();
            return body.apply(values, frame);
        };
    }
}
