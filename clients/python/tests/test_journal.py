"""The journal, workers that record each change's result exactly once, and followed sources."""

from concurrent.futures import ThreadPoolExecutor

import nokv
from nokv import Content, steps
from nokv.fsmeta.v1 import fsmeta_pb2 as pb
from support import MountCase
from test_guides import program


class JournalTest(MountCase):
    def setUp(self):
        super().setUp()
        self.assertIsNone(self.client.journal())
        self.assertEqual(3600, self.client.set_journal(retention=3600).retention)
        self.client.mkdir("/images")

    def test_changes_have_their_paths_users_and_attributes(self):
        client, content = self.client, Content.of_location("s3://b/k", 3, etag="e")
        version = client.put("/images/a", content).read_version
        client.rename("/images/a", "/b")
        client.unlink("/b")
        renamed, deleted = client.changes(after=version)
        self.assertEqual(("RENAME", "/images/a", "/b", "admin"), (renamed.operation, renamed.old_path, renamed.path, renamed.user))
        self.assertEqual(("DELETE", content, None), (deleted.operation, deleted.before.content, deleted.after))
        self.assertEqual([renamed], list(client.changes(after=version, prefix="/images/")))
        self.assertEqual([], list(client.changes(user="nobody")))
        client.drop_journal()
        self.assertReason("NOT_FOUND", list, client.changes())

    def test_a_failing_change_is_set_aside(self):
        client = self.client
        client.create_consumer("picky", follow_path="/images", max_attempts=2)
        client.put("/images/bad", Content.inline(b"abc"))
        for attempts in range(2):
            (change,) = client.claim("picky", timeout=120)
            self.assertEqual((attempts, 3), (change.attempts, change.size_delta))
            client.fail("picky", [change], "cannot parse")
        (consumer,) = client.consumers()
        self.assertEqual(("images", 1, 0), (consumer.follow_path, consumer.set_aside, consumer.position))
        self.assertFalse(client.finish("picky", [change]))

    def test_workers_count_each_change_once(self):
        client = self.client
        client.put("/count", Content.inline(b"0"))
        client.create_consumer("counter", "/images")
        client.transact(steps.create(f"/images/{i}") for i in range(12))
        abandoned = client.claim("counter", 3, lease=0.001, timeout=120)

        def count(changes):
            while True:
                entry = client.stat("/count", content=True)
                total = Content.inline(b"%d" % (int(entry.content.data) + len(changes)))
                try:
                    return client.finish("counter", changes, [steps.set_content("/count", total)],
                                         when=[nokv.unchanged(entry, "/count")])
                except nokv.ConditionFailed:
                    continue

        def work(_):
            while client.consumers()[0].position:
                if changes := client.claim("counter", 2, timeout=0.05):
                    count(changes)

        with ThreadPoolExecutor(4) as threads:
            list(threads.map(work, range(4)))
        self.assertEqual((3, False, False), (len(abandoned), count(abandoned), client.finish("counter", abandoned)))
        self.assertEqual(b"12", client.stat("/count", content=True).content.data)
        client.drop_consumer("counter")
        self.assertReason("NOT_FOUND", client.claim, "counter")

    def test_a_failed_result_leaves_its_change_unfinished(self):
        client = self.client
        client.create("/images/a")
        client.create_consumer("worker", "/images", after="oldest")
        changes = client.claim("worker", lease=3600, timeout=120)
        results = [steps.mkdir("/done"), steps.create(steps.result_of(0, "a")), steps.create("/images/a")]
        self.assertEqual(2, self.assertReason("ALREADY_EXISTS", client.finish, "worker", changes, results).step)
        self.assertEqual([], client.claim("worker"))
        client.release("worker", changes)
        self.assertEqual(changes, client.claim("worker", timeout=120))
        self.assertTrue(client.finish("worker", changes, results[:2]))
        self.assertTrue(client.exists("/done/a"))

    def test_the_worker_of_the_reference(self):
        create, loop = program("../reference/python.md").replace("timeout=5", "timeout=0.2").split("\n", 1)
        exec(create, {"client": self.client})
        self.client.create("/images/a")
        exec(loop, {"client": self.client, "steps": steps})
        self.assertEqual(["/images/a"], [entry.target for entry in self.client.listdir("/todo")])


class SourceTest(MountCase):
    def test_a_wait_ends_when_the_follower_has_served_it(self):
        client, change = self.client, pb.ChangeSourceRequest
        directory = client.mkdir("/index").inode

        def as_follower(**action):
            return client._call("ChangeSource", change(mount=client.mount, directory=directory, **action), pb.SourceInfo)

        token = as_follower(claim=change.Claim(address="s3://b", events="none", follower="test", lease_ms=3_600_000)).token
        self.assertEqual([(directory, "s3://b", True)], [(one.directory, one.address, one.active) for one in client.sources()])
        self.assertReason("TIMEOUT", client.wait_for_source, "/index", timeout=0)
        with ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(client.wait_for_source, "/index", complete=True, timeout=120)
            served = 0
            while not waiting.done():
                served = as_follower(report=change.Report(token=token, served=served, compared_ms=-1)).last_request
        self.assertEqual("test", waiting.result().follower)
        problem = pb.SourceHealthInfo.Problem(path="big", message="the quota is full", fails_waits=True)
        with ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(client.wait_for_source, "/index", timeout=120)
            answered = 0
            while not waiting.done():
                health = pb.SourceHealthInfo(applied_request=answered, problems=[problem], rejected_events=2, repaired_entries=-1)
                answered = as_follower(report=change.Report(token=token, compared_ms=-1, health=health)).last_request
        self.assertReason("CONDITION_FAILED", waiting.result)
        source = client.sources()[0]
        self.assertEqual(("big", 2, None), (source.problems[0].path, source.rejected_events, source.repaired_entries))
        facts = pb.SourceFactsInfo(inode=7, mapped=True)
        client._call("SetAttr", pb.SetAttrRequest(mount=client.mount, inode=client.create("/index/f").inode, facts=facts), pb.MutationResponse)
        self.assertEqual((["f"], []), (client.find_source_inode("/index", 7), client.find_source_inode("/index", 8)))
        scan = pb.RecordScanRequest(mount=client.mount, directory=directory)
        labelled = client.create("/index/labelled").inode
        client._call("SetXattr", pb.SetXattrRequest(mount=client.mount, inode=labelled, name=b"user.a", value=b"1"), pb.MutationResponse)
        scan.keep.departures.add(inode=labelled, fate="FATE_DISCARDED")
        client._call("RecordScan", scan, pb.RecordScanResponse)
        self.assertEqual([("/index/labelled", {"user.a": b"1"})], [(one.path, one.xattrs) for one in client.kept_attributes()])
        self.assertEqual([("s3://b", "FOLLOWER", None)], [(one.address, one.kind, one.entries) for one in client.imports()])
        self.assertEqual([], client.settle_grants("/index"))
        client.drop_source("/index")
        self.assertReason("NOT_FOUND", client.wait_for_source, "/index")
