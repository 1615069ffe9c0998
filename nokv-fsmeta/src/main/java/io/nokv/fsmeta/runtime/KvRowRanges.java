package io.nokv.fsmeta.runtime;

import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.txn.RowRanges;
import io.nokv.fsmeta.txn.Span;
import io.nokv.kv.LocalKv;
import io.nokv.lsm.DiskSpace;
import java.util.Iterator;

/** The changes of key ranges on a single server. */
record KvRowRanges(LocalKv kv) implements RowRanges {
    @Override
    public long readableAtOrBefore(long version) {
        return kv.versions().readable().floor(version);
    }

    @Override
    public void erase(Span span) {
        kv.ranges().erase(span.from(), span.to());
    }

    @Override
    public void ingest(long version, Span span, Iterator<byte[]> keys, byte[] value) {
        kv.requireSpace(DiskSpace.AMPLE, null);
        kv.ranges().ingest(new Timestamp(version), span.from(), span.to(), keys, value);
    }
}
