package io.nokv.sql.array;

import io.nokv.sql.array.ArrayValue.Dimension;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Subscripts, concatenation and searches, with PostgreSQL's rules for dimensions and bounds. */
public final class ArrayOperations {
    private ArrayOperations() {}

    /** Returns the element with these subscripts, or null if they are out of range or not one for each dimension. */
    public static @Nullable Object element(ArrayValue array, int... subscripts) {
        if (subscripts.length != array.dimensions().size()) {
            return null;
        }
        int offset = 0;
        for (int i = 0; i < subscripts.length; i++) {
            Dimension dimension = array.dimensions().get(i);
            if (subscripts[i] < dimension.lower() || subscripts[i] > dimension.upper()) {
                return null;
            }
            offset = offset * dimension.length() + subscripts[i] - dimension.lower();
        }
        return array.elements().get(offset);
    }

    /** Returns a slice. {@code bounds} has the first and the last subscript of each leading dimension. */
    public static ArrayValue slice(ArrayValue array, int... bounds) {
        List<Dimension> taken = new ArrayList<>();
        for (Dimension dimension : array.dimensions()) {
            int at = 2 * taken.size();
            int from = at < bounds.length ? Math.max(bounds[at], dimension.lower()) : dimension.lower();
            int to = at < bounds.length ? Math.min(bounds[at + 1], dimension.upper()) : dimension.upper();
            taken.add(from > to ? new Dimension(0, 0) : new Dimension(from - dimension.lower(), to - from + 1));
        }
        List<@Nullable Object> elements = new ArrayList<>();
        if (bounds.length <= 2 * taken.size()) {
            collect(array, taken, 0, 0, elements);
        }
        return new ArrayValue(array.elementType(), taken.stream().map(each -> new Dimension(1, each.length())).toList(),
                elements);
    }

    private static void collect(ArrayValue array, List<Dimension> taken, int level, int offset,
            List<@Nullable Object> into) {
        if (level == taken.size()) {
            into.add(array.elements().get(offset));
            return;
        }
        for (int i = taken.get(level).lower(); i <= taken.get(level).upper(); i++) {
            collect(array, taken, level + 1, offset * array.dimensions().get(level).length() + i, into);
        }
    }

    /** Returns the result of {@code array_dims}. */
    public static String bounds(ArrayValue array) {
        return array.dimensions().stream().map(each -> "[" + each.lower() + ":" + each.upper() + "]")
                .collect(Collectors.joining());
    }

    /** Builds an array with one more dimension from arrays of the same shape. A null counts as an empty array. */
    public static ArrayValue stack(DataType elementType, List<?> arrays) {
        List<Dimension> inner = null;
        List<@Nullable Object> elements = new ArrayList<>();
        long bytes = 0;
        for (Object each : arrays) {
            ArrayValue array = each == null ? ArrayValue.of(elementType, List.of()) : (ArrayValue) each;
            if (inner != null && !inner.equals(array.dimensions())) {
                throw SqlState.ARRAY_SUBSCRIPT
                        .failure("the rows of a multidimensional array must have the same dimensions");
            }
            inner = array.dimensions();
            bytes = CompositeLimit.check(bytes + array.weight());
            elements.addAll(array.elements());
        }
        return new ArrayValue(elementType,
                withFirst(new Dimension(1, arrays.size()), inner == null ? List.of() : inner),
                elements);
    }

    private static List<Dimension> withFirst(Dimension first, List<Dimension> rest) {
        List<Dimension> dimensions = new ArrayList<>(rest);
        dimensions.addFirst(first);
        return dimensions;
    }

    /** Concatenates two arrays. One of them may have one dimension less, and is then one row of the result. */
    public static @Nullable ArrayValue concatenate(@Nullable ArrayValue left, @Nullable ArrayValue right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        if (left.isEmpty() || right.isEmpty()) {
            return left.isEmpty() ? right : left;
        }
        List<Dimension> outer = (right.dimensions().size() > left.dimensions().size() ? right : left).dimensions();
        List<Dimension> row = outer.subList(1, outer.size());
        List<@Nullable Object> elements = new ArrayList<>(left.elements());
        elements.addAll(right.elements());
        return new ArrayValue(left.elementType(),
                withFirst(new Dimension(outer.getFirst().lower(), rows(left, row) + rows(right, row)), row), elements);
    }

    private static int rows(ArrayValue array, List<Dimension> row) {
        List<Dimension> own = array.dimensions();
        if (own.equals(row)) {
            return 1;
        }
        if (!own.subList(1, own.size()).equals(row)) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("cannot concatenate incompatible arrays");
        }
        return own.getFirst().length();
    }

    /** Adds an element at the start or the end. A null array counts as empty. */
    public static ArrayValue add(DataType elementType, @Nullable ArrayValue array, @Nullable Object element,
            boolean atEnd) {
        if (array != null && array.dimensions().size() > 1) {
            throw SqlState.DATA_EXCEPTION.failure("argument must be empty or one-dimensional array");
        }
        List<@Nullable Object> elements = new ArrayList<>(array == null ? List.of() : array.elements());
        elements.add(atEnd ? elements.size() : 0, element);
        return ArrayValue.of(elementType, elements, array == null ? 1 : lowerBound(array));
    }

    private static int lowerBound(ArrayValue array) {
        return array.isEmpty() ? 1 : array.dimensions().getFirst().lower();
    }

    /** Returns the distinct elements other than NULL, in order. */
    public static NavigableSet<Object> distinct(ArrayValue array) {
        TreeSet<Object> values = new TreeSet<>(array.elementType()::compare);
        array.elements().stream().filter(Objects::nonNull).forEach(values::add);
        return values;
    }

    /** Evaluates {@code whole @> part}. NULL equals nothing. */
    public static boolean contains(ArrayValue whole, ArrayValue part) {
        return !part.elements().contains(null) && distinct(whole).containsAll(part.elements());
    }

    /** Evaluates {@code left && right}. */
    public static boolean overlap(ArrayValue left, ArrayValue right) {
        return distinct(left).stream().anyMatch(distinct(right)::contains);
    }

    /** Returns the subscripts of the elements that are not distinct from a value. */
    public static List<Integer> positions(ArrayValue array, @Nullable Object wanted) {
        requireOneDimension(array, "searching for elements in");
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < array.elements().size(); i++) {
            if (matches(array, array.elements().get(i), wanted)) {
                positions.add(lowerBound(array) + i);
            }
        }
        return positions;
    }

    public static ArrayValue remove(ArrayValue array, @Nullable Object unwanted) {
        requireOneDimension(array, "removing elements from");
        return ArrayValue.of(array.elementType(),
                array.elements().stream().filter(each -> !matches(array, each, unwanted)).toList(), lowerBound(array));
    }

    public static ArrayValue replace(ArrayValue array, @Nullable Object old, @Nullable Object replacement) {
        return new ArrayValue(array.elementType(), array.dimensions(),
                array.elements().stream().map(each -> matches(array, each, old) ? replacement : each).toList());
    }

    private static boolean matches(ArrayValue array, @Nullable Object a, @Nullable Object b) {
        return (a == null || b == null) ? (a == null && b == null) : array.elementType().compare(a, b) == 0;
    }

    private static void requireOneDimension(ArrayValue array, String action) {
        if (array.dimensions().size() > 1) {
            throw SqlState.NOT_SUPPORTED.failure(action + " multidimensional arrays is not supported");
        }
    }

    /** Removes rows from the end of the first dimension. */
    public static ArrayValue trim(ArrayValue array, int count) {
        int length = array.isEmpty() ? 0 : array.dimensions().getFirst().length();
        if (count < 0 || count > length) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("number of elements to trim must be between 0 and " + length);
        }
        return slice(array, Integer.MIN_VALUE, lowerBound(array) + length - count - 1);
    }

    /** Returns an array of copies of a value. Without lower bounds, all dimensions start at 1. */
    public static ArrayValue fill(DataType elementType, @Nullable Object value, ArrayValue lengths,
            @Nullable ArrayValue lowerBounds) {
        List<Integer> sizes = integers(lengths);
        List<Integer> lowers = lowerBounds == null ? Collections.nCopies(sizes.size(), 1) : integers(lowerBounds);
        if (lowers.size() != sizes.size()) {
            throw SqlState.ARRAY_SUBSCRIPT.failure("array_fill needs one lower bound for each dimension"
                    + ", but its second argument (the lengths) has " + sizes.size()
                    + " elements and its third (the lower bounds) has " + lowers.size());
        }
        List<Dimension> dimensions = new ArrayList<>();
        long count = sizes.isEmpty() ? 0 : 1;
        for (int size : sizes) {
            count *= size;
            CompositeLimit.check(size < 0 ? Long.MAX_VALUE : count * ArrayValue.ELEMENT_BYTES);
            dimensions.add(new Dimension(lowers.get(dimensions.size()), size));
        }
        return new ArrayValue(elementType, dimensions, Collections.nCopies((int) count, value));
    }

    private static List<Integer> integers(ArrayValue array) {
        if (array.dimensions().size() > 1) {
            throw SqlState.ARRAY_SUBSCRIPT
                    .failure("the second and third arguments of array_fill cannot be nested arrays; "
                            + "for a 2 x 3 array of zeros, write array_fill(0, ARRAY[2, 3])");
        }
        if (array.elements().contains(null)) {
            throw SqlState.NULL_NOT_ALLOWED.failure("dimension values cannot be null");
        }
        return array.elements().stream().map(each -> ((Number) Objects.requireNonNull(each)).intValue()).toList();
    }
}
