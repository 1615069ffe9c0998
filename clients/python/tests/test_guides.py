"""Runs the programs of docs/guides/python.md and docs/guides/gateway.md from the text of the pages."""

import contextlib
import glob
import http.client
import io
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import nokv
from support import control

SERVER = os.environ["NOKV_OPEN_SERVER"]
GUIDES = pathlib.Path(__file__).parents[3] / "docs" / "guides"


def program(page, until=None):
    text = (GUIDES / page).read_text()
    return "\n".join(re.findall(r"```python\n(.*?)```", text[:until and text.index(until)], re.DOTALL))


def run_python_guide(until=None):
    """Runs the examples of the guide in order, and returns what they print and what the guide says that they print."""
    text = program("python.md", until)
    with mock.patch.dict(os.environ, NOKV_URL=f"nokv://{SERVER}"), contextlib.redirect_stdout(io.StringIO()) as out:
        exec(text.replace("localhost:8090", SERVER), {})
    return re.findall(r"^ *print.*  # (.*)", text, re.MULTILINE), out.getvalue().splitlines()


class PythonGuideTest(unittest.TestCase):
    def test_the_examples_run_in_order(self):
        self.assertEqual(*run_python_guide(until="## Train"))


class GatewayGuideTest(unittest.TestCase):
    def setUp(self):
        self.blobs = self.enter(tempfile.TemporaryDirectory())
        self.client = self.enter(nokv.Client(SERVER))
        gateway = self.enter(subprocess.Popen([sys.executable, "-c", program("gateway.md"), SERVER, self.blobs, "0"],
                                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True))
        self.addCleanup(gateway.kill)
        self.port = int(gateway.stdout.readline().split()[-1])

    def enter(self, resource):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        return stack.enter_context(resource)

    def request(self, method, path, body=None, **headers):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)) as connection:
            connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
            response = connection.getresponse()
            return response.status, response.read(), response.getheader("ETag")

    def await_blobs(self, count):
        """Lets the retention period pass until only this many blobs are left."""
        deadline = time.monotonic() + 120
        control("collect")
        while len(glob.glob(self.blobs + "/*/*")) > count:
            self.assertLess(time.monotonic(), deadline, glob.glob(self.blobs + "/*/*"))
            time.sleep(0.1)
            control("collect")
        self.assertEqual(count, len(glob.glob(self.blobs + "/*/*")))

    def increment(self, _):
        while True:
            _, body, etag = self.request("GET", "/web/counter")
            status = self.request("PUT", "/web/counter", b"%d" % (int(body) + 1), If_Match=etag)[0]
            if status != 412:
                return status

    def test_the_gateway_keeps_exactly_the_bytes_that_can_be_read(self):
        request, large = self.request, os.urandom((8 << 20) + 1)
        status, _, etag = request("PUT", "/web/a%20b", large, If_None_Match="*")
        self.assertEqual(200, status)
        self.assertTrue((200, large, etag) == request("GET", "/web/a%20b"))
        self.assertEqual(412, request("PUT", "/web/a%20b", b"x", If_None_Match="*")[0])
        snapshot = self.client.snapshot("/web")
        self.assertEqual(200, request("PUT", "/web/a%20b", b"second", If_Match=etag)[0])
        self.assertEqual(412, request("DELETE", "/web/a%20b", If_Match=etag)[0])
        self.assertEqual(501, request("DELETE", "/web/a%20b", If_Unmodified_Since="yesterday")[0])
        self.assertEqual(501, request("DELETE", f"/web/a%20b?version={snapshot.version}")[0])
        self.assertEqual([400, 400, 404, 409], [request("GET", path)[0] for path in (
            "/web/../x", "/web?version=x", "/web/none", "/web/a%20b/x")])
        with socket.create_connection(("127.0.0.1", self.port), timeout=120) as broken:
            broken.sendall(b"PUT /web/a%20b HTTP/1.0\r\nContent-Length: 9\r\n\r\nhalf")
            broken.shutdown(socket.SHUT_WR)
            self.assertIn(b" 400 ", broken.makefile("rb").readline())
        self.assertEqual(b"second", request("GET", "/web/a%20b")[1])

        request("PUT", "/web/counter", b"0")
        with ThreadPoolExecutor(4) as threads:
            self.assertEqual([200] * 4, list(threads.map(self.increment, range(4))))
        self.assertEqual(b"4", request("GET", "/web/counter")[1])
        self.assertEqual(["a b", "counter"], json.loads(request("GET", "/web")[1]))
        self.assertEqual([200, 200], [request("DELETE", path)[0] for path in ("/web/a%20b", "/web/counter")])

        self.await_blobs(2)
        self.assertTrue(large == request("GET", f"/web/a%20b?version={snapshot.version}")[1])
        self.client.retire_snapshot(snapshot)
        self.await_blobs(0)
