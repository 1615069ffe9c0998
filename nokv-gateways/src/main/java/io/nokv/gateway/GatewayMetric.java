package io.nokv.gateway;

import java.util.List;
import java.util.Locale;

/** The declarations of a gateway's metrics, from which both {@code /metrics} and the manual take their descriptions. */
public enum GatewayMetric {
    REQUESTS(Type.COUNTER,
            "Finished requests. The outcome is OK or the error. FUSE counts routine errors, such as EEXIST, as rejected.",
            "operation", "outcome"),
    REQUEST_DURATION(Type.HISTOGRAM, "Histogram of the durations of requests.", "operation"),
    BLOB_READS(Type.COUNTER, "Reads from the blob store, without retries."),
    BLOB_READ_BYTES(Type.COUNTER, "Bytes read from the blob store, without retries."),
    BLOB_WRITES(Type.COUNTER, "Blobs written, without retries."),
    BLOB_WRITTEN_BYTES(Type.COUNTER, "Bytes written to the blob store, without retries."),
    BUFFER_BYTES(Type.GAUGE, "Memory of uncommitted writes and read-ahead."),
    BUFFER_LIMIT_BYTES(Type.GAUGE, "The limit on the memory of buffers."),
    INODES(Type.GAUGE, "FUSE, except snapshots: the inodes that the kernel has cached."),
    LEASED_BYTES(Type.GAUGE, "FUSE, except snapshots: the memory of the copies of leased directories."),
    DIRTY_FILES(Type.GAUGE, "FUSE, except snapshots: the files with uncommitted writes."),
    DROPPED_WRITES(Type.COUNTER, "FUSE, except snapshots: how often the uncommitted writes of a file were dropped."),
    REQUESTS_IN_FLIGHT(Type.GAUGE, "FUSE: the requests that are being served."),
    STALLED_REQUESTS(Type.GAUGE,
            "FUSE: the requests that have been in flight for more than a second, including waits for locks."),
    S3_REQUESTS_IN_FLIGHT(Type.GAUGE, "S3 requests in flight, including streams of events."),
    S3_RECEIVED_BYTES(Type.COUNTER, "Bytes in the bodies of successful S3 requests."),
    S3_SENT_BYTES(Type.COUNTER, "Bytes of objects sent to S3 clients.");

    private enum Type {
        COUNTER, GAUGE, HISTOGRAM
    }

    private final Type type;
    private final String help;
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    GatewayMetric(Type type, String help, String... labels) {
        this.type = type;
        this.help = help;
        this.labels = List.of(labels);
    }

    /** Returns the name without the suffix of its type, which Micrometer adds. */
    public String baseName() {
        return "nokv_gateway_" + name().toLowerCase(Locale.ROOT);
    }

    public String exportedName() {
        return baseName() + switch (type) {
            case COUNTER -> "_total";
            case GAUGE -> "";
            case HISTOGRAM -> "_seconds";
        };
    }

    public boolean isCounter() {
        return type == Type.COUNTER;
    }

    public String help() {
        return help;
    }

    public List<String> labels() {
        return labels;
    }
}
