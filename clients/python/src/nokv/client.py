"""The client of one mount."""

from __future__ import annotations

import copy
import functools
import os
import pathlib
from dataclasses import replace
from typing import Callable, Concatenate, Iterable, Iterator, ParamSpec, Mapping, Sequence

from nokv import _discovery, steps
from nokv._calls import PAGE, batches, millis
from nokv._connection import Connection
from nokv._transfers import ServedBlobs
from nokv._wire import Tls
from nokv.admin import AdminCalls
from nokv.drafts import DraftCalls
from nokv.errors import AlreadyExists, NokvError, NotADirectory, NotFound
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.journal import JournalCalls
from nokv.leases import LeaseCalls
from nokv.model import Content, Cursor, Entry, Extent, Identity, PathLike, Usage, decode, encode, enum_name, following, path_message
from nokv.patches import PatchCalls
from nokv.sessions import SessionCalls
from nokv.steps import Condition, Step
from nokv.watch import Watch

_PUT_ATTEMPTS = 64
_MAX_EXTENTS = 10_000
_P = ParamSpec("_P")


def _applying(build: Callable[_P, Step]) -> Callable[Concatenate[Client, _P], Entry]:
    """Turns a function of `nokv.steps` into a method that applies its step."""

    def method(client: Client, /, *args: _P.args, **kwargs: _P.kwargs) -> Entry:
        return client.apply(build(*args, **kwargs))

    functools.update_wrapper(method, build, assigned=("__name__", "__doc__"))
    del method.__dict__["__wrapped__"]  # The signature has one more parameter than that of `build`.
    return method


def content_steps(path: PathLike, content: Content, when: Sequence[Condition] = ()) -> list[Step]:
    """Returns the steps that set a content, which may have more extents than one change takes."""
    extents = content.extents
    first = steps.set_content(path, replace(content, extents=extents[:_MAX_EXTENTS]), when=when)
    rest = [steps.write(path, extents[at:at + _MAX_EXTENTS]) for at in range(_MAX_EXTENTS, len(extents), _MAX_EXTENTS)]
    return [first, *rest] + ([steps.set_checksum(path, content.checksum)] if rest and content.checksum else [])


class Client(DraftCalls, AdminCalls, SessionCalls, JournalCalls, PatchCalls, LeaseCalls):
    """A mount of a NoKV server or cluster. Thread-safe, picklable, and usable after a fork; create one for the whole program.

    `servers` is "HOST[:PORT],...", a list, or a URL nokv://SERVERS/MOUNT. Without it, the client uses NOKV_URL, or else the server of the
    surrounding project, that of the latest `nokv login`, or localhost. With a URL, a project or the servers of NOKV_URL, the login defaults to
    NOKV_USER and NOKV_PASSWORD, or NOKV_TOKEN_FILE. Otherwise the client uses the stored login of its servers.
    A call is retried, on the next server if necessary, for `timeout` seconds. A change is
    applied at most once. `ca_file` turns TLS on and names the trusted certificates. Reads take a `version`; 0 is the latest.
    `token_file` has a JSON Web Token in place of a user and a password, and is read again for each call.
    With `leader_routing`, a busy client of a cluster also connects to the leaders of regions.
    """

    def __init__(self, servers: str | Sequence[str] | None = None, mount: str | None = None, *, user: str | None = None,
                 password: str | None = None, tls: bool = False, ca_file: str | os.PathLike[str] | None = None,
                 identity: Identity | None = None, timeout: float = 30.0, token_file: str | os.PathLike[str] | None = None,
                 leader_routing: bool = True) -> None:
        target = _discovery.find() if servers is None else None
        if isinstance(servers, str) and servers.startswith(_discovery.SCHEME):
            target = _discovery.parse_url(servers, "the argument servers", pathlib.Path())
        elif servers is not None:
            target = _discovery.of_addresses(servers)
        given_ca_file = ca_file
        if target is not None:
            servers, mount, tls = target.servers, target.mount if mount is None else mount, tls or target.tls
            ca_file = ca_file or (target.ca_file if tls else None)
            if user is None and token_file is None:
                user = os.environ.get("NOKV_USER") or None
                token_file = None if user else os.environ.get("NOKV_TOKEN_FILE") or None
            if user is not None and password is None:
                password = os.environ.get("NOKV_PASSWORD")
        stored = None if servers is None else _discovery.stored_login(servers, target)
        if stored is not None:
            if password is None and token_file is None and user in (None, stored.user):
                # A URL can come from other people, so its CA file must not decide who receives the stored credentials.
                user, password, token_file, ca_file = stored.user, stored.password, stored.token_file, given_ca_file
            tls, ca_file = True, ca_file or stored.ca_file
        roots = None
        if ca_file is not None:
            with open(ca_file, "rb") as file:
                roots = file.read()
        self.mount = "default" if mount is None else mount
        self._connection = Connection("localhost" if servers is None else servers, user, password,
                                      Tls(roots) if tls or roots is not None else None, identity, timeout, token_file, leader_routing)
        if target is not None and target.directory_id is not None:
            self._connection.require_directory(target.directory_id)

    def with_mount(self, mount: str) -> Client:
        """Returns a client of another mount that shares the connection."""
        other = copy.copy(self)
        other.mount = mount
        return other

    def _with_metadata(self, key: str, value: int) -> Client:
        other = copy.copy(self)
        other._metadata = tuple({**dict(self._metadata), key: str(value)}.items())
        return other

    def with_era(self, era: int) -> Client:
        """Returns a client that makes its changes under the era of a subtree authority."""
        return self._with_metadata("nokv-era", era)

    def with_staleness(self, seconds: float) -> Client:
        """Returns a client whose reads of the latest version may miss the changes of the last `seconds`."""
        return self._with_metadata("nokv-max-staleness-ms", millis(seconds))

    def close(self) -> None:
        """Closes the channels of this process. A later call opens new ones."""
        self._connection.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # Reads

    def exists(self, path: PathLike, *, version: int = 0) -> bool:
        try:
            self.stat(path, version=version)
            return True
        except (NotFound, NotADirectory) as error:
            if error.reason == "MOUNT_NOT_FOUND":
                raise
            return False

    def walk(self, path: PathLike, *, prefix: str = "", version: int = 0) -> Iterator[tuple[str, Entry]]:
        """Yields everything below a directory with its relative path, in the order of S3 keys. A directory's path ends in a slash."""
        listing = pb.ListSubtreeRequest(mount=self.mount, prefix=encode(prefix), directories=pb.LISTED_DIRECTORIES_ALL,
                                        limit=PAGE, version=version)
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
            yield from (part for extent in known.extents if (part := extent.clip(start, end)).length > 0)
            start = max(start, known.next) if known.next else end
        while start < end:
            request = pb.GetContentRequest(mount=self.mount, inode=entry.inode, offset=start, length=end - start,
                                           version=entry.read_version)
            page = self._call("GetContent", request, pb.GetContentResponse).content
            yield from map(Extent.parse, page.extents)
            start = page.next or end

    # Changes

    create = _applying(steps.create)
    mkdir = _applying(steps.mkdir)
    mknod = _applying(steps.mknod)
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
    punch = _applying(steps.punch)
    compact = _applying(steps.compact)
    set_checksum = _applying(steps.set_checksum)

    def makedirs(self, path: PathLike, *, mode: int | None = None) -> Entry:
        """Creates a directory and its parents, unless it exists. `mode` applies only to the last directory."""
        try:
            return self.apply(steps.mkdir(path, mode=mode, parents=True))
        except AlreadyExists:
            entry = self.stat(following(path))
            if not entry.is_directory:
                raise
            return entry

    def _last_entry(self, changes: list[Step]) -> Entry:
        entry = self.transact(changes)[-1].entry
        assert entry is not None
        return entry

    def put(self, path: PathLike, content: Content, *, parents: bool = False, when: Sequence[Condition] = (),
            mode: int | None = None) -> Entry:
        """Creates a file with its content and `mode`, or replaces only the content of the existing one. Either is one atomic change."""
        must_exist = any(condition.exists and condition.path is None for condition in when)
        for _ in range(_PUT_ATTEMPTS):
            try:
                if not must_exist:
                    return self._last_entry([steps.create(path, mode=mode, parents=parents, when=when),
                                             *content_steps(steps.result_of(0), content)])
            except AlreadyExists:
                pass
            try:
                return self._last_entry(content_steps(path, content, when))
            except NotFound:
                # Without a condition, another client has removed the file between the two calls.
                if must_exist:
                    raise
        raise NokvError("CONFLICT", f"other clients have created and removed {path!r} {_PUT_ATTEMPTS} times during this call")

    # Blobs

    def begin_uploads(self, count: int = 1, *, lease: float = 3600.0, near: int = 0) -> list[str]:
        """Returns new blob ids. A blob that no file refers to after `lease` seconds is released."""
        request = pb.BeginUploadsRequest(mount=self.mount, count=count, lease_ms=millis(lease), near=near)
        return [blob.hex() for blob in self._call("BeginUploads", request, pb.UploadsResponse).blobs]

    def write_blobs(self, blobs: Mapping[str, bytes]) -> None:
        """Stores the caller's own uploads through the server. Each has 1 byte to 16 MiB, and its length is its extents' `checksum_offset`."""
        ServedBlobs(self).write(blobs.items())

    def adopt_blobs(self, blobs: Iterable[str], *, lease: float = 3600.0) -> None:
        """Takes over the blobs of an export as uploads of this mount. Only an administrator may call it."""
        for batch in batches(map(bytes.fromhex, blobs)):
            self._call("BeginUploads", pb.BeginUploadsRequest(mount=self.mount, adopt=batch, lease_ms=millis(lease)),
                       pb.UploadsResponse)

    def renew_uploads(self, blobs: Iterable[str], *, lease: float = 3600.0) -> None:
        for batch in batches(map(bytes.fromhex, blobs)):
            request = pb.RenewUploadsRequest(mount=self.mount, blobs=batch, lease_ms=millis(lease))
            self._call("RenewUploads", request, pb.UploadsResponse)

    def abort_uploads(self, blobs: Iterable[str]) -> None:
        """Releases the blobs that no file has referred to, and ignores the others. It is safe after an unknown outcome."""
        for batch in batches(map(bytes.fromhex, blobs)):
            self._call("AbortUploads", pb.BlobsRequest(mount=self.mount, blobs=batch), pb.BlobsResponse)

    def blob_states(self, blobs: Iterable[str]) -> list[str]:
        """Returns the state of each blob: "uploading", "referenced", "released" or "unknown"."""
        return [enum_name(pb.GetBlobStatesResponse.State, state) for batch in batches(map(bytes.fromhex, blobs))
                for state in self._call("GetBlobStates", pb.BlobsRequest(mount=self.mount, blobs=batch),
                                        pb.GetBlobStatesResponse).states]

    def retained_bytes(self) -> dict[str, tuple[int, int]]:
        """Returns the bytes of deleted files that "trash", "history", "snapshots" and "backups" keep at least, each with the Unix ms of its end or 0."""
        response = self._call("MeasureRetainedBlobs", pb.MeasureRetainedBlobsRequest(mount=self.mount), pb.MeasureRetainedBlobsResponse)
        return {enum_name(pb.RetainedBytesInfo.Cause, one.cause): (one.bytes, one.until_ms) for one in response.retained}

    def released(self, *, after: str = "", limit: int = PAGE) -> list[str]:
        """Returns blobs that no readable version refers to. They stay in this queue until they are acknowledged."""
        request = pb.ListReleasedBlobsRequest(mount=self.mount, after=bytes.fromhex(after), limit=limit)
        return [blob.hex() for blob in self._call("ListReleasedBlobs", request, pb.ListReleasedBlobsResponse).blobs]

    def acknowledge(self, blobs: Iterable[str]) -> None:
        """Removes blobs from the release queue. Delete their bytes first."""
        for batch in batches(map(bytes.fromhex, blobs)):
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

    # Watches

    def watch(self, path: PathLike, *, cursor: int = 0, recursive: bool = False, labels: bool = False) -> Watch:
        """Starts a watch of a directory after `cursor`, which may be any version; 0 is now. The watch follows a renamed directory.

        With `labels`, the watch is recursive, and also reports new fixed snapshots.
        """
        return Watch(self._connection, pb.WatchSubtreeRequest(
            mount=self.mount, directory=self._inode(path), cursor=cursor, recursive=recursive or labels, labels=labels,
            progress_notify=True, database_id=cursor.database_id if isinstance(cursor, Cursor) else 0))
