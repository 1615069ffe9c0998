import datetime
import decimal

import psycopg
import psycopg.types
import psycopg_pool
from steps import *

connection = psycopg.connect(autocommit=True)


def rows(query, *parameters, **options):
    return connection.execute(query, parameters or None, **options).fetchall()


@step
def connect():
    equal([("ada", "default", "public")], rows("SELECT current_user, current_database(), current_schema()"))
    equal([(connection.info.backend_pid,)], rows("SELECT pg_backend_pid()"))
    assert rows("SELECT version()")[0][0].startswith("PostgreSQL ")


@step
def pool():
    with psycopg_pool.ConnectionPool(min_size=1, max_size=2, open=True, reset=lambda c: c.execute("DISCARD ALL"),
                                     kwargs={"autocommit": True}) as connections:
        for number in range(3):
            with connections.connection() as pooled:
                equal((number + 1,), pooled.execute("SELECT %s + 1", (number,)).fetchone())
        connections.check()


@step
def reflect():
    info = psycopg.types.TypeInfo.fetch(connection, "int8")
    equal(("int8", 20, 1016, "bigint"), (info.name, info.oid, info.array_oid, info.regtype))
    equal(None, psycopg.types.TypeInfo.fetch(connection, "hstore"))
    equal([("parent", "bigint")], rows("SELECT attname, atttypid::regtype FROM pg_attribute"
                                       " WHERE attrelid = %s::regclass AND attnum = 2", "dentries"))


@step
def read():
    query = "SELECT name, size, mtime, name_bytes FROM entries WHERE size > %s AND name = ANY(%s) AND mtime >= %s"
    for binary in (False, True):
        for prepare in (False, True):
            equal([("b", 20, MTIME_OF_B, b"b")], rows(query, 1, ["a", "b"], MTIME_OF_B, binary=binary, prepare=prepare))
    equal([(10.0, decimal.Decimal("30.0"))],
          rows("SELECT size * %s, size * %s FROM entries WHERE name = %s", 0.5, decimal.Decimal("1.5"), "b"))
    equal([("a",)], rows("SELECT name FROM entries WHERE mtime < %s - %s", MTIME_OF_B, datetime.timedelta(days=7)))
    with connection.transaction(), connection.cursor("streaming") as cursor:
        cursor.itersize = 2
        equal(["a", "b", "c"], [name for name, in cursor.execute(
            "SELECT name FROM entries WHERE parent = INODE_OF(%s) ORDER BY name", ("/data",))])


@step
def write():
    out = rows("SELECT INODE_OF('/out')")[0][0]
    with connection.cursor() as cursor:
        cursor.executemany("INSERT INTO entries (parent, name, size) VALUES (%s, %s, %s)", [(out, "p", 1), (out, "q", 2)])
        with cursor.copy("COPY entries (parent, name) FROM STDIN") as copy:
            copy.write_row((out, "r"))
        equal([(7,)], rows("UPDATE entries SET size = %s WHERE parent = %s AND name = %s RETURNING size", 7, out, "p"))
        equal(2, cursor.execute("DELETE FROM entries WHERE parent = %s AND name > %s", (out, "p")).rowcount)
    equal([("p",)], rows(WRITTEN))


@step
def savepoint():
    insert = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), %s)"

    def duplicate():
        with connection.transaction():
            connection.execute(insert, ("undone",))
            connection.execute(insert, ("kept",))

    with connection.transaction():
        connection.execute(insert, ("kept",))
        failure(psycopg.errors.UniqueViolation, duplicate)
    equal([("kept",), ("p",)], rows(WRITTEN))


@step
def typo():
    assert "nickname" in str(failure(psycopg.errors.UndefinedColumn, lambda: rows(TYPO + " WHERE size > %s", 1)))
    failure(psycopg.errors.SyntaxError, lambda: rows("SELEC 1"))
    equal([(1,)], rows("SELECT 1"))


@step
def cancel():
    cancelled(psycopg.errors.QueryCanceled, lambda: rows(ENDLESS), connection.cancel)
    equal([(1,)], rows("SELECT 1"))
