"""The client for NoKV, a metadata database for file systems. Start at `Client`; `nokv.filesystem` has the fsspec file system."""

from nokv import steps
from nokv.blobs import BlobStore, ContentReader, FsspecBlobStore
from nokv.client import Client
from nokv.errors import (
    AlreadyExists,
    ConditionFailed,
    IsADirectory,
    NokvError,
    NotADirectory,
    NotFound,
    PermissionDenied,
    UnknownOutcome,
)
from nokv.model import Content, Entry, Event, Extent, Identity, Path, Result, Snapshot, Usage
from nokv.steps import Condition, Step, absent, exists, unchanged
from nokv.watch import Watch

__all__ = [
    "AlreadyExists", "BlobStore", "Client", "Condition", "ConditionFailed", "Content", "ContentReader", "Entry", "Event",
    "Extent", "FsspecBlobStore", "Identity", "IsADirectory", "NokvError", "NotADirectory", "NotFound", "Path",
    "PermissionDenied", "Result", "Snapshot", "Step", "UnknownOutcome", "Usage", "Watch", "absent", "exists", "steps",
    "unchanged",
]
