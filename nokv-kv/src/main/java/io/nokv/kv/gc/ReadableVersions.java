package io.nokv.kv.gc;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.WriteRecord;

/**
 * The versions that a store can read, or that its users need: all from the safe point on, and the kept ones below it. The set of a store only shrinks,
 * so copies that arrive in any order are combined by {@link #intersect}. Immutable.
 *
 * <p>Stored as {@code [u64:-1 kept] u64:safePoint}. Without kept versions, that is the safe point of earlier releases.
 */
public record ReadableVersions(Timestamp safePoint, VersionRanges kept) {
    public static final ReadableVersions ALL = from(Timestamp.ZERO);
    public static final ReadableVersions NONE = from(Timestamp.MAX);
    private static final long HAS_KEPT = -1;

    /** The role of a write record at or below the safe point. */
    public enum Use {
        /** No readable version sees the record. */
        NONE,
        /** A readable version sees the record's row. */
        ROW,
        /** The record is a deletion or has expired. It is needed only to hide an older record that stays. */
        ABSENCE
    }

    public ReadableVersions {
        kept = kept.below(safePoint.value());
    }

    /** Returns all versions from {@code safePoint} on. */
    public static ReadableVersions from(Timestamp safePoint) {
        return new ReadableVersions(safePoint, VersionRanges.NONE);
    }

    public Timestamp oldest() {
        return kept.isEmpty() ? safePoint : new Timestamp(kept.first(0));
    }

    /** Returns the lowest readable version that is at least {@code version}. */
    public long ceiling(long version) {
        return version >= safePoint.value() ? version : Math.min(safePoint.value(), kept.ceiling(version));
    }

    /** Returns the highest readable version that is at most {@code version}, or 0. */
    public long floor(long version) {
        return version >= safePoint.value() ? version : kept.floor(version);
    }

    public boolean contains(Timestamp version) {
        return ceiling(version.value()) == version.value();
    }

    /** Returns whether this set allows every read and every write that {@code other} allows. */
    public boolean containsAll(ReadableVersions other) {
        return !safePoint.isAfter(other.safePoint) && other.kept.minus(ranges()).isEmpty();
    }

    /** Throws VERSION_TOO_OLD unless {@code version} is readable. */
    public void check(Timestamp version) {
        if (!contains(version)) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD,
                    "version " + version.value() + " is too old: versions before " + safePoint.value()
                            + " have been garbage collected" + (kept.isEmpty() ? "" : ", except those of snapshots"));
        }
    }

    /** Throws VERSION_TOO_OLD if {@code version} is below the safe point, where a conflicting write may have been collected. */
    public void checkHistory(Timestamp version) {
        check(version);
        if (version.isBefore(safePoint)) {
            throw new NokvException(FailureCode.VERSION_TOO_OLD, "version " + version.value()
                    + " can only be read: the later versions before " + safePoint.value()
                    + " have been garbage collected");
        }
    }

    /**
     * Returns the role of a record that was committed at or below the safe point.
     *
     * @param replacedAt the version of the key's next newer record, or {@link Long#MAX_VALUE} if none is known
     */
    public Use useOf(WriteRecord record, long replacedAt) {
        long firstReader = ceiling(record.commitTs().value());
        if (!record.isVersion() || firstReader >= replacedAt) {
            return Use.NONE;
        }
        return record.isPresentAt(firstReader >>> Timestamp.LOGICAL_BITS) ? Use.ROW : Use.ABSENCE;
    }

    /** Returns all members, including those from the safe point on. */
    public VersionRanges ranges() {
        return kept.union(VersionRanges.between(safePoint.value(), Long.MAX_VALUE - 1));
    }

    /** Returns the members up to {@code last}, without a claim on the safe point. */
    public ReadableVersions upTo(Timestamp last) {
        return new ReadableVersions(Timestamp.MAX, ranges().below(last.next().value()));
    }

    public ReadableVersions union(ReadableVersions other) {
        return new ReadableVersions(Timestamp.min(safePoint, other.safePoint), kept.union(other.kept));
    }

    public ReadableVersions intersect(ReadableVersions other) {
        Timestamp later = Timestamp.max(safePoint, other.safePoint);
        VersionRanges both = ranges().intersect(other.ranges()).below(later.value());
        // The regions of a node then share one copy of a large set.
        return new ReadableVersions(later, both.equals(other.kept) ? other.kept : both);
    }

    public ByteWriter write(ByteWriter out) {
        return (kept.isEmpty() ? out : kept.write(out.u64(HAS_KEPT))).u64(safePoint.value());
    }

    public byte[] encode() {
        return write(new ByteWriter()).toBytes();
    }

    public static ReadableVersions read(ByteReader in) {
        return read(in.u64(), in);
    }

    /** Reads the rest of a set whose first eight bytes are {@code head}. */
    public static ReadableVersions read(long head, ByteReader in) {
        if (head != HAS_KEPT) {
            return from(new Timestamp(head));
        }
        VersionRanges kept = VersionRanges.read(in);
        return new ReadableVersions(new Timestamp(in.u64()), kept);
    }
}
