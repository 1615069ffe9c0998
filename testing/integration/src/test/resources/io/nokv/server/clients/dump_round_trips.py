"""Moves the objects of dumped.sql with plain dumps. The arguments are pg_dump and the addresses of two empty PostgreSQL databases."""
import pathlib
import subprocess

from steps import *

PG_DUMP, ORIGINAL, COPY = sys.argv[1:]
SCHEMA = pathlib.Path(__file__).with_name("dumped.sql").read_text()
PROBE = r"""
SELECT * FROM jobs ORDER BY state;
SELECT * FROM snapshots ORDER BY kind;
SELECT label, total FROM backlog;
SELECT * FROM by_key ORDER BY id;
SELECT * FROM nested_key ORDER BY 1;
SELECT enum_range(NULL::state), obj_description('jobs'::regclass), nextval('tickets');
SELECT indexname FROM pg_indexes WHERE schemaname = 'public' ORDER BY indexname::text COLLATE "C";
SELECT relname FROM pg_class WHERE relacl IS NOT NULL AND relnamespace = 'public'::regnamespace ORDER BY 1;
INSERT INTO snapshots (name) VALUES ('later') RETURNING id > 2;
INSERT INTO jobs DEFAULT VALUES RETURNING id > 20, id % 5, state, path, cost, tags, ok;
INSERT INTO "Unused" DEFAULT VALUES RETURNING *;
DELETE FROM snapshots WHERE id = 2;
SELECT count(*) FROM jobs;
\set ON_ERROR_STOP 0
""" + "".join(f"INSERT INTO jobs ({column}) VALUES ({value});\n\\echo :SQLSTATE\n" for column, value in
              [("id", 1), ("snapshot", 999), ("state", "'held'"), ("path", "'x'"), ("due", "'2019-01-01'"), ("cost", 101)])


def run(*command, text=None):
    ended = subprocess.run(command, input=text, capture_output=True, text=True)
    assert ended.returncode == 0 and "warning" not in ended.stderr, ended.stderr
    return ended.stdout


def psql(database, text):
    return run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", database, text=text)


def mount(name):
    psql("default", f"INSERT INTO nokv.mounts (mount) VALUES ('{name}')")
    return name


def load(database, dump):
    psql(database, dump)
    equal(EXPECTED, psql(database, PROBE))


psql(ORIGINAL, SCHEMA)
psql(mount("original"), SCHEMA)
OF_POSTGRESQL = run(PG_DUMP, ORIGINAL)
OF_NOKV = run(PG_DUMP, "original")
EXPECTED = psql(ORIGINAL, PROBE)


@step
def nokv_to_postgresql():
    load(COPY, OF_NOKV)


@step
def nokv_to_nokv():
    load(mount("from_nokv"), "BEGIN;\n" + OF_NOKV + "COMMIT;\n")


@step
def postgresql_to_nokv():
    load(mount("from_postgresql"), OF_POSTGRESQL)


@step
def one_table():
    psql(mount("one"), run(PG_DUMP, "-t", '"Unused"', "from_nokv"))
    equal("t|t\n", psql("one", 'INSERT INTO "Unused" DEFAULT VALUES RETURNING "Id" > 1, n > 1'))
    assert "COPY nokv.files " in run(PG_DUMP, "--data-only", "-t", "nokv.files", "original")


@step
def hidden_tables():
    psql(mount("partly"), """CREATE USER dumper PASSWORD 'secret'; GRANT SELECT ON MOUNT partly TO dumper;
        CREATE TABLE seen (n int); CREATE VIEW above AS TABLE seen; GRANT SELECT ON ALL TABLES IN SCHEMA public TO dumper""")
    dump = [PG_DUMP, "-U", "dumper", "partly"]
    assert "CREATE VIEW public.above" in run(*dump)
    psql("partly", "CREATE TABLE unseen (n int)")
    ended = subprocess.run(dump, capture_output=True, text=True)
    assert ended.returncode != 0 and "incomplete" in ended.stderr and "unseen" not in ended.stderr, ended.stderr
    for option in "--table=seen", "--exclude-table=public.nokv_hidden_relations":
        assert "CREATE TABLE public.seen" in run(*dump, option)
