package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.control.regions.Boundary;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.kv.LocalKv;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Durability;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.Family;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SplitPointsTest {
    private final ThreadScheduler scheduler = new ThreadScheduler(1);
    private final Engine engine = Engine.open("data",
            LocalKv.optionsOf(EngineOptions.defaults(), new VersionFilter()),
            new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs()));

    @AfterEach
    void close() {
        engine.close();
        scheduler.close();
    }

    private static List<byte[]> entries(long mount, long group, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Keys.dentry(mount, Inodes.directory(group), FileName.of("f%05d".formatted(i)))).toList();
    }

    private void fill(long group, int count) {
        WriteBatch batch = new WriteBatch();
        entries(1, group, count).forEach(key -> batch.put(Family.WRITE, VersionedKey.at(key, new Timestamp(1)), key));
        engine.write(batch, Durability.FSYNC);
    }

    private static Boundary start(long mount, long group) {
        return KeyPosition.startOfDirectory(mount, Inodes.directory(group));
    }

    @Test
    void aLargeRegionIsSplitAtTheDirectoryNearestToItsMiddle() {
        fill(1, 500);
        fill(70, 1_200);
        fill(9_000, 1_300);
        assertEquals(start(1, 9_000), SplitPoints.bySize(engine, KeyRange.ALL, true));
    }

    @Test
    void aDirectoryIsSplitBetweenNamesOnlyWhenThatIsAllowed() {
        fill(1, 10);
        fill(70, 3_000);
        assertNull(SplitPoints.bySize(engine, KeyRange.ALL, false));
        KeyPosition cut = KeyPosition.of(SplitPoints.bySize(engine, KeyRange.ALL, true));
        assertEquals(70, cut.group());
        assertTrue(cut.afterName().matches("f01\\d\\d\\d"), cut::toString);
    }

    @Test
    void aBoundaryNeverEqualsTheKeyOfAnExtendedAttribute() {
        long inode = Inodes.of(70, 5);
        assertEquals(new Boundary(VersionedKey.escapedBeginning(Keys.xattrs(1, inode))),
                KeyPosition.near(Keys.xattr(1, inode, XattrName.of("user.a"))));
    }

    @Test
    void aHotRegionIsSplitWhereThatDividesItsCommits() {
        List<byte[]> commits = new ArrayList<>(entries(1, 5, 20));
        commits.addAll(entries(1, 8, 25));
        commits.addAll(entries(1, 9, 55));
        assertEquals(start(1, 9), SplitPoints.byLoad(commits));
        commits.addAll(entries(2, 4, 100));
        assertEquals(KeyPosition.startOfMount(2), SplitPoints.byLoad(commits));
        commits.addAll(entries(2, 4, 300));
        assertNull(SplitPoints.byLoad(commits));
    }

    @Test
    void aRegionHasTheMountsOfWhichItHasAnyKey() {
        NavigableMap<Long, String> mounts = new TreeMap<>(Map.of(1L, "a", 2L, "b", 3L, "c"));
        assertEquals(Set.of(),
                KeyPosition.mountsIn(new KeyRange(new byte[0], KeyPosition.DATA_START.key()), mounts).keySet());
        assertEquals(Set.of(1L, 2L),
                KeyPosition.mountsIn(new KeyRange(start(1, 7).key(), start(2, 1).key()), mounts).keySet());
        assertEquals(Set.of(2L, 3L), KeyPosition.mountsIn(new KeyRange(start(2, 1).key(), null), mounts).keySet());
        assertFalse(KeyPosition.of(new Boundary(new byte[]{'z'})).isDirectory());
    }
}
