"""The login with an invitation. It is stored where the nokv command stores its logins."""

from __future__ import annotations

import hashlib
import re
import socket
import ssl
from pathlib import Path
from typing import Any

from nokv import _discovery, _logins
from nokv._connection import _parse_servers
from nokv._wire import Tls
from nokv.client import Client
from nokv.errors import NokvError

_TIMEOUT_SECONDS = 30.0


def _top_certificate(servers: list[str]) -> bytes:
    """Returns the last certificate of the first server that responds. The handshake verifies nothing, and sends no request."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.set_alpn_protocols(["h2"])
    problem = ""
    for server in servers:
        host, _, port = server.rpartition(":")
        host = host.strip("[]")
        try:
            with socket.create_connection((host, int(port)), _TIMEOUT_SECONDS) as plain, context.wrap_socket(plain, server_hostname=host) as tls:
                connection: Any = tls
                if hasattr(connection, "get_unverified_chain"):
                    top = connection.get_unverified_chain()[-1]
                else:  # The method is private before Python 3.13.
                    top = connection._sslobj.get_unverified_chain()[-1]
                return top if isinstance(top, bytes) else ssl.PEM_cert_to_DER_cert(top.public_bytes())
        except OSError as error:
            problem = f"the TLS handshake with {server} failed: {error}; check the address, and that the server has TLS"
    raise NokvError("IO_ERROR", problem)


def login(url: str, *, user: str, password: str, fingerprint: str | None = None) -> None:
    """Verifies a server and a password, and stores the login for `Client`, fsspec and the nokv command.

    `url`, `user` and `fingerprint` are those that `nokv user invite` has printed. Without a fingerprint, the system's trust store must
    verify the server. The password is sent only to a verified server. If the surrounding project names the same servers, it is accepted.
    """
    target = _discovery.parse_url(url, "the argument url", Path())
    if target.ca_file is not None or target.disables_tls:
        raise ValueError("a stored login always verifies its server by the fingerprint; remove sslmode and sslrootcert from the URL")
    servers = _parse_servers(target.servers)
    authority = None
    if fingerprint is not None:
        expected = fingerprint.lower().removeprefix("sha256:").replace(":", "")
        if not re.fullmatch("[0-9a-f]{64}", expected):
            raise ValueError(f"invalid fingerprint {fingerprint}; it must have 64 hexadecimal digits")
        certificate = _top_certificate(servers)
        actual = hashlib.sha256(certificate).hexdigest()
        if actual != expected:
            raise NokvError("NOT_AUTHENTICATED", f"the server's fingerprint is sha256:{actual}, not sha256:{expected}; no credentials were "
                                                 "sent; check the address with the server's administrator")
        authority = _logins.add_authority(ssl.DER_cert_to_PEM_cert(certificate))
    with Client(servers, user=user, password=password, tls=True, ca_file=authority, leader_routing=False) as client:
        if authority is None:
            client._connection._tls = Tls(None)  # An earlier login's authority must not verify the server.
        client.mounts()
    _logins.add(url, servers, user, password, authority)
    _discovery.accept_project(servers)
