package io.nokv.sql.exec.scan;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The read of rows whose keys follow each other, as those of an index often do if the rows were inserted together. One scan replaces their lookups. */
final class AdjacentKeys {
    private static final int MIN_KEYS = 3;

    private AdjacentKeys() {}

    /** Returns the value of each key. Returns null if the keys are not adjacent, or one is absent. */
    static @Nullable List<byte @Nullable []> read(TableReader reader, StoredTable table, List<byte[]> keys) {
        if (keys.size() < MIN_KEYS || !areAdjacent(keys)) {
            return null;
        }
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        try (TableReader.Cursor rows = reader.scan(table, table.rowSpace(), keys.getFirst(),
                Bytes.successor(keys.getLast()), false)) {
            for (byte[] key : keys) {
                if (!rows.next() || !Arrays.equals(rows.key(), key)) {
                    return null;
                }
                values.add(rows.value());
            }
        }
        return values;
    }

    /** Returns whether each key is the previous one plus 1. No key is a prefix of another, so no further key can be between them. */
    private static boolean areAdjacent(List<byte[]> keys) {
        byte[] expected = keys.getFirst().clone();
        for (byte[] key : keys) {
            if (!Arrays.equals(key, expected)) {
                return false;
            }
            for (int i = expected.length - 1; i >= 0; i--) {
                if (++expected[i] != 0) {
                    break;
                }
            }
        }
        return true;
    }
}
