"""Forks while gRPC is at work in the background."""

import os
import socket
import subprocess
import sys
import unittest

import nokv

FORKING_PARENT = """
import os, sys, warnings
import nokv

warnings.simplefilter("ignore", DeprecationWarning)
server, *stopped = sys.argv[1:]
clients = [nokv.Client([address, server], timeout=120) for address in stopped]
for client in clients:
    client.stat("/")
for _ in range(200):
    child = os.fork()
    if child == 0:
        os._exit(0)
    os.waitpid(child, 0)
print(clients[0].stat("/").inode)
"""


class ForkTest(unittest.TestCase):
    def test_a_fork_returns_while_channels_reconnect_to_stopped_servers(self):
        server, stopped = os.environ["NOKV_OPEN_SERVER"], []
        for _ in range(60):
            unused = socket.socket()
            self.addCleanup(unused.close)
            unused.bind(("127.0.0.1", 0))
            stopped.append("127.0.0.1:%d" % unused.getsockname()[1])
        environment = {name: value for name, value in os.environ.items() if name != "GRPC_ENABLE_FORK_SUPPORT"}
        ended = subprocess.run([sys.executable, "-c", FORKING_PARENT, server, *stopped], env=environment,
                               stdout=subprocess.PIPE, text=True, check=True, timeout=120)
        with nokv.Client(server) as client:
            self.assertEqual(client.stat("/").inode, int(ended.stdout))
