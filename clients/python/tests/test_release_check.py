"""The check of the server's release, against a server that announces chosen capabilities."""

import concurrent.futures
import importlib.metadata
import unittest

import grpc

import nokv
from nokv.fsmeta.v1 import fsmeta_pb2 as pb


class ReleaseCheckTest(unittest.TestCase):
    def connect(self, capabilities):
        """Returns a client. `self.calls` receives the method and the stated release of each call."""
        self.calls = []

        def handler(method, response):
            def handle(_, context):
                self.calls.append((method, dict(context.invocation_metadata())["nokv-release"]))
                return response.SerializeToString()

            return grpc.unary_unary_rpc_method_handler(handle)

        responses = {"ListSnapshots": pb.ListSnapshotsResponse()}
        if capabilities is not None:
            responses["GetCapabilities"] = pb.GetCapabilitiesResponse(names=capabilities)
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler(
            "nokv.fsmeta.v1.FSMetadata", {method: handler(method, response) for method, response in responses.items()})])
        client = nokv.Client("127.0.0.1:%d" % server.add_insecure_port("127.0.0.1:0"))
        server.start()
        self.addCleanup(lambda: (client.close(), server.stop(None).wait()))
        return client

    def test_a_client_checks_once_and_states_its_release(self):
        client = self.connect(["RECORDED_SCANS", "CHILD_VERSIONS"])
        self.assertEqual([[], []], [client.snapshots(), client.snapshots()])
        release = importlib.metadata.version("nokv")
        self.assertEqual([(method, release) for method in ("GetCapabilities", "ListSnapshots", "ListSnapshots")], self.calls)

    def test_an_older_server_is_rejected_with_the_needed_release(self):
        for capabilities in (None, ["RECORDED_SCANS"]):
            with self.assertRaisesRegex(nokv.NokvError, "needs NoKV 0.9.0 or later") as raised:
                self.connect(capabilities).snapshots()
            self.assertEqual("UNSUPPORTED", raised.exception.reason)
            self.assertNotIn("ListSnapshots", dict(self.calls))
