import os
import pty
import select
import subprocess
import sys

from steps import *

PSQL = sys.argv[1]


def psql(script, *options):
    """Returns the output of a script, in which no statement may fail unless the options allow it."""
    done = subprocess.run([PSQL, "-XAtq", "-v", "ON_ERROR_STOP=1", *options], input=script, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == 0, script + ": " + done.stdout
    return done.stdout


def shows(command, *texts):
    output = psql("\\t off\n" + command)
    for text in texts:
        assert text in output, f"{command} lacks {text!r}: {output}"


class Terminal:
    """An interactive psql."""

    def __enter__(self):
        self.process, self.device = pty.fork()
        if self.process == 0:
            os.execvpe(PSQL, [PSQL, "-XAtq", "-v", "PROMPT1=ready>", "-v", "HISTFILE=/dev/null", "-P", "pager=off"],
                       {**os.environ, "TERM": "dumb"})
        self.type("", "ready>")
        return self

    def __exit__(self, *_):
        os.close(self.device)
        os.waitpid(self.process, 0)

    def type(self, keys, expected, meanwhile=""):
        os.write(self.device, keys.encode())
        screen = ""
        for _ in range(1200):
            if select.select([self.device], [], [], 0.05)[0]:
                screen += os.read(self.device, 65536).decode().replace("\a", "")
            else:
                os.write(self.device, meanwhile.encode())
            if expected in screen:
                return
        raise AssertionError(f"{keys!r} did not lead to {expected!r}: {screen!r}")


@step
def connect():
    equal("ada|default\n", psql("SELECT current_user, current_database()"))


@step
def reflect():
    shows("\\d nokv.dentries", "parent|bigint||not null|\n", '"dentries_pk" PRIMARY KEY, btree (mount, parent, name)')
    shows("\\d+ nokv.entries", "Mount name", "|not null|'FILE'|")
    shows("\\d nokv.xattrs", '"by_label" btree (value) WHERE name', "'user.label'")
    shows("\\d nokv.entries_pk", 'primary key, btree, for table "nokv.entries"')
    shows("\\d+ nokv.nodes", "node|bigint|")
    shows("\\dtv nokv.*", "nokv|entries|table|", "nokv|nodes|view|")
    shows("\\dt+ all_mounts.*", "all_mounts|entries|table|")
    shows("\\di nokv.*", "nokv|by_label|index|")
    shows("\\dn+", "all_mounts|")
    shows("\\l", "default|")
    shows("\\du", "ada|")
    shows("\\df inode_of", "inode_of|bigint|")
    shows("\\dT pg_catalog.int8", "bigint")
    shows("\\dp nokv.entries", "nokv|entries|table|")
    shows("\\dconfig DateStyle", "ISO, MDY")


@step
def describe_tables():
    psql("""CREATE TABLE boxes (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, n serial, path text NOT NULL, label varchar(20) DEFAULT 'none',
                width numeric(6, 2) CONSTRAINT wide CHECK (width > 0), UNIQUE (path, label));
            CREATE INDEX by_width ON boxes (width, n);
            CREATE UNIQUE INDEX by_n ON boxes (n);
            COMMENT ON COLUMN boxes.path IS 'The image';
            GRANT SELECT, INSERT ON boxes TO PUBLIC""")
    try:
        shows("\\d boxes", "id|bigint||not null|generated always as identity\n", "n|integer||not null|nextval('boxes_n_seq'::regclass)",
              "label|character varying(20)|||'none'", "width|numeric(6,2)|||\n")
        shows("\\a\n\\d boxes", '"boxes_pkey" PRIMARY KEY, btree (id)', '"boxes_path_label_key" UNIQUE CONSTRAINT, btree (path, label)',
              '"by_n" UNIQUE, btree (n)', '"by_width" btree (width, n)', '"wide" CHECK (width > 0)')
        shows("\\d+ boxes", "|The image\n")
        shows("\\d by_n", 'unique, btree, for table "public.boxes"')
        for command in ("\\d", "\\dt", "\\dt+ box*"):
            shows(command, "public|boxes|table|ada")
        shows("\\di", "public|by_width|index|ada|boxes")
        shows("\\dp boxes", "ada=arwdDx/ada", "\n=ar/ada")
        shows("BEGIN; CREATE TABLE notes (box int REFERENCES boxes);\n\\a\n\\d boxes\n\\d notes", "Foreign-key constraints:",
              'TABLE "notes" CONSTRAINT "notes_box_fkey" FOREIGN KEY (box) REFERENCES boxes(id)')
        shows("BEGIN; ALTER TABLE boxes RENAME label TO class;\n\\d boxes", "class|character varying(20)", "btree (path, class)")
    finally:
        psql("DROP TABLE boxes")


@step
def complete():
    with Terminal() as terminal:
        for keys, expected in (("SELECT * FROM nokv.dent", "dentries"), ("SELECT * FROM all_m", "all_mounts."),
                               ("SELECT * FROM all_mounts.entr", "entries"), ("UPDATE nokv.entries SET mti", "mtime"),
                               ("SELECT * FROM nokv.dentries WHERE par", "parent"), ("\\d nokv.xat", "xattrs"),
                               ("DROP INDEX nokv.by_", "by_label"), ('\\c "def', "default"), ("ALTER USER ad", "ada"),
                               ("SET statement_t", "statement_timeout"), ("\\df inode_", "inode_of")):
            terminal.type(keys + "\t", expected)
            terminal.type("\x15SELECT 6 * 7;\n", "42")


@step
def read():
    equal("b|20\n", psql("SELECT name, size FROM entries WHERE name = :'name'", "-v", "name=b"))
    equal("a\nb\nc\n", psql("SELECT name FROM entries WHERE parent = INODE_OF('/data') ORDER BY 1", "-v", "FETCH_COUNT=2"))
    equal("size|bigint\n", psql("SELECT size FROM entries \\gdesc"))
    equal("b,20\n", psql("\\copy (SELECT name, size FROM entries WHERE name = 'b') TO STDOUT CSV"))


@step
def write():
    out = psql("SELECT INODE_OF('/out')").strip()
    equal("p\n", psql(f"\\copy entries (parent, name) FROM STDIN CSV\n{out},p\n\\.\n" + WRITTEN))


@step
def savepoint():
    insert = "INSERT INTO entries (parent, name) VALUES (INODE_OF('/out'), 'kept');\n"
    psql("BEGIN;\n" + insert + insert + "COMMIT", "-v", "ON_ERROR_STOP=0", "-v", "ON_ERROR_ROLLBACK=on")
    equal("kept\np\n", psql(WRITTEN))


@step
def typo():
    assert "42703" in psql(TYPO, "-v", "ON_ERROR_STOP=0", "-v", "VERBOSITY=verbose")


@step
def cancel():
    with Terminal() as terminal:
        terminal.type("SELECT 6 * 7; " + ENDLESS + ";\n", "42")
        terminal.type("", "ERROR:", meanwhile="\x03")


def list_everything():
    commands = ("dS da dA db dc dC dd ddp dD dE des det deu dew df dfS dF dFd dFp dFt dg dl dL dm do dO dP dRp dRs drds ds dT dv dx dX dy"
                " l+ du+ dv+ di+ df+ dT+ db+ des+ dL+ dconfig+")
    for command in commands.split():
        psql("\\" + command)


if "all" in sys.argv:
    step(list_everything)
