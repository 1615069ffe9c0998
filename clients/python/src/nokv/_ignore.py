"""The patterns of .nokvignore files, with the syntax and the precedence of Git."""

from __future__ import annotations

import re
from pathlib import Path

FILE = ".nokvignore"
# A lone CR ends a line too, except in the two patterns for the icon file of macOS, whose name ends with one.
_LINE_END = re.compile(r"\r?\n|\r(?!\r\n|])")
_TOKEN = re.compile(r"(?:^|(?<=/))\*\*+(?:/|\Z)|\*+|\\.|\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]])*\]|.", re.DOTALL)
_SET_TOKEN = re.compile(r"\[:\w+:\]|\\.|.", re.DOTALL)
_CLASSES = {"alnum": "a-zA-Z0-9", "alpha": "a-zA-Z", "blank": r" \t", "cntrl": r"\x00-\x1f\x7f", "digit": "0-9", "graph": "!-~",
            "lower": "a-z", "print": " -~", "punct": r"!-/:-@\[-`{-~", "space": r" \t-\r", "upper": "A-Z", "xdigit": "0-9a-fA-F"}


def _as_bytes(text: str) -> str:
    """Returns a text with one character for each byte, because Git matches bytes."""
    return text.encode("utf-8", "surrogateescape").decode("latin-1")


def _set(body: str) -> str:
    negated = body[0] in "!^"
    members = [_CLASSES[token[2:-2]] if len(token) > 2 else token if token == "-" else re.escape(token[-1])
               for token in _SET_TOKEN.findall(body[negated:])]
    return f"(?!/)[{'^' * negated}{''.join(members)}]"


def _expression(token: str, is_component: bool) -> str:
    if token.startswith("*"):
        return "[^/]*" if not is_component else "(?:.*/)?" if token.endswith("/") else ".+"
    if token in ("\\", "["):
        raise re.error("the pattern is incomplete")
    return "[^/]" if token == "?" else _set(token[1:-1]) if token.startswith("[") else re.escape(token[-1])


def _compile(pattern: str) -> re.Pattern[str] | None:
    """Returns None for a malformed pattern, which matches nothing."""
    anchored = pattern[1:] if pattern.startswith("/") else pattern if "/" in pattern else "**/" + pattern
    try:
        return re.compile("".join(
            _expression(token[0], token[0].startswith("**") and anchored[token.start() - 1:token.start()] in ("", "/")
                        and (token[0].endswith("/") or token.end() == len(anchored)))
            for token in _TOKEN.finditer(anchored)), re.DOTALL)
    except (re.error, KeyError):
        return None


class IgnoreRules:
    """The rules for a folder. They include those of the directories above it, up to the root of its project or repository."""

    def __init__(self, folder: Path) -> None:
        self._rules: dict[Path, list[tuple[re.Pattern[str], bool, bool]]] = {}
        self._root = next((above for above in folder.parents if (above / ".git").exists() or (above / "nokv.project").exists()),
                          folder.parent)

    def _of(self, directory: Path) -> list[tuple[re.Pattern[str], bool, bool]]:
        if directory not in self._rules:
            file = directory / FILE
            data = file.read_bytes() if file.is_file() else b""
            text = data.decode("utf-16") if data[:2] in (b"\xff\xfe", b"\xfe\xff") else data.decode("utf-8-sig", "replace")
            if "\0" in text:
                raise ValueError(f"cannot read the patterns in {file}; save it as UTF-8 text")
            lines = (re.sub(r"(\\.)| +\Z", r"\1", _as_bytes(line)) for line in _LINE_END.split(text) if not line.startswith("#"))
            self._rules[directory] = [(pattern, line.startswith("!"), line.endswith("/")) for line in lines
                                      if line and (pattern := _compile(line.removeprefix("!").removesuffix("/")))]
        return self._rules[directory]

    def matches(self, path: Path, is_directory: bool) -> bool:
        """Returns whether a path itself is ignored. The caller also skips everything below an ignored directory."""
        for directory in path.parents:
            for pattern, negated, needs_directory in reversed(self._of(directory)):
                if (is_directory or not needs_directory) and pattern.fullmatch(_as_bytes(path.relative_to(directory).as_posix())):
                    return not negated
            if directory == self._root:
                break
        return False
