package io.nokv.fsmeta.exec.totals;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.txn.Spillable;
import io.nokv.fsmeta.txn.Txn;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one transaction makes to the counters and parents of directories, and their encoding in the change log. Not thread-safe.
 *
 * <pre>
 * deltas = (varint:mount varint:group u8:present fields, [varint:group of the parent] [entries] [directories] [inodes] [bytes] [allocated])*
 * </pre>
 *
 * A record of group 0 refers to {@link DeltaPages}, with their rows as its entries and their id as its inodes. Without entries, it declares that
 * deltas are missing. Earlier releases wrote only that form, and read both as that.
 */
public final class PendingDeltas {
    /** A receiver of decoded records. */
    interface Reader {
        void delta(long mount, long directory, long parent, long entries, long directories, long inodes, long bytes,
                long allocated);
    }

    // The fields of a record.
    private static final int MOUNT = 0;
    private static final int DIRECTORY = 1;
    private static final int PARENT = 2;
    private static final int ENTRIES = 3;
    private static final int DIRECTORIES = 4;
    private static final int INODES = 5;
    private static final int BYTES = 6;
    private static final int ALLOCATED = 7;
    private static final int FIELDS = 8;

    private static final long[] NO_RECORDS = {};
    /** Fewer records are logged without merging those of the same directory. */
    private static final int MIN_MERGED_RECORDS = 8;
    private static final int MIN_COMPACTED_RECORDS = 4_096;
    private static final int USUAL_RECORD_BYTES = 24;

    private final Txn txn;
    private final Entropy entropy;
    private final int maxDirectories;
    private long[] records = NO_RECORDS;
    /** The number of used elements of {@link #records}. */
    private int end;
    private int compactedEnd;
    /** The totals with these deltas applied, by mount. Each change drops them. */
    private @Nullable Map<Long, TotalsView> applied;

    /** @param maxDirectories see {@link io.nokv.fsmeta.exec.support.TotalsOptions#maxLoggedDirectories} */
    public PendingDeltas(Txn txn, Entropy entropy, int maxDirectories) {
        this.txn = txn;
        this.entropy = entropy;
        this.maxDirectories = maxDirectories;
    }

    /** Records a change of the counters of a directory. */
    public void add(long mount, long directory, long entries, long subdirectories, long inodes, long bytes,
            long allocated) {
        if ((entries | subdirectories | inodes | bytes | allocated) != 0) {
            append(mount, directory, DirectoryDeltas.SAME_PARENT, entries, subdirectories, inodes, bytes, allocated);
        }
    }

    /** Records that a directory is created in {@code parent} or moves there. The parent of a removed directory is 0. */
    public void setParent(long mount, long directory, long parent) {
        append(mount, directory, parent, 0, 0, 0, 0, 0);
    }

    private void append(long mount, long directory, long parent, long entries, long directories, long inodes,
            long bytes, long allocated) {
        if (end == records.length) {
            records = Arrays.copyOf(records, Math.max(2 * FIELDS, 2 * end));
        }
        records[end + MOUNT] = mount;
        records[end + DIRECTORY] = directory;
        records[end + PARENT] = parent;
        records[end + ENTRIES] = entries;
        records[end + DIRECTORIES] = directories;
        records[end + INODES] = inodes;
        records[end + BYTES] = bytes;
        records[end + ALLOCATED] = allocated;
        end += FIELDS;
        applied = null;
    }

    public int mark() {
        return end;
    }

    public void rollbackTo(int mark) {
        end = mark;
        compactedEnd = Math.min(compactedEnd, mark);
        applied = null;
    }

    /** Bounds the memory of a long transaction, and may write rows. Call it between two mutations. Invalidates the marks after {@code mark}. */
    public void releaseMarksAfter(int mark) {
        if (end - compactedEnd > Math.max(Math.min(MIN_COMPACTED_RECORDS, maxDirectories) * FIELDS,
                compactedEnd - mark)) {
            mergeAfter(mark, txn.spillable());
        }
    }

    /** Bounds the size of the log entry, and may write rows. Call it before the writes are staged. Invalidates all marks. */
    public void finishPages() {
        if (end / FIELDS > maxDirectories) {
            mergeAfter(0, txn.spillable());
        }
    }

    /**
     * Merges the records of each directory, but not across a reference to pages.
     *
     * @param spillable null to write no pages
     */
    private void mergeAfter(int mark, @Nullable Spillable spillable) {
        long[] old = Arrays.copyOfRange(records, mark, end);
        end = mark;
        Map<Long, DirectoryDeltas> merged = new TreeMap<>();
        for (int at = 0; at < old.length; at += FIELDS) {
            long mount = old[at + MOUNT];
            if (old[at + DIRECTORY] != DirectoryDeltas.NOT_INLINE) {
                addTo(merged.computeIfAbsent(mount, _ -> new DirectoryDeltas()), old, at);
                continue;
            }
            DirectoryDeltas earlier = merged.remove(mount);
            if (earlier != null) {
                append(mount, earlier, spillable);
            }
            append(mount, new DeltaPages(old[at + INODES], (int) old[at + ENTRIES]));
        }
        merged.forEach((mount, deltas) -> append(mount, deltas, spillable));
        compactedEnd = end;
    }

    private static void addTo(DirectoryDeltas deltas, long[] records, int at) {
        deltas.add(records[at + DIRECTORY], records[at + PARENT], records[at + ENTRIES], records[at + DIRECTORIES],
                records[at + INODES], records[at + BYTES], records[at + ALLOCATED]);
    }

    private void append(long mount, DirectoryDeltas deltas, @Nullable Spillable spillable) {
        if (spillable != null && deltas.byDirectory.size() > maxDirectories) {
            append(mount, DeltaPages.write(txn, entropy.nextLong(), spillable.changeRetentionMillis(), mount, deltas));
        } else {
            deltas.byDirectory.forEach(
                    (directory, d) -> append(mount, directory, d.parent, d.entries, d.directories, d.inodes, d.bytes,
                            d.allocated));
        }
    }

    private void append(long mount, DeltaPages pages) {
        append(mount, DirectoryDeltas.NOT_INLINE, DirectoryDeltas.SAME_PARENT, pages.rows(), 0, pages.id(), 0, 0);
    }

    /** Returns by how many inodes a mount grows, or {@link Integer#MAX_VALUE} if some of its deltas are in pages. */
    public long addedInodes(long mount) {
        long sum = 0;
        for (int at = 0; at < end; at += FIELDS) {
            if (records[at + MOUNT] == mount) {
                if (records[at + DIRECTORY] == DirectoryDeltas.NOT_INLINE) {
                    return Integer.MAX_VALUE;
                }
                sum += records[at + INODES];
            }
        }
        return sum;
    }

    /** Returns the committed totals with this transaction's changes, or null if some of these are in pages. */
    @Nullable
    TotalsView applyTo(TotalsView committed) {
        TotalsView cached = applied == null ? null : applied.get(committed.mount());
        if (cached != null && cached.version() == committed.version()) {
            return cached;
        }
        DirectoryDeltas own = new DirectoryDeltas();
        for (int at = 0; at < end; at += FIELDS) {
            if (records[at + MOUNT] == committed.mount()) {
                if (records[at + DIRECTORY] == DirectoryDeltas.NOT_INLINE) {
                    return null;
                }
                addTo(own, records, at);
            }
        }
        TotalsView result = own.byDirectory.isEmpty() ? committed : committed.withUncommitted(own);
        applied = applied == null ? new HashMap<>() : applied;
        applied.put(committed.mount(), result);
        return result;
    }

    /** Returns the deltas for the change log; no bytes if there are none. Invalidates all marks. */
    public byte[] encode() {
        if (end == 0) {
            return Bytes.EMPTY;
        }
        if (end / FIELDS > MIN_MERGED_RECORDS) {
            mergeAfter(0, null);
        }
        ByteWriter out = new ByteWriter(USUAL_RECORD_BYTES * (end / FIELDS + 1));
        for (int at = 0; at < end; at += FIELDS) {
            write(out, records[at + MOUNT], records[at + DIRECTORY], records[at + PARENT], records[at + ENTRIES],
                    records[at + DIRECTORIES], records[at + INODES], records[at + BYTES], records[at + ALLOCATED]);
        }
        return out.toBytes();
    }

    /** Encodes one record. */
    static void write(ByteWriter out, long mount, long directory, long parent, long entries, long directories,
            long inodes, long bytes, long allocated) {
        int present = bit(parent != DirectoryDeltas.SAME_PARENT, PARENT) | bit(entries != 0, ENTRIES)
                | bit(directories != 0, DIRECTORIES) | bit(inodes != 0, INODES) | bit(bytes != 0, BYTES)
                | bit(allocated != 0, ALLOCATED);
        out.varint(mount).varint(Inodes.group(directory)).u8(present);
        if (has(present, PARENT)) {
            out.varint(Inodes.group(parent));
        }
        writeUnlessZero(out, entries);
        writeUnlessZero(out, directories);
        writeUnlessZero(out, inodes);
        writeUnlessZero(out, bytes);
        writeUnlessZero(out, allocated);
    }

    private static int bit(boolean isPresent, int field) {
        return isPresent ? 1 << field : 0;
    }

    private static void writeUnlessZero(ByteWriter out, long value) {
        if (value != 0) {
            out.signedVarint(value);
        }
    }

    /** Passes encoded records to {@code reader}, in their order. */
    static void decode(ByteReader in, Reader reader) {
        while (in.remaining() > 0) {
            long mount = in.varint();
            long directory = Inodes.directory(in.varint());
            int present = in.u8();
            long parent = has(present, PARENT) ? Inodes.directory(in.varint()) : DirectoryDeltas.SAME_PARENT;
            long entries = has(present, ENTRIES) ? in.signedVarint() : 0;
            long directories = has(present, DIRECTORIES) ? in.signedVarint() : 0;
            long inodes = has(present, INODES) ? in.signedVarint() : 0;
            long bytes = has(present, BYTES) ? in.signedVarint() : 0;
            long allocated = has(present, ALLOCATED) ? in.signedVarint() : 0;
            reader.delta(mount, directory, parent, entries, directories, inodes, bytes, allocated);
        }
    }

    private static boolean has(int present, int field) {
        return (present & (1 << field)) != 0;
    }
}
