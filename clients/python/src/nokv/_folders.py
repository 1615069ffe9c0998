"""The listings of stored versions and of local folders, and their digests."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import re
import stat
from dataclasses import dataclass, field, replace
from typing import Callable, Iterable, Iterator, Mapping, Sequence, TypeVar

from nokv import _batches
from nokv._ignore import IgnoreRules
from nokv._progress import Phase, ProgressLike
from nokv.blobs import ContentReader
from nokv.client import Client
from nokv.errors import PermissionDenied
from nokv.model import Entry, Path, encode

CHUNK_BYTES = 4 << 20
_THREADS = 16
_PATHS_IN_MESSAGE = 10
_RESERVED = re.compile(r"\.nokv(-displaced|-push-.*|-[0-9a-f]{8})?|\.s3-uploads", re.DOTALL)
_SHA256 = re.compile("sha256:([0-9a-f]{64})")
_T = TypeVar("_T")


@dataclass(frozen=True)
class Item:
    """The versioned state of a path. `kind` is "d" for a directory, "f" for a file, "x" for an executable file, or "l" for a symlink.

    `sha256` is that of a file's bytes or of a symlink's target. It is empty for a directory, and while it is unknown.
    """

    kind: str
    size: int = 0
    sha256: str = ""
    target: str = ""
    mode: int = field(default=0, compare=False)
    entry: Entry | None = field(default=None, compare=False)

    @property
    def is_file(self) -> bool:
        return self.kind in "fx"

    @staticmethod
    def of_file(size: int, mode: int, sha256: str = "", entry: Entry | None = None) -> Item:
        return Item("x" if mode & 0o100 else "f", size, sha256, "", mode, entry)

    @staticmethod
    def of_symlink(target: str) -> Item:
        # The command compares targets without repeated and trailing slashes.
        normal = re.sub("/+", "/", target).removesuffix("/") or "/"
        return Item("l", 0, hashlib.sha256(encode(normal)).hexdigest(), normal)


Tree = dict[str, Item]


def ancestors(path: str) -> Iterator[str]:
    """Yields the directories above a relative path, the nearest first."""
    while path := path.rpartition("/")[0]:
        yield path


def sample(paths: Iterable[str]) -> str:
    """Returns the first few paths for a message."""
    ordered = sorted(paths)
    return ", ".join(ordered[:_PATHS_IN_MESSAGE]) + (f" and {len(ordered) - _PATHS_IN_MESSAGE} more" if len(ordered) > _PATHS_IN_MESSAGE else "")


def in_parallel(action: Callable[[_T], object], items: Sequence[_T]) -> None:
    _batches.run(action, items, _THREADS, _THREADS * CHUNK_BYTES)


def digest(tree: Mapping[str, Item]) -> str:
    """Returns the digest that a pointer has of a tree, or the empty text if the SHA-256 of a file is unknown."""
    result = hashlib.sha256()
    for path in sorted(tree, key=encode):
        item = tree[path]
        if item.is_file and not item.sha256:
            return ""
        result.update(item.kind.encode() + encode(path) + b"\0" + bytes.fromhex(item.sha256))
    return "sha256:" + result.hexdigest()


@contextlib.contextmanager
def _naming(path: str) -> Iterator[None]:
    """Adds a path to the error of a denied read, in which the server names only an inode."""
    try:
        yield
    except PermissionDenied as error:
        raise PermissionDenied(error.reason, f"cannot read ./{path} in the dataset: {error.message}") from None


def list_stored(client: Client, directory: int, version: int) -> Tree:
    """Lists a directory at a version, without special files and NoKV's own entries. Fails for an entry that the user may not read."""
    tree: Tree = {}
    pending = [("", directory)]
    while pending:
        prefix, inode = pending.pop()
        with _naming(prefix.rstrip("/")):
            entries = list(client.listdir(Path(start=inode), version=version, content=True))
        for entry in entries:
            path = prefix + entry.name
            if _RESERVED.fullmatch(entry.name):
                continue
            if entry.is_directory:
                tree[path] = Item("d", mode=entry.mode)
                pending.append((path + "/", entry.inode))
            elif entry.type == "symlink":
                tree[path] = Item.of_symlink(entry.target or "")
            elif entry.type == "file":
                if entry.content is None:
                    # A listing omits the content of an unreadable file. A direct read reports the cause.
                    with _naming(path):
                        entry = client.stat(Path(start=entry.inode), version=version, content=True)
                assert entry.content is not None
                recorded = _SHA256.fullmatch(entry.content.checksum)
                tree[path] = Item.of_file(entry.size, entry.mode, recorded[1] if recorded else "", entry)
    return tree


def read_stored(reader: ContentReader, item: Item) -> Iterator[bytes]:
    assert item.entry is not None
    return (reader.read(item.entry, start, start + CHUNK_BYTES) for start in range(0, item.size, CHUNK_BYTES))


def read_local(file: pathlib.Path) -> Iterator[bytes]:
    with open(file, "rb") as source:
        while data := source.read(CHUNK_BYTES):
            yield data


def fill_digests(tree: Tree, paths: Iterable[str], read: Callable[[str], Iterable[bytes]], progress: ProgressLike) -> None:
    """Reads those of some files whose SHA-256 is unknown."""
    unknown = [path for path in paths if tree[path].is_file and not tree[path].sha256]
    with Phase(progress, "comparing", sum(tree[path].size for path in unknown)) as phase:
        def fill(path: str) -> None:
            result = hashlib.sha256()
            for data in read(path):
                result.update(data)
                phase.advance(len(data))
            tree[path] = replace(tree[path], sha256=result.hexdigest())

        in_parallel(fill, unknown)


def _stamp(status: os.stat_result) -> tuple[int, ...]:
    return status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns


class Folder:
    """A local folder, or only its entry `only`. It skips ignored paths, special files, repositories and NoKV's own files."""

    def __init__(self, top: pathlib.Path, only: str | None) -> None:
        self.top = top
        self.path = top if only is None else top / only
        self.items: Tree = {}
        self.skipped: set[str] = set()
        self.only = only
        self._stamps: dict[str, tuple[int, ...]] = {}
        self._rules = IgnoreRules(top)
        pending = [""] if os.path.lexists(top) else []
        while pending:
            prefix = pending.pop()
            for name in os.listdir(top / prefix):
                path = prefix + name
                item = self._read(path) if only in (None, path) else None
                if item is None:
                    self.skipped.add(path)
                else:
                    self.items[path] = item
                    pending += [path + "/"] if item.kind == "d" else []

    def _read(self, path: str) -> Item | None:
        status = os.lstat(self.top / path)
        mode = status.st_mode & 0o777
        if self._ignores(path, stat.S_ISDIR(status.st_mode)):
            return None
        self._stamps[path] = _stamp(status)
        if stat.S_ISDIR(status.st_mode):
            return Item("d", mode=mode)
        if stat.S_ISLNK(status.st_mode):
            return Item.of_symlink(os.readlink(self.top / path))
        return Item.of_file(status.st_size, mode) if stat.S_ISREG(status.st_mode) else None

    def _ignores(self, path: str, is_directory: bool) -> bool:
        if self.only is not None:
            return path != self.only
        file = self.top / path
        if file.name == "nokv.project" and os.path.lexists(file):
            raise ValueError(f"{file.parent} is a NoKV project, which may contain secrets and a database; choose a folder without one")
        return file.name == ".git" or bool(_RESERVED.fullmatch(file.name)) or self._rules.matches(file, is_directory)

    def visible(self, stored: Mapping[str, Item]) -> Tree:
        """Returns the entries of a stored tree that this folder does not skip."""
        found: Tree = {}
        for path in sorted(stored):
            parent = path.rpartition("/")[0]
            if (not parent or parent in found) and path not in self.skipped and not self._ignores(path, stored[path].kind == "d"):
                found[path] = stored[path]
        return found

    def leftovers(self, *known: Mapping[str, Item]) -> set[str]:
        """Returns the directories that only hold skipped entries, and that no known tree has. A download cannot remove them."""
        holders = {above for path in self.skipped for above in ancestors(path) if all(above not in tree for tree in known)}
        return holders - {above for path in self.items.keys() - holders for above in ancestors(path)}

    def changed_since_listing(self, paths: Iterable[str]) -> list[str]:
        """Returns those of some paths that were created, written or deleted after the listing. It ignores the listed directories."""
        directories = {"", *(path for path, item in self.items.items() if item.kind == "d")}
        # A file system that ignores case also finds a listed entry under another name.
        listed = set(self._stamps.values())

        def is_changed(path: str) -> bool:
            try:
                stamp = _stamp(os.lstat(self.top / path))
            except (FileNotFoundError, NotADirectoryError):
                return path in self.items
            return stamp != self._stamps[path] if path in self.items else stamp not in listed

        return [path for path in paths if path not in directories and path.rpartition("/")[0] in directories and is_changed(path)]

    def fill_digests(self, progress: ProgressLike) -> None:
        fill_digests(self.items, list(self.items), lambda path: read_local(self.top / path), progress)
