"""The calls that carry the bytes of blobs through the server."""

from __future__ import annotations

import enum
import functools
import itertools
import os
import re
import time
import zlib
from typing import Callable, Iterable, Iterator, Sequence, TypeVar

from nokv import _batches
from nokv._calls import Calls
from nokv._checksums import checksums
from nokv._connection import as_error, backoff, is_transient
from nokv._wire import Failure, Transfer
from nokv.errors import NokvError
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Entry, Extent

# The usual size of a call, and so of a new blob. The server holds each call in memory for as long as it takes.
CALL_BYTES = 4 << 20
MAX_ITEMS = 256
# Files of up to this size share their calls.
SMALL_BYTES = 256 << 10
_MESSAGE_BYTES = 256 << 10
# A server whose memory is taken by other transfers makes progress, so a client waits this many times longer for it.
_OVERLOAD_FACTOR = 10
_NO_STORE = "NO_STORE"

_T = TypeVar("_T")


class Match(enum.Enum):
    """The result of comparing a client's blob store with the server's."""

    SAME = enum.auto()
    ONLY_SERVER = enum.auto()
    NOT_AT_SERVER = enum.auto()


class _StoreUnreachable(NokvError):
    """The error if no available server can access the blob store."""


def _grouped(items: Iterable[_T], size_of: Callable[[_T], int]) -> Iterator[list[_T]]:
    """Yields the items of each call."""
    group: list[_T] = []
    size = 0
    for item in items:
        if group and (len(group) == MAX_ITEMS or size + size_of(item) > CALL_BYTES):
            yield group
            group, size = [], 0
        group.append(item)
        size += size_of(item)
    if group:
        yield group


def _directory_id(directory: str) -> str:
    try:
        with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as boot:
            status = os.stat(directory)
            return f"{boot.read().strip()}:{status.st_dev}:{status.st_ino}"
    except OSError:
        return ""  # The server's challenge decides.


def _meet_challenge(directory: str, message: bytes) -> bytes:
    """Returns the response of a probe, with `same_directory` set if the server's new file is in `directory`."""
    response = pb.ProbeBlobStoreResponse.FromString(message)
    if directory and re.fullmatch(r"probe\.[0-9a-f-]+", response.challenge) and os.path.exists(f"{directory}/{response.challenge}"):
        response.same_directory = True
    return bytes(response.SerializeToString())


def _match(responses: list[bytes]) -> Match:
    response = pb.ProbeBlobStoreResponse.FromString(responses[0])
    if not response.accessible and not response.same_directory:
        raise Failure("FAILED_PRECONDITION", "the server cannot access the blob store", _NO_STORE)
    return Match.SAME if response.same_directory else Match.ONLY_SERVER


def _verified(ranges: Sequence[pb.ReadBlobsRequest.Range], responses: list[bytes]) -> list[bytes]:
    messages = [pb.ReadBlobsResponse.FromString(response) for response in responses]
    chunks = [message.data for message in messages]
    data = b"".join(chunks)
    ends = list(itertools.accumulate(one.extent.length for one in ranges))
    if len(data) != ends[-1] or any(zlib.crc32(chunk) != message.crc32 for chunk, message in zip(chunks, messages)):
        raise Failure("UNAVAILABLE", "the bytes of blobs were damaged in transit")
    return [data[start:end] for start, end in zip([0, *ends], ends)]


class ServedBlobs:
    """A client's access to the blobs of its mount through the server. Thread-safe."""

    def __init__(self, client: Calls) -> None:
        self._client = client

    def _stream(self, method: str, requests: list[bytes], parse: Callable[[list[bytes]], _T],
                examine: Callable[[bytes], bytes] | None = None) -> _T:
        """Tries the servers in turn, because only some may have access to the store."""
        connection = self._client._connection
        transfer = Transfer(method, requests, connection.timeout, examine)
        first_failure, attempt = None, 0
        while True:
            unsupported = transient = None
            for server in sorted(connection.servers, key=connection.blob_server.__ne__):
                try:
                    with _batches.server_call():
                        result = parse(connection.transfer(server, transfer, self._client._metadata))
                    connection.blob_server = server
                    return result
                except Failure as failure:
                    if failure.reason == (_NO_STORE if examine else "UNSUPPORTED"):
                        unsupported = _StoreUnreachable("IO_ERROR", failure.details)
                    elif is_transient(failure):
                        transient = as_error(failure, server)
                    else:
                        raise as_error(failure, server) from None
            first_failure = first_failure or time.monotonic()
            # A probe does not wait for a stopped node, because direct access may not need it.
            if transient is None or (unsupported and examine) or time.monotonic() - first_failure >= connection.timeout * (
                    _OVERLOAD_FACTOR if transient.reason == "OVERLOADED" else 1):
                last = unsupported or transient
                assert last is not None
                raise last
            attempt += 1
            time.sleep(backoff(attempt))

    def probe(self, directory: str) -> Match:
        """Compares a local directory with the server's blob store. For a bucket, `directory` is empty."""
        request = pb.ProbeBlobStoreRequest(mount=self._client.mount, directory_id=_directory_id(directory))
        try:
            return self._stream("ProbeBlobStore", [request.SerializeToString()], _match, functools.partial(_meet_challenge, directory))
        except _StoreUnreachable:
            return Match.NOT_AT_SERVER

    def _read_ranges(self, ranges: Sequence[pb.ReadBlobsRequest.Range]) -> list[bytes]:
        parts = []
        for group in _grouped(ranges, lambda one: one.extent.length):
            request = pb.ReadBlobsRequest(mount=self._client.mount, ranges=group)
            parts += self._stream("ReadBlobs", [request.SerializeToString()], functools.partial(_verified, group))
        return parts

    def read(self, entry: Entry, extents: Iterable[Extent]) -> Iterator[tuple[int, bytes]]:
        """Yields the bytes of a file's extents in parts, each with its offset in the file."""
        client = self._client
        ranges = (pb.ReadBlobsRequest.Range(inode=entry.inode, version=entry.read_version, extent=extent.clip(at, at + CALL_BYTES).message())
                  for extent in extents for at in range(extent.offset, extent.offset + extent.length, CALL_BYTES))
        for group in _grouped(ranges, lambda one: one.extent.length):
            if len(group) == 1 and group[0].extent.length <= SMALL_BYTES:
                parts = [_batches.combined((client._connection, client.mount, client._metadata), group[0], self._read_ranges)]
            else:
                parts = self._read_ranges(group)
            yield from zip((one.extent.offset for one in group), parts)

    def write(self, blobs: Iterable[tuple[str, bytes]]) -> None:
        """Stores the data of uploads durably, with their checksums."""
        for group in _grouped(blobs, lambda blob: len(blob[1])):
            requests = [pb.WriteBlobsRequest(mount=self._client.mount, uploads=[
                pb.WriteBlobsRequest.Upload(blob=bytes.fromhex(blob), data_bytes=len(data)) for blob, data in group]).SerializeToString()]
            for blob, data in group:
                stored = data + checksums(blob, data)
                requests += [pb.WriteBlobsRequest(data=stored[at:at + _MESSAGE_BYTES]).SerializeToString()
                             for at in range(0, len(stored), _MESSAGE_BYTES)]
            self._stream("WriteBlobs", requests, len)
