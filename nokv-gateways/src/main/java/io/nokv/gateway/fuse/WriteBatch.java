package io.nokv.gateway.fuse;

import io.nokv.content.PendingWrites;
import io.nokv.fsmeta.api.ContentChange;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Session;
import java.io.IOException;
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
    /** Null unless a commit is in flight or its outcome is unknown. The batch accepts no more writes then. */
    @Nullable
    Commit commit;
    @Nullable
    FirstAttempt firstAttempt;
    /** Whether the server may have deleted the result of an earlier attempt. Each later attempt requires that the file has not changed. */
    boolean isLate;
    /** Whether the bytes cannot be stored inline, because they have been uploaded or another client has changed the file first. */
    boolean needsBlobs;
    /** The size of the file when the batch began. */
    final long baseSize;
    /**
     * Whether all writes are appends, or none is. Appends are contiguous from {@link #baseSize}, and the server stores them at the end of the file. For example, bytes 10
     * to 12 become bytes 15 to 17 if another client has appended five meanwhile.
     */
    final boolean onlyAppends;

    WriteBatch(PendingWrites writes, long restoreId, long baseSize, boolean onlyAppends) {
        this.writes = writes;
        this.restoreId = restoreId;
        this.baseSize = baseSize;
        this.onlyAppends = onlyAppends;
    }

    /** Returns whether these are unsent appends to a file whose end has moved. */
    boolean isDisplaced(long committedSize) {
        return onlyAppends && commit == null && committedSize != baseSize;
    }

    /** Uploads the bytes, and returns the change that stores them. */
    ContentChange seal() throws IOException {
        List<Extent> extents = writes.seal();
        return onlyAppends
                ? new ContentChange.Append(
                        extents.stream().map(extent -> extent.at(extent.offset() - baseSize)).toList())
                : new ContentChange.Write(extents);
    }
}
