"""Calls with authentication, retries and fail-over."""

from __future__ import annotations

import base64
import enum
import os
import random
import re
import time
from typing import Any, Iterator, Sequence

from nokv._forks import never_finalized_by_child
from nokv._routing import Destination, Router
from nokv._wire import MAX_RESPONSE_BYTES, RELEASE, Failure, Metadata, Stream, Tls, Transfer, Wire, is_loopback, open_wire
from nokv.errors import NokvError, Unavailable, UnknownOutcome, error
from nokv.model import Identity

DEFAULT_PORT = 8090
_MAX_TOKEN_BYTES = 10 << 10
_TOKEN = re.compile(rb"[A-Za-z0-9._~+/-]+=*")

_RETRY: Metadata = (("nokv-retry", "1"),)
# The longest wait for a hinted leader, which may be frozen.
_LEADER_SECONDS = 5.0
# How long a change that may have happened is sent again. The server keeps its response for 15 minutes, and would then apply it again.
_RETRY_WINDOW_SECONDS = 600.0
# The caller's own retry can begin at the end of that window.
_CALLER_RETRY_WINDOW_SECONDS = 240.0

# The same call may succeed later, or on another server.
_TRANSIENT_REASONS = {"OVERLOADED", "CLOSED", "CONFLICT", "TIMEOUT", "CANCELLED", "UNKNOWN_OUTCOME"}
_TRANSIENT_CODES = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN", "INTERNAL"}
# These rejections of a retry do not rule out that an earlier attempt commits.
_INCONCLUSIVE_REASONS = _TRANSIENT_REASONS | {
    "NO_SPACE", "LOCKED", "CORRUPTION", "IO_ERROR", "READ_ONLY", "UNSUPPORTED", "INTERNAL", "NOT_PERMITTED", "NOT_AUTHENTICATED",
    "MOUNT_NOT_FOUND"}
_REASON_OF_CODE = {
    "DEADLINE_EXCEEDED": "TIMEOUT", "UNIMPLEMENTED": "UNSUPPORTED", "UNAUTHENTICATED": "NOT_AUTHENTICATED",
    "PERMISSION_DENIED": "NOT_PERMITTED", "INVALID_ARGUMENT": "INVALID_ARGUMENT", "RESOURCE_EXHAUSTED": "TOO_LARGE"}


class Repeat(enum.Enum):
    """The rule for sending a call again when it may have reached the server."""

    ALWAYS = enum.auto()
    BY_REQUEST_ID = enum.auto()
    NEVER = enum.auto()


def is_transient(failure: Failure) -> bool:
    return failure.code in _TRANSIENT_CODES if failure.reason is None else failure.reason in _TRANSIENT_REASONS


def as_error(failure: Failure, server: str) -> NokvError:
    if failure.reason is not None:
        rejection = error(failure.reason, failure.details)
        rejection.step = failure.step
        return rejection
    message = f"call to {server} failed: {failure.code}: {failure.details}"
    reason = _REASON_OF_CODE.get(failure.code, "IO_ERROR")
    return Unavailable(reason, message) if failure.code in ("UNAVAILABLE", "DEADLINE_EXCEEDED") else error(reason, message)


def backoff(attempt: int) -> float:
    """Returns the seconds to wait after this many failed attempts."""
    return random.uniform(0, min(1.0, 0.01 * (1 << min(attempt, 7))))


def _parse_servers(servers: str | Sequence[str]) -> list[str]:
    parsed = []
    for server in servers.split(",") if isinstance(servers, str) else servers:
        match = re.fullmatch(r"([\w.-]+|\[[\w:.%]+\])(?::(\d{1,5}))?", server.strip())
        if match is None:
            raise ValueError(f"invalid server {server.rpartition('@')[2]!r}; expected HOST or HOST:PORT")
        parsed.append(f"{match[1]}:{match[2] or DEFAULT_PORT}")
    if not parsed:
        raise ValueError("no server was given")
    return list(dict.fromkeys(parsed))


class TokenFile:
    """A file with a bearer token, which another program replaces before the token expires."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self._path = os.path.abspath(path)
        self._token = self._read()

    def __getstate__(self) -> dict[str, Any]:
        # A pickle may be stored or sent over the network. Its reader has a token file of its own.
        return {"_path": self._path, "_token": None}

    def _read(self) -> str:
        with open(self._path, "rb") as file:
            content = file.read(_MAX_TOKEN_BYTES + 1)
        if len(content) > _MAX_TOKEN_BYTES or not _TOKEN.fullmatch(content.strip()):
            raise ValueError(f"the token file {self._path} must contain one token of at most {_MAX_TOKEN_BYTES} bytes, and nothing else")
        return content.strip().decode()

    def header(self) -> Metadata:
        """Reads the file again. While it is missing or empty, as it can be during a rotation, the last token is used."""
        try:
            self._token = self._read()
        except (OSError, ValueError):
            if self._token is None:
                raise
        return (("authorization", f"Bearer {self._token}"),)


class Connection:
    """The servers of one database. Thread-safe, picklable, and usable after a fork."""

    def __init__(self, servers: str | Sequence[str], user: str | None, password: str | None, tls: Tls | None,
                 identity: Identity | None, timeout: float, token_file: str | os.PathLike[str] | None = None,
                 leader_routing: bool = True) -> None:
        if timeout <= 0:
            raise ValueError(f"timeout must be positive, not {timeout}")
        if (user is None) != (password is None):
            raise ValueError("user and password must be given together")
        if user is not None and token_file is not None:
            raise ValueError("token_file cannot be combined with user and password")
        self.servers = _parse_servers(servers)
        self.timeout = timeout
        self._tls = tls
        self._metadata: Metadata = (("nokv-max-response-bytes", str(MAX_RESPONSE_BYTES)), ("nokv-release", RELEASE))
        if user is not None or token_file is not None:
            remote = [server for server in self.servers if not is_loopback(server)]
            if tls is None and remote:
                secret = "token" if user is None else "password"
                raise ValueError(f"cannot send a {secret} to {remote[0]} without TLS; set tls=True or ca_file")
        self._token_file = None if token_file is None else TokenFile(token_file)
        if user is not None:
            self._metadata += (("authorization", "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()),)
        if identity is not None:
            numbers = (identity.uid, identity.gid, identity.umask, *identity.groups)
            self._metadata += (("nokv-identity", " ".join(map(str, numbers))),)
        self.server = self.servers[0]
        # The server that has last carried blobs. Not every node may have access to a blob store.
        self.blob_server = self.server
        self._wires: dict[int, Wire] = {}
        self._blob_wires: dict[int, Wire] = {}
        self._leader_routing = leader_routing
        # By process, because a forked child must not repeat its parent's request ids.
        self._routers: dict[int, Router] = {}
        # The cached description of each mount, with the time at which it expires.
        self.mounts: dict[str, tuple[float, object]] = {}

    def __getstate__(self) -> dict[str, Any]:
        return {**self.__dict__, "_wires": {}, "_blob_wires": {}, "_routers": {}, "mounts": {}}

    def require_directory(self, directory_id: str) -> None:
        """Binds all calls to the server of one data directory. The first check carries no login."""
        header: Metadata = (("nokv-data-directory", directory_id),)
        try:
            self._wire().call(self.server, "/nokv.fsmeta.v1.Discovery/GetPorts", b"", header, self.timeout)
        except Failure as failure:
            raise as_error(failure, self.server) from None
        self._metadata += header
        self._leader_routing = False

    def _headers(self) -> Metadata:
        return self._metadata if self._token_file is None else self._metadata + self._token_file.header()

    def _wire(self, for_blobs: bool = False) -> Wire:
        # No lock: another thread could hold it during a fork. A wire has no resources before its first call.
        pid = os.getpid()
        wires = self._blob_wires if for_blobs else self._wires
        wire = wires.get(pid)
        if wire is None:
            wire = wires.setdefault(pid, never_finalized_by_child(open_wire(self._tls)))
        return wire

    def router(self) -> Router | None:
        """Returns the routes of this process, or None if all calls go to the configured servers."""
        if not self._leader_routing:
            return None
        pid = os.getpid()
        return self._routers.get(pid) or self._routers.setdefault(
            pid, Router(self._send_once, self.servers, self._tls is not None, self.timeout))

    def _send_once(self, server: str | None, method: str, request: bytes, authorized: bool, timeout: float) -> bytes:
        return self._wire().call(server or self.server, method, request, self._headers() if authorized else (), timeout)

    def leave(self, server: str) -> None:
        """Moves on to the next server, unless another thread has already left this one."""
        if self.server == server:
            self.server = self.servers[(self.servers.index(server) + 1) % len(self.servers)]

    def call(self, method: str, request: bytes, repeat: Repeat, is_retry: bool = False, extra: Metadata = (),
             to: Destination | None = None) -> bytes:
        """Sends a call until it has a result or the timeout has passed. The first attempt may go to the leader of `to`."""
        # No attempt that may have taken effect began before this time.
        window_start = time.monotonic()
        window = _CALLER_RETRY_WINDOW_SECONDS if is_retry else _RETRY_WINDOW_SECONDS
        deadline = window_start + self.timeout
        # A frozen server must not use up the whole timeout. A slow call gets twice the time in its next attempt.
        patience = self.timeout if len(self.servers) == 1 or repeat is Repeat.NEVER else self.timeout / 4
        if repeat is Repeat.BY_REQUEST_ID and len(self.servers) > 1:
            patience = min(patience, window / 4)
        may_have_happened = is_retry
        router = self.router()
        leader = None if router is None or to is None else router.leader(to)
        if leader is not None:
            try:
                return self._wire().call(leader.address, leader.method(method), request,
                                         self._headers() + extra + (_RETRY if is_retry else ()),
                                         min(self.timeout / 4, _LEADER_SECONDS))
            except Failure as failure:
                # A hint must not cause a failure, so the configured servers get every call that has no conclusive result.
                if failure.reason is not None and failure.reason not in _INCONCLUSIVE_REASONS | {"TOO_LARGE"}:
                    raise as_error(failure, leader.address) from None
                may_have_happened |= repeat is not Repeat.ALWAYS and failure.reason in (None, "UNKNOWN_OUTCOME")
                if failure.reason in (None, "OVERLOADED", "CLOSED", "NOT_AUTHENTICATED"):
                    leader.expires = 0.0
        attempt = 0
        while True:
            server = self.server
            if not may_have_happened:
                window_start = time.monotonic()
            metadata = self._headers() + extra + (_RETRY if may_have_happened else ())
            began = time.monotonic()
            try:
                return self._wire().call(server, method, request, metadata, max(0.001, min(patience, deadline - time.monotonic())))
            except Failure as failure:
                transient = is_transient(failure)
                lost = transient and not failure.was_never_sent and failure.reason in (None, "UNKNOWN_OUTCOME")
                may_have_happened |= lost and repeat is not Repeat.ALWAYS
                if transient and failure.reason != "CONFLICT" and not failure.region_unavailable:
                    self.leave(server)
                if failure.code == "DEADLINE_EXCEEDED":
                    patience *= 2
                attempt += 1
                pause = backoff(attempt // len(self.servers))
                # The next attempt may wait as long in a queue. If the deadline cut it short, its outcome would be unknown.
                queued = time.monotonic() - began if failure.reason == "OVERLOADED" and repeat is not Repeat.ALWAYS else 0.0
                if (not transient or (lost and repeat is Repeat.NEVER)
                        or time.monotonic() + pause + queued >= deadline
                        or (may_have_happened and time.monotonic() + pause >= window_start + window)):
                    last = as_error(failure, server)
                    if may_have_happened and (failure.reason is None or failure.reason in _INCONCLUSIVE_REASONS):
                        raise UnknownOutcome("UNKNOWN_OUTCOME", f"{method} may or may not have happened: {last}") from None
                    raise last from None
            time.sleep(pause)

    def stream(self, server: str, method: str, request: bytes, extra: Metadata = ()) -> Stream:
        return self._wire().stream(server, method, request, self._headers() + extra)

    def transfer(self, server: str, transfer: Transfer, extra: Metadata) -> list[bytes]:
        return self._wire(for_blobs=True).transfer(server, transfer, self._headers() + extra)

    def responses(self, method: str, request: bytes, repeat: Repeat, extra: Metadata) -> Iterator[bytes]:
        """Yields the responses of a streaming call, which has no time limit. It is retried only before its first response."""
        deadline = time.monotonic() + self.timeout
        attempt = 0
        while True:
            server = self.server
            stream = self.stream(server, method, request, extra)
            started = False
            try:
                for response in stream.responses:
                    started = True
                    yield response
                return
            except Failure as failure:
                if not is_transient(failure):
                    raise as_error(failure, server) from None
                self.leave(server)
                if repeat is Repeat.NEVER and (started or not (failure.was_never_sent or failure.reason == "OVERLOADED")):
                    raise UnknownOutcome("UNKNOWN_OUTCOME",
                                         f"{method} may or may not have happened: {as_error(failure, server)}") from None
                if started or time.monotonic() >= deadline:
                    raise as_error(failure, server) from None
            finally:
                stream.cancel()
            attempt += 1
            time.sleep(backoff(attempt // len(self.servers)))

    def close(self) -> None:
        for wires in (self._wires, self._blob_wires):
            wire = wires.pop(os.getpid(), None)
            if wire is not None:
                wire.close()
