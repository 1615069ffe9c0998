"""The stored logins, which the nokv command shares."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
from pathlib import Path
from typing import Sequence


@dataclasses.dataclass(frozen=True)
class Login:
    """Credentials that may be sent only to a server that `ca_file` verifies, or without one the system's trust store."""

    user: str | None
    password: str | None = dataclasses.field(repr=False)
    token_file: str | None = None
    ca_file: str | None = None


def user_settings() -> Path:
    """Returns a relative path if the user has no home directory."""
    return Path(os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")) / "nokv"


def default_url() -> str | None:
    """Returns the URL of the latest login."""
    return _read(user_settings() / "logins" / "default")


def find(servers: Sequence[str]) -> Login | None:
    """Returns the login that every one of these HOST:PORT addresses has."""
    logins = {_login(user_settings() / "logins" / (server.lower().replace(":", "_") + ".json")) for server in servers}
    return logins.pop() if len(logins) == 1 else None


def find_local(port: str, trusted: Path) -> Login | None:
    """Returns the stored login for a server of this machine, or else the administrator that `nokv secure` created."""
    directory = user_settings() / "logins"
    for file in sorted(directory.glob(f"*_{port}.json")) if os.path.isdir(directory) else []:
        login = _login(file)
        if login and login.ca_file and b"".join(Path(login.ca_file).read_bytes().split()) in b"".join(trusted.read_bytes().split()):
            return login
    password = trusted.with_name("admin.password")
    if trusted.parent.name == "nokv-secrets" and trusted.parent.with_name("nokv.project").exists() and password.exists():
        return Login("admin", password.read_text("utf-8").partition("\n")[0].rstrip(), ca_file=str(trusted))
    return None


def add_authority(pem: str) -> Path:
    """Stores a certificate for a login, and returns its file. That alone trusts it for no server."""
    return _write(hashlib.sha256(pem.encode()).hexdigest() + ".crt", pem)


def add(url: str, servers: Sequence[str], user: str, password: str, authority: Path | None) -> None:
    """Stores a login for each of these HOST:PORT addresses, and makes the URL the default."""
    fields = {"user": user, "password": password, **({} if authority is None else {"authority": authority.name})}
    for server in servers:
        _write(server.lower().replace(":", "_") + ".json", json.dumps(fields) + "\n")
    _write("default", url + "\n")


def _write(name: str, text: str) -> Path:
    directory = user_settings() / "logins"
    if not directory.is_absolute():
        raise ValueError("cannot store a login; set HOME or XDG_CONFIG_HOME to an absolute path")
    directory.mkdir(0o700, parents=True, exist_ok=True)
    partial = directory / f"{os.urandom(8).hex()}.tmp"
    with open(partial, "x", encoding="utf-8", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    return partial.replace(directory / name)


def _login(file: Path) -> Login | None:
    text = _read(file)
    if text is None:
        return None
    try:
        fields = json.loads(text)
        ca_file = str(file.with_name(fields["authority"])) if "authority" in fields else None
        if "tokenFile" in fields:
            return Login(None, None, fields["tokenFile"], ca_file)
        return Login(fields["user"], fields["password"], None, ca_file)
    except (ValueError, KeyError, TypeError):
        raise ValueError(f"{file} is damaged; delete it, and run nokv login again") from None


def _read(file: Path) -> str | None:
    if not file.is_absolute() or not os.path.exists(file):
        return None
    if os.name == "posix" and file.stat().st_mode & 0o077:
        raise ValueError(f"other users can access the stored login {file}; run chmod 600 on it")
    return file.read_text("utf-8").strip()
