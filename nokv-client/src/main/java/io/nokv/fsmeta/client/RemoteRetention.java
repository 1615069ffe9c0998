package io.nokv.fsmeta.client;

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
        return space(connection.call(Rpc.ESTIMATE_SNAPSHOT_SPACE,
                ListSnapshotsRequest.newBuilder().setMount(mount).build()));
    }

    @Override
    public List<Space> measureBlobs(String mount) {
        return space(connection.call(Rpc.MEASURE_SNAPSHOT_BLOBS,
                ListSnapshotsRequest.newBuilder().setMount(mount).build()));
    }

    private static List<Space> space(EstimateSnapshotSpaceResponse response) {
        return response.getSnapshotsList().stream()
                .map(one -> new Space(one.getRootInode(), one.getReadVersion(), one.getHeldBytes())).toList();
    }
}
