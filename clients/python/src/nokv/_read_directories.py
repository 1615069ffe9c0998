"""The detection of a privilege that a reader has lost. The server reports a hidden file as missing, and Zarr fills a missing chunk with zeros."""

from __future__ import annotations

from nokv.client import Client
from nokv.errors import PermissionDenied

_MAX_DIRECTORIES = 10_000


def _ancestors(path: str) -> list[str]:
    """Returns the directories above an absolute path, from the root down."""
    return [path[:end] or "/" for end, character in enumerate(path) if character == "/"]


class ReadDirectories:
    """The directories in which a file system has read files. Thread-safe."""

    def __init__(self) -> None:
        self._known: set[str] = set()

    def add(self, name: str) -> None:
        """Records that the file with this name in the file system was read."""
        parent = name.rpartition("/")[0]
        if parent not in self._known and self._known.isdisjoint(_ancestors(name)):
            if len(self._known) >= _MAX_DIRECTORIES:
                self._known = set()
            self._known.add(parent)

    def check_missing(self, name: str, client: Client, path: str, version: int) -> None:
        """Raises PermissionDenied if `name` is below a recorded directory, and the user sees no directory above its `path` in the mount."""
        if not self._known.isdisjoint(_ancestors(name)) and not any(client.exists(one, version=version) for one in reversed(_ancestors(path))):
            raise PermissionDenied("NOT_PERMITTED", f"cannot read {name}: the grant on its directory was revoked, "
                                   "or the granted directory was moved or removed") from None
