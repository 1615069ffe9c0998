import ibis
import psycopg
from ibis import _
from steps import *

connection = ibis.connect(URL.replace("postgresql", "postgres", 1))


def data():
    return connection.table("files", database="nokv").filter(_.path.startswith("/data/"))


def rows(table):
    return [tuple(row) for row in table.execute().itertuples(index=False)]


@step
def connect():
    equal("public", connection.current_database)


@step
def reflect():
    assert {"entries", "files"} <= set(connection.list_tables(database="nokv"))
    assert "all_mounts" in connection.list_databases()
    equal(DENTRIES, list(connection.table("dentries", database="nokv").columns))
    assert data().size.type().is_int64() and data().mtime.type().is_timestamp()
    equal(("name", "bytes"), connection.sql("SELECT name, size AS bytes FROM files").columns)


@step
def read():
    files = data()
    equal(3, len(files.execute()))
    equal([("b", MTIME_OF_B)], rows(files.filter(_.size.between(2, 100), _.name.re_search("^[ab]$")).select("name", "mtime")))
    equal([(384, 1, 20.0), (420, 2, 150.5)], rows(files.group_by("mode").aggregate(n=_.count(), mean=_.size.mean()).order_by("mode")))
    equal([(2, 20, 320)], rows(files.aggregate(modes=_.mode.nunique(), median=_.size.median(), large=_.size.sum(where=_.size > 1))))
    equal([(420, 2)], rows(files.mode.topk(1)))
    equal([(1,), (2,), (3,)], rows(files.select(month=_.mtime.truncate("M").month()).order_by("month")))
    equal([("a", 2, 0, 1), ("b", 1, 0, 21), ("c", 0, 1, 321)], rows(files.select(
        "name", rank=ibis.row_number().over(order_by=ibis.desc("size")), shard=ibis.ntile(2).over(order_by="path"),
        running=_.size.cumsum(order_by="path")).order_by("name")))
    equal(["a", "b", "c"], files.name.collect(order_by="name").execute())
    equal([1, 20, 300], files.order_by("path").select("size").to_pyarrow()["size"].to_pylist())
    equal(3, files.sample(1.0).count().execute())


@step
def join():
    labels = ibis.memtable({"name": ["a", "c", "z"], "label": ["cat", "dog", "fox"]})
    equal([("a", "cat"), ("c", "dog")], rows(data().join(labels, "name").select("name", "label").order_by("name")))
    equal([("b",)], rows(data().anti_join(labels, "name").select("name")))


@step
def write():
    connection.create_table("large", data().filter(_.size > 1).select("name", "size"), temp=True)
    equal(320, connection.table("large").size.sum().execute())
    connection.drop_table("large")
    connection.insert("files", ibis.memtable({"path": ["/out/p", "/out/q"], "size": [1, 2]}), database="nokv")
    equal([("p",), ("q",)], sorted(rows(connection.sql(WRITTEN))))


@step
def typo():
    assert "nickname" in str(failure(psycopg.ProgrammingError, lambda: connection.raw_sql(TYPO)))
