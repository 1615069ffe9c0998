package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.EarlierReleases;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesRequest;
import io.nokv.proto.fsmeta.v1.PipelineCall;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The request for a server's capabilities. */
final class RemoteCapabilities {
    private RemoteCapabilities() {}

    /** Returns the capabilities that the server announces and this client knows. Probes a server that announces none. */
    static Set<Capability> read(ClientConnection connection) {
        try {
            List<String> names = connection.call(Rpc.GET_CAPABILITIES, GetCapabilitiesRequest.getDefaultInstance())
                    .getNamesList();
            Set<Capability> found = EnumSet.allOf(Capability.class);
            found.removeIf(capability -> !names.contains(capability.name()));
            return found;
        } catch (NamespaceException e) {
            if (e.reason() != Reason.UNSUPPORTED) {
                throw e;
            }
            return EarlierReleases.capabilities(
                    name -> Rpc.ALL.stream().anyMatch(rpc -> rpc.name().equals(name) && hasCall(connection, rpc)));
        }
    }

    /** Sends an empty request. A server that has the RPC rejects its arguments, whatever the user's rights are. */
    private static <Q, R> boolean hasCall(ClientConnection connection, Rpc<Q, R> rpc) {
        try {
            connection.call(rpc, rpc.request(PipelineCall.getDefaultInstance()));
            return true;
        } catch (NamespaceException e) {
            return switch (e.reason()) {
                case UNSUPPORTED -> false;
                case INVALID_ARGUMENT, INVALID_NAME, MOUNT_NOT_FOUND, NOT_PERMITTED -> true;
                default -> throw e;
            };
        }
    }
}
