package io.nokv.kv.gc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The readable versions of the rows of a store. All rows have the same ones, unless the store was made of regions that had collected different garbage.
 * A snapshot in one of them then stays readable, and the rows of the other are rejected at its version. Immutable.
 *
 * <pre>
 * encoded       = readable (bytes:from bytes:to readable)*      an empty {@code to} is the end of the keys
 * SAFE_POINT    = [u64:-2 u64:digest] encoded                   with the digest, the first kept versions are in KEPT_VERSIONS
 * KEPT_VERSIONS = kept                                          large, and written only when it changes
 * </pre>
 *
 * @param readable no row can be read at another version
 * @param later ranges of engine keys that have lost further versions
 */
public record SafePoints(ReadableVersions readable, List<OfRange> later) {
    /** The state of a store that has collected nothing. */
    public static final SafePoints NONE = new SafePoints(ReadableVersions.ALL, List.of());
    private static final long KEPT_APART = -2;

    public record OfRange(KeyRange range, ReadableVersions readable) {
        /** Returns the safe point of the range. */
        public Timestamp version() {
            return readable.safePoint();
        }
    }

    /** Returns the lowest safe point of any row. */
    public Timestamp least() {
        return readable.safePoint();
    }

    public static SafePoints decode(byte[] encoded) {
        return read(new ByteReader(encoded));
    }

    private static SafePoints read(ByteReader in) {
        ReadableVersions readable = ReadableVersions.read(in);
        List<OfRange> later = new ArrayList<>();
        while (in.remaining() > 0) {
            byte[] from = in.bytes();
            byte[] to = in.bytes();
            later.add(new OfRange(new KeyRange(from, to.length == 0 ? null : to), ReadableVersions.read(in)));
        }
        return new SafePoints(readable, later);
    }

    public byte[] encode() {
        ByteWriter out = readable.write(new ByteWriter(Long.BYTES));
        for (OfRange one : later) {
            one.readable
                    .write(out.bytes(one.range.from()).bytes(one.range.to() == null ? Bytes.EMPTY : one.range.to()));
        }
        return out.toBytes();
    }

    /** Returns whether any version below a safe point is kept. */
    public boolean keepsVersions() {
        return !readable.kept().isEmpty() || later.stream().anyMatch(one -> !one.readable.kept().isEmpty());
    }

    /** Reads the state that {@link #store} wrote. {@code fences} returns null for a missing fence. */
    public static SafePoints load(Function<FenceKey, byte @Nullable []> fences) {
        return load(fences, _ -> null);
    }

    /**
     * Reads the state that {@link #store} wrote, and that may be rewritten meanwhile.
     *
     * @param known returns the kept versions with a digest, or null if they have to be read
     */
    public static SafePoints load(Function<FenceKey, byte @Nullable []> fences,
            LongFunction<@Nullable VersionRanges> known) {
        byte[] stored = fences.apply(FenceKey.SAFE_POINT);
        while (stored != null) {
            ByteReader in = new ByteReader(stored);
            if (in.u64() != KEPT_APART) {
                return decode(stored);
            }
            long digest = in.u64();
            VersionRanges kept = known.apply(digest);
            kept = kept != null ? kept : readKept(fences.apply(FenceKey.KEPT_VERSIONS), digest);
            if (kept != null) {
                SafePoints rest = read(in);
                return new SafePoints(new ReadableVersions(rest.least(), kept), rest.later);
            }
            byte[] again = fences.apply(FenceKey.SAFE_POINT);
            if (Arrays.equals(again, stored)) {
                throw new NokvException(FailureCode.CORRUPTION, "the database is damaged: the list of the versions"
                        + " that snapshots keep is missing or does not match its checksum");
            }
            stored = again;
        }
        return NONE;
    }

    private static @Nullable VersionRanges readKept(byte @Nullable [] stored, long digest) {
        VersionRanges kept = stored == null ? null : VersionRanges.read(new ByteReader(stored));
        return kept != null && kept.digest() == digest ? kept : null;
    }

    /** Passes on the fences that replace those of {@code stored}. The caller writes them atomically. */
    public void store(SafePoints stored, BiConsumer<FenceKey, byte[]> fences) {
        VersionRanges kept = readable.kept();
        if (!kept.equals(stored.readable.kept())) {
            fences.accept(FenceKey.KEPT_VERSIONS, kept.write(new ByteWriter()).toBytes());
        }
        fences.accept(FenceKey.SAFE_POINT, kept.isEmpty()
                ? encode()
                : new ByteWriter().u64(KEPT_APART).u64(kept.digest())
                        .raw(new SafePoints(ReadableVersions.from(least()), later).encode()).toBytes());
    }

    /** Returns the state in which no row can be read outside {@code versions}. */
    public SafePoints advancedTo(ReadableVersions versions) {
        ReadableVersions next = readable.intersect(versions);
        return new SafePoints(next, later.stream().filter(one -> !one.readable.containsAll(next)).toList());
    }

    /** Returns this state for the engine keys before {@code boundary}, and {@code right} for the others. */
    public SafePoints join(byte[] boundary, SafePoints right) {
        List<OfRange> both = Stream
                .concat(within(new KeyRange(Bytes.EMPTY, boundary)), right.within(new KeyRange(boundary, null)))
                .toList();
        return new SafePoints(ReadableVersions.ALL, both).advancedTo(readable.union(right.readable));
    }

    /** Returns the limits that apply to the engine keys of {@code range}. */
    public Stream<OfRange> within(KeyRange range) {
        return Stream.concat(Stream.of(new OfRange(range, readable)),
                later.stream().map(one -> new OfRange(one.range.intersect(range), one.readable)))
                .filter(one -> !one.range.isEmpty()).distinct();
    }

    /** Returns the versions at which all engine keys of {@code range} can be read. */
    public ReadableVersions readableIn(KeyRange range) {
        return within(range).map(OfRange::readable).reduce(readable, ReadableVersions::intersect);
    }

    /** Throws VERSION_TOO_OLD if no row can be read at {@code version}. */
    public void check(Timestamp version) {
        readable.check(version);
    }

    /** Throws VERSION_TOO_OLD if a user key cannot be read at {@code version}. */
    public void check(Timestamp version, byte[] key) {
        readable.check(version);
        for (int i = 0; i < later.size(); i++) {
            OfRange one = later.get(i);
            if (version.isBefore(one.version()) && one.range.contains(VersionedKey.escapedBeginning(key))) {
                one.readable.check(version);
            }
        }
    }

    /** Throws VERSION_TOO_OLD if a range of user keys cannot be read at {@code version}. */
    public void check(Timestamp version, KeyRange keys) {
        readable.check(version);
        for (OfRange one : later) {
            if (version.isBefore(one.version()) && !one.range.intersect(escaped(keys)).isEmpty()) {
                one.readable.check(version);
            }
        }
    }

    /** Returns whether a user key has all its records from {@code version} on, including rollback records. */
    public boolean has(Timestamp version, byte[] key) {
        return version.isAfter(least()) && later.stream().noneMatch(
                one -> !version.isAfter(one.version()) && one.range.contains(VersionedKey.escapedBeginning(key)));
    }

    /** Throws VERSION_TOO_OLD if a write of one of {@code keys} after {@code version} may have been collected. A commit requires this. */
    public void checkHistory(Timestamp version, List<byte[]> keys) {
        readable.checkHistory(version);
        for (OfRange one : later) {
            if (version.isBefore(one.version())
                    && keys.stream().anyMatch(key -> one.range.contains(VersionedKey.escapedBeginning(key)))) {
                one.readable.checkHistory(version);
            }
        }
    }

    private static KeyRange escaped(KeyRange keys) {
        return new KeyRange(VersionedKey.escapedBeginning(keys.from()),
                keys.to() == null ? null : VersionedKey.escapedBeginning(keys.to()));
    }
}
