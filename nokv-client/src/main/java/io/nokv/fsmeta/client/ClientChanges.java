package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.SyncRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The changes and transactions of a {@link NamespaceClient}. */
public sealed interface ClientChanges extends Namespace permits NamespaceClient {
    private ClientConnection connection() {
        return ((NamespaceClient) this).connection;
    }

    @Override
    default MutationResult apply(Mutation mutation, @Nullable RequestId id) {
        return MutationCall.of(mutation, connection().id(id)).send(connection(), Destination.of(mutation));
    }

    default CompletableFuture<MutationResult> applyAsync(Mutation mutation, @Nullable RequestId id) {
        return MutationCall.of(mutation, connection().id(id)).sendAsync(connection(), Destination.of(mutation));
    }

    @Override
    default MutationResult apply(Change change, @Nullable RequestId id) {
        Destination to = Destination.of(change);
        // Only a step can carry may_fail.
        return change.mayFail()
                ? transact(List.of(change), id).get(0)
                : WireValues.result(connection().call(Rpc.APPLY, to, WirePaths.apply(change, connection().id(id, to))));
    }

    default CompletableFuture<MutationResult> applyAsync(Change change, @Nullable RequestId id) {
        Destination to = Destination.of(change);
        return change.mayFail()
                ? transactAsync(List.of(change), id).thenApply(results -> results.get(0))
                : connection().callAsync(Rpc.APPLY, to, WirePaths.apply(change, connection().id(id, to)),
                        WireValues::result);
    }

    @Override
    default MutationResult renameSubtree(Mutation.Rename rename, @Nullable RequestId id) {
        return WireValues.result(
                connection().call(Rpc.RENAME_SUBTREE, Destination.of(rename),
                        WireRequests.rename(rename, connection().id(id))));
    }

    @Override
    default List<MutationResult> transact(List<? extends Operation> steps, @Nullable RequestId id) {
        Destination to = Destination.of(steps);
        return Messages.results(connection().call(Rpc.TRANSACT, to, Messages.transact(steps, connection().id(id, to))));
    }

    default CompletableFuture<List<MutationResult>> transactAsync(List<? extends Operation> steps,
            @Nullable RequestId id) {
        Destination to = Destination.of(steps);
        return connection().callAsync(Rpc.TRANSACT, to, Messages.transact(steps, connection().id(id, to)),
                Messages::results);
    }

    @Override
    default long sync(String mount, long leader, long version) {
        return connection()
                .call(Rpc.SYNC, SyncRequest.newBuilder().setMount(mount).setLeader(leader).setVersion(version).build())
                .getLeader();
    }
}
