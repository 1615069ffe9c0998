import datetime
import decimal

import pandas
import sqlalchemy as sa
from pandas.testing import assert_frame_equal
from steps import *

engine = sa.create_engine(URL.replace("postgresql", "postgresql+psycopg", 1))
FRAME = pandas.DataFrame({
    "Image Path": ["/data/a", "/data/b", None],
    "size": [1, -2, 2 ** 40],
    "level": pandas.array([1, 2, 3], dtype="int16"),
    "score": [0.1, None, 1e300],
    "weight": pandas.array([0.5, 1.25, -3], dtype="float32"),
    "checked": [True, False, True],
    "seen": pandas.to_datetime(["2026-02-02 12:30:00.125", None, "1969-12-31 23:59:59.000"]),
    "mtime": pandas.to_datetime([MTIME_OF_B] * 3),
    "day": [datetime.date(2026, 2, day) for day in (1, 2, 3)],
    "hour": [datetime.time(hour, 30) for hour in (0, 12, 23)]})


def stored(table):
    return pandas.read_sql_table(table, engine, index_col="index").sort_index().rename_axis(None)


def same(expected, actual):
    assert_frame_equal(expected.assign(day=pandas.to_datetime(expected["day"])), actual, check_dtype=False)


@step
def create():
    FRAME.to_sql("Frames", engine)
    same(FRAME, stored("Frames"))
    equal([("ix_Frames_index", ["index"])],
          [(index["name"], index["column_names"]) for index in sa.inspect(engine).get_indexes("Frames")])


@step
def fail():
    assert "already exists" in str(failure(ValueError, lambda: FRAME.to_sql("Frames", engine)))


@step
def append():
    more = FRAME.set_axis([3, 4, 5])
    more.to_sql("Frames", engine, if_exists="append", method="multi", chunksize=2)
    same(pandas.concat([FRAME, more]), stored("Frames"))


@step
def replace():
    prices = pandas.DataFrame({"path": ["/data/a", "/data/c"], "price": [decimal.Decimal("1.50"), None]})
    prices.to_sql("Frames", engine, if_exists="replace", index=False, dtype={"price": sa.Numeric(5, 2)})
    equal([], sa.inspect(engine).get_indexes("Frames"))
    joined = pandas.read_sql('SELECT size, coalesce(price, 0) AS price FROM "Frames" JOIN files USING (path) ORDER BY 1', engine)
    equal({"size": [1, 300], "price": [1.5, 0]}, joined.to_dict("list"))


@step
def rollback():
    with engine.connect() as connection:
        connection.begin()
        FRAME.to_sql("Frames", connection, if_exists="replace")
        FRAME.to_sql("undone", connection)
        equal(3, len(pandas.read_sql_table("undone", connection)))
        assert not sa.inspect(engine).has_table("undone")
        connection.rollback()
    assert not sa.inspect(engine).has_table("undone")
    equal(["path", "price"], list(pandas.read_sql_table("Frames", engine).columns))


with engine.begin() as last:
    last.execute(sa.text('DROP TABLE IF EXISTS "Frames"'))
