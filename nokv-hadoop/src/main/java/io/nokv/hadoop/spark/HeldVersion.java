package io.nokv.hadoop.spark;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.SparkContext;
import org.apache.spark.sql.execution.SQLExecution;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A version that a query reads. It has a lease for as long as the SQL executions and the jobs run that were active when it was last used. A plan that
 * runs again later takes a new lease on the same version. Thread-safe.
 */
final class HeldVersion {
    private static final Logger LOG = LoggerFactory.getLogger(HeldVersion.class);
    /** Spark reports a new job with a delay. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Lease first;
    private final SparkContext spark;
    private final Set<Long> executions = new HashSet<>();
    private final Set<Integer> jobs = new HashSet<>();
    private long usedAt;
    private boolean hasStarted;
    /** It stays true after the server has ended a lease, so that an administrator's decision holds. */
    private boolean isKept;

    HeldVersion(Lease first, SparkContext spark) {
        this.first = first;
        this.spark = spark;
    }

    long number() {
        return first.version();
    }

    /** Notes that a plan or a stage needs the version. It does not wait, so Spark's scheduler may call it. */
    synchronized void use() {
        usedAt = System.nanoTime();
        String execution = spark.getLocalProperty(SQLExecution.EXECUTION_ID_KEY());
        if (execution != null) {
            executions.add(Long.valueOf(execution));
        }
        if (!isKept) {
            boolean needsNewLease = hasStarted;
            isKept = true;
            hasStarted = true;
            Lease.inBackground(() -> keep(needsNewLease));
        }
    }

    private void keep(boolean needsNewLease) {
        try {
            (needsNewLease ? Lease.acquire(first.options(), first.mount(), Long.toString(number()), spark) : first)
                    .keepWhile(this::staysNeeded);
        } catch (SQLException e) {
            LOG.warn("cannot take another lease on version {}: {}", number(), e.getMessage());
            synchronized (this) {
                isKept = false;
            }
        }
    }

    private synchronized boolean staysNeeded() {
        if (spark.isStopped()) {
            return false;
        }
        Set<Integer> active = IntStream.of(spark.statusTracker().getActiveJobIds()).boxed().collect(Collectors.toSet());
        boolean isRecent = System.nanoTime() - usedAt < GRACE_NANOS;
        if (isRecent) {
            jobs.addAll(active);
        }
        jobs.retainAll(active);
        executions.removeIf(id -> SQLExecution.getQueryExecution(id) == null);
        isKept = isRecent || !jobs.isEmpty() || !executions.isEmpty();
        return isKept;
    }
}
