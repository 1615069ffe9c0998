package io.nokv.sql.change;

import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Reason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Hands the changes of a statement to its transaction in portions, for their store may be led by another machine. */
final class Portions {
    private static final int SIZE = 1_000;
    /** A portion ends when its attribute values, contents and symlink targets reach this size. */
    private static final long MAX_VALUE_BYTES = 256L << 10;
    private static final int EXTENT_BYTES = 64;

    private final NamespaceTxn txn;
    private List<Mutation> waiting = new ArrayList<>();
    private long valueBytes;
    /** The inodes to {@linkplain NamespaceTxn#rewrite rewrite} after the waiting mutations. */
    private final Map<Rewrite, List<Long>> rewrites = new LinkedHashMap<>();

    private record Rewrite(String mount, boolean notifies) {}

    Portions(NamespaceTxn txn) {
        this.txn = txn;
    }

    void add(Mutation mutation) {
        waiting.add(mutation);
        valueBytes += switch (mutation) {
            case Mutation.SetXattr set when set.value() != null -> set.value().length;
            case Mutation.Create create when create.inode().target() != null -> create.inode().target().length;
            case Mutation.WriteContent write -> (long) EXTENT_BYTES * write.change().added().size()
                    + (write.change() instanceof ContentChange.Replace(Content content)
                            ? content.data().length + content.location().length()
                            : 0);
            default -> 0;
        };
        if (waiting.size() == SIZE || valueBytes >= MAX_VALUE_BYTES) {
            flush();
        }
    }

    /** Makes an inode take part in conflict detection although no mutation writes its attributes. */
    void rewrite(String mount, long inode, boolean notifies) {
        List<Long> inodes = rewrites.computeIfAbsent(new Rewrite(mount, notifies), _ -> new ArrayList<>());
        inodes.add(inode);
        if (inodes.size() == SIZE) {
            flush();
        }
    }

    /** Applies a change whose result is needed, after those that wait. */
    MutationResult applyNow(Mutation mutation) {
        return current().apply(withoutIdleInheritance(List.of(mutation)).getFirst());
    }

    /** Works like {@link #applyNow} for a {@linkplain NamespaceTxn#createParent missing parent}. */
    MutationResult createParent(Mutation.Create create) {
        return current().createParent((Mutation.Create) withoutIdleInheritance(List.of(create)).getFirst());
    }

    /** Turns inheritance off where a directory has nothing to give, because it makes the commit conflict with changes of that directory. */
    private List<Mutation> withoutIdleInheritance(List<Mutation> mutations) {
        Map<String, Set<Long>> parents = new LinkedHashMap<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Create create && create.inode().inheritsGroup()) {
                parents.computeIfAbsent(create.mount(), _ -> new LinkedHashSet<>()).add(create.parent());
            }
        }
        if (parents.isEmpty()) {
            return mutations;
        }
        parents.replaceAll((mount, all) -> Set.copyOf(txn.directoriesWithDefaults(mount, List.copyOf(all))));
        return mutations.stream().map(mutation -> {
            if (mutation instanceof Mutation.Create(String mount, long parent, FileName name, NewInode n)
                    && !parents.getOrDefault(mount, Set.of()).contains(parent)) {
                return new Mutation.Create(mount, parent, name, new NewInode(n.type(), n.mode(), n.uid(), n.gid(),
                        n.size(), n.rdev(), n.times(), n.target(), false, n.facts(), n.number(), n.omitted(),
                        n.creator()));
            }
            return mutation;
        }).toList();
    }

    /** Works like {@link #applyNow}, but returns null if the change's key exists already. */
    MutationResult applyUnlessPresent(Mutation mutation) {
        NamespaceTxn current = current();
        try {
            return current.apply(withoutIdleInheritance(List.of(mutation)).getFirst());
        } catch (NamespaceException e) {
            if (e.reason() != Reason.ALREADY_EXISTS) {
                throw e;
            }
            return null;
        }
    }

    /** Returns the transaction with all changes so far. */
    NamespaceTxn current() {
        flush();
        return txn;
    }

    private void flush() {
        valueBytes = 0;
        List<Mutation> portion = waiting;
        waiting = new ArrayList<>();
        Map<Rewrite, List<Long>> unchanged = rewrites.isEmpty() ? Map.of() : new LinkedHashMap<>(rewrites);
        rewrites.clear();
        if (!portion.isEmpty()) {
            txn.applyAll(withoutIdleInheritance(portion));
        }
        unchanged.forEach((how, inodes) -> txn.rewrite(how.mount, inodes, how.notifies));
    }

    /** Runs {@code changes}, which {@linkplain #add adds} mutations, and applies all. The rejection of an earlier mutation precedes its own failure. */
    void run(Runnable changes) {
        try {
            changes.run();
        } catch (RuntimeException e) {
            flush();
            throw e;
        }
        flush();
    }
}
