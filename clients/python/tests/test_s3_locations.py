"""Locations in S3, read with s3fs from a server on loopback. The interpreter needs s3fs, which Debian lacks."""

import hashlib
import http.server
import importlib.util
import os
import threading
import unittest

from nokv import Content
from support import CLIENT, FileSystemCase

os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull)


class OneObject(http.server.BaseHTTPRequestHandler):
    """Serves `server.data` under every key. After a HEAD request, `server.replacement` replaces it."""

    def do_HEAD(self):
        data = self.server.data
        self.server.data = self.server.replacement or data
        self.respond(200, data, data)

    def do_GET(self):
        data = self.server.data
        start, end = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
        if self.server.slowdowns:
            self.server.slowdowns -= 1
            self.respond(503, data, b"<Error><Code>SlowDown</Code></Error>")
        elif self.headers.get("If-Match", self.etag(data)) != self.etag(data):
            self.respond(412, data, b"<Error><Code>PreconditionFailed</Code></Error>")
        else:
            self.respond(206, data, data[start:end + 1])

    @staticmethod
    def etag(data):
        return f'"{hashlib.md5(data).hexdigest()}"'

    def respond(self, status, data, body):
        self.send_response(status)
        self.send_header("ETag", self.etag(data))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    def log_message(self, *_):
        pass


@unittest.skipUnless(importlib.util.find_spec("s3fs"), "needs s3fs")
class S3LocationTest(FileSystemCase):
    def test_reads_are_retried_and_verified(self):
        old, new, path = b"0123456789", b"abcdefghij", self.root + "/f"
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), OneObject)
        server.data, server.replacement, server.slowdowns = old, None, 1
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        fs = self.filesystem(locations={"s3": {"key": "dummy", "secret": "dummy", "client_kwargs": {
            "endpoint_url": f"http://127.0.0.1:{server.server_port}", "region_name": "us-east-1"}}})
        CLIENT.put(self.top + "/f", Content.of_location("s3://bucket/key", len(old), hashlib.md5(old).hexdigest()))
        with fs.open(path, cache_type="none") as file:
            self.assertEqual(old[:5], file.read(5))
            server.data = new
            self.assertReason("CONTENT_CHANGED", file.read, 5)
        server.data, server.replacement = old, new
        self.assertReason("CONTENT_CHANGED", fs.cat_file, path)
