package io.nokv.raft.store.host;

import io.nokv.lsm.Cursor;
import io.nokv.lsm.Engine;
import io.nokv.lsm.Family;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.store.RaftStore;
import io.nokv.raft.store.RaftStoreSetup;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;
import io.nokv.raft.store.state.StoreRules;
import java.util.ArrayList;
import java.util.List;

/** The implementation of {@link RaftStore}'s static methods. */
public final class HostedStoreFactory {
    private HostedStoreFactory() {}

    public static RaftStore open(RaftStoreSetup setup) {
        HostedStore store = new HostedStore(setup, StoreRules.RIGHT, new LoggedAlarm(setup.storeId()));
        store.start();
        return store;
    }

    public static List<RegionDescriptor> regionsIn(Engine engine) {
        List<RegionDescriptor> regions = new ArrayList<>();
        try (Cursor cursor = engine.cursor(Family.LOCAL, StoreKeys.RECORDS, null)) {
            for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
                regions.add(RegionRecord.decode(cursor.value()).region());
            }
        }
        return regions;
    }
}
