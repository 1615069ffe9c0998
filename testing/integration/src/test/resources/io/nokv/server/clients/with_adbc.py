import adbc_driver_manager
import adbc_driver_postgresql.dbapi as adbc
import pyarrow
from steps import *

connection = adbc.connect(URL)


def rows(query):
    with connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchall()


def execute(statement):
    with adbc_driver_manager.AdbcStatement(connection.adbc_connection) as update:
        update.set_sql_query(statement)
        update.execute_update()


@step
def connect():
    equal("PostgreSQL", connection.adbc_get_info()["vendor_name"])
    equal(("default", "public"), (connection.adbc_current_catalog, connection.adbc_current_db_schema))


@step
def reflect():
    schema = connection.adbc_get_table_schema("dentries")
    equal((DENTRIES, pyarrow.int64()), (schema.names, schema.field("parent").type))
    # ADBC lists only visible tables, which the built-in ones are not.
    execute("CREATE TABLE listed (mount text, parent bigint, name text, inode bigint, type text, PRIMARY KEY (mount, parent, name))")
    try:
        catalogs = connection.adbc_get_objects(catalog_filter="default", db_schema_filter="public",
                                               table_name_filter="listed").read_all().to_pylist()
    finally:
        execute("DROP TABLE listed")
        connection.commit()
    table, = catalogs[0]["catalog_db_schemas"][0]["db_schema_tables"]
    equal(DENTRIES, [column["column_name"] for column in table["table_columns"]])
    equal([("PRIMARY KEY", DENTRIES[:3])],
          [(key["constraint_type"], key["constraint_column_names"]) for key in table["table_constraints"]])


@step
def read():
    with connection.cursor() as cursor:
        cursor.execute("SELECT name, size, mode, mtime, name_bytes FROM entries WHERE name = 'b'")
        equal([{"name": "b", "size": 20, "mode": 384, "mtime": MTIME_OF_B, "name_bytes": b"b"}],
              cursor.fetch_arrow_table().to_pylist())
    equal([], rows("SELECT name FROM entries WHERE size < 0"))


@step
def write():
    out = rows("SELECT INODE_OF('/out')")[0][0]
    with connection.cursor() as cursor:
        cursor.executemany("INSERT INTO entries (parent, name, size) VALUES ($1, $2, $3)", [(out, "p", 1), (out, "q", 2)])
        cursor.executemany("DELETE FROM entries WHERE parent = $1 AND name = $2", [(out, "q")])
    connection.commit()
    equal([("p",)], rows(WRITTEN))


@step
def savepoint():
    execute("INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), 'kept')")
    execute("SAVEPOINT s")
    execute("INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), 'undone')")
    execute("ROLLBACK TO s")
    connection.commit()
    equal([("kept",), ("p",)], rows(WRITTEN))


@step
def typo():
    assert "nickname" in str(failure(adbc.ProgrammingError, lambda: rows(TYPO)))
    connection.rollback()
    equal([(1,)], rows("SELECT 1"))


@step
def cancel():
    with connection.cursor() as cursor:
        def endless():
            cursor.execute(ENDLESS)
            cursor.fetchall()

        # This version of the driver reports a cancelled COPY without the server's message.
        cancelled(adbc.OperationalError, endless, connection.adbc_cancel)


connection.close()
