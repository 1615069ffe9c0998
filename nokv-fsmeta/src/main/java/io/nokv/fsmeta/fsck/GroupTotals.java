package io.nokv.fsmeta.fsck;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.inode.DirectoryState;
import org.jspecify.annotations.Nullable;

/** The recount of one group, or of the part of it that one span has. */
final class GroupTotals {
    final long group;
    long entries;
    long subdirectories;
    /** The size and number of the inodes that are stored in the group's entries. */
    long bytes;
    long inodes;
    long highestNumber;
    boolean hasDirectoryInode;
    /** False if the span has only usage counters and answers to requests in this group, which need no directory. Not encoded. */
    boolean isUsed;
    @Nullable
    DirectoryState state;

    GroupTotals(long group) {
        this.group = group;
    }

    long directory() {
        return Inodes.directory(group);
    }

    /** Adds another part of the same group. */
    void add(GroupTotals other) {
        entries += other.entries;
        subdirectories += other.subdirectories;
        bytes += other.bytes;
        inodes += other.inodes;
        highestNumber = Math.max(highestNumber, other.highestNumber);
        hasDirectoryInode |= other.hasDirectoryInode;
        state = state == null ? other.state : state;
    }

    void encode(ByteWriter out) {
        out.u64(group).u64(entries).u64(subdirectories).u64(bytes).u64(inodes).u64(highestNumber)
                .u8(hasDirectoryInode ? 1 : 0).bytes(state == null ? Bytes.EMPTY : state.encode());
    }

    static GroupTotals decode(ByteReader in) {
        GroupTotals totals = new GroupTotals(in.u64());
        totals.entries = in.u64();
        totals.subdirectories = in.u64();
        totals.bytes = in.u64();
        totals.inodes = in.u64();
        totals.highestNumber = in.u64();
        totals.hasDirectoryInode = in.u8() != 0;
        byte[] state = in.bytes();
        totals.state = state.length == 0 ? null : DirectoryState.decode(state);
        return totals;
    }
}
