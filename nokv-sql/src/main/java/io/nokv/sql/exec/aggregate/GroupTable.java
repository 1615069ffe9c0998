package io.nokv.sql.exec.aggregate;

import io.nokv.sql.exec.RowKey;
import io.nokv.sql.expr.Values;
import java.util.ArrayList;
import java.util.List;

/** Groups by the values of some fields of their rows, in the order in which they came; a row of a known group costs no object. */
final class GroupTable<G> {
    private static final int FIRST_SIZE = 16;

    /** The fields; -1 for one that counts as NULL. */
    private final int[] fields;
    private final List<G> groups = new ArrayList<>();
    private final List<RowKey> keys = new ArrayList<>();
    /** Places in {@link #groups} from 1 on, 0 where there is none; a power of two, at most half of it used. */
    private int[] slots = new int[FIRST_SIZE];

    /** The group found last, -1 for none: rows of one group often follow each other. */
    private int last = -1;

    GroupTable(int[] fields) {
        this.fields = fields;
    }

    /** The group of the row, or null. */
    G find(Object[] row) {
        if (last >= 0 && fields.length > 0 && fields[0] >= 0 && row[fields[0]] == keys.get(last).values[0]
                && hasKey(row, keys.get(last))) {
            return groups.get(last);
        }
        int hash = RowKey.hash(row, fields);
        for (int slot = spread(hash) & slots.length - 1;; slot = slot + 1 & slots.length - 1) {
            int place = slots[slot] - 1;
            if (place < 0) {
                return null;
            }
            RowKey key = keys.get(place);
            if (key.hashCode() == hash && hasKey(row, key)) {
                last = place;
                return groups.get(place);
            }
        }
    }

    private boolean hasKey(Object[] row, RowKey key) {
        for (int i = 0; i < fields.length; i++) {
            Object value = fields[i] < 0 ? null : row[fields[i]];
            if (value != key.values[i] && !Values.same(value, key.values[i])) {
                return false;
            }
        }
        return true;
    }

    /** The group of the key, or null. */
    G find(RowKey wanted) {
        for (int slot = spread(wanted.hashCode()) & slots.length - 1;; slot = slot + 1 & slots.length - 1) {
            int place = slots[slot] - 1;
            if (place < 0) {
                return null;
            }
            if (keys.get(place).equals(wanted)) {
                return groups.get(place);
            }
        }
    }

    RowKey key(Object[] row) {
        Object[] values = new Object[fields.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = fields[i] < 0 ? null : row[fields[i]];
        }
        return new RowKey(values);
    }

    /** Adds a group that {@link #find} does not find. */
    void add(RowKey key, G group) {
        groups.add(group);
        keys.add(key);
        if (groups.size() * 2 > slots.length) {
            slots = new int[slots.length * 2];
            for (int place = 0; place < keys.size(); place++) {
                take(place);
            }
        } else {
            take(groups.size() - 1);
        }
    }

    private void take(int place) {
        int slot = spread(keys.get(place).hashCode()) & slots.length - 1;
        while (slots[slot] != 0) {
            slot = slot + 1 & slots.length - 1;
        }
        slots[slot] = place + 1;
    }

    /** Hashes of numbers differ in their last bits, those of inode numbers of directories do not. */
    private static int spread(int hash) {
        int mixed = hash * 0x9E3779B9;
        return mixed ^ mixed >>> 16;
    }

    List<G> groups() {
        return groups;
    }
}
