"""Reads of objects that NoKV does not track, which must still be the objects that it describes."""

from __future__ import annotations

import errno
import importlib
import os
import re
import stat
import urllib.parse
from dataclasses import dataclass
from typing import Any, Mapping

import fsspec
import fsspec.asyn

from nokv._forks import protected
from nokv._s3 import with_policy
from nokv._storage import local_path, prefixes_of, s3_options
from nokv.admin import Storage
from nokv.errors import NokvError, PermissionDenied
from nokv.model import Content, Entry, decode

_OBJECT_STORES = ("s3", "s3a", "gs", "gcs", "abfs", "az")
_ETAG_PREFIX = "etag:"
_MTIME_PREFIX = "mtime:"
_S3_ETAG = re.compile(r"[0-9a-f]{32}(-[0-9]+)?")
_CONTENT_RANGE = re.compile(r"bytes ([0-9]+)-[0-9]+/([0-9]+)")
_MAX_TRACKED_FILES = 1024
_MIN_S3FS = (2022, 11)  # As in the extra "s3" of pyproject.toml.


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
    if content.etag:
        return {_normalize(content.etag)}
    checksum = _normalize(content.checksum)
    if not checksum:
        return set()
    if content.checksum.startswith(_ETAG_PREFIX):
        return {checksum}
    if entry.xattrs.get("user.etag"):
        return {checksum, _normalize(decode(entry.xattrs["user.etag"]))}
    is_md5 = _normalize(decode(entry.xattrs.get("user.md5", b""))) == checksum
    return {checksum} if _S3_ETAG.fullmatch(checksum) and _S3_ETAG.fullmatch(actual) and not is_md5 else set()


def _is_versioned(content: Content) -> bool:
    """Returns whether the location names an immutable version. S3 overwrites the version "null"."""
    return content.location.startswith(("s3://", "s3a://")) and content.version_id not in ("", "null")


def _difference(entry: Entry, content: Content, found: _ObjectState) -> str | None:
    """Describes how an object differs from its entry, or returns None."""
    if found.size != entry.size:
        return f"it has {found.size} bytes instead of {entry.size}"
    if found.mtime_ns is not None and content.version_id.startswith(_MTIME_PREFIX):
        is_pinned = content.version_id == f"{_MTIME_PREFIX}{found.mtime_ns}"
        return None if is_pinned else "its mtime is not the one at which it was imported"
    if found.mtime_ns is not None:
        return "it was modified after its entry" if found.mtime_ns > max(entry.mtime_ns, entry.ctime_ns) else None
    if _is_versioned(content):
        return None
    stored = _stored_etags(entry, content, found.etag)
    if stored and found.etag not in stored:
        return f"its ETag is {found.etag or 'unknown'} instead of {' or '.join(sorted(stored))}"
    return None


def _require_versions(location: str) -> None:
    """Fails unless s3fs can read a version of an object. pip installs s3fs 0.4.2 when newer ones conflict with the installed botocore."""
    installed = importlib.import_module("s3fs").__version__
    if tuple(map(int, re.findall(r"[0-9]+", installed)[:2])) < _MIN_S3FS:
        raise NokvError("UNSUPPORTED", f"cannot read a version of {location} with s3fs {installed}; install s3fs 2022.11 or later")


async def _get_object(s3: Any, **request: Any) -> tuple[Mapping[str, Any], bytes]:
    response = await s3._call_s3("get_object", **request)
    return response, await response["Body"].read()


def _get_range(s3: Any, location: str, version_id: str, start: int, end: int) -> tuple[_ObjectState, bytes]:
    """Returns a range of an S3 object, with the state of the whole object."""
    bucket, key, _ = s3.split_path(location)
    version = {"VersionId": version_id} if version_id else {}
    response, data = s3.shortcut.get(bucket, key, version_id, start, end) or fsspec.asyn.sync(
        s3.loop, _get_object, s3, Bucket=bucket, Key=key, Range=f"bytes={start}-{end - 1}", **version)
    etag = _normalize(response.get("ETag"))
    if "ContentRange" not in response:
        return _ObjectState(len(data), etag), data[start:end]  # The service has sent the whole object.
    sent = _CONTENT_RANGE.fullmatch(response["ContentRange"])
    if sent is None or int(sent[1]) != start:
        raise OSError(f"the service sent the range {response['ContentRange']!r} for offset {start}")
    return _ObjectState(int(sent[2]), etag), data


def _forbidden(location: str) -> NokvError:
    return PermissionDenied("NOT_PERMITTED", f"cannot read {location}: it is outside the location prefixes of the mount; "
                                             "an administrator can add one with nokv mount set-storage")


class LocationReader:
    """A reader of ranges that verifies the object around each read. Picklable."""

    def __init__(self, schemes: Mapping[str, Mapping[str, Any]] | None) -> None:
        self._schemes = schemes
        # The state at the first read detects a change between two reads even if NoKV has stored no ETag.
        self._first_states: dict[tuple[str, int], _ObjectState] = {}

    def _options(self, storage: Storage, location: str, scheme: str) -> Mapping[str, Any]:
        """Returns the fsspec options for a location, or fails if it may not be read."""
        if storage.restricts_locations and not prefixes_of(storage, location):
            raise _forbidden(location)
        if self._schemes is None and (storage.restricts_locations or scheme in _OBJECT_STORES):
            return {}
        for name in (scheme, "s3") if scheme == "s3a" and storage.restricts_locations else (scheme,):
            if self._schemes is not None and name in self._schemes:
                return self._schemes[name]
        raise NokvError("UNSUPPORTED", f"cannot read {location}: scheme {scheme!r} is not in the option locations")

    def read(self, storage: Storage, entry: Entry, content: Content, start: int, end: int) -> bytes:
        """Returns a range of the object, or fails with CONTENT_CHANGED."""
        location = content.location
        scheme, separator, rest = location.partition(":")
        if not separator or not rest.startswith("/"):
            raise NokvError("UNSUPPORTED", f"cannot read location {location!r}: it is not a URL")
        options = self._options(storage, location, scheme)
        if scheme == "file":
            return self._read_local(storage, entry, content, start, end)
        pin = {}
        if scheme in ("s3", "s3a"):
            options = s3_options(storage, options)
            if content.version_id:
                _require_versions(location)
                options, pin = {**options, "version_aware": True}, {"version_id": content.version_id}
        elif content.version_id and not content.etag:
            raise NokvError("UNSUPPORTED", f"cannot read version {content.version_id} of {location}: only S3 has version ids")
        # The class is chosen directly, so that "::" in a stored location cannot chain further file systems.
        kind = with_policy(fsspec.get_filesystem_class(scheme))
        filesystem = protected(kind(**{**kind._get_kwargs_from_urls(location), **options}))

        def verify() -> None:
            filesystem.invalidate_cache(location)
            self._verify(entry, content, _state(filesystem.info(location, **pin)))

        if scheme in ("s3", "s3a") and hasattr(filesystem, "shortcut"):
            # The response describes the object that its bytes came from, so a read needs one request.
            try:
                state, data = _get_range(filesystem, location, content.version_id, start, end)
            except OSError as error:
                if error.errno == errno.EINVAL:
                    verify()  # The object may have become shorter than the range.
                raise
            self._verify(entry, content, state)
            return bytes(data)
        verify()
        data = bytes(filesystem.cat_file(location, start=start, end=end))
        verify()
        return bytes(data)

    def _read_local(self, storage: Storage, entry: Entry, content: Content, start: int, end: int) -> bytes:
        path = urllib.parse.unquote(urllib.parse.urlsplit(content.location).path, errors="surrogateescape")
        if storage.restricts_locations:
            path = os.path.realpath(path)
            tops = (os.path.realpath(local_path(prefix) or "") for prefix in prefixes_of(storage, content.location))
            if not any(path.startswith(os.path.join(top, "")) for top in tops):
                raise _forbidden(content.location)
        self._verify(entry, content, _local_state(os.stat(path)))  # Opening a FIFO would block.
        with open(path, "rb") as file:
            file.seek(start)
            data = file.read(end - start)
            self._verify(entry, content, _local_state(os.fstat(file.fileno())))
        return data

    def _verify(self, entry: Entry, content: Content, found: _ObjectState) -> None:
        difference = _difference(entry, content, found)
        if difference is None and not _is_versioned(content) and self._first_states.setdefault(
                (content.location, entry.read_version), found) != found:
            difference = "it was overwritten while it was being read"
        if difference is not None:
            raise NokvError("CONTENT_CHANGED", f"cannot read {entry.name!r}: {content.location} has changed: {difference}; "
                                               "restore the object, or import it again")
        if len(self._first_states) > _MAX_TRACKED_FILES:
            self._first_states = dict(list(self._first_states.items())[-_MAX_TRACKED_FILES // 2:])
