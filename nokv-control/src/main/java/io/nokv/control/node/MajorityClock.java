package io.nokv.control.node;

import io.nokv.base.port.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A clock that shows the median time of this node and its peers while the node's own clock is far from that, and the own time otherwise. The peers' times
 * are extrapolated with the monotonic clock, so a step of the own clock is detected by the first reading after it. With an even number of clocks it takes
 * the earlier median, because timestamps cannot go back. Thread-safe; readings take no lock.
 */
public final class MajorityClock implements Clock {
    /** The own clock is used while it is within this distance of the median. */
    static final long TOLERANCE_NANOS = 1_000_000_000L;

    private static final System.Logger LOG = System.getLogger(MajorityClock.class.getName());
    /** The sample of a silent peer is used for this long. Ordinary drift stays far below the tolerance meanwhile. */
    private static final long SAMPLE_LIFETIME_NANOS = 600_000_000_000L;

    /** @param offsetNanos the peer's wall clock minus this node's boot clock */
    private record Sample(long offsetNanos, long takenAtNanos) {}

    /** The offsets of the peers next to the median: the median of all clocks is the own offset, limited to this range. */
    private record Bounds(long low, long high) {}

    private final Clock own;
    private final Map<Long, Sample> samples = new HashMap<>();
    private final AtomicBoolean isOff = new AtomicBoolean();
    private volatile Bounds bounds = new Bounds(Long.MIN_VALUE, Long.MAX_VALUE);

    public MajorityClock(Clock own) {
        this.own = own;
    }

    /** Records the wall clock of a peer from a call that was sent at {@code sentNanos} of the boot clock. A slow response is ignored. */
    synchronized void observe(long peer, long wallNanos, long sentNanos) {
        long now = own.bootNanos();
        if (now - sentNanos < TOLERANCE_NANOS) {
            samples.put(peer, new Sample(wallNanos - (sentNanos + (now - sentNanos) / 2), now));
            update();
        }
    }

    /** Drops old samples and those of other nodes than {@code peers}. */
    synchronized void retain(Set<Long> peers) {
        long now = own.bootNanos();
        samples.entrySet().removeIf(sample -> !peers.contains(sample.getKey())
                || now - sample.getValue().takenAtNanos > SAMPLE_LIFETIME_NANOS);
        update();
    }

    synchronized int samples() {
        return samples.size();
    }

    private void update() {
        long[] offsets = samples.values().stream().mapToLong(Sample::offsetNanos).sorted().toArray();
        int median = offsets.length / 2;
        bounds = new Bounds(median > 0 ? offsets[median - 1] : Long.MIN_VALUE,
                offsets.length > 0 ? offsets[median] : Long.MAX_VALUE);
    }

    /** Returns how far the own clock is ahead of the median, or 0 while it is within the tolerance. */
    public long errorNanos() {
        return errorOf(own.wallNanos());
    }

    private long distanceOf(long wall) {
        Bounds now = bounds;
        long offset = wall - own.bootNanos();
        return offset - Math.clamp(offset, now.low, now.high);
    }

    private long errorOf(long wall) {
        long error = distanceOf(wall);
        // A pause between the readings of the two clocks looks like a clock that is behind.
        boolean isFar = error > TOLERANCE_NANOS
                || (error < -TOLERANCE_NANOS && distanceOf(own.wallNanos()) < -TOLERANCE_NANOS);
        if (isFar != isOff.get() && isOff.compareAndSet(!isFar, isFar)) {
            if (isFar) {
                LOG.log(System.Logger.Level.WARNING, "the clock of this node is " + describe(error)
                        + "; commit versions, file times and expiry use the time of the other nodes until this clock is corrected. Check NTP");
            } else {
                LOG.log(System.Logger.Level.INFO, "the clock of this node agrees with the other nodes again");
            }
        }
        return isFar ? error : 0;
    }

    /** Describes a result of {@link #errorNanos}. */
    public static String describe(long errorNanos) {
        return Math.round(Math.abs(errorNanos) / 1e9) + " s " + (errorNanos > 0 ? "ahead of" : "behind")
                + " the other nodes";
    }

    @Override
    public long wallNanos() {
        long wall = own.wallNanos();
        return wall - errorOf(wall);
    }

    @Override
    public long monotonicNanos() {
        return own.monotonicNanos();
    }

    @Override
    public long bootNanos() {
        return own.bootNanos();
    }
}
