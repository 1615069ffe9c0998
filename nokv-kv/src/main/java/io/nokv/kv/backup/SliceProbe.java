package io.nokv.kv.backup;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A comparison of a {@link SliceSummary} with the export, block by block. Its requests return digests, but no rows. Not thread-safe. */
final class SliceProbe {
    enum Result {
        PENDING, UNCHANGED,
        /** The rows differ, or no page covers a block. */
        UNKNOWN
    }

    private final List<SliceSummary.Block> remaining;
    private final byte @Nullable [] end;
    private final Timestamp version;
    /** The end of the last page that stopped within the current block. */
    private byte[] reached = Bytes.EMPTY;

    /** @param version the version of the export */
    SliceProbe(SliceSummary summary, byte @Nullable [] end, Timestamp version) {
        this.remaining = new ArrayList<>(summary.blocks());
        this.end = end;
        this.version = version;
    }

    private byte @Nullable [] endOfBlock() {
        return remaining.size() > 1 ? remaining.get(1).from() : end;
    }

    PageRequest request() {
        return new PageRequest(new KeyRange(remaining.getFirst().from(), endOfBlock()), PageRequest.MAX_BYTES, version,
                List.of());
    }

    /** Takes the response to {@link #request}. */
    Result accept(Page page) {
        byte[] stoppedAt = Arrays.equals(page.end(), endOfBlock()) ? null : page.end();
        if (Arrays.equals(page.digest(), remaining.getFirst().digest())) {
            remaining.removeFirst();
            if (stoppedAt != null) {
                remaining.addFirst(new SliceSummary.Block(stoppedAt, RowLists.digest(List.of())));
            }
            reached = Bytes.EMPTY;
            return remaining.isEmpty() ? Result.UNCHANGED : Result.PENDING;
        }
        if (stoppedAt == null || Bytes.ORDER.compare(stoppedAt, reached) <= 0) {
            return Result.UNKNOWN;
        }
        // In release 0.8.0, the pages of the change log start small and grow, so the same request may reach further.
        reached = stoppedAt;
        return Result.PENDING;
    }
}
