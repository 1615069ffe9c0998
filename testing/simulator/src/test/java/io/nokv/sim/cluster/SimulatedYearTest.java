package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.control.root.RootLog;
import io.nokv.raft.store.state.Tombstones;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongBinaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Shows that a database's resources follow its live data and its snapshots, and not its age. The same work runs every day: first without snapshots, then
 * with a snapshot of each day, and last after all snapshots were retired. The old database must then be about as small as the young one was.
 */
@Tag(Tier.INTEGRATION)
class SimulatedYearTest {
    private static final int YOUNG_DAYS = 14;
    /** Figures swing with flushes and compactions, so each phase is measured on several days. */
    private static final int MEASURED_DAYS = 3;
    /** A changed file has an entry, an inode, content and a blob reference, and each may leave a deletion behind. */
    private static final int ROWS_PER_FILE = 8;
    private static final int BYTES_PER_ROW = 100;
    private static final long TOMBSTONES = 2L * Tombstones.GENERATION;
    /** Histories that fill up to a fixed limit, with that limit for each node. */
    private static final Map<String, Long> HISTORIES = Map.of("rows DEFAULT", (long) RootLog.RETAINED_EVENTS,
            "memory ExecutionLog.transitions", 256L, "memory OperatorBoard.done", 50L, "rows LOCAL T", TOMBSTONES,
            "memory Tombstones.byRegion", TOMBSTONES, "memory RegionDescriptor.peers", 3 * TOMBSTONES);

    private final List<String> excesses = new ArrayList<>();

    @Test
    void aServerDoesNotGrowWithAge() {
        simulate("server", Tier.size(10, 365), 10);
    }

    @Test
    @Tag(Tier.SLOW)
    void aClusterDoesNotGrowWithAge() {
        simulate("cluster", Tier.size(20, Tier.soak(60, 365)), 30);
    }

    private void simulate(String kind, int defaultDays, int settlingDays) {
        int days = Integer.getInteger("nokv.days", defaultDays);
        World world = AgingDatabase.newWorld("./nokv test --all SimulatedYearTest -Dnokv.days=" + days);
        AgingDatabase database = AgingDatabase.of(kind, world);
        world.run(() -> {
            DailyWork work = new DailyWork(world, database);
            int nodes = database.engines().size();
            Footprint young = run(database, work, YOUNG_DAYS, false, Math::max);
            checkWithSnapshots(young, run(database, work, days, true, Math::min), days, nodes);
            work.verifyAndRetireSnapshots();
            checkRetired(young, run(database, work, settlingDays, false, Math::min), nodes);
            assertEquals(0,
                    database.call(namespace -> namespace.checkDatabase(System.out::println, _ -> {})).findings());
        });
        assertEquals("", String.join("\n", excesses));
    }

    private static Footprint run(AgingDatabase database, DailyWork work, int days, boolean takesSnapshots,
            LongBinaryOperator choice) {
        for (int i = 0; i < days - MEASURED_DAYS; i++) {
            work.next(takesSnapshots, false);
        }
        Footprint footprint = Footprint.of(database, work.next(takesSnapshots, true), work.storedBlobs());
        for (int i = 1; i < MEASURED_DAYS; i++) {
            footprint = footprint.with(Footprint.of(database, work.next(takesSnapshots, true), work.storedBlobs()),
                    choice);
        }
        System.out.println("day " + work.day() + ": " + footprint);
        return footprint;
    }

    private void checkWithSnapshots(Footprint young, Footprint now, int snapshots, int nodes) {
        long changedFiles = (long) snapshots * DailyWork.CHANGED_FILES;
        long rows = young.sum("rows") + nodes * changedFiles * ROWS_PER_FILE;
        long addedRegions = Math.max(0, now.get(Footprint.REGIONS) - young.get(Footprint.REGIONS));
        check("rows with snapshots", now.sum("rows"), rows);
        check("tables with snapshots", now.get(Footprint.TABLES), rows * BYTES_PER_ROW);
        check("blobs with snapshots", now.get(Footprint.BLOBS), young.get(Footprint.BLOBS) + changedFiles);
        check("regions with snapshots", addedRegions, rows / nodes * BYTES_PER_ROW / AgingCluster.MERGE_BYTES);
        check("memory with snapshots", now.sum("memory"),
                2 * young.sum("memory") + nodes * (20L * snapshots + 100 * addedRegions));
        check("claim with snapshots", now.get(Footprint.CLAIM), young.get(Footprint.CLAIM) * 3 / 2);
    }

    private void checkRetired(Footprint young, Footprint now, int nodes) {
        check("claim", now.get(Footprint.CLAIM), young.get(Footprint.CLAIM) * 3 / 2);
        check("regions", now.get(Footprint.REGIONS), young.get(Footprint.REGIONS) * 2);
        long addedHistory = now.get(Footprint.ROOT_LOG) + now.get("rows LOCAL T") * BYTES_PER_ROW;
        now.figures().forEach((name, value) -> {
            long slack = name.startsWith("bytes") ? 16 << 10 : 32;
            long historyBytes = name.equals(Footprint.TABLES) || name.equals(Footprint.ROOT_LOG) ? addedHistory : 0;
            check(name, value, 2 * young.get(name) + historyBytes + nodes * HISTORIES.getOrDefault(name, slack));
        });
    }

    private void check(String name, long value, long limit) {
        if (value > limit) {
            excesses.add(name + ": " + value + " is more than " + limit);
        }
    }
}
