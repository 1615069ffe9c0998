package io.nokv.fsmeta.exec.request;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import java.util.AbstractList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** Puts inode numbers where a step says {@link Mutation#resultOf}. */
final class StepReferences {
    private StepReferences() {}

    static Operation resolve(Operation step, List<MutationResult> before) {
        return map(step, inode -> inode(inode, before));
    }

    /** Returns a view of steps in which a create names its parent as soon as {@code results} has it, so that it can join a batch of siblings. */
    static List<Operation> withKnownParents(List<? extends Operation> steps, List<MutationResult> results) {
        return new AbstractList<>() {
            @Override
            public Operation get(int index) {
                Operation step = steps.get(index);
                return step instanceof Mutation.Create create && create.parent() < 0
                        && -1L - create.parent() < results.size()
                        && results.get((int) (-1L - create.parent())).entry() != null ? resolve(step, results) : step;
            }

            @Override
            public int size() {
                return steps.size();
            }
        };
    }

    /** Replaces every inode that a step names. */
    static Operation map(Operation step, LongUnaryOperator inodes) {
        return switch (step) {
            case Mutation.Create c ->
                new Mutation.Create(c.mount(), inodes.applyAsLong(c.parent()), c.name(), c.inode());
            case Mutation.SetAttr s -> s.of(inodes.applyAsLong(s.inode()));
            case Mutation.Link l ->
                new Mutation.Link(l.mount(), inodes.applyAsLong(l.inode()), inodes.applyAsLong(l.parent()), l.name());
            case Mutation.Open o -> new Mutation.Open(o.mount(), inodes.applyAsLong(o.inode()), o.session());
            case Mutation.Close c -> new Mutation.Close(c.mount(), inodes.applyAsLong(c.inode()), c.session());
            case Mutation.Unlink u -> new Mutation.Unlink(u.mount(), inodes.applyAsLong(u.parent()), u.name());
            case Mutation.RemoveDir r -> new Mutation.RemoveDir(r.mount(), inodes.applyAsLong(r.parent()), r.name());
            case Mutation.RemoveSubtree r ->
                new Mutation.RemoveSubtree(r.mount(), inodes.applyAsLong(r.parent()), r.name());
            case Mutation.Rename r -> new Mutation.Rename(r.mount(), inodes.applyAsLong(r.fromParent()), r.fromName(),
                    r.toMount(), inodes.applyAsLong(r.toParent()), r.toName(), r.mode());
            case Mutation.WriteContent w -> w.of(inodes.applyAsLong(w.inode()));
            case Mutation.SetXattr s ->
                new Mutation.SetXattr(s.mount(), inodes.applyAsLong(s.inode()), s.name(), s.value(), s.mode());
            case Mutation.RemoveXattr r -> new Mutation.RemoveXattr(r.mount(), inodes.applyAsLong(r.inode()), r.name());
            // Which is resolved when it is tried: that may be what fails.
            case MayFail m -> m;
            case FinishChanges f -> f;
            case Change c -> new Change((Mutation) map(c.mutation(), inodes), map(c.path(), inodes),
                    map(c.toPath(), inodes), c.parents(),
                    c.conditions().isEmpty()
                            ? c.conditions()
                            : c.conditions().stream().map(condition -> map(condition, inodes)).toList(),
                    c.mayFail(), c.replaces());
            case Query.LookupPath l -> new Query.LookupPath(l.mount(), map(l.path(), inodes));
            case Query.Require r -> new Query.Require(r.mount(), map(r.condition(), inodes));
            case Query.Lookup l -> new Query.Lookup(l.mount(), inodes.applyAsLong(l.parent()), l.name());
            case Query.GetAttr g -> new Query.GetAttr(g.mount(), inodes.applyAsLong(g.inode()));
        };
    }

    private static Condition map(Condition condition, LongUnaryOperator inodes) {
        return condition.path() == null ? condition : condition.of(map(condition.path(), inodes));
    }

    private static EntryPath map(EntryPath path, LongUnaryOperator inodes) {
        return path == null || path.start() >= 0
                ? path
                : new EntryPath(inodes.applyAsLong(path.start()), path.bytes(), path.symlinks());
    }

    private static long inode(long inode, List<MutationResult> before) {
        if (inode >= 0) {
            return inode;
        }
        long index = -1L - inode;
        if (index >= before.size()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "cannot refer to the result of step " + index + ", which is not an earlier step");
        }
        Entry entry = before.get((int) index).entry();
        if (entry == null) {
            throw new NamespaceException(Reason.NOT_FOUND,
                    "cannot refer to the result of step " + index + ", which returned no inode");
        }
        return entry.inode();
    }
}
