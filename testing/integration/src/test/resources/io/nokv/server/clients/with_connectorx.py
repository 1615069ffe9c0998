import connectorx
from steps import *

FILES = "SELECT name, size, mode, mtime, name_bytes, size > 1 AS big FROM entries WHERE parent = INODE_OF('/data')"


@step
def read():
    for protocol in ("binary", "cursor", "csv"):
        frame = connectorx.read_sql(URL, FILES, protocol=protocol).set_index("name")
        equal((3, 20, 384, True), (len(frame), frame["size"]["b"], frame["mode"]["b"], frame["big"]["b"]))
        equal(MTIME_OF_B.replace(tzinfo=None), frame["mtime"]["b"].replace(tzinfo=None))


@step
def partition():
    frame = connectorx.read_sql(URL, FILES, partition_on="size", partition_num=3)
    equal(["a", "b", "c"], sorted(frame["name"]))


@step
def typo():
    assert "nickname" in str(failure(RuntimeError, lambda: connectorx.read_sql(URL, TYPO)))
