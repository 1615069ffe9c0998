package io.nokv.server.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Family;
import io.nokv.lsm.thermos.HotSpots;
import io.nokv.lsm.thermos.HotSpots.Spot;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.server.http.StatsText;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Names of users' files are in no metric unless asked for. */
@Tag(Tier.INTEGRATION)
class HotPlacesTest {
    private static final String SECRET = "redundancies-2027";

    @Test
    void aFewCreatesASecondAreShownAsThatManyWrites() throws Exception {
        ManualClock clock = new ManualClock();
        DatabaseOptions options = DatabaseOptions.defaults();
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = new Ports(clock, new SystemEntropy(), scheduler, new MemVfs());
            try (Database database = Database.open("hot", ports, options)) {
                // 18 creates a second for 50 s. As in a server, each call has its own thread.
                for (int i = 0; i < 900; i++) {
                    Mutation create = new Mutation.Create("default", Namespace.ROOT_INODE, FileName.of("f" + i),
                            NewInode.file(0644));
                    RequestId id = new RequestId(1, i);
                    Thread.ofVirtual().start(() -> database.namespace().apply(create, id)).join();
                    clock.passMillis(i % 9 < 5 ? 56 : 55);
                }
                HotDirectory root = database.hotDirectories().getFirst();
                assertEquals(Namespace.ROOT_INODE, root.inode());
                assertEquals(18, root.writesPerSecond(), 1.5);
            }
        }
    }

    private static Spot spot(byte[] key, double perSecond) {
        return new Spot(Family.WRITE, Bytes.show(VersionedKey.escapedBeginning(key)), perSecond, 0);
    }

    @Test
    void theUsageCounterOfARegionDoesNotMakeItsFirstDirectoryHot() {
        List<Spot> keys = List.of(spot(Keys.usageCounter(1, 5, Namespace.ROOT_INODE), 100),
                spot(Keys.directory(1, 5L << 24), 10));
        List<Spot> prefixes = List.of(spot(Keys.groupPrefix(1, 5), 100), spot(Keys.groupPrefix(1, 6), 90));
        assertEquals(List.of(new HotDirectory("m", 6L << 24, 0, 90), new HotDirectory("m", 5L << 24, 0, 10)),
                HotPlaces.directories(new HotSpots(List.of(), List.of(), keys, prefixes, 0, 0, 0, 0), Map.of(1L, "m")));
    }

    @Test
    void hotKeysAreShownByTheirDirectory() {
        try (Database database = LocalDatabases.inMemory("hot", DatabaseOptions.defaults())) {
            Mount mount = database.namespace().registerMount("payroll");
            // Longer than what is kept of a key.
            FileName name = FileName.of(SECRET + "x".repeat(150));
            for (int i = 0; i < 5_000; i++) {
                assertThrows(NamespaceException.class,
                        () -> database.namespace().lookup("payroll", mount.rootInode(), name, 0));
            }
            String shown = StatsText.json(database.statsGroups(), false);
            assertTrue(shown.contains("\"mount 2: an entry of directory " + mount.rootInode() + "\""), shown);
            assertTrue(shown.contains("\"mount 2: rows of directory " + mount.rootInode() + "\""), shown);
            assertFalse(shown.contains(SECRET) || shown.contains("payroll"), shown);
            String named = StatsText.json(database.statsGroups(), true);
            assertTrue(named.contains(SECRET), named);
            assertEquals(shown.lines().filter(line -> line.contains("\"key\"")).count(),
                    named.lines().filter(line -> line.contains("\"key\"")).count());
        }
    }
}
