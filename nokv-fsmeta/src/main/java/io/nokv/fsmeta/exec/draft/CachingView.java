package io.nokv.fsmeta.exec.draft;

import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.txn.ForwardingView;
import io.nokv.fsmeta.txn.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A view that caches the rows that were read by key. A comparison by path reads most of its rows several times: to find the changed paths, to walk them,
 * and to compare each side with the others. Not thread-safe.
 */
final class CachingView extends ForwardingView {
    private static final long MAX_BYTES = 2 << 20;
    private static final int ENTRY_BYTES = 160;
    private static final Versioned ABSENT = new Versioned(new byte[0], -1);

    private final View view;
    private final Map<ByteBuffer, Versioned> rows = new HashMap<>();
    private long bytes;

    private CachingView(View view) {
        this.view = view;
    }

    /** Returns reads of the same version, which the caller must retain. A cluster's view is left as it is, because it prefetches. */
    static NamespaceReads around(NamespaceReads reads) {
        return reads.view.remote() != null
                ? reads
                : new NamespaceReads(new CachingView(reads.view), reads.mount, reads.mountName);
    }

    @Override
    protected View delegate() {
        return view;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Versioned row = getVersioned(key);
        return row == null ? null : row.value();
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        Versioned cached = rows.get(ByteBuffer.wrap(key));
        return copy(cached != null ? cached : cache(key, view.getVersioned(key)));
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        List<Versioned> found = new ArrayList<>(keys.size());
        List<byte[]> missing = new ArrayList<>();
        for (byte[] key : keys) {
            found.add(rows.get(ByteBuffer.wrap(key)));
            if (found.getLast() == null) {
                missing.add(key);
            }
        }
        Iterator<Versioned> read = (missing.isEmpty() ? List.<Versioned>of() : view.multiGetVersioned(missing))
                .iterator();
        for (int i = 0; i < keys.size(); i++) {
            found.set(i, copy(found.get(i) != null ? found.get(i) : cache(keys.get(i), read.next())));
        }
        return found;
    }

    private Versioned cache(byte[] key, @Nullable Versioned row) {
        Versioned cached = row == null ? ABSENT : row;
        if (bytes > MAX_BYTES) {
            rows.clear();
            bytes = 0;
        }
        rows.put(ByteBuffer.wrap(key.clone()), cached);
        bytes += ENTRY_BYTES + key.length + cached.value().length;
        return cached;
    }

    /** A reader owns the arrays that it receives. */
    private static @Nullable Versioned copy(Versioned row) {
        return row.version() == ABSENT.version() ? null : new Versioned(row.value().clone(), row.version());
    }
}
