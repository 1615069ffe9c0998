"""The local changes that a download keeps, and their conflicts with its version.

These are the rules of `nokv pull`, with only paths and bytes as evidence. If a move cannot be ruled out, the result is a conflict.
"""

from __future__ import annotations

from typing import Iterable

from nokv import _folders
from nokv._folders import Folder, Item, Tree
from nokv.errors import ConditionFailed

# The states of the changed paths. None stands for a deletion.
Changes = dict[str, Item | None]


def require_none(folder: Folder, base: Tree, version: Tree) -> None:
    """Fails unless each entry of a folder is that of `base` or of `version`. Other differences might not be the user's edits."""
    leftovers = folder.leftovers(base, version)
    changed = [path for path, item in folder.items.items() if item not in (base.get(path), version.get(path)) and path not in leftovers]
    changed += [path for path, item in base.items() if path not in folder.items and version.get(path) == item]
    if changed:
        raise ConditionFailed("CONDITION_FAILED", f"cannot download to {folder.path}: it has no complete base of this dataset, so the differences "
                              f"at {_folders.sample(changed)} may be local changes or files of another version; repeat an interrupted "
                              "download or pull, move them away, or discard them with force=True")


def require_current(folder: Folder, wanted: Tree) -> None:
    """Fails if a path that a download is about to write or delete has changed after the folder was listed."""
    if changed := folder.changed_since_listing(_changes(folder.items, wanted)):
        raise ConditionFailed("CONDITION_FAILED", f"these paths in {folder.path} changed during the download: {_folders.sample(changed)}; "
                              "stop their writer, and download again")


def merge(folder: Folder, base: Tree, version: Tree) -> Changes:
    """Returns the changes of a folder since `base` that `version` lacks. Raises `ConditionFailed` if they conflict with its changes."""
    leftovers = folder.leftovers(base, version)
    local = {path: item for path, item in folder.items.items() if path not in leftovers}
    mine, theirs = _changes(base, local), _changes(base, version)
    common = {path for path, item in mine.items() if path in theirs and theirs[path] == item}
    kept = {path: item for path, item in mine.items() if path not in common}
    taken = {path: item for path, item in theirs.items() if path not in common}
    conflicts = kept.keys() & taken.keys()
    conflicts |= _in_removed_directories(kept, theirs, base) | _in_removed_directories(taken, mine, base)
    contested = {path: base[path] for path in common if path in base and base[path].kind != "d"}
    conflicts |= _moved(contested, kept) | _moved(contested, taken)
    unchanged = (path for path, item in base.items() if item.kind != "d" and (path not in mine or path not in theirs))
    rewritten = _directories_of_data(path for path in contested if path not in local) - _directories_of_data(unchanged)
    conflicts |= {path or "." for path in rewritten & _directories_of_data(_added(kept, base)) & _directories_of_data(_added(taken, base))}
    if conflicts:
        raise ConditionFailed("CONDITION_FAILED", f"the download would overwrite, delete or duplicate local changes in {folder.path}: "
                              f"{_folders.sample(conflicts)}; publish them, move them away, or discard all local changes with force=True")
    return kept


def _changes(base: Tree, tree: Tree) -> Changes:
    return {path: tree.get(path) for path in base.keys() | tree.keys() if tree.get(path) != base.get(path)}


def _added(changes: Changes, base: Tree) -> list[str]:
    return [path for path, item in changes.items() if item is not None and item.kind != "d" and path not in base]


def _in_removed_directories(changes: Changes, other: Changes, base: Tree) -> set[str]:
    """Returns the paths that one side has written in a directory which the other side has removed or replaced."""
    removed = {path for path in other if path in base and base[path].kind == "d"}
    return {path for path, item in changes.items() if item is not None and not removed.isdisjoint(_folders.ancestors(path))}


def _moved(contested: Tree, changes: Changes) -> set[str]:
    """Returns the files that have left their paths on both sides, and that one side may have moved to a path of its own."""
    written = {path: item for path, item in changes.items() if item is not None and item.kind != "d"}
    names = {path.rpartition("/")[2] for path in written}
    sizes = {item.size for item in written.values()}
    contents = {(item.size, item.sha256) for item in written.values()}

    def may_have_bytes(item: Item) -> bool:
        return not contents.isdisjoint([(item.size, item.sha256), (item.size, "")]) if item.sha256 else item.size in sizes

    return {path for path, item in contested.items()
            if path.rpartition("/")[2] in names or ((item.size or item.target) and may_have_bytes(item))}


def _directories_of_data(files: Iterable[str]) -> set[str]:
    """Returns the directories above some files, with "" for the top. Readers of a table skip the names that start with _ or a dot."""
    found: set[str] = set()
    for path in files:
        while path:
            path, _, name = path.rpartition("/")
            if name.startswith(("_", ".")) or path in found:
                break
            found.add(path)
    return found
