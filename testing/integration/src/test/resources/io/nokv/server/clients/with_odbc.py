import os
import sys

import pyodbc
from steps import *

SOURCE = ("Driver={driver};Server={PGHOST};Port={PGPORT};Database={PGDATABASE};Uid={PGUSER};Pwd={PGPASSWORD}"
          .format(driver=sys.prefix + "/lib/psqlodbcw.so", **os.environ))
SOURCE += ";SSLmode=" + os.environ.get("PGSSLMODE", "disable")
connection = pyodbc.connect(SOURCE)


def rows(query, *parameters):
    return [tuple(row) for row in connection.execute(query, *parameters)]


@step
def connect():
    equal([("ada", "default")], rows("SELECT current_user, current_database()"))


@step
def reflect():
    cursor = connection.cursor()
    equal([("nokv", "entries", "TABLE")], [row[1:4] for row in cursor.tables("entr%", schema="nokv")])
    columns = cursor.columns("dentries", schema="nokv").fetchall()
    equal(DENTRIES, [column.column_name for column in columns])
    equal([("varchar", 1020), ("int8", 19)], [(column.type_name, column.column_size) for column in columns[:2]])
    equal(DENTRIES[:3], [key.column_name for key in cursor.primaryKeys("dentries", schema="nokv")])
    equal(DENTRIES[:3], [key.column_name for key in cursor.statistics("dentries", schema="nokv") if key.index_name])
    equal([], cursor.foreignKeys(foreignTable="dentries", foreignSchema="nokv").fetchall())
    cursor.procedures(schema="nokv").fetchall()
    cursor.rowIdColumns("dentries", schema="nokv").fetchall()


@step
def read():
    mtime = MTIME_OF_B.replace(tzinfo=None)
    equal([("b", 20, mtime, b"b")],
          rows("SELECT name, size, mtime, name_bytes FROM entries WHERE size > ? AND name IN (?, ?) AND mtime >= ?",
               1, "a", "b", mtime))


@step
def write():
    out = rows("SELECT INODE_OF('/out')")[0][0]
    cursor = connection.cursor()
    cursor.executemany("INSERT INTO entries (parent, name, size) VALUES (?, ?, ?)", [(out, "p", 1), (out, "q", 2)])
    equal(1, cursor.execute("DELETE FROM entries WHERE parent = ? AND name = ?", out, "q").rowcount)
    connection.commit()
    equal([("p",)], rows(WRITTEN))


@step
def savepoint():
    # The driver puts a savepoint around each statement, so the transaction survives the error.
    insert = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), ?)"
    connection.execute(insert, "kept")
    failure(pyodbc.IntegrityError, lambda: connection.execute(insert, "kept"))
    connection.commit()
    equal([("kept",), ("p",)], rows(WRITTEN))


@step
def typo():
    equal("42703", failure(pyodbc.Error, lambda: rows(TYPO)).args[0])
    equal([(1,)], rows("SELECT 1"))


@step
def cancel():
    cursor = connection.cursor()
    equal("57014", cancelled(pyodbc.Error, lambda: cursor.execute(ENDLESS), cursor.cancel).args[0])
    equal([(1,)], rows("SELECT 1"))
