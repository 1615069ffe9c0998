package io.nokv.control.time;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Promise;
import io.nokv.base.system.WaitFree;
import io.nokv.control.route.Route;
import io.nokv.control.route.RouteCache;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.TimestampMessages.Answer;
import io.nokv.control.time.TimestampMessages.Request;
import io.nokv.control.time.TimestampMessages.Response;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's access to the {@link TimestampService}. One request is in flight for all who wait, and a caller joins only a request that has not been sent
 * yet, so its timestamp is above every one that was issued before its call. Thread-safe.
 */
public final class TimestampClient {
    /** Start timestamps that come with each answer, besides one for each reader and each commit. */
    private static final int SPARE = 32;
    /** A request is repeated after twice the time that the previous one took, within these limits. A fixed time would discard every slow response. */
    private static final long MIN_ATTEMPT_NANOS = 1_000_000_000L;
    private static final long MAX_ATTEMPT_NANOS = 4_000_000_000L;
    private static final long LOOK_NANOS = 500_000_000L;

    private record Result(Timestamp version, List<Stamp> stamps) {}

    /** @param commits empty for a reader */
    private record Waiter(List<Stamp.Request> commits, boolean present, boolean wantsPosition,
            Promise<Result> result) {}

    private final Ports ports;
    private final Supplier<@Nullable TimestampService> local;
    private final RootPositions positions;
    private final RouteCache routes;
    private final Router.Endpoint<Request, Response> root;
    private final ChangeMarks marks = new ChangeMarks(Timestamp.ZERO);
    private final LongAdder requests = new LongAdder();
    /** The marks are complete up to here. */
    private volatile Timestamp latest = Timestamp.ZERO;
    private volatile long lifetimeMillis;
    private volatile long attemptNanos = MIN_ATTEMPT_NANOS;

    /** Guards the fields below; nobody waits in it. */
    private final ReentrantLock guard = new ReentrantLock();
    private List<Waiter> waiting = new ArrayList<>();
    private boolean sending;
    private long nextSpare = 1;
    private long lastSpare;
    /** An upper bound of the commit timestamps that callers have received, and the monotonic time of its request. */
    private Timestamp delivered = Timestamp.ZERO;
    private long deliveredNanos;

    /** @param local the service while this node leads the root, else null */
    public TimestampClient(Router router, Ports ports, Supplier<@Nullable TimestampService> local,
            RootPositions positions) {
        this.ports = ports;
        this.positions = positions;
        this.routes = router.routes();
        this.local = local;
        this.root = router.endpoint(TimestampMessages.CALL, (region, _, request) -> {
            TimestampService service = local.get();
            if (service == null) {
                throw Router.notLeader(region);
            }
            Answer answer = answer(service, request);
            return new Response(answer, request.wantsPosition() ? positions.describe(region, answer.version()) : null);
        });
    }

    private static Answer answer(TimestampService service, Request request) {
        try {
            return service.answer(request);
        } catch (NokvException e) {
            throw e.code() == FailureCode.CLOSED
                    ? new NokvException(FailureCode.OVERLOADED,
                            "cannot get a timestamp: the leader of the root region has changed; try again", e)
                    : e;
        }
    }

    public ChangeMarks marks() {
        return marks;
    }

    /** Returns the newest timestamp that this node knows the root to have passed. */
    public Timestamp latest() {
        return latest;
    }

    /** Returns an upper bound of the commit timestamps that were issued before this call, or null unless this node leads the root. */
    public @Nullable Timestamp lastCommit() {
        TimestampService service = local.get();
        return service == null ? null : service.lastCommit();
    }

    /** Returns the time by which rows expire, as of the last answer. */
    public long lifetimeMillis() {
        return lifetimeMillis;
    }

    /** Returns how many requests the root has answered for this node. */
    public long requests() {
        return requests.sum();
    }

    /** Returns a version that has every commit that was acknowledged before this call. */
    public Timestamp now(Patience patience) {
        return now(false, patience);
    }

    /** Works like {@link #now(Patience)}. With {@code wantsPosition}, it also requests the {@link RootPositions position}. */
    public Timestamp now(boolean wantsPosition, Patience patience) {
        Timestamp version = localVersion();
        return version != null ? version : await(List.of(), true, wantsPosition, patience).version;
    }

    /** Sends the request of {@link #now(Patience)}, and returns the wait for its result. */
    public Supplier<Timestamp> requestNow(Patience patience) {
        Waiter mine = send(List.of(), true, false);
        return () -> await(mine, patience).version;
    }

    /** Returns null unless this node leads the root and knows all its marks. */
    private @Nullable Timestamp localVersion() {
        TimestampService service = local.get();
        if (service == null) {
            return null;
        }
        Timestamp version;
        long lifetime;
        try {
            version = service.readVersion(latest);
            // This also reads the oracle, which closes when the leadership ends.
            lifetime = version != null && version.isAfter(latest) ? service.lifetimeMillis() : 0;
        } catch (NokvException _) {
            // The general path retries or reports the failure.
            return null;
        }
        if (version == null) {
            return null;
        }
        requests.increment();
        if (version.isAfter(latest)) {
            guard.lock();
            try {
                latest = Timestamp.max(latest, version);
                lifetimeMillis = lifetime;
            } finally {
                guard.unlock();
            }
        }
        return version;
    }

    /**
     * Returns a version that includes every commit whose timestamp this node has requested, without a request to the root. Returns null if that
     * version is older than {@code maxAgeNanos}, or if it would save no request.
     */
    public @Nullable Timestamp lastKnown(long maxAgeNanos) {
        if (local.get() != null) {
            return null;
        }
        long nowNanos = ports.clock().monotonicNanos();
        guard.lock();
        try {
            boolean hasStart = nextSpare <= lastSpare && nextSpare > delivered.value();
            return hasStart && nowNanos - deliveredNanos <= maxAgeNanos ? delivered : null;
        } finally {
            guard.unlock();
        }
    }

    /** Learns the newest marks, without making the root write anything. */
    public void poll(Patience patience) {
        await(List.of(), false, false, patience);
    }

    /** Returns a timestamp above {@code readTs} that no other transaction of the cluster gets. */
    public Timestamp start(Timestamp readTs, Patience patience) {
        guard.lock();
        try {
            if (nextSpare <= lastSpare && nextSpare > readTs.value()) {
                return new Timestamp(nextSpare++);
            }
        } finally {
            guard.unlock();
        }
        return ((Stamp.Issued) stamp(List.of(new Stamp.Request(1, Topics.NONE)), patience).getFirst()).commitTs();
    }

    /** Returns the timestamps of {@code commits}, in their order. They need not ascend. */
    public List<Stamp> stamp(List<Stamp.Request> commits, Patience patience) {
        return await(commits, true, false, patience).stamps;
    }

    private Result await(List<Stamp.Request> commits, boolean present, boolean wantsPosition, Patience patience) {
        return await(send(commits, present, wantsPosition), patience);
    }

    private Waiter send(List<Stamp.Request> commits, boolean present, boolean wantsPosition) {
        Waiter mine = new Waiter(commits, present, wantsPosition, ports.scheduler().promise());
        if (!answerLocally(mine)) {
            WaitFree.refuse();
            enqueue(mine);
        }
        return mine;
    }

    private Result await(Waiter mine, Patience patience) {
        while (!patience.await(mine.result, LOOK_NANOS)) {
            if (patience.isOver()) {
                Route route = routes.get(Bytes.EMPTY);
                mine.result.fail(patience.failure(route == null || route.leader() == 0
                        ? "cannot get a timestamp: this node knows no leader of the root region"
                        : "cannot get a timestamp: node " + route.leader() + " has not responded in time"));
            }
        }
        return mine.result.await();
    }

    private boolean answerLocally(Waiter waiter) {
        TimestampService service = local.get();
        if (service == null) {
            return false;
        }
        try {
            deliver(List.of(waiter), ports.clock().monotonicNanos(), answer(service, request(List.of(waiter))));
        } catch (NokvException e) {
            if (!Router.isTransient(e)) {
                throw e;
            }
        }
        return waiter.result.isDone();
    }

    private void enqueue(Waiter waiter) {
        boolean isFirst;
        guard.lock();
        try {
            waiting.add(waiter);
            isFirst = !sending;
            sending = true;
        } finally {
            guard.unlock();
        }
        if (isFirst) {
            ports.scheduler().execute("timestamps", this::sendAll);
        }
    }

    private void sendAll() {
        for (List<Waiter> batch = take(List.of()); !batch.isEmpty(); batch = take(batch)) {
            Patience patience = new Patience(ports, () -> false, attemptNanos);
            try {
                long requestedNanos = ports.clock().monotonicNanos();
                Response response = root.call(Bytes.EMPTY, request(batch), patience);
                if (response.position() != null) {
                    positions.learn(response.position(), ports.clock().monotonicNanos() - requestedNanos);
                }
                deliver(batch, requestedNanos, response.answer());
                if (!batch.stream().allMatch(waiter -> waiter.result.isDone())) {
                    patience.pause();
                }
            } catch (RuntimeException | Error e) {
                if (!(e instanceof NokvException failure && Router.isTransient(failure))) {
                    batch.forEach(waiter -> waiter.result.fail(e));
                }
            }
            attemptNanos = Math.clamp(2 * patience.waitedNanos(), MIN_ATTEMPT_NANOS, MAX_ATTEMPT_NANOS);
        }
    }

    /** Returns those of {@code sent} who still wait, and all who came since. */
    private List<Waiter> take(List<Waiter> sent) {
        guard.lock();
        try {
            List<Waiter> batch = waiting;
            waiting = new ArrayList<>();
            batch.addAll(0, sent);
            batch.removeIf(waiter -> waiter.result.isDone());
            sending = !batch.isEmpty();
            return batch;
        } finally {
            guard.unlock();
        }
    }

    private Request request(List<Waiter> batch) {
        boolean present = false;
        boolean wantsPosition = false;
        int plain = 0;
        int spare = SPARE;
        List<Stamp.Request> announcing = new ArrayList<>(0);
        for (Waiter waiter : batch) {
            present |= waiter.present;
            wantsPosition |= waiter.wantsPosition;
            spare += Math.max(1, waiter.commits.size());
            for (Stamp.Request commit : waiter.commits) {
                if (!commit.topics().needsService()) {
                    plain += commit.places();
                } else {
                    announcing.add(commit);
                }
            }
        }
        return new Request(latest, present, present ? spare : 0, plain, announcing, wantsPosition);
    }

    private void deliver(List<Waiter> batch, long requestedNanos, Answer answer) {
        requests.increment();
        marks.learn(answer.floor(), answer.marks());
        guard.lock();
        try {
            latest = Timestamp.max(latest, answer.through());
            lifetimeMillis = answer.lifetimeMillis();
            if (answer.spare().last() > lastSpare) {
                lastSpare = answer.spare().last();
                nextSpare = lastSpare - answer.spare().count() + 1;
                delivered = new Timestamp(nextSpare - 1);
                deliveredNanos = requestedNanos;
            }
        } finally {
            guard.unlock();
        }
        long last = answer.plain().last() - answer.plain().count();
        Iterator<Stamp> announcing = answer.announcing().iterator();
        NokvException refusal = answer.refusal();
        for (Waiter waiter : batch) {
            if (refusal != null && !waiter.commits.isEmpty()) {
                if (!Router.isTransient(refusal) && refusal.code() != FailureCode.CLOSED) {
                    waiter.result.fail(refusal);
                }
                continue;
            }
            List<Stamp> stamps = new ArrayList<>(waiter.commits.size());
            for (Stamp.Request commit : waiter.commits) {
                if (!commit.topics().needsService()) {
                    last += commit.places();
                    OptionalLong outdated = marks.outdated(commit.topics());
                    stamps.add(outdated.isPresent()
                            ? new Stamp.Outdated(outdated.getAsLong())
                            : new Stamp.Issued(new Timestamp(last)));
                } else {
                    stamps.add(announcing.next());
                }
            }
            waiter.result.complete(new Result(answer.version(), stamps));
        }
    }
}
