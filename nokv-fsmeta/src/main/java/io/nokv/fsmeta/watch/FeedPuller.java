package io.nokv.fsmeta.watch;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.CommitLog;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Feeds a {@link ChangeFeed} from the change log of a distributed store, while the feed has subscribers. After a failure it continues from the last
 * commit that it delivered. Thread-safe.
 */
final class FeedPuller {
    /** The longest wait for a commit. Cursors of idle watches advance at this interval. */
    private static final long WAIT_NANOS = 1_000_000_000L;
    /** The pause between pulls, so that a busy store is read in batches. */
    private static final long BATCH_NANOS = 2_000_000L;
    private static final long RETRY_NANOS = 100_000_000L;
    /** After failing for this long, or at once on an isolated node, watchers receive the failure, so that their clients resume on another node. */
    private static final long MAX_OUTAGE_NANOS = 10_000_000_000L;

    private final ChangeFeed feed;
    private final TxnRunner store;
    private final Ports ports;
    private final AtomicBoolean running = new AtomicBoolean();

    FeedPuller(ChangeFeed feed, TxnRunner store, Ports ports) {
        this.feed = feed;
        this.store = store;
        this.ports = ports;
    }

    /** Starts the background task, unless it is running. Call after adding a subscriber. */
    void start() {
        if (running.compareAndSet(false, true)) {
            ports.scheduler().execute("watch-feed", this::run);
        }
    }

    private void run() {
        try {
            long healthyAt = ports.clock().monotonicNanos();
            while (feed.isWatched()) {
                try {
                    store.peers().awaitChanges(feed.guarded(feed::newest), WAIT_NANOS);
                    if (feed.isWatched()) {
                        pull(store.readVersion());
                    }
                    healthyAt = ports.clock().monotonicNanos();
                    ports.scheduler().pause(BATCH_NANOS);
                } catch (NokvException e) {
                    if (e instanceof NodeIsolated || ports.clock().monotonicNanos() - healthyAt > MAX_OUTAGE_NANOS) {
                        feed.fail(NamespaceException.of(e));
                    }
                    ports.scheduler().pause(RETRY_NANOS);
                }
            }
        } catch (RuntimeException | Error e) {
            feed.fail(new NamespaceException(Reason.INTERNAL, e.toString(), e));
            throw e;
        } finally {
            running.set(false);
        }
        if (feed.isWatched()) {
            start();
        }
    }

    /** Delivers the commits up to {@code last}. Concurrent calls are safe: each delivers in order, and the feed drops what it already has. */
    void pull(long last) {
        long after = feed.guarded(feed::newest);
        if (last > after) {
            try (CommitLog.Changes changes = store.commitLog().changes(after, last)) {
                while (changes.next()) {
                    feed.pulled(changes.version(), changes.annotation());
                }
            } catch (NokvException e) {
                if (e.code() != FailureCode.VERSION_TOO_OLD) {
                    throw e;
                }
                feed.skipTo(after, last);
                return;
            }
        }
        feed.reached(last);
    }
}
