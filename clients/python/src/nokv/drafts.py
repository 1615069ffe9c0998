"""Drafts: clones whose changes are reviewed and then merged into their origin."""

from __future__ import annotations

import posixpath
import warnings
from collections import deque
from dataclasses import dataclass, field
from typing import Iterator, Literal

from nokv._connection import Repeat
from nokv.errors import NokvError, NotFound, UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Path, PathLike, decode, encode, enum_name
from nokv.trees import Difference, TreeCalls

_WINNERS = {None: pb.MergeDraftRequest.WINNER_UNSPECIFIED, "draft": pb.MergeDraftRequest.WINNER_DRAFT,
            "origin": pb.MergeDraftRequest.WINNER_ORIGIN}
_CONFLICTS_IN_MESSAGE = 5


@dataclass(frozen=True)
class Draft:
    """A draft, by the inodes of its directory and its origin. Its changes are relative to `base_version`."""

    inode: int
    origin: int
    base_version: int
    created_ms: int
    base_is_origin: bool = False

    @staticmethod
    def parse(found: pb.DraftDetails) -> Draft:
        return Draft(found.inode, found.origin, found.base_version, found.created_at_ms, found.base_is_origin)


@dataclass(frozen=True)
class PathConflict:
    """A relative path that both sides changed differently. `draft` and `origin` are "created", "removed", "renamed" or "changed".

    `changed_path` is the first changed path below a directory that the other side removed or renamed, and otherwise `path`.
    For an entry that the draft has moved or removed, `path_in_draft` and `path_in_origin` say where each side has it. `duplicated`
    means that the origin has won, and now has the entry at both.
    """

    path: str
    draft: str
    origin: str
    changed_path: str
    path_in_draft: str | None = field(default=None, compare=False)
    path_in_origin: str | None = field(default=None, compare=False)
    duplicated: bool = field(default=False, compare=False)


@dataclass(frozen=True)
class Merged:
    """The result of a merge. `conflicts` are those that the winner decided."""

    changes: int
    base_version: int
    commit_version: int
    conflicts: tuple[PathConflict, ...]


class MergeConflict(NokvError):
    """A merge has changed nothing, because of its `conflicts`."""

    conflicts: tuple[PathConflict, ...] = ()


class DraftCalls(TreeCalls):
    """A group of the methods of `Client`."""

    def create_draft(self, origin: PathLike, destination: str | bytes, *, version: int = 0) -> Draft:
        """Clones a tree as `clone` does, and remembers its origin for `merge`."""
        parent, name = posixpath.split(encode(destination).rstrip(b"/"))
        request = pb.CloneSubtreeRequest(mount=self.mount, directory=self._tree_at(origin, version), version=version,
                                         to_parent=self._inode(parent), to_name=name)
        last = deque(self._stream("CreateDraft", request, pb.CreateDraftResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].HasField("draft"):
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the creation of draft {destination!r} has ended without a result")
        return Draft.parse(last[0].draft)

    def attach_draft(self, origin: PathLike, path: PathLike) -> Iterator[Difference]:
        """Makes an existing directory a draft whose next merge makes `origin` equal to it. Returns what that merge would change."""
        request = pb.AttachDraftRequest(mount=self.mount, origin=self._inode(origin), draft=self._inode(path))
        draft = Draft.parse(self._call("AttachDraft", request, pb.DraftDetails, Repeat.NEVER))
        return self._since_base(draft, draft.base_version)

    def drafts(self) -> list[Draft]:
        response = self._call("ListDrafts", pb.ListDraftsRequest(mount=self.mount), pb.ListDraftsResponse)
        return [Draft.parse(found) for found in response.drafts]

    def draft(self, path: PathLike) -> Draft:
        """Returns the draft at a path."""
        inode = self._inode(path)
        for found in self.drafts():
            if found.inode == inode:
                return found
        raise NotFound("NOT_FOUND", f"{path!r} is not a draft; if a job has recreated the directory, use attach_draft")

    def draft_diff(self, path: PathLike, *, version: int = 0) -> Iterator[Difference]:
        """Yields the changes of a draft by path, from its base version to `version`."""
        return self._since_base(self.draft(path), version)

    def _since_base(self, draft: Draft, version: int) -> Iterator[Difference]:
        base = draft.origin if draft.base_is_origin else draft.inode
        return self.diff_trees(Path(start=base), Path(start=draft.inode), before=draft.base_version, after=version)

    def draft_conflicts(self, path: PathLike, *, version: int = 0) -> list[PathConflict]:
        """Returns the conflicts that a merge would have now."""
        request = pb.MergeDraftRequest(mount=self.mount, draft=self._inode(path), version=version, dry_run=True)
        return list(self._merge(request)[1])

    def merge(self, path: PathLike, *, version: int = 0, winner: Literal["draft", "origin"] | None = None,
              label: str | None = None, message: str = "", if_unchanged: bool = False) -> Merged:
        """Applies the changes of a draft, up to `version`, to its origin in one transaction. It can be repeated after `UnknownOutcome`.

        Without a `winner`, conflicts raise `MergeConflict`. `label` creates a fixed snapshot of the origin at exactly this commit.
        With `if_unchanged`, it raises `ConditionFailed` unless the whole origin still equals the draft's base.
        """
        if winner not in _WINNERS:
            raise ValueError(f"winner must be 'draft', 'origin' or None, not {winner!r}")
        if label == "" or (message and label is None):
            raise ValueError("a label must not be empty, and a message needs a label")
        request = pb.MergeDraftRequest(mount=self.mount, version=version, winner=_WINNERS[winner], label=label, message=message,
                                       if_unchanged=if_unchanged)
        request.checked_draft = self._inode(path)
        result, conflicts = self._merge(request)
        if not result.merged:
            paths = ", ".join(repr(conflict.path or ".") for conflict in conflicts[:_CONFLICTS_IN_MESSAGE])
            error = MergeConflict("CONDITION_FAILED", f"cannot merge {path!r} because of {len(conflicts)} conflicts, starting with "
                                                      f"{paths}; see the attribute conflicts, or choose a winner")
            error.conflicts = conflicts
            raise error
        if result.undone_paths:
            warnings.warn(f"the origin no longer has an earlier merge's result at paths such as {result.undone_paths[0]!r}, and this "
                          "merge has published only the later changes; to publish the whole draft, use attach_draft", stacklevel=2)
        return Merged(result.changes, result.draft_version, result.commit_version, conflicts)

    def _merge(self, request: pb.MergeDraftRequest) -> tuple[pb.MergeDraftResponse, tuple[PathConflict, ...]]:
        conflicts: list[PathConflict] = []
        last = None
        for last in self._stream("MergeDraft", request, pb.MergeDraftResponse, Repeat.NEVER):
            conflicts.extend(PathConflict(decode(found.path), enum_name(pb.SnapshotDifference.Kind, found.draft),
                                          enum_name(pb.SnapshotDifference.Kind, found.origin), decode(found.changed_path),
                                          decode(found.path_in_draft) or None, decode(found.path_in_origin) or None, found.duplicated)
                             for found in last.conflicts)
        if last is None or not last.done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the merge of draft {request.draft or request.checked_draft} has ended without a result")
        return last, tuple(conflicts)

    def drop_draft(self, path: PathLike, *, keep_files: bool = False) -> None:
        """Ends a draft and releases its base version. Its directory moves to the trash, unless `keep_files` is set."""
        request = pb.DropDraftRequest(mount=self.mount, draft=self._inode(path), keep_files=keep_files)
        self._call("DropDraft", request, pb.DraftDetails, Repeat.NEVER)
