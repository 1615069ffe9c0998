package io.nokv.server.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.spill.SharedTemporaryFiles;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.lsm.vfs.RealVfs;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Supplier;

/** The files of a server without a data directory. Its temporary files are in {@code java.io.tmpdir}, and all others in memory. Thread-safe. */
final class DisklessFiles extends ForwardingVfs {
    private final RealVfs disk = new RealVfs(Path.of(System.getProperty("java.io.tmpdir")));
    /** Other users share the directory, so the name is unpredictable and must be new. */
    private final SharedTemporaryFiles temporary = new SharedTemporaryFiles(
            () -> onDisk(() -> disk.openUnlinked("nokv-" + UUID.randomUUID(), Mode.CREATE_NEW)));

    DisklessFiles() {
        super(new MemVfs());
    }

    @Override
    public VfsFile createTemporary(String name) {
        return temporary.create(name);
    }

    @Override
    public long freeTemporaryBytes() {
        return onDisk(disk::freeBytes);
    }

    private <T> T onDisk(Supplier<T> call) {
        try {
            return call.get();
        } catch (NokvException e) {
            throw new NokvException(e.code(), "cannot write temporary files in " + disk.root() + ": " + e.getMessage()
                    + "; choose another location with NOKV_JAVA_OPTS=-Djava.io.tmpdir=DIR", e);
        }
    }
}
