"""The values that calls take and return, with their conversions to and from messages."""

from __future__ import annotations

import contextlib
import functools
import importlib
from dataclasses import dataclass, field, replace
from typing import Any, Iterable, Literal, Mapping, Union

from nokv.errors import NokvError, error
from nokv.fsmeta.v1 import fsmeta_pb2 as pb

MAX_INLINE_BYTES = 4096

_TYPES = ("unknown", "file", "directory", "symlink", "fifo", "socket", "char_device", "block_device")
_CONTENT_KINDS = ("unknown", "none", "extents", "location", "inline")
_EVENT_KINDS = ("unknown", "created", "removed", "linked", "changed", "renamed_from", "renamed_to", "labeled")
_SYMLINKS = {"parents": pb.PathSpec.SYMLINKS_UNSPECIFIED, "all": pb.PathSpec.SYMLINKS_ALL, "none": pb.PathSpec.SYMLINKS_NONE}


def encode(name: str | bytes) -> bytes:
    """Returns the bytes of a name. As in `os.fsencode`, surrogates stand for bytes that are not valid UTF-8."""
    return name if isinstance(name, bytes) else name.encode("utf-8", "surrogateescape")


def decode(name: bytes) -> str:
    return name.decode("utf-8", "surrogateescape")


def _named(names: tuple[str, ...], number: int) -> str:
    return names[number] if 0 <= number < len(names) else "unknown"


def enum_name(enum: Any, number: int) -> str:
    """Returns "created" for a value such as KIND_CREATED, and "unknown" for a value of a later release."""
    return str(enum.Name(number)).partition("_")[2].lower() if number in enum.values() else "unknown"


@dataclass(frozen=True)
class Path:
    """A path with options. Wherever one is expected, a plain string is an absolute path.

    `start` is the inode at which a relative path starts; with an empty path it names that inode itself. `symlinks` selects the
    symlinks that are followed: all but the last component, all, or none.
    """

    path: str | bytes = ""
    start: int = 0
    symlinks: Literal["parents", "all", "none"] = "parents"


PathLike = Union[str, bytes, Path]


def path_message(path: PathLike) -> pb.PathSpec:
    full = path if isinstance(path, Path) else Path(path)
    return pb.PathSpec(path=encode(full.path), start=full.start, symlinks=_SYMLINKS[full.symlinks])


def following(path: PathLike) -> Path:
    """Returns a path that also follows a symlink at its end, unless it follows none."""
    full = path if isinstance(path, Path) else Path(path)
    return Path(full.path, full.start, "all") if full.symlinks == "parents" else full


@dataclass(frozen=True)
class Identity:
    """A POSIX user. The server checks modes and ACLs for calls that carry one."""

    uid: int
    gid: int
    groups: tuple[int, ...] = ()
    umask: int = 0o022


@dataclass(frozen=True)
class Extent:
    """`length` bytes of a file from `offset`, stored in `blob` from `blob_offset`. A blob id has 32 hexadecimal digits.

    `checksum_offset` is the offset of the blob's checksums, or 0 if it has none. Keep it when you copy an extent.
    """

    offset: int
    length: int
    blob: str
    blob_offset: int = 0
    checksum_offset: int = 0

    def clip(self, start: int, end: int) -> Extent:
        """Returns the part between two offsets of the file. Its length is not positive if there is none."""
        low, high = max(start, self.offset), min(end, self.offset + self.length)
        return replace(self, offset=low, length=high - low, blob_offset=self.blob_offset + low - self.offset)

    @staticmethod
    def parse(message: pb.Extent) -> Extent:
        return Extent(message.offset, message.length, message.blob.hex(), message.blob_offset, message.checksum_offset)

    def message(self) -> pb.Extent:
        return pb.Extent(offset=self.offset, length=self.length, blob=bytes.fromhex(self.blob), blob_offset=self.blob_offset,
                         checksum_offset=self.checksum_offset)


@dataclass(frozen=True)
class Content:
    """The place of a file's bytes. `kind` is "extents", "location", "inline", or "none" if NoKV does not know the place.

    If `next` is not 0, the file has further extents from that offset on; `Client.extents` returns all of them. `version_id` and
    `etag` pin the object of a location.
    """

    kind: str
    size: int
    extents: tuple[Extent, ...] = ()
    location: str = ""
    data: bytes = b""
    checksum: str = ""
    next: int = 0
    version_id: str = ""
    etag: str = ""

    @staticmethod
    def of_extents(extents: Iterable[Extent], size: int | None = None, checksum: str = "") -> Content:
        """Returns the content that consists of sorted, disjoint extents. By default the file ends with the last one."""
        listed = tuple(extents)
        end = listed[-1].offset + listed[-1].length if listed else 0
        return Content("extents", end if size is None else size, listed, checksum=checksum)

    @staticmethod
    def of_location(location: str, size: int, checksum: str = "", *, version_id: str = "", etag: str = "") -> Content:
        return Content("location", size, location=location, checksum=checksum, version_id=version_id, etag=etag.strip('"'))

    @staticmethod
    def inline(data: bytes, checksum: str = "") -> Content:
        return Content("inline", len(data), data=data, checksum=checksum)

    @staticmethod
    def parse(message: pb.Content) -> Content:
        return Content(_named(_CONTENT_KINDS, message.kind), message.size, tuple(map(Extent.parse, message.extents)),
                       message.location, message.data, message.checksum, message.next, message.version_id, message.etag)

    def message(self) -> pb.Content:
        if self.next:
            raise ValueError("this content has only the first extents of its file; read all of them with Client.extents")
        return pb.Content(kind="CONTENT_KIND_" + self.kind.upper(), size=self.size, location=self.location, data=self.data,
                          extents=[extent.message() for extent in self.extents], checksum=self.checksum,
                          version_id=self.version_id, etag=self.etag)


@dataclass(frozen=True)
class Entry:
    """A name with the attributes of its inode. `type` is "file", "directory", "symlink", or the kind of a special file.

    `version` is that of the last change of the inode. `read_version` is the version at which the entry was read or committed.
    `content` and `xattrs` are set only on request.
    """

    parent: int
    name: str
    inode: int
    type: str
    mode: int
    uid: int
    gid: int
    links: int
    size: int
    atime_ns: int
    mtime_ns: int
    ctime_ns: int
    created_ns: int
    version: int
    target: str | None
    content: Content | None
    xattrs: Mapping[str, bytes] = field(hash=False)
    read_version: int = field(compare=False)
    rdev: int = 0

    @property
    def is_directory(self) -> bool:
        return self.type == "directory"

    @staticmethod
    def parse(message: pb.EntryInfo, read_version: int, parent: int = 0, xattrs: Iterable[pb.Xattr] = ()) -> Entry:
        inode = message.inode
        return Entry(
            parent or message.parent, decode(message.name), inode.inode, _named(_TYPES, inode.type), inode.mode, inode.uid,
            inode.gid, inode.link_count, inode.size, inode.atime_ns, inode.mtime_ns, inode.ctime_ns, inode.created_ns,
            inode.version, decode(inode.target) if inode.HasField("target") else None,
            Content.parse(message.content) if message.HasField("content") else None,
            {decode(xattr.name): xattr.value for xattr in xattrs}, read_version, inode.rdev)

    @staticmethod
    def of_inode(message: pb.InodeInfo, read_version: int) -> Entry:
        return Entry.parse(pb.EntryInfo(inode=message), read_version)


@dataclass(frozen=True)
class Result:
    """The outcome of one step of a transaction. `error` is set for a rejected step that may fail."""

    version: int
    entry: Entry | None
    replaced: Entry | None
    error: NokvError | None

    @staticmethod
    def parse(message: pb.MutationResponse) -> Result:
        return Result(
            message.version,
            Entry.parse(message.entry, message.version) if message.HasField("entry") else None,
            Entry.parse(message.replaced, message.version) if message.HasField("replaced") else None,
            error(message.error.reason, message.error.message) if message.HasField("error") else None)


@dataclass(frozen=True)
class Snapshot:
    """A retained version of the tree below the directory `root`. Pass `version` to reads.

    An `exact` snapshot keeps only its own version. Any other keeps all later versions too. Only a `fixed` one has a `path`,
    which is that of its directory at its version, a `message` and an `author`. A version of a tracked dataset also has the versions of
    its `parents`. `shown_at` is the version at which its directory last got its tree, or 0 if that has never happened, as for a branch.
    The result of a merge `is_trial`: it expires, and no list has it.
    """

    root: int
    version: int
    label: str
    exact: bool = field(default=False, compare=False)
    fixed: bool = field(default=False, compare=False)
    path: str | None = field(default=None, compare=False)
    message: str = field(default="", compare=False)
    author: str = field(default="", compare=False)
    parents: tuple[int, ...] | None = field(default=None, compare=False)
    shown_at: int = field(default=0, compare=False)
    is_trial: bool = field(default=False, compare=False)

    @staticmethod
    def parse(message: pb.SnapshotDetails) -> Snapshot:
        return Snapshot(message.root_inode, message.read_version, message.label, message.exact, message.fixed,
                        decode(message.path) if message.fixed else None, message.message, message.author,
                        tuple(message.lineage.parents) if message.HasField("lineage") else None,
                        max(0, message.shown_at or message.read_version), message.fixed and message.expires_at_ms != 0)


@dataclass(frozen=True)
class ResolvedVersion:
    """The version that a label or a number means. `snapshot` is None for a number that is not the version of a snapshot of the path."""

    version: int
    snapshot: Snapshot | None


@dataclass(frozen=True)
class Usage:
    """The totals of a tree, including its top directory."""

    files: int
    directories: int
    bytes: int


class Cursor(int):
    """The position of a watch, with the id of its database. Any other database, such as a restored copy, rejects it. An id of 0 is not checked."""

    database_id: int

    def __new__(cls, position: int, database_id: int = 0) -> Cursor:
        _register_with_yaml()
        cursor = super().__new__(cls, position)
        cursor.database_id = database_id
        return cursor


@functools.lru_cache(maxsize=None)
def _register_with_yaml() -> None:
    """Makes the installed YAML libraries write a cursor as a number. They select a representer by the exact type of a value."""
    for module in ("yaml.representer", "ruamel.yaml.representer"):
        with contextlib.suppress(ImportError):
            classes = [importlib.import_module(module).SafeRepresenter]
            for representer in classes:
                classes += representer.__subclasses__()
                representer.yaml_representers.setdefault(Cursor, lambda dumper, cursor: dumper.represent_data(int(cursor)))


@dataclass(frozen=True)
class Event:
    """A change in a watched directory.

    `kind` is "created", "removed", "linked", "changed", "renamed_from" or "renamed_to". `name` is empty for the directory itself.
    `other_parent` and `other_name` are the other end of a rename. The kind "labeled" is a new fixed snapshot of `parent`, whose label
    is `name`.
    """

    cursor: Cursor
    version: int
    kind: str
    parent: int
    name: str
    inode: int
    other_parent: int
    other_name: str

    @staticmethod
    def parse(message: pb.DirectoryEvent, database_id: int = 0) -> Event:
        return Event(Cursor(message.cursor, database_id), message.version, _named(_EVENT_KINDS, message.kind), message.parent,
                     decode(message.name), message.inode, message.other_parent, decode(message.other_name))
