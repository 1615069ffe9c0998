"""A minimal HTTP client for range requests. It accepts only the status 206 with a Content-Length, and blocks the calling thread."""

from __future__ import annotations

import collections
import os
import socket
import ssl
import time
import weakref

_MAX_HEADER_BYTES = 64 << 10
_FIRST_READ_BYTES = 128 << 10
_MAX_IDLE_CONNECTIONS = 256
_MAX_IDLE_SECONDS = 4.0  # Some services close a connection after five seconds.


def _close_all(idle: collections.deque[tuple[socket.socket, float]]) -> None:
    while idle:
        idle.pop()[0].close()


class RangeConnections:
    """The pooled connections to one server. It has no lock, which a fork could inherit. Thread-safe."""

    def __init__(self, host: str, port: int, tls: ssl.SSLContext | None, connect_timeout: float | None, read_timeout: float | None) -> None:
        self._address = host, port
        self._tls = tls
        self._connect_timeout = connect_timeout
        self._read_timeout = read_timeout
        self._pid = os.getpid()
        self._idle: collections.deque[tuple[socket.socket, float]] = collections.deque()
        weakref.finalize(self, _close_all, self._idle)

    def get(self, request: bytes, max_bytes: int) -> tuple[dict[str, str], bytes]:
        """Sends a request, and returns the headers, by lowercase name, and the body. Any other response raises an exception."""
        connection = self._take()
        try:
            connection.sendall(request)
            headers, body, stays_open = _receive(connection, max_bytes)
        except BaseException:
            connection.close()
            raise
        if stays_open and len(self._idle) < _MAX_IDLE_CONNECTIONS:
            self._idle.append((connection, time.monotonic() + _MAX_IDLE_SECONDS))
        else:
            connection.close()
        return headers, body

    def _take(self) -> socket.socket:
        if os.getpid() != self._pid:
            raise OSError("the connections belong to the parent process")
        while True:
            try:
                connection, expires = self._idle.pop()
            except IndexError:
                return self._connect()
            if time.monotonic() < expires:
                return connection
            connection.close()

    def _connect(self) -> socket.socket:
        connection = socket.create_connection(self._address, self._connect_timeout)
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if self._tls is not None:
                connection = self._tls.wrap_socket(connection, server_hostname=self._address[0])
            connection.settimeout(self._read_timeout)
            return connection
        except BaseException:
            connection.close()
            raise


def _receive(connection: socket.socket, max_bytes: int) -> tuple[dict[str, str], bytes, bool]:
    """Returns the headers and the body of a response, and whether the connection can take another request."""
    received = b""
    while (end := received.find(b"\r\n\r\n")) < 0:
        more = connection.recv(_FIRST_READ_BYTES)
        if not more or len(received) > _MAX_HEADER_BYTES:
            raise OSError("the response has no complete header")
        received += more
    status, *lines = received[:end].decode("latin-1").split("\r\n")
    if not status.startswith(("HTTP/1.1 206", "HTTP/1.0 206")):
        raise OSError(f"the response starts with {status[:100]!r}")
    headers = {}
    for line in lines:
        name, _, value = line.partition(":")
        headers[name.lower()] = value.strip()
    length, body = int(headers["content-length"]), received[end + 4:]
    if "transfer-encoding" in headers or not len(body) <= length <= max_bytes:
        raise OSError(f"the response has a Transfer-Encoding, or the wrong length {length}")
    if len(body) < length:
        whole = memoryview(bytearray(length))
        whole[:len(body)], rest = body, whole[len(body):]
        while rest:
            count = connection.recv_into(rest)
            if not count:
                raise OSError("the response ended early")
            rest = rest[count:]
        body = bytes(whole)
    return headers, body, status.startswith("HTTP/1.1") and "close" not in headers.get("connection", "").lower()
