"""The blob store and the location prefixes of a mount, checksums, and pinned locations."""

import os
import pickle
import struct
import zlib
from unittest import mock

import nokv
from nokv import Content, Storage
from support import CLIENT, MountCase
from test_failures import Bucket, etag


class StoreTest(MountCase):
    def blob(self, path):
        extent, = self.client.stat(path, content=True).content.extents
        return extent, self.local / "store" / extent.blob[:2] / extent.blob

    def test_blobs_have_the_layout_of_the_java_library(self):
        data = os.urandom(150_000)
        self.fs.pipe_file(self.root + "/f", data)
        extent, file = self.blob("/f")
        sums = b"".join(struct.pack(">I", zlib.crc32(bytes.fromhex(extent.blob) + struct.pack(">Q", at) + data[at:at + 65536]))
                        for at in (0, 65536, 131072))
        self.assertEqual((150_000, data + sums), (extent.checksum_offset, file.read_bytes()))
        self.assertEqual(self.client.blob_ownership().owner + "\n", (self.local / "store/owner").read_text())
        for start, end in ((0, 150_000), (1, 2), (65535, 65537), (65536, 131072), (140_000, 140_001), (70_000, 150_000)):
            self.assertEqual(data[start:end], pickle.loads(pickle.dumps(self.fs)).cat_file(self.root + "/f", start, end))
        self.assertEqual(data, nokv.ContentReader(self.client).read(self.client.stat("/f", content=True)))
        with mock.patch("nokv._writing.MAX_DATA_BYTES", 100_000):
            self.fs.pipe_file(self.root + "/split", data)
        self.assertEqual([100_000, 50_000], [part.length for part in self.client.stat("/split", content=True).content.extents])
        self.assertEqual(data, self.fs.cat_file(self.root + "/split"))

    def test_a_private_store_admits_only_its_owner(self):
        store = self.local / "store"
        store.chmod(0o755)
        self.fs.pipe_file(self.root + "/shared", os.urandom(10_000))
        self.assertEqual(0o755, store.stat().st_mode & 0o777)
        self.filesystem(blob_options={"private": True}).pipe_file(self.root + "/private", os.urandom(10_000))
        self.assertEqual(0o700, store.stat().st_mode & 0o777)
        nokv.FsspecBlobStore(str(self.local / "new/store"), private=True).write("00" * 16, b"bytes")
        self.assertEqual(0o700, (self.local / "new/store").stat().st_mode & 0o777)

    def test_a_damaged_blob_is_an_error(self):
        data = os.urandom(150_000)
        self.fs.pipe_file(self.root + "/f", data)
        self.fs.cp_file(self.root + "/f", self.root + "/copy")
        file = self.blob("/f")[1]
        good = file.read_bytes()
        for at in (70_000, 150_005):
            file.write_bytes(good[:at] + bytes([good[at] ^ 1]) + good[at + 1:])
            self.assertEqual(data[:65536], self.fs.cat_file(self.root + "/f", 0, 65536))
            self.assertReason("CORRUPTION", self.fs.cat_file, self.root + "/f", 65536, 65537)
            self.assertReason("CORRUPTION", self.fs.cat_file, self.root + "/copy")
        file.write_bytes(data)
        self.assertReason("IO_ERROR", self.fs.cat_file, self.root + "/f")

    def test_only_the_owner_writes_to_a_store_or_deletes_from_it(self):
        store = nokv.MountBlobStore(self.client)
        self.assertReason("IO_ERROR", store.delete, "ab" * 16)
        (self.local / "store/owner").write_text("another-1\n")
        self.assertReason("IO_ERROR", self.fs.pipe_file, self.root + "/f", bytes(5000))
        self.assertReason("IO_ERROR", store.delete, "ab" * 16)
        self.client.set_storage(Storage(str(self.local / "unmounted")))
        self.assertReason("IO_ERROR", self.filesystem(timeout=121).pipe_file, self.root + "/f", bytes(5000))
        self.assertEqual(["owner", "store"], sorted(path.name for path in self.local.rglob("*")))

    def test_the_option_blobs_applies_only_to_a_mount_without_a_store(self):
        fs, data = self.filesystem(blobs=str(self.local / "option")), os.urandom(5000)
        fs.pipe_file(self.root + "/f", data)
        fs.cp_file(self.root + "/f", "/default" + self.top + "/f")
        self.assertEqual([1, 1], [len(list(self.local.glob(name + "/*/*"))) for name in ("store", "option")])
        self.assertEqual(data, fs.cat_file("/default" + self.top + "/f"))


class LocationTest(MountCase):
    def test_locations_are_read_only_below_the_prefixes(self):
        for name in ("a b/in", "a bc/out", "out"):
            (self.local / name).parent.mkdir(exist_ok=True)
            (self.local / name).write_bytes(b"data")
        (self.local / "a b/link").symlink_to(self.local / "out")
        Bucket.objects.update({"bucket://b/a/in": b"data", "bucket://b/ab": b"data", "bucket://b/a/../ab": b"data"})
        top = (self.local / "a b").as_uri()
        self.client.set_storage(Storage(location_prefixes=(top, "bucket://b/a")))
        for location in (top + "/in", top.replace("file://", "file:") + "/in", "bucket://b/a/in"):
            self.client.put("/f", Content.of_location(location, 4))
            self.assertEqual(b"data", self.fs.cat_file(self.root + "/f"))
        permissive = self.filesystem(locations={"file": {}, "bucket": {}})
        for location in (top + "c/out", top + "/../out", top + "/%2e%2E/out", top + "%2f..%2fout", top + "/link",
                         top.replace("file://", "file://localhost") + "/in", "bucket://b/ab", "bucket://b/a/../ab"):
            self.client.put("/f", Content.of_location(location, 4))
            for fs in (self.fs, permissive):
                with self.subTest(location):
                    self.assertReason("NOT_PERMITTED", fs.cat_file, self.root + "/f")

    def test_a_mount_with_only_a_blob_store_allows_no_location(self):
        Bucket.objects["bucket://b/key"] = b"data"
        content, fs = Content.of_location("bucket://b/key", 4), self.filesystem(locations={"bucket": {}})
        self.client.put("/f", content)
        CLIENT.put(self.top + "/f", content)
        self.assertReason("NOT_PERMITTED", fs.cat_file, self.root + "/f")
        self.assertEqual(b"data", fs.cat_file("/default" + self.top + "/f"))

    def test_a_location_is_pinned_by_its_etag(self):
        self.client.set_storage(Storage(location_prefixes=("bucket://b",)))
        Bucket.objects["bucket://b/pinned"] = b"data"
        content = Content.of_location("bucket://b/pinned", 4, "0" * 32, etag=etag(b"data"))
        self.client.put("/f", content)
        self.fs.cp_file(self.root + "/f", self.root + "/copy")
        self.assertEqual((content, b"data"), (self.client.stat("/copy", content=True).content, self.fs.cat_file(self.root + "/f")))
        Bucket.objects["bucket://b/pinned"] = b"DATA"
        self.assertReason("CONTENT_CHANGED", self.fs.cat_file, self.root + "/copy")
