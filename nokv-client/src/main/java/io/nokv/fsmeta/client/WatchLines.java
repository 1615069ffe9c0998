package io.nokv.fsmeta.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.proto.fsmeta.v1.WatchRequest;
import io.nokv.proto.fsmeta.v1.WatchResponse;
import io.nokv.proto.fsmeta.v1.WatchSubtreeRequest;
import io.nokv.proto.fsmeta.v1.WatchSubtreeResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The watches of a client on one call, so that any number of them leaves room for other calls on the connection. A server that does not know that
 * call gets one for each watch. Thread-safe.
 */
final class WatchLines {
    /** Hears of a watch. Must not wait. */
    interface Receiver {
        void message(WatchSubtreeResponse message);

        /** The last it hears. */
        void end(Reason reason, String message);
    }

    /** Tells the server of a watch. */
    interface Sender {
        /** There is room for one more message. */
        void take();

        /** Nothing more is wanted. */
        void close();
    }

    /** For a watch that ended at once. */
    private static final Sender NOBODY = new Sender() {
        @Override
        public void take() {}

        @Override
        public void close() {}
    };

    private final RetryScheduler retries;
    private Shared shared;

    WatchLines(RetryScheduler retries) {
        this.retries = retries;
    }

    /**
     * Sends the request.
     *
     * @param room for messages before the first {@link Sender#take}
     * @throws IllegalStateException when the client is closed
     */
    synchronized Sender open(WatchSubtreeRequest request, int room, Receiver receiver) {
        if (shared == null || shared.over != null) {
            shared = new Shared();
        }
        return shared.open(request, room, receiver);
    }

    private static void tellEnd(Receiver receiver, Status status, Metadata trailers) {
        Refusal said = WireErrors.refusal(status, trailers);
        if (said != null) {
            receiver.end(said.reason(), said.message());
        } else {
            receiver.end(status.isOk() ? Reason.CLOSED : WireErrors.nearest(status), "the watch was disconnected: "
                    + status.getCode() + (status.getDescription() == null ? "" : ": " + status.getDescription()));
        }
    }

    /** A call with many watches. Guarded by the lock of all lines; receivers are told outside of it. */
    private final class Shared extends ClientCall.Listener<WatchResponse> {
        private final ClientCall<WatchRequest, WatchResponse> call = retries.newCall(Rpc.WATCH.method());
        private final Map<Long, Receiver> receivers = new HashMap<>();
        private long lastId;
        /** How the call ended; null while it goes on. */
        private Status over;

        Shared() {
            call.start(this, new Metadata());
            call.request(1);
        }

        Sender open(WatchSubtreeRequest request, int room, Receiver receiver) {
            long id = ++lastId;
            if (over != null) {
                tellEnd(receiver, over, null);
                return NOBODY;
            }
            receivers.put(id, receiver);
            call.sendMessage(WatchRequest.newBuilder().setId(id).setOpen(request).setMessages(room).build());
            return new Sender() {
                @Override
                public void take() {
                    tell(id, WatchRequest.newBuilder().setId(id).setMessages(1).build());
                }

                @Override
                public void close() {
                    tell(id, WatchRequest.newBuilder().setId(id).setClose(true).build());
                    remove(id);
                }
            };
        }

        private void tell(long id, WatchRequest message) {
            synchronized (WatchLines.this) {
                if (receivers.containsKey(id)) {
                    call.sendMessage(message);
                }
            }
        }

        /** The last one leaves the connection without a call. */
        private Receiver remove(long id) {
            synchronized (WatchLines.this) {
                Receiver removed = receivers.remove(id);
                if (removed != null && receivers.isEmpty() && shared == this) {
                    shared = null;
                    call.halfClose();
                }
                return removed;
            }
        }

        @Override
        public void onMessage(WatchResponse message) {
            if (message.hasMessage()) {
                Receiver receiver;
                synchronized (WatchLines.this) {
                    receiver = receivers.get(message.getId());
                }
                if (receiver != null) {
                    receiver.message(message.getMessage());
                }
            } else if (message.hasEnd()) {
                Receiver receiver = remove(message.getId());
                if (receiver != null) {
                    Refusal why = WireErrors.refusal(message.getEnd());
                    receiver.end(why.reason(), why.message());
                }
            }
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            List<Receiver> left;
            synchronized (WatchLines.this) {
                over = status;
                left = List.copyOf(receivers.values());
                receivers.clear();
            }
            for (Receiver receiver : left) {
                tellEnd(receiver, status, trailers);
            }
        }
    }
}
