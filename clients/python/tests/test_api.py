"""The client has a method for each RPC, and the methods beyond entries work."""

import ast
import pathlib
import time
from concurrent.futures import ThreadPoolExecutor

import nokv
from nokv import Content, Extent, steps
from nokv.fsmeta.v1 import fsmeta_pb2
from support import CLIENT, OPTIONS, SERVERS, Case, MountCase, control

# These methods send the same request by path, inside Apply, Stat or ListPath.
BY_PATH = {
    "Create": nokv.Client.create, "Symlink": nokv.Client.symlink, "Link": nokv.Client.link, "Unlink": nokv.Client.unlink,
    "RemoveDir": nokv.Client.rmdir, "RemoveSubtree": nokv.Client.remove_tree, "Rename": nokv.Client.rename,
    "RenameSubtree": nokv.Client.rename, "SetAttr": nokv.Client.set_attributes, "SetXattr": nokv.Client.set_xattr,
    "RemoveXattr": nokv.Client.remove_xattr, "WriteContent": nokv.Client.set_content, "Open": nokv.Session.open,
    "Close": nokv.Session.open, "Lookup": nokv.Client.stat, "LookupPath": nokv.Client.stat, "GetAttr": nokv.Client.stat,
    "ListXattrs": nokv.Client.stat, "ReadDir": nokv.Client.listdir, "ReadDirPlus": nokv.Client.listdir,
    "ListSubtree": nokv.Client.walk, "Du": nokv.Client.du}
# Two streams only multiplex other calls, and the other calls serve only nokv backup, nokv restore and the warnings of commands.
TRANSPORTS = {"Pipeline", "Watch", "CopyDatabase", "CopyCluster", "RestoreTables", "RestoreMount", "ListOwnedObjects"}


class CoverageTest(Case):
    def test_every_rpc_has_a_method(self):
        sent = {argument.value
                for source in pathlib.Path(nokv.__file__).parent.glob("*.py") for call in ast.walk(ast.parse(source.read_text()))
                if isinstance(call, ast.Call) and getattr(call.func, "attr", "") in ("_call", "_stream", "_change", "_batched", "stream",
                                                                                      "_change_snapshots")
                for argument in call.args if isinstance(argument, ast.Constant)}
        rpcs = set(fsmeta_pb2.DESCRIPTOR.services_by_name["FSMetadata"].methods_by_name)
        self.assertEqual(set(), rpcs - sent - set(BY_PATH) - TRANSPORTS, "add a method to the Python client for these RPCs")
        self.assertLessEqual(set(BY_PATH) | TRANSPORTS, rpcs)

    def test_every_change_has_a_step(self):
        source = pathlib.Path(steps.__file__).read_text()
        changes = {field.name for field in fsmeta_pb2.TransactStep.DESCRIPTOR.oneofs_by_name["step"].fields}
        changes -= {"lookup", "get_attr", "stat", "apply", "require", "finish_changes"}
        self.assertEqual(set(), {name for name in changes if f"pb.TransactStep({name}=" not in source})


class LookupTest(Case):
    def test_batches_are_read_in_pages(self):
        names = [f"{i:04}" for i in range(1003)]
        CLIENT.transact([steps.mkdir(self.top + "/d")] + [steps.create(steps.result_of(0, name)) for name in names[:-1]])
        file = CLIENT.put(self.top + "/d/0000", Content.inline(b"x"))
        found = CLIENT.stat_names(self.top + "/d", names)
        self.assertEqual([*names[:-1], None], [entry and entry.name for entry in found])
        self.assertEqual([1, None], [entry and entry.size for entry in CLIENT.stat_inodes([file.inode, 1 << 50])])
        self.assertEqual([Content.inline(b"x"), None], CLIENT.contents([file.inode, found[0].parent]))
        listings = CLIENT.listdirs([found[0].parent, file.inode, CLIENT.stat(self.top).inode])
        self.assertEqual([1002, None, 1], [entries and len(entries) for entries in listings])
        self.assertEqual(self.top + "/d/0000", CLIENT.path_of(file.inode))

    def test_special_files_attributes_and_holes(self):
        path, (old, new) = self.top + "/f", CLIENT.begin_uploads(2)
        self.assertEqual(7, CLIENT.mknod(self.top + "/device", "char_device", rdev=7).rdev)
        CLIENT.put(path, Content.of_extents([Extent(0, 9, old, 0, 9)]))
        CLIENT.punch(path, 0, 3)
        self.assertEqual((Extent(3, 6, old, 3, 9),), CLIENT.stat(path, content=True).content.extents)
        self.assertEqual(("none", "", ""), CLIENT.blob_move())
        _, uploading, token = CLIENT.list_blobs()
        while token and new not in uploading:
            _, uploading, token = CLIENT.list_blobs(token)
        self.assertIn(new, uploading)
        self.assertEqual(["referenced", "uploading", "unknown"], CLIENT.blob_states([old, new, "ab" * 16]))
        self.assertLessEqual(set(CLIENT.retained_bytes()), {"trash", "history", "snapshots", "backups"})
        CLIENT.compact(path, [Extent(3, 6, old, 3, 9)], [Extent(3, 6, new)])
        self.assertEqual((Extent(3, 6, new),), CLIENT.stat(path, content=True).content.extents)
        CLIENT.set_xattr(path, "user.k", b"v", only="create")
        self.assertReason("ALREADY_EXISTS", CLIENT.set_xattr, path, "user.k", b"w", only="create")
        self.assertEqual(b"v", CLIENT.get_xattr(path, "user.k"))
        self.assertEqual(path, CLIENT.with_staleness(0).path_of(CLIENT.stat(path).inode))


class MountTest(MountCase):
    def test_a_colleague_lists_and_restores_only_the_visible_trash(self):
        for path in ("/team/d", "/other/d"):
            self.client.put(path + "/f", Content.inline(b"x"), parents=True)
        self.assertEqual("done", control("invite " + self.client.mount))
        self.client.remove_tree("/other/d")
        with nokv.Client(SERVERS, self.client.mount, **{**OPTIONS, "user": self.client.mount, "password": "a colleague"}) as colleague:
            colleague.remove_tree("/team/d")
            self.assertEqual(["/team/d"], [found.path for found in colleague.trash()])
            colleague.undelete(colleague.trash()[0])
            self.assertEqual(([], True), (colleague.trash(), colleague.exists("/team/d/f")))

    def test_trees_are_compared_cloned_restored_and_undeleted(self):
        client = self.client
        client.put("/d/f", Content.inline(b"old"), parents=True)
        snapshot = client.snapshot("/d")
        client.put("/d/f", Content.inline(b"newer"))
        client.create("/d/g")
        differences = {(found.kind, found.path_after): found for found in client.diff("/d", snapshot.version)}
        self.assertEqual({("changed", "f"), ("created", "g")}, set(differences))
        changed = differences["changed", "f"]
        self.assertEqual((3, 5, True), (changed.before.size, changed.after.size, "content" in changed.changes))
        self.assertEqual("copy", client.clone("/d", "/copy", version=snapshot.version).name)
        self.assertReason("ALREADY_EXISTS", client.clone, "/d", "/copy")
        self.assertEqual([], client.trash())
        self.assertEqual(0, client.restore("/d", snapshot.version).missing)
        for top in ("/d", "/copy"):
            self.assertEqual([("f", b"old")], [(entry.name, entry.content.data) for entry in client.listdir(top, content=True)])
        client.remove_tree("/copy")
        removed = {found.path: found for found in client.trash()}
        self.assertEqual({"/d/g", "/copy"}, set(removed))
        client.undelete(removed["/copy"])
        client.purge(removed["/d/g"])
        self.assertEqual(([], True), (client.trash(), client.exists("/copy/f")))
        client.retire_snapshot(snapshot)

    def test_a_label_means_the_newest_snapshot_of_its_directory(self):
        client = self.client
        for data in (b"first", b"second"):
            client.put("/d/f", Content.inline(data), parents=True)
            newest = client.snapshot("/d", "v")
        self.assertEqual(newest, client.snapshot("/d", "v", keep_existing=True))
        self.assertEqual(b"second", self.fs.cat_file(self.root + "@v/d/f"))
        self.assertEqual(not client.snapshots_keep_history(), newest.exact)
        client.narrow_snapshot(newest)
        self.assertIn((newest.root, newest.version), client.snapshot_space())
        client.snapshot("/", "v")
        self.assertEqual(b"second", self.fs.cat_file(self.root + "@v/d/f"))
        self.assertEqual(newest, client.resolve_version("v", "/d/f").snapshot)
        # Without a path the label is ambiguous.
        self.assertReason("INVALID_ARGUMENT", client.resolve_version, "v")
        self.assertReason("SNAPSHOT_NOT_FOUND", client.resolve_version, "none")
        self.assertEqual(nokv.ResolvedVersion(newest.version, newest), client.resolve_version(str(newest.version)))
        client.schedule_snapshots("/d", daily=2)
        self.assertEqual([(newest.root, 0, 2)], [(one.root, one.hourly, one.daily) for one in client.snapshot_schedules()])
        client.schedule_snapshots("/d")
        self.assertTrue(client.blob_ownership().confirmed)

    def test_quotas_indexes_authorities_and_the_life_of_a_mount(self):
        client = self.client
        directory = client.mkdir("/d")
        self.assertFalse(client.has_attachments("/d"))
        client.set_quota("/d", limit_inodes=1)
        self.assertTrue(client.has_attachments("/d"))
        client.set_quota(uid=7, limit_bytes=70)
        client.set_quota(gid=7, limit_bytes=77)
        file = client.create("/d/f")
        self.assertReason("QUOTA_EXCEEDED", client.create, "/d/g")
        self.assertEqual(nokv.Quota("directory", directory.inode, 0, 1, 0, 1), client.quota("/d"))
        self.assertLessEqual({("user", 7, 70), ("group", 7, 77)}, {(one.kind, one.id, one.limit_bytes) for one in client.quotas()})
        self.assertRaises(ValueError, client.quota, "/d", uid=7)
        self.assertIsNone(client.max_file_bytes("/d/f"))
        client.set_quota("/d", limit_inodes=1, limit_bytes=50)
        self.assertEqual(50, client.max_file_bytes("/d/missing/f"))

        client.set_xattr("/d/f", "user.label", b"cat")
        client.set_xattr("/d", "user.label", b"cats")
        client.create_index("labels", "user.label")
        deadline = time.monotonic() + 120
        while client.indexes() != [nokv.Index("labels", "user.label", True)]:
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)
        self.assertEqual([(file.inode, b"cat")], list(client.find_by_xattr("user.label", b"cat", exact=True)))
        self.assertEqual([b"cat", b"cats"], [value for _, value in client.find_by_xattr("user.label", b"c", b"d")])
        client.drop_index("labels")

        authority = client.change_authority("/d", "acquire", owner="job")
        self.assertEqual([authority], client.authorities())
        self.assertReason("FENCED", client.unlink, "/d/f")
        client.with_era(authority.era).unlink("/d/f")
        client.change_authority("/d", "release", era=authority.era)

        hold = client.begin_hold("hold", "/backups", ttl=600)
        self.assertEqual("b1", client.finish_hold("hold", "b1", client.read_version()).backup)
        self.assertEqual([(hold.id, "/backups")], [(found.id, found.destination) for found in client.holds()])
        client.drop_hold("hold")

        client.sync()
        self.assertEqual((0, []), (client.check_usage(), client.check_database()))
        self.assertIn(client.mount_info(), client.mounts())
        self.assertTrue(client.retire_mount().retired)
        self.assertReason("MOUNT_RETIRED", client.create, "/late")
        client.purge_mount()

    def test_locks_exclude_each_other_and_end_with_their_session(self):
        client = self.client
        client.put("/counter", Content.inline(b"0"))

        def increment(session):
            with session.lock("/counter") as lock:
                client.put("/counter", Content.inline(b"%d" % (int(client.stat("/counter", content=True).content.data) + 1)))
                return lock.token

        with client.session("first") as first, client.session("second") as second:
            with ThreadPoolExecutor(4) as threads:
                self.assertEqual(4, len(set(threads.map(increment, [first, first, second, second]))))
            self.assertEqual(b"4", client.stat("/counter", content=True).content.data)
            with first.lock("/counter", byte_range=(0, 10)) as held:
                self.assertEqual(held, second.conflicting_lock("/counter", shared=True, byte_range=(9, None)))
                self.assertIsNone(second.conflicting_lock("/counter", byte_range=(10, None)))
                with self.assertRaises(nokv.LockHeld), second.lock("/counter", byte_range=(0, 1), timeout=0):
                    self.fail("the lock is held")
            with second.open("/counter") as entry:
                client.rename("/counter", "/gone")
                client.unlink("/gone")
                self.assertEqual(0, client.stat_inodes([entry.inode])[0].links)
            client.create("/f")
            with self.assertRaises(nokv.NokvError) as lost, first.lock("/f"):
                client.end_session(first.id)
            self.assertEqual("SESSION_NOT_FOUND", lost.exception.reason)
            self.assertEqual(["second"], [session.name for session in client.sessions()])
        self.assertEqual([], client.sessions())
