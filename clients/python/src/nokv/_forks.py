"""The protection of a parent's connections from its forked children.

A child shares the sockets and the epoll instance of its parent's event loop. fsspec drops its cached file systems in a child, and their
finalizers then remove the sockets from that epoll instance. The parent would wait forever for its next response.
"""

from __future__ import annotations

import ctypes
import os
import sys
import threading
import weakref
from typing import Any, TypeVar

_T = TypeVar("_T")
_in_use: weakref.WeakValueDictionary[int, Any] = weakref.WeakValueDictionary()
_forking = threading.local()


def protected(filesystem: Any) -> Any:
    """Returns the file system, which no forked child will finalize."""
    return never_finalized_by_child(filesystem) if getattr(filesystem, "async_impl", False) else filesystem


def never_finalized_by_child(owner: _T) -> _T:
    """Returns an object whose sockets belong to this process. Closing a gRPC channel can crash a child, even while it exits."""
    _in_use[id(owner)] = owner
    return owner


def _before_fork() -> None:
    # fsspec's own handler runs first in the child, so the references must exist before it.
    _forking.held = [reference() for reference in _in_use.valuerefs()]


def _in_parent() -> None:
    _forking.held = []


def _in_child() -> None:
    # The extra reference is never released, not even when the child's interpreter exits.
    ctypes.pythonapi.Py_IncRef(ctypes.py_object(_forking.held))
    for filesystem in _forking.held:
        for reference in weakref.getweakrefs(filesystem):
            if isinstance(reference.__callback__, weakref.finalize):
                reference.__callback__.detach()  # It would run at the exit, even for a live object.
    loops = sys.modules.get("fsspec.asyn")
    if loops is not None and not hasattr(loops, "reset_after_fork"):
        loops.reset_lock()  # An older fsspec would wait for the parent's event loop, which has no thread in the child.


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=_in_parent, after_in_child=_in_child)
