"""Fetches results of every size around that of a TLS record, each on a new connection, whose buffer is still small."""
import faulthandler
import sys

import psycopg

# A client that waits for bytes in its own TLS buffer would never end.
faulthandler.dump_traceback_later(300, exit=True)
SIZES = [(6000, 5)] + [(size + offset, 1) for size in (8192, 16384, 24576, 32768) for offset in range(-96, 9)]
for size, count in SIZES:
    with psycopg.connect(sys.argv[1], autocommit=True) as connection:
        rows = connection.execute(f"SELECT repeat('x', {size}) FROM generate_series(1, {count})").fetchall()
        assert rows == [("x" * size,)] * count, (size, count)
print("ok")
