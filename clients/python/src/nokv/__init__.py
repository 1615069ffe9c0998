"""The client for NoKV, a metadata database for file systems. Start at `Client`; `nokv.filesystem` has the fsspec file system."""

from nokv import steps
from nokv.admin import Authority, BlobOwnership, Finding, Hold, Index, Mount, Quota, Storage
from nokv.blobs import BlobStore, ContentReader, FsspecBlobStore, MountBlobStore
from nokv.client import Client
from nokv.drafts import Draft, MergeConflict, Merged, PathConflict
from nokv.errors import (
    AlreadyExists,
    ConditionFailed,
    IsADirectory,
    LockHeld,
    NokvError,
    NotADirectory,
    NotFound,
    PermissionDenied,
    Unavailable,
    UnknownOutcome,
)
from nokv.invitations import login
from nokv.journal import Change, Consumer, Import, Journal, KeptAttributes, Source, SourceProblem
from nokv.model import Content, Cursor, Entry, Event, Extent, Identity, Path, ResolvedVersion, Result, Snapshot, Usage
from nokv.patches import HistoryMark, Patch, PatchEdit, VersionMerge
from nokv.sessions import Lock, Session, SessionInfo
from nokv.steps import Condition, Step, absent, exists, unchanged
from nokv.trees import Difference, Removed, Restored, RolledBack, Schedule
from nokv.versions import Version
from nokv.watch import Watch

__all__ = [
    "Draft", "MergeConflict", "Merged", "PathConflict", "RolledBack", "HistoryMark", "Patch", "PatchEdit", "Version", "VersionMerge", "login",
    "AlreadyExists", "Authority", "BlobOwnership", "BlobStore", "Change", "Client", "Condition", "ConditionFailed", "Consumer",
    "Content", "ContentReader", "Cursor", "Difference", "Entry", "Event", "Extent", "Finding", "FsspecBlobStore", "Hold",
    "Identity",
    "Index", "IsADirectory", "Import", "Journal", "KeptAttributes", "Lock", "LockHeld", "Mount", "MountBlobStore", "NokvError", "NotADirectory", "NotFound",
    "Path", "PermissionDenied", "Quota", "Removed", "ResolvedVersion", "Restored", "Result", "Schedule", "Session", "SessionInfo",
    "Snapshot", "Source", "SourceProblem", "Step", "Storage", "Unavailable", "UnknownOutcome", "Usage", "Watch", "absent", "exists", "steps", "unchanged",
]
