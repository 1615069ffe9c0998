package io.nokv.lsm.vfs;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.spill.SharedTemporaryFiles;
import io.nokv.base.vfs.ForwardingFile;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.TestWorld;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedTemporaryFilesTest {
    private static final int EXTENT_BYTES = 256 << 10;

    @TempDir
    Path directory;
    private final List<VfsFile> open = new ArrayList<>();
    private final SharedTemporaryFiles files = new SharedTemporaryFiles(() -> {
        open.add(new ForwardingFile(new RealVfs(directory).openUnlinked("shared", Vfs.Mode.CREATE_NEW)) {
            @Override
            public void close() {
                open.remove(this);
                super.close();
            }
        });
        return open.getLast();
    });

    /** A temporary file and the bytes that it must have. */
    private final class Modelled {
        final VfsFile file = files.create("test");
        byte[] content = new byte[0];

        void write(int offset, int length, int seed) {
            content = Arrays.copyOf(content, Math.max(content.length, offset + length));
            for (int i = 0; i < length; i++) {
                content[offset + i] = (byte) (seed + i % 251);
            }
            VfsIo.writeFully(file, offset, ByteBuffer.wrap(content, offset, length));
        }

        void checkAndClose() {
            byte[] read = new byte[content.length];
            VfsIo.readFully(file, 0, ByteBuffer.wrap(read));
            assertArrayEquals(content, read);
            assertEquals(0, file.read(content.length, ByteBuffer.allocate(1)));
            file.close();
        }
    }

    @Test
    void filesKeepTheirBytesWhileOthersComeAndGoAndTheirSpaceIsReturned() {
        TestWorld.seeded(getClass(), random -> {
            List<Modelled> all = new ArrayList<>();
            for (int step = 0; step < 600; step++) {
                int action = random.nextInt(10);
                if (all.size() < 30 || action == 0) {
                    all.add(new Modelled());
                } else if (action < 3) {
                    all.remove(random.nextInt(all.size())).checkAndClose();
                } else {
                    Modelled one = all.get(random.nextInt(all.size()));
                    one.write(random.nextInt(2) == 0 ? one.content.length : random.nextInt(one.content.length + 1),
                            1 + random.nextInt(random.nextInt(4) == 0 ? 3 * EXTENT_BYTES : 20_000), step);
                }
                assertTrue(open.size() <= SharedTemporaryFiles.MAX_DESCRIPTORS);
                long extents = all.stream().mapToLong(one -> Math.ceilDiv(one.content.length, EXTENT_BYTES)).sum();
                assertTrue(open.stream().mapToLong(VfsFile::size).sum() <= extents * EXTENT_BYTES);
            }
            all.forEach(Modelled::checkAndClose);
            assertEquals(List.of(), open);
        });
    }
}
