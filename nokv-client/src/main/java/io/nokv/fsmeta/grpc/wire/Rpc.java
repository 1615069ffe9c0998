package io.nokv.fsmeta.grpc.wire;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.nokv.fsmeta.api.BlobTransfers;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceLimits;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.proto.fsmeta.v1.*;
import io.nokv.proto.fsmeta.v1.FindRetiredLabelsRequest;
import io.nokv.proto.fsmeta.v1.FindRetiredLabelsResponse;
import io.nokv.proto.fsmeta.v1.GetAttachmentsRequest;
import io.nokv.proto.fsmeta.v1.GetAttachmentsResponse;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsRequest;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsResponse;
import io.nokv.proto.fsmeta.v1.ListWritableDirectoriesRequest;
import io.nokv.proto.fsmeta.v1.ListWritableDirectoriesResponse;
import io.nokv.proto.fsmeta.v1.MergeVersionsRequest;
import io.nokv.proto.fsmeta.v1.MergeVersionsResponse;
import io.nokv.proto.fsmeta.v1.PipelineCall.CallCase;
import io.nokv.proto.fsmeta.v1.PipelineReply.ReplyCase;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * One call of the service: its descriptor, what kind it is, how many items it may ask for, and where its request and
 * answer are in the messages of the pipeline. Immutable; {@link #ALL} has every method of the service.
 *
 * @param <Q> request message
 * @param <R> response message
 */
public final class Rpc<Q, R> {
    /** What the call does, which decides where it runs and when a client may repeat it. */
    public enum Kind {
        /** Reads a bounded few rows. May be repeated at will. */
        POINT_READ,
        /** Reads many rows. May be repeated at will. */
        READ,
        /** Changes the namespace under a request id. May be repeated with the same id. */
        CHANGE,
        /** Changes something without a request id, and the same again does no harm. May be repeated at will. */
        IDEMPOTENT,
        /** Changes something without a request id. Never repeated once it may have arrived. */
        ADMIN,
        /** A stream: not a call of the pipeline. */
        STREAM
    }

    /** The most events that may wait at the server for a watching client. */
    public static final int MAX_WATCH_WINDOW = 65_536;

    /** The most steps of a transaction. */
    public static final int MAX_STEPS = NamespaceLimits.MAX_STEPS;

    /**
     * In the headers with which a pipeline's answer begins: what a message to it may have. One that has more breaks the stream,
     * and nobody hears why.
     */
    public static final Metadata.Key<String> MAX_MESSAGE_BYTES = Metadata.Key.of("nokv-max-message-bytes",
            Metadata.ASCII_STRING_MARSHALLER);

    /** The most calls in one message of a pipeline. */
    public static final int MAX_PIPELINE_CALLS = 1_024;

    public static final Rpc<LookupRequest, LookupResponse> LOOKUP = new Rpc<>(FSMetadataGrpc.getLookupMethod(),
            Kind.POINT_READ, 1, CallCase.LOOKUP, PipelineCall.Builder::setLookup, PipelineCall::getLookup,
            ReplyCase.LOOKUP, PipelineReply.Builder::setLookup, PipelineReply::getLookup);
    public static final Rpc<LookupPathRequest, LookupResponse> LOOKUP_PATH = new Rpc<>(
            FSMetadataGrpc.getLookupPathMethod(), Kind.POINT_READ, 1, CallCase.LOOKUP_PATH,
            PipelineCall.Builder::setLookupPath, PipelineCall::getLookupPath, ReplyCase.LOOKUP,
            PipelineReply.Builder::setLookup, PipelineReply::getLookup);
    public static final Rpc<GetAttrRequest, GetAttrResponse> GET_ATTR = new Rpc<>(FSMetadataGrpc.getGetAttrMethod(),
            Kind.POINT_READ, 1, CallCase.GET_ATTR, PipelineCall.Builder::setGetAttr, PipelineCall::getGetAttr,
            ReplyCase.GET_ATTR, PipelineReply.Builder::setGetAttr, PipelineReply::getGetAttr);
    public static final Rpc<GetAttrRequest, LookupResponse> LOOKUP_INODE = new Rpc<>(
            FSMetadataGrpc.getLookupInodeMethod(), Kind.POINT_READ, 1, CallCase.LOOKUP_INODE,
            PipelineCall.Builder::setLookupInode, PipelineCall::getLookupInode, ReplyCase.LOOKUP,
            PipelineReply.Builder::setLookup, PipelineReply::getLookup);
    public static final Rpc<GetXattrRequest, GetXattrResponse> GET_XATTR = new Rpc<>(FSMetadataGrpc.getGetXattrMethod(),
            Kind.POINT_READ, 1, CallCase.GET_XATTR, PipelineCall.Builder::setGetXattr, PipelineCall::getGetXattr,
            ReplyCase.XATTR, PipelineReply.Builder::setXattr, PipelineReply::getXattr);
    public static final Rpc<ListXattrsRequest, ListXattrsResponse> LIST_XATTRS = new Rpc<>(
            FSMetadataGrpc.getListXattrsMethod(), Kind.READ, 1, CallCase.LIST_XATTRS,
            PipelineCall.Builder::setListXattrs, PipelineCall::getListXattrs, ReplyCase.XATTRS,
            PipelineReply.Builder::setXattrs, PipelineReply::getXattrs);
    public static final Rpc<ReadDirRequest, ReadDirResponse> READ_DIR = new Rpc<>(FSMetadataGrpc.getReadDirMethod(),
            Kind.READ, Namespace.MAX_PAGE, CallCase.READ_DIR, PipelineCall.Builder::setReadDir,
            PipelineCall::getReadDir, ReplyCase.READ_DIR, PipelineReply.Builder::setReadDir, PipelineReply::getReadDir);
    public static final Rpc<ReadDirRequest, ReadDirPlusResponse> READ_DIR_PLUS = new Rpc<>(
            FSMetadataGrpc.getReadDirPlusMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.READ_DIR_PLUS,
            PipelineCall.Builder::setReadDirPlus, PipelineCall::getReadDirPlus, ReplyCase.READ_DIR_PLUS,
            PipelineReply.Builder::setReadDirPlus, PipelineReply::getReadDirPlus);
    public static final Rpc<BatchLookupRequest, BatchLookupResponse> BATCH_LOOKUP = new Rpc<>(
            FSMetadataGrpc.getBatchLookupMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.BATCH_LOOKUP,
            PipelineCall.Builder::setBatchLookup, PipelineCall::getBatchLookup, ReplyCase.BATCH_LOOKUP,
            PipelineReply.Builder::setBatchLookup, PipelineReply::getBatchLookup);
    public static final Rpc<BatchGetAttrRequest, BatchGetAttrResponse> BATCH_GET_ATTR = new Rpc<>(
            FSMetadataGrpc.getBatchGetAttrMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.BATCH_GET_ATTR,
            PipelineCall.Builder::setBatchGetAttr, PipelineCall::getBatchGetAttr, ReplyCase.BATCH_GET_ATTR,
            PipelineReply.Builder::setBatchGetAttr, PipelineReply::getBatchGetAttr);
    public static final Rpc<DuRequest, DuResponse> DU = new Rpc<>(FSMetadataGrpc.getDuMethod(), Kind.READ, 1,
            CallCase.DU, PipelineCall.Builder::setDu, PipelineCall::getDu, ReplyCase.DU, PipelineReply.Builder::setDu,
            PipelineReply::getDu);
    public static final Rpc<BatchReadDirRequest, BatchReadDirResponse> BATCH_READ_DIR = new Rpc<>(
            FSMetadataGrpc.getBatchReadDirMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.BATCH_READ_DIR,
            PipelineCall.Builder::setBatchReadDir, PipelineCall::getBatchReadDir, ReplyCase.BATCH_READ_DIR,
            PipelineReply.Builder::setBatchReadDir, PipelineReply::getBatchReadDir);
    public static final Rpc<ListSubtreeRequest, ListSubtreeResponse> LIST_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getListSubtreeMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.LIST_SUBTREE,
            PipelineCall.Builder::setListSubtree, PipelineCall::getListSubtree, ReplyCase.SUBTREE,
            PipelineReply.Builder::setSubtree, PipelineReply::getSubtree);
    public static final Rpc<GetReadVersionRequest, GetReadVersionResponse> GET_READ_VERSION = new Rpc<>(
            FSMetadataGrpc.getGetReadVersionMethod(), Kind.POINT_READ, 1, CallCase.GET_READ_VERSION,
            PipelineCall.Builder::setGetReadVersion, PipelineCall::getGetReadVersion, ReplyCase.READ_VERSION,
            PipelineReply.Builder::setReadVersion, PipelineReply::getReadVersion);
    public static final Rpc<CreateRequest, MutationResponse> CREATE = change(FSMetadataGrpc.getCreateMethod(),
            CallCase.CREATE, PipelineCall.Builder::setCreate, PipelineCall::getCreate);
    public static final Rpc<SymlinkRequest, MutationResponse> SYMLINK = change(FSMetadataGrpc.getSymlinkMethod(),
            CallCase.SYMLINK, PipelineCall.Builder::setSymlink, PipelineCall::getSymlink);
    public static final Rpc<SetAttrRequest, MutationResponse> SET_ATTR = change(FSMetadataGrpc.getSetAttrMethod(),
            CallCase.SET_ATTR, PipelineCall.Builder::setSetAttr, PipelineCall::getSetAttr);
    public static final Rpc<SetXattrRequest, MutationResponse> SET_XATTR = change(FSMetadataGrpc.getSetXattrMethod(),
            CallCase.SET_XATTR, PipelineCall.Builder::setSetXattr, PipelineCall::getSetXattr);
    public static final Rpc<RemoveXattrRequest, MutationResponse> REMOVE_XATTR = change(
            FSMetadataGrpc.getRemoveXattrMethod(), CallCase.REMOVE_XATTR, PipelineCall.Builder::setRemoveXattr,
            PipelineCall::getRemoveXattr);
    public static final Rpc<LinkRequest, MutationResponse> LINK = change(FSMetadataGrpc.getLinkMethod(), CallCase.LINK,
            PipelineCall.Builder::setLink, PipelineCall::getLink);
    public static final Rpc<UnlinkRequest, MutationResponse> UNLINK = change(FSMetadataGrpc.getUnlinkMethod(),
            CallCase.UNLINK, PipelineCall.Builder::setUnlink, PipelineCall::getUnlink);
    public static final Rpc<RemoveDirRequest, MutationResponse> REMOVE_DIR = change(FSMetadataGrpc.getRemoveDirMethod(),
            CallCase.REMOVE_DIR, PipelineCall.Builder::setRemoveDir, PipelineCall::getRemoveDir);
    public static final Rpc<RemoveSubtreeRequest, MutationResponse> REMOVE_SUBTREE = change(
            FSMetadataGrpc.getRemoveSubtreeMethod(), CallCase.REMOVE_SUBTREE, PipelineCall.Builder::setRemoveSubtree,
            PipelineCall::getRemoveSubtree);
    public static final Rpc<RenameRequest, MutationResponse> RENAME = change(FSMetadataGrpc.getRenameMethod(),
            CallCase.RENAME, PipelineCall.Builder::setRename, PipelineCall::getRename);
    public static final Rpc<RenameRequest, MutationResponse> RENAME_SUBTREE = change(
            FSMetadataGrpc.getRenameSubtreeMethod(), CallCase.RENAME_SUBTREE, PipelineCall.Builder::setRenameSubtree,
            PipelineCall::getRenameSubtree);
    public static final Rpc<TransactRequest, TransactResponse> TRANSACT = new Rpc<>(FSMetadataGrpc.getTransactMethod(),
            Kind.CHANGE, MAX_STEPS, CallCase.TRANSACT, PipelineCall.Builder::setTransact, PipelineCall::getTransact,
            ReplyCase.TRANSACT, PipelineReply.Builder::setTransact, PipelineReply::getTransact);
    public static final Rpc<ApplyRequest, MutationResponse> APPLY = change(FSMetadataGrpc.getApplyMethod(),
            CallCase.APPLY, PipelineCall.Builder::setApply, PipelineCall::getApply);
    public static final Rpc<StatRequest, StatResponse> STAT = new Rpc<>(FSMetadataGrpc.getStatMethod(), Kind.READ, 1,
            CallCase.STAT, PipelineCall.Builder::setStat, PipelineCall::getStat, ReplyCase.STAT,
            PipelineReply.Builder::setStat, PipelineReply::getStat);
    public static final Rpc<ListPathRequest, ListPathResponse> LIST_PATH = new Rpc<>(FSMetadataGrpc.getListPathMethod(),
            Kind.READ, Namespace.MAX_PAGE, CallCase.LIST_PATH, PipelineCall.Builder::setListPath,
            PipelineCall::getListPath, ReplyCase.LIST_PATH, PipelineReply.Builder::setListPath,
            PipelineReply::getListPath);
    public static final Rpc<SyncRequest, SyncResponse> SYNC = new Rpc<>(FSMetadataGrpc.getSyncMethod(), Kind.IDEMPOTENT,
            1,
            CallCase.SYNC, PipelineCall.Builder::setSync, PipelineCall::getSync, ReplyCase.SYNC,
            PipelineReply.Builder::setSync, PipelineReply::getSync);
    public static final Rpc<WriteContentRequest, MutationResponse> WRITE_CONTENT = change(
            FSMetadataGrpc.getWriteContentMethod(), CallCase.WRITE_CONTENT, PipelineCall.Builder::setWriteContent,
            PipelineCall::getWriteContent);
    public static final Rpc<GetContentRequest, GetContentResponse> GET_CONTENT = new Rpc<>(
            FSMetadataGrpc.getGetContentMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.GET_CONTENT,
            PipelineCall.Builder::setGetContent, PipelineCall::getGetContent, ReplyCase.CONTENT,
            PipelineReply.Builder::setContent, PipelineReply::getContent);
    public static final Rpc<BatchGetContentRequest, BatchGetContentResponse> BATCH_GET_CONTENT = new Rpc<>(
            FSMetadataGrpc.getBatchGetContentMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.BATCH_GET_CONTENT,
            PipelineCall.Builder::setBatchGetContent, PipelineCall::getBatchGetContent, ReplyCase.CONTENTS,
            PipelineReply.Builder::setContents, PipelineReply::getContents);
    /** Uploads whose response is lost expire by themselves. */
    public static final Rpc<BeginUploadsRequest, UploadsResponse> BEGIN_UPLOADS = new Rpc<>(
            FSMetadataGrpc.getBeginUploadsMethod(), Kind.IDEMPOTENT, Uploads.MAX_BLOBS, CallCase.BEGIN_UPLOADS,
            PipelineCall.Builder::setBeginUploads, PipelineCall::getBeginUploads, ReplyCase.UPLOADS,
            PipelineReply.Builder::setUploads, PipelineReply::getUploads);
    public static final Rpc<RenewUploadsRequest, UploadsResponse> RENEW_UPLOADS = new Rpc<>(
            FSMetadataGrpc.getRenewUploadsMethod(), Kind.IDEMPOTENT, Uploads.MAX_BLOBS, CallCase.RENEW_UPLOADS,
            PipelineCall.Builder::setRenewUploads, PipelineCall::getRenewUploads, ReplyCase.UPLOADS,
            PipelineReply.Builder::setUploads, PipelineReply::getUploads);
    public static final Rpc<BlobsRequest, BlobsResponse> ABORT_UPLOADS = new Rpc<>(
            FSMetadataGrpc.getAbortUploadsMethod(), Kind.IDEMPOTENT, Uploads.MAX_BLOBS, CallCase.ABORT_UPLOADS,
            PipelineCall.Builder::setAbortUploads, PipelineCall::getAbortUploads, ReplyCase.BLOBS,
            PipelineReply.Builder::setBlobs, PipelineReply::getBlobs);
    public static final Rpc<ListReleasedBlobsRequest, ListReleasedBlobsResponse> LIST_RELEASED_BLOBS = new Rpc<>(
            FSMetadataGrpc.getListReleasedBlobsMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.LIST_RELEASED_BLOBS,
            PipelineCall.Builder::setListReleasedBlobs, PipelineCall::getListReleasedBlobs, ReplyCase.RELEASED_BLOBS,
            PipelineReply.Builder::setReleasedBlobs, PipelineReply::getReleasedBlobs);
    public static final Rpc<BeginHoldRequest, HoldInfo> BEGIN_HOLD = new Rpc<>(
            FSMetadataGrpc.getBeginHoldMethod(), Kind.IDEMPOTENT, 1, CallCase.BEGIN_HOLD,
            PipelineCall.Builder::setBeginHold, PipelineCall::getBeginHold, ReplyCase.HOLD,
            PipelineReply.Builder::setHold, PipelineReply::getHold);
    public static final Rpc<FinishHoldRequest, HoldInfo> FINISH_HOLD = new Rpc<>(
            FSMetadataGrpc.getFinishHoldMethod(), Kind.IDEMPOTENT, 1, CallCase.FINISH_HOLD,
            PipelineCall.Builder::setFinishHold, PipelineCall::getFinishHold, ReplyCase.HOLD,
            PipelineReply.Builder::setHold, PipelineReply::getHold);
    public static final Rpc<ListHoldsRequest, ListHoldsResponse> LIST_HOLDS = new Rpc<>(
            FSMetadataGrpc.getListHoldsMethod(), Kind.READ, 1, CallCase.LIST_HOLDS,
            PipelineCall.Builder::setListHolds, PipelineCall::getListHolds, ReplyCase.HOLDS,
            PipelineReply.Builder::setHolds, PipelineReply::getHolds);
    public static final Rpc<DropHoldRequest, BlobsResponse> DROP_HOLD = new Rpc<>(
            FSMetadataGrpc.getDropHoldMethod(), Kind.IDEMPOTENT, 1, CallCase.DROP_HOLD,
            PipelineCall.Builder::setDropHold, PipelineCall::getDropHold, ReplyCase.BLOBS,
            PipelineReply.Builder::setBlobs, PipelineReply::getBlobs);
    public static final Rpc<BlobsRequest, BlobsResponse> ACKNOWLEDGE_BLOBS = new Rpc<>(
            FSMetadataGrpc.getAcknowledgeBlobsMethod(), Kind.IDEMPOTENT, Namespace.MAX_PAGE, CallCase.ACKNOWLEDGE_BLOBS,
            PipelineCall.Builder::setAcknowledgeBlobs, PipelineCall::getAcknowledgeBlobs, ReplyCase.BLOBS,
            PipelineReply.Builder::setBlobs, PipelineReply::getBlobs);
    public static final Rpc<BlobsRequest, GetBlobStatesResponse> GET_BLOB_STATES = new Rpc<>(
            FSMetadataGrpc.getGetBlobStatesMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.GET_BLOB_STATES,
            PipelineCall.Builder::setGetBlobStates, PipelineCall::getGetBlobStates, ReplyCase.BLOB_STATES,
            PipelineReply.Builder::setBlobStates, PipelineReply::getBlobStates);
    public static final Rpc<ListBlobsRequest, ListBlobsResponse> LIST_BLOBS = new Rpc<>(
            FSMetadataGrpc.getListBlobsMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.LIST_BLOBS,
            PipelineCall.Builder::setListBlobs, PipelineCall::getListBlobs, ReplyCase.BLOB_PAGE,
            PipelineReply.Builder::setBlobPage, PipelineReply::getBlobPage);
    public static final Rpc<MoveBlobsRequest, BlobMoveInfo> MOVE_BLOBS = new Rpc<>(
            FSMetadataGrpc.getMoveBlobsMethod(), Kind.IDEMPOTENT, 1, CallCase.MOVE_BLOBS,
            PipelineCall.Builder::setMoveBlobs, PipelineCall::getMoveBlobs, ReplyCase.BLOB_MOVE,
            PipelineReply.Builder::setBlobMove, PipelineReply::getBlobMove);
    public static final Rpc<MeasureRetainedBlobsRequest, MeasureRetainedBlobsResponse> MEASURE_RETAINED_BLOBS = new Rpc<>(
            FSMetadataGrpc.getMeasureRetainedBlobsMethod(), Kind.READ, 1, CallCase.MEASURE_RETAINED_BLOBS,
            PipelineCall.Builder::setMeasureRetainedBlobs, PipelineCall::getMeasureRetainedBlobs,
            ReplyCase.RETAINED_BLOBS, PipelineReply.Builder::setRetainedBlobs, PipelineReply::getRetainedBlobs);
    public static final Rpc<SetMountStorageRequest, MountInfo> SET_MOUNT_STORAGE = mount(
            FSMetadataGrpc.getSetMountStorageMethod(), Kind.IDEMPOTENT, CallCase.SET_MOUNT_STORAGE,
            PipelineCall.Builder::setSetMountStorage, PipelineCall::getSetMountStorage);
    public static final Rpc<SetMountOptionRequest, MountInfo> SET_MOUNT_OPTION = mount(
            FSMetadataGrpc.getSetMountOptionMethod(), Kind.IDEMPOTENT, CallCase.SET_MOUNT_OPTION,
            PipelineCall.Builder::setSetMountOption, PipelineCall::getSetMountOption);
    public static final Rpc<RegisterMountRequest, MountInfo> REGISTER_MOUNT = mount(
            FSMetadataGrpc.getRegisterMountMethod(), Kind.ADMIN, CallCase.REGISTER_MOUNT,
            PipelineCall.Builder::setRegisterMount, PipelineCall::getRegisterMount);
    public static final Rpc<RetireMountRequest, MountInfo> RETIRE_MOUNT = mount(FSMetadataGrpc.getRetireMountMethod(),
            Kind.ADMIN, CallCase.RETIRE_MOUNT, PipelineCall.Builder::setRetireMount, PipelineCall::getRetireMount);
    public static final Rpc<GetMountRequest, MountInfo> GET_MOUNT = mount(FSMetadataGrpc.getGetMountMethod(),
            Kind.POINT_READ, CallCase.GET_MOUNT, PipelineCall.Builder::setGetMount, PipelineCall::getGetMount);
    public static final Rpc<ListMountsRequest, ListMountsResponse> LIST_MOUNTS = new Rpc<>(
            FSMetadataGrpc.getListMountsMethod(), Kind.READ, 1, CallCase.LIST_MOUNTS,
            PipelineCall.Builder::setListMounts, PipelineCall::getListMounts, ReplyCase.MOUNTS,
            PipelineReply.Builder::setMounts, PipelineReply::getMounts);
    public static final Rpc<GetQuotaUsageRequest, QuotaInfo> GET_QUOTA_USAGE = new Rpc<>(
            FSMetadataGrpc.getGetQuotaUsageMethod(), Kind.READ, 1, CallCase.GET_QUOTA_USAGE,
            PipelineCall.Builder::setGetQuotaUsage, PipelineCall::getGetQuotaUsage, ReplyCase.QUOTA,
            PipelineReply.Builder::setQuota, PipelineReply::getQuota);
    public static final Rpc<GetWriteLimitsRequest, GetWriteLimitsResponse> GET_WRITE_LIMITS = new Rpc<>(
            FSMetadataGrpc.getGetWriteLimitsMethod(), Kind.READ, 1, CallCase.GET_WRITE_LIMITS,
            PipelineCall.Builder::setGetWriteLimits, PipelineCall::getGetWriteLimits, ReplyCase.WRITE_LIMITS,
            PipelineReply.Builder::setWriteLimits, PipelineReply::getWriteLimits);
    public static final Rpc<GetAttachmentsRequest, GetAttachmentsResponse> GET_ATTACHMENTS = new Rpc<>(
            FSMetadataGrpc.getGetAttachmentsMethod(), Kind.READ, 1, CallCase.GET_ATTACHMENTS,
            PipelineCall.Builder::setGetAttachments, PipelineCall::getGetAttachments, ReplyCase.ATTACHMENTS,
            PipelineReply.Builder::setAttachments, PipelineReply::getAttachments);
    public static final Rpc<SetQuotaRequest, QuotaInfo> SET_QUOTA = new Rpc<>(FSMetadataGrpc.getSetQuotaMethod(),
            Kind.ADMIN, 1, CallCase.SET_QUOTA, PipelineCall.Builder::setSetQuota, PipelineCall::getSetQuota,
            ReplyCase.QUOTA, PipelineReply.Builder::setQuota, PipelineReply::getQuota);
    public static final Rpc<ListQuotasRequest, ListQuotasResponse> LIST_QUOTAS = new Rpc<>(
            FSMetadataGrpc.getListQuotasMethod(), Kind.READ, 1, CallCase.LIST_QUOTAS,
            PipelineCall.Builder::setListQuotas, PipelineCall::getListQuotas, ReplyCase.QUOTAS,
            PipelineReply.Builder::setQuotas, PipelineReply::getQuotas);
    public static final Rpc<GetCapabilitiesRequest, GetCapabilitiesResponse> GET_CAPABILITIES = new Rpc<>(
            FSMetadataGrpc.getGetCapabilitiesMethod(), Kind.READ, 1, CallCase.GET_CAPABILITIES,
            PipelineCall.Builder::setGetCapabilities, PipelineCall::getGetCapabilities, ReplyCase.CAPABILITIES,
            PipelineReply.Builder::setCapabilities, PipelineReply::getCapabilities);
    public static final Rpc<GetStorageFormatRequest, StorageFormatInfo> GET_STORAGE_FORMAT = new Rpc<>(
            FSMetadataGrpc.getGetStorageFormatMethod(), Kind.READ, 1, CallCase.GET_STORAGE_FORMAT,
            PipelineCall.Builder::setGetStorageFormat, PipelineCall::getGetStorageFormat, ReplyCase.STORAGE_FORMAT,
            PipelineReply.Builder::setStorageFormat, PipelineReply::getStorageFormat);
    public static final Rpc<FinalizeUpgradeRequest, StorageFormatInfo> FINALIZE_UPGRADE = new Rpc<>(
            FSMetadataGrpc.getFinalizeUpgradeMethod(), Kind.IDEMPOTENT, 1, CallCase.FINALIZE_UPGRADE,
            PipelineCall.Builder::setFinalizeUpgrade, PipelineCall::getFinalizeUpgrade, ReplyCase.STORAGE_FORMAT,
            PipelineReply.Builder::setStorageFormat, PipelineReply::getStorageFormat);
    public static final Rpc<CheckUpgradeRequest, CheckUpgradeResponse> CHECK_UPGRADE = new Rpc<>(
            FSMetadataGrpc.getCheckUpgradeMethod(), Kind.READ, 1, CallCase.CHECK_UPGRADE,
            PipelineCall.Builder::setCheckUpgrade, PipelineCall::getCheckUpgrade, ReplyCase.UPGRADE_CHECK,
            PipelineReply.Builder::setUpgradeCheck, PipelineReply::getUpgradeCheck);
    public static final Rpc<PurgeMountRequest, MountInfo> PURGE_MOUNT = new Rpc<>(FSMetadataGrpc.getPurgeMountMethod(),
            Kind.IDEMPOTENT, 1, CallCase.PURGE_MOUNT, PipelineCall.Builder::setPurgeMount, PipelineCall::getPurgeMount,
            ReplyCase.MOUNT, PipelineReply.Builder::setMount, PipelineReply::getMount);
    public static final Rpc<ChangeAuthorityRequest, AuthorityInfo> CHANGE_AUTHORITY = new Rpc<>(
            FSMetadataGrpc.getChangeAuthorityMethod(), Kind.ADMIN, 1, CallCase.CHANGE_AUTHORITY,
            PipelineCall.Builder::setChangeAuthority, PipelineCall::getChangeAuthority, ReplyCase.AUTHORITY,
            PipelineReply.Builder::setAuthority, PipelineReply::getAuthority);
    public static final Rpc<ListAuthoritiesRequest, ListAuthoritiesResponse> LIST_AUTHORITIES = new Rpc<>(
            FSMetadataGrpc.getListAuthoritiesMethod(), Kind.READ, 1, CallCase.LIST_AUTHORITIES,
            PipelineCall.Builder::setListAuthorities, PipelineCall::getListAuthorities, ReplyCase.AUTHORITIES,
            PipelineReply.Builder::setAuthorities, PipelineReply::getAuthorities);
    public static final Rpc<ChangeSourceRequest, SourceInfo> CHANGE_SOURCE = new Rpc<>(
            FSMetadataGrpc.getChangeSourceMethod(), Kind.ADMIN, 1, CallCase.CHANGE_SOURCE,
            PipelineCall.Builder::setChangeSource, PipelineCall::getChangeSource, ReplyCase.SOURCE,
            PipelineReply.Builder::setSource, PipelineReply::getSource);
    public static final Rpc<ListSourcesRequest, ListSourcesResponse> LIST_SOURCES = new Rpc<>(
            FSMetadataGrpc.getListSourcesMethod(), Kind.READ, 1, CallCase.LIST_SOURCES,
            PipelineCall.Builder::setListSources, PipelineCall::getListSources, ReplyCase.SOURCES,
            PipelineReply.Builder::setSources, PipelineReply::getSources);
    public static final Rpc<FindIdentitiesRequest, FindIdentitiesResponse> FIND_IDENTITIES = new Rpc<>(
            FSMetadataGrpc.getFindIdentitiesMethod(), Kind.READ, 1, CallCase.FIND_IDENTITIES,
            PipelineCall.Builder::setFindIdentities, PipelineCall::getFindIdentities, ReplyCase.IDENTITIES,
            PipelineReply.Builder::setIdentities, PipelineReply::getIdentities);
    public static final Rpc<RecordScanRequest, RecordScanResponse> RECORD_SCAN = new Rpc<>(
            FSMetadataGrpc.getRecordScanMethod(), Kind.IDEMPOTENT, 1, CallCase.RECORD_SCAN,
            PipelineCall.Builder::setRecordScan, PipelineCall::getRecordScan, ReplyCase.SCAN_STATUS,
            PipelineReply.Builder::setScanStatus, PipelineReply::getScanStatus);
    public static final Rpc<ListSourcesRequest, ListImportsResponse> LIST_IMPORTS = new Rpc<>(
            FSMetadataGrpc.getListImportsMethod(), Kind.READ, 1, CallCase.LIST_IMPORTS,
            PipelineCall.Builder::setListImports, PipelineCall::getListImports, ReplyCase.IMPORTS,
            PipelineReply.Builder::setImports, PipelineReply::getImports);
    public static final Rpc<ListKeptAttributesRequest, ListKeptAttributesResponse> LIST_KEPT_ATTRIBUTES = new Rpc<>(
            FSMetadataGrpc.getListKeptAttributesMethod(), Kind.READ, 1, CallCase.LIST_KEPT_ATTRIBUTES,
            PipelineCall.Builder::setListKeptAttributes, PipelineCall::getListKeptAttributes, ReplyCase.KEPT_ATTRIBUTES,
            PipelineReply.Builder::setKeptAttributes, PipelineReply::getKeptAttributes);
    public static final Rpc<CreateIndexRequest, IndexInfo> CREATE_INDEX = new Rpc<>(
            FSMetadataGrpc.getCreateIndexMethod(), Kind.ADMIN, 1, CallCase.CREATE_INDEX,
            PipelineCall.Builder::setCreateIndex, PipelineCall::getCreateIndex, ReplyCase.INDEX,
            PipelineReply.Builder::setIndex, PipelineReply::getIndex);
    public static final Rpc<DropIndexRequest, IndexInfo> DROP_INDEX = new Rpc<>(FSMetadataGrpc.getDropIndexMethod(),
            Kind.ADMIN, 1, CallCase.DROP_INDEX, PipelineCall.Builder::setDropIndex, PipelineCall::getDropIndex,
            ReplyCase.INDEX, PipelineReply.Builder::setIndex, PipelineReply::getIndex);
    public static final Rpc<ListIndexesRequest, ListIndexesResponse> LIST_INDEXES = new Rpc<>(
            FSMetadataGrpc.getListIndexesMethod(), Kind.READ, 1, CallCase.LIST_INDEXES,
            PipelineCall.Builder::setListIndexes, PipelineCall::getListIndexes, ReplyCase.INDEXES,
            PipelineReply.Builder::setIndexes, PipelineReply::getIndexes);
    public static final Rpc<FindByXattrRequest, FindByXattrResponse> FIND_BY_XATTR = new Rpc<>(
            FSMetadataGrpc.getFindByXattrMethod(), Kind.READ, Namespace.MAX_PAGE, CallCase.FIND_BY_XATTR,
            PipelineCall.Builder::setFindByXattr, PipelineCall::getFindByXattr, ReplyCase.FOUND,
            PipelineReply.Builder::setFound, PipelineReply::getFound);
    public static final Rpc<SnapshotSubtreeRequest, SnapshotDetails> SNAPSHOT_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getSnapshotSubtreeMethod(), Kind.ADMIN, 1, CallCase.SNAPSHOT_SUBTREE,
            PipelineCall.Builder::setSnapshotSubtree, PipelineCall::getSnapshotSubtree, ReplyCase.SNAPSHOT,
            PipelineReply.Builder::setSnapshot, PipelineReply::getSnapshot);
    public static final Rpc<RetireSnapshotSubtreeRequest, SnapshotDetails> RETIRE_SNAPSHOT_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getRetireSnapshotSubtreeMethod(), Kind.ADMIN, 1, CallCase.RETIRE_SNAPSHOT_SUBTREE,
            PipelineCall.Builder::setRetireSnapshotSubtree, PipelineCall::getRetireSnapshotSubtree, ReplyCase.SNAPSHOT,
            PipelineReply.Builder::setSnapshot, PipelineReply::getSnapshot);
    public static final Rpc<CreateFixedSnapshotRequest, SnapshotDetails> CREATE_FIXED_SNAPSHOT = new Rpc<>(
            FSMetadataGrpc.getCreateFixedSnapshotMethod(), Kind.ADMIN, 1, CallCase.CREATE_FIXED_SNAPSHOT,
            PipelineCall.Builder::setCreateFixedSnapshot, PipelineCall::getCreateFixedSnapshot, ReplyCase.SNAPSHOT,
            PipelineReply.Builder::setSnapshot, PipelineReply::getSnapshot);
    public static final Rpc<ResolveVersionRequest, ResolveVersionResponse> RESOLVE_VERSION = new Rpc<>(
            FSMetadataGrpc.getResolveVersionMethod(), Kind.READ, 1, CallCase.RESOLVE_VERSION,
            PipelineCall.Builder::setResolveVersion, PipelineCall::getResolveVersion, ReplyCase.RESOLVED_VERSION,
            PipelineReply.Builder::setResolvedVersion, PipelineReply::getResolvedVersion);
    public static final Rpc<ListSnapshotsRequest, EstimateSnapshotSpaceResponse> MEASURE_SNAPSHOT_BLOBS = new Rpc<>(
            FSMetadataGrpc.getMeasureSnapshotBlobsMethod(), Kind.READ, 1, CallCase.MEASURE_SNAPSHOT_BLOBS,
            PipelineCall.Builder::setMeasureSnapshotBlobs, PipelineCall::getMeasureSnapshotBlobs,
            ReplyCase.SNAPSHOT_SPACE, PipelineReply.Builder::setSnapshotSpace, PipelineReply::getSnapshotSpace);
    public static final Rpc<ListSnapshotsRequest, ListSnapshotsResponse> LIST_SNAPSHOTS = new Rpc<>(
            FSMetadataGrpc.getListSnapshotsMethod(), Kind.READ, 1, CallCase.LIST_SNAPSHOTS,
            PipelineCall.Builder::setListSnapshots, PipelineCall::getListSnapshots, ReplyCase.SNAPSHOTS,
            PipelineReply.Builder::setSnapshots, PipelineReply::getSnapshots);
    public static final Rpc<SetSnapshotScheduleRequest, SnapshotScheduleInfo> SET_SNAPSHOT_SCHEDULE = new Rpc<>(
            FSMetadataGrpc.getSetSnapshotScheduleMethod(), Kind.IDEMPOTENT, 1, CallCase.SET_SNAPSHOT_SCHEDULE,
            PipelineCall.Builder::setSetSnapshotSchedule, PipelineCall::getSetSnapshotSchedule,
            ReplyCase.SNAPSHOT_SCHEDULE,
            PipelineReply.Builder::setSnapshotSchedule, PipelineReply::getSnapshotSchedule);
    public static final Rpc<ListSnapshotsRequest, ListSnapshotSchedulesResponse> LIST_SNAPSHOT_SCHEDULES = new Rpc<>(
            FSMetadataGrpc.getListSnapshotSchedulesMethod(), Kind.READ, 1, CallCase.LIST_SNAPSHOT_SCHEDULES,
            PipelineCall.Builder::setListSnapshotSchedules, PipelineCall::getListSnapshotSchedules,
            ReplyCase.SNAPSHOT_SCHEDULES,
            PipelineReply.Builder::setSnapshotSchedules, PipelineReply::getSnapshotSchedules);
    public static final Rpc<NarrowSnapshotRequest, SnapshotDetails> NARROW_SNAPSHOT = new Rpc<>(
            FSMetadataGrpc.getNarrowSnapshotMethod(), Kind.IDEMPOTENT, 1, CallCase.NARROW_SNAPSHOT,
            PipelineCall.Builder::setNarrowSnapshot, PipelineCall::getNarrowSnapshot, ReplyCase.SNAPSHOT,
            PipelineReply.Builder::setSnapshot, PipelineReply::getSnapshot);
    public static final Rpc<ConfigureSnapshotsRequest, SnapshotSettings> CONFIGURE_SNAPSHOTS = new Rpc<>(
            FSMetadataGrpc.getConfigureSnapshotsMethod(), Kind.IDEMPOTENT, 1, CallCase.CONFIGURE_SNAPSHOTS,
            PipelineCall.Builder::setConfigureSnapshots, PipelineCall::getConfigureSnapshots,
            ReplyCase.SNAPSHOT_SETTINGS,
            PipelineReply.Builder::setSnapshotSettings, PipelineReply::getSnapshotSettings);
    public static final Rpc<ListSnapshotsRequest, EstimateSnapshotSpaceResponse> ESTIMATE_SNAPSHOT_SPACE = new Rpc<>(
            FSMetadataGrpc.getEstimateSnapshotSpaceMethod(), Kind.READ, 1, CallCase.ESTIMATE_SNAPSHOT_SPACE,
            PipelineCall.Builder::setEstimateSnapshotSpace, PipelineCall::getEstimateSnapshotSpace,
            ReplyCase.SNAPSHOT_SPACE,
            PipelineReply.Builder::setSnapshotSpace, PipelineReply::getSnapshotSpace);
    public static final Rpc<GetBlobOwnershipRequest, BlobOwnershipInfo> GET_BLOB_OWNERSHIP = new Rpc<>(
            FSMetadataGrpc.getGetBlobOwnershipMethod(), Kind.READ, 1, CallCase.GET_BLOB_OWNERSHIP,
            PipelineCall.Builder::setGetBlobOwnership, PipelineCall::getGetBlobOwnership, ReplyCase.BLOB_OWNERSHIP,
            PipelineReply.Builder::setBlobOwnership, PipelineReply::getBlobOwnership);
    public static final Rpc<SetBlobOwnershipRequest, BlobOwnershipInfo> SET_BLOB_OWNERSHIP = new Rpc<>(
            FSMetadataGrpc.getSetBlobOwnershipMethod(), Kind.IDEMPOTENT, 1, CallCase.SET_BLOB_OWNERSHIP,
            PipelineCall.Builder::setSetBlobOwnership, PipelineCall::getSetBlobOwnership, ReplyCase.BLOB_OWNERSHIP,
            PipelineReply.Builder::setBlobOwnership, PipelineReply::getBlobOwnership);
    public static final Rpc<OpenRequest, MutationResponse> OPEN = change(FSMetadataGrpc.getOpenMethod(), CallCase.OPEN,
            PipelineCall.Builder::setOpen, PipelineCall::getOpen);
    public static final Rpc<CloseRequest, MutationResponse> CLOSE = change(FSMetadataGrpc.getCloseMethod(),
            CallCase.CLOSE, PipelineCall.Builder::setClose, PipelineCall::getClose);

    /** One that nobody heard of ends by itself. */
    public static final Rpc<CreateSessionRequest, SessionInfo> CREATE_SESSION = session(
            FSMetadataGrpc.getCreateSessionMethod(), Kind.IDEMPOTENT, CallCase.CREATE_SESSION,
            PipelineCall.Builder::setCreateSession, PipelineCall::getCreateSession);
    public static final Rpc<RenewSessionRequest, SessionInfo> RENEW_SESSION = session(
            FSMetadataGrpc.getRenewSessionMethod(), Kind.IDEMPOTENT, CallCase.RENEW_SESSION,
            PipelineCall.Builder::setRenewSession, PipelineCall::getRenewSession);
    public static final Rpc<DestroySessionRequest, SessionInfo> DESTROY_SESSION = session(
            FSMetadataGrpc.getDestroySessionMethod(), Kind.ADMIN, CallCase.DESTROY_SESSION,
            PipelineCall.Builder::setDestroySession, PipelineCall::getDestroySession);
    public static final Rpc<ListSessionsRequest, ListSessionsResponse> LIST_SESSIONS = new Rpc<>(
            FSMetadataGrpc.getListSessionsMethod(), Kind.READ, 1, CallCase.LIST_SESSIONS,
            PipelineCall.Builder::setListSessions, PipelineCall::getListSessions, ReplyCase.SESSIONS,
            PipelineReply.Builder::setSessions, PipelineReply::getSessions);
    public static final Rpc<SetJournalRequest, JournalResponse> SET_JOURNAL = new Rpc<>(
            FSMetadataGrpc.getSetJournalMethod(), Kind.IDEMPOTENT, 1, CallCase.SET_JOURNAL,
            PipelineCall.Builder::setSetJournal, PipelineCall::getSetJournal, ReplyCase.JOURNAL,
            PipelineReply.Builder::setJournal, PipelineReply::getJournal);
    public static final Rpc<JournalRequest, JournalResponse> DROP_JOURNAL = new Rpc<>(
            FSMetadataGrpc.getDropJournalMethod(), Kind.ADMIN, 1, CallCase.DROP_JOURNAL,
            PipelineCall.Builder::setDropJournal, PipelineCall::getDropJournal, ReplyCase.JOURNAL,
            PipelineReply.Builder::setJournal, PipelineReply::getJournal);
    public static final Rpc<JournalRequest, JournalResponse> GET_JOURNAL = new Rpc<>(
            FSMetadataGrpc.getGetJournalMethod(), Kind.READ, 1, CallCase.GET_JOURNAL,
            PipelineCall.Builder::setGetJournal, PipelineCall::getGetJournal, ReplyCase.JOURNAL,
            PipelineReply.Builder::setJournal, PipelineReply::getJournal);
    public static final Rpc<ReadChangesRequest, ChangesResponse> READ_CHANGES = new Rpc<>(
            FSMetadataGrpc.getReadChangesMethod(), Kind.READ, ChangeClaim.MAX_CHANGES, CallCase.READ_CHANGES,
            PipelineCall.Builder::setReadChanges, PipelineCall::getReadChanges, ReplyCase.CHANGES,
            PipelineReply.Builder::setChanges, PipelineReply::getChanges);
    public static final Rpc<CreateConsumerRequest, ConsumerInfo> CREATE_CONSUMER = new Rpc<>(
            FSMetadataGrpc.getCreateConsumerMethod(), Kind.ADMIN, 1, CallCase.CREATE_CONSUMER,
            PipelineCall.Builder::setCreateConsumer, PipelineCall::getCreateConsumer, ReplyCase.CONSUMER,
            PipelineReply.Builder::setConsumer, PipelineReply::getConsumer);
    public static final Rpc<DropConsumerRequest, ConsumersResponse> DROP_CONSUMER = new Rpc<>(
            FSMetadataGrpc.getDropConsumerMethod(), Kind.ADMIN, 1, CallCase.DROP_CONSUMER,
            PipelineCall.Builder::setDropConsumer, PipelineCall::getDropConsumer, ReplyCase.CONSUMERS,
            PipelineReply.Builder::setConsumers, PipelineReply::getConsumers);
    public static final Rpc<JournalRequest, ConsumersResponse> LIST_CONSUMERS = new Rpc<>(
            FSMetadataGrpc.getListConsumersMethod(), Kind.READ, 1, CallCase.LIST_CONSUMERS,
            PipelineCall.Builder::setListConsumers, PipelineCall::getListConsumers, ReplyCase.CONSUMERS,
            PipelineReply.Builder::setConsumers, PipelineReply::getConsumers);
    public static final Rpc<ClaimChangesRequest, ChangesResponse> CLAIM_CHANGES = new Rpc<>(
            FSMetadataGrpc.getClaimChangesMethod(), Kind.IDEMPOTENT, ChangeClaim.MAX_CHANGES, CallCase.CLAIM_CHANGES,
            PipelineCall.Builder::setClaimChanges, PipelineCall::getClaimChanges, ReplyCase.CHANGES,
            PipelineReply.Builder::setChanges, PipelineReply::getChanges);
    public static final Rpc<ReleaseChangesRequest, ChangesResponse> RELEASE_CHANGES = new Rpc<>(
            FSMetadataGrpc.getReleaseChangesMethod(), Kind.IDEMPOTENT, ChangeClaim.MAX_CHANGES,
            CallCase.RELEASE_CHANGES,
            PipelineCall.Builder::setReleaseChanges, PipelineCall::getReleaseChanges, ReplyCase.CHANGES,
            PipelineReply.Builder::setChanges, PipelineReply::getChanges);
    public static final Rpc<SetLockRequest, SetLockResponse> SET_LOCK = new Rpc<>(FSMetadataGrpc.getSetLockMethod(),
            Kind.IDEMPOTENT, 1, CallCase.SET_LOCK, PipelineCall.Builder::setSetLock, PipelineCall::getSetLock,
            ReplyCase.SET_LOCK, PipelineReply.Builder::setSetLock, PipelineReply::getSetLock);
    public static final Rpc<GetLockRequest, GetLockResponse> GET_LOCK = new Rpc<>(FSMetadataGrpc.getGetLockMethod(),
            Kind.READ, 1, CallCase.GET_LOCK, PipelineCall.Builder::setGetLock, PipelineCall::getGetLock,
            ReplyCase.GET_LOCK, PipelineReply.Builder::setGetLock, PipelineReply::getGetLock);

    public static final Rpc<LeaseDirectoryRequest, LeaseDirectoryResponse> LEASE_DIRECTORY = new Rpc<>(
            FSMetadataGrpc.getLeaseDirectoryMethod(), Kind.READ, DirectoryLease.MAX_ENTRIES, CallCase.LEASE_DIRECTORY,
            PipelineCall.Builder::setLeaseDirectory, PipelineCall::getLeaseDirectory, ReplyCase.LEASE_DIRECTORY,
            PipelineReply.Builder::setLeaseDirectory, PipelineReply::getLeaseDirectory);
    public static final Rpc<RenewDirectoryLeasesRequest, RenewDirectoryLeasesResponse> RENEW_DIRECTORY_LEASES = new Rpc<>(
            FSMetadataGrpc.getRenewDirectoryLeasesMethod(), Kind.READ, DirectoryLease.MAX_RELEASES,
            CallCase.RENEW_DIRECTORY_LEASES, PipelineCall.Builder::setRenewDirectoryLeases,
            PipelineCall::getRenewDirectoryLeases, ReplyCase.RENEW_DIRECTORY_LEASES,
            PipelineReply.Builder::setRenewDirectoryLeases, PipelineReply::getRenewDirectoryLeases);

    public static final Rpc<SnapshotDiffRequest, SnapshotDiffResponse> SNAPSHOT_DIFF = new Rpc<>(
            FSMetadataGrpc.getSnapshotDiffMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<RestoreSubtreeRequest, RestoreSubtreeResponse> RESTORE_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getRestoreSubtreeMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<CloneSubtreeRequest, CloneSubtreeResponse> CLONE_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getCloneSubtreeMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<DiffTreesRequest, SnapshotDiffResponse> DIFF_TREES = new Rpc<>(
            FSMetadataGrpc.getDiffTreesMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<RollbackRequest, RollbackResponse> ROLLBACK = new Rpc<>(
            FSMetadataGrpc.getRollbackMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<CloneSubtreeRequest, CreateDraftResponse> CREATE_DRAFT = new Rpc<>(
            FSMetadataGrpc.getCreateDraftMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<MergeDraftRequest, MergeDraftResponse> MERGE_DRAFT = new Rpc<>(
            FSMetadataGrpc.getMergeDraftMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<ListDraftsRequest, ListDraftsResponse> LIST_DRAFTS = new Rpc<>(
            FSMetadataGrpc.getListDraftsMethod(), Kind.READ, 1, CallCase.LIST_DRAFTS,
            PipelineCall.Builder::setListDrafts, PipelineCall::getListDrafts, ReplyCase.DRAFTS,
            PipelineReply.Builder::setDrafts, PipelineReply::getDrafts);
    public static final Rpc<AttachDraftRequest, DraftDetails> ATTACH_DRAFT = new Rpc<>(
            FSMetadataGrpc.getAttachDraftMethod(),
            Kind.ADMIN, 1, CallCase.ATTACH_DRAFT, PipelineCall.Builder::setAttachDraft, PipelineCall::getAttachDraft,
            ReplyCase.DRAFT, PipelineReply.Builder::setDraft, PipelineReply::getDraft);
    public static final Rpc<DropDraftRequest, DraftDetails> DROP_DRAFT = new Rpc<>(FSMetadataGrpc.getDropDraftMethod(),
            Kind.ADMIN, 1, CallCase.DROP_DRAFT, PipelineCall.Builder::setDropDraft, PipelineCall::getDropDraft,
            ReplyCase.DRAFT, PipelineReply.Builder::setDraft, PipelineReply::getDraft);
    public static final Rpc<StagePatchRequest, StagePatchResponse> STAGE_PATCH = new Rpc<>(
            FSMetadataGrpc.getStagePatchMethod(), Kind.IDEMPOTENT, 1, CallCase.STAGE_PATCH,
            PipelineCall.Builder::setStagePatch, PipelineCall::getStagePatch, ReplyCase.STAGE_PATCH,
            PipelineReply.Builder::setStagePatch, PipelineReply::getStagePatch);
    public static final Rpc<ReadPatchRequest, ReadPatchResponse> READ_PATCH = new Rpc<>(
            FSMetadataGrpc.getReadPatchMethod(), Kind.READ, 1, CallCase.READ_PATCH,
            PipelineCall.Builder::setReadPatch, PipelineCall::getReadPatch, ReplyCase.READ_PATCH,
            PipelineReply.Builder::setReadPatch, PipelineReply::getReadPatch);
    public static final Rpc<MarkHistoryRequest, MountHistoryMark> MARK_HISTORY = new Rpc<>(
            FSMetadataGrpc.getMarkHistoryMethod(), Kind.IDEMPOTENT, 1, CallCase.MARK_HISTORY,
            PipelineCall.Builder::setMarkHistory, PipelineCall::getMarkHistory, ReplyCase.MARK_HISTORY,
            PipelineReply.Builder::setMarkHistory, PipelineReply::getMarkHistory);
    public static final Rpc<MountHistoryMark, CheckHistoryResponse> CHECK_HISTORY = new Rpc<>(
            FSMetadataGrpc.getCheckHistoryMethod(), Kind.POINT_READ, 1, CallCase.CHECK_HISTORY,
            PipelineCall.Builder::setCheckHistory, PipelineCall::getCheckHistory, ReplyCase.CHECK_HISTORY,
            PipelineReply.Builder::setCheckHistory, PipelineReply::getCheckHistory);
    public static final Rpc<FindRetiredLabelsRequest, FindRetiredLabelsResponse> FIND_RETIRED_LABELS = new Rpc<>(
            FSMetadataGrpc.getFindRetiredLabelsMethod(), Kind.READ, 1, CallCase.FIND_RETIRED_LABELS,
            PipelineCall.Builder::setFindRetiredLabels, PipelineCall::getFindRetiredLabels,
            ReplyCase.FIND_RETIRED_LABELS,
            PipelineReply.Builder::setFindRetiredLabels, PipelineReply::getFindRetiredLabels);
    public static final Rpc<ListWritableDirectoriesRequest, ListWritableDirectoriesResponse> LIST_WRITABLE_DIRECTORIES = new Rpc<>(
            FSMetadataGrpc.getListWritableDirectoriesMethod(), Kind.READ, 1, CallCase.LIST_WRITABLE_DIRECTORIES,
            PipelineCall.Builder::setListWritableDirectories, PipelineCall::getListWritableDirectories,
            ReplyCase.LIST_WRITABLE_DIRECTORIES,
            PipelineReply.Builder::setListWritableDirectories, PipelineReply::getListWritableDirectories);
    public static final Rpc<MergeVersionsRequest, MergeVersionsResponse> MERGE_VERSIONS = new Rpc<>(
            FSMetadataGrpc.getMergeVersionsMethod(), Kind.STREAM, 1, null, null, null, null, null, null);
    public static final Rpc<PatchAttempt, PublishPatchResponse> PUBLISH_PATCH = new Rpc<>(
            FSMetadataGrpc.getPublishPatchMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<RestoreTablesRequest, RestoreTablesResponse> RESTORE_TABLES = new Rpc<>(
            FSMetadataGrpc.getRestoreTablesMethod(), Kind.ADMIN, 1, CallCase.RESTORE_TABLES,
            PipelineCall.Builder::setRestoreTables, PipelineCall::getRestoreTables, ReplyCase.RESTORED_TABLES,
            PipelineReply.Builder::setRestoredTables, PipelineReply::getRestoredTables);
    public static final Rpc<RestoreMountRequest, RestoreMountResponse> RESTORE_MOUNT = new Rpc<>(
            FSMetadataGrpc.getRestoreMountMethod(), Kind.ADMIN, 1, CallCase.RESTORE_MOUNT,
            PipelineCall.Builder::setRestoreMount, PipelineCall::getRestoreMount, ReplyCase.RESTORED_MOUNT,
            PipelineReply.Builder::setRestoredMount, PipelineReply::getRestoredMount);
    public static final Rpc<ListOwnedObjectsRequest, ListOwnedObjectsResponse> LIST_OWNED_OBJECTS = new Rpc<>(
            FSMetadataGrpc.getListOwnedObjectsMethod(), Kind.READ, 1, CallCase.LIST_OWNED_OBJECTS,
            PipelineCall.Builder::setListOwnedObjects, PipelineCall::getListOwnedObjects, ReplyCase.OWNED_OBJECTS,
            PipelineReply.Builder::setOwnedObjects, PipelineReply::getOwnedObjects);
    public static final Rpc<CheckUsageRequest, CheckUsageResponse> CHECK_USAGE = new Rpc<>(
            FSMetadataGrpc.getCheckUsageMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<WatchSubtreeRequest, WatchSubtreeResponse> WATCH_SUBTREE = new Rpc<>(
            FSMetadataGrpc.getWatchSubtreeMethod(), Kind.STREAM, MAX_WATCH_WINDOW, null, null, null, null, null, null);

    public static final Rpc<WatchRequest, WatchResponse> WATCH = new Rpc<>(FSMetadataGrpc.getWatchMethod(),
            Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<CopyDatabaseRequest, CopyDatabaseResponse> COPY_DATABASE = new Rpc<>(
            FSMetadataGrpc.getCopyDatabaseMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<CopyClusterRequest, CopyClusterResponse> COPY_CLUSTER = new Rpc<>(
            FSMetadataGrpc.getCopyClusterMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<ReadBlobsRequest, ReadBlobsResponse> READ_BLOBS = new Rpc<>(
            FSMetadataGrpc.getReadBlobsMethod(), Kind.STREAM, BlobTransfers.MAX_ITEMS, null, null, null, null, null,
            null);
    public static final Rpc<WriteBlobsRequest, BlobsResponse> WRITE_BLOBS = new Rpc<>(
            FSMetadataGrpc.getWriteBlobsMethod(), Kind.STREAM, BlobTransfers.MAX_ITEMS, null, null, null, null, null,
            null);
    public static final Rpc<ProbeBlobStoreRequest, ProbeBlobStoreResponse> PROBE_BLOB_STORE = new Rpc<>(
            FSMetadataGrpc.getProbeBlobStoreMethod(), Kind.STREAM, 1, null, null, null, null, null, null);
    public static final Rpc<CheckDatabaseRequest, CheckDatabaseResponse> CHECK_DATABASE = new Rpc<>(
            FSMetadataGrpc.getCheckDatabaseMethod(), Kind.STREAM, 1, null, null, null, null, null, null);

    public static final Rpc<PipelineRequest, PipelineResponse> PIPELINE = new Rpc<>(FSMetadataGrpc.getPipelineMethod(),
            Kind.STREAM, MAX_PIPELINE_CALLS, null, null, null, null, null, null);

    /** Every method of the service. */
    public static final List<Rpc<?, ?>> ALL = List.of(CREATE, SYMLINK, LOOKUP, LOOKUP_PATH, LOOKUP_INODE, GET_ATTR,
            SET_ATTR,
            GET_XATTR, LIST_XATTRS, SET_XATTR, REMOVE_XATTR,
            READ_DIR, READ_DIR_PLUS, LINK, UNLINK, REMOVE_DIR, REMOVE_SUBTREE, RENAME, RENAME_SUBTREE, TRANSACT, APPLY,
            STAT, LIST_PATH, SYNC,
            BATCH_LOOKUP,
            BATCH_GET_ATTR, BATCH_READ_DIR, LIST_SUBTREE, DU, GET_READ_VERSION, WRITE_CONTENT, GET_CONTENT,
            BATCH_GET_CONTENT, BEGIN_UPLOADS, RENEW_UPLOADS, ABORT_UPLOADS, LIST_RELEASED_BLOBS, ACKNOWLEDGE_BLOBS,
            READ_BLOBS, WRITE_BLOBS, PROBE_BLOB_STORE,
            GET_BLOB_STATES, MEASURE_RETAINED_BLOBS, SET_MOUNT_STORAGE, SET_MOUNT_OPTION,
            REGISTER_MOUNT, RETIRE_MOUNT, GET_MOUNT,
            LIST_BLOBS, MOVE_BLOBS, BEGIN_HOLD, FINISH_HOLD, LIST_HOLDS, DROP_HOLD,
            LIST_MOUNTS,
            GET_WRITE_LIMITS, GET_ATTACHMENTS,
            GET_QUOTA_USAGE, SET_QUOTA, LIST_QUOTAS, CREATE_INDEX, DROP_INDEX, LIST_INDEXES, FIND_BY_XATTR, PURGE_MOUNT,
            CHANGE_AUTHORITY, LIST_AUTHORITIES, CHANGE_SOURCE, LIST_SOURCES, FIND_IDENTITIES,
            RECORD_SCAN, LIST_IMPORTS, LIST_KEPT_ATTRIBUTES,
            SNAPSHOT_SUBTREE, RETIRE_SNAPSHOT_SUBTREE, LIST_SNAPSHOTS, SET_SNAPSHOT_SCHEDULE, LIST_SNAPSHOT_SCHEDULES,
            NARROW_SNAPSHOT, CONFIGURE_SNAPSHOTS, ESTIMATE_SNAPSHOT_SPACE,
            CREATE_FIXED_SNAPSHOT, RESOLVE_VERSION, MEASURE_SNAPSHOT_BLOBS,
            GET_BLOB_OWNERSHIP, SET_BLOB_OWNERSHIP, OPEN,
            CLOSE, CREATE_SESSION, RENEW_SESSION, DESTROY_SESSION, LIST_SESSIONS, SET_LOCK, GET_LOCK, SNAPSHOT_DIFF,
            LEASE_DIRECTORY, RENEW_DIRECTORY_LEASES,
            DIFF_TREES, ROLLBACK, CREATE_DRAFT, MERGE_DRAFT, LIST_DRAFTS, ATTACH_DRAFT, DROP_DRAFT,
            STAGE_PATCH, READ_PATCH, PUBLISH_PATCH, MERGE_VERSIONS, FIND_RETIRED_LABELS, LIST_WRITABLE_DIRECTORIES,
            MARK_HISTORY, CHECK_HISTORY,
            RESTORE_SUBTREE, CLONE_SUBTREE, CHECK_USAGE, WATCH_SUBTREE, WATCH, COPY_DATABASE, COPY_CLUSTER,
            SET_JOURNAL, DROP_JOURNAL, GET_JOURNAL, READ_CHANGES, CREATE_CONSUMER, DROP_CONSUMER, LIST_CONSUMERS,
            CLAIM_CHANGES, RELEASE_CHANGES,
            GET_CAPABILITIES, GET_STORAGE_FORMAT, FINALIZE_UPGRADE, CHECK_UPGRADE,
            RESTORE_TABLES, RESTORE_MOUNT, LIST_OWNED_OBJECTS, CHECK_DATABASE, PIPELINE);

    private final MethodDescriptor<Q, R> method;
    private final String name;
    private final Kind kind;
    private final int maxItems;
    private final CallCase callCase;
    private final BiFunction<PipelineCall.Builder, Q, PipelineCall.Builder> putCall;
    private final Function<PipelineCall, Q> call;
    private final ReplyCase replyCase;
    private final BiFunction<PipelineReply.Builder, R, PipelineReply.Builder> putReply;
    private final Function<PipelineReply, R> reply;

    private Rpc(MethodDescriptor<Q, R> method, Kind kind, int maxItems, CallCase callCase,
            BiFunction<PipelineCall.Builder, Q, PipelineCall.Builder> putCall, Function<PipelineCall, Q> call,
            ReplyCase replyCase, BiFunction<PipelineReply.Builder, R, PipelineReply.Builder> putReply,
            Function<PipelineReply, R> reply) {
        this.method = method;
        this.name = method.getBareMethodName();
        this.kind = kind;
        this.maxItems = maxItems;
        this.callCase = callCase;
        this.putCall = putCall;
        this.call = call;
        this.replyCase = replyCase;
        this.putReply = putReply;
        this.reply = reply;
    }

    private static <Q> Rpc<Q, MutationResponse> change(MethodDescriptor<Q, MutationResponse> method, CallCase callCase,
            BiFunction<PipelineCall.Builder, Q, PipelineCall.Builder> putCall, Function<PipelineCall, Q> call) {
        return new Rpc<>(method, Kind.CHANGE, 1, callCase, putCall, call, ReplyCase.MUTATION,
                PipelineReply.Builder::setMutation, PipelineReply::getMutation);
    }

    private static <Q> Rpc<Q, SessionInfo> session(MethodDescriptor<Q, SessionInfo> method, Kind kind,
            CallCase callCase, BiFunction<PipelineCall.Builder, Q, PipelineCall.Builder> putCall,
            Function<PipelineCall, Q> call) {
        return new Rpc<>(method, kind, 1, callCase, putCall, call, ReplyCase.SESSION,
                PipelineReply.Builder::setSession, PipelineReply::getSession);
    }

    private static <Q> Rpc<Q, MountInfo> mount(MethodDescriptor<Q, MountInfo> method, Kind kind, CallCase callCase,
            BiFunction<PipelineCall.Builder, Q, PipelineCall.Builder> putCall, Function<PipelineCall, Q> call) {
        return new Rpc<>(method, kind, 1, callCase, putCall, call, ReplyCase.MOUNT, PipelineReply.Builder::setMount,
                PipelineReply::getMount);
    }

    /** As in the service definition: {@code "Lookup"}. */
    public String name() {
        return name;
    }

    public MethodDescriptor<Q, R> method() {
        return method;
    }

    public Kind kind() {
        return kind;
    }

    /** The most entries, names, inodes, steps, waiting events or calls that one request may ask for; at least 1. */
    public int maxItems() {
        return maxItems;
    }

    /** Its place among the calls of a pipeline; null for a stream. */
    public CallCase callCase() {
        return callCase;
    }

    public PipelineCall call(long id, Q request) {
        return putCall.apply(PipelineCall.newBuilder().setId(id), request).build();
    }

    public Q request(PipelineCall from) {
        return call.apply(from);
    }

    public PipelineReply reply(long id, R response) {
        return putReply.apply(PipelineReply.newBuilder().setId(id), response).build();
    }

    /** Null when the reply is not one to this call: a broken server. */
    public R response(PipelineReply from) {
        return from.getReplyCase() == replyCase ? reply.apply(from) : null;
    }

    @Override
    public String toString() {
        return name();
    }
}
