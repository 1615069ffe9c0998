"""The base of a local folder or file: the entries that this package or the nokv command has last given to it."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
from dataclasses import dataclass
from typing import Iterator

from nokv import _git, _pointers, _state
from nokv._folders import Folder, Tree
from nokv._state import State
from nokv.admin import Mount
from nokv.model import encode

_LOCAL = ".nokv-local"
_STATE_PREFIX = _state.PREFIX + "-"
_LISTING_PREFIX = "listing-"
# The limits of the nokv command on the number of listings, and on the size of all but the first few.
_MIN_LISTINGS, _MAX_LISTINGS, _MAX_LISTING_BYTES = 16, 1000, 256 << 20


@dataclass
class Base:
    """`dataset` is an `identity`. `state.version` is 0 after a partial or interrupted transfer."""

    dataset: str
    state: State
    # Whether this is a record of release 0.9.0, which has no entries. `state.listed` then has the paths that were skipped.
    is_old: bool = False


def _fingerprint(text: str) -> str:
    return hashlib.sha256(encode(text)).hexdigest()[:32]


def identity(mount: Mount, dataset: str) -> str:
    """Returns the text that identifies a dataset. It ends the name of the state file."""
    return _fingerprint(f"{mount.name} {mount.registered_ms} {dataset}")


def _tracked_directory(path: pathlib.Path) -> pathlib.Path:
    root = _git.root_of(path.parent)
    return root / _LOCAL / _fingerprint(path.relative_to(root).as_posix())


def _directory(folder: Folder) -> pathlib.Path:
    """Returns the directory of a new state. Only an untracked folder contains its own."""
    return folder.top if folder.only is None and not os.path.isfile(f"{folder.path}{_pointers.SUFFIX}") else _tracked_directory(folder.path)


def _headers(directory: pathlib.Path) -> dict[pathlib.Path, State]:
    return {file: state for file in directory.glob(_STATE_PREFIX + "*") if (state := _state.read_header(file))}


def _candidates(folder: Folder) -> Iterator[pathlib.Path]:
    """Yields the file of the last command in each directory that may describe a folder or file."""
    inode = folder.top.stat().st_ino
    directories = [folder.top] if folder.only is None else []
    for root in folder.path.parents:
        # The state of a file has the inode of its directory, so only the name of the state directory identifies the file.
        directories += (root / _LOCAL).glob(("*" if folder.only is None else _fingerprint(folder.path.relative_to(root).as_posix())) + "/")
    for directory in directories:
        own = {file: max(state.order) for file, state in _headers(directory).items() if directory == folder.top or state.folder_inode == inode}
        if own:
            yield max(own, key=own.__getitem__)


def _old_record(folder: Folder) -> pathlib.Path:
    return folder.top / (_pointers.OWN_PREFIX if folder.only is None else f"{_pointers.OWN_PREFIX}.files/{_fingerprint(folder.only)}")


def _read_old(file: pathlib.Path) -> Base | None:
    try:
        fields = _pointers.read(file, "version", "inode")
        state = State(version=int(fields["version"]), is_own=int(fields["inode"]) == os.lstat(file).st_ino, is_partial="interrupted" in fields)
    except ValueError:
        return None
    with contextlib.suppress(FileNotFoundError):
        state.listed = {os.fsdecode(path): None for path in pathlib.Path(f"{file}.skipped").read_bytes().split(b"\0")[:-1]}
    return Base(fields.get("dataset", ""), state, True)


def find(folder: Folder) -> Base | None:
    """Returns the last base of a folder whose digests are known. It includes the entries that an interrupted transfer has written."""
    old = _old_record(folder)
    files = [*_candidates(folder), *([old] if old.is_file() else [])] if folder.top.exists() else []
    if not files:
        return None
    file = max(files, key=lambda one: os.lstat(one).st_ctime_ns)
    if file == old:
        return _read_old(old)
    state = _state.read(file)
    if state.is_partial or state.order[0] > state.order[2]:
        state.version = 0
    for path, intended in (state.intended or {}).items():
        found, was = folder.items.get(path), state.base.get(path)
        # A transfer deletes an entry before it creates another one, unless both are files.
        if found == intended or (found is None and was is not None and intended is not None and not (was.is_file and intended.is_file)):
            state.base.pop(path, None)
            state.base.update({} if found is None else {path: found})
    return Base(file.name.removeprefix(_STATE_PREFIX), state)


def listings(path: pathlib.Path) -> Iterator[tuple[str, State]]:
    """Yields the states with a listing that a path has recently had, each with the `identity` of its dataset."""
    for file in [*_newest_listings(_tracked_directory(path)), *(_headers(path) if path.is_dir() else ())]:
        state = _state.read(file)
        if state.listed_directory:
            yield file.name.rpartition(_STATE_PREFIX)[2], state


def _newest_listings(directory: pathlib.Path) -> list[pathlib.Path]:
    return sorted(directory.glob(_LISTING_PREFIX + "*"), key=lambda file: -os.lstat(file).st_ctime_ns)


def record(folder: Folder, dataset: str, state: State, received: Tree) -> None:
    """Stores a state as the newest of a folder. `received` has the entries that the folder is known to have."""
    directory = _directory(folder)
    if directory != folder.top:
        directory.parent.mkdir(0o700, exist_ok=True)
        for rules in (".gitignore", ".nokvignore"):
            (directory.parent / rules).write_text("*\n")
        directory.mkdir(0o700, exist_ok=True)
    file = directory / (_STATE_PREFIX + dataset)
    others = _headers(directory)
    number = 1 + max((max(one.order) for one in others.values()), default=0)
    state.order = (number, number, others[file].order[2] if file in others else 0) if state.intended is not None else (number, number, number)
    state.folder_inode = folder.top.stat().st_ino
    stamps = {}
    for path, item in state.base.items():
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            stamps[path] = _state.stamp(os.lstat(folder.top / path)) if received.get(path) == item else 0
    _state.write(file, state, stamps)
    old = _old_record(folder)
    for replaced in (old, pathlib.Path(f"{old}.skipped"), *([folder.top / file.name] if directory != folder.top and folder.only is None else [])):
        replaced.unlink(missing_ok=True)
    if directory != folder.top and state.listed_directory:
        _keep_listing(file, state.listed_version)


def _keep_listing(file: pathlib.Path, version: int) -> None:
    link = file.with_name(f"{_LISTING_PREFIX}{version}{file.name}")
    with contextlib.suppress(OSError):  # Without hard links, only a switch without the server is lost.
        link.unlink(missing_ok=True)
        os.link(file, link)
        size = 0
        for count, listing in enumerate(_newest_listings(file.parent)):
            size += listing.stat().st_size
            if count >= (_MIN_LISTINGS if size > _MAX_LISTING_BYTES else _MAX_LISTINGS):
                listing.unlink()
