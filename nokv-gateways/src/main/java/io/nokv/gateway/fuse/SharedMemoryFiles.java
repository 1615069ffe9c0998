package io.nokv.gateway.fuse;

import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.Namespace;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The rule that only one mount at a time uses the index of a SQLite write-ahead log. Programs share that file through a mapping, which the kernel does not
 * report and no mount can keep coherent. They lock the file before they map it, so the first lock claims it for this mount until it is closed. Thread-safe.
 */
record SharedMemoryFiles(Namespace namespace, String mount, Inodes inodes, FileData data, KernelCache cache) {
    private static final System.Logger LOG = System.getLogger(SharedMemoryFiles.class.getName());
    private static final String SUFFIX = "-shm";
    /** The owner of the claim. No handle has the number 0. */
    private static final FileState.Owner CLAIM = new FileState.Owner(FileLock.Kind.FLOCK, 0);
    /** The time in which a mount that has just closed the file releases its claim. */
    private static final long WAIT_MILLIS = 1_000;

    /** Returns whether a file is such an index, and this mount has not claimed it. */
    static boolean needsClaim(Node node) {
        FileName name = node.entry().name();
        return name != null && name.length() > SUFFIX.length() && name.escaped().endsWith(SUFFIX) && !node.isRemoved()
                && !node.file().owners.containsKey(CLAIM);
    }

    /**
     * Claims a file, and revalidates the files that the previous mount may have written.
     *
     * @throws Errno.Refusal ENOLCK if another mount has claimed the file
     */
    void claim(Node node, long session) {
        FileState file = node.file();
        FileName name = node.entry().name();
        FileLock lock = FileLock.flock(node.inode(), session, CLAIM.id(), FileLock.Type.WRITE);
        if (namespace.setLock(mount, lock, WAIT_MILLIS).outcome() != LockResult.Outcome.GRANTED) {
            LOG.log(Level.WARNING, "cannot lock " + name + ": another mount uses this SQLite database in WAL mode;"
                    + " close the database there, or use PRAGMA journal_mode=DELETE");
            throw new Errno.Refusal(Errno.ENOLCK);
        }
        byte[] database = Arrays.copyOf(name.bytes(), name.length() - SUFFIX.length());
        byte[] log = name.bytes().clone();
        System.arraycopy(new byte[]{'w', 'a', 'l'}, 0, log, database.length + 1, 3);
        file.companions = namespace
                .batchLookup(mount, node.entry().parent(), List.of(FileName.of(database), FileName.of(log)), 0)
                .stream().filter(Objects::nonNull).map(Entry::inode).toList();
        for (Node each : open(file.companions)) {
            inodes.attributes(each.inode());
            cache.refresh(each, data::readCurrent);
        }
        file.owners.put(CLAIM, new FileState.Holder(0, 0));
    }

    /** Commits the database and its log, because the release of a handle can end the claim. */
    void beforeRelease(Node node) {
        open(node.file().companions).forEach(data::flushOrDrop);
    }

    private List<Node> open(List<Long> numbers) {
        return numbers.stream().map(inodes::find).filter(node -> node != null && node.isOpen()).toList();
    }
}
