package io.nokv.server.metrics;

import java.util.List;
import java.util.Locale;

/** The declarations of a server's metrics, from which both {@code /metrics} and the manual take their descriptions. */
public enum Metric {
    READY(Group.SERVER, Type.GAUGE, "1 if the server is ready."),
    BUILD_INFO(Group.SERVER, Type.GAUGE, "Always 1.", "version", "java"),
    TLS_EXPIRY_TIMESTAMP_SECONDS(Group.SERVER, Type.GAUGE,
            "With TLS: the Unix time at which the certificate chain in use (certificate), or the last of the trusted CAs "
                    + "(authority), expires.",
            "file"),
    TLS_RELOAD_FAILED(Group.SERVER, Type.GAUGE,
            "With TLS: 1 while the server rejects the changed TLS files and uses the previous ones."),
    BACKUP_AGE_SECONDS(Group.SERVER, Type.GAUGE,
            "With backup.destination: the time since the start of the last good backup; +Inf if there is none. A finished backup "
                    + "is good if it still has its hold, if it includes all its blobs, or if this process took it on schedule without one."),
    BACKUP_INTERVAL_SECONDS(Group.SERVER, Type.GAUGE, "With backup.destination: the configured interval."),
    BACKUP_UNHELD(Group.SERVER, Type.GAUGE,
            "With backup.destination: 1 if the last backup was taken by this server, and neither holds nor includes its blobs."),
    BACKUP_DAMAGED_FILES(Group.SERVER, Type.GAUGE,
            "With backup.destination, on the server that runs the schedule: the files that a verification found damaged and no "
                    + "backup has replaced."),
    BACKUP_MISSING_BLOBS(Group.SERVER, Type.GAUGE,
            "With backup.destination, on the server that runs the schedule: the held blobs that the last verification did not "
                    + "find."),
    BACKUP_VERIFICATION_OVERDUE_SECONDS(Group.SERVER, Type.GAUGE,
            "With backup.destination, on the server that runs the schedule: the time for which the next verification has been "
                    + "due."),
    BACKUP_FAILURES_TOTAL(Group.SERVER, Type.COUNTER,
            "With backup.destination: the scheduled backups that failed on this server."),
    STANDBY(Group.SERVER, Type.GAUGE, "1 on a standby server that reaches its PostgreSQL store; otherwise absent."),
    ACTIVE_SERVERS(Group.SERVER, Type.GAUGE, "With store.active: the number of active servers."),
    ACTIVE_LEADER(Group.SERVER, Type.GAUGE, "With store.active: 1 on the leader of the active servers."),
    SQL_STATEMENTS_TOTAL(Group.REQUESTS, Type.COUNTER, "SQL statements.", "outcome"),
    SQL_STATEMENT_DURATION_SECONDS(Group.REQUESTS, Type.HISTOGRAM,
            "Histogram of execution time, excluding the time that clients take to read rows."),
    SQL_CONNECTIONS(Group.REQUESTS, Type.GAUGE, "Open SQL connections."),
    RPC_REQUESTS_TOTAL(Group.REQUESTS, Type.COUNTER, "gRPC calls.", "rpc", "outcome"),
    RPC_DURATION_SECONDS(Group.REQUESTS, Type.HISTOGRAM, "Histogram of gRPC call duration.", "rpc"),
    RPC_IN_FLIGHT(Group.REQUESTS, Type.GAUGE, "gRPC calls in flight.", "rpc"),
    USER_QUOTA_DELAYS_TOTAL(Group.REQUESTS, Type.COUNTER, "Requests delayed by a user's rate limit."),
    USER_QUOTA_REFUSALS_TOTAL(Group.REQUESTS, Type.COUNTER,
            "Requests, connections and watches rejected by a user's quota.", "quota"),
    MOUNT_USED_BYTES(Group.MOUNTS, Type.GAUGE,
            "Total size of the files in a mount. Absent while a region with its counters has no majority.", "mount"),
    MOUNT_USED_INODES(Group.MOUNTS, Type.GAUGE,
            "Number of inodes in a mount. Absent while a region with its counters has no majority.", "mount"),
    SOURCE_ACTIVE(Group.MOUNTS, Type.GAUGE, "Whether a source has an active follower.", "mount", "directory"),
    SOURCE_PROBLEM(Group.MOUNTS, Type.GAUGE, "Whether the follower of a source reports a problem.", "mount",
            "directory"),
    SOURCE_OPEN_PROBLEMS(Group.MOUNTS, Type.GAUGE, "The number of open problems of a source.", "mount", "directory"),
    SOURCE_REJECTED_EVENTS_TOTAL(Group.MOUNTS, Type.COUNTER, "Events that the followers of a source have rejected.",
            "mount", "directory"),
    SOURCE_REPAIRED_ENTRIES(Group.MOUNTS, Type.GAUGE, "Entries that the last comparison created, updated or deleted.",
            "mount", "directory"),
    SOURCE_EVENT_AGE_SECONDS(Group.MOUNTS, Type.GAUGE, "Time since the last event. Absent before the first.", "mount",
            "directory"),
    SOURCE_LAG_SECONDS(Group.MOUNTS, Type.GAUGE,
            "Time since the follower had applied every reported change. Absent before it first had.", "mount",
            "directory"),
    SOURCE_COMPARISON_AGE_SECONDS(Group.MOUNTS, Type.GAUGE,
            "Time since the start of the last complete comparison. Absent before the first.", "mount", "directory"),
    MOUNT_LIMIT_BYTES(Group.MOUNTS, Type.GAUGE, "Byte quota of a mount. Absent if it has none.", "mount"),
    MOUNT_LIMIT_INODES(Group.MOUNTS, Type.GAUGE, "Inode quota of a mount. Absent if it has none.", "mount"),
    SNAPSHOT_SCHEDULE_PAUSED(Group.MOUNTS, Type.GAUGE, "1 while a snapshot schedule is paused.", "mount", "directory"),
    REPLACED_DIRECTORIES(Group.MOUNTS, Type.GAUGE,
            "The number of directories that were created again and lack their former grant, quota, schedule or source.",
            "mount", "kind"),
    JOURNAL_USED_BYTES(Group.MOUNTS, Type.GAUGE, "The size of a mount's journal, if it has one.", "mount"),
    CONSUMER_LAG_SECONDS(Group.MOUNTS, Type.GAUGE, "The age of a consumer's oldest unfinished change.", "mount",
            "consumer"),
    CONSUMER_SET_ASIDE(Group.MOUNTS, Type.GAUGE,
            "The number of changes that the consumer has set aside and not requeued.", "mount", "consumer"),
    CONSUMER_FAILING(Group.MOUNTS, Type.GAUGE,
            "1 if the last attempt of the consumer's oldest unfinished change has failed.", "mount", "consumer"),
    CONSUMER_DIRECTORY_GONE(Group.MOUNTS, Type.GAUGE, "1 if the directory that the consumer follows is gone.", "mount",
            "consumer"),
    CONSUMER_EXPIRED(Group.MOUNTS, Type.GAUGE, "1 if the journal has lost a change that the consumer has not finished.",
            "mount", "consumer"),
    DISK_FREE_BYTES(Group.STORAGE, Type.GAUGE, "Space available to the server on the data directory's disk."),
    DISK_SIZE_BYTES(Group.STORAGE, Type.GAUGE, "Total size of the data directory's disk."),
    STORE_BYTES(Group.STORAGE, Type.GAUGE,
            "Disk space used by the table files (SSTables), the write-ahead log and the value files.", "kind"),
    STORE_READ_ONLY(Group.STORAGE, Type.GAUGE, "1 if the storage engine rejects writes, as on a full or failed disk."),
    STORE_SYNC_DURATION_SECONDS(Group.STORAGE, Type.SUMMARY, "The duration of write-ahead log syncs since the start.",
            "quantile"),
    STORE_COMMIT_DURATION_SECONDS(Group.STORAGE, Type.SUMMARY,
            "The time until an unreplicated write is durable, since the start.", "quantile"),
    STORE_WRITTEN_BYTES_TOTAL(Group.STORAGE, Type.COUNTER,
            "Bytes written to the write-ahead log, table files and value files."),
    STORE_STOPPED_WRITES_TOTAL(Group.STORAGE, Type.COUNTER, "Writes stopped for a flush, compaction or log space."),
    STORE_CACHE_READS_TOTAL(Group.STORAGE, Type.COUNTER, "Reads of table file blocks, from the block cache or not.",
            "cached"),
    CLUSTER_LEADER(Group.NODES, Type.GAUGE, "1 for the leader of the root region.", "node"),
    CLUSTER_BEHIND_ENTRIES(Group.NODES, Type.GAUGE,
            "Committed log entries of the root region that a reachable node has not applied yet.", "node"),
    CLUSTER_SILENT_SECONDS(Group.NODES, Type.GAUGE,
            "0 for a node that responds, otherwise the time since its last heartbeat.", "node"),
    REGION_HAS_LEADER(Group.NODES, Type.GAUGE, "1 if this node knows the region's leader.", "region"),
    REGION_SERVING(Group.NODES, Type.GAUGE, "1 if this node leads the region and accepts its commits.", "region"),
    REGION_TERM(Group.NODES, Type.GAUGE, "The Raft term.", "region"),
    REGION_VOTERS(Group.NODES, Type.GAUGE, "The number of voting replicas.", "region"),
    REGION_APPLIED_ENTRIES_TOTAL(Group.NODES, Type.COUNTER,
            "The index of the last log entry that this replica has applied.", "region"),
    REGION_UNAPPLIED_ENTRIES(Group.NODES, Type.GAUGE, "Committed log entries that this replica has not applied yet.",
            "region"),
    ADMISSION_LIMIT_BYTES(Group.NODES, Type.GAUGE, "The bytes of bulk work of each priority that may run at once."),
    ADMISSION_RUNNING_BYTES(Group.NODES, Type.GAUGE, "Bulk work that is running.", "priority"),
    ADMISSION_QUEUED_BYTES(Group.NODES, Type.GAUGE, "Bulk work that waits for its admission.", "priority"),
    ADMISSION_REJECTED_TOTAL(Group.NODES, Type.COUNTER, "Requests for bulk work that got `OVERLOADED`.", "priority"),
    CLUSTER_COMMIT_ROLLBACKS_TOTAL(Group.NODES, Type.COUNTER,
            "Attempts to commit across regions that this node has rolled back, usually after a conflict."),
    CLUSTER_OPERATORS_PENDING(Group.NODES, Type.GAUGE, "Operators pending on this node.", "kind"),
    CLUSTER_OPERATORS_TOTAL(Group.NODES, Type.COUNTER, "Operators completed by this node.", "kind"),
    ROOT_EVENTS_TOTAL(Group.NODES, Type.COUNTER, "The revision of the last cluster event that this node has received."),
    CLUSTER_REGIONS(Group.COORDINATOR, Type.GAUGE, "The number of regions, by health.", "health"),
    CLUSTER_HOTTEST_REGION_COMMITS(Group.COORDINATOR, Type.GAUGE, "Commits per second of the busiest region."),
    CLUSTER_HOT_REGION_COMMITS(Group.COORDINATOR, Type.GAUGE, "Commits per second of the ten busiest regions.",
            "region", "directory"),
    CLUSTER_HOT_REGION_READS(Group.COORDINATOR, Type.GAUGE, "Reads per second of the ten busiest regions.", "region",
            "directory"),
    CLUSTER_STORE_REGIONS(Group.COORDINATOR, Type.GAUGE, "Number of replicas on a node.", "node"),
    CLUSTER_STORE_LEADERS(Group.COORDINATOR, Type.GAUGE, "Number of regions that a node leads.", "node"),
    CLUSTER_STORE_USED_BYTES(Group.COORDINATOR, Type.GAUGE, "Total size of a node's replicas.", "node"),
    CLUSTER_STORE_CAPACITY_BYTES(Group.COORDINATOR, Type.GAUGE, "Total size of a node's disk.", "node"),
    CLUSTER_STORE_INCOMING_REPLICAS(Group.COORDINATOR, Type.GAUGE, "Replicas that are being copied to a node.", "node");

    /** A section of the manual's list. */
    public enum Group {
        SERVER, REQUESTS, MOUNTS, STORAGE, NODES, COORDINATOR
    }

    private enum Type {
        COUNTER, GAUGE, HISTOGRAM, SUMMARY
    }

    private final Group group;
    private final Type type;
    private final String help;
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    Metric(Group group, Type type, String help, String... labels) {
        this.group = group;
        this.type = type;
        this.help = help;
        this.labels = List.of(labels);
    }

    public String exportedName() {
        return "nokv_" + name().toLowerCase(Locale.ROOT);
    }

    public Group group() {
        return group;
    }

    /** Returns the type in the spelling of Prometheus. */
    public String type() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    public String help() {
        return help;
    }

    /** Returns the names of the labels, without the {@code le} of a histogram. */
    public List<String> labels() {
        return labels;
    }
}
