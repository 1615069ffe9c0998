package io.nokv.server.backup;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Clock;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.record.Keys;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.backup.ExportHeader;
import io.nokv.kv.backup.IncrementalBackup;
import io.nokv.kv.backup.LayerStore;
import io.nokv.kv.backup.SliceIndex;
import io.nokv.kv.backup.SliceTasks;
import io.nokv.kv.layout.VersionedKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The backups of a cluster or a PostgreSQL store in a {@link BackupDirectory}. Their parts are the layers of slices, and last an index. Not thread-safe. */
public final class RowBackups implements LayerStore {
    /** The end of such a backup's layout. The rest names the storage format, as in a data directory. */
    static final String LAYOUT_SUFFIX = " rows";

    /** The file with the index of an unfinished backup. */
    static final String PROGRESS = "nokv.progress";
    /** The file with the random token by which the nodes of a cluster recognize the location of a running backup. */
    static final String TOKEN = "nokv.token";
    private static final long PROGRESS_NANOS = 2_000_000_000L;
    /** An archive keeps every saved index, so the index is saved only after this many times its size in new layers. */
    private static final int BYTES_PER_PROGRESS_BYTE = 20;

    private final BackupDirectory directory;
    private int newParts;
    private long newBytes;

    public RowBackups(BackupDirectory directory) {
        this.directory = directory;
    }

    /**
     * Adds a backup. It starts from the newest earlier or interrupted one, and fetches only the rows that differ. Damaged slices are fetched again.
     *
     * @param fetched receives the size of each response, and may wait
     */
    public BackupDirectory.Added add(ClusterCopy copy, Clock clock, LongConsumer fetched,
            BackupDirectory.Describer describer) {
        byte[] encoded = copy.header();
        ExportHeader header = ExportHeader.decode(encoded);
        IncrementalBackup backup = new IncrementalBackup(header, request -> {
            byte[] response = copy.read(request);
            fetched.accept(response.length);
            return response;
        }, this, startingPoint(), IncrementalBackup.SLICE_BYTES);
        // Each backup changes the settings with its hold, and reads them for its origin, so they get a small slice of their own.
        backup.splitUnreadAt(Bytes.prefixEnd(VersionedKey.escapedBeginning(Keys.mountPrefix(Keys.SYSTEM_MOUNT))));
        boolean isShared = ExportHeader.acceptsTasks(encoded) && directory.isShareable();
        if (isShared) {
            String token = UUID.randomUUID().toString();
            directory.writeNote(TOKEN, token.getBytes(StandardCharsets.UTF_8));
            backup.delegate(token);
        }
        run(backup, clock, fetched);
        SliceIndex index = backup.result();
        List<Part> parts = new ArrayList<>(index.layers().stream().distinct().map(Part::ofFile).toList());
        if (backup.hasDelegated()) {
            directory.requireParts(parts);
        }
        if (isShared) {
            directory.discardNote(TOKEN);
        }
        parts.add(store(index.encode(), ".index"));
        Backup added = directory.complete(header.version().value(),
                "nokv " + ExportHeader.storageFormat(encoded) + LAYOUT_SUFFIX, parts, clock, describer);
        directory.discardNote(PROGRESS);
        return new BackupDirectory.Added(added, newParts, newBytes, backup.written().bytes());
    }

    /** Returns the new layers that this has stored. */
    SliceTasks.Written written() {
        return new SliceTasks.Written(newParts, newBytes);
    }

    private void run(IncrementalBackup backup, Clock clock, LongConsumer fetched) {
        long dueNanos = clock.monotonicNanos() + PROGRESS_NANOS;
        long dueBytes = 1;
        try {
            while (step(backup, fetched)) {
                if (newBytes >= dueBytes && clock.monotonicNanos() - dueNanos >= 0) {
                    long saved = saveProgress(backup);
                    dueBytes = newBytes + BYTES_PER_PROGRESS_BYTE * saved;
                    dueNanos = clock.monotonicNanos() + PROGRESS_NANOS;
                }
            }
        } catch (RuntimeException e) {
            try {
                if (newBytes > 0) {
                    saveProgress(backup);
                }
            } catch (NokvException notSaved) {
                e.addSuppressed(notSaved);
            }
            throw e;
        }
    }

    /** Counts what the nodes write as if this had fetched it, so that a limit of the rate applies. */
    private boolean step(IncrementalBackup backup, LongConsumer fetched) {
        SliceTasks.Written before = backup.written();
        boolean hasMore = backup.step();
        long bytes = backup.written().bytes() - before.bytes();
        newParts += backup.written().layers() - before.layers();
        newBytes += bytes;
        if (bytes > 0) {
            fetched.accept(bytes);
        }
        return hasMore;
    }

    /** Returns the size of the saved index. */
    private int saveProgress(IncrementalBackup backup) {
        byte[] index = backup.progress().encode();
        directory.writeNote(PROGRESS, index);
        return index.length;
    }

    /** Returns the newest readable index, or null. */
    private @Nullable SliceIndex startingPoint() {
        SliceIndex complete = null;
        for (String name : directory.names().reversed()) {
            complete = unlessDamaged(() -> {
                Backup backup = directory.read(name);
                return backup.hasRows() ? index(backup) : null;
            });
            if (complete != null) {
                break;
            }
        }
        byte[] note = directory.readNote(PROGRESS);
        SliceIndex unfinished = note == null ? null : unlessDamaged(() -> SliceIndex.decode(note));
        return unfinished != null
                && (complete == null || unfinished.header().version().isAfter(complete.header().version()))
                        ? unfinished
                        : complete;
    }

    private static @Nullable SliceIndex unlessDamaged(Supplier<@Nullable SliceIndex> read) {
        try {
            return read.get();
        } catch (NokvException e) {
            if (e.code() != FailureCode.CORRUPTION) {
                throw e;
            }
            return null;
        }
    }

    private SliceIndex index(Backup backup) {
        return SliceIndex.decode(directory.read(backup.parts().getLast()));
    }

    /** Returns the reader of a backup that {@linkplain Backup#hasRows has rows}. */
    BackupReader reader(Backup backup) {
        return new BackupReader(index(backup), this);
    }

    @Override
    public String put(byte[] layer) {
        return store(layer, ".rows").file();
    }

    private Part store(byte[] content, String suffix) {
        Part part = Part.ofContent(content, suffix);
        if (directory.write(part, content)) {
            newParts++;
            newBytes += part.bytes();
        }
        return part;
    }

    @Override
    public byte[] get(String name) {
        return directory.read(Part.ofFile(name));
    }

    @Override
    public long size(String name) {
        Part part = Part.ofFile(name);
        directory.require(part);
        return part.bytes();
    }
}
