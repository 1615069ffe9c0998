"""The check that a URL names the database of the file system that receives it."""

from __future__ import annotations

import contextlib

from nokv._connection import Connection, Repeat, _parse_servers, as_error
from nokv._wire import Failure, Tls, is_loopback, open_wire

_METHOD = "/nokv.fsmeta.v1.Discovery/GetFingerprint"
# Longer than gRPC's 20 s for connecting, so that only a reachable server times out.
_PROBE_SECONDS = 30.0


def _addresses(servers: list[str]) -> set[str]:
    return {server.rpartition(":")[2] if is_loopback(server) else server.lower() for server in servers}


def _fingerprint(servers: list[str], tls: Tls | None) -> bytes | None:
    """Returns the fingerprint of the servers' database, or None if they are unreachable. The requests carry no login."""
    error = None
    with contextlib.closing(open_wire(tls)) as wire:
        for server in servers:
            try:
                return wire.call(server, _METHOD, b"", (), _PROBE_SECONDS)
            except Failure as failure:
                if failure.code in ("DEADLINE_EXCEEDED", "ABORTED"):
                    error = as_error(failure, server)
    if error is not None:
        raise error
    return None


class UrlServers:
    """The servers that URLs have named. Another address can be an alias or another node, so only a fingerprint proves a match."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._accepted: set[str] = set()

    def check(self, named: str) -> None:
        """Raises ValueError if the servers have another database, or if that is unknown."""
        if named in self._accepted:
            return
        own, others, tls = self._connection.servers, _parse_servers(named), self._connection._tls
        if _addresses(own).isdisjoint(_addresses(others)):
            expected = self._connection.call(_METHOD, b"", Repeat.ALWAYS)
            actual = expected and (_fingerprint(others, tls) or _fingerprint(others, None if tls else Tls(None)))
            if not actual:
                raise ValueError(f"cannot use a URL of {named} with the file system of {','.join(own)}: cannot identify that server's "
                                 "database; create a file system for the URL with fsspec.core.url_to_fs, or pass only the path")
            if actual != expected:
                raise ValueError(f"cannot use a URL of {named} with the file system of {','.join(own)}, which has another database; "
                                 "create one for the URL with fsspec.core.url_to_fs, or pass only the path")
        self._accepted.add(named)
