"""Drafts, and diffs and rollbacks by path."""

import pickle

import nokv
from nokv import Content, steps
from support import MountCase


class DraftTest(MountCase):
    def setUp(self):
        super().setUp()
        self.put("/ds/a", b"a1")
        self.put("/ds/b", b"b1")

    def put(self, path, data):
        self.client.put(path, Content.inline(data), parents=True)

    def files(self, top):
        return {entry.name: entry.content.data for entry in self.client.listdir(top, content=True)}

    @staticmethod
    def listed(differences):
        return [(found.kind, found.path_after or found.path_before) for found in differences]

    def test_after_an_exchange_diff_and_restore_act_on_what_the_path_holds(self):
        client = self.client
        v1 = client.snapshot("/ds", "v1", fixed=True).version
        client.clone("/ds", "/work")
        self.put("/work/a", b"a2")
        self.put("/ds/newer", b"of a colleague")
        client.apply(steps.exchange("/work", "/ds"))
        self.assertEqual([("changed", "a")], self.listed(client.diff("/ds", v1)))
        unchanged = client.stat("/ds/b").inode
        self.assertEqual(0, client.restore("/ds", v1).missing)
        self.assertEqual(unchanged, client.stat("/ds/b").inode)
        self.assertEqual({"a": b"a1", "b": b"b1"}, self.files("/ds"))
        self.assertEqual({"a", "b", "newer"}, set(self.files("/work")))

    def test_a_restore_of_a_renamed_directory_leaves_it_alone(self):
        v1 = self.client.snapshot("/ds", "v1", fixed=True).version
        self.client.rename("/ds", "/moved")
        self.put("/moved/a", b"a2")
        self.client.restore("/ds", v1)
        self.assertEqual((b"a1", b"a2"), (self.files("/ds")["a"], self.files("/moved")["a"]))

    def test_an_overwritten_directory_is_compared_and_rolled_back(self):
        client = self.client
        v1 = client.snapshot("/ds", "v1", fixed=True).version
        client.remove_tree("/ds")
        self.put("/ds/part-0", b"p")
        self.assertEqual([("removed", "a"), ("removed", "b"), ("created", "part-0")], self.listed(client.diff_trees("/ds", before=v1)))
        self.assertEqual(3, client.rollback("/ds", v1).changes)
        self.assertEqual({"a": b"a1", "b": b"b1"}, self.files("/ds"))
        self.assertReason("NOT_FOUND", client.rollback, "/never", v1)

    def test_a_draft_is_reviewed_and_merged(self):
        client = self.client
        draft = client.create_draft("/ds", "/work")
        self.assertEqual(([draft], client.stat("/ds").inode), (client.drafts(), draft.origin))
        self.put("/work/a", b"a2")
        self.put("/work/b", b"same")
        reviewed = client.read_version()
        self.put("/work/later", b"unreviewed")
        self.put("/ds/a", b"a3")
        self.put("/ds/b", b"same")
        self.assertEqual([("changed", "a"), ("changed", "b")], self.listed(client.draft_diff("/work", version=reviewed)))
        with self.assertRaises(nokv.MergeConflict) as raised:
            client.merge("/work", version=reviewed)
        expected = [nokv.PathConflict("a", "changed", "changed", "a")]
        self.assertEqual(expected, list(pickle.loads(pickle.dumps(raised.exception)).conflicts))
        self.assertEqual(expected, client.draft_conflicts("/work"))
        self.assertRaises(ValueError, client.merge, "/work", winner="mine")
        self.assertEqual(reviewed, client.merge("/work", version=reviewed, winner="draft").base_version)
        self.assertEqual({"a": b"a2", "b": b"same"}, self.files("/ds"))
        self.assertEqual([("created", "later")], self.listed(client.draft_diff("/work")))
        client.drop_draft("/work")
        self.assertEqual(([], False), (client.drafts(), client.exists("/work")))
        self.assertReason("NOT_FOUND", client.draft, "/ds")

    def test_a_merge_reports_a_file_that_it_leaves_in_two_places(self):
        self.client.create_draft("/ds", "/work")
        self.client.rename("/work/a", "/work/x")
        self.client.rename("/ds/a", "/ds/y")
        conflict, = self.client.merge("/work", winner="origin").conflicts
        self.assertEqual(("x", "y", True), (conflict.path_in_draft, conflict.path_in_origin, conflict.duplicated))
