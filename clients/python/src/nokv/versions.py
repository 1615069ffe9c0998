"""The versions of tracked datasets: reading what a pointer names, downloading it, and publishing a child."""

from __future__ import annotations

import os
import pathlib
import secrets
import time
import warnings
from typing import Any, Mapping

from nokv import _bases, _discovery, _download, _folders, _ignore, _local_changes, _modes, _pointers, _publish
from nokv._connection import _parse_servers
from nokv._folders import Folder, Item, Tree
from nokv._progress import ProgressLike
from nokv.blobs import BlobStores, ContentReader
from nokv.client import Client
from nokv.errors import ConditionFailed, NokvError, NotFound
from nokv.model import Snapshot
from nokv.patches import PatchEdit

_DEFAULT_CACHE_BYTES = 10 << 30
_PathLike = str | os.PathLike[str]


class Version:
    """A directory in a fixed snapshot. Create one with `of_pointer` or `of_label`.

    `blob_options` are the fsspec options of the mount's blob store, such as credentials. A method with `progress` draws a line on a
    terminal by default. Pass a bool to turn that line on or off, or a function of the phase, the finished bytes and the total bytes.
    """

    def __init__(self, client: Client, snapshot: Snapshot, dataset: str, file: str | None = None,
                 blob_options: Mapping[str, Any] | None = None) -> None:
        self.client = client
        self.snapshot = snapshot
        self.dataset = dataset
        self._file = file
        self._blob_options = blob_options
        self._reader = ContentReader(client, blob_options=blob_options)
        self._tree: Tree | None = None
        # The versions that have these files. A label that serves a lost version also has the number of that version.
        self._numbers = {snapshot.version}
        # The labels are those of a directory above the dataset if it is only a part of the snapshot.
        self._top = snapshot.path if snapshot.path and dataset.startswith(snapshot.path + "/") else dataset

    @staticmethod
    def of_label(dataset: str, label: str, client: Client | None = None, *, blob_options: Mapping[str, Any] | None = None) -> Version:
        """Returns a label of a dataset, or a directory inside such a label."""
        client = client or Client()
        path = "/" + "/".join(filter(None, dataset.split("/")))
        snapshot = client.resolve_version(label, path).snapshot
        if snapshot is None or not snapshot.fixed:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"{label!r} is no fixed snapshot of {path}")
        return Version(client, snapshot, path, None, blob_options)

    @staticmethod
    def of_pointer(pointer: _PathLike, client: Client | None = None, *, blob_options: Mapping[str, Any] | None = None) -> Version:
        """Returns the version that a pointer names. If that is gone, it warns and returns a label with the same files."""
        file = pathlib.Path(pointer)
        fields = _pointers.read(file, "type", "mount", "dataset", "label", "version")
        if fields["type"] not in ("file", "folder") or not fields["version"].isdigit():
            raise ValueError(f"{file} is no valid pointer: its type or its version is invalid; restore it from Git")
        client = (client or Client()).with_mount(fields["mount"])
        name = file.name.removesuffix(_pointers.SUFFIX) if fields["type"] == "file" else None
        try:
            named = client.resolve_version(fields["label"], fields["dataset"]).snapshot
        except NokvError as error:
            if error.reason != "SNAPSHOT_NOT_FOUND":
                raise
            named = None
        if named is not None and named.fixed and named.version == int(fields["version"]):
            return Version(client, named, fields["dataset"], name, blob_options)
        loss = f"the database does not have the version {fields['label']} at {fields['version']} of {fields['dataset']}"
        labels = _labels(client, fields.get("within", fields["dataset"])) if "digest" in fields else []
        for label in sorted(labels, key=lambda one: (one.label != fields["label"], -one.version)):
            other = Version(client, label, fields["dataset"], name, blob_options)
            if client.exists(other.dataset, version=label.version) and _folders.digest(other._hashed(False)) == fields["digest"]:
                warnings.warn(f"{loss}; using the label {label.label}, which has the same files, but may have other attributes", stacklevel=2)
                other._numbers.add(int(fields["version"]))
                return other
        remedy = "; publish it again with nokv push --revive from a copy that has its files" if "digest" in fields else ""
        raise NotFound("SNAPSHOT_NOT_FOUND", f"{loss}: it was retired, you may not read it, or this is another database{remedy}")

    @property
    def label(self) -> str:
        return self.snapshot.label

    @property
    def url(self) -> str:
        """The fsspec URL of the folder or the file. It has no login, so fsspec uses the stored one or its own options."""
        servers = self.client._connection.servers
        found = _discovery.find()
        # Only the discovered server brings its TLS settings along.
        host = "_" if found is not None and _parse_servers(found.servers) == servers else ",".join(servers)
        return f"nokv://{host}/{self.client.mount}@{self.snapshot.version}{self.dataset}" + ("/" + self._file if self._file else "")

    def __repr__(self) -> str:
        return f"Version({self.client.mount}:{self.dataset}@{self.label})"

    def _listed(self) -> Tree:
        if self._tree is None:
            version = self.snapshot.version
            directory = self.snapshot.root if self._top == self.dataset else self.client._inode(self.dataset, version)
            self._tree = _folders.list_stored(self.client, directory, version)
        return self._tree

    def _hashed(self, progress: ProgressLike, like: Mapping[str, Item] | None = None) -> Tree:
        """Returns the listing, after reading the files without a recorded SHA-256. With `like`, it reads only those of the same size."""
        tree = self._listed()
        _folders.fill_digests(tree, [path for path in tree if like is None or (path in like and like[path].size == tree[path].size)],
                              lambda path: _folders.read_stored(self._reader, tree[path]), progress)
        return tree

    def _folder(self, path: _PathLike) -> Folder:
        return Folder(self._top_of(path), self._file)

    def _top_of(self, path: _PathLike) -> pathlib.Path:
        local = pathlib.Path(os.path.abspath(path))
        if self._file is None:
            return local
        if local.name != self._file or local.is_dir():
            raise ValueError(f"the version is the file {self._file}, so {local} must be a file of that name")
        return local.parent

    def download(self, path: _PathLike, *, force: bool = False, cache: _PathLike | None = None, cache_bytes: int = _DEFAULT_CACHE_BYTES,
                 progress: ProgressLike = None) -> pathlib.Path:
        """Updates a local folder or file to this version, and returns its path. Ignored files stay, and so do local changes, with a warning.

        It raises `ConditionFailed` if a local change conflicts with this version, or if the path has no base to identify local changes.
        `force` discards all local changes instead. The cache is below `cache`, NOKV_CACHE_DIR or ~/.cache, and `cache_bytes=0` disables it.
        """
        files = _download.FileCache(cache, cache_bytes)
        with _download.exclusively(self._top_of(path)):
            folder = self._folder(path)
            folder.fill_digests(progress)
            self._hashed(progress, folder.items)
            base = None if force else self._base_of(folder)
            unreceived = set() if base is None else set(base._listed())
            if folder.items:  # As in a pull, an emptied folder gets all files again.
                unreceived = _bases.unreceived(folder, unreceived)
            kept = {} if force else self._kept_changes(folder, base, unreceived, progress)
            deleted = {name for name, item in kept.items() if item is None}
            received = _without(folder.visible(self._listed()), set(kept))
            wanted = {**received, **{name: item for name, item in kept.items() if item is not None}}
            withheld: set[str] = set()

            def before_changes() -> None:
                if not force:
                    _local_changes.require_current(folder, wanted)
                _bases.record_interrupted(folder, unreceived, 0 if base is None else self.snapshot.version)

            while True:
                _download.mirror(folder, wanted, self._reader, files, progress, before_changes)
                self._listed().update({name: wanted[name] for name in received})
                if all(folder.items.get(name) == wanted.get(name) for name in folder.items.keys() | wanted.keys()
                       if name.rpartition("/")[2] == _ignore.FILE):
                    break
                # The version has brought other rules. The local files that these rules uncover stay as local changes.
                folder = self._folder(path)
                withheld |= self._differing(folder, folder.items.keys() - wanted.keys(), progress)
                received = {name: item for name, item in folder.visible(self._listed()).items() if name not in folder.items
                            and deleted.isdisjoint((name, *_folders.ancestors(name)))
                            and all(folder.items.get(above, Item("d")).kind == "d" for above in _folders.ancestors(name))}
                wanted = {**folder.items, **received}
            _bases.record_skipped(folder, (self._listed().keys() - wanted.keys() - deleted) | withheld)
            _bases.record(folder, self.snapshot.version, self._identity())
        if differing := kept.keys() | withheld:
            warnings.warn(f"{folder.path} differs from {self.label}, because the download has kept local changes of {_folders.sample(differing)}; "
                          "force=True discards them", stacklevel=2)
        return pathlib.Path(path)

    def _differing(self, folder: Folder, paths: set[str], progress: ProgressLike) -> set[str]:
        """Returns those of a folder's paths that have another state in this version. It omits the paths that this version lacks."""
        shared = paths & self._listed().keys()
        _folders.fill_digests(folder.items, shared, lambda name: _folders.read_local(folder.top / name), progress)
        stored = self._hashed(progress, {name: folder.items[name] for name in shared})
        return {name for name in shared if folder.items[name] != stored[name]}

    def _identity(self) -> str:
        return _bases.identity(self.client.mount_info(cached=True), self.dataset)

    def _base_of(self, folder: Folder) -> Version | None:
        """Returns the version that a folder or file was last given completely, or None if that is unknown or retired."""
        number = _bases.last_completed(folder)
        if number in self._numbers:
            return self
        for label in _labels(self.client, self._top) if number else []:
            if label.version == number:
                return Version(self.client, label, self.dataset, None, self._blob_options)
        return None

    def _kept_changes(self, folder: Folder, base: Version | None, unreceived: set[str], progress: ProgressLike) -> _local_changes.Changes:
        """Returns the local changes that a download keeps, or fails if it cannot keep them."""
        old = {} if base is None else _without(folder.visible(base._hashed(progress, folder.items)), unreceived)
        if base is None or not _bases.explains_changes(folder, self._identity(), self.snapshot.version):
            _local_changes.require_none(folder, old, folder.visible(self._listed()))
            return {}
        if base is not self:
            # Where the folder has another size, only digests can show whether the two versions differ.
            changed = {name: item for name, item in old.items() if folder.items.get(name) != item}
            base._hashed(progress, {name: item for name, item in self._listed().items() if name in changed})
            self._hashed(progress, changed)
        return _local_changes.merge(folder, {name: base._listed()[name] for name in old}, folder.visible(self._listed()),
                                    _bases.is_interrupted(folder))

    def publish(self, path: _PathLike, *, label: str | None = None, message: str = "", pointer: _PathLike | None = None,
                replace: bool = False, progress: ProgressLike = None) -> Version:
        """Publishes a local folder or file as a child of this version, and returns the child. Ignored paths keep this version's state.

        It writes the file `pointer` afterwards. It raises `ConditionFailed` if the live directory has changes that no label holds, or
        if `pointer` names a version that is neither this one nor an ancestor of it.
        Unless `replace` is set, it also does so if the path was downloaded or pulled from another version, was pulled in part, has no
        entries, has a pointer but was never downloaded or pulled, or would overwrite an entry that was ignored in its download.
        """
        folder = self._folder(path)
        if not os.path.exists(path):
            raise FileNotFoundError(f"cannot publish {os.fspath(path)}: it does not exist")
        if not replace and (self._has_other_base(folder) or (not folder.items and self._listed())):
            raise ConditionFailed("CONDITION_FAILED", f"{folder.path} is empty or partial, or was not downloaded or pulled from {self.label}; pull "
                                                      "first, publish it as a child of its own version, or publish it as it is with replace=True")
        folder.fill_digests(progress)
        parent = self._hashed(progress, folder.items)
        if not replace and (stale := self._differing(folder, _bases.unreceived(folder, set(folder.items)), progress)):
            raise ConditionFailed("CONDITION_FAILED", f"{folder.path} would overwrite entries of {self.label} that it has not received, because "
                                  f"they were ignored: {_folders.sample(stale)}; move your copies away, and download {self.label} first")
        tree = _without(folder.items, folder.leftovers(parent))
        visible = _without(folder.visible(parent), set() if replace else _bases.skipped(folder, parent))
        for skipped in parent.keys() - visible.keys():
            for kept in (skipped, *_folders.ancestors(skipped)):
                if tree.setdefault(kept, parent[kept]) != parent[kept]:
                    raise ValueError(f"cannot replace the stored directory {kept}, which has entries that this folder ignores")
        child = self._publish(tree, {name: folder.top / name for name in folder.items}, [], label, message, pointer, progress)
        if os.access(folder.top, os.W_OK):
            _bases.record_skipped(folder, tree.keys() - folder.items.keys())
            _bases.record(folder, child.snapshot.version, self._identity())
        return child

    def _has_other_base(self, folder: Folder) -> bool:
        """Returns whether a path may stem from something else than this whole version. A tracked path without a base may stem from any."""
        number = _bases.version(folder)
        if number is None:
            return os.path.isfile(f"{folder.path}{_pointers.SUFFIX}") or _bases.copied_version(folder) not in (None, *self._numbers)
        return number not in self._numbers

    def _require_replaceable(self, pointer: _PathLike) -> None:
        """Fails if a pointer has moved to a version whose changes a child of this one would lack."""
        if not os.path.exists(pointer):
            return
        fields = _pointers.read(pathlib.Path(pointer), "label", "version")
        if fields["version"] in map(str, self._numbers):
            return
        parents = {label.version: label.parents or () for label in _labels(self.client, self._top)}
        pending = list(self.snapshot.parents or ())
        while pending:
            number = pending.pop()
            if str(number) == fields["version"]:
                return
            pending += parents.pop(number, ())
        raise ConditionFailed("CONDITION_FAILED", f"{os.fspath(pointer)} names {fields['label']}, which is not {self.label} or an ancestor of it; "
                                                  "start from Version.of_pointer, or publish without pointer= and call write_pointer")

    def publish_edits(self, files: Mapping[str, bytes | os.PathLike[str] | None] | None = None, *,
                      xattrs: Mapping[str, Mapping[str, bytes | None]] | None = None, label: str | None = None, message: str = "",
                      pointer: _PathLike | None = None, progress: ProgressLike = None) -> Version:
        """Publishes this version with some edits as its child, and returns the child. It needs no download.

        `files` maps relative paths to new bytes, to a local file, or to None, which removes a file or a tree. Missing directories are
        created. `xattrs` maps relative paths to the extended attributes to set; None removes one. For the rest, see `publish`.
        """
        tree = dict(self._listed())
        sources: dict[str, _publish.Source] = {}
        for path, source in (files or {}).items():
            if {"", ".", ".."} & set(path.split("/")):
                raise ValueError(f"{path!r} is no relative path without . and ..")
            if self._file is not None and (path != self._file or source is None):
                raise ValueError(f"cannot edit {path}: the version is the file {self._file}, so an edit can only replace that file")
            if source is not None:
                sources[path] = source if isinstance(source, bytes) else pathlib.Path(source)
            elif path not in tree:
                raise NotFound("NOT_FOUND", f"cannot remove {path}: {self.label} has no such entry")
            elif tree.pop(path).kind == "d":
                tree = {other: item for other, item in tree.items() if not other.startswith(path + "/")}
        for path, data in sources.items():
            old = tree.get(path)
            if (old and old.kind == "d") or any(tree.setdefault(above, Item("d", mode=0o755)).kind != "d" for above in _folders.ancestors(path)):
                raise ValueError(f"cannot write {path}: it is a directory, or is below a file; remove that entry in the same edits")
            # A replaced file keeps its stored mode. This one only says whether the new bytes are private.
            mode = 0o755 if old and old.kind == "x" else 0o644
            if not isinstance(data, bytes) and _modes.of_copy(data.stat().st_mode, self.client) is not None:
                mode &= 0o700
            tree[path] = Item.of_file(len(data) if isinstance(data, bytes) else data.stat().st_size, mode)
        _folders.fill_digests(tree, sources, lambda name: _publish.read(sources[name]), progress)
        last = [PatchEdit("remove_xattr" if value is None else "set_xattr", path, name.replace("\\", "\\x5c"), value=value or b"")
                for path, values in (xattrs or {}).items() for name, value in values.items()]
        return self._publish(tree, sources, last, label, message, pointer, progress)

    def _publish(self, tree: Tree, sources: Mapping[str, _publish.Source], last: list[PatchEdit], label: str | None, message: str,
                 pointer: _PathLike | None, progress: ProgressLike) -> Version:
        if label is None:
            label = time.strftime("%Y%m%d-%H%M%S-", time.gmtime()) + secrets.token_hex(3)
        elif "/" in label or "@" in label:
            raise ValueError(f"the label {label!r} must not contain / or @")
        if pointer is not None:
            self._require_replaceable(pointer)
        patch = self.client.new_child_patch(self._top, label, self.snapshot, message=message)
        prefix = "" if self._top == self.dataset else self.dataset[len(self._top) + 1:] + "/"
        number = _publish.Publication(self.client, BlobStores(None, self._blob_options), patch, prefix).run(
            self._listed(), tree, sources, last, progress)
        snapshot = self.client.resolve_version(label, self._top).snapshot
        if snapshot is None or snapshot.version != number:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"the label {label} was retired right after its publication")
        child = Version(self.client, snapshot, self.dataset, self._file, self._blob_options)
        if pointer is not None:
            child._write_pointer(pointer, _folders.digest(tree))
        return child

    def write_pointer(self, pointer: _PathLike) -> None:
        """Writes a pointer to this version. It has a digest unless a file lacks a recorded SHA-256."""
        self._write_pointer(pointer, _folders.digest(self._listed()))

    def _write_pointer(self, pointer: _PathLike, digest: str) -> None:
        _pointers.write(pathlib.Path(pointer), {
            "type": "folder" if self._file is None else "file", "mount": self.client.mount, "dataset": self.dataset,
            "within": "" if self._top == self.dataset else self._top, "label": self.label, "version": self.snapshot.version,
            "digest": digest})


def _without(tree: Tree, paths: set[str]) -> Tree:
    return {path: item for path, item in tree.items() if path not in paths}


def _labels(client: Client, dataset: str) -> list[Snapshot]:
    directory = client._inode_if_present(dataset)
    return [one for one in client.snapshots() if one.fixed and (one.root == directory or one.path == dataset)]
