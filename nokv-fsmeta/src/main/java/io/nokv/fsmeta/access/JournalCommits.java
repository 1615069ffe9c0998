package io.nokv.fsmeta.access;

import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.exec.support.InodeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A reader of the {@link CommitMoves} of one journal. It is fastest for ascending versions. Not thread-safe. */
final class JournalCommits implements AutoCloseable {
    /** A commit with more changes is cached, because many pages and claims would each read all of it. */
    private static final int MAX_UNCACHED_CHANGES = 256;
    /** A cursor seeks instead of passing over more changes than this. */
    private static final int MAX_SKIPPED_CHANGES = 256;

    /** The moves of large commits, shared by all users of a server. Thread-safe. */
    static final class Cache {
        private record Key(String mount, long version) {}

        private final BoundedCache<Key, CommitMoves> commits = new BoundedCache<>(CommitMoves.MAX_BYTES * 3 / 2,
                (_, moves) -> moves.bytes());
    }

    private final JournalView journals;
    private final String mount;
    private final long lastVersion;
    private final Runnable tick;
    private final Cache cache;
    /** The first pass finds the inodes with several changes, so that the second one stores only the moves that matter. */
    private final Cursor firstPass = new Cursor();
    private final Cursor secondPass = new Cursor();
    private long version;
    private @Nullable CommitMoves current;

    /** @param lastVersion the highest version that the caller requests */
    JournalCommits(JournalView journals, String mount, long lastVersion, Runnable tick, Cache cache) {
        this.journals = journals;
        this.mount = mount;
        this.lastVersion = lastVersion;
        this.tick = tick;
        this.cache = cache;
    }

    Runnable tick() {
        return tick;
    }

    CommitMoves at(long commit) {
        if (current == null || version != commit) {
            CommitMoves cached = cache.commits.get(new Cache.Key(mount, commit));
            current = cached != null ? cached : read(commit);
            version = commit;
        }
        return current;
    }

    private CommitMoves read(long commit) {
        InodeSet changed = new InodeSet();
        InodeSet relevant = new InodeSet();
        Extent extent = firstPass.read(commit, change -> {
            if (change.kind().isOfFiles() && (!changed.add(change.inode()) || CommitMoves.movesTree(change))) {
                relevant.add(change.inode());
            }
        });
        CommitMoves moves = new CommitMoves(extent.hasStart, extent.hasEnd);
        if (extent.changes > 1 && !relevant.isEmpty()) {
            CommitMoves found = moves;
            Extent again = secondPass.read(commit, change -> {
                if (change.kind().isOfFiles() && relevant.contains(change.inode())) {
                    found.add(change);
                }
            });
            // The journal may have been trimmed between the passes.
            moves = again.changes == extent.changes ? found : new CommitMoves(false, false);
        }
        if (extent.changes > MAX_UNCACHED_CHANGES) {
            cache.commits.put(new Cache.Key(mount, commit), moves);
        }
        return moves;
    }

    @Override
    public void close() {
        firstPass.close();
        secondPass.close();
    }

    /** The stored part of a commit. Retention can delete its first changes, and a gap can take the place of its last ones. */
    private record Extent(long changes, boolean hasStart, boolean hasEnd) {}

    private final class Cursor {
        private @Nullable Rows<JournalEntry> rows;
        private @Nullable JournalEntry next;
        /** The version of the last change that the cursor has passed, or 0. */
        private long passed;
        /** Whether the journal had every change from the cursor's start on. */
        private boolean isComplete;

        Extent read(long commit, Consumer<JournalEntry> action) {
            skipBefore(commit, MAX_SKIPPED_CHANGES);
            if (next == null || next.version() != commit || passed >= commit) {
                seek(commit);
                skipBefore(commit, Long.MAX_VALUE);
            }
            // Only the first change of a commit can have the version as its id.
            boolean hasStart = isComplete || passed != 0 || (next != null && next.id() == commit);
            long changes = 0;
            while (next != null && next.version() == commit) {
                action.accept(next);
                changes++;
                step();
            }
            boolean hasEnd = isComplete || (next != null && !isGapIn(next, commit));
            return new Extent(changes, changes > 0 && hasStart, changes > 0 && hasEnd);
        }

        private static boolean isGapIn(JournalEntry change, long commit) {
            return change.kind() == JournalEntry.Kind.GAP
                    && Long.parseLong(change.details().getOrDefault("after_version", "0")) < commit;
        }

        private void skipBefore(long commit, long limit) {
            for (long left = limit; left > 0 && next != null && next.version() < commit; left--) {
                step();
            }
        }

        private void step() {
            passed = next == null ? 0 : next.version();
            next = rows == null ? null : rows.next();
        }

        private void seek(long commit) {
            close();
            try {
                rows = journals.scan(mount,
                        new JournalQuery(0, Long.MAX_VALUE, commit - 1, lastVersion, null, null, true), tick);
                isComplete = true;
            } catch (NamespaceException e) {
                if (e.reason() != Reason.WATCH_EXPIRED) {
                    throw e;
                }
                rows = journals.scan(mount,
                        new JournalQuery(0, Long.MAX_VALUE, commit - 1, Long.MAX_VALUE, null, null, false), tick);
                isComplete = false;
            }
            step();
        }

        void close() {
            if (rows != null) {
                rows.close();
            }
            rows = null;
            next = null;
        }
    }
}
