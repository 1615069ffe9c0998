package io.nokv.control.time;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * For each {@linkplain Topics topic}, an upper bound on the version of its last change. Caches stay valid while their topic's mark does not move.
 * After FoundationDB's metadata version. Thread-safe.
 */
public final class ChangeMarks {
    private final Map<Long, Timestamp> marks = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Timestamp floor;

    /** Creates marks by which every topic may have changed up to {@code floor}. */
    public ChangeMarks(Timestamp floor) {
        this.floor = floor;
    }

    public Timestamp last(long topic) {
        return Timestamp.max(marks.getOrDefault(topic, Timestamp.ZERO), floor);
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
     * Checks a commit's required topics and, if none is outdated, marks those that it announces. The caller admits commits in timestamp order, and
     * before any reader can have {@code commitTs}.
     */
    public OptionalLong admit(Topics topics, Timestamp commitTs) {
        OptionalLong outdated = outdated(topics);
        if (outdated.isEmpty() && !topics.announced().isEmpty()) {
            topics.announced().forEach(topic -> marks.merge(topic, commitTs, Timestamp::max));
            notifyListeners();
        }
        return outdated;
    }

    /** Adopts marks that another process has set. */
    public void learn(Timestamp newFloor, Map<Long, Timestamp> changed) {
        boolean moved = newFloor.isAfter(floor) || !changed.isEmpty();
        floor = Timestamp.max(floor, newFloor);
        changed.forEach((topic, version) -> marks.merge(topic, version, Timestamp::max));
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
