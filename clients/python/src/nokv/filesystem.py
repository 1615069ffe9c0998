"""The fsspec file system for URLs of the form nokv://SERVERS/MOUNT[@SNAPSHOT]/PATH. Installing the package registers it."""

from __future__ import annotations

import datetime
import os
import time
from typing import Any, Mapping

from fsspec.spec import AbstractBufferedFile, AbstractFileSystem

from nokv.blobs import BlobStore, ContentReader, FsspecBlobStore
from nokv.client import Client
from nokv.errors import AlreadyExists, ConditionFailed, IsADirectory, NokvError, NotADirectory, NotFound
from nokv.model import MAX_INLINE_BYTES, Content, Entry, Extent, following
from nokv.steps import absent

_SCHEME = "nokv://"
_RENEW_SECONDS = 600


class NokvFileSystem(AbstractFileSystem):
    """The mounts of a NoKV database. A path is /MOUNT/PATH, or /MOUNT@SNAPSHOT/PATH with the label or version of a snapshot.

    `blobs` is the URL of the blob store, with `blob_options` for fsspec, or a `BlobStore`. For `locations` see `ContentReader`. The
    other options are those of `Client`.
    """

    protocol = "nokv"
    root_marker = "/"

    def __init__(self, servers: str = "localhost", *, blobs: str | BlobStore | None = None,
                 blob_options: Mapping[str, Any] | None = None, locations: Mapping[str, Mapping[str, Any]] | None = None,
                 **options: Any) -> None:
        super().__init__()
        for name in ("use_listings_cache", "listings_expiry_time", "max_paths", "skip_instance_cache"):
            options.pop(name, None)  # fsspec's own options; nothing is cached here.
        self._client = Client(servers, **options)
        self._blobs = FsspecBlobStore(blobs, **(blob_options or {})) if isinstance(blobs, str) else blobs
        self._locations = locations

    @staticmethod
    def _get_kwargs_from_urls(path: str) -> dict[str, str]:
        servers = path[len(_SCHEME):].partition("/")[0] if path.startswith(_SCHEME) else ""
        return {"servers": servers} if servers else {}

    @classmethod
    def _strip_protocol(cls, path: Any) -> Any:
        if isinstance(path, list):
            return [cls._strip_protocol(one) for one in path]
        text = str(path)
        return "/" + (text[len(_SCHEME):].partition("/")[2] if text.startswith(_SCHEME) else text).strip("/")

    def unstrip_protocol(self, name: str) -> str:
        return name if name.startswith(_SCHEME) else f"{_SCHEME}{','.join(self._client._connection.servers)}/{name.lstrip('/')}"

    def _split(self, path: str) -> tuple[Client, str, int]:
        """Returns the client of the mount, the path in the mount, and the version."""
        first, _, rest = self._strip_protocol(path)[1:].partition("/")
        mount, at, snapshot = first.partition("@")
        if not mount:
            raise NokvError("INVALID_ARGUMENT", f"path {path!r} names no mount; expected /MOUNT[@SNAPSHOT]/PATH")
        client = self._client.with_mount(mount)
        if not at:
            return client, "/" + rest, 0
        if snapshot.isascii() and snapshot.isdigit() and int(snapshot) > 0:
            return client, "/" + rest, int(snapshot)
        versions = {found.version for found in client.snapshots() if snapshot and found.label == snapshot}
        if not versions:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"mount {mount} has no snapshot {snapshot!r}")
        if len(versions) > 1:
            raise NokvError("INVALID_ARGUMENT", f"several snapshots are labelled {snapshot!r}; use one of {sorted(versions)}")
        return client, "/" + rest, versions.pop()

    def _writable(self, path: str) -> tuple[Client, str]:
        client, inner, version = self._split(path)
        if version:
            raise NokvError("READ_ONLY", f"cannot change {path}: it is in a snapshot")
        return client, inner

    def _stat(self, path: str, content: bool = False) -> tuple[Client, Entry]:
        client, inner, version = self._split(path)
        try:
            return client, client.stat(following(inner), version=version, content=content)
        except NotADirectory as error:
            raise NotFound("NOT_FOUND", error.message) from None

    @staticmethod
    def _details(name: str, entry: Entry) -> dict[str, Any]:
        kind = entry.type if entry.type in ("file", "directory") else "link" if entry.type == "symlink" else "other"
        return {"name": name, "type": kind, "size": entry.size, "mode": entry.mode, "uid": entry.uid, "gid": entry.gid,
                "mtime": entry.mtime_ns / 1e9, "created": entry.created_ns / 1e9, "ino": entry.inode, "version": entry.version}

    def info(self, path: str, **_: Any) -> dict[str, Any]:
        return self._details(self._strip_protocol(path), self._stat(path)[1])

    def _type(self, path: str) -> str | None:
        """Returns None only for a missing entry. fsspec's defaults would report an outage as one."""
        if self._strip_protocol(path) == "/":
            return "directory"
        try:
            return self._stat(path)[1].type
        except NotFound as error:
            if error.reason != "NOT_FOUND":
                raise
            return None

    def exists(self, path: str, **_: Any) -> bool:
        return self._type(path) is not None

    def isdir(self, path: str) -> bool:
        return self._type(path) == "directory"

    def isfile(self, path: str) -> bool:
        return self._type(path) == "file"

    def ls(self, path: str, detail: bool = True, **_: Any) -> list[Any]:
        name = self._strip_protocol(path)
        client, inner, version = self._split(path)
        try:
            listed = [self._details(f"{name}/{entry.name}", entry) for entry in client.listdir(inner, version=version)]
        except NotADirectory:
            listed = [self.info(path)]
        return listed if detail else [details["name"] for details in listed]

    def find(self, path: str, maxdepth: int | None = None, withdirs: bool = False, detail: bool = False, **_: Any) -> Any:
        """Lists a tree at one version. Unlike fsspec's default, it fails instead of skipping a directory that it cannot read."""
        name = self._strip_protocol(path)
        client, inner, version = self._split(path)
        try:
            top = client.stat(following(inner), version=version)
        except (NotFound, NotADirectory) as error:
            if error.reason == "MOUNT_NOT_FOUND":
                raise
            return {} if detail else []
        found = {name: self._details(name, top)} if withdirs or not top.is_directory else {}
        directories = [("", 1)] if top.is_directory else []
        while directories:
            below, depth = directories.pop()
            for entry in client.listdir(inner + below, version=top.read_version):
                relative = f"{below}/{entry.name}"
                if withdirs or not entry.is_directory:
                    found[name + relative] = self._details(name + relative, entry)
                if entry.is_directory and (maxdepth is None or depth < maxdepth):
                    directories.append((relative, depth + 1))
        return dict(sorted(found.items())) if detail else sorted(found)

    def modified(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["mtime"], datetime.timezone.utc)

    def created(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["created"], datetime.timezone.utc)

    def cat_file(self, path: str, start: int | None = None, end: int | None = None, **_: Any) -> bytes:
        client, entry = self._stat(path, content=True)
        start, end, _step = slice(start, end).indices(entry.size)
        return ContentReader(client, self._blobs, self._locations).read(entry, start, end)

    def _open(self, path: str, mode: str = "rb", block_size: int | None = None, autocommit: bool = True,
              cache_options: Any = None, **options: Any) -> AbstractBufferedFile:
        if mode == "rb":
            client, entry = self._stat(path, content=True)
            if entry.is_directory:
                raise IsADirectory("IS_A_DIRECTORY", f"cannot open {path}: it is a directory")
            return _ReadFile(self, path, entry, ContentReader(client, self._blobs, self._locations), block_size,
                             options.get("cache_type", "readahead"), cache_options)
        if mode not in ("wb", "xb"):
            raise NotImplementedError(f"mode {mode!r} is not supported; use r, w or x")
        return _WrittenFile(self, path, *self._writable(path), self._blobs, mode == "xb", block_size, autocommit)

    def mkdir(self, path: str, create_parents: bool = True, **_: Any) -> None:
        client, inner = self._writable(path)
        client.mkdir(inner, parents=create_parents)

    def makedirs(self, path: str, exist_ok: bool = False) -> None:
        client, inner = self._writable(path)
        if not exist_ok:
            client.mkdir(inner, parents=True)
        elif inner != "/":
            client.makedirs(inner)

    def rmdir(self, path: str) -> None:
        client, inner = self._writable(path)
        client.rmdir(inner)

    def _expand(self, paths: Any) -> list[str]:
        """Returns the paths that a list or pattern names, without what is below them."""
        if isinstance(paths, (list, tuple)):
            return [path for one in paths for path in self._expand(one)]
        path = self._strip_protocol(paths)
        matches: list[str] = self.glob(path) if _is_pattern(path) else [path]
        if not matches:
            raise NotFound("NOT_FOUND", f"nothing matches {path}")
        return matches

    def rm_file(self, path: str) -> None:
        client, inner = self._writable(path)
        client.unlink(inner)

    def rm(self, path: Any, recursive: bool = False, maxdepth: int | None = None) -> None:
        """Removes entries. A symlink is never followed, and a tree goes to the trash in one step."""
        if maxdepth is not None:
            raise NotImplementedError("rm does not support maxdepth")
        for one in sorted(set(self._expand(path)), reverse=True):
            _remove(*self._writable(one), recursive)

    def mv(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None, **_: Any) -> None:
        """Renames each entry atomically, with everything below it. It never copies, so it fails between mounts."""
        if maxdepth is not None:
            raise NotImplementedError("mv does not support maxdepth")
        sources = self._expand(path1)
        if isinstance(path2, (list, tuple)):
            targets = list(path2)
        elif isinstance(path1, (list, tuple)) or _is_pattern(str(path1)) or str(path2).endswith("/") or (
                self._strip_protocol(path2) != sources[0] and self.isdir(path2)):
            targets = [f"{self._strip_protocol(path2)}/{source.rpartition('/')[2]}" for source in sources]
        else:
            targets = [path2]
        if len(targets) != len(sources) or len(set(targets)) != len(sources):
            raise ValueError(f"cannot move {len(sources)} entries to {len(set(targets))} distinct names")
        for source, target in zip(sources, targets):
            (client, old), (other, new) = self._writable(source), self._writable(target)
            if client.mount != other.mount:
                raise NokvError("CROSS_MOUNT", f"cannot move {source} to mount {other.mount}; copy it and then remove it")
            client.rename(old, new, parents=True)

    def cp_file(self, path1: str, path2: str, **_: Any) -> None:
        """Copies the references of a file. Only between mounts are the bytes of blobs copied."""
        client, entry = self._stat(path1, content=True)
        target, inner = self._writable(path2)
        if entry.is_directory:
            self.makedirs(path2, exist_ok=True)
        elif entry.content is None:
            raise NokvError("UNSUPPORTED", f"cannot copy {path1}: it is a {entry.type}")
        elif entry.content.kind == "none" and entry.size > 0:
            raise NokvError("UNSUPPORTED", f"cannot copy {path1}: NoKV has no reference to its {entry.size} bytes")
        elif entry.content.kind != "extents":
            target.put(inner, entry.content, parents=True)
        elif client.mount == target.mount:
            target.put(inner, Content.of_extents(client.extents(entry), entry.size, entry.content.checksum), parents=True)
        else:
            reader = ContentReader(client, self._blobs)
            with self.open(path2, "wb") as file:
                for start in range(0, entry.size, file.blocksize):
                    file.write(reader.read(entry, start, start + file.blocksize))


def _is_pattern(path: str) -> bool:
    return any(mark in path for mark in "*?[")


def _remove(client: Client, path: str, recursive: bool) -> None:
    try:
        client.unlink(path)
        return
    except IsADirectory:
        pass
    if recursive:
        try:
            client.remove_tree(path)
            return
        except NokvError as error:
            # A user with a POSIX identity must remove a tree entry by entry.
            if error.reason != "UNSUPPORTED":
                raise
        for entry in client.listdir(path):
            _remove(client, f"{path}/{entry.name}", True)
    client.rmdir(path)


class _ReadFile(AbstractBufferedFile):
    """A file as of the version at which it was opened."""

    def __init__(self, filesystem: NokvFileSystem, path: str, entry: Entry, reader: ContentReader, block_size: int | None,
                 cache_type: str, cache_options: Any) -> None:
        self._arguments = (filesystem, path, entry, reader, block_size, cache_type, cache_options)
        self._entry = entry
        self._reader = reader
        self.details = filesystem._details(path, entry)
        super().__init__(filesystem, path, "rb", block_size, cache_type=cache_type, cache_options=cache_options, size=entry.size)

    def __reduce__(self) -> tuple[Any, ...]:
        return _ReadFile, self._arguments, {"loc": self.loc}

    def _fetch_range(self, start: int, end: int) -> bytes:
        return self._reader.read(self._entry, start, end)


class _WrittenFile(AbstractBufferedFile):
    """A file that is uploaded block by block. It appears, or replaces the old content, atomically when it is closed."""

    def __init__(self, filesystem: NokvFileSystem, path: str, client: Client, inner: str, blobs: BlobStore | None,
                 exclusive: bool, block_size: int | None, autocommit: bool) -> None:
        self._client = client
        self._inner = inner
        self._blobs = blobs
        self._exclusive = exclusive
        self._extents: list[Extent] = []
        self._inline = b""
        self._renewed = time.monotonic()
        self._discarded = False
        self._pid = os.getpid()
        super().__init__(filesystem, path, "wb", block_size, autocommit)

    def _upload_chunk(self, final: bool = False) -> bool:
        # The finalizer in a forked child must not commit the beginning of its parent's file.
        if self._discarded or os.getpid() != self._pid:
            return True
        data = self.buffer.getvalue()
        try:
            if final and not self._extents and len(data) <= MAX_INLINE_BYTES:
                self._inline = data
            elif data:
                self._upload(data)
        except BaseException:
            self._discarded = True  # The leases release what was uploaded.
            raise
        if final and self.autocommit:
            self.commit()
        return True

    def _upload(self, data: bytes) -> None:
        if self._blobs is None:
            raise NokvError("UNSUPPORTED", f"cannot write more than {MAX_INLINE_BYTES} bytes to {self.path}; set the option blobs")
        if time.monotonic() - self._renewed > _RENEW_SECONDS:
            self._client.renew_uploads(extent.blob for extent in self._extents)
            self._renewed = time.monotonic()
        blob = self._client.begin_uploads()[0]
        self._blobs.write(blob, data)
        self._extents.append(Extent(self._extents[-1].offset + self._extents[-1].length if self._extents else 0, len(data), blob))

    def commit(self) -> None:
        if self._discarded:
            raise NokvError("IO_ERROR", f"cannot commit {self.path}: its upload has failed or was discarded")
        self._discarded = True  # A failed commit must not be repeated by the finalizer.
        content = Content.of_extents(self._extents) if self._extents else Content.inline(self._inline)
        try:
            self._client.put(self._inner, content, parents=True, when=[absent()] if self._exclusive else [])
        except ConditionFailed:
            self.discard()
            raise AlreadyExists("ALREADY_EXISTS", f"cannot create {self.path}: it exists") from None

    def discard(self) -> None:
        self._discarded = True
        self._client.abort_uploads(extent.blob for extent in self._extents)

    def __exit__(self, kind: object, *_: object) -> None:
        try:
            if kind is not None:
                self.discard()
        finally:
            self.close()
