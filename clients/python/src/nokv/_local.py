"""The local side of uploads and downloads."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import stat
from typing import Any, BinaryIO, Iterator

_ACL = "system.posix_acl_access"
_REMOTE_URL = re.compile(r"(?!file:|local:)[A-Za-z][A-Za-z0-9+.-]+://")


def require_local(paths: Any) -> None:
    for path in paths if isinstance(paths, (list, tuple)) else [paths]:
        if isinstance(path, str) and _REMOTE_URL.match(path):
            raise ValueError(f"expected a local path, but {path} is a URL")


@contextlib.contextmanager
def replacing(target: str, mode: int | None = None) -> Iterator[BinaryIO]:
    """Opens a temporary file that replaces `target` if the block succeeds. It has the rights of the old file, or else `mode`."""
    os.makedirs(os.path.dirname(target), exist_ok=True)
    partial = os.path.join(os.path.dirname(target), f".nokv-{os.urandom(8).hex()}.tmp")
    exists = os.path.exists(target)
    initial = 0o600 if exists else 0o666 if mode is None else mode
    try:
        with open(partial, "xb", opener=lambda path, flags: os.open(path, flags, initial)) as file:
            if exists and hasattr(os, "fchown"):
                _copy_rights(target, file.fileno())
            yield file
        os.replace(partial, target)
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(partial)


def _acl(file: str | int) -> bytes:
    try:
        return os.getxattr(file, _ACL) if hasattr(os, "getxattr") else b""
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.ENOTSUP):
            raise
        return b""


def _copy_rights(source: str, file: int) -> None:
    """Copies the mode and the ACL, and the group and the owner as far as the user may. Another group gets no rights of its own."""
    old = os.stat(source)
    mode = stat.S_IMODE(old.st_mode)
    with contextlib.suppress(OSError):
        os.fchown(file, -1, old.st_gid)
    if os.fstat(file).st_gid != old.st_gid:
        mode &= ~0o070 | ((mode & 0o007) << 3)
    if acl := _acl(source):
        os.setxattr(file, _ACL, acl)
    elif _acl(file):
        os.removexattr(file, _ACL)
    os.fchmod(file, mode)
    with contextlib.suppress(OSError):
        os.fchown(file, old.st_uid, -1)
