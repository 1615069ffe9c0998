"""The distinction between names and patterns. A name that exists stands for itself, even if it contains *, ? or [."""

from __future__ import annotations

import posixpath
import re
from glob import has_magic
from typing import Any

from fsspec.spec import AbstractFileSystem

from nokv.errors import NokvError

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


def literal_copies(origin: AbstractFileSystem, source: Any, destination: AbstractFileSystem, target: Any, recursive: bool,
                   maxdepth: int | None) -> list[tuple[str, str]] | None:
    """Returns the source and target of each entry of a copy that fsspec would get wrong, or None for any other copy.

    fsspec expands names that look like patterns. Its older releases also sort a list of sources, but not the list of targets.
    """
    listed = isinstance(source, (list, tuple))
    sources = [str(one) for one in (source if listed else [source])]
    if isinstance(target, (list, tuple)):
        if recursive or any(is_pattern(origin, one) for one in sources):
            return None
        if len(sources) != len(target):
            raise ValueError(f"cannot copy {len(sources)} entries to {len(target)} names")
        return [(origin._strip_protocol(one), destination._strip_protocol(other)) for one, other in zip(sources, target)]
    if not any(has_magic(origin._strip_protocol(one)) for one in sources) or any(is_pattern(origin, one) for one in sources):
        return None
    into = listed or str(target).endswith("/") or destination.isdir(target)
    copies = []
    for one in sources:
        top = origin._strip_protocol(one)
        copy = destination._strip_protocol(target)
        if into and not one.endswith("/"):
            copy = posixpath.join(copy, posixpath.basename(top))
        if not origin.isdir(top):
            copies.append((top, copy))
        elif recursive:
            names = sorted({top, *origin.find(top, maxdepth=maxdepth, withdirs=True)})
            copies += [(name, copy + name[len(top):]) for name in names]
    return copies
