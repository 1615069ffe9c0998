"""The choice between direct access to a blob store and access through the server. It follows the Java class BlobRoute."""

from __future__ import annotations

import os
import time
from typing import Any, Callable

from nokv._batches import server_call
from nokv._transfers import Match, ServedBlobs
from nokv.admin import Mount
from nokv.client import Client
from nokv.errors import NokvError

# A proof expires, because a copy of the server can take over its address.
_PROOF_SECONDS = 60.0
_PROJECT_SUFFIX = "-blobs/"


def _prefers_server() -> bool:
    access = os.environ.get("NOKV_BLOB_ACCESS") or "auto"
    if access not in ("auto", "server"):
        raise NokvError("INVALID_ARGUMENT", f"NOKV_BLOB_ACCESS must be auto or server, not {access!r}")
    return access == "server"


class BlobRoute:
    """The way to one blob store. `directory` is empty for a bucket. It has no lock, which a fork could inherit."""

    def __init__(self, client: Client, mount: Mount, directory: str) -> None:
        self._client = client
        self._mount = mount
        self._directory = directory
        self._proof: tuple[float, Match] | None = None
        self._is_accessible: bool | None = None
        self._of_project: bool | None = None

    def __reduce__(self) -> tuple[Any, ...]:
        return BlobRoute, (self._client, self._mount, self._directory)  # Another machine needs its own proof.

    def _is_of_project(self) -> bool:
        """Returns whether the store has the path that it gets beside a data directory. Each copy of the project has such a store."""
        if self._of_project is None:
            self._of_project = _PROJECT_SUFFIX in self._directory and self._directory.endswith(
                _PROJECT_SUFFIX + self._client.blob_ownership().owner)
        return self._of_project

    def _valid_match(self) -> Match | None:
        proof = self._proof
        if proof is None or time.monotonic() > proof[0] or (proof[1] is Match.NOT_AT_SERVER and self._is_of_project()):
            return None
        return proof[1]

    def _match(self) -> Match:
        match = self._valid_match()
        if match is None:
            with server_call():  # Most threads of a batch find the proof of an earlier one.
                match = self._valid_match() or ServedBlobs(self._client).probe(self._directory)
                self._proof = (time.monotonic() + _PROOF_SECONDS, match)
        return match

    def uses_server(self, is_accessible: Callable[[], bool]) -> bool:
        """Returns whether the bytes pass through the server. `is_accessible` checks whether this process may use the store."""
        if _prefers_server():
            return True
        if not self._mount.serve_blobs:
            return False
        if self._directory and (match := self._match()) is not Match.SAME:
            # If neither has the directory, the server's error has the remedy.
            return match is Match.ONLY_SERVER or (match is Match.NOT_AT_SERVER and not os.path.isdir(self._directory))
        if self._is_accessible is None:
            self._is_accessible = is_accessible()
        return not self._is_accessible and self._match() in (Match.SAME, Match.ONLY_SERVER)

    def switches_after(self, error: BaseException) -> bool:
        """Returns whether a direct request has failed for lack of rights, so that this and all later ones use the server."""
        if isinstance(error, NokvError):
            error = error.__cause__ or error
        if not isinstance(error, PermissionError) or isinstance(error, NokvError):
            return False
        self._is_accessible = False
        return self.uses_server(lambda: False)

    def require_proof(self) -> None:
        """Raises IO_ERROR if the store is a directory that may be a copy of the server's."""
        if not self._directory or not (self._mount.serve_blobs or self._is_of_project()):
            return
        match = self._match()
        if match is Match.ONLY_SERVER:
            remedy = "" if self._mount.serve_blobs else (
                f", or have an administrator run nokv mount set-storage {self._mount.name} --serve-blobs=true")
            raise NokvError("IO_ERROR", f"the blob store {self._directory} is the server's directory, which this user or machine does "
                                        f"not see; run the program on the server's machine, as its user{remedy}")
        if match is Match.NOT_AT_SERVER and self._is_of_project() and os.path.isdir(self._directory):
            raise NokvError("IO_ERROR", f"the directory {self._directory} may be a copy of the blob store, because the server does not "
                                        "have it; connect to the node that has it, or move the blobs to a bucket")
