package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SharedCommit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** A transaction of one user, who must still have his rights when he commits. Not thread-safe. */
final class GuardedTxn extends GuardedView<NamespaceTxn> implements NamespaceTxn {
    private final Supplier<NamespaceView> latest;
    private final StepRights steps;
    private final Set<String> changed = new TreeSet<>();
    private final Set<Long> created = new HashSet<>();

    /** @param latest opens a view of what others have committed */
    GuardedTxn(NamespaceTxn all, Rights rights, Supplier<NamespaceView> latest) {
        super(all, rights);
        this.latest = latest;
        this.steps = new StepRights(rights, () -> all);
    }

    @Override
    public MutationResult apply(Mutation mutation) {
        steps.require(mutation);
        return applyPermitted(List.of(mutation)).getFirst();
    }

    @Override
    public List<MutationResult> applyAll(List<Mutation> mutations) {
        int permitted = 0;
        try {
            for (Mutation mutation : mutations) {
                steps.require(mutation);
                permitted++;
            }
        } catch (NamespaceException e) {
            // One before it may be refused for another reason, which comes first.
            applyPermitted(mutations.subList(0, permitted));
            throw e;
        }
        return applyPermitted(mutations);
    }

    private List<MutationResult> applyPermitted(List<Mutation> mutations) {
        mutations.forEach(mutation -> changed.add(mutation.mount()));
        try {
            List<MutationResult> results = rights.asUser(() -> all.applyAll(mutations));
            for (int i = 0; i < results.size(); i++) {
                if (mutations.get(i) instanceof Mutation.Create && !steps.inside().isEmpty()) {
                    created.add(results.get(i).entry().inode());
                }
            }
            return results;
        } catch (NamespaceException e) {
            throw steps.shown(e);
        }
    }

    @Override
    public byte[] earlierAnswer(String mount, RequestId id) {
        rights.requireWrite(mount);
        return all.earlierAnswer(mount, id);
    }

    @Override
    public void leaveAnswer(String mount, RequestId id, byte[] answer) {
        rights.requireWrite(mount);
        all.leaveAnswer(mount, id, answer);
    }

    @Override
    public int mark() {
        return all.mark();
    }

    @Override
    public void rollbackTo(int mark) {
        all.rollbackTo(mark);
    }

    @Override
    public boolean isReadOnly() {
        return all.isReadOnly();
    }

    @Override
    public boolean commit(SharedCommit shared) {
        requireRights();
        return all.commit(shared);
    }

    @Override
    public long commit() {
        requireRights();
        try {
            return all.commit();
        } catch (NamespaceException e) {
            throw steps.shown(e);
        }
    }

    private void requireRights() {
        changed.forEach(rights::requireWrite);
        if (!steps.inside().isEmpty()) {
            try (NamespaceView now = latest.get()) {
                steps.inside().forEach((mount, inodes) -> requireStillInside(now, mount, inodes));
            }
        }
    }

    /** What was moved away meanwhile is not his to change any more, and who tries again is told so. */
    private void requireStillInside(NamespaceView now, String mount, Set<Long> inodes) {
        Set<Long> directories = rights.requireWrite(mount);
        if (directories == null) {
            return;
        }
        SubtreeView part = new SubtreeView(now, mount, directories, rights.identity());
        List<Long> asked = inodes.stream().filter(inode -> !created.contains(inode) && !part.has(inode)).toList();
        for (Attributes attributes : now.batchGetAttr(mount, asked)) {
            // What is gone makes the commit fail by itself.
            if (attributes != null) {
                throw new NamespaceException(Reason.CONFLICT,
                        "inode " + attributes.inode() + " of mount " + mount + " was moved meanwhile");
            }
        }
    }
}
