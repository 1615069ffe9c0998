package io.nokv.server.database;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.cluster.member.FormatMark;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.kv.replica.ReplicaCut;
import io.nokv.kv.store.ChangeLog;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.transfer.Checkpoint;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The files of an open store as they are at one moment. They are further names of its own files, so others notice nothing but the flush
 * before; what the store deletes meanwhile takes space until this is closed.
 */
final class StoreCopy implements DatabaseCopy {
    private static final int CHUNK_BYTES = 256 << 10;

    /**
     * Where copies come from.
     *
     * @param files where the store is
     * @param directory of the store
     * @param isOfNode whether the store holds replicas
     * @param present a version at which everything acknowledged is visible
     */
    record Source(Engine engine, Ports ports, Vfs files, String directory, boolean isOfNode, LongSupplier present,
            Semaphore turns) {
        /** So many at once. */
        private static final int MOST = 4;

        Source(Engine engine, Ports ports, Vfs files, String directory, boolean isOfNode, LongSupplier present) {
            this(engine, ports, files, directory, isOfNode, present, new Semaphore(MOST));
        }

        /** OVERLOADED while others have so many that one more would be too much. */
        StoreCopy copy() {
            if (!turns.tryAcquire()) {
                throw new NokvException(FailureCode.OVERLOADED,
                        MOST + " backups of the database are already in progress; try again when one has finished");
            }
            try {
                return new StoreCopy(this);
            } catch (RuntimeException | Error e) {
                turns.release();
                throw e;
            }
        }
    }

    private final Source source;
    private final Checkpoint checkpoint;
    private final List<File> files;
    private final long version;
    private final String layout;
    private boolean closed;

    private StoreCopy(Source source) {
        this.source = source;
        long present = source.present.getAsLong();
        checkpoint = source.engine.checkpoint("%s/%016x%s".formatted(source.directory,
                source.ports.entropy().nextLong(), Checkpoint.TEMPORARY));
        boolean complete = false;
        try {
            // The mark is read after the checkpoint, so that no copied row has a later format.
            layout = FormatMark.read(source.files).migrated(source.isOfNode).text();
            files = checkpoint.files(source.files).stream()
                    .map(file -> new File(file.name(), file.bytes(), file.checksum())).toList();
            // Maintenance in the copy of a stopped node does not make its state newer.
            version = source.directory.equals(StoppedNode.COPY) ? present : versionOfCheckpoint(present);
            complete = true;
        } finally {
            if (!complete) {
                checkpoint.delete(source.files);
            }
        }
    }

    /** Returns ports on which the checkpoint can be opened without changing it. */
    private Ports scratch() {
        Map<String, String> paths = new HashMap<>();
        files.forEach(file -> paths.put(DataDirectory.ENGINE + "/" + file.name(), path(file)));
        return new Ports(source.ports.clock(), source.ports.entropy(), source.ports.scheduler(),
                new BorrowedFiles(source.files, paths));
    }

    /** Commits go on while a checkpoint is made, so only the checkpoint itself knows which one is its last. */
    private long versionOfCheckpoint(long present) {
        try (Engine copy = Engine.open(DataDirectory.ENGINE, DatabaseOptions.toLook(EngineOptions.defaults()),
                scratch())) {
            Timestamp cut = source.isOfNode ? ReplicaCut.oneVersion(copy) : Timestamp.MAX;
            if (cut == null) {
                throw new NokvException(FailureCode.OVERLOADED,
                        "the regions changed while the files of this node were copied for the backup; try again");
            }
            return cut.equals(Timestamp.MAX) ? Math.max(present, ChangeLog.last(copy).value()) : cut.value();
        }
    }

    private String path(File file) {
        return checkpoint.directory() + "/" + file.name();
    }

    @Override
    public String layout() {
        return layout;
    }

    @Override
    public long version() {
        return version;
    }

    @Override
    public List<File> files() {
        return files;
    }

    @Override
    public void read(File file, Consumer<ByteBuffer> next) {
        try (VfsFile open = source.files.open(path(file), Vfs.Mode.READ)) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            for (long at = 0; at < file.bytes();) {
                long from = at;
                int read = source.ports.scheduler().offload("copy", () -> open.read(from, chunk.clear())).await();
                if (read <= 0) {
                    throw NokvException.corruption(open.path(), at, "unexpected end of file");
                }
                at += read;
                next.accept(chunk.flip());
            }
        }
    }

    /** Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            try {
                checkpoint.delete(source.files);
            } finally {
                source.turns.release();
            }
        }
    }
}
