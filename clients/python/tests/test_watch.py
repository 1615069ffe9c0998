"""The cursors of watches."""

import json
import pickle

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
