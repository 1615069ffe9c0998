from pgcli.completion_refresher import CompletionRefresher
from pgcli.pgcompleter import PGCompleter
from pgcli.pgexecute import PGExecute
from pgspecial.main import PGSpecial
from prompt_toolkit.document import Document
from steps import *

session = PGExecute(dsn=URL)
special = PGSpecial()


def run(text):
    """Returns the rows of a statement or a backslash command, as the shell gets them."""
    _, rows, _, *_ = list(session.run(text, special))[-1]
    return [tuple(row) for row in rows or []]


@step
def connect():
    equal(("default", "ada"), (session.dbname, session.user))


@step
def reflect():
    assert "files" in [row[1] for row in run("\\dt nokv.*")]
    equal(DENTRIES, [row[0] for row in run("\\d nokv.dentries")])
    for command in ("\\d+ nokv.files", "\\dt+", "\\l", "\\l+", "\\dn+", "\\du", "\\di", "\\dv", "\\ds", "\\df", "\\dT", "\\dx", "\\dp"):
        run(command)


@step
def complete():
    completer = PGCompleter(smart_completion=True, pgspecial=special)
    for refresh in CompletionRefresher.refreshers.values():
        refresh(completer, session)

    def offered(before, after=""):
        return [each.text for each in completer.get_completions(Document(before + after, len(before)), None)]

    assert "files" in offered("SELECT * FROM nokv.fil")
    assert "link_count" in offered("SELECT f.link", " FROM nokv.files f")
    assert any(each.startswith("subtree") for each in offered("SELECT * FROM nokv.subtr"))


@step
def read():
    equal([("b", 20)], run("SELECT name, size FROM files WHERE path = '/data/b'"))


@step
def write():
    run("INSERT INTO files (path) VALUES ('/out/p')")
    equal([("p",)], run(WRITTEN))
