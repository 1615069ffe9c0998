"""Support for the Python client tests. The server's address and the user are in the PG* environment variables."""
import datetime
import os
import sys
import threading
import traceback
import urllib.parse

URL = "postgresql://{}:{}@{}:{}/{}".format(
    *(urllib.parse.quote(os.environ[name]) for name in ("PGUSER", "PGPASSWORD", "PGHOST", "PGPORT", "PGDATABASE")))
SSLMODE = os.environ.get("PGSSLMODE")
URL += f"?sslmode={SSLMODE}" if SSLMODE else ""
ENDLESS = "SELECT count(*) FROM generate_series(1, 1000000000000000)"
TYPO = "SELECT nickname FROM entries"
WRITTEN = "SELECT name FROM entries WHERE parent = INODE_OF('/out') ORDER BY name"
MTIME_OF_B = datetime.datetime(2026, 2, 2, 12, 30, tzinfo=datetime.timezone.utc)
DENTRIES = ["mount", "parent", "name", "inode", "type"]


def step(function):
    """Runs a step at once, and prints its name and its outcome."""
    try:
        function()
        print(function.__name__, "ok")
    except Exception:
        print(function.__name__, "FAILED")
        traceback.print_exc(limit=3, chain=False, file=sys.stdout)
    sys.stdout.flush()


def equal(expected, actual):
    assert expected == actual, f"expected {expected!r}, got {actual!r}"


def failure(kind, action):
    """Returns the exception that the action raises."""
    try:
        action()
    except kind as error:
        return error
    raise AssertionError(f"expected {kind}")


def cancelled(kind, action, cancel):
    """Calls cancel until the action fails, because a request that arrives before the statement has no effect."""
    done = threading.Event()

    def repeat():
        while not done.wait(0.05):
            cancel()

    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        return failure(kind, action)
    finally:
        done.set()
        thread.join()
