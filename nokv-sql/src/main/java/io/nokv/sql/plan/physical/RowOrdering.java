package io.nokv.sql.plan.physical;

import io.nokv.sql.exec.RowOrder;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.util.ImmutableBitSet;

/**
 * What is known of the order of rows.
 *
 * @param ascending fields by which the rows ascend; none of them is ever NULL
 * @param constant fields with one value in all rows
 * @param requested whether an ORDER BY determined the order, which operators must then keep even when they spill
 */
public record RowOrdering(List<Integer> ascending, ImmutableBitSet constant, boolean requested) {
    public static final RowOrdering NONE = new RowOrdering(List.of(), ImmutableBitSet.of());
    static final RowOrdering REQUESTED = NONE.asRequested();

    RowOrdering(List<Integer> ascending, ImmutableBitSet constant) {
        this(ascending, constant, false);
    }

    RowOrdering asRequested() {
        return new RowOrdering(ascending, constant, true);
    }

    /** Returns whether a later operator or the user may rely on the order. */
    boolean mustBeKept() {
        return requested || !ascending.isEmpty();
    }

    /** Whether rows in this order need no sort. */
    boolean satisfies(RowOrder wanted) {
        int at = 0;
        for (RowOrder.Key key : wanted.keys()) {
            if (constant.get(key.field())) {
                continue;
            }
            while (at < ascending.size() && constant.get(ascending.get(at))) {
                at++;
            }
            if (at == ascending.size() || ascending.get(at) != key.field() || key.descending()) {
                return false;
            }
            at++;
        }
        return true;
    }

    /** Whether rows equal in {@code fields} are adjacent. */
    boolean groups(ImmutableBitSet fields) {
        ImmutableBitSet open = fields.except(constant);
        int found = 0;
        for (int field : ascending) {
            if (constant.get(field)) {
                continue;
            }
            if (!open.get(field)) {
                break;
            }
            found++;
        }
        return found == open.cardinality();
    }

    /** @param source by output field, the input field it copies, or -1 */
    RowOrdering project(int[] source) {
        List<Integer> out = new ArrayList<>();
        for (int field : ascending) {
            int to = indexOf(source, field);
            if (to < 0) {
                if (constant.get(field)) {
                    continue;
                }
                break;
            }
            out.add(to);
        }
        ImmutableBitSet.Builder constants = ImmutableBitSet.builder();
        for (int i = 0; i < source.length; i++) {
            if (source[i] >= 0 && constant.get(source[i])) {
                constants.set(i);
            }
        }
        return new RowOrdering(List.copyOf(out), constants.build(), requested);
    }

    private static int indexOf(int[] source, int field) {
        for (int i = 0; i < source.length; i++) {
            if (source[i] == field) {
                return i;
            }
        }
        return -1;
    }
}
