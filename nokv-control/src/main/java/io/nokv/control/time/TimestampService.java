package io.nokv.control.time;

import io.nokv.base.error.NokvException;
import io.nokv.control.time.TimestampMessages.Answer;
import io.nokv.control.time.TimestampMessages.Request;
import io.nokv.control.time.TimestampMessages.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The only source of versions in a cluster, for one leadership of the root. It marks a topic in the step in which it issues the announcing commit's
 * timestamp, so whoever gets a later timestamp also gets the mark. Thread-safe.
 */
public final class TimestampService {
    private final TimestampOracle oracle;
    private final Runnable lease;
    private final LongSupplier lifetimeMillis;
    private final Timestamp floor;

    /** Guards the fields below and the order of timestamps; nobody waits in it. */
    private final ReentrantLock guard = new ReentrantLock();
    private final ChangeMarks marks;
    private final TreeMap<Timestamp, List<Long>> announcements = new TreeMap<>();
    private Timestamp issued;
    private Timestamp lastCommit;

    /**
     * @param lease throws if another node may lead the root
     * @param lifetimeMillis the time by which rows expire
     */
    public TimestampService(TimestampOracle oracle, Runnable lease, LongSupplier lifetimeMillis) {
        this.oracle = oracle;
        this.lease = lease;
        this.lifetimeMillis = lifetimeMillis;
        this.floor = oracle.current();
        this.issued = floor;
        this.lastCommit = floor;
        this.marks = new ChangeMarks(floor);
    }

    /** Sets the check of footprints for this leadership. Until then, every commit with a footprint is rejected. */
    public void checkFootprintsWith(FootprintCheck check) {
        marks.checkFootprintsWith(check);
    }

    /** Marks a topic without a commit, at a new timestamp. Call it before the first request. Waits. */
    public void announce(long topic) {
        Timestamp version = oracle.next();
        guard.lock();
        try {
            issued = version;
            marks.learn(floor, Map.of(topic, version));
            announcements.put(version, List.of(topic));
        } finally {
            guard.unlock();
        }
    }

    Answer answer(Request request) {
        lease.run();
        if (request.present()) {
            oracle.catchUp();
        }
        int needed = request.plain();
        for (Stamp.Request commit : request.announcing()) {
            needed += commit.places();
        }
        NokvException refusal = null;
        while (true) {
            Answer answer = tryAnswer(request, refusal == null ? needed : 0, refusal);
            if (answer != null) {
                return answer;
            }
            try {
                oracle.awaitWindow(request.spare() + needed);
            } catch (NokvException e) {
                refusal = e;
            }
        }
    }

    /**
     * Returns a read version for this node, without issuing start timestamps. Returns null if the caller needs a full {@link #answer}, because its
     * marks are complete only up to {@code known}.
     */
    @Nullable
    Timestamp readVersion(Timestamp known) {
        lease.run();
        oracle.catchUp();
        guard.lock();
        try {
            // Any version above the floor came with an answer of this service.
            if (!known.isAfter(floor) || hasMarksAfter(known)) {
                return null;
            }
            Timestamp version = oracle.current();
            issued = Timestamp.max(issued, version);
            return version;
        } finally {
            guard.unlock();
        }
    }

    /** Returns an upper bound of the commit timestamps that any leader has issued before this call. */
    Timestamp lastCommit() {
        lease.run();
        guard.lock();
        try {
            return lastCommit;
        } finally {
            guard.unlock();
        }
    }

    long lifetimeMillis() {
        return lifetimeMillis.getAsLong();
    }

    private boolean hasMarksAfter(Timestamp known) {
        return !announcements.isEmpty() && announcements.lastKey().isAfter(known);
    }

    /** Returns null if the oracle's window is too short. */
    private @Nullable Answer tryAnswer(Request request, int needed, @Nullable NokvException refusal) {
        long lifetime = lifetimeMillis.getAsLong();
        guard.lock();
        try {
            Timestamp version = request.present() ? oracle.current() : issued;
            int count = request.spare() + needed;
            Timestamp last = count == 0 ? null : oracle.tryNext(count);
            if (last == null && needed > 0) {
                return null;
            }
            issued = last == null ? Timestamp.max(issued, version) : last;
            // The start timestamps come last, so that they are above a read version that includes these commits.
            long next = issued.value() - count;
            lastCommit = needed == 0 ? lastCommit : new Timestamp(next + needed);
            Run spare = last == null ? Run.NONE : new Run(issued.value(), request.spare());
            Run plain = needed == 0 ? Run.NONE : new Run(next + request.plain(), request.plain());
            if (needed != 0 && request.plain() != 0) {
                marks.markCommit(plain.last());
            }
            List<Stamp> stamps = needed == 0 ? List.of() : announce(request.announcing(), plain.last());
            return new Answer(version, spare, plain, stamps, refusal, issued, floor, marksAfter(request.known()),
                    lifetime);
        } finally {
            guard.unlock();
        }
    }

    private List<Stamp> announce(List<Stamp.Request> commits, long after) {
        List<Stamp> stamps = new ArrayList<>(commits.size());
        long last = after;
        for (Stamp.Request commit : commits) {
            last += commit.places();
            Timestamp commitTs = new Timestamp(last);
            List<Timestamp> before = commit.topics().announced().stream().map(marks::last).toList();
            OptionalLong outdated = marks.admit(commit.topics(), commitTs);
            if (outdated.isPresent()) {
                stamps.add(new Stamp.Outdated(outdated.getAsLong()));
                continue;
            }
            for (Timestamp old : before) {
                announcements.computeIfPresent(old,
                        (_, topics) -> topics.stream().anyMatch(topic -> marks.last(topic).equals(old))
                                ? topics
                                : null);
            }
            if (before.isEmpty()) {
                marks.markCommit(last);
            } else {
                announcements.put(commitTs, commit.topics().announced());
            }
            stamps.add(new Stamp.Issued(commitTs));
        }
        return stamps;
    }

    private Map<Long, Timestamp> marksAfter(Timestamp known) {
        if (!hasMarksAfter(known)) {
            return new TreeMap<>();
        }
        Map<Long, Timestamp> changed = new TreeMap<>();
        announcements.tailMap(known, false)
                .forEach((version, topics) -> topics.forEach(topic -> changed.put(topic, version)));
        return changed;
    }
}
