"""The distinction between names and patterns. A name that exists stands for itself, even if it contains *, ? or [."""

from __future__ import annotations

import inspect
import os
import posixpath
import re
import warnings
from glob import has_magic
from typing import Any, Callable

from fsspec.spec import AbstractFileSystem
from fsspec.utils import other_paths

from nokv._symlinks import LinkedTrees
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


def matches(filesystem: AbstractFileSystem, pattern: str) -> list[str]:
    """Returns the paths that match a pattern. As in a shell, a final slash selects only directories."""
    return [name for name in filesystem.glob(filesystem._strip_protocol(pattern)) if not pattern.endswith("/") or filesystem.isdir(name)]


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


def plan(origin: AbstractFileSystem, source: Any, destination: AbstractFileSystem, target: Any, recursive: bool,
         maxdepth: int | None, fsspec_copy: Callable[..., None]) -> list[tuple[str, str]]:
    """Returns the source and target of each entry of a copy. `fsspec_copy` adds the pairs that fsspec chooses to `_planned`."""
    target = os.fspath(target) if isinstance(target, os.PathLike) else target
    copies = _literal_copies(origin, source, destination, target, recursive, maxdepth)
    if copies is not None:
        return copies
    # fsspec takes a path object for a list, and puts all files directly into the directory `target`.
    if isinstance(source, os.PathLike) and isinstance(target, str):
        source_name = os.fspath(source)
        if recursive and origin.isdir(source_name):
            top, copy = origin._strip_protocol(source_name), destination._strip_protocol(target)
            # As for a string, a final slash means that the directory is copied into the target. Path(".") has no name, like "dir/".
            name = os.path.basename(source_name) if target.endswith("/") else ""
            return _with_trees(origin, [(top, copy if name in ("", ".", "..") else posixpath.join(copy, name))], maxdepth, set())
        if (recursive and is_pattern(origin, source_name)) or os.path.basename(source_name) == posixpath.basename(target):
            source = source_name
    copies = []
    try:
        fsspec_copy(source, target, recursive=recursive, _planned=copies)
    except TypeError:
        if not isinstance(source, os.PathLike):
            raise
        # Older releases of fsspec reject a path object.
        return plan(origin, os.fspath(source), destination, target, recursive, maxdepth, fsspec_copy)
    if isinstance(source, os.PathLike) and len(copies) == 1 and _creates_directory(destination, target, copies[0][1]):
        warnings.warn(f"fsspec copies a path object into a directory, so {source} becomes {copies[0][1]}; pass the source as a string "
                      "to name the copy, or end the target with a slash", RuntimeWarning)
    if not recursive:
        return copies
    if isinstance(source, str) and source.endswith("/") and is_pattern(origin, source):
        directories = set(matches(origin, source))
        files = {name for name in matches(origin, source.rstrip("/")) if directories.isdisjoint((name, posixpath.dirname(name)))}
        copies = [pair for pair in copies if pair[0] not in files]
    return copies + _behind_symlinks(origin, source, dict(copies), maxdepth)


def _creates_directory(destination: AbstractFileSystem, target: Any, copy: str) -> bool:
    return (isinstance(target, str) and not target.endswith("/") and not destination.exists(target)
            and destination._strip_protocol(target) != destination._strip_protocol(copy))


def _behind_symlinks(origin: AbstractFileSystem, source: Any, planned: dict[str, str], maxdepth: int | None) -> list[tuple[str, str]]:
    """Returns the copies that fsspec's plan lacks, because its listings do not follow symlinks."""
    paths = [origin._strip_protocol(str(one)) for one in (source if isinstance(source, (list, tuple, set)) else [source])]
    trees = LinkedTrees(origin, [posixpath.dirname(re.split(r"[*?\[]", path)[0]) if is_pattern(origin, path) else path for path in paths])
    links: dict[str, int | None] = {}
    parents = {posixpath.dirname(name) for name in planned}
    for path in paths:
        tops, depth = (origin.glob(path), maxdepth and maxdepth - 1) if is_pattern(origin, path) else ([path], maxdepth)
        for top in tops:
            if top in parents if depth is None else depth > 0:
                links.update(trees.links(top, depth))
    copies = {}
    for link, depth in links.items():
        for name in trees.behind(link, depth):
            if name not in planned:
                if link not in planned:
                    raise ValueError(f"cannot copy the files behind the symlink {link} by a pattern with maxdepth; name its directory")
                copies[name] = planned[link] + name[len(link):]
    return list(copies.items())


def require_intact_sources(filesystem: AbstractFileSystem, pairs: list[tuple[str, str]]) -> None:
    """Rejects copies within a file system if one would overwrite the source of a later one."""
    positions = {source: index for index, (source, _) in enumerate(pairs)}
    for index, (source, target) in enumerate(pairs):
        path = filesystem._strip_protocol(target)
        if path != source and positions.get(path, index) > index and filesystem.isfile(path):
            raise ValueError(f"cannot overwrite {target} with {source}, because it is a later source; reorder the lists")


def _require_distinct_names(origin: AbstractFileSystem, sources: list[str]) -> None:
    seen: dict[str, str] = {}
    for path in (origin._strip_protocol(one) for one in sources if not one.endswith("/")):
        other = seen.setdefault(posixpath.basename(path), path)
        if other != path and not (origin.isdir(path) and origin.isdir(other)):
            raise ValueError(f"cannot copy both {other} and {path} into one directory; pass a list of targets")


def _literal_copies(origin: AbstractFileSystem, source: Any, destination: AbstractFileSystem, target: Any, recursive: bool,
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
        sources = [name for one in sources for name in (matches(origin, one) if has_pattern and is_pattern(origin, one) else [one])]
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
    """Adds the entries below each directory that is not `expanded`. As in fsspec, `maxdepth` copies only directories that get files."""
    copies = []
    for top, copy in pairs:
        copies.append((top, copy))
        if top not in expanded and origin.isdir(top):
            # Each directory needs a copy of its own, which keeps it private.
            names = dict.fromkeys(path for name in LinkedTrees(origin, [top]).entries(top, maxdepth) for path in _leading_to(name, top))
            copies += [(name, copy + name[len(top):]) for name in names]
    return copies


def _leading_to(name: str, top: str) -> list[str]:
    """Returns the directories between `top` and a path below it, followed by that path."""
    return [name[:end] for end in range(len(top) + 1, len(name)) if name[end] == "/"] + [name]
