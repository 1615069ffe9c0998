"""The download of a version to a folder, through a cache of files."""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import re
import shutil
import tempfile
from dataclasses import replace
from typing import Callable, Iterable, Iterator

from nokv import _folders
from nokv._folders import Folder, Item, Tree
from nokv._progress import Phase, ProgressLike
from nokv.errors import ConditionFailed, NokvError

# The space that even the smallest file takes.
_MIN_ENTRY_BYTES = 4096


class FileCache:
    """A private directory of files that are named by their SHA-256. The nokv command has the same layout. Readers verify each entry."""

    def __init__(self, parent: str | os.PathLike[str] | None, max_bytes: int) -> None:
        default = os.environ.get("NOKV_CACHE_DIR") or os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        self._directory = pathlib.Path(default if parent is None else parent) / "nokv-cache"
        self._max_bytes = max_bytes

    def find(self, sha256: str) -> pathlib.Path | None:
        return self._directory / sha256 if sha256 and self._max_bytes and (self._directory / sha256).is_file() else None

    def add(self, file: pathlib.Path, sha256: str) -> None:
        if 0 < file.stat().st_size <= self._max_bytes:
            self._directory.mkdir(0o700, parents=True, exist_ok=True)
            partial = self._directory / f"{os.urandom(8).hex()}.tmp"
            shutil.copyfile(file, partial)
            os.replace(partial, self._directory / sha256)

    def trim(self) -> None:
        """Deletes the least recently used entries above the limit."""
        if not self._max_bytes or not self._directory.is_dir():
            return
        for rules in (".gitignore", ".nokvignore"):
            (self._directory / rules).write_text("*\n")
        entries = []
        for file in self._directory.iterdir():
            with contextlib.suppress(FileNotFoundError):  # Another process has deleted it.
                if re.fullmatch("[0-9a-f]{64}", file.name):
                    entries.append((file.stat(), file))
        room = self._max_bytes
        for status, file in sorted(entries, key=lambda one: -one[0].st_ctime_ns):
            room -= max(_MIN_ENTRY_BYTES, status.st_size)
            if room < 0:
                file.unlink(missing_ok=True)


@contextlib.contextmanager
def exclusively(directory: pathlib.Path) -> Iterator[None]:
    """Creates a directory, and makes the downloads to it take turns. Windows and some network file systems cannot lock a directory."""
    directory.mkdir(parents=True, exist_ok=True)
    with contextlib.ExitStack() as opened:
        with contextlib.suppress(ImportError, OSError):
            import fcntl
            descriptor = os.open(directory, os.O_RDONLY)
            opened.callback(os.close, descriptor)
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield


def _write(file: pathlib.Path, mode: int, chunks: Iterable[bytes], phase: Phase) -> str:
    """Writes a new file durably, and returns its SHA-256."""
    result = hashlib.sha256()
    file.unlink(missing_ok=True)
    with open(file, "xb", opener=lambda path, flags: os.open(path, flags, mode & 0o777 | 0o400)) as out:
        for data in chunks:
            out.write(data)
            result.update(data)
            phase.advance(len(data))
        out.flush()
        os.fsync(out.fileno())
    return result.hexdigest()


def mirror(folder: Folder, wanted: Tree, read: Callable[[str, Item], Iterable[bytes]], cache: FileCache, progress: ProgressLike,
           before_changes: Callable[[], None]) -> None:
    """Makes a folder equal to a tree, apart from its skipped entries. It changes the folder only after it has verified all files."""
    kept = {above for path in folder.skipped for above in _folders.ancestors(path)}
    for path in kept:
        if path in wanted and wanted[path].kind != "d":
            raise ConditionFailed("CONDITION_FAILED", f"cannot replace {folder.top / path}, which has ignored files; move it away")
    differing = sorted(path for path, item in wanted.items() if folder.items.get(path) != item)
    files = [path for path in differing if wanted[path].is_file]
    with tempfile.TemporaryDirectory(prefix=".nokv-push-state.python-", dir=folder.top) as temporary:
        staged = {path: pathlib.Path(temporary, str(number)) for number, path in enumerate(files)}
        with Phase(progress, "downloading", sum(wanted[path].size for path in files)) as phase:
            def fetch(path: str) -> None:
                item = wanted[path]
                cached = cache.find(item.sha256)
                with contextlib.suppress(FileNotFoundError):  # Another process has trimmed the cache.
                    if cached and _write(staged[path], item.mode, _folders.read_local(cached), phase) == item.sha256:
                        status = cached.stat()
                        os.utime(cached, ns=(status.st_atime_ns, status.st_mtime_ns))  # The new ctime records the use.
                        return
                sha256 = _write(staged[path], item.mode, read(path, item), phase)
                if item.sha256 not in ("", sha256):
                    raise NokvError("CORRUPTION", f"the stored bytes of {path} do not match their SHA-256; run nokv blobs check")
                wanted[path] = replace(item, sha256=sha256)
                cache.add(staged[path], sha256)

            _folders.in_parallel(fetch, files)
        before_changes()
        for path, old in sorted(folder.items.items(), reverse=True):
            if path not in kept and wanted.get(path) != old and not (old.is_file and path in staged):
                (os.rmdir if old.kind == "d" else os.unlink)(folder.top / path)
        for path in differing:
            if wanted[path].kind == "d":
                os.mkdir(folder.top / path, wanted[path].mode & 0o777 | 0o700)
            elif wanted[path].kind == "l":
                os.symlink(wanted[path].target, folder.top / path)
            else:
                os.replace(staged[path], folder.top / path)
    cache.trim()
