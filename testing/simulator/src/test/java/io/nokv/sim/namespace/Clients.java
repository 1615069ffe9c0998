package io.nokv.sim.namespace;

import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.Mutation.XattrMode;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.sim.check.History;
import io.nokv.sim.check.NamespaceAnswer;
import io.nokv.sim.check.NamespaceCall;
import io.nokv.sim.check.Operation;
import io.nokv.sim.world.SimEntropy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Clients of one mount: each makes random calls on a few names in a few directories, so that they get in each other's
 * way, and writes down what it was told. The memory of a client outlives the database: after a crash it asks again with
 * the same request id, or gives up and never learns what happened.
 */
public final class Clients {
    public static final String MOUNT = "m";
    private static final Set<Reason> FAILURES = EnumSet.of(Reason.READ_ONLY, Reason.IO_ERROR, Reason.NO_SPACE,
            Reason.CLOSED, Reason.CONFLICT, Reason.TIMEOUT, Reason.OVERLOADED);
    private static final int NAMES = 5;
    private static final int MOST_DIRECTORIES = 8;
    private static final int MOST_FILES = 12;
    private static final int LARGE = 25;
    /** Names of trees that nobody works in, so that it is all the same when they go. */
    private static final String FORGOTTEN = "p";

    /** How one call is made. */
    public interface Asker {
        /** Null when the outcome is unknown. */
        NamespaceAnswer ask(NamespaceCall call, RequestId id);
    }

    /** A call that was made and not answered. */
    private record Pending(int operation, NamespaceCall call, RequestId id) {}

    private final SimEntropy random;
    private final History<NamespaceCall, NamespaceAnswer> history = new History<>();
    private final TreeSet<Long> directories = new TreeSet<>(List.of(Namespace.ROOT_INODE));
    private final TreeSet<Long> files = new TreeSet<>();
    private final Pending[] pending;
    /** Operations whose outcome a client was told to be unknown: they may take effect as long as the process lives. */
    private final List<Integer> unsettled = new ArrayList<>();
    private final int[] done;
    /** Whether these clients mostly make and move directories. */
    private final boolean movers;
    /** Whether removed trees go some time, and not for good only when the mount does. */
    private final boolean reclaims;

    public Clients(SimEntropy random, int count, ExecutorOptions options) {
        this.random = random;
        this.reclaims = options.trashMillis() != Long.MAX_VALUE;
        this.pending = new Pending[count];
        this.done = new int[count];
        this.movers = random.nextInt(3) == 0;
    }

    public int count() {
        return pending.length;
    }

    /** Returns the directories that the clients work in; some may have been removed. */
    public List<Long> directories() {
        return List.copyOf(directories);
    }

    /** How often each kind of call ended in each way. */
    public TreeMap<String, Integer> tally() {
        TreeMap<String, Integer> tally = new TreeMap<>();
        for (Operation<NamespaceCall, NamespaceAnswer> o : operations()) {
            String what = o.call() instanceof NamespaceCall.Change change
                    ? change.mutation().getClass().getSimpleName()
                    : o.call().getClass().getSimpleName();
            String end = switch (o.result()) {
                case null -> "unknown";
                case NamespaceAnswer.Refused refused -> refused.reason().name();
                case NamespaceAnswer.Changed _,NamespaceAnswer.Transacted _,NamespaceAnswer.Found _,NamespaceAnswer.Attributed _,NamespaceAnswer.Listed _,NamespaceAnswer.Xattrs _,NamespaceAnswer.Tree _ ->
                    "done";
            };
            tally.merge(what + " " + end, 1, Integer::sum);
        }
        return tally;
    }

    public List<Operation<NamespaceCall, NamespaceAnswer>> operations() {
        return history.operations();
    }

    /** The database died: some clients give up on what they were waiting for, the others will ask again. */
    void databaseDied(double giveUp) {
        unsettled.forEach(history::lost);
        unsettled.clear();
        for (int client = 0; client < pending.length; client++) {
            Pending call = pending[client];
            if (call != null && (call.id == null || random.chance(giveUp))) {
                history.lost(call.operation);
                pending[client] = null;
            }
        }
    }

    /** Whether every client has made {@code calls} calls and heard of all it still waits for. */
    boolean finished(int calls) {
        for (int client = 0; client < pending.length; client++) {
            if (done[client] < calls || pending[client] != null) {
                return false;
            }
        }
        return true;
    }

    /** Client {@code client}, until it has made {@code calls} calls in all its lives. */
    void run(int client, Asker asker, int calls) {
        if (pending[client] != null) {
            answer(client, asker, pending[client], true);
        }
        while (done[client] < calls) {
            NamespaceCall call = anyCall();
            RequestId id = anyId(call);
            done[client]++;
            pending[client] = new Pending(history.invoke(client, call), call, id);
            answer(client, asker, pending[client], false);
        }
    }

    /** Reads the whole tree as one more operation. */
    public void readTree(LocalNamespace namespace) {
        NamespaceCall call = new NamespaceCall.ReadTree();
        history.returned(history.invoke(pending.length, call), ask(namespace, call, null));
    }

    public static boolean changes(NamespaceCall call) {
        return call instanceof NamespaceCall.Change || call instanceof NamespaceCall.Transact;
    }

    private void answer(int client, Asker asker, Pending call, boolean again) {
        pending[client] = null;
        if (!answered(call, asker.ask(call.call, call.id), again)) {
            unsettled.add(call.operation);
        }
    }

    /** Whether {@code answer} tells how the call ended. */
    private boolean answered(Pending call, NamespaceAnswer answer, boolean again) {
        // That the second asking failed says nothing about the first.
        boolean failed = answer instanceof NamespaceAnswer.Refused refused && FAILURES.contains(refused.reason());
        if (answer == null || again && failed) {
            return false;
        }
        learn(answer);
        history.returned(call.operation, answer);
        return true;
    }

    /**
     * One call of client {@code client} by {@code asker}: the one before once more, when its outcome is not known and it can be told by its id,
     * else a new one.
     *
     * @param patience the chance that the client will ask again after an unknown outcome
     * @return the operation, when the client gives it up without knowing whether it takes effect; tell {@link #lost} when it cannot any more.
     *         Else -1
     */
    public int step(int client, Asker asker, double patience) {
        Pending call = pending[client];
        boolean again = call != null;
        if (!again) {
            NamespaceCall next = anyCall();
            done[client]++;
            call = new Pending(history.invoke(client, next), next, anyId(next));
            pending[client] = call;
        }
        if (answered(call, asker.ask(call.call, call.id), again)) {
            pending[client] = null;
            return -1;
        }
        if (call.id != null && random.chance(patience)) {
            return -1;
        }
        pending[client] = null;
        if (!changes(call.call)) {
            history.lost(call.operation);
            return -1;
        }
        return call.operation;
    }

    /** Whether client {@code client} is going to ask again. */
    public boolean isWaiting(int client) {
        return pending[client] != null;
    }

    /** {@code operation} takes no effect from now on. */
    public void lost(int operation) {
        history.lost(operation);
    }

    private RequestId anyId(NamespaceCall call) {
        return changes(call) && random.nextInt(4) > 0 ? new RequestId(random.nextLong(), random.nextLong()) : null;
    }

    /** Null when the outcome is unknown. */
    public static NamespaceAnswer ask(LocalNamespace namespace, NamespaceCall call, RequestId id) {
        try {
            return switch (call) {
                case NamespaceCall.Change change ->
                    new NamespaceAnswer.Changed(namespace.apply(change.mutation(), id));
                case NamespaceCall.Transact transact ->
                    new NamespaceAnswer.Transacted(namespace.transact(transact.steps(), id));
                case NamespaceCall.Lookup lookup ->
                    new NamespaceAnswer.Found(namespace.lookup(MOUNT, lookup.parent(), lookup.name(), 0));
                case NamespaceCall.GetAttr get ->
                    new NamespaceAnswer.Attributed(namespace.getAttr(MOUNT, get.inode(), 0));
                case NamespaceCall.ListXattrs list ->
                    new NamespaceAnswer.Xattrs(namespace.listXattrs(MOUNT, list.inode(), 0));
                case NamespaceCall.ListDirectory list -> {
                    DirPage page = namespace.readDirPlus(MOUNT, list.directory(), null, Namespace.MAX_PAGE, 0);
                    yield new NamespaceAnswer.Listed(page.entries());
                }
                case NamespaceCall.ReadTree _ -> new NamespaceAnswer.Tree(tree(namespace, 0));
            };
        } catch (NamespaceException e) {
            return e.reason() == Reason.UNKNOWN_OUTCOME ? null : new NamespaceAnswer.Refused(e.reason());
        }
    }

    /** Every entry below the root at {@code version}, 0 for latest. */
    public static List<Entry> tree(LocalNamespace namespace, long version) {
        List<Entry> entries = new ArrayList<>();
        try (NamespaceView view = namespace.view(version);
                Rows<NamespaceView.TreeEntry> rows = view.walk(MOUNT, Namespace.ROOT_INODE, 0)) {
            for (NamespaceView.TreeEntry row = rows.next(); row != null; row = rows.next()) {
                entries.add(row.entry());
            }
        }
        return entries;
    }

    private void learn(NamespaceAnswer answer) {
        switch (answer) {
            case NamespaceAnswer.Changed changed -> learn(changed.result().entry());
            case NamespaceAnswer.Transacted transacted ->
                transacted.results().stream().map(MutationResult::entry).forEach(this::learn);
            case NamespaceAnswer.Found found -> learn(found.entry());
            case NamespaceAnswer.Listed listed -> listed.entries().forEach(this::learn);
            case NamespaceAnswer.Refused _,NamespaceAnswer.Attributed _,NamespaceAnswer.Xattrs _,NamespaceAnswer.Tree _ ->
                {
                }
        }
    }

    private void learn(Entry entry) {
        if (entry.name() != null && entry.name().escaped().startsWith(FORGOTTEN)) {
            return;
        }
        TreeSet<Long> known = entry.attributes().isDirectory() ? directories : files;
        known.add(entry.inode());
        // Old numbers are forgotten now and then, dead ones among them; the root is the smallest and stays.
        while (known.size() > (known == files ? MOST_FILES : MOST_DIRECTORIES)) {
            known.remove(known.higher(Namespace.ROOT_INODE));
        }
    }

    // ---- calls -------------------------------------------------------------------------------------------------

    private long anyOf(TreeSet<Long> set) {
        return set.isEmpty() ? Namespace.ROOT_INODE : List.copyOf(set).get(random.nextInt(set.size()));
    }

    private long anyDirectory() {
        return anyOf(directories);
    }

    private FileName anyName() {
        return FileName.of("n" + random.nextInt(NAMES));
    }

    private NamespaceCall anyCall() {
        int dice = random.nextInt(100);
        if (dice < 62) {
            return new NamespaceCall.Change(anyMutation());
        }
        if (dice < 70) {
            return new NamespaceCall.Transact(anyTransaction());
        }
        if (dice < 82) {
            return new NamespaceCall.Lookup(anyDirectory(), anyName());
        }
        if (dice < 93) {
            return new NamespaceCall.ListDirectory(anyDirectory());
        }
        if (dice < 96) {
            return new NamespaceCall.ListXattrs(random.nextInt(3) == 0 ? anyDirectory() : anyOf(files));
        }
        return new NamespaceCall.GetAttr(random.nextInt(3) == 0 ? anyDirectory() : anyOf(files));
    }

    /** A directory that fills and empties again but for one file. */
    private List<Mutation> largeTransaction() {
        List<Mutation> steps = new ArrayList<>();
        steps.add(new Mutation.Create(MOUNT, anyDirectory(), anyName(), NewInode.directory(0755)));
        for (int i = 0; i < LARGE; i++) {
            steps.add(new Mutation.Create(MOUNT, Mutation.resultOf(0), FileName.of("t" + i), NewInode.file(0600)));
        }
        for (int i = 1; i < LARGE; i++) {
            steps.add(new Mutation.Unlink(MOUNT, Mutation.resultOf(0), FileName.of("t" + i)));
        }
        return steps;
    }

    private FileName forgotten() {
        return FileName.of(FORGOTTEN + random.nextInt(2));
    }

    private List<Mutation> forgottenTree() {
        return List.of(new Mutation.Create(MOUNT, anyDirectory(), forgotten(), NewInode.directory(0755)),
                new Mutation.Create(MOUNT, Mutation.resultOf(0), forgotten(), NewInode.file(0600)),
                new Mutation.Create(MOUNT, Mutation.resultOf(0), FileName.of(FORGOTTEN), NewInode.directory(0755)),
                new Mutation.Create(MOUNT, Mutation.resultOf(2), forgotten(), NewInode.file(0600)));
    }

    private List<Mutation> anyTransaction() {
        if (reclaims && random.nextInt(3) == 0) {
            return forgottenTree();
        }
        if (random.nextInt(20) == 0) {
            return largeTransaction();
        }
        if (random.nextInt(2) == 0) {
            return List.of(new Mutation.Create(MOUNT, anyDirectory(), anyName(), NewInode.directory(0755)),
                    new Mutation.Create(MOUNT, Mutation.resultOf(0), anyName(), NewInode.file(0600)));
        }
        return List.of(anyMutation(), anyMutation());
    }

    private Mutation anyXattr(long inode) {
        XattrName name = XattrName.of("user.x" + random.nextInt(2));
        XattrMode[] modes = XattrMode.values();
        return random.nextInt(3) == 0
                ? new Mutation.RemoveXattr(MOUNT, inode, name)
                : new Mutation.SetXattr(MOUNT, inode, name, new byte[]{(byte) random.nextInt(3)},
                        modes[random.nextInt(modes.length)]);
    }

    private Mutation anyMutation() {
        if (movers && random.nextInt(3) > 0) {
            return random.nextInt(3) == 0
                    ? new Mutation.Create(MOUNT, anyDirectory(), anyName(), NewInode.directory(0755))
                    : new Mutation.Rename(MOUNT, anyDirectory(), anyName(), MOUNT, anyDirectory(), anyName(),
                            RenameMode.REPLACE);
        }
        int dice = random.nextInt(100);
        if (dice < 26) {
            return new Mutation.Create(MOUNT, anyDirectory(), anyName(), NewInode.file(0644));
        }
        if (dice < 42) {
            return new Mutation.Create(MOUNT, anyDirectory(), anyName(), NewInode.directory(0755));
        }
        if (dice < 66) {
            RenameMode[] modes = RenameMode.values();
            return new Mutation.Rename(MOUNT, anyDirectory(), anyName(), MOUNT, anyDirectory(), anyName(),
                    modes[random.nextInt(3) == 0 ? random.nextInt(modes.length) : 0]);
        }
        if (dice < 74) {
            return new Mutation.Link(MOUNT, anyOf(files), anyDirectory(), anyName());
        }
        if (dice < 84) {
            return new Mutation.Unlink(MOUNT, anyDirectory(), anyName());
        }
        if (dice < 88) {
            return new Mutation.RemoveDir(MOUNT, anyDirectory(), anyName());
        }
        if (dice < 91) {
            return new Mutation.RemoveSubtree(MOUNT, anyDirectory(), reclaims ? forgotten() : anyName());
        }
        if (dice < 95) {
            return anyXattr(random.nextInt(3) == 0 ? anyDirectory() : anyOf(files));
        }
        return new Mutation.SetAttr(MOUNT, anyOf(random.nextInt(3) == 0 ? directories : files),
                random.nextInt(01000), null, null, random.nextInt(3) == 0 ? null : (long) random.nextInt(10_000), null,
                null, null);
    }
}
