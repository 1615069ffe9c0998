"""The concurrent reads of a batch of files.

The threads and locks of a batch belong to one call, which waits for them. A forked child therefore inherits nothing that it could wait for.
"""

from __future__ import annotations

import contextlib
import threading
from concurrent.futures import Future
from typing import Any, Callable, ContextManager, Hashable, Iterator, Sequence, TypeVar

DEFAULT_BATCH_SIZE = 64
DEFAULT_BATCH_BYTES = 256 << 20
# In a forked child, each concurrent call to the server needs a relay process.
_MAX_CALLS = 4

_T = TypeVar("_T")
_R = TypeVar("_R")
_thread = threading.local()
_UNLIMITED = contextlib.nullcontext()


class _ByteBudget:
    """A limit on the bytes in flight. A read that exceeds the limit runs alone."""

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._used = 0
        self._changed = threading.Condition()

    @contextlib.contextmanager
    def reserve(self, size: int) -> Iterator[None]:
        with self._changed:
            while self._used and self._used + size > self._limit:
                self._changed.wait()
            self._used += size
        try:
            yield
        finally:
            with self._changed:
                self._used -= size
                self._changed.notify_all()


@contextlib.contextmanager
def server_call() -> Iterator[None]:
    """Returns a reentrant context for calls to the server. In a batch, it waits until only a few threads make calls."""
    calls, _thread.calls = getattr(_thread, "calls", _UNLIMITED), _UNLIMITED
    try:
        with calls:
            yield
    finally:
        _thread.calls = calls


def reserve(size: int) -> ContextManager[object]:
    """Returns a context in which the thread holds `size` bytes. In a batch, it waits until they fit into the limit."""
    budget: _ByteBudget | None = getattr(_thread, "budget", None)
    return _UNLIMITED if budget is None else budget.reserve(size)


def combined(key: Hashable, item: _T, call: Callable[[list[_T]], list[_R]]) -> _R:
    """Returns the result of `call` for one item. In a batch, the items that wait under the same key share a call."""
    queues: dict[Hashable, list[tuple[_T, Future[_R | None]]]] = getattr(_thread, "queues", {})
    queue = queues.setdefault(key, [])
    own: Future[_R | None] = Future()
    queue.append((item, own))
    with server_call():
        taken = []
        with contextlib.suppress(IndexError):
            while True:
                taken.append(queue.pop())
        results: Sequence[_R | None] = [None] * len(taken)
        try:
            if taken:
                results = call([one for one, _ in taken])
        except Exception:
            if [future for _, future in taken] == [own]:
                raise
        finally:
            for (_, future), result in zip(taken, results):
                future.set_result(result)
    # After a shared call has failed, each item gets its own result or error.
    result = own.result()
    return call([item])[0] if result is None else result


def run(read: Callable[[_T], _R], items: Sequence[_T], threads: int, max_bytes: int,
        returned: tuple[type[Exception], ...] = ()) -> list[_R | Exception]:
    """Returns the result of `read` for each item, or its exception if that has one of the types `returned`.

    After any other exception, no further read starts. The exception of the earliest item is raised when the others have ended.
    """
    if threads < 1:
        raise ValueError(f"batch_size must be positive, not {threads}")
    results: dict[int, _R | Exception] = {}
    failures: dict[int, BaseException] = {}
    pending = list(reversed(range(len(items))))
    calls, budget = threading.Semaphore(_MAX_CALLS), _ByteBudget(max_bytes)
    queues: dict[Hashable, Any] = {}

    def work() -> None:
        while not failures:
            try:
                index = pending.pop()
            except IndexError:
                return
            try:
                results[index] = read(items[index])
            except returned as error:
                results[index] = error
            except BaseException as error:
                failures[index] = error

    def work_within_limits() -> None:
        _thread.calls, _thread.budget, _thread.queues = calls, budget, queues
        work()

    workers: list[threading.Thread] = []
    try:
        # Python starts no thread at its exit, or beyond a limit of the system. The remaining threads then do the work.
        with contextlib.suppress(RuntimeError):
            while pending and min(threads, len(items)) > 1 and len(workers) < threads:
                worker = threading.Thread(target=work_within_limits, name="nokv-read", daemon=True)
                worker.start()
                workers.append(worker)
        if not workers:
            work()
        for worker in workers:
            worker.join()
    finally:
        pending.clear()  # After a KeyboardInterrupt, the threads end with their current reads.
    if failures:
        raise failures[min(failures)]
    return [results[index] for index in range(len(items))]
