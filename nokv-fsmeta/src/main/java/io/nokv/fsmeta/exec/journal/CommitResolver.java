package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.Bytes;
import io.nokv.base.tree.NameOrderWalk;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Cause;
import io.nokv.fsmeta.api.JournalEntry.Kind;
import io.nokv.fsmeta.api.JournalEntry.Place;
import io.nokv.fsmeta.api.JournalEntry.State;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.exec.journal.HistoricalPaths.Directory;
import io.nokv.fsmeta.exec.read.DentryListing;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.TreeReadAhead;
import io.nokv.fsmeta.exec.support.InodeSet;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.watch.FeedEvent;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of one commit into changes. The result depends only on committed data, so a later leader derives the same sequence.
 *
 * <p>The trash is outside the journal: an entry that moves there is deleted, and one that comes from there is created. The entries below a directory
 * that arrives are reported at the end of the commit, as they are then, and count as outside until that point. Not thread-safe.
 */
final class CommitResolver {
    private static final Place ROOT = new Place(new byte[]{'/'}, List.of());

    private final LoggedCommit commit;
    private final HistoricalPaths paths;
    private final Consumer<JournalEntry> out;
    /** The hashes of the entries whose final attributes a change has reported. Null if the commit has only one event. */
    private final @Nullable InodeSet reported;
    /** The option of the journal when the commit began; null until it is needed. */
    private @Nullable Boolean omitsLinkChanges;

    CommitResolver(LoggedCommit commit, HistoricalPaths paths, Consumer<JournalEntry> out) {
        this.commit = commit;
        this.paths = paths;
        this.out = out;
        this.reported = commit.events.size() == 1 ? null : new InodeSet();
    }

    /** Resolves the next events of the commit. */
    void resolve(List<FeedEvent> events, InodeStates states) {
        for (int i = 0; i < events.size(); i++) {
            FeedEvent e = events.get(i);
            if (e.name() == null) {
                // Any other directory also has an event in its parent.
                if (e.kind() == WatchEvent.Kind.CHANGED && e.inode() == Namespace.ROOT_INODE) {
                    updated(e, ROOT, states);
                }
            } else if (e.kind() == WatchEvent.Kind.RENAMED_FROM) {
                // An exchange frees both names before it takes them.
                renamed(e, isDeparture(events, i - 1) || isDeparture(events, i + 1), states);
            } else if (e.kind() != WatchEvent.Kind.RENAMED_TO) {
                changed(e, states);
            }
        }
    }

    private static boolean isDeparture(List<FeedEvent> events, int index) {
        return index >= 0 && index < events.size() && events.get(index).kind() == WatchEvent.Kind.RENAMED_FROM;
    }

    private void changed(FeedEvent e, InodeStates states) {
        if (e.kind() == WatchEvent.Kind.CREATED && Inodes.mayBeDirectory(e.inode())) {
            paths.created(e.inode(), e.directory(), e.name());
        }
        Directory in = paths.of(e.directory(), commit);
        if (e.kind() == WatchEvent.Kind.REMOVED) {
            paths.arrived.remove(e.inode());
        }
        if (!in.isLive()) {
            return;
        }
        Place place = in.placeOf(e.name());
        switch (e.kind()) {
            case CREATED, LINKED -> {
                isFirstReport(e.inode(), e.directory(), e.name());
                emit(Kind.CREATE, e.kind() == WatchEvent.Kind.LINKED ? Cause.LINK : Cause.NONE, e.inode(), place, null,
                        null, states.after(e.inode(), commit), Map.of());
            }
            case REMOVED ->
                emit(Kind.DELETE, Cause.NONE, e.inode(), place, null, states.before(e.inode(), commit), null,
                        Map.of());
            default -> updated(e, place, states);
        }
    }

    private void updated(FeedEvent e, Place place, InodeStates states) {
        if (isFirstReport(e.inode(), e.directory(), e.name())) {
            State before = states.before(e.inode(), commit);
            State after = before == null ? null : states.after(e.inode(), commit);
            if (before != null && after != null && isRecorded(before, after)) {
                emit(Kind.UPDATE, Cause.NONE, e.inode(), place, null, before, after, Map.of());
            }
        }
    }

    /**
     * Returns whether an update is recorded at a name. A source such as a tree of rotated backups changes the links of its files all the time, so such a
     * change of a scanned file is recorded at only one of its names.
     */
    private boolean isRecorded(State before, State after) {
        Attributes a = before.attributes();
        Attributes b = after.attributes();
        if (differBeyondLinks(before, after)) {
            return true;
        } else if (a.ctimeNs() == b.ctimeNs() && a.linkCount() == b.linkCount()) {
            return false;
        } else if (a.isDirectory() || Math.max(a.linkCount(), b.linkCount()) == 1) {
            return true;
        }
        return !omitsLinkChanges() && (b.facts().source() == 0 || isFirstReport(b.inode(), 0, null));
    }

    private boolean omitsLinkChanges() {
        if (omitsLinkChanges == null) {
            byte[] row = commit.before().view.get(JournalKeys.settings(commit.before().mount));
            omitsLinkChanges = row != null && JournalSettings.decode(row).omitsLinkChanges();
        }
        return omitsLinkChanges;
    }

    private static boolean differBeyondLinks(State before, State after) {
        Attributes a = before.attributes();
        Attributes b = after.attributes();
        return a.mtimeNs() != b.mtimeNs() || a.atimeNs() != b.atimeNs()
                || a.size() != b.size() || a.mode() != b.mode() || a.uid() != b.uid() || a.gid() != b.gid()
                || before.xattrs() == null || !before.xattrs().equals(after.xattrs())
                || !List.of(before.location(), before.versionId(), before.etag(), before.checksum())
                        .equals(List.of(after.location(), after.versionId(), after.etag(), after.checksum()));
    }

    private boolean isFirstReport(long inode, long directory, @Nullable FileName name) {
        if (reported == null) {
            return true;
        }
        long hash = mix(mix(inode) + directory);
        for (byte b : name == null ? Bytes.EMPTY : name.bytes()) {
            hash = mix(hash + b);
        }
        return reported.add(hash | 1);
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 31)) * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 29);
    }

    private void renamed(FeedEvent e, boolean isExchange, InodeStates states) {
        long inode = e.inode();
        Directory from = paths.of(e.directory(), commit);
        Directory to = paths.of(e.otherDirectory(), commit);
        Cause arrival = null;
        if (from.isLive() && to.isLive()) {
            emit(Kind.RENAME, isExchange ? Cause.EXCHANGE : Cause.NONE, inode, to.placeOf(e.otherName()),
                    from.placeOf(e.name()), states.before(inode, commit), states.after(inode, commit), Map.of());
        } else if (from.isLive()) {
            byte[] inTrash = to.root() == Inodes.TRASH ? to.placeOf(e.otherName()).path() : null;
            emit(Kind.DELETE, to.root() == Namespace.ROOT_INODE ? Cause.RESTORE : Cause.TRASH, inode,
                    from.placeOf(e.name()), null, states.before(inode, commit), null,
                    inTrash == null ? Map.of() : Map.of("trash_path", NameEscapes.escape(inTrash)));
        } else if (to.isLive()) {
            arrival = isPartialClone(e.directory()) ? Cause.CLONE : Cause.RESTORE;
            isFirstReport(inode, e.otherDirectory(), e.otherName());
            emit(Kind.CREATE, arrival, inode, to.placeOf(e.otherName()), null, null, states.after(inode, commit),
                    Map.of());
        }
        if (Inodes.mayBeDirectory(inode)) {
            if (arrival != null) {
                paths.arrived.put(inode, arrival);
            } else if (!to.isLive()) {
                paths.arrived.remove(inode);
            }
            paths.moved(inode, e.otherDirectory(), e.otherName());
        }
    }

    private boolean isPartialClone(long directory) {
        HistoricalPaths.Link link = Inodes.isRoot(directory) ? null : paths.linkOf(directory, commit);
        return link != null && link.parent() == Inodes.TRASH
                && link.name().toString().startsWith(Reclaimer.CLONE_PREFIX);
    }

    /** Reports the entries of the trees that have arrived, and the changed settings. */
    void finish() {
        paths.arrived.forEach((directory, cause) -> {
            if (paths.of(paths.linkOf(directory, commit).parent(), commit).isLive()) {
                createdBelow(directory, cause);
            }
        });
        paths.endCommit();
        commit.mark.settings().forEach(key -> new SettingsResolver(commit, out).resolve(key));
    }

    private void createdBelow(long top, Cause cause) {
        NamespaceReads reads = TreeReadAhead.of(commit.after(), 0);
        NameOrderWalk<DentryListing> walk = new NameOrderWalk<>(reads.mountName, DentryListing.whole(() -> reads, top),
                0);
        for (DentryListing at = walk.nextEntry(); at != null; at = walk.nextEntry()) {
            NamespaceReads.Found entry = at.dentry();
            if (entry.isDirectory()) {
                paths.created(entry.inode(), entry.parent(), entry.name());
            }
            emit(Kind.CREATE, cause, entry.inode(), paths.of(entry.parent(), commit).placeOf(entry.name()), null, null,
                    InodeStates.of(reads, entry), Map.of());
        }
    }

    private void emit(Kind kind, Cause cause, long inode, Place place, @Nullable Place oldPlace, @Nullable State before,
            @Nullable State after, Map<String, String> details) {
        out.accept(new JournalEntry(0, commit.version, kind, cause, commit.mark.user(), inode, place, oldPlace, before,
                after, details));
    }
}
