"""One epoch through fsspec.

Arguments: nokv or s3fs, the address, the directory, the samples, files, concurrency, and the time limit of the reads in seconds.
Prints the seconds of the listing and of the reads, the number of files that were read, and the CPU seconds.
"""

import os
import pathlib
import random
import sys
import time

import s3fs

from nokv.filesystem import NokvFileSystem

BATCH_FILES = 1024

system, address, top = sys.argv[1:4]
pool, count, concurrency = pathlib.Path(sys.argv[4]).read_bytes(), int(sys.argv[5]), int(sys.argv[6])
size = len(pool) - count
store = {"key": os.environ["AWS_ACCESS_KEY_ID"], "secret": os.environ["AWS_SECRET_ACCESS_KEY"],
         "config_kwargs": {"max_pool_connections": concurrency}}

start, start_cpu = time.perf_counter(), time.process_time()
# With its default of max_concurrency, s3fs would look up the size of each object before it reads it.
fs = NokvFileSystem(address, blob_options=store) if system == "nokv" else s3fs.S3FileSystem(endpoint_url=address, max_concurrency=1, **store)
paths = fs.find(top)
if len(paths) != count:
    sys.exit(f"{top} has {len(paths)} files instead of {count}")
random.Random(1).shuffle(paths)
listed, verified = time.perf_counter(), 0
for at in range(0, count, BATCH_FILES):
    for path, data in fs.cat(paths[at:at + BATCH_FILES], batch_size=concurrency).items():
        index = int(path.rpartition("/")[2])
        if data != pool[index:index + size]:
            sys.exit(f"{path} has the wrong bytes")
        verified += 1
    if verified != min(count, at + BATCH_FILES):
        sys.exit(f"a batch of {top} has returned too few files")
    if time.perf_counter() - listed > int(sys.argv[7]):
        break
print(listed - start, time.perf_counter() - listed, verified, time.process_time() - start_cpu)
