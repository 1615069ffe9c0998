package io.nokv.sql.exec;

import io.nokv.sql.expr.Values;

/** Values as a key of a hash table; NULL equals NULL. */
public final class RowKey {
    public final Object[] values;
    private final int hash;

    public RowKey(Object[] values) {
        this.values = values;
        this.hash = hash(values);
    }

    /** Returns the hash of the key with these values. */
    public static int hash(Object[] values) {
        int h = 1;
        for (Object value : values) {
            h = 31 * h + Values.hash(value);
        }
        return h;
    }

    /** The hash of the key that has the values of these fields, -1 for NULL. */
    public static int hash(Object[] row, int[] fields) {
        int h = 1;
        for (int field : fields) {
            h = 31 * h + (field < 0 ? 0 : Values.hash(row[field]));
        }
        return h;
    }

    public static RowKey of(Object[] row, int[] fields) {
        Object[] values = new Object[fields.length];
        for (int i = 0; i < fields.length; i++) {
            values[i] = row[fields[i]];
        }
        return new RowKey(values);
    }

    public boolean hasNull() {
        for (Object value : values) {
            if (value == null) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(Object other) {
        if (!(other instanceof RowKey that) || hash != that.hash) {
            return false;
        }
        for (int i = 0; i < values.length; i++) {
            if (!Values.same(values[i], that.values[i])) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
