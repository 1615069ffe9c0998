"""Times NoKV's catalog and Spark's JDBC source on PostgreSQL, in turns. CatalogComparison prepares and starts this program."""

import statistics
import sys
import time

from pyspark.sql import SparkSession

WARM_UP_ROWS = 200_000

url, parts = sys.argv[1:3]
entries, partitions, rounds = map(int, sys.argv[3:])
spark = SparkSession.builder.getOrCreate()
postgres = {"url": url + "?reWriteBatchedInserts=true", "user": "postgres", "driver": "org.postgresql.Driver", "fetchsize": "10000", "batchsize": "10000"}


def timed(work):
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


def compare(title, ours, theirs, count):
    results = [(timed(ours), timed(theirs)) for _ in range(count)]
    first, second = (statistics.median(times) for times in zip(*results))
    each = ", ".join(f"{one:.1f}/{other:.1f}" for one, other in results)
    print(f"| {title} | {first:.1f} | {second:.1f} | {second / first:.2f} | {each} |", flush=True)


def scores(rows):
    return spark.range(0, rows, 1, partitions).selectExpr("id", "concat('/images/', id DIV 1000, '/', id, '.jpg') AS path", "rand(1) AS score")


def write_postgres(rows, table):
    scores(rows).write.format("jdbc").options(dbtable=table, **postgres).mode("append").save()


def read_postgres(table):
    return spark.read.format("jdbc").options(dbtable=table, partitionColumn="id", lowerBound=0, upperBound=entries, numPartitions=partitions, **postgres).load()


def scan(frame, columns, limit=None):
    """Reads every value of the columns, and checks the number of rows."""
    selected = frame if limit is None else frame.limit(limit)
    found = selected.selectExpr("count(*)", f"max(hash({columns}))").first()[0]
    if found != min(limit or entries, entries):
        raise AssertionError(f"expected {entries} rows, but found {found}")


def compare_reads(title, table, peer, columns):
    ours, theirs = lambda: spark.table("nokv.default." + table), lambda: read_postgres(peer)
    for source in ours, theirs:
        scan(source(), columns, WARM_UP_ROWS // partitions)
    compare(title, lambda: scan(ours(), columns), lambda: scan(theirs(), columns), rounds)


print("| Work | NoKV (s) | PostgreSQL (s) | Times as fast | Rounds (NoKV/PostgreSQL) |\n|---|--:|--:|--:|---|", flush=True)
if "read" in parts:
    compare_reads("Read `files`", "files", "files", "path, size, uid, gid, mode, mtime")
    compare_reads("Read `entries`", "entries", "files", "parent, name, size, uid, gid, mode, mtime")
if "write" in parts:
    scores(WARM_UP_ROWS).writeTo("nokv.default.warm").create()
    write_postgres(WARM_UP_ROWS, "warm")
    compare("Create a table", scores(entries).writeTo("nokv.default.created").create, lambda: write_postgres(entries, "created"), 1)
    compare("Append to a table with a primary key", scores(entries).writeTo("nokv.default.keyed").append, lambda: write_postgres(entries, "keyed"), 1)
    compare_reads("Read that table", "keyed", "keyed", "id, path, score")
spark.stop()
