package io.nokv.server.imports;

import io.nokv.server.posix.FileStatus;
import java.util.ArrayList;
import java.util.List;

/** The counts of a running import; {@link #entries()} and {@link #path()} may be read from any thread. */
final class Tally {
    private volatile long entries;
    private volatile SourceDirectory at;
    private long directories;
    private long files;
    private long symlinks;
    private long special;
    private long links;
    private long bytes;
    private long created;
    private long updated;
    private long deleted;
    private boolean keeps;
    private boolean trashes;
    private long unchanged;
    private long vanished;
    private long failed;
    private long excluded;
    private long transactions;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> deletions = new ArrayList<>();

    long entries() {
        return entries;
    }

    /** The directory that is being read; null before the first. */
    SourceDirectory path() {
        return at;
    }

    void at(SourceDirectory directory) {
        at = directory;
    }

    /** An entry of the source that goes into the namespace or is there. Written by one thread. */
    @SuppressWarnings("NonAtomicOperationOnVolatileField")
    void entry(FileStatus status, boolean furtherName) {
        entries = entries + 1;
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

    void created() {
        created++;
    }

    void updated() {
        updated++;
    }

    /** One name of the namespace; {@link #deletes} says of which path it was. */
    void deleted() {
        deleted++;
    }

    void trashed(long count) {
        deleted += count;
        if (!trashes) {
            trashes = true;
            warn("the source is empty, so the entries were moved to the trash; if its file system is not mounted, "
                    + "get them back with nokv trash restore");
        }
    }

    void deletes(String path) {
        if (deletions.size() < ImportReport.MAX_WARNINGS) {
            deletions.add(path);
        }
    }

    /** Something stays that should go. */
    void keeps() {
        if (!keeps) {
            keeps = true;
            warn("no more entries will be deleted after this failure");
        }
    }

    boolean hasFailures() {
        return failed > 0;
    }

    void unchanged() {
        unchanged++;
    }

    void excluded() {
        excluded++;
    }

    void transaction() {
        transactions++;
    }

    void vanished(String message) {
        vanished++;
        warn("disappeared during the import: " + message);
    }

    void failed(String message) {
        failed++;
        warn(message);
    }

    private void warn(String message) {
        if (warnings.size() < ImportReport.MAX_WARNINGS) {
            warnings.add(message);
        }
    }

    ImportReport report(long elapsedNanos) {
        return new ImportReport(entries, directories, files, symlinks, special, links, bytes, created, updated,
                deleted, unchanged, vanished, failed, excluded, transactions, elapsedNanos, List.copyOf(warnings),
                List.copyOf(deletions));
    }
}
