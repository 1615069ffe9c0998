package io.nokv.raft.store.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.raft.core.Restored;
import io.nokv.raft.region.KeyRange;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionEpoch;
import io.nokv.raft.storage.RaftLogs;
import io.nokv.raft.store.RegionStatus;
import io.nokv.raft.store.replica.AppliedRegion;
import io.nokv.raft.store.replica.HostedRegion;
import io.nokv.raft.store.state.RegionRecord;
import io.nokv.raft.store.state.StoreKeys;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A slow disk lets a replica come when another has taken its place, or when the region has left: it does not begin. */
class RegionLivesTest {
    private static final RegionRecord RECORD = RegionRecord
            .of(OneStore.region(7, new KeyRange(new byte[0], null), RegionEpoch.FIRST));

    private final OneStore one = new OneStore();

    @AfterEach
    void stop() {
        assertEquals(List.of(), one.alarms());
        one.close();
    }

    private RaftLogs logs;

    private void region(BiConsumer<HostedStore, HostedRegion> what) {
        one.live(life -> {
            logs = life.logs();
            life.store().start();
            what.accept(life.store(), life.store().table().adopt(RECORD.region().id()));
        });
    }

    private void open(AppliedRegion machine) {
        RegionDescriptor region = RECORD.region();
        Restored restored = logs.restore(region.id(), RegionRecord.FIRST.index(), RegionRecord.FIRST.term(),
                RECORD.membership());
        machine.owner.open(machine, restored, true, false);
    }

    private static AppliedRegion machine(HostedStore store, HostedRegion region) {
        return new AppliedRegion(region, store.table().nextLife(), RECORD, RegionRecord.FIRST);
    }

    @Test
    void aReplicaThatWasReplacedBeforeItBegan() {
        region((store, region) -> {
            AppliedRegion before = machine(store, region);
            region.opening(store.table().nextLife());
            AppliedRegion now = machine(store, region);
            open(before);
            assertNull(region.replica());
            open(now);
            assertNotNull(region.replica());
            assertEquals(now.life, region.life());
        });
    }

    @Test
    void aReplicaThatOpensAfterASnapshotReplacedItDoesNotStopTheRegion() {
        region((store, region) -> {
            AppliedRegion splitOff = machine(store, region);
            region.opening(store.table().nextLife());
            splitOff.ended = true;
            StoreKeys.Applied snapshot = new StoreKeys.Applied(RegionRecord.FIRST.index() + 2,
                    RegionRecord.FIRST.term() + 1);
            AppliedRegion installed = new AppliedRegion(region, store.table().nextLife(), RECORD, snapshot);
            store.table().open(installed, snapshot, false, null);
            store.table().open(splitOff, RegionRecord.FIRST, false, null);
            assertEquals(RegionStatus.State.SERVING, region.state());
            assertEquals(installed.life, region.life());
        });
    }

    @Test
    void aReplicaWhoseRegionHasLeft() {
        region((store, region) -> {
            AppliedRegion before = machine(store, region);
            region.ended();
            open(before);
            assertNull(region.replica());
        });
    }
}
