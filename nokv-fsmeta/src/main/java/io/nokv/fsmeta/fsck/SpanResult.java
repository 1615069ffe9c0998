package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.FileName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The findings in a span of a mount's keys, and what is left to compare with other spans. Its size does not grow with the number of rows. */
final class SpanResult {
    /** A stored row. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Row(byte[] key, byte[] value) {}

    final List<Finding> findings = new ArrayList<>();
    long directories;
    long inodes;
    long entries;
    long bytes;
    /** The checksum of {@link TotalsCheck}. */
    long checksum;
    /** Bytes and inodes by quota scope. */
    final Sums usage = new Sums();
    /** Bytes and inodes that hard-linked inodes charge, by accounting directory. */
    final Sums linked = new Sums();
    /** Bytes and inodes that a directory's counters have beyond its entries, where that is not zero. They must equal {@link #linked}. */
    final Sums surplus = new Sums();
    /** Entries and attributes by index. */
    final Sums indexes = new Sums();
    /** The sums of {@link ContentCheck}. */
    final Sums blobs = new Sums();
    /** The usage counters, their lists and the reservations. */
    final List<Row> counters = new ArrayList<>();
    /** The groups that extend beyond the span, in key order. */
    final List<GroupTotals> partialGroups = new ArrayList<>();

    /**
     * Adds to the difference between a directory's counter of allocated bytes and its inodes, which must be 0 in the end. It is kept in
     * {@link #surplus} under the negated number, so that a mount without such bytes has the encoding of earlier releases.
     */
    void addAllocated(long directory, long bytes) {
        if (bytes != 0) {
            surplus.addNet(-directory, bytes);
        }
    }

    /** Adds the totals and sums of {@code other}, but not its lists. */
    void addSums(SpanResult other) {
        directories += other.directories;
        inodes += other.inodes;
        entries += other.entries;
        bytes += other.bytes;
        checksum += other.checksum;
        usage.addAll(other.usage);
        linked.addAll(other.linked);
        surplus.addAll(other.surplus);
        indexes.addAll(other.indexes);
        blobs.addAll(other.blobs);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().u64(directories).u64(inodes).u64(entries).u64(bytes).u64(checksum);
        List.of(usage, linked, surplus, indexes, blobs).forEach(sums -> sums.encode(out));
        out.varint(findings.size());
        for (Finding finding : findings) {
            out.bytes(finding.kind().name().getBytes(StandardCharsets.UTF_8)).u64(finding.inode())
                    .bytes(finding.name() == null ? Bytes.EMPTY : finding.name().bytes())
                    .bytes(finding.detail().getBytes(StandardCharsets.UTF_8));
        }
        out.varint(counters.size());
        counters.forEach(row -> out.bytes(row.key).bytes(row.value));
        partialGroups.forEach(group -> group.encode(out));
        return out.toBytes();
    }

    static SpanResult decode(String mount, byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        SpanResult result = new SpanResult();
        result.directories = in.u64();
        result.inodes = in.u64();
        result.entries = in.u64();
        result.bytes = in.u64();
        result.checksum = in.u64();
        List.of(result.usage, result.linked, result.surplus, result.indexes, result.blobs)
                .forEach(sums -> sums.decode(in));
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            Finding.Kind kind = Finding.Kind.valueOf(new String(in.bytes(), StandardCharsets.UTF_8));
            long inode = in.u64();
            byte[] name = in.bytes();
            result.findings.add(new Finding(kind, mount, inode, name.length == 0 ? null : FileName.of(name),
                    new String(in.bytes(), StandardCharsets.UTF_8)));
        }
        for (int left = in.varint(in.remaining()); left > 0; left--) {
            result.counters.add(new Row(in.bytes(), in.bytes()));
        }
        while (in.remaining() > 0) {
            result.partialGroups.add(GroupTotals.decode(in));
        }
        return result;
    }
}
