package io.nokv.kv.gc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The safe points of the rows of a store. All rows have the same one, unless the store was made of regions that had collected their garbage up to
 * different versions: a snapshot in one of them stays readable then, and the rows of the other are refused at its version. Immutable.
 *
 * <p>Stored as {@code u64:least (bytes:from bytes:to u64:version)*}; an empty {@code to} is the end of the keys.
 *
 * @param least no row can be read below
 * @param later ranges of engine keys whose safe point is above {@code least}
 */
public record SafePoints(Timestamp least, List<OfRange> later) {
    /** Of a store that has collected nothing. */
    public static final SafePoints NONE = new SafePoints(Timestamp.ZERO, List.of());

    public record OfRange(KeyRange range, Timestamp version) {}

    /** @param stored null: {@link #NONE} */
    public static SafePoints decode(byte[] stored) {
        if (stored == null) {
            return NONE;
        }
        ByteReader in = new ByteReader(stored);
        Timestamp least = new Timestamp(in.u64());
        List<OfRange> later = new ArrayList<>();
        while (in.remaining() > 0) {
            byte[] from = in.bytes();
            byte[] to = in.bytes();
            later.add(new OfRange(new KeyRange(from, to.length == 0 ? null : to), new Timestamp(in.u64())));
        }
        return new SafePoints(least, later);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(Long.BYTES).u64(least.value());
        for (OfRange one : later) {
            out.bytes(one.range.from()).bytes(one.range.to() == null ? Bytes.EMPTY : one.range.to())
                    .u64(one.version.value());
        }
        return out.toBytes();
    }

    /** With {@code version} for all rows whose safe point is not above. */
    public SafePoints advancedTo(Timestamp version) {
        return new SafePoints(version, later.stream().filter(one -> one.version.isAfter(version)).toList());
    }

    /** These for the engine keys before {@code boundary}, and {@code right} for the others. */
    public SafePoints join(byte[] boundary, SafePoints right) {
        List<OfRange> both = Stream
                .concat(within(new KeyRange(Bytes.EMPTY, boundary)), right.within(new KeyRange(boundary, null)))
                .toList();
        return new SafePoints(Timestamp.ZERO, both).advancedTo(Timestamp.min(least, right.least));
    }

    private Stream<OfRange> within(KeyRange range) {
        return Stream.concat(Stream.of(new OfRange(range, least)),
                later.stream().map(one -> new OfRange(one.range.intersect(range), one.version)))
                .filter(one -> !one.range.isEmpty()).distinct();
    }

    /** VERSION_TOO_OLD when no row can be read at {@code version}. */
    public void check(Timestamp version) {
        require(version, least);
    }

    /** VERSION_TOO_OLD when the history of a user key at {@code version} may be gone. */
    public void check(Timestamp version, byte[] key) {
        require(version, least);
        for (int i = 0; i < later.size(); i++) {
            OfRange one = later.get(i);
            if (version.isBefore(one.version) && one.range.contains(VersionedKey.escapedBeginning(key))) {
                require(version, one.version);
            }
        }
    }

    /** Whether the history of a user key at {@code version} is whole. */
    public boolean has(Timestamp version, byte[] key) {
        return version.isAfter(least) && later.stream()
                .noneMatch(
                        one -> !version.isAfter(one.version) && one.range.contains(VersionedKey.escapedBeginning(key)));
    }

    /** The same for each of {@code keys}. */
    public void check(Timestamp version, List<byte[]> keys) {
        require(version, least);
        if (!later.isEmpty()) {
            keys.forEach(key -> check(version, key));
        }
    }

    /** The same for a range of user keys. */
    public void check(Timestamp version, KeyRange keys) {
        require(version, least);
        for (OfRange one : later) {
            if (version.isBefore(one.version) && !one.range.intersect(escaped(keys)).isEmpty()) {
                require(version, one.version);
            }
        }
    }

    private static KeyRange escaped(KeyRange keys) {
        return new KeyRange(VersionedKey.escapedBeginning(keys.from()),
                keys.to() == null ? null : VersionedKey.escapedBeginning(keys.to()));
    }

    static void require(Timestamp version, Timestamp safePoint) {
        if (version.isBefore(safePoint)) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "version " + version.value() + " is too old: versions before " + safePoint.value()
                            + " have been garbage collected");
        }
    }
}
