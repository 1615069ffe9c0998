"""The settings of the tests. PythonClientTest starts a cluster with users and TLS, installs the package, and runs them."""

import os
import sys
import unittest

import nokv

SERVERS = os.environ["NOKV_SERVERS"]
OPTIONS = {"user": "admin", "password": "secret", "ca_file": os.environ["NOKV_CA_FILE"], "timeout": 120}
CLIENT = nokv.Client(SERVERS, **OPTIONS)


def control(command):
    """Sends a command to the process that runs the cluster, and returns its reply."""
    print("CONTROL", command, flush=True)
    return sys.stdin.readline().strip()


class Case(unittest.TestCase):
    """A test with a directory of its own in the namespace."""

    def setUp(self):
        self.top = "/" + self.id()
        CLIENT.mkdir(self.top)

    def assertReason(self, reason, call, *arguments, **options):
        with self.assertRaises(nokv.NokvError) as raised:
            call(*arguments, **options)
        self.assertEqual(reason, raised.exception.reason)
        return raised.exception
