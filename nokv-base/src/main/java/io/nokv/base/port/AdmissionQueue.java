package io.nokv.base.port;

import io.nokv.base.error.AdmissionRejected;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The admission control of a cluster's node. Each priority has a queue in order of arrival. Its first request starts if it fits the
 * {@link AdmissionLimit} and no higher priority waits. It also starts if nothing of its priority runs, so no priority starves, and nodes that wait
 * for each other cannot deadlock. Thread-safe.
 */
public final class AdmissionQueue implements AdmissionControl {

    private static final long MAX_SHORT_BYTES = 32 << 10;
    /** Every released Java client repeats a call whose OVERLOADED has taken five seconds. */
    private static final long MAX_WAIT_NANOS = 5_100_000_000L;
    /** A rejection could roll a lock holder back. Their number is bounded by the admission at their homes. */
    private static final long MAX_LOCK_HOLDER_WAIT_NANOS = 30_000_000_000L;
    private static final long MAX_QUEUED_BYTES = 1 << 30;
    private static final int MAX_KEPT_PLACES = 4_096;
    private static final long SAMPLE_NANOS = 20_000_000L;

    /** The state of one priority. */
    public record Stats(Priority priority, long runningBytes, long queuedBytes, long rejectedTotal) {}

    private static final class Lane {
        private final Priority priority;
        private final NavigableSet<Ticket> queue = new TreeSet<>(Comparator.comparingLong(ticket -> ticket.place));
        private long queuedBytes;
        private long runningBytes;
        private long rejected;

        Lane(Priority priority) {
            this.priority = priority;
        }
    }

    private static final class Ticket {
        private final Lane lane;
        private final long place;
        private final long bytes;
        private final @Nullable Object request;
        /** Completed by the admission or by the timeout. */
        private final Promise<Void> woken;
        private volatile boolean isAdmitted;
        private long mark;

        Ticket(Lane lane, long place, long bytes, @Nullable Object request, Promise<Void> woken) {
            this.lane = lane;
            this.place = place;
            this.bytes = bytes;
            this.request = request;
            this.woken = woken;
        }
    }

    private final Clock clock;
    private final Scheduler scheduler;
    private volatile BooleanSupplier isReplicationLagging = () -> false;
    /** Guarded by the monitor, as the fields below. */
    private final List<Lane> lanes = Stream.of(Priority.values()).map(Lane::new).toList();
    private final AdmissionLimit limit = new AdmissionLimit();
    /** The places of rejected requests. */
    private final SequencedMap<Object, Long> keptPlaces = new LinkedHashMap<>();
    private long arrivals;
    private long usedBytes;
    private boolean hasBackgroundStarted;
    private boolean isSampling;

    public AdmissionQueue(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
    }

    @Override
    public boolean isBulk(long bytes) {
        return bytes > MAX_SHORT_BYTES;
    }

    @Override
    public void watchReplication(BooleanSupplier isLagging) {
        isReplicationLagging = isLagging;
    }

    @Override
    public <T> T run(Priority priority, long bytes, @Nullable Object request, Supplier<T> work) {
        if (!isBulk(bytes)) {
            return work.get();
        }
        Ticket ticket = enqueue(priority, bytes, request);
        try {
            admitWaiting();
            await(ticket);
            return work.get();
        } finally {
            leave(ticket);
            admitWaiting();
        }
    }

    @SuppressWarnings("ReferenceEquality") // FIRST is a marker.
    private synchronized Ticket enqueue(Priority priority, long bytes, @Nullable Object request) {
        @SuppressWarnings("EnumOrdinal") // The lanes are in the order of the priorities.
        Lane lane = lanes.get(priority.ordinal());
        if (!lane.queue.isEmpty() && lane.queuedBytes + bytes > MAX_QUEUED_BYTES) {
            lane.rejected++;
            throw new AdmissionRejected();
        }
        if (!isSampling) {
            scheduler.execute("admission", this::sampleUntilIdle);
            isSampling = true;
        }
        Long kept = keptPlaces.remove(request);
        long place = kept != null ? kept : ++arrivals;
        Ticket ticket = request == FIRST
                ? new Ticket(lane, Long.MIN_VALUE + place, bytes, null, scheduler.promise())
                : new Ticket(lane, place, bytes, request, scheduler.promise());
        lane.queue.add(ticket);
        lane.queuedBytes += bytes;
        return ticket;
    }

    private void await(Ticket ticket) {
        if (ticket.isAdmitted) {
            return;
        }
        long nanos = ticket.lane.priority == Priority.LOCK_HOLDER ? MAX_LOCK_HOLDER_WAIT_NANOS : MAX_WAIT_NANOS;
        Scheduler.Timer timer = scheduler.wakeAfter(Math.clamp(TimeLimit.leftNanos(), 0, nanos), "admission-timeout",
                ticket.woken);
        ticket.woken.await();
        timer.cancel();
        if (!ticket.isAdmitted) {
            throw new AdmissionRejected();
        }
    }

    private synchronized void leave(Ticket ticket) {
        Lane lane = ticket.lane;
        if (ticket.isAdmitted) {
            lane.runningBytes -= ticket.bytes;
            limit.complete(ticket.bytes, ticket.mark);
            return;
        }
        lane.queue.remove(ticket);
        lane.queuedBytes -= ticket.bytes;
        lane.rejected++;
        if (ticket.request != null) {
            keptPlaces.put(ticket.request, ticket.place);
            if (keptPlaces.size() > MAX_KEPT_PLACES) {
                keptPlaces.pollFirstEntry();
            }
        }
    }

    private void admitWaiting() {
        takeAdmissible().forEach(ticket -> ticket.woken.complete(null));
    }

    private synchronized List<Ticket> takeAdmissible() {
        List<Ticket> admitted = new ArrayList<>(1);
        boolean higherWaits = false;
        for (Lane lane : lanes) {
            while (!lane.queue.isEmpty() && mayStart(lane, higherWaits)) {
                Ticket ticket = lane.queue.removeFirst();
                lane.queuedBytes -= ticket.bytes;
                lane.runningBytes += ticket.bytes;
                usedBytes = Math.max(usedBytes, lane.runningBytes);
                hasBackgroundStarted |= lane.priority == Priority.BACKGROUND;
                ticket.mark = limit.mark();
                ticket.isAdmitted = true;
                admitted.add(ticket);
            }
            higherWaits |= !lane.queue.isEmpty();
        }
        return admitted;
    }

    private boolean mayStart(Lane lane, boolean higherWaits) {
        if (lane.priority == Priority.BACKGROUND && (higherWaits || limit.isCongested())) {
            // One task sends the chunks of all moves in turn, so only a pause slows it. Samples are later as the node gets busier.
            return lane.runningBytes == 0 && !hasBackgroundStarted;
        }
        return lane.runningBytes == 0 || (!higherWaits && wantedBytes(lane) <= limit.bytes());
    }

    private static long wantedBytes(Lane lane) {
        return lane.runningBytes + lane.queue.getFirst().bytes;
    }

    /** Measures how late a timer wakes its task. */
    private void sampleUntilIdle() {
        boolean continues = true;
        while (continues) {
            long dueNanos = clock.monotonicNanos() + SAMPLE_NANOS;
            scheduler.pause(SAMPLE_NANOS);
            continues = sample(clock.monotonicNanos() - dueNanos, isReplicationLagging.getAsBoolean());
            admitWaiting();
        }
    }

    /** Returns whether another sample is needed. */
    private synchronized boolean sample(long delayNanos, boolean isLagging) {
        long wantedBytes = lanes.stream().filter(lane -> !lane.queue.isEmpty()).mapToLong(AdmissionQueue::wantedBytes)
                .findFirst().orElse(0);
        limit.sample(delayNanos, isLagging, usedBytes, wantedBytes);
        usedBytes = lanes.stream().mapToLong(lane -> lane.runningBytes).max().orElse(0);
        hasBackgroundStarted = false;
        isSampling = wantedBytes > 0 || usedBytes > 0 || !limit.isAtRest();
        return isSampling;
    }

    /** Returns the bytes of each priority that may run at once. */
    public synchronized long limitBytes() {
        return limit.bytes();
    }

    /** Returns the state of each priority, most urgent first. */
    public synchronized List<Stats> stats() {
        return lanes.stream().map(lane -> new Stats(lane.priority, lane.runningBytes, lane.queuedBytes, lane.rejected))
                .toList();
    }
}
