"""The transactions of the file system, with several threads and processes."""

import os
from concurrent.futures import ThreadPoolExecutor

from support import MountCase


class Abort(Exception):
    pass


def in_another_thread(call, *arguments):
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(call, *arguments).result()


class TransactionTest(MountCase):
    def write(self, name):
        self.fs.pipe_file(f"{self.root}/{name}", os.urandom(10_000))

    def names(self):
        return [entry.name for entry in self.client.listdir("/")]

    def test_a_thread_transaction_takes_only_the_files_of_its_thread(self):
        with self.assertRaises(Abort), self.fs.thread_transaction():
            self.write("aborted")
            in_another_thread(self.write, "other")
            self.assertEqual(["other"], self.names())
            raise Abort
        self.write("later")
        self.assertEqual(["later", "other"], self.names())

    def test_thread_transactions_commit_independently(self):
        def commit():
            with self.fs.thread_transaction():
                self.write("inner")

        with self.fs.thread_transaction():
            with self.fs.open(self.root + "/outer.gz", "wt", compression="gzip") as file:
                file.write("text")
            in_another_thread(commit)
            self.write("outer")
            self.assertEqual(["inner"], self.names())
        self.assertEqual(["inner", "outer", "outer.gz"], self.names())

    def test_the_shared_transaction_takes_the_files_of_threads_without_their_own(self):
        def commit():
            with self.fs.thread_transaction():
                self.write("own")

        with self.fs.transaction:
            in_another_thread(self.write, "shared")
            in_another_thread(commit)
            self.assertEqual(["own"], self.names())
        self.assertEqual(["own", "shared"], self.names())

    def test_a_second_transaction_fails_and_keeps_the_files_of_the_first(self):
        def shared():
            with self.fs.transaction:
                pass

        def own():
            with self.fs.thread_transaction():
                pass

        with self.fs.transaction:
            self.write("a")
            for start in (shared, self.fs.start_transaction):
                self.assertRaises(RuntimeError, in_another_thread, start)
            self.assertRaises(RuntimeError, shared)
        with self.fs.thread_transaction():
            self.write("b")
            for start in (shared, own, self.fs.start_transaction):
                self.assertRaises(RuntimeError, start)
        self.assertEqual(["a", "b"], self.names())

    def test_a_forked_child_writes_outside_the_transaction_of_its_parent(self):
        for name, transaction in (("shared", self.fs.transaction), ("thread", self.fs.thread_transaction())):
            with self.assertRaises(Abort), transaction:
                self.write("aborted")
                child = os.fork()
                if child == 0:
                    try:
                        self.write(name)
                    finally:
                        os._exit(0)
                os.waitpid(child, 0)
                raise Abort
        self.assertEqual(["shared", "thread"], self.names())
