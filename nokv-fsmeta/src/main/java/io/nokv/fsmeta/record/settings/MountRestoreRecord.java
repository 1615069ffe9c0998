package io.nokv.fsmeta.record.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.codec.ByteReader;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;

/**
 * The unfinished restore of one mount, since format 6. The mount issues no number that is below both ends itself.
 *
 * @param input identifies the restored state
 * @param groupEnd the end of the original's groups; 0 if the restored inodes get new numbers
 * @param fileEnd the position in its group at which a restored directory numbers new files. It is at most the size of a group
 */
public record MountRestoreRecord(String input, long groupEnd, long fileEnd) {
    public static byte[] key(long mount) {
        return Keys.settings(mount, RowKind.RESTORE);
    }

    /** Returns whether a restored inode may keep this number. */
    public boolean reserves(long inode, boolean isDirectory) {
        return inode > Namespace.ROOT_INODE && Inodes.group(inode) < groupEnd && Inodes.seq(inode) < fileEnd
                && isDirectory == Inodes.mayBeDirectory(inode);
    }

    public byte[] encode() {
        return ValueHeader.write(RowKind.RESTORE).bytes(input.getBytes(UTF_8)).varint(groupEnd).varint(fileEnd)
                .toBytes();
    }

    public static MountRestoreRecord decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.RESTORE);
        MountRestoreRecord record = new MountRestoreRecord(new String(in.bytes(), UTF_8), in.varint(), in.varint());
        ValueHeader.end(in, version);
        return record;
    }
}
