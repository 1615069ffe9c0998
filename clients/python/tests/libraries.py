"""zarr, xarray, Hugging Face's datasets and PyTorch on nokv:// URLs."""

import os
import unittest

os.environ.update(HF_HUB_OFFLINE="1", HF_DATASETS_OFFLINE="1", HF_HUB_DISABLE_TELEMETRY="1", HF_HOME=os.path.abspath("hf"),
                  HF_DATASETS_DISABLE_PROGRESS_BARS="1")

import numpy

from support import OPTIONS, SERVERS, MountCase


class Files:
    """A data set for a DataLoader. A spawned worker imports this module."""

    def __init__(self, fs, paths):
        self.fs, self.paths = fs, paths

    def __len__(self):
        return len(self.paths)

    def __getitem__(self, index):
        return os.getpid(), self.fs.cat_file(self.paths[index])


class LibraryTest(MountCase):
    def url(self, path, snapshot=""):
        return f"nokv://{SERVERS}{self.root}{snapshot}{path}"

    def test_zarr(self):
        import zarr
        values = numpy.random.default_rng(1).random((200, 100))
        for name, layout in (("/plain", {}), ("/sharded", {"shards": (100, 100)})):
            array = zarr.create_array(self.url(name), shape=values.shape, dtype="f8", chunks=(50, 50), storage_options=OPTIONS,
                                      **layout)
            array[:] = values
            version = self.client.snapshot(name).version
            array[:100] = 0
            self.assertEqual(0, array[:100].sum())
            old = zarr.open_array(self.url(name, f"@{version}"), mode="r", storage_options=OPTIONS)
            numpy.testing.assert_array_equal(values, old[:])
            numpy.testing.assert_array_equal(values[60:70, 60:70], old[60:70, 60:70])
        self.assertEqual([], list(zarr.open_group(self.url("/plain"), mode="w", storage_options=OPTIONS)))
        for blob in self.local.glob("store/*/*"):
            blob.unlink()
        self.assertReason("IO_ERROR", old.__getitem__, slice(None))

    def test_xarray(self):
        import xarray
        data = xarray.Dataset({"t": (("day", "x"), numpy.random.default_rng(2).random((4, 900)))}, {"day": range(4)})
        data.isel(day=slice(2)).to_zarr(self.url("/weather"), storage_options=OPTIONS)
        data.isel(day=slice(2, 4)).to_zarr(self.url("/weather"), append_dim="day", storage_options=OPTIONS)
        xarray.testing.assert_identical(data, xarray.open_zarr(self.url("/weather"), storage_options=OPTIONS).load())

    def test_datasets(self):
        import datasets
        import pandas
        for part in range(2):
            frame = pandas.DataFrame({"n": range(2000 * part, 2000 * (part + 1))})
            frame.to_parquet(self.url(f"/d/{part}.parquet"), storage_options=OPTIONS)
            frame.to_csv(self.url(f"/d/{part}.csv.gz"), index=False, storage_options=OPTIONS)
        self.client.snapshot("/d", "v1")
        self.fs.rm(self.root + "/d", recursive=True)
        options = dict(OPTIONS)  # The library adds its own.
        for kind, pattern in (("parquet", "*.parquet"), ("csv", "*.csv.gz")):
            rows = datasets.load_dataset(kind, data_files=self.url("/d/" + pattern, "@v1"), split="train", streaming=True,
                                         storage_options=options)
            self.assertEqual(list(range(4000)), [row["n"] for row in rows], kind)
        # In offline mode, load_dataset rejects every URL unless it streams.
        datasets.Dataset.from_list(list(rows)).save_to_disk(self.url("/saved"), storage_options=options)
        self.assertEqual(3999, datasets.load_from_disk(self.url("/saved"), storage_options=options)[-1]["n"])

    def test_streaming_from_a_discovered_server(self):
        from unittest import mock
        import datasets
        self.fs.pipe(self.root + "/d/0.csv", b"n\n7\n")
        self.client.snapshot("/d", "v1")
        with mock.patch.dict(os.environ, NOKV_URL="nokv://" + os.environ["NOKV_SERVERS"]):
            for name in ("*.csv", "0.csv"):
                rows = datasets.load_dataset("csv", data_files=f"nokv://{self.root}@v1/d/{name}", split="train", streaming=True,
                                             storage_options=dict(OPTIONS))
                self.assertEqual([{"n": 7}], list(rows))

    def test_a_webdataset(self):
        import io
        import tarfile
        import datasets
        with self.fs.open(self.root + "/0.tar", "wb") as file, tarfile.open(fileobj=file, mode="w|") as archive:
            member = tarfile.TarInfo("a.txt")
            member.size = 3
            archive.addfile(member, io.BytesIO(b"cat"))
        rows = datasets.load_dataset("webdataset", data_files=self.url("/*.tar"), split="train", streaming=True,
                                     storage_options=dict(OPTIONS))
        self.assertEqual(["cat"], [row["txt"] for row in rows])

    def test_a_data_loader_with_workers(self):
        from torch.utils.data import DataLoader
        files = {f"{self.root}/{i}": os.urandom(2000 * i) for i in range(8)}
        self.fs.pipe(files)
        for context in ("fork", "spawn"):
            with self.subTest(context):
                loaded = list(DataLoader(Files(self.fs, self.fs.glob(self.root + "/*")), batch_size=None, num_workers=2,
                                         multiprocessing_context=context, timeout=600))
                self.assertEqual(list(files.values()), [data for _, data in loaded])
                self.assertEqual(2, len({pid for pid, _ in loaded} - {os.getpid()}))


class GuideTest(unittest.TestCase):
    def test_the_whole_guide_runs(self):
        from test_guides import run_python_guide
        self.assertEqual(*run_python_guide())
