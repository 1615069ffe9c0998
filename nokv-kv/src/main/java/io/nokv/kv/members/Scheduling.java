package io.nokv.kv.members;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.kv.replica.ReplicaCopy;
import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Range;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * What people have said about the operators of a cluster; a row beside those of the members. Immutable.
 *
 * @param paused whether the cluster leaves undone what it need not do
 * @param splitAbove commits a second above which a region is hot; 0: none is
 * @param cancelled ids of operators that do not run
 */
public record Scheduling(boolean paused, int splitAbove, Set<String> cancelled) {
    /** Of a new cluster. */
    public static final Scheduling DEFAULT = new Scheduling(false, 0, Set.of());
    static final byte[] KEY = {'o'};

    public Scheduling {
        cancelled = Collections.unmodifiableSet(new TreeSet<>(cancelled));
    }

    /** What {@code engine}, of any replica, shows. */
    public static Scheduling read(Engine engine) {
        try (Cursor cursor = ReplicaCopy.localRows(engine, Range.prefix(KEY))) {
            cursor.seekToFirst();
            if (!cursor.isValid()) {
                return DEFAULT;
            }
            ByteReader in = new ByteReader(cursor.value());
            boolean paused = in.u8() == 1;
            int splitAbove = in.varint(Integer.MAX_VALUE);
            Set<String> cancelled = new TreeSet<>();
            for (long left = in.varint(); left > 0; left--) {
                cancelled.add(new String(in.bytes(), StandardCharsets.UTF_8));
            }
            return new Scheduling(paused, splitAbove, cancelled);
        }
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().u8(paused ? 1 : 0).varint(splitAbove).varint(cancelled.size());
        cancelled.forEach(id -> out.bytes(id.getBytes(StandardCharsets.UTF_8)));
        return out.toBytes();
    }
}
