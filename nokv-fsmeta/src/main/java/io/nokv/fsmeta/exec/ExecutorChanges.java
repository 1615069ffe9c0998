package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceTxn;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.watch.FeedEvents;
import java.util.List;

/** The changes and transactions of a {@link NamespaceExecutor}. */
interface ExecutorChanges extends ExecutorCalls {
    @Override
    default NamespaceTxn begin(long version) {
        return gate()
                .call(() -> new ExecutorTxn(parts().viewSources, parts().changeSets, parts().rowLocks, parts().merges,
                        parts().users, parts().runner,
                        version == 0 ? parts().runner.begin() : parts().runner.begin(version))
                        .beforeWrite(gate()::finishStartup));
    }

    @Override
    default MutationResult apply(Mutation mutation, RequestId id) {
        return gate().change(() -> parts().transactions.run(List.of(mutation), id)).get(0);
    }

    @Override
    default MutationResult renameSubtree(Mutation.Rename rename, RequestId id) {
        return gate().change(() -> parts().transactions.renameSubtree(rename, id));
    }

    @Override
    default List<MutationResult> transact(List<? extends Operation> steps, RequestId id) {
        return gate().change(() -> parts().transactions.run(steps, id));
    }

    @Override
    default long sync(String mount, long leader, long version) {
        return gate().change(() -> awaitDurable(mount, leader, version));
    }

    /** Waits until the asynchronous commits are durable, and fails if some of those up to {@code version} were lost. */
    private long awaitDurable(String mount, long leader, long version) {
        if (leader < 0 || version < 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "invalid Sync request: the field "
                    + (leader < 0 ? "`leader` is " + leader : "`version` is " + version) + "; use 0 or more");
        }
        long number = parts().mounts.number(parts().runner.latest(), mount);
        parts().runner.awaitDurable();
        if (version != 0 && leader != parts().asyncLeader && leader != ReadViews.ALWAYS_DURABLE
                && !parts().runner.commitLog().hasCommitted(version,
                        annotation -> FeedEvents.concern(annotation, of -> of == number))) {
            throw new NamespaceException(Reason.CHANGES_LOST,
                    "some asynchronous commits in mount " + mount + " up to version " + version
                            + " may have been lost, because the server stopped before they were durable");
        }
        return parts().asyncLeader;
    }
}
