"""The files that the fsspec file system reads."""

from __future__ import annotations

from typing import Any

from fsspec.spec import AbstractBufferedFile, AbstractFileSystem

from nokv.blobs import ContentReader
from nokv.model import Entry


class ReadFile(AbstractBufferedFile):
    """A file as of the version at which it was opened."""

    def __init__(self, filesystem: AbstractFileSystem, path: str, entry: Entry, reader: ContentReader, block_size: int | None,
                 cache_type: str, cache_options: Any) -> None:
        self._arguments = (filesystem, path, entry, reader, block_size, cache_type, cache_options)
        self._entry = entry
        self._reader = reader
        self.details = filesystem._details(path, entry)
        super().__init__(filesystem, path, "rb", block_size, cache_type=cache_type, cache_options=cache_options, size=entry.size)

    def __reduce__(self) -> tuple[Any, ...]:
        return ReadFile, self._arguments, {"loc": self.loc}

    def _fetch_range(self, start: int, end: int) -> bytes:
        return self._reader.read(self._entry, start, end)
