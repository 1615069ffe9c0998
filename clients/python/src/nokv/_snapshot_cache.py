"""The cache of the listed entries of snapshots, with their content references.

A version never changes. But a label can move, a snapshot can be retired and a grant can be revoked, so the server must confirm a listing
once a second while it is in use. The cache has no lock, which a fork could inherit: each update is one operation on a dictionary.
"""

from __future__ import annotations

import contextlib
import dataclasses
import operator
import pickle
import time
from itertools import islice
from typing import Iterable

from nokv import _batches, trees
from nokv._calls import PAGE
from nokv.client import Client
from nokv.errors import NokvError, PermissionDenied
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Content, Entry, Path, decode, encode, following

DEFAULT_CACHE_BYTES = 256 << 20
LEASE_SECONDS = 1.0
# The memory of a dictionary's slot, and of the headers of its key and value.
_SLOT_BYTES = 130
_MISSES_PER_PAGE = 16
_MAX_MISSED_DIRECTORIES = 100_000
_FIELDS = [field.name for field in dataclasses.fields(Entry)]
_CONTENT, _XATTRS, _INODE, _TYPE = map(_FIELDS.index, ("content", "xattrs", "inode", "type"))
_values = operator.attrgetter(*_FIELDS)


class ListedVersion:
    """The cached entries of one version that were listed under one name, such as /ml@v1. Entries are serialized, which saves memory."""

    def __init__(self, cache: SnapshotCache, client: Client, name: str, path: str, former: str, version: int) -> None:
        """`path` is a listed path in the mount, at which `name` means the path `former` of `version`."""
        self.client = client
        self.version = version
        self.bytes = 0
        self._cache = cache
        self._name = name
        self._path = path
        self._former = former
        self._entries: dict[str, bytes] = {}
        self._contents: dict[int, bytes] = {}
        self._xattrs: dict[int, dict[str, bytes]] = {}
        self._tops: dict[int, None] = {}  # The inodes of the directories at which listings have started.
        self._excluded: tuple[str, ...] = ()
        self._renew()
        self._labelled = self._read_label()

    def _renew(self) -> None:
        self.expires, self._generation = time.monotonic() + LEASE_SECONDS, trees.snapshot_generation

    def _read_label(self) -> set[tuple[int, int]] | None:
        """Returns the root and version of each snapshot that the name can mean, or None if it no longer means this version."""
        resolved = self.client._resolve_path(self._name, self._path)
        if resolved.version != self.version or resolved.path != self._former or resolved.children:
            return None
        if resolved.snapshot is None or resolved.snapshot.fixed or resolved.snapshot.label != self._name:
            return set()
        return {(found.root, found.version) for found in self.client.snapshots() if found.label == self._name}

    def is_valid(self) -> bool:
        """Returns whether uncached calls would still give these entries."""
        if time.monotonic() < self.expires and self._generation == trees.snapshot_generation:
            return self._labelled is not None
        with _batches.server_call():  # Most threads of a batch wait here, and then find the lease renewed.
            if time.monotonic() >= self.expires or self._generation != trees.snapshot_generation:
                try:
                    if self._read_label() != self._labelled or None in self.client.stat_inodes(list(self._tops), version=self.version):
                        self._labelled = None
                except NokvError as error:
                    if error.reason not in ("SNAPSHOT_NOT_FOUND", "MOUNT_NOT_FOUND", "NOT_FOUND", "INVALID_ARGUMENT", "VERSION_TOO_OLD"):
                        raise
                    self._labelled = None  # The uncached call reports the reason.
                self._renew()
        return self._labelled is not None

    def add_top(self, path: str, top: Entry) -> None:
        """Records the start of a listing. A user who may read it may read all below it."""
        self._tops[top.inode] = None
        self._put(path, top)

    def add(self, directory: str, entries: Iterable[Entry]) -> None:
        """Caches the entries of a directory, unless the label means another snapshot there."""
        if f"{directory}/".startswith(self._excluded):
            return
        others = {root for root, version in self._labelled or () if version != self.version}
        for entry in entries:
            if entry.inode in others:
                self._excluded += (f"{directory}/{entry.name}/",)
            elif entry.type != "symlink":
                self._put(f"{directory}/{entry.name}", entry)

    def _put(self, path: str, entry: Entry) -> None:
        if path not in self._entries and self._cache.has_room(self):
            self._entries[path] = packed = pickle.dumps(_values(entry))
            self.bytes += _SLOT_BYTES + len(path) + len(packed)

    def load_contents(self, entries: Iterable[Entry]) -> None:
        """Reads the content references of files, a page for each call."""
        inodes = [entry.inode for entry in entries if entry.type == "file" and entry.inode not in self._contents]
        while inodes and self._cache.has_room(self):
            request = pb.BatchGetContentRequest(mount=self.client.mount, version=self.version, inodes=inodes[:PAGE])
            try:
                results = self.client._call("BatchGetContent", request, pb.BatchGetContentResponse).answers
            except NokvError as error:
                if error.reason != "VERSION_TOO_OLD":
                    raise
                return  # A version can outlive its blobs, and its names can still be listed.
            contents = {inode: found.content for inode, found in zip(inodes, results) if found.HasField("content")}
            self._load_xattrs([inode for inode, content in contents.items() if content.location and content.checksum and not content.etag])
            for inode, content in contents.items():
                self._contents[inode] = packed = content.SerializeToString()
                self.bytes += _SLOT_BYTES + len(packed)
            del inodes[:len(results)]

    def _load_xattrs(self, inodes: list[int]) -> None:
        """Reads the attributes that show whether the checksums of these locations are ETags."""
        while inodes:
            request = pb.ListXattrsRequest(mount=self.client.mount, version=self.version, inode=inodes[0], further_inodes=inodes[1:])
            response = self.client._call("ListXattrs", request, pb.ListXattrsResponse)
            for inode, found in zip(inodes, (response.xattrs, *(further.xattrs for further in response.further))):
                if kept := {decode(xattr.name): xattr.value for xattr in found if xattr.name in (b"user.etag", b"user.md5")}:
                    self._xattrs[inode] = kept
                    self.bytes += 3 * _SLOT_BYTES + sum(map(len, kept.values()))
            inodes = inodes[1 + len(response.further):]

    def has(self, path: str) -> bool:
        return path in self._entries

    def entry(self, path: str, content: bool) -> Entry | None:
        """Returns an entry that this cache has, or None if it lacks the requested content."""
        values = list(pickle.loads(self._entries[path]))
        if content and values[_TYPE] == "file":
            packed = self._contents.get(values[_INODE])
            if packed is None:
                return None
            values[_CONTENT] = Content.parse(pb.Content.FromString(packed))
            values[_XATTRS] = self._xattrs.get(values[_INODE], {})
        return Entry(*values)


class SnapshotCache:
    """The listed versions of one file system, within a limit of bytes. Paths are those of the file system. Thread-safe.

    When it is full, it drops the versions that are not in use, and otherwise caches no more. An epoch reads each file once, so evicting
    the least recently used file would always evict the next one that is needed.
    """

    def __init__(self, max_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._versions: dict[tuple[str, int, str, str], ListedVersion] = {}
        self._misses: dict[tuple[str, int], int] = {}
        self._next_pages: dict[tuple[str, int], bytes] = {}  # The name after which the listing of each directory continues.

    def has_room(self, wanting: ListedVersion) -> bool:
        versions = self._versions.copy()
        used = sum(listed.bytes for listed in versions.values())
        if used >= self._max_bytes:
            for key, listed in versions.items():
                if listed is not wanting and listed.expires < time.monotonic():
                    self._versions.pop(key, None)
                    used -= listed.bytes
        return used < self._max_bytes

    def begin(self, client: Client, path: str, former: str, top: Entry) -> ListedVersion | None:
        """Returns the cache for a listing of `top`, whose path in the snapshot is `former`, or None if `path` names no snapshot."""
        first, _, rest = path[1:].partition("/")
        name = first.partition("@")[2]
        if not name or not self._max_bytes:
            return None
        # Each new path of a renamed directory is validated by itself, because the directory can be renamed again.
        now, then = ("/" + rest).split("/"), former.split("/")
        while now and then and now[-1] == then[-1]:
            del now[-1], then[-1]
        key = (f"/{first}/", top.read_version, "/".join(now), "/".join(then))
        listed = self._versions.get(key)
        if listed is None or not listed.is_valid():
            for other, earlier in self._versions.copy().items():
                if other[0] == key[0]:
                    earlier.expires = 0.0  # The label may have moved to the new version.
            listed = self._versions[key] = ListedVersion(self, client, name, "/" + rest, former, top.read_version)
        listed.add_top(path, top)
        return listed

    def find(self, path: str, content: bool) -> tuple[Client, Entry] | None:
        """Returns a cached entry with the client of its mount."""
        for key, listed in self._versions.copy().items():
            if listed.has(path):
                if listed.is_valid():
                    entry = listed.entry(path, content)
                    return None if entry is None else (listed.client, entry)
                self._versions.pop(key, None)
        return None

    def missed(self, client: Client, path: str, former: str, version: int) -> None:
        """Counts the read of an uncached file, and lists a page of its directory after every few.

        A spawned worker, or a job that reads the paths of a manifest, then needs no listing of its own.
        """
        directory = path.rpartition("/")[0]
        key = (directory, version)
        if len(self._misses) > _MAX_MISSED_DIRECTORIES:
            self._misses, self._next_pages = {}, {}
        misses = self._misses[key] = self._misses.get(key, 0) + 1
        if misses % _MISSES_PER_PAGE or not self._max_bytes:
            return
        inner = former.rpartition("/")[0] or "/"
        # The user may read the file without the right to list its directory.
        with contextlib.suppress(PermissionDenied):
            top = client.stat(following(inner), version=version)
            listed = self.begin(client, directory, inner, top)
            if listed is None or not self.has_room(listed):
                return
            request = pb.ReadDirRequest(mount=client.mount, limit=PAGE, version=version)
            if after := self._next_pages.pop(key, None):
                request.after = after
            page = list(islice(client._list(Path(start=top.inode), request), PAGE))
            listed.load_contents(page)
            listed.add(directory, page)
            if len(page) == PAGE:
                self._next_pages[key] = encode(page[-1].name)
