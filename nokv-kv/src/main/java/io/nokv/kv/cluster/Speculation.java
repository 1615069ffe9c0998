package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.gc.SafePoint;
import org.jspecify.annotations.Nullable;

/** The choice whether a change or a short read starts at the node's last known version, which saves it a request to the root. Thread-safe. */
final class Speculation {
    /** Bounds how long a speculative transaction can see a row whose lifetime has ended. */
    private static final long MAX_AGE_NANOS = 100_000_000L;
    /** Any announced topic fails the speculative commits in flight, so none start while announcements are more frequent than this. */
    private static final long QUIET_MILLIS = 100;
    /** A read of tables and files sees no row with a lifetime. At this age, the version is still far from the safe point. */
    private static final long MAX_READ_AGE_NANOS = 10_000_000_000L;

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
        if (version == null || !isQuiet(version)) {
            return null;
        }
        return new SpeculativeReader(regions, new ClusterReader(regions, reads, version));
    }

    private boolean isQuiet(Timestamp version) {
        return version.millis() - timestamps.marks().last(Topics.ANY).millis() >= QUIET_MILLIS;
    }

    /** Starts the speculation of a statement. Returns null if the caller should request a new version. */
    @Nullable
    ReadSpeculation startRead(SafePoint safePoint) {
        Route root = regions.router().routes().get(Bytes.EMPTY);
        // With one region, a timestamp makes the local replica readable.
        if (root == null || (root.region().range().to() == null && reads.hasReplica(root))
                || timestamps.lastKnown(MAX_READ_AGE_NANOS) == null) {
            return null;
        }
        Timestamp version = timestamps.latest();
        return isQuiet(version) && !version.isBefore(safePoint.get())
                ? new ReadSpeculation(regions, timestamps, reads, version)
                : null;
    }
}
