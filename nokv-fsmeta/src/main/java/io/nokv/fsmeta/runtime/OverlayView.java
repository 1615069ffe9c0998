package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.runtime.WriteBuffer.Change;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The stored rows of a version with its overlay, whose rows report that version. The store computes nothing for it, because it lacks these rows. */
record OverlayView(View stored, Overlay overlay) implements View {
    @Override
    public long version() {
        return stored.version();
    }

    @Override
    public @Nullable View latest() {
        return stored.latest();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Change own = overlay.get(key);
        return own == null ? stored.get(key) : own.over(null);
    }

    @Override
    public long versionOf(byte[] key) {
        Change own = overlay.get(key);
        return own == null ? stored.versionOf(key) : own.value() == null ? 0 : version();
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        Change own = overlay.get(key);
        return own == null ? stored.getVersioned(key) : versioned(own);
    }

    private @Nullable Versioned versioned(Change own) {
        return own.value() == null ? null : new Versioned(own.over(null), version());
    }

    @Override
    public List<byte @Nullable []> multiGet(List<byte[]> keys) {
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        for (Versioned row : multiGetVersioned(keys)) {
            values.add(row == null ? null : row.value());
        }
        return values;
    }

    @Override
    public List<@Nullable Versioned> multiGetVersioned(List<byte[]> keys) {
        List<@Nullable Versioned> rows = new ArrayList<>(stored.multiGetVersioned(keys));
        for (int i = 0; i < keys.size(); i++) {
            Change own = overlay.get(keys.get(i));
            if (own != null) {
                rows.set(i, versioned(own));
            }
        }
        return rows;
    }

    @Override
    public Rows scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        return new MergedRows(stored, overlay, version(), from.clone(), to == null ? null : to.clone(), reverse);
    }

    @Override
    public byte @Nullable [] uncommitted(int maxBytes) {
        return null;
    }
}
