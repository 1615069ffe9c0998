"""The progress of a download or a publication."""

from __future__ import annotations

import sys
import threading
import time
from typing import Callable, Union

# A function of the phase, the finished bytes and the total bytes. None means a line on a terminal, and a bool turns that line on or off.
ProgressLike = Union[Callable[[str, int, int], object], bool, None]
_REDRAW_SECONDS = 0.2


class Phase:
    """One phase, as a context manager. Thread-safe."""

    def __init__(self, progress: ProgressLike, name: str, total: int) -> None:
        self._callback = progress if callable(progress) else None
        self._prints = total > 0 and (progress is True or (progress is None and sys.stderr is not None and sys.stderr.isatty()))
        self._name = name
        self._total = total
        self._done = 0
        self._drawn = float("-inf")
        self._lock = threading.Lock()

    def __enter__(self) -> Phase:
        self.advance(0)
        return self

    def advance(self, size: int) -> None:
        with self._lock:
            self._done += size
            if self._callback is not None:
                self._callback(self._name, self._done, self._total)
            elif time.monotonic() - self._drawn >= _REDRAW_SECONDS:
                self._draw("")

    def _draw(self, end: str) -> None:
        self._drawn = time.monotonic()
        if self._prints:
            print(f"\rnokv: {self._name}: {self._done:,} of {self._total:,} bytes", end=end, file=sys.stderr, flush=True)

    def __exit__(self, *_: object) -> None:
        self._draw("\n")
