"""The versions of tracked datasets: starting one, reading what a pointer names, downloading it, and publishing a child."""

from __future__ import annotations

import os
import pathlib
import secrets
import time
import warnings
from typing import Any, Iterable, Mapping

from nokv import _bases, _discovery, _download, _folders, _git, _ignore, _local_changes, _merge, _modes, _names, _pointers, _publish, _state
from nokv._connection import _parse_servers
from nokv._folders import Folder, Item, Tree
from nokv._names import Name
from nokv._progress import ProgressLike
from nokv.blobs import BlobStores, ContentReader
from nokv.client import Client
from nokv.errors import AlreadyExists, ConditionFailed, NokvError, NotFound, Unavailable
from nokv.model import Snapshot
from nokv.patches import HistoryMark, PatchEdit

_DEFAULT_CACHE_BYTES = 10 << 30
_PathLike = str | os.PathLike[str]


class Version:
    """A directory in a fixed snapshot. Create one with `of_pointer`, `of_label` or `track`.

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
        # The pointer that names this version, with its fields.
        self._pointer: pathlib.Path | None = None
        self._fields: dict[str, str] = {}
        # The `_pointer_keys` of the versions from which this object was published. The server knows neither a lost number nor an unpublished merge.
        self._ancestors: set[str] = set()
        # The error of a server that was unavailable. The listing and the bytes must then be on this machine.
        self._outage: NokvError | None = None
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
        """Returns the version that a pointer names. If that is gone, it warns and returns a label with the same files.

        If the server is unavailable, it warns and returns a version that can only be downloaded, from the local files and the cache.
        """
        file = pathlib.Path(os.path.abspath(pointer))
        fields = _pointers.read_pointer(file)
        name, top = Name.of(fields), fields.get("within", fields["dataset"])
        client = (client or Client()).with_mount(fields["mount"])
        finder = _names.Finder(client, ContentReader(client, blob_options=blob_options), fields["dataset"], top)
        outage = None
        try:
            snapshot = finder.find(name, _names.parse_steps(fields.get("merge", "")))
        except Unavailable as error:
            if not name.digest:
                raise
            snapshot, outage = Snapshot(0, name.version, name.label, fixed=True, path=top), error
            warnings.warn(f"the server is unavailable, so {name.label} can only be downloaded from local files and the cache", stacklevel=2)
        if snapshot is None:
            remedy = "; publish it again with nokv push --revive from a copy that has its files" if name.digest else ""
            raise NotFound("SNAPSHOT_NOT_FOUND", f"{finder.describe_loss(name)}: it was retired, you may not read it, or this is another database{remedy}")
        version = Version(client, snapshot, fields["dataset"], file.name.removesuffix(_pointers.SUFFIX) if fields["type"] == "file" else None,
                          blob_options)
        version._numbers.update(filter(None, [name.version]))
        version._pointer, version._fields, version._outage = file, fields, outage
        return version

    @staticmethod
    def track(path: _PathLike, dataset: str | None = None, client: Client | None = None, *, label: str | None = None, message: str = "",
              accept: bool = False, blob_options: Mapping[str, Any] | None = None, progress: ProgressLike = None) -> Version:
        """Publishes a folder or file as the first version of a new dataset, writes its pointer, and makes Git ignore it.

        The default dataset has the name of `path`. It is in /datasets, or else in the only directory that the user may write. A path that is
        private throughout needs `accept`, because everybody who may read the dataset can read its files.
        """
        local = pathlib.Path(os.path.abspath(path))
        pointer = pathlib.Path(f"{local}{_pointers.SUFFIX}")
        if os.path.lexists(pointer):
            raise AlreadyExists("ALREADY_EXISTS", f"{local} is already tracked; open its version with Version.of_pointer")
        if local.name.startswith(".") or not local.name.isprintable() or not (local.is_dir() or local.is_file()):
            raise ValueError(f"cannot track {local}: it must be a folder or a file whose name is not hidden and has no control character")
        client = client or Client()
        target = "/" + "/".join(filter(None, (dataset or _default_dataset(client, local.name)).split("/")))
        if target == "/" or _names.labels(client, target) or (client.exists(target) and any(client.listdir(target))):
            raise AlreadyExists("ALREADY_EXISTS", f"{target} exists already; name a new dataset, or share its versions with Version.of_label")
        empty = Version(client, Snapshot(0, 0, "", path=target), target, local.name if local.is_file() else None, blob_options)
        empty._tree = {}
        modes = [item.mode for item in empty._folder(local).items.values() if item.is_file]
        if modes and not accept and all(_modes.of_copy(mode, client) is not None for mode in modes):
            raise ValueError(f"everybody who may read {target} could read {local}, despite its private mode; pass accept=True to share it")
        client.makedirs(target)
        first = empty.publish(local, label=label, message=message, pointer=pointer, replace=True, advance=True, progress=progress)
        _git.track(local)
        return first

    @staticmethod
    def resolve_conflicts(directory: _PathLike = ".", client: Client | None = None, *, winner: str | None = None,
                          base: str | None = None) -> list[pathlib.Path]:
        """Merges the pointers at which Git has stopped in a repository, adds them to its index, and returns their paths. It publishes nothing.

        It raises `ConditionFailed` if both sides have changed a path, unless `winner` is "ours" or "theirs". `base` replaces Git's ancestor.
        """
        return _merge.resolve_conflicts(pathlib.Path(os.path.abspath(directory)), client or Client(), winner, base)

    @property
    def label(self) -> str:
        return self._fields["label"] if self.snapshot.is_trial else self.snapshot.label

    @property
    def _pointed_label(self) -> str:
        return self._fields.get("label", self.label)

    @property
    def url(self) -> str:
        """The fsspec URL of the folder or the file. It has no login, so fsspec uses the stored one or its own options."""
        self._require_server()
        servers = self.client._connection.servers
        found = _discovery.find()
        # Only the discovered server brings its TLS settings along.
        host = "_" if found is not None and _parse_servers(found.servers) == servers else ",".join(servers)
        return f"nokv://{host}/{self.client.mount}@{self.snapshot.version}{self.dataset}" + ("/" + self._file if self._file else "")

    def __repr__(self) -> str:
        return f"Version({self.client.mount}:{self.dataset}@{self.label})"

    def _require_server(self) -> None:
        if self._outage is not None:
            raise self._outage

    def _listed(self) -> Tree:
        if self._tree is None:
            self._require_server()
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
            base = _bases.find(folder)
            dataset, local = (self._identity(), {}) if self._outage is None else self._find_locally(folder, base, progress)
            self._hashed(progress, folder.items)
            old = self._entries_of(base, dataset, folder, progress)
            kept = {} if force else self._kept_changes(folder, old, progress)
            deleted = {name for name, item in kept.items() if item is None}
            received = _without(folder.visible(self._listed()), set(kept))
            wanted = {**received, **{name: item for name, item in kept.items() if item is not None}}
            withheld: set[str] = set()

            def before_changes() -> None:
                if not force:
                    _local_changes.require_current(folder, wanted)
                known = base.state.base if base is not None and old is not None else {}
                intended = _state.delta(known, {**_without(known, set(folder.items) - wanted.keys()), **{name: wanted[name] for name in received}})
                if dataset:
                    _bases.record(folder, dataset, self._new_state(base, known, intended=intended), folder.items)

            def read(name: str, item: Item) -> Iterable[bytes]:
                if self._outage is not None and item.size and item.sha256 not in local:
                    raise Unavailable("IO_ERROR", f"the cache lacks {name} of {self.label}: {self._outage.message}")
                return _folders.read_local(local[item.sha256]) if item.sha256 in local else _folders.read_stored(self._reader, item) if item.size else []

            while True:
                _download.mirror(folder, wanted, read, files, progress, before_changes)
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
            self._record(folder, dataset, base, (self._listed().keys() - wanted.keys() - deleted) | withheld, wanted, progress)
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

    def _find_locally(self, folder: Folder, base: _bases.Base | None, progress: ProgressLike) -> tuple[str, dict[str, pathlib.Path]]:
        """Takes the listing from this machine. Returns the identity of the dataset if that is known, and the local files by their SHA-256."""
        assert self._pointer is not None and self._outage is not None
        tracked = self._pointer.with_suffix("")
        folders = [folder] if tracked == folder.path else [folder, Folder(tracked if self._file is None else tracked.parent, self._file)]
        for one in folders:
            one.fill_digests(progress)
        local = {item.sha256: one.top / name for one in folders for name, item in one.items.items() if item.is_file}
        for dataset, state in (found for one in folders for found in _bases.listings(one.path)):
            tree = _state.applied(state.base, state.listed)
            if _folders.digest(tree) == self._fields["digest"]:
                self._tree, self.snapshot = tree, Snapshot(0, state.listed_version, self.label, fixed=True, path=self._top)
                return dataset, local
        for one in folders:
            if _folders.digest(one.items) == self._fields["digest"]:
                self._tree = dict(one.items)
                return "" if base is None else base.dataset, local
        raise Unavailable("IO_ERROR", f"{self.label} is not cached: {self._outage.message}")

    def _entries_of(self, base: _bases.Base | None, dataset: str, folder: Folder, progress: ProgressLike) -> Tree | None:
        """Returns the entries of a base, or None unless this copy has received them from this history of this dataset."""
        if base is None or not base.state.is_own or base.dataset != dataset:
            return None
        state = base.state
        if self._outage is not None:
            return None if base.is_old else state.base
        if not base.is_old and (state.version in self._numbers or not state.mark[1] or self.client.has_history(HistoryMark(*state.mark))):
            return state.base
        # A download may delete a file of the base, so a label must have it.
        label = self.snapshot if state.version in self._numbers else next(
            (one for one in _names.labels(self.client, self._top) if one.version == state.version), None)
        if label is None or state.is_partial:
            return None
        if base.is_old:
            tree = Version(self.client, label, self.dataset, None, self._blob_options)._hashed(progress)
            state.base, state.listed, base.is_old = _without(tree, set(state.listed)), {}, False
        return state.base

    def _kept_changes(self, folder: Folder, base: Tree | None, progress: ProgressLike) -> _local_changes.Changes:
        """Returns the local changes that a download keeps, or fails if it cannot keep them."""
        if base is None or not folder.items:  # As in a pull, an emptied folder gets all files again.
            _local_changes.require_none(folder, {}, folder.visible(self._listed()))
            return {}
        old = folder.visible(base)
        # Where the folder has another size, only digests can show whether the two versions differ.
        self._hashed(progress, {name: item for name, item in old.items() if folder.items.get(name) != item})
        return _local_changes.merge(folder, old, folder.visible(self._listed()))

    def _new_state(self, earlier: _bases.Base | None, entries: Tree, intended: _state.Delta | None = None) -> _state.State:
        old = _state.State() if earlier is None else earlier.state
        mark = old.mark
        try:
            if self._outage is None:
                stored = self.client.mark_history()
                mark = (stored.writer, stored.version)
        except NokvError as error:
            if error.reason not in ("UNSUPPORTED", "READ_ONLY", "MOUNT_RETIRED", "NO_SPACE"):
                raise
        return _state.State(mark=mark, mount_points=old.mount_points, base=entries, intended=intended)

    def _record(self, folder: Folder, dataset: str, earlier: _bases.Base | None, skipped: set[str], present: Tree, progress: ProgressLike) -> None:
        """Makes this version the base of a folder, without the paths that the folder has not received."""
        tree = self._hashed(progress, _without(self._listed(), skipped))
        state = self._new_state(earlier, _without(tree, skipped))
        state.version = self.snapshot.version
        contents = [item.entry.content for item in tree.values() if item.entry is not None and item.entry.content is not None]
        # The command lists a version again if it has files that a push must rewrite.
        if self._outage is None and state.mark[1] and all(one.checksum.startswith("sha256:") and one.kind in ("extents", "inline") for one in contents):
            state.listed_directory = self.snapshot.root if self._top == self.dataset else self.client._inode(self.dataset, state.version)
            state.listed_version, state.listed = state.version, _state.delta(state.base, tree)
        if dataset:
            _bases.record(folder, dataset, state, present)
        _git.record_label(folder.path, self._pointed_label)

    def publish(self, path: _PathLike, *, label: str | None = None, message: str = "", pointer: _PathLike | None = None,
                replace: bool = False, advance: bool | None = None, progress: ProgressLike = None) -> Version:
        """Publishes a local folder or file as a child of this version, and returns the child. Ignored paths keep this version's state.

        The dataset's path shows the child if `advance` is true, or by default on Git's default branch and outside Git. It writes the file
        `pointer` afterwards. It raises `ConditionFailed` if advancing would discard changes that no label holds, or
        if `pointer` names a version that is neither this one nor an ancestor of it.
        Unless `replace` is set, it also does so if the path was downloaded or pulled from another version, was pulled in part, has no
        entries, has a pointer but was never downloaded or pulled, or would overwrite an entry that was ignored in its download.
        """
        self._require_server()
        folder = self._folder(path)
        if not os.path.exists(path):
            raise FileNotFoundError(f"cannot publish {os.fspath(path)}: it does not exist")
        folder.fill_digests(progress)
        parent = self._hashed(progress, folder.items)
        base = _bases.find(folder)
        received = None if replace else self._entries_of(base, self._identity(), folder, progress)
        if not replace and (self._has_other_base(folder, base, received) or (not folder.items and parent)):
            raise ConditionFailed("CONDITION_FAILED", f"{folder.path} is empty or partial, or was not downloaded or pulled from {self.label}; pull "
                                                      "first, publish it as a child of its own version, or publish it as it is with replace=True")
        unreceived = set() if received is None else parent.keys() - received.keys()
        if stale := self._differing(folder, unreceived & folder.items.keys(), progress):
            raise ConditionFailed("CONDITION_FAILED", f"{folder.path} would overwrite entries of {self.label} that it has not received, because "
                                  f"they were ignored: {_folders.sample(stale)}; move your copies away, and download {self.label} first")
        tree = _without(folder.items, folder.leftovers(parent))
        visible = _without(folder.visible(parent), unreceived - folder.items.keys())
        for skipped in parent.keys() - visible.keys():
            for kept in (skipped, *_folders.ancestors(skipped)):
                if tree.setdefault(kept, parent[kept]) != parent[kept]:
                    raise ValueError(f"cannot replace the stored directory {kept}, which has entries that this folder ignores")
        child = self._publish(tree, {name: folder.top / name for name in folder.items}, [], label, message, pointer,
                              self._advances(advance, pointer, folder.path), progress)
        if os.access(folder.top, os.W_OK):
            child._record(folder, self._identity(), base, tree.keys() - folder.items.keys(), folder.items, progress)
        return child

    def _advances(self, chosen: bool | None, pointer: _PathLike | None, data: pathlib.Path) -> bool:
        """Decides by the repository of a pointer, or else by that of the data."""
        named = self._pointer if pointer is None else pathlib.Path(os.path.abspath(pointer))
        return _git.advances(named or pathlib.Path(f"{data}{_pointers.SUFFIX}")) if chosen is None else chosen

    def _has_other_base(self, folder: Folder, base: _bases.Base | None, received: Tree | None) -> bool:
        """Returns whether a path may stem from something else than this whole version. A tracked path without a base may stem from any."""
        if (base is None or not base.state.is_own) and os.path.isfile(f"{folder.path}{_pointers.SUFFIX}"):
            return True
        # A merge that is computed again has the same files under another number.
        return base is not None and (base.state.is_partial or base.state.version not in self._numbers) and received != self._listed()

    def _pointer_keys(self) -> set[str]:
        """Returns the texts by which pointers name this version: a number, or 0 and the label of a merge."""
        return {*map(str, self._numbers), f"0 {self._pointed_label}"}

    def _require_replaceable(self, pointer: _PathLike) -> None:
        """Fails if a pointer has moved to a version whose changes a child of this one would lack."""
        if not os.path.exists(pointer):
            return
        fields = _pointers.read(pathlib.Path(pointer), "label", "version")
        if (f"0 {fields['label']}" if fields["version"] == "0" else fields["version"]) in self._pointer_keys() | self._ancestors:
            return
        labels = _names.labels(self.client, self._top)
        named = next((str(one.version) for one in labels if fields["version"] == "0" and one.label == fields["label"]), fields["version"])
        parents = {label.version: label.parents or () for label in labels}
        pending = list(self.snapshot.parents or ())
        while pending:
            number = pending.pop()
            if str(number) == named:
                return
            pending += parents.pop(number, ())
        raise ConditionFailed("CONDITION_FAILED", f"{os.fspath(pointer)} names {fields['label']}, which is not {self.label} or an ancestor of it; "
                                                  "start from Version.of_pointer, or publish without pointer= and call write_pointer")

    def publish_edits(self, files: Mapping[str, bytes | os.PathLike[str] | None] | None = None, *,
                      xattrs: Mapping[str, Mapping[str, bytes | None]] | None = None, label: str | None = None, message: str = "",
                      pointer: _PathLike | None = None, advance: bool | None = None, progress: ProgressLike = None) -> Version:
        """Publishes this version with some edits as its child, and returns the child. It needs no download.

        `files` maps relative paths to new bytes, to a local file, or to None, which removes a file or a tree. Missing directories are
        created. `xattrs` maps relative paths to the extended attributes to set; None removes one. For the rest, see `publish`.
        """
        self._require_server()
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
        return self._publish(tree, sources, last, label, message, pointer, self._advances(advance, pointer, pathlib.Path.cwd() / "data"), progress)

    def _publish(self, tree: Tree, sources: Mapping[str, _publish.Source], last: list[PatchEdit], label: str | None, message: str,
                 pointer: _PathLike | None, advance: bool, progress: ProgressLike) -> Version:
        if label is None:
            label = time.strftime("%Y%m%d-%H%M%S-", time.gmtime()) + secrets.token_hex(3)
        elif "/" in label or "@" in label:
            raise ValueError(f"the label {label!r} must not contain / or @")
        if pointer is not None:
            self._require_replaceable(pointer)
        patch = self.client.new_child_patch(self._top, label, self.snapshot if self.snapshot.version else None, message=message, branch=not advance)
        prefix = "" if self._top == self.dataset else self.dataset[len(self._top) + 1:] + "/"
        number = _publish.Publication(self.client, BlobStores(None, self._blob_options), patch, prefix).run(
            self._listed(), tree, sources, last, progress)
        snapshot = self.client.resolve_version(label, self._top).snapshot
        if snapshot is None or snapshot.version != number:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"the label {label} was retired right after its publication")
        child = Version(self.client, snapshot, self.dataset, self._file, self._blob_options)
        child._pointer = self._pointer if pointer is None else pathlib.Path(os.path.abspath(pointer))
        child._ancestors = self._ancestors | self._pointer_keys()
        if pointer is not None:
            child._write_pointer(pointer, _folders.digest(tree))
        return child

    def write_pointer(self, pointer: _PathLike) -> None:
        """Writes a pointer to this version. It has a digest unless a file lacks a recorded SHA-256."""
        if self.snapshot.is_trial or self._outage is not None:
            _pointers.write(pathlib.Path(pointer), self._fields)
        else:
            self._write_pointer(pointer, _folders.digest(self._listed()))

    def _write_pointer(self, pointer: _PathLike, digest: str) -> None:
        _pointers.write(pathlib.Path(pointer), {
            "type": "folder" if self._file is None else "file", "mount": self.client.mount, "dataset": self.dataset,
            "within": "" if self._top == self.dataset else self._top, "label": self.label, "version": self.snapshot.version,
            "digest": digest})


def _without(tree: Tree, paths: set[str]) -> Tree:
    return {path: item for path, item in tree.items() if path not in paths}


def _default_dataset(client: Client, name: str) -> str:
    usual = "/datasets/" + name
    writable = client.writable_directories()
    if not writable or any((usual + "/").startswith(one.rstrip("/") + "/") for one in writable):
        return usual
    if len(writable) > 1:
        raise ValueError(f"you may not write {usual}; name a dataset below one of {_folders.sample(writable)}")
    return f"{writable[0]}/{name}"
