"""The listings of a walk of a tree."""

from __future__ import annotations

from itertools import islice
from typing import Callable

from nokv._calls import PAGE
from nokv.client import Client
from nokv.errors import PermissionDenied
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Entry, Path

_MAX_CACHED_ENTRIES = 100_000


class TreeListings:
    """A reader of directories at one version. Each call also lists other directories that the walk has discovered."""

    def __init__(self, client: Client, version: int, maxdepth: int | None, on_read: Callable[[list[Entry]], None] | None = None) -> None:
        """`on_read` receives the entries of all directories that one call has listed."""
        self._on_read = on_read or (lambda _: None)
        self._client = client
        self._version = version
        self._maxdepth = maxdepth
        self._discovered: dict[int, int] = {}  # The depths of the directories that are not listed yet.
        self._cached: dict[int, list[Entry]] = {}
        self._cached_entries = 0
        self._reads_ahead = True

    def take(self, directory: int, depth: int) -> list[Entry]:
        """Returns the entries of a directory. The top directory has depth 1."""
        self._discovered.pop(directory, None)
        if directory not in self._cached and self._reads_ahead and self._cached_entries < _MAX_CACHED_ENTRIES:
            self._read_ahead({directory: depth, **dict(islice(self._discovered.items(), PAGE - 1))})
        if directory in self._cached:
            self._cached_entries -= 1 + len(self._cached[directory])
            return self._cached.pop(directory)
        # This listing reports why the directory cannot be read.
        entries = list(self._client.listdir(Path(start=directory), version=self._version))
        self._on_read(entries)
        return entries

    def _read_ahead(self, depths: dict[int, int]) -> None:
        request = pb.BatchReadDirRequest(mount=self._client.mount, directories=depths, limit=PAGE, version=self._version)
        try:
            results = self._client._call("BatchReadDir", request, pb.BatchReadDirResponse).answers
        except PermissionDenied:
            # One unreadable directory fails the whole batch, and the walk may never enter it.
            self._reads_ahead = False
            return
        for (directory, depth), found in zip(depths.items(), results):
            self._discovered.pop(directory, None)
            entries = self._client._completed(directory, found, self._version)
            if entries is not None:
                self._cached[directory] = entries
                self._cached_entries += 1 + len(entries)
                if self._maxdepth is None or depth < self._maxdepth:
                    self._discovered.update((entry.inode, depth + 1) for entry in entries if entry.is_directory)
        self._on_read([entry for directory in depths for entry in self._cached.get(directory, ())])
