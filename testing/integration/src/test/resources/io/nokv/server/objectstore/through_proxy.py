"""Writes, reads and deletes a blob, and reads a location, while ObjectStorePolicyTest injects faults."""

import os
import sys

import nokv
from nokv.filesystem import NokvFileSystem

options = {"requester_pays": True}
fs = NokvFileSystem(servers=sys.argv[1], blob_options=options, locations={"s3": options})
data = os.urandom(100_000)
fs.pipe_file("/default/f", data)
assert fs.cat_file("/default/f") == data
assert len(fs.cat_file("/default/a")) == 100_000

client = nokv.Client(sys.argv[1])
blob = client.stat("/f", content=True).content.extents[0].blob
nokv.MountBlobStore(client, **options).delete(blob)


def failure(store, missing):
    try:
        store.read(missing, 0, 1)
    except OSError as error:
        return str(error.__cause__)
    raise AssertionError("the read has succeeded")


# Permanent failures are not retried, and temporary ones only for retry_for seconds.
assert "NoSuchKey" in failure(nokv.MountBlobStore(client, **options), blob)
assert "AccessDenied" in failure(nokv.MountBlobStore(client), blob)
assert "SlowDown" in failure(nokv.MountBlobStore(client, retry_for=0, **options), "0" * 32)
