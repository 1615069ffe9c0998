package io.nokv.fsmeta.client;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.proto.fsmeta.v1.CopyClusterRequest;
import io.nokv.proto.fsmeta.v1.CopyClusterResponse;

/** The client's end of a CopyCluster stream. */
final class RemoteClusterCopy implements ClusterCopy {
    private final ClientCall<CopyClusterRequest, CopyClusterResponse> call;
    private final AnswerReader<CopyClusterResponse> responses;
    private final byte[] header;

    /** Returns once the server holds a version. */
    RemoteClusterCopy(RetryScheduler retries) {
        this.call = retries.newCall(Rpc.COPY_CLUSTER.method());
        this.responses = AnswerReader.start(call, "the copy");
        try {
            this.header = receive(responses);
        } catch (RuntimeException e) {
            call.cancel("the copy failed", null);
            throw e;
        }
    }

    private static byte[] receive(AnswerReader<CopyClusterResponse> responses) {
        ByteString all = ByteString.EMPTY;
        while (true) {
            CopyClusterResponse next = responses.next();
            if (next == null) {
                throw new NamespaceException(Reason.CLOSED,
                        "the server ended the copy stream before the backup was complete; repeat the backup");
            }
            all = all.concat(next.getContent());
            if (!next.getMore()) {
                return all.toByteArray();
            }
        }
    }

    @Override
    public byte[] header() {
        return header.clone();
    }

    @Override
    public byte[] read(byte[] request) {
        call.sendMessage(CopyClusterRequest.newBuilder().setPages(ByteString.copyFrom(request)).build());
        return receive(responses);
    }

    @Override
    public void close() {
        call.cancel("the copy was closed", null);
    }
}
