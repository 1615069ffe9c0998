import sys

import sqlalchemy as sa
from sqlalchemy import orm
from steps import *

engine = sa.create_engine(URL.replace("postgresql", "postgresql+" + sys.argv[1], 1), pool_pre_ping=True)
metadata = sa.MetaData(schema="nokv")


def entries():
    return sa.Table("entries", metadata, autoload_with=engine)


def written():
    with engine.connect() as connection:
        return connection.scalars(sa.text(WRITTEN)).all()


@step
def connect():
    with engine.connect() as connection:
        equal("public", connection.dialect.default_schema_name)
        equal("ada", connection.scalar(sa.select(sa.func.current_user())))


@step
def pool():
    processes = set()
    for _ in range(3):
        with engine.connect() as connection:
            processes.add(connection.scalar(sa.select(sa.func.pg_backend_pid())))
    equal(1, len(processes))


@step
def reflect():
    inspector = sa.inspect(engine)
    assert {"nokv", "all_mounts"} <= set(inspector.get_schema_names())
    assert {"entries", "xattrs"} <= set(inspector.get_table_names("nokv"))
    assert "nodes" in inspector.get_view_names("nokv")
    equal([], inspector.get_temp_table_names() + inspector.get_sequence_names() + inspector.get_enums())
    assert inspector.has_table("entries", "all_mounts") and not inspector.has_table("no_such_table")
    columns = inspector.get_columns("dentries", "nokv")
    equal(DENTRIES, [column["name"] for column in columns])
    equal(["VARCHAR(1020)", "BIGINT", "VARCHAR(1020)", "BIGINT", "VARCHAR(12)"], [str(column["type"]) for column in columns])
    equal((False, "Mount name"), (columns[0]["nullable"], columns[0]["comment"]))
    equal(["mount", "parent", "name"], inspector.get_pk_constraint("entries", "nokv")["constrained_columns"])
    equal([], inspector.get_foreign_keys("entries", "nokv") + inspector.get_unique_constraints("entries", "nokv")
          + inspector.get_check_constraints("entries", "nokv") + inspector.get_indexes("entries", "nokv"))
    equal([("by_label", ["value"])], [(index["name"], index["column_names"]) for index in inspector.get_indexes("xattrs", "nokv")])
    metadata.reflect(engine, views=True)
    assert metadata.tables["nokv.entries"].c.mtime.type.timezone


@step
def read():
    e = entries()
    with engine.connect() as connection:
        equal([("b", 20, MTIME_OF_B)], connection.execute(sa.select(e.c.name, e.c.size, e.c.mtime).where(
            e.c.size > 1, e.c.name.in_(["a", "b"]), e.c.mtime >= MTIME_OF_B).limit(5).offset(0)).all())
        equal([("FILE", 3, 321)], connection.execute(sa.select(e.c.type, sa.func.count(), sa.func.sum(e.c.size)).where(
            e.c.parent == sa.func.inode_of("/data")).group_by(e.c.type)).all())
        equal(["c", "b"], connection.execution_options(yield_per=1).scalars(
            sa.select(e.c.name).where(e.c.size.between(2, 1000)).order_by(e.c.size.desc())).all())


@step
def write():
    class Entry:
        pass

    orm.registry().map_imperatively(Entry, entries())
    with engine.begin() as connection:
        out = connection.scalar(sa.select(sa.func.inode_of("/out")))
        connection.execute(entries().insert(), [{"parent": out, "name": name} for name in "pq"])
    with orm.Session(engine) as session:
        session.get(Entry, ("default", out, "p")).size = 7
        session.delete(session.get(Entry, ("default", out, "q")))
        session.commit()
        equal(7, session.get(Entry, ("default", out, "p")).size)
        added = Entry(parent=out, name="r")
        session.add(added)
        session.flush()
        equal(("default", "FILE", 420, 1), (added.mount, added.type, added.mode, added.link_count))
        session.rollback()
    equal(["p"], written())


@step
def savepoint():
    def insert(connection, name):
        connection.execute(entries().insert().values(parent=sa.func.inode_of("/out"), name=name))

    def duplicate(connection):
        with connection.begin_nested():
            insert(connection, "undone")
            insert(connection, "kept")

    with engine.begin() as connection:
        insert(connection, "kept")
        failure(sa.exc.IntegrityError, lambda: duplicate(connection))
    equal(["kept", "p"], written())


@step
def typo():
    with engine.connect() as connection:
        assert "nickname" in str(failure(sa.exc.ProgrammingError, lambda: connection.execute(sa.text(TYPO))).orig)
        connection.rollback()
        equal(1, connection.scalar(sa.select(1)))


@step
def cancel():
    with engine.connect() as connection:
        cancelled(sa.exc.OperationalError, lambda: connection.execute(sa.text(ENDLESS)),
                  connection.connection.dbapi_connection.cancel)
        connection.rollback()
        equal(1, connection.scalar(sa.select(1)))
