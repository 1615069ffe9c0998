"""Checks of the catalog. SparkJobsTest calls each function in a session that has `spark`, `execute` and `query`."""

import concurrent.futures
import socket
import threading


def rows(sql):
    return [tuple(row) for row in spark.sql(sql).collect()]


def fails(expected, action):
    try:
        action() if callable(action) else spark.sql(action).collect()
    except Exception as error:
        assert expected in str(error), str(error)[:2000]
    else:
        raise AssertionError(f"no failure with {expected}")


def pushes_columns_filters_and_limits():
    execute("INSERT INTO files (path, size) SELECT '/plan/d' || i % 7 || '/f' || i, i FROM generate_series(1, 900) AS s (i)")
    files = spark.read.option("partitions", 5).table("nokv.default.files").where("path LIKE '/plan/%'")
    sizes = files.select("size").rdd.glom().map(len).collect()
    assert len(sizes) == 5 and sum(sizes) == 907 and max(sizes) < 260, sizes
    plan = files.where("size > 5").select("name").limit(3)._jdf.queryExecution().executedPlan().toString()
    assert "[name#" in plan and "starts_with(\"path\", '/plan/')" in plan and '("size" > 5) LIMIT 3' in plan and "Filter " not in plan, plan
    assert files._jdf.queryExecution().optimizedPlan().stats().rowCount().get() == 907
    assert files.count() == 907 and len(files.limit(3).collect()) == 3
    assert sorted(rows("SHOW NAMESPACES IN nokv")) == [("archive",), ("default",)]
    assert {"files", "entries", "xattrs"} <= {row[1] for row in rows("SHOW TABLES IN nokv.default")}
    fails("TABLE_OR_VIEW_NOT_FOUND", "SELECT * FROM nokv.default.missing")
    fails("TABLE_OR_VIEW_NOT_FOUND", "SELECT * FROM nokv.spark.files")
    fails("NSSNF", "SELECT * FROM nokv.default.files VERSION AS OF 'missing'")
    fails("does not support", "INSERT INTO nokv.default.xattrs SELECT * FROM nokv.default.xattrs")
    fails('between 1 and 4096, or 0 to choose it by the number of rows, not "many"', lambda: spark.read.option("partitions", "many").table("nokv.default.files").count())
    execute("CREATE VIEW large AS SELECT path FROM files WHERE size > 5")
    fails("default.large is a view", "SELECT * FROM nokv.default.large")
    spark.conf.set("spark.sql.catalog.wrong", "io.nokv.hadoop.spark.NokvCatalog")
    spark.conf.set("spark.sql.catalog.wrong.user", "ada")
    fails("has no option user", "SELECT * FROM wrong.default.files")


def reads_one_version():
    execute("CREATE TABLE debit AS SELECT 0 AS amount")
    execute("CREATE TABLE credit AS SELECT 0 AS amount")
    query("SELECT * FROM SNAPSHOT_SUBTREE('/', label => 'opening')")
    opening = query("SELECT (now() + INTERVAL '1 millisecond')::text")[0]
    query("SELECT pg_sleep(0.01)")
    done = threading.Event()

    def transfer():
        while not done.is_set():
            execute("WITH d AS (UPDATE debit SET amount = amount + 1) UPDATE credit SET amount = amount + 1")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        writer = pool.submit(transfer)
        try:
            seen = set()
            while len(seen) < 3 and not writer.done():
                (first, second, third), = rows("SELECT *, (SELECT max(amount) FROM nokv.default.debit) FROM nokv.default.debit, nokv.default.credit")
                assert first == second == third, (first, second, third)
                seen.add(first)
        finally:
            done.set()
        writer.result()
    (old, at_time, new), = rows(f"SELECT * FROM nokv.default.debit VERSION AS OF 'opening', nokv.default.debit TIMESTAMP AS OF '{opening}', nokv.default.credit")
    assert old == at_time == 0 and new > 0, (old, at_time, new)
    analyzed = spark.table("nokv.default.debit")
    execute("ALTER TABLE debit ALTER amount TYPE bigint")
    fails("was changed or dropped", analyzed.collect)


def writes_every_type():
    source = spark.range(0, 30, 1, 3).selectExpr(
        "id", "CAST(id AS INT) AS number", "CAST(-id AS SHORT) AS small", "CAST(-id AS BYTE) AS tiny", "id > 5 AS checked", "id / 4 AS score",
        "CAST(id / 7 AS FLOAT) AS weight", "CAST(-id / 4 AS DECIMAL(25, 2)) AS price", "nullif('é' || id, 'é7') AS `Image Path`",
        "CAST('x' || id AS BINARY) AS bytes", "date_add(DATE '1969-12-20', CAST(id AS INT)) AS day", "timestamp_micros(id * 1000001) AS seen",
        "TIMESTAMP_NTZ '2026-03-29 02:30:00.000001' AS clock", "slice(array(CAST(id AS FLOAT), NULL), 1, CAST(id % 3 AS INT)) AS embedding",
        "if(id = 3, NULL, array('a', '')) AS labels")
    source.writeTo("nokv.default.typed").create()
    source.writeTo("nokv.default.typed").append()
    table = spark.table("nokv.default.typed")
    assert table.columns == source.columns and table.orderBy("id").collect() == source.union(source).orderBy("id").collect()
    assert query("SELECT concat_ws('|', tiny, price, day, seen AT TIME ZONE 'UTC', embedding) FROM typed WHERE id = 2") == [
        "-2|-0.50|1969-12-22|1970-01-01 00:00:02.000002|{2,NULL}"] * 2
    fails("already exists", source.writeTo("nokv.default.typed").create)
    fails("to_json", "CREATE TABLE nokv.default.nested AS SELECT map(1, 2) AS pairs")
    fails("partitions", "CREATE TABLE nokv.default.parted PARTITIONED BY (id) AS SELECT 1 AS id")
    spark.sql("DROP TABLE nokv.default.typed")
    spark.sql("CREATE TABLE nokv.default.typed (id INT NOT NULL)")
    fails("23502", "INSERT INTO nokv.default.typed VALUES (NULL)")

    spark.sql("CREATE TABLE nokv.default.`Bounded.Texts` (name VARCHAR(3), code CHAR(2), tags ARRAY<VARCHAR(2)>)")
    spark.sql("INSERT INTO nokv.default.`bounded.texts` VALUES ('abc', 'xy', array('a'))")
    fails("22001", "INSERT INTO nokv.default.`bounded.texts` VALUES ('abcd', 'xy', NULL)")
    assert rows("SELECT * FROM nokv.default.`BOUNDED.TEXTS`") == [("abc", "xy", ["a"])]
    assert "Bounded.Texts" in {row[1] for row in rows("SHOW TABLES IN nokv.default")}
    spark.sql("CREATE TABLE local_texts (name VARCHAR(3), code CHAR(2), tags ARRAY<VARCHAR(2)>) USING parquet LOCATION '" + root + "/local_texts'")
    spark.sql("INSERT INTO local_texts SELECT * FROM nokv.default.`bounded.texts`")
    spark.sql("CREATE TABLE nokv.default.copied_texts AS SELECT * FROM local_texts")
    assert rows("SELECT * FROM nokv.default.copied_texts") == [("abc", "xy", ["a"])]


def writes_atomically():
    execute("CREATE TYPE mood AS ENUM ('sad', 'glad')")
    execute("CREATE TABLE kept (n bigint GENERATED ALWAYS AS IDENTITY, id bigint PRIMARY KEY CHECK (id >= 0), name varchar(3), m mood, j jsonb)")
    execute("CREATE INDEX by_name ON kept (name)")
    execute("GRANT SELECT ON kept TO PUBLIC")
    definition = "SELECT indexdef FROM pg_indexes WHERE tablename = 'kept' UNION ALL SELECT relacl::text || oid FROM pg_class WHERE relname = 'kept'"
    before = query(definition)
    spark.sql("""INSERT INTO nokv.default.kept (id, name, m, j) SELECT id, 'old', 'glad', '{"a":1}' FROM range(0, 8, 1, 4)""")
    content = "SELECT concat_ws('|', count(DISTINCT n), min(id), max(name), max(m), max(j::text)) FROM kept"
    assert query(content) == ['8|0|old|glad|{"a": 1}']
    for mode in "INTO", "OVERWRITE":
        insert = f"INSERT {mode} nokv.default.kept (id, name) SELECT "
        fails("23514", insert + "id, 'new' FROM range(-1, 0) UNION ALL SELECT 20, 'new'")
        fails("in a task", insert + "if(id = 39, raise_error('in a task'), id), 'new' FROM range(20, 40, 1, 4)")
    fails("23505", insert + "id % 9 + 20, 'new' FROM range(0, 10, 1, 2)")
    fails("22001", insert + "20, 'too long'")
    fails("in a task", "CREATE TABLE nokv.default.never AS SELECT if(id = 39, raise_error('in a task'), id) AS id FROM range(20, 40, 1, 4)")
    for option in ("", "io.nokv.hadoop.spark.NokvCatalog"), (".host", "nokv"), (".max.write.size", "1k"):
        spark.conf.set("spark.sql.catalog.limited" + option[0], option[1])
    for tasks in 1, 8:
        fails("the limit is 1024", f"INSERT OVERWRITE limited.default.kept (id) SELECT id FROM range(20, 120, 1, {tasks})")
    assert query(content) == ['8|0|old|glad|{"a": 1}'] and not spark.catalog.tableExists("nokv.default.never")

    spark.sql("INSERT OVERWRITE nokv.default.kept (id, name) SELECT id + 10, 'new' FROM nokv.default.kept WHERE id < 5")
    assert query(content) == ["5|10|new"]
    spark.sql("SELECT j, m, 'end' AS name, id, CAST(NULL AS BIGINT) AS n FROM nokv.default.kept WHERE id > 12").write.mode("overwrite").saveAsTable("nokv.default.kept")
    assert query(content) == ["2|13|end"] and query(definition) == before
    fails("drop it first", "REPLACE TABLE nokv.default.kept AS SELECT 1 AS id")


def cut_one_commit(port, is_delivered):
    """Relays connections to a port. It cuts the first one that sends COMMIT, before the server gets it or before the client gets the response."""
    listener, cuts = socket.create_server(("127.0.0.1", 0)), []

    def pump(source, target, committing, is_request):
        try:
            while data := source.recv(65536):
                if is_request and b"COMMIT\0" in data and not cuts:
                    cuts.append(data)
                    committing.set()
                if committing.is_set() and is_request != is_delivered:
                    break
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)
            source.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # The other direction has closed the connection.

    def accept():
        while True:
            client, server, committing = listener.accept()[0], socket.create_connection(("127.0.0.1", port)), threading.Event()
            for direction in (client, server, committing, True), (server, client, committing, False):
                threading.Thread(target=pump, args=direction, daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return listener.getsockname()[1], cuts


def add_catalog(name, **options):
    spark.conf.set(f"spark.sql.catalog.{name}", "io.nokv.hadoop.spark.NokvCatalog")
    for option, value in {"servers": "127.0.0.1", **options}.items():
        spark.conf.set(f"fs.nokv.host.{name}.{option}", value)


def survives_a_lost_commit():
    execute("CREATE TABLE once (id bigint)")
    for expected, is_delivered in (3, True), (6, False):
        port, cuts = cut_one_commit(int(spark.conf.get("spark.hadoop.fs.nokv.host.nokv.sql.port")), is_delivered)
        add_catalog(f"lossy{expected}", **{"sql.port": port})
        spark.sql(f"INSERT INTO lossy{expected}.default.once SELECT id FROM range(3)")
        assert len(cuts) == 1 and query("SELECT count(*) FROM once") == [str(expected)], (cuts, is_delivered)


def explains_an_ended_lease():
    execute("CREATE TABLE unchanged (id bigint)")
    with socket.create_server(("127.0.0.1", 0)) as gate, concurrent.futures.ThreadPoolExecutor() as pool:
        address = gate.getsockname()

        def after_the_gate(value):
            with socket.create_connection(address) as waiting:
                waiting.recv(1)
            return [value]

        source = spark.sparkContext.parallelize([1], 1).map(after_the_gate).toDF("id LONG")
        write = pool.submit(fails, "the lease of the write has expired or was ended", source.writeTo("nokv.default.unchanged").append)
        with gate.accept()[0]:
            query("SELECT e.lease FROM LEASES() l, LATERAL END_LEASE(l.mount, l.lease) e")
            while query("SELECT relname FROM pg_class WHERE relname LIKE 'nokv_staged%'"):
                pass
        write.result()
    assert query("SELECT count(*) FROM unchanged") == ["0"]


def replaces_only_with_types_that_fit():
    spark.sql("CREATE TABLE nokv.default.scored AS SELECT 0 AS score")
    replace = lambda value: spark.sql(f"SELECT {value} AS score").write.mode("overwrite").saveAsTable("nokv.default.scored")
    for value in "0.93", "0.93D", "CAST(raise_error('the job has started') AS FLOAT)":
        fails("cannot hold the values", lambda: replace(value))
    replace("7L")
    fails("OVERFLOW", lambda: replace("5000000000"))
    assert query("SELECT score FROM scored") == ["7"]
    execute("CREATE TABLE shares AS SELECT 1e-20::numeric AS n, ARRAY[0.5] AS a")
    rewrite = "INSERT OVERWRITE nokv.default.shares SELECT * FROM nokv.default.shares"
    fails("Spark rounds the values of its column n", rewrite)
    execute("UPDATE shares SET n = n * 100")
    spark.sql(rewrite)
    assert query("SELECT (n * 1e18)::int FROM shares") == ["1"]
    execute("CREATE TABLE stamped (t timestamptz(0))")
    stamp = "REPLACE TABLE nokv.default.stamped AS SELECT timestamp_millis({}) AS t"
    spark.sql(stamp.format(1000))
    fails("would round the new values", stamp.format(1500))


def applies_defaults():
    execute("""CREATE TABLE tasks (id int, n serial, state text DEFAULT 'it''s new', ok boolean NOT NULL DEFAULT true, price numeric(4, 1) DEFAULT -1.5,
        tags text[] DEFAULT '{}', token uuid DEFAULT gen_random_uuid(), seen timestamptz NOT NULL DEFAULT now(), day date DEFAULT current_date,
        clock timestamp DEFAULT now(), weight float8 DEFAULT random())""")
    spark.sql("INSERT INTO nokv.default.tasks (id) VALUES (1), (2)")
    spark.sql("SELECT 3 AS id").writeTo("nokv.default.tasks").append()
    spark.sql("INSERT INTO nokv.default.tasks (id, state, token, day) VALUES (4, NULL, NULL, NULL), (5, DEFAULT, NULL, NULL)")
    stored = query("""SELECT concat_ws('|', count(DISTINCT n), count(state), max(state), bool_and(ok), sum(price), count(tags), count(DISTINCT token),
        count(day), count(DISTINCT weight), min(least(seen, day, clock)) > '2020-01-01') FROM tasks""")
    assert stored == ["5|4|it's new|t|-7.5|5|3|3|5|t"], stored
    for column in "ok", "seen":
        fails("23502", f"INSERT INTO nokv.default.tasks (id, {column}) VALUES (6, NULL)")
    fails("only some rows", "INSERT INTO nokv.default.tasks (id, token) VALUES (6, NULL), (7, DEFAULT)")
    table = spark.table("nokv.default.tasks")
    table.writeTo("nokv.default.copied_tasks").create()
    table.write.parquet(root + "/tasks")
    assert sorted(spark.read.parquet(root + "/tasks").collect()) == sorted(spark.table("nokv.default.copied_tasks").collect())
    execute("CREATE TABLE coins (id int, heads boolean DEFAULT (random() < 0.5))")
    fails("was omitted or set to NULL", "INSERT INTO nokv.default.coins (id) VALUES (1)")


def reads_only_its_mount():
    execute("INSERT INTO nokv.mounts (mount) VALUES ('neighbor')")
    execute("INSERT INTO files (mount, path) VALUES ('neighbor', '/foreign')")
    try:
        for table in "files", "entries":
            assert rows(f"SELECT name FROM nokv.default.{table} WHERE mount <> 'default'") == []
    finally:
        execute("DELETE FROM nokv.mounts WHERE mount = 'neighbor'")


def keeps_rows_that_arrive_during_an_overwrite():
    execute("CREATE TABLE busy AS SELECT 1 AS id")
    with socket.create_server(("127.0.0.1", 0)) as gate, concurrent.futures.ThreadPoolExecutor() as pool:
        address = gate.getsockname()

        def after_the_gate(value):
            with socket.create_connection(address) as waiting:
                waiting.recv(1)
            return [value]

        spark.sparkContext.parallelize([9], 1).map(after_the_gate).toDF("id INT").createTempView("delayed")
        source = " SELECT id FROM nokv.default.BUSY UNION ALL SELECT id FROM delayed"
        for statement, change in (("INSERT OVERWRITE nokv.default.busy", "INSERT INTO busy VALUES (2)"),
                                  ("REPLACE TABLE nokv.default.busy AS", "UPDATE busy SET id = 3 WHERE id = 2"),
                                  ("INSERT OVERWRITE nokv.default.busy", "ALTER TABLE busy ADD note text; UPDATE busy SET note = id")):
            write = pool.submit(fails, "run the job again (SQLSTATE 55000)", statement + source)
            with gate.accept()[0]:
                execute(change)
            write.result()
    assert query("SELECT id FROM busy ORDER BY id") == ["1", "3"]


def reports_the_size_of_long_values():
    execute("CREATE TABLE essays AS SELECT i, repeat('x', 20000) AS body FROM generate_series(1, 100) AS s (i)")
    execute("INSERT INTO files (path, xattrs) SELECT '/essays/' || i, jsonb_build_object('user.body', body) FROM essays")
    size = lambda sql: int(str(spark.sql(sql)._jdf.queryExecution().optimizedPlan().stats().sizeInBytes()))
    sizes = [size("SELECT * FROM nokv.default.essays"), size("SELECT xattrs FROM nokv.default.files WHERE startswith(path, '/essays/')")]
    execute("DELETE FROM files WHERE path LIKE '/essays%'")
    assert all(2_000_000 <= each < 2_200_000 for each in sizes), sizes
    assert size("SELECT i FROM nokv.default.essays") < 2_000


def reads_files_by_their_exact_paths():
    names = ["_DSC0001.JPG", ".hidden", "b[1].jpg", "b1.jpg", "a,b {c}*?.jpg", "50%25+é#:.jpg", "back\\slash"]
    for name in names:
        path = spark._jvm.org.apache.hadoop.fs.Path("nokv", "nokv", "/default/exact/" + name)
        out = path.getFileSystem(spark._jsc.hadoopConfiguration()).create(path)
        out.write(name.encode())
        out.close()
    read = rows("SELECT name, nokv.read_file('default', path) FROM nokv.default.files WHERE startswith(path, '/exact/')")
    assert dict(read) == {name.replace("\\", "\\x5c"): name.encode() for name in names}, read
    assert rows("SELECT nokv.read_file('default', NULL)") == [(None,)]
    fails("/exact/b*", "SELECT nokv.read_file('default', '/exact/b*')")
    fails("starts with /", "SELECT nokv.read_file('default', 'exact/b1.jpg')")


def has_system_columns_and_snapshots():
    execute("INSERT INTO files (path, checksum) VALUES ('/summed/a', 'md5:1'), ('/summed/b', NULL)")
    query("SELECT * FROM SNAPSHOT_SUBTREE('/summed', label => 'summed')")
    assert "checksum" not in spark.table("nokv.default.files").columns
    assert rows("SELECT name, creator FROM nokv.default.files WHERE checksum = 'md5:1'") == [("a", None)]
    assert rows("""SELECT f.path, s.fixed FROM nokv.default.snapshots s JOIN nokv.default.files f ON f.inode = s.root_inode
                   WHERE s.label = 'summed'""") == [("/summed", False)]
    for table in "files", "inodes", "contents", "extents", "snapshots", "quotas", "sources":
        columns = ", ".join(["*"] + query(f"SELECT name FROM SYSTEM_COLUMNS('{table}')"))
        assert len(rows(f"SELECT {columns} FROM nokv.default.{table} LIMIT 3")) == len(query(f"SELECT 1 FROM nokv.{table} LIMIT 3"))
