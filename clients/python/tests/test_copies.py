"""The targets and the rights of the entries that the file system copies, moves and writes."""

import contextlib
import io
import itertools
import os
import socket

from support import CLIENT, FileSystemCase


class CopiesTest(FileSystemCase):
    def setUp(self):
        super().setUp()
        for name in ("one", "a/x", "b/x"):
            self.fs.pipe_file(f"{self.root}/s/{name}", name.encode())
            (self.local / "s" / name).parent.mkdir(parents=True, exist_ok=True)
            (self.local / "s" / name).write_text(name)
        self.directions = [(self.fs.copy, self.root + "/s", self.root + "/copied"), (self.fs.put, f"{self.local}/s", self.root + "/put"),
                           (self.fs.get, self.root + "/s", f"{self.local}/got")]

    def tree(self, top):
        if top.startswith(self.root):
            return {name[len(top) + 1:]: self.fs.cat_file(name).decode() for name in self.fs.find(top)}
        return {str(file.relative_to(top)): file.read_text() for file in (self.local / top).rglob("*") if file.is_file()}

    def test_listed_directories_keep_their_trees(self):
        for (copy, source, target), named in itertools.product(self.directions, (False, True)):
            target += str(named)
            copy([source + "/b", source + "/a"], [target + "/b", target + "/a"] if named else target + "/", recursive=True)
            self.assertEqual({"a/x": "a/x", "b/x": "b/x"}, self.tree(target))

    def test_a_depth_limit_keeps_the_directory(self):
        for copy, source, target in self.directions:
            copy(source, target, recursive=True, maxdepth=1)
            self.assertEqual({"one": "one"}, self.tree(target))

    def test_listed_files_do_not_overwrite_each_other(self):
        for copy, source, target in self.directions:
            with contextlib.suppress(ValueError):  # Older releases of fsspec keep the directories.
                copy([source + "/a/x", source + "/b/x"], target + "/")
                self.assertEqual({"a/x": "a/x", "b/x": "b/x"}, self.tree(target))
        a, b, c = (f"{self.root}/s/{name}/x" for name in "abc")
        self.assertRaises(ValueError, self.fs.mv, [a, b], [b, c])
        self.fs.mv([b, a], [c, b])
        self.assertEqual({"one": "one", "b/x": "a/x", "c/x": "b/x"}, self.tree(self.root + "/s"))

    def test_a_symlink_to_a_directory_is_reported(self):
        CLIENT.symlink("a", self.top + "/s/latest")
        (self.local / "s/latest").symlink_to("a")
        for copy, source, target in self.directions:
            self.assertWarnsRegex(RuntimeWarning, "s/latest", copy, source, target, recursive=True)

    def test_a_url_of_another_server_is_reported(self):
        with socket.create_server(("127.0.0.1", 0)) as other:
            url = f"nokv://127.0.0.1:{other.getsockname()[1]}{self.root}/copy"
            self.assertWarnsRegex(RuntimeWarning, "ignores the server", self.fs.copy, self.root + "/s/one", url)

    def test_appended_text_has_one_byte_order_mark(self):
        for _ in range(2):
            with io.TextIOWrapper(self.fs.open(self.root + "/f", "ab"), "utf-8-sig") as file:
                file.write("1")
        self.assertEqual("11".encode("utf-8-sig"), self.fs.cat_file(self.root + "/f"))

    def test_a_cleared_mapper_keeps_its_directory(self):
        before = CLIENT.set_attributes(self.top + "/s", mode=0o700)
        self.fs.get_mapper(self.root + "/s").clear()
        after = CLIENT.stat(self.top + "/s")
        self.assertEqual((before.inode, 0o700, []), (after.inode, after.mode, self.fs.ls(self.root + "/s")))

    def test_new_entries_inherit_the_group_of_a_setgid_directory(self):
        CLIENT.set_attributes(self.top, mode=0o2775, gid=77)
        self.fs.pipe_file(self.root + "/d/f", b"")
        self.fs.mkdir(self.root + "/e")
        CLIENT.symlink("d", self.top + "/link")
        CLIENT.create(self.top + "/own", gid=0)
        self.assertEqual([77, 77, 77, 77, 0], [CLIENT.stat(f"{self.top}/{name}").gid for name in ("d", "d/f", "e", "link", "own")])

    def test_a_download_keeps_the_group_of_the_replaced_file(self):
        target = self.local / "s/one"
        group = 77 if os.getuid() == 0 else max(os.getgroups(), default=os.getgid())
        os.chown(target, -1, group)
        target.chmod(0o640)
        self.fs.get_file(self.root + "/s/a/x", target)
        self.assertEqual((group, 0o640, "a/x"), (target.stat().st_gid, target.stat().st_mode & 0o777, target.read_text()))
