"""The state file of a working copy, which the nokv command shares. The manual describes its format."""

from __future__ import annotations

import io
import os
import pathlib
import secrets
import struct
import time
import zlib
from dataclasses import dataclass, field
from typing import Iterable, Mapping

from nokv._folders import Item, Tree

PREFIX = ".nokv-push-state"
_FORMAT = "nokv folder 3"
_ORDER = struct.Struct(">3q")
_NUMBERS = struct.Struct(">7qQq")
_ITEM = struct.Struct(">BBq32shqqQB")
_FILE, _DIRECTORY, _SYMLINK = range(3)
_HAS_DIGEST = 2
_MASK = (1 << 64) - 1

# The paths that differ from the base. None stands for a removed or special entry.
Delta = dict[str, Item | None]


@dataclass
class State:
    """The fields that this package uses. It neither reads nor writes the command's cached digests."""

    # The sequence numbers of the last pull that has started, that has deleted files, and of the last command that has ended.
    order: tuple[int, int, int] = (0, 0, 0)
    mark: tuple[int, int] = (0, 0)
    version: int = 0
    folder_inode: int = 0
    is_own: bool = True
    is_partial: bool = False
    mount_points: list[str] = field(default_factory=list)
    base: Tree = field(default_factory=dict)
    listed_directory: int = 0
    listed_version: int = 0
    listed: Delta = field(default_factory=dict)
    # The base that an unfinished download or pull was about to reach.
    intended: Delta | None = None


def delta(base: Tree, tree: Tree) -> Delta:
    return {path: tree.get(path) for path in base.keys() | tree.keys() if tree.get(path) != base.get(path)}


def applied(base: Tree, changes: Delta) -> Tree:
    return {path: item for path, item in {**base, **changes}.items() if item is not None}


def _binding(file: pathlib.Path) -> str:
    status = os.lstat(file)
    return f"{status.st_ino} {status.st_mtime_ns} {file.parent.stat().st_ino}"


class _Reader(io.BytesIO):
    def unpack(self, layout: struct.Struct) -> tuple[int, ...]:
        return layout.unpack(self.read(layout.size))

    def count(self) -> range:
        return range(int.from_bytes(self.read(4), "big"))

    def text(self) -> str:
        # Each half of a surrogate pair is encoded by itself.
        halves = self.read(int.from_bytes(self.read(2), "big")).decode("utf-8", "surrogatepass")
        return halves if halves.isascii() else halves.encode("utf-16", "surrogatepass").decode("utf-16", "surrogatepass")

    def items(self) -> Delta:
        found: Delta = {}
        for _ in self.count():
            path = self.text()
            kind, flags, size, digest, mode, *_ = _ITEM.unpack(self.read(_ITEM.size))
            found[path] = (Item.of_file(size, mode, digest.hex() if flags & _HAS_DIGEST else "") if kind == _FILE
                           else Item("d", mode=mode) if kind == _DIRECTORY else Item.of_symlink(self.text()) if kind == _SYMLINK else None)
        return found

    def delta(self) -> Delta:
        return {**self.items(), **{self.text(): None for _ in self.count()}}


def read_header(file: pathlib.Path) -> State | None:
    """Returns a state without its paths, or None for a file of another format or of another user."""
    try:
        with open(file, "rb") as source:
            return _read_header(_Reader(source.read(512)), file)
    except PermissionError:
        return None


def _read_header(data: _Reader, file: pathlib.Path) -> State | None:
    if data.text() != _FORMAT:
        return None
    started, deleted, completed = data.unpack(_ORDER)
    is_copy = data.text() != _binding(file)
    writer, marked, _, _, version, listed_directory, listed_version, inode, _ = data.unpack(_NUMBERS)
    is_own = data.text() == "OWN" and not is_copy
    return State((started, deleted, completed), (writer & _MASK, marked), version, inode, is_own, data.read(3)[0] != 0,
                 listed_directory=listed_directory, listed_version=listed_version)


def read(file: pathlib.Path) -> State:
    content = file.read_bytes()
    data = _Reader(content)
    state = _read_header(data, file) if zlib.crc32(content[:-8]) == int.from_bytes(content[-8:], "big") else None
    if state is None:
        raise ValueError(f"{file} is damaged, or was written by a later release; delete it to continue without a base")
    state.mount_points = [data.text() for _ in data.count()]
    state.base = applied({}, data.items())
    data.delta()
    state.listed = data.delta()
    if data.read(1)[0]:
        intended = data.delta()
        # The intention of a push has a label. Whether or not that exists, the folder still has what the user has made of the base.
        state.intended = {} if data.text() else intended
    return state


def _text(text: str) -> bytes:
    units = text.encode("utf-16-be", "surrogatepass")
    data = text.encode() if text.isascii() else "".join(map(chr, struct.unpack(f">{len(units) // 2}H", units))).encode("utf-8", "surrogatepass")
    return len(data).to_bytes(2, "big") + data


def _list(parts: Iterable[bytes]) -> bytes:
    listed = list(parts)
    return len(listed).to_bytes(4, "big") + b"".join(listed)


def _items(items: Mapping[str, Item | None], stamps: Mapping[str, int]) -> bytes:
    return _list(_text(path) + _ITEM.pack(_FILE if item.is_file else _DIRECTORY if item.kind == "d" else _SYMLINK,
                                          _HAS_DIGEST if item.is_file and item.sha256 else 0, item.size, bytes.fromhex(item.sha256),
                                          item.mode & 0o7777, 0, 0, stamps.get(path, 0), 0) + (_text(item.target) if item.kind == "l" else b"")
                 for path, item in items.items() if item is not None)


def _delta(changes: Delta) -> bytes:
    return _items(changes, {}) + _list(_text(path) for path, item in changes.items() if item is None)


def _mix(value: int) -> int:
    value &= _MASK
    value = (value ^ value >> 30) * 0xBF58476D1CE4E5B9 & _MASK
    value = (value ^ value >> 27) * 0x94D049BB133111EB & _MASK
    return value ^ value >> 31


def stamp(status: os.stat_result) -> int:
    """Returns the number by which the command recognizes an untouched entry."""
    return _mix(_mix(_mix(status.st_ino) + status.st_size) + status.st_mtime_ns) + status.st_ctime_ns & _MASK


def write(file: pathlib.Path, state: State, stamps: Mapping[str, int]) -> None:
    """Replaces a state file durably."""
    partial = file.with_name(f"{PREFIX}.{secrets.token_hex(8)}")
    seconds = (int(time.time()) & ~1) - 2
    with open(partial, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as out:
        os.utime(partial, (seconds, seconds))
        writer = state.mark[0] - (1 << 64) * (state.mark[0] >> 63)
        # Python cannot read a birth time on every system. A negative one says that the folder is older than that time.
        content = b"".join([
            _text(_FORMAT), _ORDER.pack(*state.order), _text(_binding(partial)),
            _NUMBERS.pack(writer, state.mark[1], 0, secrets.randbits(63), state.version, state.listed_directory, state.listed_version,
                          state.folder_inode, -time.time_ns()),
            _text("OWN"), bytes([state.is_partial, 0, 0]), _list(map(_text, state.mount_points)), _items(state.base, stamps), _delta({}),
            _delta(state.listed), b"\0" if state.intended is None else b"\1" + _delta(state.intended) + _text("") + bytes(8)])
        out.write(content + zlib.crc32(content).to_bytes(8, "big"))
        out.flush()
        os.utime(partial, (seconds, seconds))
        os.fsync(out.fileno())
    os.replace(partial, file)
