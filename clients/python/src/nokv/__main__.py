"""`python -m nokv login`, for a machine without the nokv command."""

from __future__ import annotations

import argparse
import getpass
import sys

from nokv.errors import NokvError
from nokv.invitations import login


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m nokv")
    command = parser.add_subparsers(dest="command", required=True).add_parser(
        "login", help="Logs in to a server, and stores the login.",
        description="Reads the password from the first line of standard input, or prompts for it on a terminal.")
    command.add_argument("url", metavar="URL", help="The server, or the nodes of a cluster: nokv://HOST[:PORT][,...][/MOUNT].")
    command.add_argument("--user", metavar="NAME", required=True, help="The user.")
    command.add_argument("--fingerprint", metavar="SHA256", help="The fingerprint that nokv user invite has printed.")
    arguments = parser.parse_args()
    password = getpass.getpass() if sys.stdin.isatty() else sys.stdin.readline().rstrip("\r\n")
    try:
        login(arguments.url, user=arguments.user, password=password, fingerprint=arguments.fingerprint)
    except (NokvError, OSError, ValueError) as error:
        print(f"nokv: cannot log in: {error}", file=sys.stderr)
        return 1
    print(f"Logged in to {arguments.url} as {arguments.user}.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
