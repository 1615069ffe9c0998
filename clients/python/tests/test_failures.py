"""A failure never looks like a missing file, an empty listing, other bytes or a complete file."""

import gc
import gzip
import hashlib
import io
import os
import pickle
import warnings
from unittest import mock

import fsspec
import pandas
from fsspec.spec import AbstractFileSystem

import nokv
from nokv import Content
from support import CLIENT, OPTIONS, SERVERS, FileSystemCase


def etag(data):
    return hashlib.md5(data).hexdigest()


class Bucket(AbstractFileSystem):
    """An object store with ETags, at bucket://KEY. `before_read` runs between the description of an object and its bytes."""

    protocol = "bucket"
    objects = {}
    before_read = []

    def info(self, path, **_):
        if path not in self.objects:
            raise FileNotFoundError(path)
        return {"name": path, "type": "file", "size": len(self.objects[path]), "ETag": f'"{etag(self.objects[path])}"'}

    def cat_file(self, path, start=None, end=None, **_):
        while self.before_read:
            self.before_read.pop()()
        return self.objects[path][start:end]


fsspec.register_implementation("bucket", Bucket)


class ReadFailureTest(FileSystemCase):
    def assertNotMissing(self, reason, call, *arguments, **options):
        self.assertNotIsInstance(self.assertReason(reason, call, *arguments, **options), FileNotFoundError)

    def assertEveryReadFails(self, reason, fs, root):
        for mapper in (fs.get_mapper(root), fsspec.FSMap(root, fs)):
            self.assertNotMissing(reason, mapper.get, "chunk")
            for on_error in ("raise", "omit", "return"):
                self.assertNotMissing(reason, mapper.getitems, ["chunk"], on_error=on_error)
        self.assertNotMissing(reason, fs.cat, [root + "/chunk"], on_error="omit")
        self.assertNotMissing(reason, fs.cat_ranges, [root + "/chunk"], [0], [1])
        (self.local / "copy").write_bytes(b"good")
        self.assertNotMissing(reason, fs.get, root + "/chunk", str(self.local / "copy"))
        self.assertEqual([b"good"], [found.read_bytes() for found in self.local.iterdir() if found.is_file()])

    def test_missing_bytes_are_not_a_missing_file(self):
        self.fs.pipe_file(self.root + "/blob/chunk", os.urandom(5_000))
        typo = self.filesystem(blobs=str(self.local / "typo"))
        self.assertEveryReadFails("IO_ERROR", typo, self.root + "/blob")
        CLIENT.put(self.top + "/location/chunk", Content.of_location((self.local / "gone").as_uri(), 4), parents=True)
        self.assertEveryReadFails("IO_ERROR", self.fs, self.root + "/location")
        self.assertEqual({}, self.fs.get_mapper(self.root).getitems(["absent"], on_error="omit"))
        self.assertEqual([self.root + "/blob/chunk"],
                         list(self.fs.cat([self.root + "/blob/chunk", self.root + "/absent"], on_error="omit")))

    def test_a_missing_mount_or_snapshot_is_not_a_missing_file(self):
        self.assertEveryReadFails("MOUNT_NOT_FOUND", self.fs, "/typo/array")
        self.assertEveryReadFails("SNAPSHOT_NOT_FOUND", self.fs, "/default@retired/array")

    def test_a_revoked_grant_is_not_a_missing_file(self):
        fs = self.filesystem(skip_instance_cache=True)
        mapper = fs.get_mapper(self.root + "/array")
        mapper["zarr.json"] = mapper["c/0"] = b"x"
        self.assertEqual((b"x", None), (mapper["zarr.json"], mapper.get("d/0")))
        # The server reports every path outside the user's grants as missing.
        with mock.patch.object(nokv.Client, "stat", side_effect=nokv.NotFound("NOT_FOUND", "hidden")):
            self.assertRaises(PermissionError, mapper.get, "c/0")
            self.assertRaises(FileNotFoundError, fs.cat_file, self.root + "/zarr.json")
        fs.rm(self.root + "/array", recursive=True)
        self.assertIsNone(mapper.get("c/0"))

    def test_a_rejected_call_is_not_an_empty_listing_or_a_deletion(self):
        self.fs.pipe_file(self.root + "/closed/f", b"x")
        CLIENT.set_attributes(self.top + "/closed", mode=0o700)
        fs, closed = self.filesystem(identity=nokv.Identity(7, 7)), self.root + "/closed"
        mapper = fs.get_mapper(closed)
        calls = [lambda: list(fs.walk(self.root)), lambda: fs.find(self.root), lambda: fs.glob(self.root + "/*/*"),
                 lambda: fs.du(self.root), lambda: fs.exists(closed + "/f"), lambda: fs.lexists(closed + "/f"),
                 lambda: fs.isfile(closed + "/f"), lambda: fs.isdir(closed + "/f"), lambda: list(mapper), lambda: "f" in mapper,
                 lambda: mapper.__delitem__("f"), pickle.loads(pickle.dumps(mapper)).clear,
                 lambda: fs.get(self.root, str(self.local / "tree"), recursive=True)]
        for index, call in enumerate(calls):
            with self.subTest(index):
                self.assertRaises(PermissionError, call)
        self.assertEqual([(self.root, ["closed"], []), (closed, [], ["f"])], list(self.fs.walk(self.root)))
        self.assertEqual([closed, self.root], [top for top, _, _ in self.fs.walk(self.root, topdown=False)])
        self.assertEqual([], list(self.fs.walk(self.root + "/absent")))

    def test_a_copy_does_not_skip_what_it_cannot_read(self):
        self.fs.pipe_file(self.root + "/tree/f", b"x")
        self.assertRaises(FileNotFoundError, self.fs.copy, [self.root + "/tree", self.root + "/absent"], self.root + "/to",
                          recursive=True)
        CLIENT.symlink("/nowhere", self.top + "/tree/dangling")
        self.assertRaises(FileNotFoundError, self.fs.copy, self.root + "/tree", self.root + "/to", recursive=True)
        self.assertRaises(ValueError, self.fs.get, self.root + "/tree/f", "s3://bucket/f")


class ChangedLocationTest(FileSystemCase):
    def add(self, name, data, checksum):
        Bucket.objects["bucket://" + name] = data
        CLIENT.put(f"{self.top}/{name}", Content.of_location("bucket://" + name, len(data), checksum))
        return f"{self.root}/{name}"

    def test_an_overwritten_object_is_an_error(self):
        old = b"0123456789"
        plain, prefixed = self.add("plain", old, etag(old)), self.add("prefixed", old, "etag:" + etag(old))
        listed = self.add("listed", old, hashlib.sha256(old).hexdigest())
        CLIENT.set_xattr(self.top + "/listed", "user.etag", etag(old).encode())
        for path in (plain, prefixed, listed):
            key = "bucket://" + path.rpartition("/")[2]
            self.assertEqual(old, self.fs.cat_file(path))
            for new in (b"abcdefghij", old + b"more", old[:5]):
                Bucket.objects[key] = new
                self.assertReason("CONTENT_CHANGED", self.fs.cat_file, path, 0, 3)
            Bucket.objects[key] = old
            Bucket.before_read.append(lambda: Bucket.objects.update({key: b"abcdefghij"}))
            self.assertReason("CONTENT_CHANGED", self.fs.cat_file, path)

    def test_an_open_file_never_mixes_two_objects(self):
        path = self.add("unknown", b"0123456789", "crc32c:1234")
        with self.fs.open(path, cache_type="none") as file:
            self.assertEqual(b"01234", file.read(5))
            Bucket.objects["bucket://unknown"] = b"abcdefghij"
            self.assertReason("CONTENT_CHANGED", pickle.loads(pickle.dumps(file)).read, 5)
            self.assertReason("CONTENT_CHANGED", file.read, 5)

    def test_an_md5_is_not_taken_for_an_etag(self):
        path = self.add("md5", b"0123456789", "0" * 32)
        CLIENT.set_xattr(self.top + "/md5", "user.md5", b"0" * 32)
        self.assertEqual(b"0123456789", self.fs.cat_file(path))

    def test_a_changed_local_file_is_an_error(self):
        source, path = self.local / "source", self.root + "/f"
        source.write_bytes(b"0123456789")
        entry = CLIENT.put(self.top + "/f", Content.of_location(source.as_uri(), 10))
        with self.fs.open(path, cache_type="none") as file:
            self.assertEqual(b"01234", file.read(5))
            source.write_bytes(b"abcdefghij")
            os.utime(source, ns=(0, 0))
            self.assertReason("CONTENT_CHANGED", file.read, 5)
        os.utime(source, ns=(0, entry.ctime_ns + 10**9))
        self.assertReason("CONTENT_CHANGED", self.fs.cat_file, path)
        source.write_bytes(b"a longer content")
        os.utime(source, ns=(0, 0))
        self.assertReason("CONTENT_CHANGED", self.fs.cat_file, path)


class WriteFailureTest(FileSystemCase):
    def setUp(self):
        super().setUp()
        self.path = self.root + "/f"
        self.url = f"nokv://{SERVERS}{self.path}"
        self.fs.pipe_file(self.path, b"good")

    def writers(self):
        """Yields each way to open the file, with a value to write and the function that decodes the stored bytes."""
        for mode, value in (("wb", b"new"), ("wt", "new")):
            for compression, decode in ((None, bytes), ("gzip", gzip.decompress)):
                yield lambda: self.fs.open(self.path, mode, compression=compression), value, decode
                yield lambda: fsspec.open(self.url, mode, compression=compression, **self.options), value, decode
        yield lambda: io.TextIOWrapper(io.BufferedWriter(self.fs.open(self.path, "wb"))), "new", bytes

    def test_an_exception_keeps_the_old_file(self):
        for index, (opener, value, decode) in enumerate(self.writers()):
            with self.subTest(index):
                self.fs.pipe_file(self.path, b"good")
                with self.assertRaises(KeyError), opener() as file:
                    file.write(value)
                    raise KeyError
                del file
                self.assertEqual(b"good", self.fs.cat_file(self.path))
                with opener() as file:
                    file.write(value)
                self.assertEqual(b"new", decode(self.fs.cat_file(self.path)))

    def test_pandas_keeps_the_old_file(self):
        class Broken:
            def __str__(self):
                raise KeyError

        frame = pandas.DataFrame({"value": ["first", Broken()]})
        self.assertRaises(KeyError, frame.to_csv, self.url, chunksize=1, storage_options=self.options)
        self.assertEqual(b"good", self.fs.cat_file(self.path))

    def test_the_finalizer_keeps_the_old_file_and_warns(self):
        for index, (opener, value, _) in enumerate(self.writers()):
            with self.subTest(index), warnings.catch_warnings(record=True) as caught:
                warnings.simplefilter("always", RuntimeWarning)
                file = opener()
                file = file.open() if isinstance(file, fsspec.core.OpenFile) else file
                file.write(value)
                del file
                gc.collect(1)
                self.assertEqual(b"good", self.fs.cat_file(self.path))
                self.assertEqual(1, sum("was never closed" in str(warning.message) for warning in caught))

    def test_close_fails_unless_it_has_written_the_file(self):
        file = self.fs.open(self.path, "w")
        try:
            raise KeyError
        except KeyError:
            self.assertRaises(KeyError, file.close)
            with self.fs.open(self.root + "/report", "w") as report:
                report.write("written by a handler")
        self.assertEqual(b"written by a handler", self.fs.cat_file(self.root + "/report"))
        file = fsspec.filesystem("nokv", servers=SERVERS, **OPTIONS).open(self.path, "wb", block_size=5_000)
        self.assertReason("UNSUPPORTED", file.write, bytes(5_000))
        self.assertReason("IO_ERROR", file.close)
        self.assertEqual(b"good", self.fs.cat_file(self.path))

    def test_a_transaction_commits_only_complete_files(self):
        with self.assertRaises(nokv.NokvError), self.fs.transaction:
            self.fs.pipe_file(self.root + "/first", b"x")
            unclosed = self.fs.open(self.path, "w")
            unclosed.write("half")
        self.assertEqual({self.path: b"good"}, self.fs.cat(self.root + "/*"))
        self.fs.pipe_file(self.path, b"after")
        self.assertEqual(b"after", self.fs.cat_file(self.path))
        with self.fs.transaction:
            with self.fs.open(self.path, "wt", compression="gzip") as file:
                file.write("new")
            self.assertEqual(b"after", self.fs.cat_file(self.path))
        self.assertEqual(b"new", gzip.decompress(self.fs.cat_file(self.path)))


class WildcardNameTest(FileSystemCase):
    def names(self):
        return [name[len(self.root) + 1:] for name in self.fs.find(self.root)]

    def test_a_removal_takes_the_named_file(self):
        for name in ("a[1].txt", "a1.txt", "b*", "bb", "d[12]/x.tmp", "d1/x.tmp", "p1", "p2", "p3"):
            self.fs.pipe_file(f"{self.root}/{name}", b"x")
        self.fs.rm(self.root + "/a[1].txt")
        self.assertRaises(FileNotFoundError, self.fs.rm, self.root + "/a[1].txt")
        self.fs.mv(self.root + "/b*", self.root + "/c")
        self.fs.rm([self.root + "/d[12]/*.tmp", self.root + "/p[1-2]"])
        mapper = self.fs.get_mapper(self.root)
        self.assertRaises(KeyError, mapper.__delitem__, "b*")
        self.assertRaises(FileNotFoundError, mapper.delitems, ["b*"])
        self.assertIsNone(mapper.get("b*"))
        self.assertEqual(["a1.txt", "bb", "c", "d1/x.tmp", "p3"], self.names())

    def test_reads_and_copies_take_the_named_file(self):
        fs, root = self.fs, self.root
        (self.local / "d[1]").mkdir()
        (self.local / "d[1]/a[1]").write_bytes(b"named")
        (self.local / "d[1]/a1").write_bytes(b"other")
        fs.put(str(self.local / "d[1]"), root + "/d[1]", recursive=True)
        fs.put(str(self.local / "d[1]/a[1]"), root + "/put")
        fs.copy(root + "/d[1]/a[1]", root + "/copied")
        fs.copy([root + "/d[1]/a[1]", root + "/d[1]/a1"], [root + "/first", root + "/second"])
        fs.get(root + "/d[1]/a[1]", str(self.local / "got"))
        self.assertEqual(["copied", "d[1]/a1", "d[1]/a[1]", "first", "put", "second"], self.names())
        with fsspec.open(f"nokv://{SERVERS}{root}/d[1]/a[1]", **self.options) as file:
            self.assertEqual([b"named"] * 6, [file.read(), (self.local / "got").read_bytes(), *(
                fs.cat(f"{root}/{name}") for name in ("d[1]/a[1]", "put", "copied", "first"))])
