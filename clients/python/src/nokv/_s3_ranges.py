"""A shortcut for reading ranges of S3 objects, which saves most of the CPU time of a small read. The Java class RequestShortcut does the same.

For each request, botocore resolves the endpoint, builds the user agent and parses every possible header, on an event loop in another thread.
After botocore has read one range of a bucket, this module repeats that request with other keys, on the caller's thread. It accepts only a
plain success; botocore sends any other request again, and so handles all redirects and errors.
"""

from __future__ import annotations

import base64
import contextlib
import contextvars
import functools
import hashlib
import hmac
import importlib
import logging
import re
import ssl
import time
import urllib.parse
import zlib
from dataclasses import dataclass
from typing import Any, Callable, Iterator, Mapping

from nokv._http import RangeConnections

_LOG = logging.getLogger("nokv")
_PARAMETERS = {"Bucket", "Key", "Range", "VersionId"}
_SIGNATURE = re.compile(r"AWS4-HMAC-SHA256 Credential=.*/[0-9]{8}/([^/]+)/s3/aws4_request,")
_HEADERS_OF_ONE_REQUEST = {"authorization", "range", "x-amz-date", "x-amz-security-token", "x-amz-content-sha256",
                           "amz-sdk-invocation-id", "amz-sdk-request"}
_EMPTY_SHA256 = hashlib.sha256().hexdigest()
_KEYS_SECONDS = 1.0
# The checksums that botocore verifies without optional packages.
_CHECKSUMS: dict[str, Callable[[bytes], bytes]] = {
    "x-amz-checksum-crc32": lambda data: zlib.crc32(data).to_bytes(4, "big"),
    "x-amz-checksum-sha1": lambda data: hashlib.sha1(data, usedforsecurity=False).digest(),
    "x-amz-checksum-sha256": lambda data: hashlib.sha256(data).digest()}

# The requests that botocore has sent for the current task.
_sent: contextvars.ContextVar[list[Any]] = contextvars.ContextVar("nokv_sent")


@dataclass(frozen=True)
class _Template:
    """The parts of a successful request that are the same for every key of its bucket. `region` is None if it had no signature."""

    client: Any
    connections: RangeConnections
    path_prefix: str
    region: str | None
    headers: Mapping[str, str]


class _Signer:
    """The requests of one template within one second, which share their keys and all headers except the range."""

    def __init__(self, template: _Template, keys: Any) -> None:
        self.template = template
        self.expires = time.monotonic() + _KEYS_SECONDS
        headers, self._key = dict(template.headers), b""
        if template.region is not None:
            now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
            headers |= {"x-amz-date": now, "x-amz-content-sha256": _EMPTY_SHA256}
            if keys.token:
                headers["x-amz-security-token"] = keys.token
            scope = (now[:8], template.region, "s3", "aws4_request")
            self._key = functools.reduce(lambda key, part: hmac.digest(key, part.encode(), "sha256"), scope, f"AWS4{keys.secret_key}".encode())
            # Sorted by name, the range stands between the host and these.
            signed = sorted(name for name in headers if name.startswith("x-amz-"))
            names = ";".join(("host", "range", *signed))
            self._canonical_end = "".join(f"{name}:{' '.join(headers[name].split())}\n" for name in signed) + f"\n{names}\n{_EMPTY_SHA256}"
            self._signed_start = f"AWS4-HMAC-SHA256\n{now}\n{'/'.join(scope)}\n"
            self._authorization = f"AWS4-HMAC-SHA256 Credential={keys.access_key}/{'/'.join(scope)}, SignedHeaders={names}, Signature="
        if not all(value.isprintable() for value in (*headers.values(), keys.access_key if self._key else "")):
            raise ValueError("a header has a control character")
        self._headers = "".join(f"{name}: {value}\r\n" for name, value in headers.items())

    def request(self, target: str, span: str) -> bytes:
        target, authorization = self.template.path_prefix + target, ""
        if self._key:
            path, _, query = target.partition("?")
            canonical = f"GET\n{path}\n{query}\nhost:{self.template.headers['host']}\nrange:{span}\n{self._canonical_end}"
            text = self._signed_start + hashlib.sha256(canonical.encode()).hexdigest()
            # Unlike hmac.digest, this does not release the interpreter's lock, for which all threads of a batch compete.
            authorization = f"authorization: {self._authorization}{hmac.new(self._key, text.encode(), 'sha256').hexdigest()}\r\n"
        return f"GET {target} HTTP/1.1\r\n{self._headers}range: {span}\r\n{authorization}\r\n".encode("ascii")


def _record(request: Any, **_: Any) -> None:
    _sent.get([]).append(request)


def _target(key: str, version_id: str | None) -> str:
    return urllib.parse.quote(key, safe="/~") + ("?versionId=" + urllib.parse.quote(version_id, safe="") if version_id else "")


def _connect_like(client: Any, url: urllib.parse.SplitResult) -> RangeConnections | None:
    """Returns connections with the trust and the timeouts of a botocore client, or None if it has other settings, such as a proxy."""
    session = client._endpoint.http_session
    if (session._proxy_config.proxy_url_for(url.geturl()) or session._cert_file or session._connector_args.keys() - {"keepalive_timeout"}
            or not session._verify or url.hostname is None or url.username is not None):
        return None
    tls = None
    if url.scheme != "http":
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.load_verify_locations(importlib.import_module("botocore.httpsession").get_cert_path(session._verify))
    return RangeConnections(url.hostname, url.port or (443 if tls else 80), tls, client.meta.config.connect_timeout,
                            client.meta.config.read_timeout)


class RangeShortcut:
    """The request templates of one s3fs file system, by bucket. Its event loop learns them, and any other thread uses them."""

    def __init__(self, keys_of: Callable[[Any], Any]) -> None:
        """`keys_of` returns the current frozen credentials of a botocore client."""
        self._keys_of = keys_of
        self._templates: dict[str, _Template] = {}
        self._signers: dict[str, _Signer] = {}
        self._connections: dict[tuple[str, str], RangeConnections | None] = {}

    @contextlib.contextmanager
    def learning(self, client: Any, request: Mapping[str, Any], response: Mapping[str, Any]) -> Iterator[None]:
        """Returns a context in which botocore sends a GetObject and fills `response`. A range that succeeds becomes the template of its bucket."""
        client.meta.events.register("before-send.s3.GetObject", _record, unique_id="nokv-record")
        sent: list[Any] = []
        _sent.set(sent)
        yield
        if (sent and request["Bucket"] not in self._templates and request.keys() <= _PARAMETERS
                and "ContentRange" in response and "content-length" in response["ResponseMetadata"]["HTTPHeaders"]):
            try:
                self._learn(client, request, sent[-1])
            except Exception as error:  # The internals of botocore differ between versions.
                _LOG.debug("botocore sends all reads of bucket %s: %r", request["Bucket"], error)

    def _learn(self, client: Any, request: Mapping[str, Any], sent: Any) -> None:
        target = _target(request["Key"], request.get("VersionId"))
        url = urllib.parse.urlsplit(sent.url.removesuffix(target))
        headers = {name.lower(): value.decode() if isinstance(value, bytes) else value for name, value in sent.headers.items()}
        signature = _SIGNATURE.match(headers.get("authorization", ""))
        if not sent.url.endswith(target) or url.query or ("authorization" in headers and not signature):
            return
        server = url.scheme, url.netloc
        if server not in self._connections:
            self._connections[server] = _connect_like(client, url)
        if connections := self._connections[server]:
            kept = {name: value for name, value in headers.items() if name not in _HEADERS_OF_ONE_REQUEST}
            self._templates[request["Bucket"]] = _Template(client, connections, url.path, signature[1] if signature else None,
                                                           {"host": url.netloc, "accept-encoding": "identity", **kept})

    def get(self, bucket: str, key: str, version_id: str, start: int, end: int) -> tuple[dict[str, Any], bytes] | None:
        """Returns the fields and the body of the response to a GetObject, or None if botocore must send the request."""
        template = self._templates.get(bucket)
        if template is None or not key or not 0 <= start < end:
            return None
        try:
            request = self._signer(bucket, template).request(_target(key, version_id), f"bytes={start}-{end - 1}")
            headers, data = template.connections.get(request, end - start)
            if not headers["content-range"].startswith(f"bytes {start}-{start + len(data) - 1}/"):
                raise OSError(f"the service sent the range {headers['content-range']!r}")
            for name, digest in _CHECKSUMS.items():
                # A checksum with a hyphen is that of a multipart upload's parts.
                if "-" not in headers.get(name, "-") and base64.b64decode(headers[name]) != digest(data):
                    raise OSError(f"the body does not match {name}")
            return {"ContentRange": headers["content-range"], "ETag": headers.get("etag")}, data
        except Exception as error:
            _LOG.debug("botocore repeats the read of s3://%s/%s: %r", bucket, key, error)
            self._templates.pop(bucket, None)
            return None

    def _signer(self, bucket: str, template: _Template) -> _Signer:
        signer = self._signers.get(bucket)
        if signer is None or signer.template is not template or time.monotonic() >= signer.expires:
            if signer is not None and time.monotonic() < signer.expires + _KEYS_SECONDS:
                signer.expires += _KEYS_SECONDS  # The other threads of a batch need not wait for the event loop too.
            signer = self._signers[bucket] = _Signer(template, template.region and self._keys_of(template.client))
        return signer
