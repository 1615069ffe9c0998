"""`python -m nokv login` and `python -m nokv merge`, for a machine without the nokv command."""

from __future__ import annotations

import argparse
import getpass
import sys

from nokv.errors import NokvError
from nokv.invitations import login
from nokv.versions import Version


def _login(arguments: argparse.Namespace) -> None:
    password = getpass.getpass() if sys.stdin.isatty() else sys.stdin.readline().rstrip("\r\n")
    login(arguments.url, user=arguments.user, password=password, fingerprint=arguments.fingerprint)
    print(f"Logged in to {arguments.url} as {arguments.user}.")


def _merge(arguments: argparse.Namespace) -> None:
    pointers = Version.resolve_conflicts(winner=arguments.winner, base=arguments.base)
    if not pointers:
        raise ValueError("Git has no conflict between two versions of a pointer")
    for pointer in pointers:
        print(f"merged {pointer}; download its version to update the files")


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m nokv")
    commands = parser.add_subparsers(dest="command", required=True)
    command = commands.add_parser("login", help="Logs in to a server, and stores the login.",
                                  description="Reads the password from the first line of standard input, or prompts for it on a terminal.")
    command.set_defaults(run=_login, verb="log in")
    command.add_argument("url", metavar="URL", help="The server, or the nodes of a cluster: nokv://HOST[:PORT][,...][/MOUNT].")
    command.add_argument("--user", metavar="NAME", required=True, help="The user.")
    command.add_argument("--fingerprint", metavar="SHA256", help="The fingerprint that nokv user invite has printed.")
    command = commands.add_parser("merge", help="Resolves the pointers at which a Git merge has stopped. It publishes nothing.")
    command.set_defaults(run=_merge, verb="merge")
    command.add_argument("--winner", choices=("ours", "theirs"), help="The side whose state a path gets if both have changed it.")
    command.add_argument("--base", metavar="LABEL", help="Merges from this version instead of Git's ancestor.")
    arguments = parser.parse_args()
    try:
        arguments.run(arguments)
    except (NokvError, OSError, ValueError) as error:
        print(f"nokv: cannot {arguments.verb}: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
