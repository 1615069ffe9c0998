package io.nokv.fsmeta.grpc;

import com.google.protobuf.Message;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.RenewDirectoryLeasesRequest;

/**
 * Who hears of calls that took long.
 *
 * @param fromNanos what long is
 * @param listener called on the thread that answered, perhaps an event loop: it returns at once
 */
public record SlowCalls(long fromNanos, Listener listener) {
    public static final SlowCalls NONE = new SlowCalls(Long.MAX_VALUE, (_, _, _, _) -> {});

    /** Hears of one call. */
    @FunctionalInterface
    public interface Listener {
        /** @param refusal null when it succeeded */
        void took(String rpc, Message request, long nanos, Reason refusal);
    }

    void ended(String rpc, Object request, long nanos, Reason refusal) {
        // A renewal of directory leases waits for recalls on purpose.
        if (nanos >= fromNanos && !(request instanceof RenewDirectoryLeasesRequest)) {
            listener.took(rpc, (Message) request, nanos, refusal);
        }
    }
}
