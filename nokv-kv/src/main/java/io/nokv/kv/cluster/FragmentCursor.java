package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.Invariant;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Promise;
import io.nokv.base.port.ReadMeter;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Route;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.kv.cluster.RegionFragments.Fragment;
import io.nokv.kv.cluster.RegionFragments.Output;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The results of a fragment in key order. Several regions run ahead of the reader, each with a bounded buffer. Every call is routed anew from the first
 * key without a result, so each key is covered exactly once despite splits, merges and fail-overs. Not thread-safe.
 */
public final class FragmentCursor implements AutoCloseable {
    /** The number of regions in progress for a reader that takes all results. */
    private static final int MAX_EAGER_TASKS = 256;
    /** The same for a reader that may stop early. It starts with one region, and doubles that with each finished one. */
    private static final int MAX_LAZY_TASKS = 16;
    /** No further region starts while so many are running on its leader. */
    private static final int MAX_TASKS_PER_NODE = 4;
    /** A region pauses while its unread results exceed this size. */
    private static final long TASK_BUFFER_BYTES = 16 << 10;
    /** No further region starts while all unread results exceed this size. */
    private static final long TOTAL_BUFFER_BYTES = 16 << 20;
    private static final long TICK_NANOS = 20_000_000L;

    /**
     * The result for some key ranges.
     *
     * @param bytes null if the region has declined
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Part(List<KeyRange> ranges, byte @Nullable [] bytes) {}

    private record Received(Part part, long region, boolean isLocal) {
        int size() {
            return part.bytes == null ? 0 : part.bytes.length;
        }
    }

    private final Regions regions;
    private final RegionFragments fragments;
    private final Fragment fragment;
    private final Deque<Task> tasks = new ArrayDeque<>();
    private final AtomicLong totalBytes = new AtomicLong();
    private List<KeyRange> unassigned;
    private int maxTasks;
    private boolean readsAhead;
    private volatile boolean closed;

    FragmentCursor(Regions regions, RegionFragments fragments, Fragment fragment) {
        this.regions = regions;
        this.fragments = fragments;
        this.fragment = fragment;
        this.unassigned = fragment.ranges().stream().filter(range -> !range.isEmpty()).toList();
        this.maxTasks = fragment.eager() ? MAX_EAGER_TASKS : 1;
        this.readsAhead = fragment.eager();
    }

    /**
     * Returns the next result, or null at the end.
     *
     * @param tick runs periodically during a wait, and may throw to end it
     */
    public @Nullable Part next(Runnable tick) {
        WaitFree.refuse();
        while (!closed) {
            assign();
            Task first = tasks.peek();
            if (first == null) {
                break;
            }
            Received received = first.take(tick);
            if (received != null) {
                if (readsAhead) {
                    first.resume();
                }
                // The first result may be all that the reader wants.
                readsAhead = true;
                count(received);
                return received.part;
            }
            tasks.remove();
            maxTasks = fragment.eager() ? maxTasks : Math.min(2 * maxTasks, MAX_LAZY_TASKS);
        }
        return null;
    }

    private static void count(Received received) {
        ReadMeter.current().read(received.region, received.isLocal ? 0 : received.size(), received.part.bytes != null);
    }

    /** Starts tasks for the next regions. It waits for a route only if no task is left. */
    private void assign() {
        while (!unassigned.isEmpty() && tasks.size() < maxTasks && totalBytes.get() < TOTAL_BUFFER_BYTES) {
            byte[] place = Regions.place(unassigned.getFirst().from());
            Route route = tasks.isEmpty()
                    ? regions.router().locate(place, regions.clientPatience())
                    : regions.router().routes().get(place);
            if (route == null || tasks.stream().filter(task -> task.node == route.leader() && task.isRunning())
                    .count() >= MAX_TASKS_PER_NODE) {
                return;
            }
            byte[] end = endOf(route);
            Task task = new Task(before(unassigned, end), route.leader());
            unassigned = from(unassigned, end);
            tasks.add(task);
            task.resume();
        }
    }

    private static byte @Nullable [] endOf(Route route) {
        return VersionedKey.userRange(route.region().range()).to();
    }

    /** Returns the parts of {@code ranges} below {@code key}; null is the end of all keys. */
    private static List<KeyRange> before(List<KeyRange> ranges, byte @Nullable [] key) {
        return ranges.stream().map(new KeyRange(Bytes.EMPTY, key)::intersect).takeWhile(range -> !range.isEmpty())
                .toList();
    }

    /** Returns the parts of {@code ranges} at or above {@code key}. */
    private static List<KeyRange> from(List<KeyRange> ranges, byte @Nullable [] key) {
        return key == null
                ? List.of()
                : ranges.stream().map(new KeyRange(key, null)::intersect).filter(range -> !range.isEmpty()).toList();
    }

    /** Stops further calls. Those in flight end by themselves. */
    @Override
    public void close() {
        closed = true;
        tasks.forEach(task -> task.unread().forEach(FragmentCursor::count));
        tasks.clear();
    }

    /** The ranges that were in one region when they were assigned. Its worker runs only while the buffer has room, so an abandoned cursor blocks none. */
    private final class Task {
        private final long node;
        /** Guarded by the monitor, as are the fields below. */
        private final Deque<Received> buffer = new ArrayDeque<>();
        private List<KeyRange> rest;
        private long bytes;
        private boolean running;
        private @Nullable Throwable failure;
        private Promise<Boolean> progress = regions.ports().scheduler().promise();

        Task(List<KeyRange> ranges, long node) {
            this.rest = ranges;
            this.node = node;
        }

        synchronized boolean isRunning() {
            return running;
        }

        synchronized List<Received> unread() {
            return List.copyOf(buffer);
        }

        private synchronized List<KeyRange> rest() {
            return rest;
        }

        /** Returns the next result, or null at the end. Throws the worker's failure after the results before it. */
        @Nullable
        Received take(Runnable tick) {
            while (true) {
                Promise<Boolean> awaited;
                synchronized (this) {
                    Received next = buffer.poll();
                    if (next != null) {
                        bytes -= next.size();
                        totalBytes.addAndGet(-next.size());
                        return next;
                    } else if (failure instanceof Error error) {
                        throw error;
                    } else if (failure instanceof RuntimeException exception) {
                        throw exception;
                    } else if (rest.isEmpty()) {
                        return null;
                    }
                    awaited = progress;
                }
                resume();
                while (!Patience.await(regions.ports().scheduler(), awaited, TICK_NANOS)) {
                    tick.run();
                    assign();
                }
            }
        }

        /** Starts the worker if it is paused and may go on. */
        void resume() {
            synchronized (this) {
                if (running || !mayRun()) {
                    return;
                }
                running = true;
            }
            regions.ports().scheduler().execute("fragment-call", this::work);
        }

        private synchronized boolean mayRun() {
            return !closed && failure == null && !rest.isEmpty()
                    && (fragment.eager() ? bytes < TASK_BUFFER_BYTES : buffer.isEmpty());
        }

        private void work() {
            try {
                boolean goesOn = true;
                while (goesOn) {
                    goesOn = callUntilAnswered(rest());
                }
            } catch (RuntimeException | Error e) {
                publish(() -> failure = e);
            }
        }

        private boolean callUntilAnswered(List<KeyRange> wanted) {
            Router router = regions.router();
            byte[] place = Regions.place(wanted.getFirst().from());
            Route first = router.locate(place, regions.clientPatience());
            try {
                return call(first, wanted);
            } catch (NokvException e) {
                // The time of a long call does not count as waiting for a leader.
                Patience patience = regions.clientPatience();
                router.recover(place, first, e, patience);
                return router.retry(place, patience, route -> call(route, wanted));
            }
        }

        private boolean call(Route route, List<KeyRange> wanted) {
            if (closed) {
                return false;
            }
            byte[] end = endOf(route);
            List<KeyRange> asked = before(wanted, end);
            boolean isLocal = fragments.isLocal(route);
            Output output = fragments.call(route, isLocal, fragment, asked);
            byte[] resume = output.resume() == null ? end : output.resume();
            Received received = new Received(new Part(before(asked, resume), output.bytes()), route.region().id(),
                    isLocal);
            Invariant.check(!received.part.ranges.isEmpty(), "a fragment makes progress in region",
                    route.region().id());
            return publish(() -> {
                buffer.add(received);
                bytes += received.size();
                totalBytes.addAndGet(received.size());
                rest = from(wanted, resume);
            });
        }

        /** Applies a change under the monitor and wakes the reader. Returns whether the worker goes on. */
        private boolean publish(Runnable change) {
            Promise<Boolean> awaited;
            boolean goesOn;
            synchronized (this) {
                change.run();
                goesOn = mayRun();
                running = goesOn;
                awaited = progress;
                progress = regions.ports().scheduler().promise();
            }
            awaited.complete(true);
            return goesOn;
        }
    }
}
