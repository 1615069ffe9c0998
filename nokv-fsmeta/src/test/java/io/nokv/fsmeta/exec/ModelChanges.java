package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.ModelState.Rules;
import io.nokv.fsmeta.exec.trash.Reclaimer;
import io.nokv.fsmeta.record.Inodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Random mutations and transactions of a {@link ModelClient}, with and without an identity, an era and the wait for the disk. */
record ModelChanges(ModelClient client) {
    /** For directories that only the model makes, when it tries a transaction. */
    private static final long SPARE_GROUP = 1L << 30;

    void one() {
        CallContext context = context();
        Mutation mutation = mutation();
        run(mutation.getClass().getSimpleName(), List.of(mutation), context);
    }

    /** Creates a file of a user who may have a quota. */
    void create() {
        run("Create", List.of(new Mutation.Create(MOUNT, client.directory(), FileName.of("f" + client.dice(20)),
                new NewInode(FileType.FILE, 0666, client.dice(3), 0, client.dice(40), 0, null, null))),
                CallContext.PLAIN);
    }

    void transaction() {
        CallContext context = context();
        List<Operation> steps = new ArrayList<>();
        while (steps.size() < 3) {
            Mutation next = mutation();
            if (!(next instanceof Mutation.RemoveSubtree)) {
                steps.add(client.oneIn(4) ? next : new MayFail(next));
            }
        }
        run("Transact", steps, context);
    }

    /** A staged entry takes the place of another one. */
    void publish() {
        long parent = client.directory();
        FileName name = client.name();
        run("Publish", List.of(new MayFail(new Mutation.RemoveSubtree(MOUNT, parent, name)), new Mutation.Rename(MOUNT,
                client.directory(), client.name(), MOUNT, parent, name, Mutation.RenameMode.NO_REPLACE)),
                CallContext.PLAIN.withEra(client.era()));
    }

    /** Restores something from the trash, removes it for good, or tries both one after the other. */
    void trash() {
        List<Entry> kept = entries(Inodes.TRASH);
        Entry keeper = client.any(
                kept.stream().filter(e -> !e.name().toString().contains(Reclaimer.CLONE_PREFIX)).toList(),
                null);
        Entry removed = keeper == null ? null : client.any(entries(keeper.inode()), null);
        if (keeper != null && client.oneIn(2)) {
            run("EmptyTrash", List.of(new Mutation.RemoveSubtree(MOUNT, Inodes.TRASH, keeper.name())), context());
        }
        if (removed != null) {
            run("RestoreFromTrash", List.of(new Mutation.Rename(MOUNT, keeper.inode(), removed.name(), MOUNT,
                    client.directory(), client.name(), Mutation.RenameMode.NO_REPLACE)), CallContext.PLAIN);
        }
    }

    private List<Entry> entries(long directory) {
        List<Entry> found = new ArrayList<>();
        refusal(() -> found.addAll(client.namespace.readDirPlus(MOUNT, directory, null, 100, 0).entries()));
        return found;
    }

    private CallContext context() {
        return CallContext.of(client.identity()).withEra(client.era())
                .withAsyncLeader(client.oneIn(5) ? client.namespace.sync(MOUNT, 0, 0) : 0);
    }

    private int mode(boolean directory) {
        return client.any(directory ? List.of(0777, 0777, 01777, 02777, 02775, 0770, 0700) : List.of(0666, 0664, 0600),
                0);
    }

    private Mutation mutation() {
        int dice = client.dice(100);
        if (dice < 28) {
            boolean directory = dice < 13;
            return new Mutation.Create(MOUNT, client.directory(), client.name(),
                    new NewInode(directory ? FileType.DIRECTORY : FileType.FILE, mode(directory), client.dice(3),
                            client.dice(3), directory ? 0 : client.dice(100), 0, null, null, client.oneIn(2)));
        }
        if (dice < 44) {
            return new Mutation.Rename(MOUNT, client.directory(), client.name(), MOUNT, client.directory(),
                    client.name(), client.any(List.of(Mutation.RenameMode.values()), null));
        }
        if (dice < 50) {
            return new Mutation.Link(MOUNT, client.file(), client.directory(), client.name());
        }
        if (dice < 58) {
            return new Mutation.Unlink(MOUNT, client.directory(), client.name());
        }
        if (dice < 62) {
            return new Mutation.RemoveDir(MOUNT, client.directory(), client.name());
        }
        if (dice < 67) {
            return new Mutation.RemoveSubtree(MOUNT, client.directory(), client.name());
        }
        if (dice < 74) {
            return new Mutation.Open(MOUNT, client.file(), client.session());
        }
        if (dice < 77) {
            Mutation.Open open = client.any(client.shared.opened, new Mutation.Open(MOUNT, client.file(), 5));
            return new Mutation.Close(MOUNT, open.inode(), open.session());
        }
        return dice < 91 ? attributes() : xattr();
    }

    private Mutation attributes() {
        long inode = client.inode();
        if (client.oneIn(2)) {
            return new Mutation.SetAttr(MOUNT, inode, mode(Inodes.mayBeDirectory(inode)), null, null, null, null, null,
                    null);
        }
        if (client.oneIn(3)) {
            return new Mutation.SetAttr(MOUNT, inode, null, client.dice(3), null, null, null, null, null);
        }
        Mutation.SetAttr size = new Mutation.SetAttr(MOUNT, client.file(), null, null, null, (long) client.dice(200),
                null, null, null);
        return client.oneIn(2) ? size : size.with(Mutation.SetAttrOption.SIZE_AT_LEAST);
    }

    private Mutation xattr() {
        if (client.oneIn(3)) {
            byte[] acl = client.oneIn(3)
                    ? client.any(List.of(ModelAcls.EMPTY, ModelAcls.MALFORMED, ModelAcls.MINIMAL), null)
                    : ModelAcls.granting(2, client.any(List.of(0775, 0750, 0777), 0));
            return new Mutation.SetXattr(MOUNT, client.inode(), PosixAcl.ACCESS, acl, Mutation.XattrMode.ANY);
        }
        return client.oneIn(3)
                ? new Mutation.RemoveXattr(MOUNT, client.inode(), ModelReads.LABEL)
                : new Mutation.SetXattr(MOUNT, client.inode(), ModelReads.LABEL, new byte[]{(byte) client.dice(3)},
                        client.any(List.of(Mutation.XattrMode.values()), null));
    }

    /** Answers with the results; none after a refusal. */
    List<MutationResult> run(String kind, List<? extends Operation> steps, CallContext context) {
        List<MutationResult> results = new ArrayList<>();
        ModelHistory.Call call = client.call(kind, steps, context, () -> {
            results.addAll(client.namespace.transact(steps, null));
            return results;
        });
        if (call.answer instanceof Reason reason) {
            // Allowed: attempts-exhausted, trash-needed-by-restore
            call.witness = state -> call.exhaustedAttempts()
                    || reason == Reason.OVERLOADED && kind.equals("EmptyTrash") && call.message.contains("a restore")
                    || refuses(state, context, steps, reason);
            return results;
        }
        if (results.stream().anyMatch(result -> result.refusal() != null)) {
            call.witness = state -> explains(state, context, steps, results);
        }
        call.effect = (state, commit) -> {
            for (int i = 0; i < steps.size(); i++) {
                if (results.get(i).refusal() == null) {
                    repeat(state, call, commit, context, mutationOf(steps.get(i)), results.get(i));
                }
            }
        };
        boolean changed = results.stream().anyMatch(result -> result.refusal() == null);
        call.version = changed ? results.getFirst().version() : 0;
        for (int i = 0; i < steps.size(); i++) {
            if (results.get(i).refusal() == null && mutationOf(steps.get(i)) instanceof Mutation.Open open) {
                ModelClient.learn(client.shared.opened, open, 3);
            } else if (results.get(i).entry() != null && results.get(i).entry().parent() != Inodes.TRASH) {
                client.learn(results.get(i).entry());
            }
        }
        return results;
    }

    private static Mutation mutationOf(Operation step) {
        return step instanceof MayFail may ? may.mutation() : (Mutation) step;
    }

    private void repeat(ModelState state, ModelHistory.Call call, CommitRecorder.Recorded commit, CallContext context,
            Mutation mutation, MutationResult result) {
        assertEquals(Set.of(), state.objections(context, mutation), mutation::toString);
        if (mutation instanceof Mutation.RemoveSubtree removal) {
            client.history.removeSubtree(state, removal, commit);
            return;
        }
        // A change that is under way when its directory is removed goes with it.
        // Allowed: removed-directory
        boolean overtaken = ModelNode.isRemoved(state.fs.nodes, mutation);
        assertTrue(!overtaken || client.history.during(call).stream()
                .anyMatch(earlier -> !ModelNode.isRemoved(earlier.fs.nodes, mutation)),
                () -> "in the trash: " + mutation);
        ModelFs.Outcome outcome = state.apply(context.identity(), mutation, result.entry().inode(),
                overtaken ? Rules.QUOTAS : Rules.ALL);
        assertNull(outcome.refused(), mutation::toString);
        assertEquals(text(outcome.result()), text(result), mutation::toString);
    }

    private static String text(MutationResult result) {
        return result.entry().inode() + " replaced " + (result.replaced() == null ? 0 : result.replaced().inode())
                + (result.inodeRemoved() ? " gone" : "");
    }

    // Allowed: any-applicable-error
    /** The state after a step, and the reasons for which it may be refused; then the state is the one before. */
    private record Tried(ModelState state, Set<Reason> reasons) {
        Tried next(CallContext context, Mutation mutation, long number) {
            Set<Reason> found = state.objections(context, mutation);
            ModelState after = state.copy();
            Stream.of(after.apply(context.identity(), mutation, number, Rules.ALL).refused(),
                    state.copy().apply(context.identity(), mutation, number, Rules.NONE).refused())
                    .filter(Objects::nonNull)
                    .forEach(found::add);
            return new Tried(found.isEmpty() ? after : state, found);
        }
    }

    private static boolean refuses(ModelState state, CallContext context, List<? extends Operation> steps,
            Reason reason) {
        Tried tried = new Tried(state, Set.of());
        for (int i = 0; i < steps.size(); i++) {
            tried = tried.next(context, mutationOf(steps.get(i)), Inodes.directory(SPARE_GROUP + i));
            if (!tried.reasons.isEmpty() && !(steps.get(i) instanceof MayFail)) {
                return tried.reasons.contains(reason);
            }
        }
        return false;
    }

    private static boolean explains(ModelState state, CallContext context, List<? extends Operation> steps,
            List<MutationResult> results) {
        Tried tried = new Tried(state, Set.of());
        for (int i = 0; i < steps.size(); i++) {
            MutationResult.Refusal refused = results.get(i).refusal();
            tried = tried.next(context, mutationOf(steps.get(i)),
                    refused == null && !(mutationOf(steps.get(i)) instanceof Mutation.RemoveSubtree)
                            ? results.get(i).entry().inode()
                            : Inodes.directory(SPARE_GROUP + i));
            if (refused == null ? !tried.reasons.isEmpty() : !tried.reasons.contains(refused.reason())) {
                return false;
            }
        }
        return true;
    }
}
