package io.nokv.lsm;

import io.nokv.base.port.Clock;
import io.nokv.base.port.Scheduler;
import io.nokv.lsm.event.Events;
import io.nokv.lsm.event.StallReason;
import io.nokv.lsm.event.StallSpan;
import io.nokv.lsm.memtable.Memtable;
import io.nokv.lsm.table.TableMeta;
import io.nokv.lsm.version.Version;
import io.nokv.lsm.wal.WriteAheadLog;
import java.util.List;

/** Where writers wait for background work: slowed down as it lags behind, stopped at its limits. Thread-safe. */
final class WriteGate {
    private final Scheduler scheduler;
    private final Clock clock;
    private final EngineOptions.Levels levels;
    private final Shared shared;
    private final WriteAheadLog log;
    private final SpaceGuard space;
    private final WriteThrottle throttle;
    private final Progress progress;
    private final Counters counters;
    private final Events events;

    WriteGate(Scheduler scheduler, Clock clock, EngineOptions.Levels levels, Shared shared, WriteAheadLog log,
            SpaceGuard space, WriteThrottle throttle, Progress progress, Counters counters, Events events) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.levels = levels;
        this.shared = shared;
        this.log = log;
        this.space = space;
        this.throttle = throttle;
        this.progress = progress;
        this.counters = counters;
        this.events = events;
    }

    /**
     * Makes a writer wait for as much as background work lags behind. NO_SPACE while the device is full,
     * OVERLOADED while the log is and somebody other than the engine keeps it.
     *
     * @param bytes of the batch
     * @param operations in it
     * @param ownBooks whether it is the few bytes of {@link Family#LOCAL} by which the layers above keep their own books:
     *        they go on, for as long as the log has room, so that reads can
     * @param freesLog as in {@link WriteBatch#freeingLog()}
     */
    void awaitRoom(long bytes, int operations, boolean ownBooks, boolean freesLog) {
        if (!ownBooks) {
            space.requireForWrite(bytes);
        } else if (space.refusal() != null) {
            return;
        }
        if (!ownBooks && !freesLog && log.isFull()) {
            awaitLog();
        }
        if (isFull()) {
            awaitOpen(ownBooks);
        }
        long inMemtable = bytes + (long) Memtable.ENTRY_OVERHEAD_BYTES * operations;
        ReadState state = shared.current();
        long wait = throttle.admit(clock.monotonicNanos(), inMemtable, state.waiting().size(),
                shared.fill(state.active()));
        if (wait > 0) {
            counters.slowed.increment();
            StallSpan span = events.beginStall();
            scheduler.pause(wait);
            events.end(span, StallReason.SLOWED);
        }
    }

    /**
     * Makes an ingestion wait until its tables can enter level 0 without blocking writers. Writers may keep that level above the limits at which they are
     * throttled, so the ingestion also proceeds after a compaction that has left enough room.
     */
    void awaitRoomForTables(List<TableMeta> tables) {
        long bytes = TableMeta.bytes(tables);
        int[] maxTables = {0};
        progress.await(() -> {
            log.check();
            shared.checkOpen();
            ReadState state = shared.current();
            int count = state.version().level(0).size();
            long levelBytes = state.version().levelBytes(0);
            maxTables[0] = Math.max(maxTables[0], count);
            // One more table has the deletion of the replaced rows.
            boolean fits = count + tables.size() + 1 < levels.stopAt() && levelBytes + bytes < levels.stopBytes();
            boolean hasRoom = state.waiting().stream().noneMatch(full -> full.memtable() instanceof IngestedTables)
                    && ((count < levels.slowAt() && levelBytes < levels.slowBytes()) || (fits && count < maxTables[0]));
            if (!hasRoom) {
                space.check();
            }
            return hasRoom;
        });
    }

    private void awaitLog() {
        counters.stopped.increment();
        StallSpan span = events.beginStall();
        log.awaitRoom(() -> {
            shared.checkOpen();
            space.check();
        });
        events.end(span, StallReason.LOG_FULL);
    }

    private void awaitOpen(boolean ownBooks) {
        counters.stopped.increment();
        StallSpan span = events.beginStall();
        progress.await(() -> {
            log.check();
            shared.checkOpen();
            if (!ownBooks) {
                space.check();
            }
            return !isFull() || ownBooks && space.refusal() != null;
        });
        events.end(span, StallReason.STOPPED);
    }

    private boolean isFull() {
        ReadState state = shared.current();
        Version version = state.version();
        return state.waiting().size() >= levels.immutableMemtables()
                || version.level(0).size() >= levels.stopAt() || version.levelBytes(0) >= levels.stopBytes();
    }
}
