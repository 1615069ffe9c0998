package io.nokv.fsmeta.access;

import io.nokv.base.codec.Bytes;
import io.nokv.base.memory.BoundedCache;
import io.nokv.fsmeta.api.FailedAttempts;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Place;
import io.nokv.fsmeta.api.JournalEntry.State;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SetAsideChange;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.exec.read.Permissions;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The journals as one user may read them. A path is visible if it was below a directory that is granted now. A user with a uid must also be able to
 * list each directory on it now, or from the change on if it was removed.
 * A state is visible if the entry was also visible at that end of the transaction. Safe for one thread at a time.
 */
final class GuardedJournalView implements JournalView {
    private static final String HIDDEN_ERROR = "the error is hidden, because another user's worker reported it";
    private static final long MAX_LISTABLE_BYTES = 5 << 20;

    private final JournalView all;
    private final Rights rights;
    private final ClosedFiles closed;
    /** Returns the part of a mount that the user may see, or null for the whole mount. */
    private final Function<String, @Nullable SubtreeView> parts;
    private final Map<Map.Entry<String, Long>, byte[]> grantedPrefixes = new HashMap<>();
    private final Map<Map.Entry<String, Long>, LongPredicate> grantedAt = new HashMap<>();
    private final Map<ListableHistory.Key, ListableHistory> histories = new HashMap<>();
    private final BoundedCache<Map.Entry<SubtreeView, Long>, Long> listableSince = new BoundedCache<>(
            MAX_LISTABLE_BYTES, (_, _) -> 4L * BoundedCache.LONG_BYTES);

    GuardedJournalView(JournalView all, Rights rights, Function<String, @Nullable SubtreeView> parts) {
        this.all = all;
        this.rights = rights;
        this.closed = rights.closedFiles();
        this.parts = parts;
    }

    @Override
    public @Nullable JournalInfo info(String mount) {
        boolean isWhole = parts.apply(mount) == null;
        JournalInfo info = all.info(mount);
        return info == null || isWhole
                ? info
                : new JournalInfo(mount, info.retentionMillis(), info.maxBytes(), 0, 0, info.completeAfter(),
                        info.omitsLinkChanges());
    }

    @Override
    public Rows<JournalEntry> scan(String mount, JournalQuery query, Runnable tick) {
        rights.requireRead(mount);
        Rows<JournalEntry> rows = all.scan(mount, query, tick);
        JournalCommits commits = new JournalCommits(all, mount, query.lastVersion(), tick, rights.largeCommits());
        return new Rows<>() {
            @Override
            public @Nullable JournalEntry next() {
                for (JournalEntry change = rows.next(); change != null; change = rows.next()) {
                    JournalEntry shown = shown(mount, parts.apply(mount), change, commits);
                    // The query may have matched a hidden path.
                    if (shown != null && query.matches(shown)) {
                        return shown;
                    }
                }
                return null;
            }

            @Override
            public void close() {
                rows.close();
                commits.close();
            }
        };
    }

    /** Returns claimed changes as the user may see them. A hidden one keeps its id, because the user must be able to finish it. */
    List<JournalEntry> masked(String mount, List<JournalEntry> changes) {
        SubtreeView part = parts.apply(mount);
        long last = changes.stream().mapToLong(JournalEntry::version).max().orElse(0);
        try (JournalCommits commits = new JournalCommits(all, mount, last, () -> {}, rights.largeCommits())) {
            return changes.stream().map(change -> Objects.requireNonNullElseGet(shown(mount, part, change, commits),
                    () -> new JournalEntry(change.id(), change.version(), change.kind(), JournalEntry.Cause.NONE, "", 0,
                            null, null, null, null, Map.of()).asClaimed(change.attempts(), change.requeued())))
                    .toList();
        }
    }

    private @Nullable JournalEntry shown(String mount, @Nullable SubtreeView part, JournalEntry change,
            JournalCommits commits) {
        JournalEntry e = visible(part, change, commits);
        return e == null || (!isPrivate(mount, e.before()) && !isPrivate(mount, e.after()))
                ? e
                : new JournalEntry(e.id(), e.version(), e.kind(), e.cause(), e.user(), e.inode(), e.place(),
                        e.oldPlace(),
                        withoutContent(e.before()), withoutContent(e.after()), e.details(), e.principal(), null,
                        e.treeBytes(), e.attempts(), e.requeued());
    }

    private boolean isPrivate(String mount, @Nullable State state) {
        return state != null && rights.isExcludedFrom(mount, state.attributes(), closed);
    }

    private static @Nullable State withoutContent(@Nullable State state) {
        return state == null ? null : new State(state.attributes(), state.xattrs(), "", "", "", "");
    }

    private @Nullable JournalEntry visible(@Nullable SubtreeView part, JournalEntry e, JournalCommits commits) {
        if (!e.kind().isOfFiles()) {
            boolean isVisible = switch (e.kind()) {
                case GAP -> true;
                case SET_QUOTA, DROP_QUOTA, CREATE_SNAPSHOT, DROP_SNAPSHOT -> part == null;
                default -> rights.isUnrestricted();
            };
            return isVisible ? e : null;
        }
        if (part == null) {
            return e;
        }
        LongPredicate lists = directory -> part.showsWholeTrees()
                || e.version() >= listableSince.get(Map.entry(part, directory),
                        _ -> listableSince(part, directory, commits.tick()));
        Place place = shown(part, lists, e.place(), e.inode());
        Place oldPlace = shown(part, lists, e.oldPlace(), e.inode());
        if (place == null && oldPlace == null) {
            return null;
        }
        CommitMoves moves = commits.at(e.version());
        Place source = e.oldPlace() == null ? place : oldPlace;
        boolean showsBefore = source != null && isVisible(part, lists, moves.directoriesBefore(e, source), e.inode());
        boolean showsAfter = place != null && isVisible(part, lists, moves.directoriesAfter(e, place), e.inode());
        // The delta can depend on hidden names of the inode, and on hidden changes of the same commit.
        boolean showsTree = showsBefore && (part.identity() == null || !Inodes.mayBeDirectory(e.inode()));
        return new JournalEntry(e.id(), e.version(), e.kind(), e.cause(), e.user(), e.inode(),
                withKnownPath(part, lists, place, e), withKnownPath(part, lists, oldPlace, e),
                showsBefore ? shown(part, e.before()) : null, showsAfter ? shown(part, e.after()) : null,
                part.identity() == null ? e.details() : Map.of(), e.principal(), null,
                showsTree ? e.treeBytes() : null, e.attempts(), e.requeued());
    }

    /** Returns the first version whose changes in a directory a user with a uid may see. */
    private long listableSince(SubtreeView part, long directory, Runnable tick) {
        if (part.identity() == null && part.exists(directory)) {
            return part.isPrivate(directory) ? ListableHistory.NEVER : 0;
        }
        // A directory that has moved counts only if it was removed in a visible place. Otherwise its rows would reveal a hidden removal.
        Set<Long> reached = new HashSet<>(Set.of(directory));
        Queue<Long> pending = new ArrayDeque<>(reached);
        for (Long next = pending.poll(); next != null; next = pending.poll()) {
            if (permittedSince(part, next, tick) == ListableHistory.NEVER) {
                return ListableHistory.NEVER;
            }
            List<Long> above = part.lists(next) ? null : history(part, false, tick).movedBelow(next);
            if (above != null && !isVisible(part, each -> !reached.add(each) || pending.add(each), above, next)) {
                return ListableHistory.NEVER;
            }
        }
        return permittedSince(part, directory, tick);
    }

    /** Returns the first version from which a visible or removed directory's own permissions allow listing it. */
    private long permittedSince(SubtreeView part, long directory, Runnable tick) {
        if (part.exists(directory)) {
            if (part.lists(directory) || (part.identity() == null && !part.isPrivate(directory))) {
                return 0;
            }
            return part.isListable(directory) && part.isInTrash(directory)
                    ? history(part, false, tick).listableSince(directory)
                    : ListableHistory.NEVER;
        }
        ListableHistory history = history(part, false, tick);
        if (!history.contains(directory)) {
            // A directory within a tree that has expired from the trash has no deletion of its own.
            history = history(part, true, tick);
        }
        long since = history.contains(directory) ? history.listableSince(directory) : ListableHistory.NEVER;
        // A grant outlives its directory, which keeps its last permissions.
        return part.isGranted(directory) && since != ListableHistory.NEVER ? 0 : since;
    }

    private ListableHistory history(SubtreeView part, boolean recordsAll, Runnable tick) {
        return histories.computeIfAbsent(
                new ListableHistory.Key(part.mount(), part.identity(),
                        part.privacy == null ? Principals.NO_ID : part.privacy.login(), recordsAll),
                key -> rights.listableHistory(key, tick));
    }

    private static @Nullable Place shown(SubtreeView part, LongPredicate lists, @Nullable Place place, long inode) {
        return place != null && isVisible(part, lists, place.directories(), inode) ? place : null;
    }

    /** Hides a path if its granted directory has moved since, unless the user had the grant at the time of the change. */
    private @Nullable Place withKnownPath(SubtreeView part, LongPredicate lists, @Nullable Place place,
            JournalEntry change) {
        byte[] path = place == null ? null : place.path();
        if (place == null || path == null) {
            return place;
        }
        List<Long> granted = new ArrayList<>(place.directories().reversed().stream()
                .takeWhile(lists::test).toList());
        granted.add(change.inode());
        granted.removeIf(directory -> !part.isGranted(directory));
        for (long directory : granted) {
            byte[] prefix = grantedPrefixes.computeIfAbsent(Map.entry(part.mount(), directory),
                    _ -> part.prefixOf(directory));
            long depth = directory == change.inode()
                    ? place.directories().size()
                    : place.directories().indexOf(directory);
            if (IntStream.range(0, prefix.length).filter(i -> prefix[i] == '/').count() == depth + 1
                    && Bytes.startsWith(Bytes.concat(path, new byte[]{'/'}), prefix)) {
                return place;
            }
        }
        boolean wasGranted = granted.stream().anyMatch(
                directory -> grantedAt.computeIfAbsent(Map.entry(part.mount(), directory),
                        _ -> rights.grantedAt(part.mount(), directory)).test(change.version()));
        return wasGranted ? place : new Place(null, place.directories());
    }

    /** @param directories those above the inode, from the root down; null if they are unknown */
    private static boolean isVisible(SubtreeView part, LongPredicate lists, @Nullable List<Long> directories,
            long inode) {
        if (part.isGranted(inode)) {
            return true;
        }
        List<Long> above = directories == null ? List.of() : directories;
        for (int top = above.size() - 1; top >= 0; top--) {
            if (part.isGranted(above.get(top))) {
                return above.subList(top, above.size()).stream().allMatch(lists::test);
            }
        }
        return false;
    }

    /** Hides what a user with a uid may not read of an inode, by its permissions then or now. */
    private @Nullable State shown(SubtreeView part, @Nullable State state) {
        Identity who = rights.identity();
        if (state == null || who == null) {
            return state;
        }
        List<Xattr> xattrs = state.xattrs();
        long inode = state.attributes().inode();
        boolean mayRead = part.mayReadIfPresent(inode) && ListableHistory.permits(who, state, Permissions.READ);
        List<Xattr> visible = xattrs == null ? null : xattrs.stream().filter(xattr -> {
            String name = xattr.name().toString();
            return name.startsWith("user.") ? mayRead : !Permissions.isHidden(who, name);
        }).toList();
        return mayRead
                ? new State(state.attributes(), visible, state.location(), state.versionId(), state.etag(),
                        state.checksum())
                : new State(state.attributes(), visible, "", "", "", "");
    }

    @Override
    public List<JournalConsumer> consumers(String mount) {
        SubtreeView part = parts.apply(mount);
        return all.consumers(mount).stream().filter(consumer -> isVisible(part, consumer))
                .map(consumer -> consumer.withFailures(shown(consumer.failures()))).toList();
    }

    /** An error can quote anything that its reporter could read. */
    private FailedAttempts shown(FailedAttempts failures) {
        return rights.isUnrestricted() || failures.error().isEmpty()
                || failures.error().equals(FailedAttempts.LEASE_EXPIRED)
                || failures.reporterId() == Principals.id(rights.principal())
                        ? failures
                        : new FailedAttempts(failures.count(), HIDDEN_ERROR, Principals.NO_ID);
    }

    @Override
    public Rows<SetAsideChange> setAside(String mount, String consumer) {
        boolean isVisible = definition(mount, consumer) != null;
        Rows<SetAsideChange> rows = all.setAside(mount, consumer);
        JournalCommits commits = new JournalCommits(all, mount, Long.MAX_VALUE, () -> {}, rights.largeCommits());
        return new Rows<>() {
            @Override
            public @Nullable SetAsideChange next() {
                for (SetAsideChange copy = isVisible ? rows.next() : null; copy != null; copy = rows.next()) {
                    JournalEntry change = shown(mount, parts.apply(mount), copy.change(), commits);
                    if (change != null) {
                        return new SetAsideChange(consumer, change, shown(copy.failures()), copy.setAsideAtMillis(),
                                copy.requeued());
                    }
                }
                return null;
            }

            @Override
            public void close() {
                rows.close();
                commits.close();
            }
        };
    }

    @Override
    public @Nullable JournalConsumer definition(String mount, String consumer) {
        SubtreeView part = parts.apply(mount);
        JournalConsumer found = all.definition(mount, consumer);
        return found != null && isVisible(part, found) ? found : null;
    }

    /** The progress of a consumer depends on its whole tree. */
    private boolean isVisible(@Nullable SubtreeView part, JournalConsumer consumer) {
        return consumer.audit()
                ? rights.isUnrestricted()
                : part == null || (part.identity() == null && part.has(consumer.directory())
                        && !part.isPrivate(consumer.directory()));
    }
}
