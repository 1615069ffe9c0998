"""The cursors of watches."""

import dataclasses
import importlib.util
import json
import pickle
import unittest

import nokv
from support import CLIENT, Case


class CursorTest(Case):
    def test_a_cursor_names_its_database(self):
        with CLIENT.watch(self.top) as watch:
            start = pickle.loads(pickle.dumps(watch.cursor))
            CLIENT.mkdir(self.top + "/d")
            event = watch.poll(120)
        self.assertNotEqual(0, start.database_id)
        self.assertEqual(start.database_id, event.cursor.database_id)
        for cursor in (start, json.loads(json.dumps(start)), nokv.Cursor(int(start), start.database_id)):
            with CLIENT.watch(self.top, cursor=cursor) as resumed:
                self.assertEqual(event, resumed.poll(120))
        self.assertReason("WATCH_EXPIRED", CLIENT.watch, self.top, cursor=nokv.Cursor(start, start.database_id + 1))

    @unittest.skipUnless(importlib.util.find_spec("yaml"), "needs PyYAML")
    def test_yaml_writes_a_cursor_as_a_number(self):
        with CLIENT.watch(self.top) as watch:
            CLIENT.mkdir(self.top + "/d")
            event = watch.poll(120)
        yaml = importlib.import_module("yaml")
        for dump in (yaml.safe_dump, yaml.dump):
            for state in ({"cursor": watch.cursor}, dataclasses.asdict(event)):
                self.assertEqual(state, yaml.safe_load(dump(state)))
