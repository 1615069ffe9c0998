package io.nokv.raft.store.replica;

import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;

/** A region's state machine as the apply flow has it; used by that flow alone, except for what is final. */
public final class AppliedRegion {
    public final long id;
    public final HostedRegion owner;
    /** Which life of the owner's replica hands entries in. */
    public final int life;
    public RegionRecord record;
    public long index;
    public long term;
    /** Its rows are on their way: it has its range already, and nothing else of it counts. */
    public boolean arriving;
    /** The batch being put together has something of it. */
    public boolean inBatch;
    /** The record differs from what is stored. */
    public boolean recordChanged;
    /** Something failed, or its end was applied: it takes no more entries. */
    public volatile boolean ended;
    /** Bytes of entries since the last batch. */
    public long bytes;

    public AppliedRegion(HostedRegion owner, int life, RegionRecord record, StoreKeys.Applied applied) {
        this.id = owner.id;
        this.owner = owner;
        this.life = life;
        this.record = record;
        this.index = applied.index();
        this.term = applied.term();
    }

    public RegionDescriptor region() {
        return record.region();
    }

    public void change(RegionRecord to) {
        record = to;
        recordChanged = true;
    }
}
