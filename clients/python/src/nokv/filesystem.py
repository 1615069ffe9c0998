"""The fsspec file system for URLs of the form nokv://SERVERS/MOUNT[@SNAPSHOT]/PATH. Installing the package registers it."""

from __future__ import annotations

import contextlib
import datetime
import functools
import os
import threading
from glob import has_magic
from typing import Any, Callable, ContextManager, Iterator, Mapping, Sequence

from fsspec.callbacks import NoOpCallback
from fsspec.compression import compr
from fsspec.core import get_compression
from fsspec.implementations.local import LocalFileSystem
from fsspec.spec import AbstractBufferedFile, AbstractFileSystem

from nokv import _batches, _discovery, _local, _modes, _patterns, steps
from nokv._calls import batches
from nokv._listing import TreeListings
from nokv._mapping import Mapper
from nokv._read_directories import ReadDirectories
from nokv._reading import ReadFile
from nokv._snapshot_cache import DEFAULT_CACHE_BYTES, SnapshotCache
from nokv._transactions import OpenTransactions, SharedTransaction
from nokv._url_servers import UrlServers
from nokv._writing import AppendedFile, CompressedFile, UploadBatch, WrittenFile, already_exists
from nokv.blobs import BlobStore, BlobStores, ContentReader, FsspecBlobStore
from nokv.client import Client
from nokv.errors import MISSING_FILE_ERRORS, IsADirectory, NokvError, NotADirectory, NotFound
from nokv.model import Content, Entry, following
from nokv.trees import ResolvedPath

_SCHEME = "nokv://"
# The memory of a download, with its read-ahead.
_BUFFERED_BLOCKS = 4
# The host that means the discovered server. An empty host does too, but some libraries merge the slashes of a URL.
_DISCOVERED = "_"


class _MountClient(Client):
    """A client that does not report a missing mount as FileNotFoundError, which callers would take for a missing file."""

    @staticmethod
    def _checked(call: Callable[..., Any], *arguments: Any) -> Any:
        try:
            return call(*arguments)
        except NotFound as error:
            if error.reason == "NOT_FOUND":
                raise
            raise NokvError(error.reason, error.message) from None

    def _call(self, *arguments: Any, **options: Any) -> Any:
        return self._checked(functools.partial(super()._call, **options), *arguments)

    def _change(self, *arguments: Any) -> Any:
        return self._checked(super()._change, *arguments)


class _GlobbedName(str):
    """A path that keeps its servers when "nokv://" is put before it, which is how Hugging Face's datasets turns matches into URLs."""

    servers = ""

    def __radd__(self, prefix: str) -> str:
        return "".join((prefix, self.servers if prefix == _SCHEME else "", self))

    def __reduce__(self) -> tuple[Any, ...]:
        return str, (str(self),)


class NokvFileSystem(AbstractFileSystem):
    """The mounts of a NoKV database. A path is /MOUNT/PATH, or /MOUNT@SNAPSHOT/PATH with the label or version of a snapshot.

    Blobs are in the store that their mount records. For a mount without one, `blobs` is a URL or a `BlobStore`. `blob_options` are the
    fsspec options of the store, such as credentials. For `locations` see `ContentReader`. A batch reads `batch_size` files at once,
    with at most `batch_bytes` in flight. The listings of snapshots are cached in up to `snapshot_cache_bytes`. `sha256` records the
    checksum of each written file, and `block_size` is the default for reads. The other options are those of `Client`.
    """

    protocol = "nokv"
    root_marker = "/"
    _extra_tokenize_attributes = ("_surroundings",)
    _surroundings = _discovery.CacheKey()

    def __init__(self, servers: str | None = None, *, blobs: str | BlobStore | None = None,
                 blob_options: Mapping[str, Any] | None = None, locations: Mapping[str, Mapping[str, Any]] | None = None,
                 batch_size: int = _batches.DEFAULT_BATCH_SIZE, batch_bytes: int = _batches.DEFAULT_BATCH_BYTES,
                 snapshot_cache_bytes: int = DEFAULT_CACHE_BYTES, sha256: bool = False, block_size: int | None = None,
                 **options: Any) -> None:
        super().__init__()
        if batch_size < 1 or batch_bytes < 1 or snapshot_cache_bytes < 0:
            raise ValueError(f"batch_size {batch_size} and batch_bytes {batch_bytes} must be positive, and snapshot_cache_bytes "
                             f"{snapshot_cache_bytes} must not be negative")
        self._sha256 = sha256
        self._block_size = block_size or None  # Hugging Face's streaming loaders pass 0.
        self._batch_size = batch_size
        self._batch_bytes = batch_bytes
        self._listed = SnapshotCache(snapshot_cache_bytes)
        self._read_directories = ReadDirectories()
        for name in ("use_listings_cache", "listings_expiry_time", "max_paths", "skip_instance_cache", "asynchronous", "loop"):
            options.pop(name, None)  # fsspec's own options. This class caches only the listings of snapshots, and callers wrap it for asyncio.
        for name in ("client_kwargs", "hf"):
            options.pop(name, None)  # Hugging Face's datasets adds these to the options of every file system.
        options.pop("anon", None)  # pandas repeats a rejected call with it. The same login then reports the real error.
        self._client = _MountClient(servers, **options)
        # The URLs of a discovered server name none, so that they keep its TLS settings and login.
        self._url_servers = _DISCOVERED if servers is None and _discovery.find() else ",".join(self._client._connection.servers)
        self._blobs = FsspecBlobStore(blobs, **(blob_options or {})) if isinstance(blobs, str) else blobs
        self._blob_options = blob_options
        self._stores = BlobStores(self._blobs, blob_options)
        self._locations = locations
        self._transactions = OpenTransactions()
        # fsspec also calls this method on the class, which has no servers.
        self.__dict__["_strip_protocol"] = functools.partial(_strip_servers, type(self), UrlServers(self._client._connection))

    def _reader(self, client: Client) -> ContentReader:
        return ContentReader(client, self._blobs, self._locations, blob_options=self._blob_options)

    @staticmethod
    def _get_kwargs_from_urls(path: str) -> dict[str, str]:
        servers = path[len(_SCHEME):].partition("/")[0] if path.startswith(_SCHEME) else ""
        return {"servers": servers} if servers not in ("", _DISCOVERED) else {}

    @classmethod
    def _strip_protocol(cls, path: Any) -> Any:
        if isinstance(path, list):
            return [cls._strip_protocol(one) for one in path]
        text = str(path)
        return "/" + (text[len(_SCHEME):].partition("/")[2] if text.startswith(_SCHEME) else text).strip("/")

    def unstrip_protocol(self, name: str) -> str:
        return name if name.startswith(_SCHEME) else f"{_SCHEME}{self._url_servers}/{name.lstrip('/')}"

    def _split(self, path: str) -> tuple[Client, str, int]:
        """Returns the client of the mount, the path in the mount, and the version."""
        client, resolved = self._resolve(path)
        return client, resolved.path, resolved.version

    def _resolve(self, path: str) -> tuple[Client, ResolvedPath]:
        first, _, rest = self._strip_protocol(path)[1:].partition("/")
        mount, at, snapshot = first.partition("@")
        if not mount:
            raise NokvError("INVALID_ARGUMENT", f"path {path!r} names no mount; expected /MOUNT[@SNAPSHOT]/PATH")
        client = self._client.with_mount(mount)
        if not at:
            return client, ResolvedPath(0, "/" + rest)
        if snapshot.isascii() and snapshot.isdigit() and len(snapshot) == 18 and int(snapshot) > 0:
            return client, ResolvedPath(int(snapshot), "/" + rest)  # No label can hide a full version number, so it needs no call.
        return client, client._resolve_path(snapshot, "/" + rest)

    def _writable(self, path: str) -> tuple[Client, str]:
        client, inner, version = self._split(path)
        if version:
            raise NokvError("READ_ONLY", f"cannot change {path}: it is in a snapshot")
        return client, inner

    def _stat(self, path: str, content: bool = False) -> tuple[Client, Entry]:
        name = self._strip_protocol(path)
        found = self._listed.find(name, content)
        if found is not None:
            if content and not found[1].is_directory:
                self._read_directories.add(name)
            return found
        client, inner, version = self._split(name)
        try:
            entry = client.stat(following(inner), version=version, content=content)
            if entry.content is not None and entry.content.kind == "location" and entry.content.checksum and not entry.content.etag:
                entry = client.stat(following(inner), version=entry.read_version, content=True, xattrs=True)
        except NotADirectory as error:
            raise NotFound("NOT_FOUND", error.message) from None
        except NotFound:
            if content:
                self._read_directories.check_missing(name, client, inner, version)
            raise
        if content and not entry.is_directory:
            self._read_directories.add(name)
        if version and entry.content is not None:
            self._listed.missed(client, name, inner, version)
        return client, entry

    @staticmethod
    def _details(name: str, entry: Entry) -> dict[str, Any]:
        kind = entry.type if entry.type in ("file", "directory") else "link" if entry.type == "symlink" else "other"
        return {"name": name, "type": kind, "size": entry.size, "mode": entry.mode, "uid": entry.uid, "gid": entry.gid,
                "mtime": entry.mtime_ns / 1e9, "created": entry.created_ns / 1e9, "ino": entry.inode, "version": entry.version}

    def _mounts(self) -> list[dict[str, Any]]:
        """Returns the entries of "/": the mounts in which the user has a privilege."""
        return [{"name": "/" + mount.name, "type": "directory", "size": 0} for mount in self._client.mounts()]

    def info(self, path: str, **_: Any) -> dict[str, Any]:
        if self._strip_protocol(path) == "/":
            return {"name": "/", "type": "directory", "size": 0}
        return self._details(self._strip_protocol(path), self._stat(path)[1])

    def _type(self, path: str) -> str | None:
        """Returns None only for a missing entry. fsspec's defaults would report an outage as one."""
        if self._strip_protocol(path) == "/":
            return "directory"
        try:
            return self._stat(path)[1].type
        except NotFound:
            return None

    def exists(self, path: str, **_: Any) -> bool:
        return self._type(path) is not None

    def lexists(self, path: str, **_: Any) -> bool:
        if self._strip_protocol(path) == "/" or self._listed.find(self._strip_protocol(path), content=False):
            return True
        client, inner, version = self._split(path)
        return client.exists(inner, version=version)

    def isdir(self, path: str) -> bool:
        return self._type(path) == "directory"

    def isfile(self, path: str) -> bool:
        return self._type(path) == "file"

    def ls(self, path: str, detail: bool = True, **_: Any) -> list[Any]:
        name = self._strip_protocol(path)
        listed = self._mounts() if name == "/" else self._list(name)
        return listed if detail else [details["name"] for details in listed]

    def _list(self, name: str) -> list[dict[str, Any]]:
        client, resolved = self._resolve(name)
        if resolved.children:
            return [self.info(f"{name}/{child}") for child in resolved.children]
        inner, version = resolved.path, resolved.version
        try:
            entries = list(client.listdir(inner, version=version))
        except NotADirectory:
            return [self.info(name)]
        cache = self._listed.begin(client, name, inner, client.stat(following(inner), version=version)) if version else None
        if cache is not None:
            cache.load_contents(entries)
            cache.add(name, entries)
        return [self._details(f"{name}/{entry.name}", entry) for entry in entries]

    def _walk_each(self, name: str, maxdepth: int | None, topdown: bool, on_error: Any, detail: bool) -> Iterator[tuple[str, Any, Any]]:
        """Walks a directory whose entries have versions of their own: the list of mounts, or an ancestor of a label's directories."""
        children = {details["name"].rpartition("/")[2]: details for details in self.ls(name)}
        listed: tuple[str, Any, Any] = (name, children, {}) if detail else (name, list(children), [])
        if topdown:
            yield listed
        for child in list(listed[1]) if maxdepth is None or maxdepth > 1 else ():
            yield from self.walk(f"{name.rstrip('/')}/{child}", maxdepth and maxdepth - 1, topdown, on_error, detail)
        if not topdown:
            yield listed

    def walk(self, path: str, maxdepth: int | None = None, topdown: bool = True, on_error: Any = "omit", detail: bool = False,
             **_: Any) -> Iterator[tuple[str, Any, Any]]:
        """Walks a tree at one version. A directory that cannot be read is an error, unless a function in `on_error` accepts it."""
        name = self._strip_protocol(path)
        resolved = None if name == "/" else self._resolve(name)[1]
        if resolved is None or resolved.children:
            yield from self._walk_each(name, maxdepth, topdown, on_error, detail)
            return
        try:
            client, top = self._stat(path)
        except NotFound as error:
            if on_error == "raise":
                raise
            if callable(on_error):
                on_error(error)
            return
        if not top.is_directory:
            yield (name, {}, {"": self._details(name, top)}) if detail else (name, [], [""])
            return
        cache = self._listed.begin(client, name, resolved.path, top)
        listings = TreeListings(client, top.read_version, maxdepth, None if cache is None else cache.load_contents)
        pending: list[tuple[str, int, int, tuple[str, Any, Any] | None]] = [("", top.inode, 1, None)]
        while pending:
            below, inode, depth, listed = pending.pop()
            if listed is not None:
                yield listed
                continue
            directories: dict[str, Any] = {}
            files: dict[str, Any] = {}
            try:
                entries = listings.take(inode, depth)
                if cache is not None:
                    cache.add(name + below, entries)
                for entry in entries:
                    details = self._details(f"{name}{below}/{entry.name}", entry)
                    (directories if entry.is_directory else files)[entry.name] = details
            except OSError as error:
                if not callable(on_error):
                    raise
                on_error(error)
                continue
            inodes = {child: details["ino"] for child, details in directories.items()}
            listed = (name + below, directories, files) if detail else (name + below, list(directories), list(files))
            if topdown:
                yield listed
            else:
                pending.append((below, inode, depth, listed))
            if maxdepth is None or depth < maxdepth:
                pending += [(f"{below}/{child}", inodes[child], depth + 1, None) for child in reversed(listed[1]) if child in inodes]

    def find(self, path: str, maxdepth: int | None = None, withdirs: bool = False, detail: bool = False, **_: Any) -> Any:
        """Lists a tree at one version. Unlike fsspec's default, it fails instead of skipping a directory that it cannot read."""
        found: dict[str, Any] = {}
        for name, directories, files in self.walk(path, maxdepth, detail=True):
            if withdirs and not found:
                found[name] = self.info(name)
            found.update((details["name"], details) for details in [*files.values(), *(directories.values() if withdirs else ())])
        return dict(sorted(found.items())) if detail else sorted(found)

    def glob(self, path: str, maxdepth: int | None = None, detail: bool = False, **options: Any) -> Any:
        """Returns the entries that match a pattern. A name that exists matches only itself."""
        if maxdepth is not None:
            options["maxdepth"] = maxdepth
        top, pattern = _patterns.split(self, self._strip_protocol(path))
        if not has_magic(top):
            found = super().glob(path, detail=True, **options)
        elif pattern:
            matches = _patterns.Subtree(self, top).glob(pattern + "/" * path.endswith("/"), detail=True, **options)
            found = {details["name"]: details for details in matches.values()}
        else:
            found = {top: self.info(top)} if self.exists(top) else {}
        return {self._globbed(name): details for name, details in found.items()} if detail else list(found)

    def _globbed(self, path: str) -> str:
        name = _GlobbedName(path)
        name.servers = self._url_servers
        return name

    def du(self, path: str, total: bool = True, maxdepth: int | None = None, withdirs: bool = False, **_: Any) -> Any:
        """Returns sizes from the listings. Only a symlink needs a call of its own, because it counts as its target."""
        sizes = {name: (self.info(name) if details["type"] == "link" else details)["size"]
                 for name, details in self.find(path, maxdepth, withdirs, detail=True).items()}
        return sum(sizes.values()) if total else sizes

    def expand_path(self, path: Any, recursive: bool = False, maxdepth: int | None = None, **_: Any) -> list[str]:
        """Returns the paths that a list or pattern names. Unlike fsspec's default, it does not drop a name that is missing."""
        found: set[str] = set()
        for one in path if isinstance(path, (list, tuple, set)) else [path]:
            matched = _patterns.is_pattern(self, one)
            depth = maxdepth - 1 if matched and maxdepth is not None else maxdepth
            for name in self.glob(self._strip_protocol(one), maxdepth) if matched else [self._strip_protocol(one)]:
                found.update(self.find(name, depth, withdirs=True) if recursive and depth != 0 else (), [name])
        if not found:
            raise NotFound("NOT_FOUND", f"nothing matches {path}")
        return sorted(found)

    def modified(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["mtime"], datetime.timezone.utc)

    def created(self, path: str) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(self.info(path)["created"], datetime.timezone.utc)

    def cat_file(self, path: str, start: int | None = None, end: int | None = None, **_: Any) -> bytes:
        client, entry = self._stat(path, content=True)
        start, end, _step = slice(start, end).indices(entry.size)
        with _batches.reserve(max(0, end - start)):
            return self._reader(client).read(entry, start, end)

    def _run_batch(self, read: Callable[[Any], Any], items: Sequence[Any], batch_size: int | None = None,
                   returned: tuple[type[Exception], ...] = ()) -> list[Any]:
        return _batches.run(read, items, self._batch_size if batch_size is None else batch_size, self._batch_bytes, returned)

    def cat(self, path: Any, recursive: bool = False, on_error: str = "raise", batch_size: int | None = None, **options: Any) -> Any:
        """Reads files concurrently. `on_error` applies only to missing files, because callers take the others for missing too."""
        names = self.expand_path(path, recursive, **options)
        if not isinstance(path, list) and names == [self._strip_protocol(path)]:
            return self.cat_file(names[0], **options)
        results = self._run_batch(lambda name: self.cat_file(name, **options), names, batch_size,
                                  () if on_error == "raise" else MISSING_FILE_ERRORS)
        return {name: data for name, data in zip(names, results) if on_error == "return" or not isinstance(data, Exception)}

    def cat_ranges(self, paths: list[str], starts: Any, ends: Any, max_gap: int | None = None, on_error: str = "return",
                   batch_size: int | None = None, **options: Any) -> list[Any]:
        """Reads ranges concurrently. `starts` and `ends` are lists, or one offset for all paths."""
        if max_gap is not None:
            raise NotImplementedError("cat_ranges does not support max_gap")
        if not isinstance(paths, list):
            raise TypeError(f"paths must be a list, not {type(paths).__name__}")
        starts, ends = (offsets if isinstance(offsets, list) else [offsets] * len(paths) for offsets in (starts, ends))
        if not len(paths) == len(starts) == len(ends):
            raise ValueError(f"cannot read {len(paths)} paths with {len(starts)} starts and {len(ends)} ends")
        return self._run_batch(lambda one: self.cat_file(*one, **options), list(zip(paths, starts, ends)), batch_size,
                               MISSING_FILE_ERRORS if on_error == "return" else ())

    def get_mapper(self, root: str = "", check: bool = False, create: bool = False, missing_exceptions: Any = None) -> Mapper:
        return Mapper(root, self, check=check, create=create, missing_exceptions=missing_exceptions)

    @property
    def transaction(self) -> SharedTransaction:
        """The transaction of this object. It also takes the files that other threads open meanwhile; see `thread_transaction`."""
        current: SharedTransaction = self._transactions.shared() or self._transaction or SharedTransaction(self, self._transactions)
        self._transaction: SharedTransaction | None = current
        return current

    def start_transaction(self) -> SharedTransaction:
        started = SharedTransaction(self, self._transactions)
        started.start()
        return started

    def thread_transaction(self) -> ContextManager[None]:
        """Returns a context manager that commits together the files that the calling thread opens through this object in its block."""
        return self._transactions.of_thread(self)

    def open(self, path: str, mode: str = "rb", block_size: int | None = None, cache_options: Any = None,
             compression: str | None = None, **options: Any) -> Any:
        if "b" not in mode or "r" in mode:
            return super().open(path, mode, block_size, cache_options, compression, **options)
        codec = get_compression(self._strip_protocol(path), compression)
        transaction = self._transactions.current()
        autocommit = options.pop("autocommit", transaction is None)
        file = self._open(self._strip_protocol(path), mode, block_size, autocommit, cache_options, **options)
        file.batch, file.created_mode = options.get("_batch"), options.get("_created_mode")
        if not autocommit:
            (transaction or self.transaction).add(file)
        return file if codec is None else CompressedFile(file, compr[codec])

    def _open(self, path: str, mode: str = "rb", block_size: int | None = None, autocommit: bool = True,
              cache_options: Any = None, **options: Any) -> AbstractBufferedFile:
        if mode == "rb":
            client, entry = self._stat(path, content=True)
            if entry.is_directory:
                raise IsADirectory("IS_A_DIRECTORY", f"cannot open {path}: it is a directory")
            return ReadFile(self, path, entry, self._reader(client), block_size or self._block_size,
                            options.get("cache_type", "readahead"), cache_options)
        if mode not in ("wb", "xb", "ab"):
            raise NotImplementedError(f"mode {mode!r} is not supported; use r, w, x or a")
        client, inner = self._writable(path)
        # The commit checks again, because another client can create the file meanwhile.
        if mode == "xb" and client.exists(inner):
            raise already_exists(path)
        if mode == "ab":
            return AppendedFile(self, path, client, inner, self._stores, self._reader(client), block_size, autocommit)
        return WrittenFile(self, path, client, inner, self._stores, mode == "xb", block_size, autocommit, self._sha256)

    def pipe(self, path: Any, value: Any = None, **options: Any) -> None:
        with UploadBatch() as batch:
            super().pipe(path, value, _batch=batch, **options)

    def pipe_file(self, path: str, value: bytes, mode: str = "overwrite", **options: Any) -> None:
        with self.open(path, "xb" if mode == "create" else "wb", **options) as file:
            file.write(value)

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
        if not _patterns.is_pattern(self, path):
            return [path]
        matches = _patterns.matches(self, path + "/" * str(paths).endswith("/"))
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
            self._remove(one, recursive)

    def _remove(self, path: str, recursive: bool) -> None:
        _remove(*self._writable(path), recursive)

    def _empty(self, path: str) -> None:
        """Moves the entries of a directory to the trash, or removes them if the user has a POSIX identity."""
        client, inner = self._writable(path)
        if inner == "/":
            raise NokvError("INVALID_ARGUMENT", f"cannot clear {path}: it is the root of a mount; remove its entries with rm")
        for batch in batches([f"{inner}/{entry.name}" for entry in client.listdir(inner)]):
            try:
                client.transact([steps.remove_tree(name) for name in batch])
            except NokvError as error:
                if error.reason != "UNSUPPORTED":
                    raise
                for name in batch:
                    _remove(client, name, True)

    def mv(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None, **_: Any) -> None:
        """Renames each entry atomically, with everything below it. It never copies, so it fails between mounts."""
        if maxdepth is not None:
            raise NotImplementedError("mv does not support maxdepth")
        sources = self._expand(path1)
        if isinstance(path2, (list, tuple)):
            targets = list(path2)
        elif isinstance(path1, (list, tuple)) or _patterns.is_pattern(self, path1) or str(path2).endswith("/") or (
                self._strip_protocol(path2) != sources[0] and self.isdir(path2)):
            targets = [f"{self._strip_protocol(path2)}/{source.rpartition('/')[2]}" for source in sources]
        else:
            targets = [path2]
        if len(targets) != len(sources) or len(set(targets)) != len(sources):
            raise ValueError(f"cannot move {len(sources)} entries to {len(set(targets))} distinct names")
        positions = {source: index for index, source in enumerate(sources)}
        for index, target in enumerate(targets):
            if positions.get(self._strip_protocol(target), index) > index:
                raise ValueError(f"cannot move {sources[index]} to {target} before that entry has moved; reorder the lists")
        for source, target in zip(sources, targets):
            (client, old), (other, new) = self._writable(source), self._writable(target)
            if client.mount != other.mount:
                raise NokvError("CROSS_MOUNT", f"cannot move {source} to mount {other.mount}; copy it and then remove it")
            client.rename(old, new, parents=True)

    def copy(self, path1: Any, path2: Any, recursive: bool = False, maxdepth: int | None = None, on_error: str | None = None,
             **options: Any) -> None:
        """Copies files. Unlike fsspec's default, a recursive copy skips a missing file only with `on_error="ignore"`."""
        copies = _patterns.plan(self, path1, self, path2, recursive, maxdepth, functools.partial(super().copy, maxdepth=maxdepth, **options))
        if isinstance(path1, (list, tuple)):
            _patterns.require_intact_sources(self, copies)
        for source, target in copies:
            with contextlib.suppress(*([] if on_error in (None, "raise") else [FileNotFoundError])):
                self.cp_file(source, target, **options)

    def get(self, rpath: Any, lpath: Any, recursive: bool = False, callback: Any = None, batch_size: int | None = None,
            **options: Any) -> None:
        """Downloads files concurrently."""
        _local.require_local(lpath)
        callback = callback or NoOpCallback()
        copies = _patterns.plan(self, rpath, LocalFileSystem(), lpath, recursive, options.get("maxdepth"),
                                functools.partial(super().get, **options))
        options.pop("maxdepth", None)
        callback.set_size(len(copies))
        progress = threading.Lock()

        def download(names: tuple[str, Any]) -> None:
            with contextlib.ExitStack() as stack:
                with progress:
                    own = _branched(callback, names, options, stack)
                self.get_file(*names, **own)
            with progress:
                callback.relative_update(1)

        # Of several downloads to one target, the last one must win.
        concurrency = batch_size if len({target for _, target in copies}) == len(copies) else 1
        for level in _modes.parents_first(copies):
            self._run_batch(download, level, concurrency)

    def put(self, lpath: Any, rpath: Any, recursive: bool = False, callback: Any = None, **options: Any) -> None:
        _local.require_local(lpath)
        callback = callback or NoOpCallback()
        copies = _patterns.plan(LocalFileSystem(), lpath, self, rpath, recursive, options.get("maxdepth"),
                                functools.partial(super().put, **options))
        options.pop("maxdepth", None)
        callback.set_size(len(copies))
        with UploadBatch() as batch:
            for names in callback.wrap(copies):
                with contextlib.ExitStack() as stack:
                    self.put_file(*names, _batch=batch, **_branched(callback, names, options, stack))

    def put_file(self, lpath: Any, rpath: str, callback: Any = None, mode: str = "overwrite",
                 _planned: list[tuple[str, str]] | None = None, **options: Any) -> None:
        if _planned is not None:
            _planned.append((lpath, rpath))
            return
        callback = callback or NoOpCallback()
        client, inner = self._writable(rpath)
        if os.path.isdir(lpath):
            os.scandir(lpath).close()  # fsspec lists a local directory that it cannot read as empty.
            _modes.copy_directory(os.stat(lpath).st_mode, client, inner, exist_ok=mode != "create")
            return
        with open(lpath, "rb") as source:
            status = os.fstat(source.fileno())
            with self.open(rpath, "xb" if mode == "create" else "wb", _created_mode=_modes.of_copy(status.st_mode, client), **options) as target:
                callback.set_size(status.st_size)
                while data := source.read(self.blocksize):
                    target.write(data)
                    callback.relative_update(len(data))

    def get_file(self, rpath: str, lpath: Any = None, callback: Any = None, outfile: Any = None,
                 _planned: list[tuple[str, Any]] | None = None, **options: Any) -> None:
        """Downloads a file. A regular local file is replaced only when the download is complete."""
        if _planned is not None:
            _planned.append((rpath, lpath))  # `get` lets fsspec choose the targets, and then downloads them itself.
            return
        callback = callback or NoOpCallback()

        def download(into: Any) -> None:
            with self.open(rpath, "rb", **options) as source, _batches.reserve(
                    min(getattr(source, "size", self.blocksize), _BUFFERED_BLOCKS * self.blocksize)):
                callback.set_size(getattr(source, "size", None))
                while data := source.read(self.blocksize):
                    into.write(data)
                    callback.relative_update(len(data))

        _local.require_local(lpath)
        if outfile is not None or not isinstance(lpath, (str, os.PathLike)):
            download(lpath if outfile is None else outfile)
            return
        client, entry = (self._client, None) if self._strip_protocol(rpath) == "/" else self._stat(rpath, content=True)
        mode = None if entry is None else _modes.of_copy(entry.mode, client)
        if entry is None or entry.is_directory:
            os.makedirs(lpath, 0o777 if mode is None else 0o700, exist_ok=True)
            return
        if os.path.exists(lpath) and not os.path.isfile(lpath):
            with open(lpath, "wb") as device:
                download(device)
            return
        with _local.replacing(os.path.realpath(lpath), mode) as file:
            download(file)

    def cp_file(self, path1: str, path2: str, _planned: list[tuple[str, str]] | None = None, **_: Any) -> None:
        """Copies the references of a file. Only between mounts are the bytes of blobs copied."""
        if _planned is not None:
            _planned.append((path1, path2))
            return
        client, entry = self._stat(path1, content=True)
        target, inner = self._writable(path2)
        mode = _modes.of_copy(entry.mode, target)
        if entry.is_directory:
            _modes.copy_directory(entry.mode, target, inner)
        elif entry.content is None:
            raise NokvError("UNSUPPORTED", f"cannot copy {path1}: it is a {entry.type}")
        elif entry.content.kind == "none" and entry.size > 0:
            raise NokvError("UNSUPPORTED", f"cannot copy {path1}: NoKV has no reference to its {entry.size} bytes")
        elif entry.content.kind != "extents" and client.mount != target.mount:
            with self.open(path2, "wb", _created_mode=mode) as file:
                file.copied_content = entry.content
        elif entry.content.kind != "extents":
            target.put(inner, entry.content, parents=True, mode=mode)
        elif client.mount == target.mount:
            target.put(inner, Content.of_extents(client.extents(entry), entry.size, entry.content.checksum), parents=True, mode=mode)
        else:
            reader = self._reader(client)
            with self.open(path2, "wb", _created_mode=mode) as file:
                for start in range(0, entry.size, file.blocksize):
                    file.write(reader.read(entry, start, start + file.blocksize))


def _branched(callback: Any, names: tuple[str, str], options: Mapping[str, Any], stack: contextlib.ExitStack) -> dict[str, Any]:
    """Returns the options for the transfer of one file, with its own progress callback."""
    own = dict(options)
    if hasattr(type(callback), "branched"):
        own["callback"] = stack.enter_context(callback.branched(*names))
    else:
        callback.branch(*names, own)  # The form of fsspec before 2024.
    return own


def _strip_servers(kind: type[NokvFileSystem], servers: UrlServers, path: Any) -> Any:
    """Returns the path of a URL, after checking its servers."""
    for one in path if isinstance(path, list) else [path]:
        if named := kind._get_kwargs_from_urls(str(one)).get("servers"):
            servers.check(named)
    return kind._strip_protocol(path)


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
