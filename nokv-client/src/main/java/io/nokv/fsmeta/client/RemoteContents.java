package io.nokv.fsmeta.client;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.BackupHold;
import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobMove;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.BlobState;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Contents;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireHolds;
import io.nokv.fsmeta.grpc.wire.WireMoves;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.BatchGetContentRequest;
import io.nokv.proto.fsmeta.v1.BatchGetContentResponse;
import io.nokv.proto.fsmeta.v1.BeginHoldRequest;
import io.nokv.proto.fsmeta.v1.BeginUploadsRequest;
import io.nokv.proto.fsmeta.v1.BlobOwnershipInfo;
import io.nokv.proto.fsmeta.v1.BlobsRequest;
import io.nokv.proto.fsmeta.v1.DropHoldRequest;
import io.nokv.proto.fsmeta.v1.EntryInfo;
import io.nokv.proto.fsmeta.v1.FinishHoldRequest;
import io.nokv.proto.fsmeta.v1.GetBlobOwnershipRequest;
import io.nokv.proto.fsmeta.v1.GetContentRequest;
import io.nokv.proto.fsmeta.v1.GetContentResponse;
import io.nokv.proto.fsmeta.v1.ListBlobsRequest;
import io.nokv.proto.fsmeta.v1.ListBlobsResponse;
import io.nokv.proto.fsmeta.v1.ListHoldsRequest;
import io.nokv.proto.fsmeta.v1.ListReleasedBlobsRequest;
import io.nokv.proto.fsmeta.v1.MeasureRetainedBlobsRequest;
import io.nokv.proto.fsmeta.v1.MoveBlobsRequest;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import io.nokv.proto.fsmeta.v1.RenewUploadsRequest;
import io.nokv.proto.fsmeta.v1.SetBlobOwnershipRequest;
import io.nokv.proto.fsmeta.v1.SetMountOptionRequest;
import io.nokv.proto.fsmeta.v1.SetMountStorageRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link Contents} of a server. */
final class RemoteContents implements Contents {
    private final ClientConnection connection;

    RemoteContents(ClientConnection connection) {
        this.connection = connection;
    }

    @Override
    public ContentPage read(String mount, long inode, long offset, long length, int limit, long version) {
        GetContentResponse response = connection.call(Rpc.GET_CONTENT, GetContentRequest.newBuilder().setMount(mount)
                .setInode(inode).setOffset(offset).setLength(length).setLimit(limit).setVersion(version).build());
        return WireContents.page(response.getContent(), response.getVersion());
    }

    @Override
    public List<@Nullable ContentPage> readAll(String mount, List<Long> inodes, long version) {
        BatchGetContentResponse response = connection.call(Rpc.BATCH_GET_CONTENT,
                BatchGetContentRequest.newBuilder().setMount(mount).addAllInodes(inodes).setVersion(version).build());
        List<@Nullable ContentPage> pages = new ArrayList<>();
        for (BatchGetContentResponse.Found found : response.getAnswersList()) {
            pages.add(found.hasContent() ? WireContents.page(found.getContent(), response.getVersion()) : null);
        }
        return pages;
    }

    @Override
    public ContentDirPage readDirPlus(String mount, long directory, @Nullable FileName after, int limit, long version) {
        ReadDirPlusResponse response = connection.call(Rpc.READ_DIR_PLUS,
                Messages.readDir(mount, directory, after, limit, version).toBuilder().setWithContent(true).build());
        List<@Nullable ContentPage> pages = new ArrayList<>();
        for (EntryInfo entry : response.getEntriesList()) {
            pages.add(entry.hasContent() ? WireContents.page(entry.getContent(), response.getVersion()) : null);
        }
        return new ContentDirPage(Messages.dirPage(directory, response), pages);
    }

    @Override
    public Uploads beginUploads(String mount, long near, int count, long leaseMillis) {
        return WireContents.uploads(connection.call(Rpc.BEGIN_UPLOADS, BeginUploadsRequest.newBuilder().setMount(mount)
                .setNear(near).setCount(count).setLeaseMs(leaseMillis).build()));
    }

    @Override
    public Uploads adoptBlobs(String mount, List<BlobId> blobs, long leaseMillis) {
        return WireContents.uploads(connection.call(Rpc.BEGIN_UPLOADS, BeginUploadsRequest.newBuilder().setMount(mount)
                .addAllAdopt(WireContents.blobBytes(blobs)).setLeaseMs(leaseMillis).build()));
    }

    @Override
    public long renewUploads(String mount, List<BlobId> blobs, long leaseMillis) {
        return connection.call(Rpc.RENEW_UPLOADS, RenewUploadsRequest.newBuilder().setMount(mount)
                .addAllBlobs(WireContents.blobBytes(blobs)).setLeaseMs(leaseMillis).build()).getExpiresAtMs();
    }

    @Override
    public BlobTransfers transfers() {
        return new RemoteBlobs(connection);
    }

    @Override
    public void abortUploads(String mount, List<BlobId> blobs) {
        connection.call(Rpc.ABORT_UPLOADS, request(mount, blobs));
    }

    @Override
    public BackupHold beginHold(String id, String destination, long ttlMillis) {
        return WireHolds.hold(connection.call(Rpc.BEGIN_HOLD,
                BeginHoldRequest.newBuilder().setHold(id).setDestination(destination).setTtlMs(ttlMillis).build()));
    }

    @Override
    public BackupHold finishHold(String id, String backup, long version) {
        return WireHolds.hold(connection.call(Rpc.FINISH_HOLD,
                FinishHoldRequest.newBuilder().setHold(id).setBackup(backup).setVersion(version).build()));
    }

    @Override
    public List<BackupHold> holds() {
        return connection.call(Rpc.LIST_HOLDS, ListHoldsRequest.getDefaultInstance()).getHoldsList().stream()
                .map(WireHolds::hold).toList();
    }

    @Override
    public void dropHold(String id) {
        connection.call(Rpc.DROP_HOLD, DropHoldRequest.newBuilder().setHold(id).build());
    }

    @Override
    public List<BlobId> released(String mount, @Nullable BlobId after, int limit) {
        return WireContents.blobs(connection.call(Rpc.LIST_RELEASED_BLOBS, ListReleasedBlobsRequest.newBuilder()
                .setMount(mount).setAfter(after == null ? ByteString.EMPTY : WireContents.blob(after)).setLimit(limit)
                .build()).getBlobsList());
    }

    @Override
    public void acknowledge(String mount, List<BlobId> blobs) {
        connection.call(Rpc.ACKNOWLEDGE_BLOBS, request(mount, blobs));
    }

    @Override
    public List<BlobState> blobStates(String mount, List<BlobId> blobs) {
        return connection.call(Rpc.GET_BLOB_STATES, request(mount, blobs)).getStatesList().stream()
                .map(WireContents::state).toList();
    }

    @Override
    public List<RetainedBytes> measureRetained(String mount) {
        return connection
                .call(Rpc.MEASURE_RETAINED_BLOBS,
                        MeasureRetainedBlobsRequest.newBuilder().setMount(mount).build())
                .getRetainedList().stream()
                .filter(one -> one.getCauseValue() > 0 && one.getCauseValue() <= RetainedBytes.Cause.values().length)
                .map(one -> new RetainedBytes(
                        RetainedBytes.Cause.valueOf(one.getCause().name().substring("CAUSE_".length())), one.getBytes(),
                        one.getUntilMs(), one.getLowerBound()))
                .toList();
    }

    @Override
    public Mount setOption(String mount, MountOption option, boolean enabled) {
        return WireValues.mount(connection.call(Rpc.SET_MOUNT_OPTION, SetMountOptionRequest.newBuilder().setMount(mount)
                .setOption(WireContents.option(option)).setEnabled(enabled).build()));
    }

    @Override
    public Mount setStorage(String mount, MountStorage storage) {
        return WireValues.mount(connection.call(Rpc.SET_MOUNT_STORAGE,
                SetMountStorageRequest.newBuilder().setMount(mount).setStorage(WireContents.storage(storage)).build()));
    }

    private static BlobsRequest request(String mount, List<BlobId> blobs) {
        return BlobsRequest.newBuilder().setMount(mount).addAllBlobs(WireContents.blobBytes(blobs)).build();
    }

    @Override
    public BlobOwnership ownership(String mount) {
        return ownership(
                connection.call(Rpc.GET_BLOB_OWNERSHIP, GetBlobOwnershipRequest.newBuilder().setMount(mount).build()));
    }

    @Override
    public BlobOwnership confirmOwnership(String mount) {
        return ownership(connection.call(Rpc.SET_BLOB_OWNERSHIP,
                SetBlobOwnershipRequest.newBuilder().setMount(mount).setConfirm(true).build()));
    }

    @Override
    public BlobOwnership shareBlobs(String mount, String owner) {
        return ownership(connection.call(Rpc.SET_BLOB_OWNERSHIP,
                SetBlobOwnershipRequest.newBuilder().setMount(mount).setShareWith(owner).build()));
    }

    private static BlobOwnership ownership(BlobOwnershipInfo info) {
        return new BlobOwnership(info.getOwner(), info.getConfirmed());
    }

    @Override
    public BlobPage listBlobs(String mount, String token) {
        ListBlobsResponse page = connection.call(Rpc.LIST_BLOBS,
                ListBlobsRequest.newBuilder().setMount(mount).setToken(token).build());
        return new BlobPage(WireContents.blobs(page.getReferencedList()), WireContents.blobs(page.getUploadingList()),
                page.getNext());
    }

    @Override
    public BlobMove moveBlobs(String mount, BlobMove.Phase phase, long sequence, BlobMove.Store target) {
        return WireMoves.move(connection.call(Rpc.MOVE_BLOBS, MoveBlobsRequest.newBuilder().setMount(mount)
                .setPhase(WireMoves.phase(phase)).setSequence(sequence).setTarget(WireMoves.store(target)).build()));
    }
}
