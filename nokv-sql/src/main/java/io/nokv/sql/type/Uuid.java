package io.nokv.sql.type;

import java.util.UUID;

/**
 * A value of type {@code uuid}. Unlike {@link UUID}, it is ordered by its 16 bytes, as in PostgreSQL.
 *
 * @param high the first eight bytes, in big-endian order
 * @param low the last eight bytes
 */
public record Uuid(long high, long low) implements Datum, Comparable<Uuid> {
    @Override
    public DataType type() {
        return UuidType.INSTANCE;
    }

    @Override
    public long weight() {
        return 32;
    }

    @Override
    public int compareTo(Uuid other) {
        return high != other.high ? Long.compareUnsigned(high, other.high) : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return new UUID(high, low).toString();
    }
}
