"""The upload of a new version as a patch of its parent."""

from __future__ import annotations

import collections
import hashlib
import pathlib
import threading
import time
from dataclasses import replace
from typing import Iterable, Mapping

from nokv import _folders, _modes
from nokv._folders import CHUNK_BYTES, Item, Tree
from nokv._progress import Phase, ProgressLike
from nokv.blobs import BlobStores
from nokv.client import Client
from nokv.errors import NokvError, UnknownOutcome
from nokv.model import Content, Extent
from nokv.patches import Patch, PatchEdit

Source = bytes | pathlib.Path
_MAX_INLINE_BYTES = 1024
_MAX_EXTENTS = 10_000
_MAX_BATCH_BYTES = 1_000_000
# An upload is staged before its lease ends, even if its file or its batch is large.
_LEASE_SECONDS = 86_400.0
_MAX_BATCH_EDITS = 1000
_ATTEMPTS = 3


def read(source: Source) -> Iterable[bytes]:
    if isinstance(source, bytes):
        return (source[start:start + CHUNK_BYTES] for start in range(0, len(source), CHUNK_BYTES))
    return _folders.read_local(source)


def _mode(item: Item, old: Item | None) -> int:
    """Returns the mode of a written file. A replaced file keeps its mode, apart from the executable bit."""
    if old is None or not old.is_file:
        return item.mode
    if old.kind == item.kind:
        return old.mode
    return old.mode | 0o100 | (old.mode & 0o044) >> 2 if item.kind == "x" else old.mode & ~0o111


def _find_moves(parent: Tree, tree: Tree) -> dict[str, str]:
    """Returns the old paths of the moved files by their new paths. A move needs bytes, or bytes and a name, that only these two files have."""
    removed = {path: item for path, item in parent.items() if item.size and item.sha256 and path not in tree
               and all(tree.get(above, parent[above]).kind == "d" for above in _folders.ancestors(path))}
    added = {path: item for path, item in tree.items() if item.size and path not in parent}
    moves = {}
    for compares_names in (True, False):
        groups: dict[tuple[Item, str], tuple[list[str], list[str]]] = {}
        for side, files in enumerate((removed, added)):
            for path, item in files.items():
                groups.setdefault((item, path.rpartition("/")[2] if compares_names else ""), ([], []))[side].append(path)
        for old, new in groups.values():
            if len(old) == len(new) == 1:
                moves[new[0]] = old[0]
                del removed[old[0]], added[new[0]]
    return moves


def _find_directory_moves(parent: Tree, tree: Tree) -> dict[str, str]:
    """Returns the old paths of the outermost moved directories by their new paths. All moved files of each must agree on the pair."""
    pairs = set()
    for new, old in _find_moves(parent, tree).items():
        while new.rpartition("/")[2] == old.rpartition("/")[2]:
            new, old = new.rpartition("/")[0], old.rpartition("/")[0]
            if not new or not old or new in parent or old in tree:
                break
            pairs.add((new, old))
    uses = collections.Counter(path for pair in pairs for path in pair)
    unique = {path for pair in pairs if uses[pair[0]] == uses[pair[1]] == 1 for path in pair}
    return {new: old for new, old in pairs if new in unique and old in unique
            and unique.isdisjoint([*_folders.ancestors(new), *_folders.ancestors(old)])
            and all(parent.get(above, tree[above]).kind == "d" for above in _folders.ancestors(new))}


class Publication:
    """The edits that turn the tree of a parent into another tree. Used once."""

    def __init__(self, client: Client, stores: BlobStores, patch: Patch, prefix: str) -> None:
        """`prefix` leads from the directory of the patch to the top of both trees."""
        self._client = client
        self._stores = stores
        self._patch = patch
        self._prefix = prefix
        self._lock = threading.Lock()
        self._edits: list[PatchEdit] = []
        self._bytes = 0
        self._batches = 0

    def run(self, parent: Tree, tree: Tree, sources: Mapping[str, Source], last: Iterable[PatchEdit], progress: ProgressLike) -> int:
        """Uploads the changed files from their sources, and returns the version of the commit. It applies the edits `last` at the end."""
        parent = self._move_directories(parent, tree)
        gone = {path for path, old in parent.items()
                if path not in tree or (tree[path] != old and not (old.is_file and tree[path].is_file))}
        moves = _find_moves(parent, tree)
        gone.difference_update(moves.values())
        removals = [PatchEdit("remove", path) for path in sorted(gone) if path.rpartition("/")[0] not in gone]
        self._add(edit for edit in removals if edit.path in tree)
        changed = sorted(path for path, item in tree.items() if item != parent.get(path) and path not in moves)
        private = [path for path in changed if tree[path].kind != "l" and _modes.of_copy(tree[path].mode, self._client) is not None]
        # A private mode among shared files marks a secret. On all files, it is only the user's umask.
        if private and any(item.is_file and item.mode & 0o077 for item in tree.values()):
            raise ValueError(f"everybody who may read the dataset could read these entries, despite their private mode: {_folders.sample(private)}; "
                             "list them in .nokvignore, leave them out of the edits, or share them with chmod go+rX")
        self._add(PatchEdit("make_directory", path, mode=tree[path].mode) if tree[path].kind == "d"
                  else PatchEdit("make_symlink", path, tree[path].target, 0o777) for path in changed if not tree[path].is_file)
        self._add(PatchEdit("rename", old, self._prefix + new) for new, old in sorted(moves.items()))
        # A moved file may have been in one of these directories.
        self._add(edit for edit in removals if edit.path not in tree)
        self._stage()  # The server checks the label and the user's grant before the first upload.
        stored = {item.sha256: item.entry for item in parent.values()
                  if item.sha256 and item.entry and item.entry.content and item.entry.content.kind == "extents"}
        by_digest: dict[str, list[str]] = {}
        for path in changed:
            if tree[path].is_file:
                by_digest.setdefault(tree[path].sha256, []).append(path)
        with Phase(progress, "uploading", sum(tree[same[0]].size for sha256, same in by_digest.items() if sha256 not in stored)) as phase:
            def write(same: list[str]) -> None:
                item = tree[same[0]]
                content = (Content.of_extents(self._client.extents(stored[item.sha256]), item.size) if item.sha256 in stored
                           else self._upload(same[0], item, sources[same[0]], phase))
                for path in same:
                    self._put(path, _mode(tree[path], parent.get(path)), replace(content, checksum="sha256:" + item.sha256))

            _folders.in_parallel(write, list(by_digest.values()))
        self._add(last)
        self._stage()
        for _ in range(_ATTEMPTS - 1):
            try:
                return self._client.publish_patch(self._patch)
            except UnknownOutcome:
                continue  # The server applies a patch once.
        return self._client.publish_patch(self._patch)

    def _move_directories(self, parent: Tree, tree: Tree) -> Tree:
        """Renames the moved directories, so that they keep their attributes. Returns the parent with these edits."""
        while moves := _find_directory_moves(parent, tree):
            created = sorted({above for new in moves for above in _folders.ancestors(new)} - parent.keys())
            self._add(PatchEdit("make_directory", path, mode=tree[path].mode) for path in created)
            self._add(PatchEdit("rename", old, self._prefix + new) for new, old in sorted(moves.items()))
            targets = {old: new for new, old in moves.items()}
            moved = {path: tree[path] for path in created}
            for path, item in parent.items():
                top = next((above for above in (path, *_folders.ancestors(path)) if above in targets), None)
                moved[path if top is None else targets[top] + path[len(top):]] = item
            parent = moved
        return parent

    def _upload(self, path: str, item: Item, source: Source, phase: Phase) -> Content:
        result = hashlib.sha256()
        extents: list[Extent] = []
        inline = b""
        for data in read(source):
            result.update(data)
            if item.size <= _MAX_INLINE_BYTES:
                inline = data
            else:
                blob = self._client.begin_uploads(lease=_LEASE_SECONDS, near=self._patch.directory)[0]
                self._stores.write(self._client, blob, data)
                extents.append(Extent(extents[-1].offset + extents[-1].length if extents else 0, len(data), blob, 0, len(data)))
            phase.advance(len(data))
        if result.hexdigest() != item.sha256:
            raise NokvError("IO_ERROR", f"{path} changed during the upload; stop its writer, and publish again")
        return Content.of_extents(extents) if extents else Content.inline(inline)

    def _put(self, path: str, mode: int, content: Content) -> None:
        now = time.time_ns()
        self._add(PatchEdit("add_extents" if start else "put_file", path, mode=mode, mtime_ns=now,
                            content=replace(content, extents=content.extents[start:start + _MAX_EXTENTS]))
                  for start in range(0, max(1, len(content.extents)), _MAX_EXTENTS))

    def _add(self, edits: Iterable[PatchEdit]) -> None:
        """Adds edits without those of another thread between them."""
        with self._lock:
            for edit in edits:
                placed = replace(edit, path=self._prefix + edit.path)
                if self._bytes + placed.max_bytes() > _MAX_BATCH_BYTES or len(self._edits) == _MAX_BATCH_EDITS:
                    self._stage()
                self._edits.append(placed)
                self._bytes += placed.max_bytes()

    def _stage(self) -> None:
        if self._edits or not self._batches:
            self._client.stage_patch(self._patch, self._batches, self._edits)
            self._edits, self._bytes, self._batches = [], 0, self._batches + 1
