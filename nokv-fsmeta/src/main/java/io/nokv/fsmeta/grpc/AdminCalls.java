package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Capability;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Login;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.ResolvedPath;
import io.nokv.fsmeta.api.ResolvedVersion;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.SnapshotRetention;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.WriteLimits;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireAuthorities;
import io.nokv.fsmeta.grpc.wire.WireKeptAttributes;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireRestores;
import io.nokv.fsmeta.grpc.wire.WireScans;
import io.nokv.fsmeta.grpc.wire.WireSources;
import io.nokv.fsmeta.grpc.wire.WireTables;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.AuthorityInfo;
import io.nokv.proto.fsmeta.v1.ChangeAuthorityRequest;
import io.nokv.proto.fsmeta.v1.ChangeSourceRequest;
import io.nokv.proto.fsmeta.v1.CheckUpgradeRequest;
import io.nokv.proto.fsmeta.v1.CheckUpgradeResponse;
import io.nokv.proto.fsmeta.v1.ConfigureSnapshotsRequest;
import io.nokv.proto.fsmeta.v1.CreateFixedSnapshotRequest;
import io.nokv.proto.fsmeta.v1.EstimateSnapshotSpaceResponse;
import io.nokv.proto.fsmeta.v1.FindIdentitiesRequest;
import io.nokv.proto.fsmeta.v1.FindIdentitiesResponse;
import io.nokv.proto.fsmeta.v1.GetAttachmentsRequest;
import io.nokv.proto.fsmeta.v1.GetAttachmentsResponse;
import io.nokv.proto.fsmeta.v1.GetCapabilitiesResponse;
import io.nokv.proto.fsmeta.v1.GetMountRequest;
import io.nokv.proto.fsmeta.v1.GetQuotaUsageRequest;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsRequest;
import io.nokv.proto.fsmeta.v1.GetWriteLimitsResponse;
import io.nokv.proto.fsmeta.v1.ListAuthoritiesRequest;
import io.nokv.proto.fsmeta.v1.ListAuthoritiesResponse;
import io.nokv.proto.fsmeta.v1.ListMountsRequest;
import io.nokv.proto.fsmeta.v1.ListMountsResponse;
import io.nokv.proto.fsmeta.v1.ListOwnedObjectsRequest;
import io.nokv.proto.fsmeta.v1.ListOwnedObjectsResponse;
import io.nokv.proto.fsmeta.v1.ListQuotasRequest;
import io.nokv.proto.fsmeta.v1.ListQuotasResponse;
import io.nokv.proto.fsmeta.v1.ListSnapshotSchedulesResponse;
import io.nokv.proto.fsmeta.v1.ListSnapshotsRequest;
import io.nokv.proto.fsmeta.v1.ListSnapshotsResponse;
import io.nokv.proto.fsmeta.v1.ListSourcesRequest;
import io.nokv.proto.fsmeta.v1.ListSourcesResponse;
import io.nokv.proto.fsmeta.v1.MountInfo;
import io.nokv.proto.fsmeta.v1.NarrowSnapshotRequest;
import io.nokv.proto.fsmeta.v1.PurgeMountRequest;
import io.nokv.proto.fsmeta.v1.QuotaInfo;
import io.nokv.proto.fsmeta.v1.RegisterMountRequest;
import io.nokv.proto.fsmeta.v1.ResolveVersionRequest;
import io.nokv.proto.fsmeta.v1.ResolveVersionResponse;
import io.nokv.proto.fsmeta.v1.RestoreMountRequest;
import io.nokv.proto.fsmeta.v1.RestoreMountResponse;
import io.nokv.proto.fsmeta.v1.RestoreTablesRequest;
import io.nokv.proto.fsmeta.v1.RestoreTablesResponse;
import io.nokv.proto.fsmeta.v1.RetireMountRequest;
import io.nokv.proto.fsmeta.v1.RetireSnapshotSubtreeRequest;
import io.nokv.proto.fsmeta.v1.SetQuotaRequest;
import io.nokv.proto.fsmeta.v1.SetSnapshotScheduleRequest;
import io.nokv.proto.fsmeta.v1.SnapshotDetails;
import io.nokv.proto.fsmeta.v1.SnapshotScheduleInfo;
import io.nokv.proto.fsmeta.v1.SnapshotSettings;
import io.nokv.proto.fsmeta.v1.SnapshotSubtreeRequest;
import io.nokv.proto.fsmeta.v1.SourceInfo;
import io.nokv.proto.fsmeta.v1.StorageFormatInfo;
import java.util.List;
import java.util.stream.Stream;

/** Mounts, quotas and snapshots. */
final class AdminCalls {
    private final Namespace namespace;

    AdminCalls(Namespace namespace) {
        this.namespace = namespace;
    }

    private static StorageFormatInfo format(FormatStatus status) {
        return StorageFormatInfo.newBuilder().setActive(status.active()).setNewest(status.newest()).build();
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.GET_CAPABILITIES, q -> {
            Login login = q.getWithLogin() ? namespace.login() : Login.NONE;
            return GetCapabilitiesResponse.newBuilder().setUserId(login.id()).setSuperuser(login.isSuperuser())
                    .addAllNames(Stream.of(Capability.values()).map(Capability::name).toList()).build();
        });
        binder.bind(Rpc.GET_STORAGE_FORMAT, _ -> format(namespace.storageFormat()));
        binder.bind(Rpc.FINALIZE_UPGRADE, q -> format(namespace.finalizeUpgrade(q.getKeepShared())));
        binder.bind(Rpc.CHECK_UPGRADE, this::checkUpgrade);
        binder.bind(Rpc.REGISTER_MOUNT, this::registerMount);
        binder.bind(Rpc.RETIRE_MOUNT, this::retireMount);
        binder.bind(Rpc.PURGE_MOUNT, this::purgeMount);
        binder.bind(Rpc.CHANGE_AUTHORITY, this::changeAuthority);
        binder.bind(Rpc.LIST_AUTHORITIES, this::authorities);
        binder.bind(Rpc.RESTORE_TABLES, this::restoreTables);
        binder.bind(Rpc.RESTORE_MOUNT, this::restoreMount);
        binder.bind(Rpc.LIST_OWNED_OBJECTS, this::listOwnedObjects);
        binder.bind(Rpc.CHANGE_SOURCE, this::changeSource);
        binder.bind(Rpc.LIST_SOURCES, this::sources);
        binder.bind(Rpc.FIND_IDENTITIES, this::findIdentities);
        binder.bind(Rpc.RECORD_SCAN, q -> WireScans.status(
                namespace.sources().scan(WireRequests.mount(q.getMount()), q.getDirectory(), WireScans.step(q))));
        binder.bind(Rpc.LIST_IMPORTS,
                q -> WireScans.imports(namespace.sources().imports(WireRequests.mount(q.getMount()), q.getVersion())));
        binder.bind(Rpc.LIST_KEPT_ATTRIBUTES, q -> WireKeptAttributes
                .page(namespace.sources().kept(WireRequests.mount(q.getMount()), WireKeptAttributes.query(q))));
        binder.bind(Rpc.GET_MOUNT, this::mount);
        binder.bind(Rpc.LIST_MOUNTS, this::mounts);
        binder.bind(Rpc.GET_QUOTA_USAGE, this::quota);
        binder.bind(Rpc.GET_WRITE_LIMITS, this::writeLimits);
        binder.bind(Rpc.GET_ATTACHMENTS, this::attachments);
        binder.bind(Rpc.SET_QUOTA, this::setQuota);
        binder.bind(Rpc.LIST_QUOTAS, this::quotas);
        binder.bind(Rpc.SNAPSHOT_SUBTREE, this::snapshot);
        binder.bind(Rpc.RETIRE_SNAPSHOT_SUBTREE, this::retireSnapshot);
        binder.bind(Rpc.CREATE_FIXED_SNAPSHOT, this::createFixedSnapshot);
        binder.bind(Rpc.RESOLVE_VERSION, this::resolveVersion);
        binder.bind(Rpc.MEASURE_SNAPSHOT_BLOBS, this::measureSnapshotBlobs);
        binder.bind(Rpc.LIST_SNAPSHOTS, this::snapshots);
        binder.bind(Rpc.NARROW_SNAPSHOT, this::narrowSnapshot);
        binder.bind(Rpc.CONFIGURE_SNAPSHOTS, this::configureSnapshots);
        binder.bind(Rpc.ESTIMATE_SNAPSHOT_SPACE, this::estimateSnapshotSpace);
        binder.bind(Rpc.SET_SNAPSHOT_SCHEDULE, this::scheduleSnapshots);
        binder.bind(Rpc.LIST_SNAPSHOT_SCHEDULES, this::snapshotSchedules);
    }

    CheckUpgradeResponse checkUpgrade(CheckUpgradeRequest q) {
        UpgradeCheck page = namespace.checkUpgrade(WireRequests.mount(q.getMount()), q.getFromInode());
        CheckUpgradeResponse.Builder out = CheckUpgradeResponse.newBuilder().setNextInode(page.next());
        page.entries().forEach(entry -> out.addEntriesBuilder().setPath(entry.path()).setCreator(entry.creator()));
        return out.build();
    }

    MountInfo registerMount(RegisterMountRequest q) {
        return WireValues.mount(namespace.registerMount(WireRequests.mount(q.getName())));
    }

    MountInfo retireMount(RetireMountRequest q) {
        return WireValues.mount(namespace.retireMount(WireRequests.mount(q.getName())));
    }

    RestoreTablesResponse restoreTables(RestoreTablesRequest q) {
        return RestoreTablesResponse.newBuilder()
                .addAllUnknownUsers(namespace.restoreTables(WireRequests.mount(q.getMount()), WireTables.step(q)))
                .build();
    }

    RestoreMountResponse restoreMount(RestoreMountRequest q) {
        MountRestore.Result result = namespace.restoreMount(WireRequests.mount(q.getMount()), WireRestores.step(q));
        return RestoreMountResponse.newBuilder().setNumber(result.number()).addAllNames(result.names()).build();
    }

    ListOwnedObjectsResponse listOwnedObjects(ListOwnedObjectsRequest q) {
        return WireRestores
                .response(namespace.ownedObjects(WireRequests.mount(q.getMount()), q.getDirectory(), q.getVersion()));
    }

    MountInfo purgeMount(PurgeMountRequest q) {
        return WireValues.mount(namespace.purgeMount(WireRequests.mount(q.getName())));
    }

    MountInfo mount(GetMountRequest q) {
        return WireValues.mount(namespace.mount(WireRequests.mount(q.getName())));
    }

    ListMountsResponse mounts(ListMountsRequest q) {
        ListMountsResponse.Builder out = ListMountsResponse.newBuilder();
        for (Mount mount : namespace.mounts()) {
            out.addMounts(WireValues.mount(mount));
        }
        return out.build();
    }

    QuotaInfo quota(GetQuotaUsageRequest q) {
        return WireValues.quota(namespace.quota(WireRequests.mount(q.getMount()), scope(q.getScope())));
    }

    GetAttachmentsResponse attachments(GetAttachmentsRequest q) {
        DirectoryAttachments found = namespace.attachments(WireRequests.mount(q.getMount()), q.getDirectoriesList());
        return GetAttachmentsResponse.newBuilder().addAllAttached(found.attached()).addAllGranted(found.granted())
                .build();
    }

    GetWriteLimitsResponse writeLimits(GetWriteLimitsRequest q) {
        WriteLimits found = namespace.writeLimits(WireRequests.mount(q.getMount()), WirePaths.path(q.getPath()));
        GetWriteLimitsResponse.Builder out = GetWriteLimitsResponse.newBuilder()
                .setReplacedBytes(found.replacedBytes());
        found.limits().forEach(limit -> out.addLimitsBuilder().setScope(limit.scope()).setBytes(limit.bytes()));
        return out.build();
    }

    QuotaInfo setQuota(SetQuotaRequest q) {
        return WireValues.quota(namespace.setQuota(WireRequests.mount(q.getMount()), scope(q.getScope()),
                q.getLimitBytes(), q.getLimitInodes()));
    }

    ListQuotasResponse quotas(ListQuotasRequest q) {
        ListQuotasResponse.Builder out = ListQuotasResponse.newBuilder();
        for (Quota quota : namespace.quotas(WireRequests.mount(q.getMount()))) {
            out.addQuotas(WireValues.quota(quota));
        }
        return out.build();
    }

    SnapshotDetails snapshot(SnapshotSubtreeRequest q) {
        String mount = WireRequests.mount(q.getMount());
        return WireValues.snapshot(q.getKeepExisting()
                ? namespace.ensureSnapshot(mount, q.getRootInode(), q.getLabel(), q.getTtlMs())
                : namespace.snapshotSubtree(mount, q.getRootInode(), q.getLabel(), q.getTtlMs()));
    }

    SnapshotScheduleInfo scheduleSnapshots(SetSnapshotScheduleRequest q) {
        return WireValues.schedule(namespace.scheduleSnapshots(WireRequests.mount(q.getMount()), q.getRootInode(),
                q.getHourly(), q.getDaily(), q.getWeekly()));
    }

    ListSnapshotSchedulesResponse snapshotSchedules(ListSnapshotsRequest q) {
        return ListSnapshotSchedulesResponse.newBuilder().addAllSchedules(namespace
                .snapshotSchedules(WireRequests.mount(q.getMount())).stream().map(WireValues::schedule).toList())
                .build();
    }

    SnapshotDetails narrowSnapshot(NarrowSnapshotRequest q) {
        return WireValues.snapshot(
                namespace.retention().narrow(WireRequests.mount(q.getMount()), q.getRootInode(), q.getReadVersion()));
    }

    SnapshotSettings configureSnapshots(ConfigureSnapshotsRequest q) {
        if (q.hasKeepHistory()) {
            namespace.retention().setKeepsHistory(q.getKeepHistory());
        }
        return SnapshotSettings.newBuilder()
                .setKeepHistory(q.hasKeepHistory() ? q.getKeepHistory() : namespace.retention().keepsHistory()).build();
    }

    EstimateSnapshotSpaceResponse estimateSnapshotSpace(ListSnapshotsRequest q) {
        return space(namespace.retention().estimateSpace(WireRequests.mount(q.getMount())));
    }

    EstimateSnapshotSpaceResponse measureSnapshotBlobs(ListSnapshotsRequest q) {
        return space(namespace.retention().measureBlobs(WireRequests.mount(q.getMount())));
    }

    private static EstimateSnapshotSpaceResponse space(List<SnapshotRetention.Space> spaces) {
        EstimateSnapshotSpaceResponse.Builder out = EstimateSnapshotSpaceResponse.newBuilder();
        spaces.forEach(space -> out.addSnapshotsBuilder().setRootInode(space.rootInode())
                .setReadVersion(space.readVersion()).setHeldBytes(space.bytes()));
        return out.build();
    }

    SnapshotDetails createFixedSnapshot(CreateFixedSnapshotRequest q) {
        return WireValues.snapshot(namespace.createFixedSnapshot(WireRequests.mount(q.getMount()), q.getRootInode(),
                q.getLabel(), q.getMessage(), q.getAuthor(), q.getKeepExisting()));
    }

    ResolveVersionResponse resolveVersion(ResolveVersionRequest q) {
        if (q.getResolvePath()) {
            return resolvePath(q);
        }
        ResolvedVersion resolved = namespace.resolveVersion(WireRequests.mount(q.getMount()), q.getName(),
                q.hasPath() ? WirePaths.path(q.getPath()) : null);
        ResolveVersionResponse.Builder out = ResolveVersionResponse.newBuilder().setVersion(resolved.version());
        SnapshotInfo snapshot = resolved.snapshot();
        return (snapshot == null ? out : out.setSnapshot(WireValues.snapshot(snapshot))).build();
    }

    private ResolveVersionResponse resolvePath(ResolveVersionRequest q) {
        EntryPath path = WirePaths.path(q.getPath());
        ResolvedPath resolved = namespace.resolvePath(WireRequests.mount(q.getMount()), q.getName(), path);
        ResolveVersionResponse.Builder out = ResolveVersionResponse.newBuilder().setVersion(resolved.version());
        if (!resolved.path().equals(path)) {
            out.setPath(WireValues.wrap(resolved.path().bytes()));
        }
        resolved.children().forEach(name -> out.addChildren(WireValues.wrap(name.bytes())));
        SnapshotInfo snapshot = resolved.snapshot();
        return (snapshot == null ? out : out.setSnapshot(WireValues.snapshot(snapshot))).build();
    }

    SnapshotDetails retireSnapshot(RetireSnapshotSubtreeRequest q) {
        return WireValues.snapshot(namespace.retireSnapshot(WireRequests.mount(q.getMount()), q.getRootInode(),
                q.getReadVersion(), q.getForce()));
    }

    ListSnapshotsResponse snapshots(ListSnapshotsRequest q) {
        ListSnapshotsResponse.Builder out = ListSnapshotsResponse.newBuilder();
        for (SnapshotInfo snapshot : namespace.snapshots(WireRequests.mount(q.getMount()))) {
            out.addSnapshots(WireValues.snapshot(snapshot));
        }
        return out.build();
    }

    /** 0 stands for the root. */
    private static long scope(long scope) {
        return scope == 0 ? Namespace.ROOT_INODE : scope;
    }

    AuthorityInfo changeAuthority(ChangeAuthorityRequest q) {
        return WireAuthorities.authority(namespace.changeAuthority(WireRequests.mount(q.getMount()), q.getDirectory(),
                WireAuthorities.action(q.getAction()), q.getOwner(), q.getEra()));
    }

    SourceInfo changeSource(ChangeSourceRequest q) {
        return WireSources.source(
                namespace.sources().change(WireRequests.mount(q.getMount()), q.getDirectory(), WireSources.change(q)));
    }

    FindIdentitiesResponse findIdentities(FindIdentitiesRequest q) {
        return WireSources.matches(namespace.sources().find(WireRequests.mount(q.getMount()), q.getDirectory(),
                WireSources.identities(q)));
    }

    ListSourcesResponse sources(ListSourcesRequest q) {
        return ListSourcesResponse.newBuilder().addAllSources(namespace.sources()
                .list(WireRequests.mount(q.getMount()), q.getVersion()).stream().map(WireSources::source).toList())
                .build();
    }

    ListAuthoritiesResponse authorities(ListAuthoritiesRequest q) {
        return ListAuthoritiesResponse.newBuilder().addAllAuthorities(namespace
                .authorities(WireRequests.mount(q.getMount())).stream().map(WireAuthorities::authority).toList())
                .build();
    }
}
