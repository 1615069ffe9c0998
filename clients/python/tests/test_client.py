import os
import pickle
import socket
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from unittest import mock

import grpc
from google.protobuf.descriptor_pb2 import FileDescriptorProto

import nokv
from nokv import Content, Extent, _wire, steps
from nokv.fsmeta.v1 import fsmeta_pb2, fsmeta_pb2_grpc
from support import CLIENT, OPTIONS, SERVERS, Case


class LosingWire:
    """Loses the responses to some calls after the server has run them."""

    def __init__(self, wire, losses):
        self.wire, self.losses, self.retry_marks = wire, losses, []

    def call(self, server, method, request, metadata, timeout):
        self.retry_marks.append("nokv-retry" in dict(metadata))
        response = self.wire.call(server, method, request, metadata, 120)
        if len(self.retry_marks) <= self.losses:
            raise _wire.Failure("UNAVAILABLE", "connection reset")
        return response


class LostRegionWire:
    """Rejects two calls as a server does that needs a region without a majority. Later calls find no entry."""

    calls = 0

    def call(self, server, method, request, metadata, timeout):
        self.calls += 1
        trailers = (("nokv-reason", "OVERLOADED"), ("nokv-region-unavailable", "true")) if self.calls <= 2 else (("nokv-reason", "NOT_FOUND"),)
        error = SimpleNamespace(code=lambda: grpc.StatusCode.UNAVAILABLE, details=lambda: "any text", trailing_metadata=lambda: trailers)
        # A relay process pickles its failures.
        raise pickle.loads(pickle.dumps(_wire._failure(error)))


class OutageWire:
    """Fails every call after a minute on its own clock. The calls from the one with the index `first_lost` on may have reached the server."""

    def __init__(self, first_lost):
        self.first_lost, self.minutes = first_lost, 0

    def monotonic(self):
        return 60.0 * self.minutes

    def sleep(self, seconds):
        pass

    def call(self, server, method, request, metadata, timeout):
        self.minutes += 1
        raise _wire.Failure("UNAVAILABLE", "connection reset" if self.minutes > self.first_lost else "failed to connect to all addresses")


class BusyWire(OutageWire):
    """Rejects every call after a minute, unless its timeout ends first."""

    def call(self, server, method, request, metadata, timeout):
        self.minutes += min(1, timeout / 60)
        raise _wire.Failure("UNAVAILABLE", "any text", "OVERLOADED") if timeout >= 60 else _wire.Failure("DEADLINE_EXCEEDED", "too late")


def losing_client(losses, **options):
    client = nokv.Client(SERVERS, **{**OPTIONS, **options})
    wire = client._connection._wires[os.getpid()] = LosingWire(CLIENT._connection._wire(), losses)
    return client, wire


class ClientTest(Case):
    def test_the_package_is_installed_outside_the_source_tree(self):
        self.assertTrue(nokv.__file__.startswith(os.environ["PYTHONPATH"]), nokv.__file__)
        for name in ("py.typed", "fsmeta/v1/fsmeta_pb2.pyi"):
            self.assertTrue(os.path.exists(os.path.join(os.path.dirname(nokv.__file__), name)), name)
        for method in fsmeta_pb2.DESCRIPTOR.services_by_name["FSMetadata"].methods:
            self.assertTrue(hasattr(fsmeta_pb2_grpc.FSMetadataServicer, method.name), method.name)

    def test_a_call_to_a_lost_region_is_retried(self):
        client = nokv.Client(SERVERS, **OPTIONS)
        wire = client._connection._wires[os.getpid()] = LostRegionWire()
        self.assertReason("NOT_FOUND", client.stat, self.top)
        self.assertEqual(3, wire.calls)

    def test_the_stubs_match_the_proto_file(self):
        with open(os.environ["NOKV_DESCRIPTOR"], "rb") as file:
            served = FileDescriptorProto.FromString(file.read())
        self.assertTrue(served == FileDescriptorProto.FromString(fsmeta_pb2.DESCRIPTOR.serialized_pb),
                        "fsmeta.proto has changed; run clients/python/generate-stubs")

    def test_changes_and_listings_by_path(self):
        top = self.top
        created = CLIENT.create(top + "/a/f\udcff", parents=True)
        CLIENT.link(top + "/a/f\udcff", top + "/b/g", parents=True)
        CLIENT.symlink("b", top + "/link")
        CLIENT.set_xattr(top + "/link/g", "user.k", b"v")
        CLIENT.set_attributes(nokv.Path("b/g", start=CLIENT.stat(top).inode), mode=0o600, size=3)
        entry = CLIENT.stat(top.encode() + b"/a/f\xff", xattrs=True)
        self.assertEqual((created.inode, 2, 0o600, {"user.k": b"v"}), (entry.inode, entry.links, entry.mode, entry.xattrs))
        self.assertEqual(["a/", "a/f\udcff", "b/", "b/g", "link"], [key for key, _ in CLIENT.walk(top)])
        self.assertEqual(nokv.Usage(2, 3, 4), CLIENT.du(top))
        self.assertReason("NOT_A_DIRECTORY", CLIENT.stat, nokv.Path(top + "/link/g", symlinks="none"))
        self.assertIsInstance(self.assertReason("ALREADY_EXISTS", CLIENT.rename, top + "/a", top + "/b", overwrite=False),
                              FileExistsError)
        CLIENT.exchange(top + "/a", top + "/b")
        CLIENT.remove_xattr(top + "/a/g", "user.k")
        CLIENT.unlink(top + "/a/g")
        CLIENT.rmdir(top + "/a")
        CLIENT.remove_tree(top + "/b")
        self.assertEqual(["link"], [entry.name for entry in CLIENT.listdir(top)])
        missing = pickle.loads(pickle.dumps(self.assertReason("NOT_FOUND", CLIENT.stat, top + "/a")))
        self.assertIsInstance(missing, FileNotFoundError)
        self.assertReason("MOUNT_NOT_FOUND", CLIENT.with_mount("none").exists, "/")

    def test_the_pages_of_a_listing_have_one_version(self):
        CLIENT.transact([steps.mkdir(self.top + "/d")] + [steps.create(steps.result_of(0, f"{i:04}")) for i in range(1001)],
                        when=[nokv.exists(self.top)])
        listing, tree = CLIENT.listdir(self.top + "/d"), CLIENT.walk(self.top + "/d")
        next(listing), next(tree)
        CLIENT.rename(self.top + "/d", self.top + "/moved")
        self.assertEqual((1000, 1000), (len(list(listing)), len(list(tree))))

    def test_conditional_writes_lose_no_update(self):
        path = self.top + "/counter"
        CLIENT.put(path, Content.inline(b"0"), when=[nokv.absent()])
        self.assertReason("CONDITION_FAILED", CLIENT.put, path, Content.inline(b"9"), when=[nokv.absent()])
        self.assertReason("CONDITION_FAILED", CLIENT.put, path + "2", Content.inline(b"9"), when=[nokv.exists()])

        def increment(_):
            while True:
                entry = CLIENT.stat(path, content=True)
                try:
                    return CLIENT.put(path, Content.inline(b"%d" % (int(entry.content.data) + 1)), when=[nokv.unchanged(entry)])
                except nokv.ConditionFailed:
                    continue

        with ThreadPoolExecutor(8) as threads:
            list(threads.map(increment, range(8)))
        self.assertEqual(b"8", CLIENT.stat(path, content=True).content.data)
        results = CLIENT.transact([steps.link(path, path, when=[nokv.absent().of_destination()]).allowing_failure(),
                                   steps.unlink(path)])
        self.assertEqual(["CONDITION_FAILED", None], [result.error and result.error.reason for result in results])

    def test_extents_are_paged_and_clipped(self):
        path, blob = self.top + "/f", CLIENT.begin_uploads()[0]
        CLIENT.renew_uploads([blob])
        extents = [Extent(3 * i, 2, blob, i) for i in range(1010)]
        CLIENT.put(path, Content.of_extents(extents[:-2]))
        CLIENT.write(path, extents[-2:-1])
        CLIENT.append(path, [Extent(1, 2, blob, 1009)])
        entry = CLIENT.stat(path, content=True)
        CLIENT.truncate(path, 0)
        self.assertEqual(extents, list(CLIENT.extents(entry)))
        self.assertEqual([Extent(4, 1, blob, 2), *extents[2:1005], Extent(3015, 1, blob, 1005)],
                         list(CLIENT.extents(entry, 4, 3016)))
        self.assertRaises(ValueError, CLIENT.put, path, entry.content)

    def test_put_splits_a_long_list_of_extents(self):
        blob = CLIENT.begin_uploads()[0]
        extents = [Extent(3 * i, 2, blob, i) for i in range(5)]
        with mock.patch("nokv.client._MAX_EXTENTS", 2):
            for content in (Content.of_extents(extents, 20, "first"), Content.of_extents(extents[1:], checksum="second")):
                CLIENT.put(self.top + "/f", content)
                self.assertEqual(content, CLIENT.stat(self.top + "/f", content=True).content)

    def test_a_lost_response_does_not_repeat_the_change(self):
        client, wire = losing_client(2)
        client.create(self.top + "/once")
        self.assertEqual([False, True, True], wire.retry_marks)
        step = steps.create(self.top + "/unknown")
        unknown = self.assertReason("UNKNOWN_OUTCOME", losing_client(1000, timeout=0.001)[0].apply, step)
        self.assertEqual("unknown", CLIENT.apply(step, request_id=unknown.request_id).name)

    def test_a_change_is_not_resent_after_its_response_may_have_expired(self):
        def minutes(reason, first_lost, call):
            client = nokv.Client(SERVERS, **{**OPTIONS, "timeout": 3600, "leader_routing": False})
            wire = client._connection._wires[os.getpid()] = OutageWire(first_lost)
            with mock.patch("nokv._connection.time", wire):
                self.assertReason(reason, call, client)
            return wire.minutes

        step = steps.create(self.top + "/f")
        self.assertEqual(10, minutes("UNKNOWN_OUTCOME", 0, lambda client: client.apply(step)))
        self.assertEqual(30, minutes("UNKNOWN_OUTCOME", 20, lambda client: client.apply(step)))
        self.assertEqual(4, minutes("UNKNOWN_OUTCOME", 60, lambda client: client.apply(step, request_id=os.urandom(16))))
        self.assertEqual(60, minutes("IO_ERROR", 60, lambda client: client.apply(step)))
        self.assertEqual(60, minutes("IO_ERROR", 0, lambda client: client.stat(self.top)))

    def test_a_queued_change_is_not_resent_if_the_deadline_would_cut_it_short(self):
        client = nokv.Client(SERVERS, **{**OPTIONS, "timeout": 330, "leader_routing": False})
        wire = client._connection._wires[os.getpid()] = BusyWire(0)
        with mock.patch("nokv._connection.time", wire):
            self.assertReason("OVERLOADED", client.apply, steps.create(self.top + "/f"))
        self.assertEqual(5, wire.minutes)

    def test_an_unreachable_server_is_skipped(self):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            address = "127.0.0.1:%d" % closed.getsockname()[1]
            with nokv.Client(f"{address},{SERVERS}", **OPTIONS) as client:
                client.retire_snapshot(client.snapshot(self.top))
            with nokv.Client(address, timeout=0.2) as client, self.assertRaises(nokv.NokvError):
                client.create("/f")

    def test_users_and_identities_are_checked(self):
        with nokv.Client(SERVERS, **{**OPTIONS, "password": "wrong"}) as client:
            self.assertReason("NOT_AUTHENTICATED", client.stat, "/")
        with nokv.Client(SERVERS, identity=nokv.Identity(7, 7), **OPTIONS) as client:
            self.assertReason("PERMISSION_DENIED", client.create, self.top + "/f")
        self.assertRaises(ValueError, nokv.Client, "db.example", user="admin", password="secret")
        self.assertRaises(ValueError, nokv.Client, "admin:secret@localhost")
