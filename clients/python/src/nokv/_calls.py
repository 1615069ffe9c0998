"""The calls on which all methods of `Client` are built."""

from __future__ import annotations

import os
import time
from typing import Iterable, Iterator, Sequence, TypeVar

from google.protobuf.message import Message

from nokv._batches import server_call
from nokv._connection import Connection, Repeat
from nokv._routing import Destination
from nokv._wire import Metadata
from nokv.errors import NokvError, UnknownOutcome
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Entry, PathLike, Result, following, path_message
from nokv.steps import Condition, Step

PAGE = 1000
_MAX_STEPS = 10_000
_MAX_REQUEST_BYTES = 4 << 20
_REQUEST_ID_BYTES = 20
_MAX_WAIT_SECONDS = 5.0
_M = TypeVar("_M", bound=Message)
_T = TypeVar("_T")


def batches(items: Iterable[_T]) -> Iterator[list[_T]]:
    listed = list(items)
    return (listed[start:start + PAGE] for start in range(0, len(listed), PAGE))


def millis(seconds: float) -> int:
    return round(seconds * 1000)


class Calls:
    """The base of `Client` and of its groups of methods."""

    mount: str
    _connection: Connection
    _metadata: Metadata = ()

    def _call(self, method: str, request: Message, response: type[_M], repeat: Repeat = Repeat.ALWAYS,
              to: Destination | None = None) -> _M:
        # Any replica serves a stale read, so it stays on the node that the caller has chosen.
        is_stale = dict(self._metadata).get("nokv-max-staleness-ms", "0") != "0"
        with server_call():
            parsed: _M = response.FromString(self._connection.call(method, request.SerializeToString(), repeat, extra=self._metadata,
                                                                   to=None if is_stale else to))
        return parsed

    def _learn(self, to: Destination | None, directory: int) -> None:
        router = self._connection.router()
        if router is not None and to is not None:
            router.learn(to, directory)

    def _stream(self, method: str, request: Message, response: type[_M], repeat: Repeat = Repeat.ALWAYS) -> Iterator[_M]:
        return map(response.FromString, self._connection.responses(method, request.SerializeToString(), repeat, self._metadata))

    def _change(self, method: str, request: pb.ApplyRequest | pb.TransactRequest, request_id: bytes | None,
                to: Destination | None) -> bytes:
        router = self._connection.router()
        sent = request_id
        if sent is None:
            sent = (None if router is None or to is None else router.request_id(to)) or os.urandom(16)
        if len(sent) != 16:
            raise ValueError(f"a request id has 16 bytes, not {len(sent)}")
        request.request_id.high, request.request_id.low = int.from_bytes(sent[:8], "big"), int.from_bytes(sent[8:], "big")
        try:
            # The caller's own id may have been sent before.
            return self._connection.call(method, request.SerializeToString(), Repeat.BY_REQUEST_ID, request_id is not None,
                                         self._metadata, to)
        except NokvError as error:
            if isinstance(error, UnknownOutcome):
                error.request_id = sent
            if error.reason in ("OVERLOADED", "UNKNOWN_OUTCOME"):
                # The cached directory may be stale, and in a region that is lost.
                self._learn(to, 0)
            raise

    def _wait(self, deadline: float) -> float:
        """Returns how long the server may wait in one call. That is well below the time after which the client leaves a server."""
        return max(0.0, min(_MAX_WAIT_SECONDS, self._connection.timeout / 8, deadline - time.monotonic()))

    def _inode(self, path: PathLike, version: int = 0) -> int:
        return self.stat(following(path), version=version).inode

    def read_version(self) -> int:
        """Returns a version at which all acknowledged changes are visible."""
        return self._call("GetReadVersion", pb.GetReadVersionRequest(), pb.GetReadVersionResponse).version

    def stat(self, path: PathLike, *, version: int = 0, xattrs: bool = False, content: bool = False) -> Entry:
        """Returns an entry, on request with its extended attributes and its content, in one call."""
        request = pb.StatRequest(mount=self.mount, path=path_message(path), version=version, with_xattrs=xattrs,
                                 with_content=content)
        to = Destination.of_entry(self.mount, request.path)
        response = self._call("Stat", request, pb.StatResponse, to=to)
        self._learn(to, response.entry.parent)
        if response.HasField("content"):
            response.entry.content.CopyFrom(response.content)
        return Entry.parse(response.entry, response.version, xattrs=response.xattrs)

    def listdir(self, path: PathLike, *, version: int = 0, content: bool = False) -> Iterator[Entry]:
        """Yields the entries of a directory by name. All pages are read at the version of the first."""
        return self._list(path, pb.ReadDirRequest(mount=self.mount, limit=PAGE, version=version, with_content=content))

    def _list(self, path: PathLike, listing: pb.ReadDirRequest) -> Iterator[Entry]:
        to = Destination.of_listing(self.mount, path_message(path))
        while True:
            response = self._call("ListPath", pb.ListPathRequest(path=path_message(path), read_dir_plus=listing),
                                  pb.ListPathResponse, to=to)
            self._learn(to, response.directory)
            page = response.read_dir_plus
            for entry in page.entries:
                yield Entry.parse(entry, page.version, response.directory)
            if not page.next:
                return
            listing.after, listing.version = page.next, page.version

    def apply(self, step: Step, *, request_id: bytes | None = None) -> Entry:
        """Applies one change, and returns the entry that it has created, changed, moved or removed."""
        if step.may_fail:
            raise ValueError("only a step of a transaction can allow failure; catch the error instead")
        request = step.message(self.mount)
        to = Destination.of_change(self.mount, request)
        response = pb.MutationResponse.FromString(self._change("Apply", request, request_id, to))
        self._learn(to, response.entry.parent)
        return Entry.parse(response.entry, response.version)

    def transact(self, changes: Iterable[Step], *, when: Sequence[Condition] = (),
                 request_id: bytes | None = None) -> list[Result]:
        """Applies all changes or none, in order. The conditions need a path, and are evaluated before the first change."""
        return self._transact(self._required(when), changes, request_id)

    def _required(self, conditions: Sequence[Condition]) -> list[pb.TransactStep]:
        return [pb.TransactStep(require=pb.RequireRequest(mount=self.mount, condition=message))
                for condition in conditions for message in condition.messages()]

    def _transact(self, first: list[pb.TransactStep], changes: Iterable[Step], request_id: bytes | None) -> list[Result]:
        """Sends the steps `first` before the changes. Results and errors count the steps from the first change."""
        request = pb.TransactRequest(steps=first)
        for change in changes:
            step = request.steps.add(apply=change.message(self.mount), may_fail=change.may_fail)
            for path in (step.apply.path, step.apply.to_path, *(condition.path for condition in step.apply.conditions)):
                if path.start < 0:
                    path.start -= len(first)
        if len(request.steps) > _MAX_STEPS or request.ByteSize() + _REQUEST_ID_BYTES > _MAX_REQUEST_BYTES:
            raise NokvError("TOO_LARGE", f"a transaction of {len(request.steps)} steps and {request.ByteSize()} bytes exceeds the "
                                         f"limit of {_MAX_STEPS} steps and {_MAX_REQUEST_BYTES} bytes; split it")
        to = Destination.of_change(self.mount, request)
        try:
            response = pb.TransactResponse.FromString(self._change("Transact", request, request_id, to))
        except NokvError as error:
            if error.step is not None:
                error.step -= len(first)
            raise
        if response.results and response.results[0].HasField("entry"):
            self._learn(to, response.results[0].entry.parent)
        return [Result.parse(result) for result in response.results[len(first):]]
