package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.MutationResponse;
import java.util.concurrent.CompletableFuture;

/** The RPC and the request that carry one mutation. */
record MutationCall<Q>(Rpc<Q, MutationResponse> rpc, Q request) {
    static MutationCall<?> of(Mutation mutation, RequestId id) {
        return switch (mutation) {
            case Mutation.Create m -> new MutationCall<>(Rpc.CREATE, WireRequests.create(m, id));
            case Mutation.SetAttr m -> new MutationCall<>(Rpc.SET_ATTR, WireRequests.setAttr(m, id));
            case Mutation.Link m -> new MutationCall<>(Rpc.LINK, WireRequests.link(m, id));
            case Mutation.Open m -> new MutationCall<>(Rpc.OPEN, WireRequests.open(m, id));
            case Mutation.Close m -> new MutationCall<>(Rpc.CLOSE, WireRequests.close(m, id));
            case Mutation.Unlink m -> new MutationCall<>(Rpc.UNLINK, WireRequests.unlink(m, id));
            case Mutation.RemoveDir m -> new MutationCall<>(Rpc.REMOVE_DIR, WireRequests.removeDir(m, id));
            case Mutation.RemoveSubtree m -> new MutationCall<>(Rpc.REMOVE_SUBTREE, WireRequests.removeSubtree(m, id));
            case Mutation.Rename m -> new MutationCall<>(Rpc.RENAME, WireRequests.rename(m, id));
            case Mutation.SetXattr m -> new MutationCall<>(Rpc.SET_XATTR, WireRequests.setXattr(m, id));
            case Mutation.WriteContent m -> new MutationCall<>(Rpc.WRITE_CONTENT, WireContents.write(m, id));
            case Mutation.RemoveXattr m -> new MutationCall<>(Rpc.REMOVE_XATTR, WireRequests.removeXattr(m, id));
        };
    }

    MutationResult send(ClientConnection connection) {
        return WireValues.result(connection.call(rpc, request));
    }

    CompletableFuture<MutationResult> sendAsync(ClientConnection connection) {
        return connection.callAsync(rpc, request, WireValues::result);
    }
}
