"""Downloads of versions, and publications of their children."""

import concurrent.futures
import os
import random
import re
import shutil
import subprocess
import unittest
import warnings
from unittest import mock

import nokv
from nokv import Content, Version, _folders
from support import OPTIONS, SERVERS, MountCase

LARGE = b"large" * 1000


class VersionTest(MountCase):
    def setUp(self):
        super().setUp()
        self.client.put("/ds/a", Content.inline(b"one"), parents=True)
        self.client.snapshot("/ds", "v0", fixed=True)
        self.v1 = Version.of_label("/ds", "v0", self.client).publish_edits(
            {"a": b"first", "d/large": LARGE, "d/small": b"small"}, xattrs={"d/large": {"user.tag": b"cat"}}, label="v1")
        self.folder = self.local / "data"

    def download(self, version, **options):
        return version.download(self.folder, cache=self.local / "cache", **options)

    def files(self, version):
        top = f"{self.root}@{version.label}/ds/"
        return {path.removeprefix(top): self.fs.cat_file(path) for path in self.fs.find(top)}

    def xattrs(self, version, path):
        return self.client.stat("/ds/" + path, version=version.snapshot.version, xattrs=True).xattrs

    def test_a_child_lacks_the_edits_of_another_branch(self):
        self.v1.publish_edits({"a": None, "exp": b"exp"}, xattrs={"d/large": {"user.tag": b"dog"}})
        child = self.v1.publish_edits({"d/small": None})
        self.assertEqual({"a": b"first", "d/large": LARGE}, self.files(child))
        self.assertEqual({"user.tag": b"cat"}, self.xattrs(child, "d/large"))
        self.assertEqual((self.v1.snapshot.version,), child.snapshot.parents)

    def test_a_moved_file_keeps_its_attributes(self):
        self.download(self.v1)
        (self.folder / "a").unlink()
        (self.folder / "d").rename(self.folder / "a")
        child = self.v1.publish(self.folder)
        self.assertEqual({"a/large": LARGE, "a/small": b"small"}, self.files(child))
        self.assertEqual({"user.tag": b"cat"}, self.xattrs(child, "a/large"))
        (self.folder / "a/large").rename(self.folder / "b")
        shutil.rmtree(self.folder / "a")
        (self.folder / "a").write_bytes(b"file")
        self.assertEqual({"a": b"file", "b": LARGE}, self.files(child.publish(self.folder)))

    def edit(self, edits):
        """Applies the edits of `publish_edits` to the folder."""
        for name, data in edits.items():
            path = self.folder / name
            if data is None:
                (shutil.rmtree if path.is_dir() else os.unlink)(path)
            else:
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(data)

    def local_files(self):
        return {name: (self.folder / name).read_bytes() for name, item in _folders.Folder(self.folder, None).items.items() if item.is_file}

    def test_a_download_keeps_local_changes_unless_it_is_forced(self):
        # The new rules make the download list the folder again.
        v2 = self.v1.publish_edits({"b": b"new", "d/large": None, ".nokvignore": b"*.log\n"})
        self.download(self.v1)
        self.edit({"a": b"mine", "d/small": None, "e/own": b"own"})
        self.assertReason("CONDITION_FAILED", v2.publish, self.folder)
        for version in (self.v1, v2, self.v1, v2):
            self.assertWarnsRegex(UserWarning, "changes of a, d/small, e, e/own;", self.download, version)
        self.assertEqual({"a": b"mine", "b": b"new", "e/own": b"own", ".nokvignore": b"*.log\n"}, self.files(v2.publish(self.folder)))
        self.edit({"a": b"again"})
        self.download(v2, force=True)
        self.assertEqual(self.files(v2), self.local_files())

    def test_a_download_merges_local_changes_or_changes_nothing(self):
        cases = [({"a": b"mine"}, {"a": b"ours"}, "a"), ({"a": None}, {"a": b"ours"}, "a"), ({"a": b"mine"}, {"a": None}, "a"),
                 ({"n": b"mine"}, {"n/f": b"ours"}, "n"), ({"d/n/f": b"mine"}, {"d": None}, "d/n, d/n/f"), ({"d": None}, {"d/n": b"ours"}, "d/n"),
                 ({"a": None, "b": b"first"}, {"a": None, "c": b"first"}, "a"), ({"a": None, "b": b"first"}, {"a": None}, "a"),
                 ({"a": None}, {"a": None, "d/a": b"moved and changed"}, "a"),
                 ({"d": None, "d/1": b"1"}, {"d/large": None, "d/small": None, "d/2": b"2"}, "d"),
                 ({"d/small": None, "d/1": b"1"}, {"d/small": None, "d/2": b"2"}, None), ({"a": b"same", "n/1": b"1"}, {"a": b"same", "n/2": b"2"}, None)]
        for mine, theirs, conflicts in cases:
            with self.subTest(mine=mine, theirs=theirs):
                version = self.v1.publish_edits(theirs)
                self.download(self.v1, force=True)
                self.edit(mine)
                before = self.local_files()
                if conflicts:
                    self.assertIn(f": {conflicts};", str(self.assertReason("CONDITION_FAILED", self.download, version)))
                    self.assertEqual(before, self.local_files())
                else:
                    self.assertWarns(UserWarning, self.download, version)
                    self.assertEqual({name: data for name, data in {**self.files(version), **mine}.items() if data}, self.local_files())

    def test_a_download_loses_no_change_that_is_made_while_it_fetches(self):
        v2 = self.v1.publish_edits({"a": b"second", "b": b"new", "d/small": None})
        for name in ("a", "b", "d/small", "d/large"):
            with self.subTest(name):
                self.download(self.v1, force=True)
                expected = {**self.files(v2 if name == "d/large" else self.v1), name: b"my own edit"}

                def edit(phase, done, total):
                    if phase == "downloading":
                        self.edit({name: b"my own edit"})

                if name == "d/large":
                    self.download(v2, progress=edit)
                else:
                    self.assertIn(f": {name};", str(self.assertReason("CONDITION_FAILED", self.download, v2, progress=edit)))
                self.assertEqual(expected, self.local_files())

    def test_a_conflict_is_found_without_recorded_digests(self):
        versions = []
        for data in (b"one", b"two"):
            self.client.put("/ds/a", Content.inline(data))
            self.client.snapshot("/ds", data.decode(), fixed=True)
            versions.append(Version.of_label("/ds", data.decode(), self.client))
        self.download(versions[0])
        self.edit({"a": b"longer"})
        self.assertReason("CONDITION_FAILED", self.download, versions[1])

    def test_the_files_of_an_interrupted_download_are_no_local_changes(self):
        v2 = self.v1.publish_edits({"b": b"new", "c": b"new", "d": None})
        self.download(self.v1)
        self.edit({"a": b"mine"})
        replace = os.replace
        with mock.patch("os.replace", lambda old, new: replace(old, self.local / "missing/c" if new == self.folder / "c" else new)):
            self.assertRaises(FileNotFoundError, self.download, v2)
        self.assertEqual({"a": b"mine", "b": b"new"}, self.local_files())
        self.assertWarnsRegex(UserWarning, "changes of a;", self.download, self.v1)
        self.assertEqual({**self.files(self.v1), "a": b"mine"}, self.local_files())
        self.assertWarnsRegex(UserWarning, "changes of a;", self.download, v2)
        self.assertEqual({"a": b"mine", "b": b"new", "c": b"new"}, self.files(v2.publish(self.folder)))

    def test_the_files_of_another_version_or_dataset_are_no_local_changes(self):
        v2 = self.v1.publish_edits({"b": b"new"})
        copy = shutil.copytree(self.download(v2), self.local / "copy")
        self.assertReason("CONDITION_FAILED", self.v1.download, copy)
        self.assertReason("CONDITION_FAILED", self.download, Version.of_label("/ds/d", v2.label, self.client))

    def test_a_download_uses_only_intact_files_of_the_cache(self):
        phases = {}
        self.download(self.v1, progress=lambda phase, done, total: phases.update({phase: (done, total)}))
        self.assertEqual((len(LARGE) + 10,) * 2, phases["downloading"])
        for entry in (self.local / "cache/nokv-cache").glob("[0-9a-f]*"):
            entry.write_bytes(b"damaged")
        for blobs_exist in (True, False):
            shutil.rmtree(self.folder)
            if not blobs_exist:
                shutil.rmtree(self.local / "store")
            self.assertEqual(LARGE, (self.download(self.v1) / "d/large").read_bytes())

    def test_ignored_paths_keep_the_state_of_the_parent(self):
        self.download(self.v1)
        (self.folder / ".nokvignore").write_bytes(b"*.env\rsmall\r")
        (self.folder / "secret.env").write_bytes(b"secret")
        (self.folder / "d/small").write_bytes(b"changed")
        self.assertEqual({**self.files(self.v1), ".nokvignore": b"*.env\rsmall\r"}, self.files(self.v1.publish(self.folder)))

    def test_a_download_fetches_what_the_rules_of_its_version_uncover(self):
        ignoring = self.v1.publish_edits({".nokvignore": b"*.npy\n"})
        v3 = ignoring.publish_edits({".nokvignore": None, "e/emb.npy": b"emb"})
        self.download(ignoring)
        (self.folder / "mine.npy").write_bytes(b"mine")
        self.download(v3)
        self.assertEqual(b"emb", (self.folder / "e/emb.npy").read_bytes())
        self.assertEqual({**self.files(v3), "mine.npy": b"mine"}, self.files(v3.publish(self.folder)))

    def test_a_file_that_was_ignored_does_not_revert_a_newer_one(self):
        ignoring = self.v1.publish_edits({".nokvignore": b"d/\n"})
        changed = ignoring.publish_edits({"d/small": b"newer"})
        uncovering = changed.publish_edits({".nokvignore": None})
        for version in (changed, uncovering):
            with self.subTest("the user removes the rule" if version is changed else "the version removes the rule"):
                shutil.rmtree(self.folder, ignore_errors=True)
                self.download(self.v1)
                self.download(ignoring)
                if version is changed:
                    (self.download(changed) / ".nokvignore").unlink()
                else:
                    with warnings.catch_warnings(record=True) as caught:
                        warnings.simplefilter("always")
                        self.download(uncovering)
                self.assertIn(": d/small;", str(self.assertReason("CONDITION_FAILED", version.publish, self.folder)))
                self.assertReason("CONDITION_FAILED", self.download, version)
                (self.folder / "d/small").unlink()
                self.assertEqual(self.files(uncovering), self.files(version.publish(self.folder)))
        self.assertIn("changes of d/small;", " ".join(str(warning.message) for warning in caught))

    def test_a_path_that_was_never_downloaded_is_not_deleted(self):
        (self.local / ".nokvignore").write_text("d/\n")
        self.download(self.v1)
        (self.local / ".nokvignore").unlink()
        child = self.v1.publish(self.folder).publish(self.folder)
        self.assertEqual(self.files(self.v1), self.files(child))
        self.assertEqual(LARGE, (self.download(child) / "d/large").read_bytes())
        shutil.rmtree(self.folder / "d")
        self.assertEqual({"a": b"first"}, self.files(child.publish(self.folder)))

    def test_a_directory_that_only_holds_ignored_files_is_no_change(self):
        (self.local / ".nokvignore").write_text(".DS_Store\n")
        v2 = self.v1.publish_edits({"d": None})
        (self.download(self.v1) / "d/.DS_Store").touch()
        self.download(v2)
        self.download(v2)
        self.assertFalse(self.client.exists("/ds/d", version=v2.publish(self.folder).snapshot.version))

    def test_a_copy_of_a_download_is_no_child_of_another_version(self):
        v2 = self.v1.publish_edits({"b": b"new"})
        copy = shutil.copytree(self.download(self.v1), self.local / "copy")
        self.assertReason("CONDITION_FAILED", v2.publish, copy)
        self.assertEqual(self.files(self.v1), self.files(self.v1.publish(copy)))

    def test_a_moved_directory_keeps_its_attributes(self):
        v2 = self.v1.publish_edits({"d/e/f": b"deep"}, xattrs={"d": {"user.class": b"cat"}, "d/e": {"user.class": b"inner"}})
        self.download(v2)
        (self.folder / "new").mkdir()
        (self.folder / "d").rename(self.folder / "new/felis")
        (self.folder / "new/felis/e").rename(self.folder / "new/felis/g")
        (self.folder / "new/felis/small").unlink()
        child = v2.publish(self.folder)
        self.assertEqual({"a": b"first", "new/felis/large": LARGE, "new/felis/g/f": b"deep"}, self.files(child))
        self.assertEqual([{"user.class": b"cat"}, {"user.class": b"inner"}], [self.xattrs(child, path) for path in ("new/felis", "new/felis/g")])

    def test_a_pointer_moves_only_to_a_descendant(self):
        pointer = self.local / "data.nokv"
        self.v1.write_pointer(pointer)
        v3 = self.v1.publish_edits({"b": b"new"}).publish_edits({"c": b"new"}, pointer=pointer)
        labels = self.client.snapshots()
        self.assertReason("CONDITION_FAILED", lambda: self.v1.publish_edits({"a": None}, pointer=pointer))
        self.assertEqual((labels, v3.snapshot), (self.client.snapshots(), Version.of_pointer(pointer, self.client).snapshot))

    def test_downloads_to_one_folder_take_turns(self):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda _: self.download(Version.of_label("/ds", "v1", self.client)), range(4)))
        self.assertEqual(LARGE, (self.folder / "d/large").read_bytes())

    def test_a_label_with_the_same_files_serves_a_lost_version(self):
        pointer = self.local / "data.nokv"
        self.v1.write_pointer(pointer)
        (self.download(self.v1) / "a").write_bytes(b"other")
        again = self.v1.publish_edits(label="again")
        self.client.retire_snapshot(self.v1.snapshot, force=True)
        with self.assertWarnsRegex(UserWarning, "using the label again"):
            found = Version.of_pointer(pointer, self.client)
        self.assertEqual(again.snapshot, found.snapshot)
        self.assertEqual(b"other", self.files(found.publish(self.folder))["a"])
        self.client.retire_snapshot(again.snapshot, force=True)
        self.assertReason("SNAPSHOT_NOT_FOUND", Version.of_pointer, pointer, self.client)

    def test_a_download_names_an_unreadable_entry(self):
        self.client.set_option("private_files", False)  # With this option, a chmod cannot make a published entry private.
        client = nokv.Client(SERVERS, identity=nokv.Identity(7, 7), **OPTIONS).with_mount(self.client.mount)
        self.addCleanup(client.close)
        for index, path in enumerate(["d/small", "d"]):
            self.client.set_attributes("/ds/" + path, mode=0o700)
            self.client.snapshot("/ds", f"closed{index}", fixed=True)
            self.assertRaisesRegex(PermissionError, f"cannot read ./{path} ", self.download, Version.of_label("/ds", f"closed{index}", client))

    def test_a_private_entry_among_shared_files_stops_a_publication(self):
        self.client.set_option("private_files", True)
        self.download(self.v1)
        (self.folder / "keys").mkdir(0o700)
        (self.folder / "token").touch(0o600)
        self.assertRaisesRegex(ValueError, "private mode: keys, token;", self.v1.publish, self.folder)
        self.assertRaisesRegex(ValueError, "private mode: a, new;", self.v1.publish_edits, dict.fromkeys(["a", "new"], self.folder / "token"))
        for path in self.folder.rglob("*"):
            if not path.is_symlink():
                path.chmod(path.stat().st_mode & 0o700)
        self.assertEqual("private", self.v1.publish(self.folder, label="private").label)

    def test_bad_input_publishes_nothing(self):
        labels = self.client.snapshots()
        for edits in ({"../a": b""}, {"/a": b""}, {"d": b""}, {"a/b": b""}):
            self.assertRaises(ValueError, self.v1.publish_edits, edits)
        self.assertRaises(nokv.NotFound, self.v1.publish_edits, {"missing": None})
        self.assertRaises(nokv.AlreadyExists, self.v1.publish_edits, {"b": b""}, label="v0")
        self.assertRaises(FileNotFoundError, self.v1.publish, self.folder)
        self.folder.mkdir()
        self.assertReason("CONDITION_FAILED", self.v1.publish, self.folder)
        self.client.put("/ds/unlabelled", Content.inline(b"x"))
        self.assertReason("CONDITION_FAILED", self.v1.publish_edits, {"b": b""})
        self.assertEqual(labels, self.client.snapshots())
        (self.local / "data.nokv").write_text("<<<<<<< ours\n")
        self.assertRaisesRegex(ValueError, "Git conflict", Version.of_pointer, self.local / "data.nokv", self.client)

    @unittest.skipUnless(shutil.which("git"), "needs Git")
    def test_git_ignores_the_same_files(self):
        pieces = ["a", "b", "a", "*", "*", "?", "/", "/", "**/", "/**/", "/**", ".x", "[a-c]", "[!a]", "[]#]", "[[:alpha:]]", "\\#", "#",
                  "\\ ", " ", "\\!"]
        files = {directory + name for directory in ("", "a/", "a/b/", "b/a/b/") for name in ("c", "ab", "a.x", "#", "!a", "a ")}
        for file in files:
            (self.folder / file).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / file).touch()
        environment = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
        subprocess.run(["git", "init", "-q"], cwd=self.folder, env=environment, check=True)
        draw = random.Random(1)
        for _ in range(150):
            lines = [draw.choice(["", "", "", "!"]) + "".join(draw.choices(pieces, k=draw.randint(1, 3))) for _ in range(6)]
            # Some versions of Git let a ** inside a name match slashes, against their manual.
            lines = [line for line in lines if not re.fullmatch(r".*[^/]\*\*.*", line.removeprefix("!"))]
            for directory, rules in (("", lines[::2]), ("a", lines[1::2])):
                (self.folder / directory / ".nokvignore").write_text("\n".join(rules))
            listed = subprocess.check_output(["git", "ls-files", "-oz", "--exclude-per-directory=.nokvignore"], cwd=self.folder,
                                             env=environment, text=True)
            self.assertEqual(files & set(listed.split("\0")), files & set(_folders.Folder(self.folder, None).items), lines)
