"""The versions that the nokv command has pulled to tracked folders. It reads only the headers of the command's state files."""

from __future__ import annotations

import pathlib
import struct
from typing import BinaryIO

_FORMAT = b"nokv folder 3"


def _read_text(file: BinaryIO) -> bytes:
    return file.read(struct.unpack(">H", file.read(2))[0])


def versions(folder: pathlib.Path) -> set[int]:
    """Returns the versions of the bases that the command has for a folder. A partial or interrupted pull has the version 0."""
    found = set()
    inode = folder.stat().st_ino
    for root in folder.parents:
        for path in (root / ".nokv-local").glob("*/.nokv-push-state-*"):
            with open(path, "rb") as file:
                if _read_text(file) != _FORMAT:
                    continue
                file.read(3 * 8)  # The order of the commands.
                _read_text(file)  # The identity of the state file.
                version, described = struct.unpack(">32xq16xQ8x", file.read(9 * 8))
                _read_text(file)  # The provenance.
                is_partial = file.read(1) != b"\0"
            if described == inode:
                found.add(0 if is_partial else version)
    return found
