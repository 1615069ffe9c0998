"""Single gRPC calls, without retries.

gRPC's core does not survive a fork: a child that uses it can hang, even on a new channel. A process that was forked after this
module opened a channel therefore sends its calls through a relay, which is a fresh interpreter with its own gRPC.
"""

from __future__ import annotations

import ipaddress
import json
import os
import pickle
import subprocess
import sys
import threading
import time
from dataclasses import dataclass
from typing import IO, Any, Callable, Iterator, Protocol

import grpc

Metadata = tuple[tuple[str, str], ...]

RELEASE = "0.10.0"
MAX_RESPONSE_BYTES = 128 << 20
# The oldest release of a server that this package works with, and a capability that this release has added.
_OLDEST_SERVER = "0.9.0"
_REQUIRED_CAPABILITY = b"CHILD_VERSIONS"
_SERVICE = "/nokv.fsmeta.v1.FSMetadata/"
_OPTIONS = [
    ("grpc.max_receive_message_length", MAX_RESPONSE_BYTES),
    ("grpc.enable_retries", 0),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 1000),
    ("grpc.keepalive_time_ms", 15_000),  # The server disconnects a client that pings within 10 s.
    ("grpc.keepalive_timeout_ms", 10_000),
    ("grpc.http2.max_pings_without_data", 0),
]

# gRPC's own fork handlers wait for its threads, and also block them. If a channel reconnects at that moment, fork() never returns.
# The relays do not need those handlers. The core reads this variable when the first channel opens.
if tuple(map(int, grpc.__version__.split(".")[:2])) < (1, 80):
    os.environ.setdefault("GRPC_ENABLE_FORK_SUPPORT", "0")

# The process that has started the gRPC core, or None.
_grpc_pid: int | None = None


class Failure(Exception):
    """A failed call. `reason` is None unless the server itself has sent the error."""

    def __init__(self, code: str, details: str, reason: str | None = None, step: int | None = None,
                 region_unavailable: bool = False) -> None:
        super().__init__(code, details, reason, step, region_unavailable)
        self.code = code
        self.details = details
        self.reason = reason
        self.step = step
        # Whether the call needs a region without a majority, so that it would fail on every server.
        self.region_unavailable = region_unavailable

    @property
    def was_never_sent(self) -> bool:
        return self.reason is None and self.details.startswith(("failed to connect to all addresses", "DNS resolution failed"))


@dataclass(frozen=True)
class Stream:
    """The responses of a streaming call. Any thread may cancel it, which makes the iterator raise `Failure`."""

    responses: Iterator[bytes]
    cancel: Callable[[], object]


@dataclass(frozen=True)
class Tls:
    """`roots` holds the trusted certificates in PEM format, or None for gRPC's default ones."""

    roots: bytes | None


@dataclass(frozen=True)
class Transfer:
    """A call that carries blobs. It has a connection of its own, so that it does not delay metadata, and fails only if it makes no progress.

    `examine` replaces each response. The call stays open until it has seen the first one. It must be picklable.
    """

    method: str
    requests: list[bytes]
    stall_seconds: float
    examine: Callable[[bytes], bytes] | None = None


class Wire(Protocol):
    """The channels of one process to any number of servers. Thread-safe."""

    def call(self, server: str, method: str, request: bytes, metadata: Metadata, timeout: float) -> bytes: ...

    def stream(self, server: str, method: str, request: bytes, metadata: Metadata) -> Stream: ...

    def transfer(self, server: str, transfer: Transfer, metadata: Metadata) -> list[bytes]: ...

    def close(self) -> None: ...


def open_wire(tls: Tls | None) -> Wire:
    if _grpc_pid in (None, os.getpid()):
        return _Channels(tls)
    return _Relays(tls)


def is_loopback(server: str) -> bool:
    host = server.rpartition(":")[0].strip("[]")
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _path(method: str) -> str:
    """Returns the path of a method of the namespace. Other methods are given by their paths."""
    return method if method.startswith("/") else _SERVICE + method


def _failure(error: Any) -> Failure:
    trailers = dict(error.trailing_metadata() or ())
    step = trailers.get("nokv-step")
    return Failure(error.code().name, error.details() or "", trailers.get("nokv-reason"), None if step is None else int(step),
                   trailers.get("nokv-region-unavailable") == "true")


def server_too_old(server: str) -> str:
    return (f"{server} is too old for this client ({RELEASE}), which needs NoKV {_OLDEST_SERVER} or later; upgrade the server, or use "
            "the client of its release")


class _Channels:
    """gRPC in this process."""

    def __init__(self, tls: Tls | None) -> None:
        global _grpc_pid
        _grpc_pid = os.getpid()
        self._tls = tls
        self._lock = threading.Lock()
        self._channels: dict[tuple[str, bool], Any] = {}
        self._recent_servers: set[str] = set()

    def _channel(self, server: str, for_blobs: bool = False) -> Any:
        key = (server, for_blobs)
        with self._lock:
            if key not in self._channels:
                options = _OPTIONS + ([("grpc.enable_http_proxy", 0)] if is_loopback(server) else [])
                options += [("grpc.use_local_subchannel_pool", 1)] if for_blobs else []
                # Without the scheme, a host named "unix" would be taken for one.
                target = "dns:///" + server
                self._channels[key] = (
                    grpc.insecure_channel(target, options) if self._tls is None
                    else grpc.secure_channel(target, grpc.ssl_channel_credentials(self._tls.roots), options))
            return self._channels[key]

    def call(self, server: str, method: str, request: bytes, metadata: Metadata, timeout: float) -> bytes:
        if server not in self._recent_servers and not method.startswith("/"):
            deadline = time.monotonic() + timeout
            self._check_release(server, metadata, timeout)
            timeout = max(0.001, deadline - time.monotonic())
        return self._call(server, method, request, metadata, timeout)

    def _check_release(self, server: str, metadata: Metadata, timeout: float) -> None:
        """Fails unless the server is recent enough. An older one would ignore some fields of a request."""
        login = tuple(header for header in metadata if header[0] in ("authorization", "nokv-data-directory", "nokv-release"))
        try:
            names = self._call(server, "GetCapabilities", b"", login, timeout)
        except Failure as failure:
            if failure.code != "UNIMPLEMENTED":
                raise
            names = b""
        if _REQUIRED_CAPABILITY not in names:
            raise Failure("UNIMPLEMENTED", server_too_old(f"the server {server}"), "UNSUPPORTED")
        self._recent_servers.add(server)

    def _call(self, server: str, method: str, request: bytes, metadata: Metadata, timeout: float) -> bytes:
        try:
            response: bytes = self._channel(server).unary_unary(_path(method))(request, timeout=timeout, metadata=metadata)
            return response
        except grpc.RpcError as error:
            raise _failure(error) from None

    def stream(self, server: str, method: str, request: bytes, metadata: Metadata) -> Stream:
        call = self._channel(server).unary_stream(_path(method))(request, metadata=metadata)

        def responses() -> Iterator[bytes]:
            try:
                yield from call
            except grpc.RpcError as error:
                raise _failure(error) from None

        return Stream(responses(), call.cancel)

    def transfer(self, server: str, transfer: Transfer, metadata: Metadata) -> list[bytes]:
        examined, ended, stalled = threading.Event(), threading.Event(), threading.Event()
        progress = time.monotonic()

        def requests() -> Iterator[bytes]:
            nonlocal progress
            for request in transfer.requests:
                yield request
                progress = time.monotonic()
            if transfer.examine is not None:
                examined.wait()

        def watch() -> None:
            while not ended.wait(progress + transfer.stall_seconds - time.monotonic()):
                if time.monotonic() - progress >= transfer.stall_seconds:
                    stalled.set()
                    call.cancel()
                    return

        call = self._channel(server, True).stream_stream(_path(transfer.method))(requests(), metadata=metadata)
        try:
            threading.Thread(target=watch, name="nokv-watchdog", daemon=True).start()
            responses = []
            for response in call:
                responses.append(response if transfer.examine is None else transfer.examine(response))
                progress = time.monotonic()
                examined.set()
            return responses
        except grpc.RpcError as error:
            if stalled.is_set():
                raise Failure("DEADLINE_EXCEEDED", f"no progress for {transfer.stall_seconds} seconds") from None
            raise _failure(error) from None
        finally:
            ended.set()
            examined.set()
            call.cancel()

    def close(self) -> None:
        with self._lock:
            channels, self._channels = self._channels, {}
        for channel in channels.values():
            channel.close()


class _Relay:
    """One relay process. It runs one call at a time, and exits when its input is closed."""

    def __init__(self, tls: Tls | None) -> None:
        program = "import json, sys; sys.path[:] = json.loads(sys.argv[1]); from nokv._wire import serve_relay; serve_relay()"
        # Its own session keeps the terminal's signals away from it.
        self._process = subprocess.Popen([sys.executable, "-c", program, json.dumps([str(entry) for entry in sys.path])],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
        assert self._process.stdin is not None and self._process.stdout is not None
        self._requests: IO[bytes] = self._process.stdin
        self._responses: IO[bytes] = self._process.stdout
        self.send(tls)

    def send(self, message: object) -> None:
        try:
            _write(self._requests, message)
        except OSError as error:
            raise Failure("UNAVAILABLE", f"the relay process has ended: {error}") from None

    def receive(self) -> bytes | Failure | None:
        try:
            message: bytes | Failure | None = pickle.load(self._responses)
            return message
        except (EOFError, OSError, pickle.UnpicklingError):
            raise Failure("UNAVAILABLE", "the relay process has ended") from None

    def kill(self) -> None:
        self._process.kill()

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        self._responses.close()
        try:
            self._requests.close()
        except OSError:
            pass  # A request was still buffered.


class _Relays:
    """gRPC in relay processes, one for each concurrent call."""

    def __init__(self, tls: Tls | None) -> None:
        self._tls = tls
        self._idle: list[_Relay] = []

    def call(self, server: str, method: str, request: bytes, metadata: Metadata, timeout: float) -> bytes:
        return self._run((server, method, request, metadata, timeout)) or b""

    def transfer(self, server: str, transfer: Transfer, metadata: Metadata) -> list[bytes]:
        return list(self._run((server, transfer, metadata)))

    def _run(self, call: tuple[Any, ...]) -> Any:
        try:
            relay = self._idle.pop()
        except IndexError:
            relay = _Relay(self._tls)
        try:
            relay.send(call)
            response = relay.receive()
        except BaseException:
            relay.close()
            raise
        self._idle.append(relay)
        if isinstance(response, Failure):
            raise response
        return response

    def stream(self, server: str, method: str, request: bytes, metadata: Metadata) -> Stream:
        relay = _Relay(self._tls)

        def responses() -> Iterator[bytes]:
            try:
                relay.send((server, method, request, metadata, None))
                while (response := relay.receive()) is not None:
                    if isinstance(response, Failure):
                        raise response
                    yield response
            finally:
                relay.close()

        return Stream(responses(), relay.kill)

    def close(self) -> None:
        idle, self._idle = self._idle, []
        for relay in idle:
            relay.close()


def _write(pipe: IO[bytes], message: object) -> None:
    pipe.write(pickle.dumps(message))
    pipe.flush()


def serve_relay() -> None:
    """Runs the calls that arrive on the standard input. A call without a timeout is a stream."""
    requests, responses = sys.stdin.buffer, sys.stdout.buffer
    wire = _Channels(pickle.load(requests))

    def run(server: str, method: str, request: bytes, metadata: Metadata, timeout: float | None) -> None:
        try:
            if timeout is not None:
                _write(responses, wire.call(server, method, request, metadata, timeout))
                return
            for response in wire.stream(server, method, request, metadata).responses:
                _write(responses, response)
            _write(responses, None)
        except Failure as failure:
            _write(responses, failure)

    try:
        while True:
            call = pickle.load(requests)
            if isinstance(call[1], Transfer):
                try:
                    _write(responses, wire.transfer(*call))
                except Failure as failure:
                    _write(responses, failure)
            elif call[-1] is None:
                # This thread must notice the end of the input while the stream is silent.
                threading.Thread(target=run, args=call, daemon=True).start()
            else:
                run(*call)
    except (EOFError, BrokenPipeError):
        os._exit(0)
