"""The Git repository around a pointer. The rules are those of the nokv command."""

from __future__ import annotations

import os
import pathlib
import re
import subprocess
import warnings

from nokv import _pointers

_HEADS = "refs/heads/"
_REMOTES = "refs/remotes/"


def root_of(directory: pathlib.Path) -> pathlib.Path:
    """Returns the nearest project or work tree at or above a directory, or else the directory."""
    ceilings = {pathlib.Path(one) for one in os.environ.get("NOKV_CEILING_DIRECTORIES", "").split(os.pathsep) if one}
    for at in (directory, *directory.parents):
        if at in ceilings:
            break
        if os.path.lexists(at / "nokv.project") or os.path.lexists(at / ".git"):
            return at
    return directory


def _is_in_repository(directory: pathlib.Path) -> bool:
    real = directory.resolve()
    return any(os.path.lexists(at / ".git") for at in (real, *real.parents))


def run(directory: pathlib.Path, *arguments: str) -> str:
    """Returns the output of a command. The exit code 1 means that it has found nothing."""
    done = subprocess.run(["git", "-c", "core.fsmonitor=false", *arguments], cwd=directory, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if done.returncode not in (0, 1):
        raise OSError(f"git {arguments[0]} failed in {directory}: {os.fsdecode(done.stderr).strip()}")
    return os.fsdecode(done.stdout)


def advances(pointer: pathlib.Path) -> bool:
    """Returns whether a new version changes the path of its dataset: from the default branch, or from outside Git."""
    directory = pointer.parent
    try:
        # A repository that ignores the pointer only happens to be around the project.
        if not _is_in_repository(directory) or run(directory, "check-ignore", "--", "./" + pointer.name):
            return True
        head = run(directory, "symbolic-ref", "--quiet", "HEAD").strip()
        return bool(head) and head == _default_ref(directory, head)
    except OSError as error:
        warnings.warn(f"cannot determine the Git branch, so the dataset's path stays as it is; pass advance=True to change it: {error}", stacklevel=2)
        return False


def _default_ref(directory: pathlib.Path, head: str) -> str:
    def branch_of(ref: str) -> str:
        return re.sub("^refs/(heads|remotes/[^/]+)/", "", ref)

    refs = dict(line.split(" ") for line in run(directory, "for-each-ref", "--format=%(refname) %(symref)", _HEADS, _REMOTES).splitlines())
    if remote_heads := {ref: branch_of(target) for ref, target in refs.items() if ref.startswith(_REMOTES) and target}:
        return _HEADS + remote_heads.get(_REMOTES + "origin/HEAD", remote_heads[min(remote_heads)])
    for name in (run(directory, "config", "init.defaultBranch").strip(), "main", "master"):
        if name in map(branch_of, refs):
            return _HEADS + name
    return head if refs.keys() <= {head} else ""


def conflicts(directory: pathlib.Path) -> dict[pathlib.Path, dict[int, str]]:
    """Returns the texts of the pointers at which a merge has stopped: 1 is the ancestor's, 2 ours, and 3 theirs."""
    top = directory / run(directory, "rev-parse", "--show-cdup").strip()
    found: dict[pathlib.Path, dict[int, str]] = {}
    for entry in filter(None, run(top, "ls-files", "--unmerged", "-z", "--", "*" + _pointers.SUFFIX).split("\0")):
        _, blob, stage, name = re.split("[ \t]", entry, maxsplit=3)
        found.setdefault(pathlib.Path(os.path.abspath(top / name)), {})[int(stage)] = run(top, "cat-file", "blob", blob)
    return {file: stages for file, stages in found.items() if 2 in stages and 3 in stages}


def _add_line(file: pathlib.Path, line: str) -> None:
    if file.is_symlink():
        raise OSError(f"{file} is a symlink, which Git does not follow; replace it by a file")
    old = file.read_bytes() if file.exists() else b""
    if os.fsencode(line) not in old.splitlines():
        with open(file, "ab") as out:
            out.write((b"\n" if old and not old.endswith(b"\n") else b"") + os.fsencode(line) + b"\n")


def _ignore_rule(path: str) -> str:
    return "/" + re.sub(r"[\\*?\[ ]", r"\\\g<0>", path)


def track(path: pathlib.Path) -> None:
    """Makes Git ignore tracked data on every branch, and merge its pointer with the driver where that is defined."""
    _add_line(path.parent / ".gitignore", _ignore_rule(path.name))
    for line in (f"*{_pointers.SUFFIX} merge=nokv", ".gitignore merge=union"):
        _add_line(root_of(path.parent) / ".gitattributes", line)
    if _is_in_repository(path.parent):
        exclude, prefix = run(path.parent, "rev-parse", "--git-path", "info/exclude", "--show-prefix").split("\n")[:2]
        (path.parent / exclude).parent.mkdir(exist_ok=True)
        _add_line(path.parent / exclude, _ignore_rule(prefix + path.name))


def record_label(path: pathlib.Path, label: str) -> None:
    """Records the label that a tracked path has received. The hooks of the nokv command compare it with the pointer."""
    if not os.path.isfile(f"{path}{_pointers.SUFFIX}") or not _is_in_repository(path.parent):
        return
    try:
        labels, prefix = run(path.parent, "rev-parse", "--git-path", "nokv/labels", "--show-prefix").split("\n")[:2]
        file = path.parent / labels / f"{prefix}{path.name}{_pointers.SUFFIX}"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(_pointers.lines({"label": label}), "utf-8")
    except OSError:
        return  # Git cannot run here, or its files are read-only. The record is only a hint.
