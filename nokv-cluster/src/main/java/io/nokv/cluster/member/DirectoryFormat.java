package io.nokv.cluster.member;

import io.nokv.base.format.FormatGate;
import io.nokv.base.format.StorageFormat;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import org.jspecify.annotations.Nullable;

/** The cached {@link FormatMark} of an open data directory. For a single server, it is the database's format. Thread-safe. */
public final class DirectoryFormat implements FormatGate {
    private final Vfs directory;
    private final boolean isNode;
    private final FairMutex writing;
    private volatile int format;

    /** Reads the mark. The caller must have the engine open, which keeps other processes out. A gateway has no mark. */
    public DirectoryFormat(Ports ports, boolean isNode) {
        this.directory = ports.vfs();
        this.isNode = isNode;
        this.writing = new FairMutex(ports.scheduler());
        this.format = directory.exists(FormatMark.FILE)
                ? FormatMark.read(directory).migrated(isNode).format()
                : StorageFormat.OLDEST;
    }

    /** Returns the newest format that the directory may contain. Does not wait. */
    public int marked() {
        return format;
    }

    /** Raises the mark durably. Ignores a format that is not newer. */
    void raise(int wanted) {
        writing.acquire();
        try {
            if (wanted > format) {
                new FormatMark(wanted, isNode).write(directory);
                format = wanted;
            }
        } finally {
            writing.release();
        }
    }

    @Override
    public @Nullable String pendingUpgrade(int wanted) {
        return wanted <= format ? null : NOT_FINALIZED;
    }

    @Override
    public void finalizeUpgrade() {
        raise(StorageFormat.NEWEST);
    }
}
