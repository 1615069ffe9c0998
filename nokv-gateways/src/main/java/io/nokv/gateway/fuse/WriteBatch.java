package io.nokv.gateway.fuse;

import io.nokv.content.PendingWrites;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The writes to a file since its last commit, and the state of their commit while its outcome is unknown. Guarded by {@link FileState#lock}. */
final class WriteBatch {
    /** A transaction that is sent again unchanged, so that it takes effect once. */
    record Commit(RequestId id, Session session, List<Operation> steps, boolean isInline,
            Mutation.@Nullable SetAttr attributes) {
        boolean closes() {
            return steps.getLast() instanceof Mutation.Close;
        }
    }

    /** The time of the first attempt to commit, and the file's version before it. */
    record FirstAttempt(long nanos, long version) {}

    final PendingWrites writes;
    /** The {@link Session#restoreId} of the handles that have written. */
    final long restoreId;
    /** Whether the file was empty before, so that there is nothing to compact afterwards. */
    final boolean isFirst;
    /** Null unless a commit is in flight or its outcome is unknown. The batch accepts no more writes then. */
    @Nullable
    Commit commit;
    @Nullable
    FirstAttempt firstAttempt;
    /** Whether the server may have deleted the result of an earlier attempt. Each later attempt requires that the file has not changed. */
    boolean isLate;
    /** Whether the bytes cannot be stored inline, because they have been uploaded or another client has changed the file first. */
    boolean needsBlobs;

    WriteBatch(PendingWrites writes, long restoreId, boolean isFirst) {
        this.writes = writes;
        this.restoreId = restoreId;
        this.isFirst = isFirst;
    }
}
