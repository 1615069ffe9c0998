"""Writes a file list as Parquet, or checks what NoKV wrote after it loaded that list."""
import os
import sys
from decimal import Decimal

import pandas as pd

MTIME = pd.Timestamp("2026-01-02 03:04:05.123456", tz="UTC")

if sys.argv[1] == "write":
    pd.DataFrame({"path": ["d/é", "d/b"], "size": [5, 2**40], "mtime": MTIME, "label": ["cat", None]}).to_parquet(sys.argv[2])
else:
    files = pd.read_parquet(sys.argv[2]).query("type == 'FILE'").set_index("path")
    assert files["size"].to_dict() == {"/d/b": 2**40, "/d/é": 5}, files
    assert files.mtime["/d/é"] == MTIME, files.mtime
    assert dict(files.xattrs["/d/é"]) == {"user.label": "cat"}, files.xattrs
    row = pd.read_parquet(sys.argv[3]).iloc[0]
    assert (row["name"], row["fixed"], str(row["d"]), row["absent"]) == ("é", Decimal("5.00"), "2026-01-02", None), row
    assert list(row["list"]) == [5, 1] and row["name_bytes"] == "é".encode(), row
# Arrow's threads can abort the process while the interpreter shuts down.
sys.stdout.flush()
os._exit(0)
