package io.nokv.lsm.vfs;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.vfs.VfsFile;
import java.nio.ByteBuffer;

/** An open file of a {@link MemVfs}, until it is closed or the power is cut. */
final class MemFile implements VfsFile {
    private final MemVfs vfs;
    private final String path;
    private final MemNode.Content content;
    private final boolean writable;
    private final int born;
    /** Of how many failed writebacks of the file this opening has been told. Guarded by the content. */
    private int failuresTold;
    private volatile boolean closed;

    MemFile(MemVfs vfs, String path, MemNode.Content content, boolean writable) {
        this.vfs = vfs;
        this.born = vfs.powerCycles();
        this.path = path;
        this.content = content;
        this.writable = writable;
        this.failuresTold = content.failuresTold();
    }

    private MemNode.Content use(boolean toWrite) {
        if (closed) {
            throw NokvException.inFile(FailureCode.CLOSED, path, "the file is closed");
        }
        if (born != vfs.powerCycles()) {
            throw new NokvException(FailureCode.IO_ERROR, path
                    + ": the file handle is invalid, because it was opened before the power was cut in the simulation");
        }
        if (toWrite && !writable) {
            throw NokvException.inFile(FailureCode.IO_ERROR, path, "the file is open read-only");
        }
        return content;
    }

    private MemNode.Content growingTo(long size) {
        MemNode.Content bytes = use(true);
        if (size > bytes.size() && size - bytes.size() > vfs.freeBytes()) {
            throw NokvException.inFile(FailureCode.NO_SPACE, path, "write: no space left");
        }
        return bytes;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public int read(long offset, ByteBuffer into) {
        return use(false).read(offset, into);
    }

    @Override
    public int write(long offset, ByteBuffer from) {
        return growingTo(offset + from.remaining()).write(offset, from);
    }

    @Override
    public void sync() {
        MemNode.Content bytes = use(false);
        synchronized (bytes) {
            int before = failuresTold;
            failuresTold = bytes.failures();
            bytes.sync(before);
        }
    }

    @Override
    public void truncate(long size) {
        use(true).truncate(size);
    }

    @Override
    public void allocate(long size) {
        growingTo(size).allocate(size);
    }

    @Override
    public long size() {
        return use(false).size();
    }

    void failWriteback(NokvException cause) {
        content.failWriteback(cause, false);
    }

    @Override
    public void close() {
        closed = true;
    }
}
