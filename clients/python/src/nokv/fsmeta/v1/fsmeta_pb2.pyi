from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

AUTHORITY_ACTION_ACQUIRE: AuthorityAction
AUTHORITY_ACTION_HAND_OVER: AuthorityAction
AUTHORITY_ACTION_RELEASE: AuthorityAction
AUTHORITY_ACTION_SEIZE: AuthorityAction
AUTHORITY_ACTION_UNSPECIFIED: AuthorityAction
CONTENT_KIND_EXTENTS: ContentKind
CONTENT_KIND_INLINE: ContentKind
CONTENT_KIND_LOCATION: ContentKind
CONTENT_KIND_NONE: ContentKind
CONTENT_KIND_UNSPECIFIED: ContentKind
DESCRIPTOR: _descriptor.FileDescriptor
INODE_TYPE_BLOCK_DEVICE: InodeType
INODE_TYPE_CHAR_DEVICE: InodeType
INODE_TYPE_DIRECTORY: InodeType
INODE_TYPE_FIFO: InodeType
INODE_TYPE_FILE: InodeType
INODE_TYPE_SOCKET: InodeType
INODE_TYPE_SYMLINK: InodeType
INODE_TYPE_UNSPECIFIED: InodeType
LISTED_DIRECTORIES_ALL: ListedDirectories
LISTED_DIRECTORIES_GROUPS: ListedDirectories
LISTED_DIRECTORIES_UNSPECIFIED: ListedDirectories
MISSING_FILES_RECREATE: MissingFiles
MISSING_FILES_SKIP: MissingFiles
MISSING_FILES_UNSPECIFIED: MissingFiles
RENAME_MODE_EXCHANGE: RenameMode
RENAME_MODE_NO_REPLACE: RenameMode
RENAME_MODE_REPLACE: RenameMode
RENAME_MODE_UNSPECIFIED: RenameMode
XATTR_MODE_CREATE: XattrMode
XATTR_MODE_REPLACE: XattrMode
XATTR_MODE_UNSPECIFIED: XattrMode

class ApplyRequest(_message.Message):
    __slots__ = ["change", "conditions", "parents", "path", "replace", "request_id", "to_path"]
    CHANGE_FIELD_NUMBER: _ClassVar[int]
    CONDITIONS_FIELD_NUMBER: _ClassVar[int]
    PARENTS_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TO_PATH_FIELD_NUMBER: _ClassVar[int]
    change: TransactStep
    conditions: _containers.RepeatedCompositeFieldContainer[EntryCondition]
    parents: NewInodeSpec
    path: PathSpec
    replace: bool
    request_id: RequestId
    to_path: PathSpec
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., change: _Optional[_Union[TransactStep, _Mapping]] = ..., path: _Optional[_Union[PathSpec, _Mapping]] = ..., to_path: _Optional[_Union[PathSpec, _Mapping]] = ..., parents: _Optional[_Union[NewInodeSpec, _Mapping]] = ..., conditions: _Optional[_Iterable[_Union[EntryCondition, _Mapping]]] = ..., replace: bool = ...) -> None: ...

class AttachDraftRequest(_message.Message):
    __slots__ = ["draft", "mount", "origin"]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    draft: int
    mount: str
    origin: int
    def __init__(self, mount: _Optional[str] = ..., origin: _Optional[int] = ..., draft: _Optional[int] = ...) -> None: ...

class AuthorityInfo(_message.Message):
    __slots__ = ["directory", "era", "owner", "successor"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ERA_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    SUCCESSOR_FIELD_NUMBER: _ClassVar[int]
    directory: int
    era: int
    owner: str
    successor: str
    def __init__(self, directory: _Optional[int] = ..., owner: _Optional[str] = ..., era: _Optional[int] = ..., successor: _Optional[str] = ...) -> None: ...

class BatchGetAttrRequest(_message.Message):
    __slots__ = ["inodes", "mount", "version"]
    INODES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    inodes: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., inodes: _Optional[_Iterable[int]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchGetAttrResponse(_message.Message):
    __slots__ = ["answers", "version"]
    class Found(_message.Message):
        __slots__ = ["inode"]
        INODE_FIELD_NUMBER: _ClassVar[int]
        inode: InodeInfo
        def __init__(self, inode: _Optional[_Union[InodeInfo, _Mapping]] = ...) -> None: ...
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    answers: _containers.RepeatedCompositeFieldContainer[BatchGetAttrResponse.Found]
    version: int
    def __init__(self, answers: _Optional[_Iterable[_Union[BatchGetAttrResponse.Found, _Mapping]]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchGetContentRequest(_message.Message):
    __slots__ = ["inodes", "mount", "version"]
    INODES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    inodes: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., inodes: _Optional[_Iterable[int]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchGetContentResponse(_message.Message):
    __slots__ = ["answers", "version"]
    class Found(_message.Message):
        __slots__ = ["content"]
        CONTENT_FIELD_NUMBER: _ClassVar[int]
        content: Content
        def __init__(self, content: _Optional[_Union[Content, _Mapping]] = ...) -> None: ...
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    answers: _containers.RepeatedCompositeFieldContainer[BatchGetContentResponse.Found]
    version: int
    def __init__(self, answers: _Optional[_Iterable[_Union[BatchGetContentResponse.Found, _Mapping]]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchLookupRequest(_message.Message):
    __slots__ = ["mount", "names", "parent", "version"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAMES_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    mount: str
    names: _containers.RepeatedScalarFieldContainer[bytes]
    parent: int
    version: int
    def __init__(self, mount: _Optional[str] = ..., parent: _Optional[int] = ..., names: _Optional[_Iterable[bytes]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchLookupResponse(_message.Message):
    __slots__ = ["answers", "version"]
    class Found(_message.Message):
        __slots__ = ["entry"]
        ENTRY_FIELD_NUMBER: _ClassVar[int]
        entry: EntryInfo
        def __init__(self, entry: _Optional[_Union[EntryInfo, _Mapping]] = ...) -> None: ...
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    answers: _containers.RepeatedCompositeFieldContainer[BatchLookupResponse.Found]
    version: int
    def __init__(self, answers: _Optional[_Iterable[_Union[BatchLookupResponse.Found, _Mapping]]] = ..., version: _Optional[int] = ...) -> None: ...

class BatchReadDirRequest(_message.Message):
    __slots__ = ["directories", "limit", "mount", "version"]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    directories: _containers.RepeatedScalarFieldContainer[int]
    limit: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., directories: _Optional[_Iterable[int]] = ..., limit: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class BatchReadDirResponse(_message.Message):
    __slots__ = ["answers", "version"]
    class Found(_message.Message):
        __slots__ = ["page"]
        PAGE_FIELD_NUMBER: _ClassVar[int]
        page: ReadDirPlusResponse
        def __init__(self, page: _Optional[_Union[ReadDirPlusResponse, _Mapping]] = ...) -> None: ...
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    answers: _containers.RepeatedCompositeFieldContainer[BatchReadDirResponse.Found]
    version: int
    def __init__(self, answers: _Optional[_Iterable[_Union[BatchReadDirResponse.Found, _Mapping]]] = ..., version: _Optional[int] = ...) -> None: ...

class BeginHoldRequest(_message.Message):
    __slots__ = ["destination", "hold", "ttl_ms"]
    DESTINATION_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    destination: str
    hold: str
    ttl_ms: int
    def __init__(self, hold: _Optional[str] = ..., destination: _Optional[str] = ..., ttl_ms: _Optional[int] = ...) -> None: ...

class BeginUploadsRequest(_message.Message):
    __slots__ = ["adopt", "count", "lease_ms", "mount", "near"]
    ADOPT_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    LEASE_MS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NEAR_FIELD_NUMBER: _ClassVar[int]
    adopt: _containers.RepeatedScalarFieldContainer[bytes]
    count: int
    lease_ms: int
    mount: str
    near: int
    def __init__(self, mount: _Optional[str] = ..., near: _Optional[int] = ..., count: _Optional[int] = ..., lease_ms: _Optional[int] = ..., adopt: _Optional[_Iterable[bytes]] = ...) -> None: ...

class BlobMoveInfo(_message.Message):
    __slots__ = ["owns_source", "phase", "sequence", "source", "target"]
    class Phase(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class Store(_message.Message):
        __slots__ = ["endpoint", "region", "url"]
        ENDPOINT_FIELD_NUMBER: _ClassVar[int]
        REGION_FIELD_NUMBER: _ClassVar[int]
        URL_FIELD_NUMBER: _ClassVar[int]
        endpoint: str
        region: str
        url: str
        def __init__(self, url: _Optional[str] = ..., endpoint: _Optional[str] = ..., region: _Optional[str] = ...) -> None: ...
    OWNS_SOURCE_FIELD_NUMBER: _ClassVar[int]
    PHASE_COPYING: BlobMoveInfo.Phase
    PHASE_DONE: BlobMoveInfo.Phase
    PHASE_FENCED: BlobMoveInfo.Phase
    PHASE_FIELD_NUMBER: _ClassVar[int]
    PHASE_NONE: BlobMoveInfo.Phase
    PHASE_SWITCHED: BlobMoveInfo.Phase
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    owns_source: bool
    phase: BlobMoveInfo.Phase
    sequence: int
    source: BlobMoveInfo.Store
    target: BlobMoveInfo.Store
    def __init__(self, phase: _Optional[_Union[BlobMoveInfo.Phase, str]] = ..., sequence: _Optional[int] = ..., source: _Optional[_Union[BlobMoveInfo.Store, _Mapping]] = ..., target: _Optional[_Union[BlobMoveInfo.Store, _Mapping]] = ..., owns_source: bool = ...) -> None: ...

class BlobOwnershipInfo(_message.Message):
    __slots__ = ["confirmed", "owner"]
    CONFIRMED_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    confirmed: bool
    owner: str
    def __init__(self, owner: _Optional[str] = ..., confirmed: bool = ...) -> None: ...

class BlobsRequest(_message.Message):
    __slots__ = ["blobs", "mount"]
    BLOBS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    blobs: _containers.RepeatedScalarFieldContainer[bytes]
    mount: str
    def __init__(self, mount: _Optional[str] = ..., blobs: _Optional[_Iterable[bytes]] = ...) -> None: ...

class BlobsResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ByteRange(_message.Message):
    __slots__ = ["length", "offset"]
    LENGTH_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    length: int
    offset: int
    def __init__(self, offset: _Optional[int] = ..., length: _Optional[int] = ...) -> None: ...

class CallerIdentity(_message.Message):
    __slots__ = ["gid", "groups", "uid", "umask"]
    GID_FIELD_NUMBER: _ClassVar[int]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    UMASK_FIELD_NUMBER: _ClassVar[int]
    gid: int
    groups: _containers.RepeatedScalarFieldContainer[int]
    uid: int
    umask: int
    def __init__(self, uid: _Optional[int] = ..., gid: _Optional[int] = ..., groups: _Optional[_Iterable[int]] = ..., umask: _Optional[int] = ...) -> None: ...

class ChangeAuthorityRequest(_message.Message):
    __slots__ = ["action", "directory", "era", "mount", "owner"]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ERA_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    action: AuthorityAction
    directory: int
    era: int
    mount: str
    owner: str
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., action: _Optional[_Union[AuthorityAction, str]] = ..., owner: _Optional[str] = ..., era: _Optional[int] = ...) -> None: ...

class ChangeInfo(_message.Message):
    __slots__ = ["after", "attempts", "before", "cause", "details", "id", "inode", "old_path", "operation", "path", "principal", "requeued", "size_delta", "tree_bytes", "user", "version"]
    class DetailsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    AFTER_FIELD_NUMBER: _ClassVar[int]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    BEFORE_FIELD_NUMBER: _ClassVar[int]
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    DETAILS_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    OLD_PATH_FIELD_NUMBER: _ClassVar[int]
    OPERATION_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    REQUEUED_FIELD_NUMBER: _ClassVar[int]
    SIZE_DELTA_FIELD_NUMBER: _ClassVar[int]
    TREE_BYTES_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    after: ChangedInode
    attempts: int
    before: ChangedInode
    cause: str
    details: _containers.ScalarMap[str, str]
    id: int
    inode: int
    old_path: bytes
    operation: str
    path: bytes
    principal: str
    requeued: bool
    size_delta: int
    tree_bytes: int
    user: str
    version: int
    def __init__(self, id: _Optional[int] = ..., version: _Optional[int] = ..., operation: _Optional[str] = ..., cause: _Optional[str] = ..., user: _Optional[str] = ..., inode: _Optional[int] = ..., path: _Optional[bytes] = ..., old_path: _Optional[bytes] = ..., before: _Optional[_Union[ChangedInode, _Mapping]] = ..., after: _Optional[_Union[ChangedInode, _Mapping]] = ..., details: _Optional[_Mapping[str, str]] = ..., principal: _Optional[str] = ..., size_delta: _Optional[int] = ..., tree_bytes: _Optional[int] = ..., attempts: _Optional[int] = ..., requeued: bool = ...) -> None: ...

class ChangeSourceRequest(_message.Message):
    __slots__ = ["claim", "directory", "drop", "mount", "report", "request"]
    class Claim(_message.Message):
        __slots__ = ["address", "events", "follower", "lease_ms"]
        ADDRESS_FIELD_NUMBER: _ClassVar[int]
        EVENTS_FIELD_NUMBER: _ClassVar[int]
        FOLLOWER_FIELD_NUMBER: _ClassVar[int]
        LEASE_MS_FIELD_NUMBER: _ClassVar[int]
        address: str
        events: str
        follower: str
        lease_ms: int
        def __init__(self, address: _Optional[str] = ..., events: _Optional[str] = ..., follower: _Optional[str] = ..., lease_ms: _Optional[int] = ...) -> None: ...
    class Drop(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    class Report(_message.Message):
        __slots__ = ["answered", "compared_ms", "health", "lag_ms", "memo", "problem", "progress", "release", "served", "token"]
        ANSWERED_FIELD_NUMBER: _ClassVar[int]
        COMPARED_MS_FIELD_NUMBER: _ClassVar[int]
        HEALTH_FIELD_NUMBER: _ClassVar[int]
        LAG_MS_FIELD_NUMBER: _ClassVar[int]
        MEMO_FIELD_NUMBER: _ClassVar[int]
        PROBLEM_FIELD_NUMBER: _ClassVar[int]
        PROGRESS_FIELD_NUMBER: _ClassVar[int]
        RELEASE_FIELD_NUMBER: _ClassVar[int]
        SERVED_FIELD_NUMBER: _ClassVar[int]
        TOKEN_FIELD_NUMBER: _ClassVar[int]
        answered: _containers.RepeatedScalarFieldContainer[int]
        compared_ms: int
        health: SourceHealthInfo
        lag_ms: int
        memo: str
        problem: str
        progress: SourceScansInfo.Progress
        release: bool
        served: int
        token: int
        def __init__(self, token: _Optional[int] = ..., lag_ms: _Optional[int] = ..., compared_ms: _Optional[int] = ..., served: _Optional[int] = ..., problem: _Optional[str] = ..., memo: _Optional[str] = ..., release: bool = ..., health: _Optional[_Union[SourceHealthInfo, _Mapping]] = ..., progress: _Optional[_Union[SourceScansInfo.Progress, _Mapping]] = ..., answered: _Optional[_Iterable[int]] = ...) -> None: ...
    class Request(_message.Message):
        __slots__ = ["complete"]
        COMPLETE_FIELD_NUMBER: _ClassVar[int]
        complete: bool
        def __init__(self, complete: bool = ...) -> None: ...
    CLAIM_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    DROP_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    REPORT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_FIELD_NUMBER: _ClassVar[int]
    claim: ChangeSourceRequest.Claim
    directory: int
    drop: ChangeSourceRequest.Drop
    mount: str
    report: ChangeSourceRequest.Report
    request: ChangeSourceRequest.Request
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., claim: _Optional[_Union[ChangeSourceRequest.Claim, _Mapping]] = ..., report: _Optional[_Union[ChangeSourceRequest.Report, _Mapping]] = ..., request: _Optional[_Union[ChangeSourceRequest.Request, _Mapping]] = ..., drop: _Optional[_Union[ChangeSourceRequest.Drop, _Mapping]] = ...) -> None: ...

class ChangedInode(_message.Message):
    __slots__ = ["checksum", "etag", "inode", "location", "version_id", "xattrs", "xattrs_omitted"]
    CHECKSUM_FIELD_NUMBER: _ClassVar[int]
    ETAG_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    LOCATION_FIELD_NUMBER: _ClassVar[int]
    VERSION_ID_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    XATTRS_OMITTED_FIELD_NUMBER: _ClassVar[int]
    checksum: str
    etag: str
    inode: InodeInfo
    location: str
    version_id: str
    xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
    xattrs_omitted: bool
    def __init__(self, inode: _Optional[_Union[InodeInfo, _Mapping]] = ..., xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ..., xattrs_omitted: bool = ..., location: _Optional[str] = ..., version_id: _Optional[str] = ..., etag: _Optional[str] = ..., checksum: _Optional[str] = ...) -> None: ...

class ChangesResponse(_message.Message):
    __slots__ = ["active_reader", "changes", "failure_recorded"]
    ACTIVE_READER_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    FAILURE_RECORDED_FIELD_NUMBER: _ClassVar[int]
    active_reader: str
    changes: _containers.RepeatedCompositeFieldContainer[ChangeInfo]
    failure_recorded: bool
    def __init__(self, changes: _Optional[_Iterable[_Union[ChangeInfo, _Mapping]]] = ..., active_reader: _Optional[str] = ..., failure_recorded: bool = ...) -> None: ...

class CheckDatabaseRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class CheckDatabaseResponse(_message.Message):
    __slots__ = ["directories", "finding", "totals"]
    class Finding(_message.Message):
        __slots__ = ["detail", "inode", "kind", "mount", "name"]
        DETAIL_FIELD_NUMBER: _ClassVar[int]
        INODE_FIELD_NUMBER: _ClassVar[int]
        KIND_FIELD_NUMBER: _ClassVar[int]
        MOUNT_FIELD_NUMBER: _ClassVar[int]
        NAME_FIELD_NUMBER: _ClassVar[int]
        detail: str
        inode: int
        kind: str
        mount: str
        name: bytes
        def __init__(self, kind: _Optional[str] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., name: _Optional[bytes] = ..., detail: _Optional[str] = ...) -> None: ...
    class Totals(_message.Message):
        __slots__ = ["bytes", "directories", "entries", "findings", "inodes", "mounts", "version"]
        BYTES_FIELD_NUMBER: _ClassVar[int]
        DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
        ENTRIES_FIELD_NUMBER: _ClassVar[int]
        FINDINGS_FIELD_NUMBER: _ClassVar[int]
        INODES_FIELD_NUMBER: _ClassVar[int]
        MOUNTS_FIELD_NUMBER: _ClassVar[int]
        VERSION_FIELD_NUMBER: _ClassVar[int]
        bytes: int
        directories: int
        entries: int
        findings: int
        inodes: int
        mounts: int
        version: int
        def __init__(self, version: _Optional[int] = ..., mounts: _Optional[int] = ..., directories: _Optional[int] = ..., inodes: _Optional[int] = ..., entries: _Optional[int] = ..., bytes: _Optional[int] = ..., findings: _Optional[int] = ...) -> None: ...
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    FINDING_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    directories: int
    finding: CheckDatabaseResponse.Finding
    totals: CheckDatabaseResponse.Totals
    def __init__(self, finding: _Optional[_Union[CheckDatabaseResponse.Finding, _Mapping]] = ..., directories: _Optional[int] = ..., totals: _Optional[_Union[CheckDatabaseResponse.Totals, _Mapping]] = ...) -> None: ...

class CheckHistoryResponse(_message.Message):
    __slots__ = ["present"]
    PRESENT_FIELD_NUMBER: _ClassVar[int]
    present: bool
    def __init__(self, present: bool = ...) -> None: ...

class CheckUpgradeRequest(_message.Message):
    __slots__ = ["from_inode", "mount"]
    FROM_INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    from_inode: int
    mount: str
    def __init__(self, mount: _Optional[str] = ..., from_inode: _Optional[int] = ...) -> None: ...

class CheckUpgradeResponse(_message.Message):
    __slots__ = ["entries", "next_inode"]
    class LostEntry(_message.Message):
        __slots__ = ["creator", "path"]
        CREATOR_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        creator: str
        path: str
        def __init__(self, path: _Optional[str] = ..., creator: _Optional[str] = ...) -> None: ...
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_INODE_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedCompositeFieldContainer[CheckUpgradeResponse.LostEntry]
    next_inode: int
    def __init__(self, entries: _Optional[_Iterable[_Union[CheckUpgradeResponse.LostEntry, _Mapping]]] = ..., next_inode: _Optional[int] = ...) -> None: ...

class CheckUsageRequest(_message.Message):
    __slots__ = ["mount", "repair"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    REPAIR_FIELD_NUMBER: _ClassVar[int]
    mount: str
    repair: bool
    def __init__(self, mount: _Optional[str] = ..., repair: bool = ...) -> None: ...

class CheckUsageResponse(_message.Message):
    __slots__ = ["differences", "directories", "done", "found"]
    class Difference(_message.Message):
        __slots__ = ["counted_bytes", "counted_inodes", "directory", "kept_bytes", "kept_inodes", "scope"]
        COUNTED_BYTES_FIELD_NUMBER: _ClassVar[int]
        COUNTED_INODES_FIELD_NUMBER: _ClassVar[int]
        DIRECTORY_FIELD_NUMBER: _ClassVar[int]
        KEPT_BYTES_FIELD_NUMBER: _ClassVar[int]
        KEPT_INODES_FIELD_NUMBER: _ClassVar[int]
        SCOPE_FIELD_NUMBER: _ClassVar[int]
        counted_bytes: int
        counted_inodes: int
        directory: bool
        kept_bytes: int
        kept_inodes: int
        scope: int
        def __init__(self, scope: _Optional[int] = ..., directory: bool = ..., kept_bytes: _Optional[int] = ..., kept_inodes: _Optional[int] = ..., counted_bytes: _Optional[int] = ..., counted_inodes: _Optional[int] = ...) -> None: ...
    DIFFERENCES_FIELD_NUMBER: _ClassVar[int]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    FOUND_FIELD_NUMBER: _ClassVar[int]
    differences: _containers.RepeatedCompositeFieldContainer[CheckUsageResponse.Difference]
    directories: int
    done: bool
    found: int
    def __init__(self, directories: _Optional[int] = ..., done: bool = ..., differences: _Optional[_Iterable[_Union[CheckUsageResponse.Difference, _Mapping]]] = ..., found: _Optional[int] = ...) -> None: ...

class ClaimChangesRequest(_message.Message):
    __slots__ = ["consumer", "lease_ms", "limit", "mount", "reader", "wait_ms"]
    CONSUMER_FIELD_NUMBER: _ClassVar[int]
    LEASE_MS_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    consumer: str
    lease_ms: int
    limit: int
    mount: str
    reader: str
    wait_ms: int
    def __init__(self, mount: _Optional[str] = ..., consumer: _Optional[str] = ..., limit: _Optional[int] = ..., lease_ms: _Optional[int] = ..., wait_ms: _Optional[int] = ..., reader: _Optional[str] = ...) -> None: ...

class CloneSubtreeRequest(_message.Message):
    __slots__ = ["directory", "mount", "partial", "selected_paths", "to_name", "to_parent", "version"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_FIELD_NUMBER: _ClassVar[int]
    SELECTED_PATHS_FIELD_NUMBER: _ClassVar[int]
    TO_NAME_FIELD_NUMBER: _ClassVar[int]
    TO_PARENT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    directory: int
    mount: str
    partial: bool
    selected_paths: _containers.RepeatedScalarFieldContainer[bytes]
    to_name: bytes
    to_parent: int
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., version: _Optional[int] = ..., to_parent: _Optional[int] = ..., to_name: _Optional[bytes] = ..., partial: bool = ..., selected_paths: _Optional[_Iterable[bytes]] = ...) -> None: ...

class CloneSubtreeResponse(_message.Message):
    __slots__ = ["entries", "inode"]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    entries: int
    inode: int
    def __init__(self, entries: _Optional[int] = ..., inode: _Optional[int] = ...) -> None: ...

class CloseRequest(_message.Message):
    __slots__ = ["inode", "mount", "request_id", "session"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    request_id: RequestId
    session: int
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., session: _Optional[int] = ...) -> None: ...

class Compaction(_message.Message):
    __slots__ = ["expected", "replacement"]
    EXPECTED_FIELD_NUMBER: _ClassVar[int]
    REPLACEMENT_FIELD_NUMBER: _ClassVar[int]
    expected: _containers.RepeatedCompositeFieldContainer[Extent]
    replacement: _containers.RepeatedCompositeFieldContainer[Extent]
    def __init__(self, expected: _Optional[_Iterable[_Union[Extent, _Mapping]]] = ..., replacement: _Optional[_Iterable[_Union[Extent, _Mapping]]] = ...) -> None: ...

class ConfigureSnapshotsRequest(_message.Message):
    __slots__ = ["keep_history"]
    KEEP_HISTORY_FIELD_NUMBER: _ClassVar[int]
    keep_history: bool
    def __init__(self, keep_history: bool = ...) -> None: ...

class ConsumerInfo(_message.Message):
    __slots__ = ["after_version", "attempts", "audit", "directory", "directory_gone", "expired", "follow_path", "lag_ms", "last_error", "mount", "name", "position", "set_aside", "settings"]
    AFTER_VERSION_FIELD_NUMBER: _ClassVar[int]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    AUDIT_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_GONE_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    FOLLOW_PATH_FIELD_NUMBER: _ClassVar[int]
    LAG_MS_FIELD_NUMBER: _ClassVar[int]
    LAST_ERROR_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    SET_ASIDE_FIELD_NUMBER: _ClassVar[int]
    after_version: int
    attempts: int
    audit: bool
    directory: int
    directory_gone: bool
    expired: bool
    follow_path: str
    lag_ms: int
    last_error: str
    mount: str
    name: str
    position: int
    set_aside: int
    settings: ConsumerSettings
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ..., directory: _Optional[int] = ..., after_version: _Optional[int] = ..., audit: bool = ..., position: _Optional[int] = ..., lag_ms: _Optional[int] = ..., expired: bool = ..., follow_path: _Optional[str] = ..., settings: _Optional[_Union[ConsumerSettings, _Mapping]] = ..., directory_gone: bool = ..., set_aside: _Optional[int] = ..., attempts: _Optional[int] = ..., last_error: _Optional[str] = ...) -> None: ...

class ConsumerSettings(_message.Message):
    __slots__ = ["max_attempts", "quiet_ms", "retry_delay_ms"]
    MAX_ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    QUIET_MS_FIELD_NUMBER: _ClassVar[int]
    RETRY_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    max_attempts: int
    quiet_ms: int
    retry_delay_ms: int
    def __init__(self, max_attempts: _Optional[int] = ..., retry_delay_ms: _Optional[int] = ..., quiet_ms: _Optional[int] = ...) -> None: ...

class ConsumersResponse(_message.Message):
    __slots__ = ["consumers"]
    CONSUMERS_FIELD_NUMBER: _ClassVar[int]
    consumers: _containers.RepeatedCompositeFieldContainer[ConsumerInfo]
    def __init__(self, consumers: _Optional[_Iterable[_Union[ConsumerInfo, _Mapping]]] = ...) -> None: ...

class Content(_message.Message):
    __slots__ = ["checksum", "data", "etag", "extents", "kind", "location", "next", "size", "version_id"]
    CHECKSUM_FIELD_NUMBER: _ClassVar[int]
    DATA_FIELD_NUMBER: _ClassVar[int]
    ETAG_FIELD_NUMBER: _ClassVar[int]
    EXTENTS_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    LOCATION_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    SIZE_FIELD_NUMBER: _ClassVar[int]
    VERSION_ID_FIELD_NUMBER: _ClassVar[int]
    checksum: str
    data: bytes
    etag: str
    extents: _containers.RepeatedCompositeFieldContainer[Extent]
    kind: ContentKind
    location: str
    next: int
    size: int
    version_id: str
    def __init__(self, kind: _Optional[_Union[ContentKind, str]] = ..., size: _Optional[int] = ..., extents: _Optional[_Iterable[_Union[Extent, _Mapping]]] = ..., location: _Optional[str] = ..., data: _Optional[bytes] = ..., checksum: _Optional[str] = ..., next: _Optional[int] = ..., version_id: _Optional[str] = ..., etag: _Optional[str] = ...) -> None: ...

class CopyClusterRequest(_message.Message):
    __slots__ = ["pages"]
    PAGES_FIELD_NUMBER: _ClassVar[int]
    pages: bytes
    def __init__(self, pages: _Optional[bytes] = ...) -> None: ...

class CopyClusterResponse(_message.Message):
    __slots__ = ["content", "more"]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    content: bytes
    more: bool
    def __init__(self, content: _Optional[bytes] = ..., more: bool = ...) -> None: ...

class CopyDatabaseRequest(_message.Message):
    __slots__ = ["file"]
    FILE_FIELD_NUMBER: _ClassVar[int]
    file: int
    def __init__(self, file: _Optional[int] = ...) -> None: ...

class CopyDatabaseResponse(_message.Message):
    __slots__ = ["content", "files"]
    class File(_message.Message):
        __slots__ = ["bytes", "checksum", "name"]
        BYTES_FIELD_NUMBER: _ClassVar[int]
        CHECKSUM_FIELD_NUMBER: _ClassVar[int]
        NAME_FIELD_NUMBER: _ClassVar[int]
        bytes: int
        checksum: int
        name: str
        def __init__(self, name: _Optional[str] = ..., bytes: _Optional[int] = ..., checksum: _Optional[int] = ...) -> None: ...
    class Files(_message.Message):
        __slots__ = ["files", "layout", "more", "version"]
        FILES_FIELD_NUMBER: _ClassVar[int]
        LAYOUT_FIELD_NUMBER: _ClassVar[int]
        MORE_FIELD_NUMBER: _ClassVar[int]
        VERSION_FIELD_NUMBER: _ClassVar[int]
        files: _containers.RepeatedCompositeFieldContainer[CopyDatabaseResponse.File]
        layout: str
        more: bool
        version: int
        def __init__(self, version: _Optional[int] = ..., layout: _Optional[str] = ..., files: _Optional[_Iterable[_Union[CopyDatabaseResponse.File, _Mapping]]] = ..., more: bool = ...) -> None: ...
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    FILES_FIELD_NUMBER: _ClassVar[int]
    content: bytes
    files: CopyDatabaseResponse.Files
    def __init__(self, files: _Optional[_Union[CopyDatabaseResponse.Files, _Mapping]] = ..., content: _Optional[bytes] = ...) -> None: ...

class CreateConsumerRequest(_message.Message):
    __slots__ = ["after_version", "audit", "directory", "follow_path", "mount", "name", "settings"]
    AFTER_VERSION_FIELD_NUMBER: _ClassVar[int]
    AUDIT_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    FOLLOW_PATH_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_FIELD_NUMBER: _ClassVar[int]
    after_version: int
    audit: bool
    directory: int
    follow_path: str
    mount: str
    name: str
    settings: ConsumerSettings
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ..., directory: _Optional[int] = ..., after_version: _Optional[int] = ..., audit: bool = ..., follow_path: _Optional[str] = ..., settings: _Optional[_Union[ConsumerSettings, _Mapping]] = ...) -> None: ...

class CreateDraftResponse(_message.Message):
    __slots__ = ["draft", "entries"]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    draft: DraftDetails
    entries: int
    def __init__(self, entries: _Optional[int] = ..., draft: _Optional[_Union[DraftDetails, _Mapping]] = ...) -> None: ...

class CreateFixedSnapshotRequest(_message.Message):
    __slots__ = ["author", "keep_existing", "label", "message", "mount", "root_inode"]
    AUTHOR_FIELD_NUMBER: _ClassVar[int]
    KEEP_EXISTING_FIELD_NUMBER: _ClassVar[int]
    LABEL_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    author: str
    keep_existing: bool
    label: str
    message: str
    mount: str
    root_inode: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., label: _Optional[str] = ..., message: _Optional[str] = ..., author: _Optional[str] = ..., keep_existing: bool = ...) -> None: ...

class CreateIndexRequest(_message.Message):
    __slots__ = ["mount", "name", "xattr"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    XATTR_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: str
    xattr: bytes
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ..., xattr: _Optional[bytes] = ...) -> None: ...

class CreateRequest(_message.Message):
    __slots__ = ["inode", "mount", "name", "parent", "request_id"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    inode: NewInodeSpec
    mount: str
    name: bytes
    parent: int
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ..., inode: _Optional[_Union[NewInodeSpec, _Mapping]] = ...) -> None: ...

class CreateSessionRequest(_message.Message):
    __slots__ = ["client", "directory", "mount", "ttl_ms"]
    CLIENT_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    client: str
    directory: int
    mount: str
    ttl_ms: int
    def __init__(self, mount: _Optional[str] = ..., client: _Optional[str] = ..., ttl_ms: _Optional[int] = ..., directory: _Optional[int] = ...) -> None: ...

class CreatorSpec(_message.Message):
    __slots__ = ["name", "shared", "user_id"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    SHARED_FIELD_NUMBER: _ClassVar[int]
    USER_ID_FIELD_NUMBER: _ClassVar[int]
    name: str
    shared: bool
    user_id: int
    def __init__(self, user_id: _Optional[int] = ..., name: _Optional[str] = ..., shared: bool = ...) -> None: ...

class DestroySessionRequest(_message.Message):
    __slots__ = ["mount", "session"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    mount: str
    session: int
    def __init__(self, mount: _Optional[str] = ..., session: _Optional[int] = ...) -> None: ...

class DiffTreesRequest(_message.Message):
    __slots__ = ["after", "before"]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    BEFORE_FIELD_NUMBER: _ClassVar[int]
    after: TreeVersion
    before: TreeVersion
    def __init__(self, before: _Optional[_Union[TreeVersion, _Mapping]] = ..., after: _Optional[_Union[TreeVersion, _Mapping]] = ...) -> None: ...

class DirectoryEvent(_message.Message):
    __slots__ = ["cursor", "inode", "kind", "name", "other_name", "other_parent", "parent", "version"]
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    CURSOR_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    KIND_CHANGED: DirectoryEvent.Kind
    KIND_CREATED: DirectoryEvent.Kind
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_LABELED: DirectoryEvent.Kind
    KIND_LINKED: DirectoryEvent.Kind
    KIND_REMOVED: DirectoryEvent.Kind
    KIND_RENAMED_FROM: DirectoryEvent.Kind
    KIND_RENAMED_TO: DirectoryEvent.Kind
    KIND_UNSPECIFIED: DirectoryEvent.Kind
    NAME_FIELD_NUMBER: _ClassVar[int]
    OTHER_NAME_FIELD_NUMBER: _ClassVar[int]
    OTHER_PARENT_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    cursor: int
    inode: int
    kind: DirectoryEvent.Kind
    name: bytes
    other_name: bytes
    other_parent: int
    parent: int
    version: int
    def __init__(self, cursor: _Optional[int] = ..., version: _Optional[int] = ..., kind: _Optional[_Union[DirectoryEvent.Kind, str]] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ..., inode: _Optional[int] = ..., other_parent: _Optional[int] = ..., other_name: _Optional[bytes] = ...) -> None: ...

class DirectoryLeaseId(_message.Message):
    __slots__ = ["directory", "id"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    directory: int
    id: int
    def __init__(self, directory: _Optional[int] = ..., id: _Optional[int] = ...) -> None: ...

class DraftConflict(_message.Message):
    __slots__ = ["changed_path", "draft", "duplicated", "origin", "path", "path_in_draft", "path_in_origin"]
    CHANGED_PATH_FIELD_NUMBER: _ClassVar[int]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    DUPLICATED_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    PATH_IN_DRAFT_FIELD_NUMBER: _ClassVar[int]
    PATH_IN_ORIGIN_FIELD_NUMBER: _ClassVar[int]
    changed_path: bytes
    draft: SnapshotDifference.Kind
    duplicated: bool
    origin: SnapshotDifference.Kind
    path: bytes
    path_in_draft: bytes
    path_in_origin: bytes
    def __init__(self, path: _Optional[bytes] = ..., draft: _Optional[_Union[SnapshotDifference.Kind, str]] = ..., origin: _Optional[_Union[SnapshotDifference.Kind, str]] = ..., changed_path: _Optional[bytes] = ..., path_in_draft: _Optional[bytes] = ..., path_in_origin: _Optional[bytes] = ..., duplicated: bool = ...) -> None: ...

class DraftDetails(_message.Message):
    __slots__ = ["base_is_origin", "base_version", "created_at_ms", "inode", "mount", "origin"]
    BASE_IS_ORIGIN_FIELD_NUMBER: _ClassVar[int]
    BASE_VERSION_FIELD_NUMBER: _ClassVar[int]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    base_is_origin: bool
    base_version: int
    created_at_ms: int
    inode: int
    mount: str
    origin: int
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ..., origin: _Optional[int] = ..., base_version: _Optional[int] = ..., created_at_ms: _Optional[int] = ..., base_is_origin: bool = ...) -> None: ...

class DropConsumerRequest(_message.Message):
    __slots__ = ["mount", "name"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: str
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ...) -> None: ...

class DropDraftRequest(_message.Message):
    __slots__ = ["draft", "keep_files", "mount"]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    KEEP_FILES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    draft: int
    keep_files: bool
    mount: str
    def __init__(self, mount: _Optional[str] = ..., draft: _Optional[int] = ..., keep_files: bool = ...) -> None: ...

class DropHoldRequest(_message.Message):
    __slots__ = ["hold"]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    hold: str
    def __init__(self, hold: _Optional[str] = ...) -> None: ...

class DropIndexRequest(_message.Message):
    __slots__ = ["mount", "name"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: str
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ...) -> None: ...

class DuRequest(_message.Message):
    __slots__ = ["charged_only", "directory", "mount", "version"]
    CHARGED_ONLY_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    charged_only: bool
    directory: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., version: _Optional[int] = ..., charged_only: bool = ...) -> None: ...

class DuResponse(_message.Message):
    __slots__ = ["allocated_bytes", "bytes", "directories", "files"]
    ALLOCATED_BYTES_FIELD_NUMBER: _ClassVar[int]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    FILES_FIELD_NUMBER: _ClassVar[int]
    allocated_bytes: int
    bytes: int
    directories: int
    files: int
    def __init__(self, files: _Optional[int] = ..., directories: _Optional[int] = ..., bytes: _Optional[int] = ..., allocated_bytes: _Optional[int] = ...) -> None: ...

class EntryCondition(_message.Message):
    __slots__ = ["destination", "exists", "inode", "path", "version"]
    DESTINATION_FIELD_NUMBER: _ClassVar[int]
    EXISTS_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    destination: bool
    exists: bool
    inode: int
    path: PathSpec
    version: int
    def __init__(self, exists: bool = ..., inode: _Optional[int] = ..., version: _Optional[int] = ..., path: _Optional[_Union[PathSpec, _Mapping]] = ..., destination: bool = ...) -> None: ...

class EntryInfo(_message.Message):
    __slots__ = ["content", "inode", "name", "parent"]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    content: Content
    inode: InodeInfo
    name: bytes
    parent: int
    def __init__(self, parent: _Optional[int] = ..., name: _Optional[bytes] = ..., inode: _Optional[_Union[InodeInfo, _Mapping]] = ..., content: _Optional[_Union[Content, _Mapping]] = ...) -> None: ...

class EstimateSnapshotSpaceResponse(_message.Message):
    __slots__ = ["snapshots"]
    SNAPSHOTS_FIELD_NUMBER: _ClassVar[int]
    snapshots: _containers.RepeatedCompositeFieldContainer[SnapshotSpace]
    def __init__(self, snapshots: _Optional[_Iterable[_Union[SnapshotSpace, _Mapping]]] = ...) -> None: ...

class Extent(_message.Message):
    __slots__ = ["blob", "blob_offset", "checksum_offset", "length", "offset"]
    BLOB_FIELD_NUMBER: _ClassVar[int]
    BLOB_OFFSET_FIELD_NUMBER: _ClassVar[int]
    CHECKSUM_OFFSET_FIELD_NUMBER: _ClassVar[int]
    LENGTH_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    blob: bytes
    blob_offset: int
    checksum_offset: int
    length: int
    offset: int
    def __init__(self, offset: _Optional[int] = ..., length: _Optional[int] = ..., blob: _Optional[bytes] = ..., blob_offset: _Optional[int] = ..., checksum_offset: _Optional[int] = ...) -> None: ...

class ExtentList(_message.Message):
    __slots__ = ["extents"]
    EXTENTS_FIELD_NUMBER: _ClassVar[int]
    extents: _containers.RepeatedCompositeFieldContainer[Extent]
    def __init__(self, extents: _Optional[_Iterable[_Union[Extent, _Mapping]]] = ...) -> None: ...

class FinalizeUpgradeRequest(_message.Message):
    __slots__ = ["keep_shared"]
    KEEP_SHARED_FIELD_NUMBER: _ClassVar[int]
    keep_shared: bool
    def __init__(self, keep_shared: bool = ...) -> None: ...

class FindByXattrRequest(_message.Message):
    __slots__ = ["after", "limit", "mount", "to", "version", "xattr"]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    FROM_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    TO_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    XATTR_FIELD_NUMBER: _ClassVar[int]
    after: bytes
    limit: int
    mount: str
    to: bytes
    version: int
    xattr: bytes
    def __init__(self, mount: _Optional[str] = ..., xattr: _Optional[bytes] = ..., to: _Optional[bytes] = ..., after: _Optional[bytes] = ..., limit: _Optional[int] = ..., version: _Optional[int] = ..., **kwargs) -> None: ...

class FindByXattrResponse(_message.Message):
    __slots__ = ["found", "next", "version"]
    class Found(_message.Message):
        __slots__ = ["inode", "value"]
        INODE_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        inode: int
        value: bytes
        def __init__(self, inode: _Optional[int] = ..., value: _Optional[bytes] = ...) -> None: ...
    FOUND_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    found: _containers.RepeatedCompositeFieldContainer[FindByXattrResponse.Found]
    next: bytes
    version: int
    def __init__(self, found: _Optional[_Iterable[_Union[FindByXattrResponse.Found, _Mapping]]] = ..., next: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class FindIdentitiesRequest(_message.Message):
    __slots__ = ["directory", "identities", "mount"]
    class Identity(_message.Message):
        __slots__ = ["birth_ns", "inode"]
        BIRTH_NS_FIELD_NUMBER: _ClassVar[int]
        INODE_FIELD_NUMBER: _ClassVar[int]
        birth_ns: int
        inode: int
        def __init__(self, inode: _Optional[int] = ..., birth_ns: _Optional[int] = ...) -> None: ...
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    IDENTITIES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    directory: int
    identities: _containers.RepeatedCompositeFieldContainer[FindIdentitiesRequest.Identity]
    mount: str
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., identities: _Optional[_Iterable[_Union[FindIdentitiesRequest.Identity, _Mapping]]] = ...) -> None: ...

class FindIdentitiesResponse(_message.Message):
    __slots__ = ["results"]
    class Match(_message.Message):
        __slots__ = ["entry", "path", "trashed"]
        ENTRY_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        TRASHED_FIELD_NUMBER: _ClassVar[int]
        entry: EntryInfo
        path: bytes
        trashed: bool
        def __init__(self, path: _Optional[bytes] = ..., entry: _Optional[_Union[EntryInfo, _Mapping]] = ..., trashed: bool = ...) -> None: ...
    class Matches(_message.Message):
        __slots__ = ["matches"]
        MATCHES_FIELD_NUMBER: _ClassVar[int]
        matches: _containers.RepeatedCompositeFieldContainer[FindIdentitiesResponse.Match]
        def __init__(self, matches: _Optional[_Iterable[_Union[FindIdentitiesResponse.Match, _Mapping]]] = ...) -> None: ...
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[FindIdentitiesResponse.Matches]
    def __init__(self, results: _Optional[_Iterable[_Union[FindIdentitiesResponse.Matches, _Mapping]]] = ...) -> None: ...

class FindRetiredLabelsRequest(_message.Message):
    __slots__ = ["labels", "mount", "path"]
    LABELS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    labels: _containers.RepeatedScalarFieldContainer[str]
    mount: str
    path: bytes
    def __init__(self, mount: _Optional[str] = ..., path: _Optional[bytes] = ..., labels: _Optional[_Iterable[str]] = ...) -> None: ...

class FindRetiredLabelsResponse(_message.Message):
    __slots__ = ["labels"]
    LABELS_FIELD_NUMBER: _ClassVar[int]
    labels: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, labels: _Optional[_Iterable[str]] = ...) -> None: ...

class FinishChangesRequest(_message.Message):
    __slots__ = ["consumer", "ids", "mount"]
    CONSUMER_FIELD_NUMBER: _ClassVar[int]
    IDS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    consumer: str
    ids: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ..., consumer: _Optional[str] = ..., ids: _Optional[_Iterable[int]] = ...) -> None: ...

class FinishHoldRequest(_message.Message):
    __slots__ = ["backup", "hold", "version"]
    BACKUP_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    backup: str
    hold: str
    version: int
    def __init__(self, hold: _Optional[str] = ..., backup: _Optional[str] = ..., version: _Optional[int] = ...) -> None: ...

class GetAttachmentsRequest(_message.Message):
    __slots__ = ["directories", "mount"]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    directories: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ..., directories: _Optional[_Iterable[int]] = ...) -> None: ...

class GetAttachmentsResponse(_message.Message):
    __slots__ = ["attached", "granted"]
    ATTACHED_FIELD_NUMBER: _ClassVar[int]
    GRANTED_FIELD_NUMBER: _ClassVar[int]
    attached: _containers.RepeatedScalarFieldContainer[int]
    granted: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, attached: _Optional[_Iterable[int]] = ..., granted: _Optional[_Iterable[int]] = ...) -> None: ...

class GetAttrRequest(_message.Message):
    __slots__ = ["inode", "mount", "version"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class GetAttrResponse(_message.Message):
    __slots__ = ["inode"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    inode: InodeInfo
    def __init__(self, inode: _Optional[_Union[InodeInfo, _Mapping]] = ...) -> None: ...

class GetBlobOwnershipRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class GetBlobStatesResponse(_message.Message):
    __slots__ = ["states"]
    class State(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    STATES_FIELD_NUMBER: _ClassVar[int]
    STATE_REFERENCED: GetBlobStatesResponse.State
    STATE_RELEASED: GetBlobStatesResponse.State
    STATE_UNKNOWN: GetBlobStatesResponse.State
    STATE_UNSPECIFIED: GetBlobStatesResponse.State
    STATE_UPLOADING: GetBlobStatesResponse.State
    states: _containers.RepeatedScalarFieldContainer[GetBlobStatesResponse.State]
    def __init__(self, states: _Optional[_Iterable[_Union[GetBlobStatesResponse.State, str]]] = ...) -> None: ...

class GetCapabilitiesRequest(_message.Message):
    __slots__ = ["with_login"]
    WITH_LOGIN_FIELD_NUMBER: _ClassVar[int]
    with_login: bool
    def __init__(self, with_login: bool = ...) -> None: ...

class GetCapabilitiesResponse(_message.Message):
    __slots__ = ["names", "superuser", "user_id"]
    NAMES_FIELD_NUMBER: _ClassVar[int]
    SUPERUSER_FIELD_NUMBER: _ClassVar[int]
    USER_ID_FIELD_NUMBER: _ClassVar[int]
    names: _containers.RepeatedScalarFieldContainer[str]
    superuser: bool
    user_id: int
    def __init__(self, names: _Optional[_Iterable[str]] = ..., user_id: _Optional[int] = ..., superuser: bool = ...) -> None: ...

class GetContentRequest(_message.Message):
    __slots__ = ["inode", "length", "limit", "mount", "offset", "version"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    LENGTH_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    OFFSET_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    inode: int
    length: int
    limit: int
    mount: str
    offset: int
    version: int
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ..., offset: _Optional[int] = ..., length: _Optional[int] = ..., limit: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class GetContentResponse(_message.Message):
    __slots__ = ["content", "version"]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    content: Content
    version: int
    def __init__(self, content: _Optional[_Union[Content, _Mapping]] = ..., version: _Optional[int] = ...) -> None: ...

class GetLockRequest(_message.Message):
    __slots__ = ["lock", "mount"]
    LOCK_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    lock: LockInfo
    mount: str
    def __init__(self, mount: _Optional[str] = ..., lock: _Optional[_Union[LockInfo, _Mapping]] = ...) -> None: ...

class GetLockResponse(_message.Message):
    __slots__ = ["lock"]
    LOCK_FIELD_NUMBER: _ClassVar[int]
    lock: LockInfo
    def __init__(self, lock: _Optional[_Union[LockInfo, _Mapping]] = ...) -> None: ...

class GetMountRequest(_message.Message):
    __slots__ = ["name"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    name: str
    def __init__(self, name: _Optional[str] = ...) -> None: ...

class GetQuotaUsageRequest(_message.Message):
    __slots__ = ["mount", "scope"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    mount: str
    scope: int
    def __init__(self, mount: _Optional[str] = ..., scope: _Optional[int] = ...) -> None: ...

class GetReadVersionRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class GetReadVersionResponse(_message.Message):
    __slots__ = ["version"]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    version: int
    def __init__(self, version: _Optional[int] = ...) -> None: ...

class GetRoutesRequest(_message.Message):
    __slots__ = ["inode", "mount"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ...) -> None: ...

class GetRoutesResponse(_message.Message):
    __slots__ = ["leader", "other", "own"]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    OTHER_FIELD_NUMBER: _ClassVar[int]
    OWN_FIELD_NUMBER: _ClassVar[int]
    leader: LeaderHint
    other: InodeRange
    own: _containers.RepeatedCompositeFieldContainer[InodeRange]
    def __init__(self, own: _Optional[_Iterable[_Union[InodeRange, _Mapping]]] = ..., other: _Optional[_Union[InodeRange, _Mapping]] = ..., leader: _Optional[_Union[LeaderHint, _Mapping]] = ...) -> None: ...

class GetStorageFormatRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class GetWriteLimitsRequest(_message.Message):
    __slots__ = ["mount", "path"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    mount: str
    path: PathSpec
    def __init__(self, mount: _Optional[str] = ..., path: _Optional[_Union[PathSpec, _Mapping]] = ...) -> None: ...

class GetWriteLimitsResponse(_message.Message):
    __slots__ = ["limits", "replaced_bytes"]
    class Limit(_message.Message):
        __slots__ = ["bytes", "scope"]
        BYTES_FIELD_NUMBER: _ClassVar[int]
        SCOPE_FIELD_NUMBER: _ClassVar[int]
        bytes: int
        scope: int
        def __init__(self, scope: _Optional[int] = ..., bytes: _Optional[int] = ...) -> None: ...
    LIMITS_FIELD_NUMBER: _ClassVar[int]
    REPLACED_BYTES_FIELD_NUMBER: _ClassVar[int]
    limits: _containers.RepeatedCompositeFieldContainer[GetWriteLimitsResponse.Limit]
    replaced_bytes: int
    def __init__(self, limits: _Optional[_Iterable[_Union[GetWriteLimitsResponse.Limit, _Mapping]]] = ..., replaced_bytes: _Optional[int] = ...) -> None: ...

class GetXattrRequest(_message.Message):
    __slots__ = ["inode", "mount", "name", "version"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    name: bytes
    version: int
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ..., name: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class GetXattrResponse(_message.Message):
    __slots__ = ["value"]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    value: bytes
    def __init__(self, value: _Optional[bytes] = ...) -> None: ...

class HoldInfo(_message.Message):
    __slots__ = ["backup", "created_at_ms", "destination", "expires_at_ms", "from_version", "hold", "to_version"]
    BACKUP_FIELD_NUMBER: _ClassVar[int]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    DESTINATION_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    FROM_VERSION_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    TO_VERSION_FIELD_NUMBER: _ClassVar[int]
    backup: str
    created_at_ms: int
    destination: str
    expires_at_ms: int
    from_version: int
    hold: str
    to_version: int
    def __init__(self, hold: _Optional[str] = ..., destination: _Optional[str] = ..., backup: _Optional[str] = ..., from_version: _Optional[int] = ..., to_version: _Optional[int] = ..., created_at_ms: _Optional[int] = ..., expires_at_ms: _Optional[int] = ...) -> None: ...

class IdentifyRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class IdentifyResponse(_message.Message):
    __slots__ = ["proof"]
    PROOF_FIELD_NUMBER: _ClassVar[int]
    proof: bytes
    def __init__(self, proof: _Optional[bytes] = ...) -> None: ...

class ImportInfo(_message.Message):
    __slots__ = ["address", "coverage", "directory", "host", "kind", "number", "started_at_ms"]
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class Coverage(_message.Message):
        __slots__ = ["capacity_bytes", "entries", "free_bytes", "maintains_atime", "noncurrent_bytes", "rejected_keys", "stale_entries", "started_at_ms", "unread_directories", "unread_paths"]
        CAPACITY_BYTES_FIELD_NUMBER: _ClassVar[int]
        ENTRIES_FIELD_NUMBER: _ClassVar[int]
        FREE_BYTES_FIELD_NUMBER: _ClassVar[int]
        MAINTAINS_ATIME_FIELD_NUMBER: _ClassVar[int]
        NONCURRENT_BYTES_FIELD_NUMBER: _ClassVar[int]
        REJECTED_KEYS_FIELD_NUMBER: _ClassVar[int]
        STALE_ENTRIES_FIELD_NUMBER: _ClassVar[int]
        STARTED_AT_MS_FIELD_NUMBER: _ClassVar[int]
        UNREAD_DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
        UNREAD_PATHS_FIELD_NUMBER: _ClassVar[int]
        capacity_bytes: int
        entries: int
        free_bytes: int
        maintains_atime: bool
        noncurrent_bytes: int
        rejected_keys: int
        stale_entries: int
        started_at_ms: int
        unread_directories: int
        unread_paths: _containers.RepeatedScalarFieldContainer[str]
        def __init__(self, started_at_ms: _Optional[int] = ..., entries: _Optional[int] = ..., stale_entries: _Optional[int] = ..., unread_directories: _Optional[int] = ..., unread_paths: _Optional[_Iterable[str]] = ..., capacity_bytes: _Optional[int] = ..., free_bytes: _Optional[int] = ..., maintains_atime: bool = ..., rejected_keys: _Optional[int] = ..., noncurrent_bytes: _Optional[int] = ...) -> None: ...
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    COVERAGE_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    HOST_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_FOLLOWER: ImportInfo.Kind
    KIND_IMPORT: ImportInfo.Kind
    KIND_LOAD: ImportInfo.Kind
    KIND_UNSPECIFIED: ImportInfo.Kind
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    STARTED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    address: str
    coverage: ImportInfo.Coverage
    directory: int
    host: str
    kind: ImportInfo.Kind
    number: int
    started_at_ms: int
    def __init__(self, number: _Optional[int] = ..., directory: _Optional[int] = ..., address: _Optional[str] = ..., kind: _Optional[_Union[ImportInfo.Kind, str]] = ..., started_at_ms: _Optional[int] = ..., coverage: _Optional[_Union[ImportInfo.Coverage, _Mapping]] = ..., host: _Optional[str] = ...) -> None: ...

class IndexInfo(_message.Message):
    __slots__ = ["mount", "name", "ready", "xattr"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    READY_FIELD_NUMBER: _ClassVar[int]
    XATTR_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: str
    ready: bool
    xattr: bytes
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ..., xattr: _Optional[bytes] = ..., ready: bool = ...) -> None: ...

class InodeInfo(_message.Message):
    __slots__ = ["atime_ns", "created_ns", "creator", "ctime_ns", "facts", "gid", "inode", "link_count", "mode", "mtime_ns", "rdev", "size", "target", "type", "uid", "version"]
    ATIME_NS_FIELD_NUMBER: _ClassVar[int]
    CREATED_NS_FIELD_NUMBER: _ClassVar[int]
    CREATOR_FIELD_NUMBER: _ClassVar[int]
    CTIME_NS_FIELD_NUMBER: _ClassVar[int]
    FACTS_FIELD_NUMBER: _ClassVar[int]
    GID_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    LINK_COUNT_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    MTIME_NS_FIELD_NUMBER: _ClassVar[int]
    RDEV_FIELD_NUMBER: _ClassVar[int]
    SIZE_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    atime_ns: int
    created_ns: int
    creator: CreatorSpec
    ctime_ns: int
    facts: SourceFactsInfo
    gid: int
    inode: int
    link_count: int
    mode: int
    mtime_ns: int
    rdev: int
    size: int
    target: bytes
    type: InodeType
    uid: int
    version: int
    def __init__(self, inode: _Optional[int] = ..., type: _Optional[_Union[InodeType, str]] = ..., mode: _Optional[int] = ..., uid: _Optional[int] = ..., gid: _Optional[int] = ..., link_count: _Optional[int] = ..., size: _Optional[int] = ..., rdev: _Optional[int] = ..., atime_ns: _Optional[int] = ..., mtime_ns: _Optional[int] = ..., ctime_ns: _Optional[int] = ..., created_ns: _Optional[int] = ..., version: _Optional[int] = ..., target: _Optional[bytes] = ..., facts: _Optional[_Union[SourceFactsInfo, _Mapping]] = ..., creator: _Optional[_Union[CreatorSpec, _Mapping]] = ...) -> None: ...

class InodeRange(_message.Message):
    __slots__ = ["first", "last"]
    FIRST_FIELD_NUMBER: _ClassVar[int]
    LAST_FIELD_NUMBER: _ClassVar[int]
    first: int
    last: int
    def __init__(self, first: _Optional[int] = ..., last: _Optional[int] = ...) -> None: ...

class InodeTimes(_message.Message):
    __slots__ = ["atime_ns", "ctime_ns", "mtime_ns"]
    ATIME_NS_FIELD_NUMBER: _ClassVar[int]
    CTIME_NS_FIELD_NUMBER: _ClassVar[int]
    MTIME_NS_FIELD_NUMBER: _ClassVar[int]
    atime_ns: int
    ctime_ns: int
    mtime_ns: int
    def __init__(self, atime_ns: _Optional[int] = ..., mtime_ns: _Optional[int] = ..., ctime_ns: _Optional[int] = ...) -> None: ...

class JournalInfo(_message.Message):
    __slots__ = ["bytes", "changes", "complete_after", "max_bytes", "mount", "retention_ms"]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    COMPLETE_AFTER_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RETENTION_MS_FIELD_NUMBER: _ClassVar[int]
    bytes: int
    changes: int
    complete_after: int
    max_bytes: int
    mount: str
    retention_ms: int
    def __init__(self, mount: _Optional[str] = ..., retention_ms: _Optional[int] = ..., max_bytes: _Optional[int] = ..., changes: _Optional[int] = ..., bytes: _Optional[int] = ..., complete_after: _Optional[int] = ...) -> None: ...

class JournalRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class JournalResponse(_message.Message):
    __slots__ = ["journal"]
    JOURNAL_FIELD_NUMBER: _ClassVar[int]
    journal: JournalInfo
    def __init__(self, journal: _Optional[_Union[JournalInfo, _Mapping]] = ...) -> None: ...

class KeptAttributesInfo(_message.Message):
    __slots__ = ["ancestors", "attributes", "entry", "fate", "heir", "id", "kept_at_ms", "not_before_ms", "path", "relative_path"]
    class Fate(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class Attribute(_message.Message):
        __slots__ = ["name", "value"]
        NAME_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        name: bytes
        value: bytes
        def __init__(self, name: _Optional[bytes] = ..., value: _Optional[bytes] = ...) -> None: ...
    class Id(_message.Message):
        __slots__ = ["birth_ns", "inode", "match"]
        BIRTH_NS_FIELD_NUMBER: _ClassVar[int]
        INODE_FIELD_NUMBER: _ClassVar[int]
        MATCH_FIELD_NUMBER: _ClassVar[int]
        birth_ns: int
        inode: int
        match: int
        def __init__(self, match: _Optional[int] = ..., birth_ns: _Optional[int] = ..., inode: _Optional[int] = ...) -> None: ...
    ANCESTORS_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    FATE_DISCARDED: KeptAttributesInfo.Fate
    FATE_FIELD_NUMBER: _ClassVar[int]
    FATE_INHERITED: KeptAttributesInfo.Fate
    FATE_REMOVED: KeptAttributesInfo.Fate
    FATE_REPLACED: KeptAttributesInfo.Fate
    FATE_SEPARATED: KeptAttributesInfo.Fate
    FATE_UNSPECIFIED: KeptAttributesInfo.Fate
    HEIR_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    KEPT_AT_MS_FIELD_NUMBER: _ClassVar[int]
    NOT_BEFORE_MS_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    RELATIVE_PATH_FIELD_NUMBER: _ClassVar[int]
    ancestors: _containers.RepeatedScalarFieldContainer[int]
    attributes: _containers.RepeatedCompositeFieldContainer[KeptAttributesInfo.Attribute]
    entry: InodeInfo
    fate: KeptAttributesInfo.Fate
    heir: int
    id: KeptAttributesInfo.Id
    kept_at_ms: int
    not_before_ms: int
    path: str
    relative_path: bytes
    def __init__(self, id: _Optional[_Union[KeptAttributesInfo.Id, _Mapping]] = ..., fate: _Optional[_Union[KeptAttributesInfo.Fate, str]] = ..., path: _Optional[str] = ..., relative_path: _Optional[bytes] = ..., entry: _Optional[_Union[InodeInfo, _Mapping]] = ..., heir: _Optional[int] = ..., not_before_ms: _Optional[int] = ..., kept_at_ms: _Optional[int] = ..., attributes: _Optional[_Iterable[_Union[KeptAttributesInfo.Attribute, _Mapping]]] = ..., ancestors: _Optional[_Iterable[int]] = ...) -> None: ...

class LeaderHint(_message.Message):
    __slots__ = ["address", "proof", "service"]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    PROOF_FIELD_NUMBER: _ClassVar[int]
    SERVICE_FIELD_NUMBER: _ClassVar[int]
    address: str
    proof: bytes
    service: str
    def __init__(self, address: _Optional[str] = ..., service: _Optional[str] = ..., proof: _Optional[bytes] = ...) -> None: ...

class LeaseDirectoryRequest(_message.Message):
    __slots__ = ["after", "holder", "lease", "limit", "mount", "name"]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    LEASE_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    after: bytes
    holder: int
    lease: DirectoryLeaseId
    limit: int
    mount: str
    name: bytes
    def __init__(self, mount: _Optional[str] = ..., holder: _Optional[int] = ..., lease: _Optional[_Union[DirectoryLeaseId, _Mapping]] = ..., name: _Optional[bytes] = ..., after: _Optional[bytes] = ..., limit: _Optional[int] = ...) -> None: ...

class LeaseDirectoryResponse(_message.Message):
    __slots__ = ["complete", "directory", "entries", "named", "retry_ms"]
    COMPLETE_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    NAMED_FIELD_NUMBER: _ClassVar[int]
    RETRY_MS_FIELD_NUMBER: _ClassVar[int]
    complete: bool
    directory: LeasedEntry
    entries: _containers.RepeatedCompositeFieldContainer[LeasedEntry]
    named: LeasedEntry
    retry_ms: int
    def __init__(self, retry_ms: _Optional[int] = ..., directory: _Optional[_Union[LeasedEntry, _Mapping]] = ..., named: _Optional[_Union[LeasedEntry, _Mapping]] = ..., entries: _Optional[_Iterable[_Union[LeasedEntry, _Mapping]]] = ..., complete: bool = ...) -> None: ...

class LeasedEntry(_message.Message):
    __slots__ = ["covered", "entry", "has_xattrs", "xattrs"]
    COVERED_FIELD_NUMBER: _ClassVar[int]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    HAS_XATTRS_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    covered: bool
    entry: EntryInfo
    has_xattrs: bool
    xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
    def __init__(self, entry: _Optional[_Union[EntryInfo, _Mapping]] = ..., covered: bool = ..., has_xattrs: bool = ..., xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ...) -> None: ...

class LinkRequest(_message.Message):
    __slots__ = ["inode", "mount", "name", "parent", "request_id"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    name: bytes
    parent: int
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class ListAuthoritiesRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListAuthoritiesResponse(_message.Message):
    __slots__ = ["authorities"]
    AUTHORITIES_FIELD_NUMBER: _ClassVar[int]
    authorities: _containers.RepeatedCompositeFieldContainer[AuthorityInfo]
    def __init__(self, authorities: _Optional[_Iterable[_Union[AuthorityInfo, _Mapping]]] = ...) -> None: ...

class ListBlobsRequest(_message.Message):
    __slots__ = ["mount", "token"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    mount: str
    token: str
    def __init__(self, mount: _Optional[str] = ..., token: _Optional[str] = ...) -> None: ...

class ListBlobsResponse(_message.Message):
    __slots__ = ["next", "referenced", "uploading"]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    REFERENCED_FIELD_NUMBER: _ClassVar[int]
    UPLOADING_FIELD_NUMBER: _ClassVar[int]
    next: str
    referenced: _containers.RepeatedScalarFieldContainer[bytes]
    uploading: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, referenced: _Optional[_Iterable[bytes]] = ..., uploading: _Optional[_Iterable[bytes]] = ..., next: _Optional[str] = ...) -> None: ...

class ListDraftsRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListDraftsResponse(_message.Message):
    __slots__ = ["drafts"]
    DRAFTS_FIELD_NUMBER: _ClassVar[int]
    drafts: _containers.RepeatedCompositeFieldContainer[DraftDetails]
    def __init__(self, drafts: _Optional[_Iterable[_Union[DraftDetails, _Mapping]]] = ...) -> None: ...

class ListHoldsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListHoldsResponse(_message.Message):
    __slots__ = ["holds"]
    HOLDS_FIELD_NUMBER: _ClassVar[int]
    holds: _containers.RepeatedCompositeFieldContainer[HoldInfo]
    def __init__(self, holds: _Optional[_Iterable[_Union[HoldInfo, _Mapping]]] = ...) -> None: ...

class ListImportsResponse(_message.Message):
    __slots__ = ["imports"]
    IMPORTS_FIELD_NUMBER: _ClassVar[int]
    imports: _containers.RepeatedCompositeFieldContainer[ImportInfo]
    def __init__(self, imports: _Optional[_Iterable[_Union[ImportInfo, _Mapping]]] = ...) -> None: ...

class ListIndexesRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListIndexesResponse(_message.Message):
    __slots__ = ["indexes"]
    INDEXES_FIELD_NUMBER: _ClassVar[int]
    indexes: _containers.RepeatedCompositeFieldContainer[IndexInfo]
    def __init__(self, indexes: _Optional[_Iterable[_Union[IndexInfo, _Mapping]]] = ...) -> None: ...

class ListKeptAttributesRequest(_message.Message):
    __slots__ = ["after", "directory", "matches", "mount", "selection", "version"]
    class Selection(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    AFTER_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MATCHES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SELECTION_FIELD_NUMBER: _ClassVar[int]
    SELECTION_LOST: ListKeptAttributesRequest.Selection
    SELECTION_MATCHES: ListKeptAttributesRequest.Selection
    SELECTION_PENDING: ListKeptAttributesRequest.Selection
    SELECTION_REMOVED_IDS: ListKeptAttributesRequest.Selection
    SELECTION_UNSPECIFIED: ListKeptAttributesRequest.Selection
    VERSION_FIELD_NUMBER: _ClassVar[int]
    after: bytes
    directory: int
    matches: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    selection: ListKeptAttributesRequest.Selection
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., selection: _Optional[_Union[ListKeptAttributesRequest.Selection, str]] = ..., matches: _Optional[_Iterable[int]] = ..., after: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class ListKeptAttributesResponse(_message.Message):
    __slots__ = ["next", "rows"]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    ROWS_FIELD_NUMBER: _ClassVar[int]
    next: bytes
    rows: _containers.RepeatedCompositeFieldContainer[KeptAttributesInfo]
    def __init__(self, rows: _Optional[_Iterable[_Union[KeptAttributesInfo, _Mapping]]] = ..., next: _Optional[bytes] = ...) -> None: ...

class ListMountsRequest(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class ListMountsResponse(_message.Message):
    __slots__ = ["mounts"]
    MOUNTS_FIELD_NUMBER: _ClassVar[int]
    mounts: _containers.RepeatedCompositeFieldContainer[MountInfo]
    def __init__(self, mounts: _Optional[_Iterable[_Union[MountInfo, _Mapping]]] = ...) -> None: ...

class ListOwnedObjectsRequest(_message.Message):
    __slots__ = ["directory", "mount", "version"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    directory: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class ListOwnedObjectsResponse(_message.Message):
    __slots__ = ["kinds"]
    class OfKind(_message.Message):
        __slots__ = ["count", "kind", "names"]
        COUNT_FIELD_NUMBER: _ClassVar[int]
        KIND_FIELD_NUMBER: _ClassVar[int]
        NAMES_FIELD_NUMBER: _ClassVar[int]
        count: int
        kind: str
        names: _containers.RepeatedScalarFieldContainer[str]
        def __init__(self, kind: _Optional[str] = ..., count: _Optional[int] = ..., names: _Optional[_Iterable[str]] = ...) -> None: ...
    KINDS_FIELD_NUMBER: _ClassVar[int]
    kinds: _containers.RepeatedCompositeFieldContainer[ListOwnedObjectsResponse.OfKind]
    def __init__(self, kinds: _Optional[_Iterable[_Union[ListOwnedObjectsResponse.OfKind, _Mapping]]] = ...) -> None: ...

class ListPathRequest(_message.Message):
    __slots__ = ["du", "list_subtree", "path", "read_dir", "read_dir_plus"]
    DU_FIELD_NUMBER: _ClassVar[int]
    LIST_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_PLUS_FIELD_NUMBER: _ClassVar[int]
    du: DuRequest
    list_subtree: ListSubtreeRequest
    path: PathSpec
    read_dir: ReadDirRequest
    read_dir_plus: ReadDirRequest
    def __init__(self, path: _Optional[_Union[PathSpec, _Mapping]] = ..., read_dir: _Optional[_Union[ReadDirRequest, _Mapping]] = ..., read_dir_plus: _Optional[_Union[ReadDirRequest, _Mapping]] = ..., list_subtree: _Optional[_Union[ListSubtreeRequest, _Mapping]] = ..., du: _Optional[_Union[DuRequest, _Mapping]] = ...) -> None: ...

class ListPathResponse(_message.Message):
    __slots__ = ["directory", "du", "list_subtree", "read_dir", "read_dir_plus"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    DU_FIELD_NUMBER: _ClassVar[int]
    LIST_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_PLUS_FIELD_NUMBER: _ClassVar[int]
    directory: int
    du: DuResponse
    list_subtree: ListSubtreeResponse
    read_dir: ReadDirResponse
    read_dir_plus: ReadDirPlusResponse
    def __init__(self, directory: _Optional[int] = ..., read_dir: _Optional[_Union[ReadDirResponse, _Mapping]] = ..., read_dir_plus: _Optional[_Union[ReadDirPlusResponse, _Mapping]] = ..., list_subtree: _Optional[_Union[ListSubtreeResponse, _Mapping]] = ..., du: _Optional[_Union[DuResponse, _Mapping]] = ...) -> None: ...

class ListQuotasRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListQuotasResponse(_message.Message):
    __slots__ = ["quotas"]
    QUOTAS_FIELD_NUMBER: _ClassVar[int]
    quotas: _containers.RepeatedCompositeFieldContainer[QuotaInfo]
    def __init__(self, quotas: _Optional[_Iterable[_Union[QuotaInfo, _Mapping]]] = ...) -> None: ...

class ListReleasedBlobsRequest(_message.Message):
    __slots__ = ["after", "limit", "mount"]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    after: bytes
    limit: int
    mount: str
    def __init__(self, mount: _Optional[str] = ..., after: _Optional[bytes] = ..., limit: _Optional[int] = ...) -> None: ...

class ListReleasedBlobsResponse(_message.Message):
    __slots__ = ["blobs"]
    BLOBS_FIELD_NUMBER: _ClassVar[int]
    blobs: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, blobs: _Optional[_Iterable[bytes]] = ...) -> None: ...

class ListSessionsRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListSessionsResponse(_message.Message):
    __slots__ = ["sessions"]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    sessions: _containers.RepeatedCompositeFieldContainer[SessionInfo]
    def __init__(self, sessions: _Optional[_Iterable[_Union[SessionInfo, _Mapping]]] = ...) -> None: ...

class ListSnapshotSchedulesResponse(_message.Message):
    __slots__ = ["schedules"]
    SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    schedules: _containers.RepeatedCompositeFieldContainer[SnapshotScheduleInfo]
    def __init__(self, schedules: _Optional[_Iterable[_Union[SnapshotScheduleInfo, _Mapping]]] = ...) -> None: ...

class ListSnapshotsRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListSnapshotsResponse(_message.Message):
    __slots__ = ["snapshots"]
    SNAPSHOTS_FIELD_NUMBER: _ClassVar[int]
    snapshots: _containers.RepeatedCompositeFieldContainer[SnapshotDetails]
    def __init__(self, snapshots: _Optional[_Iterable[_Union[SnapshotDetails, _Mapping]]] = ...) -> None: ...

class ListSourcesRequest(_message.Message):
    __slots__ = ["mount", "version"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., version: _Optional[int] = ...) -> None: ...

class ListSourcesResponse(_message.Message):
    __slots__ = ["sources"]
    SOURCES_FIELD_NUMBER: _ClassVar[int]
    sources: _containers.RepeatedCompositeFieldContainer[SourceInfo]
    def __init__(self, sources: _Optional[_Iterable[_Union[SourceInfo, _Mapping]]] = ...) -> None: ...

class ListSubtreeRequest(_message.Message):
    __slots__ = ["directories", "directory", "end", "limit", "mount", "prefix", "start", "version", "xattrs"]
    DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    directories: ListedDirectories
    directory: int
    end: bytes
    limit: int
    mount: str
    prefix: bytes
    start: bytes
    version: int
    xattrs: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., prefix: _Optional[bytes] = ..., start: _Optional[bytes] = ..., end: _Optional[bytes] = ..., directories: _Optional[_Union[ListedDirectories, str]] = ..., xattrs: _Optional[_Iterable[bytes]] = ..., limit: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class ListSubtreeResponse(_message.Message):
    __slots__ = ["items", "next", "version"]
    class Item(_message.Message):
        __slots__ = ["entry", "key", "xattrs"]
        ENTRY_FIELD_NUMBER: _ClassVar[int]
        KEY_FIELD_NUMBER: _ClassVar[int]
        XATTRS_FIELD_NUMBER: _ClassVar[int]
        entry: EntryInfo
        key: bytes
        xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
        def __init__(self, key: _Optional[bytes] = ..., entry: _Optional[_Union[EntryInfo, _Mapping]] = ..., xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ...) -> None: ...
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    items: _containers.RepeatedCompositeFieldContainer[ListSubtreeResponse.Item]
    next: bytes
    version: int
    def __init__(self, items: _Optional[_Iterable[_Union[ListSubtreeResponse.Item, _Mapping]]] = ..., next: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class ListWritableDirectoriesRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class ListWritableDirectoriesResponse(_message.Message):
    __slots__ = ["paths"]
    PATHS_FIELD_NUMBER: _ClassVar[int]
    paths: _containers.RepeatedScalarFieldContainer[bytes]
    def __init__(self, paths: _Optional[_Iterable[bytes]] = ...) -> None: ...

class ListXattrsRequest(_message.Message):
    __slots__ = ["further_inodes", "inode", "mount", "version"]
    FURTHER_INODES_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    further_inodes: _containers.RepeatedScalarFieldContainer[int]
    inode: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., inode: _Optional[int] = ..., version: _Optional[int] = ..., further_inodes: _Optional[_Iterable[int]] = ...) -> None: ...

class ListXattrsResponse(_message.Message):
    __slots__ = ["further", "xattrs"]
    class Further(_message.Message):
        __slots__ = ["xattrs"]
        XATTRS_FIELD_NUMBER: _ClassVar[int]
        xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
        def __init__(self, xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ...) -> None: ...
    FURTHER_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    further: _containers.RepeatedCompositeFieldContainer[ListXattrsResponse.Further]
    xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
    def __init__(self, xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ..., further: _Optional[_Iterable[_Union[ListXattrsResponse.Further, _Mapping]]] = ...) -> None: ...

class LockInfo(_message.Message):
    __slots__ = ["end", "inode", "kind", "owner", "session", "start", "token", "type"]
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class Type(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    END_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_FLOCK: LockInfo.Kind
    KIND_POSIX: LockInfo.Kind
    KIND_UNSPECIFIED: LockInfo.Kind
    OWNER_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    TYPE_NONE: LockInfo.Type
    TYPE_READ: LockInfo.Type
    TYPE_UNSPECIFIED: LockInfo.Type
    TYPE_WRITE: LockInfo.Type
    end: int
    inode: int
    kind: LockInfo.Kind
    owner: int
    session: int
    start: int
    token: int
    type: LockInfo.Type
    def __init__(self, inode: _Optional[int] = ..., session: _Optional[int] = ..., owner: _Optional[int] = ..., kind: _Optional[_Union[LockInfo.Kind, str]] = ..., type: _Optional[_Union[LockInfo.Type, str]] = ..., start: _Optional[int] = ..., end: _Optional[int] = ..., token: _Optional[int] = ...) -> None: ...

class LookupPathRequest(_message.Message):
    __slots__ = ["follow_last", "mount", "path", "version"]
    FOLLOW_LAST_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    follow_last: bool
    mount: str
    path: bytes
    version: int
    def __init__(self, mount: _Optional[str] = ..., path: _Optional[bytes] = ..., follow_last: bool = ..., version: _Optional[int] = ...) -> None: ...

class LookupRequest(_message.Message):
    __slots__ = ["mount", "name", "parent", "version"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: bytes
    parent: int
    version: int
    def __init__(self, mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class LookupResponse(_message.Message):
    __slots__ = ["entry"]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    entry: EntryInfo
    def __init__(self, entry: _Optional[_Union[EntryInfo, _Mapping]] = ...) -> None: ...

class MarkHistoryRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class MeasureRetainedBlobsRequest(_message.Message):
    __slots__ = ["mount"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    mount: str
    def __init__(self, mount: _Optional[str] = ...) -> None: ...

class MeasureRetainedBlobsResponse(_message.Message):
    __slots__ = ["retained"]
    RETAINED_FIELD_NUMBER: _ClassVar[int]
    retained: _containers.RepeatedCompositeFieldContainer[RetainedBytesInfo]
    def __init__(self, retained: _Optional[_Iterable[_Union[RetainedBytesInfo, _Mapping]]] = ...) -> None: ...

class MergeDraftRequest(_message.Message):
    __slots__ = ["author", "checked_draft", "draft", "dry_run", "if_unchanged", "label", "message", "mount", "version", "winner"]
    class Winner(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    AUTHOR_FIELD_NUMBER: _ClassVar[int]
    CHECKED_DRAFT_FIELD_NUMBER: _ClassVar[int]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    IF_UNCHANGED_FIELD_NUMBER: _ClassVar[int]
    LABEL_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WINNER_DRAFT: MergeDraftRequest.Winner
    WINNER_FIELD_NUMBER: _ClassVar[int]
    WINNER_ORIGIN: MergeDraftRequest.Winner
    WINNER_UNSPECIFIED: MergeDraftRequest.Winner
    author: str
    checked_draft: int
    draft: int
    dry_run: bool
    if_unchanged: bool
    label: str
    message: str
    mount: str
    version: int
    winner: MergeDraftRequest.Winner
    def __init__(self, mount: _Optional[str] = ..., draft: _Optional[int] = ..., version: _Optional[int] = ..., winner: _Optional[_Union[MergeDraftRequest.Winner, str]] = ..., dry_run: bool = ..., if_unchanged: bool = ..., label: _Optional[str] = ..., message: _Optional[str] = ..., author: _Optional[str] = ..., checked_draft: _Optional[int] = ...) -> None: ...

class MergeDraftResponse(_message.Message):
    __slots__ = ["changes", "commit_version", "conflicts", "done", "draft_version", "merged", "undone_paths"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    COMMIT_VERSION_FIELD_NUMBER: _ClassVar[int]
    CONFLICTS_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    DRAFT_VERSION_FIELD_NUMBER: _ClassVar[int]
    MERGED_FIELD_NUMBER: _ClassVar[int]
    UNDONE_PATHS_FIELD_NUMBER: _ClassVar[int]
    changes: int
    commit_version: int
    conflicts: _containers.RepeatedCompositeFieldContainer[DraftConflict]
    done: bool
    draft_version: int
    merged: bool
    undone_paths: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, changes: _Optional[int] = ..., conflicts: _Optional[_Iterable[_Union[DraftConflict, _Mapping]]] = ..., done: bool = ..., merged: bool = ..., draft_version: _Optional[int] = ..., commit_version: _Optional[int] = ..., undone_paths: _Optional[_Iterable[str]] = ...) -> None: ...

class MergeVersionsRequest(_message.Message):
    __slots__ = ["base", "directory", "mount", "ours", "part", "theirs", "winner"]
    BASE_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    OURS_FIELD_NUMBER: _ClassVar[int]
    PART_FIELD_NUMBER: _ClassVar[int]
    THEIRS_FIELD_NUMBER: _ClassVar[int]
    WINNER_FIELD_NUMBER: _ClassVar[int]
    base: TreeVersion
    directory: int
    mount: str
    ours: TreeVersion
    part: str
    theirs: TreeVersion
    winner: MergeDraftRequest.Winner
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., part: _Optional[str] = ..., base: _Optional[_Union[TreeVersion, _Mapping]] = ..., ours: _Optional[_Union[TreeVersion, _Mapping]] = ..., theirs: _Optional[_Union[TreeVersion, _Mapping]] = ..., winner: _Optional[_Union[MergeDraftRequest.Winner, str]] = ...) -> None: ...

class MergeVersionsResponse(_message.Message):
    __slots__ = ["conflict_count", "conflicts", "digest", "done", "notices", "version", "warnings"]
    class Conflict(_message.Message):
        __slots__ = ["detail", "path"]
        DETAIL_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        detail: str
        path: str
        def __init__(self, path: _Optional[str] = ..., detail: _Optional[str] = ...) -> None: ...
    CONFLICTS_FIELD_NUMBER: _ClassVar[int]
    CONFLICT_COUNT_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    NOTICES_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    conflict_count: int
    conflicts: _containers.RepeatedCompositeFieldContainer[MergeVersionsResponse.Conflict]
    digest: str
    done: bool
    notices: _containers.RepeatedScalarFieldContainer[str]
    version: SnapshotDetails
    warnings: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, done: bool = ..., version: _Optional[_Union[SnapshotDetails, _Mapping]] = ..., digest: _Optional[str] = ..., conflicts: _Optional[_Iterable[_Union[MergeVersionsResponse.Conflict, _Mapping]]] = ..., conflict_count: _Optional[int] = ..., notices: _Optional[_Iterable[str]] = ..., warnings: _Optional[_Iterable[str]] = ...) -> None: ...

class MergedDirectoryInfo(_message.Message):
    __slots__ = ["birth_ns", "handle", "inode", "source"]
    BIRTH_NS_FIELD_NUMBER: _ClassVar[int]
    HANDLE_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    birth_ns: int
    handle: int
    inode: int
    source: int
    def __init__(self, source: _Optional[int] = ..., inode: _Optional[int] = ..., birth_ns: _Optional[int] = ..., handle: _Optional[int] = ...) -> None: ...

class MountHistoryMark(_message.Message):
    __slots__ = ["mount", "version", "writer"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WRITER_FIELD_NUMBER: _ClassVar[int]
    mount: str
    version: int
    writer: int
    def __init__(self, mount: _Optional[str] = ..., writer: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class MountInfo(_message.Message):
    __slots__ = ["name", "options", "registered_at_ms", "retired_at_ms", "root_inode", "schema_version", "state", "storage"]
    class Option(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class State(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    NAME_FIELD_NUMBER: _ClassVar[int]
    OPTIONS_FIELD_NUMBER: _ClassVar[int]
    OPTION_POSIX_DEFAULTS: MountInfo.Option
    OPTION_PRIVATE_FILES: MountInfo.Option
    OPTION_SERVE_BLOBS: MountInfo.Option
    OPTION_UNSPECIFIED: MountInfo.Option
    REGISTERED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    RETIRED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    SCHEMA_VERSION_FIELD_NUMBER: _ClassVar[int]
    STATE_ACTIVE: MountInfo.State
    STATE_FIELD_NUMBER: _ClassVar[int]
    STATE_RETIRED: MountInfo.State
    STATE_UNSPECIFIED: MountInfo.State
    STORAGE_FIELD_NUMBER: _ClassVar[int]
    name: str
    options: _containers.RepeatedScalarFieldContainer[MountInfo.Option]
    registered_at_ms: int
    retired_at_ms: int
    root_inode: int
    schema_version: int
    state: MountInfo.State
    storage: MountStorage
    def __init__(self, name: _Optional[str] = ..., root_inode: _Optional[int] = ..., schema_version: _Optional[int] = ..., state: _Optional[_Union[MountInfo.State, str]] = ..., registered_at_ms: _Optional[int] = ..., retired_at_ms: _Optional[int] = ..., storage: _Optional[_Union[MountStorage, _Mapping]] = ..., options: _Optional[_Iterable[_Union[MountInfo.Option, str]]] = ...) -> None: ...

class MountStorage(_message.Message):
    __slots__ = ["blob_store", "inline_bytes", "location_prefixes", "s3_endpoint", "s3_region"]
    BLOB_STORE_FIELD_NUMBER: _ClassVar[int]
    INLINE_BYTES_FIELD_NUMBER: _ClassVar[int]
    LOCATION_PREFIXES_FIELD_NUMBER: _ClassVar[int]
    S3_ENDPOINT_FIELD_NUMBER: _ClassVar[int]
    S3_REGION_FIELD_NUMBER: _ClassVar[int]
    blob_store: str
    inline_bytes: int
    location_prefixes: _containers.RepeatedScalarFieldContainer[str]
    s3_endpoint: str
    s3_region: str
    def __init__(self, blob_store: _Optional[str] = ..., location_prefixes: _Optional[_Iterable[str]] = ..., s3_endpoint: _Optional[str] = ..., s3_region: _Optional[str] = ..., inline_bytes: _Optional[int] = ...) -> None: ...

class MoveBlobsRequest(_message.Message):
    __slots__ = ["mount", "phase", "sequence", "target"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PHASE_FIELD_NUMBER: _ClassVar[int]
    SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    mount: str
    phase: BlobMoveInfo.Phase
    sequence: int
    target: BlobMoveInfo.Store
    def __init__(self, mount: _Optional[str] = ..., phase: _Optional[_Union[BlobMoveInfo.Phase, str]] = ..., sequence: _Optional[int] = ..., target: _Optional[_Union[BlobMoveInfo.Store, _Mapping]] = ...) -> None: ...

class MutationResponse(_message.Message):
    __slots__ = ["entry", "error", "inode_removed", "replaced", "version"]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    INODE_REMOVED_FIELD_NUMBER: _ClassVar[int]
    REPLACED_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    entry: EntryInfo
    error: PipelineError
    inode_removed: bool
    replaced: EntryInfo
    version: int
    def __init__(self, version: _Optional[int] = ..., entry: _Optional[_Union[EntryInfo, _Mapping]] = ..., replaced: _Optional[_Union[EntryInfo, _Mapping]] = ..., inode_removed: bool = ..., error: _Optional[_Union[PipelineError, _Mapping]] = ...) -> None: ...

class NameInfo(_message.Message):
    __slots__ = ["inode", "name", "type"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    inode: int
    name: bytes
    type: InodeType
    def __init__(self, name: _Optional[bytes] = ..., inode: _Optional[int] = ..., type: _Optional[_Union[InodeType, str]] = ...) -> None: ...

class NarrowSnapshotRequest(_message.Message):
    __slots__ = ["mount", "read_version", "root_inode"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    mount: str
    read_version: int
    root_inode: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., read_version: _Optional[int] = ...) -> None: ...

class NewInodeSpec(_message.Message):
    __slots__ = ["creator", "facts", "gid", "inherit_group", "mode", "omitted", "rdev", "restored_inode", "size", "target", "times", "type", "uid"]
    CREATOR_FIELD_NUMBER: _ClassVar[int]
    FACTS_FIELD_NUMBER: _ClassVar[int]
    GID_FIELD_NUMBER: _ClassVar[int]
    INHERIT_GROUP_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    RDEV_FIELD_NUMBER: _ClassVar[int]
    RESTORED_INODE_FIELD_NUMBER: _ClassVar[int]
    SIZE_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    TIMES_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    creator: CreatorSpec
    facts: SourceFactsInfo
    gid: int
    inherit_group: bool
    mode: int
    omitted: OmittedValues
    rdev: int
    restored_inode: int
    size: int
    target: bytes
    times: InodeTimes
    type: InodeType
    uid: int
    def __init__(self, type: _Optional[_Union[InodeType, str]] = ..., mode: _Optional[int] = ..., uid: _Optional[int] = ..., gid: _Optional[int] = ..., size: _Optional[int] = ..., rdev: _Optional[int] = ..., times: _Optional[_Union[InodeTimes, _Mapping]] = ..., target: _Optional[bytes] = ..., inherit_group: bool = ..., facts: _Optional[_Union[SourceFactsInfo, _Mapping]] = ..., restored_inode: _Optional[int] = ..., omitted: _Optional[_Union[OmittedValues, _Mapping]] = ..., creator: _Optional[_Union[CreatorSpec, _Mapping]] = ...) -> None: ...

class OmittedValues(_message.Message):
    __slots__ = ["gid", "masked_mode", "uid"]
    GID_FIELD_NUMBER: _ClassVar[int]
    MASKED_MODE_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    gid: bool
    masked_mode: int
    uid: bool
    def __init__(self, uid: bool = ..., gid: bool = ..., masked_mode: _Optional[int] = ...) -> None: ...

class OpenRequest(_message.Message):
    __slots__ = ["inode", "mount", "request_id", "session"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    request_id: RequestId
    session: int
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., session: _Optional[int] = ...) -> None: ...

class PatchAttempt(_message.Message):
    __slots__ = ["attempt", "author", "base_version", "directory", "id", "job", "label", "lineage", "message", "mount"]
    ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    AUTHOR_FIELD_NUMBER: _ClassVar[int]
    BASE_VERSION_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    JOB_FIELD_NUMBER: _ClassVar[int]
    LABEL_FIELD_NUMBER: _ClassVar[int]
    LINEAGE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    attempt: int
    author: str
    base_version: int
    directory: int
    id: int
    job: bool
    label: str
    lineage: VersionLineage
    message: str
    mount: str
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., id: _Optional[int] = ..., attempt: _Optional[int] = ..., base_version: _Optional[int] = ..., label: _Optional[str] = ..., message: _Optional[str] = ..., author: _Optional[str] = ..., lineage: _Optional[_Union[VersionLineage, _Mapping]] = ..., job: bool = ...) -> None: ...

class PatchStep(_message.Message):
    __slots__ = ["content", "gid", "kind", "mode", "mtime_ns", "path", "target", "uid", "value"]
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    GID_FIELD_NUMBER: _ClassVar[int]
    KIND_ADD_EXTENTS: PatchStep.Kind
    KIND_ADD_FILE: PatchStep.Kind
    KIND_ENSURE_DIRECTORY: PatchStep.Kind
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_MAKE_DIRECTORY: PatchStep.Kind
    KIND_MAKE_SYMLINK: PatchStep.Kind
    KIND_PRUNE: PatchStep.Kind
    KIND_PUT_FILE: PatchStep.Kind
    KIND_REMOVE: PatchStep.Kind
    KIND_REMOVE_XATTR: PatchStep.Kind
    KIND_RENAME: PatchStep.Kind
    KIND_REQUIRE_EMPTY: PatchStep.Kind
    KIND_SET_MODE: PatchStep.Kind
    KIND_SET_OWNER: PatchStep.Kind
    KIND_SET_XATTR: PatchStep.Kind
    KIND_UNSPECIFIED: PatchStep.Kind
    MODE_FIELD_NUMBER: _ClassVar[int]
    MTIME_NS_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    content: Content
    gid: int
    kind: PatchStep.Kind
    mode: int
    mtime_ns: int
    path: str
    target: str
    uid: int
    value: bytes
    def __init__(self, kind: _Optional[_Union[PatchStep.Kind, str]] = ..., path: _Optional[str] = ..., target: _Optional[str] = ..., mode: _Optional[int] = ..., uid: _Optional[int] = ..., mtime_ns: _Optional[int] = ..., content: _Optional[_Union[Content, _Mapping]] = ..., value: _Optional[bytes] = ..., gid: _Optional[int] = ...) -> None: ...

class PathSpec(_message.Message):
    __slots__ = ["path", "start", "symlinks"]
    class Symlinks(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    PATH_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    SYMLINKS_ALL: PathSpec.Symlinks
    SYMLINKS_FIELD_NUMBER: _ClassVar[int]
    SYMLINKS_NONE: PathSpec.Symlinks
    SYMLINKS_UNSPECIFIED: PathSpec.Symlinks
    path: bytes
    start: int
    symlinks: PathSpec.Symlinks
    def __init__(self, path: _Optional[bytes] = ..., start: _Optional[int] = ..., symlinks: _Optional[_Union[PathSpec.Symlinks, str]] = ...) -> None: ...

class PipelineCall(_message.Message):
    __slots__ = ["abort_uploads", "acknowledge_blobs", "apply", "async_leader", "attach_draft", "batch_get_attr", "batch_get_content", "batch_lookup", "batch_read_dir", "begin_hold", "begin_uploads", "change_authority", "change_source", "check_history", "check_upgrade", "claim_changes", "close", "configure_snapshots", "create", "create_consumer", "create_fixed_snapshot", "create_index", "create_session", "destroy_session", "drop_consumer", "drop_draft", "drop_hold", "drop_index", "drop_journal", "du", "era", "estimate_snapshot_space", "finalize_upgrade", "find_by_xattr", "find_identities", "find_retired_labels", "finish_hold", "get_attachments", "get_attr", "get_blob_ownership", "get_blob_states", "get_capabilities", "get_content", "get_journal", "get_lock", "get_mount", "get_quota_usage", "get_read_version", "get_storage_format", "get_write_limits", "get_xattr", "id", "identity", "lease_directory", "lease_holder", "link", "list_authorities", "list_blobs", "list_consumers", "list_drafts", "list_holds", "list_imports", "list_indexes", "list_kept_attributes", "list_mounts", "list_owned_objects", "list_path", "list_quotas", "list_released_blobs", "list_sessions", "list_snapshot_schedules", "list_snapshots", "list_sources", "list_subtree", "list_writable_directories", "list_xattrs", "lookup", "lookup_inode", "lookup_path", "mark_history", "max_response_bytes", "max_staleness_ms", "measure_retained_blobs", "measure_snapshot_blobs", "move_blobs", "narrow_snapshot", "on_behalf_of", "open", "principal", "purge_mount", "read_changes", "read_dir", "read_dir_plus", "read_patch", "record_scan", "register_mount", "release_changes", "remove_dir", "remove_subtree", "remove_xattr", "rename", "rename_subtree", "renew_directory_leases", "renew_session", "renew_uploads", "resolve_version", "restore_mount", "restore_tables", "retire_mount", "retire_snapshot_subtree", "retry", "set_attr", "set_blob_ownership", "set_journal", "set_lock", "set_mount_option", "set_mount_storage", "set_quota", "set_snapshot_schedule", "set_xattr", "snapshot_subtree", "stage_patch", "stat", "symlink", "sync", "transact", "unlink", "write_content"]
    ABORT_UPLOADS_FIELD_NUMBER: _ClassVar[int]
    ACKNOWLEDGE_BLOBS_FIELD_NUMBER: _ClassVar[int]
    APPLY_FIELD_NUMBER: _ClassVar[int]
    ASYNC_LEADER_FIELD_NUMBER: _ClassVar[int]
    ATTACH_DRAFT_FIELD_NUMBER: _ClassVar[int]
    BATCH_GET_ATTR_FIELD_NUMBER: _ClassVar[int]
    BATCH_GET_CONTENT_FIELD_NUMBER: _ClassVar[int]
    BATCH_LOOKUP_FIELD_NUMBER: _ClassVar[int]
    BATCH_READ_DIR_FIELD_NUMBER: _ClassVar[int]
    BEGIN_HOLD_FIELD_NUMBER: _ClassVar[int]
    BEGIN_UPLOADS_FIELD_NUMBER: _ClassVar[int]
    CHANGE_AUTHORITY_FIELD_NUMBER: _ClassVar[int]
    CHANGE_SOURCE_FIELD_NUMBER: _ClassVar[int]
    CHECK_HISTORY_FIELD_NUMBER: _ClassVar[int]
    CHECK_UPGRADE_FIELD_NUMBER: _ClassVar[int]
    CLAIM_CHANGES_FIELD_NUMBER: _ClassVar[int]
    CLOSE_FIELD_NUMBER: _ClassVar[int]
    CONFIGURE_SNAPSHOTS_FIELD_NUMBER: _ClassVar[int]
    CREATE_CONSUMER_FIELD_NUMBER: _ClassVar[int]
    CREATE_FIELD_NUMBER: _ClassVar[int]
    CREATE_FIXED_SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    CREATE_INDEX_FIELD_NUMBER: _ClassVar[int]
    CREATE_SESSION_FIELD_NUMBER: _ClassVar[int]
    DESTROY_SESSION_FIELD_NUMBER: _ClassVar[int]
    DROP_CONSUMER_FIELD_NUMBER: _ClassVar[int]
    DROP_DRAFT_FIELD_NUMBER: _ClassVar[int]
    DROP_HOLD_FIELD_NUMBER: _ClassVar[int]
    DROP_INDEX_FIELD_NUMBER: _ClassVar[int]
    DROP_JOURNAL_FIELD_NUMBER: _ClassVar[int]
    DU_FIELD_NUMBER: _ClassVar[int]
    ERA_FIELD_NUMBER: _ClassVar[int]
    ESTIMATE_SNAPSHOT_SPACE_FIELD_NUMBER: _ClassVar[int]
    FINALIZE_UPGRADE_FIELD_NUMBER: _ClassVar[int]
    FIND_BY_XATTR_FIELD_NUMBER: _ClassVar[int]
    FIND_IDENTITIES_FIELD_NUMBER: _ClassVar[int]
    FIND_RETIRED_LABELS_FIELD_NUMBER: _ClassVar[int]
    FINISH_HOLD_FIELD_NUMBER: _ClassVar[int]
    GET_ATTACHMENTS_FIELD_NUMBER: _ClassVar[int]
    GET_ATTR_FIELD_NUMBER: _ClassVar[int]
    GET_BLOB_OWNERSHIP_FIELD_NUMBER: _ClassVar[int]
    GET_BLOB_STATES_FIELD_NUMBER: _ClassVar[int]
    GET_CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    GET_CONTENT_FIELD_NUMBER: _ClassVar[int]
    GET_JOURNAL_FIELD_NUMBER: _ClassVar[int]
    GET_LOCK_FIELD_NUMBER: _ClassVar[int]
    GET_MOUNT_FIELD_NUMBER: _ClassVar[int]
    GET_QUOTA_USAGE_FIELD_NUMBER: _ClassVar[int]
    GET_READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    GET_STORAGE_FORMAT_FIELD_NUMBER: _ClassVar[int]
    GET_WRITE_LIMITS_FIELD_NUMBER: _ClassVar[int]
    GET_XATTR_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    LEASE_DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    LEASE_HOLDER_FIELD_NUMBER: _ClassVar[int]
    LINK_FIELD_NUMBER: _ClassVar[int]
    LIST_AUTHORITIES_FIELD_NUMBER: _ClassVar[int]
    LIST_BLOBS_FIELD_NUMBER: _ClassVar[int]
    LIST_CONSUMERS_FIELD_NUMBER: _ClassVar[int]
    LIST_DRAFTS_FIELD_NUMBER: _ClassVar[int]
    LIST_HOLDS_FIELD_NUMBER: _ClassVar[int]
    LIST_IMPORTS_FIELD_NUMBER: _ClassVar[int]
    LIST_INDEXES_FIELD_NUMBER: _ClassVar[int]
    LIST_KEPT_ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    LIST_MOUNTS_FIELD_NUMBER: _ClassVar[int]
    LIST_OWNED_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    LIST_PATH_FIELD_NUMBER: _ClassVar[int]
    LIST_QUOTAS_FIELD_NUMBER: _ClassVar[int]
    LIST_RELEASED_BLOBS_FIELD_NUMBER: _ClassVar[int]
    LIST_SESSIONS_FIELD_NUMBER: _ClassVar[int]
    LIST_SNAPSHOTS_FIELD_NUMBER: _ClassVar[int]
    LIST_SNAPSHOT_SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    LIST_SOURCES_FIELD_NUMBER: _ClassVar[int]
    LIST_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    LIST_WRITABLE_DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    LIST_XATTRS_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_INODE_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_PATH_FIELD_NUMBER: _ClassVar[int]
    MARK_HISTORY_FIELD_NUMBER: _ClassVar[int]
    MAX_RESPONSE_BYTES_FIELD_NUMBER: _ClassVar[int]
    MAX_STALENESS_MS_FIELD_NUMBER: _ClassVar[int]
    MEASURE_RETAINED_BLOBS_FIELD_NUMBER: _ClassVar[int]
    MEASURE_SNAPSHOT_BLOBS_FIELD_NUMBER: _ClassVar[int]
    MOVE_BLOBS_FIELD_NUMBER: _ClassVar[int]
    NARROW_SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    ON_BEHALF_OF_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    PURGE_MOUNT_FIELD_NUMBER: _ClassVar[int]
    READ_CHANGES_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_PLUS_FIELD_NUMBER: _ClassVar[int]
    READ_PATCH_FIELD_NUMBER: _ClassVar[int]
    RECORD_SCAN_FIELD_NUMBER: _ClassVar[int]
    REGISTER_MOUNT_FIELD_NUMBER: _ClassVar[int]
    RELEASE_CHANGES_FIELD_NUMBER: _ClassVar[int]
    REMOVE_DIR_FIELD_NUMBER: _ClassVar[int]
    REMOVE_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    REMOVE_XATTR_FIELD_NUMBER: _ClassVar[int]
    RENAME_FIELD_NUMBER: _ClassVar[int]
    RENAME_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    RENEW_DIRECTORY_LEASES_FIELD_NUMBER: _ClassVar[int]
    RENEW_SESSION_FIELD_NUMBER: _ClassVar[int]
    RENEW_UPLOADS_FIELD_NUMBER: _ClassVar[int]
    RESOLVE_VERSION_FIELD_NUMBER: _ClassVar[int]
    RESTORE_MOUNT_FIELD_NUMBER: _ClassVar[int]
    RESTORE_TABLES_FIELD_NUMBER: _ClassVar[int]
    RETIRE_MOUNT_FIELD_NUMBER: _ClassVar[int]
    RETIRE_SNAPSHOT_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    RETRY_FIELD_NUMBER: _ClassVar[int]
    SET_ATTR_FIELD_NUMBER: _ClassVar[int]
    SET_BLOB_OWNERSHIP_FIELD_NUMBER: _ClassVar[int]
    SET_JOURNAL_FIELD_NUMBER: _ClassVar[int]
    SET_LOCK_FIELD_NUMBER: _ClassVar[int]
    SET_MOUNT_OPTION_FIELD_NUMBER: _ClassVar[int]
    SET_MOUNT_STORAGE_FIELD_NUMBER: _ClassVar[int]
    SET_QUOTA_FIELD_NUMBER: _ClassVar[int]
    SET_SNAPSHOT_SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    SET_XATTR_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    STAGE_PATCH_FIELD_NUMBER: _ClassVar[int]
    STAT_FIELD_NUMBER: _ClassVar[int]
    SYMLINK_FIELD_NUMBER: _ClassVar[int]
    SYNC_FIELD_NUMBER: _ClassVar[int]
    TRANSACT_FIELD_NUMBER: _ClassVar[int]
    UNLINK_FIELD_NUMBER: _ClassVar[int]
    WRITE_CONTENT_FIELD_NUMBER: _ClassVar[int]
    abort_uploads: BlobsRequest
    acknowledge_blobs: BlobsRequest
    apply: ApplyRequest
    async_leader: int
    attach_draft: AttachDraftRequest
    batch_get_attr: BatchGetAttrRequest
    batch_get_content: BatchGetContentRequest
    batch_lookup: BatchLookupRequest
    batch_read_dir: BatchReadDirRequest
    begin_hold: BeginHoldRequest
    begin_uploads: BeginUploadsRequest
    change_authority: ChangeAuthorityRequest
    change_source: ChangeSourceRequest
    check_history: MountHistoryMark
    check_upgrade: CheckUpgradeRequest
    claim_changes: ClaimChangesRequest
    close: CloseRequest
    configure_snapshots: ConfigureSnapshotsRequest
    create: CreateRequest
    create_consumer: CreateConsumerRequest
    create_fixed_snapshot: CreateFixedSnapshotRequest
    create_index: CreateIndexRequest
    create_session: CreateSessionRequest
    destroy_session: DestroySessionRequest
    drop_consumer: DropConsumerRequest
    drop_draft: DropDraftRequest
    drop_hold: DropHoldRequest
    drop_index: DropIndexRequest
    drop_journal: JournalRequest
    du: DuRequest
    era: int
    estimate_snapshot_space: ListSnapshotsRequest
    finalize_upgrade: FinalizeUpgradeRequest
    find_by_xattr: FindByXattrRequest
    find_identities: FindIdentitiesRequest
    find_retired_labels: FindRetiredLabelsRequest
    finish_hold: FinishHoldRequest
    get_attachments: GetAttachmentsRequest
    get_attr: GetAttrRequest
    get_blob_ownership: GetBlobOwnershipRequest
    get_blob_states: BlobsRequest
    get_capabilities: GetCapabilitiesRequest
    get_content: GetContentRequest
    get_journal: JournalRequest
    get_lock: GetLockRequest
    get_mount: GetMountRequest
    get_quota_usage: GetQuotaUsageRequest
    get_read_version: GetReadVersionRequest
    get_storage_format: GetStorageFormatRequest
    get_write_limits: GetWriteLimitsRequest
    get_xattr: GetXattrRequest
    id: int
    identity: CallerIdentity
    lease_directory: LeaseDirectoryRequest
    lease_holder: int
    link: LinkRequest
    list_authorities: ListAuthoritiesRequest
    list_blobs: ListBlobsRequest
    list_consumers: JournalRequest
    list_drafts: ListDraftsRequest
    list_holds: ListHoldsRequest
    list_imports: ListSourcesRequest
    list_indexes: ListIndexesRequest
    list_kept_attributes: ListKeptAttributesRequest
    list_mounts: ListMountsRequest
    list_owned_objects: ListOwnedObjectsRequest
    list_path: ListPathRequest
    list_quotas: ListQuotasRequest
    list_released_blobs: ListReleasedBlobsRequest
    list_sessions: ListSessionsRequest
    list_snapshot_schedules: ListSnapshotsRequest
    list_snapshots: ListSnapshotsRequest
    list_sources: ListSourcesRequest
    list_subtree: ListSubtreeRequest
    list_writable_directories: ListWritableDirectoriesRequest
    list_xattrs: ListXattrsRequest
    lookup: LookupRequest
    lookup_inode: GetAttrRequest
    lookup_path: LookupPathRequest
    mark_history: MarkHistoryRequest
    max_response_bytes: int
    max_staleness_ms: int
    measure_retained_blobs: MeasureRetainedBlobsRequest
    measure_snapshot_blobs: ListSnapshotsRequest
    move_blobs: MoveBlobsRequest
    narrow_snapshot: NarrowSnapshotRequest
    on_behalf_of: str
    open: OpenRequest
    principal: str
    purge_mount: PurgeMountRequest
    read_changes: ReadChangesRequest
    read_dir: ReadDirRequest
    read_dir_plus: ReadDirRequest
    read_patch: ReadPatchRequest
    record_scan: RecordScanRequest
    register_mount: RegisterMountRequest
    release_changes: ReleaseChangesRequest
    remove_dir: RemoveDirRequest
    remove_subtree: RemoveSubtreeRequest
    remove_xattr: RemoveXattrRequest
    rename: RenameRequest
    rename_subtree: RenameRequest
    renew_directory_leases: RenewDirectoryLeasesRequest
    renew_session: RenewSessionRequest
    renew_uploads: RenewUploadsRequest
    resolve_version: ResolveVersionRequest
    restore_mount: RestoreMountRequest
    restore_tables: RestoreTablesRequest
    retire_mount: RetireMountRequest
    retire_snapshot_subtree: RetireSnapshotSubtreeRequest
    retry: bool
    set_attr: SetAttrRequest
    set_blob_ownership: SetBlobOwnershipRequest
    set_journal: SetJournalRequest
    set_lock: SetLockRequest
    set_mount_option: SetMountOptionRequest
    set_mount_storage: SetMountStorageRequest
    set_quota: SetQuotaRequest
    set_snapshot_schedule: SetSnapshotScheduleRequest
    set_xattr: SetXattrRequest
    snapshot_subtree: SnapshotSubtreeRequest
    stage_patch: StagePatchRequest
    stat: StatRequest
    symlink: SymlinkRequest
    sync: SyncRequest
    transact: TransactRequest
    unlink: UnlinkRequest
    write_content: WriteContentRequest
    def __init__(self, id: _Optional[int] = ..., lookup: _Optional[_Union[LookupRequest, _Mapping]] = ..., get_attr: _Optional[_Union[GetAttrRequest, _Mapping]] = ..., lookup_path: _Optional[_Union[LookupPathRequest, _Mapping]] = ..., read_dir_plus: _Optional[_Union[ReadDirRequest, _Mapping]] = ..., create: _Optional[_Union[CreateRequest, _Mapping]] = ..., set_attr: _Optional[_Union[SetAttrRequest, _Mapping]] = ..., unlink: _Optional[_Union[UnlinkRequest, _Mapping]] = ..., rename: _Optional[_Union[RenameRequest, _Mapping]] = ..., link: _Optional[_Union[LinkRequest, _Mapping]] = ..., remove_dir: _Optional[_Union[RemoveDirRequest, _Mapping]] = ..., symlink: _Optional[_Union[SymlinkRequest, _Mapping]] = ..., read_dir: _Optional[_Union[ReadDirRequest, _Mapping]] = ..., transact: _Optional[_Union[TransactRequest, _Mapping]] = ..., batch_lookup: _Optional[_Union[BatchLookupRequest, _Mapping]] = ..., batch_get_attr: _Optional[_Union[BatchGetAttrRequest, _Mapping]] = ..., rename_subtree: _Optional[_Union[RenameRequest, _Mapping]] = ..., get_read_version: _Optional[_Union[GetReadVersionRequest, _Mapping]] = ..., register_mount: _Optional[_Union[RegisterMountRequest, _Mapping]] = ..., retire_mount: _Optional[_Union[RetireMountRequest, _Mapping]] = ..., get_mount: _Optional[_Union[GetMountRequest, _Mapping]] = ..., list_mounts: _Optional[_Union[ListMountsRequest, _Mapping]] = ..., get_quota_usage: _Optional[_Union[GetQuotaUsageRequest, _Mapping]] = ..., set_quota: _Optional[_Union[SetQuotaRequest, _Mapping]] = ..., list_quotas: _Optional[_Union[ListQuotasRequest, _Mapping]] = ..., snapshot_subtree: _Optional[_Union[SnapshotSubtreeRequest, _Mapping]] = ..., retire_snapshot_subtree: _Optional[_Union[RetireSnapshotSubtreeRequest, _Mapping]] = ..., list_snapshots: _Optional[_Union[ListSnapshotsRequest, _Mapping]] = ..., get_xattr: _Optional[_Union[GetXattrRequest, _Mapping]] = ..., list_xattrs: _Optional[_Union[ListXattrsRequest, _Mapping]] = ..., set_xattr: _Optional[_Union[SetXattrRequest, _Mapping]] = ..., remove_xattr: _Optional[_Union[RemoveXattrRequest, _Mapping]] = ..., du: _Optional[_Union[DuRequest, _Mapping]] = ..., remove_subtree: _Optional[_Union[RemoveSubtreeRequest, _Mapping]] = ..., list_subtree: _Optional[_Union[ListSubtreeRequest, _Mapping]] = ..., open: _Optional[_Union[OpenRequest, _Mapping]] = ..., close: _Optional[_Union[CloseRequest, _Mapping]] = ..., create_session: _Optional[_Union[CreateSessionRequest, _Mapping]] = ..., renew_session: _Optional[_Union[RenewSessionRequest, _Mapping]] = ..., destroy_session: _Optional[_Union[DestroySessionRequest, _Mapping]] = ..., list_sessions: _Optional[_Union[ListSessionsRequest, _Mapping]] = ..., lookup_inode: _Optional[_Union[GetAttrRequest, _Mapping]] = ..., set_lock: _Optional[_Union[SetLockRequest, _Mapping]] = ..., get_lock: _Optional[_Union[GetLockRequest, _Mapping]] = ..., lease_directory: _Optional[_Union[LeaseDirectoryRequest, _Mapping]] = ..., renew_directory_leases: _Optional[_Union[RenewDirectoryLeasesRequest, _Mapping]] = ..., batch_read_dir: _Optional[_Union[BatchReadDirRequest, _Mapping]] = ..., sync: _Optional[_Union[SyncRequest, _Mapping]] = ..., create_index: _Optional[_Union[CreateIndexRequest, _Mapping]] = ..., drop_index: _Optional[_Union[DropIndexRequest, _Mapping]] = ..., list_indexes: _Optional[_Union[ListIndexesRequest, _Mapping]] = ..., set_journal: _Optional[_Union[SetJournalRequest, _Mapping]] = ..., drop_journal: _Optional[_Union[JournalRequest, _Mapping]] = ..., get_journal: _Optional[_Union[JournalRequest, _Mapping]] = ..., read_changes: _Optional[_Union[ReadChangesRequest, _Mapping]] = ..., create_consumer: _Optional[_Union[CreateConsumerRequest, _Mapping]] = ..., drop_consumer: _Optional[_Union[DropConsumerRequest, _Mapping]] = ..., list_consumers: _Optional[_Union[JournalRequest, _Mapping]] = ..., claim_changes: _Optional[_Union[ClaimChangesRequest, _Mapping]] = ..., release_changes: _Optional[_Union[ReleaseChangesRequest, _Mapping]] = ..., write_content: _Optional[_Union[WriteContentRequest, _Mapping]] = ..., get_content: _Optional[_Union[GetContentRequest, _Mapping]] = ..., batch_get_content: _Optional[_Union[BatchGetContentRequest, _Mapping]] = ..., begin_uploads: _Optional[_Union[BeginUploadsRequest, _Mapping]] = ..., renew_uploads: _Optional[_Union[RenewUploadsRequest, _Mapping]] = ..., abort_uploads: _Optional[_Union[BlobsRequest, _Mapping]] = ..., list_released_blobs: _Optional[_Union[ListReleasedBlobsRequest, _Mapping]] = ..., acknowledge_blobs: _Optional[_Union[BlobsRequest, _Mapping]] = ..., begin_hold: _Optional[_Union[BeginHoldRequest, _Mapping]] = ..., finish_hold: _Optional[_Union[FinishHoldRequest, _Mapping]] = ..., list_holds: _Optional[_Union[ListHoldsRequest, _Mapping]] = ..., drop_hold: _Optional[_Union[DropHoldRequest, _Mapping]] = ..., get_blob_ownership: _Optional[_Union[GetBlobOwnershipRequest, _Mapping]] = ..., set_blob_ownership: _Optional[_Union[SetBlobOwnershipRequest, _Mapping]] = ..., set_snapshot_schedule: _Optional[_Union[SetSnapshotScheduleRequest, _Mapping]] = ..., list_snapshot_schedules: _Optional[_Union[ListSnapshotsRequest, _Mapping]] = ..., list_drafts: _Optional[_Union[ListDraftsRequest, _Mapping]] = ..., drop_draft: _Optional[_Union[DropDraftRequest, _Mapping]] = ..., attach_draft: _Optional[_Union[AttachDraftRequest, _Mapping]] = ..., stage_patch: _Optional[_Union[StagePatchRequest, _Mapping]] = ..., read_patch: _Optional[_Union[ReadPatchRequest, _Mapping]] = ..., mark_history: _Optional[_Union[MarkHistoryRequest, _Mapping]] = ..., check_history: _Optional[_Union[MountHistoryMark, _Mapping]] = ..., find_retired_labels: _Optional[_Union[FindRetiredLabelsRequest, _Mapping]] = ..., list_writable_directories: _Optional[_Union[ListWritableDirectoriesRequest, _Mapping]] = ..., get_capabilities: _Optional[_Union[GetCapabilitiesRequest, _Mapping]] = ..., get_storage_format: _Optional[_Union[GetStorageFormatRequest, _Mapping]] = ..., finalize_upgrade: _Optional[_Union[FinalizeUpgradeRequest, _Mapping]] = ..., check_upgrade: _Optional[_Union[CheckUpgradeRequest, _Mapping]] = ..., narrow_snapshot: _Optional[_Union[NarrowSnapshotRequest, _Mapping]] = ..., configure_snapshots: _Optional[_Union[ConfigureSnapshotsRequest, _Mapping]] = ..., estimate_snapshot_space: _Optional[_Union[ListSnapshotsRequest, _Mapping]] = ..., create_fixed_snapshot: _Optional[_Union[CreateFixedSnapshotRequest, _Mapping]] = ..., resolve_version: _Optional[_Union[ResolveVersionRequest, _Mapping]] = ..., measure_snapshot_blobs: _Optional[_Union[ListSnapshotsRequest, _Mapping]] = ..., list_blobs: _Optional[_Union[ListBlobsRequest, _Mapping]] = ..., move_blobs: _Optional[_Union[MoveBlobsRequest, _Mapping]] = ..., get_blob_states: _Optional[_Union[BlobsRequest, _Mapping]] = ..., measure_retained_blobs: _Optional[_Union[MeasureRetainedBlobsRequest, _Mapping]] = ..., set_mount_storage: _Optional[_Union[SetMountStorageRequest, _Mapping]] = ..., set_mount_option: _Optional[_Union[SetMountOptionRequest, _Mapping]] = ..., get_write_limits: _Optional[_Union[GetWriteLimitsRequest, _Mapping]] = ..., get_attachments: _Optional[_Union[GetAttachmentsRequest, _Mapping]] = ..., find_by_xattr: _Optional[_Union[FindByXattrRequest, _Mapping]] = ..., purge_mount: _Optional[_Union[PurgeMountRequest, _Mapping]] = ..., restore_tables: _Optional[_Union[RestoreTablesRequest, _Mapping]] = ..., restore_mount: _Optional[_Union[RestoreMountRequest, _Mapping]] = ..., list_owned_objects: _Optional[_Union[ListOwnedObjectsRequest, _Mapping]] = ..., change_authority: _Optional[_Union[ChangeAuthorityRequest, _Mapping]] = ..., list_authorities: _Optional[_Union[ListAuthoritiesRequest, _Mapping]] = ..., change_source: _Optional[_Union[ChangeSourceRequest, _Mapping]] = ..., list_sources: _Optional[_Union[ListSourcesRequest, _Mapping]] = ..., find_identities: _Optional[_Union[FindIdentitiesRequest, _Mapping]] = ..., record_scan: _Optional[_Union[RecordScanRequest, _Mapping]] = ..., list_imports: _Optional[_Union[ListSourcesRequest, _Mapping]] = ..., list_kept_attributes: _Optional[_Union[ListKeptAttributesRequest, _Mapping]] = ..., apply: _Optional[_Union[ApplyRequest, _Mapping]] = ..., stat: _Optional[_Union[StatRequest, _Mapping]] = ..., list_path: _Optional[_Union[ListPathRequest, _Mapping]] = ..., async_leader: _Optional[int] = ..., identity: _Optional[_Union[CallerIdentity, _Mapping]] = ..., max_staleness_ms: _Optional[int] = ..., era: _Optional[int] = ..., principal: _Optional[str] = ..., max_response_bytes: _Optional[int] = ..., retry: bool = ..., on_behalf_of: _Optional[str] = ..., lease_holder: _Optional[int] = ...) -> None: ...

class PipelineError(_message.Message):
    __slots__ = ["code", "message", "reason", "region_unavailable", "retryable", "step"]
    CODE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    REGION_UNAVAILABLE_FIELD_NUMBER: _ClassVar[int]
    RETRYABLE_FIELD_NUMBER: _ClassVar[int]
    STEP_FIELD_NUMBER: _ClassVar[int]
    code: int
    message: str
    reason: str
    region_unavailable: bool
    retryable: bool
    step: int
    def __init__(self, code: _Optional[int] = ..., reason: _Optional[str] = ..., message: _Optional[str] = ..., retryable: bool = ..., step: _Optional[int] = ..., region_unavailable: bool = ...) -> None: ...

class PipelineReply(_message.Message):
    __slots__ = ["attachments", "authorities", "authority", "batch_get_attr", "batch_lookup", "batch_read_dir", "blob_move", "blob_ownership", "blob_page", "blob_states", "blobs", "capabilities", "changes", "check_history", "consumer", "consumers", "content", "contents", "draft", "drafts", "du", "error", "find_retired_labels", "found", "get_attr", "get_lock", "hold", "holds", "id", "identities", "imports", "index", "indexes", "journal", "kept_attributes", "lease_directory", "list_path", "list_writable_directories", "lookup", "mark_history", "mount", "mounts", "mutation", "owned_objects", "quota", "quotas", "read_dir", "read_dir_plus", "read_patch", "read_version", "released_blobs", "renew_directory_leases", "resolved_version", "restored_mount", "restored_tables", "retained_blobs", "scan_status", "session", "sessions", "set_lock", "snapshot", "snapshot_schedule", "snapshot_schedules", "snapshot_settings", "snapshot_space", "snapshots", "source", "sources", "stage_patch", "stat", "storage_format", "subtree", "sync", "transact", "upgrade_check", "uploads", "write_limits", "xattr", "xattrs"]
    ATTACHMENTS_FIELD_NUMBER: _ClassVar[int]
    AUTHORITIES_FIELD_NUMBER: _ClassVar[int]
    AUTHORITY_FIELD_NUMBER: _ClassVar[int]
    BATCH_GET_ATTR_FIELD_NUMBER: _ClassVar[int]
    BATCH_LOOKUP_FIELD_NUMBER: _ClassVar[int]
    BATCH_READ_DIR_FIELD_NUMBER: _ClassVar[int]
    BLOBS_FIELD_NUMBER: _ClassVar[int]
    BLOB_MOVE_FIELD_NUMBER: _ClassVar[int]
    BLOB_OWNERSHIP_FIELD_NUMBER: _ClassVar[int]
    BLOB_PAGE_FIELD_NUMBER: _ClassVar[int]
    BLOB_STATES_FIELD_NUMBER: _ClassVar[int]
    CAPABILITIES_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    CHECK_HISTORY_FIELD_NUMBER: _ClassVar[int]
    CONSUMERS_FIELD_NUMBER: _ClassVar[int]
    CONSUMER_FIELD_NUMBER: _ClassVar[int]
    CONTENTS_FIELD_NUMBER: _ClassVar[int]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    DRAFTS_FIELD_NUMBER: _ClassVar[int]
    DRAFT_FIELD_NUMBER: _ClassVar[int]
    DU_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    FIND_RETIRED_LABELS_FIELD_NUMBER: _ClassVar[int]
    FOUND_FIELD_NUMBER: _ClassVar[int]
    GET_ATTR_FIELD_NUMBER: _ClassVar[int]
    GET_LOCK_FIELD_NUMBER: _ClassVar[int]
    HOLDS_FIELD_NUMBER: _ClassVar[int]
    HOLD_FIELD_NUMBER: _ClassVar[int]
    IDENTITIES_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    IMPORTS_FIELD_NUMBER: _ClassVar[int]
    INDEXES_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    JOURNAL_FIELD_NUMBER: _ClassVar[int]
    KEPT_ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    LEASE_DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    LIST_PATH_FIELD_NUMBER: _ClassVar[int]
    LIST_WRITABLE_DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_FIELD_NUMBER: _ClassVar[int]
    MARK_HISTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNTS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    MUTATION_FIELD_NUMBER: _ClassVar[int]
    OWNED_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    QUOTAS_FIELD_NUMBER: _ClassVar[int]
    QUOTA_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_FIELD_NUMBER: _ClassVar[int]
    READ_DIR_PLUS_FIELD_NUMBER: _ClassVar[int]
    READ_PATCH_FIELD_NUMBER: _ClassVar[int]
    READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    RELEASED_BLOBS_FIELD_NUMBER: _ClassVar[int]
    RENEW_DIRECTORY_LEASES_FIELD_NUMBER: _ClassVar[int]
    RESOLVED_VERSION_FIELD_NUMBER: _ClassVar[int]
    RESTORED_MOUNT_FIELD_NUMBER: _ClassVar[int]
    RESTORED_TABLES_FIELD_NUMBER: _ClassVar[int]
    RETAINED_BLOBS_FIELD_NUMBER: _ClassVar[int]
    SCAN_STATUS_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    SET_LOCK_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOTS_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_SETTINGS_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_SPACE_FIELD_NUMBER: _ClassVar[int]
    SOURCES_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    STAGE_PATCH_FIELD_NUMBER: _ClassVar[int]
    STAT_FIELD_NUMBER: _ClassVar[int]
    STORAGE_FORMAT_FIELD_NUMBER: _ClassVar[int]
    SUBTREE_FIELD_NUMBER: _ClassVar[int]
    SYNC_FIELD_NUMBER: _ClassVar[int]
    TRANSACT_FIELD_NUMBER: _ClassVar[int]
    UPGRADE_CHECK_FIELD_NUMBER: _ClassVar[int]
    UPLOADS_FIELD_NUMBER: _ClassVar[int]
    WRITE_LIMITS_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    XATTR_FIELD_NUMBER: _ClassVar[int]
    attachments: GetAttachmentsResponse
    authorities: ListAuthoritiesResponse
    authority: AuthorityInfo
    batch_get_attr: BatchGetAttrResponse
    batch_lookup: BatchLookupResponse
    batch_read_dir: BatchReadDirResponse
    blob_move: BlobMoveInfo
    blob_ownership: BlobOwnershipInfo
    blob_page: ListBlobsResponse
    blob_states: GetBlobStatesResponse
    blobs: BlobsResponse
    capabilities: GetCapabilitiesResponse
    changes: ChangesResponse
    check_history: CheckHistoryResponse
    consumer: ConsumerInfo
    consumers: ConsumersResponse
    content: GetContentResponse
    contents: BatchGetContentResponse
    draft: DraftDetails
    drafts: ListDraftsResponse
    du: DuResponse
    error: PipelineError
    find_retired_labels: FindRetiredLabelsResponse
    found: FindByXattrResponse
    get_attr: GetAttrResponse
    get_lock: GetLockResponse
    hold: HoldInfo
    holds: ListHoldsResponse
    id: int
    identities: FindIdentitiesResponse
    imports: ListImportsResponse
    index: IndexInfo
    indexes: ListIndexesResponse
    journal: JournalResponse
    kept_attributes: ListKeptAttributesResponse
    lease_directory: LeaseDirectoryResponse
    list_path: ListPathResponse
    list_writable_directories: ListWritableDirectoriesResponse
    lookup: LookupResponse
    mark_history: MountHistoryMark
    mount: MountInfo
    mounts: ListMountsResponse
    mutation: MutationResponse
    owned_objects: ListOwnedObjectsResponse
    quota: QuotaInfo
    quotas: ListQuotasResponse
    read_dir: ReadDirResponse
    read_dir_plus: ReadDirPlusResponse
    read_patch: ReadPatchResponse
    read_version: GetReadVersionResponse
    released_blobs: ListReleasedBlobsResponse
    renew_directory_leases: RenewDirectoryLeasesResponse
    resolved_version: ResolveVersionResponse
    restored_mount: RestoreMountResponse
    restored_tables: RestoreTablesResponse
    retained_blobs: MeasureRetainedBlobsResponse
    scan_status: RecordScanResponse
    session: SessionInfo
    sessions: ListSessionsResponse
    set_lock: SetLockResponse
    snapshot: SnapshotDetails
    snapshot_schedule: SnapshotScheduleInfo
    snapshot_schedules: ListSnapshotSchedulesResponse
    snapshot_settings: SnapshotSettings
    snapshot_space: EstimateSnapshotSpaceResponse
    snapshots: ListSnapshotsResponse
    source: SourceInfo
    sources: ListSourcesResponse
    stage_patch: StagePatchResponse
    stat: StatResponse
    storage_format: StorageFormatInfo
    subtree: ListSubtreeResponse
    sync: SyncResponse
    transact: TransactResponse
    upgrade_check: CheckUpgradeResponse
    uploads: UploadsResponse
    write_limits: GetWriteLimitsResponse
    xattr: GetXattrResponse
    xattrs: ListXattrsResponse
    def __init__(self, id: _Optional[int] = ..., lookup: _Optional[_Union[LookupResponse, _Mapping]] = ..., get_attr: _Optional[_Union[GetAttrResponse, _Mapping]] = ..., error: _Optional[_Union[PipelineError, _Mapping]] = ..., read_dir_plus: _Optional[_Union[ReadDirPlusResponse, _Mapping]] = ..., mutation: _Optional[_Union[MutationResponse, _Mapping]] = ..., read_dir: _Optional[_Union[ReadDirResponse, _Mapping]] = ..., transact: _Optional[_Union[TransactResponse, _Mapping]] = ..., batch_lookup: _Optional[_Union[BatchLookupResponse, _Mapping]] = ..., batch_get_attr: _Optional[_Union[BatchGetAttrResponse, _Mapping]] = ..., read_version: _Optional[_Union[GetReadVersionResponse, _Mapping]] = ..., mount: _Optional[_Union[MountInfo, _Mapping]] = ..., mounts: _Optional[_Union[ListMountsResponse, _Mapping]] = ..., quota: _Optional[_Union[QuotaInfo, _Mapping]] = ..., quotas: _Optional[_Union[ListQuotasResponse, _Mapping]] = ..., snapshot: _Optional[_Union[SnapshotDetails, _Mapping]] = ..., snapshots: _Optional[_Union[ListSnapshotsResponse, _Mapping]] = ..., blob_ownership: _Optional[_Union[BlobOwnershipInfo, _Mapping]] = ..., snapshot_schedule: _Optional[_Union[SnapshotScheduleInfo, _Mapping]] = ..., snapshot_schedules: _Optional[_Union[ListSnapshotSchedulesResponse, _Mapping]] = ..., drafts: _Optional[_Union[ListDraftsResponse, _Mapping]] = ..., draft: _Optional[_Union[DraftDetails, _Mapping]] = ..., stage_patch: _Optional[_Union[StagePatchResponse, _Mapping]] = ..., read_patch: _Optional[_Union[ReadPatchResponse, _Mapping]] = ..., mark_history: _Optional[_Union[MountHistoryMark, _Mapping]] = ..., check_history: _Optional[_Union[CheckHistoryResponse, _Mapping]] = ..., find_retired_labels: _Optional[_Union[FindRetiredLabelsResponse, _Mapping]] = ..., list_writable_directories: _Optional[_Union[ListWritableDirectoriesResponse, _Mapping]] = ..., capabilities: _Optional[_Union[GetCapabilitiesResponse, _Mapping]] = ..., storage_format: _Optional[_Union[StorageFormatInfo, _Mapping]] = ..., upgrade_check: _Optional[_Union[CheckUpgradeResponse, _Mapping]] = ..., restored_tables: _Optional[_Union[RestoreTablesResponse, _Mapping]] = ..., restored_mount: _Optional[_Union[RestoreMountResponse, _Mapping]] = ..., owned_objects: _Optional[_Union[ListOwnedObjectsResponse, _Mapping]] = ..., snapshot_settings: _Optional[_Union[SnapshotSettings, _Mapping]] = ..., snapshot_space: _Optional[_Union[EstimateSnapshotSpaceResponse, _Mapping]] = ..., resolved_version: _Optional[_Union[ResolveVersionResponse, _Mapping]] = ..., xattr: _Optional[_Union[GetXattrResponse, _Mapping]] = ..., xattrs: _Optional[_Union[ListXattrsResponse, _Mapping]] = ..., du: _Optional[_Union[DuResponse, _Mapping]] = ..., subtree: _Optional[_Union[ListSubtreeResponse, _Mapping]] = ..., session: _Optional[_Union[SessionInfo, _Mapping]] = ..., sessions: _Optional[_Union[ListSessionsResponse, _Mapping]] = ..., set_lock: _Optional[_Union[SetLockResponse, _Mapping]] = ..., get_lock: _Optional[_Union[GetLockResponse, _Mapping]] = ..., lease_directory: _Optional[_Union[LeaseDirectoryResponse, _Mapping]] = ..., renew_directory_leases: _Optional[_Union[RenewDirectoryLeasesResponse, _Mapping]] = ..., batch_read_dir: _Optional[_Union[BatchReadDirResponse, _Mapping]] = ..., sync: _Optional[_Union[SyncResponse, _Mapping]] = ..., index: _Optional[_Union[IndexInfo, _Mapping]] = ..., indexes: _Optional[_Union[ListIndexesResponse, _Mapping]] = ..., journal: _Optional[_Union[JournalResponse, _Mapping]] = ..., changes: _Optional[_Union[ChangesResponse, _Mapping]] = ..., consumer: _Optional[_Union[ConsumerInfo, _Mapping]] = ..., consumers: _Optional[_Union[ConsumersResponse, _Mapping]] = ..., content: _Optional[_Union[GetContentResponse, _Mapping]] = ..., contents: _Optional[_Union[BatchGetContentResponse, _Mapping]] = ..., uploads: _Optional[_Union[UploadsResponse, _Mapping]] = ..., blobs: _Optional[_Union[BlobsResponse, _Mapping]] = ..., released_blobs: _Optional[_Union[ListReleasedBlobsResponse, _Mapping]] = ..., hold: _Optional[_Union[HoldInfo, _Mapping]] = ..., holds: _Optional[_Union[ListHoldsResponse, _Mapping]] = ..., blob_page: _Optional[_Union[ListBlobsResponse, _Mapping]] = ..., blob_move: _Optional[_Union[BlobMoveInfo, _Mapping]] = ..., write_limits: _Optional[_Union[GetWriteLimitsResponse, _Mapping]] = ..., attachments: _Optional[_Union[GetAttachmentsResponse, _Mapping]] = ..., blob_states: _Optional[_Union[GetBlobStatesResponse, _Mapping]] = ..., retained_blobs: _Optional[_Union[MeasureRetainedBlobsResponse, _Mapping]] = ..., found: _Optional[_Union[FindByXattrResponse, _Mapping]] = ..., authority: _Optional[_Union[AuthorityInfo, _Mapping]] = ..., authorities: _Optional[_Union[ListAuthoritiesResponse, _Mapping]] = ..., source: _Optional[_Union[SourceInfo, _Mapping]] = ..., sources: _Optional[_Union[ListSourcesResponse, _Mapping]] = ..., identities: _Optional[_Union[FindIdentitiesResponse, _Mapping]] = ..., scan_status: _Optional[_Union[RecordScanResponse, _Mapping]] = ..., imports: _Optional[_Union[ListImportsResponse, _Mapping]] = ..., kept_attributes: _Optional[_Union[ListKeptAttributesResponse, _Mapping]] = ..., stat: _Optional[_Union[StatResponse, _Mapping]] = ..., list_path: _Optional[_Union[ListPathResponse, _Mapping]] = ...) -> None: ...

class PipelineRequest(_message.Message):
    __slots__ = ["calls", "horizon"]
    CALLS_FIELD_NUMBER: _ClassVar[int]
    HORIZON_FIELD_NUMBER: _ClassVar[int]
    calls: _containers.RepeatedCompositeFieldContainer[PipelineCall]
    horizon: int
    def __init__(self, calls: _Optional[_Iterable[_Union[PipelineCall, _Mapping]]] = ..., horizon: _Optional[int] = ...) -> None: ...

class PipelineResponse(_message.Message):
    __slots__ = ["horizon", "replies"]
    HORIZON_FIELD_NUMBER: _ClassVar[int]
    REPLIES_FIELD_NUMBER: _ClassVar[int]
    horizon: int
    replies: _containers.RepeatedCompositeFieldContainer[PipelineReply]
    def __init__(self, replies: _Optional[_Iterable[_Union[PipelineReply, _Mapping]]] = ..., horizon: _Optional[int] = ...) -> None: ...

class ProbeBlobStoreRequest(_message.Message):
    __slots__ = ["directory_id", "mount", "move_target", "space"]
    DIRECTORY_ID_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    MOVE_TARGET_FIELD_NUMBER: _ClassVar[int]
    SPACE_FIELD_NUMBER: _ClassVar[int]
    directory_id: str
    mount: str
    move_target: bool
    space: bool
    def __init__(self, mount: _Optional[str] = ..., directory_id: _Optional[str] = ..., move_target: bool = ..., space: bool = ...) -> None: ...

class ProbeBlobStoreResponse(_message.Message):
    __slots__ = ["accessible", "challenge", "free_bytes", "same_directory", "total_bytes"]
    ACCESSIBLE_FIELD_NUMBER: _ClassVar[int]
    CHALLENGE_FIELD_NUMBER: _ClassVar[int]
    FREE_BYTES_FIELD_NUMBER: _ClassVar[int]
    SAME_DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    TOTAL_BYTES_FIELD_NUMBER: _ClassVar[int]
    accessible: bool
    challenge: str
    free_bytes: int
    same_directory: bool
    total_bytes: int
    def __init__(self, accessible: bool = ..., same_directory: bool = ..., challenge: _Optional[str] = ..., total_bytes: _Optional[int] = ..., free_bytes: _Optional[int] = ...) -> None: ...

class PublishPatchResponse(_message.Message):
    __slots__ = ["commit_version", "done", "edits"]
    COMMIT_VERSION_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    EDITS_FIELD_NUMBER: _ClassVar[int]
    commit_version: int
    done: bool
    edits: int
    def __init__(self, edits: _Optional[int] = ..., done: bool = ..., commit_version: _Optional[int] = ...) -> None: ...

class PurgeMountRequest(_message.Message):
    __slots__ = ["name"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    name: str
    def __init__(self, name: _Optional[str] = ...) -> None: ...

class QuotaInfo(_message.Message):
    __slots__ = ["limit_bytes", "limit_inodes", "mount", "scope", "used_bytes", "used_inodes"]
    LIMIT_BYTES_FIELD_NUMBER: _ClassVar[int]
    LIMIT_INODES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    USED_BYTES_FIELD_NUMBER: _ClassVar[int]
    USED_INODES_FIELD_NUMBER: _ClassVar[int]
    limit_bytes: int
    limit_inodes: int
    mount: str
    scope: int
    used_bytes: int
    used_inodes: int
    def __init__(self, mount: _Optional[str] = ..., scope: _Optional[int] = ..., limit_bytes: _Optional[int] = ..., limit_inodes: _Optional[int] = ..., used_bytes: _Optional[int] = ..., used_inodes: _Optional[int] = ...) -> None: ...

class ReadBlobsRequest(_message.Message):
    __slots__ = ["mount", "ranges", "stored"]
    class Range(_message.Message):
        __slots__ = ["extent", "inode", "version"]
        EXTENT_FIELD_NUMBER: _ClassVar[int]
        INODE_FIELD_NUMBER: _ClassVar[int]
        VERSION_FIELD_NUMBER: _ClassVar[int]
        extent: Extent
        inode: int
        version: int
        def __init__(self, inode: _Optional[int] = ..., version: _Optional[int] = ..., extent: _Optional[_Union[Extent, _Mapping]] = ...) -> None: ...
    class Stored(_message.Message):
        __slots__ = ["blob", "length", "offset"]
        BLOB_FIELD_NUMBER: _ClassVar[int]
        LENGTH_FIELD_NUMBER: _ClassVar[int]
        OFFSET_FIELD_NUMBER: _ClassVar[int]
        blob: bytes
        length: int
        offset: int
        def __init__(self, blob: _Optional[bytes] = ..., offset: _Optional[int] = ..., length: _Optional[int] = ...) -> None: ...
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RANGES_FIELD_NUMBER: _ClassVar[int]
    STORED_FIELD_NUMBER: _ClassVar[int]
    mount: str
    ranges: _containers.RepeatedCompositeFieldContainer[ReadBlobsRequest.Range]
    stored: ReadBlobsRequest.Stored
    def __init__(self, mount: _Optional[str] = ..., ranges: _Optional[_Iterable[_Union[ReadBlobsRequest.Range, _Mapping]]] = ..., stored: _Optional[_Union[ReadBlobsRequest.Stored, _Mapping]] = ...) -> None: ...

class ReadBlobsResponse(_message.Message):
    __slots__ = ["crc32", "data", "stored_bytes"]
    CRC32_FIELD_NUMBER: _ClassVar[int]
    DATA_FIELD_NUMBER: _ClassVar[int]
    STORED_BYTES_FIELD_NUMBER: _ClassVar[int]
    crc32: int
    data: bytes
    stored_bytes: int
    def __init__(self, data: _Optional[bytes] = ..., crc32: _Optional[int] = ..., stored_bytes: _Optional[int] = ...) -> None: ...

class ReadChangesRequest(_message.Message):
    __slots__ = ["after_id", "after_version", "last_id", "last_version", "limit", "mount", "path_prefix", "requires_complete", "user"]
    AFTER_ID_FIELD_NUMBER: _ClassVar[int]
    AFTER_VERSION_FIELD_NUMBER: _ClassVar[int]
    LAST_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_VERSION_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_PREFIX_FIELD_NUMBER: _ClassVar[int]
    REQUIRES_COMPLETE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    after_id: int
    after_version: int
    last_id: int
    last_version: int
    limit: int
    mount: str
    path_prefix: bytes
    requires_complete: bool
    user: str
    def __init__(self, mount: _Optional[str] = ..., after_id: _Optional[int] = ..., last_id: _Optional[int] = ..., after_version: _Optional[int] = ..., last_version: _Optional[int] = ..., path_prefix: _Optional[bytes] = ..., user: _Optional[str] = ..., requires_complete: bool = ..., limit: _Optional[int] = ...) -> None: ...

class ReadDirPlusResponse(_message.Message):
    __slots__ = ["creator_numbers", "creators", "entries", "next", "packed_entries", "packed_facts", "version"]
    CREATORS_FIELD_NUMBER: _ClassVar[int]
    CREATOR_NUMBERS_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    PACKED_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    PACKED_FACTS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    creator_numbers: _containers.RepeatedScalarFieldContainer[int]
    creators: _containers.RepeatedCompositeFieldContainer[CreatorSpec]
    entries: _containers.RepeatedCompositeFieldContainer[EntryInfo]
    next: bytes
    packed_entries: bytes
    packed_facts: bytes
    version: int
    def __init__(self, entries: _Optional[_Iterable[_Union[EntryInfo, _Mapping]]] = ..., next: _Optional[bytes] = ..., version: _Optional[int] = ..., packed_entries: _Optional[bytes] = ..., packed_facts: _Optional[bytes] = ..., creators: _Optional[_Iterable[_Union[CreatorSpec, _Mapping]]] = ..., creator_numbers: _Optional[_Iterable[int]] = ...) -> None: ...

class ReadDirRequest(_message.Message):
    __slots__ = ["accepts_all_facts", "accepts_link_counts", "accepts_packed", "accepts_sources", "accepts_unconfirmed", "after", "directory", "limit", "mount", "version", "with_content"]
    ACCEPTS_ALL_FACTS_FIELD_NUMBER: _ClassVar[int]
    ACCEPTS_LINK_COUNTS_FIELD_NUMBER: _ClassVar[int]
    ACCEPTS_PACKED_FIELD_NUMBER: _ClassVar[int]
    ACCEPTS_SOURCES_FIELD_NUMBER: _ClassVar[int]
    ACCEPTS_UNCONFIRMED_FIELD_NUMBER: _ClassVar[int]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WITH_CONTENT_FIELD_NUMBER: _ClassVar[int]
    accepts_all_facts: bool
    accepts_link_counts: bool
    accepts_packed: bool
    accepts_sources: bool
    accepts_unconfirmed: bool
    after: bytes
    directory: int
    limit: int
    mount: str
    version: int
    with_content: bool
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., after: _Optional[bytes] = ..., limit: _Optional[int] = ..., version: _Optional[int] = ..., with_content: bool = ..., accepts_packed: bool = ..., accepts_all_facts: bool = ..., accepts_sources: bool = ..., accepts_unconfirmed: bool = ..., accepts_link_counts: bool = ...) -> None: ...

class ReadDirResponse(_message.Message):
    __slots__ = ["items", "next", "version"]
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    NEXT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    items: _containers.RepeatedCompositeFieldContainer[NameInfo]
    next: bytes
    version: int
    def __init__(self, items: _Optional[_Iterable[_Union[NameInfo, _Mapping]]] = ..., next: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class ReadPatchRequest(_message.Message):
    __slots__ = ["batch", "directory", "id", "mount"]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    batch: int
    directory: int
    id: int
    mount: str
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., id: _Optional[int] = ..., batch: _Optional[int] = ...) -> None: ...

class ReadPatchResponse(_message.Message):
    __slots__ = ["attempt", "batches", "commit_version", "edits"]
    ATTEMPT_FIELD_NUMBER: _ClassVar[int]
    BATCHES_FIELD_NUMBER: _ClassVar[int]
    COMMIT_VERSION_FIELD_NUMBER: _ClassVar[int]
    EDITS_FIELD_NUMBER: _ClassVar[int]
    attempt: int
    batches: int
    commit_version: int
    edits: _containers.RepeatedCompositeFieldContainer[PatchStep]
    def __init__(self, attempt: _Optional[int] = ..., batches: _Optional[int] = ..., commit_version: _Optional[int] = ..., edits: _Optional[_Iterable[_Union[PatchStep, _Mapping]]] = ...) -> None: ...

class RecordScanRequest(_message.Message):
    __slots__ = ["begin", "compare", "directory", "drop", "finish", "keep", "mount", "release", "settle_grants", "suspend_grants"]
    class Begin(_message.Message):
        __slots__ = ["address", "alias", "deletes", "dry_run", "exclusions", "instance", "kind", "mirrors", "replaces", "stands_alone", "top"]
        ADDRESS_FIELD_NUMBER: _ClassVar[int]
        ALIAS_FIELD_NUMBER: _ClassVar[int]
        DELETES_FIELD_NUMBER: _ClassVar[int]
        DRY_RUN_FIELD_NUMBER: _ClassVar[int]
        EXCLUSIONS_FIELD_NUMBER: _ClassVar[int]
        INSTANCE_FIELD_NUMBER: _ClassVar[int]
        KIND_FIELD_NUMBER: _ClassVar[int]
        MIRRORS_FIELD_NUMBER: _ClassVar[int]
        REPLACES_FIELD_NUMBER: _ClassVar[int]
        STANDS_ALONE_FIELD_NUMBER: _ClassVar[int]
        TOP_FIELD_NUMBER: _ClassVar[int]
        address: str
        alias: str
        deletes: bool
        dry_run: bool
        exclusions: RecordScanRequest.Exclusions
        instance: str
        kind: ImportInfo.Kind
        mirrors: bool
        replaces: bool
        stands_alone: bool
        top: FindIdentitiesRequest.Identity
        def __init__(self, address: _Optional[str] = ..., kind: _Optional[_Union[ImportInfo.Kind, str]] = ..., top: _Optional[_Union[FindIdentitiesRequest.Identity, _Mapping]] = ..., deletes: bool = ..., mirrors: bool = ..., dry_run: bool = ..., exclusions: _Optional[_Union[RecordScanRequest.Exclusions, _Mapping]] = ..., alias: _Optional[str] = ..., instance: _Optional[str] = ..., replaces: bool = ..., stands_alone: bool = ...) -> None: ...
    class Compare(_message.Message):
        __slots__ = ["directories"]
        class Directory(_message.Message):
            __slots__ = ["digest", "entries", "inode"]
            DIGEST_FIELD_NUMBER: _ClassVar[int]
            ENTRIES_FIELD_NUMBER: _ClassVar[int]
            INODE_FIELD_NUMBER: _ClassVar[int]
            digest: int
            entries: int
            inode: int
            def __init__(self, inode: _Optional[int] = ..., entries: _Optional[int] = ..., digest: _Optional[int] = ...) -> None: ...
        DIRECTORIES_FIELD_NUMBER: _ClassVar[int]
        directories: _containers.RepeatedCompositeFieldContainer[RecordScanRequest.Compare.Directory]
        def __init__(self, directories: _Optional[_Iterable[_Union[RecordScanRequest.Compare.Directory, _Mapping]]] = ...) -> None: ...
    class Exclusions(_message.Message):
        __slots__ = ["one_file_system", "rules"]
        class Rule(_message.Message):
            __slots__ = ["path", "pattern"]
            PATH_FIELD_NUMBER: _ClassVar[int]
            PATTERN_FIELD_NUMBER: _ClassVar[int]
            path: str
            pattern: str
            def __init__(self, path: _Optional[str] = ..., pattern: _Optional[str] = ...) -> None: ...
        ONE_FILE_SYSTEM_FIELD_NUMBER: _ClassVar[int]
        RULES_FIELD_NUMBER: _ClassVar[int]
        one_file_system: bool
        rules: _containers.RepeatedCompositeFieldContainer[RecordScanRequest.Exclusions.Rule]
        def __init__(self, rules: _Optional[_Iterable[_Union[RecordScanRequest.Exclusions.Rule, _Mapping]]] = ..., one_file_system: bool = ...) -> None: ...
    class Finish(_message.Message):
        __slots__ = ["coverage", "number"]
        COVERAGE_FIELD_NUMBER: _ClassVar[int]
        NUMBER_FIELD_NUMBER: _ClassVar[int]
        coverage: ImportInfo.Coverage
        number: int
        def __init__(self, number: _Optional[int] = ..., coverage: _Optional[_Union[ImportInfo.Coverage, _Mapping]] = ...) -> None: ...
    class Keep(_message.Message):
        __slots__ = ["departures", "imported", "only_grants"]
        class Departure(_message.Message):
            __slots__ = ["fate", "heir", "inode", "names", "not_before_ms", "path"]
            FATE_FIELD_NUMBER: _ClassVar[int]
            HEIR_FIELD_NUMBER: _ClassVar[int]
            INODE_FIELD_NUMBER: _ClassVar[int]
            NAMES_FIELD_NUMBER: _ClassVar[int]
            NOT_BEFORE_MS_FIELD_NUMBER: _ClassVar[int]
            PATH_FIELD_NUMBER: _ClassVar[int]
            fate: KeptAttributesInfo.Fate
            heir: int
            inode: int
            names: _containers.RepeatedScalarFieldContainer[bytes]
            not_before_ms: int
            path: bytes
            def __init__(self, path: _Optional[bytes] = ..., inode: _Optional[int] = ..., fate: _Optional[_Union[KeptAttributesInfo.Fate, str]] = ..., names: _Optional[_Iterable[bytes]] = ..., heir: _Optional[int] = ..., not_before_ms: _Optional[int] = ...) -> None: ...
        DEPARTURES_FIELD_NUMBER: _ClassVar[int]
        IMPORTED_FIELD_NUMBER: _ClassVar[int]
        ONLY_GRANTS_FIELD_NUMBER: _ClassVar[int]
        departures: _containers.RepeatedCompositeFieldContainer[RecordScanRequest.Keep.Departure]
        imported: _containers.RepeatedScalarFieldContainer[bytes]
        only_grants: bool
        def __init__(self, departures: _Optional[_Iterable[_Union[RecordScanRequest.Keep.Departure, _Mapping]]] = ..., imported: _Optional[_Iterable[bytes]] = ..., only_grants: bool = ...) -> None: ...
    class Release(_message.Message):
        __slots__ = ["decided", "settled"]
        DECIDED_FIELD_NUMBER: _ClassVar[int]
        SETTLED_FIELD_NUMBER: _ClassVar[int]
        decided: _containers.RepeatedCompositeFieldContainer[KeptAttributesInfo.Id]
        settled: _containers.RepeatedCompositeFieldContainer[KeptAttributesInfo.Id]
        def __init__(self, settled: _Optional[_Iterable[_Union[KeptAttributesInfo.Id, _Mapping]]] = ..., decided: _Optional[_Iterable[_Union[KeptAttributesInfo.Id, _Mapping]]] = ...) -> None: ...
    class SettleGrants(_message.Message):
        __slots__ = []
        def __init__(self) -> None: ...
    BEGIN_FIELD_NUMBER: _ClassVar[int]
    COMPARE_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    DROP_FIELD_NUMBER: _ClassVar[int]
    FINISH_FIELD_NUMBER: _ClassVar[int]
    KEEP_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RELEASE_FIELD_NUMBER: _ClassVar[int]
    SETTLE_GRANTS_FIELD_NUMBER: _ClassVar[int]
    SUSPEND_GRANTS_FIELD_NUMBER: _ClassVar[int]
    begin: RecordScanRequest.Begin
    compare: RecordScanRequest.Compare
    directory: int
    drop: int
    finish: RecordScanRequest.Finish
    keep: RecordScanRequest.Keep
    mount: str
    release: RecordScanRequest.Release
    settle_grants: RecordScanRequest.SettleGrants
    suspend_grants: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., begin: _Optional[_Union[RecordScanRequest.Begin, _Mapping]] = ..., finish: _Optional[_Union[RecordScanRequest.Finish, _Mapping]] = ..., keep: _Optional[_Union[RecordScanRequest.Keep, _Mapping]] = ..., release: _Optional[_Union[RecordScanRequest.Release, _Mapping]] = ..., suspend_grants: _Optional[int] = ..., settle_grants: _Optional[_Union[RecordScanRequest.SettleGrants, _Mapping]] = ..., drop: _Optional[int] = ..., compare: _Optional[_Union[RecordScanRequest.Compare, _Mapping]] = ...) -> None: ...

class RecordScanResponse(_message.Message):
    __slots__ = ["awaited", "kept", "resumed", "sources", "suspended", "unchanged"]
    class Awaited(_message.Message):
        __slots__ = ["identity", "reused_entry"]
        IDENTITY_FIELD_NUMBER: _ClassVar[int]
        REUSED_ENTRY_FIELD_NUMBER: _ClassVar[int]
        identity: FindIdentitiesRequest.Identity
        reused_entry: int
        def __init__(self, identity: _Optional[_Union[FindIdentitiesRequest.Identity, _Mapping]] = ..., reused_entry: _Optional[int] = ...) -> None: ...
    class Enclosing(_message.Message):
        __slots__ = ["directory", "exclusions", "path"]
        DIRECTORY_FIELD_NUMBER: _ClassVar[int]
        EXCLUSIONS_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        directory: int
        exclusions: RecordScanRequest.Exclusions
        path: str
        def __init__(self, directory: _Optional[int] = ..., path: _Optional[str] = ..., exclusions: _Optional[_Union[RecordScanRequest.Exclusions, _Mapping]] = ...) -> None: ...
    class Sources(_message.Message):
        __slots__ = ["enclosing", "has_accumulated", "has_new_exclusions", "is_merged", "joint", "last", "own", "separate"]
        ENCLOSING_FIELD_NUMBER: _ClassVar[int]
        HAS_ACCUMULATED_FIELD_NUMBER: _ClassVar[int]
        HAS_NEW_EXCLUSIONS_FIELD_NUMBER: _ClassVar[int]
        IS_MERGED_FIELD_NUMBER: _ClassVar[int]
        JOINT_FIELD_NUMBER: _ClassVar[int]
        LAST_FIELD_NUMBER: _ClassVar[int]
        OWN_FIELD_NUMBER: _ClassVar[int]
        SEPARATE_FIELD_NUMBER: _ClassVar[int]
        enclosing: RecordScanResponse.Enclosing
        has_accumulated: bool
        has_new_exclusions: bool
        is_merged: bool
        joint: _containers.RepeatedScalarFieldContainer[int]
        last: int
        own: int
        separate: _containers.RepeatedScalarFieldContainer[int]
        def __init__(self, own: _Optional[int] = ..., last: _Optional[int] = ..., separate: _Optional[_Iterable[int]] = ..., joint: _Optional[_Iterable[int]] = ..., enclosing: _Optional[_Union[RecordScanResponse.Enclosing, _Mapping]] = ..., has_accumulated: bool = ..., has_new_exclusions: bool = ..., is_merged: bool = ...) -> None: ...
    AWAITED_FIELD_NUMBER: _ClassVar[int]
    KEPT_FIELD_NUMBER: _ClassVar[int]
    RESUMED_FIELD_NUMBER: _ClassVar[int]
    SOURCES_FIELD_NUMBER: _ClassVar[int]
    SUSPENDED_FIELD_NUMBER: _ClassVar[int]
    UNCHANGED_FIELD_NUMBER: _ClassVar[int]
    awaited: _containers.RepeatedCompositeFieldContainer[RecordScanResponse.Awaited]
    kept: _containers.RepeatedCompositeFieldContainer[KeptAttributesInfo.Id]
    resumed: _containers.RepeatedScalarFieldContainer[str]
    sources: RecordScanResponse.Sources
    suspended: _containers.RepeatedScalarFieldContainer[str]
    unchanged: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, sources: _Optional[_Union[RecordScanResponse.Sources, _Mapping]] = ..., awaited: _Optional[_Iterable[_Union[RecordScanResponse.Awaited, _Mapping]]] = ..., kept: _Optional[_Iterable[_Union[KeptAttributesInfo.Id, _Mapping]]] = ..., suspended: _Optional[_Iterable[str]] = ..., resumed: _Optional[_Iterable[str]] = ..., unchanged: _Optional[_Iterable[int]] = ...) -> None: ...

class RegisterMountRequest(_message.Message):
    __slots__ = ["name"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    name: str
    def __init__(self, name: _Optional[str] = ...) -> None: ...

class ReleaseChangesRequest(_message.Message):
    __slots__ = ["consumer", "effect", "error", "ids", "mount", "reader"]
    class Effect(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    CONSUMER_FIELD_NUMBER: _ClassVar[int]
    EFFECT_COUNT: ReleaseChangesRequest.Effect
    EFFECT_FIELD_NUMBER: _ClassVar[int]
    EFFECT_REPORT: ReleaseChangesRequest.Effect
    EFFECT_SET_ASIDE: ReleaseChangesRequest.Effect
    ERROR_FIELD_NUMBER: _ClassVar[int]
    IDS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    consumer: str
    effect: ReleaseChangesRequest.Effect
    error: str
    ids: _containers.RepeatedScalarFieldContainer[int]
    mount: str
    reader: str
    def __init__(self, mount: _Optional[str] = ..., consumer: _Optional[str] = ..., ids: _Optional[_Iterable[int]] = ..., reader: _Optional[str] = ..., error: _Optional[str] = ..., effect: _Optional[_Union[ReleaseChangesRequest.Effect, str]] = ...) -> None: ...

class RemoveDirRequest(_message.Message):
    __slots__ = ["mount", "name", "parent", "request_id"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: bytes
    parent: int
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class RemoveSubtreeRequest(_message.Message):
    __slots__ = ["mount", "name", "parent", "request_id"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: bytes
    parent: int
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class RemoveXattrRequest(_message.Message):
    __slots__ = ["inode", "mount", "name", "request_id"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mount: str
    name: bytes
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class RenameRequest(_message.Message):
    __slots__ = ["from_name", "from_parent", "mode", "mount", "request_id", "to_mount", "to_name", "to_parent"]
    FROM_NAME_FIELD_NUMBER: _ClassVar[int]
    FROM_PARENT_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TO_MOUNT_FIELD_NUMBER: _ClassVar[int]
    TO_NAME_FIELD_NUMBER: _ClassVar[int]
    TO_PARENT_FIELD_NUMBER: _ClassVar[int]
    from_name: bytes
    from_parent: int
    mode: RenameMode
    mount: str
    request_id: RequestId
    to_mount: str
    to_name: bytes
    to_parent: int
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., from_parent: _Optional[int] = ..., from_name: _Optional[bytes] = ..., to_mount: _Optional[str] = ..., to_parent: _Optional[int] = ..., to_name: _Optional[bytes] = ..., mode: _Optional[_Union[RenameMode, str]] = ...) -> None: ...

class RenewDirectoryLeasesRequest(_message.Message):
    __slots__ = ["action", "holder", "mount", "released", "wait_ms"]
    class Action(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    ACTION_END: RenewDirectoryLeasesRequest.Action
    ACTION_EXTEND: RenewDirectoryLeasesRequest.Action
    ACTION_FIELD_NUMBER: _ClassVar[int]
    ACTION_POLL: RenewDirectoryLeasesRequest.Action
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RELEASED_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    action: RenewDirectoryLeasesRequest.Action
    holder: int
    mount: str
    released: _containers.RepeatedCompositeFieldContainer[DirectoryLeaseId]
    wait_ms: int
    def __init__(self, mount: _Optional[str] = ..., holder: _Optional[int] = ..., action: _Optional[_Union[RenewDirectoryLeasesRequest.Action, str]] = ..., released: _Optional[_Iterable[_Union[DirectoryLeaseId, _Mapping]]] = ..., wait_ms: _Optional[int] = ...) -> None: ...

class RenewDirectoryLeasesResponse(_message.Message):
    __slots__ = ["holder", "recalled", "valid_ns"]
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    RECALLED_FIELD_NUMBER: _ClassVar[int]
    VALID_NS_FIELD_NUMBER: _ClassVar[int]
    holder: int
    recalled: _containers.RepeatedCompositeFieldContainer[DirectoryLeaseId]
    valid_ns: int
    def __init__(self, holder: _Optional[int] = ..., valid_ns: _Optional[int] = ..., recalled: _Optional[_Iterable[_Union[DirectoryLeaseId, _Mapping]]] = ...) -> None: ...

class RenewSessionRequest(_message.Message):
    __slots__ = ["mount", "session"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    mount: str
    session: int
    def __init__(self, mount: _Optional[str] = ..., session: _Optional[int] = ...) -> None: ...

class RenewUploadsRequest(_message.Message):
    __slots__ = ["blobs", "lease_ms", "mount"]
    BLOBS_FIELD_NUMBER: _ClassVar[int]
    LEASE_MS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    blobs: _containers.RepeatedScalarFieldContainer[bytes]
    lease_ms: int
    mount: str
    def __init__(self, mount: _Optional[str] = ..., blobs: _Optional[_Iterable[bytes]] = ..., lease_ms: _Optional[int] = ...) -> None: ...

class RequestId(_message.Message):
    __slots__ = ["high", "low"]
    HIGH_FIELD_NUMBER: _ClassVar[int]
    LOW_FIELD_NUMBER: _ClassVar[int]
    high: int
    low: int
    def __init__(self, high: _Optional[int] = ..., low: _Optional[int] = ...) -> None: ...

class RequireRequest(_message.Message):
    __slots__ = ["condition", "mount"]
    CONDITION_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    condition: EntryCondition
    mount: str
    def __init__(self, mount: _Optional[str] = ..., condition: _Optional[_Union[EntryCondition, _Mapping]] = ...) -> None: ...

class ResolveVersionRequest(_message.Message):
    __slots__ = ["mount", "name", "path", "resolve_path"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    RESOLVE_PATH_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: str
    path: PathSpec
    resolve_path: bool
    def __init__(self, mount: _Optional[str] = ..., name: _Optional[str] = ..., path: _Optional[_Union[PathSpec, _Mapping]] = ..., resolve_path: bool = ...) -> None: ...

class ResolveVersionResponse(_message.Message):
    __slots__ = ["children", "path", "snapshot", "version"]
    CHILDREN_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    children: _containers.RepeatedScalarFieldContainer[bytes]
    path: bytes
    snapshot: SnapshotDetails
    version: int
    def __init__(self, version: _Optional[int] = ..., snapshot: _Optional[_Union[SnapshotDetails, _Mapping]] = ..., path: _Optional[bytes] = ..., children: _Optional[_Iterable[bytes]] = ...) -> None: ...

class RestoreMountRequest(_message.Message):
    __slots__ = ["begin", "check", "describe", "finish", "grant", "index", "mount", "reserve_table_ids", "schedule", "view"]
    class AddGrant(_message.Message):
        __slots__ = ["directory", "grantee", "write"]
        DIRECTORY_FIELD_NUMBER: _ClassVar[int]
        GRANTEE_FIELD_NUMBER: _ClassVar[int]
        WRITE_FIELD_NUMBER: _ClassVar[int]
        directory: int
        grantee: str
        write: bool
        def __init__(self, directory: _Optional[int] = ..., grantee: _Optional[str] = ..., write: bool = ...) -> None: ...
    class AddIndex(_message.Message):
        __slots__ = ["keys", "name", "table"]
        KEYS_FIELD_NUMBER: _ClassVar[int]
        NAME_FIELD_NUMBER: _ClassVar[int]
        TABLE_FIELD_NUMBER: _ClassVar[int]
        keys: _containers.RepeatedCompositeFieldContainer[RestoreMountRequest.IndexKey]
        name: str
        table: str
        def __init__(self, name: _Optional[str] = ..., table: _Optional[str] = ..., keys: _Optional[_Iterable[_Union[RestoreMountRequest.IndexKey, _Mapping]]] = ...) -> None: ...
    class AddSchedule(_message.Message):
        __slots__ = ["daily", "directory", "hourly", "owner", "weekly"]
        DAILY_FIELD_NUMBER: _ClassVar[int]
        DIRECTORY_FIELD_NUMBER: _ClassVar[int]
        HOURLY_FIELD_NUMBER: _ClassVar[int]
        OWNER_FIELD_NUMBER: _ClassVar[int]
        WEEKLY_FIELD_NUMBER: _ClassVar[int]
        daily: int
        directory: int
        hourly: int
        owner: str
        weekly: int
        def __init__(self, directory: _Optional[int] = ..., hourly: _Optional[int] = ..., daily: _Optional[int] = ..., weekly: _Optional[int] = ..., owner: _Optional[str] = ...) -> None: ...
    class AddView(_message.Message):
        __slots__ = ["columns", "name", "owner", "query", "readers"]
        COLUMNS_FIELD_NUMBER: _ClassVar[int]
        NAME_FIELD_NUMBER: _ClassVar[int]
        OWNER_FIELD_NUMBER: _ClassVar[int]
        QUERY_FIELD_NUMBER: _ClassVar[int]
        READERS_FIELD_NUMBER: _ClassVar[int]
        columns: _containers.RepeatedCompositeFieldContainer[RestoreMountRequest.ViewColumn]
        name: str
        owner: str
        query: str
        readers: _containers.RepeatedScalarFieldContainer[str]
        def __init__(self, name: _Optional[str] = ..., query: _Optional[str] = ..., columns: _Optional[_Iterable[_Union[RestoreMountRequest.ViewColumn, _Mapping]]] = ..., owner: _Optional[str] = ..., readers: _Optional[_Iterable[str]] = ...) -> None: ...
    class Begin(_message.Message):
        __slots__ = ["fence", "file_end", "input"]
        FENCE_FIELD_NUMBER: _ClassVar[int]
        FILE_END_FIELD_NUMBER: _ClassVar[int]
        INPUT_FIELD_NUMBER: _ClassVar[int]
        fence: bytes
        file_end: int
        input: str
        def __init__(self, input: _Optional[str] = ..., fence: _Optional[bytes] = ..., file_end: _Optional[int] = ...) -> None: ...
    class Check(_message.Message):
        __slots__ = ["bytes", "input", "names", "tables"]
        BYTES_FIELD_NUMBER: _ClassVar[int]
        INPUT_FIELD_NUMBER: _ClassVar[int]
        NAMES_FIELD_NUMBER: _ClassVar[int]
        TABLES_FIELD_NUMBER: _ClassVar[int]
        bytes: int
        input: str
        names: _containers.RepeatedScalarFieldContainer[str]
        tables: int
        def __init__(self, input: _Optional[str] = ..., names: _Optional[_Iterable[str]] = ..., tables: _Optional[int] = ..., bytes: _Optional[int] = ...) -> None: ...
    class IndexKey(_message.Message):
        __slots__ = ["column", "descending"]
        COLUMN_FIELD_NUMBER: _ClassVar[int]
        DESCENDING_FIELD_NUMBER: _ClassVar[int]
        column: str
        descending: bool
        def __init__(self, column: _Optional[str] = ..., descending: bool = ...) -> None: ...
    class ViewColumn(_message.Message):
        __slots__ = ["name", "type"]
        NAME_FIELD_NUMBER: _ClassVar[int]
        TYPE_FIELD_NUMBER: _ClassVar[int]
        name: str
        type: str
        def __init__(self, name: _Optional[str] = ..., type: _Optional[str] = ...) -> None: ...
    BEGIN_FIELD_NUMBER: _ClassVar[int]
    CHECK_FIELD_NUMBER: _ClassVar[int]
    DESCRIBE_FIELD_NUMBER: _ClassVar[int]
    FINISH_FIELD_NUMBER: _ClassVar[int]
    GRANT_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RESERVE_TABLE_IDS_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    VIEW_FIELD_NUMBER: _ClassVar[int]
    begin: RestoreMountRequest.Begin
    check: RestoreMountRequest.Check
    describe: str
    finish: bool
    grant: RestoreMountRequest.AddGrant
    index: RestoreMountRequest.AddIndex
    mount: str
    reserve_table_ids: int
    schedule: RestoreMountRequest.AddSchedule
    view: RestoreMountRequest.AddView
    def __init__(self, mount: _Optional[str] = ..., check: _Optional[_Union[RestoreMountRequest.Check, _Mapping]] = ..., begin: _Optional[_Union[RestoreMountRequest.Begin, _Mapping]] = ..., reserve_table_ids: _Optional[int] = ..., view: _Optional[_Union[RestoreMountRequest.AddView, _Mapping]] = ..., index: _Optional[_Union[RestoreMountRequest.AddIndex, _Mapping]] = ..., schedule: _Optional[_Union[RestoreMountRequest.AddSchedule, _Mapping]] = ..., grant: _Optional[_Union[RestoreMountRequest.AddGrant, _Mapping]] = ..., finish: bool = ..., describe: _Optional[str] = ...) -> None: ...

class RestoreMountResponse(_message.Message):
    __slots__ = ["names", "number"]
    NAMES_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    names: _containers.RepeatedScalarFieldContainer[str]
    number: int
    def __init__(self, number: _Optional[int] = ..., names: _Optional[_Iterable[str]] = ...) -> None: ...

class RestoreSubtreeRequest(_message.Message):
    __slots__ = ["atomic", "directory", "from_itself", "missing_files", "mount", "name", "origin", "source_inode", "version"]
    ATOMIC_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    FROM_ITSELF_FIELD_NUMBER: _ClassVar[int]
    MISSING_FILES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    ORIGIN_FIELD_NUMBER: _ClassVar[int]
    SOURCE_INODE_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    atomic: bool
    directory: int
    from_itself: bool
    missing_files: MissingFiles
    mount: str
    name: bytes
    origin: int
    source_inode: int
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., version: _Optional[int] = ..., missing_files: _Optional[_Union[MissingFiles, str]] = ..., from_itself: bool = ..., source_inode: _Optional[int] = ..., name: _Optional[bytes] = ..., atomic: bool = ..., origin: _Optional[int] = ...) -> None: ...

class RestoreSubtreeResponse(_message.Message):
    __slots__ = ["changes", "commit_version", "done", "missing", "not_restored"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    COMMIT_VERSION_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    MISSING_FIELD_NUMBER: _ClassVar[int]
    NOT_RESTORED_FIELD_NUMBER: _ClassVar[int]
    changes: int
    commit_version: int
    done: bool
    missing: int
    not_restored: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, changes: _Optional[int] = ..., done: bool = ..., missing: _Optional[int] = ..., commit_version: _Optional[int] = ..., not_restored: _Optional[_Iterable[str]] = ...) -> None: ...

class RestoreTablesRequest(_message.Message):
    __slots__ = ["begin", "entries", "finish", "mount", "publish"]
    class Begin(_message.Message):
        __slots__ = ["end_id"]
        END_ID_FIELD_NUMBER: _ClassVar[int]
        end_id: int
        def __init__(self, end_id: _Optional[int] = ...) -> None: ...
    class Entries(_message.Message):
        __slots__ = ["entries", "space"]
        ENTRIES_FIELD_NUMBER: _ClassVar[int]
        SPACE_FIELD_NUMBER: _ClassVar[int]
        entries: _containers.RepeatedCompositeFieldContainer[RestoreTablesRequest.KeyValue]
        space: int
        def __init__(self, space: _Optional[int] = ..., entries: _Optional[_Iterable[_Union[RestoreTablesRequest.KeyValue, _Mapping]]] = ...) -> None: ...
    class Finish(_message.Message):
        __slots__ = ["creators", "limit_bytes"]
        CREATORS_FIELD_NUMBER: _ClassVar[int]
        LIMIT_BYTES_FIELD_NUMBER: _ClassVar[int]
        creators: _containers.RepeatedScalarFieldContainer[str]
        limit_bytes: int
        def __init__(self, limit_bytes: _Optional[int] = ..., creators: _Optional[_Iterable[str]] = ...) -> None: ...
    class KeyValue(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: bytes
        value: bytes
        def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ...) -> None: ...
    class Publish(_message.Message):
        __slots__ = ["definition", "definition_version", "grants", "id", "name", "other_names", "owner", "rows", "sequence_values", "sequences", "space_bytes", "spaces"]
        DEFINITION_FIELD_NUMBER: _ClassVar[int]
        DEFINITION_VERSION_FIELD_NUMBER: _ClassVar[int]
        GRANTS_FIELD_NUMBER: _ClassVar[int]
        ID_FIELD_NUMBER: _ClassVar[int]
        NAME_FIELD_NUMBER: _ClassVar[int]
        OTHER_NAMES_FIELD_NUMBER: _ClassVar[int]
        OWNER_FIELD_NUMBER: _ClassVar[int]
        ROWS_FIELD_NUMBER: _ClassVar[int]
        SEQUENCES_FIELD_NUMBER: _ClassVar[int]
        SEQUENCE_VALUES_FIELD_NUMBER: _ClassVar[int]
        SPACES_FIELD_NUMBER: _ClassVar[int]
        SPACE_BYTES_FIELD_NUMBER: _ClassVar[int]
        definition: bytes
        definition_version: int
        grants: _containers.RepeatedCompositeFieldContainer[RestoreTablesRequest.TableGrant]
        id: int
        name: str
        other_names: _containers.RepeatedScalarFieldContainer[str]
        owner: str
        rows: int
        sequence_values: _containers.RepeatedScalarFieldContainer[int]
        sequences: _containers.RepeatedScalarFieldContainer[int]
        space_bytes: _containers.RepeatedScalarFieldContainer[int]
        spaces: _containers.RepeatedScalarFieldContainer[int]
        def __init__(self, id: _Optional[int] = ..., name: _Optional[str] = ..., definition_version: _Optional[int] = ..., definition: _Optional[bytes] = ..., other_names: _Optional[_Iterable[str]] = ..., spaces: _Optional[_Iterable[int]] = ..., space_bytes: _Optional[_Iterable[int]] = ..., rows: _Optional[int] = ..., sequences: _Optional[_Iterable[int]] = ..., sequence_values: _Optional[_Iterable[int]] = ..., owner: _Optional[str] = ..., grants: _Optional[_Iterable[_Union[RestoreTablesRequest.TableGrant, _Mapping]]] = ...) -> None: ...
    class TableGrant(_message.Message):
        __slots__ = ["grantee", "privileges"]
        GRANTEE_FIELD_NUMBER: _ClassVar[int]
        PRIVILEGES_FIELD_NUMBER: _ClassVar[int]
        grantee: str
        privileges: int
        def __init__(self, grantee: _Optional[str] = ..., privileges: _Optional[int] = ...) -> None: ...
    BEGIN_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    FINISH_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PUBLISH_FIELD_NUMBER: _ClassVar[int]
    begin: RestoreTablesRequest.Begin
    entries: RestoreTablesRequest.Entries
    finish: RestoreTablesRequest.Finish
    mount: str
    publish: RestoreTablesRequest.Publish
    def __init__(self, mount: _Optional[str] = ..., begin: _Optional[_Union[RestoreTablesRequest.Begin, _Mapping]] = ..., entries: _Optional[_Union[RestoreTablesRequest.Entries, _Mapping]] = ..., publish: _Optional[_Union[RestoreTablesRequest.Publish, _Mapping]] = ..., finish: _Optional[_Union[RestoreTablesRequest.Finish, _Mapping]] = ...) -> None: ...

class RestoreTablesResponse(_message.Message):
    __slots__ = ["unknown_users"]
    UNKNOWN_USERS_FIELD_NUMBER: _ClassVar[int]
    unknown_users: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, unknown_users: _Optional[_Iterable[str]] = ...) -> None: ...

class RetainedBytesInfo(_message.Message):
    __slots__ = ["bytes", "cause", "lower_bound", "until_ms"]
    class Cause(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    BYTES_FIELD_NUMBER: _ClassVar[int]
    CAUSE_BACKUPS: RetainedBytesInfo.Cause
    CAUSE_FIELD_NUMBER: _ClassVar[int]
    CAUSE_HISTORY: RetainedBytesInfo.Cause
    CAUSE_SNAPSHOTS: RetainedBytesInfo.Cause
    CAUSE_TRASH: RetainedBytesInfo.Cause
    CAUSE_UNSPECIFIED: RetainedBytesInfo.Cause
    LOWER_BOUND_FIELD_NUMBER: _ClassVar[int]
    UNTIL_MS_FIELD_NUMBER: _ClassVar[int]
    bytes: int
    cause: RetainedBytesInfo.Cause
    lower_bound: bool
    until_ms: int
    def __init__(self, cause: _Optional[_Union[RetainedBytesInfo.Cause, str]] = ..., bytes: _Optional[int] = ..., until_ms: _Optional[int] = ..., lower_bound: bool = ...) -> None: ...

class RetireMountRequest(_message.Message):
    __slots__ = ["name"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    name: str
    def __init__(self, name: _Optional[str] = ...) -> None: ...

class RetireSnapshotSubtreeRequest(_message.Message):
    __slots__ = ["force", "mount", "read_version", "root_inode"]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    force: bool
    mount: str
    read_version: int
    root_inode: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., read_version: _Optional[int] = ..., force: bool = ...) -> None: ...

class RollbackRequest(_message.Message):
    __slots__ = ["directory", "inode", "mount", "name", "path", "version"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    directory: int
    inode: int
    mount: str
    name: bytes
    path: bytes
    version: int
    def __init__(self, mount: _Optional[str] = ..., version: _Optional[int] = ..., path: _Optional[bytes] = ..., inode: _Optional[int] = ..., directory: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class RollbackResponse(_message.Message):
    __slots__ = ["changes", "commit_version", "done", "not_restored"]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    COMMIT_VERSION_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    NOT_RESTORED_FIELD_NUMBER: _ClassVar[int]
    changes: int
    commit_version: int
    done: bool
    not_restored: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, changes: _Optional[int] = ..., done: bool = ..., commit_version: _Optional[int] = ..., not_restored: _Optional[_Iterable[str]] = ...) -> None: ...

class SessionInfo(_message.Message):
    __slots__ = ["client", "created_at_ms", "mount", "restore_id", "session", "ttl_ms"]
    CLIENT_FIELD_NUMBER: _ClassVar[int]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RESTORE_ID_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    client: str
    created_at_ms: int
    mount: str
    restore_id: int
    session: int
    ttl_ms: int
    def __init__(self, mount: _Optional[str] = ..., session: _Optional[int] = ..., client: _Optional[str] = ..., created_at_ms: _Optional[int] = ..., ttl_ms: _Optional[int] = ..., restore_id: _Optional[int] = ...) -> None: ...

class SetAttrRequest(_message.Message):
    __slots__ = ["atime_now", "atime_ns", "ctime_ns", "facts", "gid", "inode", "mode", "mount", "mtime_now", "mtime_ns", "refresh", "request_id", "size", "size_at_least", "uid"]
    ATIME_NOW_FIELD_NUMBER: _ClassVar[int]
    ATIME_NS_FIELD_NUMBER: _ClassVar[int]
    CTIME_NS_FIELD_NUMBER: _ClassVar[int]
    FACTS_FIELD_NUMBER: _ClassVar[int]
    GID_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    MTIME_NOW_FIELD_NUMBER: _ClassVar[int]
    MTIME_NS_FIELD_NUMBER: _ClassVar[int]
    REFRESH_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    SIZE_AT_LEAST_FIELD_NUMBER: _ClassVar[int]
    SIZE_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    atime_now: bool
    atime_ns: int
    ctime_ns: int
    facts: SourceFactsInfo
    gid: int
    inode: int
    mode: int
    mount: str
    mtime_now: bool
    mtime_ns: int
    refresh: bool
    request_id: RequestId
    size: int
    size_at_least: bool
    uid: int
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., mode: _Optional[int] = ..., uid: _Optional[int] = ..., gid: _Optional[int] = ..., size: _Optional[int] = ..., atime_ns: _Optional[int] = ..., mtime_ns: _Optional[int] = ..., ctime_ns: _Optional[int] = ..., size_at_least: bool = ..., atime_now: bool = ..., mtime_now: bool = ..., facts: _Optional[_Union[SourceFactsInfo, _Mapping]] = ..., refresh: bool = ...) -> None: ...

class SetBlobOwnershipRequest(_message.Message):
    __slots__ = ["confirm", "mount", "share_with"]
    CONFIRM_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SHARE_WITH_FIELD_NUMBER: _ClassVar[int]
    confirm: bool
    mount: str
    share_with: str
    def __init__(self, mount: _Optional[str] = ..., confirm: bool = ..., share_with: _Optional[str] = ...) -> None: ...

class SetJournalRequest(_message.Message):
    __slots__ = ["max_bytes", "mount", "retention_ms"]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    RETENTION_MS_FIELD_NUMBER: _ClassVar[int]
    max_bytes: int
    mount: str
    retention_ms: int
    def __init__(self, mount: _Optional[str] = ..., retention_ms: _Optional[int] = ..., max_bytes: _Optional[int] = ...) -> None: ...

class SetLockRequest(_message.Message):
    __slots__ = ["lock", "mount", "wait_ms"]
    LOCK_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    lock: LockInfo
    mount: str
    wait_ms: int
    def __init__(self, mount: _Optional[str] = ..., lock: _Optional[_Union[LockInfo, _Mapping]] = ..., wait_ms: _Optional[int] = ...) -> None: ...

class SetLockResponse(_message.Message):
    __slots__ = ["lock", "outcome"]
    class Outcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    LOCK_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_DEADLOCK: SetLockResponse.Outcome
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_GRANTED: SetLockResponse.Outcome
    OUTCOME_HELD: SetLockResponse.Outcome
    OUTCOME_UNSPECIFIED: SetLockResponse.Outcome
    lock: LockInfo
    outcome: SetLockResponse.Outcome
    def __init__(self, outcome: _Optional[_Union[SetLockResponse.Outcome, str]] = ..., lock: _Optional[_Union[LockInfo, _Mapping]] = ...) -> None: ...

class SetMountOptionRequest(_message.Message):
    __slots__ = ["enabled", "mount", "option"]
    ENABLED_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    OPTION_FIELD_NUMBER: _ClassVar[int]
    enabled: bool
    mount: str
    option: MountInfo.Option
    def __init__(self, mount: _Optional[str] = ..., option: _Optional[_Union[MountInfo.Option, str]] = ..., enabled: bool = ...) -> None: ...

class SetMountStorageRequest(_message.Message):
    __slots__ = ["mount", "storage"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    STORAGE_FIELD_NUMBER: _ClassVar[int]
    mount: str
    storage: MountStorage
    def __init__(self, mount: _Optional[str] = ..., storage: _Optional[_Union[MountStorage, _Mapping]] = ...) -> None: ...

class SetQuotaRequest(_message.Message):
    __slots__ = ["limit_bytes", "limit_inodes", "mount", "scope"]
    LIMIT_BYTES_FIELD_NUMBER: _ClassVar[int]
    LIMIT_INODES_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    limit_bytes: int
    limit_inodes: int
    mount: str
    scope: int
    def __init__(self, mount: _Optional[str] = ..., scope: _Optional[int] = ..., limit_bytes: _Optional[int] = ..., limit_inodes: _Optional[int] = ...) -> None: ...

class SetSnapshotScheduleRequest(_message.Message):
    __slots__ = ["daily", "hourly", "mount", "root_inode", "weekly"]
    DAILY_FIELD_NUMBER: _ClassVar[int]
    HOURLY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    WEEKLY_FIELD_NUMBER: _ClassVar[int]
    daily: int
    hourly: int
    mount: str
    root_inode: int
    weekly: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., hourly: _Optional[int] = ..., daily: _Optional[int] = ..., weekly: _Optional[int] = ...) -> None: ...

class SetXattrRequest(_message.Message):
    __slots__ = ["inode", "mode", "mount", "name", "request_id", "value"]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    inode: int
    mode: XattrMode
    mount: str
    name: bytes
    request_id: RequestId
    value: bytes
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., name: _Optional[bytes] = ..., value: _Optional[bytes] = ..., mode: _Optional[_Union[XattrMode, str]] = ...) -> None: ...

class SnapshotDetails(_message.Message):
    __slots__ = ["author", "created_at_ms", "exact", "expires_at_ms", "fixed", "label", "lineage", "message", "mount", "path", "read_version", "root_inode", "shown_at"]
    AUTHOR_FIELD_NUMBER: _ClassVar[int]
    CREATED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    EXACT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    FIXED_FIELD_NUMBER: _ClassVar[int]
    LABEL_FIELD_NUMBER: _ClassVar[int]
    LINEAGE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    SHOWN_AT_FIELD_NUMBER: _ClassVar[int]
    author: str
    created_at_ms: int
    exact: bool
    expires_at_ms: int
    fixed: bool
    label: str
    lineage: VersionLineage
    message: str
    mount: str
    path: bytes
    read_version: int
    root_inode: int
    shown_at: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., read_version: _Optional[int] = ..., label: _Optional[str] = ..., created_at_ms: _Optional[int] = ..., expires_at_ms: _Optional[int] = ..., exact: bool = ..., fixed: bool = ..., path: _Optional[bytes] = ..., message: _Optional[str] = ..., author: _Optional[str] = ..., lineage: _Optional[_Union[VersionLineage, _Mapping]] = ..., shown_at: _Optional[int] = ...) -> None: ...

class SnapshotDiffRequest(_message.Message):
    __slots__ = ["directory", "from_version", "mount", "to_version"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    FROM_VERSION_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    TO_VERSION_FIELD_NUMBER: _ClassVar[int]
    directory: int
    from_version: int
    mount: str
    to_version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., from_version: _Optional[int] = ..., to_version: _Optional[int] = ...) -> None: ...

class SnapshotDiffResponse(_message.Message):
    __slots__ = ["differences"]
    DIFFERENCES_FIELD_NUMBER: _ClassVar[int]
    differences: _containers.RepeatedCompositeFieldContainer[SnapshotDifference]
    def __init__(self, differences: _Optional[_Iterable[_Union[SnapshotDifference, _Mapping]]] = ...) -> None: ...

class SnapshotDifference(_message.Message):
    __slots__ = ["after", "before", "changes", "inode", "kind", "path_after", "path_before"]
    class Change(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    class Kind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = []
    AFTER_FIELD_NUMBER: _ClassVar[int]
    BEFORE_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    CHANGE_CONTENT: SnapshotDifference.Change
    CHANGE_GID: SnapshotDifference.Change
    CHANGE_MODE: SnapshotDifference.Change
    CHANGE_MTIME: SnapshotDifference.Change
    CHANGE_SIZE: SnapshotDifference.Change
    CHANGE_UID: SnapshotDifference.Change
    CHANGE_UNSPECIFIED: SnapshotDifference.Change
    CHANGE_XATTRS: SnapshotDifference.Change
    INODE_FIELD_NUMBER: _ClassVar[int]
    KIND_CHANGED: SnapshotDifference.Kind
    KIND_CREATED: SnapshotDifference.Kind
    KIND_FIELD_NUMBER: _ClassVar[int]
    KIND_LINKED: SnapshotDifference.Kind
    KIND_REMOVED: SnapshotDifference.Kind
    KIND_RENAMED: SnapshotDifference.Kind
    KIND_UNSPECIFIED: SnapshotDifference.Kind
    PATH_AFTER_FIELD_NUMBER: _ClassVar[int]
    PATH_BEFORE_FIELD_NUMBER: _ClassVar[int]
    after: InodeInfo
    before: InodeInfo
    changes: _containers.RepeatedScalarFieldContainer[SnapshotDifference.Change]
    inode: int
    kind: SnapshotDifference.Kind
    path_after: bytes
    path_before: bytes
    def __init__(self, kind: _Optional[_Union[SnapshotDifference.Kind, str]] = ..., inode: _Optional[int] = ..., path_before: _Optional[bytes] = ..., path_after: _Optional[bytes] = ..., before: _Optional[_Union[InodeInfo, _Mapping]] = ..., after: _Optional[_Union[InodeInfo, _Mapping]] = ..., changes: _Optional[_Iterable[_Union[SnapshotDifference.Change, str]]] = ...) -> None: ...

class SnapshotScheduleInfo(_message.Message):
    __slots__ = ["daily", "hourly", "last_taken_at_ms", "mount", "problem", "retiring", "root_inode", "weekly"]
    DAILY_FIELD_NUMBER: _ClassVar[int]
    HOURLY_FIELD_NUMBER: _ClassVar[int]
    LAST_TAKEN_AT_MS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    RETIRING_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    WEEKLY_FIELD_NUMBER: _ClassVar[int]
    daily: int
    hourly: int
    last_taken_at_ms: int
    mount: str
    problem: str
    retiring: int
    root_inode: int
    weekly: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., hourly: _Optional[int] = ..., daily: _Optional[int] = ..., weekly: _Optional[int] = ..., last_taken_at_ms: _Optional[int] = ..., problem: _Optional[str] = ..., retiring: _Optional[int] = ...) -> None: ...

class SnapshotSettings(_message.Message):
    __slots__ = ["keep_history"]
    KEEP_HISTORY_FIELD_NUMBER: _ClassVar[int]
    keep_history: bool
    def __init__(self, keep_history: bool = ...) -> None: ...

class SnapshotSpace(_message.Message):
    __slots__ = ["held_bytes", "read_version", "root_inode"]
    HELD_BYTES_FIELD_NUMBER: _ClassVar[int]
    READ_VERSION_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    held_bytes: int
    read_version: int
    root_inode: int
    def __init__(self, root_inode: _Optional[int] = ..., read_version: _Optional[int] = ..., held_bytes: _Optional[int] = ...) -> None: ...

class SnapshotSubtreeRequest(_message.Message):
    __slots__ = ["keep_existing", "label", "mount", "root_inode", "ttl_ms"]
    KEEP_EXISTING_FIELD_NUMBER: _ClassVar[int]
    LABEL_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    ROOT_INODE_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    keep_existing: bool
    label: str
    mount: str
    root_inode: int
    ttl_ms: int
    def __init__(self, mount: _Optional[str] = ..., root_inode: _Optional[int] = ..., label: _Optional[str] = ..., ttl_ms: _Optional[int] = ..., keep_existing: bool = ...) -> None: ...

class SourceFactsInfo(_message.Message):
    __slots__ = ["allocated_bytes", "birth_ns", "ctime_ns", "excluded", "group_name", "handle", "inode", "lacks_atime", "link_count", "mapped", "merged", "mount_point", "owner_name", "shared", "source", "unconfirmed", "unread"]
    ALLOCATED_BYTES_FIELD_NUMBER: _ClassVar[int]
    BIRTH_NS_FIELD_NUMBER: _ClassVar[int]
    CTIME_NS_FIELD_NUMBER: _ClassVar[int]
    EXCLUDED_FIELD_NUMBER: _ClassVar[int]
    GROUP_NAME_FIELD_NUMBER: _ClassVar[int]
    HANDLE_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    LACKS_ATIME_FIELD_NUMBER: _ClassVar[int]
    LINK_COUNT_FIELD_NUMBER: _ClassVar[int]
    MAPPED_FIELD_NUMBER: _ClassVar[int]
    MERGED_FIELD_NUMBER: _ClassVar[int]
    MOUNT_POINT_FIELD_NUMBER: _ClassVar[int]
    OWNER_NAME_FIELD_NUMBER: _ClassVar[int]
    SHARED_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    UNCONFIRMED_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    allocated_bytes: int
    birth_ns: int
    ctime_ns: int
    excluded: bool
    group_name: str
    handle: int
    inode: int
    lacks_atime: bool
    link_count: int
    mapped: bool
    merged: _containers.RepeatedCompositeFieldContainer[MergedDirectoryInfo]
    mount_point: bool
    owner_name: str
    shared: bool
    source: int
    unconfirmed: bool
    unread: bool
    def __init__(self, allocated_bytes: _Optional[int] = ..., owner_name: _Optional[str] = ..., group_name: _Optional[str] = ..., inode: _Optional[int] = ..., birth_ns: _Optional[int] = ..., mount_point: bool = ..., ctime_ns: _Optional[int] = ..., unread: bool = ..., excluded: bool = ..., handle: _Optional[int] = ..., mapped: bool = ..., source: _Optional[int] = ..., shared: bool = ..., merged: _Optional[_Iterable[_Union[MergedDirectoryInfo, _Mapping]]] = ..., unconfirmed: bool = ..., link_count: _Optional[int] = ..., lacks_atime: bool = ...) -> None: ...

class SourceHealthInfo(_message.Message):
    __slots__ = ["applied_request", "compared_request", "failed_request", "last_event_at_ms", "maintains_atime", "problems", "rejected_events", "repaired_entries"]
    class Problem(_message.Message):
        __slots__ = ["fails_waits", "message", "path", "since_ms"]
        FAILS_WAITS_FIELD_NUMBER: _ClassVar[int]
        MESSAGE_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        SINCE_MS_FIELD_NUMBER: _ClassVar[int]
        fails_waits: bool
        message: str
        path: str
        since_ms: int
        def __init__(self, path: _Optional[str] = ..., message: _Optional[str] = ..., since_ms: _Optional[int] = ..., fails_waits: bool = ...) -> None: ...
    APPLIED_REQUEST_FIELD_NUMBER: _ClassVar[int]
    COMPARED_REQUEST_FIELD_NUMBER: _ClassVar[int]
    FAILED_REQUEST_FIELD_NUMBER: _ClassVar[int]
    LAST_EVENT_AT_MS_FIELD_NUMBER: _ClassVar[int]
    MAINTAINS_ATIME_FIELD_NUMBER: _ClassVar[int]
    PROBLEMS_FIELD_NUMBER: _ClassVar[int]
    REJECTED_EVENTS_FIELD_NUMBER: _ClassVar[int]
    REPAIRED_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    applied_request: int
    compared_request: int
    failed_request: int
    last_event_at_ms: int
    maintains_atime: bool
    problems: _containers.RepeatedCompositeFieldContainer[SourceHealthInfo.Problem]
    rejected_events: int
    repaired_entries: int
    def __init__(self, last_event_at_ms: _Optional[int] = ..., rejected_events: _Optional[int] = ..., repaired_entries: _Optional[int] = ..., maintains_atime: bool = ..., problems: _Optional[_Iterable[_Union[SourceHealthInfo.Problem, _Mapping]]] = ..., applied_request: _Optional[int] = ..., compared_request: _Optional[int] = ..., failed_request: _Optional[int] = ...) -> None: ...

class SourceInfo(_message.Message):
    __slots__ = ["active", "address", "caught_up_at_ms", "compared_at_ms", "directory", "events", "follower", "health", "last_complete_request", "last_request", "memo", "problem", "reports", "scans", "served", "token"]
    ACTIVE_FIELD_NUMBER: _ClassVar[int]
    ADDRESS_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_AT_MS_FIELD_NUMBER: _ClassVar[int]
    COMPARED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    EVENTS_FIELD_NUMBER: _ClassVar[int]
    FOLLOWER_FIELD_NUMBER: _ClassVar[int]
    HEALTH_FIELD_NUMBER: _ClassVar[int]
    LAST_COMPLETE_REQUEST_FIELD_NUMBER: _ClassVar[int]
    LAST_REQUEST_FIELD_NUMBER: _ClassVar[int]
    MEMO_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    REPORTS_FIELD_NUMBER: _ClassVar[int]
    SCANS_FIELD_NUMBER: _ClassVar[int]
    SERVED_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    active: bool
    address: str
    caught_up_at_ms: int
    compared_at_ms: int
    directory: int
    events: str
    follower: str
    health: SourceHealthInfo
    last_complete_request: int
    last_request: int
    memo: str
    problem: str
    reports: int
    scans: SourceScansInfo
    served: int
    token: int
    def __init__(self, directory: _Optional[int] = ..., address: _Optional[str] = ..., events: _Optional[str] = ..., follower: _Optional[str] = ..., active: bool = ..., caught_up_at_ms: _Optional[int] = ..., compared_at_ms: _Optional[int] = ..., problem: _Optional[str] = ..., last_request: _Optional[int] = ..., last_complete_request: _Optional[int] = ..., served: _Optional[int] = ..., health: _Optional[_Union[SourceHealthInfo, _Mapping]] = ..., scans: _Optional[_Union[SourceScansInfo, _Mapping]] = ..., token: _Optional[int] = ..., reports: _Optional[int] = ..., memo: _Optional[str] = ...) -> None: ...

class SourceScansInfo(_message.Message):
    __slots__ = ["last_whole_complete_request", "last_whole_request", "progress", "subtrees"]
    class Progress(_message.Message):
        __slots__ = ["checkpoint", "entries", "queued", "started_at_ms"]
        CHECKPOINT_FIELD_NUMBER: _ClassVar[int]
        ENTRIES_FIELD_NUMBER: _ClassVar[int]
        QUEUED_FIELD_NUMBER: _ClassVar[int]
        STARTED_AT_MS_FIELD_NUMBER: _ClassVar[int]
        checkpoint: bytes
        entries: int
        queued: int
        started_at_ms: int
        def __init__(self, started_at_ms: _Optional[int] = ..., entries: _Optional[int] = ..., queued: _Optional[int] = ..., checkpoint: _Optional[bytes] = ...) -> None: ...
    class Subtree(_message.Message):
        __slots__ = ["answered", "complete", "path", "request"]
        ANSWERED_FIELD_NUMBER: _ClassVar[int]
        COMPLETE_FIELD_NUMBER: _ClassVar[int]
        PATH_FIELD_NUMBER: _ClassVar[int]
        REQUEST_FIELD_NUMBER: _ClassVar[int]
        answered: bool
        complete: bool
        path: bytes
        request: int
        def __init__(self, request: _Optional[int] = ..., path: _Optional[bytes] = ..., complete: bool = ..., answered: bool = ...) -> None: ...
    LAST_WHOLE_COMPLETE_REQUEST_FIELD_NUMBER: _ClassVar[int]
    LAST_WHOLE_REQUEST_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    SUBTREES_FIELD_NUMBER: _ClassVar[int]
    last_whole_complete_request: int
    last_whole_request: int
    progress: SourceScansInfo.Progress
    subtrees: _containers.RepeatedCompositeFieldContainer[SourceScansInfo.Subtree]
    def __init__(self, last_whole_request: _Optional[int] = ..., last_whole_complete_request: _Optional[int] = ..., subtrees: _Optional[_Iterable[_Union[SourceScansInfo.Subtree, _Mapping]]] = ..., progress: _Optional[_Union[SourceScansInfo.Progress, _Mapping]] = ...) -> None: ...

class StagePatchRequest(_message.Message):
    __slots__ = ["batch", "edits", "patch"]
    BATCH_FIELD_NUMBER: _ClassVar[int]
    EDITS_FIELD_NUMBER: _ClassVar[int]
    PATCH_FIELD_NUMBER: _ClassVar[int]
    batch: int
    edits: _containers.RepeatedCompositeFieldContainer[PatchStep]
    patch: PatchAttempt
    def __init__(self, patch: _Optional[_Union[PatchAttempt, _Mapping]] = ..., batch: _Optional[int] = ..., edits: _Optional[_Iterable[_Union[PatchStep, _Mapping]]] = ...) -> None: ...

class StagePatchResponse(_message.Message):
    __slots__ = []
    def __init__(self) -> None: ...

class StatRequest(_message.Message):
    __slots__ = ["mount", "path", "version", "with_content", "with_xattrs"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PATH_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WITH_CONTENT_FIELD_NUMBER: _ClassVar[int]
    WITH_XATTRS_FIELD_NUMBER: _ClassVar[int]
    mount: str
    path: PathSpec
    version: int
    with_content: bool
    with_xattrs: bool
    def __init__(self, mount: _Optional[str] = ..., path: _Optional[_Union[PathSpec, _Mapping]] = ..., version: _Optional[int] = ..., with_xattrs: bool = ..., with_content: bool = ...) -> None: ...

class StatResponse(_message.Message):
    __slots__ = ["content", "entry", "version", "xattrs"]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    XATTRS_FIELD_NUMBER: _ClassVar[int]
    content: Content
    entry: EntryInfo
    version: int
    xattrs: _containers.RepeatedCompositeFieldContainer[Xattr]
    def __init__(self, entry: _Optional[_Union[EntryInfo, _Mapping]] = ..., version: _Optional[int] = ..., xattrs: _Optional[_Iterable[_Union[Xattr, _Mapping]]] = ..., content: _Optional[_Union[Content, _Mapping]] = ...) -> None: ...

class StorageFormatInfo(_message.Message):
    __slots__ = ["active", "newest"]
    ACTIVE_FIELD_NUMBER: _ClassVar[int]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    active: int
    newest: int
    def __init__(self, active: _Optional[int] = ..., newest: _Optional[int] = ...) -> None: ...

class SymlinkRequest(_message.Message):
    __slots__ = ["gid", "inherit_group", "mount", "name", "omitted", "parent", "request_id", "target", "times", "uid"]
    GID_FIELD_NUMBER: _ClassVar[int]
    INHERIT_GROUP_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TARGET_FIELD_NUMBER: _ClassVar[int]
    TIMES_FIELD_NUMBER: _ClassVar[int]
    UID_FIELD_NUMBER: _ClassVar[int]
    gid: int
    inherit_group: bool
    mount: str
    name: bytes
    omitted: OmittedValues
    parent: int
    request_id: RequestId
    target: bytes
    times: InodeTimes
    uid: int
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ..., target: _Optional[bytes] = ..., uid: _Optional[int] = ..., gid: _Optional[int] = ..., times: _Optional[_Union[InodeTimes, _Mapping]] = ..., inherit_group: bool = ..., omitted: _Optional[_Union[OmittedValues, _Mapping]] = ...) -> None: ...

class SyncRequest(_message.Message):
    __slots__ = ["leader", "mount", "version"]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    leader: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., leader: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class SyncResponse(_message.Message):
    __slots__ = ["leader"]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    leader: int
    def __init__(self, leader: _Optional[int] = ...) -> None: ...

class TransactRequest(_message.Message):
    __slots__ = ["omit_file_entries", "request_id", "steps"]
    OMIT_FILE_ENTRIES_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    STEPS_FIELD_NUMBER: _ClassVar[int]
    omit_file_entries: bool
    request_id: RequestId
    steps: _containers.RepeatedCompositeFieldContainer[TransactStep]
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., steps: _Optional[_Iterable[_Union[TransactStep, _Mapping]]] = ..., omit_file_entries: bool = ...) -> None: ...

class TransactResponse(_message.Message):
    __slots__ = ["results"]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[MutationResponse]
    def __init__(self, results: _Optional[_Iterable[_Union[MutationResponse, _Mapping]]] = ...) -> None: ...

class TransactStep(_message.Message):
    __slots__ = ["apply", "close", "create", "finish_changes", "get_attr", "link", "lookup", "may_fail", "open", "remove_dir", "remove_subtree", "remove_xattr", "rename", "require", "set_attr", "set_xattr", "stat", "symlink", "unlink", "write_content"]
    APPLY_FIELD_NUMBER: _ClassVar[int]
    CLOSE_FIELD_NUMBER: _ClassVar[int]
    CREATE_FIELD_NUMBER: _ClassVar[int]
    FINISH_CHANGES_FIELD_NUMBER: _ClassVar[int]
    GET_ATTR_FIELD_NUMBER: _ClassVar[int]
    LINK_FIELD_NUMBER: _ClassVar[int]
    LOOKUP_FIELD_NUMBER: _ClassVar[int]
    MAY_FAIL_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    REMOVE_DIR_FIELD_NUMBER: _ClassVar[int]
    REMOVE_SUBTREE_FIELD_NUMBER: _ClassVar[int]
    REMOVE_XATTR_FIELD_NUMBER: _ClassVar[int]
    RENAME_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_FIELD_NUMBER: _ClassVar[int]
    SET_ATTR_FIELD_NUMBER: _ClassVar[int]
    SET_XATTR_FIELD_NUMBER: _ClassVar[int]
    STAT_FIELD_NUMBER: _ClassVar[int]
    SYMLINK_FIELD_NUMBER: _ClassVar[int]
    UNLINK_FIELD_NUMBER: _ClassVar[int]
    WRITE_CONTENT_FIELD_NUMBER: _ClassVar[int]
    apply: ApplyRequest
    close: CloseRequest
    create: CreateRequest
    finish_changes: FinishChangesRequest
    get_attr: GetAttrRequest
    link: LinkRequest
    lookup: LookupRequest
    may_fail: bool
    open: OpenRequest
    remove_dir: RemoveDirRequest
    remove_subtree: RemoveSubtreeRequest
    remove_xattr: RemoveXattrRequest
    rename: RenameRequest
    require: RequireRequest
    set_attr: SetAttrRequest
    set_xattr: SetXattrRequest
    stat: StatRequest
    symlink: SymlinkRequest
    unlink: UnlinkRequest
    write_content: WriteContentRequest
    def __init__(self, create: _Optional[_Union[CreateRequest, _Mapping]] = ..., set_attr: _Optional[_Union[SetAttrRequest, _Mapping]] = ..., link: _Optional[_Union[LinkRequest, _Mapping]] = ..., unlink: _Optional[_Union[UnlinkRequest, _Mapping]] = ..., remove_dir: _Optional[_Union[RemoveDirRequest, _Mapping]] = ..., rename: _Optional[_Union[RenameRequest, _Mapping]] = ..., symlink: _Optional[_Union[SymlinkRequest, _Mapping]] = ..., lookup: _Optional[_Union[LookupRequest, _Mapping]] = ..., get_attr: _Optional[_Union[GetAttrRequest, _Mapping]] = ..., set_xattr: _Optional[_Union[SetXattrRequest, _Mapping]] = ..., remove_xattr: _Optional[_Union[RemoveXattrRequest, _Mapping]] = ..., remove_subtree: _Optional[_Union[RemoveSubtreeRequest, _Mapping]] = ..., open: _Optional[_Union[OpenRequest, _Mapping]] = ..., close: _Optional[_Union[CloseRequest, _Mapping]] = ..., apply: _Optional[_Union[ApplyRequest, _Mapping]] = ..., require: _Optional[_Union[RequireRequest, _Mapping]] = ..., stat: _Optional[_Union[StatRequest, _Mapping]] = ..., write_content: _Optional[_Union[WriteContentRequest, _Mapping]] = ..., finish_changes: _Optional[_Union[FinishChangesRequest, _Mapping]] = ..., may_fail: bool = ...) -> None: ...

class TreeVersion(_message.Message):
    __slots__ = ["directory", "mount", "version"]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    directory: int
    mount: str
    version: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., version: _Optional[int] = ...) -> None: ...

class UnlinkRequest(_message.Message):
    __slots__ = ["mount", "name", "parent", "request_id"]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    mount: str
    name: bytes
    parent: int
    request_id: RequestId
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., parent: _Optional[int] = ..., name: _Optional[bytes] = ...) -> None: ...

class UploadsResponse(_message.Message):
    __slots__ = ["blobs", "expires_at_ms"]
    BLOBS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    blobs: _containers.RepeatedScalarFieldContainer[bytes]
    expires_at_ms: int
    def __init__(self, blobs: _Optional[_Iterable[bytes]] = ..., expires_at_ms: _Optional[int] = ...) -> None: ...

class VersionLineage(_message.Message):
    __slots__ = ["branch", "force", "parent_directory", "parents"]
    BRANCH_FIELD_NUMBER: _ClassVar[int]
    FORCE_FIELD_NUMBER: _ClassVar[int]
    PARENTS_FIELD_NUMBER: _ClassVar[int]
    PARENT_DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    branch: bool
    force: bool
    parent_directory: int
    parents: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, parents: _Optional[_Iterable[int]] = ..., parent_directory: _Optional[int] = ..., force: bool = ..., branch: bool = ...) -> None: ...

class WatchRequest(_message.Message):
    __slots__ = ["close", "id", "messages", "open"]
    CLOSE_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    close: bool
    id: int
    messages: int
    open: WatchSubtreeRequest
    def __init__(self, id: _Optional[int] = ..., open: _Optional[_Union[WatchSubtreeRequest, _Mapping]] = ..., close: bool = ..., messages: _Optional[int] = ...) -> None: ...

class WatchResponse(_message.Message):
    __slots__ = ["end", "id", "message"]
    END_FIELD_NUMBER: _ClassVar[int]
    ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    end: PipelineError
    id: int
    message: WatchSubtreeResponse
    def __init__(self, id: _Optional[int] = ..., message: _Optional[_Union[WatchSubtreeResponse, _Mapping]] = ..., end: _Optional[_Union[PipelineError, _Mapping]] = ...) -> None: ...

class WatchSubtreeRequest(_message.Message):
    __slots__ = ["cursor", "database_id", "directory", "labels", "mount", "progress_notify", "recursive", "window_events"]
    CURSOR_FIELD_NUMBER: _ClassVar[int]
    DATABASE_ID_FIELD_NUMBER: _ClassVar[int]
    DIRECTORY_FIELD_NUMBER: _ClassVar[int]
    LABELS_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_NOTIFY_FIELD_NUMBER: _ClassVar[int]
    RECURSIVE_FIELD_NUMBER: _ClassVar[int]
    WINDOW_EVENTS_FIELD_NUMBER: _ClassVar[int]
    cursor: int
    database_id: int
    directory: int
    labels: bool
    mount: str
    progress_notify: bool
    recursive: bool
    window_events: int
    def __init__(self, mount: _Optional[str] = ..., directory: _Optional[int] = ..., cursor: _Optional[int] = ..., window_events: _Optional[int] = ..., recursive: bool = ..., progress_notify: bool = ..., database_id: _Optional[int] = ..., labels: bool = ...) -> None: ...

class WatchSubtreeResponse(_message.Message):
    __slots__ = ["events", "progress", "ready"]
    class Progress(_message.Message):
        __slots__ = ["cursor"]
        CURSOR_FIELD_NUMBER: _ClassVar[int]
        cursor: int
        def __init__(self, cursor: _Optional[int] = ...) -> None: ...
    class Ready(_message.Message):
        __slots__ = ["cursor", "database_id", "labels"]
        CURSOR_FIELD_NUMBER: _ClassVar[int]
        DATABASE_ID_FIELD_NUMBER: _ClassVar[int]
        LABELS_FIELD_NUMBER: _ClassVar[int]
        cursor: int
        database_id: int
        labels: bool
        def __init__(self, cursor: _Optional[int] = ..., database_id: _Optional[int] = ..., labels: bool = ...) -> None: ...
    EVENTS_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    READY_FIELD_NUMBER: _ClassVar[int]
    events: _containers.RepeatedCompositeFieldContainer[DirectoryEvent]
    progress: WatchSubtreeResponse.Progress
    ready: WatchSubtreeResponse.Ready
    def __init__(self, ready: _Optional[_Union[WatchSubtreeResponse.Ready, _Mapping]] = ..., events: _Optional[_Iterable[_Union[DirectoryEvent, _Mapping]]] = ..., progress: _Optional[_Union[WatchSubtreeResponse.Progress, _Mapping]] = ...) -> None: ...

class WriteBlobsRequest(_message.Message):
    __slots__ = ["data", "mount", "uploads"]
    class Upload(_message.Message):
        __slots__ = ["blob", "data_bytes"]
        BLOB_FIELD_NUMBER: _ClassVar[int]
        DATA_BYTES_FIELD_NUMBER: _ClassVar[int]
        blob: bytes
        data_bytes: int
        def __init__(self, blob: _Optional[bytes] = ..., data_bytes: _Optional[int] = ...) -> None: ...
    DATA_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    UPLOADS_FIELD_NUMBER: _ClassVar[int]
    data: bytes
    mount: str
    uploads: _containers.RepeatedCompositeFieldContainer[WriteBlobsRequest.Upload]
    def __init__(self, mount: _Optional[str] = ..., uploads: _Optional[_Iterable[_Union[WriteBlobsRequest.Upload, _Mapping]]] = ..., data: _Optional[bytes] = ...) -> None: ...

class WriteContentRequest(_message.Message):
    __slots__ = ["append", "checksum", "compact", "inode", "mount", "mtime_ns", "punch", "replace", "request_id", "truncate", "write"]
    APPEND_FIELD_NUMBER: _ClassVar[int]
    CHECKSUM_FIELD_NUMBER: _ClassVar[int]
    COMPACT_FIELD_NUMBER: _ClassVar[int]
    INODE_FIELD_NUMBER: _ClassVar[int]
    MOUNT_FIELD_NUMBER: _ClassVar[int]
    MTIME_NS_FIELD_NUMBER: _ClassVar[int]
    PUNCH_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    TRUNCATE_FIELD_NUMBER: _ClassVar[int]
    WRITE_FIELD_NUMBER: _ClassVar[int]
    append: ExtentList
    checksum: str
    compact: Compaction
    inode: int
    mount: str
    mtime_ns: int
    punch: ByteRange
    replace: Content
    request_id: RequestId
    truncate: int
    write: ExtentList
    def __init__(self, request_id: _Optional[_Union[RequestId, _Mapping]] = ..., mount: _Optional[str] = ..., inode: _Optional[int] = ..., replace: _Optional[_Union[Content, _Mapping]] = ..., write: _Optional[_Union[ExtentList, _Mapping]] = ..., append: _Optional[_Union[ExtentList, _Mapping]] = ..., truncate: _Optional[int] = ..., punch: _Optional[_Union[ByteRange, _Mapping]] = ..., compact: _Optional[_Union[Compaction, _Mapping]] = ..., checksum: _Optional[str] = ..., mtime_ns: _Optional[int] = ...) -> None: ...

class Xattr(_message.Message):
    __slots__ = ["name", "value"]
    NAME_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    name: bytes
    value: bytes
    def __init__(self, name: _Optional[bytes] = ..., value: _Optional[bytes] = ...) -> None: ...

class InodeType(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class RenameMode(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ListedDirectories(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class XattrMode(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ContentKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class AuthorityAction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class MissingFiles(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
