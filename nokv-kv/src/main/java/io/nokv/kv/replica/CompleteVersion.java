package io.nokv.kv.replica;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.control.rpc.Codec;
import io.nokv.control.time.Timestamp;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A version up to which the replicas of one node have every commit, with no lock left of any. The node stores it in family LOCAL, which is not replicated.
 *
 * @param ranges the keys for which that is known; sorted, and neither overlapping nor adjacent
 */
public record CompleteVersion(Timestamp version, List<KeyRange> ranges) {
    private static final byte[] VERSION_KEY = {'V'};
    /** Missing if the version applies to all keys. */
    private static final byte[] RANGES_KEY = {'W'};
    private static final Codec<List<KeyRange>> RANGES = new Codec<KeyRange>(
            (out, range) -> Codec.BYTES.writeNullable(out.bytes(range.from()), range.to()),
            in -> new KeyRange(in.bytes(), Codec.BYTES.readNullable(in))).list();

    /** Sorts ranges that do not overlap, and joins adjacent ones. */
    public static List<KeyRange> join(List<KeyRange> ranges) {
        List<KeyRange> joined = new ArrayList<>();
        for (KeyRange range : ranges.stream().sorted(Comparator.comparing(KeyRange::from, Bytes.ORDER)).toList()) {
            boolean continues = !joined.isEmpty() && joined.getLast().to() != null
                    && Bytes.ORDER.compare(joined.getLast().to(), range.from()) == 0;
            joined.add(continues ? new KeyRange(joined.removeLast().from(), range.to()) : range);
        }
        return List.copyOf(joined);
    }

    public boolean covers(KeyRange range) {
        return ranges.stream().anyMatch(own -> own.intersect(range).equals(range));
    }

    /** Returns what {@code engine} stores, or null. */
    public static @Nullable CompleteVersion read(Engine engine) {
        byte[] version = engine.get(Family.LOCAL, VERSION_KEY, null);
        byte[] ranges = engine.get(Family.LOCAL, RANGES_KEY, null);
        return version == null
                ? null
                : new CompleteVersion(new Timestamp(new ByteReader(version).u64()),
                        ranges == null ? List.of(KeyRange.ALL) : RANGES.read(new ByteReader(ranges)));
    }

    /** Stores this durably in place of {@code stored}. It writes the ranges only if they have changed. */
    public void write(Engine engine, @Nullable CompleteVersion stored) {
        WriteBatch batch = new WriteBatch().put(Family.LOCAL, VERSION_KEY,
                new ByteWriter(Long.BYTES).u64(version.value()).toBytes());
        if (stored == null || !stored.ranges.equals(ranges)) {
            ByteWriter out = new ByteWriter();
            RANGES.write(out, ranges);
            batch.put(Family.LOCAL, RANGES_KEY, out.toBytes());
        }
        engine.write(batch, Durability.FSYNC);
    }

    public static void delete(Engine engine) {
        engine.write(new WriteBatch().delete(Family.LOCAL, VERSION_KEY).delete(Family.LOCAL, RANGES_KEY),
                Durability.FSYNC);
    }
}
