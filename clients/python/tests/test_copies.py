"""The targets and the rights of the entries that the file system copies, moves and writes."""

import contextlib
import io
import itertools
import os
import pathlib
import random
import shutil
from unittest import mock

import fsspec

from nokv import Content, Storage, _patterns, _url_servers, _writing
from support import CLIENT, SERVERS, FileSystemCase, MountCase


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
        self.assertRaises(ValueError, self.fs.copy, [a, b], [b, c])
        self.fs.mv([b, a], [c, b])
        self.assertEqual({"one": "one", "b/x": "a/x", "c/x": "b/x"}, self.tree(self.root + "/s"))

    def link(self, name, target):
        CLIENT.symlink(target, f"{self.top}/s/{name}")
        (self.local / "s" / name).symlink_to(target)

    def test_random_symlinks_are_copied_as_by_copytree_for_every_form_of_source(self):
        seed = int(os.environ.get("NOKV_SEED", "1"))
        choices = random.Random(seed)
        self.link("a/next", "../b")
        for index in range(2):
            parent, target = choices.choice([("", "a"), ("", "a/next"), ("a/", "../b"), ("b/", "../one")])
            self.link(f"{parent}link{index}", target)
        expected = self.tree(shutil.copytree(self.local / "s", f"{self.local}/model"))
        forms = [(str, None), (pathlib.Path, None), (lambda top: top + "/*", None), (str, choices.randint(2, 3))]
        for (copy, source, target), (index, (form, depth)) in itertools.product(self.directions, enumerate(forms)):
            with self.subTest(seed=seed, call=copy.__name__, form=index):
                copy(form(source), f"{target}{index}", recursive=True, **({"maxdepth": depth} if depth else {}))
                self.assertEqual({name: text for name, text in expected.items() if not depth or name.count("/") < depth},
                                 self.tree(f"{target}{index}"))

    def test_a_symlink_to_an_ancestor_is_not_followed(self):
        self.link("a/up", "../..")
        for copy, source, target in self.directions:
            self.assertWarnsRegex(RuntimeWarning, "a/up", copy, source + "/a", target, recursive=True)
            self.assertEqual({"x": "a/x"}, self.tree(target))

    def test_an_upload_follows_no_symlink_out_of_its_source(self):
        self.link("a/private", "../b")
        for index, source in enumerate([self.local / "s/a", f"{self.local}/s/a"]):
            self.assertWarnsRegex(RuntimeWarning, "a/private", self.fs.put, source, f"{self.root}/up{index}", recursive=True)
            self.assertEqual({"x": "a/x"}, self.tree(f"{self.root}/up{index}"))

    def test_a_path_object_is_copied_to_a_file_of_its_name(self):
        for copy, source, target in self.directions:
            copy(pathlib.Path(source, "one"), pathlib.Path(target, "one"))
            self.assertEqual({"one": "one"}, self.tree(target))

    def test_directories_that_are_path_objects_keep_their_names_below_a_final_slash(self):
        for copy, source, target in self.directions:
            for name in "ab":
                copy(pathlib.Path(source, name), target + "/", recursive=True)
            self.assertEqual({"a/x": "a/x", "b/x": "b/x"}, self.tree(target))

    def test_a_pattern_that_ends_with_a_slash_moves_and_removes_only_directories(self):
        self.fs.mv(self.root + "/s/[ao]*/", self.root + "/moved/")
        self.fs.rm(self.root + "/s/*/", recursive=True)
        self.assertEqual({"moved/a/x": "a/x", "s/one": "one"}, self.tree(self.root))

    def test_a_pattern_that_ends_with_a_slash_copies_only_directories(self):
        for copy, source, target in self.directions:
            copy(source + "/*/", target + "/", recursive=True)
            self.assertEqual({"a/x": "a/x", "b/x": "b/x"}, self.tree(target))

    def test_a_path_object_creates_no_directory_without_a_warning(self):
        with mock.patch.object(_patterns, "warnings") as warnings:
            self.fs.put(self.local / "s/one", self.root + "/two")
        self.assertEqual(self.fs.isdir(self.root + "/two"), warnings.warn.called)  # Older releases of fsspec write a file.

    def test_a_url_of_another_database_is_rejected(self):
        url = f"nokv://{os.environ['NOKV_OPEN_SERVER']}{self.root}/s/one"
        with mock.patch.object(_url_servers, "_fingerprint", lambda servers, _: servers[0].encode()):
            self.assertRaisesRegex(ValueError, "another database", self.fs.copy, self.root + "/s/a/x", url)
            self.assertRaisesRegex(ValueError, "another database", self.fs.rm, url)
        with mock.patch.object(_url_servers, "open_wire") as slow:
            slow().call.side_effect = _url_servers.Failure("DEADLINE_EXCEEDED", "")
            self.assertReason("TIMEOUT", self.fs.rm, url)
        with mock.patch.object(_url_servers, "open_wire") as stopped:
            stopped().call.side_effect = _url_servers.Failure("UNAVAILABLE", "")
            self.assertRaisesRegex(ValueError, "cannot identify", self.fs.rm, url)
        self.assertEqual(b"one", self.fs.cat_file(self.root + "/s/one"))

    def test_a_url_of_another_node_is_accepted(self):
        first, _, others = SERVERS.partition(",")
        fs = fsspec.filesystem("nokv", servers=first, **self.options)
        with mock.patch.object(_url_servers, "_PROBE_SECONDS", 120):
            self.assertEqual(b"one", fs.cat_file(f"nokv://{others}{self.root}/s/one"))

    def test_a_slow_writer_renews_its_uploads(self):
        with self.fs.open(self.root + "/log", "wb", block_size=100) as file:
            file.write(bytes(100))
            with mock.patch.object(_writing, "_RENEW_SECONDS", -1), mock.patch.object(file._client, "renew_uploads") as renew:
                file.write(b"1")
        renew.assert_called_once()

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


class CopiesBetweenMountsTest(MountCase):
    def test_a_copy_of_a_private_entry_is_private(self):
        self.client.set_option("private_files", True)
        for client, top in ((CLIENT, self.top), (self.client, "")):
            client.mkdir(top + "/s/keys", mode=0o700, parents=True)
            client.put(top + "/s/keys/key", Content.inline(b"secret"), mode=0o600)
            client.put(top + "/s/one", Content.inline(b"text"))
            copy = f"{self.root}/of-{client.mount}"
            self.fs.cp(f"/{client.mount}{top}/s", copy, recursive=True)
            self.assertEqual([0o700, 0o600, 0o644], [self.fs.info(f"{copy}/{name}")["mode"] for name in ("keys", "keys/key", "one")])

    def test_an_upload_and_a_download_of_a_private_entry_are_private(self):
        self.addCleanup(os.umask, os.umask(0o022))
        self.client.set_option("private_files", True)
        modes = {"": 0o700, "keys": 0o700, "keys/open": 0o644, "key": 0o600, "script": 0o500, "one": 0o644}
        source = self.local / "s"
        (source / "keys").mkdir(parents=True)
        for name, mode in modes.items():
            if not (source / name).is_dir():
                (source / name).write_bytes(name.encode() * 1000)
            (source / name).chmod(mode)
        for index, options in enumerate([{}, {"maxdepth": 2}]):
            stored, got = f"{self.root}/put{index}", self.local / f"got{index}"
            with self.fs.transaction if options else contextlib.nullcontext():
                self.fs.put(str(source), stored, recursive=True, **options)
            self.assertEqual(modes, {name: self.fs.info(f"{stored}/{name}")["mode"] for name in modes})
            self.fs.get(stored, str(got), recursive=True, **options)
            self.assertEqual(modes, {name: (got / name).stat().st_mode & 0o777 for name in modes})
        self.fs.put_file(source / "key", self.root + "/key.gz", compression="gzip")
        self.fs.put_file(source / "key", self.root + "/put0/one")
        shared = CLIENT.with_mount(self.client.mount + "-shared")
        shared.create_mount()
        shared.set_option("private_files", False)
        (self.local / "shared").mkdir()
        shared.set_storage(Storage(str(self.local / "shared")))
        self.fs.put_file(source / "key", f"/{shared.mount}/key")
        self.assertEqual([0o600, 0o644, 0o644],
                         [self.fs.info(path)["mode"] for path in (self.root + "/key.gz", self.root + "/put0/one", f"/{shared.mount}/key")])

    def test_a_small_file_is_part_of_the_transaction(self):
        self.fs.pipe_file(f"/default{self.top}/small", b"1")
        with self.fs.transaction:
            self.fs.copy(f"/default{self.top}/small", self.root + "/small")
            self.assertFalse(self.fs.exists(self.root + "/small"))
        self.assertEqual(b"1", self.fs.cat_file(self.root + "/small"))
