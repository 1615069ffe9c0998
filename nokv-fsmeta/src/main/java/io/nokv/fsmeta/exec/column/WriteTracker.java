package io.nokv.fsmeta.exec.column;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.Span;
import io.nokv.fsmeta.txn.WriteFeed;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The source of the writes in {@link GroupVersions}. A single server's store reports each write from the subscription on. All other writes are
 * polled with {@link CommitLog#changedKeys}: those before a restart, and all those of a cluster. A poll is an ordinary read at a version, so it
 * does not depend on where regions are stored or led, and it waits for locks as a scan does. Thread-safe.
 */
final class WriteTracker {
    /** A poll gives up after this many keys, because rebuilding the chunks is then about as fast. */
    private static final int MAX_POLLED_KEYS = 1 << 22;
    private static final int KEYS_PER_YIELD = 1_024;

    final GroupVersions versions;
    private final CommitLog log;
    private final Scheduler scheduler;
    private final boolean hasFeed;
    /** The feed reports all writes above this version. */
    private final long feedFloor;

    WriteTracker(CommitLog log, Scheduler scheduler, int slots) {
        WriteFeed feed = log.writeFeed();
        GroupVersions table = new GroupVersions(slots);
        this.versions = table;
        this.log = log;
        this.scheduler = scheduler;
        this.hasFeed = feed != null;
        this.feedFloor = feed == null ? Long.MAX_VALUE : feed.subscribe(table::record);
    }

    /** Returns whether all writes to some groups between two versions are recorded. Call it before reading the table. */
    boolean covers(MountChunks mount, long from, long to, long one, long other) {
        return tracked(mount).covers(from, to, Math.min(one, other), Math.min(feedFloor, Math.max(one, other)));
    }

    static TrackedRanges tracked(MountChunks mount) {
        return Objects.requireNonNull(mount.tracked.get());
    }

    /** Returns whether a group has the same rows at two versions. A false result may be wrong. */
    boolean isUnchanged(MountChunks mount, long group, long one, long other) {
        return one == other || (covers(mount, group, group + 1, one, other)
                && versions.of(mount.number, group) <= Math.min(one, other));
    }

    /**
     * Starts to track the groups of a new chunk. No later poll of them starts below the chunk's version, because below the safe point a poll
     * may omit a row that exists only between its two versions.
     */
    void begin(MountChunks mount, Chunk chunk) {
        long version = hasFeed ? feedFloor : chunk.version;
        mount.tracked.updateAndGet(ranges -> hasFeed && ranges.equals(TrackedRanges.NONE)
                ? ranges.with(Inodes.ROOT_GROUP, ColumnScan.END, version, version)
                : ranges.with(chunk.from, chunk.to, version, version));
    }

    /** Records the writes to some groups up to a readable version. Returns false if the store cannot report them now. */
    boolean catchUp(MountChunks mount, long from, long to, long version) {
        return hasFeed ? poll(mount, Inodes.ROOT_GROUP, ColumnScan.END, feedFloor) : poll(mount, from, to, version);
    }

    private boolean poll(MountChunks mount, long from, long to, long last) {
        for (TrackedRanges.Range range : tracked(mount).behind(from, to, last)) {
            Polled polled = poll(log, scheduler,
                    new Span(Keys.groupPrefix(mount.number, range.from()), Keys.groupPrefix(mount.number, range.to())),
                    range.upTo(), last, key -> versions.record(key, last));
            if (polled == Polled.NOTHING) {
                return false;
            }
            long after = polled == Polled.ALL ? range.upTo() : last;
            mount.tracked.updateAndGet(ranges -> ranges.with(range.from(), range.to(), after, last));
        }
        return true;
    }

    /** The writes that a poll has found. */
    enum Polled {
        ALL,
        /** They are too many or too old, so any key may have changed. */
        SOME,
        /** The store cannot report them now. */
        NOTHING
    }

    /** Reports the keys of a span that were written above one version, up to another. */
    static Polled poll(CommitLog log, Scheduler scheduler, Span span, long after, long last, Consumer<byte[]> written) {
        try (CommitLog.ChangedKeys keys = log.changedKeys(span.from(), span.to(), after, last)) {
            if (keys == null) {
                return Polled.NOTHING;
            }
            for (int count = 1; count <= MAX_POLLED_KEYS; count++) {
                byte[] key = keys.next();
                if (key == null) {
                    return Polled.ALL;
                }
                written.accept(key);
                if (count % KEYS_PER_YIELD == 0) {
                    scheduler.makeWay();
                }
            }
        } catch (NokvException e) {
            if (e.code().retryable()) {
                return Polled.NOTHING;
            }
            if (e.code() != FailureCode.VERSION_TOO_OLD) {
                throw e;
            }
        }
        return Polled.SOME;
    }

    /** Notes that the feed has reported all writes up to a durable version, so that the next start polls only later ones. */
    void feedReached(MountChunks mount, long version) {
        if (tracked(mount).covers(Inodes.ROOT_GROUP, ColumnScan.END, Long.MAX_VALUE, feedFloor)) {
            mount.tracked.updateAndGet(ranges -> ranges.with(Inodes.ROOT_GROUP, ColumnScan.END, feedFloor, version));
        }
    }
}
