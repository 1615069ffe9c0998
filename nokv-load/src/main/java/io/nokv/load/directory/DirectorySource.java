package io.nokv.load.directory;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.TreePaths;
import io.nokv.load.tree.TreeSource;
import io.nokv.load.tree.TreeWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads a local tree depth first, with the names of each directory in byte order, and passes its entries to a {@link TreeWriter}. */
final class DirectorySource implements TreeSource {
    private static final byte[] SELF = {'.'};

    /** A directory on the way to the current entry. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Level(byte[] path, Iterator<byte[]> names) {}

    /** The first name of a hard-linked file, and the number of its names that may still come. */
    private static final class FirstName {
        private final byte[] path;
        private long remaining;

        FirstName(byte[] path, long remaining) {
            this.path = path;
            this.remaining = remaining;
        }
    }

    private final ImportOptions options;
    private final Tally tally;
    private final Posix posix;
    private final LocalEntries entries;
    private final Deque<Level> levels = new ArrayDeque<>();
    private final Map<ImportOptions.FileId, FirstName> firstNames = new HashMap<>();
    /** The directory of the deepest level, or null. Its ancestors are closed, so a deep tree needs no more descriptors than a flat one. */
    private Posix.@Nullable Directory opened;
    private long device;
    private volatile boolean isEmpty;
    private volatile @Nullable MovedLabels labels;

    DirectorySource(ImportOptions options, Tally tally, Posix posix) {
        this.options = options;
        this.tally = tally;
        this.posix = posix;
        this.entries = new LocalEntries(options, (_, cause) -> tally.failed(cause));
    }

    /**
     * Passes all entries to the writer.
     *
     * @throws PosixException if the top directory cannot be read
     */
    void read(TreeWriter writer) {
        try {
            readTop(writer);
            while (!levels.isEmpty()) {
                Level level = levels.element();
                if (level.names.hasNext()) {
                    read(level, level.names.next(), writer);
                } else {
                    closeDirectory();
                    levels.pop();
                }
            }
        } finally {
            closeDirectory();
        }
    }

    private void readTop(TreeWriter writer) {
        byte[] path = new byte[0];
        Posix.Directory top = open(path);
        FileStatus status = top.status();
        device = status.device();
        tally.bytes(status.size());
        PathEntry entry = entries.entry(path, status, top, SELF);
        enter(path);
        isEmpty = !levels.element().names.hasNext();
        writer.accept(entry);
    }

    private void read(Level level, byte[] name, TreeWriter writer) {
        byte[] path = TreePaths.join(level.path, name);
        FileStatus status;
        PathEntry entry;
        try {
            Posix.Directory directory = open(level.path);
            status = directory.status(name);
            if (status.type() == FileType.DIRECTORY && options.excluded().contains(ImportOptions.FileId.of(status))) {
                tally.excluded();
                writer.skip(path);
                return;
            }
            entry = entries.entry(path, status, directory, name);
        } catch (PosixException e) {
            tally.note(e);
            writer.skip(path);
            return;
        }
        if (entry.isDirectory()) {
            entry.isPartial = (options.oneFileSystem() && status.device() != device) || !tryEnter(path);
        } else if (status.linkCount() > 1) {
            entry.linkTo = firstName(path, status);
        }
        tally.entry(status, entry.linkTo != null);
        writer.accept(entry);
    }

    private boolean tryEnter(byte[] path) {
        closeDirectory();
        try {
            enter(path);
            return true;
        } catch (PosixException e) {
            closeDirectory();
            tally.note(e);
            return false;
        }
    }

    private void enter(byte[] path) {
        tally.at(entries.localPath(path));
        levels.push(new Level(path, open(path).names().iterator()));
    }

    private Posix.Directory open(byte[] path) {
        if (opened == null) {
            opened = posix.openDirectory(entries.localPath(path), path.length == 0);
        }
        return opened;
    }

    private void closeDirectory() {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }

    /** Returns the path of an earlier name of the same file, or null if this name is the first. */
    private byte @Nullable [] firstName(byte[] path, FileStatus status) {
        ImportOptions.FileId file = ImportOptions.FileId.of(status);
        FirstName first = firstNames.get(file);
        if (first == null) {
            firstNames.put(file, new FirstName(path, status.linkCount() - 1));
            return null;
        }
        if (--first.remaining == 0) {
            firstNames.remove(file);
        }
        return first.path;
    }

    /** The only possible conflict is a stored directory, because a stored file is always replaced. */
    @Override
    public void conflict(PathEntry entry, String cause) {
        tally.failed(entries.shown(entry.path) + " is a " + entry.type
                + " in the source but a DIRECTORY in the namespace; pass --delete to replace it");
    }

    @Override
    public boolean comparesCtime() {
        return true;
    }

    @Override
    public boolean replacesFilesByDirectories() {
        return true;
    }

    @Override
    public void adjustContent(PathEntry entry, Content stored) {
        entries.adjustContent(entry, stored);
    }

    @Override
    public boolean pinsMtimes() {
        return true;
    }

    /** An empty source may be a mount point whose file system is not mounted, so the trash keeps the stored entries. */
    @Override
    public Deletion deletion() {
        return isEmpty ? Deletion.TRASH_ALL : Deletion.PERMANENT;
    }

    /** Makes the deletion of labelled entries wait, because they may have been renamed. */
    void keepLabels(MovedLabels moved) {
        labels = moved;
    }

    @Override
    public Map<String, Entry> deletable(Map<String, Entry> absent) {
        MovedLabels moved = labels;
        return moved == null || isEmpty ? absent : moved.unlabelled(absent);
    }

    @Override
    public void overwrites(PathEntry entry) {
        MovedLabels moved = labels;
        if (moved != null) {
            moved.overwritten(entry.path);
        }
    }

    /** As in rsync, nothing more is deleted after a failure. */
    @Override
    public boolean confirmDeletion() {
        return tally.confirmDeletion();
    }

    @Override
    public void deletionFailed(NamespaceException failure) {
        tally.failed("an entry was not deleted, because it was changed concurrently: " + failure.getMessage());
    }
}
