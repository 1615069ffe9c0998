package io.nokv.sql.exec.join;

import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.MemoryBudget;
import io.nokv.sql.exec.RowKey;
import io.nokv.sql.exec.join.HashJoin.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The kept right rows of a {@link HashJoin}. One thread fills it; then any may look rows up, unless they mark them. */
final class JoinTable {
    static final long BYTES_PER_ROW = 64;

    static final class Kept {
        final Object[] row;
        /** Of a FULL join. */
        boolean matched;

        Kept(Object[] row) {
            this.row = row;
        }
    }

    private final Keys keys;
    private final boolean keepsOrder;
    private final List<Kept> inOrder = new ArrayList<>();
    private final Map<RowKey, List<Kept>> byKey = new HashMap<>();
    private boolean hashed;
    private long bytes;

    JoinTable(Keys keys, JoinKind kind) {
        this.keys = keys;
        this.keepsOrder = keys.computed() || kind == JoinKind.FULL;
        this.hashed = !keys.left().isEmpty();
    }

    /** Whether every row so far has a key. */
    boolean isHashed() {
        return hashed;
    }

    /** What the rows are charged with. */
    long bytes() {
        return bytes;
    }

    /** @param key null when the row has none */
    void add(RowKey key, Object[] row, Execution x) {
        long weight = MemoryBudget.weight(row) + BYTES_PER_ROW;
        x.budget().charge(weight);
        put(key, row, weight);
    }

    /** Adds a row like {@link #add}, but returns false if memory is short. */
    boolean tryAdd(RowKey key, Object[] row, Execution x) {
        long weight = MemoryBudget.weight(row) + BYTES_PER_ROW;
        boolean fits = x.budget().tryCharge(weight);
        if (fits) {
            put(key, row, weight);
        }
        return fits;
    }

    private void put(RowKey key, Object[] row, long weight) {
        hashed &= key != null;
        bytes += weight;
        Kept kept = new Kept(row);
        if (!hashed || keepsOrder) {
            inOrder.add(kept);
        }
        if (hashed && !key.hasNull()) {
            byKey.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(kept);
        }
    }

    /** The rows that a left row may match. */
    List<Kept> candidates(Object[] leftRow, Execution x) {
        RowKey key = hashed ? Keys.of(keys.left(), leftRow, x) : null;
        if (key == null) {
            return inOrder;
        }
        return key.hasNull() ? List.of() : byKey.getOrDefault(key, List.of());
    }

    /** Of a FULL join. */
    List<Kept> all() {
        return inOrder;
    }
}
