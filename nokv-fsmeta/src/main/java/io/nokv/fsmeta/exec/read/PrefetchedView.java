package io.nokv.fsmeta.exec.read;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.txn.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A view that has read some rows in one batch, and serves later point reads of them from memory. Not thread-safe. */
final class PrefetchedView implements View {
    private final View view;
    private final Map<byte[], @Nullable Versioned> rows = new TreeMap<>(Bytes.ORDER);

    PrefetchedView(View view, List<byte[]> keys) {
        this.view = view;
        List<Versioned> found = view.multiGetVersioned(keys);
        for (int i = 0; i < keys.size(); i++) {
            rows.put(keys.get(i), found.get(i));
        }
    }

    @Override
    public View latest() {
        return view.latest();
    }

    @Override
    public long version() {
        return view.version();
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        return rows.containsKey(key) ? rows.get(key) : view.getVersioned(key);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? null : row.value();
    }

    @Override
    public long versionOf(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? 0 : row.version();
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        return view.multiGet(keys);
    }

    @Override
    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
        return view.scan(from, to, reverse);
    }
}
