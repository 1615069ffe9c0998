package io.nokv.raft.store.replica;

import io.nokv.base.port.Clock;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.state.Control;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeats that this store has received from other stores, and the promises that rest on them. Thread-safe.
 *
 * <p>Each heartbeat echoes the last one received, together with a <i>token</i>. It promises: replicas that agreed to hibernate under this token vote
 * for no other candidate until {@code promiseNanos} after the echoed heartbeat arrived. To end the promise, the store changes the token.
 */
final class StoreLinks {
    /** The effect of a heartbeat on the hibernating regions that depend on its sender. */
    enum Change {
        NONE, TOKEN_CHANGED, RESTARTED
    }

    /** A store's promise to this one. It rests on the heartbeat that this store sent at {@code sentNanos} of its boot clock. */
    record Acknowledgement(long token, long sentNanos) {}

    private static final class Link {
        private long life;
        private long sentNanos;
        private long heardAtNanos;
        private long heardAtBootNanos;
        private int silentTicks;
        private long token;
        /** The last heartbeat that may have been echoed under an earlier token. */
        private long withdrawnAtBootNanos;
    }

    private final Clock clock;
    private final long life;
    private final int electionTicks;
    private final long supportNanos;
    private final Map<Long, Link> links = new TreeMap<>();
    private final Map<Long, Acknowledgement> acknowledgements = new ConcurrentHashMap<>();

    StoreLinks(RaftStoreSetup setup) {
        RaftStoreOptions options = setup.options();
        this.clock = setup.ports().clock();
        this.life = (setup.ports().entropy().nextLong() >>> 2) | 1;
        this.electionTicks = options.replica().electionTicks();
        this.supportNanos = Math.max(options.replica().promiseNanos(), options.tickNanos() * electionTicks);
    }

    synchronized Control.Alive heartbeatFor(long store) {
        Link link = links.get(store);
        return link == null
                ? new Control.Alive(life, clock.bootNanos(), 0, 0, 0)
                : new Control.Alive(life, clock.bootNanos(), link.life, link.sentNanos, link.token);
    }

    synchronized Change received(long store, Control.Alive beat) {
        Link link = links.get(store);
        Change change = Change.NONE;
        if (link == null) {
            link = new Link();
            link.token = life;
            links.put(store, link);
        } else if (link.life != beat.life()) {
            withdraw(link);
            acknowledgements.remove(store);
            change = Change.RESTARTED;
        }
        link.life = beat.life();
        link.sentNanos = beat.sentNanos();
        link.heardAtNanos = clock.monotonicNanos();
        link.heardAtBootNanos = clock.bootNanos();
        link.silentTicks = 0;
        Acknowledgement before = acknowledgements.get(store);
        if (beat.echoLife() == life && (before == null || beat.echoNanos() - before.sentNanos >= 0)) {
            acknowledgements.put(store, new Acknowledgement(beat.token(), beat.echoNanos()));
            if (before != null && before.token != beat.token()) {
                change = Change.TOKEN_CHANGED;
            }
        }
        return change;
    }

    /** Returns the stores that have now been silent for an election timeout. It counts ticks, so a pause of this process makes no store look dead. */
    synchronized List<Long> tick() {
        List<Long> lost = new ArrayList<>(0);
        links.forEach((store, link) -> {
            if (link.silentTicks < electionTicks && ++link.silentTicks == electionTicks) {
                lost.add(store);
            }
        });
        return lost;
    }

    synchronized boolean isAlive(long store) {
        Link link = links.get(store);
        return link != null && link.silentTicks < electionTicks;
    }

    /** Returns the time since the last heartbeat of a store, or -1 if there was none. */
    synchronized long silentNanos(long store) {
        Link link = links.get(store);
        return link == null ? -1 : clock.monotonicNanos() - link.heardAtNanos;
    }

    /** Returns the token under which a replica can agree to hibernate with a leader on {@code store}, or 0 if that store is silent. */
    synchronized long token(long store) {
        Link link = links.get(store);
        return link != null && link.silentTicks < electionTicks ? link.token : 0;
    }

    /** Returns whether the promise under {@code token} still binds. After false, no heartbeat renews it. */
    synchronized boolean isBinding(long store, long token) {
        Link link = Objects.requireNonNull(links.get(store));
        long now = clock.bootNanos();
        if (link.token == token) {
            if (now - link.heardAtBootNanos < supportNanos) {
                return true;
            }
            withdraw(link);
        }
        return now - link.withdrawnAtBootNanos < supportNanos;
    }

    /** Stops renewing the promise under {@code token}, for all replicas that have made it. */
    synchronized void withdraw(long store, long token) {
        Link link = Objects.requireNonNull(links.get(store));
        if (link.token == token) {
            withdraw(link);
        }
    }

    private static void withdraw(Link link) {
        link.token++;
        link.withdrawnAtBootNanos = link.heardAtBootNanos;
    }

    /** Returns the latest promise of a store, or null. Takes no lock. */
    @Nullable
    Acknowledgement acknowledgement(long store) {
        return acknowledgements.get(store);
    }
}
