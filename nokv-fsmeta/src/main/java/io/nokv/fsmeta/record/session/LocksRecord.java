package io.nokv.fsmeta.record.session;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.ValueHeader;
import java.util.ArrayList;
import java.util.List;

/** All advisory locks of one inode. */
public final class LocksRecord {
    private static final int FLOCK = 1;
    private static final int WRITE = 2;

    private LocksRecord() {}

    public static byte[] encode(List<FileLock> locks) {
        ByteWriter out = ValueHeader.write(RowKind.LOCKS).varint(locks.size());
        for (FileLock lock : locks) {
            out.u8((lock.kind() == FileLock.Kind.FLOCK ? FLOCK : 0) | (lock.type() == FileLock.Type.WRITE ? WRITE : 0))
                    .u64(lock.session()).u64(lock.owner()).varint(lock.start()).varint(lock.end() - lock.start())
                    .varint(lock.token());
        }
        return out.toBytes();
    }

    public static List<FileLock> decode(byte[] value, long inode) {
        ByteReader in = new ByteReader(value);
        int version = ValueHeader.read(in, RowKind.LOCKS);
        int count = in.varint(NamespaceLimits.MAX_LOCKS);
        List<FileLock> locks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int flags = in.u8();
            long session = in.u64();
            long owner = in.u64();
            long start = in.varint();
            locks.add(new FileLock(inode, session, owner,
                    (flags & FLOCK) == 0 ? FileLock.Kind.POSIX : FileLock.Kind.FLOCK,
                    (flags & WRITE) == 0 ? FileLock.Type.READ : FileLock.Type.WRITE, start, start + in.varint(),
                    in.varint()));
        }
        ValueHeader.end(in, version);
        return locks;
    }
}
