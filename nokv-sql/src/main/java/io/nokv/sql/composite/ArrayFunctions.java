package io.nokv.sql.composite;

import static io.nokv.sql.composite.Polymorphic.ARRAY;
import static io.nokv.sql.composite.Polymorphic.ELEMENT;

import io.nokv.sql.api.Column;
import io.nokv.sql.array.ArrayOperations;
import io.nokv.sql.array.ArrayValue;
import io.nokv.sql.array.ArrayValue.Dimension;
import io.nokv.sql.composite.Polymorphic.Body;
import io.nokv.sql.composite.Polymorphic.Slot;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.Texts;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.NamedType;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.unnest.SetFunctions;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.apache.calcite.rel.type.RelDataType;
import org.jspecify.annotations.Nullable;

/** The constructors, operators and functions of arrays. */
public final class ArrayFunctions {
    /** {@code ARRAY[...]}. */
    public static final String CONSTRUCTOR = "array";
    /** {@code ARRAY[...]::type[]}. The first operand is a NULL of the array type. */
    static final String TYPED_CONSTRUCTOR = "nokv_typed_array";
    static final String SUBSCRIPT = "nokv_subscript";
    static final String SLICE = "nokv_slice";

    private static final Slot INTEGER = Slot.of(Column.Type.INTEGER);
    private static final Slot INTEGERS = Slot.of(Column.Type.INTEGER_ARRAY);
    private static final Slot BOOLEAN = Slot.of(Column.Type.BOOLEAN);
    private static final Slot TEXT = Slot.of(Column.Type.VARCHAR);

    private final FunctionTable table;

    private ArrayFunctions(FunctionTable table) {
        this.table = table;
    }

    static void register(FunctionTable table) {
        ArrayFunctions functions = new ArrayFunctions(table);
        table.add(CONSTRUCTOR, ArrayFunctions::constructor);
        table.add(TYPED_CONSTRUCTOR, ArrayFunctions::typedConstructor);
        functions.subscripts();
        functions.operators();
        functions.shapes();
        functions.searches();
        functions.sets();
    }

    private void strict(String name, Slot result, List<Slot> parameters, Body body) {
        table.add(name, new Polymorphic(name, result, parameters, true, body));
    }

    private void withNulls(String name, Slot result, List<Slot> parameters, Body body) {
        table.add(name, new Polymorphic(name, result, parameters, false, body));
    }

    /** Adds a function that is NULL if its first argument, an array, is. */
    private void ofArray(String name, Slot result, List<Slot> parameters, Body body) {
        withNulls(name, result, parameters, (v, type, frame) -> v[0] == null ? null : body.apply(v, type, frame));
    }

    private static ArrayValue array(Object value) {
        return (ArrayValue) value;
    }

    private static int integer(Object value) {
        return ((Number) value).intValue();
    }

    private static @Nullable Resolution constructor(Resolver resolver, List<Operand> operands) {
        if (operands.isEmpty()) {
            throw SqlState.INDETERMINATE_PARAMETER
                    .failure("cannot determine type of empty array; cast it, as in ARRAY[]::integer[]");
        }
        RelDataType common = new Resolver(resolver.types(), false).commonType(operands);
        if (common == null && resolver.lenient()) {
            throw SqlState.DATATYPE_MISMATCH.failure(
                    "the elements of an ARRAY have no common type; cast them to the same type");
        }
        if (common == null) {
            return null;
        }
        Column.Type id = DataTypes.of(common).id();
        return new Resolution(Collections.nCopies(operands.size(), resolver.unbounded(common)),
                resolver.arrayOf(common),
                construct(id));
    }

    private static Resolution.Builder construct(Column.Type item) {
        DataType element = DataTypes.of(item.array().element());
        return Resolution.Builder.of(new Computed("ARRAY", false,
                (_, items) -> Polymorphic.withNulls(items, (values, _) -> item.element() == null
                        ? ArrayValue.of(element, Arrays.asList(values))
                        : ArrayOperations.stack(element, Arrays.asList(values)))));
    }

    private static @Nullable Resolution typedConstructor(Resolver resolver, List<Operand> operands) {
        Column.Type array = DataTypes.of(resolver.typeOf(operands.getFirst())).id();
        List<Operand> items = operands.subList(1, operands.size());
        Column.Type item = items.stream().anyMatch(each -> each.id().element() != null) ? array : array.element();
        if (!items.stream().allMatch(each -> Coercions.isExplicit(each.id(), Coercions.baseOf(item)))) {
            return null;
        }
        RelDataType result = resolver.unbounded(resolver.typeOf(operands.getFirst()));
        RelDataType itemType = item == array
                ? result
                : resolver.unbounded(Objects.requireNonNull(result.getComponentType()));
        List<RelDataType> types = new ArrayList<>(List.of(result));
        items.forEach(each -> types.add(each.isUnknown() ? itemType : resolver.typeOf(each)));
        return new Resolution(types, result, (rex, type, values) -> construct(item).build(rex, type,
                values.stream().skip(1).map(value -> Coercions.cast(rex, value, itemType)).toList()));
    }

    private void subscripts() {
        table.add(SUBSCRIPT, ArrayFunctions::characterOfName);
        for (int count = 1; count <= ArrayValue.MAX_DIMENSIONS; count++) {
            strict(SUBSCRIPT, ELEMENT, withIntegers(count),
                    (v, _, _) -> ArrayOperations.element(array(v[0]), integers(v)));
            strict(SLICE, ARRAY, withIntegers(2 * count), (v, _, _) -> ArrayOperations.slice(array(v[0]), integers(v)));
        }
    }

    /** A name is an array of "char" that starts at 0. pg_dump recognizes array types by {@code typname[0]}. */
    private static @Nullable Resolution characterOfName(Resolver resolver, List<Operand> operands) {
        if (operands.size() != 2 || operands.getFirst().isUnknown()
                || NamedType.idOf(resolver.typeOf(operands.getFirst())) != Column.Type.NAME
                || !Coercions.isImplicit(operands.getLast().id(), Column.Type.INTEGER)) {
            return null;
        }
        return new Resolution(List.of(resolver.type(Column.Type.NAME), resolver.type(Column.Type.INTEGER)),
                resolver.nullable(resolver.type(Column.Type.CHAR), true), Computed.strict("NAME_SUBSCRIPT", v -> {
                    int index = integer(v[1]);
                    return index < 0
                            ? null
                            : ((String) v[0]).codePoints().skip(index).mapToObj(Character::toString).findFirst()
                                    .orElse("");
                }));
    }

    private static List<Slot> withIntegers(int count) {
        return IntStream.rangeClosed(0, count).mapToObj(i -> i == 0 ? ARRAY : INTEGER).toList();
    }

    private static int[] integers(Object[] values) {
        return Arrays.stream(values).skip(1).mapToInt(ArrayFunctions::integer).toArray();
    }

    private void operators() {
        Body concatenate = (v, _, _) -> ArrayOperations.concatenate(array(v[0]), array(v[1]));
        Body append = (v, type, _) -> ArrayOperations.add(type, array(v[0]), v[1], true);
        Body prepend = (v, type, _) -> ArrayOperations.add(type, array(v[1]), v[0], false);
        withNulls("||", ARRAY, List.of(ARRAY, ARRAY), concatenate);
        withNulls("||", ARRAY, List.of(ARRAY, ELEMENT), append);
        withNulls("||", ARRAY, List.of(ELEMENT, ARRAY), prepend);
        withNulls("array_cat", ARRAY, List.of(ARRAY, ARRAY), concatenate);
        withNulls("array_append", ARRAY, List.of(ARRAY, ELEMENT), append);
        withNulls("array_prepend", ARRAY, List.of(ELEMENT, ARRAY), prepend);
        strict("@>", BOOLEAN, List.of(ARRAY, ARRAY), (v, _, _) -> ArrayOperations.contains(array(v[0]), array(v[1])));
        strict("<@", BOOLEAN, List.of(ARRAY, ARRAY), (v, _, _) -> ArrayOperations.contains(array(v[1]), array(v[0])));
        strict("&&", BOOLEAN, List.of(ARRAY, ARRAY), (v, _, _) -> ArrayOperations.overlap(array(v[0]), array(v[1])));
    }

    private void shapes() {
        strict("cardinality", INTEGER, List.of(ARRAY), (v, _, _) -> array(v[0]).elements().size());
        strict("array_ndims", INTEGER, List.of(ARRAY),
                (v, _, _) -> array(v[0]).isEmpty() ? null : array(v[0]).dimensions().size());
        strict("array_dims", TEXT, List.of(ARRAY),
                (v, _, _) -> array(v[0]).isEmpty() ? null : ArrayOperations.bounds(array(v[0])));
        ofDimension("array_length", Dimension::length);
        ofDimension("array_lower", Dimension::lower);
        ofDimension("array_upper", Dimension::upper);
        strict("trim_array", ARRAY, List.of(ARRAY, INTEGER),
                (v, _, _) -> ArrayOperations.trim(array(v[0]), integer(v[1])));
        ArrayFunctions random = new ArrayFunctions(table.declaring(Effect.VOLATILE));
        random.strict("array_sample", ARRAY, List.of(ARRAY, INTEGER),
                (v, _, frame) -> sample(array(v[0]), integer(v[1]), 1, frame));
        random.strict("array_shuffle", ARRAY, List.of(ARRAY), (v, _, frame) -> array(v[0]).isEmpty()
                ? v[0]
                : sample(array(v[0]), array(v[0]).dimensions().getFirst().length(),
                        array(v[0]).dimensions().getFirst().lower(), frame));
        Body fill = (v, type, _) -> {
            if (v[1] == null || v[v.length - 1] == null) {
                throw SqlState.NULL_NOT_ALLOWED.failure("the dimensions and bounds of array_fill cannot be null");
            }
            return ArrayOperations.fill(type, v[0], array(v[1]), v.length > 2 ? array(v[2]) : null);
        };
        withNulls("array_fill", ARRAY, List.of(ELEMENT, INTEGERS), fill);
        withNulls("array_fill", ARRAY, List.of(ELEMENT, INTEGERS, INTEGERS), fill);
        ofArray("array_to_string", TEXT, List.of(ARRAY, TEXT), ArrayFunctions::join);
        ofArray("array_to_string", TEXT, List.of(ARRAY, TEXT, TEXT), ArrayFunctions::join);
    }

    /** Returns {@code count} items of the first dimension in random order, with subscripts from {@code lower}. */
    private static ArrayValue sample(ArrayValue array, int count, int lower, Frame frame) {
        int length = array.isEmpty() ? 0 : array.dimensions().getFirst().length();
        if (count < 0 || count > length) {
            throw SqlState.INVALID_PARAMETER.failure("the sample size " + count + " must be between 0 and " + length);
        }
        if (count == 0) {
            return ArrayValue.of(array.elementType(), List.of());
        }
        int width = array.elements().size() / length;
        List<@Nullable Object> elements = new ArrayList<>(array.elements());
        for (int i = 0; i < count; i++) {
            int chosen = i + (int) (((Execution) frame).terms().workspace().random().next() * (length - i));
            for (int k = 0; k < width; k++) {
                Collections.swap(elements, i * width + k, chosen * width + k);
            }
        }
        List<Dimension> dimensions = new ArrayList<>(array.dimensions());
        dimensions.set(0, new Dimension(lower, count));
        return new ArrayValue(array.elementType(), dimensions, elements.subList(0, count * width));
    }

    private void ofDimension(String name, ToIntFunction<Dimension> property) {
        strict(name, INTEGER, List.of(ARRAY, INTEGER),
                (v, _, _) -> Optional.ofNullable(dimension(v)).map(property::applyAsInt).orElse(null));
    }

    private static @Nullable Dimension dimension(Object[] arrayAndNumber) {
        List<Dimension> dimensions = array(arrayAndNumber[0]).dimensions();
        int number = integer(arrayAndNumber[1]);
        return number < 1 || number > dimensions.size() ? null : dimensions.get(number - 1);
    }

    private static @Nullable String join(Object[] v, DataType type, Frame frame) {
        if (!(v[1] instanceof String separator)) {
            return null;
        }
        StringBuilder out = new StringBuilder();
        String before = "";
        for (Object element : array(v[0]).elements()) {
            String text = element != null
                    ? type.format(element, Polymorphic.usesZone(type) ? frame.zone() : ZoneOffset.UTC)
                    : v.length > 2 ? (String) v[2] : null;
            if (text != null) {
                Texts.append(out.append(before), text, 0, text.length());
                before = separator;
            }
        }
        return out.toString();
    }

    private void searches() {
        Body position = (v, _, _) -> {
            if (v.length > 2 && v[2] == null) {
                throw SqlState.NULL_NOT_ALLOWED.failure("the initial position of array_position must not be null");
            }
            return ArrayOperations.positions(array(v[0]), v[1]).stream()
                    .filter(at -> v.length < 3 || at >= integer(v[2])).findFirst().orElse(null);
        };
        ofArray("array_position", INTEGER, List.of(ARRAY, ELEMENT), position);
        ofArray("array_position", INTEGER, List.of(ARRAY, ELEMENT, INTEGER), position);
        ofArray("array_positions", INTEGERS, List.of(ARRAY, ELEMENT), (v, _, _) -> ArrayValue
                .of(DataTypes.of(Column.Type.INTEGER), ArrayOperations.positions(array(v[0]), v[1])));
        ofArray("array_remove", ARRAY, List.of(ARRAY, ELEMENT), (v, _, _) -> ArrayOperations.remove(array(v[0]), v[1]));
        ofArray("array_replace", ARRAY, List.of(ARRAY, ELEMENT, ELEMENT),
                (v, _, _) -> ArrayOperations.replace(array(v[0]), v[1], v[2]));
    }

    private void sets() {
        Body elements = (v, _, _) -> array(v[0]).elements();
        strict(SetFunctions.setOf("unnest"), ARRAY, List.of(ARRAY), elements);
        strict(SetFunctions.setOf("_pg_expandarray", "x"), ARRAY, List.of(ARRAY), elements);
        strict(SetFunctions.setOf("_pg_expandarray", "n"), INTEGERS, List.of(ARRAY),
                (v, _, _) -> IntStream.rangeClosed(1, array(v[0]).elements().size()).boxed().toList());
        Body subscripts = (v, _, _) -> {
            Dimension dimension = dimension(v);
            List<Integer> ascending = dimension != null
                    ? IntStream.rangeClosed(dimension.lower(), dimension.upper()).boxed().toList()
                    : List.of();
            return v.length > 2 && (Boolean) v[2] ? ascending.reversed() : ascending;
        };
        strict(SetFunctions.setOf("generate_subscripts"), INTEGERS, List.of(ARRAY, INTEGER), subscripts);
        strict(SetFunctions.setOf("generate_subscripts"), INTEGERS, List.of(ARRAY, INTEGER, BOOLEAN), subscripts);
    }
}
