package io.nokv.kv.leader;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.CallBatch;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Stamp;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.replica.ReplicatedEngine;
import io.nokv.lsm.WriteTicket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Orders the commits whose home is one region. A commit queues without latches. One flow then fetches the timestamps of the whole queue, and judges
 * and appends the commits in timestamp order. So a commit's timestamp is requested only after it has queued, and a reader need wait only for the batch
 * whose timestamps are being fetched. The commits of a batch share a Raft entry. Thread-safe.
 */
final class CommitQueue {
    /** A queued commit. */
    interface Entry {
        Stamp.Request request();

        /** Judges and appends it. Returns null if it wrote nothing. */
        @Nullable
        WriteTicket place(Stamp stamp);
    }

    private record Queued(Entry entry, Promise<Void> placed) {}

    private record Stamped(Queued queued, Stamp stamp) {
        Timestamp order() {
            return stamp instanceof Stamp.Issued(Timestamp commitTs) ? commitTs : Timestamp.ZERO;
        }
    }

    /** A commit in the log that may not be durable yet. It has the timestamps from {@code first} on. */
    private record Appended(Timestamp first, WriteTicket ticket) {}

    private final ReplicatedEngine writes;
    private final RegionContext node;
    private final BooleanSupplier isClosed;
    private final Runnable onQueued;

    /** Guards the fields below; nobody waits in it. */
    private final ReentrantLock guard = new ReentrantLock();
    private final ArrayDeque<Appended> appended = new ArrayDeque<>();
    private List<Queued> queue = new ArrayList<>();
    private boolean working;
    private volatile long handled;
    /** Settled when the batch whose timestamps are being fetched is in the log; null if there is none. */
    private @Nullable Promise<Void> batch;
    /** Every commit up to here has its place in the log. */
    private volatile Timestamp placed = Timestamp.ZERO;
    private volatile Timestamp firstCommit = Timestamp.MAX;

    CommitQueue(ReplicatedEngine writes, RegionContext node, BooleanSupplier isClosed, Runnable onQueued) {
        this.writes = writes;
        this.node = node;
        this.isClosed = isClosed;
        this.onQueued = onQueued;
    }

    /** Returns after {@code entry} has been placed. A failure means that it wrote nothing. */
    void submit(Entry entry) {
        Queued mine = new Queued(entry, node.ports().scheduler().promise());
        // The next calls of the same message can then share the request for timestamps. Any other commit takes this one along.
        boolean isHeld = CallBatch.afterLastCall(this::placeHeld);
        boolean isFirst;
        guard.lock();
        try {
            queue.add(mine);
            isFirst = !working && !isHeld;
            working |= isFirst;
        } finally {
            guard.unlock();
        }
        onQueued.run();
        if (isFirst && placeBatch()) {
            placeInBackground();
        }
        mine.placed.await();
    }

    private void placeHeld() {
        guard.lock();
        try {
            if (working || queue.isEmpty()) {
                return;
            }
            working = true;
        } finally {
            guard.unlock();
        }
        placeInBackground();
    }

    private void placeInBackground() {
        node.ports().scheduler().execute("commit-queue", () -> {
            boolean more = true;
            while (more) {
                more = placeBatch();
            }
        });
    }

    /** Returns whether more commits have queued meanwhile. */
    private boolean placeBatch() {
        Promise<Void> over = node.ports().scheduler().promise();
        List<Queued> taken;
        guard.lock();
        try {
            taken = queue;
            queue = new ArrayList<>();
            batch = over;
            placed = Timestamp.max(placed, node.timestamps().latest());
        } finally {
            guard.unlock();
        }
        try {
            placeAll(stamp(taken));
            // Not earlier: the first commit to wait for durability would close the shared entry.
            taken.forEach(queued -> queued.placed.complete(null));
        } catch (RuntimeException | Error e) {
            taken.forEach(queued -> queued.placed.fail(e));
        }
        boolean more;
        guard.lock();
        try {
            batch = null;
            handled = Math.incrementExact(handled);
            more = !queue.isEmpty();
            working = more;
        } finally {
            guard.unlock();
        }
        over.complete(null);
        return more;
    }

    private List<Stamped> stamp(List<Queued> taken) {
        List<Stamp.Request> requests = new ArrayList<>(taken.size());
        for (Queued queued : taken) {
            requests.add(queued.entry.request());
        }
        List<Stamp> stamps = node.timestamps().stamp(requests,
                new Patience(node.ports(), isClosed, node.options().lockTtlMillis() * 1_000_000L));
        List<Stamped> all = new ArrayList<>(taken.size());
        for (int i = 0; i < taken.size(); i++) {
            all.add(new Stamped(taken.get(i), stamps.get(i)));
        }
        all.sort(Comparator.comparing(Stamped::order));
        return all;
    }

    private void placeAll(List<Stamped> all) {
        if (all.size() == 1) {
            place(all.getFirst());
        } else {
            writes.inSharedEntry(() -> all.forEach(this::place));
        }
    }

    private void place(Stamped one) {
        Entry entry = one.queued.entry;
        Timestamp commitTs = one.order();
        try {
            if (one.stamp instanceof Stamp.Issued && !commitTs.isAfter(placed)) {
                // Only a root that answered after its lease had ended can cause this.
                throw new NokvException(FailureCode.OVERLOADED,
                        "cannot commit: a concurrent transaction has already committed with a later timestamp; "
                                + "try again");
            }
            if (one.stamp instanceof Stamp.Issued && firstCommit.equals(Timestamp.MAX)) {
                firstCommit = commitTs;
            }
            WriteTicket ticket = entry.place(one.stamp);
            guard.lock();
            try {
                dropDurable();
                if (ticket != null) {
                    appended.add(new Appended(new Timestamp(commitTs.value() - entry.request().places() + 1), ticket));
                }
                placed = Timestamp.max(placed, commitTs);
            } finally {
                guard.unlock();
            }
        } catch (RuntimeException | Error e) {
            one.queued.placed.fail(e);
        }
    }

    private void dropDurable() {
        long durable = writes.durableSequence();
        while (!appended.isEmpty() && appended.getFirst().ticket.sequence() <= durable) {
            appended.removeFirst();
        }
    }

    /** Waits until every commit that gets a timestamp up to {@code version} has its place in the log. The root has issued {@code version}. */
    void awaitPlaced(Timestamp version) {
        if (!version.isAfter(placed)) {
            return;
        }
        Promise<Void> fetching;
        guard.lock();
        try {
            fetching = batch;
        } finally {
            guard.unlock();
        }
        if (fetching != null) {
            fetching.await();
        }
        guard.lock();
        try {
            placed = Timestamp.max(placed, version);
        } finally {
            guard.unlock();
        }
    }

    /** Works like {@link #awaitPlaced} if that needs no wait, and otherwise does nothing. */
    void markPlaced(Timestamp version) {
        guard.lock();
        try {
            if (batch == null) {
                placed = Timestamp.max(placed, version);
            }
        } finally {
            guard.unlock();
        }
    }

    /** Waits until the commits up to {@code version} are durable; they have their places. Fails if the leadership ends first. */
    void awaitDurable(Timestamp version) {
        WriteTicket last = null;
        guard.lock();
        try {
            dropDurable();
            for (Appended commit : appended) {
                if (commit.first.isAfter(version)) {
                    break;
                }
                last = commit.ticket;
            }
        } finally {
            guard.unlock();
        }
        if (last != null) {
            last.awaitDurable();
        }
    }

    /** Returns the first timestamp of this leadership, which is above the commits of all earlier ones, or {@link Timestamp#MAX}. */
    Timestamp firstCommit() {
        return firstCommit;
    }

    /** Returns how many batches of commits have left the queue. */
    long handledBatches() {
        return handled;
    }

    /** Returns whether no commit is queued or being placed. */
    boolean isEmpty() {
        guard.lock();
        try {
            return !working && queue.isEmpty();
        } finally {
            guard.unlock();
        }
    }

    /** Returns a version up to which all commits of this home are durable, and none will be added. */
    Timestamp settled() {
        guard.lock();
        try {
            dropDurable();
            return appended.isEmpty() ? placed : appended.getFirst().first.previous();
        } finally {
            guard.unlock();
        }
    }
}
