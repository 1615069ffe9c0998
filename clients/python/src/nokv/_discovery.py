"""Finds the server of a client that names none, by the rules of the nokv command: NOKV_URL, the surrounding project, and the latest login."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import re
from pathlib import Path
from typing import Any, Sequence
from urllib.parse import unquote

from nokv import _logins
from nokv._connection import _parse_servers
from nokv.errors import NokvError

SCHEME = "nokv://"
_PROJECT = "nokv.project"
_URL = re.compile(SCHEME + r"([^/?\s]+)(?:/(\w[\w.-]*))?/?(?:\?(\S*))?")
_STRING_OR_COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|//[^\n]*|/\*.*?\*/', re.DOTALL)


@dataclasses.dataclass(frozen=True)
class Target:
    """Servers with their settings. `directory_id` names the data directory that the server must have open."""

    servers: str
    mount: str | None = None
    tls: bool = False
    ca_file: str | None = None
    directory_id: str | None = None
    disables_tls: bool = False


def parse_url(text: str, origin: str, directory: Path) -> Target:
    """Parses nokv://SERVERS/MOUNT?PARAMETERS. Every mode of TLS verifies the server in full, because gRPC has no weaker one."""
    url = _URL.fullmatch(text)
    if url is None:
        raise ValueError(f"invalid URL in {origin}: use nokv://HOST[:PORT][,HOST[:PORT]...][/MOUNT], without a path or a snapshot")
    pairs = [part.partition("=") for part in url[3].split("&")] if url[3] is not None else []
    parameters = {name: unquote(value) for name, _, value in pairs if value}
    root = parameters.get("sslrootcert")
    mode = parameters.get("sslmode", "verify-full" if root else "disable")
    if (len(parameters) != len(pairs) or parameters.keys() - {"sslmode", "sslrootcert", "jdbcPort", "httpPort", "clusterPort"}
            or mode not in ("disable", "require", "verify-ca", "verify-full")):
        raise ValueError(f"invalid URL in {origin}: a parameter is unknown, repeated, or has an invalid value")
    return Target(url[1], url[2], mode != "disable", str(directory / root) if root else None,
                  disables_tls=parameters.get("sslmode") == "disable")


def of_addresses(servers: str | Sequence[str]) -> Target | None:
    """Returns these servers with the TLS settings of NOKV_URL, if that names all of them."""
    try:
        named = parse_url(os.environ.get("NOKV_URL", ""), "NOKV_URL", Path())
        addresses = _parse_servers(servers)
        if {address.lower() for address in addresses} <= set(_parse_servers(named.servers.lower())):
            return dataclasses.replace(named, servers=",".join(addresses), mount=None)
    except ValueError:
        pass  # A client that names its servers does not need a valid variable.
    return None


def stored_login(servers: str | Sequence[str], target: Target | None) -> _logins.Login | None:
    if target is not None and target.directory_id is not None:
        return _logins.find_local(target.servers.rpartition(":")[2], Path(target.ca_file)) if target.ca_file else None
    return None if target is not None and target.disables_tls else _logins.find(_parse_servers(servers))


def find() -> Target | None:
    """Returns None without NOKV_URL, a project and a stored login."""
    if os.environ.get("NOKV_URL"):
        return parse_url(os.environ["NOKV_URL"], "NOKV_URL", Path.cwd())
    if os.environ.get("NOKV_DATA") or os.environ.get("NOKV_STORE_URL"):
        return None
    if not os.path.lexists(_PROJECT) and (os.path.exists("nokv.json") or os.path.exists("nokv-data")):
        return None
    project = _find_project()
    if project is None:
        latest = _logins.default_url()
        return None if latest is None else parse_url(latest, "the stored login", Path())
    url = _project_url(project)
    if url is None:
        return _local_server(project)
    target = parse_url(url, str(project / _PROJECT), project)
    _require_accepted(project, url, target)
    tls = _config(project).get("tls") or {}
    if tls.get("certificate") and "sslmode=" not in url and target.ca_file is None:
        target = dataclasses.replace(target, tls=True, ca_file=str(project / (tls.get("authority") or tls["certificate"])))
    return dataclasses.replace(target, mount=target.mount or _setting(project, "mount"))


def _project_url(project: Path) -> str | None:
    marker = project / _PROJECT
    lines = [line for line in map(str.strip, marker.read_text("utf-8-sig").splitlines()) if line and not line.startswith("#")]
    if not lines:
        return None
    name, _, url = map(str.strip, lines[0].partition("="))
    if len(lines) > 1 or name != "url":
        raise ValueError(f'{marker} is invalid: besides comments, it can have only one line "url = nokv://..."')
    return url


def accept_project(servers: Sequence[str]) -> None:
    """Accepts the URL of the surrounding project, if it names only these servers and keeps the TLS settings of their login."""
    project = _find_project()
    url = None if project is None else _project_url(project)
    if project is not None and url is not None:
        target = parse_url(url, str(project / _PROJECT), project)
        if target.ca_file is None and not target.disables_tls and set(_parse_servers(target.servers)) <= set(servers):
            with open(_logins.user_settings() / "accepted-hosts", "a", encoding="utf-8") as accepted:
                accepted.write(url + "\n")


class CacheKey:
    """A part of fsspec's key for cached instances, which keeps a program that changes its project from reusing the first one's server."""

    def __repr__(self) -> str:
        try:
            return repr(find())
        except (OSError, ValueError) as error:
            return repr(error)  # The constructor raises it, unless the caller names the servers.


def _find_project() -> Path | None:
    try:
        here = Path.cwd()
    except FileNotFoundError:
        return None
    ceilings = [Path(text) for text in os.environ.get("NOKV_CEILING_DIRECTORIES", "").split(os.pathsep)]
    for directory in (here, *here.parents):
        if directory in ceilings:
            break
        if os.path.lexists(directory / _PROJECT):
            _require_owned(directory)
            return directory
    return None


def _require_owned(project: Path) -> None:
    if not hasattr(os, "geteuid"):
        return
    users = {os.geteuid(), os.geteuid() or int(os.environ.get("SUDO_UID", "0"))}
    for path in (project, project / _PROJECT, project / "nokv.json"):
        if os.path.lexists(path) and path.lstat().st_uid not in users:
            raise ValueError(f"cannot use the project in {project}: {path} belongs to another user; name the servers, or set NOKV_URL")


def _require_accepted(project: Path, url: str, target: Target) -> None:
    fingerprint = url
    if target.ca_file is not None:
        if not os.path.isfile(target.ca_file):
            raise ValueError(f"cannot read the certificates of {url!r}: {target.ca_file!r} is not a file")
        fingerprint += " " + hashlib.sha256(Path(target.ca_file).read_bytes()).hexdigest()
    accepted = _logins.user_settings() / "accepted-hosts"
    if not accepted.is_absolute() or not accepted.exists() or fingerprint not in accepted.read_text("utf-8").split("\n"):
        raise ValueError(f"the project in {project} names {url!r}, which you have not accepted; if you trust it with your credentials "
                         f"and data, run nokv init --accept {project} or python -m nokv login in it, or set NOKV_URL")


def _setting(project: Path, field: str) -> str | None:
    return os.environ.get("NOKV_" + field.upper()) or _config(project).get(field) or None


def _config(project: Path) -> dict[str, Any]:
    if not (project / "nokv.json").is_file():
        return {}
    text = _STRING_OR_COMMENT.sub(lambda match: match[1] or " ", (project / "nokv.json").read_text("utf-8-sig"))
    return json.loads(text.strip() or "{}") or {}


def _local_server(project: Path) -> Target:
    """Reads the announcement of the project's server, which counts only while the server holds its lock."""
    import fcntl  # Windows lacks it, and has no servers.

    data = Path(os.path.normpath(project / (_setting(project, "data") or "nokv-data")))
    owner = next((above for above in data.parents if os.path.lexists(above / _PROJECT)), project)
    if not owner.samefile(project):
        raise ValueError(f'the data directory {data} belongs to the project in {owner}; set "data" to a relative path in {project / "nokv.json"}')
    try:
        with open(data / "nokv.server", encoding="utf-8") as file:
            try:
                fcntl.lockf(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except (BlockingIOError, PermissionError):
                fields = dict(line.rstrip("\n").split("=", 1) for line in file)
                host = f"[{fields['host'].strip('[]')}]" if ":" in fields["host"] else fields["host"]
                return Target(f"{host}:{fields['port']}", _setting(project, "mount"), bool(fields["authority"]),
                              fields["authority"] or None, fields["id"])
    except FileNotFoundError:
        pass
    raise NokvError("IO_ERROR", f"no server is running for the project in {project}; start one with nokv server")
