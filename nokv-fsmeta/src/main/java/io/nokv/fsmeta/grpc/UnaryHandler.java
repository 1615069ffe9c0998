package io.nokv.fsmeta.grpc;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import io.nokv.proto.fsmeta.v1.TransactRequest;

/**
 * One request, one answer. The event loop parses, admits, and answers point reads that need no wait; everything else gets
 * a thread of its own. Leaner than gRPC's generated handlers, which pass each event of a call through an executor; a call
 * here changes threads once or not at all.
 */
final class UnaryHandler<Q, R> implements ServerCallHandler<Q, R> {
    private final Calls.Bound<Q, R> bound;
    private final RpcMetrics metrics;
    private final Failures failures;
    private final CallThreads threads;
    private final AnswerMemory answers;
    private final int maxRequestsInFlight;

    UnaryHandler(Calls.Bound<Q, R> bound, RpcMetrics metrics, Failures failures, CallThreads threads,
            AnswerMemory answers, int maxRequestsInFlight) {
        this.bound = bound;
        this.metrics = metrics;
        this.failures = failures;
        this.threads = threads;
        this.answers = answers;
        this.maxRequestsInFlight = maxRequestsInFlight;
    }

    @Override
    public ServerCall.Listener<Q> startCall(ServerCall<Q, R> call, Metadata headers) {
        call.request(2); // the second would be one too many: gRPC tells us of it
        Exchange exchange = new Exchange(call);
        try {
            exchange.context = WireContext.of(headers);
            exchange.limit = WireResponseLimit.of(headers, bound.maxResponseBytes());
            exchange.isLimitDeclared = headers.containsKey(WireResponseLimit.HEADER);
        } catch (NamespaceException e) {
            exchange.refuse(e.reason(), e.getMessage());
        }
        RequestMemory.whenCrowded(() -> exchange.refuse(Reason.OVERLOADED, RequestMemory.CROWDED));
        return exchange;
    }

    /** Lifts an assumed limit for a transaction that only reads. The client may accept more, and loses nothing if it does not. */
    private static WireResponseLimit assumed(WireResponseLimit limit, Object request) {
        return request instanceof TransactRequest transaction && transaction.getStepsList().stream()
                .allMatch(step -> step.hasLookup() || step.hasGetAttr() || step.hasRequire())
                        ? new WireResponseLimit(GrpcServerOptions.MAX_RESPONSE_BYTES)
                        : limit;
    }

    /** One call. The listener methods run on the event loop; {@link #run}, if need be, follows them on a thread of its own. */
    private final class Exchange extends ServerCall.Listener<Q> implements Runnable {
        private final ServerCall<Q, R> call;
        private CallContext context = CallContext.PLAIN;
        private WireResponseLimit limit;
        private boolean isLimitDeclared;
        private Q request;
        private boolean closed;
        /** Null unless the answer is large. */
        private AnswerMemory.Charge charge;

        private Exchange(ServerCall<Q, R> call) {
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (request != null && !closed) {
                refuse(Reason.INVALID_ARGUMENT,
                        bound.rpc().name() + " accepts exactly one request, but received several");
                return;
            }
            request = message;
        }

        @Override
        public void onHalfClose() {
            if (closed) {
                return;
            }
            if (request == null) {
                refuse(Reason.INVALID_ARGUMENT, bound.rpc().name() + " accepts exactly one request, but received none");
                return;
            }
            if (!metrics.enterRequest(maxRequestsInFlight)) {
                refuse(Reason.OVERLOADED,
                        "the server has reached its limit of " + maxRequestsInFlight + " concurrent requests");
                return;
            }
            if (bound.inPlace(request) && answer()) {
                return;
            }
            boolean takesLong = bound.takesLong(request);
            int size = RequestMemory.countedBytes((MessageLite) request, takesLong);
            if (!threads.requests().admit(size)) {
                metrics.leaveRequest();
                refuse(Reason.OVERLOADED, RequestMemory.CROWDED);
                return;
            }
            long answerBytes = bound.answerBytes(request);
            if (answerBytes == 0) {
                start(takesLong, size);
            } else {
                charge = answers.charge(call.getAttributes().get(FsmetaGrpcServer.CONNECTION), answerBytes);
                charge.start(() -> start(takesLong, size));
            }
        }

        private void start(boolean takesLong, int size) {
            if (!threads.start(bound.rpc(), takesLong, size, this)) {
                metrics.leaveRequest();
                refuse(Reason.CLOSED, CallThreads.CLOSING);
            }
        }

        @Override
        public void onComplete() {
            if (charge != null) {
                charge.release();
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void run() {
            answer();
        }

        /** False, and nothing counted or sent, when the answer needs a wait and this thread does not wait. */
        private boolean answer() {
            long start = bound.recorder().start();
            try {
                if (call.isCancelled()) {
                    bound.recorder().failed(start, Reason.CANCELLED);
                } else {
                    R response = bound.handle(request, context, isLimitDeclared ? limit : assumed(limit, request));
                    if (charge != null) {
                        charge.settle(Calls.memoryOf(response));
                    }
                    call.sendHeaders(new Metadata());
                    call.sendMessage(response);
                    call.close(Status.OK, new Metadata());
                    bound.succeeded(start, request);
                }
            } catch (WaitFree.WouldWait _) {
                bound.recorder().handedOver();
                return false;
            } catch (Throwable t) {
                Failure failure = failures.of(bound.rpc().name(), t);
                bound.failed(start, request, failure.reason());
                call.close(WireErrors.status(failure.reason(), failure.message()), failure.trailers());
            }
            metrics.leaveRequest();
            return true;
        }

        private void refuse(Reason reason, String message) {
            closed = true;
            bound.recorder().failed(bound.recorder().start(), reason);
            call.close(WireErrors.status(reason, message), WireErrors.trailers(reason, message));
        }
    }
}
