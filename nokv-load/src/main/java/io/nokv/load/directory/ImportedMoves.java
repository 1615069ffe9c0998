package io.nokv.load.directory;

import io.nokv.fsmeta.api.Entry;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.TreeEdits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The use of {@link AttachedDirectories} by an import. A pass skips the deferred trees, and a further pass writes them. Thread-safe. */
final class ImportedMoves implements AttachedDirectories.Outcomes, AutoCloseable {
    /** Each further pass follows a deeper level of attached directories, or a concurrent move. */
    private static final int MAX_PASSES = 16;

    private final TreeEdits edits;
    private final LocalEntries entries;
    private final Tally tally;
    private final SourceCalls calls;
    private final AttachedDirectories attached;
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();
    private int passes;
    private boolean hasFailed;

    ImportedMoves(TreeEdits edits, ImportOptions options, Tally tally, Supplier<Posix> opener) {

        this.edits = edits;
        // The passes report the attributes that cannot be read.
        this.entries = new LocalEntries(options, (_, _) -> {});
        this.tally = tally;
        MountTable mounts = new MountTable();
        try (Posix posix = opener.get(); Posix.Directory top = posix.openDirectory(options.source(), true)) {
            mounts.changes(BytePaths.of(top.realPath()));
        }
        Set<String> newMounts = options.dryRun() || !edits.canScan()
                ? Set.of()
                : AttachedDirectories.newMounts(edits, mounts);
        // An import waits for a slow file system.
        this.calls = new SourceCalls(entries, mounts, opener, Integer.MAX_VALUE, System::nanoTime);
        this.attached = new AttachedDirectories(edits, entries, calls, mounts, () -> newMounts);
    }

    /** Implements {@link io.nokv.load.tree.TreeSource#defer}. */
    Set<String> defer(Map<String, Entry> departed, boolean areDeleted) {
        Set<String> paths = entries.options().dryRun() ? Set.of() : attached.defer(departed, areDeleted);
        skipped.addAll(paths);
        return paths;
    }

    boolean isDeferred(String path) {
        return !path.isEmpty() && !skipped.isEmpty() && (skipped.contains(path) || isDeferred(BytePaths.parent(path)));
    }

    /** Searches for the directories that the last pass has deferred, and returns whether a further pass is needed. */
    synchronized boolean settle() {
        if (skipped.isEmpty()) {
            return false;
        } else if (++passes == MAX_PASSES) {
            tally.failed("skipped " + shown(skipped.iterator().next())
                    + ", because its directories keep moving; repeat the import");
            return false;
        }
        boolean hadFailed = hasFailed;
        hasFailed = false;
        skipped.clear();
        for (boolean isSearching = true; isSearching;) {
            isSearching = attached.step(this);
        }
        // The pass after a failure writes the other trees, and meets that failure again.
        return !hadFailed || !hasFailed;
    }

    @Override
    public synchronized void moved(List<DirectoryMover.Move> moves) {
        if (entries.options().delete() && edits.canScan()) {
            new DirectoryMover(edits, entries, calls::status).apply(moves, _ -> {});
            return;
        }
        for (DirectoryMover.Move move : moves) {
            if (edits.scan().isRecorded()) {
                edits.scan().suspendGrants(move.stored());
                attached.release(move.stored());
            } else if (edits.mayHaveGrants(move.stored())) {
                fail("skipped " + shown(move.from())
                        + ", because its entry may have grants for the directory that is now "
                        + shown(move.to()) + "; import it without --no-delete to move the entry"
                        + (edits.canScan() ? "" : ", as a user without a uid"));
            } else {
                attached.release(move.stored());
            }
        }
    }

    @Override
    public synchronized void unknown(String path, PosixException cause) {
        fail("skipped " + shown(path) + ", because the search for its former directory failed: " + cause.getMessage());
    }

    @Override
    public synchronized void blocked(String path, String cause) {
        fail("skipped " + shown(path) + ": " + cause);
    }

    private void fail(String message) {
        hasFailed = true;
        tally.failed(message);
    }

    private String shown(String path) {
        return entries.shown(BytePaths.bytes(path));
    }

    @Override
    public void close() {
        calls.close();
    }
}
