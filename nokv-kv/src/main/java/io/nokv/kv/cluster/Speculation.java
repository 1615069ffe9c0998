package io.nokv.kv.cluster;

import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.RowReader;
import org.jspecify.annotations.Nullable;

/** The choice whether a change starts at the node's last known version, which saves it a request to the root. Thread-safe. */
final class Speculation {
    /** Bounds how long a speculative transaction can see a row whose lifetime has ended. */
    private static final long MAX_AGE_NANOS = 100_000_000L;
    /** Any announced topic fails the speculative commits in flight, so none start while announcements are more frequent than this. */
    private static final long QUIET_MILLIS = 100;

    private final Regions regions;
    private final TimestampClient timestamps;
    private final RegionReads reads;

    Speculation(Regions regions, TimestampClient timestamps, RegionReads reads) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.reads = reads;
    }

    /** Returns a {@link SpeculativeReader}, or null if the caller should request a new version. Does not wait. */
    @Nullable
    RowReader reader() {
        Timestamp version = timestamps.lastKnown(MAX_AGE_NANOS);
        if (version == null || version.millis() - timestamps.marks().last(Topics.ANY).millis() < QUIET_MILLIS) {
            return null;
        }
        return new SpeculativeReader(regions, new ClusterReader(regions, reads, version));
    }
}
