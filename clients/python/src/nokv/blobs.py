"""Access to the bytes that content references point to."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import os
from concurrent.futures import Future
from typing import Any, Iterator, Mapping, Protocol

import fsspec.core
from fsspec.implementations.local import LocalFileSystem

from nokv._blob_route import BlobRoute
from nokv._checksums import checksums, read_verified
from nokv._forks import protected
from nokv._locations import LocationReader
from nokv._s3 import with_policy
from nokv._storage import local_path, s3_options
from nokv._transfers import ServedBlobs
from nokv.client import Client
from nokv.errors import MISSING_FILE_ERRORS, IsADirectory, NokvError
from nokv.model import Entry, Extent


class BlobStore(Protocol):
    """The storage of immutable blobs, by id."""

    def read(self, blob: str, start: int, end: int) -> bytes:
        """Returns the bytes from `start` to before `end`."""

    def write(self, blob: str, data: bytes) -> None:
        """Stores a blob durably."""

    def delete(self, blob: str) -> None:
        """Deletes a blob if it exists."""


def _sync_directories(*names: str) -> None:
    for name in names if os.name == "posix" else ():
        directory = os.open(name, os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)


def _make_private(directory: str) -> None:
    """Creates a directory unless it exists, and closes it to other users. They then cannot reach its files, whatever the files' modes."""
    os.makedirs(directory, mode=0o700, exist_ok=True)
    if os.stat(directory).st_mode & 0o077:
        os.chmod(directory, 0o700)


def _create_shard(shard: str) -> int:
    """Creates a shard unless it exists. Root gives it to the store's owner, who could not write to it otherwise.

    Returns the uid that also gets the new blobs, which is the owner of a private store, or 0.
    """
    root = os.path.dirname(shard)
    store = os.stat(root) if os.name == "posix" and os.geteuid() == 0 and os.path.isdir(root) else None
    if store and store.st_uid and not os.path.isdir(shard):
        draft = f"{root}/shard.{os.urandom(8).hex()}"
        os.mkdir(draft)
        try:
            os.lchown(draft, store.st_uid, -1)
            os.rename(draft, shard)
        except OSError:  # Another writer was first, or NFS has taken root's rights.
            os.rmdir(draft)
    os.makedirs(shard, exist_ok=True)
    return store.st_uid if store and not store.st_mode & 0o077 else 0


class FsspecBlobStore:
    """Blobs in any fsspec file system, such as a local directory or "s3://bucket/prefix". Picklable.

    A blob is the object URL/XX/ID, where XX are the first two digits of its id. The Java library uses the same layout.
    With `private`, a write first makes the store's directory accessible only to its owner.
    """

    def __init__(self, url: str, *, private: bool = False, **storage_options: Any) -> None:
        if private and fsspec.core.split_protocol(url)[0] not in (None, "file", "local"):
            raise NokvError("UNSUPPORTED", f"cannot make the blob store {url} private: it is not a directory; use a policy of its bucket")
        self._is_private = private
        self._url = url
        self._options = storage_options

    def _root(self) -> tuple[Any, str]:
        # fsspec caches its file systems by process, so this is cheap.
        scheme, directory = fsspec.core.split_protocol(self._url)
        if scheme in ("s3", "s3a"):
            return protected(with_policy(fsspec.get_filesystem_class(scheme))(**self._options)), directory
        filesystem, directory = fsspec.core.url_to_fs(self._url, **self._options)
        return protected(filesystem), directory

    def _locate(self, blob: str) -> tuple[Any, str]:
        filesystem, directory = self._root()
        name = bytes.fromhex(blob).hex()
        return filesystem, f"{directory.rstrip('/')}/{name[:2]}/{name}"

    def read(self, blob: str, start: int, end: int) -> bytes:
        filesystem, path = self._locate(blob)
        if hasattr(filesystem, "shortcut"):
            bucket, _, key = path.partition("/")
            if found := filesystem.shortcut.get(bucket, key, "", start, end):
                return bytes(found[1])
        return bytes(filesystem.cat_file(path, start=start, end=end))

    def write(self, blob: str, data: bytes) -> None:
        filesystem, path = self._locate(blob)
        if not isinstance(filesystem, LocalFileSystem):
            filesystem.pipe_file(path, data)
            return
        shard = os.path.dirname(path)
        if self._is_private:
            _make_private(os.path.dirname(shard))
        owner = _create_shard(shard)
        with open(path, "wb") as file:
            if owner:
                with contextlib.suppress(OSError):
                    os.fchown(file.fileno(), owner, -1)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        _sync_directories(shard, os.path.dirname(shard))

    def delete(self, blob: str) -> None:
        filesystem, path = self._locate(blob)
        try:
            filesystem.rm_file(path)
        except FileNotFoundError:
            pass


async def _probe_bucket(filesystem: Any, marker: str, result: Future[bool]) -> None:
    try:
        with contextlib.suppress(FileNotFoundError):
            await filesystem._cat_file(marker)
        result.set_result(True)
    except Exception:  # The rights or the credentials are missing, or the bucket is unreachable.
        result.set_result(False)


class MountBlobStore(FsspecBlobStore):
    """The blob store that a client's mount records. It writes and deletes only if the store's object `owner` names the mount's. Picklable.

    `storage_options` are those of s3fs, such as credentials, or `private` for a directory.
    """

    def __init__(self, client: Client, **storage_options: Any) -> None:
        mount = client.mount_info(cached=True)
        if not mount.storage.blob_store:
            raise NokvError("UNSUPPORTED", f"mount {mount.name} has no blob store; set one with nokv mount set-storage")
        super().__init__(mount.storage.blob_store, **s3_options(mount.storage, storage_options))
        self.mount = mount
        self._client = client
        self._is_owner = False

    @property
    def _route(self) -> BlobRoute:
        directory = "" if self._url.startswith("s3://") else local_path(self._url) or self._url
        return BlobRoute.of(self._client, self.mount, directory, self._options)

    def uses_server(self) -> bool:
        """Returns whether the file system and `ContentReader` transfer the mount's bytes through the server. This object never does."""
        return self._route.uses_server(self._client, self._probe)

    def _probe(self, result: Future[bool]) -> None:
        """Sets `result` to whether this process may use the store. For a bucket, fsspec's event loop does so later."""
        try:
            filesystem, directory = self._root()
            marker = directory.rstrip("/") + "/owner"
            if getattr(filesystem, "async_impl", False):
                asyncio.run_coroutine_threadsafe(_probe_bucket(filesystem, marker, result), filesystem.loop)
                return
            with contextlib.suppress(FileNotFoundError):
                filesystem.cat_file(marker)
            result.set_result(not isinstance(filesystem, LocalFileSystem) or os.access(directory, os.W_OK))
        except BaseException as error:  # The rights or s3fs are missing. Other threads wait for the result even after an interrupt.
            result.set_result(False)
            if not isinstance(error, Exception):
                raise

    def _root(self) -> tuple[Any, str]:
        if self._url.startswith("s3://"):
            return super()._root()
        self._route.require_proof(self._client)
        return LocalFileSystem(), local_path(self._url) or self._url

    def _require_owner(self, claim: bool) -> None:
        if self._is_owner:
            return
        expected = self._client.blob_ownership().owner
        filesystem, directory = self._root()
        marker = directory.rstrip("/") + "/owner"
        try:
            filesystem.invalidate_cache(marker)
            if claim and not filesystem.exists(marker):
                with contextlib.suppress(FileExistsError):
                    self._create(filesystem, marker, f"{expected}\n".encode())
            owner = filesystem.cat_file(marker).decode(errors="replace").strip()
        except FileNotFoundError as error:
            raise NokvError("IO_ERROR", f"cannot use the blob store {self._url} of mount {self.mount.name}: it does not exist, "
                                        "or has no object named owner") from error
        if owner != expected:
            raise NokvError("IO_ERROR", f"the blob store {self._url} belongs to {owner[:300]!r}, not to {expected!r}; "
                                        f"give mount {self.mount.name} its own store")
        self._is_owner = True

    def _create(self, filesystem: Any, marker: str, owner: bytes) -> None:
        if not isinstance(filesystem, LocalFileSystem):
            filesystem.pipe_file(marker, owner, mode="create")
            return
        # A link makes the name appear together with the complete content.
        partial = f"{marker}.{os.urandom(8).hex()}.tmp"
        with open(partial, "xb") as file:
            try:
                file.write(owner)
                file.flush()
                os.fsync(file.fileno())
                os.link(partial, marker)
            finally:
                os.unlink(partial)
        _sync_directories(os.path.dirname(marker))

    def write(self, blob: str, data: bytes) -> None:
        self._require_owner(claim=True)
        super().write(blob, data)

    def delete(self, blob: str) -> None:
        self._require_owner(claim=False)
        super().delete(blob)


class BlobStores:
    """The blob store of each mount: the one that the mount records, or else `fallback`. Picklable."""

    def __init__(self, fallback: BlobStore | None, options: Mapping[str, Any] | None) -> None:
        self._fallback = fallback
        self._options = dict(options or {})
        self._recorded: dict[str, MountBlobStore] = {}

    def of(self, client: Client) -> BlobStore:
        mount = client.mount_info(cached=True)
        if not mount.storage.blob_store:
            if self._fallback is not None:
                return self._fallback
            mount = client.mount_info()
        store = self._recorded.get(mount.name)
        if store is None or store.mount != mount:
            store = self._recorded[mount.name] = MountBlobStore(client, **self._options)
        return store

    def uses_server(self, client: Client) -> bool:
        store = self.of(client)
        return isinstance(store, MountBlobStore) and store.uses_server()

    def switches_after(self, client: Client, error: Exception) -> bool:
        """Returns whether the server takes over after a direct request has failed."""
        store = self.of(client)
        return isinstance(store, MountBlobStore) and store._route.switches_after(client, error)

    def write(self, client: Client, blob: str, data: bytes) -> None:
        """Stores a blob with its checksums, directly or through the server."""
        if not self.uses_server(client):
            try:
                self.of(client).write(blob, data + checksums(blob, data))
                return
            except Exception as error:
                if not self.switches_after(client, error):
                    raise
        client.write_blobs({blob: data})


class ContentReader:
    """A reader of file bytes from inline data, from a location, or from the blobs of extents. It verifies their checksums.

    Blobs come from the mount's store, with `blob_options` for s3fs. `blobs` is the store for a mount that records none.

    If the mount has storage settings, a location must be below one of its prefixes. `locations` maps the URL schemes that may be read
    to their fsspec options. By default these are the schemes of the prefixes, or the object stores if the mount has no settings.
    Other users choose the locations, so allow "file" or "http" for such a mount only if you trust them with this machine.
    """

    def __init__(self, client: Client, blobs: BlobStore | None = None, locations: Mapping[str, Mapping[str, Any]] | None = None,
                 *, blob_options: Mapping[str, Any] | None = None) -> None:
        self._client = client
        self._stores = BlobStores(blobs, blob_options)
        self._locations = LocationReader(locations)

    def read(self, entry: Entry, start: int = 0, end: int | None = None) -> bytes:
        """Returns a range of a file as of `entry.read_version`.

        Read the entry with `content=True`, and with `xattrs=True` so that its `user.etag` is verified too. Bytes that cannot be read
        are an IO_ERROR, a damaged blob is CORRUPTION, and a location whose object has changed is CONTENT_CHANGED.
        """
        if start < 0:
            raise ValueError(f"offset {start} is negative")
        if entry.is_directory:
            raise IsADirectory("IS_A_DIRECTORY", f"cannot read {entry.name!r}: it is a directory")
        content = entry.content
        if content is None:
            raise NokvError("INVALID_ARGUMENT", f"cannot read {entry.name!r}: it is no regular file, or was read without content")
        end = entry.size if end is None else min(end, entry.size)
        if start >= end:
            return b""
        if content.kind == "inline":
            return content.data[start:end].ljust(end - start, b"\0")
        if content.kind == "location":
            with _reading(entry, content.location):
                data = self._locations.read(self._client.mount_info(cached=True).storage, entry, content, start, end)
                return _whole(data, end - start, content.location)
        if content.kind != "extents":
            raise NokvError("UNSUPPORTED", f"cannot read {entry.name!r}: NoKV has no reference to its {entry.size} bytes")
        with _reading(entry, "its extents"):
            extents = list(self._client.extents(entry, start, end))
        result = bytearray(end - start)
        with _reading(entry, "its blobs"):
            for offset, part in self._parts(entry, extents) if extents else ():
                result[offset - start:offset - start + len(part)] = part
        return bytes(result)

    def _parts(self, entry: Entry, extents: list[Extent]) -> Iterator[tuple[int, bytes | memoryview]]:
        """Yields the bytes of extents, with their offsets in the file."""
        if not self._stores.uses_server(self._client):
            try:
                for extent in extents:
                    with _reading(entry, "blob " + extent.blob):
                        part = read_verified(extent, functools.partial(_read_blob, self._stores.of(self._client), extent.blob))
                    yield extent.offset, part
                return
            except NokvError as error:
                if not self._stores.switches_after(self._client, error):
                    raise
        try:
            yield from ServedBlobs(self._client).read(entry, extents)
        except NokvError as error:
            if error.reason == "BLOB_NOT_FOUND":
                raise NokvError("IO_ERROR", f"cannot read {entry.name!r}: {error}") from error
            raise


def _read_blob(store: BlobStore, blob: str, start: int, end: int) -> bytes:
    return _whole(store.read(blob, start, end), end - start, "blob " + blob)


@contextlib.contextmanager
def _reading(entry: Entry, source: str) -> Iterator[None]:
    """Reports a failure as IO_ERROR. Callers such as zarr would take a FileNotFoundError or a KeyError for a missing file."""
    try:
        yield
    except Exception as error:
        if isinstance(error, NokvError) and not isinstance(error, MISSING_FILE_ERRORS):
            raise
        raise NokvError("IO_ERROR", f"cannot read {entry.name!r} from {source}: {type(error).__name__}: {error}") from error


def _whole(data: bytes, length: int, source: str) -> bytes:
    if len(data) != length:
        raise NokvError("IO_ERROR", f"{source} returned {len(data)} bytes instead of {length}")
    return data
