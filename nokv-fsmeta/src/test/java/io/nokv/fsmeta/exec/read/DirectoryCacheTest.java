package io.nokv.fsmeta.exec.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.record.inode.DentryRecord;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which directories stay cached when there are more of them than fit. Directory {@code n + 1} is the only child of directory {@code n}. */
class DirectoryCacheTest {
    private static final long MOUNT = 1;
    private static final long VERSION = 1;
    private static final int IN_SMALLEST_CACHE = (7 << 20) / (NameTable.HEADER_BYTES + 1);
    private static final int DIRECTORIES = 500_000;
    private static final FileName SHORT = FileName.of("d");

    private final NamespaceUnderTest t = NamespaceUnderTest.open();

    @AfterEach
    void close() {
        t.close();
    }

    private static void put(DirectoryCache cache, long parent, FileName name) {
        cache.offer(MOUNT,
                new NamespaceReads.Found(parent, name, new DentryRecord.Remote(parent + 1, FileType.DIRECTORY),
                        VERSION),
                VERSION, true);
    }

    private static boolean isCached(DirectoryCache cache, long parent, FileName name) {
        long found = cache.get(MOUNT, parent, name.bytes(), VERSION);
        if (found != 0) {
            assertEquals(parent + 1, found);
        }
        return found != 0;
    }

    private long cachedAfterFilling(long limitBytes, FileName name) {
        DirectoryCache cache = new ExclusiveDirectoryCache(t.runner, limitBytes, 0);
        LongStream.range(0, DIRECTORIES).forEach(parent -> put(cache, parent, name));
        return LongStream.range(0, DIRECTORIES).filter(parent -> isCached(cache, parent, name)).count();
    }

    @Test
    void theCacheGrowsOnlyWithinItsLimit() {
        assertTrue(cachedAfterFilling(0, SHORT) <= IN_SMALLEST_CACHE);
        long cached = cachedAfterFilling(16 << 20, SHORT);
        assertTrue(cached > (16 << 20) / 55 && cached < (16 << 20) / NameTable.HEADER_BYTES,
                () -> cached + " directories are cached");
        assertTrue(cachedAfterFilling(16 << 20, FileName.of("d".repeat(255))) <= (16 << 20) / 255);
    }

    @Test
    void aDirectoryStaysCachedOnlyWhileItIsUsed() {
        DirectoryCache cache = new ExclusiveDirectoryCache(t.runner, 0, 0);
        for (long parent = 0; parent < DIRECTORIES; parent++) {
            put(cache, parent, SHORT);
            assertTrue(isCached(cache, 0, SHORT));
        }
        LongStream.range(1, 5L * IN_SMALLEST_CACHE).forEach(parent -> put(cache, parent, SHORT));
        assertEquals(0, cache.get(MOUNT, 0, SHORT.bytes(), VERSION));
    }
}
