package io.nokv.kv.staged;

import io.nokv.kv.client.CommitAnswer;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.WriteSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commit of one large transaction. Not thread-safe. */
public interface StagedCommit extends AutoCloseable {
    /**
     * Validates and stages mutations. Within one pass, the keys ascend over all calls. A key is staged at most once.
     *
     * @return null on success; {@link CommitAnswer.Busy} if another transaction holds a key, in which case the call may be repeated; else the conflict
     */
    @Nullable
    CommitAnswer stage(int pass, List<Mutation> mutations);

    /** Commits the staged mutations together with {@code rest}, which has other keys and may be empty. Fails as an ordinary commit does. */
    CommitAnswer commit(WriteSet rest);

    /** Aborts the transaction unless it has committed. Does not wait. */
    @Override
    void close();
}
