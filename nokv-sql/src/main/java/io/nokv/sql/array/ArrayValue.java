package io.nokv.sql.array;

import io.nokv.sql.error.SqlState;
import io.nokv.sql.type.DataType;
import io.nokv.sql.type.Datum;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** An immutable array. Its elements are stored in row-major order and may be null. An empty array has no dimensions. */
public final class ArrayValue implements Datum {
    public static final int MAX_DIMENSIONS = 6;
    /** The estimated heap size of an element of fixed size. */
    public static final int ELEMENT_BYTES = 24;

    /** One dimension, with the subscript of its first element. */
    public record Dimension(int lower, int length) {
        public Dimension {
            if ((long) lower + length > Integer.MAX_VALUE) {
                throw SqlState.LIMIT_EXCEEDED.failure("array lower bound is too large: " + lower);
            }
        }

        public int upper() {
            return lower + length - 1;
        }
    }

    private final DataType elementType;
    private final List<Dimension> dimensions;
    private final List<@Nullable Object> elements;
    private final long weight;

    /** @param elements as many as the product of the dimensions' lengths */
    public ArrayValue(DataType elementType, List<Dimension> dimensions, Collection<?> elements) {
        checkDimensions(dimensions.size());
        long bytes = 64;
        for (Object element : elements) {
            bytes += weight(element);
        }
        this.weight = CompositeLimit.check(bytes);
        this.elementType = elementType;
        this.dimensions = elements.isEmpty() ? List.of() : List.copyOf(dimensions);
        this.elements = Collections.unmodifiableList(Arrays.asList(elements.toArray()));
    }

    /** Creates an array with one dimension whose subscripts start at 1. */
    public static ArrayValue of(DataType elementType, Collection<?> elements) {
        return of(elementType, elements, 1);
    }

    public static ArrayValue of(DataType elementType, Collection<?> elements, int lowerBound) {
        return new ArrayValue(elementType, List.of(new Dimension(lowerBound, elements.size())), elements);
    }

    static void checkDimensions(int count) {
        if (count > MAX_DIMENSIONS) {
            throw SqlState.LIMIT_EXCEEDED.failure("an array can have at most " + MAX_DIMENSIONS + " dimensions");
        }
    }

    /** Returns the estimated heap size of an element. */
    public static long weight(@Nullable Object element) {
        return ELEMENT_BYTES + switch (element) {
            case String text -> ELEMENT_BYTES + (long) text.length();
            case byte[] bytes -> bytes.length;
            case BigDecimal number -> ELEMENT_BYTES + (long) number.precision();
            case Datum datum -> datum.weight();
            case null, default -> 0L;
        };
    }

    public DataType elementType() {
        return elementType;
    }

    public List<Dimension> dimensions() {
        return dimensions;
    }

    public List<@Nullable Object> elements() {
        return elements;
    }

    public boolean isEmpty() {
        return elements.isEmpty();
    }

    /** Returns an array of the same shape whose elements other than NULL are converted. */
    public ArrayValue map(DataType resultType, UnaryOperator<Object> conversion) {
        return new ArrayValue(resultType, dimensions,
                elements.stream().map(element -> element == null ? null : conversion.apply(element)).toList());
    }

    @Override
    public ArrayType type() {
        return new ArrayType(elementType);
    }

    @Override
    public long weight() {
        return weight;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ArrayValue array && type().compare(this, array) == 0;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (Object element : elements) {
            hash = 31 * hash + (element == null ? 0 : elementType.hash(element));
        }
        return hash;
    }

    @Override
    public String toString() {
        return type().format(this, ZoneOffset.UTC);
    }
}
