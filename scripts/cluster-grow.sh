#!/usr/bin/env bash
# Makes the server of this directory the first node of a cluster at ADDRESS, and waits until the nodes at NEW vote. Start those with
# `nokv server --join ADDRESS`, before or after. It can be repeated after any failure. NOKV names the command (nokv), WAIT_SECONDS the wait (3600).
set -euo pipefail
(($# >= 2)) || { echo "usage: ${0##*/} ADDRESS NEW...    each as HOST:PORT" >&2; exit 2; }
nokv=${NOKV:-nokv}
"$nokv" migrate plan "$1"
"$nokv" migrate init "$1"
"$nokv" migrate expand "${@:2}" --addr "$1" --wait "${WAIT_SECONDS:-3600}"
"$nokv" migrate status
