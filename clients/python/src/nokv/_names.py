"""The versions that pointers name, including the merges that are not published. The nokv command has the same format and the same labels."""

from __future__ import annotations

import hashlib
import warnings
from typing import Mapping, NamedTuple
from urllib.parse import quote_plus, unquote_plus

from nokv import _folders
from nokv.blobs import ContentReader
from nokv.client import Client
from nokv.errors import ConditionFailed, NokvError
from nokv.model import Snapshot
from nokv.patches import VersionMerge


class Name(NamedTuple):
    """The reference to a version. A merge has the version 0."""

    label: str
    version: int
    digest: str

    @staticmethod
    def of(fields: Mapping[str, str]) -> Name:
        return Name(fields["label"], int(fields["version"]), fields.get("digest", ""))

    @staticmethod
    def parse(text: str) -> Name:
        label, version, digest = text.split("@")
        return Name(unquote_plus(label), int(version), digest)

    def __str__(self) -> str:
        return f"{quote_plus(self.label, safe='*').replace('~', '%7E')}@{self.version}@{self.digest}"


class Step(NamedTuple):
    """The inputs of a merge. `winner` is "none", "ours" or "theirs"."""

    base: Name
    ours: Name
    theirs: Name
    winner: str

    def __str__(self) -> str:
        return " ".join(map(str, self))

    def result(self, dataset: str, digest: str) -> Name:
        return Name("merge-" + hashlib.sha256(f"{dataset} {self}".encode()).hexdigest()[:16], 0, digest)


def parse_steps(text: str) -> dict[Name, Step]:
    """Returns the steps of a pointer by their results. Each may use only the results of earlier ones."""
    steps: dict[Name, Step] = {}
    seen: set[Name] = set()
    for one in text.split("; ") if text else []:
        *names, winner = one.split(" ")
        result, *inputs = map(Name.parse, names)
        seen.update(inputs)
        if len(inputs) != 3 or winner not in ("none", "ours", "theirs") or result.version or result in seen:
            raise ValueError(f"the merge {one!r} is invalid")
        seen.add(result)
        steps[result] = Step(inputs[0], inputs[1], inputs[2], winner)
    return steps


def format_steps(steps: Mapping[Name, Step]) -> str:
    return "; ".join(f"{result} {step}" for result, step in steps.items())


def labels(client: Client, dataset: str) -> list[Snapshot]:
    directory = client._inode_if_present(dataset)
    return [one for one in client.snapshots() if one.fixed and (one.root == directory or one.path == dataset)]


class Finder:
    """The search for the versions of one dataset. `top` is the directory that has the labels."""

    def __init__(self, client: Client, reader: ContentReader, dataset: str, top: str) -> None:
        self._client = client
        self._reader = reader
        self._dataset = dataset
        self._top = top
        self._found: dict[Name, Snapshot | None] = {}

    def find(self, name: Name, steps: Mapping[Name, Step]) -> Snapshot | None:
        """Returns the snapshot of a name, or the result of its merge. If that is gone, it warns and returns a label with the same files."""
        if name not in self._found:
            self._found[name] = self._search(name, steps)
        return self._found[name]

    def _search(self, name: Name, steps: Mapping[Name, Step]) -> Snapshot | None:
        try:
            named = self._client.resolve_version(name.label, self._dataset).snapshot
        except NokvError as error:
            if error.reason != "SNAPSHOT_NOT_FOUND":
                raise
            named = None
        if named is not None and named.fixed and (named.version == name.version or (not name.version and name.digest in ("", self.digest(named)))):
            return named
        step = steps.get(name)
        if step is not None and all(inputs := [self.find(one, steps) for one in (step.base, step.ours, step.theirs)]):
            merged = self.merge([one for one in inputs if one], step.winner)
            if merged.version is None or name.digest not in ("", merged.digest):
                raise ConditionFailed("CONDITION_FAILED", f"merging {step.theirs.label} into {step.ours.label} does not give the files of "
                                      f"{name.label}; publish that version with nokv push --revive from a copy that has its files")
            return merged.version
        for label in sorted(labels(self._client, self._top) if name.digest else [], key=lambda one: (one.label != name.label, -one.version)):
            if self.digest(label) == name.digest:
                warnings.warn(f"{self.describe_loss(name)}; using the label {label.label}, which has the same files, but may have other attributes",
                              stacklevel=4)
                return label
        return None

    def merge(self, inputs: list[Snapshot], winner: str) -> VersionMerge:
        base, ours, theirs = inputs
        return self._client.merge_versions(self._top, base, ours, theirs, winner=None if winner == "none" else winner,
                                           part=self._dataset[len(self._top) + 1:])

    def digest(self, label: Snapshot) -> str | None:
        """Returns None if the label lacks the dataset."""
        directory = label.root if self._top == self._dataset else self._client._inode_if_present(self._dataset, label.version)
        if directory is None:
            return None
        tree = _folders.list_stored(self._client, directory, label.version)
        _folders.fill_digests(tree, list(tree), lambda path: _folders.read_stored(self._reader, tree[path]), False)
        return _folders.digest(tree)

    def describe_loss(self, name: Name) -> str:
        return f"the database does not have the version {name.label}{f' at {name.version}' if name.version else ''} of {self._dataset}"
