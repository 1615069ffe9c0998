"""The choice between direct access to a blob store and access through the server. It follows the Java class BlobRoute."""

from __future__ import annotations

import os
import threading
import time
import weakref
from concurrent.futures import FIRST_COMPLETED, Future, wait
from typing import Any, Callable, Mapping

from nokv._batches import server_call
from nokv._transfers import Match, ServedBlobs
from nokv.admin import Mount
from nokv.client import Client
from nokv.errors import NokvError

# A proof expires, because a copy of the server can take over its address.
_PROOF_SECONDS = 60.0
_PROJECT_SUFFIX = "-blobs/"
# The routes of each connection, by mount, directory and options.
_routes: weakref.WeakKeyDictionary[Any, dict[tuple[str, str, str], BlobRoute]] = weakref.WeakKeyDictionary()


def _prefers_server() -> bool:
    access = os.environ.get("NOKV_BLOB_ACCESS") or "auto"
    if access not in ("auto", "server"):
        raise NokvError("INVALID_ARGUMENT", f"NOKV_BLOB_ACCESS must be auto or server, not {access!r}")
    return access == "server"


def _in_background(call: Callable[[], Any], result: Future[Any]) -> None:
    def run() -> None:
        try:
            result.set_result(call())
        except BaseException as error:
            result.set_exception(error)

    threading.Thread(target=run, name="nokv-blob-probe", daemon=True).start()


class BlobRoute:
    """The way to one blob store, which all files of a client share. `directory` is empty for a bucket.

    A bucket may never respond, so transfers use the server until a probe in the background has succeeded. The route has no lock, which a
    fork could inherit, and no reference to the client, which it would keep open.
    """

    def __init__(self, mount: Mount, directory: str) -> None:
        self._mount = mount
        self._directory = directory
        self._proof: tuple[float, Match] | None = None
        self._is_accessible: bool | None = None
        self._of_project: bool | None = None
        # The last probes of a bucket with their expiry, by their kind and their process. A forked child lacks the threads of its parent.
        self._probes: dict[tuple[str, int], tuple[float, Future[Any]]] = {}

    @staticmethod
    def of(client: Client, mount: Mount, directory: str, options: Mapping[str, Any]) -> BlobRoute:
        """Returns the client's route for these options of the store."""
        routes = _routes.setdefault(client._connection, {})
        key = (mount.name, directory, repr(options))
        route = routes.get(key) or routes.setdefault(key, BlobRoute(mount, directory))
        if route._mount != mount:
            route = routes[key] = BlobRoute(mount, directory)
        return route

    def _is_of_project(self, client: Client) -> bool:
        """Returns whether the store has the path that it gets beside a data directory. Each copy of the project has such a store."""
        if self._of_project is None:
            self._of_project = _PROJECT_SUFFIX in self._directory and self._directory.endswith(
                _PROJECT_SUFFIX + client.blob_ownership().owner)
        return self._of_project

    def _valid_match(self, client: Client) -> Match | None:
        proof = self._proof
        if proof is None or time.monotonic() > proof[0] or (proof[1] is Match.NOT_AT_SERVER and self._is_of_project(client)):
            return None
        return proof[1]

    def _match(self, client: Client) -> Match:
        match = self._valid_match(client)
        if match is None:
            with server_call():  # Most threads of a batch find the proof of an earlier one.
                match = self._valid_match(client) or ServedBlobs(client).probe(self._directory)
                self._proof = (time.monotonic() + _PROOF_SECONDS, match)
        return match

    def _probe(self, kind: str, start: Callable[[Future[Any]], None]) -> Future[Any]:
        """Returns the running or recent probe of a kind, or starts one."""
        key = (kind, os.getpid())
        last = self._probes.get(key)
        if last is not None:
            if not last[1].done() or (time.monotonic() < last[0] and last[1].exception() is None):
                return last[1]
            self._probes.pop(key, None)
        own: Future[Any] = Future()
        probe = self._probes.setdefault(key, (time.monotonic() + _PROOF_SECONDS, own))[1]
        if probe is own:
            start(own)
        return probe

    def uses_server(self, client: Client, probe: Callable[[Future[bool]], None]) -> bool:
        """Returns whether the bytes pass through the server.

        `probe` sets a future to whether this process may use the store. It must not wait for a bucket.
        """
        if _prefers_server():
            return True
        if not self._mount.serve_blobs:
            return False
        if not self._directory:
            return self._uses_server_for_bucket(client, probe)
        match = self._match(client)
        if match is not Match.SAME:
            # If neither has the directory, the server's error has the remedy.
            return match is Match.ONLY_SERVER or (match is Match.NOT_AT_SERVER and not os.path.isdir(self._directory))
        if self._is_accessible is None:
            self._is_accessible = self._probe("store", probe).result()
        return not self._is_accessible

    def _uses_server_for_bucket(self, client: Client, probe: Callable[[Future[bool]], None]) -> bool:
        if self._is_accessible:
            return False
        served = self._probe("server", lambda result: _in_background(lambda: ServedBlobs(client).probe(""), result))
        if self._is_accessible is None:
            direct = self._probe("store", probe)
            # Either the server or this process may be unable to reach the bucket, so the first way that works decides.
            wait((direct, served), return_when=FIRST_COMPLETED)
            if direct.done() and direct.result():
                self._is_accessible = True
                return False
        return served.result() is Match.ONLY_SERVER

    def switches_after(self, client: Client, error: BaseException) -> bool:
        """Returns whether a direct request has failed for lack of rights, so that this and all later ones use the server."""
        if isinstance(error, NokvError):
            error = error.__cause__ or error
        if not isinstance(error, PermissionError) or isinstance(error, NokvError):
            return False
        self._is_accessible = False
        return self.uses_server(client, lambda result: result.set_result(False))

    def require_proof(self, client: Client) -> None:
        """Raises IO_ERROR if the store is a directory that may be a copy of the server's."""
        if not self._directory or not (self._mount.serve_blobs or self._is_of_project(client)):
            return
        match = self._match(client)
        if match is Match.ONLY_SERVER:
            remedy = "" if self._mount.serve_blobs else (
                f", or have an administrator run nokv mount set-storage {self._mount.name} --serve-blobs=true")
            raise NokvError("IO_ERROR", f"the blob store {self._directory} is the server's directory, which this user or machine does "
                                        f"not see; run the program on the server's machine, as its user{remedy}")
        if match is Match.NOT_AT_SERVER and self._is_of_project(client) and os.path.isdir(self._directory):
            raise NokvError("IO_ERROR", f"the directory {self._directory} may be a copy of the blob store, because the server does not "
                                        "have it; connect to the node that has it, or move the blobs to a bucket")
