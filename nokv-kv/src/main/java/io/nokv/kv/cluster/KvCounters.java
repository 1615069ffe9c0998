package io.nokv.kv.cluster;

import java.util.concurrent.atomic.LongAdder;

/** What the store of one node has done since it started. Thread-safe. */
final class KvCounters {
    final LongAdder commits = new LongAdder();
    final LongAdder twoPhaseCommits = new LongAdder();
    final LongAdder prewrites = new LongAdder();
    final LongAdder rollbacks = new LongAdder();
    final LongAdder locksResolved = new LongAdder();
    final LongAdder lockConflicts = new LongAdder();
    final LongAdder statusChecks = new LongAdder();
    final LongAdder remoteReads = new LongAdder();
    final LongAdder replicaReads = new LongAdder();

    KvStats stats(long timestampRequests) {
        return new KvStats(commits.sum(), twoPhaseCommits.sum(), prewrites.sum(), rollbacks.sum(), locksResolved.sum(),
                lockConflicts.sum(), statusChecks.sum(), remoteReads.sum(), replicaReads.sum(), timestampRequests);
    }
}
