package io.nokv.sim.disk;

import io.nokv.base.vfs.VfsFile;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.sim.disk.DiskCall.Op;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;
import java.util.zip.CRC32;

/** An open file of a {@link FaultyVfs}. */
final class FaultyFile implements VfsFile {
    private final FaultyVfs vfs;
    private final VfsFile file;

    FaultyFile(FaultyVfs vfs, VfsFile file) {
        this.vfs = vfs;
        this.file = file;
    }

    @Override
    public String path() {
        return file.path();
    }

    @Override
    public int read(long offset, ByteBuffer into) {
        Fault fault = vfs.begin(Op.READ, path(), offset, into.remaining(), 0);
        if (fault instanceof Fault.Rot) {
            rot(offset, into.remaining());
        }
        return vfs.complete(Op.READ, path(), fault, () -> moved(fault, into, () -> file.read(offset, into)));
    }

    @Override
    public int write(long offset, ByteBuffer from) {
        Fault fault = vfs.begin(Op.WRITE, path(), offset, from.remaining(), hash(from));
        return vfs.complete(Op.WRITE, path(), fault, () -> moved(fault, from, () -> file.write(offset, from)));
    }

    /** Runs {@code move} with a shorter buffer when the fault says so. */
    private int moved(Fault fault, ByteBuffer buffer, IntSupplier move) {
        int limit = buffer.limit();
        if (fault instanceof Fault.Short && buffer.remaining() > 1) {
            buffer.limit(buffer.position() + 1 + vfs.disk().random().nextInt(buffer.remaining() - 1));
        }
        try {
            return move.getAsInt();
        } finally {
            buffer.limit(limit);
        }
    }

    private void rot(long offset, long length) {
        long at = offset + (length <= 1 ? 0 : vfs.disk().random().between(0, length - 1));
        vfs.disk().world().note("rot " + path(), at, 0, 0);
        vfs.disk().bytes().damage(path(), at, 1 << vfs.disk().random().nextInt(8));
    }

    private static long hash(ByteBuffer bytes) {
        // Not CRC32C: a block that ends with its own CRC32C could always have the same hash.
        CRC32 checksum = new CRC32();
        checksum.update(bytes.duplicate());
        return checksum.getValue();
    }

    @Override
    public void sync() {
        Fault fault = vfs.begin(Op.SYNC, path(), 0, 0, 0);
        if (fault instanceof Fault.Refuse refuse) {
            MemVfs.failWriteback(file, FaultyVfs.refused(refuse, Op.SYNC, path()));
        }
        vfs.complete(Op.SYNC, path(), fault, () -> {
            file.sync();
            return null;
        });
    }

    @Override
    public void truncate(long size) {
        run(Op.TRUNCATE, size, () -> file.truncate(size));
    }

    @Override
    public void allocate(long size) {
        run(Op.ALLOCATE, size, () -> file.allocate(size));
    }

    @Override
    public long size() {
        return vfs.call(Op.FILE_SIZE, path(), 0, 0, 0, file::size);
    }

    /** Takes no time and never fails: production code closes where it cannot wait. */
    @Override
    public void close() {
        Fault fault = vfs.disk().next(Op.CLOSE, path(), 0, 0, 0);
        file.close();
        if (fault instanceof Fault.PowerCut) {
            vfs.disk().cutPower();
        }
    }

    private void run(Op op, long argument, Runnable action) {
        vfs.call(op, path(), argument, 0, 0, () -> {
            action.run();
            return null;
        });
    }
}
