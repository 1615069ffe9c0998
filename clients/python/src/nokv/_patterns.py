"""The distinction between names and patterns. A name that exists stands for itself, even if it contains *, ? or [."""

from __future__ import annotations

import inspect
import posixpath
import re
import warnings
from glob import has_magic
from typing import Any

from fsspec.spec import AbstractFileSystem
from fsspec.utils import other_paths

from nokv.errors import NokvError

# Older releases of fsspec keep the paths of listed sources below their common directory.
_FLATTENS_LISTS = "flatten" in inspect.signature(other_paths).parameters
# Brackets around one ordinary character, as in "a[1].txt", are of no use in a pattern.
_WILDCARD = re.compile(r"[*?]|\[(\[|[^/\]]{2,})\]|\[!?\][^/]*\]")


def _exists(filesystem: AbstractFileSystem, path: str) -> bool:
    try:
        return bool(filesystem.lexists(path))
    except NokvError as error:
        # A label does not cover a wildcard above its directories. For an unknown label, the parent fails too.
        if error.reason != "SNAPSHOT_NOT_FOUND" or path.count("/") < 2 or not filesystem.lexists(posixpath.dirname(path)):
            raise
        return False


def split(filesystem: AbstractFileSystem, path: str) -> tuple[str, str]:
    """Splits an absolute path before the first name that has wildcard characters and does not exist."""
    names = path.split("/")
    for index, name in enumerate(names):
        if has_magic(name) and not _exists(filesystem, "/".join(names[:index + 1])):
            return "/".join(names[:index]), "/" + "/".join(names[index:])
    return path, ""


def is_pattern(filesystem: AbstractFileSystem, path: str) -> bool:
    path = filesystem._strip_protocol(path)
    return bool(_WILDCARD.search(path) and _WILDCARD.search(split(filesystem, path)[1]))


class Subtree(AbstractFileSystem):
    """A view of a directory as the root, with just enough methods for fsspec's `glob`."""

    cachable = False
    root_marker = "/"

    def __init__(self, filesystem: AbstractFileSystem, top: str) -> None:
        super().__init__()
        self._filesystem = filesystem
        self._top = top

    def find(self, path: str, maxdepth: int | None = None, withdirs: bool = False, **_: Any) -> dict[str, Any]:
        found = self._filesystem.find(self._top + path, maxdepth, withdirs, detail=True)
        return {name[len(self._top):] or "/": details for name, details in found.items()}


def tree(filesystem: AbstractFileSystem, top: str, maxdepth: int | None) -> dict[str, Any]:
    """Lists the entries of a recursive operation. Warns of a symlink to a directory, whose copy is empty."""
    found: dict[str, Any] = filesystem.find(top, maxdepth=maxdepth, withdirs=True, detail=True)
    for name, details in found.items():
        if name != top and (details["type"] == "link" or details.get("islink")) and filesystem.isdir(name):
            warnings.warn(f"skipping the files behind symlinks to directories, such as {name}; name such a symlink itself to include them",
                          RuntimeWarning)
            break
    return found


def _require_distinct_names(origin: AbstractFileSystem, sources: list[str]) -> None:
    seen: dict[str, str] = {}
    for path in (origin._strip_protocol(one) for one in sources if not one.endswith("/")):
        other = seen.setdefault(posixpath.basename(path), path)
        if other != path and not (origin.isdir(path) and origin.isdir(other)):
            raise ValueError(f"cannot copy both {other} and {path} into one directory; pass a list of targets")


def literal_copies(origin: AbstractFileSystem, source: Any, destination: AbstractFileSystem, target: Any, recursive: bool,
                   maxdepth: int | None) -> list[tuple[str, str]] | None:
    """Returns the source and target of each entry of a copy that fsspec would get wrong, or None for any other copy.

    fsspec expands names that look like patterns. It flattens or skips the trees of listed directories, and drops levels with `maxdepth`.
    Its older releases also sort a list of sources, but not the list of targets.
    """
    if maxdepth is not None and maxdepth < 1:
        raise ValueError(f"maxdepth must be at least 1, not {maxdepth}")
    listed = isinstance(source, (list, tuple))
    sources = [str(one) for one in (source if listed else [source])]
    has_pattern = any(is_pattern(origin, one) for one in sources)
    if isinstance(target, (list, tuple)):
        if has_pattern or (recursive and not listed):
            return None
        if len(sources) != len(target):
            raise ValueError(f"cannot copy {len(sources)} entries to {len(target)} names")
        pairs = [(origin._strip_protocol(one), destination._strip_protocol(other)) for one, other in zip(sources, target)]
        # The caller may have listed the entries of a directory too.
        return _with_trees(origin, pairs, maxdepth, {posixpath.dirname(top) for top, _ in pairs}) if recursive else pairs
    flattens = listed and _FLATTENS_LISTS
    if flattens:
        sources = [name for one in sources for name in (origin.glob(one) if has_pattern and is_pattern(origin, one) else [one])]
        _require_distinct_names(origin, sources)
    misplaces = recursive and (flattens if listed else maxdepth is not None and not has_pattern)
    if not sources or not (misplaces or (not has_pattern and any(has_magic(origin._strip_protocol(one)) for one in sources))):
        return None
    into = listed or str(target).endswith("/") or destination.isdir(target)
    pairs = []
    for one in sources:
        top, copy = origin._strip_protocol(one), destination._strip_protocol(target)
        pairs.append((top, posixpath.join(copy, posixpath.basename(top)) if into and not one.endswith("/") else copy))
    return _with_trees(origin, pairs, maxdepth, set()) if recursive else [pair for pair in pairs if not origin.isdir(pair[0])]


def _with_trees(origin: AbstractFileSystem, pairs: list[tuple[str, str]], maxdepth: int | None,
                expanded: set[str]) -> list[tuple[str, str]]:
    """Adds the entries below each directory that is not `expanded`. As in fsspec, `maxdepth` copies only files."""
    copies = []
    for top, copy in pairs:
        copies.append((top, copy))
        if top not in expanded and origin.isdir(top):
            copies += [(name, copy + name[len(top):]) for name, details in tree(origin, top, maxdepth).items()
                       if name != top and (maxdepth is None or details["type"] != "directory")]
    return copies
