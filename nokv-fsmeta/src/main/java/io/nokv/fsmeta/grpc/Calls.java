package io.nokv.fsmeta.grpc;

import com.google.protobuf.MessageLite;
import io.nokv.base.error.Invariant;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.Failures.Failure;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireResponseLimit;
import io.nokv.proto.fsmeta.v1.BatchGetAttrRequest;
import io.nokv.proto.fsmeta.v1.BatchGetContentRequest;
import io.nokv.proto.fsmeta.v1.BatchLookupRequest;
import io.nokv.proto.fsmeta.v1.BatchReadDirRequest;
import io.nokv.proto.fsmeta.v1.DuRequest;
import io.nokv.proto.fsmeta.v1.FindByXattrRequest;
import io.nokv.proto.fsmeta.v1.GetContentRequest;
import io.nokv.proto.fsmeta.v1.GetReadVersionResponse;
import io.nokv.proto.fsmeta.v1.LeaseDirectoryRequest;
import io.nokv.proto.fsmeta.v1.ListPathRequest;
import io.nokv.proto.fsmeta.v1.ListReleasedBlobsRequest;
import io.nokv.proto.fsmeta.v1.ListSubtreeRequest;
import io.nokv.proto.fsmeta.v1.ListXattrsRequest;
import io.nokv.proto.fsmeta.v1.LookupPathRequest;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import io.nokv.proto.fsmeta.v1.PipelineCall.CallCase;
import io.nokv.proto.fsmeta.v1.PipelineReply;
import io.nokv.proto.fsmeta.v1.ReadChangesRequest;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.StatRequest;
import io.nokv.proto.fsmeta.v1.SyncResponse;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.WriteContentRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Every call that is no stream with its handler: the same table serves unary calls and the pipeline. Immutable. */
final class Calls {
    /** Bytes of a path that an event loop resolves; longer ones have components enough to hold the others up. */
    private static final int MAX_PATH_IN_PLACE = 256;
    /** What a call reads while others wait for its end; some hundred microseconds. */
    private static final int MAX_ITEMS_AMONG_OTHERS = 512;
    /** Entries of a directory lie together: so many of them cost as much. */
    private static final int MAX_PAGE_AMONG_OTHERS = 1_024;
    /** About how many reads cost as much as a change. */
    private static final int CHANGES_LIKE_READS = 16;
    /** Answers with more have their memory counted. */
    private static final int MAX_ITEMS_UNCOUNTED = 64;
    /** The most that an entry has on the wire: a symlink with a long name and a long target. */
    private static final int MAX_ENTRY_BYTES = NamespaceLimits.MAX_TARGET_BYTES + FileName.MAX_BYTES + 150;
    private static final int USUAL_ENTRY_BYTES = 100;
    /** This many extents or blob ids count as one item. */
    private static final int SMALL_ITEMS_PER_ENTRY = 16;
    /** A change of content of this size has hundreds of extents. */
    private static final int LARGE_CHANGE_BYTES = 8_192;
    /** How much more a message has on the heap than on the wire. */
    private static final int HEAP_PER_WIRE_BYTE = 4;

    /** What an answer has in memory. */
    static long memoryOf(Object answer) {
        return (long) HEAP_PER_WIRE_BYTE * ((MessageLite) answer).getSerializedSize();
    }

    /** A call, how it is answered and where it is counted. */
    record Bound<Q, R>(Rpc<Q, R> rpc, Handler<Q, R> handler, RpcMetrics.Recorder recorder, Failures failures,
            SlowCalls slow, int maxPageBytes, int maxResponseBytes) {
        /** Runs the call. A transaction is the only change whose response can exceed a limit, and it checks that before it commits. */
        R handle(Q request, CallContext context, WireResponseLimit limit) {
            return (rpc == Rpc.TRANSACT ? context.withResponseLimit(limit) : context)
                    .call(() -> handler.handle(request));
        }

        void succeeded(long startNanos, Object request) {
            slow.ended(rpc.name(), request, recorder.succeeded(startNanos), null);
        }

        void failed(long startNanos, Object request, Reason reason) {
            slow.ended(rpc.name(), request, recorder.failed(startNanos, reason), reason);
        }

        /** Returns whether a request reads a few rows and has a small response. */
        boolean isPointRead(Q request) {
            return request instanceof StatRequest stat
                    ? !stat.getWithXattrs() && !stat.getWithContent()
                    : rpc.kind() == Rpc.Kind.POINT_READ;
        }

        boolean isPointRead(PipelineCall call) {
            return isPointRead(rpc.request(call));
        }

        /** Returns whether an event loop may try to respond to a request. Its rows are usually in memory. */
        boolean inPlace(Q request) {
            return isPointRead(request) && switch (request) {
                case LookupPathRequest lookup -> lookup.getPath().size() <= MAX_PATH_IN_PLACE;
                case StatRequest stat -> stat.getPath().getPath().size() <= MAX_PATH_IN_PLACE;
                default -> true;
            };
        }

        boolean inPlace(PipelineCall call) {
            return inPlace(rpc.request(call));
        }

        /**
         * Whether answering wants a core for milliseconds: pages, batches and transactions beyond a few hundred items, and trees, whose size
         * nobody knows before.
         */
        boolean takesLong(Q request) {
            int weight = rpc == Rpc.TRANSACT ? CHANGES_LIKE_READS : 1;
            Object listing = request instanceof ListPathRequest byPath ? PathCalls.listing(byPath) : request;
            int most = listing instanceof ReadDirRequest || listing instanceof LeaseDirectoryRequest
                    ? MAX_PAGE_AMONG_OTHERS
                    : MAX_ITEMS_AMONG_OTHERS;
            return listing instanceof DuRequest || items(request) * weight > most;
        }

        private static int items(Object request) {
            return switch (request) {
                case ReadDirRequest r -> r.getLimit();
                case BatchReadDirRequest r -> Math.max(r.getLimit(), r.getDirectoriesCount());
                case ListSubtreeRequest r -> r.getLimit();
                case ListXattrsRequest r -> 1 + r.getFurtherInodesCount();
                case FindByXattrRequest r -> r.getLimit();
                case ReadChangesRequest r -> r.getLimit();
                case LeaseDirectoryRequest r -> r.getLimit();
                case BatchLookupRequest r -> r.getNamesCount();
                case BatchGetAttrRequest r -> r.getInodesCount();
                case TransactRequest r -> r.getStepsCount();
                case ListPathRequest r -> items(PathCalls.listing(r));
                case BatchGetContentRequest r -> r.getInodesCount();
                case GetContentRequest r -> r.getLimit() / SMALL_ITEMS_PER_ENTRY;
                case ListReleasedBlobsRequest r -> r.getLimit() / SMALL_ITEMS_PER_ENTRY;
                case WriteContentRequest r ->
                    r.getSerializedSize() > LARGE_CHANGE_BYTES ? MAX_ITEMS_AMONG_OTHERS + 1 : 1;
                default -> 1;
            };
        }

        /** How much memory the answer may need; 0 for small ones, which nobody counts. */
        long answerBytes(Q request) {
            long items = items(request);
            if (items <= MAX_ITEMS_UNCOUNTED) {
                return 0;
            }
            return HEAP_PER_WIRE_BYTE * (request instanceof TransactRequest changes
                    ? changes.getSerializedSize() + items * USUAL_ENTRY_BYTES
                    : Math.min(items * MAX_ENTRY_BYTES, maxPageBytes));
        }

        /** As {@link #answerBytes}. */
        long answerBytes(PipelineCall call) {
            return answerBytes(rpc.request(call));
        }

        /** As {@link #takesLong}. */
        boolean takesLong(PipelineCall call) {
            return takesLong(rpc.request(call));
        }

        /** Answers one call of a pipeline; WouldWait, and nothing counted, when the thread may not wait for the answer. */
        PipelineReply answer(PipelineCall call, WireResponseLimit ofStream) {
            long start = recorder.start();
            PipelineReply reply;
            try {
                reply = respond(call, ofStream);
            } catch (WaitFree.WouldWait e) {
                recorder.handedOver();
                throw e;
            } catch (Throwable t) {
                return failed(start, call, t);
            }
            succeeded(start, rpc.request(call));
            return reply;
        }

        /** Runs a call of a pipeline, without counting it. */
        PipelineReply respond(PipelineCall call, WireResponseLimit ofStream) {
            WireResponseLimit limit = call.getMaxResponseBytes() == 0
                    ? ofStream
                    : WireResponseLimit.ofBytes(Integer.toUnsignedLong(call.getMaxResponseBytes()));
            R response = handle(rpc.request(call), WireContext.of(call), limit);
            // An oversized message would break the stream, and with it the responses to committed changes.
            if (rpc.kind() == Rpc.Kind.READ && ((MessageLite) response).getSerializedSize() > limit.maxBytes()) {
                throw limit.exceeded(((MessageLite) response).getSerializedSize(), "read the list with SQL");
            }
            return rpc.reply(call.getId(), response);
        }

        /** Counts a failed call of a pipeline, and returns its reply. */
        PipelineReply failed(long startNanos, PipelineCall call, Throwable cause) {
            Failure failure = failures.of(rpc.name(), cause);
            failed(startNanos, rpc.request(call), failure.reason());
            return PipelineReply.newBuilder().setId(call.getId()).setError(failure.error()).build();
        }
    }

    private final List<Bound<?, ?>> all = new ArrayList<>();
    private final Map<CallCase, Bound<?, ?>> byCase = new EnumMap<>(CallCase.class);
    private final RpcMetrics metrics;
    private final Failures failures;
    private final SlowCalls slow;
    private final Admission admission;
    private final int maxPageBytes;
    private final int maxResponseBytes;

    private Calls(GrpcServerOptions options, RpcMetrics metrics, Failures failures, SlowCalls slow,
            Admission admission) {
        this.admission = admission;
        this.slow = slow;
        this.metrics = metrics;
        this.failures = failures;
        this.maxPageBytes = options.maxPageBytes();
        this.maxResponseBytes = options.maxResponseBytes();
    }

    /**
     * Creates the calls that a server offers to the other servers of its database.
     *
     * @param readVersion handles {@code GetReadVersion}; null if that is not offered
     */
    Calls(ForwardedOperations operations, LongSupplier readVersion, GrpcServerOptions options, RpcMetrics metrics,
            Failures failures) {
        this(options, metrics, failures, SlowCalls.NONE, Admission.ALL);
        bindForwarded(operations);
        if (readVersion != null) {
            bind(Rpc.GET_READ_VERSION,
                    _ -> GetReadVersionResponse.newBuilder().setVersion(readVersion.getAsLong()).build());
        }
    }

    /** Creates the calls of a client. */
    Calls(Namespace namespace, GrpcServerOptions options, RpcMetrics metrics, Failures failures, SlowCalls slow,
            Admission admission) {
        this(options, metrics, failures, slow, admission);
        ReadCalls reads = new ReadCalls(namespace, options.maxPageBytes());
        reads.bindTo(this::bind);
        new ContentCalls(namespace, options.maxPageBytes()).bindTo(this::bind);
        bindForwarded(ForwardedOperations.of(namespace));
        bind(Rpc.SYNC, q -> SyncResponse.newBuilder()
                .setLeader(namespace.sync(WireRequests.mount(q.getMount()), q.getLeader(), q.getVersion())).build());
        new PathCalls(namespace, reads).bindTo(this::bind);
        new AdminCalls(namespace).bindTo(this::bind);
        new DraftCalls(namespace).bindTo(this::bind);
        new IndexCalls(namespace).bindTo(this::bind);
        new SessionCalls(namespace).bindTo(this::bind);
        new JournalCalls(namespace).bindTo(this::bind);
    }

    private void bindForwarded(ForwardedOperations operations) {
        new ChangeCalls(operations).bindTo(this::bind);
    }

    private <Q, R> void bind(Rpc<Q, R> rpc, Handler<Q, R> handler) {
        Bound<Q, R> bound = new Bound<>(rpc, admitted(rpc, handler), metrics.recorder(rpc), failures, slow,
                maxPageBytes, maxResponseBytes);
        all.add(bound);
        Invariant.check(byCase.put(rpc.callCase(), bound) == null, "two handlers for " + rpc);
    }

    /** Renewals are exempt: a user who is over the quota must not lose open files and locks for it, or delay the writers of a leased directory. */
    private <Q, R> Handler<Q, R> admitted(Rpc<Q, R> rpc, Handler<Q, R> handler) {
        return admission == Admission.ALL || rpc == Rpc.RENEW_SESSION || rpc == Rpc.RENEW_DIRECTORY_LEASES
                ? handler
                : request -> {
                    admission.admitRequest();
                    try {
                        return handler.handle(request);
                    } catch (WaitFree.WouldWait e) {
                        admission.refundRequest();
                        throw e;
                    }
                };
    }

    /** Returns the response limit for clients that declare none. */
    int maxResponseBytes() {
        return maxResponseBytes;
    }

    List<Bound<?, ?>> all() {
        return all;
    }

    /** Null for a call that this server does not know. */
    Bound<?, ?> of(CallCase callCase) {
        return byCase.get(callCase);
    }
}
