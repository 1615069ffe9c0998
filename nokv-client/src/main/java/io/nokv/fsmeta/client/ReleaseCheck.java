package io.nokv.fsmeta.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.nokv.base.release.ProductRelease;
import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.MutationResult.Refusal;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesRequest;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A transport that holds back a client's first exchanges until the server has shown that it is recent enough. An older
 * server would ignore some fields of a request. A failed check counts as an attempt that was never sent, so the
 * exchanges retry it by their own policies. Thread-safe.
 */
final class ReleaseCheck implements Transport {
    /** A capability that {@link ProductRelease#OLDEST_PEER} has added. */
    private static final Capability REQUIRED = Capability.CHILD_VERSIONS;

    private final Transport next;
    private final Channel channel;
    private final String target;
    /** The exchanges that wait for the check in flight. Guarded by this. */
    private final List<Exchange<?, ?>> waiting = new ArrayList<>();
    private volatile boolean hasPassed;

    /** @param target the servers, for messages */
    ReleaseCheck(Transport next, Channel channel, String target) {
        this.next = next;
        this.channel = channel;
        this.target = target;
    }

    @Override
    public void send(Exchange<?, ?> exchange) {
        if (hasPassed) {
            next.send(exchange);
            return;
        }
        boolean isFirst;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            waiting.add(exchange);
        }
        if (isFirst) {
            start(exchange);
        }
    }

    private void start(Exchange<?, ?> first) {
        ClientCall<GetCapabilitiesRequest, GetCapabilitiesResponse> call = channel.newCall(
                Rpc.GET_CAPABILITIES.method(),
                CallOptions.DEFAULT.withDeadlineAfter(first.remainingNanos(), TimeUnit.NANOSECONDS));
        try {
            call.start(new Check(), new Metadata());
        } catch (IllegalStateException e) {
            release(exchange -> exchange.lost(Status.CANCELLED.withDescription("the client was closed"), false));
            return;
        }
        try {
            call.request(2);
            call.sendMessage(GetCapabilitiesRequest.getDefaultInstance());
            call.halfClose();
        } catch (RuntimeException e) {
            call.cancel("the request could not be sent", e);
        }
    }

    private void release(Consumer<Exchange<?, ?>> action) {
        List<Exchange<?, ?>> released;
        synchronized (this) {
            released = List.copyOf(waiting);
            waiting.clear();
        }
        released.stream().filter(exchange -> !exchange.isDone()).forEach(action);
    }

    private final class Check extends ClientCall.Listener<GetCapabilitiesResponse> {
        private boolean isRecent;

        @Override
        public void onMessage(GetCapabilitiesResponse response) {
            isRecent = response.getNamesList().contains(REQUIRED.name());
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Refusal refusal = status.isOk() ? null : WireErrors.refusal(status, trailers);
            if (isRecent) {
                hasPassed = true;
                release(next::send);
            } else if (refusal != null
                    && (refusal.reason() == Reason.CLOSED || refusal.reason() == Reason.NOT_AUTHENTICATED)) {
                // As for a pipeline that did not start, the next attempt may have another server or password.
                release(exchange -> exchange.lost(status, false));
            } else if (refusal != null) {
                release(exchange -> exchange.refused(refusal));
            } else if (status.isOk() || status.getCode() == Status.Code.UNIMPLEMENTED) {
                Refusal tooOld = new Refusal(Reason.UNSUPPORTED, ProductRelease.serverTooOld("the server " + target));
                release(exchange -> exchange.refused(tooOld));
            } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                release(exchange -> retryOrExpire(exchange, status));
            } else {
                release(exchange -> exchange.lost(status, false));
            }
        }
    }

    /** The check has the deadline of its first exchange, and later ones have more time. */
    private void retryOrExpire(Exchange<?, ?> exchange, Status expired) {
        if (exchange.remainingNanos() > 0) {
            send(exchange);
        } else {
            exchange.lost(expired, false);
        }
    }

    /** The channel's owner closes the channel, which ends a check in flight. */
    @Override
    public void close() {
        next.close();
    }
}
