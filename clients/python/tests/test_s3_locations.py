"""Locations and blobs in S3, read with s3fs from servers on loopback. The interpreter needs s3fs, which Debian lacks."""

import hashlib
import http.server
import importlib.util
import os
import socket
import ssl
import subprocess
import sys
import threading
import unittest
from unittest import mock

import fsspec

from nokv import Content, MountBlobStore, Storage
from support import CLIENT, FileSystemCase, MountCase

# A client that ignores the mount's endpoint reaches only this closed port.
CLOSED = socket.socket()
CLOSED.bind(("127.0.0.1", 0))
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull,
                  AWS_ENDPOINT_URL="http://127.0.0.1:%d" % CLOSED.getsockname()[1])


class OneObject(http.server.BaseHTTPRequestHandler):
    """Serves `server.data` under every key, and records the methods of the requests."""

    def do_HEAD(self):
        self.respond(200, self.server.data, self.server.data)

    def do_GET(self):
        data = self.server.data
        start, end = map(int, self.headers["Range"].removeprefix("bytes=").split("-"))
        if self.server.slowdowns:
            self.server.slowdowns -= 1
            self.respond(503, data, b"<Error><Code>SlowDown</Code></Error>")
        elif start >= len(data):
            self.respond(416, data, b"<Error><Code>InvalidRange</Code></Error>")
        else:
            self.respond(206, data, data[start:end + 1], f"bytes {start}-{min(end, len(data) - 1)}/{len(data)}")

    @staticmethod
    def etag(data):
        return f'"{hashlib.md5(data).hexdigest()}"'

    def respond(self, status, data, body, sent_range=None):
        self.server.methods.append(self.command)
        self.send_response(status)
        if self.server.wrong_checksums:
            self.server.wrong_checksums -= 1
            self.send_header("x-amz-checksum-crc32", "AAAAAA==")
        if sent_range:
            self.send_header("Content-Range", sent_range)
        self.send_header("ETag", self.etag(data))
        self.send_header("Last-Modified", self.date_time_string(0))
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
        server.data, server.methods, server.slowdowns, server.wrong_checksums = old, [], 1, 0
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
        self.assertReason("CONTENT_CHANGED", fs.cat_file, path)
        self.assertEqual(["GET"] * 4, server.methods)
        server.data, server.slowdowns, server.methods = old, 1, []
        self.assertEqual((old, ["GET"] * 2), (fs.cat_file(path), server.methods))
        server.wrong_checksums, server.methods = 1, []
        self.assertEqual((old, ["GET"] * 2), (fs.cat_file(path), server.methods))
        for server.data in (old + b"more", old[:8], old[:3]):
            self.assertReason("CONTENT_CHANGED", fs.cat_file, path, 5)

    def test_the_shortcut_verifies_the_certificate(self):
        data, path, authority = os.urandom(300_000), self.root + "/f", os.environ["NOKV_CA_FILE"]
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), OneObject)
        server.data, server.methods, server.slowdowns, server.wrong_checksums = data, [], 0, 0

        def accept():
            tls, name = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), os.path.join(os.path.dirname(authority), server.certificate)
            tls.load_cert_chain(name + ".crt", name + ".key")
            connection, address = server.socket.accept()
            connection.settimeout(120)
            return tls.wrap_socket(connection, server_side=True), address

        server.get_request = accept
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        fs = self.filesystem(locations={"s3": {"key": "dummy", "secret": "dummy", "client_kwargs": {
            "endpoint_url": f"https://127.0.0.1:{server.server_port}", "region_name": "us-east-1", "verify": authority}}})
        CLIENT.put(self.top + "/f", Content.of_location("s3://bucket/key", len(data)))
        for wrong in ("elsewhere", "stranger"):
            server.certificate, server.methods = "server", []
            self.assertEqual(data, fs.cat_file(path))
            with mock.patch("aiobotocore.client.AioBaseClient._make_api_call", side_effect=AssertionError("botocore was called")):
                self.assertEqual(data, fs.cat_file(path))
                server.certificate = wrong
                self.assertIn("botocore was called", str(self.assertReason("IO_ERROR", fs.cat_file, path)))
            self.assertEqual(["GET"] * 2, server.methods)


# The garbage collector of each child runs on its event loop, as it can in a DataLoader's worker. A child ends like such a worker, or like a program.
FORKING_PARENT = """
import gc, os, sys
import fsspec.asyn
from support import OPTIONS, SERVERS

async def collect():
    gc.collect()

gc.disable()
# A lost response must not be hidden by a retry. The options differ, so that blobs and locations have their own connections.
fs = fsspec.filesystem("nokv", servers=SERVERS, blob_options={"config_kwargs": {"read_timeout": 3600}},
                       locations={"s3": {"config_kwargs": {"read_timeout": 3601}}}, **OPTIONS)
root, data = sys.argv[1], os.urandom(10_000)
for end in (os._exit, sys.exit, None):
    fs.pipe_file(root + "/f", data)
    assert fs.cat_file(root + "/located") == b"object"
    if end is None:
        break
    child = os.fork()
    if child == 0:
        fs.cat_file(root + "/f")
        fsspec.asyn.sync(fsspec.asyn.get_loop(), collect)
        end(0 if fs.cat_file(root + "/f") == data else 1)
    assert os.waitpid(child, 0)[1] == 0
"""


@unittest.skipUnless("NOKV_S3_ENDPOINT" in os.environ, "needs MinIO")
class MinioTest(MountCase):
    def bucket(self, name):
        endpoint = os.environ["NOKV_S3_ENDPOINT"]
        s3 = fsspec.filesystem("s3", client_kwargs={"endpoint_url": endpoint}, use_listings_cache=False)
        s3.mkdir(name)
        self.client.set_storage(Storage(f"s3://{name}/blobs", (f"s3://{name}/data",), endpoint, "us-east-1"))
        return s3

    def test_blobs_go_to_the_bucket_of_the_mount(self):
        s3, data = self.bucket("blobs"), os.urandom(200_000)
        self.fs.pipe_file(self.root + "/f", data)
        self.assertEqual((data, data[70_000:70_010]), (self.fs.cat_file(self.root + "/f"),
                                                       self.fs.cat_file(self.root + "/f", 70_000, 70_010)))
        blob = self.client.stat("/f", content=True).content.extents[0].blob
        self.assertEqual([f"blobs/blobs/{blob[:2]}/{blob}", "blobs/blobs/owner"], s3.find("blobs"))
        MountBlobStore(self.client).delete(blob)
        self.assertReason("IO_ERROR", self.fs.cat_file, self.root + "/f")

    def test_after_the_first_read_of_a_bucket_a_file_takes_one_request_that_bypasses_botocore(self):
        s3, files = self.bucket("shortcut"), {self.root + "/blob": os.urandom(9000)}
        self.fs.pipe(files)
        s3.call_s3("put_bucket_versioning", Bucket="shortcut", VersioningConfiguration={"Status": "Enabled"})
        for name in ("plain", "a b+c%41", "é~=&#"):
            written = s3.call_s3("put_object", Bucket="shortcut", Key="data/" + name, Body=name.encode())
            s3.pipe_file("shortcut/data/" + name, b"a later version")
            self.client.put("/" + name, Content.of_location("s3://shortcut/data/" + name, len(name.encode()), version_id=written["VersionId"]))
            files[f"{self.root}/{name}"] = name.encode()
        self.assertEqual(files, self.fs.cat(list(files)))
        with mock.patch("aiobotocore.client.AioBaseClient._make_api_call", side_effect=AssertionError("botocore was called")):
            self.assertEqual(files, self.fs.cat(list(files)))

    def test_a_forked_child_leaves_the_connections_of_its_parent_alone(self):
        self.bucket("forks").pipe_file("forks/data/object", b"object")
        self.client.put("/located", Content.of_location("s3://forks/data/object", 6))
        # A separate process, because the test's own references must not keep a file system alive.
        subprocess.run([sys.executable, "-c", FORKING_PARENT, self.root], cwd=os.path.dirname(__file__), check=True, timeout=300)

    def test_an_old_s3fs_is_named_as_the_reason_why_a_version_cannot_be_read(self):
        self.bucket("old")
        self.client.put("/pinned", Content.of_location("s3://old/data/object", 6, version_id="1"))
        with mock.patch("s3fs.__version__", "0.4.2"):
            self.assertIn("s3fs 0.4.2", str(self.assertReason("UNSUPPORTED", self.fs.cat_file, self.root + "/pinned")))

    def test_a_bucket_cannot_be_made_private(self):
        self.bucket("public")
        self.assertReason("UNSUPPORTED", MountBlobStore, self.client, private=True)

    def test_a_pinned_location_gives_its_bytes_or_an_error(self):
        s3, old = self.bucket("versions"), b"0123456789"

        def add(name, location="s3://versions/data/"):
            written = s3.call_s3("put_object", Bucket="versions", Key="data/" + name, Body=old)
            self.client.put("/" + name, Content.of_location(location + name, len(old), etag=written["ETag"],
                                                            version_id=written.get("VersionId", "null")))
            return written.get("VersionId")

        add("null")
        self.assertEqual(old, self.fs.cat_file(self.root + "/null"))
        s3.pipe_file("versions/data/null", b"abcdefghij")
        self.assertReason("CONTENT_CHANGED", self.fs.cat_file, self.root + "/null")
        s3.call_s3("put_bucket_versioning", Bucket="versions", VersioningConfiguration={"Status": "Enabled"})
        version = add("a b+c", "s3a://versions/data/")
        with self.fs.open(self.root + "/a b+c", cache_type="none") as file:
            for position, new in enumerate((b"abcdefghij", old + b"more", b"few")):
                s3.pipe_file("versions/data/a b+c", new)
                self.assertEqual(old[position:position + 1], file.read(1))
        s3.rm_file("versions/data/a b+c")
        self.assertEqual(old, self.fs.cat_file(self.root + "/a b+c"))
        s3.call_s3("delete_object", Bucket="versions", Key="data/a b+c", VersionId=version)
        self.assertReason("IO_ERROR", self.fs.cat_file, self.root + "/a b+c")
