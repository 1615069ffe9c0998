package io.nokv.sql.type;

/**
 * A value of an enum type.
 *
 * @param fingerprint identifies the definition of its type
 * @param rank orders the values, and stands for this one in stored rows and keys
 */
public record EnumValue(long fingerprint, long rank, String label) implements Datum {
    @Override
    public DataType type() {
        return EnumType.ANY;
    }

    @Override
    public long weight() {
        return 80L + label.length();
    }

    @Override
    public String toString() {
        return label;
    }
}
