package io.nokv.base.spill;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.system.LocalFile;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.testing.TestSeed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporarySpaceTest {
    @TempDir
    private Path directory;

    private static TemporarySpace limited(TemporarySpace space, long bytes, String message) {
        return space.withLimit(bytes, () -> new IllegalStateException(message));
    }

    private static String rejection(VfsFile file, long offset, int bytes) {
        return assertThrows(IllegalStateException.class, () -> file.write(offset, ByteBuffer.allocate(bytes)))
                .getMessage();
    }

    @Test
    void aWriteMustFitEveryLimitAndARejectedOneCountsNothing() {
        TemporarySpace all = limited(LocalFile.temporarySpace(directory), 100, "all")
                .withFileLimit(60, () -> new IllegalStateException("file"));
        TemporarySpace one = limited(all.child(), 70, "one");
        try (VfsFile a = one.create(); VfsFile b = one.create(); VfsFile other = all.create()) {
            a.write(0, ByteBuffer.allocate(60));
            a.write(10, ByteBuffer.allocate(50));
            assertEquals("file", rejection(a, 60, 1));
            assertEquals("one", rejection(b, 0, 11));
            other.write(0, ByteBuffer.allocate(35));
            assertEquals("all", rejection(b, 0, 6));
            assertEquals(List.of(60L, 95L, 0L), List.of(one.usedBytes(), all.usedBytes(), b.size()));
            assertEquals(0, directory.toFile().list().length, "open files have no name");
        }
        assertEquals(List.of(0L, 0L), List.of(one.usedBytes(), all.usedBytes()));
    }

    @Test
    void aStreamIsCopiedWholeOrNotAtAll() throws IOException {
        byte[] data = new byte[(1 << 20) + 7];
        data[data.length - 1] = 9;
        TemporarySpace space = limited(LocalFile.temporarySpace(directory), data.length + 100_000, "full");
        try (VfsFile copy = space.copy(new ByteArrayInputStream(data))) {
            assertArrayEquals(data, VfsIo.inputStream(copy).readAllBytes());
            assertEquals(ByteBuffer.wrap(data, 1, data.length - 1), copy.map(1, data.length - 1));
            assertThrows(IllegalStateException.class, () -> space.copy(new ByteArrayInputStream(data)));
            assertEquals(data.length, space.usedBytes());
        }
    }

    @Test
    void aMissingDirectoryIsNamed() {
        NokvException e = assertThrows(NokvException.class,
                () -> LocalFile.temporarySpace(directory.resolve("missing")).create());
        assertEquals(FailureCode.IO_ERROR, e.code());
        assertTrue(e.getMessage().startsWith("cannot create a temporary file in " + directory), e.getMessage());
    }

    @Test
    void runsAreMergedStablyWhateverTheirSizesAndBuffers() {
        Comparator<byte[]> order = Comparator.comparingInt(record -> record.length == 0 ? -1 : record[0] & 7);
        TemporarySpace space = LocalFile.temporarySpace(directory);
        TestSeed.check(getClass(), random -> {
            List<byte[]> all = new ArrayList<>();
            try (SortedRuns<byte[]> runs = new SortedRuns<>(space, 4 << random.nextInt(12), ByteReader::rest, order)) {
                for (int left = random.nextInt(20); left > 0; left--) {
                    List<byte[]> run = new ArrayList<>();
                    for (int count = random.nextInt(30); count > 0; count--) {
                        run.add(new byte[random.nextInt(1 << random.nextInt(9))]);
                        random.nextBytes(run.getLast());
                    }
                    run.sort(order);
                    run.forEach(record -> runs.append(record, 0, record.length));
                    runs.endRun();
                    all.addAll(run);
                }
                int width = 2 + random.nextInt(4);
                runs.reduceTo(width, 1 + random.nextInt(100), () -> {});
                assertTrue(runs.runCount() <= width);
                all.sort(order);
                SortedRuns<byte[]>.Merge merge = runs.merge(1 + random.nextInt(100));
                all.forEach(record -> assertArrayEquals(record, merge.next()));
                assertNull(merge.next());
            }
            assertEquals(0, space.usedBytes());
        });
    }
}
