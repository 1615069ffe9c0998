package io.nokv.kv.cluster;

import io.nokv.base.error.NokvException;
import io.nokv.base.format.FormatFeature;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.client.RowReader;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The choice whether a change starts at the node's last known version, which saves it a request to the root. Thread-safe. */
final class Speculation {
    /** Bounds how long a speculative transaction can see a row whose lifetime has ended. */
    private static final long MAX_AGE_NANOS = 100_000_000L;
    /** Any announced topic fails the speculative commits in flight, so none start while announcements are more frequent than this. */
    private static final long QUIET_MILLIS = 100;
    private static final long FORMAT_CHECK_NANOS = 10_000_000_000L;

    private final Regions regions;
    private final TimestampClient timestamps;
    private final RegionReads reads;
    private final KvNode.Host host;
    private final AtomicLong nextFormatCheckNanos;
    private volatile boolean isSupported;

    Speculation(Regions regions, TimestampClient timestamps, RegionReads reads, KvNode.Host host) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.reads = reads;
        this.host = host;
        this.nextFormatCheckNanos = new AtomicLong(regions.ports().clock().monotonicNanos());
    }

    /** Returns a {@link SpeculativeReader}, or null if the caller should request a new version. Does not wait. */
    @Nullable
    RowReader reader() {
        Timestamp version = timestamps.lastKnown(MAX_AGE_NANOS);
        if (version == null || !isSupported()
                || version.millis() - timestamps.marks().last(Topics.ANY).millis() < QUIET_MILLIS) {
            return null;
        }
        return new SpeculativeReader(regions, new ClusterReader(regions, reads, version));
    }

    /** Returns whether every node is known to check {@link Topics#ANY}. Until then, it queries the coordinator in the background. */
    private boolean isSupported() {
        if (!isSupported) {
            long due = nextFormatCheckNanos.get();
            long now = regions.ports().clock().monotonicNanos();
            if (now - due >= 0 && nextFormatCheckNanos.compareAndSet(due, now + FORMAT_CHECK_NANOS)) {
                regions.ports().scheduler().execute("format-check", this::checkFormat);
            }
        }
        return isSupported;
    }

    private void checkFormat() {
        try {
            isSupported = host.isActive(FormatFeature.WILDCARD_TOPIC);
        } catch (NokvException _) {
            // A later change starts the next check.
        }
    }
}
