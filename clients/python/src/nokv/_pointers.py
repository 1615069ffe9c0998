"""The pointer beside a tracked path, and its text format."""

from __future__ import annotations

import os
import pathlib
import re
import tempfile
from typing import Mapping
from urllib.parse import unquote_plus

SUFFIX = ".nokv"
OWN_PREFIX = ".nokv-push-state.python"
_MAX_BYTES = 64 << 10
_REQUIRED = ("type", "mount", "dataset", "label", "version")


def read(file: pathlib.Path, *required: str) -> dict[str, str]:
    """Returns the values of the lines "key: value"."""
    if file.stat().st_size > _MAX_BYTES:
        raise ValueError(f"{file} is too large for a pointer")
    return parse(file.read_text("utf-8"), file, *required)


def read_pointer(file: pathlib.Path) -> dict[str, str]:
    return _checked(read(file, *_REQUIRED), file)


def parse_pointer(text: str, name: str) -> dict[str, str]:
    return _checked(parse(text.replace("\r\n", "\n"), name, *_REQUIRED), name)


def _checked(fields: dict[str, str], name: object) -> dict[str, str]:
    if fields["type"] not in ("file", "folder") or not fields["version"].isdigit():
        raise ValueError(f"{name} is no valid pointer: its type or its version is invalid; restore it from Git")
    return fields


def parse(text: str, file: object, *required: str) -> dict[str, str]:
    fields: dict[str, str] = {}
    for line in text.split("\n"):
        if line.startswith("<<<<<<<"):
            raise ValueError(f"{file} has a Git conflict; resolve it with nokv merge, or with python -m nokv merge")
        if line.strip() and not line.startswith("#"):
            found = re.fullmatch("([a-z-]+): ?(.*)", line)
            if found is None or found[1] in fields:
                raise ValueError(f"{file} is no valid pointer: the line {line!r} is invalid or repeats a key; restore it from Git")
            fields[found[1]] = unquote_plus(found[2])
    for key in required:
        if not fields.get(key):
            raise ValueError(f"{file} is no valid pointer: it has no {key}; restore it from Git")
    return fields


def lines(fields: Mapping[str, object]) -> str:
    return "".join(key + ": " + re.sub(r"[%+\x00-\x1f\x7f]| \Z", lambda found: f"%{ord(found[0]):02x}", str(value)) + "\n"
                   for key, value in fields.items() if value != "")


def write(file: pathlib.Path, fields: Mapping[str, object]) -> None:
    """Replaces a pointer atomically and durably, with the same text as the nokv command would write."""
    with tempfile.TemporaryDirectory(prefix=OWN_PREFIX + "-", dir=file.parent) as directory:
        with open(os.path.join(directory, "pointer"), "x", encoding="utf-8", newline="\n") as out:
            out.write("# Commit this file to Git. nokv pull fetches the version that it names.\n" + lines(fields))
            out.flush()
            os.fsync(out.fileno())
        os.replace(out.name, file)
