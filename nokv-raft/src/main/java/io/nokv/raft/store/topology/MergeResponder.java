package io.nokv.raft.store.topology;

import io.nokv.base.port.Scheduler;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.apply.ApplyFlow;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.state.Control;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreMessenger;

/** The responder to other stores' queries about a merge. It reads the applied state on the apply thread. */
public final class MergeResponder {
    private final RaftLogs logs;
    private final Scheduler scheduler;
    private final StoreMessenger messenger;
    private final ApplyFlow apply;

    public MergeResponder(RaftStoreSetup setup, StoreMessenger messenger, ApplyFlow apply) {
        this.logs = setup.logs();
        this.scheduler = setup.ports().scheduler();
        this.messenger = messenger;
        this.apply = apply;
    }

    /** Responds once the entry that froze the region is durable on this store. */
    public void answer(long toStore, Control.AskFrozen ask) {
        apply.step(() -> {
            AppliedRegion here = apply.regions().get(ask.region());
            if (here == null || here.arriving || here.record.frozen() == null
                    || here.record.frozen().atIndex() != ask.atIndex()) {
                return;
            }
            if (here.record.hasFailedMerge()) {
                messenger.deliver(toStore, new Control.Refused(ask.region(), ask.atIndex(), true));
                return;
            }
            long position = logs.mark();
            scheduler.execute("raft-frozen", () -> {
                logs.awaitDurable(position);
                messenger.deliver(toStore, new Control.IsFrozen(ask.region(), ask.atIndex()));
            });
        });
    }

    /**
     * Reports this store's knowledge of a merge that is to be rolled back. A store that has applied the entry which ended the
     * target's epoch knows the outcome, and its response is conclusive. Otherwise the source still exists only on stores where the target did not absorb it, or skipped that entry through
     * a snapshot. The first store that applied a commit has lost the source, so the responses of all stores together are conclusive.
     */
    public void answer(long toStore, Control.Refuse request) {
        apply.step(() -> {
            AppliedRegion source = apply.regions().get(request.sourceId());
            if (source == null || source.arriving || source.record.frozen() == null
                    || source.record.frozen().atIndex() != request.atIndex()) {
                return;
            }
            AppliedRegion target = apply.regions().get(request.region());
            boolean over = target == null || !target.region().epoch().equals(request.epoch());
            boolean certain = source.record.hasFailedMerge() || (target != null && (target.record.refusals()
                    .contains(new RegionRecord.Refusal(request.sourceId(), request.epoch().version()))
                    || endedWithoutMerge(target.region().epoch(), request.epoch(), source.region().epoch())));
            if (certain || over) {
                messenger.deliver(toStore, new Control.Refused(request.sourceId(), request.atIndex(), certain));
            }
        });
    }

    /**
     * Returns whether the target has left the epoch {@code named} without absorbing the source, which would have raised its version above both.
     * That happens when the replica of a lost store is replaced, and that store never responds.
     */
    private static boolean endedWithoutMerge(RegionEpoch target, RegionEpoch named, RegionEpoch source) {
        boolean isLater = target.version() > named.version()
                || (target.version() == named.version() && target.confVersion() > named.confVersion());
        return isLater && target.version() <= Math.max(named.version(), source.version());
    }
}
