"""The base of a local folder or file: the version that this package or the nokv command has last given to it.

The package writes a record of its own, and reads the versions and the paths in the command's state files. The command takes over a newer record.
"""

from __future__ import annotations

import hashlib
import os
import pathlib
import struct
from typing import BinaryIO, Iterable, Iterator, Mapping, NamedTuple

from nokv import _local, _pointers
from nokv._folders import Folder
from nokv.admin import Mount
from nokv.model import encode

_FORMAT = b"nokv folder 3"
_STATE_PREFIX = ".nokv-push-state-"
_ITEM_BYTES = 69
_SYMLINK = 2


class _Base(NamedTuple):
    written_ns: int
    version: int
    # The `identity` of the dataset.
    dataset: str
    is_interrupted: bool = False
    # The version of an interrupted download, or 0 if the folder may also have files of a third version.
    target: int = 0
    # The command's state file and the offset of its paths, or None for the package's record.
    state: tuple[pathlib.Path, int] | None = None


def _fingerprint(text: str) -> str:
    return hashlib.sha256(encode(text)).hexdigest()[:32]


def identity(mount: Mount, dataset: str) -> str:
    """Returns the text that identifies a dataset. The command names its state files by the same text."""
    return _fingerprint(f"{mount.name} {mount.registered_ms} {dataset}")


def _record_of(folder: Folder) -> pathlib.Path:
    """Returns the path of the package's record. It is inside a folder, or in a directory beside a file."""
    return folder.top / (_pointers.OWN_PREFIX if folder.only is None else f"{_pointers.OWN_PREFIX}.files/{_fingerprint(folder.only)}")


def _skipped_of(folder: Folder) -> pathlib.Path:
    return pathlib.Path(f"{_record_of(folder)}.skipped")


def record_skipped(folder: Folder, paths: Iterable[str]) -> None:
    """Records the paths of the next base that the folder has not received. Their absence is no deletion, also after the rules change."""
    if data := b"".join(encode(path) + b"\0" for path in sorted(paths)):
        with _local.replacing(os.fspath(_skipped_of(folder))) as out:
            out.write(data)
            out.flush()
            os.fsync(out.fileno())
    else:
        _skipped_of(folder).unlink(missing_ok=True)


def skipped(folder: Folder, paths: Iterable[str]) -> set[str]:
    """Returns those of the base's paths that the folder has not received, and still lacks."""
    return unreceived(folder, set(paths) - folder.items.keys())


def unreceived(folder: Folder, paths: set[str]) -> set[str]:
    """Returns those of the base's paths that the folder has not received."""
    base = _latest(folder)
    if base is not None and base.state is not None:
        return paths.difference(_received(*base.state)) if paths else paths
    if base is None or not _skipped_of(folder).exists():
        return set()
    return paths & {path.decode("utf-8", "surrogateescape") for path in _skipped_of(folder).read_bytes().split(b"\0")[:-1]}


def record(folder: Folder, version: int, dataset: str) -> None:
    """Records the version that a folder or file has, and the `identity` of its dataset."""
    _write_record(folder, {"version": version, "dataset": dataset})


def record_interrupted(folder: Folder, unreceived_paths: Iterable[str], target: int) -> None:
    """Records that a download may not end, and takes over the base from the command's state.

    `target` is the version of the download, or 0 if it starts from files that the base does not explain.
    """
    base = _latest(folder) or _Base(0, 0, "")
    record_skipped(folder, unreceived_paths)
    _write_record(folder, {"version": base.version, "dataset": base.dataset, "interrupted": "true", "target": target})


def _write_record(folder: Folder, fields: Mapping[str, object]) -> None:
    """Replaces the package's record.

    The record contains its own inode number, so that a copy of it is invalid.
    """
    directory = _record_of(folder).parent
    if folder.only is not None:
        directory.mkdir(exist_ok=True)
        (directory / ".gitignore").write_text("*\n")
    partial = directory / f"{_pointers.OWN_PREFIX}.{os.urandom(8).hex()}"
    with open(partial, "x", encoding="utf-8") as out:
        out.write(_pointers.lines({**fields, "inode": os.fstat(out.fileno()).st_ino}))
        out.flush()
        os.fsync(out.fileno())
    os.replace(partial, _record_of(folder))


def _recorded(folder: Folder, *, is_copy: bool = False) -> list[_Base]:
    try:
        fields = _pointers.read(_record_of(folder), "version", "inode")
        status = os.lstat(_record_of(folder))
        base = _Base(status.st_ctime_ns, int(fields["version"]), fields.get("dataset", ""), "interrupted" in fields, int(fields.get("target", 0)))
        return [base] if (int(fields["inode"]) != status.st_ino) == is_copy else []
    except (FileNotFoundError, ValueError):
        return []


def _read_text(file: BinaryIO) -> bytes:
    return file.read(struct.unpack(">H", file.read(2))[0])


def _received(state: pathlib.Path, offset: int) -> Iterator[str]:
    """Yields the paths of the base in a state file."""
    with open(state, "rb") as file:
        file.seek(offset)
        for _ in range(struct.unpack(">i", file.read(4))[0]):
            _read_text(file)  # A mount point.
        for _ in range(struct.unpack(">i", file.read(4))[0]):
            # Java encodes each half of a surrogate pair by itself.
            yield _read_text(file).decode("utf-8", "surrogatepass").encode("utf-16", "surrogatepass").decode("utf-16", "surrogatepass")
            if file.read(_ITEM_BYTES)[0] == _SYMLINK:
                _read_text(file)


def _states(directory: pathlib.Path, inode: int) -> Iterator[tuple[int, _Base]]:
    """Yields the bases that a state directory has for the folder with an inode, one for each dataset, with their sequence numbers."""
    for path in directory.glob(_STATE_PREFIX + "*"):
        with open(path, "rb") as file:
            if _read_text(file) != _FORMAT:
                continue
            started, completed = struct.unpack(">q8xq", file.read(3 * 8))
            _read_text(file)  # The identity of the state file.
            number, described = struct.unpack(">32xq16xQ8x", file.read(9 * 8))
            _read_text(file)  # The provenance.
            is_whole = file.read(3)[0] == 0 and started <= completed
            if described == inode:
                yield max(started, completed), _Base(os.fstat(file.fileno()).st_ctime_ns, number if is_whole else 0,
                                                     path.name.removeprefix(_STATE_PREFIX), state=(path, file.tell()))


def _pulled(folder: Folder) -> Iterator[_Base]:
    """Yields the latest base in each of the command's state directories for a folder or file."""
    inode = folder.top.stat().st_ino
    for root in folder.path.parents:
        # The state of a file has the inode of its directory, so only the name of the state directory identifies the file.
        name = "*" if folder.only is None else _fingerprint(folder.path.relative_to(root).as_posix())
        for directory in (root / ".nokv-local").glob(name + "/"):
            if states := list(_states(directory, inode)):
                yield max(states)[1]


def _latest(folder: Folder) -> _Base | None:
    bases = [*_recorded(folder), *_pulled(folder)] if folder.top.exists() else []
    return max(bases, key=lambda base: base.written_ns) if bases else None


def version(folder: Folder) -> int | None:
    """Returns the version of the base, 0 after a partial or interrupted transfer, or None if there is no base."""
    base = _latest(folder)
    return None if base is None else 0 if base.is_interrupted else base.version


def copied_version(folder: Folder) -> int | None:
    """Returns the version in a record that was copied with the folder, like `version`. It does not prove that the copy is complete."""
    return next((0 if base.is_interrupted else base.version for base in _recorded(folder, is_copy=True)), None)


def explains_changes(folder: Folder, dataset: str, target: int) -> bool:
    """Returns whether the user has made each difference from the base, apart from the steps of an interrupted download of `target`."""
    base = _latest(folder)
    return base is not None and base.dataset == dataset and (not base.is_interrupted or base.target == target)


def is_interrupted(folder: Folder) -> bool:
    base = _latest(folder)
    return base is not None and base.is_interrupted


def last_completed(folder: Folder) -> int:
    """Returns the version of the base from before any interrupted download, or 0."""
    base = _latest(folder)
    return 0 if base is None else base.version
