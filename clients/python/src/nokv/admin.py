"""The administration of mounts, quotas, indexes, subtree authorities and holds, and the consistency checks."""

from __future__ import annotations

import time
from collections import deque
from dataclasses import dataclass
from typing import Literal

from nokv._calls import Calls, millis
from nokv._connection import Repeat
from nokv.errors import NokvError
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import PathLike, decode, encode, enum_name, path_message

# Readers and writers notice a change of a mount's storage within this time.
_MOUNT_CACHE_SECONDS = 5.0
_FIRST_GROUP_SCOPE = -1 - (1 << 32)


@dataclass(frozen=True)
class Storage:
    """The place of a mount's blobs, and the URL prefixes below which locations may be read. An empty field is not set."""

    blob_store: str = ""
    location_prefixes: tuple[str, ...] = ()
    s3_endpoint: str = ""
    s3_region: str = ""
    inline_bytes: int = 0

    @property
    def restricts_locations(self) -> bool:
        return bool(self.blob_store or self.location_prefixes)


@dataclass(frozen=True)
class Mount:
    """An independent directory tree. A retired mount is permanently read-only."""

    name: str
    retired: bool
    registered_ms: int
    storage: Storage
    serve_blobs: bool = False
    posix_defaults: bool = False
    private_files: bool = False

    @staticmethod
    def parse(message: pb.MountInfo) -> Mount:
        storage = message.storage
        return Mount(message.name, message.state == pb.MountInfo.STATE_RETIRED, message.registered_at_ms,
                     Storage(storage.blob_store, tuple(storage.location_prefixes), storage.s3_endpoint, storage.s3_region, storage.inline_bytes),
                     pb.MountInfo.OPTION_SERVE_BLOBS in message.options, pb.MountInfo.OPTION_POSIX_DEFAULTS in message.options,
                     pb.MountInfo.OPTION_PRIVATE_FILES in message.options)


@dataclass(frozen=True)
class Quota:
    """The limits and the usage of a tree, a user or a group. `id` is the inode, the uid or the gid. A limit of 0 is unlimited."""

    kind: Literal["directory", "user", "group"]
    id: int
    limit_bytes: int
    limit_inodes: int
    used_bytes: int
    used_inodes: int

    @staticmethod
    def parse(message: pb.QuotaInfo) -> Quota:
        numbers = (message.limit_bytes, message.limit_inodes, message.used_bytes, message.used_inodes)
        if message.scope >= 0:
            return Quota("directory", message.scope, *numbers)
        if message.scope > _FIRST_GROUP_SCOPE:
            return Quota("user", -1 - message.scope, *numbers)
        return Quota("group", _FIRST_GROUP_SCOPE - message.scope, *numbers)


@dataclass(frozen=True)
class Index:
    """An index on the values of an extended attribute."""

    name: str
    xattr: str
    ready: bool

    @staticmethod
    def parse(message: pb.IndexInfo) -> Index:
        return Index(message.name, decode(message.xattr), message.ready)


@dataclass(frozen=True)
class Authority:
    """The exclusive right to change a tree. Pass `era` to `Client.with_era`. `successor` is set only during a handover."""

    directory: int
    owner: str
    era: int
    successor: str

    @staticmethod
    def parse(message: pb.AuthorityInfo) -> Authority:
        return Authority(message.directory, message.owner, message.era, message.successor)


@dataclass(frozen=True)
class Hold:
    """A hold on the blobs of a backup. `backup` is empty until the backup is finished."""

    id: str
    destination: str
    backup: str
    from_version: int
    to_version: int
    created_ms: int
    expires_ms: int

    @staticmethod
    def parse(message: pb.HoldInfo) -> Hold:
        return Hold(message.hold, message.destination, message.backup, message.from_version, message.to_version,
                    message.created_at_ms, message.expires_at_ms)


@dataclass(frozen=True)
class BlobOwnership:
    """Mounts with the same `owner` share their blobs. After a restore, a mount releases none until it is `confirmed`."""

    owner: str
    confirmed: bool


@dataclass(frozen=True)
class Finding:
    """An inconsistency that a check has found. `inode` is 0 if it concerns the whole mount."""

    kind: str
    mount: str
    inode: int
    name: str
    detail: str


class AdminCalls(Calls):
    """A group of the methods of `Client`. They apply to the client's mount. A change whose response is lost is `UnknownOutcome`."""

    def capabilities(self) -> frozenset[str]:
        """Returns the names of the server's capabilities."""
        return frozenset(self._call("GetCapabilities", pb.GetCapabilitiesRequest(), pb.GetCapabilitiesResponse).names)

    def storage_format(self) -> tuple[int, int]:
        """Returns the format that the database writes, and the newest one that the server supports."""
        info = self._call("GetStorageFormat", pb.GetStorageFormatRequest(), pb.StorageFormatInfo)
        return info.active, info.newest

    def check_upgrade(self) -> list[tuple[str, str]]:
        """Returns the path and the creator of each entry of the mount that `finalize_upgrade` would make private."""
        entries: list[tuple[str, str]] = []
        start = 0
        while True:
            page = self._call("CheckUpgrade", pb.CheckUpgradeRequest(mount=self.mount, from_inode=start), pb.CheckUpgradeResponse)
            entries += [(entry.path, entry.creator) for entry in page.entries]
            start = page.next_inode
            if not start:
                return entries

    def finalize_upgrade(self, keep_shared: bool = False) -> int:
        """Activates the newest format and returns it, as `nokv upgrade` does. Earlier releases then reject the database.

        With `keep_shared`, the existing entries stay shared when their mounts get private files.
        """
        return self._call("FinalizeUpgrade", pb.FinalizeUpgradeRequest(keep_shared=keep_shared), pb.StorageFormatInfo).active

    def list_blobs(self, token: str = "") -> tuple[list[str], list[str], str]:
        """Returns a page of the referenced blobs and of the uploads, and the next token, which is empty at the end."""
        page = self._call("ListBlobs", pb.ListBlobsRequest(mount=self.mount, token=token), pb.ListBlobsResponse)
        return [blob.hex() for blob in page.referenced], [blob.hex() for blob in page.uploading], page.next

    def blob_move(self) -> tuple[str, str, str]:
        """Returns the phase, the source and the target of the latest `nokv blobs move`."""
        move = self._call("MoveBlobs", pb.MoveBlobsRequest(mount=self.mount), pb.BlobMoveInfo)
        return enum_name(pb.BlobMoveInfo.Phase, move.phase), move.source.url, move.target.url

    def mounts(self) -> list[Mount]:
        return [Mount.parse(mount) for mount in self._call("ListMounts", pb.ListMountsRequest(), pb.ListMountsResponse).mounts]

    def _cache(self, message: pb.MountInfo) -> Mount:
        mount = Mount.parse(message)
        self._connection.mounts[self.mount] = (time.monotonic() + _MOUNT_CACHE_SECONDS, mount)
        return mount

    def mount_info(self, *, cached: bool = False) -> Mount:
        """Returns the mount. With `cached`, the result can be five seconds old."""
        expiry, mount = self._connection.mounts.get(self.mount, (0.0, None))
        if cached and isinstance(mount, Mount) and time.monotonic() < expiry:
            return mount
        return self._cache(self._call("GetMount", pb.GetMountRequest(name=self.mount), pb.MountInfo))

    def create_mount(self) -> Mount:
        """Creates the mount, unless it exists."""
        return self._cache(self._call("RegisterMount", pb.RegisterMountRequest(name=self.mount), pb.MountInfo))

    def set_storage(self, storage: Storage) -> Mount:
        """Replaces all storage settings of the mount. Only an administrator may call it."""
        request = pb.SetMountStorageRequest(mount=self.mount, storage=pb.MountStorage(
            blob_store=storage.blob_store, location_prefixes=storage.location_prefixes, s3_endpoint=storage.s3_endpoint,
            s3_region=storage.s3_region, inline_bytes=storage.inline_bytes))
        return self._cache(self._call("SetMountStorage", request, pb.MountInfo, Repeat.NEVER))

    def set_option(self, option: Literal["serve_blobs", "posix_defaults", "private_files"], enabled: bool) -> Mount:
        """Turns an option of the mount on or off. Only an administrator may call it."""
        request = pb.SetMountOptionRequest(mount=self.mount, option=f"OPTION_{option.upper()}", enabled=enabled)
        return self._cache(self._call("SetMountOption", request, pb.MountInfo, Repeat.NEVER))

    def retire_mount(self) -> Mount:
        """Makes the mount permanently read-only."""
        return self._cache(self._call("RetireMount", pb.RetireMountRequest(name=self.mount), pb.MountInfo))

    def purge_mount(self) -> Mount:
        """Starts to delete all entries of the mount, which must be retired."""
        return self._cache(self._call("PurgeMount", pb.PurgeMountRequest(name=self.mount), pb.MountInfo))

    def blob_ownership(self) -> BlobOwnership:
        found = self._call("GetBlobOwnership", pb.GetBlobOwnershipRequest(mount=self.mount), pb.BlobOwnershipInfo)
        return BlobOwnership(found.owner, found.confirmed)

    def confirm_blob_ownership(self) -> None:
        """Lets a restored mount release its blobs. No other database may use them any more."""
        self._call("SetBlobOwnership", pb.SetBlobOwnershipRequest(mount=self.mount, confirm=True), pb.BlobOwnershipInfo, Repeat.NEVER)

    def share_blobs(self, owner: str) -> None:
        """Lets a new mount adopt the blobs of the mounts that have this owner."""
        request = pb.SetBlobOwnershipRequest(mount=self.mount, share_with=owner)
        self._call("SetBlobOwnership", request, pb.BlobOwnershipInfo, Repeat.NEVER)

    def begin_hold(self, hold: str, destination: str, *, ttl: float) -> Hold:
        """Keeps the blobs of all mounts for a backup that starts within ten minutes. `hold` is a new id."""
        request = pb.BeginHoldRequest(hold=hold, destination=destination, ttl_ms=millis(ttl))
        return Hold.parse(self._call("BeginHold", request, pb.HoldInfo))

    def finish_hold(self, hold: str, backup: str, version: int) -> Hold:
        """Records the name and the version of a hold's backup."""
        return Hold.parse(self._call("FinishHold", pb.FinishHoldRequest(hold=hold, backup=backup, version=version), pb.HoldInfo))

    def holds(self) -> list[Hold]:
        return list(map(Hold.parse, self._call("ListHolds", pb.ListHoldsRequest(), pb.ListHoldsResponse).holds))

    def drop_hold(self, hold: str) -> None:
        self._call("DropHold", pb.DropHoldRequest(hold=hold), pb.BlobsResponse)

    def sync(self) -> None:
        """Waits until all acknowledged changes of the mount are durable, including the asynchronous commits of other clients."""
        self._call("Sync", pb.SyncRequest(mount=self.mount), pb.SyncResponse)

    def _scope(self, path: PathLike | None, uid: int | None, gid: int | None) -> int:
        if [path, uid, gid].count(None) < 2:
            raise ValueError("a quota belongs to a path, a uid or a gid; give only one of them")
        owner = gid if uid is None else uid
        if owner is None:
            return 0 if path is None else self._inode(path)
        if not 0 <= owner < 1 << 32:
            raise ValueError(f"a uid or gid is between 0 and 4294967295, not {owner}")
        return (_FIRST_GROUP_SCOPE if uid is None else -1) - owner

    def quota(self, path: PathLike | None = None, *, uid: int | None = None, gid: int | None = None) -> Quota:
        """Returns the quota of a directory, a user or a group, by default that of the whole mount."""
        request = pb.GetQuotaUsageRequest(mount=self.mount, scope=self._scope(path, uid, gid))
        return Quota.parse(self._call("GetQuotaUsage", request, pb.QuotaInfo))

    def max_file_bytes(self, path: PathLike) -> int | None:
        """Returns the size above which the quotas reject a file that the caller writes at a path, even if they are unused. Returns None without a limit."""
        request = pb.GetWriteLimitsRequest(mount=self.mount, path=path_message(path))
        response = self._call("GetWriteLimits", request, pb.GetWriteLimitsResponse)
        return max(response.replaced_bytes, min(limit.bytes for limit in response.limits)) if response.limits else None

    def has_attachments(self, path: PathLike) -> bool:
        """Returns whether a directory has a grant, a quota, a snapshot, a schedule, a draft, a consumer, a source, an authority or a session."""
        request = pb.GetAttachmentsRequest(mount=self.mount, directories=[self._inode(path)])
        return bool(self._call("GetAttachments", request, pb.GetAttachmentsResponse).attached)

    def set_quota(self, path: PathLike | None = None, *, uid: int | None = None, gid: int | None = None, limit_bytes: int = 0,
                  limit_inodes: int = 0) -> Quota:
        """Replaces both limits of a quota. Without limits, it removes the quota."""
        request = pb.SetQuotaRequest(mount=self.mount, scope=self._scope(path, uid, gid), limit_bytes=limit_bytes,
                                     limit_inodes=limit_inodes)
        return Quota.parse(self._call("SetQuota", request, pb.QuotaInfo, Repeat.NEVER))

    def quotas(self) -> list[Quota]:
        return list(map(Quota.parse, self._call("ListQuotas", pb.ListQuotasRequest(mount=self.mount), pb.ListQuotasResponse).quotas))

    def create_index(self, name: str, xattr: str) -> Index:
        """Starts to build an index for `find_by_xattr`. `indexes` shows when it is ready."""
        request = pb.CreateIndexRequest(mount=self.mount, name=name, xattr=encode(xattr))
        return Index.parse(self._call("CreateIndex", request, pb.IndexInfo, Repeat.NEVER))

    def drop_index(self, name: str) -> None:
        self._call("DropIndex", pb.DropIndexRequest(mount=self.mount, name=name), pb.IndexInfo, Repeat.NEVER)

    def indexes(self) -> list[Index]:
        response = self._call("ListIndexes", pb.ListIndexesRequest(mount=self.mount), pb.ListIndexesResponse)
        return list(map(Index.parse, response.indexes))

    def change_authority(self, path: PathLike, action: Literal["acquire", "hand_over", "release", "seize"], *, owner: str = "",
                         era: int = 0) -> Authority:
        """Changes who may change a tree. "hand_over" and "release" need the present `era`, and all but "release" an `owner`."""
        request = pb.ChangeAuthorityRequest(mount=self.mount, directory=self._inode(path), owner=owner, era=era,
                                            action="AUTHORITY_ACTION_" + action.upper())
        return Authority.parse(self._call("ChangeAuthority", request, pb.AuthorityInfo, Repeat.NEVER))

    def authorities(self) -> list[Authority]:
        response = self._call("ListAuthorities", pb.ListAuthoritiesRequest(mount=self.mount), pb.ListAuthoritiesResponse)
        return list(map(Authority.parse, response.authorities))

    def check_usage(self, *, repair: bool = False) -> int:
        """Recounts the files of the mount, and returns the number of recorded usages that differ. `repair` corrects them."""
        request = pb.CheckUsageRequest(mount=self.mount, repair=repair)
        last = deque(self._stream("CheckUsage", request, pb.CheckUsageResponse), maxlen=1)
        if not last or not last[0].done:
            raise NokvError("IO_ERROR", "the recount has ended without a result")
        return last[0].found

    def check_database(self) -> list[Finding]:
        """Checks the consistency of all mounts, as `nokv fsck --addr` does."""
        findings = []
        for response in self._stream("CheckDatabase", pb.CheckDatabaseRequest(), pb.CheckDatabaseResponse):
            if response.HasField("finding"):
                found = response.finding
                findings.append(Finding(found.kind, found.mount, found.inode, decode(found.name), found.detail))
            elif response.HasField("totals"):
                return findings
        raise NokvError("IO_ERROR", "the check has ended without a result")
