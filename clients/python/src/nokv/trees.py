"""Snapshots, and the operations on whole trees: comparing, restoring, cloning and the trash."""

from __future__ import annotations

import contextlib
import getpass
import posixpath
import warnings
from collections import deque
from dataclasses import dataclass
from typing import Iterator, Literal

from google.protobuf.message import Message

from nokv import steps
from nokv._calls import PAGE, millis
from nokv._connection import Repeat
from nokv._lookups import LookupCalls
from nokv.errors import NokvError, NotFound, UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Entry, Path, PathLike, ResolvedVersion, Snapshot, decode, encode, enum_name, path_message

_TRASH_INODE = (1 << 63) - (1 << 24)
_MISSING_FILES = {"fail": pb.MISSING_FILES_UNSPECIFIED, "skip": pb.MISSING_FILES_SKIP, "recreate": pb.MISSING_FILES_RECREATE}

# Changes when this process creates or retires a snapshot, so that its caches of labels notice that at once.
snapshot_generation = 0


@dataclass(frozen=True)
class Schedule:
    """The numbers of automatic snapshots that a directory keeps. `problem` says why the schedule is paused."""

    root: int
    hourly: int
    daily: int
    weekly: int
    last_taken_ms: int
    problem: str


@dataclass(frozen=True)
class Difference:
    """A difference between two versions of a tree. The paths are relative to the tree, and None where the entry does not exist.

    `kind` is "created", "removed", "linked", "renamed" or "changed". `changes` names the attributes that differ, such as "content".
    """

    kind: str
    inode: int
    path_before: str | None
    path_after: str | None
    before: Entry | None
    after: Entry | None
    changes: tuple[str, ...]


@dataclass(frozen=True)
class Restored:
    """The result of a restore: the number of changes, and the number of files whose inodes could not be restored."""

    changes: int
    missing: int


@dataclass(frozen=True)
class RolledBack:
    """The result of a rollback: the number of changed entries, and the first version that has the changes."""

    changes: int
    commit_version: int


@dataclass(frozen=True)
class Removed:
    """An entry in the trash. `name` identifies the removal. `path` is the former path, or None if it was too long to record."""

    name: str
    path: str | None
    entry: Entry
    removed_ns: int


@dataclass(frozen=True)
class ResolvedPath:
    """The version and the path to read. A path above the directories of a label has the `children` that lead to them."""

    version: int
    path: str
    snapshot: Snapshot | None = None
    children: tuple[str, ...] = ()


def _local_user() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):  # A container may run with a uid that has no name.
        return ""


class TreeCalls(LookupCalls):
    """A group of the methods of `Client`."""

    def snapshot(self, path: PathLike = "/", label: str = "", *, ttl: float = 0.0, keep_existing: bool = False,
                 fixed: bool = False, message: str = "") -> Snapshot:
        """Retains the current version of a tree until it is retired, or for `ttl` seconds. A lost response is `UnknownOutcome`.

        With `keep_existing`, it returns the directory's newest snapshot of that label if there is one. A `fixed` snapshot has a
        `message`, its label cannot be reused, and it holds only the blobs below its directory.
        """
        if ttl if fixed else message:
            raise NokvError("INVALID_ARGUMENT", "a fixed snapshot does not expire" if fixed else "a message requires fixed=True")
        if fixed:
            creation = pb.CreateFixedSnapshotRequest(mount=self.mount, root_inode=self._inode(path), label=label, message=message,
                                                     author=_local_user(), keep_existing=keep_existing)
            return self._change_snapshots("CreateFixedSnapshot", creation)
        request = pb.SnapshotSubtreeRequest(mount=self.mount, root_inode=self._inode(path), label=label, ttl_ms=millis(ttl),
                                            keep_existing=keep_existing)
        return self._change_snapshots("SnapshotSubtree", request)

    def _change_snapshots(self, method: str, request: Message) -> Snapshot:
        global snapshot_generation
        try:
            return Snapshot.parse(self._call(method, request, pb.SnapshotDetails, Repeat.NEVER))
        finally:
            snapshot_generation += 1

    def snapshots(self) -> list[Snapshot]:
        response = self._call("ListSnapshots", pb.ListSnapshotsRequest(mount=self.mount), pb.ListSnapshotsResponse)
        return [Snapshot.parse(snapshot) for snapshot in response.snapshots]

    def resolve_version(self, name: str, path: PathLike | None = None) -> ResolvedVersion:
        """Returns the version that a snapshot label or a version number means for a path, which need not exist."""
        request = pb.ResolveVersionRequest(mount=self.mount, name=name, path=None if path is None else path_message(path))
        response = self._call("ResolveVersion", request, pb.ResolveVersionResponse)
        return ResolvedVersion(response.version, Snapshot.parse(response.snapshot) if response.HasField("snapshot") else None)

    def _resolve_path(self, name: str, path: str) -> ResolvedPath:
        """Works like `resolve_version` for a caller that goes on to read the path."""
        request = pb.ResolveVersionRequest(mount=self.mount, name=name, path=path_message(path), resolve_path=True)
        response = self._call("ResolveVersion", request, pb.ResolveVersionResponse)
        return ResolvedPath(response.version, decode(response.path) or path,
                            Snapshot.parse(response.snapshot) if response.HasField("snapshot") else None,
                            tuple(map(decode, response.children)))

    def _tree_at(self, path: PathLike, version: int) -> int:
        """Returns the inode of a path at a version. A path that did not exist then may be the new one of a snapshot's directory."""
        try:
            return self._inode(path, version)
        except NotFound as error:
            if error.reason != "NOT_FOUND" or not version or isinstance(path, Path):
                raise
        return self._inode(self._resolve_path(str(version), decode(encode(path))).path, version)

    def retire_snapshot(self, snapshot: Snapshot, *, force: bool = False) -> None:
        """Retires a snapshot. A fixed one needs `force`."""
        request = pb.RetireSnapshotSubtreeRequest(mount=self.mount, root_inode=snapshot.root, read_version=snapshot.version,
                                                  force=force)
        self._change_snapshots("RetireSnapshotSubtree", request)

    def narrow_snapshot(self, snapshot: Snapshot) -> None:
        """Makes a snapshot keep only its own version, and no longer all later ones."""
        request = pb.NarrowSnapshotRequest(mount=self.mount, root_inode=snapshot.root, read_version=snapshot.version)
        self._call("NarrowSnapshot", request, pb.SnapshotDetails)

    def snapshots_keep_history(self, value: bool | None = None) -> bool:
        """Returns whether the database's new snapshots keep all later versions readable, after setting it to `value`."""
        request = pb.ConfigureSnapshotsRequest() if value is None else pb.ConfigureSnapshotsRequest(keep_history=value)
        return self._call("ConfigureSnapshots", request, pb.SnapshotSettings).keep_history

    def snapshot_space(self) -> dict[tuple[int, int], int]:
        """Estimates the bytes that each snapshot holds, by its root and version."""
        response = self._call("EstimateSnapshotSpace", pb.ListSnapshotsRequest(mount=self.mount), pb.EstimateSnapshotSpaceResponse)
        return {(found.root_inode, found.read_version): found.held_bytes for found in response.snapshots}

    def snapshot_blob_bytes(self) -> dict[tuple[int, int], int]:
        """Returns the size of the blobs that each snapshot holds and no file uses any more, by its root and version."""
        response = self._call("MeasureSnapshotBlobs", pb.ListSnapshotsRequest(mount=self.mount), pb.EstimateSnapshotSpaceResponse)
        return {(found.root_inode, found.read_version): found.held_bytes for found in response.snapshots}

    def schedule_snapshots(self, path: PathLike = "/", *, hourly: int = 0, daily: int = 0, weekly: int = 0) -> None:
        """Sets how many automatic snapshots of a directory are kept. Without numbers, it removes the schedule."""
        request = pb.SetSnapshotScheduleRequest(mount=self.mount, root_inode=self._inode(path), hourly=hourly, daily=daily,
                                                weekly=weekly)
        self._call("SetSnapshotSchedule", request, pb.SnapshotScheduleInfo, Repeat.NEVER)

    def snapshot_schedules(self) -> list[Schedule]:
        response = self._call("ListSnapshotSchedules", pb.ListSnapshotsRequest(mount=self.mount), pb.ListSnapshotSchedulesResponse)
        return [Schedule(found.root_inode, found.hourly, found.daily, found.weekly, found.last_taken_at_ms, found.problem)
                for found in response.schedules]

    def _inode_if_present(self, path: PathLike, version: int = 0) -> int | None:
        try:
            return self._inode(path, version)
        except NotFound as error:
            if error.reason != "NOT_FOUND":
                raise
            return None

    @staticmethod
    def _differences(responses: Iterator[pb.SnapshotDiffResponse], before: int, after: int) -> Iterator[Difference]:
        for response in responses:
            for found in response.differences:
                yield Difference(
                    enum_name(pb.SnapshotDifference.Kind, found.kind), found.inode,
                    decode(found.path_before) if found.HasField("path_before") else None,
                    decode(found.path_after) if found.HasField("path_after") else None,
                    Entry.of_inode(found.before, before) if found.HasField("before") else None,
                    Entry.of_inode(found.after, after) if found.HasField("after") else None,
                    tuple(enum_name(pb.SnapshotDifference.Change, change) for change in found.changes))

    def diff(self, path: PathLike, before: int, after: int = 0) -> Iterator[Difference]:
        """Yields the differences of a tree between two versions, by inode. If `path` has another directory at `after`, it is `diff_trees`."""
        after = after or self.read_version()
        directory = self._tree_at(path, before)
        if self._inode_if_present(path, after) not in (directory, None):
            yield from self.diff_trees(path, before=before, after=after)
            return
        request = pb.SnapshotDiffRequest(mount=self.mount, directory=directory, from_version=before, to_version=after)
        yield from self._differences(self._stream("SnapshotDiff", request, pb.SnapshotDiffResponse), before, after)

    def diff_trees(self, path: PathLike, to_path: PathLike | None = None, *, before: int = 0, after: int = 0) -> Iterator[Difference]:
        """Yields the differences between `path` at `before` and `to_path` at `after`, by path. `to_path` defaults to `path`."""
        latest = 0 if before and after else self.read_version()
        before, after = before or latest, after or latest
        request = pb.DiffTreesRequest(
            before=pb.TreeVersion(mount=self.mount, directory=self._tree_at(path, before), version=before),
            after=pb.TreeVersion(mount=self.mount, directory=self._tree_at(path if to_path is None else to_path, after), version=after))
        return self._differences(self._stream("DiffTrees", request, pb.SnapshotDiffResponse), before, after)

    def rollback(self, path: str | bytes, version: int) -> RolledBack:
        """Makes a path hold what it held at a version, in one transaction. Replaced and removed entries go to the trash."""
        request = pb.RollbackRequest(mount=self.mount, path=b"/" + encode(path).lstrip(b"/"), version=version)
        last = deque(self._stream("Rollback", request, pb.RollbackResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the rollback to version {request.version} has ended without a result")
        if last[0].not_restored:
            warnings.warn(f"the rollback has not restored {', '.join(last[0].not_restored)}; set each again if it is still needed", stacklevel=2)
        return RolledBack(last[0].changes, last[0].commit_version)

    def restore(self, path: PathLike, version: int, *, missing: Literal["fail", "skip", "recreate"] = "fail",
                from_itself: bool = False) -> Restored:
        """Gives `path` its state at a version, and changes nothing elsewhere. `missing` applies to deleted files without content references."""
        source, present = self._tree_at(path, version), self._inode_if_present(path)
        request = pb.RestoreSubtreeRequest(mount=self.mount, source_inode=source, directory=present or 0, version=version,
                                           missing_files=_MISSING_FILES[missing], from_itself=from_itself)
        if present is None:
            if isinstance(path, Path):
                raise NotFound("NOT_FOUND", f"there is no directory at {path!r} now; pass an absolute path to restore that path")
            parent, request.name = posixpath.split(b"/" + encode(path).strip(b"/"))
            request.directory = self._inode(parent)
        # An earlier server would ignore the source, and restore the directory by its own inode.
        if present != source and "PATH_RESTORES" not in self._call("GetCapabilities", pb.GetCapabilitiesRequest(),
                                                                   pb.GetCapabilitiesResponse).names:
            raise NokvError("UNSUPPORTED", f"this server cannot restore {path!r}, whose directory was replaced or removed; "
                                           "upgrade the server, or use rollback")
        last = deque(self._stream("RestoreSubtree", request, pb.RestoreSubtreeResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].done:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the restore of {path!r} has ended without a result")
        if last[0].not_restored:
            warnings.warn(f"the restore has not brought back {', '.join(last[0].not_restored)}; set each again if it is still needed", stacklevel=2)
        return Restored(last[0].changes, last[0].missing)

    def clone(self, source: PathLike, destination: str | bytes, *, version: int = 0) -> Entry:
        """Copies a tree as of a version to a new path, whose parent must exist. The copy shares the blobs, and appears atomically."""
        parent, name = posixpath.split(encode(destination).rstrip(b"/"))
        request = pb.CloneSubtreeRequest(mount=self.mount, directory=self._tree_at(source, version), version=version,
                                         to_parent=self._inode(parent), to_name=name)
        last = deque(self._stream("CloneSubtree", request, pb.CloneSubtreeResponse, Repeat.NEVER), maxlen=1)
        if not last or not last[0].inode:
            raise UnknownOutcome("UNKNOWN_OUTCOME", f"the clone of {source!r} has ended without a result")
        return self.stat(Path(start=last[0].inode))

    def _in_trash(self, directory: int, version: int = 0) -> list[Entry]:
        # A user with grants cannot look up the trash itself, which a listing by path would do first.
        request = pb.ReadDirRequest(mount=self.mount, directory=directory, limit=PAGE, version=version)
        entries: list[Entry] = []
        try:
            while True:
                page = self._call("ReadDirPlus", request, pb.ReadDirPlusResponse)
                entries += (Entry.parse(entry, page.version, directory) for entry in page.entries)
                if not page.next:
                    return entries
                request.after, request.version = page.next, page.version
        except NotFound as error:
            if error.reason != "NOT_FOUND":
                raise
            return []  # Nothing was ever removed in this mount.

    def trash(self) -> list[Removed]:
        """Returns the entries that `remove_tree` has moved to the trash, oldest first."""
        found = []
        for holder in self._in_trash(_TRASH_INODE):
            parent = self.stat(Path(start=holder.inode), version=holder.read_version, xattrs=True).xattrs.get("user.removed_from")
            for entry in self._in_trash(holder.inode, holder.read_version):
                path = None if parent is None else posixpath.join(decode(parent), entry.name)
                found.append(Removed(holder.name, path, entry, holder.created_ns))
        return found

    def undelete(self, removed: Removed, to: PathLike | None = None) -> Entry:
        """Moves an entry out of the trash, by default to its former path. The parent must exist, and the name must be unused."""
        if to is None:
            if removed.path is None:
                raise NokvError("INVALID_ARGUMENT", f"the former path of {removed.name} is unknown; give a destination")
            # The former path had no symlink. Following a later one would let its creator choose the destination.
            to = Path(removed.path, symlinks="none")
        entry = self.apply(steps.rename(Path(removed.entry.name, removed.entry.parent), to, overwrite=False))
        with contextlib.suppress(NokvError):  # The emptied directory expires by itself.
            self.apply(steps.rmdir(Path(removed.name, _TRASH_INODE)))
        return entry

    def purge(self, removed: Removed) -> None:
        """Deletes an entry in the trash permanently."""
        self.apply(steps.remove_tree(Path(removed.name, _TRASH_INODE)))
