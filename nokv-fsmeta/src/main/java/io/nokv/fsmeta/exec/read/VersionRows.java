package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A map from versions to numbers, with one row for each version. A list with an entry for each snapshot must be stored this way: if it were one row,
 * every snapshot would keep its own copy of the list.
 */
public final class VersionRows {
    private final byte[] prefix;
    private final RowKind kind;

    /** @param prefix precedes the version in each key. A row with exactly this key is not part of the map */
    public VersionRows(byte[] prefix, RowKind kind) {
        this.prefix = prefix;
        this.kind = kind;
    }

    private byte[] key(long version) {
        return Keys.withVersion(prefix, version);
    }

    public boolean contains(View view, long version) {
        return view.get(key(version)) != null;
    }

    public @Nullable Long get(View view, long version) {
        byte[] key = key(version);
        byte[] row = view.get(key);
        return row == null ? null : NamespaceReads.decoded(key, row, value -> NumberRecord.decode(value, kind));
    }

    public SortedMap<Long, Long> read(View view) {
        SortedMap<Long, Long> all = new TreeMap<>();
        try (View.Rows rows = view.scan(key(0), key(Long.MAX_VALUE), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                all.put(new ByteReader(key, prefix.length, key.length - prefix.length).orderedUnsigned(),
                        NamespaceReads.decoded(key, rows.value(), value -> NumberRecord.decode(value, kind)));
            }
        }
        return all;
    }

    /** Writes the rows that differ. The caller must make concurrent writers conflict. */
    public void write(Txn txn, Map<Long, Long> before, Map<Long, Long> after) {
        before.keySet().stream().filter(version -> !after.containsKey(version))
                .forEach(version -> txn.delete(key(version)));
        after.forEach((version, number) -> {
            if (!number.equals(before.get(version))) {
                txn.put(key(version), NumberRecord.encode(kind, number));
            }
        });
    }
}
