"""A shortcut for reading ranges of S3 objects, which saves most of the CPU time of a small read.

For each request, botocore resolves the endpoint, builds the user agent and parses every possible header. After botocore has read one range
of a bucket, this module repeats that request with other keys. It uses botocore's signer, credentials and connections. It accepts only a
plain success; botocore sends any other request again, and so handles all redirects and errors.
"""

from __future__ import annotations

import base64
import contextlib
import contextvars
import hashlib
import importlib
import logging
import re
import urllib.parse
import zlib
from dataclasses import dataclass
from typing import Any, Callable, Iterator, Mapping

_LOG = logging.getLogger("nokv")
_PARAMETERS = {"Bucket", "Key", "Range", "VersionId"}
_SIGNATURE = re.compile(r"AWS4-HMAC-SHA256 Credential=.*/[0-9]{8}/([^/]+)/s3/aws4_request,")
_HEADERS_OF_ONE_REQUEST = {"authorization", "range", "x-amz-date", "x-amz-security-token", "x-amz-content-sha256",
                           "amz-sdk-invocation-id", "amz-sdk-request"}
# The checksums that botocore verifies without optional packages.
_CHECKSUMS: dict[str, Callable[[bytes], bytes]] = {
    "x-amz-checksum-crc32": lambda data: zlib.crc32(data).to_bytes(4, "big"),
    "x-amz-checksum-sha1": lambda data: hashlib.sha1(data, usedforsecurity=False).digest(),
    "x-amz-checksum-sha256": lambda data: hashlib.sha256(data).digest()}

# The requests that botocore has sent for the current task.
_sent: contextvars.ContextVar[list[Any]] = contextvars.ContextVar("nokv_sent")


@dataclass(frozen=True)
class _Template:
    """The parts of a successful request that are the same for every key of its bucket."""

    client: Any
    url_prefix: str
    region: str
    headers: Mapping[str, str]


def _record(request: Any, **_: Any) -> None:
    _sent.get([]).append(request)


def _target(request: Mapping[str, Any]) -> str:
    version = "?versionId=" + urllib.parse.quote(request["VersionId"], safe="") if "VersionId" in request else ""
    return str(urllib.parse.quote(request["Key"], safe="/~") + version)


def _is_plain_range(request: Mapping[str, Any]) -> bool:
    return "Range" in request and request.keys() <= _PARAMETERS


class RangeShortcut:
    """The request templates of one s3fs file system, by bucket. Only its event loop uses it."""

    def __init__(self) -> None:
        self._templates: dict[str, _Template] = {}
        self._signer = importlib.import_module("botocore.auth").S3SigV4Auth
        self._request = importlib.import_module("botocore.awsrequest").AWSRequest

    @contextlib.contextmanager
    def learning(self, client: Any, request: Mapping[str, Any]) -> Iterator[None]:
        """Returns a context in which botocore sends a GetObject. If that succeeds, it becomes the template of its bucket."""
        client.meta.events.register("before-send.s3.GetObject", _record, unique_id="nokv-record")
        sent: list[Any] = []
        _sent.set(sent)
        yield
        if sent and _is_plain_range(request) and sent[-1].url.endswith(target := _target(request)):
            headers = {name.lower(): value.decode() if isinstance(value, bytes) else value for name, value in sent[-1].headers.items()}
            if signature := _SIGNATURE.match(headers.get("authorization", "")):
                self._templates[request["Bucket"]] = _Template(
                    client, sent[-1].url.removesuffix(target), signature[1],
                    {name: value for name, value in headers.items() if name not in _HEADERS_OF_ONE_REQUEST})

    async def get(self, client: Any, request: Mapping[str, Any]) -> tuple[dict[str, Any], bytes] | None:
        """Returns the fields and the body of the response to a GetObject, or None if botocore must send the request."""
        template = self._templates.get(request["Bucket"])
        if template is None or template.client is not client or not _is_plain_range(request):
            return None
        try:
            return await self._send(template, request)
        except Exception as error:
            _LOG.debug("botocore repeats the read of s3://%s/%s: %r", request["Bucket"], request["Key"], error)
            self._templates.pop(request["Bucket"], None)
            return None

    async def _send(self, template: _Template, request: Mapping[str, Any]) -> tuple[dict[str, Any], bytes]:
        message = self._request("GET", template.url_prefix + _target(request), {**template.headers, "range": request["Range"]})
        credentials = await template.client._request_signer._credentials.get_frozen_credentials()
        self._signer(credentials, "s3", template.region).add_auth(message)
        response = await template.client._endpoint.http_session.send(message.prepare())
        data, headers = await response.content, response.headers
        if response.status_code != 206 or int(headers["content-length"]) != len(data):
            raise OSError(f"the response has the status {response.status_code} and {len(data)} bytes")
        for name, digest in _CHECKSUMS.items():
            # A checksum with a hyphen is that of a multipart upload's parts.
            if "-" not in headers.get(name, "-") and base64.b64decode(headers[name]) != digest(data):
                raise OSError(f"the body does not match {name}")
        return {"ContentRange": headers["content-range"], "ContentLength": len(data), "ETag": headers.get("etag")}, data
