package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;

import io.nokv.base.port.Entropy;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.SpreadStore;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;

/** One of several clients that work on a few names in a few directories: how it picks its arguments, and records its calls. */
final class ModelClient {
    static final int CLIENTS = 6;
    private static final int KNOWN = 7;

    /** What the clients of one run share. */
    static final class Shared {
        final NamespaceUnderTest fs;
        /** The executor that leads the mounts' sessions and background work. */
        volatile NamespaceExecutor namespace;
        /** False while the leader is being replaced. */
        volatile boolean hasLeader = true;
        /** False if the leader changes in this run, which resets the TTLs of sessions. */
        volatile boolean passesTime = true;
        final CommitRecorder recorder;
        final ModelHistory history;
        /** How calls ended: "Rename done", "Rename FENCED". */
        final Set<String> seen;
        /** Held exclusively for a call that is to run alone. */
        final ReadWriteLock turns = new ReentrantReadWriteLock(true);
        final List<Long> directories = new CopyOnWriteArrayList<>();
        final List<Long> files = new CopyOnWriteArrayList<>();
        final List<Long> sessions = new CopyOnWriteArrayList<>();
        final List<Mutation.Open> opened = new CopyOnWriteArrayList<>();
        final List<SubtreeAuthority> authorities = new CopyOnWriteArrayList<>();
        final List<SnapshotInfo> snapshots = new CopyOnWriteArrayList<>();
        final ManualClock clock;
        /** A mount that the model does not have. */
        volatile String beside = "beside";

        Shared(NamespaceUnderTest fs, Set<String> seen) {
            this.fs = fs;
            this.namespace = fs.node(0);
            namespace.registerMount(beside);
            this.clock = fs.clock;
            this.recorder = (CommitRecorder) fs.runner;
            this.history = new ModelHistory(fs.node(2), recorder);
            this.seen = seen;
        }
    }

    /** Ends a call whose server was killed. The call is not in the history, so it must have changed nothing. */
    static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final Shared shared;
    volatile NamespaceExecutor namespace;
    /** Whether the client's server is about to be killed. */
    boolean isDoomed;
    final ModelHistory history;
    final int number;
    private final Entropy random;

    ModelClient(Shared shared, int number, Entropy random) {
        this.shared = shared;
        this.namespace = shared.fs.node(number);
        this.history = shared.history;
        this.number = number;
        this.random = random;
    }

    /** Splits or merges the first mount at a directory, if it has several executors. The first node keeps group 0 of every mount. */
    void moveBoundary() {
        SpreadStore spread = shared.fs.spread;
        byte[] start = Keys.groupPrefix(1, Inodes.group(directory()));
        if (spread != null && oneIn(3)) {
            spread.merge(start);
        } else if (spread != null) {
            spread.split(Keys.mountPrefix(2), 0);
            spread.split(start, dice(3));
        }
    }

    int dice(int bound) {
        return random.nextInt(bound);
    }

    boolean oneIn(int times) {
        return dice(times) == 0;
    }

    <T> T any(List<T> known, T otherwise) {
        List<T> now = List.copyOf(known);
        return now.isEmpty() ? otherwise : now.get(dice(now.size()));
    }

    static <T> void learn(List<T> known, T next, int most) {
        synchronized (known) {
            if (!known.contains(next)) {
                known.add(next);
            }
            if (known.size() > most) {
                known.removeFirst();
            }
        }
    }

    void learn(Entry entry) {
        if (entry.inode() != ROOT) {
            learn(entry.attributes().isDirectory() ? shared.directories : shared.files, entry.inode(), KNOWN);
        }
    }

    long directory() {
        return oneIn(4) ? ROOT : oneIn(40) ? file() : any(shared.directories, ROOT);
    }

    /** Until a file is known, returns a number that no run allocates. The model cannot know the numbers that a rejected transaction used. */
    long file() {
        return any(shared.files, ROOT + 1_000_000);
    }

    long inode() {
        return oneIn(2) ? directory() : file();
    }

    /** "n-" sorts between "n" and "n/" as a key. */
    FileName name() {
        return oneIn(12) ? copyName(dice(CLIENTS)) : FileName.of(any(List.of("n", "n-", "o"), null));
    }

    /** Two clients never make the same copy at once. */
    static FileName copyName(int client) {
        return FileName.of("copy" + client);
    }

    long session() {
        return any(shared.sessions, 5L);
    }

    /** Of an authority that is or was, or 0. */
    long era() {
        SubtreeAuthority known = any(shared.authorities, null);
        return known == null || oneIn(2) ? 0 : known.era();
    }

    Identity identity() {
        return oneIn(3) ? new Identity(1 + dice(2), 1 + dice(2), Set.of(), oneIn(4) ? 022 : 0) : null;
    }

    /**
     * Makes a call and adds it to the history; its answer is the {@link Reason} when it is refused. The caller then says what it claims.
     */
    ModelHistory.Call call(String kind, Object arguments, CallContext context, Supplier<Object> action) {
        ModelHistory.Call call = new ModelHistory.Call(kind + " " + arguments + " " + context);
        shared.recorder.call.set(call);
        if (context.asyncLeader() != 0) {
            shared.recorder.asynchronous.put(context, call);
        }
        call.from = shared.recorder.readVersion();
        try {
            call.answer = context.call(action);
        } catch (NamespaceException e) {
            if (isDoomed && (e.reason() == Reason.OVERLOADED || e.reason() == Reason.UNKNOWN_OUTCOME)) {
                throw new Killed();
            }
            call.answer = e.reason();
            call.message = e.getMessage();
        } finally {
            shared.recorder.call.remove();
        }
        call.to = context.asyncLeader() == 0 ? shared.recorder.readVersion() : shared.recorder.ordered().version();
        shared.seen.add(kind + " " + (call.answer instanceof Reason reason ? reason : "done"));
        history.add(call);
        return call;
    }

    /** The answer, or the {@link Reason}, must be that of the model. */
    ModelHistory.Call read(String kind, Object arguments, Identity who, Supplier<Object> action,
            Function<ModelState, Object> model) {
        ModelHistory.Call call = call(kind, arguments, CallContext.of(who), action);
        call.witness = state -> Objects.equals(call.answer, model.apply(state));
        return call;
    }
}
