package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.client.RangePrefix;
import io.nokv.kv.client.RangeReader;
import io.nokv.raft.region.KeyRange;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view of the PostgreSQL store at one version, which reads many ranges with one statement. Thread-safe. */
final class PostgresView extends PrefetchingView {
    /** One fewer than the first page of a scan, which then also shows whether the range has ended. */
    private static final int CACHED_ROWS = 127;

    private final RangeReader reader;

    PostgresView(Runnable requireOpen, View stored, RangeReader reader) {
        super(requireOpen, stored);
        this.reader = reader;
    }

    @Override
    List<RangePrefix> read(List<KeyRange> ranges, int maxBytes) {
        return reader.prefixes(ranges, maxBytes);
    }

    /** Caches the first rows of each scan, because the planner counts and samples the ranges that the statement then reads. */
    @Override
    public Rows scan(byte[] from, byte[] to, boolean reverse) {
        if (!reverse && to != null && Bytes.ORDER.compare(from, to) < 0 && Arrays.equals(cachedUpTo(from), from)) {
            cache().prefetch(new Span(from.clone(), to.clone()), CACHED_ROWS);
        }
        return super.scan(from, to, reverse);
    }

    @Override
    public boolean isRemote(List<Span> spans) {
        return true;
    }

    @Override
    public @Nullable Fragments regions() {
        return null;
    }
}
