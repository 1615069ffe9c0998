"""Directory leases, for a program that keeps its own copies of directories."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Iterable, Literal

from nokv._calls import Calls, millis
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Entry, encode

_ACTIONS = {"extend": pb.RenewDirectoryLeasesRequest.ACTION_EXTEND, "poll": pb.RenewDirectoryLeasesRequest.ACTION_POLL,
            "end": pb.RenewDirectoryLeasesRequest.ACTION_END}


@dataclass(frozen=True)
class LeasedPage:
    """A directory at one version. `retry` is 0 if the lease is granted, and otherwise the seconds before which another request is pointless.

    The lease covers the names of `entries`, and the attributes of `directory` and of the inodes in `covered`. `without_xattrs` has the
    inodes whose extended attributes are omitted. `complete` says whether the directory ends with `entries`.
    """

    retry: float
    directory: Entry
    named: Entry | None
    entries: tuple[Entry, ...]
    covered: frozenset[int]
    without_xattrs: frozenset[int]
    complete: bool


@dataclass(frozen=True)
class LeaseStatus:
    """The leases of a holder are valid for `valid` seconds after the request was sent, except the `recalled` pairs of directory and lease.

    `holder` is 0 if the holder has ended, so that it must drop all its copies.
    """

    holder: int
    valid: float
    recalled: tuple[tuple[int, int], ...]


def _entry(message: pb.LeasedEntry) -> Entry:
    return Entry.parse(message.entry, 0, xattrs=message.xattrs)


class LeaseCalls(Calls):
    """A group of the methods of `Client`. The changes of this client recall its leases like those of any other."""

    def lease_directory(self, holder: int, directory: int, lease: int, *, name: str = "", after: str = "",
                        limit: int = 1024) -> LeasedPage:
        """Reads the directory with this inode, and leases it. A later lease on the same directory needs a greater number `lease`."""
        request = pb.LeaseDirectoryRequest(mount=self.mount, holder=holder, lease=pb.DirectoryLeaseId(directory=directory, id=lease),
                                           name=encode(name), after=encode(after), limit=limit)
        page = self._call("LeaseDirectory", request, pb.LeaseDirectoryResponse)
        named = [page.named] if page.HasField("named") else []
        items = [page.directory, *named, *page.entries]
        return LeasedPage(page.retry_ms / 1000, _entry(page.directory), _entry(page.named) if named else None,
                          tuple(map(_entry, page.entries)), frozenset(item.entry.inode.inode for item in items if item.covered),
                          frozenset(item.entry.inode.inode for item in items if not item.has_xattrs), page.complete)

    def renew_directory_leases(self, holder: int = 0, *, released: Iterable[tuple[int, int]] = (), wait: float = 0,
                               action: Literal["extend", "poll", "end"] = "extend") -> LeaseStatus:
        """Registers a holder for 0, or extends its leases. It waits up to `wait` seconds, at most one, for a recall."""
        request = pb.RenewDirectoryLeasesRequest(
            mount=self.mount, holder=holder, action=_ACTIONS[action], wait_ms=millis(wait),
            released=[pb.DirectoryLeaseId(directory=directory, id=lease) for directory, lease in released])
        status = self._call("RenewDirectoryLeases", request, pb.RenewDirectoryLeasesResponse)
        return LeaseStatus(status.holder, status.valid_ns / 1e9, tuple((lease.directory, lease.id) for lease in status.recalled))
