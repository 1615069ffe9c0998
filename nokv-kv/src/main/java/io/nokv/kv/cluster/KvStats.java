package io.nokv.kv.cluster;

/**
 * What the store of one node has done since it started.
 *
 * @param commitsTotal transactions that it committed as their home
 * @param twoPhaseCommitsTotal those of them with keys in other regions
 * @param prewritesTotal Percolator prewrites that its regions took
 * @param rollbacksTotal attempts whose locks it took back as their home
 * @param lockConflictsTotal locks that writers met in its regions
 * @param statusChecksTotal questions that it asked about a primary key
 * @param remoteReadsTotal reads that it sent to another node
 * @param replicaReadsTotal reads that a replica served without its leader
 */
public record KvStats(long commitsTotal, long twoPhaseCommitsTotal, long prewritesTotal, long rollbacksTotal,
        long locksResolvedTotal, long lockConflictsTotal, long statusChecksTotal, long remoteReadsTotal,
        long replicaReadsTotal, long timestampRequestsTotal) {}
