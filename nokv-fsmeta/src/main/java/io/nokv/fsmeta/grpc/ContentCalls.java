package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.BlobId;
import io.nokv.fsmeta.api.BlobOwnership;
import io.nokv.fsmeta.api.BlobPage;
import io.nokv.fsmeta.api.ContentDirPage;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RetainedBytes;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireHolds;
import io.nokv.fsmeta.grpc.wire.WireMoves;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.BatchGetContentRequest;
import io.nokv.proto.fsmeta.v1.BatchGetContentResponse;
import io.nokv.proto.fsmeta.v1.BeginHoldRequest;
import io.nokv.proto.fsmeta.v1.BeginUploadsRequest;
import io.nokv.proto.fsmeta.v1.BlobMoveInfo;
import io.nokv.proto.fsmeta.v1.BlobOwnershipInfo;
import io.nokv.proto.fsmeta.v1.BlobsRequest;
import io.nokv.proto.fsmeta.v1.BlobsResponse;
import io.nokv.proto.fsmeta.v1.DropHoldRequest;
import io.nokv.proto.fsmeta.v1.EntryInfo;
import io.nokv.proto.fsmeta.v1.FinishHoldRequest;
import io.nokv.proto.fsmeta.v1.GetBlobOwnershipRequest;
import io.nokv.proto.fsmeta.v1.GetBlobStatesResponse;
import io.nokv.proto.fsmeta.v1.GetContentRequest;
import io.nokv.proto.fsmeta.v1.GetContentResponse;
import io.nokv.proto.fsmeta.v1.HoldInfo;
import io.nokv.proto.fsmeta.v1.ListBlobsRequest;
import io.nokv.proto.fsmeta.v1.ListBlobsResponse;
import io.nokv.proto.fsmeta.v1.ListHoldsResponse;
import io.nokv.proto.fsmeta.v1.ListReleasedBlobsRequest;
import io.nokv.proto.fsmeta.v1.ListReleasedBlobsResponse;
import io.nokv.proto.fsmeta.v1.MeasureRetainedBlobsRequest;
import io.nokv.proto.fsmeta.v1.MeasureRetainedBlobsResponse;
import io.nokv.proto.fsmeta.v1.MountInfo;
import io.nokv.proto.fsmeta.v1.MoveBlobsRequest;
import io.nokv.proto.fsmeta.v1.ReadDirPlusResponse;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.RenewUploadsRequest;
import io.nokv.proto.fsmeta.v1.RetainedBytesInfo;
import io.nokv.proto.fsmeta.v1.SetBlobOwnershipRequest;
import io.nokv.proto.fsmeta.v1.SetMountOptionRequest;
import io.nokv.proto.fsmeta.v1.SetMountStorageRequest;
import io.nokv.proto.fsmeta.v1.UploadsResponse;
import java.util.List;

/** The handlers for reads of contents, upload leases and the release queue. */
final class ContentCalls {
    private static final int DEFAULT_LIMIT = 1_000;
    /** The tag and length before an embedded message, at most. */
    private static final int FRAME_BYTES = 4;

    private final Namespace namespace;
    private final int maxPageBytes;

    ContentCalls(Namespace namespace, int maxPageBytes) {
        this.namespace = namespace;
        this.maxPageBytes = maxPageBytes;
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.GET_CONTENT, this::get);
        binder.bind(Rpc.BATCH_GET_CONTENT, this::batchGet);
        binder.bind(Rpc.BEGIN_UPLOADS, this::begin);
        binder.bind(Rpc.RENEW_UPLOADS, this::renew);
        binder.bind(Rpc.ABORT_UPLOADS, this::abort);
        binder.bind(Rpc.BEGIN_HOLD, this::beginHold);
        binder.bind(Rpc.FINISH_HOLD, this::finishHold);
        binder.bind(Rpc.LIST_HOLDS, _ -> holds());
        binder.bind(Rpc.DROP_HOLD, this::dropHold);
        binder.bind(Rpc.LIST_RELEASED_BLOBS, this::released);
        binder.bind(Rpc.ACKNOWLEDGE_BLOBS, this::acknowledge);
        binder.bind(Rpc.GET_BLOB_OWNERSHIP, this::ownership);
        binder.bind(Rpc.SET_BLOB_OWNERSHIP, this::setOwnership);
        binder.bind(Rpc.LIST_BLOBS, this::listBlobs);
        binder.bind(Rpc.MOVE_BLOBS, this::moveBlobs);
        binder.bind(Rpc.GET_BLOB_STATES, this::states);
        binder.bind(Rpc.MEASURE_RETAINED_BLOBS, this::measureRetained);
        binder.bind(Rpc.SET_MOUNT_STORAGE, this::setStorage);
        binder.bind(Rpc.SET_MOUNT_OPTION, this::setOption);
    }

    private static int limit(int requested) {
        return requested == 0 ? DEFAULT_LIMIT : ReadCalls.pageLimit(requested);
    }

    GetContentResponse get(GetContentRequest q) {
        ContentPage page = namespace.contents().read(WireRequests.mount(q.getMount()), q.getInode(), q.getOffset(),
                q.getLength(), limit(q.getLimit()), q.getVersion());
        return GetContentResponse.newBuilder().setContent(WireContents.content(page)).setVersion(page.version())
                .build();
    }

    BatchGetContentResponse batchGet(BatchGetContentRequest q) {
        BatchGetContentResponse.Builder out = BatchGetContentResponse.newBuilder().setVersion(q.getVersion());
        int bytes = 0;
        for (ContentPage page : namespace.contents().readAll(WireRequests.mount(q.getMount()), q.getInodesList(),
                q.getVersion())) {
            if (bytes > maxPageBytes) {
                break;
            }
            BatchGetContentResponse.Found.Builder found = out.addAnswersBuilder();
            if (page != null) {
                bytes += found.setContent(WireContents.content(page)).getContent().getSerializedSize();
                out.setVersion(page.version());
            }
            bytes += 2 * FRAME_BYTES;
        }
        return out.build();
    }

    ReadDirPlusResponse readDirPlus(ReadDirRequest q) {
        ContentDirPage found = namespace.contents().readDirPlus(WireRequests.mount(q.getMount()), q.getDirectory(),
                WireValues.nameOrNull(q.getAfter()), Math.min(ReadCalls.pageLimit(q.getLimit()), ReadCalls.PAGE_PIECE),
                q.getVersion());
        List<Entry> entries = found.page().entries();
        ReadDirPlusResponse.Builder out = ReadDirPlusResponse.newBuilder().setVersion(found.page().version());
        int bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            EntryInfo info = WireValues.pageEntry(entries.get(i));
            ContentPage content = found.contents().get(i);
            info = content == null ? info : info.toBuilder().setContent(WireContents.content(content)).build();
            bytes += info.getSerializedSize() + FRAME_BYTES;
            if (i > 0 && bytes > maxPageBytes) {
                return out.setNext(WireValues.name(entries.get(i - 1).name())).build();
            }
            out.addEntries(info);
        }
        return out.setNext(WireValues.name(found.page().next())).build();
    }

    UploadsResponse begin(BeginUploadsRequest q) {
        String mount = WireRequests.mount(q.getMount());
        if (q.getAdoptCount() == 0) {
            return WireContents
                    .uploads(namespace.contents().beginUploads(mount, q.getNear(), q.getCount(), q.getLeaseMs()));
        }
        if (q.getCount() != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "BeginUploads accepts either the field `count` or `adopt`, not both");
        }
        return WireContents
                .uploads(namespace.contents().adoptBlobs(mount, WireContents.blobs(q.getAdoptList()), q.getLeaseMs()));
    }

    UploadsResponse renew(RenewUploadsRequest q) {
        return UploadsResponse.newBuilder().setExpiresAtMs(namespace.contents()
                .renewUploads(WireRequests.mount(q.getMount()), WireContents.blobs(q.getBlobsList()), q.getLeaseMs()))
                .build();
    }

    BlobsResponse abort(BlobsRequest q) {
        namespace.contents().abortUploads(WireRequests.mount(q.getMount()), WireContents.blobs(q.getBlobsList()));
        return BlobsResponse.getDefaultInstance();
    }

    HoldInfo beginHold(BeginHoldRequest q) {
        return WireHolds.info(namespace.contents().beginHold(q.getHold(), q.getDestination(), q.getTtlMs()));
    }

    HoldInfo finishHold(FinishHoldRequest q) {
        return WireHolds.info(namespace.contents().finishHold(q.getHold(), q.getBackup(), q.getVersion()));
    }

    ListHoldsResponse holds() {
        return ListHoldsResponse.newBuilder()
                .addAllHolds(namespace.contents().holds().stream().map(WireHolds::info).toList()).build();
    }

    BlobsResponse dropHold(DropHoldRequest q) {
        namespace.contents().dropHold(q.getHold());
        return BlobsResponse.getDefaultInstance();
    }

    ListReleasedBlobsResponse released(ListReleasedBlobsRequest q) {
        List<BlobId> blobs = namespace.contents().released(WireRequests.mount(q.getMount()),
                q.getAfter().isEmpty() ? null : WireContents.blob(q.getAfter()), limit(q.getLimit()));
        return ListReleasedBlobsResponse.newBuilder().addAllBlobs(WireContents.blobBytes(blobs)).build();
    }

    BlobsResponse acknowledge(BlobsRequest q) {
        namespace.contents().acknowledge(WireRequests.mount(q.getMount()), WireContents.blobs(q.getBlobsList()));
        return BlobsResponse.getDefaultInstance();
    }

    ListBlobsResponse listBlobs(ListBlobsRequest q) {
        BlobPage page = namespace.contents().listBlobs(WireRequests.mount(q.getMount()), q.getToken());
        return ListBlobsResponse.newBuilder().addAllReferenced(WireContents.blobBytes(page.referenced()))
                .addAllUploading(WireContents.blobBytes(page.uploading())).setNext(page.next()).build();
    }

    BlobMoveInfo moveBlobs(MoveBlobsRequest q) {
        return WireMoves.move(namespace.contents().moveBlobs(WireRequests.mount(q.getMount()),
                WireMoves.phase(q.getPhase()), q.getSequence(), WireMoves.store(q.getTarget())));
    }

    GetBlobStatesResponse states(BlobsRequest q) {
        return GetBlobStatesResponse.newBuilder().addAllStates(namespace.contents()
                .blobStates(WireRequests.mount(q.getMount()), WireContents.blobs(q.getBlobsList())).stream()
                .map(WireContents::state).toList()).build();
    }

    MeasureRetainedBlobsResponse measureRetained(MeasureRetainedBlobsRequest q) {
        MeasureRetainedBlobsResponse.Builder out = MeasureRetainedBlobsResponse.newBuilder();
        for (RetainedBytes one : namespace.contents().measureRetained(WireRequests.mount(q.getMount()))) {
            out.addRetainedBuilder().setCause(RetainedBytesInfo.Cause.valueOf("CAUSE_" + one.cause()))
                    .setBytes(one.bytes()).setUntilMs(one.untilMillis()).setLowerBound(one.isLowerBound());
        }
        return out.build();
    }

    MountInfo setOption(SetMountOptionRequest q) {
        MountOption option = WireContents.option(q.getOption()).orElseThrow(
                () -> new NamespaceException(Reason.INVALID_ARGUMENT, "unknown mount option " + q.getOptionValue()));
        return WireValues.mount(
                namespace.contents().setOption(WireRequests.mount(q.getMount()), option, q.getEnabled()));
    }

    MountInfo setStorage(SetMountStorageRequest q) {
        return WireValues.mount(
                namespace.contents().setStorage(WireRequests.mount(q.getMount()),
                        WireContents.storage(q.getStorage())));
    }

    BlobOwnershipInfo ownership(GetBlobOwnershipRequest q) {
        return info(namespace.contents().ownership(WireRequests.mount(q.getMount())));
    }

    BlobOwnershipInfo setOwnership(SetBlobOwnershipRequest q) {
        String mount = WireRequests.mount(q.getMount());
        if (!q.getConfirm() && !q.hasShareWith()) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "SetBlobOwnership requires either `confirm` = true or the field `share_with`");
        }
        return info(q.getConfirm()
                ? namespace.contents().confirmOwnership(mount)
                : namespace.contents().shareBlobs(mount, q.getShareWith()));
    }

    private static BlobOwnershipInfo info(BlobOwnership ownership) {
        return BlobOwnershipInfo.newBuilder().setOwner(ownership.owner()).setConfirmed(ownership.confirmed()).build();
    }
}
