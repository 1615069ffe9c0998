package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DatabaseCopy;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Login;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireAuthorities;
import io.nokv.fsmeta.grpc.wire.WireChecks;
import io.nokv.fsmeta.grpc.wire.WireIndexes;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRestores;
import io.nokv.fsmeta.grpc.wire.WireTables;
import io.nokv.fsmeta.grpc.wire.WireUsage;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.ChangeAuthorityRequest;
import io.nokv.proto.fsmeta.v1.CheckDatabaseRequest;
import io.nokv.proto.fsmeta.v1.CheckUpgradeRequest;
import io.nokv.proto.fsmeta.v1.CheckUpgradeResponse;
import io.nokv.proto.fsmeta.v1.CheckUsageRequest;
import io.nokv.proto.fsmeta.v1.CreateIndexRequest;
import io.nokv.proto.fsmeta.v1.DropIndexRequest;
import io.nokv.proto.fsmeta.v1.FinalizeUpgradeRequest;
import io.nokv.proto.fsmeta.v1.GetAttachmentsRequest;
import io.nokv.proto.fsmeta.v1.GetAttachmentsResponse;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesRequest;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesResponse;
import io.nokv.proto.fsmeta.v1.GetMountRequest;
import io.nokv.proto.fsmeta.v1.GetQuotaUsageRequest;
import io.nokv.proto.fsmeta.v1.GetStorageFormatRequest;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsRequest;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsResponse;
import io.nokv.proto.fsmeta.v1.ListAuthoritiesRequest;
import io.nokv.proto.fsmeta.v1.ListIndexesRequest;
import io.nokv.proto.fsmeta.v1.ListMountsRequest;
import io.nokv.proto.fsmeta.v1.ListOwnedObjectsRequest;
import io.nokv.proto.fsmeta.v1.ListQuotasRequest;
import io.nokv.proto.fsmeta.v1.PurgeMountRequest;
import io.nokv.proto.fsmeta.v1.RegisterMountRequest;
import io.nokv.proto.fsmeta.v1.RestoreMountResponse;
import io.nokv.proto.fsmeta.v1.RetireMountRequest;
import io.nokv.proto.fsmeta.v1.SetQuotaRequest;
import io.nokv.proto.fsmeta.v1.StorageFormatInfo;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The calls for mounts, quotas, indexes, authorities and the whole database of a {@link NamespaceClient}. */
public sealed interface ClientAdministration extends Namespace permits NamespaceClient {
    private ClientConnection connection() {
        return ((NamespaceClient) this).connection;
    }

    @Override
    default Set<Capability> capabilities() {
        List<String> names = connection().call(Rpc.GET_CAPABILITIES, GetCapabilitiesRequest.getDefaultInstance())
                .getNamesList();
        Set<Capability> found = EnumSet.allOf(Capability.class);
        found.removeIf(capability -> !names.contains(capability.name()));
        return found;
    }

    @Override
    default Login login() {
        GetCapabilitiesResponse response = connection().call(Rpc.GET_CAPABILITIES,
                GetCapabilitiesRequest.newBuilder().setWithLogin(true).build());
        return new Login(response.getUserId(), response.getSuperuser());
    }

    @Override
    default FormatStatus storageFormat() {
        return format(connection().call(Rpc.GET_STORAGE_FORMAT, GetStorageFormatRequest.getDefaultInstance()));
    }

    @Override
    default FormatStatus finalizeUpgrade(boolean keepsShared) {
        return format(connection().call(Rpc.FINALIZE_UPGRADE,
                FinalizeUpgradeRequest.newBuilder().setKeepShared(keepsShared).build()));
    }

    @Override
    default UpgradeCheck checkUpgrade(String mount, long from) {
        CheckUpgradeResponse page = connection().call(Rpc.CHECK_UPGRADE,
                CheckUpgradeRequest.newBuilder().setMount(mount).setFromInode(from).build());
        return new UpgradeCheck(page.getEntriesList().stream()
                .map(entry -> new UpgradeCheck.LostEntry(entry.getPath(), entry.getCreator())).toList(),
                page.getNextInode());
    }

    private static FormatStatus format(StorageFormatInfo info) {
        return new FormatStatus(info.getActive(), info.getNewest());
    }

    @Override
    default Mount registerMount(String name) {
        return WireValues
                .mount(connection().call(Rpc.REGISTER_MOUNT, RegisterMountRequest.newBuilder().setName(name).build()));
    }

    @Override
    default Mount retireMount(String name) {
        return WireValues
                .mount(connection().call(Rpc.RETIRE_MOUNT, RetireMountRequest.newBuilder().setName(name).build()));
    }

    @Override
    default Mount purgeMount(String name) {
        return WireValues
                .mount(connection().call(Rpc.PURGE_MOUNT, PurgeMountRequest.newBuilder().setName(name).build()));
    }

    @Override
    default Mount mount(String name) {
        return WireValues.mount(connection().call(Rpc.GET_MOUNT, GetMountRequest.newBuilder().setName(name).build()));
    }

    @Override
    default List<Mount> mounts() {
        return connection().call(Rpc.LIST_MOUNTS, ListMountsRequest.getDefaultInstance()).getMountsList().stream()
                .map(WireValues::mount).toList();
    }

    @Override
    default Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        return WireValues
                .quota(connection().call(Rpc.SET_QUOTA, SetQuotaRequest.newBuilder().setMount(mount).setScope(scope)
                        .setLimitBytes(limitBytes).setLimitInodes(limitInodes).build()));
    }

    @Override
    default Quota quota(String mount, long scope) {
        return WireValues.quota(connection().call(Rpc.GET_QUOTA_USAGE,
                GetQuotaUsageRequest.newBuilder().setMount(mount).setScope(scope).build()));
    }

    @Override
    default WriteLimits writeLimits(String mount, EntryPath path) {
        GetWriteLimitsResponse response = connection().call(Rpc.GET_WRITE_LIMITS,
                GetWriteLimitsRequest.newBuilder().setMount(mount).setPath(WirePaths.path(path)).build());
        return new WriteLimits(response.getReplacedBytes(), response.getLimitsList().stream()
                .map(limit -> new WriteLimits.Limit(limit.getScope(), limit.getBytes())).toList());
    }

    @Override
    default List<Quota> quotas(String mount) {
        return connection().call(Rpc.LIST_QUOTAS, ListQuotasRequest.newBuilder().setMount(mount).build())
                .getQuotasList().stream()
                .map(WireValues::quota).toList();
    }

    @Override
    default UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        return WireUsage.report(AnswerReader.last(connection().newCall(Rpc.CHECK_USAGE), "the check",
                CheckUsageRequest.newBuilder().setMount(mount).setRepair(repair).build(),
                response -> progress.accept(response.getDirectories())));
    }

    @Override
    default XattrIndex createIndex(String mount, String name, XattrName attribute) {
        return WireIndexes
                .index(connection().call(Rpc.CREATE_INDEX, CreateIndexRequest.newBuilder().setMount(mount).setName(name)
                        .setXattr(WireValues.wrap(attribute.bytes())).build()));
    }

    @Override
    default XattrIndex dropIndex(String mount, String name) {
        return WireIndexes
                .index(connection().call(Rpc.DROP_INDEX,
                        DropIndexRequest.newBuilder().setMount(mount).setName(name).build()));
    }

    @Override
    default List<XattrIndex> indexes(String mount) {
        return connection().call(Rpc.LIST_INDEXES, ListIndexesRequest.newBuilder().setMount(mount).build())
                .getIndexesList()
                .stream().map(WireIndexes::index).toList();
    }

    @Override
    default SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        return WireAuthorities.authority(
                connection().call(Rpc.CHANGE_AUTHORITY,
                        ChangeAuthorityRequest.newBuilder().setMount(mount).setDirectory(directory)
                                .setAction(WireAuthorities.action(action)).setOwner(owner).setEra(era).build()));
    }

    @Override
    default List<SubtreeAuthority> authorities(String mount) {
        return connection().call(Rpc.LIST_AUTHORITIES, ListAuthoritiesRequest.newBuilder().setMount(mount).build())
                .getAuthoritiesList().stream().map(WireAuthorities::authority).toList();
    }

    /** The copy fails if the connection is lost. */
    @Override
    default DatabaseCopy copyDatabase() {
        return RemoteCopy.open(connection().streams());
    }

    @Override
    default ClusterCopy copyCluster() {
        return new RemoteClusterCopy(connection().streams());
    }

    @Override
    default MountRestore.Result restoreMount(String mount, MountRestore step) {
        RestoreMountResponse response = connection().call(Rpc.RESTORE_MOUNT,
                WireRestores.request(mount, step));
        return new MountRestore.Result(response.getNumber(), List.copyOf(response.getNamesList()));
    }

    @Override
    default DirectoryAttachments attachments(String mount, List<Long> directories) {
        GetAttachmentsResponse response = connection().call(Rpc.GET_ATTACHMENTS,
                GetAttachmentsRequest.newBuilder().setMount(mount).addAllDirectories(directories).build());
        return new DirectoryAttachments(response.getAttachedList(), response.getGrantedList());
    }

    @Override
    default List<OwnedObjects> ownedObjects(String mount, long directory, long version) {
        return WireRestores.owned(connection().call(
                Rpc.LIST_OWNED_OBJECTS, ListOwnedObjectsRequest.newBuilder().setMount(mount).setDirectory(directory)
                        .setVersion(version).build()));
    }

    @Override
    default List<String> restoreTables(String mount, TableRestore step) {
        return List
                .copyOf(connection().call(Rpc.RESTORE_TABLES, WireTables.request(mount, step)).getUnknownUsersList());
    }

    @Override
    default DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return WireChecks
                .decode(AnswerReader.last(connection().newCall(Rpc.CHECK_DATABASE), "the check",
                        CheckDatabaseRequest.getDefaultInstance(), next -> {
                            if (next.hasFinding()) {
                                findings.accept(WireChecks.decode(next.getFinding()));
                            } else if (next.hasDirectories()) {
                                progress.accept(next.getDirectories());
                            }
                        }).getTotals());
    }
}
