"""The changes and conditions. Pass steps to `Client.apply` or `Client.transact`; `Client` also has a method for each change."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Iterable, Literal, Sequence

from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Content, Entry, Extent, Path, PathLike, encode, path_message


@dataclass(frozen=True)
class Condition:
    """A requirement on the entry of a change, on its new name, or on the entry at `path`. It still holds when the change commits."""

    exists: bool = True
    inode: int | None = None
    version: int | None = None
    path: PathLike | None = None
    destination: bool = False

    def __post_init__(self) -> None:
        if not self.exists and (self.inode is not None or self.version is not None):
            raise ValueError("an absent entry has no inode and no version")
        if self.destination and self.path is not None:
            raise ValueError("a condition names either a path or the destination of its change")

    def of_destination(self) -> Condition:
        """Returns the same requirement on the new name of a rename or link."""
        return replace(self, destination=True)

    def messages(self) -> list[pb.EntryCondition]:
        messages = [pb.EntryCondition(inode=self.inode)] if self.inode is not None else []
        messages += [pb.EntryCondition(version=self.version)] if self.version is not None else []
        messages = messages or [pb.EntryCondition(exists=self.exists)]
        for message in messages:
            if self.path is not None:
                message.path.CopyFrom(path_message(self.path))
            elif self.destination:
                message.destination = True
        return messages


def absent(path: PathLike | None = None) -> Condition:
    return Condition(exists=False, path=path)


def exists(path: PathLike | None = None) -> Condition:
    return Condition(path=path)


def unchanged(entry: Entry, path: PathLike | None = None) -> Condition:
    """Requires the inode and the version that the caller has read."""
    return Condition(inode=entry.inode, version=entry.version, path=path)


def result_of(index: int, path: str | bytes = "") -> Path:
    """Returns the entry of an earlier step of the transaction, counted from 0, or a path below it."""
    if index < 0:
        raise ValueError(f"step index {index} is negative")
    return Path(path, start=-1 - index)


@dataclass(frozen=True)
class Step:
    """One change. The functions of this module create it."""

    request: pb.ApplyRequest
    may_fail: bool = False
    mount: str | None = None

    def in_mount(self, mount: str) -> Step:
        """Returns a step that changes another mount than the client's. A transaction is atomic across mounts."""
        return replace(self, mount=mount)

    def allowing_failure(self) -> Step:
        """Returns a step whose rejection is reported in its result and does not fail the transaction."""
        return replace(self, may_fail=True)

    def message(self, mount: str) -> pb.ApplyRequest:
        request = pb.ApplyRequest()
        request.CopyFrom(self.request)
        getattr(request.change, str(request.change.WhichOneof("step"))).mount = self.mount or mount
        return request


def _new_inode(type: pb.InodeType, mode: int | None = None, uid: int | None = None, gid: int | None = None, rdev: int = 0) -> pb.NewInodeSpec:
    usual = 0o755 if type == pb.INODE_TYPE_DIRECTORY else 0o644
    return pb.NewInodeSpec(type=type, mode=usual if mode is None else mode, uid=uid, gid=gid, rdev=rdev, inherit_group=gid is None,
                           omitted=pb.OmittedValues(uid=uid is None, gid=gid is None, masked_mode=0o022 if mode is None else 0))


def _step(change: pb.TransactStep, path: PathLike, when: Iterable[Condition], to_path: PathLike | None = None,
          parents: bool = False) -> Step:
    return Step(pb.ApplyRequest(
        change=change, path=path_message(path), to_path=None if to_path is None else path_message(to_path),
        parents=_new_inode(pb.INODE_TYPE_DIRECTORY) if parents else None,
        conditions=[message for condition in when for message in condition.messages()]))


def create(path: PathLike, *, mode: int | None = None, uid: int | None = None, gid: int | None = None, parents: bool = False,
           when: Sequence[Condition] = ()) -> Step:
    """Creates a file without content. With `parents`, the missing directories above it are created too.

    A mount with `posix_defaults` supplies an omitted mode, uid and gid from the directory. On other mounts, they are 0o644, 0, and the group of a
    setgid directory or else 0.
    """
    inode = _new_inode(pb.INODE_TYPE_FILE, mode, uid, gid)
    return _step(pb.TransactStep(create=pb.CreateRequest(inode=inode)), path, when, parents=parents)


def mkdir(path: PathLike, *, mode: int | None = None, uid: int | None = None, gid: int | None = None, parents: bool = False,
          when: Sequence[Condition] = ()) -> Step:
    inode = _new_inode(pb.INODE_TYPE_DIRECTORY, mode, uid, gid)
    return _step(pb.TransactStep(create=pb.CreateRequest(inode=inode)), path, when, parents=parents)


def mknod(path: PathLike, type: Literal["fifo", "socket", "char_device", "block_device"], *, rdev: int = 0, mode: int | None = None,
          uid: int | None = None, gid: int | None = None, parents: bool = False, when: Sequence[Condition] = ()) -> Step:
    inode = _new_inode(pb.InodeType.Value("INODE_TYPE_" + type.upper()), mode, uid, gid, rdev)
    return _step(pb.TransactStep(create=pb.CreateRequest(inode=inode)), path, when, parents=parents)


def symlink(target: str | bytes, path: PathLike, *, parents: bool = False, when: Sequence[Condition] = ()) -> Step:
    request = pb.SymlinkRequest(target=encode(target), inherit_group=True, omitted=pb.OmittedValues(uid=True, gid=True))
    return _step(pb.TransactStep(symlink=request), path, when, parents=parents)


def link(existing: PathLike, path: PathLike, *, parents: bool = False, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(link=pb.LinkRequest()), existing, when, path, parents)


def rename(source: PathLike, destination: PathLike, *, overwrite: bool = True, parents: bool = False,
           when: Sequence[Condition] = ()) -> Step:
    mode = pb.RENAME_MODE_REPLACE if overwrite else pb.RENAME_MODE_NO_REPLACE
    return _step(pb.TransactStep(rename=pb.RenameRequest(mode=mode)), source, when, destination, parents)


def exchange(first: PathLike, second: PathLike, *, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(rename=pb.RenameRequest(mode=pb.RENAME_MODE_EXCHANGE)), first, when, second)


def unlink(path: PathLike, *, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(unlink=pb.UnlinkRequest()), path, when)


def rmdir(path: PathLike, *, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(remove_dir=pb.RemoveDirRequest()), path, when)


def remove_tree(path: PathLike, *, when: Sequence[Condition] = ()) -> Step:
    """Moves an entry with everything below it to the trash."""
    return _step(pb.TransactStep(remove_subtree=pb.RemoveSubtreeRequest()), path, when)


def set_attributes(path: PathLike, *, mode: int | None = None, uid: int | None = None, gid: int | None = None,
                   size: int | None = None, atime_ns: int | None = None, mtime_ns: int | None = None,
                   when: Sequence[Condition] = ()) -> Step:
    request = pb.SetAttrRequest(mode=mode, uid=uid, gid=gid, size=size, atime_ns=atime_ns, mtime_ns=mtime_ns)
    return _step(pb.TransactStep(set_attr=request), path, when)


def set_xattr(path: PathLike, name: str, value: bytes, *, only: Literal["create", "replace"] | None = None,
              when: Sequence[Condition] = ()) -> Step:
    request = pb.SetXattrRequest(name=encode(name), value=value, mode="XATTR_MODE_" + (only or "unspecified").upper())
    return _step(pb.TransactStep(set_xattr=request), path, when)


def remove_xattr(path: PathLike, name: str, *, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(remove_xattr=pb.RemoveXattrRequest(name=encode(name))), path, when)


def open_file(path: PathLike, session: int, *, when: Sequence[Condition] = ()) -> Step:
    """Opens a file in a session. `Session.open` also closes it."""
    return _step(pb.TransactStep(open=pb.OpenRequest(session=session)), path, when)


def close_file(path: PathLike, session: int, *, when: Sequence[Condition] = ()) -> Step:
    return _step(pb.TransactStep(close=pb.CloseRequest(session=session)), path, when)


def _content_step(request: pb.WriteContentRequest, path: PathLike, when: Sequence[Condition]) -> Step:
    return _step(pb.TransactStep(write_content=request), path, when)


def _extent_list(extents: Iterable[Extent]) -> pb.ExtentList:
    return pb.ExtentList(extents=[extent.message() for extent in extents])


def set_content(path: PathLike, content: Content, *, when: Sequence[Condition] = ()) -> Step:
    """Replaces the content, the size and the checksum of a file."""
    return _content_step(pb.WriteContentRequest(replace=content.message()), path, when)


def write(path: PathLike, extents: Iterable[Extent], *, when: Sequence[Condition] = ()) -> Step:
    """Overwrites the ranges of sorted, disjoint extents. The file grows if it ends before them."""
    return _content_step(pb.WriteContentRequest(write=_extent_list(extents)), path, when)


def append(path: PathLike, extents: Iterable[Extent], *, when: Sequence[Condition] = ()) -> Step:
    """Appends extents whose offsets count from the current end of the file."""
    return _content_step(pb.WriteContentRequest(append=_extent_list(extents)), path, when)


def set_checksum(path: PathLike, checksum: str, *, when: Sequence[Condition] = ()) -> Step:
    return _content_step(pb.WriteContentRequest(checksum=checksum), path, when)


def truncate(path: PathLike, size: int, *, when: Sequence[Condition] = ()) -> Step:
    return _content_step(pb.WriteContentRequest(truncate=size), path, when)


def punch(path: PathLike, offset: int, length: int, *, when: Sequence[Condition] = ()) -> Step:
    """Removes the extents of a range, which then reads as zeros."""
    return _content_step(pb.WriteContentRequest(punch=pb.ByteRange(offset=offset, length=length)), path, when)


def compact(path: PathLike, expected: Iterable[Extent], replacement: Iterable[Extent], *, when: Sequence[Condition] = ()) -> Step:
    """Moves bytes to other blobs. It fails with CONTENT_CHANGED unless the range still has the expected extents."""
    compaction = pb.Compaction(expected=_extent_list(expected).extents, replacement=_extent_list(replacement).extents)
    return _content_step(pb.WriteContentRequest(compact=compaction), path, when)
