import os

import nokv
from support import CLIENT, Case


class LeasesTest(Case):
    def test_a_change_recalls_a_lease(self):
        client = nokv.Client(os.environ["NOKV_SINGLE_SERVER"])
        directory = client.mkdir(self.top).inode
        inner = client.mkdir(self.top + "/inner").inode
        holder = client.renew_directory_leases().holder
        page = client.lease_directory(holder, directory, 1, name="inner")
        self.assertEqual((0, True, ["inner"]), (page.retry, page.complete, [entry.name for entry in page.entries]))
        self.assertEqual((inner, {directory}), (page.named.inode, page.covered))
        client.mkdir(self.top + "/new")
        self.assertEqual(((directory, 1),), client.renew_directory_leases(holder, wait=1).recalled)
        self.assertEqual((), client.renew_directory_leases(holder, released=[(directory, 1)]).recalled)
        self.assertEqual(0, client.renew_directory_leases(holder, action="end").holder)

    def test_a_cluster_registers_holders(self):
        holder = CLIENT.renew_directory_leases().holder
        self.assertNotEqual(0, holder)
        self.assertEqual(0, CLIENT.renew_directory_leases(holder, action="end").holder)
