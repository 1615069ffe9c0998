"""The modes of copies. As with cp, a new copy of a private entry is private, and an existing target keeps its mode."""

from __future__ import annotations

import posixpath

from nokv.client import Client


def of_copy(source_mode: int, client: Client) -> int | None:
    """Returns the mode for a new copy, or None for the default mode. The rule applies only if the client's mount has private files."""
    return source_mode & 0o700 if not source_mode & 0o077 and client.mount_info(cached=True).private_files else None


def copy_directory(source_mode: int, target: Client, path: str, exist_ok: bool = True) -> None:
    """Creates the stored copy of a directory, without its entries. Its creator can always fill it."""
    mode = of_copy(source_mode, target)
    mode = None if mode is None else mode | 0o700
    if not exist_ok:
        target.mkdir(path, mode=mode, parents=True)
    elif path != "/":
        target.makedirs(path, mode=mode)


def parents_first(copies: list[tuple[str, str]]) -> list[list[tuple[str, str]]]:
    """Splits pairs of source and target into consecutive batches. An entry that came before its directory would create it with the default mode."""
    parents = {posixpath.dirname(source.rstrip("/")) for source, _ in copies}
    levels: dict[int, list[tuple[str, str]]] = {}
    leaves = []
    for pair in copies:
        source = pair[0].rstrip("/")
        if source in parents:
            levels.setdefault(source.count("/"), []).append(pair)
        else:
            leaves.append(pair)
    return [*(levels[depth] for depth in sorted(levels)), leaves]
