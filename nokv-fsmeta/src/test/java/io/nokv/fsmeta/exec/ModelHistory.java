package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.api.WatchEvent;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.usage.ReservationRecord;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The calls of concurrent clients, and the check that they are linearizable. The order need not be searched for, since it is that of the
 * commits: each is repeated on a {@link ModelState}, which must admit it and then equal the store at that version. A read or a refusal must
 * be right in one of the states between its call and its answer. Calls are added by many threads; one checks afterwards.
 */
final class ModelHistory {
    /** One call; its client says what it claims before it adds it. */
    static final class Call {
        final String what;
        /** The versions of the store when it was made and when it was answered. */
        long from;
        long to;
        Object answer;
        /** Of a refusal. */
        String message = "";
        /** Of the one commit that it made; 0 when all commits of its thread meanwhile are its own. */
        long version;
        /** Repeats one of its commits; null when it changes nothing. */
        BiConsumer<ModelState, CommitRecorder.Recorded> effect;
        /** Must hold in a state between {@link #from} and {@link #to}; null for no claim. */
        Predicate<ModelState> witness;
        /** Checks the state at {@link #to}; null for no check. */
        Consumer<ModelState> afterwards;

        Call(String what) {
            this.what = what;
        }

        /** Returns whether the server has given up after all its attempts. */
        boolean exhaustedAttempts() {
            return answer == Reason.CONFLICT && message.endsWith(" attempts");
        }

        @Override
        public String toString() {
            return what + " [" + from + ", " + to + "] -> " + answer + " " + message;
        }
    }

    private final LocalNamespace namespace;
    private final CommitRecorder recorder;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final TreeMap<Long, ModelState> states = new TreeMap<>(Map.of(0L, new ModelState()));
    private final long begun;
    /** When the last call began that made or renewed a session, by the monotonic clock. */
    private final Map<Long, Long> heardNanos = new ConcurrentHashMap<>();
    private final long mount;

    /** The mount is still empty. */
    ModelHistory(LocalNamespace namespace, CommitRecorder recorder) {
        this.namespace = namespace;
        this.recorder = recorder;
        this.begun = namespace.readVersion();
        this.mount = recorder.commits().stream().flatMap(commit -> commit.rows().stream())
                .filter(RowKey.MountState.class::isInstance).findFirst().orElseThrow().mount();
    }

    void add(Call call) {
        calls.add(call);
    }

    void heard(long session, long nanos) {
        heardNanos.merge(session, nanos, Math::max);
    }

    /** Whether the time of the session is over, with all its renewals. */
    boolean isDue(long session, long nowNanos) {
        return nowNanos - heardNanos.get(session) >= Session.MIN_TTL_MILLIS * 1_000_000;
    }

    /** Repeats the end of the sessions in {@code commit}, which was made by {@code nanos}. */
    void expire(ModelState state, CommitRecorder.Recorded commit, long nanos) {
        for (RowKey row : commit.rows()) {
            if (row instanceof RowKey.Session(long _, long session)) {
                assertTrue(state.sessions.remove(session), "a session ends twice");
                assertTrue(isDue(session, nanos), "a session ends that was renewed in time");
            }
        }
    }

    /** Returns the version of an inode in the store at {@code at}, or 0 if it does not exist then. */
    long versionOf(long inode, long at) {
        Attributes found = namespace.batchGetAttr(MOUNT, List.of(inode), at).getFirst();
        return found == null ? 0 : found.version();
    }

    /** Known for versions that the check has passed. */
    ModelState at(long version) {
        return states.floorEntry(version).getValue();
    }

    /** The states that a call may have seen, as far as the check has come. */
    List<ModelState> during(Call call) {
        return between(call.from, call.to);
    }

    List<ModelState> between(long from, long to) {
        return List.copyOf(states.subMap(states.floorKey(from), true, to, true).values());
    }

    /** Of the call, those that write a row of a kind. */
    List<CommitRecorder.Recorded> commitsOf(Call call, Class<? extends RowKey> kind) {
        return recorder.commits().stream().filter(commit -> commit.call() == call && commit.writes(kind)).toList();
    }

    void check() {
        for (CommitRecorder.Recorded commit : recorder.commits()) {
            Call call = (Call) commit.call();
            if (commit.version() > begun) {
                try {
                    repeat(commit, call);
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError(e.getMessage() + "\nat " + commit + "\nof " + call, e);
                }
            }
        }
        assertEquals(Map.of(), at(Long.MAX_VALUE).fs.reserved, "a reservation outlives its restore");
        for (Call call : calls) {
            assertTrue(call.version == 0 || states.containsKey(call.version), () -> "no commit of " + call);
            assertTrue(call.witness == null || during(call).stream().anyMatch(call.witness),
                    () -> "no state between call and answer explains " + call);
            if (call.afterwards != null) {
                call.afterwards.accept(at(call.to));
            }
        }
    }

    private void repeat(CommitRecorder.Recorded commit, Call call) {
        ModelState before = states.lastEntry().getValue();
        ModelState state = before.copy();
        if (call == null) {
            background(state, commit);
        } else if (call.effect != null && (call.version == 0 || call.version == commit.version())) {
            assertTrue(call.from <= commit.version() && commit.version() <= call.to, "a commit outside of its call");
            call.effect.accept(state, commit);
        }
        if (commit.writes(RowKey.Reservation.class)) {
            assertTrue(call == null || call.what.startsWith("RestoreSubtree"), "only a restore reserves quota");
            // Allowed: reserved-quota
            state.fs.reserved = reservedAt(commit.version());
        }
        if (call == null || !call.what.startsWith("SetQuota")) {
            // Allowed: trash-entry-above-limit
            long trashEntries = commit.events().stream()
                    .filter(event -> event.kind() == WatchEvent.Kind.CREATED && Inodes.isTrash(event.directory()))
                    .count();
            // Allowed: clone-directory-above-limit
            long temporary = extendsPartialCopy(before, commit, call) ? 1 : 0;
            assertEquals(List.of(), state.exceededSince(before, trashEntries, temporary),
                    "the scopes that exceed their limits");
        }
        states.put(commit.version(), state);
        for (Entry doomed : before.fs.walk(Inodes.RECLAIMED)) {
            List<Long> path = state.pathUp(doomed.inode());
            assertTrue(path.isEmpty() || path.contains(Inodes.RECLAIMED), () -> "was removed for good: " + doomed);
        }
        assertTrue(state.fs.nodes.values().stream().flatMap(node -> node.children.keySet().stream())
                .noneMatch(name -> name.toString().startsWith(".restore-")), "a temporary name is committed");
        compare(state, commit.version());
    }

    /** Returns whether a clone adds entries below its temporary directory in the trash. A restore of a deleted tree runs as a clone. */
    private static boolean extendsPartialCopy(ModelState before, CommitRecorder.Recorded commit, Call call) {
        if (call == null || !(call.what.startsWith("CloneSubtree") || call.what.startsWith("RestoreSubtree"))) {
            return false;
        }
        return commit.events().stream().filter(event -> event.kind() == WatchEvent.Kind.CREATED)
                .flatMap(event -> before.pathUp(event.directory()).stream())
                .flatMap(directory -> before.fs.nodes.get(directory).names.stream())
                .anyMatch(name -> name.parent() == Inodes.TRASH
                        && name.name().toString().startsWith(Reclaimer.CLONE_PREFIX));
    }

    /** Returns the amounts that restores have reserved. They depend on a restore's batches, which the model does not plan. */
    private Map<Long, ModelFs.Used> reservedAt(long version) {
        Map<Long, ModelFs.Used> reserved = new TreeMap<>();
        byte[] prefix = Keys.kindPrefix(mount, Keys.MOUNT_GROUP, RowKind.RESERVATION);
        try (View.Rows rows = recorder.viewAt(version).scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                ReservationRecord.decode(rows.value()).scopes().forEach((scope, amount) -> reserved.merge(scope,
                        new ModelFs.Used(amount.bytes(), amount.inodes()), ModelFs.Used::plus));
            }
        }
        return reserved;
    }

    /** Sessions expire, the files of ended ones are closed, and what was removed for good goes. */
    private void background(ModelState state, CommitRecorder.Recorded commit) {
        if (commit.rows().stream().noneMatch(row -> row.mount() == mount)) {
            return;
        }
        expire(state, commit, Long.MAX_VALUE);
        for (RowKey row : commit.rows()) {
            if (row instanceof RowKey.OpenFile open) {
                assertFalse(state.sessions.contains(open.session()), "a file of a live session is closed");
                force(state, new Mutation.Close(MOUNT, open.inode(), open.session()), 0);
            }
        }
        reclaim(state, commit, Inodes.RECLAIMED);
    }

    /** Repeats a commit that deletes entries below {@code root} and reports none of them. */
    static void reclaim(ModelState state, CommitRecorder.Recorded commit, long root) {
        Set<String> gone = commit.rows().stream().filter(RowKey.Dentry.class::isInstance).map(RowKey.Dentry.class::cast)
                .map(row -> row.parent() + "/" + row.name()).collect(Collectors.toSet());
        reclaim(state, root, gone);
    }

    private static void reclaim(ModelState state, long directory, Set<String> gone) {
        for (Entry entry : state.fs.list(directory)) {
            boolean isDirectory = entry.attributes().isDirectory();
            if (isDirectory) {
                reclaim(state, entry.inode(), gone);
            }
            if (gone.contains(directory + "/" + entry.name())) {
                force(state, isDirectory
                        ? new Mutation.RemoveDir(MOUNT, directory, entry.name())
                        : new Mutation.Unlink(MOUNT, directory, entry.name()), 0);
            }
        }
    }

    private static void force(ModelState state, Mutation mutation, long number) {
        assertNull(state.apply(null, mutation, number, ModelState.Rules.NONE).refused(), mutation::toString);
    }

    /** Repeats a step of a copy or a restoration from what it tells watchers: every change in it must be possible, and within its fence. */
    void follow(ModelState state, CommitRecorder.Recorded commit, long era) {
        for (FeedEvent event : commit.events()) {
            Mutation mutation = mutationOf(event, commit.version());
            if (mutation != null) {
                assertFalse(state.isFenced(mutation, era), () -> "past a fence: " + mutation);
                force(state, mutation, event.inode());
            }
        }
        commit.events().stream().map(FeedEvent::inode).distinct().filter(state.fs.nodes::containsKey)
                .forEach(inode -> adopt(state, inode, commit.version()));
    }

    /** Repeats a removal; the name of its place in the trash is the namespace's choice. */
    void removeSubtree(ModelState state, Mutation.RemoveSubtree removal, CommitRecorder.Recorded commit) {
        assertNull(state.fs.lookupRefusal(removal.parent(), removal.name()));
        long inode = state.fs.nodes.get(removal.parent()).children.get(removal.name());
        for (FeedEvent event : commit.events()) {
            if (event.kind() == WatchEvent.Kind.CREATED && Inodes.isTrash(event.directory())) {
                force(state, mutationOf(event, commit.version()), event.inode());
                adopt(state, event.inode(), commit.version());
            } else if (event.kind() == WatchEvent.Kind.RENAMED_TO && event.inode() == inode) {
                assertFalse(state.pathUp(event.directory()).contains(ROOT), "removed into the tree");
                force(state, new Mutation.Rename(MOUNT, removal.parent(), removal.name(), MOUNT, event.directory(),
                        event.name(), Mutation.RenameMode.NO_REPLACE), 0);
                return;
            }
        }
        throw new AssertionError("watchers are not told of " + removal);
    }

    /** Null for an event that changes no name. */
    private Mutation mutationOf(FeedEvent e, long version) {
        return switch (e.kind()) {
            case CREATED -> new Mutation.Create(MOUNT, e.directory(), e.name(), new NewInode(
                    namespace.getAttr(MOUNT, e.inode(), version).type(), 0, 0, 0, 0, 0, null, null));
            case LINKED -> new Mutation.Link(MOUNT, e.inode(), e.directory(), e.name());
            case RENAMED_TO -> new Mutation.Rename(MOUNT, e.otherDirectory(), e.otherName(), MOUNT, e.directory(),
                    e.name(), Mutation.RenameMode.NO_REPLACE);
            case REMOVED -> e.name() == null
                    ? null
                    : Inodes.mayBeDirectory(e.inode())
                            ? new Mutation.RemoveDir(MOUNT, e.directory(), e.name())
                            : new Mutation.Unlink(MOUNT, e.directory(), e.name());
            case CHANGED, RENAMED_FROM, LABELED -> null;
        };
    }

    private void adopt(ModelState state, long inode, long version) {
        Attributes a = namespace.getAttr(MOUNT, inode, version);
        force(state, new Mutation.SetAttr(MOUNT, inode, a.mode(), a.uid(), a.gid(), a.size(), null, null, null), 0);
        Map<XattrName, Xattr> xattrs = state.fs.nodes.get(inode).xattrs;
        xattrs.clear();
        namespace.listXattrs(MOUNT, inode, version).forEach(xattr -> xattrs.put(xattr.name(), xattr));
    }

    private void compare(ModelState state, long version) {
        try (NamespaceView view = namespace.view(version)) {
            for (long root : List.of(ROOT, Inodes.TRASH, Inodes.RECLAIMED)) {
                boolean exists = view.batchGetAttr(MOUNT, List.of(root)).getFirst() != null;
                List<NamespaceView.TreeEntry> found = exists ? all(view.walk(MOUNT, root, 0)) : List.of();
                assertIterableEquals(state.fs.walk(root).stream().map(ModelState::text).toList(),
                        found.stream().map(at -> ModelState.text(at.entry())).toList());
            }
            assertEquals(state.fs.xattrs(), all(view.scanXattrs(MOUNT, 0, 0)));
            assertEquals(state.du(ROOT), view.du(MOUNT, ROOT, () -> {}));
            assertEquals(List.copyOf(state.authorities.values()), view.authorities(MOUNT));
            assertEquals(state.fs.open.list(),
                    view.openFiles(MOUNT).stream().map(open -> open.inode() + " " + open.session()).toList());
            assertEquals(state.locks.values().stream().flatMap(List::stream).toList(), view.locks(MOUNT));
        }
    }

    static <T> List<T> all(Rows<T> rows) {
        List<T> out = new ArrayList<>();
        try (rows) {
            for (T row = rows.next(); row != null; row = rows.next()) {
                out.add(row);
            }
        }
        return out;
    }

    /** What a watch of {@code directory} from {@code cursor} on has to tell. After {@link #check}. */
    List<WatchEvent> events(long directory, boolean recursive, long cursor) {
        List<WatchEvent> events = new ArrayList<>();
        for (CommitRecorder.Recorded commit : recorder.commits()) {
            long at = commit.version() - commit.events().size();
            for (FeedEvent e : commit.events()) {
                List<Long> path = at(commit.version()).pathUp(e.directory());
                path = path.isEmpty() ? at(commit.version() - 1).pathUp(e.directory()) : path;
                if (++at > cursor && e.mount() == mount
                        && (recursive ? path.contains(directory) : e.directory() == directory)) {
                    events.add(new WatchEvent(at, commit.version(), e.kind(), MOUNT, e.directory(), e.name(), e.inode(),
                            e.otherDirectory(), e.otherName()));
                } else if (at > cursor && e.mount() == mount && removesAncestor(commit, e, directory)) {
                    events.add(new WatchEvent(at, commit.version(), WatchEvent.Kind.CHANGED, MOUNT, directory, null,
                            directory, 0, null));
                }
            }
        }
        return events;
    }

    /** Returns whether the event takes {@code directory} from the mount to the trash, and the commit has no event of the directory itself. */
    private boolean removesAncestor(CommitRecorder.Recorded commit, FeedEvent event, long directory) {
        List<Long> path = at(commit.version()).pathUp(directory);
        return event.kind() == WatchEvent.Kind.RENAMED_TO && path.contains(event.inode())
                && commit.events().stream()
                        .anyMatch(e -> e.kind() == WatchEvent.Kind.CREATED && e.inode() == event.directory()
                                && Inodes.isTrash(e.directory()))
                && !at(commit.version() - 1).pathUp(event.otherDirectory()).contains(Inodes.TRASH)
                && commit.events().stream().noneMatch(
                        e -> e.kind() == WatchEvent.Kind.CHANGED && e.name() == null && e.directory() == directory);
    }
}
