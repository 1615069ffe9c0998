"""The choice of the cluster node that gets a call."""

from __future__ import annotations

import bisect
import itertools
import os
import re
import time
from dataclasses import dataclass
from typing import Callable, NamedTuple

from google.protobuf.message import DecodeError

from nokv._wire import Failure, is_loopback
from nokv.fsmeta.v1 import fsmeta_pb2 as pb

_ROOT = 1 << 24
_GET_ROUTES = "/nokv.fsmeta.v1.Routing/GetRoutes"
# So many calls must lack a current route before one is requested. A client with few calls thus never connects to other nodes.
_CALLS_PER_REQUEST = 32
_TIMEOUT_SECONDS = 1.0
# The lifetime of a route that its leader has confirmed. A node is identified again as often.
_CONFIRMED_SECONDS = 5.0
_RETRY_SECONDS = 0.5
_UNSUPPORTED_SECONDS = 60.0
_MAX_BACKOFF_SECONDS = 300.0
_MAX_RANGES = 65_536
_GENERATION_BYTES = 8 << 20
_ENTRY_BYTES = 250
# The upper 25 bits of a request id that names a directory.
_ID_MARK = 0x1A3D8E1


class Destination(NamedTuple):
    """The directory whose region serves a call. With an empty path, it is the inode `start`."""

    mount: str
    start: int
    path: bytes

    @staticmethod
    def of_listing(mount: str, directory: pb.PathSpec) -> Destination:
        return Destination(mount, directory.start or _ROOT, directory.path.rstrip(b"/"))

    @staticmethod
    def of_entry(mount: str, path: pb.PathSpec) -> Destination:
        return Destination(mount, path.start or _ROOT, path.path.rstrip(b"/").rpartition(b"/")[0].rstrip(b"/"))

    @staticmethod
    def of_change(mount: str, request: pb.ApplyRequest | pb.TransactRequest) -> Destination | None:
        """Returns the directory in which a cluster runs a change, which depends on its first step."""
        if isinstance(request, pb.TransactRequest):
            if not request.steps:
                return None
            if request.steps[0].HasField("require"):
                return Destination.of_entry(mount, request.steps[0].require.condition.path)
            request = request.steps[0].apply
        return Destination.of_entry(mount, request.to_path if request.HasField("to_path") else request.path)


@dataclass
class Leader:
    """A node that has passed `Identify`. It gets calls and credentials until `expires`."""

    address: str
    service: str
    proof: bytes
    expires: float = 0.0

    def method(self, name: str) -> str:
        return f"/{self.service}/{name}"


class _Route(NamedTuple):
    first: int
    last: int
    # None for the client's own server.
    leader: Leader | None
    expires: float


# Sends a call once. The arguments are the server, or None for the client's own; the method; the request; whether the call
# carries the credentials; and the timeout.
Send = Callable[[str | None, str, bytes, bool, float], bytes]


class Router:
    """The routes of one process. It has no lock, which a fork could inherit: a lost update only costs a later request."""

    def __init__(self, send: Send, servers: list[str], has_tls: bool, timeout: float) -> None:
        self._send = send
        self._has_tls = has_tls
        self._is_local = all(map(is_loopback, servers))
        self._timeout = min(_TIMEOUT_SECONDS, timeout / 8)
        self._is_cluster = False
        self._routes: dict[str, list[_Route]] = {}
        self._leaders: dict[str, Leader] = {}
        self._recent: dict[Destination, int] = {}
        self._older: dict[Destination, int] = {}
        self._bytes = 0
        self._calls_without_route = 0
        self._paused_until = 0.0
        # A probe blocks its caller, so one unreachable node delays the first probes of all nodes.
        self._probes_paused_until = 0.0
        self._probe_backoff = 1.0
        # Consecutive numbers from a random start collide less often than random ones.
        self._ids = itertools.count(int.from_bytes(os.urandom(8), "big"))

    def _inode(self, to: Destination) -> int:
        return (self._recent.get(to) or self._older.get(to) or 0) if to.path else to.start

    def learn(self, to: Destination, directory: int) -> None:
        """Caches the directory to which a path has led, or drops the path if that is 0."""
        if not self._is_cluster or not to.path or self._recent.get(to) == directory:
            return
        if not directory:
            self._older.pop(to, None)
        self._recent[to] = directory
        self._bytes += _ENTRY_BYTES + len(to.path)
        if self._bytes > _GENERATION_BYTES:
            self._older, self._recent, self._bytes = self._recent, {}, 0

    def request_id(self, to: Destination) -> bytes | None:
        """Returns a new id that is stored in the region of a change, or None if that region is unknown."""
        directory = self._inode(to) if to.path else 0
        if not directory:
            return None
        return (_ID_MARK << 39 | directory >> 24).to_bytes(8, "big") + (next(self._ids) % (1 << 64)).to_bytes(8, "big")

    def leader(self, to: Destination) -> Leader | None:
        """Returns the node that should get a call, or None for the client's own server. It may first request routes."""
        inode = self._inode(to) if self._is_cluster else _ROOT
        if inode <= 0:
            return None
        now = time.monotonic()
        route = self._find(to.mount, inode)
        if (route is None or now >= route.expires) and now >= self._paused_until:
            self._calls_without_route += 1
            if self._calls_without_route >= _CALLS_PER_REQUEST:
                # Other threads continue with the old routes meanwhile.
                self._calls_without_route, self._paused_until = 0, now + 4 * self._timeout
                pause = self._request(to.mount, inode, None if route is None else route.leader)
                self._paused_until = time.monotonic() + pause
                route = self._find(to.mount, inode)
        return route.leader if route is not None and route.leader is not None and now < route.leader.expires else None

    def _find(self, mount: str, inode: int) -> _Route | None:
        routes = self._routes.get(mount, [])
        index = bisect.bisect_right(routes, inode, key=lambda route: route.first) - 1
        return routes[index] if index >= 0 and inode <= routes[index].last else None

    def _request(self, mount: str, inode: int, former: Leader | None) -> float:
        """Requests a route from its former leader, or else from the client's own server. Returns the pause until the next request."""
        node = former if former is not None and former.expires > 0 and self._identify(former) else None
        try:
            response = self._get_routes(mount, inode, node)
            leader = self._connect(response.leader) if response.HasField("leader") else None
            if leader is not None:
                node = leader
                response = self._get_routes(mount, inode, node)
        except (Failure, DecodeError) as failure:
            if node is not None:
                node.expires = 0.0
            is_unsupported = node is None and isinstance(failure, Failure) and failure.code == "UNIMPLEMENTED"
            return _UNSUPPORTED_SECONDS if is_unsupported else _RETRY_SECONDS
        if not response.HasField("other"):
            return 0.0
        self._add(mount, [_Route(response.other.first, response.other.last, None, time.monotonic() + _RETRY_SECONDS)])
        return _RETRY_SECONDS

    def _get_routes(self, mount: str, inode: int, node: Leader | None) -> pb.GetRoutesResponse:
        """Calls a node, and caches the ranges that it leads."""
        request = pb.GetRoutesRequest(mount=mount, inode=inode).SerializeToString()
        server, method = (None, _GET_ROUTES) if node is None else (node.address, node.method("GetRoutes"))
        response: pb.GetRoutesResponse = pb.GetRoutesResponse.FromString(self._send(server, method, request, True, self._timeout))
        self._is_cluster = True
        expires = time.monotonic() + _CONFIRMED_SECONDS
        self._add(mount, [_Route(own.first, own.last, node, expires) for own in response.own])
        return response

    def _add(self, mount: str, added: list[_Route]) -> None:
        if sum(map(len, list(self._routes.values()))) > _MAX_RANGES:
            self._routes = {}
        routes = list(self._routes.get(mount, []))
        for route in added:
            start = bisect.bisect_left(routes, route.first, key=lambda old: old.first)
            routes[start:bisect.bisect_right(routes, route.last, key=lambda old: old.first)] = [route]
        self._routes[mount] = routes

    def may_follow(self, address: str) -> bool:
        """Returns whether the client can authenticate the host at an address: by TLS, or because everything is on this machine."""
        is_valid = re.fullmatch(r"([\w.-]+|\[[\w:.%]+\]):\d{1,5}", address) is not None
        return is_valid and (self._has_tls or (self._is_local and is_loopback(address)))

    def _connect(self, hint: pb.LeaderHint) -> Leader | None:
        leader = self._leaders.get(hint.service)
        if leader is None or (leader.address, leader.proof) != (hint.address, hint.proof):
            leader = Leader(hint.address, hint.service, hint.proof)
        if not self.may_follow(hint.address) or (leader.expires == 0 and time.monotonic() < self._probes_paused_until):
            return None
        if not self._identify(leader):
            return None
        self._leaders[hint.service] = leader
        return leader

    def _identify(self, leader: Leader) -> bool:
        """Checks, without credentials, that the node at a hinted address is the member that the hint describes."""
        try:
            proof = pb.IdentifyResponse.FromString(self._send(leader.address, leader.method("Identify"), b"", False, self._timeout)).proof
        except (Failure, DecodeError):
            proof = b""
        now = time.monotonic()
        if proof and proof == leader.proof:
            if leader.expires == 0:
                self._probe_backoff = max(1.0, self._probe_backoff / 2)
            # It outlasts the routes that the node is about to confirm, so that calls continue until these are renewed.
            leader.expires = now + 2 * _CONFIRMED_SECONDS
            return True
        leader.expires = 0.0
        self._probe_backoff = min(2 * self._probe_backoff, _MAX_BACKOFF_SECONDS)
        self._probes_paused_until = now + self._probe_backoff
        return False
