"""The choice of the transaction to which a new file belongs."""

from __future__ import annotations

import contextlib
import os
import threading
from typing import Iterator

from fsspec.spec import AbstractFileSystem

from nokv._writing import FileTransaction


def _current_thread() -> tuple[int, int]:
    return os.getpid(), threading.get_ident()


class OpenTransactions:
    """The open transactions of one file system. They are kept by process, because a forked child cannot add files to its parent's.

    It has no lock, which a fork could inherit. `setdefault` is atomic.
    """

    def __init__(self) -> None:
        self._of_threads: dict[tuple[int, int], FileTransaction] = {}
        self._shared: dict[int, SharedTransaction] = {}
        self._sharing_threads: dict[int, int] = {}

    def shared(self) -> SharedTransaction | None:
        return self._shared.get(os.getpid())

    def current(self) -> FileTransaction | None:
        """Returns the transaction that takes the files of the calling thread."""
        return self._of_threads.get(_current_thread()) or self.shared()

    def _require_none_of_thread(self) -> None:
        if _current_thread() in self._of_threads:
            raise RuntimeError("cannot start a transaction inside a thread_transaction of the same file system")

    def start_shared(self, transaction: SharedTransaction) -> None:
        """Opens the shared transaction. Fails if that would drop the files of a transaction whose block is still running."""
        self._require_none_of_thread()
        pid, thread = _current_thread()
        if self._sharing_threads.setdefault(pid, thread) != thread:
            raise RuntimeError("another thread has started a transaction of this file system; use thread_transaction in each thread")
        if self.shared() is transaction and transaction.files:
            raise RuntimeError("cannot start a transaction inside another one of the same file system")
        self._shared[pid] = transaction

    def end_shared(self, transaction: SharedTransaction) -> None:
        if self.shared() is transaction:
            del self._shared[os.getpid()], self._sharing_threads[os.getpid()]

    @contextlib.contextmanager
    def of_thread(self, filesystem: AbstractFileSystem) -> Iterator[None]:
        self._require_none_of_thread()
        thread = _current_thread()
        transaction = self._of_threads[thread] = FileTransaction(filesystem)
        succeeded = False
        try:
            yield
            succeeded = True
        finally:
            del self._of_threads[thread]
            transaction.complete(commit=succeeded and os.getpid() == thread[0])


class SharedTransaction(FileTransaction):
    """The transaction of fsspec, which takes the files of every thread that has none of its own."""

    def __init__(self, filesystem: AbstractFileSystem, transactions: OpenTransactions) -> None:
        super().__init__(filesystem)
        self._transactions = transactions

    def start(self) -> None:
        self._transactions.start_shared(self)
        super().start()

    def complete(self, commit: bool = True) -> None:
        self._transactions.end_shared(self)
        self.fs._intrans = False
        self.fs._transaction = None
        super().complete(commit)
