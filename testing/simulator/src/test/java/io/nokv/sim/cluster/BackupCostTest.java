package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.backup.IncrementalBackup;
import io.nokv.kv.backup.Row;
import io.nokv.kv.backup.RowLists;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.kv.cluster.ClusterExport;
import io.nokv.sim.world.Knobs;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup reads each region's change log about once, however many regions there are, and although a load fills one region after another. */
@Tag(Tier.INTEGRATION)
final class BackupCostTest {
    private static final int REGIONS = 16;
    private static final int COMMITS_PER_REGION = 8;
    private static final int FILES_PER_COMMIT = 40;
    private static final int SLICE_BYTES = 4 << 10;

    private final World world = new World(1, new Knobs(0, 0, 0, 0, 0, 0, 0, 200_000_000), "run the test again", null);
    private final SimulatedCluster cluster = new SimulatedCluster(world,
            SimulatedCluster.Settings.production(3).withNamespace(), PlantedBug.NONE);
    private final BackupLayers layers = new BackupLayers();
    private long logBytesSent;

    @Test
    void theChangeLogIsSentAboutOnce() {
        world.run(() -> {
            load();
            cluster.calls().observe(
                    message -> logBytesSent += message.isResponse(NodeCall.EXPORT_CHANGES)
                            ? message.bytes().length
                            : 0);
            SliceIndex earlier = null;
            for (String backup : List.of("first", "second")) {
                logBytesSent = 0;
                earlier = backUp(earlier, _ -> {});
                long logBytes = RowLists.bytes(changes(earlier));
                assertTrue(logBytesSent > logBytes / 4 && logBytesSent < logBytes,
                        "the " + backup + " backup has fetched " + logBytesSent + " bytes for a log of " + logBytes);
            }
        });
    }

    @Test
    void theChangeLogIsCompleteWhileItsRegionsSplitMergeAndChangeLeaders() {
        world.run(() -> {
            List<byte[]> keys = load().directories().stream().sorted().map(MountKeys::of).toList();
            SliceIndex calm = backUp(null, _ -> {});
            SliceIndex disturbed = backUp(null, step -> {
                switch (step) {
                    case 1 -> cluster.merge(keys.getLast());
                    case 4 -> keys.forEach(key -> cluster.lead(key, 3));
                    case 12 -> {
                        // This moves unread logs to the first region, whose own log has been read to its end.
                        keys.subList(1, REGIONS / 2).forEach(cluster::merge);
                        keys.subList(1, REGIONS / 2).forEach(cluster::split);
                    }
                    default -> {}
                }
            });
            Timestamp last = calm.header().version();
            assertTrue(changes(calm).size() >= REGIONS * COMMITS_PER_REGION);
            assertEquals(keysUpTo(calm, last), keysUpTo(disturbed, last));
        });
    }

    private SpreadMount load() {
        SpreadMount mount = new SpreadMount(cluster, REGIONS);
        // Random names do not compress.
        Random random = new Random(1);
        for (long directory : mount.directories()) {
            for (int i = 0; i < COMMITS_PER_REGION; i++) {
                cluster.on(1,
                        process -> process.namespace().transact(
                                Stream.generate(() -> SpreadMount.newFile(directory,
                                        Long.toHexString(random.nextLong()) + Long.toHexString(random.nextLong())))
                                        .limit(FILES_PER_COMMIT).toList(),
                                null));
            }
        }
        return mount;
    }

    private SliceIndex backUp(@Nullable SliceIndex earlier, IntConsumer afterStep) {
        ClusterExport export = cluster.on(1, process -> process.store().export());
        IncrementalBackup backup = new IncrementalBackup(export.header(), export::read, layers, earlier, SLICE_BYTES);
        for (int step = 0; cluster.on(1, _ -> backup.step()); step++) {
            afterStep.accept(step);
        }
        return cluster.on(1, _ -> {
            export.close();
            return backup.result();
        });
    }

    private List<Row> changes(SliceIndex index) {
        return index.slices().stream().flatMap(slice -> slice.load(layers).stream()).filter(Row::isChange).toList();
    }

    /** The key of a change has its version and a digest of its events. */
    private List<String> keysUpTo(SliceIndex index, Timestamp last) {
        return changes(index).stream().filter(row -> !row.commitTs().isAfter(last)).map(row -> Bytes.show(row.key()))
                .toList();
    }
}
