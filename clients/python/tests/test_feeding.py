"""Concurrent batches, the cache of listed snapshots, appends, and the root of the file system."""

import os
import pickle
import signal
import threading
import time
from unittest import mock

import fsspec.callbacks

import nokv
from nokv import Content, Storage, _snapshot_cache, steps
from support import CLIENT, FileSystemCase, MountCase
from test_batches import CountingWire

WAIT_SECONDS = 120


def count_calls(case, fs):
    """Returns the list to which the file system adds the method of each call. The periodic calls are left out."""
    connection = fs._client._connection
    wire = CountingWire(connection._wire())
    for patch in (mock.patch.dict(connection._wires, {os.getpid(): wire}), mock.patch("nokv.admin._MOUNT_CACHE_SECONDS", 3600)):
        patch.start()
        case.addCleanup(patch.stop)
    return wire.methods


class ObservedStore(nokv.FsspecBlobStore):
    """A blob store whose reads wait for each other in groups, and which records how many were in flight."""

    def __init__(self, url, group):
        super().__init__(url)
        self.barrier, self.reading, self.peak = threading.Barrier(group), [], 0

    def read(self, blob, start, end):
        self.reading.append(blob)
        try:
            self.barrier.wait(WAIT_SECONDS)
            self.peak = max(self.peak, len(self.reading))
            return super().read(blob, start, end)
        finally:
            self.reading.pop()


class BatchTest(FileSystemCase):
    def setUp(self):
        super().setUp()
        self.files = {f"{self.root}/{i:02}": os.urandom(5000) for i in range(12)}
        self.fs.pipe(self.files)

    def test_batches_are_read_concurrently(self):
        store, names = ObservedStore(str(self.local / "blobs"), 6), list(self.files)
        fs = self.filesystem(blobs=store, batch_size=6)
        self.assertEqual(self.files, fs.cat(names))
        self.assertEqual([data[5:9] for data in self.files.values()], fs.cat_ranges(names, 5, 9))
        self.assertEqual(list(self.files.values()), list(fs.get_mapper(self.root).getitems(f"{i:02}" for i in range(12)).values()))
        progress = fsspec.callbacks.Callback()
        fs.get(self.root + "/", str(self.local / "copy"), recursive=True, callback=progress)
        self.assertEqual(list(self.files.values()), [path.read_bytes() for path in sorted((self.local / "copy").iterdir())])
        self.assertEqual((progress.size, 6), (progress.value, store.peak))
        self.assertEqual([], [thread for thread in threading.enumerate() if thread.name == "nokv-read"])

    def test_the_bytes_in_flight_are_limited(self):
        for limit, reads in ((10_000, 2), (1, 1)):
            store = ObservedStore(str(self.local / "blobs"), reads)
            fs = self.filesystem(blobs=store, batch_bytes=limit, skip_instance_cache=True)
            self.assertEqual(self.files, fs.cat(list(self.files)))
            fs.get(list(self.files), str(self.local / "copy") + "/")
            self.assertEqual(reads, store.peak)
        self.assertRaises(ValueError, self.filesystem, batch_size=0)

    def test_only_a_missing_file_is_returned_as_an_error(self):
        names = [*self.files, self.root + "/missing"]
        self.assertRaises(FileNotFoundError, self.fs.cat, names)
        self.assertEqual(self.files, self.fs.cat(names, on_error="omit"))
        self.assertIsInstance(self.fs.cat_ranges(names, 0, 1)[-1], FileNotFoundError)
        self.store.delete(CLIENT.stat(self.top + "/07", content=True).content.extents[0].blob)
        self.assertReason("IO_ERROR", self.fs.cat, names, on_error="omit")
        self.assertReason("IO_ERROR", self.fs.get, list(self.files), str(self.local / "copy") + "/")
        self.assertEqual([], [path for path in (self.local / "copy").iterdir() if path.name == "07" or path.suffix])

    def test_a_child_that_is_forked_during_a_batch_reads_its_own(self):
        store, names = ObservedStore(str(self.local / "blobs"), 3), list(self.files)[:2]
        fs = self.filesystem(blobs=store)
        batch = threading.Thread(target=fs.cat, args=(names,), daemon=True)
        batch.start()
        deadline = time.monotonic() + WAIT_SECONDS
        while store.barrier.n_waiting < 2:
            self.assertLess(time.monotonic(), deadline)
            batch.join(0.01)
        child = os.fork()
        if child == 0:
            status = 1
            try:
                signal.alarm(WAIT_SECONDS)  # This limits the parent's wait.
                store.barrier = threading.Barrier(1)
                status = int(fs.cat(names) != {name: self.files[name] for name in names})
            finally:
                os._exit(status)
        store.barrier.wait(WAIT_SECONDS)
        batch.join(WAIT_SECONDS)
        self.assertEqual((False, 0), (batch.is_alive(), os.waitpid(child, 0)[1]))


class ListedSnapshotTest(MountCase):
    def setUp(self):
        super().setUp()
        lease = mock.patch.object(_snapshot_cache, "LEASE_SECONDS", 3600)
        lease.start()
        self.addCleanup(lease.stop)
        self.data = {f"/ds/{i % 2}/{i}": b"%d" % i for i in range(80)}
        self.client.transact(step for i, (name, data) in enumerate(self.data.items())
                             for step in (steps.create(name, parents=True), steps.set_content(steps.result_of(2 * i), Content.inline(data))))
        self.data["/ds/0/[large]"] = os.urandom(9000)
        self.fs.pipe_file(self.root + "/ds/0/[large]", self.data["/ds/0/[large]"])

    def expected(self, name):
        return {f"{self.root}@{name}{path}": data for path, data in self.data.items()}

    def expire(self):
        for listed in self.fs._listed._versions.values():
            listed.expires = 0.0

    def test_an_epoch_makes_no_call(self):
        (self.local / "object").write_bytes(b"located")
        self.client.set_storage(Storage(str(self.local / "store"), (self.local.as_uri(),)))
        self.client.put("/ds/1/located", Content.of_location((self.local / "object").as_uri(), 7, "sha256:0"))
        self.data["/ds/1/located"] = b"located"
        plain = self.client.snapshot("/ds", "v1")
        self.client.snapshot("/ds", "v2", fixed=True)
        self.fs.rm(self.root + "/ds/0", recursive=True)
        calls = count_calls(self, self.fs)
        self.fs._client.with_mount(self.client.mount).mount_info()
        for name, listing in (("v1", self.fs.find), ("v2", lambda top: self.fs.glob(top + "/*/*")),
                              (plain.version, lambda top: self.fs.ls(top + "/0", False) + self.fs.ls(top + "/1", False))):
            names, expected = listing(f"{self.root}@{name}/ds"), self.expected(name)
            calls.clear()
            self.assertEqual(expected, self.fs.cat(names))
            for path in names:
                with self.fs.open(path) as file:
                    self.assertEqual((expected[path], len(expected[path])), (file.read(), self.fs.size(path)))
            self.assertEqual([], calls)
            self.expire()
            self.assertEqual(expected, self.fs.cat(names, batch_size=1))
            self.assertLessEqual(len(calls), 3, calls)

    def test_a_worker_without_the_listing_soon_lists_by_itself(self):
        self.client.snapshot("/ds", "v1")
        fs, expected = self.filesystem(skip_instance_cache=True), self.expected("v1")
        calls = count_calls(self, fs)
        self.assertEqual(expected, {name: fs.cat_file(name) for name in expected})
        self.assertLessEqual(calls.count("Stat"), 2 * 17)
        with fs.open(name := next(iter(expected))) as file:
            self.assertEqual(expected[name], pickle.loads(pickle.dumps(file)).read())

    def test_a_full_cache_only_costs_calls(self):
        self.client.snapshot("/ds", "v1")
        fs = self.filesystem(snapshot_cache_bytes=5000)
        self.assertEqual(self.expected("v1"), fs.cat(fs.find(self.root + "@v1/ds")))
        self.assertLess(sum(listed.bytes for listed in fs._listed._versions.values()), 20_000)

    def test_a_moved_label_and_a_retired_snapshot_are_noticed(self):
        path = self.root + "@v1/ds/0/0"
        first = self.client.snapshot("/ds", "v1")
        self.fs.find(self.root + "@v1/ds")
        self.client.put("/ds/0/0", Content.inline(b"second"))
        second = self.client.snapshot("/ds", "v1")
        self.assertEqual(b"second", self.fs.cat_file(path))
        self.fs.find(self.root + "@v1/ds")
        # As if another process retired them.
        with mock.patch.object(nokv.trees, "snapshot_generation", nokv.trees.snapshot_generation):
            self.client.retire_snapshot(first)
            self.client.retire_snapshot(second)
        self.assertEqual(b"second", self.fs.cat_file(path))
        self.expire()
        self.assertReason("SNAPSHOT_NOT_FOUND", self.fs.cat_file, path)

    def test_a_listing_does_not_change_what_a_nested_label_means(self):
        self.client.snapshot("/ds", "v1")
        self.client.put("/ds/0/0", Content.inline(b"nested"))
        self.client.snapshot("/ds/0", "v1")
        path = self.root + "@v1/ds/0/0"
        self.assertEqual(b"nested", self.fs.cat_file(path))
        self.fs.find(self.root + "@v1/ds")
        self.assertEqual(b"nested", self.fs.cat_file(path))


class AppendTest(MountCase):
    def append(self, name, data):
        with self.fs.open(self.root + name, "ab") as file:
            file.write(data)
            return file.tell()

    def test_every_kind_of_content_is_extended(self):
        whole = b""
        for part, kind in ((b"new", "inline"), (b"", "inline"), (b"er", "inline"), (os.urandom(4096), "extents"), (b"!", "extents")):
            whole += part
            self.assertEqual(len(whole), self.append("/d/f", part))
            self.assertEqual((whole, kind), (self.fs.cat_file(self.root + "/d/f"), self.client.stat("/d/f", content=True).content.kind))
        (self.local / "object").write_bytes(b"located")
        self.client.set_storage(Storage(str(self.local / "store"), (self.local.as_uri(),)))
        self.fs._client.with_mount(self.client.mount).mount_info()
        self.client.put("/located", Content.of_location((self.local / "object").as_uri(), 7))
        self.client.symlink("located", "/link")
        with self.fs.open(self.root + "/link", "a") as text:
            text.write(" here")
        self.assertEqual((b"located here", b"located"), (self.fs.cat_file(self.root + "/located"), (self.local / "object").read_bytes()))
        self.assertRaises(IsADirectoryError, self.append, "/d", b"x")
        self.client.create("/unknown")
        self.client.set_attributes("/unknown", size=3)
        self.assertReason("UNSUPPORTED", self.append, "/unknown", b"x")

    def test_no_append_is_lost(self):
        lines = [bytes([65 + i]) * 1000 for i in range(8)]
        writers = [threading.Thread(target=self.append, args=("/log", line), daemon=True) for line in lines]
        for writer in writers:
            writer.start()
        for writer in writers:
            writer.join(WAIT_SECONDS)
        data = self.fs.cat_file(self.root + "/log")
        self.assertEqual(lines, sorted(data[at:at + 1000] for at in range(0, len(data), 1000)))

    def test_appends_join_a_transaction_and_are_discarded_by_an_exception(self):
        self.append("/old", b"a")
        with self.fs.transaction:
            self.fs.pipe_file(self.root + "/new", b"x")
            for name, data in (("/old", b"b"), ("/new", bytes(5000)), ("/old", b"c"), ("/new", b"y")):
                self.append(name, data)
            self.assertEqual(b"a", self.fs.cat_file(self.root + "/old"))
        with self.assertRaises(KeyError), self.fs.open(self.root + "/old", "ab") as file:
            file.write(b"lost")
            raise KeyError
        self.assertEqual({self.root + "/new": b"x" + bytes(5000) + b"y", self.root + "/old": b"abc"}, self.fs.cat(self.fs.find(self.root)))


class RootTest(MountCase):
    def test_the_root_lists_the_mounts(self):
        self.fs.pipe_file(self.root + "/f", b"x")
        self.assertEqual(["/" + mount.name for mount in CLIENT.mounts()], self.fs.ls("/", detail=False))
        self.assertIn({"name": self.root, "type": "directory", "size": 0}, self.fs.ls("/"))
        self.assertEqual("directory", self.fs.info("/")["type"])
        walk = self.fs.walk("/")
        next(walk)[1][:] = [self.client.mount]
        self.assertEqual([(self.root, [], ["f"])], list(walk))
