import asyncio
import datetime

import asyncpg
from steps import *

loop = asyncio.new_event_loop()
asyncio.set_event_loop(loop)
run = loop.run_until_complete
connection = run(asyncpg.connect(URL))


def rows(query, *parameters, **options):
    return [tuple(row) for row in run(connection.fetch(query, *parameters, **options))]


@step
def connect():
    equal([("ada", connection.get_server_pid())], rows("SELECT current_user, pg_backend_pid()"))


@step
def pool():
    async def use():
        async with asyncpg.create_pool(URL, min_size=1, max_size=1) as connections:
            await connections.execute("SET application_name = 'borrowed'")
            return [await connections.fetchval("SELECT current_setting($1)", "application_name"),
                    await connections.fetchval("SELECT size FROM entries WHERE name = $1", "b")]

    equal(["", 20], run(use()))


@step
def reflect():
    statement = run(connection.prepare("SELECT name, size, mtime FROM entries WHERE size = ANY($1) AND name = $2"))
    equal(["varchar", "int8", "timestamptz"], [column.type.name for column in statement.get_attributes()])
    equal("int8[]", statement.get_parameters()[0].name)
    equal([("entries", b"r")], rows("SELECT relname, relkind FROM pg_class WHERE oid = $1::text::regclass", "entries"))
    run(connection.set_type_codec("json", encoder=str, decoder=len, schema="pg_catalog"))


@step
def read():
    equal([("b", 20, MTIME_OF_B, b"b")],
          rows("SELECT name, size, mtime, name_bytes FROM entries WHERE size = ANY($1::bigint[]) AND name = ANY($2)"
               " AND mtime >= $3", [20, 300], ["a", "b"], MTIME_OF_B))
    equal([("a",)], rows("SELECT name FROM entries WHERE mtime < $1::timestamptz - $2::interval", MTIME_OF_B,
                         datetime.timedelta(days=7)))

    async def stream():
        async with connection.transaction(isolation="repeatable_read", readonly=True):
            return [row["name"] async for row in connection.cursor(
                "SELECT name FROM entries WHERE parent = INODE_OF($1) ORDER BY name", "/data", prefetch=2)]

    equal(["a", "b", "c"], run(stream()))


@step
def write():
    out = run(connection.fetchval("SELECT INODE_OF('/out')"))
    run(connection.executemany("INSERT INTO entries (parent, name, size) VALUES ($1, $2, $3)", [(out, "p", 1), (out, "q", 2)]))
    equal("COPY 1", run(connection.copy_records_to_table("entries", columns=["parent", "name"], records=[(out, "r")])))
    equal("DELETE 2", run(connection.execute("DELETE FROM entries WHERE parent = $1 AND name > $2", out, "p")))
    equal([("p",)], rows(WRITTEN))


@step
def savepoint():
    insert = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), $1)"

    async def nested():
        async with connection.transaction():
            await connection.execute(insert, "kept")
            try:
                async with connection.transaction():
                    await connection.execute(insert, "undone")
                    await connection.execute(insert, "kept")
            except asyncpg.UniqueViolationError as error:
                return error.sqlstate

    equal("23505", run(nested()))
    equal([("kept",), ("p",)], rows(WRITTEN))


@step
def typo():
    assert "nickname" in str(failure(asyncpg.UndefinedColumnError, lambda: rows(TYPO)))
    equal([(1,)], rows("SELECT 1"))


@step
def cancel():
    # The driver cancels on a timeout, and runs the next statement only when the server has ended this one.
    failure(asyncio.TimeoutError, lambda: rows(ENDLESS, timeout=0.3))
    equal([(1,)], rows("SELECT 1"))


run(connection.close())
