package io.nokv.kv.staged;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.DecisionKey;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.WriteSet;
import java.util.ArrayList;
import java.util.List;

/** The ordinary commit that decides a staged transaction. */
public final class FinalCommit {
    private FinalCommit() {}

    /** Returns {@code rest} with the decision. The commit conflicts with an abort of the transaction. */
    public static WriteSet of(Timestamp startTs, WriteSet rest) {
        List<Mutation> mutations = new ArrayList<>(rest.mutations().size() + 2);
        mutations.add(new Mutation.Check(DecisionKey.ABORT.of(startTs)));
        mutations.add(new Mutation.Delete(DecisionKey.COMMIT.of(startTs)));
        mutations.addAll(rest.mutations());
        return new WriteSet(rest.readTs(), mutations, rest.annotation(), rest.topics());
    }
}
