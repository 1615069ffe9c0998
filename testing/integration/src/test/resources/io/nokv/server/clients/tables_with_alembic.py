"""Runs Alembic's autogenerate with its stock template. Arguments: the database's URL and an empty directory."""

import contextlib
import datetime
import io
import logging
import pathlib
import sys

import sqlalchemy as sa
from alembic import command
from alembic.config import Config

url, directory = sys.argv[1], pathlib.Path(sys.argv[2])
logging.disable(logging.INFO)
engine = sa.create_engine(url)
metadata = sa.MetaData()
snapshots = sa.Table(
    "snapshots", metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    sa.Column("label", sa.String(40), unique=True, comment="Shown to users"),
    sa.Column("score", sa.Numeric(6, 2)),
    sa.Column("taken", sa.DateTime(timezone=True), server_default=sa.func.now(), index=True))
sa.Table(
    "sessions", metadata,
    sa.Column("started", sa.DateTime, primary_key=True),
    sa.Column("snapshot", sa.ForeignKey("snapshots.id", ondelete="CASCADE")))


def config():
    result = Config(str(directory / "alembic.ini"), stdout=io.StringIO(), attributes={"metadata": metadata})
    result.set_main_option("sqlalchemy.url", url)
    return result


def migrate():
    command.revision(config(), autogenerate=True)
    command.upgrade(config(), "head")
    command.check(config())


def generate():
    command.init(Config(str(directory / "alembic.ini")), str(directory / "migrations"))
    env = directory / "migrations/env.py"
    env.write_text(env.read_text().replace("target_metadata = None", "target_metadata = config.attributes['metadata']"))
    migrate()
    assert sorted(sa.inspect(engine).get_table_names()) == ["alembic_version", "sessions", "snapshots"]


def copy():
    rows = [(datetime.datetime(2026, 1, 1, microsecond=n),) for n in (1, 2, 999999)]
    for form in ("text", "binary"):
        with engine.connect() as connection, connection.connection.cursor() as cursor:
            with cursor.copy(f"COPY sessions (started) FROM STDIN (FORMAT {form})") as stream:
                stream.set_types(["timestamp"])
                for row in rows:
                    stream.write_row(row)
            with cursor.copy(f"COPY (SELECT started FROM sessions ORDER BY 1) TO STDOUT (FORMAT {form})") as stream:
                stream.set_types(["timestamp"])
                assert list(stream.rows()) == rows


def evolve():
    snapshots.append_column(sa.Column("note", sa.Text))
    snapshots.c.label.type = sa.String(80)
    migrate()


def downgrade():
    command.downgrade(config(), "base")
    assert sa.inspect(engine).get_table_names() == ["alembic_version"]


def protect_files():
    files = sa.Table("files", sa.MetaData(), sa.Column("path", sa.Text, primary_key=True))
    try:
        files.metadata.create_all(engine)
    except sa.exc.ProgrammingError as error:
        assert error.orig.sqlstate == "42P07", error
    else:
        raise AssertionError("create_all took the built-in table for its own")


for step in (generate, copy, evolve, downgrade, protect_files):
    with contextlib.redirect_stdout(io.StringIO()):
        step()
    print(step.__name__, "ok")
