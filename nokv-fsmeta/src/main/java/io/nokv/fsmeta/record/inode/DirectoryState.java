package io.nokv.fsmeta.record.inode;

import io.nokv.base.codec.CounterRecord;
import io.nokv.fsmeta.record.Counters;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.Arrays;

/**
 * The counters of a directory, its S row. Changed by deltas only, after its creation.
 *
 * @param entries names in it
 * @param subdirectories directories among them; the link count is 2 more
 * @param nextInode above every inode number ever given to a file made in it
 * @param bytes sum of the sizes of the inodes charged in it
 * @param inodes how many inodes are charged in it
 * @param allocatedBytes the sum of their known allocated bytes. The row gets this slot with its first delta
 */
public record DirectoryState(long entries, long subdirectories, long mtimeNs, long ctimeNs, long nextInode, long bytes,
        long inodes, long allocatedBytes) {
    public static final int ENTRIES = 0;
    public static final int SUBDIRECTORIES = 1;
    public static final int MTIME = 2;
    public static final int CTIME = 3;
    public static final int NEXT_INODE = 4;
    public static final int BYTES = 5;
    public static final int INODES = 6;
    public static final int ALLOCATED_BYTES = 7;
    /** The counter of an imported directory's digest. The record omits it, so a rewrite of the whole row invalidates the digest. */
    public static final int DIGEST = 8;

    public DirectoryState(long entries, long subdirectories, long mtimeNs, long ctimeNs, long nextInode, long bytes,
            long inodes) {
        this(entries, subdirectories, mtimeNs, ctimeNs, nextInode, bytes, inodes, 0);
    }

    /** An empty directory. */
    public static DirectoryState empty(long directory, long mtimeNs, long ctimeNs) {
        return new DirectoryState(0, 0, mtimeNs, ctimeNs, directory + 1, 0, 0);
    }

    public DirectoryState withNextInodeAtLeast(long inode) {
        return new DirectoryState(entries, subdirectories, mtimeNs, ctimeNs, Math.max(nextInode, inode), bytes, inodes,
                allocatedBytes);
    }

    public byte[] encode() {
        long[] slots = {entries, subdirectories, mtimeNs, ctimeNs, nextInode, bytes, inodes, allocatedBytes};
        return new CounterRecord(ValueHeader.of(RowKind.DIRECTORY),
                allocatedBytes == 0 ? Arrays.copyOf(slots, ALLOCATED_BYTES) : slots).encode();
    }

    public static DirectoryState decode(byte[] value) {
        CounterRecord r = Counters.decode(value, RowKind.DIRECTORY, INODES + 1);
        return new DirectoryState(r.slot(ENTRIES), r.slot(SUBDIRECTORIES), r.slot(MTIME), r.slot(CTIME),
                r.slot(NEXT_INODE), r.slot(BYTES), r.slot(INODES),
                r.slots() > ALLOCATED_BYTES ? r.slot(ALLOCATED_BYTES) : 0);
    }
}
