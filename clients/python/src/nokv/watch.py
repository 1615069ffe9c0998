"""Watches that continue on any server without a gap."""

from __future__ import annotations

import os
import queue
import threading
import time
from typing import Iterator

from nokv._connection import Connection, as_error, backoff, is_transient
from nokv._wire import Failure, Stream, server_too_old
from nokv.errors import NokvError
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Cursor, Event

_BUFFERED_EVENTS = 1024
_CLOSE_CHECK_SECONDS = 0.2


class Watch:
    """The changes of a directory in commit order, each once. `Client.watch` creates it. For one reader; any thread may close it.

    A new watch from `cursor` continues after the last event that this one has returned.
    """

    def __init__(self, connection: Connection, request: pb.WatchSubtreeRequest) -> None:
        self.cursor = Cursor(request.cursor, request.database_id)
        self._connection = connection
        self._request = request
        self._pid = os.getpid()
        # Events, cursors without an event, and finally the error that has ended the watch.
        self._items: queue.Queue[Event | Cursor | Exception] = queue.Queue(_BUFFERED_EVENTS)
        self._error: Exception | None = None
        self._closed = threading.Event()
        self._stream: Stream | None = None
        threading.Thread(target=self._receive, name="nokv-watch", daemon=True).start()
        try:
            # The first item is the cursor at which the server has started the watch.
            self._take(self._items.get(timeout=connection.timeout + 1))
        except BaseException as error:
            self.close()
            if isinstance(error, queue.Empty):
                raise NokvError("TIMEOUT", f"no server has started the watch within {connection.timeout} s") from None
            raise

    def _take(self, item: Event | Cursor | Exception) -> Event | None:
        if isinstance(item, Exception):
            self._error = item
            raise item
        self.cursor = item if isinstance(item, Cursor) else item.cursor
        return None if isinstance(item, Cursor) else item

    def poll(self, timeout: float | None = None) -> Event | None:
        """Returns the next event, or None after `timeout` seconds or when the watch is closed."""
        if os.getpid() != self._pid:
            raise RuntimeError("a watch does not survive a fork; start a new one from its cursor")
        if self._error is not None:
            raise self._error
        deadline = float("inf") if timeout is None else time.monotonic() + timeout
        while not self._closed.is_set():
            try:
                event = self._take(self._items.get(timeout=max(0.0, min(_CLOSE_CHECK_SECONDS, deadline - time.monotonic()))))
                if event is not None:
                    return event
            except queue.Empty:
                if time.monotonic() >= deadline:
                    break
        return None

    def __iter__(self) -> Iterator[Event]:
        while (event := self.poll()) is not None:
            yield event

    def _offer(self, item: Event | Cursor | Exception) -> None:
        while not self._closed.is_set():
            try:
                self._items.put(item, timeout=_CLOSE_CHECK_SECONDS)
                return
            except queue.Full:
                continue

    def _receive(self) -> None:
        try:
            self._follow()
        except Exception as error:
            self._offer(error)

    def _follow(self) -> None:
        """Opens one stream after the other, each from the last cursor that was received."""
        failing_since = time.monotonic()
        attempts = 0
        while not self._closed.is_set():
            server = self._connection.server
            stream = self._stream = self._connection.stream(server, "WatchSubtree", self._request.SerializeToString())
            if self._closed.is_set():
                stream.cancel()
            started = False
            try:
                for response in stream.responses:
                    started = True
                    self._deliver(pb.WatchSubtreeResponse.FromString(response))
                raise Failure("UNAVAILABLE", "the server has ended the stream")
            except Failure as failure:
                if self._closed.is_set():
                    return
                if started:
                    failing_since, attempts = time.monotonic(), 0
                if failure.reason != "WATCH_OVERFLOW":
                    if not is_transient(failure) or time.monotonic() - failing_since >= self._connection.timeout:
                        raise as_error(failure, server) from None
                    self._connection.leave(server)
            attempts += 1
            self._closed.wait(backoff(attempts // len(self._connection.servers)))

    def _deliver(self, response: pb.WatchSubtreeResponse) -> None:
        if self._request.labels and response.HasField("ready") and not response.ready.labels:
            raise NokvError("UNSUPPORTED", server_too_old("the server"))
        self._request.database_id = self._request.database_id or response.ready.database_id
        for message in response.events:
            self._offer(Event.parse(message, self._request.database_id))
            self._request.cursor = message.cursor
        if response.HasField("ready") or response.HasField("progress"):
            self._request.cursor = max(self._request.cursor, response.ready.cursor, response.progress.cursor)
            self._offer(Cursor(self._request.cursor, self._request.database_id))

    def close(self) -> None:
        if os.getpid() == self._pid:
            self._closed.set()
            if self._stream is not None:
                self._stream.cancel()

    def __enter__(self) -> Watch:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
