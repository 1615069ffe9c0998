import subprocess

from steps import *

STATE = "SELECT path, type, size, mode, mtime_ns, target, xattrs FROM files WHERE path LIKE '/out/%' ORDER BY path"


def run(*command, text=None):
    ended = subprocess.run(command, input=text, capture_output=True, text=True)
    equal((0, ""), (ended.returncode, ended.stderr))
    return ended.stdout


def psql(text):
    return run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", text=text)


def pg_dump(*options):
    return run(sys.argv[1], "--data-only", *options)


@step
def dump():
    lines = pg_dump("-t", "nokv.files").splitlines()
    assert any(line.startswith("COPY nokv.files (mount, path, ") for line in lines), lines
    equal(["/data/a", "/data/b", "/data/c"], [line.split("\t")[1] for line in lines if line.startswith("default\t/data/")])
    psql("CREATE TABLE dumped (id serial PRIMARY KEY, label text CHECK (label <> '')); INSERT INTO dumped (label) VALUES ('cat'), (NULL)")
    try:
        psql("TRUNCATE dumped;\n" + pg_dump("-t", "dumped"))
        equal("1|cat\n2|\n", psql("SELECT * FROM dumped ORDER BY id"))
        psql("DROP TABLE dumped;\n" + run(sys.argv[1], "-t", "dumped"))
        equal("t\n", psql("INSERT INTO dumped DEFAULT VALUES RETURNING id > 2"))
        assert "CREATE SEQUENCE public.dumped_id_seq" in run(sys.argv[1], "--schema-only")
    finally:
        psql("DROP TABLE dumped")


def restore():
    psql("""INSERT INTO files (path, size, mode, xattrs) VALUES (E'/out/d/tab\\there', 5, 384, '{"user.label": "cat"}');
            INSERT INTO files (path, target) VALUES ('/out/link', 'd')""")
    before = psql(STATE)
    # The other files stay, so their rows are left out.
    kept = [line for line in pg_dump("-t", "nokv.files").splitlines(True)
            if not line.startswith("default\t") or line.startswith("default\t/out/")]
    psql("DELETE FROM files WHERE path LIKE '/out/%'")
    psql("".join(kept))
    after = psql(STATE)
    psql("DELETE FROM files WHERE path LIKE '/out/%'")
    equal(before, after)


def dump_everything():
    equal(5, pg_dump("--column-inserts", "--schema", "nokv").count("INSERT INTO nokv.files (mount, path, "))


step(dump_everything if sys.argv[2:] == ["all"] else restore)
