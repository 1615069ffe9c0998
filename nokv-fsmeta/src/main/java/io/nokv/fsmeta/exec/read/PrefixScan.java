package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.txn.View;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A scan of all rows with a common prefix. */
public final class PrefixScan {
    private PrefixScan() {}

    /** Passes the key and value of each row to {@code each}, in key order. */
    public static void forEach(View view, byte[] prefix, BiConsumer<byte[], byte[]> each) {
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                each.accept(rows.key(), rows.value());
            }
        }
    }

    /** Returns the first key with the prefix, or null. */
    public static byte @Nullable [] firstKey(View view, byte[] prefix) {
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            return rows.next() ? rows.key() : null;
        }
    }
}
