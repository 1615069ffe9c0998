package io.nokv.sql.exec;

import java.util.ArrayList;
import java.util.List;

/**
 * The order in which a scan reads an index. Every index is stored in ascending order with NULL last.
 *
 * @param keys their fields are positions among the columns of the index. A position is skipped only if the bounds give it a single value
 */
public record IndexOrder(List<RowOrder.Key> keys) {
    public static final IndexOrder FORWARD = new IndexOrder(List.of());

    public boolean startsBackward() {
        return !keys.isEmpty() && keys.getFirst().descending();
    }

    /** Returns whether one forward or backward pass yields the order. */
    public boolean isUniform() {
        for (RowOrder.Key key : keys) {
            if (key.descending() != startsBackward() || key.nullsFirst() != key.descending()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the order among the entries that are equal in the first key. */
    public IndexOrder rest() {
        return new IndexOrder(keys.subList(1, keys.size()));
    }

    /** Returns this order with the NULLs of its first key where a plain scan has them. */
    public IndexOrder withStoredNulls() {
        List<RowOrder.Key> changed = new ArrayList<>(keys);
        changed.set(0, new RowOrder.Key(keys.getFirst().field(), startsBackward(), startsBackward()));
        return new IndexOrder(changed);
    }
}
