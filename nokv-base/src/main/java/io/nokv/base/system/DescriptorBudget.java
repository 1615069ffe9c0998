package io.nokv.base.system;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Semaphore;

/**
 * The division of the process's file descriptors. Every use that clients can drive has a fixed share, and the shares leave a reserve for the
 * write-ahead log, flushes, compactions and other nodes. Thread-safe.
 */
public final class DescriptorBudget {
    /** Listening sockets and the selectors of event loops, some of which exist once per CPU. */
    private static final int RUNTIME = 32;
    private static final int RUNTIME_PER_CPU = 6;
    /** Keeps every share above zero under a limit that is too low for any budget. */
    private static final int MIN_AVAILABLE = 48;
    private static final int MAX_AVAILABLE = 1 << 20;
    private static final int MAX_CACHED_FILES = 512;
    private static final int MAX_OPERATOR_CONNECTIONS = 256;
    private static final int MAX_SURPLUS_CONNECTIONS = 128;

    private static final class OfProcess {
        static final DescriptorBudget BUDGET = measure();
    }

    private final long limit;
    private final int available;
    private final int maxConnections;
    private final Semaphore connections;
    private final Semaphore surplusConnections;
    private final Semaphore temporaryFiles;

    private DescriptorBudget(long limit, long inUse) {
        this.limit = limit;
        this.available = Math.clamp(limit - inUse, MIN_AVAILABLE, MAX_AVAILABLE);
        int reserve = available / 6;
        int surplus = Math.min(MAX_SURPLUS_CONNECTIONS, available / 24);
        this.maxConnections = available - reserve - 2 * cachedFiles() - maxOperatorConnections() - maxTemporaryFiles()
                - surplus;
        this.connections = new Semaphore(maxConnections);
        this.surplusConnections = new Semaphore(surplus);
        this.temporaryFiles = new Semaphore(maxTemporaryFiles());
    }

    /** Returns the budget of this process, which divides the descriptors that were free at the first call. */
    public static DescriptorBudget ofProcess() {
        return OfProcess.BUDGET;
    }

    private static DescriptorBudget measure() {
        long runtime = RUNTIME + (long) RUNTIME_PER_CPU * Runtime.getRuntime().availableProcessors();
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? new DescriptorBudget(unix.getMaxFileDescriptorCount(), unix.getOpenFileDescriptorCount() + runtime)
                : new DescriptorBudget(MAX_AVAILABLE, runtime);
    }

    /** Returns how many table files the storage engine may keep open. It may keep as many value files open. */
    public int cachedFiles() {
        return Math.min(MAX_CACHED_FILES, available / 8);
    }

    /** Returns the number of connections to the HTTP port. They have their own share, so that SQL and gRPC clients cannot lock out the probes. */
    public int maxOperatorConnections() {
        return Math.min(MAX_OPERATOR_CONNECTIONS, available / 16);
    }

    private int maxTemporaryFiles() {
        return available / 16;
    }

    /** Returns one permit for each connection to the JDBC, PostgreSQL and gRPC ports. */
    Semaphore connections() {
        return connections;
    }

    /** Returns one permit for each connection that is accepted only to be rejected with an error. */
    Semaphore surplusConnections() {
        return surplusConnections;
    }

    /** Returns one permit for each open temporary file. */
    public Semaphore temporaryFiles() {
        return temporaryFiles;
    }

    /** Returns the error message for a connection beyond the budget. */
    public String tooManyConnections() {
        return exceeded(maxConnections + " client connections");
    }

    /** Returns the error message for a temporary file beyond the budget. */
    public String tooManyTemporaryFiles() {
        return exceeded(maxTemporaryFiles() + " temporary files");
    }

    private String exceeded(String share) {
        return "the server already has " + share + ", the most that its limit of " + limit
                + " open files allows; try again later, or raise that limit (ulimit -n)";
    }
}
