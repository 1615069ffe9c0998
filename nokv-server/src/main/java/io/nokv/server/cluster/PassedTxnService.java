package io.nokv.server.cluster;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Scheduler;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SharedCommit;
import io.nokv.fsmeta.exec.OpenPart;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.kv.layout.SharedTxn;
import io.nokv.kv.shared.Stores;
import io.nokv.proto.cluster.v1.AskPartsRequest;
import io.nokv.proto.cluster.v1.AskPartsResponse;
import io.nokv.proto.cluster.v1.PartStatus;
import io.nokv.proto.cluster.v1.PassedTxnGrpc.PassedTxnImplBase;
import io.nokv.proto.cluster.v1.TxnOutcome;
import io.nokv.proto.cluster.v1.TxnRequest;
import io.nokv.proto.cluster.v1.TxnResponse;
import io.nokv.proto.cluster.v1.WrittenRow;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Parts of transactions that other nodes coordinate, in the regions that this node leads. Thread-safe. */
final class PassedTxnService extends PassedTxnImplBase {
    /** After which the regions find out by themselves what becomes of a transaction. */
    private static final long DOUBT_MILLIS = 1_000;

    private final NodeRegions regions;
    private final Scheduler scheduler;

    PassedTxnService(NodeRegions regions, Scheduler scheduler) {
        this.regions = regions;
        this.scheduler = scheduler;
    }

    @Override
    public void askParts(AskPartsRequest request, StreamObserver<AskPartsResponse> out) {
        scheduler.execute("ask-parts", () -> {
            List<SharedTxn> txns = request.getTxnsList().stream()
                    .map(txn -> new SharedTxn(new Timestamp(txn.getVersion()), txn.getNumber(), List.of())).toList();
            try {
                AskPartsResponse.Builder response = AskPartsResponse.newBuilder();
                regions.status(request.getStore().toByteArray(), txns)
                        .forEach(status -> response.addStatuses(PassedTxnService.of(status)));
                out.onNext(response.build());
                out.onCompleted();
            } catch (NokvException e) {
                out.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
            }
        });
    }

    private static PartStatus of(Stores.Status status) {
        return switch (status) {
            case ABSENT -> PartStatus.PART_STATUS_ABSENT;
            case DURABLE -> PartStatus.PART_STATUS_DURABLE;
            case NOTED -> PartStatus.PART_STATUS_NOTED;
        };
    }

    @Override
    public StreamObserver<TxnRequest> transact(StreamObserver<TxnResponse> out) {
        Conversation conversation = new Conversation((ServerCallStreamObserver<TxnResponse>) out);
        ((ServerCallStreamObserver<TxnResponse>) out).setOnCancelHandler(conversation::onCompleted);
        scheduler.execute("passed-txn", conversation::work);
        return conversation;
    }

    /** One transaction. Requests come on an event loop. */
    private final class Conversation implements StreamObserver<TxnRequest> {
        /** An empty request ends it. */
        private final BlockingQueue<TxnRequest> requests = new LinkedBlockingQueue<>();
        private final ServerCallStreamObserver<TxnResponse> out;
        private OpenPart part;

        Conversation(ServerCallStreamObserver<TxnResponse> out) {
            this.out = out;
        }

        @Override
        public void onNext(TxnRequest request) {
            requests.add(request);
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            requests.add(TxnRequest.getDefaultInstance());
        }

        private void work() {
            try {
                TxnRequest request = requests.take();
                while (request.getRequestCase() != TxnRequest.RequestCase.REQUEST_NOT_SET) {
                    // A decision that comes too late: the regions have found out by themselves.
                    if (!request.hasDecision()) {
                        out.onNext(answer(request));
                    }
                    request = requests.take();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                if (part != null) {
                    part.close();
                }
                if (!out.isCancelled()) {
                    out.onCompleted();
                }
            }
        }

        private TxnResponse answer(TxnRequest request) {
            TxnResponse.Builder response = TxnResponse.newBuilder();
            regions.horizon().saw(new Timestamp(request.getHorizon()));
            try {
                carryOut(request, response);
            } catch (RuntimeException e) {
                NamespaceException failure = e instanceof NamespaceException known
                        ? known
                        : e instanceof NokvException below
                                ? NamespaceException.of(below)
                                : new NamespaceException(Reason.INTERNAL, e.toString(), e);
                response.clear().setError(WireErrors.error(failure.reason(), failure.getMessage()));
            }
            return response.build();
        }

        private void carryOut(TxnRequest request, TxnResponse.Builder response) {
            if (part == null && !request.hasBegin()) {
                throw new NamespaceException(Reason.CLOSED, "the transaction could not begin");
            }
            switch (request.getRequestCase()) {
                case BEGIN -> part = regions.beginPart(request.getBegin().getMount(), request.getBegin().getVersion());
                case APPLY -> {
                    OpenPart.Applied applied = WireContext.of(request.getContext())
                            .call(() -> part.apply((Mutation) WireRequests.operation(request.getApply(), 0)));
                    response.setResult(WireValues.result(applied.result())).setMoves(applied.moves());
                    for (OpenPart.Row row : applied.rows()) {
                        WrittenRow.Builder written = response.addRowsBuilder().setKey(ByteString.copyFrom(row.key()));
                        if (row.value() != null) {
                            written.setValue(ByteString.copyFrom(row.value()));
                        }
                    }
                }
                case ROLLBACK_TO -> part.rollbackTo((int) request.getRollbackTo());
                case QUOTAS -> part.quotas(request.getQuotas())
                        .forEach(quota -> response.addQuotas(WireValues.quota(quota)));
                case COMMIT -> response.setVersion(part.commit()).setOutcome(TxnOutcome.TXN_OUTCOME_COMMITTED);
                case COMMIT_PART -> {
                    Shared shared = new Shared(request.getCommitPart());
                    response.setOutcome(part.commit(shared)
                            ? TxnOutcome.TXN_OUTCOME_COMMITTED
                            : TxnOutcome.TXN_OUTCOME_NOT_YET).setVersion(shared.present);
                }
                case DECISION, REQUEST_NOT_SET -> throw new IllegalArgumentException("a request of another version");
            }
        }

        /** The coordinator is at the other end of the call. */
        private final class Shared implements SharedCommit {
            private final io.nokv.proto.cluster.v1.SharedTxn txn;
            private long present;

            Shared(io.nokv.proto.cluster.v1.SharedTxn txn) {
                this.txn = txn;
            }

            @Override
            public long version() {
                return txn.getVersion();
            }

            @Override
            public long number() {
                return txn.getNumber();
            }

            @Override
            public List<Long> mounts() {
                return txn.getMountsList();
            }

            @Override
            public Decision await() {
                out.onNext(TxnResponse.newBuilder().setOutcome(TxnOutcome.TXN_OUTCOME_DURABLE).build());
                try {
                    TxnRequest next = requests.poll(DOUBT_MILLIS, TimeUnit.MILLISECONDS);
                    if (next == null) {
                        return Decision.UNKNOWN;
                    }
                    if (!next.hasDecision()) {
                        // The end of the call.
                        requests.add(next);
                        return Decision.UNKNOWN;
                    }
                    return switch (next.getDecision()) {
                        case DECISION_COMMIT -> Decision.COMMIT;
                        case DECISION_ABORT -> Decision.ABORT;
                        case DECISION_UNSPECIFIED, UNRECOGNIZED -> Decision.UNKNOWN;
                    };
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return Decision.UNKNOWN;
                }
            }

            @Override
            public void notBefore(long version) {
                present = version;
            }
        }
    }
}
