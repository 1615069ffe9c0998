"""The listing of the entries behind symlinks to directories, which a recursive copy includes."""

from __future__ import annotations

import collections
import functools
import os
import posixpath
import warnings
from pathlib import Path
from typing import Any, Iterator

from fsspec.implementations.local import LocalFileSystem
from fsspec.spec import AbstractFileSystem

# Directories that link to each other have a number of paths that grows exponentially.
_MAX_NESTED_COPIES = 100


class LinkedTrees:
    """The trees of one copy. A symlink is not followed to one of its own ancestors, or out of the local directories in `roots`."""

    def __init__(self, filesystem: AbstractFileSystem, roots: list[str]) -> None:
        self._roots = roots
        self._filesystem = filesystem
        self._nested_copies: collections.Counter[object] = collections.Counter()

    def entries(self, top: str, maxdepth: int | None, is_nested: bool = False) -> Iterator[str]:
        """Yields the paths below a directory. As in fsspec, `maxdepth` yields only files."""
        for name, details, depth in self._listed(top, maxdepth):
            is_link = self._links_to_directory(name, details)
            if maxdepth is None or not (is_link or details["type"] == "directory"):
                yield name
            if is_link and depth != 0:
                yield from self.behind(name, depth, is_nested)

    def links(self, top: str, maxdepth: int | None) -> dict[str, int | None]:
        """Returns the symlinks to directories below `top` that have levels left to copy, with the number of those."""
        return {name: depth for name, details, depth in self._listed(top, maxdepth)
                if depth != 0 and self._links_to_directory(name, details)}

    def behind(self, link: str, maxdepth: int | None, is_nested: bool = False) -> Iterator[str]:
        """Yields the paths below a symlink. It is nested if the copy has reached it through another one."""
        target, above = self._identity(link), link
        while above != posixpath.dirname(above):
            above = posixpath.dirname(above)
            if self._identity(above) == target:
                warnings.warn(f"not following the symlink {link}: it leads back to {above}", RuntimeWarning)
                return
        if isinstance(self._filesystem, LocalFileSystem) and self._local_roots.isdisjoint([Path(str(target)), *Path(str(target)).parents]):
            warnings.warn(f"not uploading the files behind the symlink {link}: it leads out of the source; copy it by name to include them",
                          RuntimeWarning)
            return
        self._nested_copies[target] += is_nested
        if self._nested_copies[target] > _MAX_NESTED_COPIES:
            raise ValueError(f"cannot copy {link}: nested symlinks lead to its directory more than {_MAX_NESTED_COPIES} times; "
                             "list the files to copy")
        yield from self.entries(link, maxdepth, is_nested=True)

    @functools.cached_property
    def _local_roots(self) -> set[Path]:
        return {Path(os.path.realpath(root)) for root in self._roots}

    def _listed(self, top: str, maxdepth: int | None) -> Iterator[tuple[str, dict[str, Any], int | None]]:
        for name, details in self._filesystem.find(top, maxdepth=maxdepth, withdirs=True, detail=True).items():
            if name != top:
                yield name, details, None if maxdepth is None else maxdepth - name[len(top):].count("/")

    def _links_to_directory(self, name: str, details: dict[str, Any]) -> bool:
        return bool((details["type"] == "link" or details.get("islink")) and self._filesystem.isdir(name))

    def _identity(self, directory: str) -> object:
        if isinstance(self._filesystem, LocalFileSystem):
            return os.path.realpath(directory)
        try:
            return self._filesystem.info(directory).get("ino")
        except PermissionError:
            return None  # A grant need not cover the ancestors of its directory.
