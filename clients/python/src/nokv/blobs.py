"""Access to the bytes that content references point to."""

from __future__ import annotations

import contextlib
import os
from typing import Any, Iterator, Mapping, Protocol

import fsspec.core
from fsspec.implementations.local import LocalFileSystem

from nokv._locations import LocationReader
from nokv.client import Client
from nokv.errors import MISSING_FILE_ERRORS, IsADirectory, NokvError
from nokv.model import Entry


class BlobStore(Protocol):
    """The storage of immutable blobs, by id."""

    def read(self, blob: str, start: int, end: int) -> bytes:
        """Returns the bytes from `start` to before `end`."""

    def write(self, blob: str, data: bytes) -> None:
        """Stores a blob durably."""

    def delete(self, blob: str) -> None:
        """Deletes a blob if it exists."""


class FsspecBlobStore:
    """Blobs in any fsspec file system, such as a local directory or "s3://bucket/prefix". Picklable.

    A blob is the object URL/XX/ID, where XX are the first two digits of its id. The FUSE and S3 examples use the same layout.
    """

    def __init__(self, url: str, **storage_options: Any) -> None:
        self._url = url
        self._options = storage_options

    def _locate(self, blob: str) -> tuple[Any, str]:
        # fsspec caches its file systems by process, so this is cheap and safe after a fork.
        filesystem, directory = fsspec.core.url_to_fs(self._url, **self._options)
        name = bytes.fromhex(blob).hex()
        return filesystem, f"{directory.rstrip('/')}/{name[:2]}/{name}"

    def read(self, blob: str, start: int, end: int) -> bytes:
        filesystem, path = self._locate(blob)
        return bytes(filesystem.cat_file(path, start=start, end=end))

    def write(self, blob: str, data: bytes) -> None:
        filesystem, path = self._locate(blob)
        if not isinstance(filesystem, LocalFileSystem):
            filesystem.pipe_file(path, data)
            return
        shard = os.path.dirname(path)
        os.makedirs(shard, exist_ok=True)
        with open(path, "wb") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        for name in (shard, os.path.dirname(shard)) if os.name == "posix" else ():
            directory = os.open(name, os.O_RDONLY)
            try:
                os.fsync(directory)
            finally:
                os.close(directory)

    def delete(self, blob: str) -> None:
        filesystem, path = self._locate(blob)
        try:
            filesystem.rm_file(path)
        except FileNotFoundError:
            pass


class ContentReader:
    """A reader of file bytes from inline data, from a location, or from the blobs of extents.

    `locations` maps the URL schemes that may be read to their fsspec options. By default these are the object stores.
    Other users choose the locations, so allow "file" or "http" only if you trust them with this machine's files and network.
    """

    def __init__(self, client: Client, blobs: BlobStore | None = None,
                 locations: Mapping[str, Mapping[str, Any]] | None = None) -> None:
        self._client = client
        self._blobs = blobs
        self._locations = LocationReader(locations)

    def read(self, entry: Entry, start: int = 0, end: int | None = None) -> bytes:
        """Returns a range of a file as of `entry.read_version`.

        Read the entry with `content=True`, and with `xattrs=True` so that its `user.etag` is verified too. Bytes that cannot be read
        are an IO_ERROR, and a location whose object has changed is CONTENT_CHANGED.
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
                return _whole(self._locations.read(entry, content, start, end), end - start, content.location)
        if content.kind != "extents":
            raise NokvError("UNSUPPORTED", f"cannot read {entry.name!r}: NoKV has no reference to its {entry.size} bytes")
        data = bytearray(end - start)
        with _reading(entry, "its extents"):
            extents = list(self._client.extents(entry, start, end))
        for extent in extents:
            if self._blobs is None:
                raise NokvError("UNSUPPORTED", f"cannot read {entry.name!r}: its bytes are in blobs; set the option blobs")
            with _reading(entry, f"blob {extent.blob} of the store in the option blobs"):
                part = self._blobs.read(extent.blob, extent.blob_offset, extent.blob_offset + extent.length)
            data[extent.offset - start:extent.offset - start + extent.length] = _whole(part, extent.length, "blob " + extent.blob)
        return bytes(data)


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
