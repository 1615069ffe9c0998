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
import io.nokv.kv.cluster.RegionFragments.Outcome;
import io.nokv.kv.cluster.RegionFragments.Output;
import io.nokv.kv.cluster.RegionFragments.Share;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The results of a fragment in key order. Several regions run ahead of the reader, within a bounded buffer, and the regions of one node share a call.
 * Every call is routed anew from the first key without a result, so each key is covered exactly once despite splits, merges and fail-overs. One
 * thread reads it.
 */
public final class FragmentCursor implements AutoCloseable {
    /** The number of regions in progress for a reader that takes all results, or that has found few in the first region. */
    private static final int MAX_TASKS = 256;
    /** The same for any other reader, which may stop early. It starts with one region, and doubles that with each finished one. */
    private static final int MAX_LAZY_TASKS = 16;
    /** A region with fewer bytes of results indicates a selective search. */
    private static final long SELECTIVE_BYTES = 16 << 10;
    /** Only the region that the reader waits for continues while all unread results exceed this size. */
    private static final long BUFFER_BYTES = 16 << 20;
    private static final long TICK_NANOS = 20_000_000L;
    /** The destination of the calls that read this node's replicas. */
    private static final long REPLICAS = -1;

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

    /** The ranges that were in one region when they were assigned. The cursor's monitor guards the fields. */
    private static final class Task {
        final Deque<Received> buffer = new ArrayDeque<>();
        List<KeyRange> rest;
        long resultBytes;
        boolean running;
        /** The route on which a shared call has failed. */
        @Nullable
        Route failedRoute;
        @Nullable
        Throwable failure;

        Task(List<KeyRange> ranges) {
            this.rest = ranges;
        }
    }

    /** A task in a call, with the ranges that it had left at the start. */
    private record Attempt(Task task, Route route, List<KeyRange> wanted) {
        Share share() {
            return new Share(route, before(wanted, endOf(route)));
        }
    }

    private final Regions regions;
    private final RegionFragments fragments;
    private final Fragment fragment;
    private final RegionFragments.@Nullable Ends ends;
    private List<KeyRange> unassigned;
    private boolean readsAhead;
    // The monitor guards the fields below.
    private final Deque<Task> tasks = new ArrayDeque<>();
    private final Map<Long, Integer> callsInFlight = new HashMap<>();
    private int maxTasks;
    private long bufferedBytes;
    private Promise<Boolean> progress;
    private volatile boolean closed;

    FragmentCursor(Regions regions, RegionFragments fragments, Fragment fragment, RegionFragments.@Nullable Ends ends) {
        this.ends = ends;
        this.regions = regions;
        this.fragments = fragments;
        this.fragment = fragment;
        this.unassigned = fragment.ranges().stream().filter(range -> !range.isEmpty()).toList();
        this.maxTasks = fragment.eager() ? MAX_TASKS : 1;
        this.readsAhead = fragment.eager();
        this.progress = regions.ports().scheduler().promise();
    }

    /**
     * Returns the next result, or null at the end. Throws the failure of a region after the results before it.
     *
     * @param tick runs periodically during a wait, and may throw to end it
     */
    public @Nullable Part next(Runnable tick) {
        WaitFree.refuse();
        while (!closed) {
            assign();
            Received received;
            Promise<Boolean> awaited;
            synchronized (this) {
                Task first = tasks.peek();
                if (first == null) {
                    return null;
                }
                received = first.buffer.poll();
                if (received == null && isFinished(first)) {
                    finish(tasks.remove());
                    continue;
                }
                bufferedBytes -= received == null ? 0 : received.size();
                awaited = progress;
            }
            if (received == null || readsAhead) {
                startCalls().forEach(this::execute);
            }
            if (received != null) {
                // The first result may be all that the reader wants.
                readsAhead = true;
                count(received);
                return received.part;
            }
            if (!Patience.await(regions.ports().scheduler(), awaited, TICK_NANOS)) {
                tick.run();
            }
        }
        return null;
    }

    private static boolean isFinished(Task task) {
        if (task.failure instanceof Error error) {
            throw error;
        } else if (task.failure instanceof RuntimeException exception) {
            throw exception;
        }
        return task.rest.isEmpty();
    }

    private void finish(Task task) {
        maxTasks = fragment.eager() || task.resultBytes < SELECTIVE_BYTES
                ? MAX_TASKS
                : Math.min(2 * maxTasks, MAX_LAZY_TASKS);
    }

    private static void count(Received received) {
        ReadMeter.current().read(received.region, received.isLocal ? 0 : received.size(), received.part.bytes != null);
    }

    /** Creates tasks for the next regions. It waits for a route only if no task is left. */
    private void assign() {
        while (!unassigned.isEmpty()) {
            boolean isIdle;
            synchronized (this) {
                if (tasks.size() >= maxTasks) {
                    return;
                }
                isIdle = tasks.isEmpty();
            }
            byte[] place = Regions.place(unassigned.getFirst().from());
            Route route = isIdle
                    ? regions.router().locate(place, regions.clientPatience())
                    : regions.router().routes().get(place);
            if (route == null) {
                return;
            }
            byte[] end = endOf(route);
            synchronized (this) {
                tasks.add(new Task(before(unassigned, end)));
            }
            unassigned = from(unassigned, end);
        }
    }

    /** Marks the tasks that may run as running, and returns the calls for them. The caller executes these outside the monitor. */
    private synchronized List<Runnable> startCalls() {
        List<Runnable> calls = new ArrayList<>();
        Map<Long, List<Attempt>> byNode = new TreeMap<>();
        boolean isFirst = true;
        for (Task task : tasks) {
            if (mayRun(task, isFirst)) {
                start(task, isFirst, calls, byNode);
            }
            isFirst = false;
        }
        byNode.forEach((node, attempts) -> {
            callsInFlight.put(node, 1);
            calls.add(() -> callTogether(node, attempts));
        });
        return calls;
    }

    private boolean mayRun(Task task, boolean isFirst) {
        return !closed && !task.running && task.failure == null && !task.rest.isEmpty()
                && (task.buffer.isEmpty()
                        ? isFirst || bufferedBytes < BUFFER_BYTES
                        : fragment.eager() && bufferedBytes < BUFFER_BYTES);
    }

    private void start(Task task, boolean isFirst, List<Runnable> calls, Map<Long, List<Attempt>> byNode) {
        List<KeyRange> wanted = task.rest;
        Route route = regions.router().routes().get(Regions.place(wanted.getFirst().from()));
        if (route == null || route.leader() == 0 || route.equals(task.failedRoute)) {
            // Only the region that the reader needs next waits for its leader.
            if (isFirst) {
                task.running = true;
                calls.add(() -> callAlone(0, task, wanted));
            }
            return;
        }
        long node = readsReplica(route) ? REPLICAS : route.leader();
        if (callsInFlight.getOrDefault(node, 0) > 0) {
            return;
        }
        task.running = true;
        byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(new Attempt(task, route, wanted));
    }

    /** Leaders share the work evenly, and each region is then cached once. A fragment that may return most rows is cheaper at a local replica. */
    private boolean readsReplica(Route route) {
        return !fragment.eager() && fragments.hasReplica(route);
    }

    private void execute(Runnable call) {
        regions.ports().scheduler().execute("fragment-call", call);
    }

    private void callTogether(long node, List<Attempt> attempts) {
        try {
            List<Outcome> outcomes = fragments.callAll(attempts.stream().map(Attempt::share).toList(),
                    node == REPLICAS, fragment, ends);
            List<Runnable> changes = new ArrayList<>();
            for (int i = 0; i < attempts.size(); i++) {
                changes.add(conclude(attempts.get(i), outcomes.get(i), node == REPLICAS));
            }
            end(node, () -> changes.forEach(Runnable::run));
        } catch (RuntimeException | Error e) {
            end(node, () -> attempts.forEach(attempt -> fail(attempt.task, e)));
        }
    }

    /** Returns the change of a task for its outcome in a shared call. */
    private Runnable conclude(Attempt attempt, Outcome outcome, boolean readsReplica) {
        Output output = outcome.output();
        if (output != null) {
            return receive(attempt, output, readsReplica);
        }
        if (outcome.hasFailed()) {
            regions.router().routes().refresh(Regions.place(attempt.wanted.getFirst().from()), attempt.route);
        }
        return () -> {
            attempt.task.running = false;
            attempt.task.failedRoute = outcome.hasFailed() ? attempt.route : null;
        };
    }

    /** Calls one region until it responds. */
    private void callAlone(long node, Task task, List<KeyRange> wanted) {
        try {
            Runnable change = retry(Regions.place(wanted.getFirst().from()), route -> {
                if (closed) {
                    return () -> {};
                }
                Attempt attempt = new Attempt(task, route, wanted);
                boolean readsReplica = readsReplica(route);
                return receive(attempt, fragments.call(attempt.share(), readsReplica, fragment), readsReplica);
            });
            end(node, () -> {
                change.run();
                // The cause of their failures has probably passed too.
                tasks.forEach(other -> other.failedRoute = null);
            });
        } catch (RuntimeException | Error e) {
            end(node, () -> fail(task, e));
        }
    }

    private Runnable retry(byte[] place, Function<Route, Runnable> call) {
        Router router = regions.router();
        Route first = router.locate(place, regions.clientPatience());
        try {
            return call.apply(first);
        } catch (NokvException e) {
            // The time of a long call does not count as waiting for a leader.
            Patience patience = regions.clientPatience();
            router.recover(place, first, e, patience);
            return router.retry(place, patience, call);
        }
    }

    /** Returns the change of a task that has received a result. */
    private Runnable receive(Attempt attempt, Output output, boolean readsReplica) {
        Route route = attempt.route;
        byte[] resume = output.resume() == null ? endOf(route) : output.resume();
        Received received = new Received(new Part(before(attempt.wanted, resume), output.bytes()),
                route.region().id(), readsReplica || regions.router().isLocal(route));
        Invariant.check(!received.part.ranges.isEmpty(), "a fragment makes progress in region", route.region().id());
        List<KeyRange> rest = from(attempt.wanted, resume);
        return () -> {
            attempt.task.buffer.add(received);
            attempt.task.resultBytes += received.size();
            attempt.task.rest = rest;
            attempt.task.running = false;
            bufferedBytes += received.size();
        };
    }

    private static void fail(Task task, Throwable cause) {
        task.failure = cause;
        task.running = false;
    }

    /** Applies the outcome of a call under the monitor, starts the next calls, and wakes the reader. */
    private void end(long node, Runnable change) {
        Promise<Boolean> awaited;
        List<Runnable> calls;
        synchronized (this) {
            change.run();
            callsInFlight.computeIfPresent(node, (_, count) -> count - 1);
            calls = startCalls();
            awaited = progress;
            progress = regions.ports().scheduler().promise();
        }
        calls.forEach(this::execute);
        awaited.complete(true);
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
    public synchronized void close() {
        closed = true;
        tasks.forEach(task -> task.buffer.forEach(FragmentCursor::count));
        tasks.clear();
    }
}
