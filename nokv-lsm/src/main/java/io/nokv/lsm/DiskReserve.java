package io.nokv.lsm;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Scheduler;
import io.nokv.base.vfs.Vfs;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The disk space that an engine keeps for deleting data and for staying available. The reserve lies above the floor at which the engine itself stops
 * writing. It grows with the store, because a compaction needs as much space as its input. Thread-safe.
 */
public final class DiskReserve {
    /** The name of the file that holds the space, in the directory of the engine. */
    public static final String FILE = "RESERVE";

    private static final System.Logger LOG = System.getLogger(DiskReserve.class.getName());
    private static final long MIN_BYTES = 8L << 20;
    /** The size of the file while the free space exceeds {@link #PLENTY} times the largest reserve. */
    private static final long IDLE_FILE_BYTES = 64L << 20;
    private static final int PLENTY = 8;
    private static final long CHECK_NANOS = 250_000_000L;
    private static final long STEP_BYTES = ReserveFileVfs.STEP_BYTES;

    /**
     * The engine that owns the reserve.
     *
     * @param storedBytes the bytes in tables, value files and memtables
     * @param isJobBlocked whether a flush or a compaction waits for space
     * @param isEnded whether the log has found no space, so that the engine must be reopened
     * @param onChange runs when {@link DiskReserve#space} has changed
     */
    record Store(LongSupplier storedBytes, BooleanSupplier isJobBlocked, BooleanSupplier isEnded, Runnable onChange) {}

    private final ReserveFileVfs files;
    private final Scheduler scheduler;
    private final long floorBytes;
    private final long maxBytes;
    private final FairMutex checking;
    private final AtomicLong bytesSinceCheck = new AtomicLong();
    /** The largest size that the file has had, but at most the size that it should have. Guarded by {@link #checking}. */
    private long securedBytes;
    private volatile long heldAtCheck;
    private volatile @Nullable Store store;
    private volatile DiskSpace space = DiskSpace.AMPLE;
    private volatile Runnable listener = () -> {};
    private volatile Scheduler.@Nullable Timer timer;

    DiskReserve(Vfs vfs, String directory, EngineOptions options, Scheduler scheduler) {
        this.files = new ReserveFileVfs(vfs, directory, FILE, scheduler);
        this.scheduler = scheduler;
        this.floorBytes = options.floorBytes();
        this.maxBytes = options.maxReserveBytes();
        this.checking = new FairMutex(scheduler);
        this.securedBytes = files.heldBytes();
    }

    /** Returns the state of the disk as of the last check. Does not block. */
    public DiskSpace space() {
        return space;
    }

    /** Sets the one listener that runs after each change of {@link #space}. It must not block, because it may run on the thread of a writer. */
    public void setListener(Runnable next) {
        listener = next;
    }

    /** Returns the free space of the disk plus the space that the reserve holds. */
    public long availableBytes() {
        return files.freeBytes();
    }

    /** Returns the file system whose writes may use the reserve. It is for the engine, and for small files without which a node cannot run. */
    public Vfs files() {
        return files;
    }

    /** Returns {@link #files} for an engine in {@code directory} that is not open. {@code resources} receives the step that closes it. */
    public static Vfs filesOf(Vfs vfs, String directory, Scheduler scheduler, Consumer<AutoCloseable> resources) {
        ReserveFileVfs files = new ReserveFileVfs(vfs, directory, FILE, scheduler);
        resources.accept(files);
        return files;
    }

    /** Checks the disk now, and periodically until {@link #close}. */
    void start(Store owner) {
        try {
            files.leaveStepFree();
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot release a part of the disk reserve", e);
        }
        store = owner;
        checkPeriodically();
    }

    private void checkPeriodically() {
        check(true);
        if (store != null) {
            timer = scheduler.after(CHECK_NANOS, "lsm-reserve", this::checkPeriodically);
        }
    }

    /** Checks the disk after a step of writes, and as soon as the reserve is used, so that fast writers cannot use it up between two periodic checks. */
    void writing(long bytes) {
        if (bytesSinceCheck.addAndGet(bytes) > STEP_BYTES || files.heldBytes() < heldAtCheck) {
            bytesSinceCheck.set(0);
            check(false);
        }
    }

    private void check(boolean resizes) {
        Store owner = store;
        if (owner == null) {
            return;
        }
        DiskSpace before;
        checking.acquire();
        try {
            before = space;
            long wanted = floorBytes + Math.min(maxBytes, MIN_BYTES + 2 * owner.storedBytes.getAsLong());
            boolean isEnded = owner.isEnded.getAsBoolean();
            // An engine that has ended is reopened only when the disk has free space.
            if (resizes && !isEnded) {
                resize(files.freeBytes() > PLENTY * maxBytes ? Math.min(wanted, IDLE_FILE_BYTES) : wanted, wanted);
            }
            heldAtCheck = files.heldBytes();
            securedBytes = Math.min(wanted, Math.max(securedBytes, heldAtCheck));
            space = isEnded
                    ? DiskSpace.CRITICAL
                    : classify(files.freeBytes(), wanted, owner.isJobBlocked.getAsBoolean());
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot read the free space of the disk", e);
            return;
        } finally {
            checking.release();
        }
        if (space != before) {
            owner.onChange.run();
            listener.run();
        }
    }

    private void resize(long minBytes, long maxFileBytes) {
        try {
            files.resize(minBytes, maxFileBytes);
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot resize the disk reserve; the next check tries again", e);
        }
    }

    private DiskSpace classify(long available, long wanted, boolean isJobBlocked) {
        if (available < floorBytes + Math.max(MIN_BYTES, securedBytes - floorBytes) / 2) {
            return DiskSpace.CRITICAL;
        }
        // A higher threshold for leaving the reserve keeps the state from changing with every flush.
        long margin = space == DiskSpace.AMPLE ? 2 * STEP_BYTES : 3 * STEP_BYTES + wanted / 32;
        return isJobBlocked || available < wanted + margin ? DiskSpace.LOW : DiskSpace.AMPLE;
    }

    void close() {
        store = null;
        Scheduler.Timer pending = timer;
        if (pending != null) {
            pending.cancel();
        }
        files.close();
    }
}
