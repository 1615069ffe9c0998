package io.nokv.sql.type;

import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A value of type {@code record}: a row constructor, or a whole row of a table. It carries the names and types of its fields, because the
 * planner's type does not.
 */
public record RowValue(List<Field> fields, List<@Nullable Object> values) implements Datum {
    /** The name and type of one field. */
    public record Field(String name, DataType type) {}

    @Override
    public DataType type() {
        return RecordType.INSTANCE;
    }

    @Override
    public long weight() {
        long bytes = 64;
        for (Object value : values) {
            bytes += switch (value) {
                case Datum datum -> datum.weight();
                case String text -> 48 + 2L * text.length();
                case byte[] binary -> 24 + binary.length;
                case BigDecimal number -> 48 + number.precision() / 2;
                case null, default -> 24;
            };
        }
        return bytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowValue && RecordType.INSTANCE.compare(this, other) == 0;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = 0; i < values.size(); i++) {
            Object value = values.get(i);
            hash = 31 * hash + (value == null ? 0 : fields.get(i).type.hash(value));
        }
        return hash;
    }

    @Override
    public String toString() {
        return RecordType.INSTANCE.format(this, ZoneOffset.UTC);
    }
}
