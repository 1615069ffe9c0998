"""Reads of objects that NoKV does not track, which must still be the objects that it describes."""

from __future__ import annotations

import os
import re
import stat
import urllib.parse
from dataclasses import dataclass
from typing import Any, Mapping

import fsspec

from nokv.errors import NokvError
from nokv.model import Content, Entry, decode

_OBJECT_STORES = ("s3", "s3a", "gs", "gcs", "abfs", "az")
_ETAG_PREFIX = "etag:"
_S3_ETAG = re.compile(r"[0-9a-f]{32}(-[0-9]+)?")
_MAX_TRACKED_FILES = 1024


@dataclass(frozen=True)
class _ObjectState:
    """The properties of an object that change when it is overwritten. `mtime_ns` is known only for local files."""

    size: int | None
    etag: str = ""
    mtime_ns: int | None = None


def _normalize(etag: object) -> str:
    return str(etag or "").removeprefix(_ETAG_PREFIX).removeprefix("W/").strip('"').lower()


def _state(details: Mapping[str, Any]) -> _ObjectState:
    return _ObjectState(details["size"], _normalize(details.get("ETag") or details.get("etag")))


def _local_state(status: os.stat_result) -> _ObjectState:
    if not stat.S_ISREG(status.st_mode):
        raise OSError("it is not a regular file")
    return _ObjectState(status.st_size, mtime_ns=status.st_mtime_ns)


def _stored_etags(entry: Entry, content: Content, actual: str) -> set[str]:
    """Returns the ETags that the object may have, or nothing if NoKV has stored none. A checksum is not always an ETag."""
    checksum = _normalize(content.checksum)
    if not checksum:
        return set()
    if content.checksum.startswith(_ETAG_PREFIX):
        return {checksum}
    if entry.xattrs.get("user.etag"):
        return {checksum, _normalize(decode(entry.xattrs["user.etag"]))}
    is_md5 = _normalize(decode(entry.xattrs.get("user.md5", b""))) == checksum
    return {checksum} if _S3_ETAG.fullmatch(checksum) and _S3_ETAG.fullmatch(actual) and not is_md5 else set()


def _difference(entry: Entry, content: Content, found: _ObjectState) -> str | None:
    """Describes how an object differs from its entry, or returns None."""
    if found.size != entry.size:
        return f"it has {found.size} bytes instead of {entry.size}"
    if found.mtime_ns is not None:
        return "it was modified after its entry" if found.mtime_ns > max(entry.mtime_ns, entry.ctime_ns) else None
    stored = _stored_etags(entry, content, found.etag)
    if stored and found.etag not in stored:
        return f"its ETag is {found.etag or 'unknown'} instead of {' or '.join(sorted(stored))}"
    return None


class LocationReader:
    """A reader of ranges that verifies the object around each read. Picklable."""

    def __init__(self, schemes: Mapping[str, Mapping[str, Any]] | None) -> None:
        self._schemes: Mapping[str, Mapping[str, Any]] = {scheme: {} for scheme in _OBJECT_STORES} if schemes is None else schemes
        # The state at the first read detects a change between two reads even if NoKV has stored no ETag.
        self._first_states: dict[tuple[str, int], _ObjectState] = {}

    def read(self, entry: Entry, content: Content, start: int, end: int) -> bytes:
        """Returns a range of the object, or fails with CONTENT_CHANGED."""
        location = content.location
        scheme, separator, rest = location.partition(":")
        if not separator or not rest.startswith("/"):
            raise NokvError("UNSUPPORTED", f"cannot read location {location!r}: it is not a URL")
        if scheme not in self._schemes:
            raise NokvError("UNSUPPORTED", f"cannot read {location}: scheme {scheme!r} is not in the option locations")
        if scheme == "file":
            return self._read_local(entry, content, start, end)
        # The class is chosen directly, so that "::" in a stored location cannot chain further file systems.
        kind = fsspec.get_filesystem_class(scheme)
        filesystem = kind(**{**kind._get_kwargs_from_urls(location), **self._schemes[scheme]})

        def verify() -> None:
            filesystem.invalidate_cache(location)
            self._verify(entry, content, _state(filesystem.info(location)))

        if scheme in ("s3", "s3a"):
            # An open file of s3fs makes each read conditional on the ETag, which saves the second check.
            filesystem.invalidate_cache(location)
            with filesystem.open(location, "rb", cache_type="none") as file:
                self._verify(entry, content, _state(file.details))
                file.seek(start)
                try:
                    return bytes(file.read(end - start))
                except OSError:
                    verify()
                    raise
        verify()
        data = bytes(filesystem.cat_file(location, start=start, end=end))
        verify()
        return data

    def _read_local(self, entry: Entry, content: Content, start: int, end: int) -> bytes:
        path = urllib.parse.unquote(urllib.parse.urlsplit(content.location).path, errors="surrogateescape")
        self._verify(entry, content, _local_state(os.stat(path)))  # Opening a FIFO would block.
        with open(path, "rb") as file:
            file.seek(start)
            data = file.read(end - start)
            self._verify(entry, content, _local_state(os.fstat(file.fileno())))
        return data

    def _verify(self, entry: Entry, content: Content, found: _ObjectState) -> None:
        difference = _difference(entry, content, found)
        if difference is None and self._first_states.setdefault((content.location, entry.read_version), found) != found:
            difference = "it was overwritten while it was being read"
        if difference is not None:
            raise NokvError("CONTENT_CHANGED", f"cannot read {entry.name!r}: {content.location} has changed: {difference}; "
                                               "restore the object, or import it again")
        if len(self._first_states) > _MAX_TRACKED_FILES:
            self._first_states = dict(list(self._first_states.items())[-_MAX_TRACKED_FILES // 2:])
