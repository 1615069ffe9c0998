"""The resolution of the pointers at which a Git merge has stopped."""

from __future__ import annotations

import pathlib
import warnings
from typing import Mapping

from nokv import _folders, _git, _names, _pointers
from nokv._names import Name, Step
from nokv.blobs import ContentReader
from nokv.client import Client
from nokv.errors import ConditionFailed, NotFound

_OF_DATASET = ("type", "mount", "dataset", "within")


def resolve_conflicts(directory: pathlib.Path, client: Client, winner: str | None, base: str | None) -> list[pathlib.Path]:
    """Writes the merged pointers of a repository, adds them to Git's index, and returns their paths. It publishes nothing."""
    conflicts = _git.conflicts(directory)
    for file, stages in conflicts.items():
        if base is None and (1 not in stages or "<<<<<<<" in stages[1]):
            raise ValueError(f"Git has no single ancestor of {file}; name a label as the base")
        sides = [_pointers.parse_pointer(stages[stage], f"a side of {file}") for stage in ((1, 2, 3) if base is None else (2, 3))]
        if len({tuple(side.get(key) for key in _OF_DATASET) for side in sides}) > 1:
            raise ValueError(f"the sides of {file} name different datasets or types; choose one with git checkout --ours or --theirs")
        _pointers.write(file, _merge(client.with_mount(sides[0]["mount"]), sides, winner or "none", base))
        _git.run(file.parent, "add", "--force", "--", ":(literal)" + file.name)
    return list(conflicts)


def _merge(client: Client, sides: list[dict[str, str]], winner: str, base: str | None) -> Mapping[str, object]:
    common = {key: sides[0].get(key, "") for key in _OF_DATASET}
    finder = _names.Finder(client, ContentReader(client), common["dataset"], common["within"] or common["dataset"])
    if base is not None:
        label = client.resolve_version(base, common["dataset"]).snapshot
        if label is None or not label.fixed:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"{base!r} is no fixed snapshot of {common['dataset']}")
        sides = [{"label": label.label, "version": str(label.version), "digest": finder.digest(label) or ""}, *sides]
    versions = []
    steps: dict[Name, Step] = {}
    for side in sides:
        own = _names.parse_steps(side.get("merge", ""))
        version = finder.find(Name.of(side), own)
        if version is None:
            raise NotFound("SNAPSHOT_NOT_FOUND", f"{finder.describe_loss(Name.of(side))}; publish it again with nokv push --revive")
        versions.append(version)
        steps.update(own if version.is_trial else {})
    if versions[2] in versions[:2] or versions[0] == versions[1]:
        return sides[1] if versions[2] in versions[:2] else sides[2]
    step = Step(Name.of(sides[0]), Name.of(sides[1]), Name.of(sides[2]), winner)
    merged = finder.merge(versions, winner)
    if merged.version is None:
        raise ConditionFailed("CONDITION_FAILED", f"{step.ours.label} and {step.theirs.label} conflict at {_folders.sample(merged.conflicts)}; "
                              "choose the winner ours or theirs for these paths")
    for message in merged.messages:
        warnings.warn(message, stacklevel=4)
    result = step.result(common["dataset"], merged.digest)
    return {**common, "label": result.label, "version": 0, "digest": result.digest, "merge": _names.format_steps({**steps, result: step})}
