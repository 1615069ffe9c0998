"""The files that the fsspec file system writes. A file is committed only if its writer has completed it."""

from __future__ import annotations

import contextlib
import hashlib
import io
import os
import sys
import time
import warnings
from dataclasses import replace
from typing import Any, Callable

from fsspec.spec import AbstractBufferedFile, AbstractFileSystem
from fsspec.transaction import Transaction

from nokv import steps
from nokv._calls import batches
from nokv._checksums import MAX_DATA_BYTES
from nokv._connection import backoff
from nokv._transfers import CALL_BYTES, MAX_ITEMS, SMALL_BYTES
from nokv.blobs import BlobStores, ContentReader
from nokv.client import Client, content_steps
from nokv.errors import AlreadyExists, ConditionFailed, IsADirectory, NokvError, NotFound
from nokv.model import MAX_INLINE_BYTES, Content, Entry, Extent, following

_RENEW_SECONDS = 600
_COMMIT_ATTEMPTS = 8
# Concurrent appends to a small file conflict, because each rewrites its inline data.
_APPEND_ATTEMPTS = 64


def _exceptions_being_handled() -> list[BaseException]:
    found: list[BaseException] = []
    error = sys.exc_info()[1]
    while error is not None and not any(error is known for known in found):
        found.append(error)
        error = error.__context__
    return found


def already_exists(path: str) -> AlreadyExists:
    return AlreadyExists("ALREADY_EXISTS", f"cannot create {path}: it exists")


class WrittenFile(AbstractBufferedFile):
    """A file that is uploaded block by block. It appears, or replaces the old content, atomically when it is closed.

    Text wrappers and `fsspec.open` call `close` even if their block has raised an exception. So `close` itself checks whether an
    exception that was raised after the file was opened is being handled.
    """

    closed: bool

    def __init__(self, filesystem: AbstractFileSystem, path: str, client: Client, inner: str, stores: BlobStores,
                 exclusive: bool, block_size: int | None, autocommit: bool, sha256: bool = False) -> None:
        self._digest = hashlib.sha256() if sha256 else None
        self.transaction: FileTransaction | None = None
        self.batch: UploadBatch | None = None
        self.copied_content: Content | None = None  # A reference without blobs, which takes the place of written bytes.
        self.created_mode: int | None = None
        self._client = client
        self._inner = inner
        self._stores = stores
        self._exclusive = exclusive
        self._extents: list[Extent] = []
        self._blobs: list[str] = []
        self._inline = b""
        self._renewed = time.monotonic()
        self._ended = False  # Committed or discarded.
        self._upload_failed = False
        self._earlier_exceptions = _exceptions_being_handled()
        self._pid = os.getpid()
        super().__init__(filesystem, path, "wb", block_size, autocommit)

    def _is_inactive(self) -> bool:
        # A forked child must neither commit nor discard its parent's file.
        return self._ended or os.getpid() != self._pid

    def write(self, data: Any) -> int:
        if not self.closed:
            (self.transaction or self).renew()  # A slow writer can need more than a lease to fill a block.
        return int(super().write(data))

    def _upload_chunk(self, final: bool = False) -> bool:
        if self._is_inactive() or self._upload_failed:
            return True
        data = self.buffer.getvalue()
        self._upload_failed = True
        if self._digest is not None:
            self._digest.update(data)
        if final and not self._extents and len(data) <= MAX_INLINE_BYTES:
            self._inline = data
        elif final and self.batch and not self._extents and len(data) <= SMALL_BYTES and self._stores.uses_server(self._client):
            self.batch.add(self, data)
            return True
        elif data:
            self._upload(data, self._extents)
        self._upload_failed = False
        if final and self.batch:
            self.batch.add(self, b"")
        elif final and self.autocommit:
            self.commit()
        return True

    def _upload(self, data: bytes, extents: list[Extent]) -> None:
        """Stores bytes in blobs, and adds them to the end of `extents`."""
        size = CALL_BYTES if self._stores.uses_server(self._client) else MAX_DATA_BYTES
        if self.batch:
            self.batch.flush()  # Small files do not wait for a large one.
        for start in range(0, len(data), size):
            part = data[start:start + size]
            (self.transaction or self).renew()
            blob = self._client.begin_uploads()[0]
            self._stores.write(self._client, blob, part)
            self._blobs.append(blob)
            extents.append(Extent(extents[-1].offset + extents[-1].length if extents else 0, len(part), blob, 0, len(part)))

    def renew(self) -> None:
        """Extends the leases of the uploaded blobs from time to time."""
        if time.monotonic() - self._renewed > _RENEW_SECONDS and not self._is_inactive():
            self._client.renew_uploads(self._blobs)
            self._renewed = time.monotonic()

    def require_complete(self) -> None:
        if self._ended or self._upload_failed:
            raise NokvError("IO_ERROR", f"cannot commit {self.path}: its upload has failed or was discarded")
        if not self.forced:
            raise NokvError("IO_ERROR", f"cannot commit {self.path}: it is still open; close it first")

    def _content(self) -> Content:
        if self.copied_content is not None:
            return self.copied_content
        checksum = "" if self._digest is None else "sha256:" + self._digest.hexdigest()
        return Content.of_extents(self._extents, checksum=checksum) if self._extents else Content.inline(self._inline, checksum)

    def commit(self) -> None:
        self.require_complete()
        self._ended = True
        try:
            self._client.put(self._inner, self._content(), parents=True, when=[steps.absent()] if self._exclusive else [],
                             mode=self.created_mode)
        except ConditionFailed:
            self.discard()
            raise already_exists(self.path) from None

    def discard(self) -> None:
        self._ended = True
        try:
            if os.getpid() == self._pid:
                self._client.abort_uploads(self._blobs)
        except NokvError:
            pass  # The leases release the blobs, and the caller needs the error that led here.

    def close(self) -> None:
        """Commits the file, or raises an exception. Only a file that was discarded before is closed silently."""
        if self.closed:
            return
        try:
            if not self._is_inactive():
                self._require_success()
            super().close()
        except BaseException:
            self.discard()
            self.closed = True
            raise
        finally:
            self._earlier_exceptions = []

    def _require_success(self) -> None:
        error = sys.exc_info()[1]
        if error is not None and not any(error is earlier for earlier in self._earlier_exceptions):
            message = f"{self.path} was not written, because it was closed while {type(error).__name__} was being handled"
            if isinstance(error, (StopIteration, StopAsyncIteration)):
                raise NokvError("IO_ERROR", message)  # These would end the caller's loop silently.
            if sys.version_info >= (3, 11):
                error.add_note(message)
            # This changes nothing in a with or finally block. In an except block, it reports that the file was not written.
            raise error
        if self._upload_failed:
            self.require_complete()

    def __exit__(self, kind: object, *_: object) -> None:
        if kind is not None:
            self.discard()
        self.close()

    def _dealloc_warn(self, _source: object) -> None:
        """Abandons the file. The wrappers of the module io call this method from their finalizers, before `close`."""
        if not self.closed and not self._is_inactive():
            self._ended = True  # The leases release the blobs; a finalizer must not wait for the server.
            warnings.warn(f"{self.path} was not written, because it was never closed", RuntimeWarning)

    def __del__(self) -> None:
        # The file stays open, because a compressor's finalizer may still write to it.
        self._dealloc_warn(self)


class UploadBatch:
    """The closed files of one `put` or `pipe` whose small blobs go through the server in one call. They are committed in their order."""

    def __init__(self) -> None:
        self._waiting: list[tuple[WrittenFile, bytes]] = []

    def __enter__(self) -> UploadBatch:
        return self

    def __exit__(self, *_: object) -> None:
        self.flush()

    def add(self, file: WrittenFile, data: bytes) -> None:
        """Adds a file with the bytes that it has yet to upload, which may be none."""
        if self._waiting and self._waiting[0][0]._client.mount != file._client.mount:
            self.flush()
        self._waiting.append((file, data))
        if len(self._waiting) == MAX_ITEMS or not 0 < sum(len(one) for _, one in self._waiting) <= CALL_BYTES - SMALL_BYTES:
            self.flush()

    def flush(self) -> None:
        waiting, self._waiting = self._waiting, []
        try:
            if uploads := [(file, data) for file, data in waiting if data]:
                client = uploads[0][0]._client
                for blob, (file, data) in zip(client.begin_uploads(len(uploads)), uploads):
                    file._blobs.append(blob)
                    file._extents.append(Extent(0, len(data), blob, 0, len(data)))
                client.write_blobs({file._blobs[0]: data for file, data in uploads})
            while waiting:
                file = waiting[0][0]
                file._upload_failed = False
                if file.autocommit:
                    file.commit()
                del waiting[0]
        finally:
            for file, _ in waiting:
                file._ended = True
            if waiting:
                with contextlib.suppress(NokvError):  # The leases release the blobs too.
                    waiting[0][0]._client.abort_uploads(blob for file, _ in waiting for blob in file._blobs)


class AppendedFile(WrittenFile):
    """A file whose bytes are added atomically, when it is closed, to the end that its path has then. A missing file is created."""

    def __init__(self, filesystem: AbstractFileSystem, path: str, client: Client, inner: str, stores: BlobStores,
                 reader: ContentReader, block_size: int | None, autocommit: bool) -> None:
        super().__init__(filesystem, path, client, inner, stores, False, block_size, autocommit)
        self._reader = reader
        self._ended = True  # A failed open must not warn that the file was never closed.
        existing = self.existing()
        self.loc = 0 if existing is None else existing.size
        self._ended = False

    def seekable(self) -> bool:
        """Returns True, although `seek` fails. A text wrapper otherwise ignores `tell`, and writes another byte order mark."""
        return True

    def existing(self) -> Entry | None:
        """Returns the file as it is now, or None if it is missing."""
        try:
            entry = self._client.stat(following(self._inner), content=True, xattrs=True)
        except NotFound:
            return None
        if entry.is_directory:
            raise IsADirectory("IS_A_DIRECTORY", f"cannot append to {self.path}: it is a directory")
        if entry.content is None:
            raise NokvError("UNSUPPORTED", f"cannot append to {self.path}: it is a {entry.type}")
        return entry

    def _blob_extents(self) -> list[Extent]:
        if self._inline and not self._extents:
            self._upload(self._inline, self._extents)
        return self._extents

    def steps_after(self, base: Content, stored: Entry | None) -> tuple[list[steps.Step], Content]:
        """Returns the steps that append to a content, and the content that a further append builds on.

        `stored` is the file that has `base`, or None if an earlier step of the same transaction sets it.
        """
        path = following(self._inner)
        if not self._inline and not self._extents:
            return [], base
        if base.kind == "extents":
            extents = self._blob_extents()
            return [steps.append(path, _shifted(batch, -batch[0].offset)) for batch in batches(extents)], base
        if (base.kind == "inline" or not base.size) and not self._extents and base.size + len(self._inline) <= MAX_INLINE_BYTES:
            joined = Content.inline(base.data.ljust(base.size, b"\0") + self._inline)
        else:
            # Inline data and locations cannot be extended by extents, so their bytes move to blobs.
            if stored is None and base.kind == "location":
                raise NokvError("UNSUPPORTED", f"cannot append to {self.path} in the transaction that copies it; commit the copy first")
            copied: list[Extent] = []
            for start in range(0, base.size, MAX_DATA_BYTES):
                self._upload(self._reader.read(stored, start, start + MAX_DATA_BYTES) if stored else base.data, copied)
            joined = Content.of_extents(copied + _shifted(self._blob_extents(), base.size))
        return content_steps(path, joined, [steps.unchanged(stored)] if stored else []), joined

    def commit(self) -> None:
        self.require_complete()
        _commit_together([self])
        self._ended = True


def _shifted(extents: list[Extent], distance: int) -> list[Extent]:
    return [replace(extent, offset=extent.offset + distance) for extent in extents]


class CompressedFile(io.BufferedIOBase):
    """A compressor that also closes its file, which those of fsspec leave to the finalizer."""

    def __init__(self, file: WrittenFile, compress: Callable[..., Any]) -> None:
        self._file = file
        self._stream = compress(file, mode="w")

    @property
    def closed(self) -> bool:
        return bool(self._file.closed)

    def writable(self) -> bool:
        return True

    def write(self, data: Any) -> int:
        return int(self._stream.write(data))

    def tell(self) -> int:
        return int(self._stream.tell())

    def close(self) -> None:
        try:
            self._stream.close()
        finally:
            self._file.close()

    def _dealloc_warn(self, source: object) -> None:
        self._file._dealloc_warn(source)

    def __del__(self) -> None:
        self._dealloc_warn(self)


def _commit_steps(files: list[WrittenFile], existing: set[tuple[str, str]]) -> list[steps.Step]:
    """Returns the steps that create, replace or extend the files. `existing` has the mount and path of those that exist."""
    changes: list[steps.Step] = []
    written: dict[tuple[str, str], Content] = {}
    for file in files:
        key = (file._client.mount, file._inner)
        stored = file.existing() if isinstance(file, AppendedFile) and key not in written else None
        base = stored.content if stored else written.get(key)
        content = file._content()
        if isinstance(file, AppendedFile) and base is not None:
            own, content = file.steps_after(base, stored)
        elif key not in written and (key not in existing or isinstance(file, AppendedFile)):
            own = [steps.create(file._inner, mode=file.created_mode, parents=True), *content_steps(steps.result_of(len(changes)), content)]
        elif file._exclusive:
            raise already_exists(file.path)
        else:
            own = content_steps(file._inner, content)
        changes += [step.in_mount(file._client.mount) for step in own]
        if own:
            written[key] = content
    return changes


def _commit_together(files: list[WrittenFile]) -> None:
    existing: set[tuple[str, str]] = set()
    appends = any(isinstance(file, AppendedFile) for file in files)
    attempts = _APPEND_ATTEMPTS if appends else _COMMIT_ATTEMPTS
    for attempt in range(1, attempts + 1):
        changes = _commit_steps(files, existing)
        try:
            if changes:
                files[0]._client.transact(changes)
            return
        except NokvError as error:
            # An append is invalid if another client has replaced the extents by inline data meanwhile.
            raced = isinstance(error, (AlreadyExists, NotFound, ConditionFailed)) or (appends and error.reason == "INVALID_ARGUMENT")
            if not raced or attempt >= (attempts if isinstance(error, ConditionFailed) else _COMMIT_ATTEMPTS):
                raise
        if appends:
            time.sleep(backoff(attempt))
        existing = {(file._client.mount, file._inner) for file in files if file._client.exists(file._inner)}


class FileTransaction(Transaction):
    """A transaction that commits all its files in one change of the database, or none. It ends even if the commit fails."""

    def __init__(self, filesystem: AbstractFileSystem) -> None:
        super().__init__(filesystem)
        self._checked = time.monotonic()

    def add(self, file: WrittenFile) -> None:
        file.transaction = self
        self.files.append(file)

    def renew(self) -> None:
        """Extends the leases of the files that wait for the commit."""
        if time.monotonic() - self._checked > _RENEW_SECONDS:
            self._checked = time.monotonic()
            for file in list(self.files):
                file.renew()

    def complete(self, commit: bool = True) -> None:
        pending = list(self.files)
        self.files.clear()
        try:
            if commit and pending:
                for file in pending:
                    file.require_complete()
                _commit_together(pending)
                for file in pending:
                    file._ended = True
                pending = []
        finally:
            for file in pending:
                file.discard()
