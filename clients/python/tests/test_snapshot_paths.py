"""The paths through which a snapshot is read and restored."""

import nokv
from nokv import steps
from support import MountCase


class SnapshotPathTest(MountCase):
    def write(self, *paths):
        for path in paths:
            self.fs.pipe_file(self.root + path, path.encode())

    def test_ancestors_list_the_covered_directories(self):
        fs, old = self.fs, self.root + "@v1"
        self.write("/d/f", "/other/f", "/sets/uncovered")
        self.client.snapshot("/d", "v1")
        self.assertEqual([old + "/d/f"], fs.glob(old + "/*/f"))
        self.write("/d/later", "/sets/e/f")
        self.client.snapshot("/sets/e", "v1", fixed=True)
        self.assertEqual([old + "/d", old + "/sets"], fs.ls(old, detail=False))
        self.assertEqual([old + "/d/f", old + "/sets/e/f"], fs.find(old))
        self.assertTrue(fs.isdir(old + "/sets") and fs.lexists(old))
        self.assertReason("SNAPSHOT_NOT_FOUND", fs.cat_file, old + "/other/f")
        self.assertReason("READ_ONLY", fs.rm, old + "/sets", recursive=True)

    def test_a_snapshot_covers_the_new_path_of_its_directory(self):
        fs, old = self.fs, self.root + "@v1"
        self.write("/staging/a")
        v1 = self.client.snapshot("/staging", "v1", fixed=True).version
        self.client.rename("/staging", "/ds")
        for _ in range(20):  # Enough reads for the cache to list the directory.
            self.assertEqual(b"/staging/a", fs.cat_file(old + "/ds/a"))
        self.assertEqual([old + "/ds/a"], fs.glob(old + "/ds/*"))
        for revert in (self.client.rollback, self.client.restore):
            self.write("/ds/b")
            self.assertEqual(["b"], [found.path_after for found in self.client.diff("/ds", v1)])
            revert("/ds", v1)
            self.assertEqual(["a"], [entry.name for entry in self.client.listdir("/ds")])

    def test_a_label_follows_an_exchange(self):
        self.write("/staging/a", "/ds/a")
        self.client.snapshot("/staging", "v1", fixed=True)
        self.client.apply(steps.exchange("/staging", "/ds"))
        self.assertEqual(b"/staging/a", self.fs.cat_file(self.root + "@v1/ds/a"))

    def test_a_restore_by_path_handles_missing_files(self):
        client = self.client
        for top, is_replaced in (("/replaced", True), ("/renamed", False)):
            self.write(top + "/kept")
            client.apply(steps.create(top + "/bare"))
            version = client.snapshot(top).version
            client.unlink(top + "/bare")
            client.rename(top, top + "-old")
            if is_replaced:
                client.mkdir(top)
            self.assertRaises(nokv.NotFound, client.restore, top, version)
            self.assertFalse(client.exists(top + "/kept"))
            for missing, names in (("skip", ["kept"]), ("recreate", ["bare", "kept"])):
                self.assertEqual(1, client.restore(top, version, missing=missing).missing)
                self.assertEqual(names, [entry.name for entry in client.listdir(top)])
