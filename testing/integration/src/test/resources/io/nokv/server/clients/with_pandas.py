import pandas
import sqlalchemy as sa
from steps import *

engine = sa.create_engine(URL.replace("postgresql", "postgresql+psycopg", 1))


@step
def reflect():
    frame = pandas.read_sql_table("entries", engine, schema="nokv", columns=["name", "size", "mtime"]).set_index("name")
    equal(("int64", 300, MTIME_OF_B), (str(frame["size"].dtype), frame["size"]["c"], frame["mtime"]["b"]))
    equal(DENTRIES, list(pandas.read_sql_table("dentries", engine, schema="nokv").columns))


@step
def read():
    query = "SELECT name, size FROM entries WHERE size > %(least)s ORDER BY name"
    equal({"name": ["b", "c"], "size": [20, 300]}, pandas.read_sql(query, engine, params={"least": 1}).to_dict("list"))
    with engine.connect().execution_options(stream_results=True) as connection:
        equal([2, 1], [len(chunk) for chunk in pandas.read_sql(query, connection, params={"least": 0}, chunksize=2)])


@step
def write():
    out = pandas.read_sql("SELECT INODE_OF('/out') AS inode", engine)["inode"][0]
    for method, names in ((None, ["p", "q"]), ("multi", ["r", "s"])):
        frame = pandas.DataFrame({"parent": out, "name": names, "size": [1, 2], "mtime": MTIME_OF_B})
        frame.to_sql("entries", engine, schema="nokv", if_exists="append", index=False, method=method)
    equal(list("pqrs"), list(pandas.read_sql(WRITTEN, engine)["name"]))


@step
def typo():
    assert "nickname" in str(failure(sa.exc.ProgrammingError, lambda: pandas.read_sql(TYPO, engine)).orig)
