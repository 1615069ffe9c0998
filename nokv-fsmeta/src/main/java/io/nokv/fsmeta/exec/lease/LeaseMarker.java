package io.nokv.fsmeta.exec.lease;

import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;

/** The empty file which shows that clients may have leases. After a crash it makes the next process wait until those have run out. Thread-safe. */
final class LeaseMarker {
    private static final String FILE = "nokv.leases";

    private final Vfs files;
    private final FairMutex writing;
    /** Whether an earlier process has left the file. */
    final boolean wasFound;
    private volatile boolean isDurable;

    LeaseMarker(Ports ports) {
        this.files = ports.vfs();
        this.writing = new FairMutex(ports.scheduler());
        this.wasFound = files.exists(FILE);
    }

    /** Returns when the file is durable. */
    void write() {
        if (isDurable) {
            return;
        }
        writing.acquire();
        try {
            if (!isDurable) {
                VfsIo.replace(files, "", FILE, new byte[0]);
                isDurable = true;
            }
        } finally {
            writing.release();
        }
    }

    /** Deletes the file. No lease may be valid, and none may be granted afterwards. */
    void delete() {
        if (isDurable || wasFound) {
            files.delete(FILE);
        }
    }
}
