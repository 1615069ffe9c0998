"""Bytes that pass through the server."""

import concurrent.futures
import contextlib
import importlib.util
import multiprocessing
import os
import pickle
import shutil
import socket
import threading
from unittest import mock

import grpc
from support import MountCase

import nokv
from nokv import _batches, _blob_route, _transfers, _wire, blobs
from nokv._connection import Connection


class ServedTest(MountCase):
    def setUp(self):
        super().setUp()
        self.client.set_option("serve_blobs", True)
        (self.local / "store/owner").write_text(self.client.blob_ownership().owner)
        self.calls = []
        transfer = Connection.transfer

        def counted(connection, server, call, extra):
            self.calls.append(call.method)
            return transfer(connection, server, call, extra)

        self.patches = contextlib.ExitStack()
        self.addCleanup(self.patches.close)
        self.patches.enter_context(mock.patch.object(Connection, "transfer", counted))

    def move_to_laptop(self, store="store"):
        """Makes the path of the blob store lead to a copy in this process, and returns that copy."""
        copy = shutil.copytree(self.local / store, self.local / "laptop" / store)
        self.patches.enter_context(mock.patch.object(blobs, "local_path", lambda _: str(copy)))
        return copy

    def test_a_copy_of_the_store_gets_no_bytes(self):
        copy, data, path = self.move_to_laptop(), os.urandom(5_000_000), self.root + "/f"
        self.fs.pipe_file(path, data)
        self.client.snapshot("/", "v1")
        self.fs.cp_file(path, path + "2")
        with self.fs.open(path + "2", "ab") as file:
            file.write(b"end")
        self.fs.rm(path)
        self.assertEqual(data + b"end", self.fs.cat_file(path + "2"))
        self.assertEqual(data[4_100_000:4_300_000], pickle.loads(pickle.dumps(self.fs)).cat_file(self.root + "@v1/f", 4_100_000, 4_300_000))
        self.assertEqual(["owner"], os.listdir(copy))
        self.patches.close()
        self.assertEqual(data + b"end", blobs.ContentReader(self.client).read(self.client.stat("/f2", content=True)))

    def test_a_copied_project_is_rejected_without_the_option(self):
        store = "data-blobs/" + self.client.blob_ownership().owner
        shutil.copytree(self.local / "store", self.local / store)
        self.client.set_storage(nokv.Storage(str(self.local / store)))
        self.client.set_option("serve_blobs", False)
        self.move_to_laptop(store)
        self.assertIn("--serve-blobs", str(self.assertReason("IO_ERROR", self.fs.pipe_file, self.root + "/f", bytes(5000))))
        self.assertFalse(self.client.exists("/f"))

    def test_a_shared_directory_is_used_directly_until_it_is_forbidden(self):
        with mock.patch.object(_transfers, "_directory_id", lambda _: "another machine"):
            self.fs.pipe_file(self.root + "/f", bytes(5000))
        self.assertEqual({"ProbeBlobStore"}, set(self.calls))
        with mock.patch.object(blobs.FsspecBlobStore, "_locate", side_effect=PermissionError):
            self.fs.pipe_file(self.root + "/g", b"g" * 5000)
            self.assertEqual(b"g" * 5000, self.fs.cat_file(self.root + "/g"))

    def test_all_files_of_a_client_share_its_route(self):
        files = {f"{self.root}/{i}": os.urandom(5000) for i in range(5)}
        self.fs.pipe(files)
        for path, data in files.items():
            self.assertEqual(data, self.fs.cat_file(path))
        self.assertEqual(1, self.calls.count("ProbeBlobStore"))

    def test_a_bucket_is_used_only_after_its_probe_has_succeeded(self):
        probes = []
        for match, expected in ((_transfers.Match.NOT_AT_SERVER, False), (_transfers.Match.ONLY_SERVER, True)):
            route = _blob_route.BlobRoute(self.client.mount_info(), "")
            with mock.patch.object(_transfers.ServedBlobs, "probe", return_value=match):
                self.assertEqual([expected] * 2, [route.uses_server(self.client, probes.append) for _ in range(2)])
        self.assertEqual(2, len(probes))
        probes[1].set_result(True)
        self.assertFalse(route.uses_server(self.client, probes.append))

    def test_a_bucket_that_never_responds_delays_no_transfer(self):
        if importlib.util.find_spec("s3fs") is None:
            self.skipTest("s3fs is not installed")
        with socket.create_server(("127.0.0.1", 0)) as silent:
            self.client.set_storage(nokv.Storage("s3://acme/blobs", s3_endpoint="http://127.0.0.1:%d" % silent.getsockname()[1],
                                                 s3_region="us-east-1"))
            store = blobs.MountBlobStore(self.client, key="unrelated", secret="unrelated")
            with mock.patch.object(_transfers.ServedBlobs, "probe", return_value=_transfers.Match.ONLY_SERVER):
                self.assertTrue(store.uses_server())
                connection, _ = silent.accept()
                with connection:
                    self.assertIn(b" /acme/blobs/owner", connection.recv(65536))
                    self.assertTrue(store.uses_server())

    def test_small_files_share_their_calls(self):
        self.move_to_laptop()
        files = {f"{self.root}/{i}": os.urandom(5000 if i % 5 else 1) for i in range(20)}
        self.fs.pipe(files)
        self.assertEqual(files, self.fs.cat(list(files)))
        self.fs.get(list(files), str(self.local / "down") + "/")
        with self.fs.transaction:
            self.fs.put(str(self.local / "down"), self.root + "/up", recursive=True)
            self.assertFalse(self.client.exists("/up/1"))
        self.assertEqual(files[self.root + "/1"], self.fs.cat_file(self.root + "/up/1"))
        self.assertIn(self.calls.count("WriteBlobs"), range(2, 8))

    def test_a_failed_batch_commits_only_the_earlier_files(self):
        self.move_to_laptop()
        self.assertRaises(NotADirectoryError, self.fs.pipe, {self.root + name: bytes(5000) for name in ("/a", "/a/b", "/c")})
        self.assertEqual(["a"], [entry.name for entry in self.client.listdir("/")])

    def test_waiting_reads_share_a_call_and_keep_their_own_errors(self):
        sizes = []

        def call(items):
            sizes.append(len(items))
            return [12 // item for item in items]

        for items, expected in (([1, 2, 3], [12, 6, 4]), ([1, 0, 3], [12, None, 4])):
            queued = threading.Barrier(3)
            with mock.patch.object(_batches, "server_call", lambda lock=threading.Lock(): (queued.wait(), lock)[1]):
                results = _batches.run(lambda item: _batches.combined("key", item, call), items, 3, 1, (ZeroDivisionError,))
            self.assertEqual(expected, [None if isinstance(one, Exception) else one for one in results])
        self.assertEqual([3, 3, 1, 1, 1], sizes)

    def test_a_damaged_or_missing_blob_is_no_missing_file(self):
        self.move_to_laptop()
        self.fs.pipe_file(self.root + "/f", b"x" * 5000)
        [blob] = (self.local / "store").glob("??/*")
        blob.write_bytes(bytes(5004))
        self.assertReason("CORRUPTION", self.fs.cat_file, self.root + "/f")
        blob.unlink()
        self.assertReason("IO_ERROR", self.fs.cat_file, self.root + "/f")

    def test_a_forked_worker_transfers_bytes(self):
        self.move_to_laptop()
        self.fs.pipe_file(self.root + "/f", b"x" * 5000)
        worker = multiprocessing.get_context("fork").Process(
            target=lambda: self.fs.pipe_file(self.root + "/g", self.fs.cat_file(self.root + "/f")))
        worker.start()
        worker.join()
        self.assertEqual(b"x" * 5000, self.fs.cat_file(self.root + "/g"))

    def test_the_variable_selects_the_server(self):
        store = blobs.MountBlobStore(self.client)
        self.assertFalse(store.uses_server())
        with mock.patch.dict(os.environ, NOKV_BLOB_ACCESS="server"):
            self.assertTrue(store.uses_server())
        with mock.patch.dict(os.environ, NOKV_BLOB_ACCESS="yes"):
            self.assertReason("INVALID_ARGUMENT", store.uses_server)

    def test_a_stalled_server_is_left(self):
        released = threading.Event()
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler(
            "nokv.fsmeta.v1.FSMetadata", {"ReadBlobs": grpc.unary_unary_rpc_method_handler(lambda *_: bytes(released.wait()))})])
        address = "127.0.0.1:%d" % server.add_insecure_port("127.0.0.1:0")
        server.start()
        self.addCleanup(lambda: (released.set(), server.stop(None).wait()))
        with nokv.Client(address) as client:
            with self.assertRaisesRegex(_wire.Failure, "no progress"):
                client._connection.transfer(address, _wire.Transfer("ReadBlobs", [b"x"], 0.05), ())


class OwnerTest(MountCase):
    def test_omitted_values_come_from_the_directory(self):
        self.client.set_option("posix_defaults", True)
        self.client.mkdir("/d", uid=7, gid=8)
        self.fs.pipe_file(self.root + "/d/e/f", b"x")
        self.client.symlink("e", "/d/link")
        self.client.create("/d/explicit", uid=0, mode=0o600)
        self.assertEqual([(7, 8, 0o755), (7, 8, 0o644), (7, 8, 0o777), (0, 8, 0o600)],
                         [(entry.uid, entry.gid, entry.mode) for entry in map(self.client.stat, ("/d/e", "/d/e/f", "/d/link", "/d/explicit"))])

    def test_root_leaves_a_private_store_usable_by_its_owner(self):
        if os.geteuid() != 0:
            self.skipTest("only root may give files to other users")
        os.chown(self.local / "store", 4321, -1)
        os.chmod(self.local / "store", 0o700)
        self.fs.pipe_file(self.root + "/f", bytes(5000))
        [blob] = (self.local / "store").glob("??/*")
        self.assertEqual((4321, 4321), (blob.stat().st_uid, blob.parent.stat().st_uid))
