import dataclasses
import multiprocessing
import os
import pickle

import fsspec
import pandas

import nokv
from nokv import Content, Extent
from support import CLIENT, OPTIONS, SERVERS, FileSystemCase, control


def read_in_worker(filesystem, path):
    with CLIENT.watch("/") as watch:
        CLIENT.mkdir(f"/worker-{os.getpid()}")
        return filesystem.cat_file(path), watch.poll(120).kind


class FileSystemTest(FileSystemCase):
    def test_files_are_written_atomically(self):
        fs, path, data = self.fs, self.root + "/d/large", os.urandom(20_000)
        with fs.open(path, "wb", block_size=6_000) as file:
            for start in range(0, len(data), 1_000):
                file.write(data[start:start + 1_000])
            self.assertFalse(fs.exists(path))
        with self.assertRaises(KeyError), fs.open(path, "wb") as file:
            file.write(b"partial")
            raise KeyError
        self.assertRaises(FileExistsError, fs.open, path, "xb")
        fs.cp_file(path, self.root + "/copy")
        self.assertEqual(4, len(list(self.local.glob("blobs/*/*"))))
        with fs.open(path) as file:
            fs.pipe_file(path, b"small")
            file.seek(5_990)
            self.assertEqual(data[5_990:6_010], pickle.loads(pickle.dumps(file)).read(20))
        fs.mv(self.root + "/d", self.root + "/e/moved")
        self.assertEqual((b"small", data[-5:]), (fs.cat(self.root + "/e/moved/large"), fs.cat_file(self.root + "/copy", -5)))
        self.assertEqual([self.root + "/copy", self.root + "/e/moved/large"], fs.find(self.root))
        self.assertEqual([self.root + "/e/moved/large"], fs.glob(self.root + "/*/*/l*"))
        fs.rm(self.root + "/e", recursive=True)
        self.assertEqual([self.root + "/copy"], fs.ls(self.root, detail=False))

    def test_moves_and_removals_touch_only_what_they_name(self):
        fs, root = self.fs, self.root
        kept = CLIENT.put(self.top + "/runs/f", Content.inline(b"kept"), parents=True)
        for link in ("/latest", "/old/a", "/older/b"):
            CLIENT.symlink(self.top + "/runs", self.top + link, parents=True)
        fs.rm([root + "/latest", root + "/old/*", root + "/older"], recursive=True)
        fs.mv(root + "/runs/f", root + "/runs/")
        fs.mv(root + "/runs", root + "/runs", recursive=True)
        fs.mv(root + "/runs/*", root + "/old")
        self.assertReason("CROSS_MOUNT", fs.mv, root + "/old/f", "/other/dir/")
        self.assertReason("NOT_EMPTY", fs.rm, root + "/old")
        self.assertEqual([root + "/old/f"], fs.find(root))
        self.assertEqual(kept.inode, fs.info(root + "/old/f")["ino"])
        fs.rm(root + "/runs", recursive=True)
        CLIENT.set_attributes(self.top, mode=0o777)
        owner = fsspec.filesystem("nokv", servers=SERVERS, identity=nokv.Identity(7, 7), **OPTIONS)
        owner.pipe_file(root + "/own/d/f", b"x")
        owner.rm(root + "/own", recursive=True)
        self.assertEqual([root + "/old"], fs.ls(root, detail=False))

    def test_pandas_reports_a_wrong_password(self):
        # If botocore is installed, pandas adds this option to its second attempt.
        for retry in ({}, {"anon": True}):
            self.assertRaises(nokv.PermissionDenied, pandas.read_csv, f"nokv://{SERVERS}{self.root}/a.csv",
                              storage_options={**OPTIONS, "password": "wrong", **retry})

    def test_missing_bytes_are_an_error(self):
        blob = CLIENT.begin_uploads()[0]
        self.store.write(blob, b"abc")
        (self.local / "short").write_bytes(b"abc")
        CLIENT.put(self.top + "/sparse", Content.of_extents([Extent(1, 2, blob, 1)], size=4))
        CLIENT.put(self.top + "/blob", Content.of_extents([Extent(0, 4, blob)]))
        CLIENT.put(self.top + "/location", Content.of_location((self.local / "short").as_uri(), 4))
        CLIENT.create(self.top + "/unknown")
        CLIENT.set_attributes(self.top + "/unknown", size=4)
        self.assertEqual(b"\0bc\0", self.fs.cat_file(self.root + "/sparse"))
        self.assertReason("IO_ERROR", self.fs.cat_file, self.root + "/blob")
        self.assertReason("CONTENT_CHANGED", self.fs.cat_file, self.root + "/location")
        self.assertReason("UNSUPPORTED", self.fs.cat_file, self.root + "/unknown")
        for name in ("/sparse", "/location"):
            self.assertReason("UNSUPPORTED", nokv.ContentReader(CLIENT).read, CLIENT.stat(self.top + name, content=True))
        self.assertReason("UNSUPPORTED", self.fs.cp_file, self.root + "/unknown", self.root + "/copy")
        self.assertReason("SNAPSHOT_NOT_FOUND", self.fs.exists, "/default@none/f")

    def test_a_label_applies_only_to_the_paths_that_its_snapshot_covers(self):
        fs, old = self.fs, "/default@20261230" + self.top
        fs.pipe_file(self.root + "/train/x", b"train")
        fs.pipe_file(self.root + "/val/x", b"draft")
        fixed = CLIENT.snapshot(self.top + "/train", "20261230", fixed=True, message="first")
        self.assertEqual((True, self.top + "/train", "first", "admin"), (fixed.fixed, fixed.path, fixed.message, fixed.author))
        fs.pipe_file(self.root + "/val/x", b"finished")
        self.assertReason("SNAPSHOT_NOT_FOUND", fs.cat_file, old + "/val/x")
        self.addCleanup(CLIENT.retire_snapshot, CLIENT.snapshot(self.top + "/val", "20261230"))
        fs.rm(self.root + "/train", recursive=True)
        fs.pipe_file(self.root + "/train/x", b"replaced")
        self.assertEqual([b"train", b"finished"], [fs.cat_file(old + "/train/x"), fs.cat_file(old + "/val/x")])
        self.assertFalse(fs.exists(old + "/val/none"))
        self.assertEqual(nokv.ResolvedVersion(fixed.version, fixed), CLIENT.resolve_version("20261230", self.top + "/train"))
        self.assertIn((fixed.root, fixed.version), CLIENT.snapshot_blob_bytes())
        self.assertReason("ALREADY_EXISTS", CLIENT.snapshot, self.top + "/train", "20261230")
        self.assertReason("INVALID_ARGUMENT", CLIENT.snapshot, self.top, "other", fixed=True, ttl=1)
        self.assertReason("NOT_PERMITTED", CLIENT.retire_snapshot, fixed)
        CLIENT.retire_snapshot(fixed, force=True)

    def test_a_local_file_must_have_its_pinned_mtime(self):
        source = self.local / "source"
        source.write_bytes(b"old")
        os.utime(source, ns=(0, 1_000_000_123))
        CLIENT.put(self.top + "/f", dataclasses.replace(Content.of_location(source.as_uri(), 3), version_id="mtime:1000000123"))
        self.assertEqual(b"old", self.fs.cat_file(self.root + "/f"))
        source.write_bytes(b"new")
        os.utime(source, ns=(0, 2_000_000_000))
        self.assertReason("CONTENT_CHANGED", self.filesystem().cat_file, self.root + "/f")

    def test_a_forked_worker_reads_and_watches(self):
        self.fs.pipe_file(self.root + "/f", b"bytes")
        context = multiprocessing.get_context("fork")
        results = context.SimpleQueue()
        worker = context.Process(target=lambda: results.put(read_in_worker(self.fs, self.root + "/f")), daemon=True)
        with CLIENT.watch(self.top) as watch:
            worker.start()
            worker.join(120)
            self.assertEqual(0, worker.exitcode)
            self.assertEqual((b"bytes", "created"), results.get())
            pickle.loads(pickle.dumps(self.fs)).rm_file(self.root + "/f")
            self.assertEqual("removed", watch.poll(120).kind)

    def test_pandas_reads_a_snapshot_across_a_fail_over(self):
        frame = pandas.DataFrame({"number": range(30_000)})
        servers = control("servers")  # The leader comes first.
        url = f"nokv://{servers}/default@frames{self.top}"
        frame.to_csv(f"nokv://{servers}{self.root}/extents.csv", index=False, storage_options=self.options)
        frame[:10].to_csv(f"nokv://{servers}{self.root}/inline.csv", index=False, storage_options=self.options)
        source = self.local / "a source.csv"
        frame.to_csv(source, index=False)
        CLIENT.put(self.top + "/location.csv", Content.of_location(source.as_uri(), source.stat().st_size))
        data, blobs = source.read_bytes(), CLIENT.begin_uploads(2)
        for blob in blobs:
            self.store.write(blob, data)
        # With this many extents, the open file needs further calls after the leader has stopped.
        CLIENT.put(self.top + "/paged.csv", Content.of_extents(
            Extent(at, min(150, len(data) - at), blobs[at // 150 % 2], at) for at in range(0, len(data), 150)))
        CLIENT.snapshot(self.top, "frames")
        self.assertReason("READ_ONLY", self.fs.rm_file, url + "/inline.csv")
        for name in ("extents", "inline", "location", "paged"):
            self.fs.pipe_file(f"{self.root}/{name}.csv", b"overwritten\n")

        with nokv.Client(servers, **OPTIONS) as client, client.watch(self.top) as watch:
            client.create(self.top + "/before")
            with fsspec.filesystem("nokv", servers=servers, **self.options).open(url + "/paged.csv", block_size=4096) as file:
                header = file.readline()
                control("stop the leader")
                client.create(self.top + "/after")
                self.assertTrue(frame.equals(pandas.read_csv(file, names=[header.decode().strip()])))
            for name, expected in (("extents", frame), ("inline", frame[:10]), ("location", frame)):
                self.assertTrue(expected.equals(pandas.read_csv(f"{url}/{name}.csv", storage_options=self.options)), name)
            events = [watch.poll(120), watch.poll(120)]
            self.assertEqual([("created", "before"), ("created", "after")], [(event.kind, event.name) for event in events])
            self.assertIsNone(watch.poll(0))
        with CLIENT.watch(self.top, cursor=events[0].cursor) as resumed:
            self.assertEqual(events[1], resumed.poll(120))
