package io.nokv.load.directory;

import io.nokv.base.error.Warning;
import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.LoadCounters;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The counts and warnings of an import's source. Entries are counted by the reading thread, and failures by any thread. */
final class Tally {
    static final long ORDINARY_BYTES = 1L << 56;

    private final AtomicLong entries = new AtomicLong();
    private volatile byte[] directory = new byte[0];
    private long directories;
    private long files;
    private long symlinks;
    private long special;
    private long links;
    private long bytes;
    private long excluded;
    private long vanished;
    private long failed;
    private long unmounted;
    private final Set<SourceHealth.AccessTimes> fileSystems = EnumSet.noneOf(SourceHealth.AccessTimes.class);
    private final List<Warning> warnings = new ArrayList<>();

    /** Starts a further pass over the source. */
    synchronized void restart() {
        entries.set(0);
        directories = 0;
        files = 0;
        symlinks = 0;
        special = 0;
        links = 0;
        bytes = 0;
        excluded = 0;
        vanished = 0;
        failed = 0;
        unmounted = 0;
        warnings.clear();
    }

    long entries() {
        return entries.get();
    }

    /** Returns the directory that was entered last, or an empty string before the first. */
    String directory() {
        return NameEscapes.escape(directory);
    }

    void at(byte[] path) {
        directory = path;
    }

    void entry(FileStatus status, boolean furtherName) {
        entries.incrementAndGet();
        switch (status.type()) {
            case FILE -> files++;
            case DIRECTORY -> directories++;
            case SYMLINK -> symlinks++;
            case FIFO, SOCKET, CHAR_DEVICE, BLOCK_DEVICE -> special++;
        }
        if (furtherName) {
            links++;
        } else {
            bytes += status.size();
        }
    }

    void bytes(long size) {
        bytes += size;
    }

    /** Returns whether a file is so large that it would leave the namespace's total size no room for ordinary files. */
    boolean overflows(long size) {
        return size > ORDINARY_BYTES && size > Long.MAX_VALUE - ORDINARY_BYTES - bytes;
    }

    void fileSystem(SourceHealth.AccessTimes accessTimes) {
        fileSystems.add(accessTimes);
    }

    SourceHealth.AccessTimes accessTimes() {
        return FileSystems.combined(fileSystems);
    }

    void excluded() {
        excluded++;
    }

    /** Counts an entry that has disappeared or cannot be read. */
    synchronized void note(PosixException e) {
        if (e.vanished()) {
            vanished++;
            warn(WarningCode.UNREAD_SOURCE, "disappeared during the import: " + e.getMessage());
        } else {
            failed(String.valueOf(e.getMessage()));
        }
    }

    synchronized void failed(String message) {
        failed++;
        warn(WarningCode.UNREAD_SOURCE, message);
    }

    /** Reports a missing file system. Deletions go on elsewhere, because no file can be renamed into another file system. */
    synchronized void unmounted(String message, boolean failsImport) {
        unmounted += failsImport ? 1 : 0;
        warn(WarningCode.UNREAD_SOURCE, message);
    }

    synchronized boolean hasFailed() {
        return failed > 0;
    }

    synchronized void warn(WarningCode code, String message) {
        if (warnings.size() < ImportReport.MAX_WARNINGS) {
            warnings.add(new Warning(code, message));
        }
    }

    synchronized ImportReport report(LoadCounters written, long elapsedNanos) {
        if (written.matchedByAttributes.sum() > 0) {
            warn(WarningCode.MOVED_ATTRIBUTES, written.matchedByAttributes.sum()
                    + " new entries were matched by attributes, and have received the custom attributes of absent ones");
        }
        if (written.trashed.sum() > 0) {
            warn(WarningCode.UNREAD_SOURCE,
                    (entries.get() == 0 ? "the source is empty" : "a mount point has disappeared")
                            + ", so the entries were moved to the trash; if its file system is not mounted, "
                            + "get them back with nokv trash restore");
        }
        return new ImportReport(entries.get(), directories, files, symlinks, special, links, bytes,
                written.created.sum(),
                written.updated.sum(), written.deleted.sum(), Math.max(0, written.unchanged.sum()), vanished,
                failed + unmounted,
                excluded,
                written.transactions.sum(), elapsedNanos, List.copyOf(warnings), written.deletions(),
                written.retainedNotice());
    }
}
