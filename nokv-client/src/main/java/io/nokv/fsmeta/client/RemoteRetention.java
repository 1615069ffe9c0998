package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.ConfigureSnapshotsRequest;
import io.nokv.proto.fsmeta.v1.EstimateSnapshotSpaceResponse;
import io.nokv.proto.fsmeta.v1.ListSnapshotsRequest;
import io.nokv.proto.fsmeta.v1.NarrowSnapshotRequest;
import java.util.List;

/** The {@link SnapshotRetention} of a server. */
record RemoteRetention(ClientConnection connection) implements SnapshotRetention {
    @Override
    public boolean keepsHistory() {
        return connection.call(Rpc.CONFIGURE_SNAPSHOTS, ConfigureSnapshotsRequest.getDefaultInstance())
                .getKeepHistory();
    }

    @Override
    public void setKeepsHistory(boolean keeps) {
        connection.call(Rpc.CONFIGURE_SNAPSHOTS, ConfigureSnapshotsRequest.newBuilder().setKeepHistory(keeps).build());
    }

    @Override
    public SnapshotInfo narrow(String mount, long rootInode, long readVersion) {
        return WireValues.snapshot(connection.call(Rpc.NARROW_SNAPSHOT, NarrowSnapshotRequest.newBuilder()
                .setMount(mount).setRootInode(rootInode).setReadVersion(readVersion).build()));
    }

    @Override
    public List<Space> estimateSpace(String mount) {
        return space(Rpc.ESTIMATE_SNAPSHOT_SPACE, mount);
    }

    @Override
    public List<Space> measureBlobs(String mount) {
        try {
            return space(Rpc.MEASURE_SNAPSHOT_BLOBS, mount);
        } catch (NamespaceException e) {
            // In a pipeline, an earlier server rejects an unknown call as an invalid argument.
            throw e.reason() == Reason.INVALID_ARGUMENT
                    && String.valueOf(e.getMessage()).contains("unknown to this server")
                            ? new NamespaceException(Reason.UNSUPPORTED,
                                    "measuring blobs requires a server of release 0.5.0 or later", e)
                            : e;
        }
    }

    private List<Space> space(Rpc<ListSnapshotsRequest, EstimateSnapshotSpaceResponse> rpc, String mount) {
        return connection.call(rpc, ListSnapshotsRequest.newBuilder().setMount(mount).build())
                .getSnapshotsList().stream()
                .map(one -> new Space(one.getRootInode(), one.getReadVersion(), one.getHeldBytes())).toList();
    }
}
