package io.nokv.server.cluster;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.time.Horizon;
import io.nokv.control.time.Timestamp;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SharedCommit;
import io.nokv.fsmeta.exec.OpenPart;
import io.nokv.fsmeta.grpc.wire.WireContext;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.kv.shared.Stores;
import io.nokv.proto.cluster.v1.AskPartsRequest;
import io.nokv.proto.cluster.v1.BeginTxn;
import io.nokv.proto.cluster.v1.CommitTxn;
import io.nokv.proto.cluster.v1.Decision;
import io.nokv.proto.cluster.v1.PartStatus;
import io.nokv.proto.cluster.v1.PassedTxnGrpc;
import io.nokv.proto.cluster.v1.SharedTxn;
import io.nokv.proto.cluster.v1.TxnOutcome;
import io.nokv.proto.cluster.v1.TxnRequest;
import io.nokv.proto.cluster.v1.TxnResponse;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A part of a transaction at the node that leads the region of a mount. Not thread-safe. */
final class PassedPart implements OpenPart {
    private static final long ANSWER_MILLIS = 3_000;
    /** So many changes are on their way at most. */
    private static final int AHEAD = 256;

    private final NodeCall<TxnRequest, TxnResponse> call;
    private final Horizon horizon;
    /** Whether the answer to the first request has come. */
    private boolean begun;

    private PassedPart(NodeCall<TxnRequest, TxnResponse> call, Horizon horizon) {
        this.call = call;
        this.horizon = horizon;
    }

    /**
     * Does not wait: the first change tells when it cannot begin.
     *
     * @param horizon of this node: changes get greater versions, and what it reads next has them
     * @param leads whether the node still does, as far as this one knows
     */
    static OpenPart begin(ManagedChannel node, String mount, long version, Horizon horizon,
            BooleanSupplier leads) {
        PassedPart part = new PassedPart(new NodeCall<>(PassedTxnGrpc.newStub(node)::transact, leads), horizon);
        part.call.send(TxnRequest.newBuilder()
                .setBegin(BeginTxn.newBuilder().setMount(mount).setVersion(version)).build());
        return part;
    }

    /** See {@link Stores#ask}. */
    static List<Stores.Status> ask(ManagedChannel node, byte[] store, List<io.nokv.kv.layout.SharedTxn> txns) {
        AskPartsRequest.Builder request = AskPartsRequest.newBuilder().setStore(ByteString.copyFrom(store));
        txns.forEach(txn -> request.addTxnsBuilder().setVersion(txn.commitTs().value()).setNumber(txn.number()));
        try {
            List<PartStatus> statuses = PassedTxnGrpc.newBlockingStub(node)
                    .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS).askParts(request.build())
                    .getStatusesList();
            List<Stores.Status> answers = new ArrayList<>(txns.size());
            for (PartStatus status : statuses) {
                answers.add(switch (status) {
                    case PART_STATUS_ABSENT -> Stores.Status.ABSENT;
                    case PART_STATUS_DURABLE -> Stores.Status.DURABLE;
                    case PART_STATUS_NOTED -> Stores.Status.NOTED;
                    case PART_STATUS_UNSPECIFIED, UNRECOGNIZED -> throw new NokvException(FailureCode.OVERLOADED,
                            "a node of another version leads the region");
                });
            }
            return answers;
        } catch (StatusRuntimeException e) {
            throw new NokvException(FailureCode.OVERLOADED, "the node that leads the region does not answer", e);
        }
    }

    /** @param whenLost why there is no answer when the node is lost */
    private TxnResponse ask(TxnRequest.Builder request, Reason whenLost) {
        boolean sent = send(request);
        awaitBegun();
        return await(sent ? whenLost : Reason.CONFLICT);
    }

    /** False when the node is gone. */
    private boolean send(TxnRequest.Builder request) {
        return call.send(request.setHorizon(horizon.newest().value()).build());
    }

    private void awaitBegun() {
        if (!begun) {
            await(Reason.OVERLOADED);
            begun = true;
        }
    }

    private TxnResponse await(Reason whenLost) {
        TxnResponse response;
        try {
            response = call.await();
        } catch (NodeCall.Lost e) {
            throw new NamespaceException(whenLost,
                    "a node that leads a region of this transaction was lost (" + e.getMessage() + ")", e);
        }
        if (response.hasError()) {
            throw WireErrors.exception(response.getError());
        }
        return response;
    }

    @Override
    public Applied apply(Mutation mutation) {
        return applied(ask(request(mutation), Reason.CONFLICT));
    }

    private static TxnRequest.Builder request(Mutation mutation) {
        return TxnRequest.newBuilder().setApply(WireRequests.step(mutation)).setContext(
                WireContext.put(CallContext.current().withAsyncLeader(0), PipelineCall.getDefaultInstance()));
    }

    /** Sends them one behind the other, and does not wait for each answer. */
    @Override
    public List<Applied> applyAll(List<Mutation> mutations) {
        List<Applied> all = new ArrayList<>(mutations.size());
        NamespaceException refused = null;
        int sent = 0;
        for (int answered = 0; answered < sent || refused == null && sent < mutations.size(); answered++) {
            while (refused == null && sent < mutations.size() && sent - answered < AHEAD) {
                send(request(mutations.get(sent++)));
            }
            awaitBegun();
            try {
                all.add(applied(await(Reason.CONFLICT)));
            } catch (NamespaceException e) {
                refused = refused == null ? e : refused;
            }
        }
        if (refused != null) {
            throw refused;
        }
        return all;
    }

    private static Applied applied(TxnResponse response) {
        return new Applied(WireValues.result(response.getResult()),
                response.getRowsList().stream().map(row -> new Row(row.getKey().toByteArray(),
                        row.hasValue() ? row.getValue().toByteArray() : null)).toList(),
                response.getMoves());
    }

    @Override
    public void rollbackTo(int changes) {
        ask(TxnRequest.newBuilder().setRollbackTo(changes), Reason.CONFLICT);
    }

    @Override
    public List<Quota> quotas(String mount) {
        return ask(TxnRequest.newBuilder().setQuotas(mount), Reason.CONFLICT).getQuotasList().stream()
                .map(WireValues::quota).toList();
    }

    @Override
    public long commit() {
        long version = ask(TxnRequest.newBuilder().setCommit(CommitTxn.getDefaultInstance()), Reason.UNKNOWN_OUTCOME)
                .getVersion();
        horizon.saw(new Timestamp(version));
        return version;
    }

    @Override
    public boolean commit(SharedCommit shared) {
        TxnResponse response = ask(TxnRequest.newBuilder().setCommitPart(SharedTxn.newBuilder()
                .setVersion(shared.version()).setNumber(shared.number()).addAllMounts(shared.mounts())),
                Reason.UNKNOWN_OUTCOME);
        if (response.getOutcome() == TxnOutcome.TXN_OUTCOME_DURABLE) {
            call.send(TxnRequest.newBuilder().setDecision(switch (shared.await()) {
                case COMMIT -> Decision.DECISION_COMMIT;
                case ABORT -> Decision.DECISION_ABORT;
                case UNKNOWN -> Decision.DECISION_UNSPECIFIED;
            }).build());
            response = await(Reason.UNKNOWN_OUTCOME);
        }
        if (response.getOutcome() == TxnOutcome.TXN_OUTCOME_COMMITTED) {
            horizon.saw(new Timestamp(shared.version()));
            return true;
        }
        shared.notBefore(response.getVersion());
        return false;
    }

    @Override
    public void close() {
        call.close();
    }
}
