package io.nokv.kv;

import io.nokv.base.port.Clock;
import io.nokv.kv.store.StallTimer;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The progress check of a single server: while commits are in flight, some must end. Thread-safe. */
final class CommitProgress {
    private static final System.Logger LOG = System.getLogger(CommitProgress.class.getName());
    /** Longer than a commit waits for the keys of a large transaction. */
    private static final long LIMIT_NANOS = StallTimer.LIMIT_NANOS * 3 / 2;
    private static final String PROBLEM = "no commit has completed for " + LIMIT_NANOS / 1_000_000_000L
            + " seconds; check the disk";

    private final LongAdder begun = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final StallTimer timer;
    private boolean stalled;

    CommitProgress(Clock clock) {
        this.timer = new StallTimer(clock);
    }

    void begin() {
        begun.increment();
    }

    void end() {
        ended.increment();
    }

    /** Takes a sample, and returns why the store cannot commit, or null. Logs each change. */
    synchronized @Nullable String check() {
        long done = ended.sum();
        boolean before = stalled;
        stalled = timer.sample(begun.sum() > done, done) >= LIMIT_NANOS;
        if (stalled && !before) {
            LOG.log(System.Logger.Level.WARNING, "the server cannot commit, and is not ready: " + PROBLEM);
        } else if (before && !stalled) {
            LOG.log(System.Logger.Level.INFO, "the server can commit again");
        }
        return stalled ? PROBLEM : null;
    }
}
