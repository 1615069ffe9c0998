package io.nokv.lsm;

import static io.nokv.lsm.ReserveFileVfs.STEP_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.system.ThreadScheduler;
import io.nokv.base.vfs.ForwardingVfs;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsFile;
import io.nokv.lsm.vfs.MemVfs;
import org.junit.jupiter.api.Test;

class ReserveFileVfsTest {
    @Test
    void freedSpaceReturnsToTheReserveUnderAQuotaBelowItsWantedSize() {
        MemVfs disk = new MemVfs(10 * STEP_BYTES);
        Vfs quota = new ForwardingVfs(disk) {
            @Override
            public long freeBytes() {
                return Long.MAX_VALUE;
            }
        };
        try (ThreadScheduler scheduler = new ThreadScheduler(1);
                ReserveFileVfs files = new ReserveFileVfs(quota, "", DiskReserve.FILE, scheduler)) {
            files.resize(8 * STEP_BYTES, 8 * STEP_BYTES);
            try (VfsFile table = files.open("table", Vfs.Mode.CREATE_NEW)) {
                table.allocate(8 * STEP_BYTES);
            }
            assertEquals(2 * STEP_BYTES, files.freeBytes());

            files.delete("table");
            for (int check = 0; check < 8; check++) {
                files.resize(16 * STEP_BYTES, 16 * STEP_BYTES);
                assertTrue(disk.freeBytes() >= STEP_BYTES, "one step stays free");
            }
            assertTrue(files.heldBytes() > 8 * STEP_BYTES, "held bytes: " + files.heldBytes());
            assertEquals(files.heldBytes(), files.freeBytes(), "the quota still applies");
        }
    }
}
