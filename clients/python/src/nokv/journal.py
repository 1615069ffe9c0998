"""The journal of a mount and its consumers, and the sources that directories follow."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace
from typing import Iterable, Iterator, Literal, Mapping, Sequence

from nokv._calls import PAGE, Calls, batches, millis
from nokv._connection import Repeat, backoff
from nokv.errors import ConditionFailed, NokvError, NotFound
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from nokv.model import Content, Entry, PathLike, decode, encode
from nokv.steps import Condition, Step

_FROM_OLDEST = 1
_VERSION_LOGICAL_BITS = 18


@dataclass(frozen=True)
class Journal:
    """The limits and the size of a journal. It has every change above the version `complete_after`."""

    retention: float
    max_bytes: int
    changes: int
    bytes: int
    complete_after: int

    @staticmethod
    def parse(message: pb.JournalInfo) -> Journal:
        return Journal(message.retention_ms / 1000, message.max_bytes, message.changes, message.bytes, message.complete_after)


@dataclass(frozen=True)
class Change:
    """A row of the table `changes`. `operation` is "CREATE", "UPDATE", "RENAME", "DELETE", or one such as "GRANT".

    The paths are those at the time of the change. `before` and `after` have a content only for a location. `xattrs_omitted` says that
    their extended attributes were too large to record. Whatever does not exist or is hidden is None.

    `attempts` and `requeued` are set only by `claim`.
    """

    id: int
    version: int
    operation: str
    cause: str
    user: str
    inode: int
    path: str | None
    old_path: str | None
    before: Entry | None
    after: Entry | None
    xattrs_omitted: bool
    details: Mapping[str, str] = field(hash=False)
    principal: str = ""
    size_delta: int | None = None
    tree_bytes: int | None = None
    attempts: int = field(default=0, compare=False)
    requeued: bool = field(default=False, compare=False)

    @property
    def time_ms(self) -> int:
        return self.version >> _VERSION_LOGICAL_BITS

    @staticmethod
    def parse(message: pb.ChangeInfo) -> Change:
        def entry(state: pb.ChangedInode, version: int) -> Entry:
            content = Content.of_location(state.location, state.inode.size, state.checksum, version_id=state.version_id,
                                          etag=state.etag) if state.location else None
            return replace(Entry.parse(pb.EntryInfo(inode=state.inode), version, xattrs=state.xattrs), content=content)

        return Change(message.id, message.version, message.operation, message.cause, message.user, message.inode,
                      decode(message.path) or None, decode(message.old_path) or None,
                      entry(message.before, message.version - 1) if message.HasField("before") else None,
                      entry(message.after, message.version) if message.HasField("after") else None,
                      message.before.xattrs_omitted or message.after.xattrs_omitted, dict(message.details), message.principal,
                      message.size_delta if message.HasField("size_delta") else None,
                      message.tree_bytes if message.HasField("tree_bytes") else None, message.attempts, message.requeued)


@dataclass(frozen=True)
class Consumer:
    """A named reader of a journal. `position` is the id of its oldest unfinished change, or 0, and `lag` is that change's age."""

    name: str
    directory: int
    after_version: int
    audit: bool
    position: int
    lag: float
    expired: bool
    follow_path: str = ""
    max_attempts: int = 0
    retry_delay: float = 0.0
    quiet: float = 0.0
    directory_gone: bool = False
    set_aside: int = 0
    attempts: int = 0
    last_error: str = ""

    @staticmethod
    def parse(message: pb.ConsumerInfo) -> Consumer:
        return Consumer(message.name, message.directory, message.after_version, message.audit, message.position,
                        message.lag_ms / 1000, message.expired, message.follow_path, message.settings.max_attempts,
                        message.settings.retry_delay_ms / 1000, message.settings.quiet_ms / 1000, message.directory_gone,
                        message.set_aside, message.attempts, message.last_error)


@dataclass(frozen=True)
class Import:
    """A scanned source, and the result of its last finished scan. `scanned_ms` is 0 before the first, and an unknown value is None."""

    directory: int
    address: str
    kind: str
    started_ms: int
    scanned_ms: int
    entries: int | None
    stale_entries: int | None
    unread_directories: int
    unread_paths: tuple[str, ...]
    capacity_bytes: int | None
    free_bytes: int | None
    maintains_atime: bool | None

    @staticmethod
    def parse(message: pb.ImportInfo) -> Import:
        def known(value: int) -> int | None:
            return None if value < 0 else value

        scan = message.coverage
        return Import(message.directory, message.address, pb.ImportInfo.Kind.Name(message.kind)[len("KIND_"):], message.started_at_ms,
                      scan.started_at_ms, known(scan.entries), known(scan.stale_entries), scan.unread_directories,
                      tuple(scan.unread_paths), known(scan.capacity_bytes), known(scan.free_bytes),
                      scan.maintains_atime if scan.HasField("maintains_atime") else None)


@dataclass(frozen=True)
class KeptAttributes:
    """The custom attributes of an entry that a scan has removed. Its path is escaped."""

    path: str
    inode: int
    kept_ms: int
    xattrs: Mapping[str, bytes]


@dataclass(frozen=True)
class SourceProblem:
    """A failure that a follower has not overcome. Its path is escaped, and relative to the followed directory."""

    path: str
    message: str
    since_ms: int
    fails_waits: bool


@dataclass(frozen=True)
class Source:
    """The bucket or tree that `nokv import --follow` keeps a directory equal to. A time of 0 means never."""

    directory: int
    address: str
    events: str
    follower: str
    active: bool
    caught_up_ms: int
    compared_ms: int
    problem: str
    problems: tuple[SourceProblem, ...] = ()
    last_event_ms: int = 0
    rejected_events: int | None = None
    repaired_entries: int | None = None
    maintains_atime: bool | None = None

    @staticmethod
    def parse(message: pb.SourceInfo) -> Source:
        health = message.health

        def known(count: int) -> int | None:
            return count if message.HasField("health") and count >= 0 else None

        return Source(message.directory, message.address, message.events, message.follower, message.active,
                      message.caught_up_at_ms, message.compared_at_ms, message.problem,
                      tuple(SourceProblem(one.path, one.message, one.since_ms, one.fails_waits) for one in health.problems),
                      health.last_event_at_ms, known(health.rejected_events), known(health.repaired_entries),
                      health.maintains_atime if health.HasField("maintains_atime") else None)


class JournalCalls(Calls):
    """A group of the methods of `Client`."""

    def set_journal(self, *, retention: float = 0.0, max_bytes: int = 0) -> Journal:
        """Starts the mount's journal, or replaces its limits. The defaults are 7 days and 1 GiB."""
        request = pb.SetJournalRequest(mount=self.mount, retention_ms=millis(retention), max_bytes=max_bytes)
        return Journal.parse(self._call("SetJournal", request, pb.JournalResponse, Repeat.NEVER).journal)

    def journal(self) -> Journal | None:
        response = self._call("GetJournal", pb.JournalRequest(mount=self.mount), pb.JournalResponse)
        return Journal.parse(response.journal) if response.HasField("journal") else None

    def drop_journal(self) -> None:
        """Deletes the journal with its consumers."""
        self._call("DropJournal", pb.JournalRequest(mount=self.mount), pb.JournalResponse, Repeat.NEVER)

    def changes(self, *, after: int = 0, until: int = 0, prefix: str = "", user: str | None = None) -> Iterator[Change]:
        """Yields the changes above the version `after`, up to `until`. It fails with WATCH_EXPIRED instead of skipping one.

        Without `after`, it starts at the oldest retained change.
        """
        request = pb.ReadChangesRequest(mount=self.mount, after_version=after, last_version=until, path_prefix=encode(prefix),
                                        user=user, requires_complete=after > 0, limit=PAGE)
        while page := self._call("ReadChanges", request, pb.ChangesResponse).changes:
            yield from map(Change.parse, page)
            request.after_id, request.requires_complete = page[-1].id, True

    def create_consumer(self, name: str, path: PathLike = "/", *, after: int | Literal["oldest"] = 0,
                        audit: bool = False, follow_path: str = "", max_attempts: int = 0, retry_delay: float = 0.0,
                        quiet: float = 0.0) -> Consumer:
        """Creates a consumer of the changes below a directory and above a version; 0 is now. `audit` adds users, grants and the like.

        With `follow_path`, which is relative to `path`, it follows whichever directory is there. It sets a change aside after
        `max_attempts` failures, waits `retry_delay` seconds after the first one, and offers a change only when its file has been
        unchanged for `quiet` seconds.
        """
        settings = pb.ConsumerSettings(max_attempts=max_attempts, retry_delay_ms=millis(retry_delay), quiet_ms=millis(quiet))
        request = pb.CreateConsumerRequest(mount=self.mount, name=name, directory=self._inode(path), audit=audit,
                                           after_version=_FROM_OLDEST if after == "oldest" else int(after),
                                           follow_path=follow_path, settings=settings)
        return Consumer.parse(self._call("CreateConsumer", request, pb.ConsumerInfo, Repeat.NEVER))

    def consumers(self) -> list[Consumer]:
        return list(map(Consumer.parse, self._call("ListConsumers", pb.JournalRequest(mount=self.mount), pb.ConsumersResponse).consumers))

    def drop_consumer(self, name: str) -> None:
        self._call("DropConsumer", pb.DropConsumerRequest(mount=self.mount, name=name), pb.ConsumersResponse, Repeat.NEVER)

    def claim(self, consumer: str, limit: int = 100, *, lease: float = 30.0, timeout: float | None = 0.0) -> list[Change]:
        """Returns unfinished changes, which other workers skip for `lease` seconds. It waits `timeout` seconds for one; None is forever.

        It fails with WATCH_EXPIRED if the consumer has fallen behind the journal's retention.
        """
        deadline = float("inf") if timeout is None else time.monotonic() + timeout
        while True:
            request = pb.ClaimChangesRequest(mount=self.mount, consumer=consumer, limit=limit, lease_ms=millis(lease),
                                             wait_ms=millis(self._wait(deadline)))
            changes = self._call("ClaimChanges", request, pb.ChangesResponse).changes
            if changes or time.monotonic() >= deadline:
                return list(map(Change.parse, changes))

    def finish(self, consumer: str, changes: Iterable[Change], results: Iterable[Step] = (), *, when: Sequence[Condition] = (),
               request_id: bytes | None = None) -> bool:
        """Marks changes as finished and applies their results, in one transaction as in `transact`.

        Returns False, and applies nothing, if one of the changes is finished already. That happens if its lease had ended.
        """
        request = pb.FinishChangesRequest(mount=self.mount, consumer=consumer, ids=[change.id for change in changes])
        own = list(results)
        first = [pb.TransactStep(finish_changes=request), *self._required(when)]
        try:
            self._transact(first, own, request_id)
            return True
        except ConditionFailed as error:
            if error.step == -len(first) or (error.step is None and len(first) + len(own) == 1):
                return False
            raise

    def release(self, consumer: str, changes: Iterable[Change]) -> None:
        """Ends the leases of unfinished changes, so that other workers can claim them at once."""
        for batch in batches(change.id for change in changes):
            self._call("ReleaseChanges", pb.ReleaseChangesRequest(mount=self.mount, consumer=consumer, ids=batch), pb.ChangesResponse)

    def fail(self, consumer: str, changes: Iterable[Change], error: str, *, set_aside: bool = False) -> None:
        """Ends the leases of changes that could not be processed, and records why.

        A single change has one more failed attempt, and several are claimed singly from now on. `set_aside` gives up on them at once.
        """
        request = pb.ReleaseChangesRequest(mount=self.mount, consumer=consumer, ids=[change.id for change in changes],
                                           error=error or "the worker gave no reason",
                                           effect="EFFECT_SET_ASIDE" if set_aside else "EFFECT_COUNT")
        self._call("ReleaseChanges", request, pb.ChangesResponse)

    def _sources(self) -> Sequence[pb.SourceInfo]:
        return list(self._call("ListSources", pb.ListSourcesRequest(mount=self.mount), pb.ListSourcesResponse).sources)

    def sources(self) -> list[Source]:
        return list(map(Source.parse, self._sources()))

    def find_source_inode(self, path: PathLike, inode: int) -> list[str]:
        """Returns a few paths, relative to a followed directory, of the file that has this inode number in the source."""
        request = pb.FindIdentitiesRequest(mount=self.mount, directory=self._inode(path),
                                           identities=[pb.FindIdentitiesRequest.Identity(inode=inode)])
        found = self._call("FindIdentities", request, pb.FindIdentitiesResponse)
        return [decode(match.path) for match in found.results[0].matches if not match.trashed]

    def imports(self) -> list[Import]:
        """Returns the sources that imports, loads and followers have scanned into the mount."""
        found = self._call("ListImports", pb.ListSourcesRequest(mount=self.mount), pb.ListImportsResponse)
        return list(map(Import.parse, found.imports))

    def kept_attributes(self) -> Iterator[KeptAttributes]:
        """Yields the custom attributes of the entries that scans have removed."""
        request = pb.ListKeptAttributesRequest(mount=self.mount, selection="SELECTION_LOST")
        while True:
            page = self._call("ListKeptAttributes", request, pb.ListKeptAttributesResponse)
            for row in page.rows:
                yield KeptAttributes(row.path, row.entry.inode, row.kept_at_ms, {
                    decode(one.name): one.value for one in row.attributes if not one.name.startswith(b"system.posix_acl_")})
            if not page.next:
                return
            request.after = page.next

    def settle_grants(self, path: PathLike) -> list[str]:
        """Does what each scan of a directory does last: resumes the grants whose directories are back, and moves those that are bound to paths.

        Returns the escaped paths of the directories whose grants are in force again.
        """
        request = pb.RecordScanRequest(mount=self.mount, directory=self._inode(path), settle_grants=pb.RecordScanRequest.SettleGrants())
        return list(self._call("RecordScan", request, pb.RecordScanResponse).resumed)

    def drop_source(self, path: PathLike) -> None:
        """Stops the follower of a directory. The entries stay."""
        request = pb.ChangeSourceRequest(mount=self.mount, directory=self._inode(path), drop=pb.ChangeSourceRequest.Drop())
        self._call("ChangeSource", request, pb.SourceInfo, Repeat.NEVER)

    def wait_for_source(self, path: PathLike, *, complete: bool = False, timeout: float = 60.0) -> Source:
        """Waits until a directory has the changes that its source has reported, or with `complete` all of them.

        It fails with CONDITION_FAILED if the follower has set a change aside or cannot reach the source, and otherwise with TIMEOUT.
        """
        deadline = time.monotonic() + timeout
        request = pb.ChangeSourceRequest(mount=self.mount, directory=self._inode(path),
                                         request=pb.ChangeSourceRequest.Request(complete=complete))
        source: pb.SourceInfo | None = self._call("ChangeSource", request, pb.SourceInfo)
        wanted, followed, attempt = source.last_request if source else 0, source.directory if source else 0, 0
        while source is not None:
            if source.served >= wanted:
                return Source.parse(source)
            is_answered = (source.health.compared_request if complete else source.health.applied_request) >= wanted
            is_answered |= any(one.request == wanted and one.answered for one in source.scans.subtrees)
            causes = [one.message for one in source.health.problems if one.fails_waits]
            if is_answered and not causes:
                return Source.parse(source)
            if is_answered or source.health.failed_request >= wanted:
                raise NokvError("CONDITION_FAILED", f"{path!r} lacks changes of its source: "
                                                    f"{causes[0] if causes else 'the follower could not reach the source'}")
            if time.monotonic() >= deadline:
                raise NokvError("TIMEOUT", f"{path!r} has not caught up with its source within {timeout} s: "
                                           f"{source.problem or ('its follower is busy' if source.active else 'it has no follower')}")
            attempt += 1
            time.sleep(backoff(min(attempt, 5)))
            source = next((found for found in self._sources() if found.directory == followed), None)
        raise NotFound("NOT_FOUND", f"{path!r} no longer follows a source")
