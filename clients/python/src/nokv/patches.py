"""Patches and history marks, on which nokv push and nokv pull are built."""

from __future__ import annotations

import secrets
from collections import deque
from dataclasses import dataclass, replace
from typing import Iterable

from nokv._calls import Calls
from nokv._connection import Repeat
from nokv.errors import UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Content, PathLike, Snapshot, encode, enum_name
from nokv.trees import _local_user


@dataclass(frozen=True)
class Patch:
    """One attempt to publish edits in the directory with an inode, as it was at `base_version`, or as it is in `parent`."""

    directory: int
    id: int
    attempt: int
    base_version: int
    label: str
    message: str
    parent: Snapshot | None = None


@dataclass(frozen=True)
class PatchEdit:
    """An edit at a relative path.

    `kind` is "remove", "rename", "make_directory", "make_symlink", "put_file", "add_extents", "set_mode", "set_xattr", "remove_xattr" or
    "set_owner". `target` is the new path, the target of the symlink, or the name of the extended attribute.
    """

    kind: str
    path: str
    target: str = ""
    mode: int = 0
    mtime_ns: int = 0
    content: Content | None = None
    uid: int | None = None
    gid: int = 0
    value: bytes = b""

    @staticmethod
    def parse(step: pb.PatchStep) -> PatchEdit:
        return PatchEdit(enum_name(pb.PatchStep.Kind, step.kind), step.path, step.target, step.mode, step.mtime_ns,
                         Content.parse(step.content) if step.HasField("content") else None, step.uid if step.HasField("uid") else None,
                         step.gid, step.value)

    def message(self) -> pb.PatchStep:
        return pb.PatchStep(kind=pb.PatchStep.Kind.Value("KIND_" + self.kind.upper()), path=self.path, target=self.target, mode=self.mode,
                            mtime_ns=self.mtime_ns, content=None if self.content is None else self.content.message(), uid=self.uid,
                            gid=self.gid, value=self.value)

    def max_bytes(self) -> int:
        """Returns an upper bound on what the edit counts towards the limit of a batch."""
        content = self.content or Content("none", 0)
        texts = self.path + self.target + content.checksum + content.location + content.version_id + content.etag
        return 96 + 3 * len(encode(texts)) + len(self.value) + len(content.data) + 64 * len(content.extents)


@dataclass(frozen=True)
class HistoryMark:
    """A point in the history of a mount, which an older copy of the database lacks."""

    writer: int
    version: int


class PatchCalls(Calls):
    """A group of the methods of `Client`."""

    def new_patch(self, path: PathLike, label: str, *, base_version: int, message: str = "") -> Patch:
        """Returns a patch for a directory. The server stores nothing before its first batch."""
        return Patch(self._inode(path), secrets.randbits(62) + 1, secrets.randbits(62) + 1, base_version, label, message)

    def new_child_patch(self, path: PathLike, label: str, parent: Snapshot, *, message: str = "") -> Patch:
        """Returns a patch that publishes a fixed snapshot of a tracked dataset with its edits, whichever branch the live directory has."""
        return replace(self.new_patch(path, label, base_version=0, message=message), parent=parent)

    def stage_patch(self, patch: Patch, batch: int, edits: Iterable[PatchEdit]) -> None:
        """Stores a batch of at most 1 MB for seven days. Batches are numbered from 0, and must be sent in order."""
        request = pb.StagePatchRequest(patch=self._attempt(patch), batch=batch, edits=[edit.message() for edit in edits])
        self._call("StagePatch", request, pb.StagePatchResponse)

    def read_patch(self, patch: Patch, batch: int) -> list[PatchEdit]:
        """Returns the edits of a batch, or none if it is missing or has expired."""
        request = pb.ReadPatchRequest(mount=self.mount, directory=patch.directory, id=patch.id, batch=batch)
        return [PatchEdit.parse(step) for step in self._call("ReadPatch", request, pb.ReadPatchResponse).edits]

    def publish_patch(self, patch: Patch) -> int:
        """Applies all batches in one labelled commit, and returns its version. It can be repeated after `UnknownOutcome`.

        Raises `ConditionFailed` if the directory has changed since the patch's base version, or if the child of a snapshot would discard
        changes that no label holds.
        """
        last = deque(self._stream("PublishPatch", self._attempt(patch), pb.PublishPatchResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the publication of {patch.label!r} has ended without a result")
        return last[0].commit_version

    def _attempt(self, patch: Patch) -> pb.PatchAttempt:
        lineage = None if patch.parent is None else pb.VersionLineage(parents=[patch.parent.version], parent_directory=patch.parent.root)
        return pb.PatchAttempt(mount=self.mount, directory=patch.directory, id=patch.id, attempt=patch.attempt, label=patch.label,
                               base_version=patch.base_version, message=patch.message, author=_local_user(), lineage=lineage)

    def mark_history(self) -> HistoryMark:
        """Stores a mark after all commits so far."""
        mark = self._call("MarkHistory", pb.MarkHistoryRequest(mount=self.mount), pb.MountHistoryMark)
        return HistoryMark(mark.writer, mark.version)

    def has_history(self, mark: HistoryMark) -> bool:
        """Returns false if the database was replaced by a copy from before the mark."""
        request = pb.MountHistoryMark(mount=self.mount, writer=mark.writer, version=mark.version)
        return self._call("CheckHistory", request, pb.CheckHistoryResponse).present
