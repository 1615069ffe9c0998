"""Patches and history marks, on which nokv push and nokv pull are built."""

from __future__ import annotations

import secrets
from collections import deque
from dataclasses import dataclass, replace
from typing import Iterable

from nokv._calls import Calls
from nokv._connection import Repeat
from nokv.errors import NokvError, UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Content, PathLike, Snapshot, decode, encode, enum_name
from nokv.trees import _local_user

_BRANCH_FORMAT = 10
_WINNERS = {None: pb.MergeDraftRequest.WINNER_UNSPECIFIED, "ours": pb.MergeDraftRequest.WINNER_ORIGIN, "theirs": pb.MergeDraftRequest.WINNER_DRAFT}


@dataclass(frozen=True)
class Patch:
    """One attempt to publish edits in the directory with an inode, as it was at `base_version`, or as it is in `parent`.

    The `is_first` version of a tracked dataset starts from an empty tree. One that `is_branch` leaves the live directory alone.
    """

    directory: int
    id: int
    attempt: int
    base_version: int
    label: str
    message: str
    parent: Snapshot | None = None
    is_first: bool = False
    is_branch: bool = False


@dataclass(frozen=True)
class VersionMerge:
    """The result of `merge_versions`. `version` is None if there are `conflicts`, of which at most 1,000 are listed."""

    version: Snapshot | None
    digest: str
    conflicts: tuple[str, ...]
    messages: tuple[str, ...]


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

    def new_child_patch(self, path: PathLike, label: str, parent: Snapshot | None, *, message: str = "", branch: bool = False) -> Patch:
        """Returns a patch that publishes a version of a tracked dataset with its edits. With `branch`, the live directory stays as it is."""
        if branch:
            # An earlier server would ignore the request, and replace the live directory.
            self._require_branches("keep a branch apart")
        return replace(self.new_patch(path, label, base_version=0, message=message), parent=parent, is_first=parent is None, is_branch=branch)

    def _require_branches(self, action: str) -> None:
        if self._call("GetStorageFormat", pb.GetStorageFormatRequest(), pb.StorageFormatInfo).active < _BRANCH_FORMAT:
            raise NokvError("UNSUPPORTED", f"the server cannot {action} before storage format {_BRANCH_FORMAT}; an administrator can finalize "
                                           "its upgrade with nokv upgrade")

    def merge_versions(self, path: PathLike, base: Snapshot, ours: Snapshot, theirs: Snapshot, *, winner: str | None = None,
                       part: str = "") -> VersionMerge:
        """Merges versions of a tracked dataset, or only their directory `part`. `winner` is "ours" or "theirs".

        It needs only read access. The result has no label, and can be read, merged and be the parent of a patch for at least an hour.
        """
        if winner not in _WINNERS:
            raise ValueError(f'the winner must be "ours" or "theirs", not {winner!r}')
        self._require_branches("merge versions")
        first, second, third = (pb.TreeVersion(mount=self.mount, directory=one.root, version=one.version) for one in (base, ours, theirs))
        request = pb.MergeVersionsRequest(mount=self.mount, directory=self._inode(path), part=part, base=first, ours=second, theirs=third,
                                          winner=_WINNERS[winner])
        last = deque(self._stream("MergeVersions", request, pb.MergeVersionsResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", "the merge has ended without a result; repeat it")
        done = last[0]
        return VersionMerge(Snapshot.parse(done.version) if done.HasField("version") else None, done.digest,
                            tuple(one.path + (f" ({one.detail})" if one.detail else "") for one in done.conflicts), (*done.notices, *done.warnings))

    def retired_labels(self, path: str, labels: Iterable[str]) -> list[str]:
        """Returns those of at most 1,000 labels of a path that a user has retired."""
        request = pb.FindRetiredLabelsRequest(mount=self.mount, path=encode(path), labels=labels)
        return list(self._call("FindRetiredLabels", request, pb.FindRetiredLabelsResponse).labels)

    def writable_directories(self) -> list[str]:
        """Returns the outermost directories that the user's grants allow to change."""
        request = pb.ListWritableDirectoriesRequest(mount=self.mount)
        return [decode(path) for path in self._call("ListWritableDirectories", request, pb.ListWritableDirectoriesResponse).paths]

    def stage_patch(self, patch: Patch, batch: int, edits: Iterable[PatchEdit]) -> None:
        """Stores a batch of at most 1 MB for seven days. Batches are numbered from 0, and must be sent in order."""
        request = pb.StagePatchRequest(patch=self._attempt(patch), batch=batch, edits=[edit.message() for edit in edits])
        self._call("StagePatch", request, pb.StagePatchResponse)

    def read_patch(self, patch: Patch, batch: int) -> list[PatchEdit]:
        """Returns the edits of a batch, or none if it is missing or has expired."""
        request = pb.ReadPatchRequest(mount=self.mount, directory=patch.directory, id=patch.id, batch=batch)
        return [PatchEdit.parse(step) for step in self._call("ReadPatch", request, pb.ReadPatchResponse).edits]

    def publish_patch(self, patch: Patch) -> int:
        """Applies all batches in one labelled commit, and returns the version of the label. It can be repeated after `UnknownOutcome`.

        Raises `ConditionFailed` if the directory has changed since the patch's base version, or if the child of a snapshot would discard
        changes that no label holds.
        """
        last = deque(self._stream("PublishPatch", self._attempt(patch), pb.PublishPatchResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the publication of {patch.label!r} has ended without a result")
        return last[0].commit_version

    def _attempt(self, patch: Patch) -> pb.PatchAttempt:
        lineage = (pb.VersionLineage(parents=[patch.parent.version], parent_directory=patch.parent.root, branch=patch.is_branch) if patch.parent
                   else pb.VersionLineage(branch=patch.is_branch) if patch.is_first else None)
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
