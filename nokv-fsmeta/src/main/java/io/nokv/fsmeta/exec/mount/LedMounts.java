package io.nokv.fsmeta.exec.mount;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/**
 * The mounts whose background work this executor does: those whose group 0 is in a region that this node leads. It wakes a {@link MountWorker} for a
 * mount when the node gains that leadership, and when a commit on any node announces one of the worker's topics. During a fail-over two nodes may
 * briefly lead the same mount, so all work must be safe to run twice. Thread-safe.
 */
public final class LedMounts {
    private static final long BACKGROUND = Topic.BACKGROUND.of(Keys.SYSTEM_MOUNT);

    private record Subscriber(MountWorker worker, Set<Topic> topics) {}

    private static final class Tracked {
        final Mounts.Registered mount;
        final byte[] key;
        /** The marks for which the workers were last woken. Only {@link LedMounts#dispatch} uses them. */
        final Map<Topic, Long> marks = new EnumMap<>(Topic.class);
        volatile boolean led;
        /** Whether the leadership was lost and the listeners have not run yet. It may have come back. */
        volatile boolean lost;

        Tracked(Mounts.Registered mount) {
            this.mount = mount;
            this.key = leaderKey(mount.mount());
        }
    }

    private final TxnRunner runner;
    private final Scheduler scheduler;
    private final Mounts mounts;
    private final BackgroundRounds rounds;
    private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
    private final List<LongConsumer> lossListeners = new CopyOnWriteArrayList<>();
    private final Map<Long, Tracked> tracked = new ConcurrentHashMap<>();
    private final AtomicLong backgroundMark = new AtomicLong();

    public LedMounts(TxnRunner runner, Scheduler scheduler, Mounts mounts) {
        this.runner = runner;
        this.scheduler = scheduler;
        this.mounts = mounts;
        this.rounds = new BackgroundRounds(scheduler, "led-mounts", this::round);
    }

    /** Returns the key whose leader does the background work of a mount, and keeps its sessions and lock waits. */
    public static byte[] leaderKey(long mount) {
        return Keys.groupPrefix(mount, Keys.MOUNT_GROUP);
    }

    public boolean leads(long mount) {
        Tracked state = tracked.get(mount);
        return state == null
                ? runner.leadership().leads(leaderKey(mount))
                : !state.lost && runner.leadership().leads(state.key);
    }

    /** Throws OVERLOADED, on which a forwarding node looks for the leader again, unless this node leads the mount. */
    public void requireLeader(long mount, String name) {
        if (!leads(mount)) {
            throw new NamespaceException(Reason.OVERLOADED,
                    "this node no longer manages the sessions and file locks of mount " + name + "; try again");
        }
    }

    /**
     * Creates a worker. Call before {@link #start}.
     *
     * @param work does what is due in a mount, and returns the nanoseconds until more is due, or {@link BackgroundRounds#NEVER}
     */
    public MountWorker worker(String name, ToLongFunction<Mounts.Registered> work, Topic... topics) {
        return add(new MountWorker(this, scheduler, name, work, false), topics);
    }

    /** As {@link #worker}, but the work runs for all mounts, whichever node leads them. */
    public MountWorker workerOnEveryNode(String name, ToLongFunction<Mounts.Registered> work, Topic... topics) {
        return add(new MountWorker(this, scheduler, name, work, true), topics);
    }

    private MountWorker add(MountWorker worker, Topic... topics) {
        subscribers.add(new Subscriber(worker, Set.of(topics)));
        return worker;
    }

    /** Adds a listener that receives the number of a mount after this node has lost its leadership. */
    public void whenLost(LongConsumer listener) {
        lossListeners.add(listener);
    }

    /**
     * Starts to follow the topics.
     *
     * @param resumes whether to wake the workers for what earlier leaders left unfinished
     */
    public void start(boolean resumes) {
        if (!resumes) {
            dispatch(false);
        }
        runner.commitLog().onChange(this::changed);
        rounds.wake();
    }

    private void changed() {
        if (rounds.isClosed()) {
            return;
        }
        long mark = runner.commitLog().lastChange(BACKGROUND);
        if (backgroundMark.getAndSet(mark) != mark) {
            rounds.wake();
        }
    }

    /** Also wakes the workers when a leadership moves. Call before {@link #start} if other processes can lead. */
    public void followLeadership() {
        runner.commitLog().onChange(this::checkLeadership);
    }

    private void checkLeadership() {
        if (rounds.isClosed()) {
            return;
        }
        boolean due = false;
        for (Tracked state : tracked.values()) {
            boolean led = state.led;
            if (runner.leadership().leads(state.key) != led) {
                due = true;
                if (led) {
                    state.lost = true;
                }
            }
        }
        if (due) {
            rounds.wake();
        }
    }

    private long round() {
        try {
            dispatch(true);
            return BackgroundRounds.NEVER;
        } catch (NokvException | NamespaceException e) {
            return BackgroundRounds.RETRY_NANOS;
        }
    }

    private void dispatch(boolean wakes) {
        // First, because the store may be unavailable.
        tracked.values().forEach(this::reportLoss);
        View view = runner.latest();
        long announced = runner.commitLog().lastChange(BACKGROUND);
        view = announced > view.version() ? runner.viewAt(announced) : view;
        for (Mounts.Registered mount : mounts.own(view)) {
            Tracked state = tracked.computeIfAbsent(mount.mount(), _ -> new Tracked(mount));
            dispatch(state, runner.leadership().leads(state.key), view.version(), wakes);
        }
    }

    private void dispatch(Tracked state, boolean leads, long visible, boolean wakes) {
        List<Subscriber> concerned = leads
                ? subscribers
                : subscribers.stream().filter(subscriber -> subscriber.worker.isOnEveryNode()).toList();
        Set<Topic> changed = EnumSet.noneOf(Topic.class);
        for (Subscriber subscriber : concerned) {
            for (Topic topic : subscriber.topics) {
                long mark = runner.commitLog().lastChange(topic.of(state.mount.mount()));
                // A later mark belongs to a commit that workers may not see yet. It causes another round.
                if (mark <= visible && !Objects.equals(state.marks.put(topic, mark), mark)) {
                    changed.add(topic);
                }
            }
        }
        boolean gained = leads && !state.led;
        if (gained) {
            state.led = true;
        }
        for (Subscriber subscriber : concerned) {
            if (wakes && (gained || !Collections.disjoint(changed, subscriber.topics))) {
                subscriber.worker.wake(state.mount);
            }
        }
        if (gained) {
            // The leadership may have ended again before it was noted.
            reportLoss(state);
        }
    }

    private void reportLoss(Tracked state) {
        if (state.lost || (state.led && !runner.leadership().leads(state.key))) {
            state.led = false;
            lossListeners.forEach(listener -> listener.accept(state.mount.mount()));
            state.lost = false;
        }
    }

    /** Waits until the workers have been woken for all changes that this node knows of. */
    void await() {
        rounds.await();
    }

    /** Stops all workers, and waits for their current transactions. */
    public void close() {
        rounds.close();
        subscribers.forEach(subscriber -> subscriber.worker.close());
    }
}
