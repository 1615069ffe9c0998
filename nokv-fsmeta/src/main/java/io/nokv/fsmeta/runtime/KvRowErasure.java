package io.nokv.fsmeta.runtime;

import io.nokv.fsmeta.txn.RowErasure;
import io.nokv.fsmeta.txn.Span;
import io.nokv.kv.gc.SafePoint;
import java.util.function.BiConsumer;

/** The removal of key ranges on a single server or in a cluster. */
record KvRowErasure(SafePoint versions, BiConsumer<byte[], byte[]> eraser) implements RowErasure {
    @Override
    public long readableAtOrBefore(long version) {
        return versions.readable().floor(version);
    }

    @Override
    public void erase(Span span) {
        eraser.accept(span.from(), span.to());
    }
}
