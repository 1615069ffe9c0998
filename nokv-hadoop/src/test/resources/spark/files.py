"""Checks of jobs that write files. They run in the session of catalog.py."""

import os
import tempfile


def numbers(first, end):
    return spark.range(first, end, 1, 2).selectExpr("id", "id % 3 AS day")


def ids(path, source="parquet"):
    return sorted(row.id for row in spark.read.format(source).schema("id LONG, day LONG").load(path).select("id").collect())


def tree(path):
    return query(f"SELECT path || ' ' || inode FROM files WHERE starts_with(path, '{path}') ORDER BY 1")


def a_failed_job_changes_nothing():
    numbers(0, 10).write.parquet(root + "/failing")
    before = tree("/failing")
    failing = spark.range(0, 4, 1, 2).selectExpr("IF(id = 3, raise_error('planned'), id) AS id", "0L AS day")
    for mode, path in ("overwrite", "/failing"), ("append", "/failing"), ("error", "/failing-new"):
        fails("planned", lambda: failing.write.mode(mode).parquet(root + path))
        assert tree("/failing") == before, tree("/failing")
    numbers(10, 12).write.mode("append").option("nokv.label", "twelve").parquet(root + "/failing")
    fails("twelve", lambda: failing.write.mode("overwrite").option("nokv.label", "twelve").parquet(root + "/failing"))
    assert ids(root + "/failing") == ids(root + "@twelve/failing") == list(range(12))


def an_overwrite_keeps_its_directories():
    path = root + "/kept"
    numbers(0, 9).write.partitionBy("day").parquet(path)
    execute("""UPDATE files SET mode = 448, xattrs = '{"user.team": "a"}' WHERE path IN ('/kept', '/kept/day=0')""")
    state = "SELECT concat_ws(' ', inode, mode, xattrs) FROM files WHERE path IN ('/kept', '/kept/day=0') ORDER BY path"
    before = query(state)
    numbers(9, 10).write.mode("overwrite").option("partitionOverwriteMode", "dynamic").partitionBy("day").parquet(path)
    assert ids(path) == [1, 2, 4, 5, 7, 8, 9] and query(state) == before
    numbers(12, 14).write.mode("overwrite").partitionBy("day").parquet(path)
    assert ids(path) == [12, 13] and query(state) == before
    assert query("SELECT name FROM files WHERE parent = INODE_OF('/kept') ORDER BY 1") == ["_SUCCESS", "day=0", "day=1"]


def jobs_on_a_new_directory_do_not_mix():
    def race(mode):
        """Runs a job that starts before another one, and ends after it."""
        gate = tempfile.mkdtemp(dir=".")

        def wait(rows):
            import time
            open(gate + "/reached", "w").close()
            while not os.path.exists(gate + "/open"):
                time.sleep(0.02)
            return rows

        path = f"{root}/race-{mode}"
        slow = spark.range(5, 6, 1, 1).rdd.mapPartitions(wait).toDF("id LONG")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            job = pool.submit(lambda: slow.write.mode(mode).parquet(path))
            try:
                while not os.path.exists(gate + "/reached") and not job.done():
                    concurrent.futures.wait([job], 0.02)
                spark.range(2).write.mode(mode).parquet(path)
            finally:
                open(gate + "/open", "w").close()
            return ids(path) if job.exception() is None else "failed"

    results = [race(mode) for mode in ("append", "overwrite", "error", "ignore")]
    assert results == [[0, 1, 5], [5], "failed", [0, 1]], results


def writes_each_format():
    for source in "orc", "csv", "json":
        for frame in numbers(0, 3), numbers(3, 3003):
            frame.write.format(source).mode("overwrite").save(f"{root}/format-{source}")
        assert ids(f"{root}/format-{source}", source) == list(range(3, 3003)), source
    odd = spark.sql("SELECT * FROM VALUES ('a/b: é%20', 'x'), (NULL, 'y') AS t (kind, value)")
    odd.write.partitionBy("kind").option("compression", "gzip").text(root + "/format text")
    assert sorted(map(tuple, spark.read.text(root + "/format text").collect())) == [("x", "a/b: é%20"), ("y", None)]


def overwrites_the_partitions_of_a_table():
    spark.sql(f"CREATE TABLE days (id LONG, day LONG) USING parquet PARTITIONED BY (day) LOCATION '{root}/days'")
    spark.sql(f"ALTER TABLE days ADD PARTITION (day = 2) LOCATION '{root}/elsewhere'")
    numbers(0, 6).write.insertInto("days")
    spark.sql("INSERT OVERWRITE days PARTITION (day = 1) VALUES (7)")
    spark.sql("INSERT OVERWRITE days PARTITION (day = 2) VALUES (8)")
    assert rows("SELECT id FROM days ORDER BY 1") == [(0,), (3,), (7,), (8,)]
    assert ids(root + "/elsewhere") == [8] and len(tree("/elsewhere/")) == 1
    spark.sql("DROP TABLE days")


def leaves_other_file_systems_alone():
    local = os.path.abspath("local-output")
    for frame in numbers(0, 3), numbers(3, 5):
        frame.write.mode("overwrite").parquet("file://" + local)
    assert ids("file://" + local) == [3, 4] and "_SUCCESS" in os.listdir(local)
    fails("nokv.label", lambda: numbers(0, 3).write.mode("append").option("nokv.label", "x").parquet("file://" + local))
