package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.request.Transactions;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The changes and transactions of a {@link GuardedNamespace}. */
interface GuardedChanges extends GuardedCalls {
    @Override
    default NamespaceTxn begin(long version) {
        rights().requireUser();
        return new GuardedTxn(all().begin(version), rights(), () -> CallGuard.latest(all()), all()::view,
                new GuardedDrafts(all(), rights(), guard()));
    }

    @Override
    default MutationResult apply(Mutation mutation, RequestId id) {
        return guard().change(Collections.singleton(mutation.mount()), Transactions.opensOrCloses(mutation),
                () -> all().apply(mutation, id));
    }

    @Override
    default MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return guard().change(Collections.singleton(rename.mount()), () -> all().renameSubtree(rename, id));
    }

    @Override
    default List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        Set<String> mounts = new LinkedHashSet<>();
        steps.forEach(step -> mounts.add(step.mount()));
        return guard().change(mounts, steps.stream().allMatch(Transactions::opensOrCloses), () -> {
            if (mounts.size() > 1) {
                requireResultsOfSameMount(steps);
            }
            return all().transact(steps, id);
        });
    }

    /** An inode number means nothing in another mount. In a mount where the user has only a part, such a reference is rejected outright. */
    private void requireResultsOfSameMount(List<? extends Operation> steps) {
        for (int i = 0; i < steps.size(); i++) {
            Operation step = steps.get(i);
            for (long inode : StepRights.inodesOf(step)) {
                long index = -1 - inode;
                if (inode < 0 && index < i && !Objects.equals(steps.get((int) index).mount(), step.mount())
                        && (step instanceof Query
                                ? rights().requireRead(step.mount())
                                : rights().changeable(step.mount())) != null) {
                    throw new NamespaceException(Reason.NOT_PERMITTED,
                            "cannot use the result of step " + index
                                    + ", because that result is not an inode of mount " + step.mount())
                            .inStep(i);
                }
            }
        }
    }

    /** Returns 0 to a user with directory grants who passes no token. With one, such a user can only open and close files asynchronously. */
    @Override
    default long sync(String mount, long leader, long version) {
        boolean whole = rights().changeable(mount) == null;
        boolean seesAll = rights().requireRead(mount) == null;
        // An exact result would reveal whether a hidden commit has that version.
        long now = all().sync(mount, leader, seesAll ? version : Math.min(version, 0));
        if (!seesAll && version > 0 && leader > ReadViews.ALWAYS_DURABLE && leader != now) {
            throw new NamespaceException(Reason.CHANGES_LOST,
                    "the opens and closes in mount " + mount + " up to version " + version
                            + " may have been lost, because the server has restarted; repeat them");
        }
        return whole || leader != 0 ? now : 0;
    }
}
