package io.nokv.lsm;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file system of an engine that holds disk space in a file, where no other process can take it. A call that finds the disk full shortens the
 * file by one step and is repeated. A sync is never repeated, because a failed one may have dropped data. Thread-safe.
 */
final class ReserveFileVfs extends ForwardingVfs implements AutoCloseable {
    /** The space that is released at a time, and so the most that another process can take. */
    static final long STEP_BYTES = 1 << 20;

    private final String directory;
    private final String path;
    private final FairMutex resizing;
    private @Nullable VfsFile reserve;
    private boolean closed;
    /** Whether a write has found no space since the file last grew. The free space that the disk reports ignores quotas. */
    private boolean exhausted;
    private volatile long heldBytes;

    ReserveFileVfs(Vfs below, String directory, String name, Scheduler scheduler) {
        super(below);
        this.directory = directory;
        this.path = directory.isEmpty() ? name : directory + "/" + name;
        this.resizing = new FairMutex(scheduler);
        this.heldBytes = below.exists(path) ? below.size(path) : 0;
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Returns the free space including the reserve. */
    @Override
    public long freeBytes() {
        resizing.acquire();
        try {
            long free = Math.min(below.freeBytes(), Long.MAX_VALUE / 2);
            // Less than two steps is the unused part of what was released. More than that cannot be used, or the file would have grown.
            return (exhausted && free >= 2 * STEP_BYTES ? 0 : free) + heldBytes;
        } finally {
            resizing.release();
        }
    }

    /** Shortens the file to {@code maxBytes}, or extends it towards {@code minBytes} as far as that leaves one step free. */
    void resize(long minBytes, long maxBytes) {
        resizing.acquire();
        try {
            long reachable = Math.min(minBytes - heldBytes, below.freeBytes() - STEP_BYTES);
            if (heldBytes > maxBytes) {
                setSize(maxBytes);
            } else if (reachable >= STEP_BYTES) {
                if (tryExtend(reachable)) {
                    exhausted = false;
                } else if (exhausted) {
                    extendWithinQuota(reachable);
                }
            }
            exhausted &= minBytes - heldBytes >= STEP_BYTES;
        } finally {
            resizing.release();
        }
    }

    /**
     * Extends the file by a part of {@code rejectedBytes}, and leaves one step free. Under a quota, the space that a compaction has freed counts as
     * available only once the file holds it again.
     */
    private void extendWithinQuota(long rejectedBytes) {
        for (long bytes = rejectedBytes; bytes > 2 * STEP_BYTES;) {
            bytes = Math.max(2 * STEP_BYTES, bytes / 2);
            if (tryExtend(bytes)) {
                setSize(heldBytes - STEP_BYTES);
                return;
            }
        }
    }

    /** Extends the file by {@code bytes}, or returns false if there is no space for them. */
    private boolean tryExtend(long bytes) {
        try {
            setSize(heldBytes + bytes);
            return true;
        } catch (NokvException e) {
            if (e.code() != FailureCode.NO_SPACE) {
                throw e;
            }
            return false;
        }
    }

    /** Releases a step if the disk has less free, for the files that a starting server writes beside the engine. */
    void leaveStepFree() {
        if (heldBytes > 0 && below.freeBytes() < STEP_BYTES) {
            resize(0, Math.max(0, heldBytes - STEP_BYTES));
        }
    }

    private void setSize(long bytes) {
        if (closed) {
            throw NokvException.inFile(FailureCode.CLOSED, path, "the store is closed");
        }
        if (reserve == null) {
            reserve = below.open(path, below.exists(path) ? Mode.READ_WRITE : Mode.CREATE_NEW);
            below.syncDir(directory);
        }
        try {
            if (bytes < heldBytes) {
                reserve.truncate(bytes);
            } else {
                reserve.reserve(bytes);
            }
            reserve.sync();
        } finally {
            heldBytes = reserve.size();
        }
    }

    /** Releases a step of the reserve, or throws {@code failure} if that cannot help. */
    private void release(NokvException failure) {
        if (failure.code() != FailureCode.NO_SPACE) {
            throw failure;
        }
        resizing.acquire();
        try {
            exhausted = true;
            if (heldBytes == 0) {
                throw failure;
            }
            setSize(Math.max(0, heldBytes - STEP_BYTES));
        } finally {
            resizing.release();
        }
    }

    private <T> T drawing(Supplier<T> call) {
        while (true) {
            try {
                return call.get();
            } catch (NokvException e) {
                release(e);
            }
        }
    }

    private void run(Runnable call) {
        drawing(() -> {
            call.run();
            return call;
        });
    }

    @Override
    public VfsFile open(String name, Mode mode) {
        return mode == Mode.READ ? below.open(name, mode) : wrap(drawing(() -> below.open(name, mode)));
    }

    @Override
    protected VfsFile wrap(VfsFile opened) {
        return new ForwardingFile(opened) {
            @Override
            public int write(long offset, ByteBuffer from) {
                return drawing(() -> file.write(offset, from));
            }

            @Override
            public void allocate(long size) {
                run(() -> file.allocate(size));
            }
        };
    }

    @Override
    public void makeDirectories(String name) {
        run(() -> below.makeDirectories(name));
    }

    @Override
    public void rename(String from, String to) {
        run(() -> below.rename(from, to));
    }

    @Override
    public void link(String from, String to) {
        run(() -> below.link(from, to));
    }

    /** Closes the file. It keeps its space, so that the store can be reopened on a full disk. */
    @Override
    public void close() {
        resizing.acquire();
        try {
            closed = true;
            if (reserve != null) {
                reserve.close();
            }
        } finally {
            resizing.release();
        }
    }
}
