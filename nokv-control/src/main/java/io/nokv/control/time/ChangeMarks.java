package io.nokv.control.time;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/**
 * For each {@linkplain Topics topic}, an upper bound on the version of its last change. Caches stay valid while their topic's mark does not move.
 * After FoundationDB's metadata version. Thread-safe.
 */
public final class ChangeMarks {
    private static final int SLOTS = 1_024;

    /** Whether any topic of a slot has a mark. A path lookup checks two topics per component, and most of them have none. */
    private final AtomicIntegerArray marked = new AtomicIntegerArray(SLOTS);
    private final Map<Long, Timestamp> marks = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong newestMark = new AtomicLong();
    private volatile long lastCommit;
    private volatile Timestamp floor;
    private volatile FootprintCheck footprints = FootprintCheck.REJECT_ALL;

    /** Creates marks by which every topic may have changed up to {@code floor}. */
    public ChangeMarks(Timestamp floor) {
        this.floor = floor;
    }

    public Timestamp last(long topic) {
        if (topic == Topics.ANY) {
            return new Timestamp(Math.max(newestMark.get(), floor.value()));
        } else if (topic == Topics.COMMITS) {
            return new Timestamp(Math.max(lastCommit, last(Topics.ANY).value()));
        }
        return marked.get(slot(topic)) == 0 ? floor : Timestamp.max(marks.getOrDefault(topic, Timestamp.ZERO), floor);
    }

    private static int slot(long topic) {
        return (int) (topic & (SLOTS - 1));
    }

    private void mark(long topic, Timestamp version) {
        newestMark.accumulateAndGet(version.value(), Math::max);
        marked.set(slot(topic), 1);
        marks.merge(topic, version, Timestamp::max);
    }

    /** Returns a required topic that has changed, if there is one. */
    public OptionalLong outdated(Topics topics) {
        for (Map.Entry<Long, Timestamp> required : topics.required().entrySet()) {
            if (last(required.getKey()).isAfter(required.getValue())) {
                return OptionalLong.of(required.getKey());
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Checks a commit's required topics and its footprint. If it passes, marks the topics that it announces. The caller admits commits in timestamp
     * order, and before any reader can have {@code commitTs}.
     */
    public OptionalLong admit(Topics topics, Timestamp commitTs) {
        OptionalLong outdated = outdated(topics);
        byte[] footprint = topics.footprint();
        if (outdated.isEmpty() && footprint != null && !footprints.admits(footprint, commitTs)) {
            return OptionalLong.of(Topics.FOOTPRINT);
        }
        if (outdated.isEmpty() && !topics.announced().isEmpty()) {
            topics.announced().forEach(topic -> mark(topic, commitTs));
            notifyListeners();
        } else if (outdated.isEmpty() && !topics.required().isEmpty()) {
            markCommit(commitTs.value());
        }
        return outdated;
    }

    /** Sets the check of the footprints that {@link #admit} receives. Until then, it rejects them. */
    public void checkFootprintsWith(FootprintCheck check) {
        footprints = check;
    }

    /** Moves the mark of {@link Topics#COMMITS}. The caller passes ascending versions. */
    void markCommit(long version) {
        lastCommit = version;
    }

    /** Adopts marks that another process has set. */
    public void learn(Timestamp newFloor, Map<Long, Timestamp> changed) {
        boolean moved = newFloor.isAfter(floor) || !changed.isEmpty();
        floor = Timestamp.max(floor, newFloor);
        changed.forEach(this::mark);
        if (moved) {
            notifyListeners();
        }
    }

    /** Adds a listener that runs after a mark has moved. It must not wait. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** Runs the listeners; also for a change that they should hear of and that moves no mark. */
    public void notifyListeners() {
        listeners.forEach(Runnable::run);
    }
}
