package io.nokv.fsmeta.txn;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The code that computes a region's share of a {@linkplain RemoteReads.Fragments fragment}. It must have no side effects. */
public interface FragmentHandler {
    /**
     * The result of one call.
     *
     * @param resume the first key that the result does not cover; null if it covers all spans
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Output(byte[] bytes, byte @Nullable [] resume) {}

    /**
     * Returns the result for a prefix of {@code spans}, or null to decline.
     *
     * @param view shows the whole store as the caller sees it, with its uncommitted writes
     */
    @Nullable
    Output run(View view, List<Span> spans, byte[] request);
}
