package io.nokv.fsmeta.watch;

import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The task, memory limits and counters that the feeds of one node share. Thread-safe. */
final class FeedResources {
    final TxnRunner store;
    final Ports ports;
    /** Null if the store reports its commits. */
    final @Nullable FeedPuller puller;
    /** Holds the unread events of all watches. */
    final MemoryPool backlogs;
    /** The limits on the commits in memory. The feeds of whole mounts divide them equally. */
    final int maxCommits;
    final long maxBytes;
    final AtomicInteger mountFeeds = new AtomicInteger();

    final LongAdder events = new LongAdder();
    final LongAdder delivered = new LongAdder();
    final LongAdder overflows = new LongAdder();
    final LongAdder expired = new LongAdder();

    FeedResources(TxnRunner store, Ports ports, @Nullable FeedPuller puller, int maxCommits, long maxBytes) {
        this.store = store;
        this.ports = ports;
        this.puller = puller;
        this.backlogs = ports.memory().sessions().limitedTo(ports.memory().sessions().limitBytes() / 2);
        this.maxCommits = maxCommits;
        this.maxBytes = maxBytes;
    }
}
