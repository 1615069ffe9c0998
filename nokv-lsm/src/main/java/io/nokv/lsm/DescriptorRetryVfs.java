package io.nokv.lsm;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.NoDescriptorException;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file system of an open engine, which repeats a call until a file descriptor is free. A shortage therefore delays the log, a flush or a
 * compaction, but does not end it. The engine rejects new writes meanwhile. Thread-safe.
 */
final class DescriptorRetryVfs extends ForwardingVfs {
    private static final long PAUSE_NANOS = 20_000_000L;

    private final Scheduler scheduler;
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile @Nullable NoDescriptorException latest;
    private volatile @Nullable Runnable onChange;

    DescriptorRetryVfs(Vfs below, Scheduler scheduler) {
        super(below);
        this.scheduler = scheduler;
    }

    /** Starts to repeat calls. Until then they fail, so that opening a store does not hang. {@code changed} runs when {@link #shortage} changes. */
    void startRetrying(Runnable changed) {
        onChange = changed;
    }

    /** Makes the waiting calls and later ones fail, so that closing the store does not hang. */
    void stopRetrying() {
        onChange = null;
    }

    /** Returns the error for a new write while a call waits for a descriptor, and null otherwise. */
    @Nullable
    NokvException shortage() {
        NoDescriptorException cause = waiting.get() == 0 ? null : latest;
        return cause == null
                ? null
                : new NokvException(FailureCode.OVERLOADED,
                        "the store rejects writes until a file descriptor is available: " + cause.getMessage(), cause);
    }

    @Override
    public VfsFile open(String path, Mode mode) {
        return retrying(() -> below.open(path, mode));
    }

    @Override
    public List<String> list(String directory) {
        return retrying(() -> below.list(directory));
    }

    @Override
    public void syncDir(String directory) {
        retrying(() -> {
            below.syncDir(directory);
            return directory;
        });
    }

    private <T> T retrying(Supplier<T> call) {
        try {
            return call.get();
        } catch (NoDescriptorException e) {
            Runnable changed = onChange;
            if (changed == null) {
                throw e;
            }
            latest = e;
            waiting.incrementAndGet();
            try {
                changed.run();
                return awaitDescriptor(call);
            } finally {
                waiting.decrementAndGet();
                changed.run();
            }
        }
    }

    private <T> T awaitDescriptor(Supplier<T> call) {
        while (true) {
            scheduler.pause(PAUSE_NANOS);
            try {
                return call.get();
            } catch (NoDescriptorException e) {
                if (onChange == null) {
                    throw e;
                }
            }
        }
    }
}
