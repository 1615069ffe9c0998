package io.nokv.raft.store.replica;

import io.nokv.base.port.Net;
import io.nokv.raft.store.RaftStoreOptions;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.state.Control;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreMessenger;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The heartbeats between stores that share regions: one per pair, in place of those of all hibernating regions. Thread-safe. */
public final class StoreHeartbeats {
    /** The election timeouts after which a hibernating follower checks that it is still a member. */
    private static final int SLEEPER_CHECKS = 100;
    /** The same for a stopped replica. */
    private static final int STOPPED_CHECKS = 5;

    private final RaftStoreOptions options;
    private final long ownStoreId;
    private final RegionTable table;
    private final StoreMessenger messenger;
    private final StoreLinks links;
    private volatile boolean changed = true;

    // Used by the task that ticks.
    private TreeSet<Long> neighbours = new TreeSet<>();
    private long ticks;

    public StoreHeartbeats(RaftStoreSetup setup, RegionTable table, StoreMessenger messenger) {
        this.options = setup.options();
        this.ownStoreId = setup.storeId();
        this.table = table;
        this.messenger = messenger;
        this.links = new StoreLinks(setup);
    }

    StoreLinks links() {
        return links;
    }

    /** Called once a tick by one task. */
    public void tick() {
        if (ticks++ % options.replica().heartbeatTicks() == 0) {
            for (long other : neighbours()) {
                messenger.send(other, Net.Lane.URGENT, links.heartbeatFor(other).encode());
            }
        }
        long checkTicks = (long) STOPPED_CHECKS * options.replica().electionTicks();
        if (ticks % checkTicks == 0) {
            checkMemberships(ticks / checkTicks);
        }
        links.tick().forEach(store -> notifyRegions(region -> region.storeLost(store)));
    }

    /** Hibernating followers take turns, so that their messages do not fill the queues at once. */
    private void checkMemberships(long round) {
        int turns = SLEEPER_CHECKS / STOPPED_CHECKS;
        for (HostedRegion region : table.hosted()) {
            if (region.state() == RegionStatus.State.STOPPED) {
                region.loop.post(region.hibernation()::checkWhenStopped);
            } else if (Math.floorMod(region.id, turns) == round % turns && !region.isAwake()) {
                region.loop.post(region.hibernation()::checkInSleep);
            }
        }
    }

    /** The peers of some region are others now. Callable from any flow. */
    void peersChanged() {
        changed = true;
    }

    private TreeSet<Long> neighbours() {
        if (!changed) {
            return neighbours;
        }
        changed = false;
        TreeSet<Long> out = new TreeSet<>();
        for (HostedRegion region : table.hosted()) {
            RegionRecord record = region.record();
            if (record != null) {
                record.region().peers().forEach(peer -> out.add(peer.storeId()));
            }
        }
        out.remove(ownStoreId);
        neighbours = out;
        return out;
    }

    public void heard(long other, Control.Alive beat) {
        StoreLinks.Change change = links.received(other, beat);
        if (change == StoreLinks.Change.RESTARTED) {
            notifyRegions(region -> region.storeLost(other));
        } else if (change == StoreLinks.Change.TOKEN_CHANGED) {
            notifyRegions(Hibernation::checkLease);
        }
    }

    private void notifyRegions(Consumer<Hibernation> event) {
        table.loops().forEach(loop -> loop.post(() -> table.hosted().forEach(region -> {
            if (region.loop == loop) {
                event.accept(region.hibernation());
            }
        })));
    }

    /** Returns the time since the last heartbeat of a store, or -1 if there was none. */
    public long silentNanos(long other) {
        return links.silentNanos(other);
    }
}
