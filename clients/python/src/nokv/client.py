"""The client of one mount."""

from __future__ import annotations

import functools
import os
from dataclasses import replace
from typing import Callable, Concatenate, Iterable, Iterator, ParamSpec, Sequence, TypeVar

from google.protobuf.message import Message

from nokv import steps
from nokv._connection import Connection, Repeat
from nokv._wire import Tls
from nokv.errors import AlreadyExists, NokvError, NotADirectory, NotFound, UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import (Content, Entry, Extent, Identity, PathLike, Result, Snapshot, Usage, decode, encode, following,
                        path_message)
from nokv.steps import Condition, Step
from nokv.watch import Watch

_PAGE = 1000
_PUT_ATTEMPTS = 64
_MAX_EXTENTS = 10_000
_P = ParamSpec("_P")
_M = TypeVar("_M", bound=Message)
_T = TypeVar("_T")


def _applying(build: Callable[_P, Step]) -> Callable[Concatenate[Client, _P], Entry]:
    """Turns a function of `nokv.steps` into a method that applies its step."""

    def method(client: Client, /, *args: _P.args, **kwargs: _P.kwargs) -> Entry:
        return client.apply(build(*args, **kwargs))

    functools.update_wrapper(method, build, assigned=("__name__", "__doc__"))
    del method.__dict__["__wrapped__"]  # The signature has one more parameter than that of `build`.
    return method


def _batches(items: Iterable[_T]) -> Iterator[list[_T]]:
    listed = list(items)
    return (listed[start:start + _PAGE] for start in range(0, len(listed), _PAGE))


def _content_steps(path: PathLike, content: Content, when: Sequence[Condition] = ()) -> list[Step]:
    """Returns the steps that set a content, which may have more extents than one change takes."""
    extents = content.extents
    first = steps.set_content(path, replace(content, extents=extents[:_MAX_EXTENTS]), when=when)
    rest = [steps.write(path, extents[at:at + _MAX_EXTENTS]) for at in range(_MAX_EXTENTS, len(extents), _MAX_EXTENTS)]
    return [first, *rest] + ([steps.set_checksum(path, content.checksum)] if rest and content.checksum else [])


class Client:
    """A mount of a NoKV server or cluster. Thread-safe, picklable, and usable after a fork; create one for the whole program.

    `servers` is "HOST[:PORT],..." or a list. A call is retried, on the next server if necessary, for `timeout` seconds. A change is
    applied at most once. `ca_file` turns TLS on and names the trusted certificates. Reads take a `version`; 0 is the latest.
    """

    def __init__(self, servers: str | Sequence[str] = "localhost", mount: str = "default", *, user: str | None = None,
                 password: str | None = None, tls: bool = False, ca_file: str | os.PathLike[str] | None = None,
                 identity: Identity | None = None, timeout: float = 30.0) -> None:
        roots = None
        if ca_file is not None:
            with open(ca_file, "rb") as file:
                roots = file.read()
        self.mount = mount
        self._connection = Connection(servers, user, password, Tls(roots) if tls or roots is not None else None, identity, timeout)

    def with_mount(self, mount: str) -> Client:
        """Returns a client of another mount that shares the connection."""
        other = object.__new__(type(self))
        other.mount, other._connection = mount, self._connection
        return other

    def close(self) -> None:
        """Closes the channels of this process. A later call opens new ones."""
        self._connection.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(self, method: str, request: Message, response: type[_M], repeat: Repeat = Repeat.ALWAYS) -> _M:
        parsed: _M = response.FromString(self._connection.call(method, request.SerializeToString(), repeat))
        return parsed

    # Reads

    def read_version(self) -> int:
        """Returns a version at which all acknowledged changes are visible."""
        return self._call("GetReadVersion", pb.GetReadVersionRequest(), pb.GetReadVersionResponse).version

    def stat(self, path: PathLike, *, version: int = 0, xattrs: bool = False, content: bool = False) -> Entry:
        """Returns an entry, on request with its extended attributes and its content, in one call."""
        request = pb.StatRequest(mount=self.mount, path=path_message(path), version=version, with_xattrs=xattrs,
                                 with_content=content)
        response = self._call("Stat", request, pb.StatResponse)
        if response.HasField("content"):
            response.entry.content.CopyFrom(response.content)
        return Entry.parse(response.entry, response.version, xattrs=response.xattrs)

    def exists(self, path: PathLike, *, version: int = 0) -> bool:
        try:
            self.stat(path, version=version)
            return True
        except (NotFound, NotADirectory) as error:
            if error.reason == "MOUNT_NOT_FOUND":
                raise
            return False

    def listdir(self, path: PathLike, *, version: int = 0, content: bool = False) -> Iterator[Entry]:
        """Yields the entries of a directory by name. All pages are read at the version of the first."""
        listing = pb.ReadDirRequest(mount=self.mount, limit=_PAGE, version=version, with_content=content)
        while True:
            response = self._call("ListPath", pb.ListPathRequest(path=path_message(path), read_dir_plus=listing),
                                  pb.ListPathResponse)
            page = response.read_dir_plus
            for entry in page.entries:
                yield Entry.parse(entry, page.version, response.directory)
            if not page.next:
                return
            listing.after, listing.version = page.next, page.version

    def walk(self, path: PathLike, *, prefix: str = "", version: int = 0) -> Iterator[tuple[str, Entry]]:
        """Yields everything below a directory with its relative path, in the order of S3 keys. A directory's path ends in a slash."""
        listing = pb.ListSubtreeRequest(mount=self.mount, prefix=encode(prefix), directories=pb.LISTED_DIRECTORIES_ALL,
                                        limit=_PAGE, version=version)
        while True:
            request = pb.ListPathRequest(path=path_message(path), list_subtree=listing)
            page = self._call("ListPath", request, pb.ListPathResponse).list_subtree
            for item in page.items:
                key = decode(item.key)
                yield key, replace(Entry.parse(item.entry, page.version), name=key.rstrip("/").rpartition("/")[2])
            if not page.next:
                return
            listing.start, listing.version = page.next, page.version

    def du(self, path: PathLike, *, version: int = 0) -> Usage:
        request = pb.ListPathRequest(path=path_message(path), du=pb.DuRequest(mount=self.mount, version=version))
        usage = self._call("ListPath", request, pb.ListPathResponse).du
        return Usage(usage.files, usage.directories, usage.bytes)

    def extents(self, entry: Entry, start: int = 0, end: int | None = None) -> Iterator[Extent]:
        """Yields the extents of a file as of `entry.read_version`, clipped to a range of bytes."""
        end = entry.size if end is None else min(end, entry.size)
        known = entry.content
        if known is not None:
            for extent in known.extents:
                low, high = max(start, extent.offset), min(end, extent.offset + extent.length)
                if low < high:
                    yield Extent(low, high - low, extent.blob, extent.blob_offset + low - extent.offset)
            start = max(start, known.next) if known.next else end
        while start < end:
            request = pb.GetContentRequest(mount=self.mount, inode=entry.inode, offset=start, length=end - start,
                                           version=entry.read_version)
            page = self._call("GetContent", request, pb.GetContentResponse).content
            yield from map(Extent.parse, page.extents)
            start = page.next or end

    # Changes

    def _change(self, method: str, request: pb.ApplyRequest | pb.TransactRequest, request_id: bytes | None) -> bytes:
        sent = os.urandom(16) if request_id is None else request_id
        if len(sent) != 16:
            raise ValueError(f"a request id has 16 bytes, not {len(sent)}")
        request.request_id.high, request.request_id.low = int.from_bytes(sent[:8], "big"), int.from_bytes(sent[8:], "big")
        try:
            # The caller's own id may have been sent before.
            return self._connection.call(method, request.SerializeToString(), Repeat.BY_REQUEST_ID, request_id is not None)
        except UnknownOutcome as error:
            error.request_id = sent
            raise

    def apply(self, step: Step, *, request_id: bytes | None = None) -> Entry:
        """Applies one change, and returns the entry that it has created, changed, moved or removed."""
        if step.may_fail:
            raise ValueError("only a step of a transaction can allow failure; catch the error instead")
        response = pb.MutationResponse.FromString(self._change("Apply", step.message(self.mount), request_id))
        return Entry.parse(response.entry, response.version)

    def transact(self, changes: Iterable[Step], *, when: Sequence[Condition] = (),
                 request_id: bytes | None = None) -> list[Result]:
        """Applies all changes or none, in order. The conditions need a path, and are evaluated before the first change."""
        required = [pb.TransactStep(require=pb.RequireRequest(mount=self.mount, condition=message))
                    for condition in when for message in condition.messages()]
        request = pb.TransactRequest(steps=required)
        for change in changes:
            step = request.steps.add(apply=change.message(self.mount), may_fail=change.may_fail)
            for path in (step.apply.path, step.apply.to_path, *(condition.path for condition in step.apply.conditions)):
                if path.start < 0:
                    path.start -= len(required)
        response = pb.TransactResponse.FromString(self._change("Transact", request, request_id))
        return [Result.parse(result) for result in response.results[len(required):]]

    create = _applying(steps.create)
    mkdir = _applying(steps.mkdir)
    symlink = _applying(steps.symlink)
    link = _applying(steps.link)
    rename = _applying(steps.rename)
    exchange = _applying(steps.exchange)
    unlink = _applying(steps.unlink)
    rmdir = _applying(steps.rmdir)
    remove_tree = _applying(steps.remove_tree)
    set_attributes = _applying(steps.set_attributes)
    set_xattr = _applying(steps.set_xattr)
    remove_xattr = _applying(steps.remove_xattr)
    set_content = _applying(steps.set_content)
    write = _applying(steps.write)
    append = _applying(steps.append)
    truncate = _applying(steps.truncate)
    set_checksum = _applying(steps.set_checksum)

    def makedirs(self, path: PathLike) -> Entry:
        """Creates a directory and its parents, unless it exists."""
        try:
            return self.apply(steps.mkdir(path, parents=True))
        except AlreadyExists:
            entry = self.stat(following(path))
            if not entry.is_directory:
                raise
            return entry

    def _last_entry(self, changes: list[Step]) -> Entry:
        entry = self.transact(changes)[-1].entry
        assert entry is not None
        return entry

    def put(self, path: PathLike, content: Content, *, parents: bool = False, when: Sequence[Condition] = ()) -> Entry:
        """Creates a file with its content, or replaces the content of the existing one. Either is one atomic change."""
        must_exist = any(condition.exists and condition.path is None for condition in when)
        for _ in range(_PUT_ATTEMPTS):
            try:
                if not must_exist:
                    return self._last_entry([steps.create(path, parents=parents, when=when),
                                             *_content_steps(steps.result_of(0), content)])
            except AlreadyExists:
                pass
            try:
                return self._last_entry(_content_steps(path, content, when))
            except NotFound:
                # Without a condition, another client has removed the file between the two calls.
                if must_exist:
                    raise
        raise NokvError("CONFLICT", f"other clients have created and removed {path!r} {_PUT_ATTEMPTS} times during this call")

    # Blobs

    def begin_uploads(self, count: int = 1, *, lease: float = 3600.0, near: int = 0) -> list[str]:
        """Returns new blob ids. A blob that no file refers to after `lease` seconds is released."""
        request = pb.BeginUploadsRequest(mount=self.mount, count=count, lease_ms=round(lease * 1000), near=near)
        return [blob.hex() for blob in self._call("BeginUploads", request, pb.UploadsResponse).blobs]

    def renew_uploads(self, blobs: Iterable[str], *, lease: float = 3600.0) -> None:
        for batch in _batches(map(bytes.fromhex, blobs)):
            request = pb.RenewUploadsRequest(mount=self.mount, blobs=batch, lease_ms=round(lease * 1000))
            self._call("RenewUploads", request, pb.UploadsResponse)

    def abort_uploads(self, blobs: Iterable[str]) -> None:
        """Releases the blobs that no file has referred to, and ignores the others. It is safe after an unknown outcome."""
        for batch in _batches(map(bytes.fromhex, blobs)):
            self._call("AbortUploads", pb.BlobsRequest(mount=self.mount, blobs=batch), pb.BlobsResponse)

    def released(self, *, after: str = "", limit: int = _PAGE) -> list[str]:
        """Returns blobs that no readable version refers to. They stay in this queue until they are acknowledged."""
        request = pb.ListReleasedBlobsRequest(mount=self.mount, after=bytes.fromhex(after), limit=limit)
        return [blob.hex() for blob in self._call("ListReleasedBlobs", request, pb.ListReleasedBlobsResponse).blobs]

    def acknowledge(self, blobs: Iterable[str]) -> None:
        """Removes blobs from the release queue. Delete their bytes first."""
        for batch in _batches(map(bytes.fromhex, blobs)):
            self._call("AcknowledgeBlobs", pb.BlobsRequest(mount=self.mount, blobs=batch), pb.BlobsResponse)

    def collect(self, delete: Callable[[str], object]) -> int:
        """Deletes and acknowledges all released blobs, and returns their number. `delete` must accept a blob that is already gone."""
        count = 0
        while blobs := self.released():
            for blob in blobs:
                delete(blob)
            self.acknowledge(blobs)
            count += len(blobs)
        return count

    # Snapshots and watches

    def snapshot(self, path: PathLike = "/", label: str = "", *, ttl: float = 0.0) -> Snapshot:
        """Retains the current version of a tree until it is retired, or for `ttl` seconds. A lost response is `UnknownOutcome`."""
        request = pb.SnapshotSubtreeRequest(mount=self.mount, root_inode=self.stat(following(path)).inode, label=label,
                                            ttl_ms=round(ttl * 1000))
        return Snapshot.parse(self._call("SnapshotSubtree", request, pb.SnapshotDetails, Repeat.NEVER))

    def snapshots(self) -> list[Snapshot]:
        response = self._call("ListSnapshots", pb.ListSnapshotsRequest(mount=self.mount), pb.ListSnapshotsResponse)
        return [Snapshot.parse(snapshot) for snapshot in response.snapshots]

    def retire_snapshot(self, snapshot: Snapshot) -> None:
        request = pb.RetireSnapshotSubtreeRequest(mount=self.mount, root_inode=snapshot.root, read_version=snapshot.version)
        self._call("RetireSnapshotSubtree", request, pb.SnapshotDetails, Repeat.NEVER)

    def watch(self, path: PathLike, *, cursor: int = 0, recursive: bool = False) -> Watch:
        """Starts a watch of a directory after `cursor`, which may be any version; 0 is now. The watch follows a renamed directory."""
        return Watch(self._connection, pb.WatchSubtreeRequest(
            mount=self.mount, directory=self.stat(following(path)).inode, cursor=cursor, recursive=recursive,
            progress_notify=True))
