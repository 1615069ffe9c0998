package io.nokv.kv.staged;

import io.nokv.base.codec.Bytes;
import io.nokv.kv.layout.SegmentRecord;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.percolator.SegmentBody;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A segment in the index. */
final class Segment {
    final SegmentRecord header;
    /** The mutations until they are validated; null afterwards. */
    volatile @Nullable List<Mutation> unwritten;
    /** The validated body until the engine shows it; null afterwards. */
    @SuppressWarnings("VolatileArrayField") // The bytes never change.
    volatile byte @Nullable [] buffered;

    Segment(SegmentRecord header, @Nullable List<Mutation> unwritten) {
        this.header = header;
        this.unwritten = unwritten;
    }

    /** Returns null if {@code engine} already has the resolution of the segment. */
    @Nullable
    SegmentBody body(Engine engine) {
        byte[] bytes = buffered;
        bytes = bytes != null ? bytes : engine.get(Family.DEFAULT, header.key(), null);
        return bytes == null ? null : new SegmentBody(bytes);
    }

    boolean blocks(Mutation mutation, Engine latest) {
        if (!header.mayContain(mutation.key())) {
            return false;
        }
        List<Mutation> own = unwritten;
        if (own != null) {
            int at = Collections.binarySearch(own, mutation, Comparator.comparing(Mutation::key, Bytes.ORDER));
            return at >= 0 && (mutation.writes() || own.get(at).writes());
        }
        SegmentBody body = body(latest);
        return body != null && body.blocks(mutation);
    }
}
