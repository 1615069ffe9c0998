package io.nokv.raft.store.apply;

import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;

/** Creates replicas in the engine of a stopped store that has no Raft logs. */
public final class InitialReplicas {
    private InitialReplicas() {}

    /** Adds the first replica of a new region to {@code batch}. Every voter must get the same descriptor and the same rows. */
    public static void add(RegionDescriptor region, WriteBatch batch) {
        batch.put(Family.LOCAL, StoreKeys.record(region.id()), RegionRecord.of(region).encode()).put(Family.LOCAL,
                StoreKeys.applied(region.id()), RegionRecord.FIRST.encode());
    }
}
